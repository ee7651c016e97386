//! The task that monitors one Sentinel: it polls the Sentinel and subscribes to its events.

use super::connect::{Authenticated, Messages, Transport};
use super::event::{SentinelEvent, parse};
use super::query::{Answer, Directory, Queries};
use crate::address::Address;
use crate::config::{Config, SentinelGroup};
use crate::connection::{Resolved, connect_resolved, note_connected, resolve};
use crate::contain::contain_task;
use crate::error::Error;
use crate::faults::Faults;
use crate::login::Credentials;
use crate::outbox::{Notice, Server};
use crate::sync::Lock;
use crate::time::{Millis, duration, millis, timeout_with_rtt};
use crate::tls::{handshake_error, handshake_timed_out};
use futures_util::{FutureExt, StreamExt};
use std::pin::pin;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsConnector;

/// With a subscription, queries only make up for lost events. Sentinels check their nodes as often.
const POLL_INTERVAL_MS: Millis = 1_000;
/// Without a subscription, the client depends on queries alone.
const UNSUBSCRIBED_POLL_INTERVAL_MS: Millis = 200;
/// The Sentinel client specification asks to pass over a Sentinel after "a few hundreds of milliseconds".
pub(super) const REPLY_TIMEOUT_MS: Millis = 400;
/// The same for the TLS handshake, the login and the subscription.
const SETUP_TIMEOUT_MS: Millis = 1_000;
/// A Sentinel that has been passed over loses its connection after this long.
const GIVE_UP_TIMEOUT_MS: Millis = 10_000;
/// A longer delay is caused by the Sentinel, and not by the network.
const MAX_ROUND_TRIP_MS: Millis = 1_000;
/// The delay between attempts to connect doubles within these bounds.
const MIN_RECONNECT_DELAY_MS: Millis = 100;
const MAX_RECONNECT_DELAY_MS: Millis = 400;
/// While other Sentinels answer, a name that does not resolve causes at most one lookup in this time.
const FAILED_LOOKUP_INTERVAL: Duration = Duration::from_secs(1);
/// The shortest time between two logins with new credentials.
const REAUTH_INTERVAL: Duration = Duration::from_secs(1);
/// The additional wait after such a login has failed doubles within these bounds.
const MIN_REAUTH_RETRY_DELAY: Duration = Duration::from_secs(4);
const MAX_REAUTH_RETRY_DELAY: Duration = Duration::from_secs(60);

/// What the client has learned while connecting to a Sentinel.
#[derive(Debug, Clone, Default)]
pub struct Access {
    /// False if the Sentinel denies or does not offer subscriptions.
    pub subscribed: bool,
    /// The Sentinel has no password, but the client has sent one.
    pub needless_password: bool,
    /// Unknown before Redis 6.2, and if the ACL denies `SENTINEL MYID`.
    pub run_id: Option<String>,
}

impl Access {
    pub fn poll_interval(&self) -> Millis {
        if self.subscribed { POLL_INTERVAL_MS } else { UNSUBSCRIBED_POLL_INTERVAL_MS }
    }
}

/// An input of the view. All but the last few come from one Sentinel.
#[derive(Debug, Clone)]
pub enum PeerReport {
    /// The Sentinel is connected.
    Up(Access),
    /// The Sentinel has replied to a poll.
    Answer(Answer),
    /// The Sentinel has published an event of the group.
    Event(SentinelEvent),
    /// The other Sentinels that it knows.
    Directory(Directory),
    /// Whether the Sentinel is in TILT mode, in which it distrusts its clock and takes no action.
    Tilt(bool),
    /// The Sentinel is unreachable, or its reply is late.
    Down(Error),
    /// The round trip time to the Sentinel.
    RoundTrip(Millis),
    /// Whether a client could connect to the reported node.
    Reached(bool),
    /// A client has found no node, or its node refuses writes.
    Unserved,
    /// A warning about commands that the Sentinel does not offer, or a password that it rejects.
    Warning(Notice),
    /// Time has passed.
    Tick,
}

/// Passes a report to the group.
pub type Reporter = Box<dyn Fn(PeerReport) + Send + Sync>;

/// Tells whether any Sentinel of the group answers.
pub type HasAnswer = Box<dyn Fn() -> bool + Send + Sync>;

pub struct Peer {
    config: Arc<Config>,
    group: SentinelGroup,
    address: Address,
    reports: Reporter,
    has_answer: HasAnswer,
    /// Makes the task poll now, or reconnect now.
    wake: Arc<Notify>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// Set while the Sentinel is connected.
    access: Option<Access>,
    /// The state that was last reported to the group.
    is_up: bool,
    /// No poll has succeeded since the last login.
    awaits_first_poll: bool,
    /// The shorter of the two is taken as the latency of the network.
    last_round_trips: Option<[Millis; 2]>,
    /// When and how the last lookup of the name has failed, if it has.
    failed_lookup: Option<(Instant, Error)>,
}

/// A Sentinel needs two connections, because in RESP2 a connection with subscriptions accepts no queries.
struct Connections {
    queries: Queries,
    /// `None` if the Sentinel offers no subscription.
    messages: Option<Messages>,
    credentials: Credentials,
}

impl Peer {
    /// Creates a peer; [`Peer::run`] does the work.
    pub fn new(
        config: Arc<Config>,
        group: SentinelGroup,
        address: Address,
        reports: Reporter,
        has_answer: HasAnswer,
        wake: Arc<Notify>,
    ) -> Self {
        Self { config, group, address, reports, has_answer, wake, state: Mutex::default() }
    }

    /// Runs until its task is aborted.
    pub async fn run(self) {
        let mut delay = MIN_RECONNECT_DELAY_MS;
        loop {
            let session = async {
                let connections = self.connect(None).await?;
                let connected_at = Instant::now();
                let error = self.monitor(connections).await;

                // After a useful connection, the next attempt is made at once. If it is refused, the Sentinel's process
                // has ended, which matters during a failover.
                let has_lasted = connected_at.elapsed() >= duration(MAX_RECONNECT_DELAY_MS);
                if has_lasted && !self.state().awaits_first_poll {
                    delay = 0;
                }
                Err::<(), _>(error)
            };
            if let Err(error) = contain_task(Box::pin(session)).await {
                self.report_down(error);
            }

            // Any number of wake-ups cause one attempt.
            let _ = timeout(duration(delay), self.wake.notified()).await;
            delay = (delay * 2).clamp(MIN_RECONNECT_DELAY_MS, MAX_RECONNECT_DELAY_MS);
        }
    }

    /// Connects and polls once, instead of running.
    pub async fn probe(self) -> Option<Vec<PeerReport>> {
        let mut connections = self.connect(None).await.ok()?;
        self.ask(&mut connections.queries).await.ok()
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.locked()
    }

    fn round_trip(&self) -> Millis {
        self.state()
            .last_round_trips
            .map_or(0, |[before, last]| before.min(last).min(MAX_ROUND_TRIP_MS))
    }

    /// Records the round trip of a reply that has just arrived.
    fn measure(&self, sent_at: Instant) {
        let latest = millis(sent_at.elapsed());
        let mut state = self.state();
        let previous = state.last_round_trips.map_or(latest, |[_, last]| last);
        state.last_round_trips = Some([previous, latest]);
    }

    /// Any report shows that the Sentinel is up.
    fn report(&self, report: PeerReport) {
        let mut state = self.state();
        if !state.is_up {
            state.is_up = true;
            (self.reports)(PeerReport::Up(state.access.clone().unwrap_or_default()));
        }
        (self.reports)(report);
    }

    fn report_down(&self, mut error: Error) {
        if let Some(dialled) =
            self.config.nat.lookup(&self.address).filter(|it| *it != self.address)
        {
            error = error.hint(format_args!("natMap translates the address to {dialled}"));
        }
        self.state().is_up = false;
        (self.reports)(PeerReport::Down(error.at(format!("Sentinel {}", self.address))));
    }

    /// Waits for a step. If it takes longer than `work` plus some round trips, the Sentinel is reported as down, so
    /// that the others decide without it. Its connection is kept for longer, because a new one would be no faster.
    async fn with_timeout<T>(
        &self,
        work: Millis,
        step: impl Future<Output = Result<T, Error>>,
        late: impl Fn(Duration) -> Error,
    ) -> Result<T, Error> {
        let configured = self.config.timings.sentinel;
        let wait =
            configured.unwrap_or_else(|| duration(timeout_with_rtt(work, self.round_trip())));
        let mut step = pin!(step);
        let mut waited = Duration::ZERO;

        loop {
            if let Ok(outcome) = timeout(wait, &mut step).await {
                return outcome;
            }
            waited += wait;
            if waited >= configured.unwrap_or(duration(GIVE_UP_TIMEOUT_MS)) {
                return Err(late(waited));
            }
            self.report_down(late(waited));
        }
    }

    /// Opens both connections. Without `credentials`, the application is asked for them.
    async fn connect(&self, credentials: Option<Credentials>) -> Result<Connections, Error> {
        let reachable = self.config.nat.reachable(&self.address).await;
        let found = self.resolve(&reachable).await?;
        let (for_queries, for_events) =
            tokio::try_join!(self.open(&reachable, &found), self.open(&reachable, &found))?;

        let credentials = match credentials {
            Some(credentials) => credentials,
            // This has a longer timeout, because the application may have to fetch the password.
            None => self.group.login.credentials(self.config.timings.connect).await?,
        };

        let sent_at = Instant::now();
        // Several Sentinels may share an address. The run id is that of the one whose events are received.
        let logins = async {
            tokio::try_join!(
                Authenticated::new(for_queries, &credentials, false),
                Authenticated::new(for_events, &credentials, true)
            )
        };
        let (for_queries, mut for_events) =
            self.with_timeout(SETUP_TIMEOUT_MS, logins, Error::unanswered).await?;
        self.measure(sent_at);
        note_connected(&reachable);

        let run_id = for_events.run_id.take();
        let needless_password = for_events.auth_error.is_some();
        let subscribing = for_events.subscribe(&credentials);
        let messages = self.with_timeout(SETUP_TIMEOUT_MS, subscribing, Error::unanswered).await?;

        let (connection, allowance) = for_queries.into_multiplexed().await?;
        let subscribed = messages.is_some();
        self.state().access = Some(Access { subscribed, needless_password, run_id });

        // The view needs the run id before another Sentinel lists this one, or it would be discovered a second time. But
        // a data node accepts the login too, so once a first poll has failed, only a successful one counts.
        let has_poll_failed = std::mem::replace(&mut self.state().awaits_first_poll, true);
        if !has_poll_failed {
            self.report(PeerReport::RoundTrip(self.round_trip()));
        }

        let queries = Queries::new(connection, self.group.clone(), allowance);
        Ok(Connections { queries, messages, credentials })
    }

    /// A name may stay in the configuration long after its Sentinel is gone. While other Sentinels answer, a recent
    /// failure is returned again, so that the name server is not asked at every attempt.
    async fn resolve(&self, reachable: &Address) -> Result<Resolved, Error> {
        let failed_lookup = self.state().failed_lookup.clone();
        // Without a family, a failure has taken two lookups.
        let lookups = if self.config.family == 0 { 2 } else { 1 };
        if let Some((at, error)) = failed_lookup
            && at.elapsed() < FAILED_LOOKUP_INTERVAL * lookups
            && (self.has_answer)()
        {
            return Err(error);
        }

        let lookup = resolve(reachable, self.config.family);
        let late = |limit| Error::lookup_timed_out(&reachable.host, limit);
        let found = self.with_timeout(GIVE_UP_TIMEOUT_MS, lookup, late).await;
        self.state().failed_lookup =
            found.as_ref().err().map(|error| (Instant::now(), error.clone()));
        found
    }

    async fn open(
        &self,
        reachable: &Address,
        found: &Resolved,
    ) -> Result<Box<dyn Transport>, Error> {
        // The duration of a round trip is not known yet, so the longest timeout applies.
        let connecting = Box::pin(connect_resolved(&self.config, reachable, found.clone()));
        let late = |limit| Error::timed_out_after("connecting", limit, "");
        let tcp = self.with_timeout(GIVE_UP_TIMEOUT_MS, connecting, late).await?;

        let Some(tls) = &self.group.tls else { return Ok(Box::new(tcp)) };
        let host = &reachable.host;
        let handshake = TlsConnector::from(tls.config().await).connect(tls.name_for(host)?, tcp);
        let handshake = async { handshake.await.map_err(|error| handshake_error(host, &error)) };
        let stream =
            self.with_timeout(SETUP_TIMEOUT_MS, Box::pin(handshake), handshake_timed_out).await?;

        // The application may be busy, which says nothing about the Sentinel.
        let accepting = tls.accept(Server::Sentinel, reachable, stream.get_ref().1);
        let accepted = timeout(self.config.timings.connect, accepting).await;
        accepted.map_err(|_| Error::timed_out("checkServerIdentity"))??;
        Ok(Box::new(stream))
    }

    /// Queries and listens until the Sentinel is lost.
    async fn monitor(&self, mut connections: Connections) -> Error {
        Faults::of(&self.config).at("sentinel");
        loop {
            let Connections { queries, messages, credentials } = connections;
            let poll = duration(
                self.state().access.as_ref().map_or(POLL_INTERVAL_MS, Access::poll_interval),
            );
            let messages = messages.unwrap_or_else(|| Box::pin(futures_util::stream::pending()));

            // These run concurrently, so that a slow reply does not delay events.
            connections = tokio::select! {
                biased;
                error = self.listen(messages) => return error,
                error = self.poll(queries, poll) => return error,
                next = Box::pin(self.reauthenticate(&credentials)) => next,
            };
        }
    }

    /// Waits for new credentials, and returns new connections that use them. A RESP2 subscriber cannot send `AUTH`, and
    /// no event is missed this way, because the old connections stay in use until then.
    async fn reauthenticate(&self, used: &Credentials) -> Connections {
        let login = &self.group.login;
        let mut delay = MIN_REAUTH_RETRY_DELAY;
        let mut was_rejected = false;
        loop {
            sleep(REAUTH_INTERVAL).await;
            let credentials = login.changed_from(used).await;
            let error = match self.connect(Some(credentials.clone())).await {
                Ok(connections) => return connections,
                Err(error) => error,
            };

            if error.is_auth()
                && !std::mem::replace(&mut was_rejected, true)
                && login.mark_rejected()
            {
                let message = format!(
                    "Sentinel {} rejected the new password; open connections keep their credentials, and the login is retried: {error}",
                    self.address
                );
                self.report(PeerReport::Warning(Notice::Warning("REDIS_REAUTH_FAILED", message)));
            }

            // The Sentinel may not know the new password yet. Another password is tried without this delay.
            let _ = timeout(delay, login.changed_from(&credentials)).await;
            delay = (delay * 2).min(MAX_REAUTH_RETRY_DELAY);
        }
    }

    async fn listen(&self, mut messages: Messages) -> Error {
        while let Some(message) = messages.next().await {
            let payload: String = message.get_payload().unwrap_or_default();
            if let Some(report) = parse(message.get_channel_name(), &payload, &self.group.name) {
                self.report(report);
            }
        }
        Error::protocol("the subscription ended")
    }

    /// Polls once, and measures the round trip.
    async fn ask(&self, queries: &mut Queries) -> Result<Vec<PeerReport>, Error> {
        let sent_at = Instant::now();
        let late = |_| Error::timed_out("the answer");
        let reports = self.with_timeout(REPLY_TIMEOUT_MS, queries.reports(), late).await?;
        self.measure(sent_at);
        Ok(reports)
    }

    /// Polls at the interval, and when the task is woken.
    async fn poll(&self, mut queries: Queries, interval: Duration) -> Error {
        loop {
            // This poll serves all earlier wake-ups.
            self.wake.notified().now_or_never();
            let reports = match self.ask(&mut queries).await {
                Ok(reports) => reports,
                Err(error) => return error,
            };

            self.state().awaits_first_poll = false;
            self.report(PeerReport::RoundTrip(self.round_trip()));
            for report in reports {
                self.report(report);
            }

            let _ = timeout(interval, self.wake.notified()).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::{Endpoint, WantedRole};
    use std::net::TcpListener;
    use tokio::sync::mpsc::unbounded_channel;

    #[tokio::test]
    async fn many_wake_ups_cause_one_attempt() {
        let closed = TcpListener::bind("127.0.0.1:0").expect("a port");
        let port = closed.local_addr().expect("an address").port();
        drop(closed);
        let address = Address::new("127.0.0.1", port);
        let group = group(&address);
        let config = Arc::new(Config::for_tests(Endpoint::Sentinel(group.clone())));

        let (failures, mut failed) = unbounded_channel();
        let reports = Box::new(move |report| {
            if matches!(report, PeerReport::Down(_)) {
                failures.send(Instant::now()).expect("the test waits for it");
            }
        });

        let wake = Arc::new(Notify::new());
        for _ in 0..1000 {
            wake.notify_one();
        }
        let peer = Peer::new(config, group, address, reports, Box::new(|| false), wake);

        let three = async {
            failed.recv().await;
            (failed.recv().await, failed.recv().await)
        };
        let (woken, next) = tokio::select! {
            () = peer.run() => unreachable!("it never ends by itself"),
            (woken, next) = three => (woken.expect("a time"), next.expect("a time")),
        };

        assert!(
            next - woken >= duration(MIN_RECONNECT_DELAY_MS),
            "only the second attempt skips the delay"
        );
    }

    fn group(seed: &Address) -> SentinelGroup {
        SentinelGroup {
            name: "mymaster".into(),
            seeds: vec![seed.clone()],
            login: Arc::default(),
            tls: None,
            role: WantedRole::Master,
            learn: false,
        }
    }
}
