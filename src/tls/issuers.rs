//! Finds the issuers of a certificate. Nothing here decides whether one is trusted.

use super::certificate::{Certificate, is_same_name};
use super::openssl::OpenSsl;
use rustls::pki_types::{CertificateDer, UnixTime};
use std::cmp::Reverse;
use std::iter::{once, successors};

/// Ends the search in a set of CAs that have signed each other.
const MAX_CHAIN_LENGTH: usize = 10;

/// The first certificate of `sent` and its issuers, as `node:tls` lists them: a CA that was sent along is preferred to
/// a trusted one, and one that has not expired to one that has.
pub fn presented_chain<'a>(
    sent: &'a [CertificateDer<'_>],
    trusted: &'a [CertificateDer<'_>],
    openssl: Option<&dyn OpenSsl>,
) -> Vec<Certificate<'a>> {
    let (sent, mut trusted) = (Certificate::parse_all(sent), Certificate::parse_all(trusted));
    let now = UnixTime::now().as_secs();
    trusted.sort_by_key(|ca| !(ca.not_before..ca.not_after).contains(&now));
    follow(sent.first().copied(), &[sent, trusted].concat(), openssl)
}

/// The chain whose dates decide how long the first certificate of `sent` is accepted: a trusted CA is preferred to one
/// that was sent along, and of a renewed CA the certificate that expires last.
pub fn lasting_chain<'a>(
    sent: &'a [CertificateDer<'_>],
    trusted: &'a [CertificateDer<'_>],
    openssl: Option<&dyn OpenSsl>,
) -> Vec<Certificate<'a>> {
    let mut lists = [trusted, sent].map(Certificate::parse_all);
    let first = lists[1].first().copied();
    for list in &mut lists {
        list.sort_by_key(|ca| Reverse(ca.not_after));
    }
    follow(first, &lists.concat(), openssl)
}

fn follow<'a>(
    first: Option<Certificate<'a>>,
    candidates: &[Certificate<'a>],
    openssl: Option<&dyn OpenSsl>,
) -> Vec<Certificate<'a>> {
    let issuer_of = |issued: &Certificate<'a>| {
        // A root is its own issuer, which ends the chain.
        let all = once(issued).chain(candidates);
        let named: Vec<_> = all.filter(|ca| is_same_name(ca.subject, issued.issuer)).collect();
        // A signature takes time to check, so it only decides between CAs of one name.
        let is_ambiguous = named.iter().any(|ca| ca.public_key != named[0].public_key);
        let judge = openssl.filter(|_| is_ambiguous);
        let issuer =
            named.iter().find(|ca| judge.is_none_or(|it| it.has_signed(ca.der, issued.der)));
        issuer.map(|&&ca| ca).filter(|ca| ca.der != issued.der)
    };
    successors(first, issuer_of).take(MAX_CHAIN_LENGTH).collect()
}
