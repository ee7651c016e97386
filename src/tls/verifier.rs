//! Verifies the certificate and the handshake signature of a server.
//!
//! rustls checks first. If it rejects the server, the [`Fallback`] repeats the whole check, and its result decides.

use super::certificate::Certificate;
use super::errors::{chain_rejected, rejected, wrong_name};
use super::fallback::{Chain, FALLBACK_SCHEMES, Fallback, Scheme};
use crate::error::Error;
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{CryptoProvider, WebPkiSupportedAlgorithms};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::{CertificateError, DigitallySignedStruct, RootCertStore, SignatureScheme};
use std::sync::Arc;

/// OpenSSL needs tens of milliseconds to load a system's CAs, during which no client would be served. From a longer
/// list than this, it gets only the CAs that the server's chain names.
const MAX_UNFILTERED_CAS: usize = 16;

pub type TrustedCas = Arc<[CertificateDer<'static>]>;

#[derive(Debug)]
pub struct Verifier {
    algorithms: WebPkiSupportedAlgorithms,
    webpki: Arc<WebPkiServerVerifier>,
    trusted: TrustedCas,
    fallback: Option<&'static dyn Fallback>,
}

impl Verifier {
    /// Fails if no CA is usable. A system's list may contain unsupported ones, which are ignored.
    pub fn new(
        trusted: TrustedCas,
        provider: &Arc<CryptoProvider>,
        fallback: Option<&'static dyn Fallback>,
    ) -> Result<Self, Error> {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(trusted.iter().map(|der| CertificateDer::from(&der[..])));
        let webpki =
            WebPkiServerVerifier::builder_with_provider(roots.into(), Arc::clone(provider))
                .build()
                .map_err(|_| Error::configuration("tls.ca: no usable certificate found"))?;
        let algorithms = provider.signature_verification_algorithms;
        Ok(Self { algorithms, webpki, trusted, fallback })
    }

    fn verify_chain_with(
        &self,
        fallback: &dyn Fallback,
        server: Certificate<'_>,
        intermediates: &[CertificateDer<'_>],
        allow_partial: bool,
    ) -> Result<(), rustls::Error> {
        let mut trusted = Certificate::parse_all(&self.trusted);
        let path = server.chain(&Certificate::parse_all(intermediates), &trusted);
        if trusted.len() > MAX_UNFILTERED_CAS {
            trusted.retain(|ca| path.iter().any(|issued| issued.issuer == ca.subject));
        }
        let chain = Chain {
            server: server.der,
            intermediates: intermediates.iter().map(AsRef::as_ref).collect(),
            trusted: trusted.iter().map(|ca| ca.der).collect(),
            allow_partial,
        };
        fallback.verify_chain(&chain).map_err(|error| chain_rejected(error, &path))
    }

    fn retry_signature(
        &self,
        error: rustls::Error,
        scheme: Option<Scheme>,
        certificate: &[u8],
        message: &[u8],
        signature: &[u8],
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        let (Some(fallback), Some(scheme)) = (self.fallback, scheme) else { return Err(error) };
        fallback.verify_signature(certificate, scheme, message, signature).map_err(rejected)?;
        Ok(HandshakeSignatureValid::assertion())
    }
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        let error = match self.webpki.verify_server_cert(end_entity, intermediates, name, &[], now)
        {
            Ok(verified) => return Ok(verified),
            Err(error) => error,
        };
        let (Some(fallback), Some(server)) = (self.fallback, Certificate::parse(end_entity)) else {
            return Err(error);
        };
        // rustls has accepted the chain then, and it allows an intermediate CA as the end of a chain.
        let only_name_differs = matches!(
            error,
            rustls::Error::InvalidCertificate(CertificateError::NotValidForNameContext { .. })
        );
        self.verify_chain_with(fallback, server, intermediates, only_name_differs)?;
        if fallback.matches_name(end_entity, name) {
            Ok(ServerCertVerified::assertion())
        } else if only_name_differs {
            // This error lists the names in the certificate.
            Err(error)
        } else {
            Err(rejected(wrong_name(name, &[])))
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        rustls::crypto::verify_tls12_signature(message, cert, signed, &self.algorithms).or_else(
            |error| {
                let scheme = Scheme::of(signed.scheme);
                let scheme = scheme.map(|scheme| Scheme { curve_bits: None, ..scheme });
                self.retry_signature(error, scheme, cert, message, signed.signature())
            },
        )
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        rustls::crypto::verify_tls13_signature(message, cert, signed, &self.algorithms).or_else(
            |error| {
                let scheme =
                    Scheme::of(signed.scheme).filter(|scheme| scheme.is_allowed_in_tls13());
                self.retry_signature(error, scheme, cert, message, signed.signature())
            },
        )
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        match self.fallback {
            Some(_) => all_schemes(&self.algorithms),
            None => self.algorithms.supported_schemes(),
        }
    }
}

fn all_schemes(algorithms: &WebPkiSupportedAlgorithms) -> Vec<SignatureScheme> {
    let mut schemes = algorithms.supported_schemes();
    let more = FALLBACK_SCHEMES.map(SignatureScheme::from);
    schemes.retain(|scheme| !more.contains(scheme));
    schemes.extend(more);
    schemes
}

/// For `rejectUnauthorized: false`. The handshake signature is not verified either: when any certificate is accepted,
/// possession of its key proves nothing.
#[derive(Debug)]
pub struct AcceptAny(pub WebPkiSupportedAlgorithms);

impl ServerCertVerifier for AcceptAny {
    fn verify_server_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn verify_tls13_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        all_schemes(&self.0)
    }
}
