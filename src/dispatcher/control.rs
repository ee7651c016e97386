//! The methods by which the session inspects the dispatcher, stops a connection, and rejects waiting requests.

use super::{Dispatcher, FailoverStatus, Failure, Flags, Gate, Queue, Request, Retired};
use crate::connection::Connection;
use crate::outbox::failure;
use crate::resp::Tape;
use crate::time::Millis;
use std::sync::Arc;

/// The [`failure`] codes with which waiting requests are rejected.
#[derive(Debug, Clone, Copy)]
pub struct FailureCodes {
    /// For a request that was never sent.
    pub unsent: u32,
    /// For a request that was sent on an earlier connection.
    pub sent: u32,
}

/// Whether the session may sleep instead of checking deadlines at each tick.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Idle {
    /// A command may reach its deadline at any time.
    No,
    /// Only blocking commands are in flight. The value is the earliest deadline.
    Blocked(Millis),
    /// The queue is empty.
    Full,
}

impl Dispatcher {
    /// Stops sending on this connection because the application reconnects. Replies are still delivered.
    pub fn retire(&mut self) {
        self.retired.get_or_insert(Retired::Reconnecting);
    }

    /// Stops sending on this connection because another node replaces its node.
    pub fn retire_replaced(&mut self) {
        self.retired = Some(Retired::Replaced);
    }

    /// Records that the server has executed none of the commands in flight.
    pub fn nothing_ran(&mut self) {
        if self.is_retired() {
            self.retired = Some(Retired::NothingRan);
        }
    }

    /// True while another connection is about to replace this one.
    pub fn is_retired(&self) -> bool {
        self.retired.is_some()
    }

    pub fn connection(&self) -> Option<&Arc<Connection>> {
        self.active.as_ref().map(|active| &active.connection)
    }

    /// Whether the connection with this generation is the current one.
    pub fn uses(&self, generation: u64) -> bool {
        self.connection().is_some_and(|connection| connection.generation == generation)
    }

    /// The database that new connections select.
    pub fn database(&self) -> u32 {
        self.database
    }

    pub fn queue(&self) -> &Queue {
        &self.queue
    }

    /// True if a non-idempotent command is in flight.
    pub fn has_non_idempotent(&self) -> bool {
        let settled = Flags::IDEMPOTENT | Flags::EXPIRED;
        self.queue.sent().iter().any(|request| !request.flags.intersects(settled))
    }

    /// True if the application waits for a reply that is not queued behind a blocking command.
    pub fn awaits_replies(&self) -> bool {
        let flags = self.queue.sent().iter().map(|request| request.flags);
        flags
            .take_while(|flags| !flags.contains(Flags::BLOCKING))
            .any(|flags| !flags.has_no_caller())
    }

    /// True while the next transaction is under a `WATCH`.
    pub fn is_watching(&self) -> bool {
        self.watched.is_active()
    }

    /// True during a failover, when writes may have to be sent to another master.
    pub fn is_failing_over(&self) -> bool {
        self.failover != FailoverStatus::None
    }

    /// When the oldest request in flight was submitted. Returns `None` if there is none, or if it is a blocking
    /// command.
    pub fn in_flight_since(&self) -> Option<u64> {
        let oldest = self.queue.sent().front()?;
        (!oldest.flags.contains(Flags::BLOCKING)).then_some(oldest.submitted)
    }

    pub fn idle(&self) -> Idle {
        if self.queue.is_empty() {
            Idle::Full
        } else if self.queue.waiting().is_empty()
            && self.in_flight_since().is_none()
            && self.connection().is_some_and(|connection| connection.is_acknowledged())
        {
            Idle::Blocked(self.deadlines.next)
        } else {
            Idle::No
        }
    }

    /// Stops holding writes for a master that may only be busy or lack replicas, because the client or the process ends.
    pub fn release_before_end(&mut self) {
        self.first_replicas.end_hold();
        if self.gate < Gate::Replaced {
            self.gate = Gate::Open;
        }
    }

    /// Applies JavaScript's decision about a transaction. See [`WatchedKeys::decide`](super::WatchedKeys::decide).
    pub fn decide(&mut self, id: u32, is_unchanged: bool, tape: &mut Tape) -> bool {
        self.watched.decide(&mut self.queue, id, is_unchanged, tape)
    }

    /// Ends the undecided transactions as conflicts, because the process exits and JavaScript decides no more.
    pub fn drop_undecided(&mut self, tape: &mut Tape) {
        self.queue.conflict_waiting(Flags::UNDECIDED, tape);
    }

    /// Rejects all requests that are not in flight, because the client cannot connect.
    pub fn fail_waiting(&mut self, codes: FailureCodes, message: &str, tape: &mut Tape) {
        let failure_of = |request: &Request| {
            let was_sent = request.attempts > 0 || request.history.is_some();
            Some(Failure::ErrorWithReply(
                if was_sent { codes.sent } else { codes.unsent },
                message.into(),
            ))
        };
        self.queue.fail_withheld(tape, failure_of);
        self.queue.fail_waiting(tape, |request| failure_of(request));
    }

    /// Rejects the remaining requests and all later ones.
    pub fn close(&mut self, tape: &mut Tape) {
        if !std::mem::replace(&mut self.closed, true) {
            self.tracker.close();
        }
        self.active = None;
        let message = "Connection is closed.";
        for request in self.queue.take_sent().0 {
            self.queue.fail(
                request,
                &Failure::Error(failure::CLOSED_IN_FLIGHT, message.into()),
                tape,
            );
        }
        let codes = FailureCodes { unsent: failure::CLOSED, sent: failure::CLOSED_IN_FLIGHT };
        self.fail_waiting(codes, message, tape);
    }
}
