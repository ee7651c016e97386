//! Completes the requests whose replies have arrived.

use super::{
    CompletedRequests, Dispatcher, Expected, FailoverStatus, Flags, Note, ProbeReply, Request,
};
use crate::resp::Tape;
use crate::time::Millis;
use std::collections::VecDeque;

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

impl Dispatcher {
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
    pub fn complete(
        &mut self,
        generation: u64,
        completed: &mut CompletedRequests,
        tape: &mut Tape,
    ) -> ReplyOutcome {
        let Some(connection) = self.connection().filter(|it| it.generation == generation) else {
            tape.clear(0);
            return ReplyOutcome::InSync;
        };
        let now = connection.last_received();
        if let Some(last) = self.queue.sent().get(completed.count.wrapping_sub(1))
            && (last.replies == 0 || !last.flags.contains(Flags::INTERNAL))
        {
            connection.limit_round_trip(now.saturating_sub(last.submitted));
        }
        self.detect_demotion(completed);
        let was_silent = self.end_hold_for_silence();
        let is_direct = self.delivers_directly(completed);
        let is_plain = is_direct && self.complete_plain(completed, now);
        let released = !is_plain && self.complete_each(completed, is_direct, now, tape);
        self.reply_outcome(released || was_silent || self.reply_search.is_some())
    }

    /// Completes requests one by one. Returns true if held requests may now be sent.
    fn complete_each(
        &mut self,
        completed: &mut CompletedRequests,
        is_direct: bool,
        now: Millis,
        tape: &mut Tape,
    ) -> bool {
        let mut replies =
            if is_direct { Vec::new() } else { tape.split_at(&completed.starts) }.into_iter();
        let mut released = !is_direct || self.refusals.holds_writes();
        let mut notes = completed.notes.drain(..).peekable();
        let mut probes = completed.probes.drain(..).peekable();
        for index in 0..completed.count {
            let (Some(request), Some(active)) = (self.queue.pop_completed(), &mut self.active)
            else {
                break;
            };
            let mut reply = replies.next();
            let note = notes.next_if(|(noted, _)| *noted == index).map(|(_, note)| note);
            let probe_reply = probes.next_if(|probe| probe.index == index);
            let is_denied = probe_reply.as_ref().is_some_and(|reply| reply.replication.is_denied);
            if let Some(probe) = request.probe.filter(|_| is_denied) {
                active.connection.deny(probe);
            }
            self.counters.answered += u64::from(!request.flags.contains(Flags::INTERNAL));
            let sequence = request.sequence;
            if let Some(Note::Refused(kind, text)) = note {
                // The callers of earlier requests get their replies first.
                self.release(now, tape);
                self.on_refused(request, (kind, text), now, tape);
                continue;
            }
            let has_failed = matches!(note, Some(Note::Failed));
            released |= self.apply_to_connection(&request, note.as_ref(), tape);
            let Some(request) = self.on_executed(request, &mut reply, has_failed, now, tape) else {
                continue;
            };
            if !request.flags.intersects(Flags::EXPIRED | Flags::INTERNAL) {
                if let Some(reply) = reply {
                    self.withhold(request, reply, has_failed);
                } else if self.follows_master && request.changes_data() {
                    self.tracker.acknowledge(self.tracker.position(), 1, now);
                }
            }
            if let Some(ProbeReply { replication, arrived_separately, .. }) = probe_reply {
                self.on_probe(sequence, &replication, arrived_separately);
                released |= self.first_replicas.on_probe(&replication);
            }
        }
        self.queue_retries(tape);
        if !is_direct {
            self.release(now, tape);
        }
        released
    }

    /// The fast path: completes requests whose replies need no handling. Returns false if these are not such requests.
    fn complete_plain(&mut self, completed: &CompletedRequests, now: Millis) -> bool {
        if self.refusals.holds_writes()
            || !completed.notes.is_empty()
            || !completed.probes.is_empty()
        {
            return false;
        }
        let mut writes = 0;
        for request in self.queue.drain_completed(completed.count) {
            self.counters.answered += u64::from(!request.flags.contains(Flags::INTERNAL));
            writes += u64::from(request.changes_data() && !request.flags.has_no_caller());
        }
        if self.follows_master && writes > 0 {
            self.tracker.acknowledge(self.tracker.position(), writes, now);
        }
        true
    }

    /// Applies the effect of an executed request on the connection. Returns true if held requests may now be sent.
    fn apply_to_connection(
        &mut self,
        request: &Request,
        note: Option<&Note>,
        tape: &mut Tape,
    ) -> bool {
        let Some(active) = &mut self.active else { return false };
        match note {
            Some(Note::Selected) => {
                self.database = request.database().unwrap_or(self.database);
                std::mem::take(&mut active.needs_select)
            }
            Some(Note::Wait { reply, is_marker_denied }) => {
                self.on_wait_reply(reply, *is_marker_denied, tape);
                true
            }
            Some(Note::Loaded) => {
                self.scripts.keep(request);
                false
            }
            _ => false,
        }
    }

    /// True in normal operation, when the replies go to JavaScript as they are.
    fn delivers_directly(&self, completed: &CompletedRequests) -> bool {
        let is_replay = |request: &Request| request.flags.contains(Flags::REPLAY);
        !self.withholds_replies()
            && self.queue.withheld().is_empty()
            && self.failover != FailoverStatus::Provisional
            && self.replica_wait.is_none()
            && !self.refusals.has_outstanding_replies()
            && !completed.notes.iter().any(|(_, note)| matches!(note, Note::Refused(..)))
            && !self.queue.sent().iter().take(completed.count).any(is_replay)
    }

    fn reply_outcome(&mut self, released: bool) -> ReplyOutcome {
        if self.queue.take_premature_reply() {
            ReplyOutcome::Premature
        } else if released {
            ReplyOutcome::Released
        } else {
            ReplyOutcome::InSync
        }
    }
}
