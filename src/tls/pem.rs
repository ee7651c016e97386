//! Reads PEM in the forms in which people save it: with a byte-order mark, in UTF-16, with any line ends,
//! indented or on one line.
//!
//! Error messages never quote the text, because it may be a private key.

use super::certificate::first_element;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use zeroize::Zeroizing;

const BEGIN: &str = "-----BEGIN ";
const END: &str = "-----END ";
const DASHES: &str = "-----";

/// All certificates of a text, in their order. Other contents are ignored.
pub fn certificates(pem: &[u8]) -> Result<Vec<CertificateDer<'static>>, &'static str> {
    Ok(trusted_certificates(pem)?.iter().map(|der| without_trust(der)).collect())
}

/// The same, but each certificate keeps the trust settings that `openssl x509 -trustout` appends.
pub fn trusted_certificates(pem: &[u8]) -> Result<Vec<CertificateDer<'static>>, &'static str> {
    let text = normalize(pem);
    let mut found = Vec::new();
    for block in blocks(&text)? {
        if matches!(block.label, "CERTIFICATE" | "X509 CERTIFICATE" | "TRUSTED CERTIFICATE") {
            let der = CertificateDer::from_pem_slice(&block.rewritten("CERTIFICATE"))
                .map_err(|_| "invalid PEM: a certificate is damaged")?;
            found.push(der);
        }
    }
    if found.is_empty() { Err("no PEM certificate in it") } else { Ok(found) }
}

/// The first private key of a text.
pub fn private_key(pem: &[u8]) -> Result<PrivateKeyDer<'static>, &'static str> {
    let text = normalize(pem);
    let blocks = blocks(&text)?;
    let Some(key) = blocks.iter().find(|block| block.label.ends_with("PRIVATE KEY")) else {
        return Err("no PEM private key in it");
    };
    if key.label.starts_with("ENCRYPTED") || key.body.contains("ENCRYPTED") {
        return Err("the private key is encrypted, and a passphrase is needed");
    }
    PrivateKeyDer::from_pem_slice(&key.rewritten(key.label))
        .map_err(|_| "invalid PEM: the private key is damaged or of an unknown type")
}

/// The text without the additions of editors and terminals.
fn normalize(pem: &[u8]) -> Zeroizing<String> {
    // PEM is ASCII. This removes byte-order marks, and the zero bytes of UTF-16.
    let ascii = pem.iter().copied().filter(|byte| (1..128).contains(byte)).map(char::from);
    let ascii = Zeroizing::new(ascii.collect::<String>());
    // JSON and env files contain `\n` as two characters.
    let without_returns = Zeroizing::new(ascii.replace("\\r", "\n"));
    Zeroizing::new(without_returns.replace("\\n", "\n"))
}

struct Block<'a> {
    label: &'a str,
    body: &'a str,
}

impl Block<'_> {
    /// The block in standard form, with this label.
    fn rewritten(&self, label: &str) -> Zeroizing<Vec<u8>> {
        let (begin, end) =
            (format!("{BEGIN}{label}{DASHES}\n"), format!("\n{END}{label}{DASHES}\n"));
        // The capacity suffices, so no partial copy of a key is freed.
        let mut text =
            Zeroizing::new(Vec::with_capacity(begin.len() + self.body.len() + end.len()));
        text.extend(begin.as_bytes());
        // A line with a colon is a header.
        for line in self.body.split(['\n', '\r']).filter(|line| !line.contains(':')) {
            text.extend(
                line.bytes().filter(|byte| byte.is_ascii_alphanumeric() || b"+/=".contains(byte)),
            );
        }
        text.extend(end.as_bytes());
        text
    }
}

fn blocks(text: &str) -> Result<Vec<Block<'_>>, &'static str> {
    const TRUNCATED: &str = "truncated PEM: the END line is missing";
    let mut found = Vec::new();
    let mut rest = text;
    while let Some((_, begun)) = rest.split_once(BEGIN) {
        let (label, after) = begun.split_once(DASHES).ok_or(TRUNCATED)?;
        let (body, after) = after.split_once(END).ok_or(TRUNCATED)?;
        if body.contains(BEGIN) {
            return Err(TRUNCATED);
        }
        found.push(Block { label: label.trim(), body });
        rest = after;
    }
    Ok(found)
}

fn without_trust(der: &[u8]) -> CertificateDer<'static> {
    CertificateDer::from(first_element(der).unwrap_or(der).to_vec())
}

#[cfg(test)]
mod tests {
    use super::*;

    const CERTIFICATE: &str =
        "-----BEGIN CERTIFICATE-----\nMAUCAwEA\nAQ==\n-----END CERTIFICATE-----\n";
    const DER: &[u8] = &[0x30, 5, 2, 3, 1, 0, 1];

    fn utf16(text: &str) -> Vec<u8> {
        "\u{feff}".encode_utf16().chain(text.encode_utf16()).flat_map(u16::to_le_bytes).collect()
    }

    #[test]
    fn reads_a_certificate_in_any_encoding_and_layout() {
        let forms = [
            CERTIFICATE.into(),
            format!("\u{feff}{CERTIFICATE}").into_bytes(),
            utf16(CERTIFICATE),
            CERTIFICATE.replace('\n', "\r\n").into(),
            CERTIFICATE.replace('\n', "\r").into(),
            CERTIFICATE.replace('\n', "\\n").into(),
            CERTIFICATE.replace('\n', " ").into(),
            CERTIFICATE.replace('\n', "\n    ").into(),
            CERTIFICATE.replace(" CERT", " X509 CERT").into(),
            format!("Bag Attributes: none\n{CERTIFICATE}").into_bytes(),
        ];
        for form in forms {
            let found = certificates(&form).expect("a certificate");
            assert_eq!(found, [CertificateDer::from(DER)], "{}", String::from_utf8_lossy(&form));
        }
    }

    #[test]
    fn a_bundle_keeps_its_first_certificate_and_its_order() {
        let other = CERTIFICATE.replace("AQ==", "Ag==");
        let found = certificates(format!("\u{feff}{CERTIFICATE}\n{other}").as_bytes());
        let found = found.expect("two certificates");
        assert_eq!((found.len(), found[0].as_ref()), (2, DER));
    }

    #[test]
    fn drops_the_trust_settings_that_openssl_appends() {
        let trusted =
            "-----BEGIN TRUSTED CERTIFICATE-----\nMAUCAwEAATAA\n-----END TRUSTED CERTIFICATE-----";
        assert_eq!(certificates(trusted.as_bytes()), Ok(vec![CertificateDer::from(DER)]));
    }

    #[test]
    fn a_key_and_its_certificate_may_share_a_file() {
        let key = "-----BEGIN PRIVATE KEY-----\rMAUCAwEAAQ==\r-----END PRIVATE KEY-----\r";
        let both = format!("{key}{CERTIFICATE}");
        assert_eq!(certificates(both.as_bytes()).map(|found| found.len()), Ok(1));
        assert_eq!(
            private_key(both.as_bytes()).map(|key| key.secret_der().to_vec()),
            Ok(DER.into())
        );
    }

    #[test]
    fn rejects_unusable_input_without_quoting_it() {
        let cut = &CERTIFICATE[..40];
        assert_eq!(certificates(cut.as_bytes()), Err("truncated PEM: the END line is missing"));
        assert_eq!(certificates(b"MAUCAwEAAQ=="), Err("no PEM certificate in it"));
        let damaged = CERTIFICATE.replace("MAUC", "MA=C");
        assert!(certificates(damaged.as_bytes()).is_err_and(|why| why.contains("damaged")));
        let old = "-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\nMAUC\n-----END RSA PRIVATE KEY-----";
        for encrypted in [
            old,
            "-----BEGIN ENCRYPTED PRIVATE KEY-----\nMAUC\n-----END ENCRYPTED PRIVATE KEY-----",
        ] {
            assert!(private_key(encrypted.as_bytes()).is_err_and(|why| why.contains("passphrase")));
        }
    }
}
