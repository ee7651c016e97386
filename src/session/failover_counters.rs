//! Counts what a failover does to commands, from its first sign to the report.

use crate::client::Client;
use crate::outbox::{CommandCounts, FailoverReport};
use crate::pipeline::Counters;
use crate::time::{Millis, millis};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// See the module documentation.
#[derive(Debug, Default)]
pub struct FailoverCounters {
    before: Counters,
    held: usize,
    longest_wait: Millis,
}

impl FailoverCounters {
    /// Counts from now on.
    pub fn new(client: &Client) -> Self {
        Self { before: client.load().counters, ..Self::default() }
    }

    /// A connection is about to take what waits.
    pub fn resume(&mut self, client: &Client) {
        let load = client.load();
        self.held = self.held.max(load.waiting);
        if load.waiting > 0 {
            self.longest_wait = self.longest_wait.max(load.oldest_ms);
        }
    }

    /// Completes a report with these counts and wall-clock time.
    pub fn complete(&mut self, report: &mut FailoverReport, client: &Client) {
        let counters = client.load().counters;
        let before = self.before;
        let (again, again_before) = (counters.again, before.again);
        report.commands = CommandCounts {
            held: self.held,
            longest_wait: self.longest_wait,
            retried: counters.retried - before.retried,
            maybe_executed: counters.maybe_executed - before.maybe_executed,
            expired: counters.expired - before.expired,
            refused: counters.refused - before.refused,
            made_again: again.writes - again_before.writes,
            differing: again.differing - again_before.differing,
            abandoned: again.lost - again_before.lost,
        };
        *self = Self::new(client);
        let first = report.moments.first().map_or(0, |moment| moment.at);
        let age = Duration::from_millis(client.now().saturating_sub(first));
        let started =
            SystemTime::now().checked_sub(age).and_then(|at| at.duration_since(UNIX_EPOCH).ok());
        report.started_at = started.map_or(0, millis);
        for moment in &mut report.moments {
            moment.at -= first;
        }
    }
}
