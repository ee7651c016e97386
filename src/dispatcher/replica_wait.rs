//! `waitReplicas`: withholds the reply to a write until enough replicas have it.
//!
//! One `WAIT` covers all writes before it (group commit). `WAIT` blocks its connection, so later requests stay in the
//! client meanwhile, and form the next group.

use super::{Dispatcher, Failure, Flags, Request};
use crate::config::ReplicaWait;
use crate::outbox::{Notice, failure};
use crate::replication::ProbeNeed;
use crate::resp::{Reply, Tape};
use crate::time::Millis;

const MARKER_NAME: &str = "redis-native:offset";

/// The commands before `WAIT`. From Redis 7.2 on, `WAIT` waits only for the last command of its connection that was
/// replicated, and a write that changed nothing is not. A marker always is.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum Marker {
    /// Nobody receives this message, because patterns do not match sharded channels. Older servers do not need it, and
    /// their error reply is ignored.
    #[default]
    Message,
    /// If the ACL denies the message, a key is set and deleted.
    Key,
    /// The ACL denies both.
    None,
}

/// The state of `waitReplicas` on the current connection.
#[derive(Debug, Default)]
pub struct GroupCommit {
    /// A `WAIT` is queued or in flight.
    is_waiting: bool,
    /// The node has refused `WAIT` because it is a replica now.
    is_refused: bool,
    marker: Marker,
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
        let only_passing = self.sends_only_passing();
        let is_sendable =
            |it: &&Request| !only_passing || it.flags.intersects(Flags::PASSES | Flags::INTERNAL);
        let waiting = self.queue.waiting().iter().take_while(is_sendable);
        for request in self.queue.withheld().iter().chain(self.queue.sent()).chain(waiting) {
            if has_write
                && request.flags.intersects(Flags::BLOCKING | Flags::SUBSCRIPTION | Flags::ADMIN)
            {
                return request.sequence.saturating_sub(1);
            }
            has_write |= request.awaits_replicas();
        }
        u64::MAX
    }

    /// Asks the node for its replicas while writes wait for them. Returns true if there may be something to send.
    pub fn poll_replicas(&mut self, now: Millis) -> bool {
        let Some(active) = self.active.as_ref().filter(|_| self.first_replicas.holds_writes())
        else {
            return false;
        };
        self.first_replicas.expire(now);
        let is_polling = self.queue.iter().any(|request| request.replies == 0);
        if !is_polling
            && self.queue.iter().any(Request::changes_data)
            && let Some(probe) = self.first_replicas.poll(&active.connection)
        {
            self.submit_internal(Request::probe(probe, now));
        }
        true
    }

    /// Queues a probe directly behind a blocking pop, so that a failover can tell whether the next master has the pop.
    /// Returns whether it did.
    pub(super) fn probe_after_blocking(&mut self) -> bool {
        let needs_offset = Flags::BLOCKING | Flags::AWAITS_REPLICAS;
        let pop = self.queue.sent().back().filter(|last| last.flags.contains(needs_offset));
        let (Some(&Request { submitted, .. }), Some(active)) = (pop, &self.active) else {
            return false;
        };
        if self.queue.waiting().front().is_some_and(|first| first.replies == 0) {
            return false;
        }
        let probe = self.tracker.probe_for(&active.connection, ProbeNeed::Required, submitted);
        probe.map(|probe| self.submit_internal(Request::probe(probe, submitted))).is_some()
    }

    /// Returns when the last write that needs a `WAIT` now was submitted.
    fn last_to_confirm(&self) -> Option<Millis> {
        let last = if self.first_replicas.holds_writes() {
            let are_listed = self.first_replicas.awaits_confirmation();
            are_listed.then(|| self.queue.iter().find(|request| request.awaits_replicas()))?
        } else {
            // A blocking pop has changed nothing until its reply arrives.
            let sent = self.queue.sent().iter().filter(|it| !it.flags.contains(Flags::BLOCKING));
            self.queue.withheld().iter().chain(sent).rfind(|request| request.awaits_replicas())
        };
        last.map(|request| request.submitted)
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
        let Some(submitted) = self.last_to_confirm() else { return false };
        let mut commands = redis::pipe();
        let marker_replies = match self.group_commit.marker {
            Marker::Message => {
                commands.cmd("spublish").arg(MARKER_NAME).arg("");
                1
            }
            Marker::Key => {
                commands.cmd("psetex").arg(MARKER_NAME).arg(1).arg("").cmd("del").arg(MARKER_NAME);
                2
            }
            Marker::None => 0,
        };
        commands.cmd("wait").arg(replicas).arg(timeout);
        // The connection counts as silent only after the timeout.
        let silent_from = submitted.max(connection.last_received()) + timeout;
        let mut wait = Request::internal(commands.get_packed_pipeline().into(), silent_from);
        wait.flags.insert(Flags::AWAITS_REPLICAS);
        wait.replies = marker_replies + 1;
        self.submit_internal(wait);
        self.group_commit.is_waiting = true;
        true
    }

    /// Applies the reply to `WAIT`. It covers all withheld writes, because nothing is sent after it.
    pub(super) fn on_wait_reply(&mut self, reply: &Reply, is_marker_denied: bool, tape: &mut Tape) {
        let Some(ReplicaWait { replicas, timeout }) = self.replica_wait else { return };
        self.group_commit.is_waiting = false;
        if is_marker_denied {
            self.use_next_marker();
        }
        let cause = match reply {
            Reply::Integer(count) if *count >= i64::from(replicas) => {
                // Without its marker, the `WAIT` may not cover the writes, so another one follows.
                if !is_marker_denied {
                    self.first_replicas.end_hold();
                    let executions =
                        self.queue.withheld_mut().filter_map(Request::last_execution_mut);
                    executions.for_each(|execution| execution.is_replicated = true);
                }
                return;
            }
            Reply::Integer(count) => {
                if self.first_replicas.holds_writes() {
                    self.first_replicas.on_unconfirmed();
                    return;
                }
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
        self.first_replicas.end_hold();
        let failure = Failure::ErrorWithReply(failure::NOT_REPLICATED, cause.as_str().into());
        self.queue
            .fail_withheld(tape, |request| request.awaits_replicas().then(|| failure.clone()));
    }

    fn use_next_marker(&mut self) {
        if self.group_commit.marker == Marker::Message {
            self.group_commit.marker = Marker::Key;
            return;
        }
        self.group_commit.marker = Marker::None;
        let message = format!(
            "the ACL denies SPUBLISH and PSETEX on {MARKER_NAME}: from Redis 7.2 on, waitReplicas does not \
            cover a write that changes nothing"
        );
        self.warning = Some(Notice::Warning("REDIS_COMMAND_UNAVAILABLE", message));
    }
}

fn is_from_replica(error: &str) -> bool {
    error.starts_with("UNBLOCKED force unblock")
        || error.starts_with("ERR WAIT cannot be used with")
}
