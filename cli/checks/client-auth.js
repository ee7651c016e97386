'use strict';

// A replica or a Sentinel presents its server certificate to a master that asks for a client certificate. That fails
// without the extended key usage clientAuth, which public CAs are dropping. Open connections outlast a renewal, so the
// fault may show only in the next failover.

const { aboutEach, advisory } = require('./finding');

/** @typedef {import('../facts/types').Facts} Facts */
/** @typedef {import('../facts/types').PromotionFacts} PromotionFacts */

const LACKS_CLIENT_AUTH =
  'its certificate lacks the extended key usage clientAuth, and the master asks for a client certificate';
const CLIENT_AUTH_ADVICE =
  'Give the nodes and the Sentinels certificates with clientAuth, ' +
  'or a separate client certificate (tls-client-cert-file and tls-client-key-file). ' +
  'If passwords protect the servers, you can set tls-auth-clients no instead.';

/**
 * @param {Facts} facts
 * @param {string} address of a server that connects to the master
 * @param {PromotionFacts | undefined} own the settings of that server
 * @param {PromotionFacts | undefined} master
 * @returns {boolean | undefined} undefined if that depends on a setting that doctor cannot read
 */
function isCertificateRejected({ tls }, address, own, master) {
  if (!tls.some((one) => one.address === address && one.lacksClientAuth)) return false;
  if (own?.tlsReplication === false || own?.hasClientCertificate || master?.asksForCertificate === false)
    return false;
  return own?.tlsReplication && master?.asksForCertificate;
}

/**
 * Names the cause if a server has already lost the master. Other findings report the effect.
 * @param {Facts} facts
 * @returns {import('./types').Finding[]}
 */
function checkClientAuth(facts) {
  const master = facts.nodes.find(({ expected, reach }) => expected === 'master' && reach.ok);
  if (!master?.promotion?.asksForCertificate) return [];
  const isRejected = (/** @type {{address: string, promotion?: PromotionFacts}} */ { address, promotion }) =>
    isCertificateRejected(facts, address, promotion, master.promotion) !== false;

  const replicas = facts.nodes.filter(({ link }) => link === 'down');
  const sentinels = facts.sentinels.filter((one) => one.master?.flags.includes('s_down'));
  return aboutEach([...replicas, ...sentinels].filter(isRejected), ({ address }) =>
    advisory(
      'tls-client-auth',
      `${address} is not connected to the master ${master.address}, probably because ${LACKS_CLIENT_AUTH}`,
      CLIENT_AUTH_ADVICE
    )
  );
}

module.exports = { CLIENT_AUTH_ADVICE, LACKS_CLIENT_AUTH, checkClientAuth, isCertificateRejected };
