//! Rejects requests at their deadline.
//!
//! A request's own deadline applies while the server rejects the command temporarily. Unless the application has set
//! that deadline, a command waits longer for a connection, and longer still for a connected server, which may be paused
//! or busy. The time starts again when the connection is lost or restored.

use super::hold::Admission;
use super::node_status::NodeStatus;
use super::refused::Refusals;
use super::{Failure, Flags, Hold, Queue, Request};
use crate::config::QueueLimits;
use crate::outbox::failure;
use crate::resp::Tape;
use crate::time::Millis;

/// What decides when a request expires, and with which error.
#[derive(Debug, Clone, Copy)]
pub struct Conditions<'a> {
    pub limits: &'a QueueLimits,
    pub admission: &'a Admission,
    pub node: &'a NodeStatus,
    pub refusals: Option<&'a Refusals>,
}

/// What a check of the deadlines has rejected.
#[derive(Debug, Clone, Copy, Default)]
pub struct Expired {
    pub has_any: bool,
    /// A `WATCH` was not sent.
    pub has_watch: bool,
}

#[derive(Debug)]
pub struct Deadlines {
    /// No request expires before this time.
    next: Millis,
    /// Whether commands waited for a connected server at the last check, and when that last changed.
    is_connected: bool,
    changed_at: Millis,
    /// The total of the application's requests that have expired.
    expired: u64,
}

impl Default for Deadlines {
    fn default() -> Self {
        Self { next: Millis::MAX, is_connected: false, changed_at: 0, expired: 0 }
    }
}

impl Deadlines {
    /// Notes the deadline of a request that enters the queue.
    pub fn add(&mut self, request: &Request) {
        self.next = self.next.min(request.deadline);
    }

    pub fn next(&self) -> Millis {
        self.next
    }

    pub fn expired(&self) -> u64 {
        self.expired
    }

    /// Records whether commands wait for a connected server, and not for a connection or for another master.
    pub fn note_connected(&mut self, is_connected: bool, now: Millis) {
        if std::mem::replace(&mut self.is_connected, is_connected) != is_connected {
            self.changed_at = now;
        }
    }

    /// Rejects everything that is past its deadline.
    pub fn expire(
        &mut self,
        queue: &mut Queue,
        conditions: Conditions<'_>,
        now: Millis,
        tape: &mut Tape,
    ) -> Expired {
        let is_overdue = |request: &Request| self.expires_at(request, conditions) <= now;
        let (mut expired, mut count) = (Expired::default(), 0);
        for request in queue.iter().filter(|request| is_overdue(request)) {
            expired.has_any = true;
            count += u64::from(!request.flags.contains(Flags::REPLAY));
        }
        if expired.has_any {
            let message_of = |request: &Request| {
                is_overdue(request).then(|| conditions.no_reply(request, now).into())
            };
            queue.fail_withheld(tape, |request| {
                Some(Failure::ErrorWithReply(failure::DEADLINE_SENT, message_of(request)?))
            });
            // An earlier refusal does not apply, because this attempt may have been executed.
            queue.fail_sent(tape, |request| {
                Some(Failure::Error(failure::DEADLINE_SENT, message_of(request)?))
            });
            let first = queue.waiting().front().and_then(|first| conditions.admission.hold(first));
            queue.fail_waiting(tape, |request| {
                is_overdue(request).then(|| {
                    expired.has_watch |= request.flags.contains(Flags::WATCH);
                    conditions.failure_of_unsent(request, first, now)
                })
            });
        }
        self.expired += count;
        let open = queue.iter().filter(|request| !request.flags.contains(Flags::EXPIRED));
        self.next = open.map(|request| request.deadline).min().unwrap_or(Millis::MAX);
        expired
    }

    /// When a request expires if the state of the connection stays as it is.
    fn expires_at(&self, request: &Request, conditions: Conditions<'_>) -> Millis {
        if request.flags.contains(Flags::EXPIRED) {
            return u64::MAX;
        }
        if request.flags.intersects(Flags::USER_TIMEOUT | Flags::INTERNAL) {
            return request.deadline;
        }
        let last = request.deadline.saturating_add(conditions.limits.extra_reply_wait);
        let more = match conditions.refusal_of(request) {
            _ if !self.is_connected => conditions.limits.extra_connection_wait,
            Some(_) => 0,
            None => return last,
        };
        let later = self.changed_at.saturating_sub(request.submitted);
        last.min(request.deadline.saturating_add(later + more))
    }
}

impl<'a> Conditions<'a> {
    /// The error with which the server has refused this request, or would refuse it.
    fn refusal_of(self, request: &'a Request) -> Option<&'a str> {
        let of_writes = self.refusals.filter(|_| request.changes_data()).and_then(Refusals::error);
        request.refusal.as_deref().or(of_writes)
    }

    /// What a request gets that was not sent. `first` is the hold of the first waiting request.
    fn failure_of_unsent(
        self,
        request: &'a Request,
        first: Option<Hold>,
        now: Millis,
    ) -> Failure<'static> {
        let refusal = self.refusal_of(request).map(str::to_owned);
        if request.attempts > 0 {
            let message = refusal.unwrap_or_else(|| self.no_reply(request, now));
            return Failure::Error(failure::DEADLINE_SENT, message.into());
        }
        if let Some(refusal) = refusal {
            return Failure::Refusal(refusal.into());
        }
        let waited = now.saturating_sub(request.submitted);
        let hold = self.admission.why_waiting(request, first);
        let reason = hold.map_or("the server has not read the earlier commands", Hold::describe);
        let message = if hold.is_some_and(Hold::awaits_connection) {
            format!("no connection within {waited} ms ({})", self.node.cause_or(reason))
        } else {
            format!("still waiting after {waited} ms ({reason})")
        };
        Failure::Error(failure::DEADLINE, message.into())
    }

    /// The message for an expired request that was sent.
    fn no_reply(self, request: &Request, now: Millis) -> String {
        let waited = now.saturating_sub(request.submitted);
        format!("no reply within {waited} ms ({})", self.node.cause_or("the server did not reply"))
    }
}
