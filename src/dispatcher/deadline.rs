//! Rejects requests at their deadline.
//!
//! A request's own deadline applies while the server rejects the command temporarily. Unless the application has set
//! that deadline, a command waits longer for a connection, and longer still for a connected server, which may be paused
//! or busy. The time starts again when the connection is lost or restored.

use super::{Dispatcher, Failure, Flags, Hold, Request};
use crate::outbox::failure;
use crate::resp::Tape;

#[derive(Debug)]
pub struct Deadlines {
    /// No request expires before this time.
    pub next: u64,
    /// Whether the client was connected at the last check, and when that last changed.
    was_connected: bool,
    changed_at: u64,
}

impl Default for Deadlines {
    fn default() -> Self {
        Self { next: u64::MAX, was_connected: false, changed_at: 0 }
    }
}

impl Dispatcher {
    /// Rejects everything that is past its deadline. Returns true if the flags of a request in flight may have changed.
    pub fn expire(&mut self, now: u64, tape: &mut Tape) -> bool {
        if self.is_connected() != self.deadlines.was_connected {
            self.deadlines.was_connected = !self.deadlines.was_connected;
            self.deadlines.changed_at = now;
        }
        self.expire_refused(now, tape);
        let has_expired = now >= self.deadlines.next && self.reject_overdue(now, tape);
        self.release(now, tape);
        has_expired
    }

    fn reject_overdue(&mut self, now: u64, tape: &mut Tape) -> bool {
        let overdue: Vec<bool> =
            self.queue.iter().map(|request| self.expires_at(request) <= now).collect();
        let has_expired = overdue.contains(&true);
        if has_expired {
            self.reject(&overdue, now, tape);
        }
        let open = self.queue.iter().filter(|request| !request.flags.contains(Flags::EXPIRED));
        self.deadlines.next = open.map(|request| request.deadline).min().unwrap_or(u64::MAX);
        has_expired
    }

    /// True while commands wait for a connected server, and not for a connection or for another master.
    fn is_connected(&self) -> bool {
        self.active.is_some() && !self.gate.hold().is_some_and(Hold::awaits_connection)
    }

    /// When a request expires if the state of the connection stays as it is.
    fn expires_at(&self, request: &Request) -> u64 {
        if request.flags.contains(Flags::EXPIRED) {
            return u64::MAX;
        }
        if request.flags.intersects(Flags::USER_TIMEOUT | Flags::INTERNAL) {
            return request.deadline;
        }
        let last = request.deadline.saturating_add(self.limits.extra_reply_wait);
        let more = match self.refusals.error_of(request) {
            _ if !self.is_connected() => self.limits.extra_connection_wait,
            Some(_) => 0,
            None => return last,
        };
        let later = self.deadlines.changed_at.saturating_sub(request.submitted);
        last.min(request.deadline.saturating_add(later + more))
    }

    /// Rejects requests. `overdue` has one entry for each request in the queue.
    fn reject(&mut self, overdue: &[bool], now: u64, tape: &mut Tape) {
        let expired = self
            .queue
            .iter()
            .zip(overdue)
            .filter(|(request, overdue)| **overdue && !request.flags.contains(Flags::REPLAY));
        self.counters.expired += expired.count() as u64;
        let admission = self.admission();
        let waiting = self
            .queue
            .waiting()
            .iter()
            .zip(&overdue[self.queue.len() - self.queue.waiting().len()..]);
        let has_watch = waiting
            .clone()
            .any(|(request, overdue)| *overdue && request.flags.contains(Flags::WATCH));
        let unsent: Vec<_> = waiting
            .map(|(request, overdue)| {
                overdue.then(|| {
                    self.failure_of_unsent(request, self.why_waiting(&admission, request), now)
                })
            })
            .collect();
        let (mut overdue, cause) = (overdue.iter(), &self.cause);
        let mut message_of = |request: &Request| {
            (overdue.next() == Some(&true)).then(|| no_reply(request, now, cause).into())
        };
        self.queue.fail_withheld(tape, |request| {
            Some(Failure::ErrorWithReply(failure::DEADLINE_SENT, message_of(request)?))
        });
        // An earlier refusal does not apply, because this attempt may have been executed.
        self.queue.fail_sent(tape, |request| {
            Some(Failure::Error(failure::DEADLINE_SENT, message_of(request)?))
        });
        let mut unsent = unsent.into_iter();
        self.queue.fail_waiting(tape, |_| unsent.next().flatten());
        if has_watch {
            self.invalidate_watches(tape);
        }
    }

    /// What a request gets that waits because of `hold`.
    fn failure_of_unsent(
        &self,
        request: &Request,
        hold: Option<Hold>,
        now: u64,
    ) -> Failure<'static> {
        let refusal = self.refusals.error_of(request).map(str::to_owned);
        if request.attempts > 0 {
            let message = refusal.unwrap_or_else(|| no_reply(request, now, &self.cause));
            return Failure::Error(failure::DEADLINE_SENT, message.into());
        }
        if let Some(refusal) = refusal {
            return Failure::Refusal(refusal.into());
        }
        let waited = now.saturating_sub(request.submitted);
        let reason = hold.map_or("the server has not read the earlier commands", Hold::describe);
        let message = if hold.is_some_and(Hold::awaits_connection) {
            let cause = if self.cause.is_empty() { reason } else { &self.cause };
            format!("no connection within {waited} ms ({cause})")
        } else {
            format!("still waiting after {waited} ms ({reason})")
        };
        Failure::Error(failure::DEADLINE, message.into())
    }
}

/// The message for an expired request that was sent.
fn no_reply(request: &Request, now: u64, cause: &str) -> String {
    let waited = now.saturating_sub(request.submitted);
    let cause = if cause.is_empty() { "the server did not reply" } else { cause };
    format!("no reply within {waited} ms ({cause})")
}
