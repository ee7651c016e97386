//! The dispatcher holds the requests of one client. It decides which may be sent, and which are retried after a refusal
//! or a lost connection. It does no I/O except for writing requests to the socket.
//!
//! The client calls [`Dispatcher::submit`] with each batch, [`Dispatcher::complete`] with each read of replies, and
//! [`Dispatcher::expire`] at each tick, and [`Dispatcher::flush`] after any of them. The session calls
//! [`Dispatcher::attach`] and [`Dispatcher::detach`] to change the connection, and sets the [`Gate`].
//!
//! | question | file |
//! |---|---|
//! | Why does a request wait? | [`hold`] |
//! | May it pass a waiting write? | [`order`] |
//! | Is it sent again after a refusal? | [`refused`] |
//! | Is it sent again on the next connection? | [`decision`], which [`resend`] applies |
//! | When is its reply delivered? | [`withhold`] |

mod complete;
mod control;
mod deadline;
mod decision;
mod execution;
mod failure;
mod first_replicas;
mod flags;
mod gate;
mod hold;
mod order;
mod oversized_reply;
mod queue;
mod refusal;
mod refused;
mod replay;
mod replica_wait;
mod request;
mod resend;
mod scripts;
mod silence;
mod submit;
#[cfg(test)]
mod tests;
mod watched_keys;
mod withhold;

pub use complete::ReplyOutcome;
pub use control::{FailureCodes, Idle};
pub use flags::Flags;
pub use gate::{FailoverStatus, Gate};
pub use queue::{Flushed, Queue};
pub use refusal::{Refusal, is_exec_abort, refusal};
pub use request::{Batch, CompletedRequests, Expected, Note, ProbeReply, Request};

use crate::config::{Config, QueueLimits, ReplicaWait};
use crate::connection::{Connection, Role};
use crate::outbox::{Notice, ReplayCounts};
use crate::replication::Tracker;
use crate::time::{Millis, millis};
use crate::trace::Trace;
use deadline::Deadlines;
use execution::{Execution, ExecutionLog};
use failure::Failure;
use first_replicas::FirstReplicas;
use hold::Hold;
use order::HeldRequests;
use oversized_reply::OversizedReplySearch;
use refused::Refusals;
use replay::ReplayLog;
use replica_wait::GroupCommit;
use scripts::LoadedScripts;
use silence::Silence;
use std::sync::Arc;
use watched_keys::WatchedKeys;

/// Totals since the client was created.
#[derive(Debug, Clone, Copy, Default)]
pub struct Counters {
    pub submitted: u64,
    pub submitted_bytes: u64,
    /// Requests that got a reply.
    pub answered: u64,
    /// Requests sent again after a connection was lost.
    pub retried: u64,
    /// Requests rejected because they may have been executed.
    pub maybe_executed: u64,
    /// Requests rejected at their deadline.
    pub expired: u64,
    /// Requests that were rejected because the queue was full.
    pub overflowed: u64,
    /// Requests that the server refused without executing them.
    pub refused: u64,
    /// Acknowledged writes that the next node did not have.
    pub replays: ReplayCounts,
}

/// The current connection, and the conditions that keep requests from being sent on it.
#[derive(Debug)]
struct ActiveConnection {
    connection: Arc<Connection>,
    /// The socket's send buffer is full.
    is_full: bool,
    /// The connection uses another database than the application. Nothing is sent until `SELECT` has succeeded.
    needs_select: bool,
    /// Set while writes wait for the next reply.
    silence: Option<Silence>,
    /// The role that the node has reported last.
    role: Role,
}

/// What is known about the commands in flight on a connection that is being replaced.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Retired {
    /// The application has asked for a new connection.
    Reconnecting,
    /// Another node replaces this one. It is not known whether the commands were executed.
    Replaced,
    /// The server has executed none of the commands, and never will.
    NothingRan,
}

/// The requests of one client. Both threads use it under the client's mutex.
#[derive(Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent of each other")]
pub struct Dispatcher {
    queue: Queue,
    active: Option<ActiveConnection>,
    /// Set when another connection is about to replace the current one. Nothing more is sent then.
    retired: Option<Retired>,
    pub gate: Gate,
    /// The process was paused, and the session has not handled that yet.
    pub was_paused: bool,
    /// The node has become a replica, and the session has not handled that yet.
    pub was_demoted: bool,
    limits: QueueLimits,
    /// The option `suspectAfter`.
    suspect_after: Millis,
    watched: WatchedKeys,
    /// Set after the server closed a connection, possibly because of the reply to a command in flight.
    reply_search: Option<OversizedReplySearch>,
    /// The client writes to a master that Sentinels may replace.
    pub follows_master: bool,
    failover: FailoverStatus,
    pub tracker: Tracker,
    /// When the previous connection last received data.
    last_reply: Millis,
    replay: ReplayLog,
    replica_wait: Option<ReplicaWait>,
    group_commit: GroupCommit,
    first_replicas: FirstReplicas,
    refusals: Refusals,
    held: HeldRequests,
    scripts: LoadedScripts,
    /// The configured database, or the one that the last `SELECT` chose.
    database: u32,
    sequence: u64,
    deadlines: Deadlines,
    closed: bool,
    /// Why there is no connection. The errors of expired commands include it.
    pub cause: String,
    counters: Counters,
    /// A warning that the client has not emitted yet.
    pub warning: Option<Notice>,
    pub trace: Option<Trace>,
    traced_hold: Option<Hold>,
}

impl Dispatcher {
    /// Creates an empty dispatcher without a connection.
    pub fn new(config: &Config) -> Self {
        let tracker = Tracker::default();
        Self {
            queue: Queue::new(tracker.lost_writes()),
            active: None,
            retired: None,
            gate: Gate::Open,
            was_paused: false,
            was_demoted: false,
            limits: config.queue,
            suspect_after: millis(config.timings.suspect),
            watched: WatchedKeys::default(),
            reply_search: None,
            follows_master: config.follows_master(),
            failover: FailoverStatus::None,
            tracker,
            last_reply: 0,
            replay: ReplayLog::default(),
            replica_wait: config.replica_wait,
            group_commit: GroupCommit::default(),
            first_replicas: FirstReplicas::default(),
            refusals: Refusals::default(),
            held: HeldRequests::default(),
            scripts: LoadedScripts::default(),
            database: config.database,
            sequence: 0,
            deadlines: Deadlines::default(),
            closed: false,
            cause: "not connected yet".into(),
            counters: Counters::default(),
            warning: None,
            trace: config.trace.then(Trace::new),
            traced_hold: None,
        }
    }

    /// Makes this dispatcher of an auxiliary connection count its possibly lost writes together with `main`. It must
    /// have no requests yet.
    pub fn count_writes_with(&mut self, main: &Self, clock_offset: Millis) {
        self.tracker = main.tracker.for_auxiliary(clock_offset);
        self.queue = Queue::new(self.tracker.lost_writes());
    }

    /// Returns the totals. The possibly lost writes include those of the auxiliary connections.
    pub fn counters(&self) -> Counters {
        let replays = ReplayCounts { lost: self.tracker.lost(), ..self.counters.replays };
        Counters { replays, ..self.counters }
    }
}
