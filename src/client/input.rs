//! Inputs of the session: from the application, its connections and Sentinels.

use crate::connection::Role;
use crate::error::Error;
use crate::pipeline::Refusal;
use crate::sentinel::News;
use crate::time::Millis;
use std::sync::Arc;

/// Identifies a connection from its first attempt on.
pub type Generation = u64;

/// One input.
#[derive(Debug, Clone)]
pub enum Input {
    /// The application wants a connection.
    Connect,
    /// The application wants to reconnect (`disconnect(true)`).
    Reconnect,
    /// The application has a strategy for delays now.
    AskRetry,
    /// The application wants the next attempt after this many milliseconds.
    RetryIn(Millis),
    /// The application closes the client.
    Close,
    /// The application asks for the health of an idle client.
    HealthCheck,
    /// Time has passed.
    Tick {
        /// For how long no bytes have moved in either direction, with commands in flight.
        silent: Millis,
    },
    /// A Sentinel has reported something.
    News(Arc<News>),
    /// A new connection is ready; the node has reported its role.
    DialReady(Generation, Role),
    /// The same, but it leads to the server of the connection in use.
    LedBack(Generation, Role),
    /// A connection attempt waits for a node that loads its data, and has said so.
    DialWaits(Error),
    /// A connection attempt has failed.
    DialFailed(Generation, Error),
    /// The ending connection has answered commands.
    LinkUsed(Generation),
    /// The server is busy with a command of the current, silent connection.
    LinkBusy(Generation),
    /// The process goes on after a standstill.
    Awake,
    /// It is known whether the commands of the replaced connection were executed.
    Parted,
    /// The current connection ended.
    LinkClosed(Generation, String),
    /// The answer to a heartbeat.
    LinkRole(Generation, Role),
    /// The server refused a command without executing it.
    Refused(Generation, Refusal),
}
