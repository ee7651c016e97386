//! Tracks when the certificates in use expire, for warnings and metrics.

use super::certificate::{Certificate, SECONDS_PER_DAY};
use crate::address::Address;
use std::collections::{BTreeMap, HashMap};
use std::time::Duration;

/// Warnings begin no earlier than this before a certificate expires.
const MAX_WARNING_PERIOD_SECONDS: u64 = 30 * SECONDS_PER_DAY;
const SECONDS_PER_HOUR: u64 = 60 * 60;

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

/// When a certificate is valid, in seconds since 1970.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Validity {
    pub kind: CertificateKind,
    not_before: u64,
    pub not_after: u64,
}

impl Validity {
    /// True in the last third of the certificate's lifetime, but at most 30 days before its end. A certificate that is
    /// issued for a few days needs no renewal while it is new. `cli/facts/tls.js` has the same rule.
    pub fn needs_renewal(self, now: u64) -> bool {
        let lifetime = self.not_after.saturating_sub(self.not_before);
        self.not_after < now + (lifetime / 3).min(MAX_WARNING_PERIOD_SECONDS)
    }
}

pub type ChainDates = Vec<Validity>;

/// The dates of a chain whose first certificate is of this kind.
pub fn chain_dates(first: CertificateKind, chain: &[Certificate<'_>]) -> ChainDates {
    let kinds = std::iter::once(first).chain(std::iter::repeat(CertificateKind::Ca));
    let dates = kinds.zip(chain).map(|(kind, &Certificate { not_before, not_after, .. })| {
        Validity { kind, not_before, not_after }
    });
    dates.filter(|validity| validity.not_after > 0).collect()
}

#[derive(Default)]
pub struct Expiry {
    pub client: ChainDates,
    /// From the last full handshake with each server.
    pub servers: BTreeMap<Address, ChainDates>,
    /// When each certificate was last warned about.
    warned_at: HashMap<Validity, u64>,
}

impl Expiry {
    /// Each certificate with its dates, and the server whose chain contains it.
    pub fn certificates(&self) -> impl Iterator<Item = (Validity, Option<&Address>)> {
        let servers = self.servers.iter().map(|(server, dates)| (Some(server), dates));
        servers
            .chain([(None, &self.client)])
            .flat_map(|(server, dates)| dates.iter().map(move |&validity| (validity, server)))
    }

    pub fn is_any_near(&self, now: u64) -> bool {
        self.certificates().any(|(validity, _)| validity.needs_renewal(now))
    }

    /// The warnings that are due. Each is repeated once a day.
    pub fn take_warnings(&mut self, now: u64) -> Vec<String> {
        let mut warned_at = std::mem::take(&mut self.warned_at);
        warned_at.retain(|_, at| now < *at + SECONDS_PER_DAY);
        let mut warnings = Vec::new();
        for (validity, server) in self.certificates() {
            if validity.needs_renewal(now) && !warned_at.contains_key(&validity) {
                warned_at.insert(validity, now);
                warnings.push(warning(validity, server, now));
            }
        }
        self.warned_at = warned_at;
        warnings
    }
}

/// In whole days, or in whole hours if it is less than two days.
fn time_left(seconds: u64) -> String {
    match seconds / SECONDS_PER_HOUR {
        0 => "less than an hour".to_owned(),
        1 => "1 hour".to_owned(),
        hours @ 2..48 => format!("{hours} hours"),
        _ => format!("{} days", seconds / SECONDS_PER_DAY),
    }
}

fn warning(validity: Validity, server: Option<&Address>, now: u64) -> String {
    let Validity { kind, not_after, .. } = validity;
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
            "{subject} expires in {} ({date}): renew it before new connections fail",
            time_left(left)
        ),
        None => format!("{subject} has expired ({date}): renew it now"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn day(number: u64) -> u64 {
        number * SECONDS_PER_DAY
    }

    fn client_certificate(not_before: u64, not_after: u64) -> Expiry {
        let client = vec![Validity { kind: CertificateKind::Client, not_before, not_after }];
        Expiry { client, ..Expiry::default() }
    }

    #[test]
    fn warnings_begin_in_the_last_third_of_a_short_lifetime() {
        for (days, left) in [(1, "7 hours"), (6, "47 hours"), (45, "14 days"), (90, "29 days")] {
            let mut expiry = client_certificate(day(500), day(500 + days));
            let last_third = day(500) + day(days) / 3 * 2;
            assert!(!expiry.is_any_near(last_third));
            assert_eq!(expiry.take_warnings(last_third), [] as [String; 0]);
            assert!(expiry.take_warnings(last_third + 1)[0].contains(&format!("in {left} (")));
        }
    }

    #[test]
    fn a_certificate_that_ends_before_it_begins_is_reported_once_it_has_expired() {
        let mut expiry = client_certificate(day(9), day(5));
        assert!(expiry.take_warnings(day(6))[0].contains("has expired"));
    }

    #[test]
    fn warnings_begin_30_days_before_the_end_of_a_long_lifetime_and_repeat_daily() {
        let mut expiry = client_certificate(day(0), day(100));
        assert_eq!(expiry.take_warnings(day(69)), [] as [String; 0]);
        assert!(expiry.take_warnings(day(71))[0].contains("expires in 29 days (1970-04-11"));
        assert_eq!(expiry.take_warnings(day(71) + 3600), [] as [String; 0]);
        assert!(expiry.take_warnings(day(72))[0].contains("expires in 28 days"));
        assert!(expiry.take_warnings(day(101))[0].contains("has expired"));
    }
}
