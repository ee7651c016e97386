//! Verifies a server's chain with the parameters of `node:tls`.

use super::api::Pointer;
use super::{Library, OPENSSL, Owned, check};
use crate::tls::{Certificate, Chain, ChainError, Flaw};
use std::ffi::{CStr, c_int, c_ulong};

const X509_V_FLAG_PARTIAL_CHAIN: c_ulong = 0x80000;
const X509_V_ERR_CERT_NOT_YET_VALID: c_int = 9;
const X509_V_ERR_CERT_HAS_EXPIRED: c_int = 10;
/// `X509_V_ERR_*`: the issuer is missing (2, 20, 21), or is self-signed and not trusted (18, 19).
const UNKNOWN_ISSUER_ERRORS: [c_int; 5] = [2, 18, 19, 20, 21];
/// `X509_V_ERR_*` for a CA whose key usage lacks `keyCertSign`: an invalid CA (79, or 24 in OpenSSL 1.1.1), the
/// purpose (26), and the key usage itself (32).
const KEY_USAGE_ERRORS: [c_int; 4] = [79, 24, 26, 32];
const EXFLAG_CA: u32 = 0x10;
const KU_KEY_CERT_SIGN: u32 = 0x4;
const XKU_SSL_SERVER: u32 = 0x1;

/// A certificate in DER, and decoded.
type Decoded<'a> = (&'a [u8], Owned);

impl Library {
    /// Returns `None` if a certificate of the server is malformed.
    pub(super) fn verify<'a>(&self, chain: &'a Chain) -> Option<Result<(), ChainError<'a>>> {
        let sent = chain.sent.iter().map(|der| Some((&der[..], self.certificate(der)?)));
        let sent: Vec<_> = sent.collect::<Option<_>>()?;
        let mut trusted = self.possible_issuers(chain, &sent);
        let level = chain.security_level.map_or(self.security_level, c_int::from);
        match self.run_verification(&sent, &trusted, level, 0)? {
            // A chain may end at an intermediate CA only if no root is trusted, whose limits would apply. The server's
            // own certificate is no CA, but OpenSSL would let the chain end there, too.
            Err(ChainError { flaw: Flaw::UnknownIssuer, .. }) => {
                let server = sent.first()?.0;
                trusted.retain(|(der, _)| !der.starts_with(server));
                self.run_verification(&sent, &trusted, level, X509_V_FLAG_PARTIAL_CHAIN)
            }
            result => Some(result),
        }
    }

    /// The trusted certificates that OpenSSL would look up, which it does by name. Decoding all CAs of a system would
    /// take tens of milliseconds, during which no client would be served.
    fn possible_issuers<'a>(&self, chain: &'a Chain, sent: &[Decoded<'_>]) -> Vec<Decoded<'a>> {
        let api = &self.api;
        let subject = |der| {
            Self::decode(Certificate::parse(der)?.subject, api.d2i_X509_NAME, api.X509_NAME_free)
        };
        let mut candidates: Vec<_> =
            chain.trusted.iter().filter_map(|der| Some((&der[..], subject(der)?))).collect();

        let mut found: Vec<Decoded<'a>> = Vec::new();
        let mut issued: Vec<_> = sent.iter().map(|(_, certificate)| certificate.pointer).collect();

        while let Some(certificate) = issued.pop() {
            let is_issuer = |(_, subject): &mut (_, Owned)| {
                // SAFETY: `sent` or `found` owns the certificate, which owns its name.
                unsafe {
                    (api.X509_NAME_cmp)((api.X509_get_issuer_name)(certificate), subject.pointer)
                        == 0
                }
            };
            for (der, _) in candidates.extract_if(.., is_issuer) {
                if let Some(ca) = Self::decode(der, api.d2i_X509_AUX, api.X509_free) {
                    issued.push(ca.pointer);
                    found.push((der, ca));
                }
            }
        }
        found
    }

    /// Sets up the verification as OpenSSL's TLS client does.
    fn run_verification<'a>(
        &self,
        sent: &[Decoded<'a>],
        trusted: &[Decoded<'a>],
        security_level: c_int,
        flags: c_ulong,
    ) -> Option<Result<(), ChainError<'a>>> {
        let api = &self.api;
        let ((_, server), intermediates) = sent.split_first()?;

        // SAFETY: no pointer is null. The store counts its own references. The stack and the context borrow objects
        // that are declared before them, and so are dropped after them. The error string is static.
        unsafe {
            let store = Owned::new((api.X509_STORE_new)(), api.X509_STORE_free)?;
            for (_, ca) in trusted {
                (api.X509_STORE_add_cert)(store.pointer, ca.pointer);
            }

            let stack = Owned::new((api.OPENSSL_sk_new_null)(), api.OPENSSL_sk_free)?;
            for (_, intermediate) in intermediates {
                (api.OPENSSL_sk_push)(stack.pointer, intermediate.pointer);
            }

            let owner = Owned::new((api.X509_STORE_CTX_new)(), api.X509_STORE_CTX_free)?;
            let context = owner.pointer;
            check((api.X509_STORE_CTX_init)(
                context,
                store.pointer,
                server.pointer,
                stack.pointer,
            ))?;
            check((api.X509_STORE_CTX_set_default)(context, c"ssl_server".as_ptr()))?;
            let parameters = (api.X509_STORE_CTX_get0_param)(context);
            (api.X509_VERIFY_PARAM_set_auth_level)(parameters, security_level);
            (api.X509_STORE_CTX_set_flags)(context, flags);
            (api.X509_STORE_CTX_set_verify_cb)(context, excuse_trusted_ca);

            if (api.X509_verify_cert)(context) == 1 {
                return Some(Ok(()));
            }

            let flaw = match (api.X509_STORE_CTX_get_error)(context) {
                X509_V_ERR_CERT_HAS_EXPIRED => Flaw::Expired,
                X509_V_ERR_CERT_NOT_YET_VALID => Flaw::NotYetValid,
                code if UNKNOWN_ISSUER_ERRORS.contains(&code) => Flaw::UnknownIssuer,
                code => {
                    let reason = CStr::from_ptr((api.X509_verify_cert_error_string)(code.into()));
                    Flaw::Other(reason.to_string_lossy().into_owned())
                }
            };

            let current = (api.X509_STORE_CTX_get_current_cert)(context);
            let is_ca = (api.X509_STORE_CTX_get_error_depth)(context) > 0;
            let ca =
                intermediates.iter().chain(trusted).find(|(_, ca)| is_ca && ca.pointer == current);
            Some(Err(ChainError { flaw, ca: ca.map(|&(der, _)| der) }))
        }
    }
}

/// Lets the verification continue if it has only found fault with the dates or the key usage of a trusted CA.
///
/// # Safety
/// `context` must be the `X509_STORE_CTX` of a running verification.
unsafe extern "C" fn excuse_trusted_ca(is_valid: c_int, context: Pointer) -> c_int {
    let Some(Library { api, .. }) = OPENSSL.as_ref().filter(|_| is_valid == 0) else {
        return is_valid;
    };
    // SAFETY: the caller provides the context, which owns the certificate. That is checked for null.
    unsafe {
        let ca = (api.X509_STORE_CTX_get_current_cert)(context);
        let first_trusted = (api.X509_STORE_CTX_get_num_untrusted)(context).max(1);
        if ca.is_null() || (api.X509_STORE_CTX_get_error_depth)(context) < first_trusted {
            return 0;
        }

        c_int::from(match (api.X509_STORE_CTX_get_error)(context) {
            X509_V_ERR_CERT_HAS_EXPIRED | X509_V_ERR_CERT_NOT_YET_VALID => true,
            // The same errors result from `CA:FALSE`, and from an extended key usage that excludes servers.
            code => {
                KEY_USAGE_ERRORS.contains(&code)
                    && (api.X509_get_key_usage)(ca) & KU_KEY_CERT_SIGN == 0
                    && (api.X509_get_extension_flags)(ca) & EXFLAG_CA != 0
                    && (api.X509_get_extended_key_usage)(ca) & XKU_SSL_SERVER != 0
            }
        })
    }
}
