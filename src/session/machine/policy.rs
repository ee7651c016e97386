//! The settings that decisions depend on.

use crate::address::Address;
use crate::config::{Config, Endpoint, RetryRules, WantedRole};
use crate::time::{LIMIT, Millis, millis};

/// See the module documentation; durations are in milliseconds.
#[derive(Debug, Clone, Default)]
pub struct Policy {
    /// The one node, unless Sentinels name it.
    pub fixed: Option<Address>,
    /// Master name, for messages.
    pub name: String,
    /// The role the node must have.
    pub wanted: WantedRole,
    /// Whether promotions are followed early.
    pub follows_early: bool,
    /// Between heartbeats.
    pub heartbeat: Millis,
    /// Silence after which a node is suspected.
    pub suspect: Millis,
    /// `holdLimit`.
    pub hold: Millis,
    /// First and largest delay between attempts.
    pub backoff: (Millis, Millis),
    /// What the application has a say in.
    pub retry: RetryRules,
}

impl Policy {
    /// Takes from the configuration what decisions depend on.
    pub fn new(config: &Config) -> Self {
        let timings = &config.timings;
        let (fixed, group) = match &config.endpoint {
            Endpoint::Standalone(node) => (Some(node.clone()), None),
            Endpoint::Unix(path) => (Some(Address::new(path, 0)), None),
            Endpoint::Sentinel(group) => (None, Some(group)),
        };
        Self {
            fixed,
            name: group.map(|group| group.name.clone()).unwrap_or_default(),
            wanted: group.map(|group| group.role).unwrap_or_default(),
            follows_early: config.follows_master()
                && group.is_some_and(|group| group.follows_early),
            heartbeat: timings.heartbeat.map_or(LIMIT / 2, millis),
            suspect: millis(timings.suspect),
            hold: millis(timings.hold),
            backoff: (millis(timings.backoff.0), millis(timings.backoff.1)),
            retry: config.retry,
        }
    }
}
