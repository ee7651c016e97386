//! Request and reply on a connection that carries no commands of the application.

use super::{Connection, Probe, Replication};
use crate::error::{Error, FailedStep};
use crate::resp::{DecodeError, Decoder, Progress, Reply, Tape, read_reply};
use crate::tls::fault_after_handshake;
use redis::Cmd;
use std::io::{self, IoSlice};

/// The longest expected reply, to `INFO`, has a few kilobytes.
const MAX_REPLY_BYTES: usize = 256 * 1024;

/// Sends commands and waits for their replies, on a connection that nothing else uses.
pub struct SetupConnection<'a> {
    connection: &'a Connection,
    decoder: Decoder,
    unread: Vec<u8>,
}

impl<'a> SetupConnection<'a> {
    pub fn new(connection: &'a Connection) -> Self {
        Self { connection, decoder: Decoder::default(), unread: Vec::new() }
    }

    /// Asks the node about replication.
    pub async fn probe(&mut self, probe: Probe) -> Result<Replication, Error> {
        let mut replies = Vec::new();
        self.exchange(probe.bytes(), 1, &mut replies).await?;
        let replication = replies.first().map(Replication::parse).unwrap_or_default();
        if replication.is_denied {
            self.connection.deny(probe);
        }
        Ok(replication)
    }

    /// Asks with `HELLO`, which no ACL denies. Returns false if the server does not tell, as before Redis 6.2.
    pub async fn is_replica(&mut self) -> Result<bool, Error> {
        let is_replica = |name: &Reply, value: &Reply| {
            (name.as_text(), value.as_text()) == (Some("role"), Some("replica"))
        };
        Ok(match self.ask(&[redis::cmd("hello")]).await?.first() {
            Some(Reply::Array(items)) => {
                items.as_chunks::<2>().0.iter().any(|[name, value]| is_replica(name, value))
            }
            Some(Reply::Map(pairs)) => pairs.iter().any(|(name, value)| is_replica(name, value)),
            _ => false,
        })
    }

    /// Sends all commands at once and waits for their replies.
    pub async fn ask(&mut self, commands: &[Cmd]) -> Result<Vec<Reply>, Error> {
        let bytes: Vec<u8> = commands.iter().flat_map(Cmd::get_packed_command).collect();
        let mut replies = Vec::new();
        self.exchange(&bytes, commands.len(), &mut replies).await?;
        Ok(replies)
    }

    /// Sends `count` commands, and appends their replies to `replies`. After an error, it has those that arrived.
    pub(super) async fn exchange(
        &mut self,
        bytes: &[u8],
        count: usize,
        replies: &mut Vec<Reply>,
    ) -> Result<(), Error> {
        // A write error is reported later: the server may have sent its reason before it closed the connection.
        let sent = self.send(bytes).await.map_err(|error| io_error(&error));
        for _ in 0..count {
            match self.read_reply().await {
                Ok(reply) => replies.push(reply),
                Err(error) => return sent.and(Err(error)),
            }
        }

        if !self.unread.is_empty() {
            return Err(Error::protocol("protocol error: the server sent a reply to nothing"));
        }
        Ok(())
    }

    async fn send(&self, mut bytes: &[u8]) -> io::Result<()> {
        while !bytes.is_empty() {
            match self.connection.stream().write(&[IoSlice::new(bytes)])? {
                0 => self.connection.stream().writable().await?,
                written => bytes = &bytes[written..],
            }
        }
        while self.connection.stream().has_unsent() {
            self.connection.stream().writable().await?;
            self.connection.stream().flush_records()?;
        }
        Ok(())
    }

    async fn read_reply(&mut self) -> Result<Reply, Error> {
        let mut tape = Tape::default();
        let mut used = 0;
        loop {
            let step = self.decoder.decode(&self.unread[used..], false, &mut tape);
            match step.map_err(|error| self.explain(error))? {
                Progress::Complete(more) => {
                    self.unread.drain(..used + more);
                    return Ok(read_reply(&tape));
                }
                Progress::Partial(0) => {}
                Progress::Partial(more) => {
                    used += more;
                    continue;
                }
            }

            if self.unread.len() > MAX_REPLY_BYTES {
                return Err(Error::protocol("protocol error: handshake reply exceeds 256 KiB")
                    .during(FailedStep::Login));
            }
            self.fill().await.map_err(|error| io_error(&error))?;
        }
    }

    fn explain(&self, error: DecodeError) -> Error {
        // These bytes begin a TLS alert or handshake record.
        if matches!(self.unread[..], [0x15 | 0x16, 0x03, ..]) {
            return Error::protocol("the server speaks TLS on this port, and plain text was sent");
        }
        Error::protocol(format!("{error} (is this a Redis server?)"))
    }

    async fn fill(&mut self) -> io::Result<()> {
        let mut chunk = [0; 4096];
        loop {
            match self.connection.stream().read(&mut chunk) {
                Ok(0) => return Err(io::ErrorKind::UnexpectedEof.into()),
                Ok(read) => {
                    self.unread.extend_from_slice(&chunk[..read]);
                    return Ok(());
                }
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => {
                    self.connection.stream().readable().await?;
                }
                Err(error) => return Err(error),
            }
        }
    }
}

/// The error of a socket during the handshake.
pub(super) fn io_error(error: &io::Error) -> Error {
    Error::io("handshake", error)
        .during(FailedStep::Login)
        .with_tls_fault(fault_after_handshake(error))
}
