//! The settings of the state machine.

use crate::address::Address;
use crate::config::{Config, Endpoint, RetryRules, WantedRole};
use crate::time::{LIMIT, Millis, millis};

#[derive(Debug, Clone, Default)]
pub struct Policy {
    /// The configured node, if there are no Sentinels.
    pub fixed: Option<Address>,
    pub name: String,
    pub wanted: WantedRole,
    /// Whether promotions are followed early.
    pub follows_early: bool,
    /// The interval between heartbeats.
    pub heartbeat: Millis,
    /// The option `suspectAfter`.
    pub suspect: Millis,
    /// The option `holdLimit`.
    pub hold: Millis,
    /// The delay between attempts grows from `first` to `max`.
    pub backoff: (Millis, Millis),
    pub retry: RetryRules,
}

impl Policy {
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
