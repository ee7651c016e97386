//! Tracks where a client's writes are in the replication stream, and which of them the next master has.
//!
//! A [`Probe`] that is sent after a write reports the replication offset. The handshake with the next master reports
//! the offset up to which that node has the data of the previous one.

mod acknowledged;
mod lineage;

pub use lineage::{Position, Replicated, UNKNOWN_OFFSET};

use crate::connection::{Connection, Probe, Replication};
use crate::time::Millis;
use acknowledged::AcknowledgedWrites;
use lineage::Lineage;

/// Beyond this rate, a probe for each write would halve the throughput.
const MAX_PROBES_PER_SECOND: u32 = 10_000;
/// How often a probe is `INFO` instead of `ROLE`, because the replication id may change.
const INFO_INTERVAL_MS: Millis = 1_000;
/// Idempotent writes share one probe in this interval. It only makes the count of lost writes more exact.
const SHARED_PROBE_INTERVAL_MS: Millis = 50;

/// How much a write needs a probe of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ProbeNeed {
    /// The write is idempotent, so it can be retried without knowing its offset.
    Occasional,
    /// The write is not idempotent. It gets a probe unless [`MAX_PROBES_PER_SECOND`] is reached.
    Preferred,
    Required,
}

/// The replication state of one client.
#[derive(Debug, Default)]
pub struct Tracker {
    lineage: Lineage,
    /// The branch of the current node.
    branch: usize,
    /// The last offset that the node has reported. `None` without Sentinels, and if the ACL denies `INFO`.
    offset: Option<u64>,
    acknowledged: AcknowledgedWrites,
    next_info: Millis,
    probes_since_info: u32,
    next_shared_probe: Millis,
}

impl Tracker {
    /// The position of a write that the current node has executed since its last probe.
    pub fn position(&self) -> Position {
        Position { branch: self.branch, after: self.offset.unwrap_or(0), end: UNKNOWN_OFFSET }
    }

    /// Whether the current node has the write at `position`.
    pub fn has(&self, position: &Position) -> Replicated {
        self.lineage.has(self.branch, position)
    }

    /// Whether the current node was a replica of the master that executed the write at `position`.
    pub fn descends_from(&self, position: &Position) -> bool {
        self.lineage.descends_from(self.branch, position.branch)
    }

    /// Counts a write whose reply was passed to its caller.
    pub fn acknowledge(&mut self, position: Position, now: Millis) {
        self.acknowledged.add(position, now);
    }

    /// True if a probe would make the count of lost writes more exact.
    pub fn awaits_offset(&self) -> bool {
        self.offset.is_some() && self.acknowledged.awaits_offset()
    }

    /// Chooses the probe that follows a write, if any.
    pub fn probe_for(
        &mut self,
        connection: &Connection,
        need: ProbeNeed,
        now: Millis,
    ) -> Option<Probe> {
        self.offset?;
        let mut probes = [Probe::Role, Probe::Info];
        if now >= self.next_info {
            self.next_info = now + INFO_INTERVAL_MS;
            self.probes_since_info = 0;
            probes.reverse();
        }
        let is_due = match need {
            ProbeNeed::Occasional => now >= self.next_shared_probe,
            ProbeNeed::Preferred => self.probes_since_info < MAX_PROBES_PER_SECOND,
            ProbeNeed::Required => true,
        };
        if !is_due && self.probes_since_info > 0 {
            return None;
        }
        self.probes_since_info = self.probes_since_info.saturating_add(1);
        self.next_shared_probe = now + SHARED_PROBE_INTERVAL_MS;
        connection.allowed(&probes)
    }

    /// Applies the reply to a probe. Returns the offset at or before which all earlier writes end.
    pub fn on_probe(&mut self, reply: &Replication) -> Option<u64> {
        let offset = self.offset.and(reply.offset)?;
        self.offset = Some(offset);
        if let Some(history) = &reply.history {
            self.branch = self.lineage.follow(self.branch, history);
        }
        self.acknowledged.set_end(offset);
        Some(offset)
    }

    /// Records the replication ids of another node, which may connect the next master with the current one.
    pub fn learn(&mut self, replication: &Replication) {
        if let Some(history) = &replication.history {
            self.lineage.learn(history, replication.role);
        }
    }

    /// Changes to the node of `connection`, whose handshake reported `replication`. Returns the number of acknowledged
    /// writes that this node may lack. `last_reply` is when the previous connection last received data.
    pub fn change_node(
        &mut self,
        connection: &Connection,
        replication: &Replication,
        last_reply: Millis,
    ) -> u64 {
        self.branch = match (&replication.history, connection.identity()) {
            (Some(history), _) => self.lineage.learn(history, replication.role),
            (None, Some(identity)) => self.lineage.branch(&identity.server),
            (None, None) => self.lineage.branch(&connection.node.to_string()),
        };
        self.offset = replication.offset.filter(|_| replication.history.is_some());
        self.acknowledged.take_lost(last_reply, |position| self.lineage.has(self.branch, position))
    }
}
