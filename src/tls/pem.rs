//! Reads PEM as OpenSSL does, and repairs the forms in which people save it: in UTF-16, with any line ends, indented
//! or on one line. A block that is commented out is never read.
//!
//! Error messages never quote the text, because it may be a private key.

use super::certificate::first_element;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use zeroize::Zeroizing;

const BEGIN: &str = "BEGIN ";
const END: &str = "END ";
const DASHES: &str = "-----";
const TRUNCATED: &str = "truncated PEM: the END line is missing";
pub const NO_CERTIFICATE: &str = "no PEM certificate in it";

/// The certificates of a text, up to the first block that is damaged. Other contents are ignored.
#[derive(Default)]
pub struct Bundle {
    /// Each keeps the trust settings that `openssl x509 -trustout` appends.
    pub certificates: Vec<CertificateDer<'static>>,
    pub damage: Option<&'static str>,
}

impl Bundle {
    /// Finds the certificates that Node.js finds.
    pub fn read(pem: &[u8]) -> Self {
        let mut bundle = Self::default();
        bundle.damage =
            bundle.add(&Zeroizing::new(String::from_utf8_lossy(pem).into_owned())).err();
        bundle
    }

    /// Repairs a text only if Node.js finds no certificate in it. So a text that works with Node.js has the same CAs here.
    pub fn read_or_repair(pem: &[u8]) -> Self {
        let bundle = Self::read(pem);
        if bundle.certificates.is_empty() { Self::read(repair(pem).as_bytes()) } else { bundle }
    }

    fn add(&mut self, text: &str) -> Result<(), &'static str> {
        for block in blocks(text) {
            let block = block?;
            if matches!(block.label, "CERTIFICATE" | "X509 CERTIFICATE" | "TRUSTED CERTIFICATE") {
                let der = CertificateDer::from_pem_slice(&block.rewritten("CERTIFICATE"));
                let der = der.ok().filter(|der| first_element(der).is_some());
                self.certificates.push(der.ok_or("invalid PEM: a certificate is damaged")?);
            }
        }
        Ok(())
    }
}

/// All certificates of a text, in their order and without trust settings.
pub fn certificates(pem: &[u8]) -> Result<Vec<CertificateDer<'static>>, &'static str> {
    match Bundle::read(repair(pem).as_bytes()) {
        Bundle { damage: Some(why), .. } => Err(why),
        Bundle { certificates, .. } if certificates.is_empty() => Err(NO_CERTIFICATE),
        Bundle { certificates, .. } => {
            Ok(certificates.iter().map(|der| without_trust(der)).collect())
        }
    }
}

/// The first private key of a text.
pub fn private_key(pem: &[u8]) -> Result<PrivateKeyDer<'static>, &'static str> {
    let text = repair(pem);
    for block in blocks(&text) {
        let key = block?;
        if !key.label.ends_with("PRIVATE KEY") {
            continue;
        }

        if key.label.starts_with("ENCRYPTED") || key.body.iter().any(|it| it.contains("ENCRYPTED"))
        {
            return Err("the private key is encrypted, and a passphrase is needed");
        }
        return PrivateKeyDer::from_pem_slice(&key.rewritten(key.label))
            .map_err(|_| "invalid PEM: the private key is damaged or of an unknown type");
    }
    Err("no PEM private key in it")
}

/// The text without the additions of editors and terminals, and with each BEGIN and END on a line of its own.
fn repair(pem: &[u8]) -> Zeroizing<String> {
    // PEM is ASCII. This removes byte-order marks, and the zero bytes of UTF-16.
    let ascii = pem.iter().copied().filter(|byte| (1..128).contains(byte)).map(char::from);
    let ascii = Zeroizing::new(ascii.collect::<String>());
    // JSON and env files contain `\n` as two characters, and may keep their quotes.
    let without_returns =
        Zeroizing::new(ascii.trim().trim_matches(['"', '\'']).replace("\\r", "\n"));
    let text = Zeroizing::new(without_returns.replace("\\n", "\n"));

    // The capacity suffices, so no partial copy of a key is freed.
    let mut repaired = Zeroizing::new(String::with_capacity(3 * text.len() + 1));
    for line in text.split(['\n', '\r']) {
        let mut before = "";
        for part in line.split(DASHES) {
            let part = part.trim_matches(|it: char| it.is_whitespace() || it == '\\');
            // Any text before a BEGIN makes it a comment.
            if part.starts_with(END) || (part.starts_with(BEGIN) && before.is_empty()) {
                repaired.extend([DASHES, part, DASHES, "\n"]);
            } else {
                repaired.extend([part, "\n"]);
            }
            before = part;
        }
    }
    repaired
}

struct Block<'a> {
    label: &'a str,
    body: Vec<&'a str>,
}

impl Block<'_> {
    /// The block in standard form, with this label.
    fn rewritten(&self, label: &str) -> Zeroizing<Vec<u8>> {
        let [begin, end] = [BEGIN, END].map(|word| format!("\n{DASHES}{word}{label}{DASHES}\n"));
        let size: usize = self.body.iter().map(|line| line.len()).sum();
        // The capacity suffices, so no partial copy of a key is freed.
        let mut text = Zeroizing::new(Vec::with_capacity(begin.len() + size + end.len()));
        text.extend(begin.as_bytes());
        // A line with a colon is a header.
        for line in self.body.iter().filter(|line| !line.contains(':')) {
            text.extend(line.bytes().filter(u8::is_ascii_graphic));
        }
        text.extend(end.as_bytes());
        text
    }
}

/// As in OpenSSL, a BEGIN or END counts only if it is a whole line.
fn blocks(text: &str) -> impl Iterator<Item = Result<Block<'_>, &'static str>> {
    fn label_after<'a>(word: &str, line: &'a str) -> Option<&'a str> {
        line.strip_prefix(DASHES)?.strip_prefix(word)?.strip_suffix(DASHES)
    }
    let mut lines = text
        .lines()
        .map(|line| line.trim_start_matches('\u{feff}').trim_end_matches(|it| it <= ' '));

    std::iter::from_fn(move || {
        let label = lines.find_map(|line| label_after(BEGIN, line))?;
        let mut body = Vec::new();
        for line in lines.by_ref() {
            if label_after(END, line) == Some(label) {
                return Some(Ok(Block { label, body }));
            } else if line.contains(DASHES) {
                break;
            }
            body.push(line);
        }
        Some(Err(TRUNCATED))
    })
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
            CERTIFICATE.replace('\n', "").into(),
            CERTIFICATE.replace('\n', "\\\\n").into(),
            format!("{CERTIFICATE:?}").into_bytes(),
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
