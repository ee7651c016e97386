//! Error messages for TLS handshakes. Each names the cause and, where there is one, the remedy.

use super::certificate::{Certificate, SECONDS_PER_DAY};
use super::fallback::ChainError;
use crate::error::Error;
use rustls::pki_types::{ServerName, UnixTime};
use rustls::{AlertDescription, CertificateError, OtherError, PeerMisbehaved};
use std::sync::Arc;
use std::time::Duration;
use std::{fmt, io};

const PLAIN_TEXT: &str = "the reply is not TLS: the server speaks plain text on this port";
const UNKNOWN_ISSUER: &str = "the server's certificate is not signed by a trusted CA (UnknownIssuer): \
    add the root CA to tls.ca, and let the server send its intermediate CAs";
const NEEDS_TLS13: &str = "a P-521, Ed448 or RSA-PSS key needs TLS 1.3";
const SERVER_CERTIFICATE: &str = "the server's certificate";

/// A rejection by the fallback verifier, as a complete message.
#[derive(Debug)]
struct Rejection(String);

impl fmt::Display for Rejection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for Rejection {}

/// Carries a message through rustls to [`handshake_error`].
pub fn rejected(message: impl Into<String>) -> rustls::Error {
    CertificateError::Other(OtherError(Arc::new(Rejection(message.into())))).into()
}

/// The error for a chain that the fallback has rejected. `path` begins with the server's certificate.
pub fn chain_rejected(error: ChainError, path: &[Certificate<'_>]) -> rustls::Error {
    let now = UnixTime::now().as_secs();
    let subject = |depth| {
        if depth == 0 { SERVER_CERTIFICATE } else { "a CA certificate in the server's chain" }
    };
    rejected(match error {
        ChainError::UnknownIssuer => return CertificateError::UnknownIssuer.into(),
        ChainError::Expired { depth } => {
            expired(subject(depth), path.get(depth).map_or(now, |it| it.not_after), now)
        }
        ChainError::NotYetValid { depth } => {
            not_yet_valid(subject(depth), path.get(depth).map_or(now, |it| it.not_before), now)
        }
        ChainError::Other { depth, reason } => {
            format!("{} is rejected, as by Node.js: {reason}; issue a new one", subject(depth))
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

pub fn wrong_name(expected: &ServerName<'_>, presented: &[String]) -> String {
    // rustls formats them as `DnsName("a")` and `IpAddress(10.0.0.1)`.
    let value = |name: &str| {
        let inner = name.split_once('(').map_or(name, |(_, inner)| inner);
        inner.trim_matches(['"', ')']).to_owned()
    };
    let names: Vec<_> = presented.iter().map(|name| value(name)).collect();
    let only =
        if names.is_empty() { String::new() } else { format!(", only for {}", names.join(", ")) };
    format!(
        "{SERVER_CERTIFICATE} is not valid for name \"{}\"{only}: \
        add the name to its subjectAltName, or set tls.servername",
        expected.to_str()
    )
}

/// The error of a handshake with `host`.
pub fn handshake_error(host: &str, error: &io::Error) -> Error {
    let tls = error.get_ref().and_then(|inner| inner.downcast_ref::<rustls::Error>());
    let reason = match (tls, error.kind()) {
        (Some(error), _) => explain(error),
        (None, io::ErrorKind::UnexpectedEof) => {
            "the server closed the connection (does it speak TLS?)".to_owned()
        }
        _ => return Error::io("TLS handshake", error),
    };
    failed(host, &reason)
}

/// The error for a server that replies in plain text.
pub fn plain_text(host: &str) -> Error {
    failed(host, PLAIN_TEXT)
}

fn failed(host: &str, reason: &str) -> Error {
    Error::tls(format!("TLS handshake with {host}: {reason}"))
}

/// A server without TLS waits for more data and sends nothing, so the message suggests that cause.
pub fn handshake_timed_out(limit: Duration) -> Error {
    Error::timed_out_after("the TLS handshake", limit, "does the server speak TLS on this port?")
}

fn explain(error: &rustls::Error) -> String {
    match error {
        rustls::Error::InvalidMessage(_) => PLAIN_TEXT.to_owned(),
        rustls::Error::AlertReceived(AlertDescription::HandshakeFailure) => format!(
            "the server refused the handshake (HandshakeFailure): it may require a client certificate, \
            or share no cipher with this client, which needs ECDHE (X25519, P-256 or P-384) \
            with AES-GCM or ChaCha20; {NEEDS_TLS13}"
        ),
        rustls::Error::PeerMisbehaved(PeerMisbehaved::SignedKxWithWrongAlgorithm) => {
            format!("the server's key type is not supported with TLS 1.2: {NEEDS_TLS13}")
        }
        rustls::Error::InvalidCertificate(error) => explain_certificate(error),
        error => error.to_string(),
    }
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
        CertificateError::NotValidForNameContext { expected, presented } => {
            return wrong_name(expected, presented);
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
