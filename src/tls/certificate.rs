//! Reads the names, dates and public key of an X.509 certificate. Nothing here decides whether one is trusted.

use der::asn1::{AnyRef, GeneralizedTime, UtcTime};
use der::{Decode, Reader, SliceReader, Tagged};

/// Ends the search in a set of CAs that have signed each other.
const MAX_CHAIN_LENGTH: usize = 10;

pub const SECONDS_PER_DAY: u64 = 24 * 60 * 60;

/// Fields of a certificate. Dates are seconds since 1970, and 0 if they are earlier or malformed.
#[derive(Debug, Clone, Copy)]
pub struct Certificate<'a> {
    pub der: &'a [u8],
    pub issuer: &'a [u8],
    pub subject: &'a [u8],
    pub not_before: u64,
    pub not_after: u64,
    /// The DER form of `SubjectPublicKeyInfo`.
    pub public_key: &'a [u8],
}

impl<'a> Certificate<'a> {
    pub fn parse(der: &'a [u8]) -> Option<Self> {
        let signed_fields = elements(elements(der)?.first()?)?;
        // Version 1 has no version field.
        let has_version =
            AnyRef::from_der(signed_fields.first()?).ok()?.tag().is_context_specific();
        let &[_serial, _algorithm, issuer, validity, subject, public_key, ..] =
            signed_fields.get(usize::from(has_version)..)?
        else {
            return None;
        };
        let &[not_before, not_after] = elements(validity)?.as_slice() else { return None };
        let (not_before, not_after) = (unix_time(not_before), unix_time(not_after));
        Some(Self { der, issuer, subject, not_before, not_after, public_key })
    }

    /// Parses each certificate, and skips those that are malformed.
    pub fn parse_all<T: AsRef<[u8]>>(list: &'a [T]) -> Vec<Self> {
        list.iter().filter_map(|der| Self::parse(der.as_ref())).collect()
    }

    /// This certificate, followed by its issuers as far as they are found by name.
    ///
    /// A trusted CA is preferred to one that was sent along. A renewed CA often keeps its name, so the one that
    /// expires last is chosen.
    pub fn chain(self, intermediates: &[Self], trusted: &[Self]) -> Vec<Self> {
        let mut chain = vec![self];
        let mut last = self;
        while last.issuer != last.subject && chain.len() < MAX_CHAIN_LENGTH {
            let find_in = |candidates: &[Self]| {
                let named = candidates.iter().filter(|candidate| candidate.subject == last.issuer);
                named.max_by_key(|candidate| candidate.not_after).copied()
            };
            let Some(issuer) = find_in(trusted).or_else(|| find_in(intermediates)) else { break };
            chain.push(issuer);
            last = issuer;
        }
        chain
    }
}

/// The first DER element of the input.
pub fn first_element(der: &[u8]) -> Option<&[u8]> {
    SliceReader::new(der).ok()?.tlv_bytes().ok()
}

/// The DER elements in a sequence.
fn elements(sequence: &[u8]) -> Option<Vec<&[u8]>> {
    let mut reader = SliceReader::new(AnyRef::from_der(sequence).ok()?.value()).ok()?;
    let mut elements = Vec::new();
    while !reader.is_finished() {
        elements.push(reader.tlv_bytes().ok()?);
    }
    Some(elements)
}

fn unix_time(der: &[u8]) -> u64 {
    let utc = UtcTime::from_der(der).map(|time| time.to_unix_duration());
    let time = utc.or_else(|_| GeneralizedTime::from_der(der).map(|time| time.to_unix_duration()));
    time.map_or(0, |since_1970| since_1970.as_secs())
}
