//! Creates the rustls configuration from the TLS options.

use super::certificate::{Certificate, is_same_name};
use super::expiry::{CertificateKind, ChainDates, chain_dates};
use super::issuers::{lasting_chain, presented_chain};
use super::openssl::{OpenSsl, Scheme};
use super::options::TlsOptions;
use super::pem;
use super::trust::TrustedCas;
use super::verifier::{AcceptAny, Verifier};
use crate::error::Error;
use rustls::client::Resumption;
use rustls::client::danger::ServerCertVerifier;
use rustls::crypto::{CryptoProvider, ring};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::{CertifiedKey, Signer, SigningKey, SingleCertAndKey};
use rustls::version::{TLS12, TLS13};
use rustls::{ClientConfig, SignatureAlgorithm, SignatureScheme, SupportedProtocolVersion};
use std::fmt;
use std::sync::Arc;
use zeroize::Zeroizing;

/// The result of loading the certificates and the key.
pub struct Loaded {
    pub config: Arc<ClientConfig>,
    pub trusted: TrustedCas,
    pub client_dates: ChainDates,
}

/// Reads the certificates and the key, and fails on the first that is unusable.
pub fn load(
    options: &TlsOptions,
    default_cas: &TrustedCas,
    openssl: Option<&'static dyn OpenSsl>,
) -> Result<Loaded, Error> {
    let versions = [options.tls12.then_some(&TLS12), options.tls13.then_some(&TLS13)];
    let versions: Vec<_> = versions.into_iter().flatten().collect();
    let provider = Arc::new(provider(options, &versions)?);
    let algorithms = provider.signature_verification_algorithms;

    let trusted = match &options.ca {
        Some(texts) if options.reject_unauthorized => TrustedCas::from_pem(texts)?,
        // The CAs only complete the client's chain.
        Some(texts) => TrustedCas::from_pem(texts).unwrap_or_default(),
        None => default_cas.clone(),
    };

    let verifier: Arc<dyn ServerCertVerifier> = if options.reject_unauthorized {
        let security_level = options.security_level;
        let checks_name = !options.asks_identity;
        let trusted = trusted.clone();
        Arc::new(Verifier { algorithms, trusted, openssl, security_level, checks_name })
    } else {
        Arc::new(AcceptAny(algorithms))
    };

    let builder = ClientConfig::builder_with_provider(provider)
        .with_protocol_versions(&versions)
        .map_err(|error| Error::configuration(format!("tls: {error}")))?
        .dangerous()
        .with_custom_certificate_verifier(verifier);

    let (mut config, client_dates) = match (&options.cert, &options.key) {
        (Some(cert), Some(key)) => {
            let mut identity = client_identity(cert, key, openssl)?;
            let cas = trusted.current();
            // As in OpenSSL, a certificate that is given without a chain gets one from the CAs.
            if identity.cert.len() == 1 {
                identity.cert.extend(intermediates(&identity.cert, &cas, openssl));
            }
            let dates =
                chain_dates(CertificateKind::Client, &lasting_chain(&identity.cert, &cas, openssl));
            (builder.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(identity))), dates)
        }
        (None, None) => (builder.with_no_client_auth(), Vec::new()),
        _ => {
            return Err(Error::invalid_option(
                "tls.cert",
                "tls.cert and tls.key go together; one is missing",
            ));
        }
    };

    // A resumed session is not verified again. And with `tls-session-caching no` and client certificates, Redis issues
    // tickets, but fails each handshake that presents one.
    config.resumption = Resumption::disabled();
    Ok(Loaded { config: Arc::new(config), trusted, client_dates })
}

/// The algorithms of rustls that the defaults of Node.js allow.
fn provider(
    options: &TlsOptions,
    versions: &[&SupportedProtocolVersion],
) -> Result<CryptoProvider, Error> {
    let allows = |list: &Option<Vec<u16>>, id: u16| list.as_ref().is_none_or(|it| it.contains(&id));
    #[allow(deprecated, reason = "only because ring has no post-quantum key exchange")]
    let mut provider = ring::default_provider();
    provider.cipher_suites.retain(|it| {
        versions.contains(&it.version()) && allows(&options.cipher_suites, it.suite().into())
    });
    provider.kx_groups.retain(|it| allows(&options.groups, it.name().into()));

    let why = if provider.cipher_suites.is_empty() {
        "--tls-cipher-list or tls.DEFAULT_CIPHERS allows no cipher suite of this client: \
        add one with ECDHE and AES-GCM or ChaCha20"
    } else if provider.kx_groups.is_empty() {
        "tls.DEFAULT_ECDH_CURVE allows no curve of this client: add X25519, P-256 or P-384"
    } else {
        return Ok(provider);
    };
    Err(Error::configuration(format!("tls: {why}")))
}

/// The issuers of a certificate without the root, which a server must have itself.
fn intermediates(
    own: &[CertificateDer<'_>],
    cas: &[CertificateDer<'_>],
    openssl: Option<&dyn OpenSsl>,
) -> Vec<CertificateDer<'static>> {
    let mut chain = presented_chain(own, cas, openssl);
    chain.pop_if(|last| is_same_name(last.subject, last.issuer));
    chain.iter().skip(1).map(|ca| ca.der.to_vec().into()).collect()
}

fn client_identity(
    cert: &[u8],
    key: &[u8],
    openssl: Option<&'static dyn OpenSsl>,
) -> Result<CertifiedKey, Error> {
    let chain = pem::certificates(cert).map_err(|why| unusable("tls.cert", why))?;
    let der =
        Arc::new(Zeroizing::new(pem::private_key(key).map_err(|why| unusable("tls.key", why))?));

    let key: Arc<dyn SigningKey> = match (ring::sign::any_supported_type(&der), openssl) {
        (Ok(key), _) => key,
        (_, Some(openssl)) => Arc::new(OpenSslKey { openssl, der: Arc::clone(&der) }),
        (_, None) => {
            let why = "unsupported key; use P-256, P-384, Ed25519 or RSA with 2048 to 4096 bits";
            return Err(unusable("tls.key", why));
        }
    };

    let matches_key = |certificate: &CertificateDer<'_>| {
        let keys = Certificate::parse(certificate).zip(key.public_key());
        keys.is_some_and(|(certificate, own)| certificate.public_key == own.as_ref())
            || openssl.is_some_and(|it| it.matches_key(certificate, der.secret_der()))
    };

    match chain.iter().position(matches_key) {
        Some(0) => Ok(CertifiedKey::new(chain, key)),
        Some(_) => Err(unusable(
            "tls.cert",
            "the chain is in the wrong order: the certificate that belongs to tls.key comes first",
        )),
        None => Err(Error::invalid_option(
            "tls.cert",
            "tls.cert with tls.key: no pair: the key does not match the certificate",
        )),
    }
}

fn unusable(option: &'static str, why: &str) -> Error {
    Error::invalid_option(option, format!("{option}: {why}"))
}

/// A client key that rustls cannot sign with.
#[derive(Clone)]
struct OpenSslKey {
    openssl: &'static dyn OpenSsl,
    der: Arc<Zeroizing<PrivateKeyDer<'static>>>,
}

impl OpenSslKey {
    fn sign(&self, scheme: SignatureScheme, message: &[u8]) -> Option<Vec<u8>> {
        self.openssl.sign(self.der.secret_der(), Scheme::of(scheme)?, message)
    }
}

impl fmt::Debug for OpenSslKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("OpenSslKey(***)")
    }
}

impl SigningKey for OpenSslKey {
    fn choose_scheme(&self, offered: &[SignatureScheme]) -> Option<Box<dyn Signer>> {
        // A trial signature also covers RSA-PSS keys that allow only one digest.
        let scheme = *offered.iter().find(|&&scheme| self.sign(scheme, b"trial").is_some())?;
        Some(Box::new(OpenSslSigner { key: self.clone(), scheme }))
    }

    /// rustls uses this only on servers.
    fn algorithm(&self) -> SignatureAlgorithm {
        SignatureAlgorithm::Anonymous
    }
}

#[derive(Debug)]
struct OpenSslSigner {
    key: OpenSslKey,
    scheme: SignatureScheme,
}

impl Signer for OpenSslSigner {
    fn sign(&self, message: &[u8]) -> Result<Vec<u8>, rustls::Error> {
        let signature = self.key.sign(self.scheme, message);
        signature.ok_or_else(|| rustls::Error::General("cannot sign with tls.key".into()))
    }

    fn scheme(&self) -> SignatureScheme {
        self.scheme
    }
}
