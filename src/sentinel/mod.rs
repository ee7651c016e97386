//! Communication with Sentinels: queries, events, one task for each Sentinel, and the view that clients share.

mod connect;
mod error_reply;
mod event;
mod group;
mod metered;
mod peer;
mod query;
mod view;

pub use event::SentinelEvent;
pub use group::{SentinelUpdate, Subscription};
pub use peer::{Access, PeerReport};
#[cfg(test)]
pub use query::FAILOVER_MS;
pub use query::{Answer, Leading, Listed, MasterState};
pub use view::{SentinelStatus, View};

/// The parsers of this module, for fuzzing.
#[cfg(any(test, fuzzing))]
pub mod fuzzing {
    pub use super::event::parse;
    pub use super::query::read_answers;
}

/// The index of a Sentinel in its group.
pub type SentinelId = usize;
