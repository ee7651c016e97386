//! The dispatcher holds the requests of one client. It decides which may be sent, and which are retried after a refusal
//! or a lost connection. It does no I/O except for writing requests to the socket.
//!
//! A request passes [`submit`] and then [`complete`]. [`withhold`] delays replies during a failover, [`resend`] handles
//! refusals and changes of connection, and [`control`] has the methods that the session calls.

mod control;
mod deadline;
mod execution;
mod gate;
mod oversized_reply;
mod queue;
mod refusal;
mod replay;
mod replica_wait;
mod request;
mod resend;
mod watched_keys;
mod withhold;

pub use control::Idle;
pub use gate::{FailoverStatus, Gate};
pub use oversized_reply::ask_reply_limit;
pub use queue::{Flushed, Queue};
pub use refusal::{Refusal, is_exec_abort, refusal};
pub use request::{Batch, CompletedRequests, Expected, Flags, Note, Request};

use crate::config::{QueueLimits, ReplicaWait};
use crate::connection::{Connection, Role};
use crate::outbox::{ReplayCounts, failure};
use crate::replication::Tracker;
use crate::resp::Tape;
use crate::time::Millis;
use control::WritesRefused;
use deadline::Deadlines;
use execution::{Execution, ExecutionLog};
use oversized_reply::OversizedReplySearch;
use replay::ReplayLog;
use replica_wait::GroupCommit;
use resend::{push_conflict, push_refusal};
use std::collections::VecDeque;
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
    writes_refused: Option<WritesRefused>,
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

/// The state of a connection after replies were matched with their requests.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReplyOutcome {
    /// The connection can still be used, or is no longer the current one.
    InSync,
    /// The connection can still be used, and requests that waited for these replies may be sent.
    Released,
    /// The server has replied to a command that was only sent in part, so the connection must be closed. The server
    /// would take the next bytes for the rest of that command, or ignore them.
    Premature,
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
    pub replica_wait: Option<ReplicaWait>,
    group_commit: GroupCommit,
    /// The configured database, or the one that the last `SELECT` chose.
    database: u32,
    sequence: u64,
    deadlines: Deadlines,
    closed: bool,
    /// Why there is no connection. The errors of expired commands include it.
    pub cause: String,
    pub counters: Counters,
}

impl Dispatcher {
    /// Creates an empty dispatcher without a connection.
    pub fn new(limits: QueueLimits, database: u32) -> Self {
        Self {
            queue: Queue::default(),
            active: None,
            retired: None,
            gate: Gate::Open,
            was_paused: false,
            was_demoted: false,
            limits,
            watched: WatchedKeys::default(),
            reply_search: None,
            follows_master: false,
            failover: FailoverStatus::None,
            tracker: Tracker::default(),
            last_reply: 0,
            replay: ReplayLog::default(),
            replica_wait: None,
            group_commit: GroupCommit::default(),
            database,
            sequence: 0,
            deadlines: Deadlines::default(),
            closed: false,
            cause: "not connected yet".into(),
            counters: Counters::default(),
        }
    }

    /// Adds the requests of a batch, or rejects them on `tape`.
    pub fn submit(&mut self, batch: impl IntoIterator<Item = Request>, tape: &mut Tape) {
        let before = self.queue.waiting().len();
        for request in batch {
            self.accept(request, tape);
        }
        self.add_probes(before);
    }

    fn accept(&mut self, mut request: Request, tape: &mut Tape) {
        self.counters.submitted += 1;
        self.counters.submitted_bytes += request.len() as u64;
        if self.closed {
            tape.push_failure(request.id, failure::CLOSED, "Connection is closed.");
            return;
        }
        if self.is_held(&request)
            && let Some((code, why)) = self.overflow(&request)
        {
            self.counters.overflowed += 1;
            tape.push_failure(request.id, code, &why);
            return;
        }
        if request.flags.has(Flags::AFFECTS_WATCH) && !self.watched.admit(&mut request.flags) {
            push_conflict(&request, tape);
            return;
        }
        self.deadlines.next = self.deadlines.next.min(request.deadline);
        self.sequence += 1;
        request.sequence = self.sequence;
        self.queue.push(request);
    }

    /// True while this request could not be sent, so that the limits of the offline queue apply. A full socket does not
    /// count: the server accepts commands then, only more slowly than the application submits them.
    fn is_held(&self, request: &Request) -> bool {
        let Some(active) = &self.active else { return true };
        let refused = active.writes_refused.is_some() && request.flags.has(Flags::WRITE);
        let held = self.gate >= Gate::Reads || !admits(self.gate, &self.replay, request);
        held || active.needs_select || refused
    }

    fn overflow(&self, request: &Request) -> Option<(u32, String)> {
        if !self.limits.offline && self.active.is_none() {
            return Some((
                failure::OFFLINE,
                format!("no connection and enableOfflineQueue is false{}", self.cause_text()),
            ));
        }
        let waiting = self.queue.waiting().len();
        let bytes = self.queue.waiting_bytes() + request.len();
        let what = if waiting >= self.limits.commands {
            format!("{waiting} commands wait already, the limit is {}", self.limits.commands)
        } else if bytes > self.limits.bytes {
            format!("{bytes} bytes would wait, the limit is {}", self.limits.bytes)
        } else {
            return None;
        };
        Some((failure::QUEUE_FULL, format!("the queue is full: {what}{}", self.cause_text())))
    }

    /// The cause in parentheses, or an empty string.
    fn cause_text(&self) -> String {
        if self.cause.is_empty() { String::new() } else { format!(" ({})", self.cause) }
    }

    /// Adds an internal request before all waiting ones.
    pub fn submit_internal(&mut self, request: Request) {
        self.queue.push_first(request);
    }

    /// Writes all requests that may be sent, as far as the socket accepts them.
    pub fn flush(&mut self) -> Flushed {
        let flushed = self.send_waiting();
        if self.queue_wait() { self.send_waiting() } else { flushed }
    }

    fn send_waiting(&mut self) -> Flushed {
        let end_of_group = self.end_of_group();
        // The replies to further requests would only be withheld, too.
        let is_withholding = !self.queue.withheld().is_empty() && self.withholds_replies();
        let is_retired = self.retired.is_some();
        // A request that is not written to a closed connection can safely be sent on the next one.
        let is_open =
            |active: &&mut ActiveConnection| !is_retired && active.connection.why_ended().is_none();
        let Some(active) = self.active.as_mut().filter(is_open) else {
            return Flushed::Everything;
        };
        let refuses_writes = active.writes_refused.is_some();
        if refuses_writes {
            self.queue.move_reads_first();
        }
        let (max_in_flight, last) =
            self.reply_search.as_ref().map_or((usize::MAX, u64::MAX), |it| it.window(&self.queue));
        let gate = if self.was_paused { self.gate.max(Gate::Reads) } else { self.gate };
        let flushed = self.queue.send(active.connection.stream(), max_in_flight, |request| {
            let flags = request.flags;
            let is_refused =
                refuses_writes && flags.has(Flags::WRITE) && !flags.has(Flags::WRITE_PROBE);
            let is_later = request.sequence > last.min(end_of_group);
            let is_held = active.needs_select || is_refused || is_later || is_withholding;
            flags.has(Flags::INTERNAL) || (!is_held && admits(gate, &self.replay, request))
        });
        active.is_full = flushed != Flushed::Everything;
        flushed
    }

    /// Like [`Dispatcher::flush`], but does nothing while the socket is full. A task continues when it is writable
    /// again.
    pub fn flush_if_open(&mut self) -> Flushed {
        let is_full = self.active.as_ref().is_some_and(|active| active.is_full);
        if is_full { Flushed::Everything } else { self.flush() }
    }

    /// Copies what the inbox needs to know about the requests in flight, from index `from` on.
    pub fn expected(&self, generation: u64, from: usize, into: &mut VecDeque<Expected>) {
        if !self.uses(generation) || from >= self.queue.sent().len() {
            return;
        }
        into.extend(self.queue.sent().range(from..).map(|request| Expected {
            id: request.id,
            flags: request.flags,
            replies: request.replies,
            is_probed: request.probe.is_some(),
        }));
    }

    /// Removes completed requests, and requeues refused ones in their order. `tape` has the replies. It is emptied if
    /// the connection is no longer the current one.
    pub fn answered(
        &mut self,
        generation: u64,
        completed: &mut CompletedRequests,
        tape: &mut Tape,
    ) -> ReplyOutcome {
        let Some(connection) =
            self.connection().filter(|connection| connection.generation == generation)
        else {
            tape.clear(0);
            return ReplyOutcome::InSync;
        };
        let now = connection.last_received();
        self.detect_demotion(completed);
        let is_direct = self.delivers_directly(completed.count);
        let mut replies =
            if is_direct { Vec::new() } else { tape.split_at(&completed.starts) }.into_iter();
        let mut released = self.reply_search.is_some() || !is_direct;
        let (mut refused, mut last_select) = (Vec::new(), 0);
        let mut notes = completed.notes.drain(..).peekable();
        let mut probes = completed.probes.drain(..).peekable();
        for index in 0..completed.count {
            let (Some(mut request), Some(active)) = (self.queue.pop_answered(), &mut self.active)
            else {
                break;
            };
            let reply = replies.next();
            let note = notes.next_if(|(noted, _)| *noted == index).map(|(_, note)| note);
            let probe_reply = probes.next_if(|(noted, ..)| *noted == index);
            if let Some(probe) = request.probe
                && probe_reply.as_ref().is_some_and(|(_, replication, _)| replication.is_denied)
            {
                active.connection.deny(probe);
            }
            self.counters.answered += u64::from(!request.flags.has(Flags::INTERNAL));
            if request.flags.has(Flags::SELECT) {
                last_select = request.sequence;
            }
            let sequence = request.sequence;
            if let Some(Note::Refused(kind, text)) = note {
                if matches!(kind, Refusal::NoReplicas | Refusal::ReadOnly) {
                    active.writes_refused.get_or_insert_with(|| WritesRefused::new(&text));
                }
                request.flags.clear(Flags::WRITE_PROBE);
                request.refusal = Some(text);
                refused.push(request);
                continue;
            }
            released |= self.apply_to_connection(&mut request, note.as_ref(), tape);
            if !request.flags.has(Flags::ABANDONED | Flags::INTERNAL) {
                if let Some(reply) = reply {
                    self.withhold(request, reply, matches!(note, Some(Note::Failed)));
                } else if self.follows_master && request.changes_data() {
                    self.tracker.acknowledge(self.tracker.position(), now);
                }
            }
            if let Some((_, replication, is_apart)) = probe_reply {
                self.on_probe(sequence, &replication, is_apart);
            }
        }
        if !refused.is_empty() {
            self.resend_refused(refused, last_select, tape);
        }
        if !is_direct {
            self.release(now, tape);
        }
        self.reply_outcome(released)
    }

    /// Applies the effect of an executed request on the connection. Returns true if held requests may now be sent.
    fn apply_to_connection(
        &mut self,
        request: &mut Request,
        note: Option<&Note>,
        tape: &mut Tape,
    ) -> bool {
        let Some(active) = &mut self.active else { return false };
        let is_write_probe = request.flags.has(Flags::WRITE_PROBE);
        if is_write_probe {
            request.flags.clear(Flags::WRITE_PROBE);
            active.writes_refused = None;
        }
        match note {
            Some(Note::Selected) => {
                self.database = request.database().unwrap_or(self.database);
                std::mem::take(&mut active.needs_select)
            }
            Some(Note::Wait(reply)) => {
                self.on_wait_reply(reply, tape);
                true
            }
            _ => is_write_probe,
        }
    }

    /// True in normal operation, when the next `count` replies go to JavaScript as they are.
    fn delivers_directly(&self, count: usize) -> bool {
        let is_replay = |request: &Request| request.flags.has(Flags::REPLAY);
        !self.withholds_replies()
            && self.queue.withheld().is_empty()
            && self.failover != FailoverStatus::Provisional
            && self.replica_wait.is_none()
            && !self.queue.sent().iter().take(count).any(is_replay)
    }

    fn reply_outcome(&mut self, released: bool) -> ReplyOutcome {
        self.reply_search.take_if(|reply_search| reply_search.is_over(&self.queue));
        if self.queue.take_premature_reply() {
            ReplyOutcome::Premature
        } else if released {
            ReplyOutcome::Released
        } else {
            ReplyOutcome::InSync
        }
    }
}

/// Whether `gate` lets a request of the application be sent.
fn admits(gate: Gate, replay: &ReplayLog, request: &Request) -> bool {
    match gate {
        Gate::Open => true,
        Gate::Provisional => replay.admits(request),
        Gate::Reads | Gate::Replaced => !request.flags.has(Flags::WRITE),
        Gate::Closed | Gate::CheckingAddress => false,
    }
}
