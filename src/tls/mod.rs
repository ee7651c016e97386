//! TLS settings, certificate verification and expiry warnings.
//!
//! rustls runs the protocol and verifies ordinary certificates. A certificate or key that rustls does not support is
//! passed to the OpenSSL of the running Node.js ([`Fallback`]), so that what works with `node:tls` works here.

mod certificate;
mod client_config;
mod context;
mod errors;
mod expiry;
mod fallback;
mod options;
mod pem;
mod verifier;

pub use context::TlsContext;
pub use errors::{handshake_error, handshake_timed_out, plain_text};
pub use fallback::{Chain, ChainError, Fallback, KeyType, Scheme};
pub use options::{TlsFiles, TlsOptions};
