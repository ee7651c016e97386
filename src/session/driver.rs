//! Executes the machine's decisions, with tasks, sockets and clocks.

use super::heartbeat::Member;
use super::machine::{Health, Machine, Policy};
use super::parting::Parting;
use super::reach::reach;
use super::reports::Reports;
use crate::address::Address;
use crate::client::{Client, Generation, Input, read_replies};
use crate::config::{Config, Endpoint, WantedRole};
use crate::connection::{Link, Replication, same_server};
use crate::contain::contain_task;
use crate::error::Error;
use crate::outbox::Notice;
use crate::pipeline::{Gate, Pipeline, Rest};
use crate::sentinel::{News, PeerReport, Subscription};
use crate::session::actions::{Action, Purpose};
use crate::time::{Millis, OUTAGE, TICK, duration};
use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};
use tokio::task::{AbortHandle, JoinHandle, JoinSet};
use tokio::time::{Instant, sleep_until};

/// A running session, as the binding uses it.
#[derive(Clone)]
pub struct SessionHandle {
    /// The client it serves.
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
        knows_all: Arc::default(),
        attempts: JoinSet::new(),
        dials: HashMap::new(),
        reports: Reports::default(),
        parting: None,
        replacing: None,
        member: None,
        ended: false,
    };
    (driver, receiver)
}

/// A connection that is not in use yet.
enum Dialled {
    Pending(AbortHandle),
    Ready(Arc<Link>, Replication, Purpose),
}

/// What becomes of an attempt to connect.
type Attempt = (Generation, Purpose, Result<(Link, Replication), Error>);

struct Driver {
    config: Arc<Config>,
    client: Arc<Client>,
    machine: Machine,
    /// Of the machine, after the last input.
    health: Arc<Mutex<Health>>,
    sentinels: Option<Subscription>,
    /// What Sentinels repeat is of no use at the moment.
    knows_all: Arc<AtomicBool>,
    attempts: JoinSet<Attempt>,
    dials: HashMap<Generation, Dialled>,
    reports: Reports,
    /// For the connection in use, as soon as its successor is being connected.
    parting: Option<Parting>,
    replacing: Option<Replacing>,
    /// Among the clients of the node in use, if it has heartbeats while it is idle.
    member: Option<Member>,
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
            let rest = self.client.rest();
            let (at, asleep) = self.next_tick(last, rest);
            let input = tokio::select! {
                biased;
                Some(attempt) = self.attempts.join_next() => {
                    // Otherwise it was cancelled.
                    let Ok(attempt) = attempt else { continue };
                    let Some(input) = self.end_attempt(attempt) else { continue };
                    input
                }
                () = time_to_tick(self.member.as_ref(), at, asleep.then_some(rest)) => {
                    last = Instant::now();
                    self.tick()
                }
                () = self.client.rest_ended(), if rest != Rest::None => {
                    last = Instant::now();
                    continue;
                }
                Some(input) = inputs.recv() => input,
            };
            self.client.faults.at("driver");
            self.take(input);
        }
    }

    fn tick(&mut self) -> Input {
        self.client.expire();
        self.client.check_delivery();
        self.report();
        let silent = self.client.silent_for();
        if silent >= TICK / 2 {
            self.member.iter().for_each(Member::alarm);
        }
        Input::Tick { silent }
    }

    /// When to check the client next, and whether another one sends heartbeats until then.
    fn next_tick(&mut self, last: Instant, rest: Rest) -> (Instant, bool) {
        let now = self.client.now();
        let after = |millis: Millis| Instant::now() + duration(millis.min(u32::MAX.into()));
        let wanted = after(self.machine.next_tick(now));
        let at_rest = self.reports.are_told() && self.machine.is_at_rest(now);
        self.knows_all.store(at_rest && self.machine.is_agreed(), Ordering::Relaxed);
        if let Some(member) = self.member.as_mut().filter(|_| !at_rest) {
            member.alarm();
            member.resign();
        }
        let overdue = match rest {
            // Frequent inputs must not delay it for ever.
            Rest::None => return (wanted.min(last + duration(TICK)), false),
            Rest::Blocked(deadline) => {
                after(deadline.saturating_sub(now)).max(last + duration(TICK))
            }
            Rest::Full => after(u64::MAX),
        };
        if at_rest {
            let Some(member) = &mut self.member else { return (overdue, false) };
            // The next heartbeat reports the offset of the last writes.
            let awaits_offset = self.client.pipeline().tracker.awaits_offset();
            if member.may_sleep(rest == Rest::Full) && !awaits_offset {
                // Proxies close idle connections, and one address may lead to different servers.
                return (overdue.min(last + duration(OUTAGE / 3)), true);
            }
            if rest != Rest::Full {
                // Its heartbeats are answered when it is.
                member.resign();
            }
        }
        (wanted.min(overdue), false)
    }

    fn take(&mut self, input: Input) {
        self.client.notice_standstill(self.client.now());
        let is_awake = matches!(input, Input::Awake);
        let is_role = matches!(input, Input::LinkRole(..));
        match &input {
            Input::Connect if self.sentinels.is_none() => self.listen(),
            Input::Parted => self.attach_parted(),
            Input::News(news) if matches!(&news.report, PeerReport::Down(why) if why.is_auth()) => {
                self.listen_anew();
            }
            _ => {}
        }
        let actions = self.machine.handle(self.client.now(), input);
        // First, so that a listener sees the new state.
        *self.health.lock().unwrap_or_else(PoisonError::into_inner) = self.machine.health();
        for action in actions {
            self.carry_out(action);
        }
        if is_awake {
            self.client.regulate(|pipeline| pipeline.stood_still = false);
        }
        if is_role {
            self.client.regulate(|pipeline| pipeline.was_demoted = false);
        }
    }

    fn carry_out(&mut self, action: Action) {
        match action {
            Action::AskSentinels => self.sentinels.iter().for_each(Subscription::ask),
            Action::Dial { generation, node, purpose } => self.dial(generation, node, purpose),
            Action::CancelDial(generation) => self.cancel(generation),
            Action::Attach(generation, reason, busy) => {
                self.part_and_attach(generation, reason, busy);
            }
            Action::Abandon(node) => {
                self.client.pipeline().abandon_promotion();
                self.reports.abandon(node, &self.client);
            }
            Action::FailoverStatus(status) => {
                self.client.pipeline().set_failover_status(status, self.client.now());
            }
            Action::BeginReport => self.reports.begin(&self.client),
            Action::Detach(generation, reason) => self.detach(generation, &reason),
            Action::Gate(gate) => {
                self.parting.take_if(|_| gate == Gate::Open);
                self.client.regulate(|pipeline| pipeline.gate = gate);
            }
            Action::Heartbeat => self.client.beat(),
            Action::FailWaiting(codes, message) => self.client.fail_waiting(codes, &message),
            Action::Cause(cause) => self.client.regulate(|pipeline| pipeline.cause = cause),
            Action::Notify(Notice::Failover(report)) => {
                self.reports.failover = Some(report);
                self.report();
            }
            Action::Notify(notice) => self.client.outbox.notify(notice),
            Action::End => self.end(),
        }
    }

    /// Not before the next connection is in use, which may have to repeat writes.
    fn report(&mut self) {
        if self.replacing.is_none() {
            self.reports.tell(&self.client);
        }
    }

    /// Listens to the Sentinels, together with all clients that have the same settings.
    fn listen(&mut self) {
        let (client, knows_all) = (Arc::clone(&self.client), Arc::clone(&self.knows_all));
        let listener = Box::new(move |news: Option<&Arc<News>>| match news {
            Some(news) if news.repeats && knows_all.load(Ordering::Relaxed) => {}
            Some(news) => client.tell(Input::News(Arc::clone(news))),
            None => client.pulse(),
        });
        let Some(sentinels) = Subscription::new(&self.config, listener) else { return };
        self.client.pulse();
        self.machine.view = sentinels.view();
        self.sentinels = Some(sentinels);
    }

    /// A Sentinel refuses a login that may be that of another client: the application may have changed its own.
    fn listen_anew(&mut self) {
        if self.sentinels.as_ref().is_some_and(|old| !old.suits(&self.config)) {
            self.listen();
        }
    }

    fn dial(&mut self, generation: Generation, node: Address, purpose: Purpose) {
        let (config, client) = (Arc::clone(&self.config), Arc::clone(&self.client));
        if self.client.unsettled_link().is_some_and(|link| link.node != node) {
            self.prepare_parting();
        }
        let attempt = self.attempts.spawn(async move {
            let way = reach(&config, &client, node, generation, purpose);
            (generation, purpose, contain_task(Box::pin(way)).await)
        });
        self.dials.insert(generation, Dialled::Pending(attempt));
    }

    /// `None` if it was cancelled meanwhile: then its connection is dropped here.
    fn end_attempt(&mut self, (generation, purpose, outcome): Attempt) -> Option<Input> {
        self.dials.remove(&generation)?;
        self.sentinels.iter().for_each(|sentinels| sentinels.reached(outcome.is_ok()));
        let (link, said) = match outcome {
            Ok(reached) => reached,
            Err(error) => return Some(Input::DialFailed(generation, error)),
        };
        let used = self.client.pipeline().link().cloned();
        let leads_back = used.is_some_and(|used| same_server(&link, &used).is_some());
        let role = said.role;
        self.dials.insert(generation, Dialled::Ready(Arc::new(link), said, purpose));
        Some(match purpose {
            Purpose::Serve if leads_back => Input::LedBack(generation, role),
            _ => Input::DialReady(generation, role),
        })
    }

    fn cancel(&mut self, generation: Generation) {
        if let Some(Dialled::Pending(task)) = self.dials.remove(&generation) {
            task.abort();
        }
    }

    /// Asks a responsive node first whether it has executed the unanswered commands, if there are unsafe
    /// ones.
    fn part_and_attach(&mut self, next: Generation, reason: String, busy: Millis) {
        self.stop_replacing();
        // A connection to the same server has asked already.
        let has_asked = |old: &Link| match self.dials.get(&next) {
            Some(Dialled::Ready(link, _, purpose)) => {
                *purpose == Purpose::Witness && same_server(link, old).is_some()
            }
            _ => true,
        };
        if self.client.unsettled_link().is_none_or(|old| has_asked(&old)) {
            return self.attach(next, &reason);
        }
        self.client.regulate(Pipeline::retire_replaced);
        self.prepare_parting();
        let (client, parting) = (Arc::clone(&self.client), self.parting.take());
        let task = tokio::spawn(async move {
            if let Some(parting) = parting
                && parting.settle(&client, busy).await
            {
                client.regulate(Pipeline::nothing_ran);
            }
            client.tell(Input::Parted);
        });
        self.replacing = Some(Replacing { next, reason, task });
    }

    fn prepare_parting(&mut self) {
        let Some(link) = self.client.unsettled_link() else { return };
        if self.parting.as_ref().is_none_or(|parting| !parting.is_from(&link)) {
            self.parting = Some(Parting::prepare(&self.config, link));
        }
    }

    fn attach_parted(&mut self) {
        if let Some(Replacing { next, reason, .. }) = self.replacing.take() {
            self.attach(next, &reason);
        }
    }

    /// Another connection is wanted, or none.
    fn stop_replacing(&mut self) -> Option<Generation> {
        let Replacing { next, task, .. } = self.replacing.take()?;
        task.abort();
        self.dials.remove(&next);
        Some(next)
    }

    fn detach(&mut self, generation: Generation, reason: &str) {
        // The connection that it should have replaced is closed, too.
        let replaced =
            self.replacing.as_ref().is_some_and(|replacing| replacing.next == generation);
        let current = self.client.pipeline().link().map(|link| link.generation);
        let generation = if replaced { current.unwrap_or(generation) } else { generation };
        self.stop_replacing();
        self.alarm_others();
        self.client.detach(generation, reason);
    }

    fn attach(&mut self, generation: Generation, reason: &str) {
        let Some(Dialled::Ready(link, said, _)) = self.dials.remove(&generation) else { return };
        self.reports.resume(&self.client);
        self.parting = None;
        self.alarm_others();
        self.member = self.config.timings.heartbeat.map(|_| Member::new(&link, self.kind()));
        self.client.attach(&link, &said, reason);
        self.reports.attached(&link.node, &self.client);
        for warning in link.take_warnings() {
            self.client.outbox.notify(warning);
        }
        let client = Arc::clone(&self.client);
        let reader = tokio::spawn(read_replies(Arc::clone(&client), Arc::clone(&link)));
        tokio::spawn(async move {
            // After a panic, nobody would read from the connection.
            let reason = reader.await.unwrap_or_else(|error| format!("internal error: {error}"));
            if link.was_used() {
                client.tell(Input::LinkUsed(generation));
            }
            client.tell(Input::LinkClosed(generation, reason));
        });
    }

    /// Makes the other clients of the node check it.
    fn alarm_others(&mut self) {
        if let Some(member) = self.member.take() {
            member.alarm();
        }
    }

    /// The kind of heartbeat that this client needs.
    fn kind(&self) -> &'static str {
        match &self.config.endpoint {
            // It cannot use ROLE.
            _ if self.client.listens() => "listener",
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

/// Waits until then, or until a client that is `asleep` is called.
async fn time_to_tick(member: Option<&Member>, at: Instant, asleep: Option<Rest>) {
    match (member, asleep) {
        (Some(member), Some(rest)) => tokio::select! {
            () = sleep_until(at) => {}
            () = member.called(rest == Rest::Full) => {}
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
        driver.take(Input::Connect);
        for _ in 0..5 {
            let attempt = driver.attempts.join_next().await.expect("there is one");
            let failed =
                driver.end_attempt(attempt.expect("it ends")).expect("it was not cancelled");
            assert!(matches!(failed, Input::DialFailed(..)));
            driver.take(failed);
            assert_eq!(driver.dials.len(), 0);
            driver.take(Input::Reconnect);
        }
    }
}
