//! The CAs that a client trusts, and the chains that were recently accepted with them.

use super::certificate::Certificate;
use super::openssl::{Cas, Chain};
use super::pem::{Bundle, NO_CERTIFICATE};
use crate::error::Error;
use crate::sync::Lock;
use rustls::pki_types::CertificateDer;
use std::collections::VecDeque;
use std::ops::Range;
use std::sync::{Arc, Mutex};

/// Enough for the nodes and Sentinels of several deployments.
const MAX_ACCEPTED_CHAINS: usize = 32;

/// A list of CAs. Clones share it, so that all clients follow a change of the default CAs.
#[derive(Debug, Clone, Default)]
pub struct TrustedCas(Arc<Mutex<Cas>>);

impl TrustedCas {
    /// Reads the `ca` option. As in Node.js, an entry need not contain a certificate, but one of them must.
    pub fn from_pem(texts: &[Vec<u8>]) -> Result<Self, Error> {
        let bundles: Vec<_> = texts.iter().map(|text| Bundle::read_or_repair(text)).collect();
        let damage = bundles.iter().find_map(|bundle| bundle.damage);
        let cas: Cas = bundles.into_iter().flat_map(|bundle| bundle.certificates).collect();
        if !cas.iter().any(|der| Certificate::parse(der).is_some()) {
            let none = if cas.is_empty() { NO_CERTIFICATE } else { "no usable certificate found" };
            return Err(unusable(damage.unwrap_or(none)));
        }
        Ok(Self(Arc::new(Mutex::new(cas))))
    }

    /// Replaces the list with the certificates that Node.js reads from these texts.
    pub fn replace(&self, texts: &[String]) {
        let lists = texts.iter().map(|text| Bundle::read(text.as_bytes()).certificates);
        *self.0.locked() = lists.flatten().collect();
    }

    pub fn current(&self) -> Cas {
        Arc::clone(&self.0.locked())
    }

    /// Equal for clones.
    pub fn id(&self) -> usize {
        Arc::as_ptr(&self.0).addr()
    }
}

/// Fails for a CA file that is damaged, for example because it is only half written.
pub fn check_complete(file: &[u8]) -> Result<(), Error> {
    Bundle::read_or_repair(file).damage.map_or(Ok(()), |why| Err(unusable(why)))
}

fn unusable(why: &str) -> Error {
    Error::invalid_option("tls.ca", format!("tls.ca: {why}"))
}

/// OpenSSL 3.0 needs more time to decode a chain than rustls for the rest of a handshake, and hundreds of clients of a
/// process may connect to the same server at once. So the same input is verified only once, until a certificate expires.
static ACCEPTED: Mutex<VecDeque<(Chain, Range<u64>)>> = Mutex::new(VecDeque::new());

/// True if this chain was accepted with the same CAs and settings, and none of its certificates has expired since.
pub fn was_accepted(chain: &Chain, now: u64) -> bool {
    ACCEPTED.locked().iter().any(|(known, period)| period.contains(&now) && known == chain)
}

pub fn record_accepted(chain: Chain, now: u64) {
    let expiry = |der: &CertificateDer<'_>| Certificate::parse(der).map_or(0, |it| it.not_after);
    let period = now..chain.sent.iter().map(expiry).min().unwrap_or(0);
    let mut accepted = ACCEPTED.locked();
    accepted.truncate(MAX_ACCEPTED_CHAINS - 1);
    accepted.push_front((chain, period));
}
