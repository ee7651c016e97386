//! Verifies certificates of servers.

use super::common_name::is_common_name;
use super::pem;
use super::tls::TlsOptions;
use crate::error::Error;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{WebPkiServerVerifier, verify_server_name};
use rustls::crypto::{CryptoProvider, WebPkiSupportedAlgorithms};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{CertificateError, DigitallySignedStruct, RootCertStore, SignatureScheme};
use std::sync::Arc;

/// The verifier for the options `ca` and `rejectUnauthorized`.
pub fn verifier(
    options: &TlsOptions,
    provider: &Arc<CryptoProvider>,
) -> Result<Arc<dyn ServerCertVerifier>, Error> {
    let algorithms = provider.signature_verification_algorithms;
    if !options.reject_unauthorized {
        return Ok(Arc::new(Verifier { algorithms, authorities: None }));
    }
    let roots = Arc::new(roots(&options.ca)?);
    let chains =
        WebPkiServerVerifier::builder_with_provider(Arc::clone(&roots), Arc::clone(provider))
            .build()
            .map_err(|error| Error::configuration(format!("tls.ca: {error}")))?;
    Ok(Arc::new(Verifier { algorithms, authorities: Some(Authorities { roots, chains }) }))
}

/// A system's list may contain a certificate that the library does not support. It is ignored if there are
/// others.
fn roots(pems: &[Vec<u8>]) -> Result<RootCertStore, Error> {
    let unusable = |why: &str| Error::configuration(format!("tls.ca: {why}"));
    let mut store = RootCertStore::empty();
    for pem in pems {
        store.add_parsable_certificates(pem::certificates(pem).map_err(unusable)?);
    }
    if store.is_empty() { Err(unusable("no usable certificate in it")) } else { Ok(store) }
}

/// Verifies names, chains and signatures, or nothing if `rejectUnauthorized` is false: where any certificate will do,
/// the proof that the server has its key proves nothing, and it would fail for kinds that the library cannot read.
#[derive(Debug)]
struct Verifier {
    algorithms: WebPkiSupportedAlgorithms,
    authorities: Option<Authorities>,
}

/// Those that are trusted. They accept a chain that ends at one of them, or its own certificate.
#[derive(Debug)]
struct Authorities {
    roots: Arc<RootCertStore>,
    chains: Arc<WebPkiServerVerifier>,
}

impl Authorities {
    /// `openssl req -x509` creates such a certificate, and many servers use it. This is as safe: with its
    /// key, one could sign any other certificate, too.
    fn is_trusted_itself(&self, certificate: &CertificateDer<'_>) -> bool {
        let mut own = RootCertStore::empty();
        own.add(certificate.clone()).is_ok()
            && own.roots.iter().all(|anchor| self.roots.roots.contains(anchor))
    }

    fn verify(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        let verdict =
            self.chains.verify_server_cert(end_entity, intermediates, server_name, &[], now);
        let verdict = match verdict {
            // This error means that the dates of the certificate are valid.
            Err(error) if is_authority(&error) && self.is_trusted_itself(end_entity) => {
                verify_server_name(&ParsedCertificate::try_from(end_entity)?, server_name)
                    .map(|()| ServerCertVerified::assertion())
            }
            verdict => verdict,
        };
        match verdict {
            // This error means that the certificate is trusted.
            Err(error) if is_nameless(&error) && is_common_name(end_entity, server_name) => {
                Ok(ServerCertVerified::assertion())
            }
            verdict => verdict,
        }
    }
}

/// True if the certificate is for another host, and names none except in its subject. An IP address is no name,
/// as in Node.js.
fn is_nameless(error: &rustls::Error) -> bool {
    use CertificateError::NotValidForNameContext;
    matches!(error, rustls::Error::InvalidCertificate(NotValidForNameContext { presented, .. })
        if !presented.iter().any(|name| name.starts_with("DnsName")))
}

/// True if a server uses the certificate of an authority as its own.
pub fn is_authority(error: &rustls::Error) -> bool {
    matches!(error, rustls::Error::InvalidCertificate(CertificateError::Other(why))
        if why.to_string() == "CaUsedAsEndEntity")
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        match &self.authorities {
            Some(known) => known.verify(end_entity, intermediates, server_name, now),
            None => Ok(ServerCertVerified::assertion()),
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        if self.authorities.is_none() {
            return Ok(HandshakeSignatureValid::assertion());
        }
        rustls::crypto::verify_tls12_signature(message, cert, dss, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        if self.authorities.is_none() {
            return Ok(HandshakeSignatureValid::assertion());
        }
        rustls::crypto::verify_tls13_signature(message, cert, dss, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        let mut schemes = self.algorithms.supported_schemes();
        if self.authorities.is_none() {
            schemes.extend([SignatureScheme::ECDSA_NISTP521_SHA512, SignatureScheme::ED448]);
        }
        schemes
    }
}
