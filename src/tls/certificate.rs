//! Reads the names, dates and public key of an X.509 certificate. Nothing here decides whether one is trusted.

use der::asn1::{AnyRef, GeneralizedTime, UtcTime};
use der::{Decode, Reader, SliceReader, Tagged};
use std::fmt;
use std::net::IpAddr;

pub const SECONDS_PER_DAY: u64 = 24 * 60 * 60;

/// The DER forms of two object identifiers.
const COMMON_NAME: &[u8] = &[6, 3, 85, 4, 3];
const SUBJECT_ALT_NAME: &[u8] = &[6, 3, 85, 29, 17];
/// The first bytes of the field with the extensions, and of two kinds of alternative names.
const EXTENSIONS_TAG: u8 = 0xa3;
const DNS_NAME_TAG: u8 = 0x82;
const IP_ADDRESS_TAG: u8 = 0x87;

/// A name that a certificate is issued for.
#[derive(Debug)]
pub enum Name {
    Dns(String),
    Ip(IpAddr),
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Dns(name) => name.escape_debug().fmt(f),
            Self::Ip(address) => address.fmt(f),
        }
    }
}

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
    extensions: Option<&'a [u8]>,
}

impl<'a> Certificate<'a> {
    /// Ignores trust settings after the certificate.
    pub fn parse(der: &'a [u8]) -> Option<Self> {
        let der = first_element(der)?;
        let signed_fields = elements(elements(der)?.first()?)?;

        // Version 1 has no version field.
        let has_version =
            AnyRef::from_der(signed_fields.first()?).ok()?.tag().is_context_specific();
        let &[_serial, _algorithm, issuer, validity, subject, public_key, ref optional @ ..] =
            signed_fields.get(usize::from(has_version)..)?
        else {
            return None;
        };

        let &[not_before, not_after] = elements(validity)?.as_slice() else { return None };
        let (not_before, not_after) = (unix_time(not_before), unix_time(not_after));
        let extensions = optional.iter().copied().find(|it| it.starts_with(&[EXTENSIONS_TAG]));
        Some(Self { der, issuer, subject, not_before, not_after, public_key, extensions })
    }

    /// The common names in the subject.
    pub fn common_names(&self) -> Vec<String> {
        let common_names = attributes(self.subject).filter(|&(kind, _)| kind == COMMON_NAME);
        common_names.map(|(_, name)| text(name)).collect()
    }

    /// The DNS names and IP addresses in `subjectAltName`. Returns `None` if the extensions are malformed.
    pub fn alternative_names(&self) -> Option<Vec<Name>> {
        let mut names = Vec::new();
        let Some(extensions) = self.extensions else { return Some(names) };
        for extension in elements(contents(extensions)?)? {
            let [SUBJECT_ALT_NAME, .., value] = elements(extension)?[..] else { continue };
            for name in elements(contents(value)?)? {
                let bytes = contents(name)?;
                match *name.first()? {
                    DNS_NAME_TAG => names.push(Name::Dns(text(bytes))),
                    IP_ADDRESS_TAG => names.extend(ip_address(bytes).map(Name::Ip)),
                    _ => {}
                }
            }
        }
        Some(names)
    }

    /// Parses each certificate, and skips those that are malformed.
    pub fn parse_all<T: AsRef<[u8]>>(list: &'a [T]) -> Vec<Self> {
        list.iter().filter_map(|der| Self::parse(der.as_ref())).collect()
    }
}

/// Compares two subjects or issuers. As in OpenSSL, the case and the string type of their values do not matter.
pub fn is_same_name(one: &[u8], other: &[u8]) -> bool {
    let lowercase = |name| attributes(name).map(|(kind, value)| (kind, value.to_ascii_lowercase()));
    one == other || (one.len() == other.len() && lowercase(one).eq(lowercase(other)))
}

/// The object identifier and the value of each attribute in a subject or issuer.
fn attributes(name: &[u8]) -> impl Iterator<Item = (&[u8], &[u8])> {
    let sets = elements(name).unwrap_or_default();
    sets.into_iter().filter_map(elements).flatten().filter_map(|attribute| {
        let [kind, value] = elements(attribute)?[..] else { return None };
        Some((kind, contents(value)?))
    })
}

/// The first DER element of the input.
pub fn first_element(der: &[u8]) -> Option<&[u8]> {
    SliceReader::new(der).ok()?.tlv_bytes().ok()
}

/// A DER element without its tag and length.
fn contents(element: &[u8]) -> Option<&[u8]> {
    AnyRef::from_der(element).ok().map(AnyRef::value)
}

/// The DER elements in a sequence.
fn elements(sequence: &[u8]) -> Option<Vec<&[u8]>> {
    let mut reader = SliceReader::new(contents(sequence)?).ok()?;
    let mut elements = Vec::new();
    while !reader.is_finished() {
        elements.push(reader.tlv_bytes().ok()?);
    }
    Some(elements)
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

fn ip_address(bytes: &[u8]) -> Option<IpAddr> {
    let v4 = <[u8; 4]>::try_from(bytes).map(IpAddr::from);
    v4.or_else(|_| <[u8; 16]>::try_from(bytes).map(IpAddr::from)).ok()
}

fn unix_time(der: &[u8]) -> u64 {
    let utc = UtcTime::from_der(der).map(|time| time.to_unix_duration());
    let time = utc.or_else(|_| GeneralizedTime::from_der(der).map(|time| time.to_unix_duration()));
    time.map_or(0, |since_1970| since_1970.as_secs())
}
