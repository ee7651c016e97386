//! Tracks when the certificates in use expire, for warnings and metrics.

use super::certificate::{Certificate, SECONDS_PER_DAY};
use crate::address::Address;
use std::collections::{BTreeMap, HashMap};
use std::time::Duration;

/// Warnings begin this long before a certificate expires.
const WARNING_PERIOD_SECONDS: u64 = 30 * SECONDS_PER_DAY;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum CertificateKind {
    Server,
    /// A root or intermediate CA in the chain of a server or of the client.
    Ca,
    Client,
}

impl CertificateKind {
    /// The label in metrics.
    pub fn name(self) -> &'static str {
        match self {
            Self::Server => "server",
            Self::Ca => "ca",
            Self::Client => "client",
        }
    }
}

/// The expiry dates of a chain, in seconds since 1970.
pub type ChainDates = Vec<(CertificateKind, u64)>;

/// The dates of a chain whose first certificate is of this kind.
pub fn chain_dates(first: CertificateKind, chain: &[Certificate<'_>]) -> ChainDates {
    let kinds = std::iter::once(first).chain(std::iter::repeat(CertificateKind::Ca));
    let dates = kinds.zip(chain.iter().map(|certificate| certificate.not_after));
    dates.filter(|&(_, not_after)| not_after > 0).collect()
}

#[derive(Default)]
pub struct Expiry {
    pub client: ChainDates,
    /// From the last full handshake with each server.
    pub servers: BTreeMap<Address, ChainDates>,
    /// When each certificate was last warned about.
    warned_at: HashMap<(CertificateKind, u64), u64>,
}

impl Expiry {
    /// Each certificate with its expiry date, and the server whose chain contains it.
    pub fn certificates(&self) -> impl Iterator<Item = (CertificateKind, u64, Option<&Address>)> {
        let servers = self.servers.iter().map(|(server, dates)| (Some(server), dates));
        servers.chain([(None, &self.client)]).flat_map(|(server, dates)| {
            dates.iter().map(move |&(kind, not_after)| (kind, not_after, server))
        })
    }

    pub fn is_any_near(&self, now: u64) -> bool {
        self.certificates().any(|(_, not_after, _)| is_near(not_after, now))
    }

    /// The warnings that are due. Each is repeated once a day.
    pub fn take_warnings(&mut self, now: u64) -> Vec<String> {
        let mut warned_at = std::mem::take(&mut self.warned_at);
        warned_at.retain(|_, at| now < *at + SECONDS_PER_DAY);
        let mut warnings = Vec::new();
        for (kind, not_after, server) in self.certificates() {
            if is_near(not_after, now) && !warned_at.contains_key(&(kind, not_after)) {
                warned_at.insert((kind, not_after), now);
                warnings.push(warning(kind, not_after, server, now));
            }
        }
        self.warned_at = warned_at;
        warnings
    }
}

fn is_near(not_after: u64, now: u64) -> bool {
    not_after < now + WARNING_PERIOD_SECONDS
}

fn warning(kind: CertificateKind, not_after: u64, server: Option<&Address>, now: u64) -> String {
    let subject = match (kind, server) {
        (CertificateKind::Ca, Some(server)) => format!("a CA certificate in the chain of {server}"),
        (CertificateKind::Ca, None) => "a CA certificate in the chain of tls.cert".to_owned(),
        (_, Some(server)) => format!("the server certificate of {server}"),
        (_, None) => "the client certificate (tls.cert)".to_owned(),
    };

    let date = der::DateTime::from_unix_duration(Duration::from_secs(not_after))
        .map_or_else(|_| not_after.to_string(), |date| date.to_string());

    match not_after.checked_sub(now) {
        Some(left) => format!(
            "{subject} expires in {} days ({date}): renew it before new connections fail",
            left / SECONDS_PER_DAY
        ),
        None => format!("{subject} has expired ({date}): renew it now"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn warnings_begin_30_days_before_expiry_and_repeat_daily() {
        let day = |number| number * SECONDS_PER_DAY;
        let client = vec![(CertificateKind::Client, day(100))];
        let mut expiry = Expiry { client, ..Expiry::default() };
        assert!(expiry.take_warnings(day(69)).is_empty());
        assert!(expiry.take_warnings(day(71))[0].contains("expires in 29 days (1970-04-11"));
        assert!(expiry.take_warnings(day(71) + 3600).is_empty());
        assert!(expiry.take_warnings(day(72))[0].contains("expires in 28 days"));
        assert!(expiry.take_warnings(day(101))[0].contains("has expired"));
    }
}
