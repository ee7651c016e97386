//! A request is a command or a transaction, together with its delivery state.

use super::{ExecutionLog, Refusal};
use crate::connection::{Probe, Replication};
use crate::resp::{Mark, Reply};
use std::sync::Arc;

/// The RESP bytes of several requests. It is a `Vec`, so that a large batch can be moved in without a copy.
pub type Batch = Arc<Vec<u8>>;

/// Properties of a request that decide how it is sent and retried. `scripts/generate-shared.js` copies them to
/// JavaScript.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Flags(u32);

impl Flags {
    /// The request can be retried without changing the result.
    pub const IDEMPOTENT: u32 = 1;
    /// The request may change data, so it is held during a failover.
    pub const WRITE: u32 = 2;
    /// The reply is returned as a `Buffer`.
    pub const BYTES: u32 = 4;
    /// The request is a whole transaction, from `MULTI` to `EXEC`.
    pub const TRANSACTION: u32 = 8;
    /// Error replies such as READONLY go to the caller, without a retry.
    pub const NO_RETRY: u32 = 16;
    /// The request is `WATCH`, so the next transaction depends on this connection.
    pub const WATCH: u32 = 32;
    /// The request is `UNWATCH`.
    pub const UNWATCH: u32 = 64;
    /// The request may block, so a missing reply does not indicate a hung node.
    pub const BLOCKING: u32 = 256;
    /// The request is `SELECT`. New connections select the same database.
    pub const SELECT: u32 = 512;
    /// Each reply is a hash that is returned as an object.
    pub const OBJECT: u32 = 1024;
    /// The request is a write under `waitReplicas`, or the internal `WAIT` that follows such writes.
    pub const DURABLE: u32 = 2048;
    /// The application has set this deadline, so it also limits the wait for a connected server.
    pub const USER_TIMEOUT: u32 = 4096;
    /// The request runs a script, which may return any error. Only the server's exact texts count as refusals.
    pub const SCRIPT: u32 = 8192;
    /// The request is a blocking pop. If the server closes the connection without a reply, nothing was popped.
    pub const BLOCKING_POP: u32 = 16384;
    /// The request concerns the server or its clients, and changes no data.
    pub const ADMIN: u32 = 1 << 15;
    /// The request is `SUBSCRIBE` or similar. The server confirms each channel, and the last confirmation is the reply.
    pub const SUBSCRIPTION: u32 = 1 << 16;
    /// The write may be replayed if the promotion of its master is abandoned (`replay.rs`).
    pub const REPLAYABLE: u32 = 1 << 17;
    /// A helper function sends the request. It is retried if the server has changed, and its scripts may be replayed.
    pub const HELPER: u32 = 1 << 18;
    /// The request is held like a write, but changes no data (`PUBLISH` and `WAIT`).
    pub const NO_DATA: u32 = 1 << 19;
    /// The write is sent to test whether the master accepts writes again. JavaScript cannot set this flag or the
    /// following ones.
    pub const WRITE_PROBE: u32 = 1 << 26;
    /// The write is being replayed, so no caller waits for its reply.
    pub const REPLAY: u32 = 1 << 28;
    /// The request is a transaction under a `WATCH`.
    pub const WATCHED: u32 = 1 << 29;
    /// The Rust core itself sends the request, so the reply does not go to JavaScript.
    pub const INTERNAL: u32 = 1 << 30;
    /// The promise was rejected at its deadline, but the reply will still arrive.
    pub const ABANDONED: u32 = 1 << 31;

    /// The flags of requests that begin or end a `WATCH`.
    pub const AFFECTS_WATCH: u32 = Self::WATCH | Self::UNWATCH | Self::TRANSACTION;

    /// Converts flags from JavaScript, and ignores the internal ones.
    pub fn from_bits(bits: u32) -> Self {
        Self(bits & (Self::WRITE_PROBE - 1))
    }

    /// The flags of an internal request.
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

    /// True if no caller waits for the reply.
    pub fn is_settled(self) -> bool {
        self.has(Self::ABANDONED | Self::INTERNAL | Self::REPLAY)
    }
}

/// A request is sent as a whole on one connection, and gets `replies` replies.
#[derive(Debug)]
pub struct Request {
    /// The id of its promise in JavaScript.
    pub id: u32,
    pub flags: Flags,
    /// The number of replies: 1, or one for each command of a transaction.
    pub replies: u32,
    /// The position in the order of submission, which the dispatcher sets. It is 0 for internal requests.
    pub sequence: u64,
    /// The batch that contains the request's bytes.
    pub batch: Batch,
    /// The position of those bytes in the batch.
    pub range: (usize, usize),
    /// Milliseconds on the client's clock by which it must be settled.
    pub deadline: u64,
    /// Milliseconds on the client's clock when it was submitted.
    pub submitted: u64,
    /// How often the request was sent on a connection that was then lost.
    pub attempts: u32,
    /// A probe that is sent directly after the request (`withhold.rs`). The request completes with the probe's reply.
    pub probe: Option<Probe>,
    /// The last error reply with which a server refused the request.
    pub refusal: Option<Box<str>>,
    /// Where the request was executed, if its reply was withheld or lost.
    pub history: Option<Box<ExecutionLog>>,
}

impl Request {
    /// Creates an internal request, which has no deadline and no promise.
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

    /// Creates a probe with no command before it, such as a heartbeat.
    pub fn probe(probe: Probe, now: u64) -> Self {
        Self { replies: 0, probe: Some(probe), ..Self::internal(Batch::default(), now) }
    }

    pub fn bytes(&self) -> &[u8] {
        &self.batch[self.range.0..self.range.1]
    }

    pub fn probe_bytes(&self) -> &'static [u8] {
        self.probe.map_or(&[], Probe::bytes)
    }

    /// The name and the arguments of the first command.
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

    /// Whether the first command has this name.
    pub fn is(&self, name: &str) -> bool {
        self.arguments().next().is_some_and(|word| word.eq_ignore_ascii_case(name.as_bytes()))
    }

    /// True if the server executes either all of the request or none of it.
    pub fn is_executed_whole(&self) -> bool {
        self.replies == 1 || self.flags.has(Flags::TRANSACTION)
    }

    /// True for a write that a failover could lose.
    pub fn changes_data(&self) -> bool {
        self.flags.has(Flags::WRITE) && !self.flags.has(Flags::ADMIN | Flags::NO_DATA)
    }

    /// True if a replay on another master has the effect that the original reply reported.
    pub fn is_replayable(&self) -> bool {
        let is_helper_script = self.flags.has(Flags::HELPER) && self.flags.has(Flags::SCRIPT);
        (self.flags.has(Flags::REPLAYABLE) || is_helper_script)
            && !self.flags.has(Flags::WATCHED | Flags::DURABLE | Flags::NO_RETRY)
    }

    /// The database of a `SELECT`.
    pub fn database(&self) -> Option<u32> {
        str::from_utf8(self.arguments().nth(1)?).ok()?.parse().ok()
    }

    pub fn len(&self) -> usize {
        self.range.1 - self.range.0
    }
}

/// The requests that one read of a connection has completed.
#[derive(Debug, Default)]
pub struct CompletedRequests {
    /// The number of requests. They are the oldest ones in flight.
    pub count: usize,
    /// Where the reply to each request begins on the tape.
    pub starts: Vec<Mark>,
    /// Notes about some of the replies, each with the index of its request.
    pub notes: Vec<(usize, Note)>,
    pub probes: Vec<(usize, Replication, bool)>,
}

impl CompletedRequests {
    /// Removes everything, but keeps memory for an ordinary batch of replies.
    pub fn clear(&mut self) {
        const KEPT_REPLIES: usize = 128;
        self.count = 0;
        self.starts.clear();
        self.starts.shrink_to(KEPT_REPLIES);
        self.notes = Vec::new();
        self.probes = Vec::new();
    }
}

/// What the dispatcher needs to know about the reply to a request.
#[derive(Debug)]
pub enum Note {
    /// The server has refused the request with this error. The tape has no reply.
    Refused(Refusal, Box<str>),
    /// A `SELECT` has succeeded.
    Selected,
    /// The reply is an error, or a transaction was not executed because of a `WATCH`.
    Failed,
    /// The reply to the internal `WAIT`.
    Wait(Reply),
}

/// The fields of a [`Request`] that the inbox needs to decode its replies.
#[derive(Debug, Clone, Copy)]
pub struct Expected {
    pub id: u32,
    pub flags: Flags,
    pub replies: u32,
    /// The reply to a probe follows the request's own replies.
    pub is_probed: bool,
}
