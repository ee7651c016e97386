//! Applies the options that the application has assigned to a running client.

use super::Driver;
use super::connections::DialState;
use crate::config::Config;
use crate::session::reconnect;
use std::sync::Arc;
use tokio::task::JoinSet;

impl Driver {
    /// Makes new connections use `config`, including those that are being opened.
    pub(super) fn reconfigure(&mut self, config: &Arc<Config>, replaces_connection: bool) {
        self.config = Arc::clone(config);
        self.resubscribe();

        // Dropping the set cancels its attempts, and discards the results of those that have just finished.
        self.attempts = JoinSet::new();
        for (generation, state) in std::mem::take(&mut self.dials) {
            match state {
                DialState::Pending(_, node, purpose) => self.dial(generation, node, purpose),
                DialState::Ready(..) => drop(self.dials.insert(generation, state)),
            }
        }

        if replaces_connection && self.machine.serving().is_some() {
            tokio::spawn(reconnect(Arc::clone(&self.client)));
        }
    }
}
