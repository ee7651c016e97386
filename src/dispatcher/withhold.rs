//! Withholds the replies to writes until the writes are known to last.
//!
//! **A write may be sent again only while its caller still waits for the reply.** So while writes are held because a
//! failover may have begun, the replies to writes that were already in flight are not delivered either. If the master
//! stays, they are delivered then. Otherwise `resend.rs` delivers them if the next master has the write, and sends the
//! write there if it does not. Later replies wait too, so that all are delivered in order.

use super::{CompletedRequests, Dispatcher, Execution, Flags, Gate, ProbeReply, Request, Retired};
use crate::connection::{Replication, Role};
use crate::replication::{ProbeNeed, UNKNOWN_OFFSET};
use crate::resp::Tape;
use crate::time::Millis;

/// A Redis server reads this many bytes of a client at a time.
const SERVER_READ_BYTES: usize = 16 * 1024;
/// With a longer round trip, a failover can begin and promote a replica while a write is in flight.
const DISTANT_ROUND_TRIP_MS: Millis = 50;

impl Dispatcher {
    /// True while the current node may be about to lose its recent writes.
    pub(super) fn withholds_replies(&self) -> bool {
        let is_replaced = matches!(self.retired, Some(Retired::Replaced | Retired::NothingRan));
        let holds_writes = self.gate >= Gate::Reads || self.was_paused;
        self.active.is_none()
            || self.may_be_stale()
            || (self.follows_master && (holds_writes || is_replaced))
    }

    /// True while even the replies to reads must wait, because they come from a demoted node.
    fn may_be_stale(&self) -> bool {
        self.was_demoted || self.gate == Gate::CheckingAddress
    }

    /// Delivers the withheld replies that need not wait any longer.
    pub fn release(&mut self, now: Millis, tape: &mut Tape) {
        if self.may_be_stale() {
            return;
        }
        let withholds = self.withholds_replies();
        let must_wait =
            |request: &Request| request.awaits_replicas() || (withholds && request.changes_data());
        while let Some(mut request) = self.queue.pop_withheld_unless(must_wait) {
            let is_write = request.changes_data();
            let Some(execution) = request.last_execution_mut() else { continue };
            let Some(mut reply) = execution.reply.take() else { continue };
            let (position, is_counted) = (execution.position, execution.is_counted_as_lost);
            let is_replay = request.flags.contains(Flags::REPLAY);
            if is_replay {
                self.count_replay(&request, &reply);
            }
            if is_write
                && !is_counted
                && self.follows_master
                && !self.keep_for_replay(request, &reply, now)
            {
                self.tracker.acknowledge(position, 1, now);
            }
            if !is_replay {
                tape.append(&mut reply);
            }
        }
        // The first replicas of a new master may take seconds.
        if !withholds && self.first_replicas.holds_writes() {
            for mut read in self.queue.remove_withheld(|request| request.flags.may_pass()) {
                if let Some(reply) = read.last_execution_mut().and_then(|it| it.reply.as_mut()) {
                    tape.append(reply);
                }
            }
        }
    }

    /// Keeps a completed request and its reply until [`Dispatcher::release`].
    pub(super) fn withhold(&mut self, mut request: Request, reply: Tape, has_failed: bool) {
        let is_error =
            has_failed || (request.flags.contains(Flags::BLOCKING_POP) && reply.is_nil_reply());
        let execution = Execution::new(self.tracker.position(), self.database);
        request.add_execution(Execution { reply: Some(reply), is_error, ..execution });
        self.queue.push_withheld(request);
    }

    /// Without Sentinels, notes whether a probe shows that the master has become a replica.
    pub(super) fn detect_demotion(&mut self, completed: &CompletedRequests) {
        let Some(active) = self.active.as_mut().filter(|_| !self.follows_master) else { return };
        for ProbeReply { replication: reply, .. } in &completed.probes {
            self.was_demoted |= active.role == Role::Master && reply.role.is_replica();
            active.role = reply.role;
        }
    }

    /// Adds probes to the waiting writes after `sequence`, which were submitted together.
    pub(super) fn add_probes(&mut self, sequence: u64) {
        let Some(active) = self.active.as_ref().filter(|_| self.follows_master) else { return };
        let needs_all =
            active.connection.round_trip() > DISTANT_ROUND_TRIP_MS || self.is_failing_over();
        let is_probed = |request: &&mut Request| {
            request.changes_data() && !request.flags.contains(Flags::BLOCKING)
        };
        let mut writes = self.queue.waiting_after(sequence).filter(is_probed).peekable();
        let mut has_non_idempotent = false;
        while let Some(write) = writes.next() {
            let is_idempotent = write.flags.contains(Flags::IDEMPOTENT);
            let is_last = writes.peek().is_none();
            // At high rates, the first non-idempotent write and the last write mark the range of the batch.
            let starts_range = !is_idempotent && !has_non_idempotent;
            has_non_idempotent |= !is_idempotent;
            let ends_range =
                is_last && (has_non_idempotent || write.flags.contains(Flags::AWAITS_REPLICAS));
            let need = if needs_all || starts_range || ends_range {
                ProbeNeed::Required
            } else if !is_idempotent {
                ProbeNeed::Preferred
            } else if is_last {
                ProbeNeed::Occasional
            } else {
                write.probe = None;
                continue;
            };
            write.probe = self.tracker.probe_for(&active.connection, need, write.submitted);
        }
    }

    /// Queues a probe for the offset of earlier writes, because no heartbeat is answered during a blocking command.
    /// Without it, a failover would count these writes as possibly lost.
    pub(super) fn probe_before_blocking(&mut self, now: Millis) {
        let Some(active) = self.active.as_ref().filter(|_| self.follows_master) else { return };
        let may_lack_offset = self.tracker.awaits_offset() || !self.queue.is_empty();
        if may_lack_offset
            && !active.connection.is_subscribed()
            && let Some(probe) =
                self.tracker.probe_for(&active.connection, ProbeNeed::Required, now)
        {
            self.queue.push(Request::probe(probe, now));
        }
    }

    /// Applies the reply to the probe that followed request `sequence`, or to a heartbeat. `arrived_separately` means that it
    /// did not arrive together with the reply before it.
    pub(super) fn on_probe(
        &mut self,
        sequence: u64,
        reply: &Replication,
        arrived_separately: bool,
    ) {
        let branch = self.tracker.position().branch;
        let Some(offset) = self.tracker.on_probe(reply) else { return };
        let newest_first = self.queue.withheld_mut().rev().chain(self.replay.writes_mut().rev());
        for request in newest_first {
            // A command and a probe whose replies arrived together were executed together, so the write ends exactly at
            // the offset. The server reads a large write by itself, and the probe at most one read later.
            let is_large =
                request.len() > SERVER_READ_BYTES && !request.flags.contains(Flags::SCRIPT);
            let is_own_probe = request.sequence == sequence && request.is_executed_whole();
            let Some(Execution { position, .. }) = request.last_execution_mut() else { continue };
            if position.end != UNKNOWN_OFFSET || position.branch != branch {
                break;
            }
            position.end = offset;
            if is_own_probe && (is_large || !arrived_separately) {
                let margin = if is_large { SERVER_READ_BYTES as u64 } else { 1 };
                position.after = position.after.max(offset.saturating_sub(margin));
            }
        }
    }
}
