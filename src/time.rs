//! The unit of time, and functions that derive timeouts and delays. Each duration is a constant beside its use.

use std::time::Duration;

/// Milliseconds on the client's own clock.
pub type Millis = u64;

/// The longest timeout for a command of the client itself. It equals the default `connectTimeout`.
const MAX_TIMEOUT_MS: Millis = 10_000;
/// The shortest delay between polls, which is small compared with the shortest failover.
const MIN_POLL_DELAY_MS: Millis = 5;
const MAX_POLL_DELAY_MS: Millis = 1_000;

/// Returns the timeout for an operation that takes a server `work`. Four round trips cover a new connection with TLS
/// and `AUTH`, or a reply that TCP has to retransmit.
pub fn timeout_with_rtt(work: Millis, round_trip: Millis) -> Millis {
    (work + 4 * round_trip).min(MAX_TIMEOUT_MS)
}

/// Returns the delay before the next poll of something that has been awaited for `waited`. Polling adds at most 5 % to
/// the wait.
pub fn poll_delay(waited: Millis) -> Millis {
    (waited / 20).clamp(MIN_POLL_DELAY_MS, MAX_POLL_DELAY_MS)
}

pub fn millis(duration: Duration) -> Millis {
    duration.as_millis().try_into().unwrap_or(Millis::MAX)
}

pub const fn duration(millis: Millis) -> Duration {
    Duration::from_millis(millis)
}
