//! The TLS state that all connections of a client share.
//!
//! Certificates and keys may be renewed while a client runs, so their files are read again for each new connection.
//! If the new contents cannot be used, the previous ones stay in use.

use super::certificate::Certificate;
use super::client_config::{Loaded, load};
use super::expiry::{CertificateKind, Expiry, chain_dates};
use super::fallback::Fallback;
use super::options::{TlsFiles, TlsOptions};
use crate::address::Address;
use crate::error::Error;
use crate::sync::Lock;
use rustls::pki_types::{ServerName, UnixTime};
use rustls::{ClientConfig, CommonState, HandshakeKind};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};
use tokio::task::spawn_blocking;

/// Receives the code and the message of a warning.
pub type WarningHandler = Box<dyn Fn(&'static str, String) + Send + Sync>;

pub struct TlsContext {
    /// The options, without the parts that are read from files.
    options: TlsOptions,
    files: TlsFiles,
    fallback: Option<&'static dyn Fallback>,
    state: Mutex<State>,
    on_warning: OnceLock<WarningHandler>,
    /// Equal for contexts that were made from the same settings. File contents are not compared, because they change.
    pub settings_hash: u64,
}

struct State {
    loaded: Loaded,
    /// A hash of the options including the file contents, which are not kept because one is a private key.
    contents_hash: u64,
    /// The last error from reloading the files, so that each is reported once.
    reload_error: Option<String>,
    expiry: Expiry,
}

impl TlsContext {
    /// Fails at the first certificate or key that cannot be used.
    pub fn new(
        mut options: TlsOptions,
        files: TlsFiles,
        fallback: Option<&'static dyn Fallback>,
    ) -> Result<Self, Error> {
        let state = Mutex::new(State {
            loaded: load(&options, fallback)?,
            contents_hash: hash(&options),
            reload_error: None,
            expiry: Expiry::default(),
        });
        if files.ca.is_some() {
            options.ca.clear();
        }
        options.cert.take_if(|_| files.cert.is_some());
        options.key.take_if(|_| files.key.is_some());
        let settings_hash = hash(&(&options, &files));
        Ok(Self { options, files, fallback, state, on_warning: OnceLock::new(), settings_hash })
    }

    /// Sets the receiver of warnings. Only the first call has an effect.
    pub fn on_warning(&self, handler: WarningHandler) {
        let _ = self.on_warning.set(handler);
    }

    fn warn(&self, code: &'static str, message: String) {
        if let Some(handler) = self.on_warning.get() {
            handler(code, message);
        }
    }

    /// The rustls configuration for a new connection.
    pub async fn config(self: &Arc<Self>) -> Arc<ClientConfig> {
        let TlsFiles { ca, cert, key } = &self.files;
        if ca.is_some() || cert.is_some() || key.is_some() {
            let context = Arc::clone(self);
            // A separate thread keeps a hanging file system from blocking all clients of the process.
            // If the thread fails, the last configuration stays in use.
            let _ = spawn_blocking(move || context.reload()).await;
        }
        Arc::clone(&self.state().loaded.config)
    }

    /// Reads the files again. This blocks.
    fn reload(&self) {
        let error = self.read_files().and_then(|options| self.load_if_changed(&options)).err();
        let message = error.map(|error| error.message().to_owned());
        let previous = std::mem::replace(&mut self.state().reload_error, message.clone());
        if message != previous
            && let Some(message) = message
        {
            let message = format!("the last usable certificates stay in use: {message}");
            self.warn("REDIS_TLS_FILES", message);
        }
    }

    fn read_files(&self) -> Result<TlsOptions, Error> {
        let mut options = self.options.clone();
        if let Some(ca) = read_file(self.files.ca.as_ref(), "tls.ca")? {
            options.ca = vec![ca];
        }
        options.cert = read_file(self.files.cert.as_ref(), "tls.cert")?.or(options.cert);
        options.key = read_file(self.files.key.as_ref(), "tls.key")?.or(options.key);
        Ok(options)
    }

    fn load_if_changed(&self, options: &TlsOptions) -> Result<(), Error> {
        let contents_hash = hash(options);
        if self.state().contents_hash != contents_hash {
            let loaded = load(options, self.fallback)?;
            let mut state = self.state();
            state.loaded = loaded;
            state.contents_hash = contents_hash;
        }
        Ok(())
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.locked()
    }

    /// The name that the certificate of `host` must contain.
    pub fn name_for(&self, host: &str) -> Result<ServerName<'static>, Error> {
        // A certificate has no IPv6 zone: it contains `fe80::1` for `fe80::1%eth0`.
        let bare = host.split_once('%').map_or(host, |(ip, _)| ip);
        let name = self.options.server_name.as_deref().unwrap_or(bare);
        ServerName::try_from(name.to_owned())
            .map_err(|_| Error::tls(format!("{name} cannot be the name in a certificate")))
    }

    /// Records when the certificates of a completed handshake expire.
    pub fn record_handshake(&self, server: &Address, connection: &CommonState) {
        // A resumed session reports the certificates of an earlier handshake.
        if connection.handshake_kind() == Some(HandshakeKind::Resumed) {
            return;
        }
        let mut state = self.state();
        let State { loaded, expiry, .. } = &mut *state;
        let sent = Certificate::parse_all(connection.peer_certificates().unwrap_or_default());
        let mut dates = Vec::new();
        // An unverified certificate may expire without consequences.
        if self.options.reject_unauthorized
            && let Some((own, intermediates)) = sent.split_first()
        {
            let chain = own.chain(intermediates, &Certificate::parse_all(&loaded.trusted));
            dates = chain_dates(CertificateKind::Server, &chain);
        }
        expiry.servers.insert(server.clone(), dates);
        expiry.client.clone_from(&loaded.client_dates);
    }

    /// Emits the expiry warnings that are due.
    pub fn warn_about_expiry(&self) {
        let warnings = self.state().expiry.take_warnings(UnixTime::now().as_secs());
        for message in warnings {
            self.warn("REDIS_TLS_EXPIRING", message);
        }
    }

    /// The known servers if any certificate is about to expire, and otherwise none.
    pub fn servers_to_recheck(&self) -> Vec<Address> {
        let expiry = &self.state().expiry;
        if !expiry.is_any_near(UnixTime::now().as_secs()) {
            return Vec::new();
        }
        expiry.servers.keys().cloned().collect()
    }

    /// Stops tracking the certificates of a server that can no longer be reached.
    pub fn forget_server(&self, server: &Address) {
        self.state().expiry.servers.remove(server);
    }

    /// The expiry date of each certificate in use, in seconds since 1970.
    pub fn expiry_dates(&self) -> Vec<(CertificateKind, u64)> {
        self.state().expiry.certificates().map(|(kind, not_after, _)| (kind, not_after)).collect()
    }
}

fn read_file(file: Option<&PathBuf>, option: &str) -> Result<Option<Vec<u8>>, Error> {
    let Some(file) = file else { return Ok(None) };
    let contents = std::fs::read(file)
        .map_err(|error| Error::configuration(format!("{option}: {}: {error}", file.display())))?;
    Ok(Some(contents))
}

fn hash(settings: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    settings.hash(&mut hasher);
    hasher.finish()
}
