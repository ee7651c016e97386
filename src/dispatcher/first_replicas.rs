//! A new master has no replica at first, and that time is still part of the failover.
//!
//! With `waitReplicas`, writes wait unsent until the master has enough, because `WAIT` would fail after their execution.
//!
//! With `min-replicas-to-write` alone, writes are sent one at a time until the master refuses one, because a script may
//! only read. That write then waits for the replicas, and so do the writes behind it.
//!
//! A client that starts just after the failover may not know that the master is new. `NOREPLICAS` is then an ordinary
//! refusal (`refused/retries.rs`), so the write fails after two seconds if a read of its key is waiting.

use super::{Flags, Queue, Request};
use crate::config::ReplicaWait;
use crate::connection::{Connection, Probe, Replication};
use crate::time::Millis;

/// Writes wait this long for the first replicas of a new master. By default, Redis delays a full sync by five seconds.
const MAX_HOLD_MS: Millis = 10_000;

/// How the node of a new connection relates to that of the previous one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NodeChange {
    /// The client's first node is a master that was never promoted, or the node is a replica. Neither is about to get
    /// replicas.
    None,
    /// The client's first node was promoted, maybe long ago.
    Promoted,
    SameMaster,
    NewMaster,
}

impl NodeChange {
    /// Compares the branches of the previous node, if there was one, and of the next.
    pub fn between(before: Option<usize>, branch: usize, next: &Replication) -> Self {
        let was_promoted = next.history.as_ref().is_some_and(|history| history.before.is_some());
        match before {
            _ if next.role.is_replica() => Self::None,
            None if !was_promoted => Self::None,
            None => Self::Promoted,
            Some(before) if before == branch => Self::SameMaster,
            Some(_) => Self::NewMaster,
        }
    }
}

/// What the held writes wait for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Awaited {
    /// Only `INFO` shows when the master counts a replica for `min-replicas-to-write`.
    GoodReplica,
    /// The master must list as many replicas as `waitReplicas` needs.
    Listing,
    /// The listed replicas may still be loading their data, so a `WAIT` must confirm them.
    Confirmation,
}

#[derive(Debug, Default)]
pub struct FirstReplicas {
    /// The master is expected to have its replicas by this time.
    until: Millis,
    awaited: Option<Awaited>,
    /// The value of `waitReplicas`, or 0.
    needed: u32,
}

impl FirstReplicas {
    /// Creates the state of an auxiliary connection, whose clock is `clock_offset` behind. It may open in a failover.
    pub fn for_auxiliary(&self, clock_offset: Millis) -> Self {
        Self { until: self.until.saturating_sub(clock_offset), ..Self::default() }
    }

    /// Starts holding writes if the handshake of a new connection shows that its node lacks replicas.
    pub fn on_connection(
        &mut self,
        change: NodeChange,
        node: &Replication,
        wait: Option<ReplicaWait>,
        now: Millis,
    ) {
        self.needed = wait.map_or(0, |wait| wait.replicas);
        let lacks_replicas = node.replicas.unwrap_or(0) < self.needed;

        self.until = match change {
            NodeChange::None => 0,
            // The master was promoted long ago and no replica is on its way, so this is no failover to wait for.
            NodeChange::Promoted if !lacks_replicas && !node.is_syncing_replica => self.until,
            // A promotion closes the connections of the new master. After that reconnection, the same time limit
            // applies.
            NodeChange::SameMaster if !lacks_replicas => self.until,
            NodeChange::Promoted | NodeChange::SameMaster | NodeChange::NewMaster => {
                now + MAX_HOLD_MS
            }
        };

        self.awaited = if now >= self.until {
            None
        } else if node.refuses_writes {
            Some(Awaited::GoodReplica)
        } else {
            lacks_replicas.then_some(Awaited::Listing)
        };
    }

    /// Until this time, a lack of replicas is part of the failover.
    pub fn until(&self) -> Millis {
        self.until
    }

    pub fn holds_writes(&self) -> bool {
        self.awaited.is_some()
    }

    /// True if the oldest write is sent although the master lacks replicas. A transaction is not, because it cannot
    /// be retried if it is watched, or if a script in it is refused.
    pub fn lets_try(&self, write: &Request) -> bool {
        let flags = write.flags;
        self.needed == 0
            && write.refusal.is_none()
            && (flags.contains(Flags::NO_RETRY) || !flags.contains(Flags::TRANSACTION))
    }

    /// True if the hold ends with a successful `WAIT`.
    pub fn awaits_confirmation(&self) -> bool {
        self.awaited == Some(Awaited::Confirmation)
    }

    pub fn end_hold(&mut self) {
        self.awaited = None;
    }

    /// Ends the hold if its time is over, or asks the node for its replicas if writes wait for them. Returns true if
    /// there may be something to send.
    pub fn poll(&mut self, queue: &mut Queue, connection: &Connection, now: Millis) -> bool {
        if !self.holds_writes() {
            return false;
        }
        self.awaited.take_if(|_| now >= self.until);
        if !queue.has_lone_probe()
            && queue.iter().any(Request::changes_data)
            && let Some(probe) = self.choose_probe(connection)
        {
            queue.push_first(Request::probe(probe, now));
        }
        true
    }

    /// Returns the probe that asks for the replicas. If the ACL allows none, they are assumed to be there.
    fn choose_probe(&mut self, connection: &Connection) -> Option<Probe> {
        let probes: &[Probe] = match self.awaited? {
            Awaited::GoodReplica => &[Probe::Info],
            Awaited::Listing | Awaited::Confirmation => &[Probe::Role, Probe::Info],
        };
        let probe = connection.allowed(probes);
        if probe.is_none() {
            self.on_listed();
        }
        probe
    }

    /// Applies the reply to a probe. Returns true if the held writes or a `WAIT` may now be sent.
    pub fn on_probe(&mut self, reply: &Replication) -> bool {
        // The reply to `ROLE` has no history, and does not show a refusal.
        let may_refuse = reply.refuses_writes || reply.history.is_none();
        if self.awaited.is_none_or(|awaited| awaited == Awaited::GoodReplica && may_refuse) {
            return false;
        }
        let are_listed = reply.replicas.is_some_and(|count| count >= self.needed);
        if are_listed {
            self.on_listed();
        } else {
            self.on_unconfirmed();
        }
        are_listed
    }

    /// Records that too few replicas have replied to `WAIT`.
    pub fn on_unconfirmed(&mut self) {
        if self.awaits_confirmation() {
            self.awaited = Some(Awaited::Listing);
        }
    }

    fn on_listed(&mut self) {
        self.awaited = (self.needed > 0).then_some(Awaited::Confirmation);
    }
}
