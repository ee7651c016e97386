//! Accepts or rejects submitted requests, and sends those that the gate admits.

use super::resend::push_conflict;
use super::silence::is_held_for_silence;
use super::{ActiveConnection, Dispatcher, Flags, Flushed, Gate, ReplayLog, Request};
use crate::outbox::failure;
use crate::resp::Tape;

impl Dispatcher {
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
        if self.replica_wait.is_some() && request.changes_data() {
            request.flags.insert(Flags::AWAITS_REPLICAS);
        }
        if self.is_held(&request)
            && let Some((code, why)) = self.overflow(&request)
        {
            self.counters.overflowed += 1;
            tape.push_failure(request.id, code, &why);
            return;
        }
        if request.flags.intersects(Flags::AFFECTS_WATCH) && !self.watched.admit(&mut request.flags)
        {
            push_conflict(&request, tape);
            return;
        }
        self.deadlines.next = self.deadlines.next.min(request.deadline);
        self.sequence += 1;
        request.sequence = self.sequence;
        if request.flags.contains(Flags::BLOCKING) && !self.is_held(&request) {
            self.probe_before_blocking(request.submitted);
        }
        self.queue.push(request);
    }

    /// True while this request could not be sent, so that the limits of the offline queue apply. A full socket does not
    /// count: the server accepts commands then, only more slowly than the application submits them.
    fn is_held(&self, request: &Request) -> bool {
        let Some(active) = &self.active else { return true };
        let refused = self.holds_only_writes() && request.flags.contains(Flags::WRITE);
        let held = self.gate >= Gate::Reads || !admits(self.gate, &self.replay, request);
        held || active.needs_select || refused
    }

    /// True while writes wait and other commands go ahead: the master refuses writes, or has too few replicas.
    pub(super) fn holds_only_writes(&self) -> bool {
        let holds = |active: &ActiveConnection| {
            active.writes_refused.is_some() || self.group_commit.holds_writes()
        };
        self.active.as_ref().is_some_and(holds)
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
        let (option, limit) = if waiting >= self.limits.commands {
            ("queueMaxCommands", self.limits.commands)
        } else if bytes > self.limits.bytes {
            ("queueMaxBytes", self.limits.bytes)
        } else {
            return None;
        };
        let message =
            format!("the offline queue is full (`{option}` is {limit}){}", self.cause_text());
        Some((failure::QUEUE_FULL, message))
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
        let sendable =
            if self.holds_only_writes() { self.move_independent_first() } else { usize::MAX };
        // A request that is not written to a closed connection can safely be sent on the next one.
        let is_open =
            |active: &&mut ActiveConnection| !is_retired && active.connection.why_ended().is_none();
        let Some(active) = self.active.as_mut().filter(is_open) else {
            return Flushed::Everything;
        };
        let (max_in_flight, last) =
            self.reply_search.as_ref().map_or((usize::MAX, u64::MAX), |it| it.window(&self.queue));
        let max_in_flight = max_in_flight.min(sendable.saturating_add(self.queue.sent().len()));
        let gate = if self.was_paused { self.gate.max(Gate::Reads) } else { self.gate };
        let flushed = self.queue.send(active.connection.stream(), max_in_flight, |request| {
            let is_held = active.needs_select
                || is_withholding
                || request.sequence > last.min(end_of_group)
                || is_held_for_silence(request, active.held_for_silence);
            request.flags.contains(Flags::INTERNAL)
                || (!is_held && admits(gate, &self.replay, request))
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
}

/// Whether `gate` lets a request of the application be sent.
fn admits(gate: Gate, replay: &ReplayLog, request: &Request) -> bool {
    match gate {
        Gate::Open => true,
        Gate::Provisional => replay.admits(request),
        Gate::Reads | Gate::Replaced => !request.flags.contains(Flags::WRITE),
        Gate::Refusing | Gate::Closed | Gate::CheckingAddress => false,
    }
}
