//! The OpenSSL functions that Node.js exports to addons. They are found by name at run time, so the addon neither
//! links nor contains OpenSSL.

use libloading::os::unix::Library;
use std::ffi::{c_char, c_int, c_long, c_ulong, c_void};

/// A pointer to any OpenSSL object. All of them are opaque.
pub(super) type Pointer = *mut c_void;

/// Declares [`Api`] and its loader. A name after `or` is the one in OpenSSL 1.1.1, which some distributions use.
macro_rules! api {
    ($($name:ident $(or $old_name:ident)? ($($argument:ty),*) $(-> $result:ty)?;)+) => {
        #[allow(non_snake_case, reason = "the names are those of OpenSSL")]
        #[derive(Debug)]
        pub(super) struct Api {
            $(pub $name: unsafe extern "C" fn($($argument),*) $(-> $result)?,)+
        }

        impl Api {
            /// Returns `None` if a function is missing, as in Bun.
            pub(super) fn find() -> Option<Self> {
                let program = Library::this();
                // SAFETY: the types are those of OpenSSL's public headers, and Node.js is never unloaded.
                unsafe {
                    Some(Self {
                        $($name: *program
                            .get(stringify!($name).as_bytes())
                            $(.or_else(|_| program.get(stringify!($old_name).as_bytes())))?
                            .ok()?,)+
                    })
                }
            }
        }
    };
}

api! {
    ERR_clear_error();
    TLS_client_method() -> Pointer;
    SSL_CTX_new(Pointer) -> Pointer;
    SSL_CTX_free(Pointer);
    SSL_CTX_get_security_level(Pointer) -> c_int;
    OPENSSL_sk_new_null() -> Pointer;
    OPENSSL_sk_push(Pointer, Pointer) -> c_int;
    OPENSSL_sk_free(Pointer);
    d2i_X509(*mut Pointer, *mut *const u8, c_long) -> Pointer;
    d2i_X509_AUX(*mut Pointer, *mut *const u8, c_long) -> Pointer;
    d2i_X509_NAME(*mut Pointer, *mut *const u8, c_long) -> Pointer;
    X509_NAME_free(Pointer);
    X509_NAME_cmp(Pointer, Pointer) -> c_int;
    X509_get_issuer_name(Pointer) -> Pointer;
    X509_get_extension_flags(Pointer) -> u32;
    X509_get_key_usage(Pointer) -> u32;
    X509_get_extended_key_usage(Pointer) -> u32;
    X509_free(Pointer);
    X509_get0_pubkey(Pointer) -> Pointer;
    X509_verify(Pointer, Pointer) -> c_int;
    X509_check_private_key(Pointer, Pointer) -> c_int;
    X509_STORE_new() -> Pointer;
    X509_STORE_free(Pointer);
    X509_STORE_add_cert(Pointer, Pointer) -> c_int;
    X509_STORE_CTX_new() -> Pointer;
    X509_STORE_CTX_free(Pointer);
    X509_STORE_CTX_init(Pointer, Pointer, Pointer, Pointer) -> c_int;
    X509_STORE_CTX_set_default(Pointer, *const c_char) -> c_int;
    X509_STORE_CTX_set_flags(Pointer, c_ulong);
    X509_STORE_CTX_set_verify_cb(Pointer, unsafe extern "C" fn(c_int, Pointer) -> c_int);
    X509_STORE_CTX_get_current_cert(Pointer) -> Pointer;
    X509_STORE_CTX_get_num_untrusted(Pointer) -> c_int;
    X509_STORE_CTX_get0_param(Pointer) -> Pointer;
    X509_STORE_CTX_get_error(Pointer) -> c_int;
    X509_STORE_CTX_get_error_depth(Pointer) -> c_int;
    X509_VERIFY_PARAM_set_auth_level(Pointer, c_int);
    X509_verify_cert(Pointer) -> c_int;
    X509_verify_cert_error_string(c_long) -> *const c_char;
    d2i_AutoPrivateKey(*mut Pointer, *mut *const u8, c_long) -> Pointer;
    EVP_PKEY_free(Pointer);
    EVP_PKEY_get_base_id or EVP_PKEY_base_id(Pointer) -> c_int;
    EVP_PKEY_get_bits or EVP_PKEY_bits(Pointer) -> c_int;
    EVP_PKEY_CTX_ctrl_str(Pointer, *const c_char, *const c_char) -> c_int;
    EVP_sha256() -> Pointer;
    EVP_sha384() -> Pointer;
    EVP_sha512() -> Pointer;
    EVP_MD_CTX_new() -> Pointer;
    EVP_MD_CTX_free(Pointer);
    EVP_DigestVerifyInit(Pointer, *mut Pointer, Pointer, Pointer, Pointer) -> c_int;
    EVP_DigestVerify(Pointer, *const u8, usize, *const u8, usize) -> c_int;
    EVP_DigestSignInit(Pointer, *mut Pointer, Pointer, Pointer, Pointer) -> c_int;
    EVP_DigestSign(Pointer, *mut u8, *mut usize, *const u8, usize) -> c_int;
}
