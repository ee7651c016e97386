//! What may be sent in which state. The session chooses the row (`Machine::gate_at`).

use super::{Flags, Journal, Request};

/// From the widest to the narrowest. Whatever is behind a request that waits, waits too.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Gate {
    /// Everything.
    #[default]
    Open,
    /// The node may not stay the master: writes only if they could be repeated at another one.
    Repeatable,
    /// Writes wait for a moment.
    Reads,
    /// Writes wait for the next master, as they would for a connection.
    Replaced,
    /// Nothing.
    Closed,
}

impl Gate {
    /// Whether a request of the application may be sent.
    pub(super) fn admits(self, request: &Request, journal: Option<&Journal>) -> bool {
        match self {
            Self::Open => true,
            Self::Repeatable => journal.is_none_or(|journal| journal.covers(request)),
            Self::Reads | Self::Replaced => !request.flags.has(Flags::WRITE),
            Self::Closed => false,
        }
    }
}
