//! Runs the state machine: passes inputs to it and executes its actions, with tasks, sockets and timers.

use super::connect::connect;
use super::drain::Drain;
use super::heartbeat::Membership;
use super::machine::{Health, Machine, Policy};
use super::reports::Reports;
use crate::address::Address;
use crate::client::{Client, Generation, Input, read_replies};
use crate::config::{Config, Endpoint, WantedRole};
use crate::connection::{Connection, Replication, same_server};
use crate::contain::contain_task;
use crate::dispatcher::{Dispatcher, Gate, Idle};
use crate::error::Error;
use crate::outbox::Notice;
use crate::sentinel::{PeerReport, SentinelUpdate, Subscription};
use crate::session::actions::{Action, Purpose};
use crate::time::{Millis, OUTAGE, TICK, duration};
use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};
use tokio::task::{AbortHandle, JoinHandle, JoinSet};
use tokio::time::{Instant, sleep_until};

/// The binding's handle to a running session.
#[derive(Clone)]
pub struct SessionHandle {
    pub client: Arc<Client>,
    health: Arc<Mutex<Health>>,
}

impl SessionHandle {
    /// The state after the last input.
    pub fn health(&self) -> Health {
        self.health.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

/// Creates a client and its session. The future runs the session until the client is closed.
pub fn run(config: Config) -> (SessionHandle, impl Future<Output = ()> + Send) {
    let (mut driver, inputs) = prepare(config);
    let (client, health) = (Arc::clone(&driver.client), Arc::clone(&driver.health));
    (SessionHandle { client, health }, async move { driver.drive(inputs).await })
}

fn prepare(config: Config) -> (Driver, UnboundedReceiver<Input>) {
    let (sender, receiver) = unbounded_channel();
    let machine = Machine::new(Policy::new(&config));
    let driver = Driver {
        client: Arc::new(Client::new(&config, sender)),
        config: Arc::new(config),
        health: Arc::new(Mutex::new(machine.health())),
        machine,
        sentinels: None,
        ignores_repeats: Arc::default(),
        attempts: JoinSet::new(),
        dials: HashMap::new(),
        reports: Reports::default(),
        drain: None,
        replacing: None,
        membership: None,
        ended: false,
    };
    (driver, receiver)
}

/// A connection that is not attached yet.
enum DialState {
    Pending(AbortHandle),
    Ready(Arc<Connection>, Replication, Purpose),
}

/// The result of a connection attempt.
type Attempt = (Generation, Purpose, Result<(Connection, Replication), Error>);

struct Driver {
    config: Arc<Config>,
    client: Arc<Client>,
    machine: Machine,
    /// The state of the machine after the last input.
    health: Arc<Mutex<Health>>,
    sentinels: Option<Subscription>,
    /// While this is set, Sentinel replies that equal the previous one do not wake the session.
    ignores_repeats: Arc<AtomicBool>,
    attempts: JoinSet<Attempt>,
    dials: HashMap<Generation, DialState>,
    reports: Reports,
    /// The drain of the current connection, which is prepared as soon as its successor is being connected.
    drain: Option<Drain>,
    replacing: Option<Replacing>,
    /// Set if the client sends heartbeats while it is idle.
    membership: Option<Membership>,
    ended: bool,
}

/// The next connection waits until it is known which commands of the previous one were executed.
struct Replacing {
    next: Generation,
    reason: String,
    task: JoinHandle<()>,
}

impl Driver {
    async fn drive(&mut self, mut inputs: UnboundedReceiver<Input>) {
        let mut last = Instant::now();
        while !self.ended {
            let idle = self.client.idle();
            let (at, asleep) = self.next_tick(last, idle);
            let input = tokio::select! {
                biased;
                Some(attempt) = self.attempts.join_next() => {
                    // An error means that the attempt was cancelled.
                    let Ok(attempt) = attempt else { continue };
                    let Some(input) = self.end_attempt(attempt) else { continue };
                    input
                }
                () = time_to_tick(self.membership.as_ref(), at, asleep.then_some(idle)) => {
                    last = Instant::now();
                    self.tick()
                }
                () = self.client.submitted(), if idle != Idle::No => {
                    last = Instant::now();
                    continue;
                }
                Some(input) = inputs.recv() => input,
            };
            self.client.faults.at("driver");
            self.handle(input);
        }
    }

    fn tick(&mut self) -> Input {
        self.client.expire();
        self.client.check_acknowledgements();
        self.report();
        let silent = self.client.silent_for();
        if silent >= TICK / 2 {
            self.membership.iter().for_each(Membership::wake_all);
        }
        Input::Tick { silent }
    }

    /// Returns the time of the next tick, and whether another client sends the heartbeats until then.
    fn next_tick(&mut self, last: Instant, idle: Idle) -> (Instant, bool) {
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
            Idle::No => return (wanted.min(last + duration(TICK)), false),
            Idle::Blocked(deadline) => {
                after(deadline.saturating_sub(now)).max(last + duration(TICK))
            }
            Idle::Full => after(u64::MAX),
        };
        if is_steady {
            let Some(membership) = &mut self.membership else { return (overdue, false) };
            // The next heartbeat reports the offset of the last writes.
            let awaits_offset = self.client.dispatcher().tracker.awaits_offset();
            if membership.may_sleep(idle == Idle::Full) && !awaits_offset {
                // Proxies close idle connections, and one address may lead to different servers.
                return (overdue.min(last + duration(OUTAGE / 3)), true);
            }
            if idle != Idle::Full {
                // A blocking command would delay this client's heartbeats.
                membership.resign();
            }
        }
        (wanted.min(overdue), false)
    }

    fn handle(&mut self, input: Input) {
        self.client.detect_process_pause(self.client.now());
        let is_resume = matches!(input, Input::ProcessResumed);
        let is_role = matches!(input, Input::ConnectionRole(..));
        match &input {
            Input::Connect if self.sentinels.is_none() => self.subscribe(),
            Input::Drained => self.attach_after_drain(),
            Input::SentinelUpdate(update) if matches!(&update.report, PeerReport::Down(why) if why.is_auth()) =>
            {
                self.resubscribe();
            }
            _ => {}
        }
        let actions = self.machine.handle(self.client.now(), input);
        // The health is updated before the actions, so that an event listener sees the new state.
        *self.health.lock().unwrap_or_else(PoisonError::into_inner) = self.machine.health();
        for action in actions {
            self.execute(action);
        }
        if is_resume {
            self.client.update_and_flush(|dispatcher| dispatcher.was_paused = false);
        }
        if is_role {
            self.client.update_and_flush(|dispatcher| dispatcher.was_demoted = false);
        }
    }

    fn execute(&mut self, action: Action) {
        match action {
            Action::AskSentinels => self.sentinels.iter().for_each(Subscription::ask),
            Action::Dial { generation, node, purpose } => self.dial(generation, node, purpose),
            Action::CancelDial(generation) => self.cancel(generation),
            Action::Attach(generation, reason, busy) => {
                self.drain_and_attach(generation, reason, busy);
            }
            Action::Abandon(node) => {
                self.client.dispatcher().abandon_promotion();
                self.reports.abandon(node, &self.client);
            }
            Action::FailoverStatus(status) => {
                self.client.dispatcher().set_failover_status(status, self.client.now());
            }
            Action::BeginReport => self.reports.begin(&self.client),
            Action::Detach(generation, reason) => self.detach(generation, &reason),
            Action::Gate(gate) => {
                self.drain.take_if(|_| gate == Gate::Open);
                self.client.update_and_flush(|dispatcher| dispatcher.gate = gate);
            }
            Action::Heartbeat => self.client.send_heartbeat(),
            Action::FailWaiting(codes, message) => self.client.fail_waiting(codes, &message),
            Action::Cause(cause) => {
                self.client.update_and_flush(|dispatcher| dispatcher.cause = cause)
            }
            Action::Notify(Notice::Failover(report)) => {
                self.reports.failover = Some(report);
                self.report();
            }
            Action::Notify(notice) => self.client.outbox.notify(notice),
            Action::End => self.end(),
        }
    }

    /// Emits pending reports, but not before the next connection is attached, because it may have to replay writes.
    fn report(&mut self) {
        if self.replacing.is_none() {
            self.reports.emit(&self.client);
        }
    }

    /// Subscribes to the Sentinels. Clients with the same settings share the connections.
    fn subscribe(&mut self) {
        let (client, ignores_repeats) =
            (Arc::clone(&self.client), Arc::clone(&self.ignores_repeats));
        let listener = Box::new(move |update: Option<&Arc<SentinelUpdate>>| match update {
            Some(update) if update.repeats && ignores_repeats.load(Ordering::Relaxed) => {}
            Some(update) => client.send_input(Input::SentinelUpdate(Arc::clone(update))),
            None => client.mark_alive(),
        });
        let Some(sentinels) = Subscription::new(&self.config, listener) else { return };
        self.client.mark_alive();
        self.machine.view = sentinels.view();
        self.sentinels = Some(sentinels);
    }

    /// A Sentinel has rejected credentials that may belong to another client. Subscribes again if the application has
    /// changed the credentials of this one.
    fn resubscribe(&mut self) {
        if self.sentinels.as_ref().is_some_and(|old| !old.suits(&self.config)) {
            self.subscribe();
        }
    }

    fn dial(&mut self, generation: Generation, node: Address, purpose: Purpose) {
        let (config, client) = (Arc::clone(&self.config), Arc::clone(&self.client));
        if self.client.connection_to_drain().is_some_and(|connection| connection.node != node) {
            self.prepare_drain();
        }
        let attempt = self.attempts.spawn(async move {
            let connecting = connect(&config, &client, node, generation, purpose);
            (generation, purpose, contain_task(Box::pin(connecting)).await)
        });
        self.dials.insert(generation, DialState::Pending(attempt));
    }

    /// Converts the result to an input. Returns `None` and drops the connection if the attempt was cancelled meanwhile.
    fn end_attempt(&mut self, (generation, purpose, outcome): Attempt) -> Option<Input> {
        self.dials.remove(&generation)?;
        self.sentinels.iter().for_each(|sentinels| sentinels.reached(outcome.is_ok()));
        let (connection, replication) = match outcome {
            Ok(reached) => reached,
            Err(error) => return Some(Input::DialFailed(generation, error)),
        };
        let current = self.client.dispatcher().connection().cloned();
        let is_same_server =
            current.is_some_and(|current| same_server(&connection, &current).is_some());
        let role = replication.role;
        self.dials.insert(generation, DialState::Ready(Arc::new(connection), replication, purpose));
        Some(match purpose {
            Purpose::Serve if is_same_server => Input::SameServer(generation, role),
            _ => Input::DialReady(generation, role),
        })
    }

    fn cancel(&mut self, generation: Generation) {
        if let Some(DialState::Pending(task)) = self.dials.remove(&generation) {
            task.abort();
        }
    }

    /// Attaches the next connection. If non-idempotent commands are in flight, first asks the previous node whether it
    /// has executed them.
    fn drain_and_attach(&mut self, next: Generation, reason: String, busy: Millis) {
        self.stop_replacing();
        // A liveness check on the same server has already asked about them.
        let has_asked = |old: &Connection| match self.dials.get(&next) {
            Some(DialState::Ready(connection, _, purpose)) => {
                *purpose == Purpose::CheckLiveness && same_server(connection, old).is_some()
            }
            _ => true,
        };
        if self.client.connection_to_drain().is_none_or(|old| has_asked(&old)) {
            return self.attach(next, &reason);
        }
        self.client.update_and_flush(Dispatcher::retire_replaced);
        self.prepare_drain();
        let (client, drain) = (Arc::clone(&self.client), self.drain.take());
        let task = tokio::spawn(async move {
            if let Some(drain) = drain
                && drain.settle(&client, busy).await
            {
                client.update_and_flush(Dispatcher::nothing_ran);
            }
            client.send_input(Input::Drained);
        });
        self.replacing = Some(Replacing { next, reason, task });
    }

    fn prepare_drain(&mut self) {
        let Some(connection) = self.client.connection_to_drain() else { return };
        if self.drain.as_ref().is_none_or(|drain| !drain.is_from(&connection)) {
            self.drain = Some(Drain::prepare(&self.config, connection));
        }
    }

    fn attach_after_drain(&mut self) {
        if let Some(Replacing { next, reason, .. }) = self.replacing.take() {
            self.attach(next, &reason);
        }
    }

    /// Cancels a pending replacement, and returns the generation of the connection that was waiting.
    fn stop_replacing(&mut self) -> Option<Generation> {
        let Replacing { next, task, .. } = self.replacing.take()?;
        task.abort();
        self.dials.remove(&next);
        Some(next)
    }

    fn detach(&mut self, generation: Generation, reason: &str) {
        // If the connection was still waiting to be attached, the one that it should have replaced is closed, too.
        let replaced =
            self.replacing.as_ref().is_some_and(|replacing| replacing.next == generation);
        let current = self.client.dispatcher().connection().map(|connection| connection.generation);
        let generation = if replaced { current.unwrap_or(generation) } else { generation };
        self.stop_replacing();
        self.leave_heartbeat_group();
        self.client.detach(generation, reason);
    }

    fn attach(&mut self, generation: Generation, reason: &str) {
        let Some(DialState::Ready(connection, replication, _)) = self.dials.remove(&generation)
        else {
            return;
        };
        self.reports.resume(&self.client);
        self.drain = None;
        self.leave_heartbeat_group();
        self.membership = self
            .config
            .timings
            .heartbeat
            .map(|_| Membership::new(&connection, self.heartbeat_kind()));
        self.client.attach(&connection, &replication, reason);
        self.reports.attached(&connection.node, &self.client);
        for warning in connection.take_warnings() {
            self.client.outbox.notify(warning);
        }
        let client = Arc::clone(&self.client);
        let reader = tokio::spawn(read_replies(Arc::clone(&client), Arc::clone(&connection)));
        tokio::spawn(async move {
            // After a panic, nobody would read from the connection.
            let reason = reader.await.unwrap_or_else(|error| format!("internal error: {error}"));
            if connection.was_used() {
                client.send_input(Input::ConnectionUsed(generation));
            }
            client.send_input(Input::ConnectionClosed(generation, reason));
        });
    }

    /// Leaves the group, and makes its other clients check the node.
    fn leave_heartbeat_group(&mut self) {
        if let Some(membership) = self.membership.take() {
            membership.wake_all();
        }
    }

    /// Only clients with the same kind of heartbeat can share one.
    fn heartbeat_kind(&self) -> &'static str {
        match &self.config.endpoint {
            // A connection in `MONITOR` cannot send `ROLE`.
            _ if self.client.is_monitor() => "listener",
            Endpoint::Sentinel(group) if group.role == WantedRole::Replica => "reader",
            Endpoint::Sentinel(_) => "writer",
            Endpoint::Standalone(_) | Endpoint::Unix(_) => "any",
        }
    }

    fn end(&mut self) {
        self.ended = true;
        self.stop_replacing();
        self.client.close();
        self.client.outbox.notify(Notice::Ended);
    }
}

/// Waits until `at`, or until the heartbeat group wakes a client that is `asleep`.
async fn time_to_tick(membership: Option<&Membership>, at: Instant, asleep: Option<Idle>) {
    match (membership, asleep) {
        (Some(membership), Some(idle)) => tokio::select! {
            () = sleep_until(at) => {}
            () = membership.woken(idle == Idle::Full) => {}
        },
        _ => sleep_until(at).await,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn nothing_is_left_of_an_attempt_that_failed() {
        let nobody = Endpoint::Unix("/nonexistent/redis.sock".into());
        let (mut driver, _inputs) = prepare(Config::for_tests(nobody));
        driver.handle(Input::Connect);
        for _ in 0..5 {
            let attempt = driver.attempts.join_next().await.expect("there is one");
            let failed =
                driver.end_attempt(attempt.expect("it ends")).expect("it was not cancelled");
            assert!(matches!(failed, Input::DialFailed(..)));
            driver.handle(failed);
            assert_eq!(driver.dials.len(), 0);
            driver.handle(Input::Reconnect);
        }
    }
}
