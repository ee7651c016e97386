//! The requests of a client in the order of submission: first those whose reply is withheld, then those in
//! flight, then those that wait to be sent.

mod passing;
mod totals;

use super::gather::{MAX_WRITE_SLICES, gather};
use super::{Failure, Flags, Request};
use crate::connection::Stream;
use crate::resp::Tape;
use std::collections::vec_deque::IterMut;
use std::collections::{BTreeSet, VecDeque};
use std::io::{ErrorKind, IoSlice};
use totals::Totals;

/// Whether everything that may be sent was sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Flushed {
    /// Nothing is left that may be sent now.
    Everything,
    /// The socket's send buffer is full.
    Blocked,
    /// The write has failed. The reading side reports the error.
    Broken,
}

#[derive(Debug, Default)]
pub struct Queue {
    withheld: VecDeque<Request>,
    sent: VecDeque<Request>,
    /// The bytes of the last sent request and of its probe that the socket has not accepted yet.
    unsent_tail: usize,
    /// How many requests were sent after the last one with [`Flags::AWAITS_REPLICAS`].
    sent_since_write: usize,
    /// The writes among these are always in the order of submission.
    waiting: VecDeque<Request>,
    totals: Totals,
    /// The sequence of the last submitted request.
    sequence: u64,
    revision: u64,
}

impl Queue {
    /// Fails and removes the requests whose reply is withheld, if `failure_of` returns a failure.
    pub fn fail_withheld<'a>(
        &mut self,
        tape: &mut Tape,
        mut failure_of: impl FnMut(&Request) -> Option<Failure<'a>>,
    ) {
        self.withheld.retain_mut(|request| {
            failure_of(request).map(|failure| failure.settle(request, tape)).is_none()
        });
    }

    /// The same for requests in flight. They stay until their replies arrive.
    pub fn fail_sent<'a>(
        &mut self,
        tape: &mut Tape,
        mut failure_of: impl FnMut(&Request) -> Option<Failure<'a>>,
    ) {
        for request in &mut self.sent {
            if let Some(failure) = failure_of(request) {
                failure.settle(request, tape);
            }
        }
    }

    /// The same for waiting requests. A `SELECT` stays in its place without a caller, because later requests would run in
    /// another database.
    pub fn fail_waiting<'a>(
        &mut self,
        tape: &mut Tape,
        mut failure_of: impl FnMut(&Request) -> Option<Failure<'a>>,
    ) {
        let before = self.waiting.len();
        let mut has_expired_select = false;
        self.waiting.retain_mut(|request| {
            let Some(failure) = failure_of(request) else { return true };
            failure.settle(request, tape);
            let stays = request.flags.is_expired_select() && failure.ends_only_the_wait();
            has_expired_select |= stays;
            if !stays {
                self.totals.remove(request);
            }
            stays
        });
        if has_expired_select {
            self.drop_repeated_selects();
        }
        self.revision += u64::from(self.waiting.len() != before);
    }

    /// Changes the first waiting request that `matches`. Returns false if there is none.
    pub fn change_waiting(
        &mut self,
        matches: impl Fn(&Request) -> bool,
        change: impl FnOnce(&mut Request),
    ) -> bool {
        let Some(request) = self.waiting.iter_mut().find(|it| matches(it)) else { return false };
        self.totals.remove(request);
        change(request);
        self.totals.add(request);
        self.revise();
        true
    }

    /// Keeps expired `SELECT` requests from filling the queue. Of consecutive ones, the last for each database stays.
    /// The very last one is not enough, because the server may lack its database.
    fn drop_repeated_selects(&mut self) {
        let mut later = BTreeSet::new();
        for request in std::mem::take(&mut self.waiting).into_iter().rev() {
            if !request.flags.is_expired_select() {
                later.clear();
            } else if !later.insert(request.database()) {
                self.totals.remove(&request);
                continue;
            }
            self.waiting.push_front(request);
        }
    }

    /// Ends the waiting transactions with this flag as conflicts.
    pub fn conflict_waiting(&mut self, flag: Flags, tape: &mut Tape) {
        self.fail_waiting(tape, |request| {
            request.flags.contains(flag).then_some(Failure::Conflict)
        });
    }

    /// Adds a request of the application, and gives it the next sequence.
    pub fn submit(&mut self, mut request: Request) {
        self.sequence += 1;
        request.sequence = self.sequence;
        self.push(request);
    }

    /// Adds a request before those of the application, unless one of them changes the state of the connection. Like an
    /// internal request, it then has the sequence 0.
    pub fn submit_ahead(&mut self, request: Request) {
        let index = self.waiting.iter().take_while(|it| it.sequence == 0).count();
        if self.waiting.range(index..).any(|it| it.flags.intersects(Flags::CHANGES_STATE)) {
            return self.submit(request);
        }
        let request = Request { sequence: 0, ..request };
        self.totals.add(&request);
        self.waiting.insert(index, request);
        self.revise();
    }

    pub fn sequence(&self) -> u64 {
        self.sequence
    }

    pub fn push(&mut self, request: Request) {
        self.totals.add(&request);
        self.waiting.push_back(request);
    }

    /// Adds a request before all waiting ones.
    pub fn push_first(&mut self, request: Request) {
        self.totals.add(&request);
        self.waiting.push_front(request);
    }

    /// Writes waiting requests until `may_send` rejects one, the socket is full, or `max_in_flight` is reached.
    pub fn send(
        &mut self,
        stream: &Stream,
        max_in_flight: usize,
        may_send: impl Fn(&Request) -> bool,
    ) -> Flushed {
        loop {
            let written = {
                let mut slices = [IoSlice::new(&[]); MAX_WRITE_SLICES];
                let count = gather(self.unsent(max_in_flight, &may_send), &mut slices);
                if count == 0 {
                    return if stream.has_unsent() {
                        Flushed::Blocked
                    } else {
                        Flushed::Everything
                    };
                }
                match stream.write(&slices[..count]) {
                    Ok(written) => written,
                    Err(error) if error.kind() == ErrorKind::Interrupted => continue,
                    // The reading side reports the error, after it has read the replies that arrived before.
                    Err(_) => return Flushed::Broken,
                }
            };

            self.advance(written);
            if written == 0 {
                return Flushed::Blocked;
            }
        }
    }

    /// The requests to write next, each with the number of its bytes that are written already.
    fn unsent(
        &self,
        max_in_flight: usize,
        may_send: impl Fn(&Request) -> bool,
    ) -> impl Iterator<Item = (&Request, usize)> {
        let tail = self.sent.back().filter(|_| self.unsent_tail > 0);
        let tail = tail.map(|it| (it, it.len() + it.probe_bytes().len() - self.unsent_tail));
        let waiting = self.waiting.iter().take(max_in_flight.saturating_sub(self.sent.len()));

        let mut is_blocked = self.blocker().is_some();
        let sendable = waiting.take_while(move |request| {
            let is_held = is_blocked && !request.flags.contains(Flags::INTERNAL);
            is_blocked |= request.flags.holds_all_later();
            !is_held && may_send(request)
        });
        tail.into_iter().chain(sendable.map(|request| (request, 0)))
    }

    /// The pop in flight that holds the later requests. Only internal requests are sent behind it.
    pub fn blocker(&self) -> Option<&Request> {
        let last = self.sent.iter().rfind(|it| !it.flags.contains(Flags::INTERNAL));
        last.filter(|it| it.flags.holds_all_later())
    }

    /// Lets all requests be sent behind the pops before them.
    pub fn stop_holding_later(&mut self) {
        let requests = self.sent.iter_mut().chain(&mut self.waiting);
        for pop in requests.filter(|it| it.flags.holds_all_later()) {
            pop.flags.remove(Flags::HOLDS_LATER);
        }
    }

    /// Counts `written` more bytes as sent.
    fn advance(&mut self, mut written: usize) {
        let tail = written.min(self.unsent_tail);
        self.unsent_tail -= tail;
        written -= tail;
        while written > 0 {
            let Some(request) = self.waiting.pop_front() else { break };
            let length = request.len() + request.probe_bytes().len();
            self.totals.remove(&request);
            self.unsent_tail = length.saturating_sub(written);
            written = written.saturating_sub(length);
            let is_write = request.flags.contains(Flags::AWAITS_REPLICAS);
            self.sent_since_write =
                if is_write { 0 } else { self.sent_since_write.saturating_add(1) };
            self.sent.push_back(request);
        }
    }

    /// Removes the oldest request in flight, whose reply has arrived.
    pub fn pop_completed(&mut self) -> Option<Request> {
        self.sent.pop_front()
    }

    /// Removes the `count` oldest requests in flight.
    pub fn drain_completed(&mut self, count: usize) -> impl Iterator<Item = Request> {
        self.sent.drain(..count.min(self.sent.len()))
    }

    pub fn push_withheld(&mut self, request: Request) {
        self.withheld.push_back(request);
    }

    /// Removes the oldest request whose reply is withheld, unless it `must_wait`.
    pub fn pop_withheld_unless(&mut self, must_wait: impl Fn(&Request) -> bool) -> Option<Request> {
        self.withheld.pop_front_if(|request| !must_wait(request))
    }

    /// Removes and returns the matching requests whose reply is withheld.
    pub fn remove_withheld(&mut self, matches: impl FnMut(&Request) -> bool) -> VecDeque<Request> {
        let removed;
        (removed, self.withheld) =
            std::mem::take(&mut self.withheld).into_iter().partition(matches);
        removed
    }

    /// Removes and returns, in the order of submission, all requests that a node has executed or may have. None may be
    /// in flight.
    pub fn take_executed(&mut self) -> Vec<Request> {
        let mut executed = Vec::from(std::mem::take(&mut self.withheld));
        executed.extend(self.remove_waiting(|request| request.history.is_some()));
        executed.sort_by_key(|request| request.sequence);
        executed
    }

    pub fn withheld(&self) -> &VecDeque<Request> {
        &self.withheld
    }

    pub fn withheld_mut(&mut self) -> IterMut<'_, Request> {
        self.withheld.iter_mut()
    }

    /// True if the server has replied to a request that was only sent in part.
    pub fn take_premature_reply(&mut self) -> bool {
        self.sent.is_empty() && std::mem::take(&mut self.unsent_tail) > 0
    }

    /// Removes all requests in flight. Also returns how many of them were written completely.
    pub fn take_sent(&mut self) -> (VecDeque<Request>, usize) {
        let probe = self.sent.back().map_or(0, |last| last.probe_bytes().len());
        let partial = usize::from(std::mem::take(&mut self.unsent_tail) > probe);
        let sent = std::mem::take(&mut self.sent);
        let whole = sent.len().saturating_sub(partial);
        (sent, whole)
    }

    /// Removes and returns the waiting requests that match.
    pub fn remove_waiting(&mut self, matches: impl Fn(&Request) -> bool) -> Vec<Request> {
        let mut waiting = Vec::from(std::mem::take(&mut self.waiting));
        let removed = waiting.extract_if(.., |request| matches(request));
        let removed = removed.inspect(|request| self.totals.remove(request)).collect();
        self.waiting = waiting.into();
        self.revise();
        removed
    }

    pub fn has_undecided(&self) -> bool {
        self.totals.undecided > 0
    }

    pub fn sent(&self) -> &VecDeque<Request> {
        &self.sent
    }

    pub fn waiting(&self) -> &VecDeque<Request> {
        &self.waiting
    }

    /// The waiting requests that were submitted after `sequence`.
    pub fn waiting_after(&mut self, sequence: u64) -> impl Iterator<Item = &mut Request> {
        let from = self.index_after(sequence);
        self.waiting.range_mut(from..)
    }

    /// True if a request with [`Flags::AWAITS_REPLICAS`] is in flight.
    pub fn has_sent_for_replicas(&self) -> bool {
        self.sent.len() > self.sent_since_write
    }

    /// True if a non-idempotent command is in flight.
    pub fn has_non_idempotent(&self) -> bool {
        let settled = Flags::IDEMPOTENT | Flags::EXPIRED;
        self.sent.iter().any(|request| !request.flags.intersects(settled))
    }

    /// True if the application waits for a reply that is not queued behind a blocking command, other than a `WAIT`
    /// in the middle of a pipeline.
    pub fn awaits_replies(&self) -> bool {
        let flags = self.sent.iter().map(|request| request.flags);
        flags
            .take_while(|flags| !flags.contains(Flags::BLOCKING) || flags.is_inner_wait())
            .any(|flags| !flags.has_no_caller())
    }

    /// When the oldest request in flight was submitted. Returns `None` if there is none, or if it is a blocking
    /// command.
    pub fn in_flight_since(&self) -> Option<u64> {
        let oldest = self.sent.front()?;
        (!oldest.flags.contains(Flags::BLOCKING)).then_some(oldest.submitted)
    }

    /// True while a probe without a command, such as a heartbeat, has no reply.
    pub fn has_lone_probe(&self) -> bool {
        self.non_writes().chain(&self.sent).any(|request| request.replies == 0)
    }

    /// The number of bytes that the socket has accepted after the oldest request in flight.
    pub fn bytes_after_oldest(&self) -> u64 {
        let later = self.sent.iter().skip(1).map(|it| it.len() + it.probe_bytes().len());
        later.sum::<usize>().saturating_sub(self.unsent_tail) as u64
    }

    /// The same, after the oldest request of the application, without its probe.
    pub fn bytes_after_oldest_command(&self) -> u64 {
        let mut sent = self.sent.iter().skip_while(|it| it.flags.contains(Flags::INTERNAL));
        let probe = sent.next().map_or(0, |oldest| oldest.probe_bytes().len());
        let later: usize = sent.map(|it| it.len() + it.probe_bytes().len()).sum();
        (probe + later).saturating_sub(self.unsent_tail) as u64
    }

    pub fn totals(&self) -> &Totals {
        &self.totals
    }

    pub fn iter(&self) -> impl Iterator<Item = &Request> {
        self.withheld.iter().chain(&self.sent).chain(&self.waiting)
    }

    pub fn len(&self) -> usize {
        self.withheld.len() + self.sent.len() + self.waiting.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}
