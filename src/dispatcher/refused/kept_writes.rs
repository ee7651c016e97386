//! The helpers' client keeps a write that a replica refuses, because a managed service soon points the address to the
//! next master.
//!
//! The write waits as it would for a connection, and a dependent read overtakes it instead of making it fail.
//! realtimedb-helpers does the same with its `reconnectOnError`. A failed write would drop a person from a queue, and a
//! waiting read would delay a prompt. This is the one exception to the order of calls (`order.rs`).

use super::{MAX_WAIT_MS, RefusedRequests, TRIAL_INTERVAL_MS, is_read_only};
use crate::dispatcher::order::Overtaking;
use crate::dispatcher::{Flags, Request};

impl RefusedRequests {
    pub fn keeping_writes(self, keeps_writes: bool) -> Self {
        Self { keeps_writes, ..self }
    }

    /// True if a write that gets this error waits for the next master.
    pub fn keeps_after(&self, error: &str) -> bool {
        self.keeps_writes && is_read_only(error)
    }

    /// True while a replica refuses the writes, and they wait for the next master.
    pub fn is_keeping_writes(&self) -> bool {
        self.error().is_some_and(|error| self.keeps_after(error))
    }

    /// Which kept writes this request waits for no longer. Its own age counts too, because the refusal can be new on
    /// each connection. It stays behind a write of its own pipeline, for which its caller waits anyway, and so does
    /// the `EXISTS` before a decrement.
    pub fn overtaking(&self, request: &Request) -> Overtaking {
        let may_overtake =
            request.flags.may_overtake() && !request.flags.contains(Flags::DEPENDS_ON_WRITE);
        match self.writes.as_ref().filter(|_| may_overtake && self.is_keeping_writes()) {
            Some(writes) if writes.confirmed >= request.submitted + MAX_WAIT_MS => Overtaking::All,
            // The node may have become a master since its last refusal, so the next trial decides.
            Some(writes) if request.submitted >= writes.confirmed + TRIAL_INTERVAL_MS => {
                Overtaking::Nothing
            }
            Some(_) if self.long_refusal().is_some() => Overtaking::AllButDeletions,
            _ => Overtaking::Nothing,
        }
    }
}
