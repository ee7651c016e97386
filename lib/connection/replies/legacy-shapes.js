'use strict';

// RESP3 groups some replies that are flat lists in RESP2. With RESP3 but without `replyMapping: 'resp3'`,
// they get the RESP2 form.

/** These commands return pairs in RESP3, and a flat array in RESP2. */
const PAIRED = new Set(
  `hrandfield vsim zdiff zinter zpopmax zpopmin zrandmember zrange zrangebyscore zrevrange
  zrevrangebyscore zunion`.split(/\s+/)
);

/** These commands return a map in RESP3, and an array of pairs in RESP2. */
const MAPPED = new Set(['xread', 'xreadgroup']);

/** @param {{protocol: number, replyMapping: string}} options */
const needsLegacyShapes = ({ protocol, replyMapping }) => protocol === 3 && replyMapping === 'legacy';

/**
 * @param {string} name
 * @param {unknown} reply
 * @returns {any} the reply in its RESP2 form
 */
function legacyShape(name, reply) {
  if (!Array.isArray(reply)) return reply;
  if (PAIRED.has(name)) return reply.flat();
  if (!MAPPED.has(name) || Array.isArray(reply[0])) return reply;
  return Array.from({ length: reply.length / 2 }, (_, i) => reply.slice(2 * i, 2 * i + 2));
}

module.exports = { legacyShape, needsLegacyShapes };
