//! Rejects requests at their deadline.
//!
//! A request's own deadline applies while the server rejects the command temporarily. Unless the application has set
//! that deadline, a command waits longer for a connection, and longer still for a connected server, which may be paused
//! or busy. The time starts again when the connection is lost or restored.

use super::resend::push_refusal;
use super::{Dispatcher, Flags, Gate, HeldWrites, Request};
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
        self.reject_writes_before_reads(now, tape);
        let has_expired = now >= self.deadlines.next && self.reject_overdue(now, tape);
        // Writes may have left the queue.
        self.held_writes = HeldWrites::default();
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
        self.active.is_some() && (self.gate < Gate::Replaced || self.gate == Gate::Refusing)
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
        let more = match self.refusal_of(request) {
            _ if !self.is_connected() => self.limits.extra_connection_wait,
            Some(_) => 0,
            None => return last,
        };
        let later = self.deadlines.changed_at.saturating_sub(request.submitted);
        last.min(request.deadline.saturating_add(later + more))
    }

    /// The error with which the server has refused this request, or refuses all writes.
    fn refusal_of<'a>(&'a self, request: &'a Request) -> Option<&'a str> {
        let of_all = || {
            let writes_refused = self.active.as_ref()?.writes_refused.as_ref()?;
            request.flags.contains(Flags::WRITE).then_some(&*writes_refused.refusal)
        };
        request.refusal.as_deref().or_else(of_all)
    }

    /// Rejects requests. `overdue` has one entry for each request in the queue.
    fn reject(&mut self, overdue: &[bool], now: u64, tape: &mut Tape) {
        for (request, _) in self.queue.iter().zip(overdue).filter(|(_, overdue)| **overdue) {
            if request.flags.contains(Flags::REPLAY) {
                self.tracker.count_lost(1);
            } else {
                self.counters.expired += 1;
            }
        }
        let (withheld, unanswered) = overdue.split_at(self.queue.withheld().len());
        let mut withheld = withheld.iter();
        for request in self.queue.remove_withheld(|_| withheld.next() == Some(&true)) {
            if let Some((code, message)) = deadline_failure(&request, true, now, &self.cause) {
                request.fail(code, &message, tape);
            }
        }
        let (sent, waiting) = unanswered.split_at(self.queue.sent().len());
        for (request, _) in self.queue.sent_mut().zip(sent).filter(|(_, overdue)| **overdue) {
            // An earlier refusal does not apply, because this attempt may have been executed.
            fail_at_deadline(request, true, now, &self.cause, tape);
            request.flags.insert(Flags::EXPIRED);
            request.flags.remove(Flags::REPLAY);
        }
        for (request, _) in
            self.queue.waiting().iter().zip(waiting).filter(|(_, overdue)| **overdue)
        {
            match self.refusal_of(request) {
                Some(refusal) if request.attempts == 0 && !request.flags.has_no_caller() => {
                    push_refusal(request, refusal, tape);
                }
                _ => fail_at_deadline(request, request.attempts > 0, now, &self.cause, tape),
            }
        }
        let mut waiting = waiting.iter();
        self.queue.retain_waiting(|_| waiting.next() != Some(&true));
    }
}

fn fail_at_deadline(request: &Request, sent: bool, now: u64, cause: &str, tape: &mut Tape) {
    if let Some((code, message)) = deadline_failure(request, sent, now, cause) {
        tape.push_failure(request.id, code, &message);
    }
}

/// Returns the failure code and the message for the caller of an expired request, if it has one.
fn deadline_failure(request: &Request, sent: bool, now: u64, cause: &str) -> Option<(u32, String)> {
    if request.flags.has_no_caller() {
        return None;
    }
    let waited = now.saturating_sub(request.submitted);
    let cause_text = if cause.is_empty() { "the server did not reply" } else { cause };
    let (code, what) =
        if sent { (failure::DEADLINE_SENT, "reply") } else { (failure::DEADLINE, "connection") };
    Some((code, format!("no {what} within {waited} ms ({cause_text})")))
}
