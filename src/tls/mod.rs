//! TLS settings, certificate verification and expiry warnings.
//!
//! rustls runs the protocol. The OpenSSL of the running Node.js ([`OpenSsl`]) decides which chains are trusted, so that
//! the client agrees with `node:tls`. rustls does that only in a runtime without OpenSSL.

mod certificate;
mod client_config;
mod context;
mod errors;
mod expiry;
mod issuers;
mod names;
mod openssl;
mod options;
mod pem;
mod trust;
mod verifier;

pub use certificate::Certificate;
pub use context::TlsContext;
pub use errors::{fault_after_handshake, handshake_error, handshake_timed_out, plain_text};
pub use expiry::Validity;
pub use openssl::{Chain, ChainError, Flaw, KeyType, OpenSsl, Scheme};
pub use options::{TlsFiles, TlsOptions};
pub use trust::TrustedCas;
