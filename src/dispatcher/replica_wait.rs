//! `waitReplicas`: withholds the reply to a write until enough replicas have it.
//!
//! One `WAIT` covers all writes before it (group commit). `WAIT` blocks its connection, so later requests stay in the
//! client meanwhile, and form the next group.

use super::{Dispatcher, Flags, Request};
use crate::config::ReplicaWait;
use crate::outbox::failure;
use crate::resp::{Reply, Tape};
use crate::time::Millis;

/// From Redis 7.2 on, `WAIT` waits only for the last command of its connection that was replicated, and a write that
/// changed nothing is not. This command always is, and nobody receives it, because patterns do not match sharded
/// channels. Older servers do not need it, and their error reply is ignored.
const OFFSET_MARKER: [&str; 2] = ["redis-native:offset", ""];

/// The state of `waitReplicas` on the current connection.
#[derive(Debug, Default)]
pub struct GroupCommit {
    /// A `WAIT` is queued or in flight.
    pub is_waiting: bool,
    /// Why the last `WAIT` has failed. Until one succeeds, `waitTimeout` counts from the submission of a write, so that
    /// the time it has spent behind the previous `WAIT` is not added.
    failure: Option<String>,
    /// The node has refused `WAIT` because it is a replica now.
    is_refused: bool,
}

impl Dispatcher {
    /// The last sequence that may be sent before the next `WAIT`. A command that blocks, subscribes or closes the
    /// connection must not get between a write and its `WAIT`.
    pub(super) fn end_of_group(&self) -> u64 {
        if self.replica_wait.is_none() {
            return u64::MAX;
        }
        if self.group_commit.is_waiting {
            return 0;
        }
        let mut has_write = false;
        for request in self.queue.iter() {
            if has_write
                && request.flags.intersects(Flags::BLOCKING | Flags::SUBSCRIPTION | Flags::ADMIN)
            {
                return request.sequence.saturating_sub(1);
            }
            has_write |= request.awaits_replicas();
        }
        u64::MAX
    }

    /// Queues a `WAIT` if a write needs one. Returns whether it did.
    pub(super) fn queue_wait(&mut self) -> bool {
        let (Some(ReplicaWait { replicas, timeout }), Some(connection)) =
            (self.replica_wait, self.connection())
        else {
            return false;
        };
        if self.group_commit.is_waiting || self.group_commit.is_refused {
            return false;
        }
        let executed = self.queue.withheld().iter().chain(self.queue.sent());
        let Some(last) = executed.rev().find(|request| request.awaits_replicas()) else {
            return false;
        };
        let mut commands = redis::pipe();
        commands.cmd("spublish").arg(&OFFSET_MARKER).cmd("wait").arg(replicas).arg(timeout);
        // The connection counts as silent only after the timeout.
        let silent_from = last.submitted.max(connection.last_received()) + timeout;
        let mut wait = Request::internal(commands.get_packed_pipeline().into(), silent_from);
        wait.flags.insert(Flags::AWAITS_REPLICAS);
        wait.replies = 2;
        self.submit_internal(wait);
        self.group_commit.is_waiting = true;
        true
    }

    /// Applies the reply to `WAIT`. It covers all withheld writes, because nothing is sent after it.
    pub(super) fn on_wait_reply(&mut self, reply: &Reply, tape: &mut Tape) {
        let Some(ReplicaWait { replicas, timeout }) = self.replica_wait else { return };
        self.group_commit = GroupCommit::default();
        let cause = match reply {
            Reply::Integer(count) if *count >= i64::from(replicas) => {
                let executions = self.queue.withheld_mut().filter_map(Request::last_execution_mut);
                executions.for_each(|execution| execution.is_replicated = true);
                return;
            }
            Reply::Integer(count) => {
                format!("{count} of {replicas} replicas have it after {timeout} ms")
            }
            Reply::Error(text) if self.follows_master && is_from_replica(text) => {
                // The next master shows what became of the writes.
                self.group_commit.is_refused = true;
                return;
            }
            Reply::Error(text) => format!("WAIT failed: {text}"),
            _ => "the reply to WAIT is not a number".to_owned(),
        };
        self.group_commit.failure = Some(cause);
        self.reject_unreplicated(Millis::MAX, tape);
    }

    /// After a failed `WAIT`, rejects the executed writes that were submitted `waitTimeout` before `now`.
    pub(super) fn reject_unreplicated(&mut self, now: Millis, tape: &mut Tape) {
        let (Some(wait), Some(cause)) = (self.replica_wait, &self.group_commit.failure) else {
            return;
        };
        let is_overdue = |request: &Request| {
            request.awaits_replicas() && request.submitted + wait.timeout <= now
        };
        for request in self.queue.remove_withheld(is_overdue) {
            tape.push_failure(request.id, failure::NOT_REPLICATED, cause);
        }
    }
}

fn is_from_replica(error: &str) -> bool {
    error.starts_with("UNBLOCKED force unblock")
        || error.starts_with("ERR WAIT cannot be used with")
}
