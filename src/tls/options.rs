//! The TLS options of the application.

use std::path::PathBuf;

/// TLS settings. Certificates and keys are in PEM.
#[derive(Clone, Default, Hash)]
pub struct TlsOptions {
    /// Trusted CAs.
    pub ca: Vec<Vec<u8>>,
    /// The client's certificate chain.
    pub cert: Option<Vec<u8>>,
    /// The client's private key.
    pub key: Option<Vec<u8>>,
    /// The name to send and verify instead of the host.
    pub server_name: Option<String>,
    /// False accepts any certificate.
    pub reject_unauthorized: bool,
    /// Whether TLS 1.2 is allowed.
    pub tls12: bool,
    /// Whether TLS 1.3 is allowed.
    pub tls13: bool,
}

/// The files that certificates and keys are read from; `None` for those that are given as text.
#[derive(Default, Hash)]
pub struct TlsFiles {
    pub ca: Option<PathBuf>,
    pub cert: Option<PathBuf>,
    pub key: Option<PathBuf>,
}
