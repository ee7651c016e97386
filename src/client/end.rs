//! The reasons for which the client ends a connection.

use super::Client;
use crate::connection::Connection;
use crate::error::Error;
use crate::outbox::Notice;
use crate::resp::DecodeError;
use std::fmt;

/// The server has closed the connection normally: everything that it had sent was received.
pub const CLOSED_BY_SERVER: &str = "closed by the server";
pub const CLOSED_BY_CLIENT: &str = "closed by this client";

/// Why a connection cannot be used any more.
#[derive(Debug)]
pub enum ReadError {
    Decode(DecodeError),
    /// A reply arrived without a request.
    Unexpected,
    /// A reply arrived for a command that was only sent in part.
    Premature,
    /// The application's database cannot be selected. The value is the server's error.
    Database(String),
}

pub const PREMATURE_REPLY: &str =
    "protocol error: the server replied to a command before all of it was sent";

impl From<DecodeError> for ReadError {
    fn from(error: DecodeError) -> Self {
        Self::Decode(error)
    }
}

impl fmt::Display for ReadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Decode(error) => error.fmt(f),
            Self::Premature => f.write_str(PREMATURE_REPLY),
            Self::Database(text) => f.write_str(text),
            Self::Unexpected => {
                f.write_str("protocol error: the server sent a reply without a request")
            }
        }
    }
}

impl ReadError {
    /// Emits an error to the application, and returns the reason for the end of the connection.
    pub fn report(&self, client: &Client, connection: &Connection) -> String {
        // The server is not at fault: the request of this reply was removed when the connection was detached.
        if matches!(self, Self::Unexpected | Self::Database(_))
            && !client.dispatcher().uses(connection.generation)
        {
            return CLOSED_BY_CLIENT.to_owned();
        }
        client.report_error(
            connection,
            match self {
                Self::Database(text) => Error::no_database(client.dispatcher().database(), text),
                _ => Error::protocol(self.to_string()),
            },
        )
    }
}

impl Client {
    /// Emits an error to the application, and returns its message.
    pub(super) fn report_error(&self, connection: &Connection, error: Error) -> String {
        let reason = error.message().to_owned();
        self.outbox.notify(Notice::Error(error.at(&connection.node)));
        reason
    }
}
