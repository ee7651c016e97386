//! The TLS state that all connections of a client share.
//!
//! Certificates and keys may be renewed while a client runs, so their files are read again for each new connection.
//! If the new contents cannot be used, the previous ones stay in use.

use super::client_config::{Loaded, load};
use super::errors::failed;
use super::expiry::{CertificateKind, Expiry, Validity, chain_dates};
use super::issuers::{lasting_chain, presented_chain};
use super::openssl::OpenSsl;
use super::options::{TlsFiles, TlsOptions};
use super::trust::{TrustedCas, check_complete};
use crate::address::Address;
use crate::error::Error;
use crate::outbox::{IdentityCheck, Notice, Server};
use crate::sync::Lock;
use rustls::pki_types::{ServerName, UnixTime};
use rustls::{ClientConfig, CommonState};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};
use tokio::sync::mpsc;
use tokio::task::spawn_blocking;

/// Passes a warning or a request to the application.
pub type Notify = Box<dyn Fn(Notice) + Send + Sync>;

pub struct TlsContext {
    /// The options, without the parts that are read from files.
    options: TlsOptions,
    files: TlsFiles,
    default_cas: TrustedCas,
    openssl: Option<&'static dyn OpenSsl>,
    state: Mutex<State>,
    notify: OnceLock<Notify>,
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
        default_cas: TrustedCas,
        openssl: Option<&'static dyn OpenSsl>,
    ) -> Result<Self, Error> {
        // `names.rs` has the rules for host names and addresses. Node.js decides about others, such as a wildcard.
        let is_unusual = |name: &str| ServerName::try_from(name).is_err();
        options.asks_identity |=
            options.reject_unauthorized && options.server_name.as_deref().is_some_and(is_unusual);

        let state = Mutex::new(State {
            loaded: load(&options, &default_cas, openssl)?,
            contents_hash: hash(&options),
            reload_error: None,
            expiry: Expiry::default(),
        });

        // Contents that come from files are read again for each connection, so they are neither kept nor compared.
        options.ca.take_if(|_| files.ca.is_some());
        options.cert.take_if(|_| files.cert.is_some());
        options.key.take_if(|_| files.key.is_some());

        let settings_hash = hash(&(&options, &files, default_cas.id()));
        let notify = OnceLock::new();
        Ok(Self { options, files, default_cas, openssl, state, notify, settings_hash })
    }

    /// Sets the receiver of notices. Only the first call has an effect.
    pub fn notify_with(&self, notify: Notify) {
        let _ = self.notify.set(notify);
    }

    fn notify(&self, notice: Notice) {
        if let Some(notify) = self.notify.get() {
            notify(notice);
        }
    }

    /// True if both accept the same servers. Two `checkServerIdentity` functions never count as equal.
    pub fn is_equivalent(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
            || (self.settings_hash == other.settings_hash && !self.options.asks_identity)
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
            self.notify(Notice::Warning("REDIS_TLS_FILES", message));
        }
    }

    fn read_files(&self) -> Result<TlsOptions, Error> {
        let mut options = self.options.clone();
        if let Some(ca) = read_file(self.files.ca.as_ref(), "tls.ca")? {
            if options.reject_unauthorized {
                check_complete(&ca)?;
            }
            options.ca = Some(vec![ca]);
        }
        options.cert = read_file(self.files.cert.as_ref(), "tls.cert")?.or(options.cert);
        options.key = read_file(self.files.key.as_ref(), "tls.key")?.or(options.key);
        Ok(options)
    }

    fn load_if_changed(&self, options: &TlsOptions) -> Result<(), Error> {
        let contents_hash = hash(options);
        if self.state().contents_hash != contents_hash {
            let loaded = load(options, &self.default_cas, self.openssl)?;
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
    fn expected_name<'a>(&'a self, host: &'a str) -> &'a str {
        self.options.server_name.as_deref().unwrap_or_else(|| without_zone(host))
    }

    /// The name for the handshake with `host`. A `servername` that is no host name cannot be sent, so the host is.
    pub fn name_for(&self, host: &str) -> Result<ServerName<'static>, Error> {
        let parse = |name: &str| ServerName::try_from(name.to_owned());
        parse(self.expected_name(host))
            .or_else(|_| parse(without_zone(host)))
            .map_err(|_| Error::tls(format!("{host} cannot be the name in a certificate")))
    }

    /// Completes the verification of a server after the handshake. Nothing may be sent to it before this succeeds.
    pub async fn accept(
        &self,
        server: Server,
        address: &Address,
        connection: &CommonState,
    ) -> Result<(), Error> {
        self.ask_identity(server, &address.host, connection).await?;
        self.record_handshake(address, connection);
        self.warn_about_expiry();
        Ok(())
    }

    /// Lets JavaScript check the server's name, unless the handshake has done so.
    async fn ask_identity(
        &self,
        server: Server,
        host: &str,
        connection: &CommonState,
    ) -> Result<(), Error> {
        if !self.options.asks_identity {
            return Ok(());
        }

        let (respond, mut response) = mpsc::unbounded_channel();
        let trusted = self.state().loaded.trusted.current();
        let sent = connection.peer_certificates().unwrap_or_default();
        let chain = presented_chain(sent, &trusted, self.openssl);
        let chain = chain.iter().map(|it| it.der.to_vec()).collect();
        let check = IdentityCheck { server, name: self.expected_name(host).into(), chain, respond };
        self.notify(Notice::Identity(Box::new(check)));

        let rejection =
            response.recv().await.ok_or_else(|| failed(host, "the client is closed"))?;
        rejection.map_or(Ok(()), |reason| Err(failed(host, &reason)))
    }

    /// Records when the certificates of a completed handshake expire.
    pub fn record_handshake(&self, server: &Address, connection: &CommonState) {
        let mut state = self.state();
        let State { loaded, expiry, .. } = &mut *state;
        let mut dates = Vec::new();
        // An unverified certificate may expire without consequences.
        if self.options.reject_unauthorized {
            let sent = connection.peer_certificates().unwrap_or_default();
            dates = chain_dates(
                CertificateKind::Server,
                &lasting_chain(sent, &loaded.trusted.current(), self.openssl),
            );
        }

        expiry.servers.insert(server.clone(), dates);
        expiry.client.clone_from(&loaded.client_dates);
    }

    /// Emits the expiry warnings that are due.
    pub fn warn_about_expiry(&self) {
        let warnings = self.state().expiry.take_warnings(UnixTime::now().as_secs());
        for message in warnings {
            self.notify(Notice::Warning("REDIS_TLS_EXPIRING", message));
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

    /// The dates of each certificate in use.
    pub fn validities(&self) -> Vec<Validity> {
        self.state().expiry.certificates().map(|(validity, _)| validity).collect()
    }

    /// The dates of the certificates that the warnings are about.
    pub fn validities_to_renew(&self) -> Vec<Validity> {
        let now = UnixTime::now().as_secs();
        self.validities().into_iter().filter(|validity| validity.needs_renewal(now)).collect()
    }
}

/// A certificate has no IPv6 zone: it contains `fe80::1` for `fe80::1%eth0`.
fn without_zone(host: &str) -> &str {
    host.split_once('%').map_or(host, |(ip, _)| ip)
}

fn read_file(file: Option<&PathBuf>, option: &'static str) -> Result<Option<Vec<u8>>, Error> {
    let Some(file) = file else { return Ok(None) };
    let contents = std::fs::read(file).map_err(|error| {
        Error::invalid_option(option, format!("{option}: {}: {error}", file.display()))
    })?;
    Ok(Some(contents))
}

fn hash(settings: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    settings.hash(&mut hasher);
    hasher.finish()
}
