//! Accepts or rejects submitted requests, and sends those that are not held.

use super::hold::{Admission, Hold};
use super::{Dispatcher, Failure, Flags, Flushed, Request};
use crate::outbox::failure;
use crate::resp::Tape;

impl Dispatcher {
    /// Adds the requests of a batch, or rejects them on `tape`.
    pub fn submit(&mut self, batch: impl IntoIterator<Item = Request>, tape: &mut Tape) {
        let (before, was_empty, mut admission) = (self.sequence, self.queue.is_empty(), None);
        for request in batch {
            self.accept(request, &mut admission, tape);
        }
        self.add_probes(before);
        // The replicas may have arrived while the client had no reason to ask.
        if was_empty && let Some(first) = self.queue.waiting().front() {
            self.poll_replicas(first.submitted);
        }
    }

    /// `admission` is computed when the first request of the batch needs it.
    fn accept(&mut self, mut request: Request, admission: &mut Option<Admission>, tape: &mut Tape) {
        self.counters.submitted += 1;
        self.counters.submitted_bytes += request.len() as u64;
        if self.closed {
            return self.queue.fail(
                request,
                &Failure::Error(failure::CLOSED, "Connection is closed.".into()),
                tape,
            );
        }
        if self.replica_wait.is_some() && request.changes_data() {
            request.flags.insert(Flags::AWAITS_REPLICAS);
        }
        request.sequence = self.sequence + 1;
        if let Some((code, why)) = self.overflow(&mut request, admission) {
            self.counters.overflowed += 1;
            return self.queue.fail(request, &Failure::Error(code, why.into()), tape);
        }
        if request.flags.intersects(Flags::AFFECTS_WATCH) && !self.watched.admit(&mut request.flags)
        {
            return self.queue.fail(request, &Failure::Conflict, tape);
        }
        self.deadlines.next = self.deadlines.next.min(request.deadline);
        self.refusals.schedule_trial(request.submitted);
        if request.flags.contains(Flags::BLOCKING)
            && self.offline_hold(&mut request, admission).is_none()
        {
            self.probe_before_blocking(request.submitted);
        }
        self.sequence = request.sequence;
        self.queue.push(request);
    }

    /// Returns the failure code and the message if the limits of the offline queue reject this request.
    fn overflow(
        &mut self,
        request: &mut Request,
        admission: &mut Option<Admission>,
    ) -> Option<(u32, String)> {
        if !self.limits.offline && self.active.is_none() {
            let message = format!("no connection and enableOfflineQueue is false ({})", self.cause);
            return Some((failure::OFFLINE, message));
        }
        let (option, limit) = if self.queue.waiting().len() >= self.limits.commands {
            ("queueMaxCommands", self.limits.commands)
        } else if self.queue.waiting_bytes() + request.len() > self.limits.bytes {
            ("queueMaxBytes", self.limits.bytes)
        } else {
            return None;
        };
        // JavaScript closes the client when `QUIT` settles, which would reject the requests before it.
        let hold = self.offline_hold(request, admission).filter(|_| !request.is("quit"))?;
        let cause = if self.cause.is_empty() { hold.describe() } else { &self.cause };
        let message = format!("the offline queue is full (`{option}` is {limit}) ({cause})");
        Some((failure::QUEUE_FULL, message))
    }

    /// Returns why a new request would wait, if that counts as offline.
    fn offline_hold(
        &mut self,
        request: &mut Request,
        admission: &mut Option<Admission>,
    ) -> Option<Hold> {
        if self.sends_only_passing() && self.would_pass(request) {
            request.flags.insert(Flags::PASSES);
        }
        let admission = admission.get_or_insert_with(|| self.admission());
        let hold = self.why_waiting(admission, request);
        request.flags.remove(Flags::PASSES);
        hold.filter(|hold| hold.counts_as_offline())
    }

    /// Adds an internal request before all waiting ones.
    pub fn submit_internal(&mut self, request: Request) {
        self.queue.push_first(request);
    }

    /// Writes all requests that may be sent, as far as the socket accepts them.
    pub fn flush(&mut self) -> Flushed {
        let flushed = self.send_waiting();
        if self.probe_after_blocking() | self.queue_wait() { self.send_waiting() } else { flushed }
    }

    fn send_waiting(&mut self) -> Flushed {
        self.reply_search.take_if(|reply_search| reply_search.is_over(&self.queue));
        if self.sends_only_passing() {
            self.move_independent_first();
            if self.hold_of_writes() == Some(Hold::Refused) && self.refusals.is_trial_due() {
                self.queue.let_one_write_pass();
            }
        } else {
            self.held.forget();
        }
        let admission = self.admission();
        let max_in_flight =
            self.reply_search.as_ref().map_or(usize::MAX, |it| it.max_in_flight(&self.queue));
        let mut flushed = Flushed::Everything;
        if let Some(active) = self.active.as_mut().filter(|_| !admission.is_ending()) {
            let may_send = |request: &Request| admission.hold(request).is_none();
            flushed = self.queue.send(active.connection.stream(), max_in_flight, may_send);
            active.is_full = flushed != Flushed::Everything;
        }
        let is_interrupted = |first: &Request| first.flags.contains(Flags::INTERRUPTS_WATCH);
        if self.queue.waiting().front().is_some_and(is_interrupted) {
            self.watched.invalidate(self.sequence);
        }
        self.trace_hold(&admission);
        flushed
    }

    /// Prints why the first waiting request is held, when that changes.
    fn trace_hold(&mut self, admission: &Admission) {
        let (Some(trace), first) = (self.trace, self.queue.waiting().front()) else { return };
        let hold = first.and_then(|request| admission.hold(request));
        if std::mem::replace(&mut self.traced_hold, hold) != hold {
            let text = hold.map_or("no request is held", Hold::describe);
            trace.print(format_args!("hold {hold:?}: {text}"));
        }
    }

    /// Like [`Dispatcher::flush`], but does nothing while the socket is full. A task continues when it is writable
    /// again.
    pub fn flush_if_open(&mut self) -> Flushed {
        let is_full = self.active.as_ref().is_some_and(|active| active.is_full);
        if is_full { Flushed::Everything } else { self.flush() }
    }
}
