//! The handshake: commands that are sent on a connection before those of the application.

use super::witness::{Identity, run_id};
use super::{Link, Probe, Replication, Role};
use crate::config::{Config, Dialect};
use crate::error::Error;
use crate::login::Credentials;
use crate::outbox::Notice;
use crate::resp::{DecodeError, Decoder, Progress, Reply, Tape, read_reply};
use redis::Cmd;
use std::io::{self, IoSlice};
use std::time::Instant;
use zeroize::Zeroizing;

/// Limit for a reply. The longest one, to `INFO`, has a few kilobytes.
const MOST_UNREAD: usize = 256 * 1024;

/// Sends requests and waits for their replies, on a connection that nothing else uses yet.
pub struct Conversation<'a> {
    link: &'a Link,
    decoder: Decoder,
    unread: Vec<u8>,
}

impl<'a> Conversation<'a> {
    /// Creates one for this connection.
    pub fn new(link: &'a Link) -> Self {
        Self { link, decoder: Decoder::default(), unread: Vec::new() }
    }

    /// Authenticates, selects the database, sends the client's name, and asks for the role.
    ///
    /// RESP2 is the default because ioredis 5 uses it; RESP3 changes the form of some replies. So servers
    /// that refuse `HELLO` need no special case.
    pub async fn greet(&mut self, config: &Config) -> Result<Replication, Error> {
        let credentials = config.login.credentials(config.timings.connect).await?;
        let greeting = Greeting::new(config, &credentials, self.link.database);
        let auth = credentials.auth_command().unwrap_or_default();
        let bytes = Zeroizing::new([&auth[..], &greeting.bytes].concat());
        let asked = Instant::now();
        let replies = self.exchange(&bytes, greeting.steps.len()).await?;
        self.link.takes(asked.elapsed());
        self.link.introduce(identity(&replies, &greeting.steps));
        let mut said = Replication::default();
        for (reply, step) in replies.iter().zip(&greeting.steps) {
            if let Step::Probe(probe) = *step {
                let answer = self.hear(probe, reply);
                if said.role == Role::Unknown {
                    said = answer;
                }
            }
            let Reply::Error(text) = reply else { continue };
            match step {
                // As in ioredis, a needless password is no error.
                Step::Login if Error::is_needless_login(text) => {
                    self.link.warn(Notice::needless_password(&self.link.node));
                }
                Step::Login => return Err(credentials.refused(text).at("AUTH")),
                Step::Database => return Err(Error::no_database(self.link.database, text)),
                Step::Probe(Probe::Ping) if !is_ready(text) => {
                    return Err(credentials.blame(Error::from_reply(text).at("PING")));
                }
                Step::Server => drop(self.hear(Probe::Info, reply)),
                _ => {}
            }
        }
        if replies.last().is_some_and(is_sentinel) {
            self.link.warn(Notice::sentinel_as_node(&self.link.node));
        }
        if said.role == Role::Unknown && self.link.allowed(&[Probe::Info]).is_some() {
            said = self.probe(Probe::Info).await?;
        }
        if config.group().is_none()
            && let Some(master) = said.master.as_ref().filter(|_| !config.read_only)
        {
            self.link.warn(Notice::replica_as_node(&self.link.node, master));
        }
        Ok(said)
    }

    /// Asks the node about replication.
    pub async fn probe(&mut self, probe: Probe) -> Result<Replication, Error> {
        let replies = self.exchange(probe.bytes(), 1).await?;
        Ok(replies.first().map(|reply| self.hear(probe, reply)).unwrap_or_default())
    }

    fn hear(&self, probe: Probe, reply: &Reply) -> Replication {
        let said = Replication::parse(reply);
        if said.is_denied {
            self.link.deny(probe);
        }
        said
    }

    /// Sends all commands at once and waits for their replies.
    pub async fn ask(&mut self, commands: &[Cmd]) -> Result<Vec<Reply>, Error> {
        let bytes: Vec<u8> = commands.iter().flat_map(Cmd::get_packed_command).collect();
        self.exchange(&bytes, commands.len()).await
    }

    async fn exchange(&mut self, bytes: &[u8], count: usize) -> Result<Vec<Reply>, Error> {
        // Not returned at once: the server may have sent the reason before it closed the connection.
        let sent = self.send(bytes).await.map_err(|error| Error::io("handshake", &error));
        let mut replies = Vec::with_capacity(count);
        while replies.len() < count {
            match self.reply().await {
                Ok(reply) => replies.push(reply),
                Err(error) => {
                    let farewell = match &replies[..] {
                        [Reply::Error(text)] => Error::farewell(text),
                        _ => None,
                    };
                    let error = farewell.unwrap_or_else(|| sent.err().unwrap_or(error));
                    // A server that expects TLS closes the connection without a reply. Others may do so,
                    // too.
                    let is_mute = replies.is_empty()
                        && error.is_reset()
                        && !self.link.stream().is_encrypted();
                    return Err(if is_mute { error.hint("does it expect TLS?") } else { error });
                }
            }
        }
        if !self.unread.is_empty() {
            return Err(Error::protocol("protocol error: the server sent a reply to nothing"));
        }
        Ok(replies)
    }

    async fn send(&self, mut bytes: &[u8]) -> io::Result<()> {
        while !bytes.is_empty() {
            match self.link.stream().write(&[IoSlice::new(bytes)])? {
                0 => self.link.stream().writable().await?,
                written => bytes = &bytes[written..],
            }
        }
        while self.link.stream().has_unsent() {
            self.link.stream().writable().await?;
            self.link.stream().flush_records()?;
        }
        Ok(())
    }

    async fn reply(&mut self) -> Result<Reply, Error> {
        let mut tape = Tape::default();
        let mut used = 0;
        loop {
            let step = self.decoder.decode(&self.unread[used..], false, &mut tape);
            match step.map_err(|error| self.no_reply(error))? {
                Progress::Complete(more) => {
                    self.unread.drain(..used + more);
                    return Ok(read_reply(&tape));
                }
                Progress::Partial(more) => used += more,
            }
            if self.unread.len() > MOST_UNREAD {
                return Err(Error::protocol("protocol error: a greeting longer than any server's"));
            }
            self.fill().await.map_err(|error| Error::io("handshake", &error))?;
        }
    }

    fn no_reply(&self, error: DecodeError) -> Error {
        // A TLS alert or handshake record.
        if matches!(self.unread[..], [0x15 | 0x16, 0x03, ..]) {
            return Error::protocol("the server speaks TLS on this port, and plain text was sent");
        }
        Error::protocol(format!("{error} (is this a Redis server?)"))
    }

    async fn fill(&mut self) -> io::Result<()> {
        let mut chunk = [0; 4096];
        loop {
            match self.link.stream().read(&mut chunk) {
                Ok(0) => return Err(io::ErrorKind::UnexpectedEof.into()),
                Ok(read) => {
                    self.unread.extend_from_slice(&chunk[..read]);
                    return Ok(());
                }
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => {
                    self.link.stream().readable().await?;
                }
                Err(error) => return Err(error),
            }
        }
    }
}

/// True if the reply to `ROLE` is that of a Sentinel.
fn is_sentinel(role: &Reply) -> bool {
    matches!(role, Reply::Array(items) if items.first().and_then(Reply::as_text) == Some("sentinel"))
}

/// The process of the server, and its number for this connection, if it reports them.
fn identity(replies: &[Reply], steps: &[Step]) -> Option<Identity> {
    let said = |wanted| {
        let mut pairs = replies.iter().zip(steps);
        pairs.find(|(_, step)| **step == wanted).map(|(reply, _)| reply)
    };
    match (said(Step::Server)?, said(Step::Connection)?) {
        (Reply::Text(info), &Reply::Integer(connection)) => {
            let product = if info.contains("valkey_version:") { "valkey" } else { "redis" };
            Some(Identity { server: run_id(info)?.to_owned(), connection, product })
        }
        _ => None,
    }
}

/// True if `PING` was refused for a reason that does not concern all commands: the ACL denies `PING`, the server
/// refuses writes because it cannot save, or it is a replica that serves no data without its master.
fn is_ready(refusal: &str) -> bool {
    ["NOPERM", "MISCONF", "MASTERDOWN"].iter().any(|code| refusal.starts_with(code))
}

/// What a command of the handshake is for, which decides what a refusal means.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Step {
    /// `AUTH`. Must succeed.
    Login,
    /// `SELECT`. Must succeed, or commands would use another database.
    Database,
    /// May fail, except for `PING`: then the server is loading its data, or requires a password.
    Probe(Probe),
    /// May fail: old servers do not know the command, and ACLs may deny it.
    Courtesy,
    /// May fail. The reply is the number of this connection.
    Connection,
    /// May fail. The reply identifies the process of the server.
    Server,
}

/// The commands of the handshake, and what each is for.
struct Greeting {
    /// In RESP, with the password.
    bytes: Vec<u8>,
    steps: Vec<Step>,
}

impl Greeting {
    fn new(config: &Config, credentials: &Credentials, database: u32) -> Self {
        let mut greeting = Self { bytes: Vec::new(), steps: Vec::new() };
        greeting.steps.extend(credentials.auth_command().map(|_| Step::Login));
        if config.dialect == Dialect::Resp3 {
            // Servers before Redis 6 and some ACLs refuse it; then the connection uses RESP2.
            greeting.say("hello", Step::Courtesy, |cmd| cmd.arg("3"));
        }
        if database != 0 {
            greeting.say("select", Step::Database, |cmd| cmd.arg(database));
        }
        if let Some(name) = &config.client_name {
            // Names with a space or a character outside ASCII are refused, too.
            greeting.say("client", Step::Courtesy, |cmd| cmd.arg("setname").arg(name));
        }
        if let Some((name, version)) = &config.library {
            for (what, value) in [("LIB-NAME", name), ("LIB-VER", version)] {
                greeting
                    .say("client", Step::Courtesy, |cmd| cmd.arg("SETINFO").arg(what).arg(value));
            }
        }
        if config.read_only {
            // Servers outside of a Cluster refuse it and need it not.
            greeting.say("readonly", Step::Courtesy, |cmd| cmd);
        }
        // Needed to ask the server about this connection if it becomes silent (`witness.rs`).
        greeting.say("client", Step::Connection, |cmd| cmd.arg("ID"));
        greeting.say("info", Step::Server, |cmd| cmd.arg("server"));
        // While a dataset is loading, the server refuses PING, but not ROLE.
        let history = config.follows_master().then_some(Probe::Info);
        for probe in [Some(Probe::Ping), history, Some(Probe::Role)].into_iter().flatten() {
            greeting.bytes.extend(probe.bytes());
            greeting.steps.push(Step::Probe(probe));
        }
        greeting
    }

    fn say(&mut self, name: &str, step: Step, args: impl FnOnce(&mut Cmd) -> &mut Cmd) {
        let mut command = redis::cmd(name);
        args(&mut command);
        self.bytes.extend(&command.get_packed_command());
        self.steps.push(step);
    }
}
