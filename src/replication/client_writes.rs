//! The acknowledged writes of all connections of one client.
//!
//! An auxiliary connection may be closed before a failover, or reach the next master after the main one has reported
//! the failover. So the main connection checks the writes of all.

use super::acknowledged::AcknowledgedWrites;
use super::lineage::Lineage;
use std::time::{Duration, Instant};

/// The index of the main connection.
pub const MAIN: usize = 0;
/// A probe whose reply arrives this long after a connection was closed has run after the writes of that connection.
const PROBE_AFTER_CLOSE: Duration = Duration::from_secs(1);

/// The writes of one connection. When it is closed, the next auxiliary connection continues with them.
#[derive(Debug, Default)]
struct Slot {
    writes: AcknowledgedWrites,
    closed_at: Option<Instant>,
}

#[derive(Debug)]
pub struct ClientWrites {
    pub lineage: Lineage,
    slots: Vec<Slot>,
    /// The total of possibly lost writes.
    pub lost: u64,
}

impl Default for ClientWrites {
    fn default() -> Self {
        Self { lineage: Lineage::default(), slots: vec![Slot::default()], lost: 0 }
    }
}

impl ClientWrites {
    /// Returns the index for a new auxiliary connection.
    pub fn open(&mut self) -> usize {
        self.slots.iter_mut().position(|slot| slot.closed_at.take().is_some()).unwrap_or_else(
            || {
                self.slots.push(Slot::default());
                self.slots.len() - 1
            },
        )
    }

    pub fn close(&mut self, connection: usize) {
        if connection != MAIN {
            self.slots[connection].closed_at = Some(Instant::now());
        }
    }

    pub fn of(&mut self, connection: usize) -> &mut AcknowledgedWrites {
        &mut self.slots[connection].writes
    }

    /// Records an offset that a probe on `connection` has reported.
    pub fn set_end(&mut self, connection: usize, offset: u64) {
        for (index, slot) in self.slots.iter_mut().enumerate() {
            if index == connection
                || slot.closed_at.is_some_and(|at| at.elapsed() > PROBE_AFTER_CLOSE)
            {
                slot.writes.set_end(offset);
            }
        }
    }

    /// Counts the writes that the master of `branch` may lack, after `connection` has changed to it.
    pub fn count_missing(&mut self, connection: usize, branch: usize, unknown_since: u64) {
        for (index, slot) in self.slots.iter_mut().enumerate() {
            if index == connection || connection == MAIN {
                self.lost +=
                    slot.writes.take_lost(unknown_since, |it| self.lineage.has(branch, it));
            }
        }
    }
}
