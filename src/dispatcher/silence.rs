//! Holds non-idempotent writes while the server does not reply.
//!
//! If the server has failed, a write that was sent must be rejected, and one that was held goes to the next master. If
//! the server is only slow, the write could not have run before the earlier commands, so it loses one round trip.

use super::{Dispatcher, Flags, Request};
use crate::time::Millis;

/// A server that has not replied for this long, plus two round trips, is slow or has failed.
const SILENCE_MS: Millis = 10;

/// Writes wait for the next reply.
#[derive(Debug, Clone, Copy)]
pub struct Silence {
    /// The sequence of the first request that was submitted during the silence.
    first: u64,
    /// The silence has lasted a quarter of `suspectAfter`, so the limits of the offline queue apply.
    pub is_long: bool,
}

impl Silence {
    pub fn holds(self, request: &Request) -> bool {
        request.sequence >= self.first
            && request.flags.contains(Flags::WRITE)
            && !request.flags.intersects(Flags::IDEMPOTENT | Flags::ADMIN)
    }
}

impl Dispatcher {
    /// Holds the non-idempotent writes that are submitted from now on, if the server is silent. The caller must have
    /// read the replies that have arrived.
    pub fn hold_writes_if_silent(&mut self, now: Millis) {
        let (Some(since), Some(active)) = (self.in_flight_since(), &mut self.active) else {
            return;
        };
        let connection = &active.connection;
        let silent = now.saturating_sub(since.max(connection.last_moved()));
        if silent > SILENCE_MS + 2 * connection.round_trip() {
            let first = active.silence.map_or(self.sequence + 1, |silence| silence.first);
            let is_long = silent >= self.suspect_after / 4 + connection.round_trip();
            active.silence = Some(Silence { first, is_long });
        }
    }

    /// Lets the held writes be sent. Returns true if there may be any.
    pub fn end_hold_for_silence(&mut self) -> bool {
        self.active.as_mut().and_then(|active| active.silence.take()).is_some()
    }
}
