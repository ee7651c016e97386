//! Error messages for TLS handshakes. Each names the cause and, where there is one, the remedy.

use super::certificate::{Certificate, Name, SECONDS_PER_DAY};
use super::openssl::{ChainError, Flaw};
use crate::error::{Error, FailedStep, TlsFault};
use rustls::pki_types::ServerName;
use rustls::{AlertDescription, CertificateError, InvalidMessage, OtherError, PeerMisbehaved};
use std::sync::Arc;
use std::time::Duration;
use std::{fmt, io};

const PLAIN_TEXT: &str = "the reply is not TLS: the server speaks plain text on this port";
const UNKNOWN_ISSUER: &str = "the server's certificate is not signed by a trusted CA (UnknownIssuer): \
    add the root CA to tls.ca, and let the server send its intermediate CAs";
const NEEDS_TLS13: &str = "a P-521, Ed448 or RSA-PSS key needs TLS 1.3";
const SERVER_CERTIFICATE: &str = "the server's certificate";
/// A certificate may have hundreds of names.
const MAX_LISTED_NAMES: usize = 10;

/// A rejection by the verifier, with a complete message.
#[derive(Debug)]
struct Rejection {
    message: String,
    fault: Option<TlsFault>,
}

impl fmt::Display for Rejection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for Rejection {}

impl From<Rejection> for rustls::Error {
    fn from(rejection: Rejection) -> Self {
        CertificateError::Other(OtherError(Arc::new(rejection))).into()
    }
}

/// Carries a message through rustls to [`handshake_error`].
pub fn rejected(message: impl Into<String>) -> rustls::Error {
    Rejection { message: message.into(), fault: None }.into()
}

/// The error for a chain that OpenSSL has rejected.
pub fn chain_rejected(error: ChainError<'_>, server: Certificate<'_>, now: u64) -> rustls::Error {
    let ca = error.ca.and_then(Certificate::parse);
    let subject = match ca.map(|ca| ca.common_names().pop()) {
        Some(Some(name)) => format!("the CA certificate {name:?} in the server's chain"),
        _ if error.ca.is_some() => "a CA certificate in the server's chain".to_owned(),
        _ => SERVER_CERTIFICATE.to_owned(),
    };

    let Certificate { not_before, not_after, .. } = ca.unwrap_or(server);
    rejected(match error.flaw {
        Flaw::UnknownIssuer => return CertificateError::UnknownIssuer.into(),
        Flaw::Expired => expired(&subject, not_after, now),
        Flaw::NotYetValid => not_yet_valid(&subject, not_before, now),
        Flaw::Other(reason) => {
            format!("{subject} is rejected, as by Node.js: {reason}; issue a new one")
        }
    })
}

/// Counts days, so that repeated attempts give the same message and the log can combine them.
fn expired(subject: &str, not_after: u64, now: u64) -> String {
    format!("{subject} expired {} days ago", now.saturating_sub(not_after) / SECONDS_PER_DAY)
}

fn not_yet_valid(subject: &str, not_before: u64, now: u64) -> String {
    let days = not_before.saturating_sub(now) / SECONDS_PER_DAY;
    format!("{subject} is not valid yet, for {days} days; check the clock of this machine")
}

pub fn wrong_name(expected: &ServerName<'_>, presented: &[Name]) -> rustls::Error {
    let names: Vec<_> = presented.iter().take(MAX_LISTED_NAMES).map(Name::to_string).collect();
    let only = match presented.len() - names.len() {
        _ if names.is_empty() => String::new(),
        0 => format!(", only for {}", names.join(", ")),
        more => format!(", only for {} and {more} more", names.join(", ")),
    };
    let message = format!(
        "{SERVER_CERTIFICATE} is not valid for name \"{}\"{only}: \
        add the name to its subjectAltName, or set tls.servername",
        expected.to_str()
    );
    Rejection { message, fault: Some(TlsFault::Name) }.into()
}

/// The error of a handshake with `host`.
pub fn handshake_error(host: &str, error: &io::Error) -> Error {
    if let Some(error) = rustls_error_in(error) {
        return explained(host, error);
    }
    if error.kind() == io::ErrorKind::UnexpectedEof {
        return failed(host, "the server closed the connection (does it speak TLS?)")
            .with_tls_fault(Some(TlsFault::Closed));
    }

    let error = Error::io("TLS handshake", error).during(FailedStep::Tls);
    let fault = error.is_reset().then_some(TlsFault::Closed);
    error.with_tls_fault(fault)
}

/// With TLS 1.3, the demand for a client certificate arrives after the handshake, in place of the first reply.
pub fn fault_after_handshake(error: &io::Error) -> Option<TlsFault> {
    let demand = rustls::Error::AlertReceived(AlertDescription::CertificateRequired);
    (rustls_error_in(error) == Some(&demand)).then_some(TlsFault::ClientCertificate)
}

fn rustls_error_in(error: &io::Error) -> Option<&rustls::Error> {
    error.get_ref()?.downcast_ref()
}

/// The error for a server that replies in plain text.
pub fn plain_text(host: &str) -> Error {
    failed(host, PLAIN_TEXT).with_tls_fault(Some(TlsFault::PlainText))
}

pub fn failed(host: &str, reason: &str) -> Error {
    Error::tls(format!("TLS handshake with {host}: {reason}")).during(FailedStep::Tls)
}

/// A server without TLS waits for more data and sends nothing, so the message suggests that cause.
pub fn handshake_timed_out(limit: Duration) -> Error {
    Error::timed_out_after("the TLS handshake", limit, "does the server speak TLS on this port?")
        .during(FailedStep::Tls)
}

/// The error for a handshake with `host` that rustls or the verifier has ended.
fn explained(host: &str, error: &rustls::Error) -> Error {
    let reason = match error {
        rustls::Error::InvalidMessage(
            InvalidMessage::HandshakePayloadTooLarge | InvalidMessage::CertificatePayloadTooLarge,
        ) => "the server's certificate chain exceeds 64 KiB: issue one with fewer names".to_owned(),
        rustls::Error::InvalidMessage(_) => return plain_text(host),
        rustls::Error::AlertReceived(AlertDescription::HandshakeFailure) => format!(
            "the server refused the handshake (HandshakeFailure): it may require a client certificate, \
            or share no cipher with this client, which needs ECDHE (X25519, P-256 or P-384) \
            with AES-GCM or ChaCha20, as far as --tls-cipher-list allows them; {NEEDS_TLS13}"
        ),
        rustls::Error::PeerMisbehaved(PeerMisbehaved::SignedKxWithWrongAlgorithm) => {
            format!("the server's key type is not supported with TLS 1.2: {NEEDS_TLS13}")
        }
        rustls::Error::InvalidCertificate(error) => explain_certificate(error),
        error => error.to_string(),
    };

    let fault = match error {
        rustls::Error::AlertReceived(
            AlertDescription::HandshakeFailure | AlertDescription::CertificateRequired,
        ) => Some(TlsFault::ClientCertificate),
        rustls::Error::InvalidCertificate(CertificateError::Other(OtherError(inner))) => {
            inner.downcast_ref::<Rejection>().and_then(|rejection| rejection.fault)
        }
        _ => None,
    };
    failed(host, &reason).with_tls_fault(fault)
}

fn explain_certificate(error: &CertificateError) -> String {
    let reason = match error {
        CertificateError::UnknownIssuer => return UNKNOWN_ISSUER.to_owned(),
        CertificateError::ExpiredContext { time, not_after } => {
            return expired(SERVER_CERTIFICATE, not_after.as_secs(), time.as_secs());
        }
        CertificateError::NotValidYetContext { time, not_before } => {
            return not_yet_valid(SERVER_CERTIFICATE, not_before.as_secs(), time.as_secs());
        }
        CertificateError::Other(OtherError(inner)) if inner.is::<Rejection>() => {
            return inner.to_string();
        }
        // The remaining cases occur with malformed certificates, and in runtimes that do not export OpenSSL.
        CertificateError::Other(OtherError(inner)) => inner.to_string(),
        CertificateError::UnsupportedSignatureAlgorithmContext { .. }
        | CertificateError::UnsupportedSignatureAlgorithmForPublicKeyContext { .. } => {
            "unsupported signature algorithm".to_owned()
        }
        other => other.to_string(),
    };
    format!(
        "{SERVER_CERTIFICATE} cannot be verified ({reason}): issue one of X.509 version 3 \
        with a subjectAltName, CA:FALSE, SHA-256 and a P-256 or RSA-2048 key"
    )
}
