//! The state of a client, for health checks.

use super::{Gate, Machine, Phase};
use crate::address::Address;
use crate::sentinel::SentinelStatus;

#[derive(Debug, Clone)]
pub struct Health {
    /// `idle`, `seeking`, `waiting`, `ready`, `failover` or `suspect`.
    pub state: &'static str,
    pub node: Option<Address>,
    /// The last epoch that Sentinels confirmed.
    pub epoch: u64,
    pub sentinels: Vec<SentinelStatus>,
}

impl Machine {
    pub fn health(&self) -> Health {
        let state = match (&self.phase, &self.connection) {
            _ if self.failover.is_some() || self.unconfirmed.is_some() => "failover",
            (_, Some(_)) if self.gate == Gate::Replaced => "failover",
            (_, Some(connection)) if connection.silence.is_suspect() => "suspect",
            (Phase::Serving, _) => "ready",
            (Phase::Idle, _) => "idle",
            (Phase::Seeking { .. }, _) => "seeking",
            (Phase::Waiting { .. }, _) => "waiting",
        };

        Health {
            state,
            node: self.connection.as_ref().map(|connection| connection.node.clone()),
            epoch: self.trust.epoch(),
            sentinels: self.view.list(),
        }
    }
}
