//! The TLS options of the application.

use std::path::PathBuf;

/// TLS settings. Certificates and keys are in PEM.
#[derive(Clone, Default, Hash)]
#[allow(clippy::struct_excessive_bools, reason = "these are independent options")]
pub struct TlsOptions {
    /// Trusted CAs; `None` for the default ones.
    pub ca: Option<Vec<Vec<u8>>>,
    /// The client's certificate chain.
    pub cert: Option<Vec<u8>>,
    /// The client's private key.
    pub key: Option<Vec<u8>>,
    /// The name to send and verify instead of the host.
    pub server_name: Option<String>,
    /// False accepts any certificate.
    pub reject_unauthorized: bool,
    /// True if a function of the application checks the server's identity, instead of the check of its name.
    pub asks_identity: bool,
    /// The security level of OpenSSL; `None` for its default.
    pub security_level: Option<u8>,
    /// The IANA numbers of the allowed cipher suites; `None` for all.
    pub cipher_suites: Option<Vec<u16>>,
    /// The IANA numbers of the allowed groups for the key exchange; `None` for all.
    pub groups: Option<Vec<u16>>,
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
