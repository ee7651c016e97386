//! The requests of one client: decides which may be sent, and which are retried after a refusal or a lost
//! connection.
//!
//! This file has a request's way while all is well: submitted, sent, answered. [`resend`] is for those that
//! were refused or whose connection was lost, and [`control`] for what the session wants.

mod control;
mod deadline;
mod gate;
mod journal;
mod lineage;
mod queue;
mod refusal;
mod replay;
mod request;
mod resend;
mod suspects;
mod watched_keys;

pub use control::Rest;
pub use gate::Gate;
pub use journal::{Journal, Outlook};
pub use queue::{Flushed, Queue};
pub use refusal::{Refusal, is_exec_abort, refusal};
pub use replay::{EMPTY_DIGEST, digest};
pub use request::{Answers, Batch, Expected, Flags, Note, Request};
pub use suspects::ask_reply_limit;

use crate::config::QueueLimits;
use crate::connection::{Link, Probe};
use crate::outbox::{MadeAgain, failure};
use crate::resp::Tape;
use control::Shortage;
use deadline::Deadlines;
use resend::{push_conflict, push_refusal};
use std::collections::VecDeque;
use std::sync::Arc;
use suspects::Suspicion;
use watched_keys::WatchedKeys;

/// Counters that only grow.
#[derive(Debug, Clone, Copy, Default)]
pub struct Counters {
    /// Requests submitted.
    pub submitted: u64,
    /// Their bytes.
    pub submitted_bytes: u64,
    /// Requests that the server answered.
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
    pub again: MadeAgain,
}

/// The connection in use, and what keeps requests from it.
#[derive(Debug)]
struct Used {
    link: Arc<Link>,
    /// Its socket takes no more at the moment.
    is_full: bool,
    /// It uses another database than the application; nothing may be sent until that has changed.
    is_elsewhere: bool,
    /// Its node refuses writes.
    shortage: Option<Shortage>,
}

/// What is known about the commands in flight on a connection that is being replaced.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Retired {
    /// Nothing yet.
    Unsure,
    /// The server has executed none of the unanswered ones, and never will.
    NothingRan,
}

/// Whether a connection can be used after a reply.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Answered {
    /// It can, or it is no longer the current one.
    InStep,
    /// The same, and requests that waited for this reply may be sent.
    Released,
    /// The server has answered a command that was only sent in part. It would take the next bytes for the
    /// rest of that command, or ignore them.
    TooEarly,
}

/// See the module documentation.
#[derive(Debug)]
pub struct Pipeline {
    queue: Queue,
    used: Option<Used>,
    /// Another connection is about to replace the one in use: nothing more is sent.
    retired: Option<Retired>,
    /// What the session allows.
    pub gate: Gate,
    /// The process has stood still, and the session does not know it yet.
    pub stood_still: bool,
    limits: QueueLimits,
    watched: WatchedKeys,
    /// The server closed a connection, perhaps over one of the commands in flight.
    suspicion: Option<Suspicion>,
    /// Of a client that follows promotions.
    pub journal: Option<Box<Journal>>,
    /// The configured database, or the one that the last `SELECT` chose.
    database: u32,
    sequence: u64,
    deadlines: Deadlines,
    closed: bool,
    /// Why there is no connection, for the errors of commands that ran out of time.
    pub cause: String,
    /// Totals since the client was made.
    pub counters: Counters,
}

impl Pipeline {
    /// An empty pipeline without a connection.
    pub fn new(limits: QueueLimits, database: u32) -> Self {
        Self {
            queue: Queue::default(),
            used: None,
            retired: None,
            gate: Gate::Open,
            stood_still: false,
            limits,
            watched: WatchedKeys::default(),
            suspicion: None,
            journal: None,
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
        if let (Some(journal), Some(used)) = (&mut self.journal, &self.used) {
            journal.add_probes(&used.link, self.queue.waiting_mut(before));
        }
    }

    fn accept(&mut self, mut request: Request, tape: &mut Tape) {
        self.counters.submitted += 1;
        self.counters.submitted_bytes += request.len() as u64;
        if self.closed {
            tape.push_failure(request.id, failure::CLOSED, "Connection is closed.");
            return;
        }
        if self.is_stopped(&request)
            && let Some((code, why)) = self.overflow(&request)
        {
            self.counters.overflowed += 1;
            tape.push_failure(request.id, code, &why);
            return;
        }
        if request.flags.has(Flags::OF_WATCH) && !self.watched.admit(&mut request.flags) {
            push_conflict(&request, tape);
            return;
        }
        self.deadlines.next = self.deadlines.next.min(request.deadline);
        self.sequence += 1;
        request.sequence = self.sequence;
        if let Some(journal) = &mut self.journal {
            journal.scripts.note(&request);
            // Others write while its `WAIT` blocks, so the probe behind it does not tell where it begins.
            if Journal::concerns(&request)
                && !request.is_executed_whole()
                && let Some(probe) =
                    self.link().and_then(|link| link.allowed(&[Probe::Role, Probe::Info]))
            {
                let before = Request::probe(probe, request.submitted);
                self.queue.push(Request { sequence: request.sequence, ..before });
            }
        }
        self.queue.push(request);
    }

    /// True while such a request cannot be sent, so that new ones pile up. A full socket is none of these
    /// cases: the server takes what it is sent, only not as fast as the application calls.
    fn is_stopped(&self, request: &Request) -> bool {
        let Some(used) = &self.used else { return true };
        let refused = used.shortage.is_some() && request.flags.has(Flags::WRITE);
        let held = self.gate >= Gate::Reads || !self.gate.admits(request, self.journal.as_deref());
        held || used.is_elsewhere || refused
    }

    fn overflow(&self, request: &Request) -> Option<(u32, String)> {
        if !self.limits.offline && self.used.is_none() {
            return Some((
                failure::OFFLINE,
                format!("no connection and enableOfflineQueue is false{}", self.because()),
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
        Some((failure::QUEUE_FULL, format!("the queue is full: {what}{}", self.because())))
    }

    /// The cause in brackets, if there is one.
    fn because(&self) -> String {
        if self.cause.is_empty() { String::new() } else { format!(" ({})", self.cause) }
    }

    /// Adds a request of the core itself before all waiting ones.
    pub fn submit_internal(&mut self, request: Request) {
        self.queue.push_first(request);
    }

    /// Writes all requests that may be sent, as far as the socket accepts them.
    pub fn flush(&mut self) -> Flushed {
        let is_retired = self.retired.is_some();
        // What is not written to a connection that has ended can be sent on the next one.
        let is_open = |used: &&mut Used| !is_retired && used.link.why_ended().is_none();
        let Some(used) = self.used.as_mut().filter(is_open) else {
            return Flushed::Everything;
        };
        let is_short = used.shortage.is_some();
        if is_short {
            self.queue.pass_writes();
        }
        let (most, last) =
            self.suspicion.as_ref().map_or((usize::MAX, u64::MAX), |it| it.window(&self.queue));
        let gate = if self.stood_still { self.gate.max(Gate::Reads) } else { self.gate };
        let flushed = self.queue.send(used.link.stream(), most, |request| {
            let flags = request.flags;
            let is_refused = is_short && flags.has(Flags::WRITE) && !flags.has(Flags::TRIAL);
            let waits = used.is_elsewhere || is_refused || request.sequence > last;
            flags.has(Flags::INTERNAL) || !waits && gate.admits(request, self.journal.as_deref())
        });
        used.is_full = flushed != Flushed::Everything;
        flushed
    }

    /// As [`Pipeline::flush`], but does nothing while the socket is full: a task waits for it and continues
    /// then.
    pub fn flush_if_open(&mut self) -> Flushed {
        let is_full = self.used.as_ref().is_some_and(|used| used.is_full);
        if is_full { Flushed::Everything } else { self.flush() }
    }

    /// Copies what the reader must know about requests in flight, from index `from` on.
    pub fn expected(&self, generation: u64, from: usize, into: &mut VecDeque<Expected>) {
        if !self.uses(generation) || from >= self.queue.sent().len() {
            return;
        }
        into.extend(self.queue.sent().range(from..).map(|request| Expected {
            id: request.id,
            flags: request.flags,
            replies: request.replies,
            is_kept: self.journal.is_some() && Journal::concerns(request),
            is_probed: request.probe.is_some(),
        }));
    }

    /// Removes answered requests; refused ones wait again, in their order. `tape` has the replies, and is
    /// emptied if the connection is no longer the current one.
    pub fn answered(&mut self, generation: u64, answers: Answers, tape: &mut Tape) -> Answered {
        let Some(used) = self.used.as_mut().filter(|used| used.link.generation == generation)
        else {
            tape.clear(0);
            return Answered::InStep;
        };
        let Answers { count, notes, probes } = answers;
        let now = used.link.last_received();
        let mut released = self.suspicion.is_some();
        let (mut refused, mut last_select) = (Vec::new(), 0);
        let (mut notes, mut probes) = (notes.into_iter().peekable(), probes.into_iter().peekable());
        for (index, mut request) in self.queue.take_answered(count).enumerate() {
            let note = notes.next_if(|(noted, _)| *noted == index).map(|(_, note)| note);
            let said = probes.next_if(|(noted, ..)| *noted == index);
            if let Some(probe) = request.probe
                && said.as_ref().is_some_and(|(_, said, _)| said.is_denied)
            {
                used.link.deny(probe);
            }
            self.counters.answered += u64::from(!request.flags.has(Flags::INTERNAL));
            if request.flags.has(Flags::SELECT) {
                last_select = request.sequence;
            }
            let (sequence, is_trial) = (request.sequence, request.flags.has(Flags::TRIAL));
            request.flags.clear(Flags::TRIAL);
            if let Some(Note::Refused(kind, text)) = note {
                if matches!(kind, Refusal::NoReplicas | Refusal::ReadOnly) {
                    used.shortage.get_or_insert_with(|| Shortage::new(&text));
                }
                request.refusal = Some(text);
                refused.push(request);
                continue;
            }
            if is_trial {
                used.shortage = None;
                released = true;
            }
            match (note, &mut self.journal) {
                (Some(Note::Selected), _) => {
                    if !request.flags.has(Flags::ACKNOWLEDGED) {
                        self.database = request.database().unwrap_or(self.database);
                    }
                    released |= std::mem::take(&mut used.is_elsewhere);
                }
                (Some(Note::Executed(digest)), Some(journal)) => {
                    let again = &mut self.counters.again;
                    journal.answered(request, self.database, digest, now, again);
                }
                _ => {}
            }
            if let (Some((_, said, is_apart)), Some(journal)) = (said, &mut self.journal) {
                journal.hear(sequence, &said, is_apart);
            }
        }
        if !refused.is_empty() {
            self.resend_refused(refused, last_select, tape);
        }
        self.trim_journal(now);
        self.after_answers(released)
    }

    fn after_answers(&mut self, released: bool) -> Answered {
        self.suspicion.take_if(|suspicion| suspicion.is_over(&self.queue));
        if self.queue.take_early_answer() {
            Answered::TooEarly
        } else if released {
            Answered::Released
        } else {
            Answered::InStep
        }
    }
}
