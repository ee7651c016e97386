//! The unit of time, and functions that derive timeouts and delays. Each duration is a constant beside its use.

use std::time::Duration;

/// Milliseconds on the client's own clock.
pub type Millis = u64;

/// Between looks at something that commands wait for: small against the shortest failover.
pub const MOMENT: Millis = 5;
/// Between looks at deadlines, and tries of what was refused. Redis and Sentinel do their periodic work as often
/// (`hz 10`), so asking sooner gets the same answer.
pub const TICK: Millis = 100;
/// The leader of a failover takes a step at each of its ticks, so it is late after one and a half.
pub const STEP: Millis = 150;
/// A Sentinel is passed over after "a few hundreds of milliseconds", says the specification of its clients.
pub const SENTINEL_ANSWER: Millis = 400;
/// A process that has not run for this long has stood still: a whole promotion fits in, and a loaded host does not
/// keep a thread waiting as long.
pub const STANDSTILL: Millis = 500;
/// Sentinels look at their nodes this often, and are asked as often.
pub const PERIOD: Millis = 1_000;
/// A caller hears a delay of this length. No line takes as long, so it is worth a question or a warning.
pub const SLOW: Millis = 1_000;
/// The longest wait for an answer to a question of the client itself, as `connectTimeout` by default.
pub const LIMIT: Millis = 10_000;
/// An ordinary failover is over by then, with Sentinel's default of 30 s until a master counts as dead.
pub const OUTAGE: Millis = 60_000;
/// Sentinel's default `failover-timeout`: until then, a leader may complete a failover that makes no progress.
pub const FAILOVER_TIMEOUT: Millis = 180_000;

/// Returns the timeout for an operation that takes a server `work`. Four round trips cover a new connection with TLS
/// and `AUTH`, or a reply that TCP has to retransmit.
pub fn timeout_with_rtt(work: Millis, round_trip: Millis) -> Millis {
    (work + 4 * round_trip).min(LIMIT)
}

/// Returns the delay before the next poll of something that has been awaited for `waited`. Polling adds at most 5 % to
/// the wait.
pub fn poll_delay(waited: Millis) -> Millis {
    (waited / 20).clamp(MOMENT, SLOW)
}

pub fn millis(duration: Duration) -> Millis {
    duration.as_millis().try_into().unwrap_or(Millis::MAX)
}

pub const fn duration(millis: Millis) -> Duration {
    Duration::from_millis(millis)
}
