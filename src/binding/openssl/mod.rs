//! Implements [`OpenSsl`] with the OpenSSL of the running Node.js, the library that `node:tls` verifies with.
//!
//! No OpenSSL object outlives the call that created it, so none is shared between threads.

#![allow(unsafe_code, reason = "OpenSSL is a C library")]

mod api;
mod chain;

use crate::tls::{Chain, ChainError, Flaw, KeyType, OpenSsl, Scheme};
use api::{Api, Pointer};
use std::ffi::{c_int, c_long};
use std::ptr::null_mut;
use std::sync::{LazyLock, PoisonError, RwLock};

static OPENSSL: LazyLock<Option<Library>> = LazyLock::new(Library::load);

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
pub(super) fn find() -> Option<&'static dyn OpenSsl> {
    OPENSSL.as_ref().map(|library| library as &dyn OpenSsl)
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
/// A `d2i_*` function.
type Decoder = unsafe extern "C" fn(*mut Pointer, *mut *const u8, c_long) -> Pointer;

#[derive(Debug)]
struct Library {
    api: Api,
    /// The default of this Node.js, which decides whether RSA-1024 or SHA-1 is accepted.
    security_level: c_int,
}

impl Library {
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
        let mut cursor = der.as_ptr();
        let length = c_long::try_from(der.len()).ok()?;
        // SAFETY: the decoder reads at most `length` bytes, and copies what it keeps.
        Owned::new(unsafe { decoder(null_mut(), &raw mut cursor, length) }, free)
    }

    fn certificate(&self, der: &[u8]) -> Option<Owned> {
        Self::decode(der, self.api.d2i_X509, self.api.X509_free)
    }

    fn private_key(&self, der: &[u8]) -> Option<Owned> {
        Self::decode(der, self.api.d2i_AutoPrivateKey, self.api.EVP_PKEY_free)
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

impl OpenSsl for Library {
    fn verify_chain<'a>(&self, chain: &'a Chain) -> Result<(), ChainError<'a>> {
        let malformed = || ChainError { flaw: Flaw::Other("malformed chain".into()), ca: None };
        self.guarded(|| self.verify(chain)).unwrap_or_else(|| Err(malformed()))
    }

    fn has_signed(&self, issuer: &[u8], certificate: &[u8]) -> bool {
        let work = || {
            let (issuer, certificate) = (self.certificate(issuer)?, self.certificate(certificate)?);
            // SAFETY: the issuer owns the key and outlives its use. The key is checked for null.
            unsafe {
                let key = (self.api.X509_get0_pubkey)(issuer.pointer);
                if key.is_null() {
                    return None;
                }
                check((self.api.X509_verify)(certificate.pointer, key))
            }
        };
        self.guarded(work).is_some()
    }

    fn verify_signature(
        &self,
        certificate: &[u8],
        scheme: Scheme,
        message: &[u8],
        signature: &[u8],
    ) -> bool {
        let api = &self.api;
        let work = || {
            let certificate = self.certificate(certificate)?;
            // SAFETY: the certificate owns the key and outlives its use. The lengths are those of the slices.
            unsafe {
                let key = (api.X509_get0_pubkey)(certificate.pointer);
                if key.is_null() {
                    return None;
                }

                let context = self.digest_context(api.EVP_DigestVerifyInit, key, scheme)?;
                check((api.EVP_DigestVerify)(
                    context.pointer,
                    signature.as_ptr(),
                    signature.len(),
                    message.as_ptr(),
                    message.len(),
                ))
            }
        };
        self.guarded(work).is_some()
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
