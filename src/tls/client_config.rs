//! Creates the rustls configuration from the TLS options.

use super::certificate::Certificate;
use super::expiry::{CertificateKind, ChainDates, chain_dates};
use super::fallback::{Fallback, Scheme};
use super::options::TlsOptions;
use super::pem;
use super::verifier::{AcceptAny, TrustedCas, Verifier};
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
    /// Empty with `rejectUnauthorized: false`.
    pub trusted: TrustedCas,
    pub client_dates: ChainDates,
}

/// Reads the certificates and the key, and fails on the first that is unusable.
pub fn load(
    options: &TlsOptions,
    fallback: Option<&'static dyn Fallback>,
) -> Result<Loaded, Error> {
    let provider = Arc::new(ring::default_provider());
    let trusted = trusted_cas(options)?;
    let verifier: Arc<dyn ServerCertVerifier> = if options.reject_unauthorized {
        Arc::new(Verifier::new(Arc::clone(&trusted), &provider, fallback)?)
    } else {
        Arc::new(AcceptAny(provider.signature_verification_algorithms))
    };
    let versions = [options.tls12.then_some(&TLS12), options.tls13.then_some(&TLS13)];
    let versions: Vec<_> = versions.into_iter().flatten().collect();
    let builder = ClientConfig::builder_with_provider(provider)
        .with_protocol_versions(&versions)
        .map_err(|error| Error::configuration(format!("tls: {error}")))?
        .dangerous()
        .with_custom_certificate_verifier(verifier);
    let (config, client_dates) = match (&options.cert, &options.key) {
        (Some(cert), Some(key)) => {
            let identity = client_identity(cert, key, fallback)?;
            let dates = client_dates(&identity.cert, &trusted);
            (builder.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(identity))), dates)
        }
        (None, None) => (builder.with_no_client_auth(), Vec::new()),
        _ => return Err(Error::configuration("tls.cert and tls.key go together; one is missing")),
    };
    Ok(Loaded { config: Arc::new(config), trusted, client_dates })
}

fn trusted_cas(options: &TlsOptions) -> Result<TrustedCas, Error> {
    let mut trusted = Vec::new();
    if options.reject_unauthorized {
        for text in &options.ca {
            trusted.extend(pem::certificates(text).map_err(|why| unusable("tls.ca", why))?);
        }
    }
    Ok(trusted.into())
}

fn client_dates(chain: &[CertificateDer<'_>], trusted: &[CertificateDer<'_>]) -> ChainDates {
    let chain = Certificate::parse_all(chain);
    let Some((own, intermediates)) = chain.split_first() else { return Vec::new() };
    chain_dates(
        CertificateKind::Client,
        &own.chain(intermediates, &Certificate::parse_all(trusted)),
    )
}

fn client_identity(
    cert: &[u8],
    key: &[u8],
    fallback: Option<&'static dyn Fallback>,
) -> Result<CertifiedKey, Error> {
    let chain = pem::certificates(cert).map_err(|why| unusable("tls.cert", why))?;
    let der =
        Arc::new(Zeroizing::new(pem::private_key(key).map_err(|why| unusable("tls.key", why))?));
    let key: Arc<dyn SigningKey> = match (ring::sign::any_supported_type(&der), fallback) {
        (Ok(key), _) => key,
        (_, Some(fallback)) => Arc::new(FallbackKey { fallback, der: Arc::clone(&der) }),
        (_, None) => {
            let why = "unsupported key; use P-256, P-384, Ed25519 or RSA with 2048 to 4096 bits";
            return Err(unusable("tls.key", why));
        }
    };
    let matches_key = |certificate: &CertificateDer<'_>| {
        let keys = Certificate::parse(certificate).zip(key.public_key());
        keys.is_some_and(|(certificate, own)| certificate.public_key == own.as_ref())
            || fallback.is_some_and(|it| it.matches_key(certificate, der.secret_der()))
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
struct FallbackKey {
    fallback: &'static dyn Fallback,
    der: Arc<Zeroizing<PrivateKeyDer<'static>>>,
}

impl FallbackKey {
    fn sign(&self, scheme: SignatureScheme, message: &[u8]) -> Option<Vec<u8>> {
        self.fallback.sign(self.der.secret_der(), Scheme::of(scheme)?, message)
    }
}

impl fmt::Debug for FallbackKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("FallbackKey(***)")
    }
}

impl SigningKey for FallbackKey {
    fn choose_scheme(&self, offered: &[SignatureScheme]) -> Option<Box<dyn Signer>> {
        // A trial signature also covers RSA-PSS keys that allow only one digest.
        let scheme = *offered.iter().find(|&&scheme| self.sign(scheme, b"trial").is_some())?;
        Some(Box::new(FallbackSigner { key: self.clone(), scheme }))
    }

    /// rustls uses this only on servers.
    fn algorithm(&self) -> SignatureAlgorithm {
        SignatureAlgorithm::Anonymous
    }
}

#[derive(Debug)]
struct FallbackSigner {
    key: FallbackKey,
    scheme: SignatureScheme,
}

impl Signer for FallbackSigner {
    fn sign(&self, message: &[u8]) -> Result<Vec<u8>, rustls::Error> {
        let signature = self.key.sign(self.scheme, message);
        signature.ok_or_else(|| rustls::Error::General("cannot sign with tls.key".into()))
    }

    fn scheme(&self) -> SignatureScheme {
        self.scheme
    }
}
