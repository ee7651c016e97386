//! The CAs of clients without a `ca` option. As in Node.js, each JavaScript thread has its own.

use crate::tls::TrustedCas;
use napi_derive::napi;

thread_local! {
    static DEFAULT_CAS: TrustedCas = TrustedCas::default();
}

pub(super) fn default_cas() -> TrustedCas {
    DEFAULT_CAS.with(TrustedCas::clone)
}

/// Sets the default CAs, in PEM. Existing clients use them for new connections.
#[napi(catch_unwind)]
#[cfg_attr(test, allow(dead_code, reason = "only JavaScript calls it"))]
pub fn set_default_cas(certificates: Vec<String>) {
    default_cas().replace(&certificates);
}
