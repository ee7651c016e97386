//! The CAs that a client trusts, and the chains that were recently accepted with them.

use super::certificate::Certificate;
use super::openssl::{Cas, Chain};
use super::pem;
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
    /// Reads the `ca` option.
    pub fn from_pem(texts: &[Vec<u8>]) -> Result<Self, Error> {
        let unusable = |why| Error::configuration(format!("tls.ca: {why}"));
        let lists = texts.iter().map(|text| pem::trusted_certificates(text).map_err(unusable));
        let cas = lists.collect::<Result<Vec<_>, _>>()?.concat();
        if !cas.iter().any(|der| Certificate::parse(der).is_some()) {
            return Err(unusable("no usable certificate found"));
        }
        Ok(Self(Arc::new(Mutex::new(cas.into()))))
    }

    /// Replaces the list. Texts that are unusable are ignored, because a system's list may contain some.
    pub fn replace(&self, texts: &[String]) {
        let lists = texts.iter().filter_map(|text| pem::trusted_certificates(text.as_bytes()).ok());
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
