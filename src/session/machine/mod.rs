//! The state machine. ARCHITECTURE.md has its table.
//!
//! The [`Phase`] is that of the connection. A [`Failover`] is under way while Sentinels replace the master;
//! `early` follows it before it is announced.

mod calls;
mod connection;
mod early;
mod events;
mod failover;
mod health;
mod policy;
mod report;
mod retry;
mod seek;
mod silence;
mod updates;

#[cfg(test)]
mod tests;

use crate::address::Address;
use crate::client::{Generation, Input};
use crate::connection::Role;
use crate::dispatcher::{FailoverStatus, Gate};
use crate::error::Error;
use crate::outbox::FailoverReport;
use crate::sentinel::{SentinelId, View};
use crate::session::actions::{Action, Purpose};
use crate::time::{MOMENT, Millis, STEP, TICK, timeout_with_rtt};
use connection::AddressPoll;
use early::Provisional;
use failover::Failover;
use retry::Retries;
use silence::Silence;
use std::collections::BTreeSet;
use std::sync::Arc;

pub use health::Health;
pub use policy::Policy;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum Phase {
    /// No connection is wanted yet, or the client is closed.
    #[default]
    Idle,
    /// Looking for a node; at `until`, see whether that has failed.
    Seeking { until: Millis },
    /// All attempts failed; try again at `until`, or earlier after news from a Sentinel.
    Waiting { until: Millis },
    /// A connection is in use.
    Serving,
}

#[derive(Debug)]
struct ConnectionState {
    generation: Generation,
    since: Millis,
    node: Address,
    /// The last role that it reported.
    role: Role,
    /// It is no master (any more): nothing is sent, but replies are accepted.
    is_demoted: bool,
    /// After a temporary refusal, commands wait until then.
    resume_at: Option<Millis>,
    /// Until then, writes wait for Sentinels that are not heard yet: one may be leading a failover.
    await_sentinels_until: Millis,
    next_heartbeat: Millis,
    silence: Silence,
    address_poll: Option<AddressPoll>,
    /// The dial that first checks the address after a demotion, and the time until which replies wait for it.
    address_check: Option<(Generation, Millis)>,
}

#[derive(Debug)]
struct Dial {
    generation: Generation,
    node: Address,
    purpose: Purpose,
    /// The epoch under which the node was named.
    epoch: Option<u64>,
    /// Only a majority of Sentinels names this node instead of the one in use, without an epoch.
    voted: bool,
}

/// See the module documentation.
#[derive(Debug, Default)]
pub struct Machine {
    policy: Policy,
    phase: Phase,
    connection: Option<ConnectionState>,
    dials: Vec<Dial>,
    /// That of the latest dial.
    generation: Generation,
    /// What the Sentinels say, as of the last news.
    pub view: Arc<View>,
    /// Sentinels that have neither answered nor failed since the search began, or since a standstill.
    pending_sentinels: BTreeSet<SentinelId>,
    /// Sentinels that do not answer, once operators were told.
    unreachable_sentinels: BTreeSet<SentinelId>,
    failover: Option<Failover>,
    provisional: Option<Provisional>,
    report: Option<FailoverReport>,
    /// Highest epoch of a confirmed master.
    epoch: u64,
    retries: Retries,
    /// Why the last dial of this search has failed.
    last_error: Option<Error>,
    /// What the pipeline was told last.
    gate: Gate,
    status: FailoverStatus,
    actions: Vec<Action>,
}

impl Machine {
    /// A machine without a connection.
    pub fn new(policy: Policy) -> Self {
        Self { policy, ..Self::default() }
    }

    /// Handles one input at `now` and returns what to do.
    pub fn handle(&mut self, now: Millis, input: Input) -> Vec<Action> {
        match input {
            Input::Connect => self.on_connect(now),
            Input::Reconnect => self.on_reconnect(now),
            Input::AskRetry => self.policy.retry.is_custom = true,
            Input::RetryIn(delay) => self.on_retry_in(now, delay),
            Input::Close => self.on_close(),
            Input::Tick { silent } => {
                self.warn_of_silence(silent);
                self.on_tick(now, silent);
            }
            Input::SentinelUpdate(update) => self.on_sentinel_update(now, &update),
            Input::DialReady(generation, role) => self.on_dial_ready(now, generation, role),
            Input::SameServer(generation, role) => self.on_same_server(now, generation, role),
            Input::NodeLoading(error) => self.on_node_loading(error),
            Input::DialFailed(generation, error) => self.on_dial_failed(now, generation, error),
            Input::ConnectionUsed(generation) => self.on_connection_used(generation),
            Input::ConnectionBusy(generation) => self.on_connection_busy(generation),
            // Handled by the driver.
            Input::Drained => {}
            Input::HealthCheck => self.actions.push(Action::Heartbeat),
            Input::ProcessResumed => self.on_process_resumed(now),
            Input::ConnectionClosed(generation, reason) => {
                self.on_connection_closed(now, generation, &reason)
            }
            Input::ConnectionRole(generation, role) => {
                self.on_connection_role(now, generation, role)
            }
            Input::Refused(generation, refusal) => self.on_refused(now, generation, refusal),
        }
        let status = self.failover_status();
        if std::mem::replace(&mut self.status, status) != status {
            self.actions.push(Action::FailoverStatus(status));
        }
        self.set_gate(self.gate_at(now));
        std::mem::take(&mut self.actions)
    }

    /// What may be sent: the first row that applies. It is derived after each input, so that no path can forget to
    /// hold or release writes.
    fn gate_at(&self, now: Millis) -> Gate {
        let Some(connection) = &self.connection else { return self.gate };
        let holds_for_failover = self.failover.as_ref().is_some_and(|failover| {
            // A promotion is always preceded by the selection of a replica, so a leader that stalls earlier is harmless.
            let limit = if failover.candidate.is_some() {
                Millis::MAX
            } else {
                self.timeout_with_rtt(STEP)
            };
            now < failover.step_at + limit.min(self.policy.hold)
        });
        let awaits_sentinels =
            !self.pending_sentinels.is_empty() || self.view.awaits_first_answer();
        let is_early =
            self.provisional.as_ref().is_some_and(|it| now < it.since + self.policy.hold);
        let checks_address = connection.address_check.is_some_and(|(generation, until)| {
            now < until && self.dials.iter().any(|dial| dial.generation == generation)
        });
        let table = [
            (checks_address, Gate::CheckingAddress),
            (connection.is_demoted || connection.resume_at.is_some(), Gate::Closed),
            (self.is_replaced(now, &connection.node), Gate::Replaced),
            (holds_for_failover, Gate::Reads),
            (awaits_sentinels && now < connection.await_sentinels_until, Gate::Reads),
            (connection.silence.holds_writes(), Gate::Reads),
            (is_early, Gate::Provisional),
        ];
        table.into_iter().find_map(|(applies, gate)| applies.then_some(gate)).unwrap_or(Gate::Open)
    }

    fn set_gate(&mut self, gate: Gate) {
        if std::mem::replace(&mut self.gate, gate) != gate {
            self.actions.push(Action::Gate(gate));
        }
    }

    fn failover_status(&self) -> FailoverStatus {
        let is_promoting = self.failover.as_ref().is_some_and(|it| it.candidate.is_some())
            || self
                .connection
                .as_ref()
                .is_some_and(|connection| self.view.contests(&connection.node));
        if self.provisional.is_some() {
            FailoverStatus::Provisional
        } else if is_promoting {
            FailoverStatus::Promoting
        } else {
            FailoverStatus::None
        }
    }

    /// How long `work` takes as seen from here.
    fn timeout_with_rtt(&self, work: Millis) -> Millis {
        timeout_with_rtt(work, self.view.round_trip())
    }

    /// The node in use, unless it is no master any more.
    fn serving(&self) -> Option<&Address> {
        self.connection
            .as_ref()
            .filter(|connection| !connection.is_demoted)
            .map(|connection| &connection.node)
    }

    /// Whether all Sentinels name the node in use, so that it is no news if they do so again.
    pub fn is_agreed(&self) -> bool {
        self.connection.as_ref().is_some_and(|connection| self.view.all_report(&connection.node))
    }

    /// True if only heartbeats are needed.
    pub fn is_steady(&self, now: Millis) -> bool {
        self.phase == Phase::Serving
            && self.gate == Gate::Open
            && !self.connection.as_ref().is_some_and(|connection| self.is_fallback(connection.role))
            && self.next_step(now) == Millis::MAX
    }

    /// Milliseconds until the next tick; earlier ones are harmless.
    pub fn next_tick(&self, now: Millis) -> Millis {
        let heartbeat = self
            .connection
            .as_ref()
            .map(|connection| connection.next_heartbeat.saturating_sub(now));
        self.next_step(now).min(heartbeat.unwrap_or(Millis::MAX))
    }

    /// As [`Machine::next_tick`], without heartbeats.
    fn next_step(&self, now: Millis) -> Millis {
        let phase = match self.phase {
            Phase::Seeking { until } | Phase::Waiting { until } => Some(until),
            Phase::Idle | Phase::Serving => None,
        };
        let connection = self.connection.as_ref();
        [
            phase,
            connection.and_then(|connection| connection.resume_at),
            connection.and_then(|connection| connection.address_poll.as_ref()?.next_poll()),
            connection.filter(|_| self.gate == Gate::Reads).map(|_| now + MOMENT),
            self.failover.as_ref().map(|failover| failover.redial_at.unwrap_or(now + TICK)),
            self.provisional.as_ref().map(|provisional| provisional.ask_at),
        ]
        .into_iter()
        .flatten()
        .min()
        .map_or(Millis::MAX, |at| at.saturating_sub(now))
    }
}
