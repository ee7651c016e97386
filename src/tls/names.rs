//! Decides whether a certificate is issued for a host.
//!
//! Node.js does not leave this to OpenSSL, whose rules differ: for OpenSSL, `*.firm.test` does not cover
//! `redis_1.firm.test`. These are the rules of `tls.checkServerIdentity`.

use super::certificate::{Certificate, Name};
use rustls::pki_types::ServerName;
use std::net::IpAddr;

/// The error has the names that the certificate is issued for.
pub fn check_name(certificate: &Certificate<'_>, host: &ServerName<'_>) -> Result<(), Vec<Name>> {
    let mut names = certificate.alternative_names().ok_or_else(Vec::new)?;
    if !names.iter().any(|name| matches!(name, Name::Dns(_))) {
        names.extend(certificate.common_names().into_iter().map(Name::Dns));
    }

    let covers_host = |name: &Name| match (name, host) {
        (Name::Dns(pattern), ServerName::DnsName(host)) => matches(pattern, host.as_ref()),
        (Name::Ip(own), ServerName::IpAddress(host)) => *own == IpAddr::from(*host),
        _ => false,
    };
    if names.iter().any(covers_host) { Ok(()) } else { Err(names) }
}

/// A pattern with at least three labels may have one `*` in its first label.
fn matches(pattern: &str, host: &str) -> bool {
    let normalize = |name: &str| name.strip_suffix('.').unwrap_or(name).to_ascii_lowercase();
    let (pattern, host) = (normalize(pattern), normalize(host));
    let (Some((wanted, domain)), Some((label, host_domain))) =
        (pattern.split_once('.'), host.split_once('.'))
    else {
        return pattern == host;
    };

    let allows_wildcard = domain.contains('.') && !wanted.contains("xn--");
    domain == host_domain
        && match wanted.split_once('*').filter(|_| allows_wildcard) {
            Some((start, end)) => label.strip_prefix(start).is_some_and(|rest| rest.ends_with(end)),
            None => wanted == label,
        }
}
