//! Decides when the session next checks its client, and lets idle clients sleep.

use super::Driver;
use crate::client::Input;
use crate::dispatcher::Idle;
use crate::session::heartbeat::Membership;
use crate::time::{Millis, duration};
use std::sync::atomic::Ordering;
use tokio::time::{Instant, sleep_until};

/// While commands are pending, deadlines and silence are checked this often.
const TICK_INTERVAL_MS: Millis = 100;
/// After this much silence, the leader of a heartbeat group wakes the other clients.
const LATE_HEARTBEAT_MS: Millis = 50;
/// A client sends its own heartbeat this often, even if another one leads.
const SLEEPER_HEARTBEAT_MS: Millis = 20_000;

impl Driver {
    pub(super) fn tick(&mut self) -> Input {
        self.client.expire();
        self.client.check_acknowledgements();
        self.report();
        let silent = self.client.silent_for();
        if silent >= LATE_HEARTBEAT_MS {
            self.membership.iter().for_each(Membership::wake_all);
        }
        Input::Tick { silent }
    }

    /// Returns the time of the next tick, and whether another client sends the heartbeats until then.
    pub(super) fn next_tick(&mut self, last: Instant, idle: Idle) -> (Instant, bool) {
        let now = self.client.now();
        let after = |millis: Millis| Instant::now() + duration(millis.min(u32::MAX.into()));
        let wanted = after(self.machine.next_tick(now));

        let is_steady = self.reports.is_empty() && self.machine.is_steady(now);
        self.ignores_repeats.store(is_steady && self.machine.is_agreed(), Ordering::Relaxed);
        if let Some(membership) = self.membership.as_mut().filter(|_| !is_steady) {
            membership.wake_all();
            membership.resign();
        }

        let overdue = match idle {
            // Frequent inputs must not postpone the tick forever.
            Idle::No => return (wanted.min(last + duration(TICK_INTERVAL_MS)), false),
            Idle::Blocked(deadline) => {
                after(deadline.saturating_sub(now)).max(last + duration(TICK_INTERVAL_MS))
            }
            Idle::Full => after(u64::MAX),
        };

        if is_steady {
            let kind = self.heartbeat_kind();
            let Some(membership) = &mut self.membership else { return (overdue, false) };
            membership.set_kind(kind);

            // Until the offset of its last writes is known, a client stays awake and sends its own heartbeat.
            let awaits_offset = self.client.dispatcher().awaits_offset();
            if membership.may_sleep(idle == Idle::Full) && !awaits_offset {
                // A sleeping client still sends a rare heartbeat: proxies close idle connections, and one address may
                // lead to different servers.
                return (overdue.min(last + duration(SLEEPER_HEARTBEAT_MS)), true);
            }

            if idle != Idle::Full {
                // A blocking command would delay this client's heartbeats.
                membership.resign();
            }
        }
        (wanted.min(overdue), false)
    }
}

/// Waits until `at`, or until the heartbeat group wakes a client that is `asleep`.
pub(super) async fn time_to_tick(
    membership: Option<&Membership>,
    at: Instant,
    asleep: Option<Idle>,
) {
    match (membership, asleep) {
        (Some(membership), Some(idle)) => tokio::select! {
            () = sleep_until(at) => {}
            () = membership.woken(idle == Idle::Full) => {}
        },
        _ => sleep_until(at).await,
    }
}
