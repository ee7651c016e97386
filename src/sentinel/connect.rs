//! Authenticates and subscribes on new connections to a Sentinel.

use super::error_reply::{is_unavailable, reply_text};
use super::event::CHANNELS;
use super::metered::{Allowance, Metered};
use super::query::ADDRESS;
use crate::error::Error;
use crate::login::Credentials;
use futures_util::{Stream, StreamExt};
use redis::aio::{MultiplexedConnection, PubSub};
use redis::{AsyncConnectionConfig, RedisConnectionInfo, RedisError};
use std::io;
use std::pin::Pin;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};

/// A TCP or TLS stream.
pub trait Transport: AsyncRead + AsyncWrite + Unpin + Send {}
impl<T: AsyncRead + AsyncWrite + Unpin + Send> Transport for T {}

pub type Messages = Pin<Box<dyn Stream<Item = redis::Msg> + Send>>;

/// A connection on which `AUTH` was sent, if the credentials call for it.
pub struct Authenticated {
    stream: Metered<Box<dyn Transport>>,
    allowance: Allowance,
    /// The error reply to `AUTH`. As in ioredis, it only matters if the Sentinel turns out to need a password.
    pub auth_error: Option<String>,
    pub run_id: Option<String>,
}

impl Authenticated {
    /// Sends `AUTH`, and with `wants_run_id` also `SENTINEL MYID`, in one round trip. The redis crate is not used for
    /// this, because it does not return the reason for a rejected login.
    pub async fn new(
        transport: Box<dyn Transport>,
        credentials: &Credentials,
        wants_run_id: bool,
    ) -> Result<Self, Error> {
        let allowance = Allowance::new();
        let stream = Metered::new(transport, allowance.clone());
        let mut this = Self { stream, allowance, auth_error: None, run_id: None };

        // A user without a password may not exist, or have fewer permissions than the default user.
        let logs_in = credentials.password.is_some()
            || (credentials.username.is_some() && this.denies_default_user().await?);
        let auth = credentials.auth_command().filter(|_| logs_in);
        if let Some(auth) = &auth {
            this.write(auth).await;
        }
        if wants_run_id {
            this.write(&redis::cmd("sentinel").arg("myid").get_packed_command()).await;
        }

        if auth.is_some() {
            this.auth_error = this.read_line().await?.strip_prefix('-').map(str::to_owned);
        }
        // A Sentinel without a password accepts the default user, but no other.
        if let Some(reply) = &this.auth_error
            && credentials.username.is_some()
        {
            return Err(credentials.rejected(reply));
        }

        if wants_run_id {
            let run_id = this.read_bulk_string().await;
            this.run_id = run_id
                .map_err(|error| blame_login(error, this.auth_error.as_deref(), credentials))?;
        }
        Ok(this)
    }

    /// Tries the query that the client cannot do without.
    async fn denies_default_user(&mut self) -> Result<bool, Error> {
        self.write(&redis::cmd("sentinel").arg(ADDRESS).arg("").get_packed_command()).await;
        let reply = self.read_line().await?;
        // No master has an empty name, but a proxy may return its host and port for any name.
        if reply == "*2" {
            self.read_bulk_string().await?;
            self.read_bulk_string().await?;
        }
        Ok(reply.strip_prefix('-').is_some_and(|text| Error::from_reply(text).is_auth()))
    }

    /// Errors are left to the next read: the Sentinel may have sent its reason before it closed the connection.
    async fn write(&mut self, bytes: &[u8]) {
        let _ = self.stream.write_all(bytes).await;
        // TLS keeps the records that the socket did not accept, and reading does not send them.
        let _ = self.stream.flush().await;
    }

    async fn read_line(&mut self) -> Result<String, Error> {
        let mut line = Vec::new();
        while !line.ends_with(b"\r\n") {
            line.push(self.stream.read_u8().await.map_err(|_| closed())?);
        }
        let line = String::from_utf8_lossy(&line).trim_end().to_owned();
        line.strip_prefix('-').and_then(Error::closing_reason).map_or(Ok(line), Err)
    }

    /// Returns `None` for any other reply.
    async fn read_bulk_string(&mut self) -> Result<Option<String>, Error> {
        let header = self.read_line().await?;
        if header.starts_with('$') && header != "$-1" {
            self.read_line().await.map(Some)
        } else {
            Ok(None)
        }
    }

    /// Subscribes to the events. Returns `None` if the Sentinel offers no subscription.
    pub async fn subscribe(self, credentials: &Credentials) -> Result<Option<Messages>, Error> {
        let Self { stream, allowance, auth_error, .. } = self;
        let failed =
            |error| blame_login(convert(&error, credentials), auth_error.as_deref(), credentials);
        let mut events = PubSub::new(&no_handshake(), stream).await.map_err(failed)?;

        let mut result = events.psubscribe(&["+*", "-*"]).await;
        // The discovery service of Redis Enterprise has no patterns. An ACL that denies them gets no second attempt,
        // because each denial is an entry in its `ACL LOG`.
        if result
            .as_ref()
            .is_err_and(|error| is_unavailable(error) && error.code() != Some("NOPERM"))
        {
            result = events.subscribe(CHANNELS).await;
        }

        match result {
            Ok(()) => {
                Ok(Some(Box::pin(events.into_on_message().inspect(move |_| allowance.renew()))))
            }
            Err(error) if is_unavailable(&error) => Ok(None),
            Err(error) => Err(failed(error)),
        }
    }

    /// Turns it into a connection for queries.
    pub async fn into_multiplexed(self) -> Result<(MultiplexedConnection, Allowance), Error> {
        let config = AsyncConnectionConfig::new().set_response_timeout(None);
        let (connection, driver) =
            MultiplexedConnection::new_with_config(&no_handshake(), self.stream, config)
                .await
                .map_err(|_| closed())?;
        tokio::spawn(driver);
        Ok((connection, self.allowance))
    }
}

/// The connection is authenticated already, and least-privilege ACLs deny `CLIENT SETINFO`.
fn no_handshake() -> RedisConnectionInfo {
    RedisConnectionInfo::default().set_skip_set_lib_name()
}

fn closed() -> Error {
    Error::io("handshake", &io::ErrorKind::ConnectionReset.into())
        .hint("is it a Sentinel, and does it expect TLS?")
}

fn convert(error: &RedisError, credentials: &Credentials) -> Error {
    match reply_text(error) {
        _ if error.is_connection_dropped() => closed(),
        Some(reply) if Error::from_reply(&reply).is_auth() => credentials.rejected(&reply),
        Some(reply) => Error::protocol(credentials.redact(&reply)),
        None => Error::protocol(error.category().to_owned()),
    }
}

/// After an error reply to `AUTH`, that reply is the reason why the Sentinel rejects a command or closes.
fn blame_login(error: Error, auth_error: Option<&str>, credentials: &Credentials) -> Error {
    match auth_error {
        Some(reply)
            if !Error::is_needless_login(reply) && (error.is_auth() || error.is_reset()) =>
        {
            credentials.rejected(reply)
        }
        _ => error,
    }
}
