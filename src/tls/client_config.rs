//! Creates the rustls configuration from the TLS options.

use super::certificate::{Certificate, with_issuers};
use super::expiry::{CertificateKind, ChainDates, chain_dates};
use super::openssl::{OpenSsl, Scheme};
use super::options::TlsOptions;
use super::pem;
use super::trust::TrustedCas;
use super::verifier::{AcceptAny, Verifier};
use crate::error::Error;
use rustls::client::danger::ServerCertVerifier;
use rustls::crypto::ring;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::{CertifiedKey, Signer, SigningKey, SingleCertAndKey};
use rustls::version::{TLS12, TLS13};
use rustls::{ClientConfig, SignatureAlgorithm, SignatureScheme};
use std::fmt;
use std::sync::Arc;
use zeroize::Zeroizing;

/// The result of loading the certificates and the key.
pub struct Loaded {
    pub config: Arc<ClientConfig>,
    pub verifier: Arc<dyn ServerCertVerifier>,
    /// Empty with `rejectUnauthorized: false`.
    pub trusted: TrustedCas,
    pub client_dates: ChainDates,
}

/// Reads the certificates and the key, and fails on the first that is unusable.
pub fn load(
    options: &TlsOptions,
    default_cas: &TrustedCas,
    openssl: Option<&'static dyn OpenSsl>,
) -> Result<Loaded, Error> {
    let provider = Arc::new(ring::default_provider());
    let algorithms = provider.signature_verification_algorithms;
    let trusted = match &options.ca {
        _ if !options.reject_unauthorized => TrustedCas::default(),
        Some(texts) => TrustedCas::from_pem(texts)?,
        None => default_cas.clone(),
    };
    let verifier: Arc<dyn ServerCertVerifier> = if options.reject_unauthorized {
        let (security_level, checks_name) = (options.security_level, !options.asks_identity);
        let trusted = trusted.clone();
        Arc::new(Verifier { algorithms, trusted, openssl, security_level, checks_name })
    } else {
        Arc::new(AcceptAny(algorithms))
    };
    let versions = [options.tls12.then_some(&TLS12), options.tls13.then_some(&TLS13)];
    let versions: Vec<_> = versions.into_iter().flatten().collect();
    let builder = ClientConfig::builder_with_provider(provider)
        .with_protocol_versions(&versions)
        .map_err(|error| Error::configuration(format!("tls: {error}")))?
        .dangerous()
        .with_custom_certificate_verifier(Arc::clone(&verifier));
    let (config, client_dates) = match (&options.cert, &options.key) {
        (Some(cert), Some(key)) => {
            let identity = client_identity(cert, key, openssl)?;
            let dates = chain_dates(
                CertificateKind::Client,
                &with_issuers(&identity.cert, &trusted.current()),
            );
            (builder.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(identity))), dates)
        }
        (None, None) => (builder.with_no_client_auth(), Vec::new()),
        _ => return Err(Error::configuration("tls.cert and tls.key go together; one is missing")),
    };
    Ok(Loaded { config: Arc::new(config), verifier, trusted, client_dates })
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
        None => Err(unusable(
            "tls.cert with tls.key",
            "no pair: the key does not match the certificate",
        )),
    }
}

fn unusable(option: &str, why: &str) -> Error {
    Error::configuration(format!("{option}: {why}"))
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
