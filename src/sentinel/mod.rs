//! Communication with Sentinels: questions, events, the task that keeps in touch with each of them, and what clients
//! with the same settings share.

mod ask;
mod connect;
mod event;
mod group;
mod metered;
mod peer;
mod view;

pub use ask::{Answer, Leading, Listed};
pub use event::SentinelEvent;
pub use group::{News, Subscription};
pub use peer::{Access, PeerReport};
pub use view::View;

/// The parsers of this module, for fuzzing.
#[cfg(any(test, fuzzing))]
pub mod fuzzing {
    pub use super::ask::read_answers;
    pub use super::event::parse;
}

/// A Sentinel, by its place in the list of its group.
pub type SentinelId = usize;
