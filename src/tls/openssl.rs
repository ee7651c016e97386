//! The interface to the OpenSSL of the running Node.js. It verifies chains, and handles the keys that rustls does not
//! support.
//!
//! `src/binding/openssl` implements it. All certificates and keys are in DER.

use rustls::SignatureScheme;
use rustls::pki_types::CertificateDer;
use std::fmt::Debug;
use std::sync::Arc;

/// Each certificate is followed by its trust settings, if it has any.
pub type Cas = Arc<[CertificateDer<'static>]>;

pub trait OpenSsl: Debug + Send + Sync {
    /// Verifies a server's chain as `node:tls` does: signatures, dates, constraints, purpose, trust settings and key
    /// strength. Unlike there, a trusted CA need not be a root, and its own dates and key usage are not checked.
    fn verify_chain<'a>(&self, chain: &'a Chain) -> Result<(), ChainError<'a>>;

    /// True if a certificate was signed with the key of `issuer`.
    fn has_signed(&self, issuer: &[u8], certificate: &[u8]) -> bool;

    /// True if a handshake signature was made with the key of the certificate.
    fn verify_signature(
        &self,
        certificate: &[u8],
        scheme: Scheme,
        message: &[u8],
        signature: &[u8],
    ) -> bool;

    /// True if the private key belongs to the certificate.
    fn matches_key(&self, certificate: &[u8], key: &[u8]) -> bool;

    /// Signs a handshake. Returns `None` if the key cannot be used with the scheme.
    fn sign(&self, key: &[u8], scheme: Scheme, message: &[u8]) -> Option<Vec<u8>>;
}

/// The input of [`OpenSsl::verify_chain`].
#[derive(PartialEq, Eq)]
pub struct Chain {
    /// The certificates that the server sent, its own first.
    pub sent: Vec<CertificateDer<'static>>,
    pub trusted: Cas,
    /// `None` for the default of OpenSSL.
    pub security_level: Option<u8>,
}

/// Why a chain was rejected.
#[derive(Debug)]
pub struct ChainError<'a> {
    pub flaw: Flaw,
    /// The CA certificate that has the flaw; `None` if it is the server's.
    pub ca: Option<&'a [u8]>,
}

#[derive(Debug, PartialEq, Eq)]
pub enum Flaw {
    UnknownIssuer,
    Expired,
    NotYetValid,
    /// In the words of OpenSSL.
    Other(String),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KeyType {
    Rsa,
    RsaPss,
    Ecdsa,
    Ed25519,
    Ed448,
}

/// The parameters of a TLS signature scheme (RFC 8446, section 4.2.3).
#[derive(Debug, Clone, Copy)]
pub struct Scheme {
    pub key_type: KeyType,
    /// The size of the SHA-2 digest; `None` for Ed25519 and Ed448.
    pub digest_bits: Option<u16>,
    pub uses_pss: bool,
    /// The size of the curve that an ECDSA key must have. TLS 1.2 allows any.
    pub curve_bits: Option<u16>,
}

/// The schemes that only OpenSSL supports: P-521, Ed448, and RSA-PSS keys with each digest.
pub const OPENSSL_SCHEMES: [u16; 5] = [0x0603, 0x0808, 0x0809, 0x080a, 0x080b];

impl Scheme {
    /// Returns `None` for unknown schemes and for those with SHA-1.
    pub fn of(scheme: SignatureScheme) -> Option<Self> {
        let (key_type, digest_bits, uses_pss, curve_bits) = match u16::from(scheme) {
            0x0401 => (KeyType::Rsa, Some(256), false, None),
            0x0501 => (KeyType::Rsa, Some(384), false, None),
            0x0601 => (KeyType::Rsa, Some(512), false, None),
            0x0403 => (KeyType::Ecdsa, Some(256), false, Some(256)),
            0x0503 => (KeyType::Ecdsa, Some(384), false, Some(384)),
            0x0603 => (KeyType::Ecdsa, Some(512), false, Some(521)),
            0x0804 => (KeyType::Rsa, Some(256), true, None),
            0x0805 => (KeyType::Rsa, Some(384), true, None),
            0x0806 => (KeyType::Rsa, Some(512), true, None),
            0x0807 => (KeyType::Ed25519, None, false, None),
            0x0808 => (KeyType::Ed448, None, false, None),
            0x0809 => (KeyType::RsaPss, Some(256), true, None),
            0x080a => (KeyType::RsaPss, Some(384), true, None),
            0x080b => (KeyType::RsaPss, Some(512), true, None),
            _ => return None,
        };
        Some(Self { key_type, digest_bits, uses_pss, curve_bits })
    }

    /// TLS 1.3 forbids RSA with PKCS #1 padding in the handshake.
    pub fn is_allowed_in_tls13(self) -> bool {
        self.key_type != KeyType::Rsa || self.uses_pss
    }
}
