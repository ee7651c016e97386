//! Without Sentinels, warns if the address leads to another process than the one that has acknowledged the client's
//! writes.
//!
//! It only compares the run ids of the handshakes, so it cannot tell how many writes are lost, or whether any are.
//! That would take periodic queries of the offset, and those disturb an idle client whose server is unreachable.
//!
//! Nothing is reported if `INFO` has no run id, or if a proxy changes the server and keeps the client's connection.

use crate::connection::Connection;
use crate::outbox::Notice;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

#[derive(Debug, Default)]
pub struct ServerChanges {
    /// A write was acknowledged since the last change, on any connection of the client.
    has_written: Arc<AtomicBool>,
    /// Only the main connection reports, so that a change is reported once.
    is_auxiliary: bool,
    /// The last run id that a server has reported.
    run_id: Option<Box<str>>,
    reported: u64,
}

impl ServerChanges {
    /// Creates the state of an auxiliary connection of the same client.
    pub fn for_auxiliary(&self) -> Self {
        Self { has_written: Arc::clone(&self.has_written), is_auxiliary: true, ..Self::default() }
    }

    pub fn on_write(&self) {
        self.has_written.store(true, Ordering::Relaxed);
    }

    /// Compares the server of a new connection with the previous one, and adds the warning to that connection.
    pub fn on_connection(&mut self, connection: &Connection) {
        let Some(run_id) = connection.run_id().filter(|_| !self.is_auxiliary) else { return };
        let is_other = self.run_id.replace(run_id.into()).is_some_and(|old| *old != *run_id);

        if is_other && self.has_written.swap(false, Ordering::Relaxed) {
            self.reported += 1;
            let node = &connection.node;
            let message = format!(
                "{node} has restarted or was replaced: acknowledged writes are possibly lost"
            );
            connection.warn(Notice::Warning("REDIS_WRITES_POSSIBLY_LOST", message));
        }
    }

    /// The number of warnings.
    pub fn reported(&self) -> u64 {
        self.reported
    }
}
