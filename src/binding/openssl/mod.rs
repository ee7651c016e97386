//! Implements [`Fallback`] with the OpenSSL of the running Node.js, the library that `node:tls` verifies with.
//!
//! No OpenSSL object outlives the call that created it, so none is shared between threads.

#![allow(unsafe_code, reason = "OpenSSL is a C library")]

mod api;

use crate::tls::{Chain, ChainError, Fallback, KeyType, Scheme};
use api::{Api, Pointer};
use rustls::pki_types::ServerName;
use std::ffi::{CStr, CString, c_int, c_long, c_ulong};
use std::ptr::null_mut;
use std::sync::{LazyLock, PoisonError, RwLock};

const X509_V_FLAG_PARTIAL_CHAIN: c_ulong = 0x80000;
const X509_V_ERR_CERT_NOT_YET_VALID: c_int = 9;
const X509_V_ERR_CERT_HAS_EXPIRED: c_int = 10;
/// `X509_V_ERR_*`: the issuer is missing (2, 20, 21), or is self-signed and not trusted (18, 19).
const UNKNOWN_ISSUER_ERRORS: [c_int; 5] = [2, 18, 19, 20, 21];

/// The minimum key strength for each security level of OpenSSL.
const MIN_SECURITY_BITS: [c_int; 6] = [0, 80, 112, 128, 192, 256];

/// OpenSSL frees its global state when the process exits, while the runtime's thread may still be in a handshake.
/// Each call holds this lock for reading, and [`before_exit`] waits for it.
static IS_EXITING: RwLock<bool> = RwLock::new(false);

unsafe extern "C" {
    safe fn atexit(handler: extern "C" fn()) -> c_int;
}

extern "C" fn before_exit() {
    *IS_EXITING.write().unwrap_or_else(PoisonError::into_inner) = true;
}

/// Returns `None` if the runtime does not export OpenSSL.
pub(super) fn fallback() -> Option<&'static dyn Fallback> {
    static OPENSSL: LazyLock<Option<OpenSsl>> = LazyLock::new(OpenSsl::load);
    OPENSSL.as_ref().map(|openssl| openssl as &dyn Fallback)
}

/// An OpenSSL object that is not null, and is freed on drop.
struct Owned {
    pointer: Pointer,
    free: unsafe extern "C" fn(Pointer),
}

impl Owned {
    fn new(pointer: Pointer, free: unsafe extern "C" fn(Pointer)) -> Option<Self> {
        (!pointer.is_null()).then(|| Self { pointer, free })
    }
}

impl Drop for Owned {
    fn drop(&mut self) {
        // SAFETY: `free` is the destructor of this type of object, and this is the only call.
        unsafe { (self.free)(self.pointer) }
    }
}

/// `EVP_DigestSignInit` or `EVP_DigestVerifyInit`.
type DigestInit = unsafe extern "C" fn(Pointer, *mut Pointer, Pointer, Pointer, Pointer) -> c_int;
/// `d2i_X509` or `d2i_AutoPrivateKey`.
type Decoder = unsafe extern "C" fn(*mut Pointer, *mut *const u8, c_long) -> Pointer;

#[derive(Debug)]
struct OpenSsl {
    api: Api,
    /// The default of this Node.js, which decides whether RSA-1024 or SHA-1 is accepted.
    security_level: c_int,
}

impl OpenSsl {
    fn load() -> Option<Self> {
        let api = Api::find()?;
        // SAFETY: the method is static, and the context is checked for null before it is read.
        let security_level = unsafe {
            let context =
                Owned::new((api.SSL_CTX_new)((api.TLS_client_method)()), api.SSL_CTX_free)?;
            (api.SSL_CTX_get_security_level)(context.pointer)
        };
        // OpenSSL has registered its own handler by now, and handlers run in reverse order.
        (atexit(before_exit) == 0).then_some(Self { api, security_level })
    }

    /// Runs `work` unless the process is exiting, and leaves no error behind for Node.js to find.
    fn guarded<T>(&self, work: impl FnOnce() -> Option<T>) -> Option<T> {
        let is_exiting = IS_EXITING.read().unwrap_or_else(PoisonError::into_inner);
        if *is_exiting {
            return None;
        }
        let result = work();
        // SAFETY: this only clears the error queue of the current thread.
        unsafe { (self.api.ERR_clear_error)() };
        result
    }

    fn decode(der: &[u8], decoder: Decoder, free: unsafe extern "C" fn(Pointer)) -> Option<Owned> {
        let (mut cursor, length) = (der.as_ptr(), c_long::try_from(der.len()).ok()?);
        // SAFETY: the decoder reads at most `length` bytes, and copies what it keeps.
        Owned::new(unsafe { decoder(null_mut(), &raw mut cursor, length) }, free)
    }

    fn certificate(&self, der: &[u8]) -> Option<Owned> {
        Self::decode(der, self.api.d2i_X509, self.api.X509_free)
    }

    fn private_key(&self, der: &[u8]) -> Option<Owned> {
        Self::decode(der, self.api.d2i_AutoPrivateKey, self.api.EVP_PKEY_free)
    }

    /// Sets up the verification as OpenSSL's TLS client does. Returns `None` if a certificate is malformed.
    fn run_verification(&self, chain: &Chain<'_>) -> Option<Result<(), ChainError>> {
        let api = &self.api;
        let server = self.certificate(chain.server)?;
        let intermediates = chain.intermediates.iter().map(|der| self.certificate(der));
        let intermediates: Vec<_> = intermediates.collect::<Option<_>>()?;
        // SAFETY: no pointer is null. The store counts its own references. The stack and the context borrow objects
        // that are declared before them, and so are dropped after them. The error string is static.
        unsafe {
            let store = Owned::new((api.X509_STORE_new)(), api.X509_STORE_free)?;
            for ca in chain.trusted.iter().filter_map(|der| self.certificate(der)) {
                (api.X509_STORE_add_cert)(store.pointer, ca.pointer);
            }
            let stack = Owned::new((api.OPENSSL_sk_new_null)(), api.OPENSSL_sk_free)?;
            for intermediate in &intermediates {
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
            (api.X509_VERIFY_PARAM_set_auth_level)(parameters, self.security_level);
            if chain.allow_partial {
                (api.X509_STORE_CTX_set_flags)(context, X509_V_FLAG_PARTIAL_CHAIN);
            }
            if (api.X509_verify_cert)(context) == 1 {
                return Some(Ok(()));
            }
            let code = (api.X509_STORE_CTX_get_error)(context);
            let depth = usize::try_from((api.X509_STORE_CTX_get_error_depth)(context)).unwrap_or(0);
            Some(Err(match code {
                X509_V_ERR_CERT_HAS_EXPIRED => ChainError::Expired { depth },
                X509_V_ERR_CERT_NOT_YET_VALID => ChainError::NotYetValid { depth },
                _ if UNKNOWN_ISSUER_ERRORS.contains(&code) => ChainError::UnknownIssuer,
                _ => {
                    let reason = CStr::from_ptr((api.X509_verify_cert_error_string)(code.into()));
                    ChainError::Other { depth, reason: reason.to_string_lossy().into_owned() }
                }
            }))
        }
    }

    /// A context for signing or verifying. Returns `None` if the key does not fit the scheme.
    ///
    /// # Safety
    /// `key` must point to an `EVP_PKEY`.
    unsafe fn digest_context(
        &self,
        init: DigestInit,
        key: Pointer,
        scheme: Scheme,
    ) -> Option<Owned> {
        let api = &self.api;
        // SAFETY: the caller provides the key, and the digests are static. `init` sets `key_context` if it succeeds.
        unsafe {
            if (api.EVP_PKEY_get_base_id)(key) != key_type_id(scheme.key_type)
                || scheme
                    .curve_bits
                    .is_some_and(|bits| (api.EVP_PKEY_get_bits)(key) != c_int::from(bits))
            {
                return None;
            }
            let digest = match scheme.digest_bits {
                None => null_mut(),
                Some(256) => (api.EVP_sha256)(),
                Some(384) => (api.EVP_sha384)(),
                Some(_) => (api.EVP_sha512)(),
            };
            let context = Owned::new((api.EVP_MD_CTX_new)(), api.EVP_MD_CTX_free)?;
            let mut key_context = null_mut();
            check(init(context.pointer, &raw mut key_context, digest, null_mut(), key))?;
            if scheme.uses_pss {
                for (name, value) in
                    [(c"rsa_padding_mode", c"pss"), (c"rsa_pss_saltlen", c"digest")]
                {
                    check((api.EVP_PKEY_CTX_ctrl_str)(key_context, name.as_ptr(), value.as_ptr()))?;
                }
            }
            Some(context)
        }
    }
}

impl Fallback for OpenSsl {
    fn verify_chain(&self, chain: &Chain<'_>) -> Result<(), ChainError> {
        let malformed = || ChainError::Other { depth: 0, reason: "malformed certificate".into() };
        self.guarded(|| self.run_verification(chain)).unwrap_or_else(|| Err(malformed()))
    }

    fn matches_name(&self, certificate: &[u8], name: &ServerName<'_>) -> bool {
        let work = || {
            let certificate = self.certificate(certificate)?;
            let text = CString::new(name.to_str().trim_end_matches('.')).ok()?;
            // SAFETY: both pointers are valid during the call. A length of 0 stands for a C string.
            check(unsafe {
                match name {
                    // As in Node.js, the common name counts only if the certificate has no DNS name.
                    ServerName::DnsName(_) => (self.api.X509_check_host)(
                        certificate.pointer,
                        text.as_ptr(),
                        0,
                        0,
                        null_mut(),
                    ),
                    _ => (self.api.X509_check_ip_asc)(certificate.pointer, text.as_ptr(), 0),
                }
            })
        };
        self.guarded(work).is_some()
    }

    fn verify_signature(
        &self,
        certificate: &[u8],
        scheme: Scheme,
        message: &[u8],
        signature: &[u8],
    ) -> Result<(), &'static str> {
        let api = &self.api;
        let level =
            usize::try_from(self.security_level).unwrap_or(0).min(MIN_SECURITY_BITS.len() - 1);
        let work = || {
            let certificate = self.certificate(certificate)?;
            // SAFETY: the certificate owns the key and outlives its use. The lengths are those of the slices.
            unsafe {
                let key = (api.X509_get0_pubkey)(certificate.pointer);
                if key.is_null() {
                    return None;
                }
                if (api.EVP_PKEY_get_security_bits)(key) < MIN_SECURITY_BITS[level] {
                    return Some(Err(WEAK_KEY));
                }
                let context = self.digest_context(api.EVP_DigestVerifyInit, key, scheme)?;
                check((api.EVP_DigestVerify)(
                    context.pointer,
                    signature.as_ptr(),
                    signature.len(),
                    message.as_ptr(),
                    message.len(),
                ))
                .map(Ok)
            }
        };
        self.guarded(work).unwrap_or(Err(BAD_SIGNATURE))
    }

    fn matches_key(&self, certificate: &[u8], key: &[u8]) -> bool {
        let work = || {
            let (certificate, key) = (self.certificate(certificate)?, self.private_key(key)?);
            // SAFETY: both objects are alive during the call.
            check(unsafe { (self.api.X509_check_private_key)(certificate.pointer, key.pointer) })
        };
        self.guarded(work).is_some()
    }

    fn sign(&self, key: &[u8], scheme: Scheme, message: &[u8]) -> Option<Vec<u8>> {
        let api = &self.api;
        self.guarded(|| {
            let key = self.private_key(key)?;
            // SAFETY: the key is alive. The first call only reports the largest size, which the second call gets.
            unsafe {
                let context = self.digest_context(api.EVP_DigestSignInit, key.pointer, scheme)?;
                let sign_into = |output: *mut u8, size: &mut usize| {
                    check((api.EVP_DigestSign)(
                        context.pointer,
                        output,
                        size,
                        message.as_ptr(),
                        message.len(),
                    ))
                };
                let mut size = 0;
                sign_into(null_mut(), &mut size)?;
                let mut signature = vec![0; size];
                sign_into(signature.as_mut_ptr(), &mut size)?;
                signature.truncate(size);
                Some(signature)
            }
        })
    }
}

const WEAK_KEY: &str = "the server's certificate is rejected, as by Node.js: its key is too weak; \
    issue a new one with a P-256 or RSA-2048 key";
const BAD_SIGNATURE: &str = "the server's handshake signature does not match its certificate";

/// OpenSSL returns 1 for success.
fn check(result: c_int) -> Option<()> {
    (result == 1).then_some(())
}

/// The `EVP_PKEY_*` constant.
fn key_type_id(key_type: KeyType) -> c_int {
    match key_type {
        KeyType::Rsa => 6,
        KeyType::Ecdsa => 408,
        KeyType::RsaPss => 912,
        KeyType::Ed25519 => 1087,
        KeyType::Ed448 => 1088,
    }
}
