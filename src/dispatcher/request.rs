//! A command, or a transaction, on its way to the server.

use super::{ExecutionLog, Refusal};
use crate::connection::{Probe, Replication};
use crate::resp::{Mark, Reply};
use std::sync::Arc;

/// Several requests in RESP. In a vector, so that a large one need not be copied.
pub type Batch = Arc<Vec<u8>>;

/// Properties of a request that decide how it is sent and retried. See `scripts/generate-shared.js`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Flags(u32);

impl Flags {
    /// It is safe to repeat.
    pub const IDEMPOTENT: u32 = 1;
    /// It may change data, so it waits during a failover.
    pub const WRITE: u32 = 2;
    /// The reply is wanted as bytes.
    pub const BYTES: u32 = 4;
    /// `MULTI` ... `EXEC` in one piece.
    pub const TRANSACTION: u32 = 8;
    /// Error replies such as READONLY go to the caller, without a retry.
    pub const NO_RETRY: u32 = 16;
    /// `WATCH`: the next transaction depends on this connection.
    pub const WATCH: u32 = 32;
    /// `UNWATCH`: it does not any more.
    pub const UNWATCH: u32 = 64;
    /// It may block, so silence does not mean a hung node.
    pub const BLOCKING: u32 = 256;
    /// `SELECT`: new connections use that database, too.
    pub const SELECT: u32 = 512;
    /// The fields and values of a hash are wanted as an object. Of requests with several replies: of each.
    pub const OBJECT: u32 = 1024;
    /// A write under `waitReplicas`, or the core's own `WAIT`.
    pub const DURABLE: u32 = 2048;
    /// The application has set this deadline, so it also limits the wait for a connected server.
    pub const USER_TIMEOUT: u32 = 4096;
    /// It runs a script, which may return any error: only the server's own texts mean that nothing was
    /// executed.
    pub const SCRIPT: u32 = 8192;
    /// It blocks until it can take something. If the server closes the connection without a reply, it has
    /// taken nothing.
    pub const BLOCKING_POP: u32 = 16384;
    /// It is about this server or its clients, and changes no data.
    pub const ADMIN: u32 = 1 << 15;
    /// `SUBSCRIBE` and the like: the server confirms each channel, and the last confirmation is the reply.
    pub const SUBSCRIPTION: u32 = 1 << 16;
    /// A write that may be replayed if the promotion of its master is abandoned (`replay.rs`).
    pub const REPLAYABLE: u32 = 1 << 17;
    /// A helper function sends it. It is retried if the server has changed, and its scripts may be replayed.
    pub const HELPER: u32 = 1 << 18;
    /// It is held like a write, but changes no data: `PUBLISH` and `WAIT`.
    pub const NO_DATA: u32 = 1 << 19;
    /// Sent to see whether the master takes writes again.
    pub const WRITE_PROBE: u32 = 1 << 26;
    /// An abandoned master has acknowledged it, so no caller waits for this reply.
    pub const REPLAY: u32 = 1 << 28;
    /// A transaction under a `WATCH`; set by the pipeline.
    pub const WATCHED: u32 = 1 << 29;
    /// Sent by the core itself: the reply goes to the session.
    pub const INTERNAL: u32 = 1 << 30;
    /// Its promise is settled, but its reply will still arrive.
    pub const ABANDONED: u32 = 1 << 31;

    /// What matters to a `WATCH`.
    pub const AFFECTS_WATCH: u32 = Self::WATCH | Self::UNWATCH | Self::TRANSACTION;

    /// Flags as JavaScript sends them.
    pub fn from_bits(bits: u32) -> Self {
        Self(bits & (Self::WRITE_PROBE - 1))
    }

    /// A request of the core itself.
    pub fn internal() -> Self {
        Self(Self::INTERNAL | Self::IDEMPOTENT)
    }

    /// True when any bit of `mask` is set.
    pub fn has(self, mask: u32) -> bool {
        self.0 & mask != 0
    }

    /// Sets the bits of `mask`.
    pub fn set(&mut self, mask: u32) {
        self.0 |= mask;
    }

    /// Clears the bits of `mask`.
    pub fn clear(&mut self, mask: u32) {
        self.0 &= !mask;
    }

    /// True when nobody waits for its reply (any more).
    pub fn is_settled(self) -> bool {
        self.has(Self::ABANDONED | Self::INTERNAL | Self::REPLAY)
    }
}

/// Sent as a whole on one connection; gets `replies` replies.
#[derive(Debug)]
pub struct Request {
    /// The id of its promise in JavaScript.
    pub id: u32,
    /// Its properties.
    pub flags: Flags,
    /// Replies that answer it: 1, or those of a transaction.
    pub replies: u32,
    /// Its place in the order of submission; set by the pipeline, 0 for the core's own.
    pub sequence: u64,
    /// The batch it was submitted in; requests of one batch share it.
    pub batch: Batch,
    /// Its RESP form within the batch.
    pub range: (usize, usize),
    /// Milliseconds on the client's clock by which it must be settled.
    pub deadline: u64,
    /// Milliseconds on the client's clock when it was submitted.
    pub submitted: u64,
    /// How often it was handed to a connection that was lost.
    pub attempts: u32,
    /// Sent right behind it (`withhold.rs`). The request is answered when this is.
    pub probe: Option<Probe>,
    /// The last error reply that said it was not executed.
    pub refusal: Option<Box<str>>,
    /// Where it was executed, if its reply was withheld or lost.
    pub history: Option<Box<ExecutionLog>>,
}

impl Request {
    /// A request of the core itself: it has no deadline, and its reply goes to the session.
    pub fn internal(batch: Batch, now: u64) -> Self {
        let length = batch.len();
        Self {
            id: 0,
            flags: Flags::internal(),
            replies: 1,
            sequence: 0,
            batch,
            range: (0, length),
            deadline: u64::MAX,
            submitted: now,
            attempts: 0,
            probe: None,
            refusal: None,
            history: None,
        }
    }

    /// A probe with no command before it, such as a heartbeat.
    pub fn probe(probe: Probe, now: u64) -> Self {
        Self { replies: 0, probe: Some(probe), ..Self::internal(Batch::default(), now) }
    }

    /// Its RESP form.
    pub fn bytes(&self) -> &[u8] {
        &self.batch[self.range.0..self.range.1]
    }

    /// The RESP form of its probe.
    pub fn probe_bytes(&self) -> &'static [u8] {
        self.probe.map_or(&[], Probe::bytes)
    }

    /// The name and the arguments of its first command.
    pub fn arguments(&self) -> impl Iterator<Item = &[u8]> {
        fn line(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
            let end = bytes.iter().position(|&byte| byte == b'\r')?;
            Some((&bytes[..end], bytes.get(end + 2..)?))
        }
        let mut rest = line(self.bytes()).unwrap_or_default().1;
        std::iter::from_fn(move || {
            let (head, body) = line(rest.strip_prefix(b"$")?)?;
            let (word, behind) = body.split_at_checked(str::from_utf8(head).ok()?.parse().ok()?)?;
            rest = behind.get(2..)?;
            Some(word)
        })
    }

    /// Whether its first command has this name.
    pub fn is(&self, name: &str) -> bool {
        self.arguments().next().is_some_and(|word| word.eq_ignore_ascii_case(name.as_bytes()))
    }

    /// True if the server executes all of it or nothing, so not a part of it.
    pub fn is_executed_whole(&self) -> bool {
        self.replies == 1 || self.flags.has(Flags::TRANSACTION)
    }

    /// True for a write that a failover could lose.
    pub fn changes_data(&self) -> bool {
        self.flags.has(Flags::WRITE) && !self.flags.has(Flags::ADMIN | Flags::NO_DATA)
    }

    /// True if a replay at another master has the effect that the caller was told of.
    pub fn is_replayable(&self) -> bool {
        let is_helper_script = self.flags.has(Flags::HELPER) && self.flags.has(Flags::SCRIPT);
        (self.flags.has(Flags::REPLAYABLE) || is_helper_script)
            && !self.flags.has(Flags::WATCHED | Flags::DURABLE | Flags::NO_RETRY)
    }

    /// The database of a `SELECT`.
    pub fn database(&self) -> Option<u32> {
        str::from_utf8(self.arguments().nth(1)?).ok()?.parse().ok()
    }

    /// Length of its RESP form.
    pub fn len(&self) -> usize {
        self.range.1 - self.range.0
    }
}

/// The result of one read of a connection.
#[derive(Debug, Default)]
pub struct CompletedRequests {
    /// Completely answered requests, in the order of submission.
    pub count: usize,
    /// Where the reply to each of them begins on the tape.
    pub starts: Vec<Mark>,
    /// What is special about some of them, by their index among these.
    pub notes: Vec<(usize, Note)>,
    /// Answers to probes, by the same index, and whether each came apart from the reply before it.
    pub probes: Vec<(usize, Replication, bool)>,
}

impl CompletedRequests {
    /// Empties it, and keeps memory for an ordinary batch of replies.
    pub fn clear(&mut self) {
        const KEPT_REPLIES: usize = 128;
        self.count = 0;
        self.starts.clear();
        self.starts.shrink_to(KEPT_REPLIES);
        self.notes = Vec::new();
        self.probes = Vec::new();
    }
}

/// What the pipeline must know about the reply to a request.
#[derive(Debug)]
pub enum Note {
    /// The server has refused it without executing it, with this error. The tape has no reply.
    Refused(Refusal, Box<str>),
    /// It is a `SELECT` that succeeded.
    Selected,
    /// The reply is an error, or a transaction was not executed because of a `WATCH`.
    Failed,
    /// The reply to the core's own `WAIT`.
    Wait(Reply),
}

/// What the reader of a connection must know about the next replies.
#[derive(Debug, Clone, Copy)]
pub struct Expected {
    /// See [`Request::id`].
    pub id: u32,
    /// See [`Request::flags`].
    pub flags: Flags,
    /// See [`Request::replies`].
    pub replies: u32,
    /// The answer to a probe follows the replies.
    pub is_probed: bool,
}
