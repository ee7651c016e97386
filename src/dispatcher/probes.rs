//! Sends the probes that show where in the replication stream writes are, and applies their replies.

use super::{Execution, Flags, ProbeReply, Queue, Request};
use crate::connection::{Connection, Probe};
use crate::replication::{OffsetTracker, ProbeNeed, UNKNOWN_OFFSET};
use crate::time::Millis;

/// A Redis server reads this many bytes of a client at a time.
const SERVER_READ_BYTES: usize = 16 * 1024;
/// With a longer round trip, a failover can begin and promote a replica while a write is in flight.
const DISTANT_ROUND_TRIP_MS: Millis = 50;

/// Adds probes to the waiting writes after `sequence`, which were submitted together.
pub fn add_to_writes(
    queue: &mut Queue,
    sequence: u64,
    tracker: &mut OffsetTracker,
    connection: &Connection,
    is_failing_over: bool,
) {
    let needs_all = connection.round_trip() > DISTANT_ROUND_TRIP_MS || is_failing_over;
    let is_probed =
        |request: &&mut Request| request.changes_data() && !request.flags.contains(Flags::BLOCKING);
    let mut writes = queue.waiting_after(sequence).filter(is_probed).peekable();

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

        write.probe = tracker.probe_for(connection, need, write.submitted);
    }
}

/// Adds the probe that must follow the request if it is an `AUTH`.
pub fn add_to_login(request: &mut Request, connection: &Connection) {
    if request.flags.intersects(Flags::LOGS_IN) {
        request.probe = connection.allowed(&[Probe::AfterAuth]);
    }
}

/// Queues a probe for the offset of earlier writes, because no heartbeat is answered during a blocking command.
/// Without it, a failover would count these writes as possibly lost.
pub fn add_before_blocking(
    queue: &mut Queue,
    tracker: &mut OffsetTracker,
    connection: &Connection,
    now: Millis,
) {
    let may_lack_offset = tracker.awaits_offset() || !queue.is_empty();
    if may_lack_offset
        && !connection.is_subscribed()
        && let Some(probe) = tracker.probe_for(connection, ProbeNeed::Required, now)
    {
        queue.push(Request::probe(probe, now));
    }
}

/// With `waitReplicas`, queues a probe directly behind a blocking pop, so that a failover can tell whether the next
/// master has the pop. Returns whether it did.
pub fn add_after_blocking(
    queue: &mut Queue,
    tracker: &mut OffsetTracker,
    connection: &Connection,
) -> bool {
    let is_pop = |last: &&Request| last.flags.contains(Flags::BLOCKING | Flags::AWAITS_REPLICAS);
    let Some(&Request { submitted, .. }) = queue.sent().back().filter(is_pop) else { return false };
    if queue.waiting().front().is_some_and(|first| first.replies == 0) {
        return false;
    }
    let probe = tracker.probe_for(connection, ProbeNeed::Required, submitted);
    probe.map(|probe| queue.push_first(Request::probe(probe, submitted))).is_some()
}

/// Applies the reply to the probe that followed request `sequence`, or to a heartbeat, to the executed requests.
pub fn apply_reply<'a>(
    reply: &ProbeReply,
    sequence: u64,
    tracker: &mut OffsetTracker,
    newest_first: impl Iterator<Item = &'a mut Request>,
) {
    let branch = tracker.position().branch;
    let Some(offset) = tracker.on_probe(&reply.replication) else { return };
    for request in newest_first {
        // A command and a probe whose replies arrived together were executed together, so the write ends exactly at
        // the offset. The server reads a large write by itself, and the probe at most one read later.
        let is_large = request.len() > SERVER_READ_BYTES && !request.flags.contains(Flags::SCRIPT);
        let is_own_probe = request.sequence == sequence && request.is_executed_whole();

        let Some(Execution { position, .. }) = request.last_execution_mut() else { continue };
        if position.end != UNKNOWN_OFFSET || position.branch != branch {
            break;
        }

        position.end = offset;
        if is_own_probe && (is_large || !reply.arrived_separately) {
            let margin = if is_large { SERVER_READ_BYTES as u64 } else { 1 };
            position.after = position.after.max(offset.saturating_sub(margin));
        }
    }
}
