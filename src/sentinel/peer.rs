//! The task that keeps in touch with one Sentinel: it asks questions, and subscribes to events.

use super::ask::{Answer, Directory, Questions};
use super::event::{SentinelEvent, parse};
use super::metered::{Allowance, Metered};
use crate::address::Address;
use crate::config::{Config, SentinelGroup};
use crate::connection::connect_stream;
use crate::contain::contain_task;
use crate::error::Error;
use crate::faults::Faults;
use crate::login::Credentials;
use crate::time::{LIMIT, Millis, PERIOD, SENTINEL_ANSWER, SLOW, TICK, duration, millis, patience};
use crate::tls::{handshake_error, handshake_timed_out};
use futures_util::{FutureExt, StreamExt};
use redis::aio::{MultiplexedConnection, PubSub};
use redis::{AsyncConnectionConfig, RedisConnectionInfo};
use std::io;
use std::pin::{Pin, pin};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::sync::Notify;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

/// What was found when a Sentinel was connected.
#[derive(Debug, Clone, Default)]
pub struct Access {
    /// False if the ACL denies the subscription.
    pub subscribed: bool,
    /// It has no password, but the client has sent one.
    pub needless_password: bool,
    /// Its run id. Unknown before Redis 6.2, and if the ACL denies the question.
    pub run_id: Option<String>,
}

impl Access {
    /// Time between questions: short if the client depends on the answers, otherwise only for events that get lost.
    pub fn poll(&self) -> Millis {
        if self.subscribed { PERIOD } else { 2 * TICK }
    }
}

/// What the view is told, mostly of one Sentinel.
#[derive(Debug, Clone)]
pub enum PeerReport {
    /// It is connected.
    Up(Access),
    /// It answered.
    Answer(Answer),
    /// It published something about the group.
    Event(SentinelEvent),
    /// The other Sentinels that it knows.
    Directory(Directory),
    /// Whether it is in TILT mode: then it does not trust its clock, and takes no action.
    Tilt(bool),
    /// It cannot be reached, or its answer is late.
    Down(Error),
    /// How long its answers take.
    RoundTrip(Millis),
    /// Whether a client could connect to the node that they name.
    Reached(bool),
    /// Time has passed.
    Nothing,
}

/// Reports something to the group.
pub type Reports = Box<dyn Fn(PeerReport) + Send + Sync>;

/// See the module documentation.
pub struct Peer {
    config: Arc<Config>,
    group: SentinelGroup,
    address: Address,
    reports: Reports,
    /// Wakes it to ask the Sentinel now, and to connect now if that was lost.
    asked: Arc<Notify>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// While it is connected.
    access: Option<Access>,
    /// As the group was told last.
    is_up: bool,
    /// How long the last two answers took. The shorter one is the line's.
    took: Option<(Millis, Millis)>,
}

trait Stream: AsyncRead + AsyncWrite + Unpin + Send {}
impl<T: AsyncRead + AsyncWrite + Unpin + Send> Stream for T {}

/// A new connection, with TLS if configured.
type Wire = Box<dyn Stream>;
type Messages = Pin<Box<dyn futures_util::Stream<Item = redis::Msg> + Send>>;

/// A connection after its login.
struct Entered {
    stream: Metered<Wire>,
    allowance: Allowance,
    /// The error reply to the password.
    refusal: Option<String>,
    run_id: Option<String>,
}

impl Peer {
    /// Creates a peer; [`Peer::run`] does the work.
    pub fn new(
        config: Arc<Config>,
        group: SentinelGroup,
        address: Address,
        reports: Reports,
        asked: Arc<Notify>,
    ) -> Self {
        Self { config, group, address, reports, asked, state: Mutex::default() }
    }

    /// Runs until its task is aborted.
    pub async fn run(self) {
        let mut delay = TICK;
        loop {
            let touch = async {
                let (questions, messages) = self.connect().await?;
                // The first attempt is made at once. If the Sentinel's process has ended, it is refused,
                // which matters during a failover.
                delay = 0;
                Err::<(), _>(self.keep_in_touch(questions, messages).await)
            };
            if let Err(error) = contain_task(touch).await {
                self.report_down(error);
            }
            // Several wishes are one attempt.
            let _ = timeout(duration(delay), self.asked.notified()).await;
            // One that returns is followed within a second.
            delay = (delay * 2).clamp(TICK, SENTINEL_ANSWER);
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn round_trip(&self) -> Millis {
        self.state().took.map_or(0, |(before, last)| before.min(last).min(SLOW))
    }

    /// An answer has come to what was asked then.
    fn measure(&self, asked: Instant) {
        let (now, took) = (millis(asked.elapsed()), &mut self.state().took);
        *took = Some((took.map_or(now, |(_, last)| last), now));
    }

    /// Whatever it says shows that it is up.
    fn report(&self, report: PeerReport) {
        let mut state = self.state();
        if !std::mem::replace(&mut state.is_up, true) {
            (self.reports)(PeerReport::Up(state.access.clone().unwrap_or_default()));
        }
        (self.reports)(report);
    }

    fn report_down(&self, error: Error) {
        self.state().is_up = false;
        (self.reports)(PeerReport::Down(error.at(format!("Sentinel {}", self.address))));
    }

    /// Waits for a step. If that takes longer than its `work` and the line, the others decide without this Sentinel;
    /// its connection is kept until the limit, because a new one would be no faster.
    async fn in_time<T>(
        &self,
        work: Millis,
        step: impl Future<Output = Result<T, Error>>,
        late: impl Fn(Duration) -> Error,
    ) -> Result<T, Error> {
        let set = self.config.timings.sentinel;
        let wait = set.unwrap_or_else(|| duration(patience(work, self.round_trip())));
        let (mut step, mut waited) = (pin!(step), Duration::ZERO);
        loop {
            if let Ok(outcome) = timeout(wait, &mut step).await {
                return outcome;
            }
            waited += wait;
            if waited >= set.unwrap_or(duration(LIMIT)) {
                return Err(late(waited));
            }
            self.report_down(late(waited));
        }
    }

    /// Uses two connections, because in RESP2 a connection with subscriptions accepts no questions.
    async fn connect(&self) -> Result<(Questions, Option<Messages>), Error> {
        let (asked, heard) = tokio::try_join!(self.stream(), self.stream())?;
        // Only now, and with a longer time limit: the application may have to fetch the password.
        let credentials = self.group.login.credentials(self.config.timings.connect).await?;
        let since = Instant::now();
        // Several may share an address. The one that publishes counts.
        let both = async {
            tokio::try_join!(enter(asked, &credentials, false), enter(heard, &credentials, true))
        };
        let (asked, heard) = self.in_time(SLOW, both, Error::unanswered).await?;
        self.measure(since);
        let Entered { stream, allowance, refusal, run_id } = heard;
        // As in ioredis, a needless password is no error: the next step shows whether one is needed.
        let messages = self
            .in_time(SLOW, subscribe(stream, allowance), Error::unanswered)
            .await
            .map_err(|error| {
                if error.is_auth() {
                    credentials.refused(refusal.as_deref().unwrap_or_else(|| error.message()))
                } else {
                    error
                }
            })?;
        let config = AsyncConnectionConfig::new().set_response_timeout(None);
        let (connection, driver) =
            MultiplexedConnection::new_with_config(&no_handshake(), asked.stream, config)
                .await
                .map_err(|error| login_failed(&error))?;
        tokio::spawn(driver);
        let (subscribed, needless_password) = (messages.is_some(), refusal.is_some());
        self.state().access = Some(Access { subscribed, needless_password, run_id });
        self.report(PeerReport::RoundTrip(self.round_trip()));
        Ok((Questions::new(connection, self.group.clone(), asked.allowance), messages))
    }

    async fn stream(&self) -> Result<Wire, Error> {
        // Nothing tells yet how long the name and the line take.
        let late = |limit| Error::timed_out_after("connecting", limit, "");
        let tcp = self.in_time(LIMIT, connect_stream(&self.config, &self.address), late).await?;
        let Some(tls) = &self.group.tls else { return Ok(Box::new(tcp)) };
        let reachable = self.config.nat.reachable(&self.address).await;
        let host = &reachable.host;
        let securing = TlsConnector::from(tls.config().await).connect(tls.name_for(host)?, tcp);
        let securing = async { securing.await.map_err(|error| handshake_error(host, &error)) };
        let stream = self.in_time(SLOW, Box::pin(securing), handshake_timed_out).await?;
        tls.record_handshake(&reachable, stream.get_ref().1);
        tls.warn_about_expiry();
        Ok(Box::new(stream))
    }

    /// Asks and listens until the Sentinel is lost.
    async fn keep_in_touch(&self, questions: Questions, messages: Option<Messages>) -> Error {
        Faults::of(&self.config).at("sentinel");
        let poll = duration(self.state().access.as_ref().map_or(PERIOD, Access::poll));
        let messages = messages.unwrap_or_else(|| Box::pin(futures_util::stream::pending()));
        // At the same time, so that a slow answer does not delay events.
        tokio::select! {
            biased;
            error = self.listen(messages) => error,
            error = self.ask(questions, poll) => error,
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

    /// Asks regularly, and when it is asked to.
    async fn ask(&self, mut questions: Questions, poll: Duration) -> Error {
        loop {
            // This question answers the wishes so far.
            self.asked.notified().now_or_never();
            let (since, late) = (Instant::now(), |_| Error::timed_out("the answer"));
            let reports = match self.in_time(SENTINEL_ANSWER, questions.reports(), late).await {
                Ok(reports) => reports,
                Err(error) => return error,
            };
            self.measure(since);
            self.report(PeerReport::RoundTrip(self.round_trip()));
            for report in reports {
                self.report(report);
            }
            let _ = timeout(poll, self.asked.notified()).await;
        }
    }
}

/// The connection is logged in, and least-privilege ACLs forbid CLIENT SETINFO.
fn no_handshake() -> RedisConnectionInfo {
    RedisConnectionInfo::default().set_skip_set_lib_name()
}

/// Its messages, unless the ACL denies the subscription.
async fn subscribe(stream: Metered<Wire>, allowance: Allowance) -> Result<Option<Messages>, Error> {
    let mut events =
        PubSub::new(&no_handshake(), stream).await.map_err(|error| login_failed(&error))?;
    match events.psubscribe(&["+*", "-*"]).await {
        Ok(()) => Ok(Some(Box::pin(events.into_on_message().inspect(move |_| allowance.renew())))),
        Err(error) if error.code() == Some("NOPERM") => Ok(None),
        Err(error) => Err(login_failed(&error)),
    }
}

/// Logs in, and asks for the run id in the same round trip. The redis crate would not tell why a login is refused.
async fn enter(wire: Wire, credentials: &Credentials, asks_id: bool) -> Result<Entered, Error> {
    let allowance = Allowance::new();
    let mut stream = Metered::new(wire, allowance.clone());
    let mut commands = redis::pipe();
    if let Some(password) = &credentials.password {
        commands.cmd("auth").arg(&credentials.username).arg(password.expose());
    }
    if asks_id {
        commands.cmd("sentinel").arg("myid");
    }
    stream.write_all(&commands.get_packed_pipeline()).await.map_err(|_| closed())?;
    let (mut refusal, mut run_id) = (None, None);
    if credentials.password.is_some() {
        refusal = read_line(&mut stream).await?.strip_prefix('-').map(str::to_owned);
    }
    if let Some(text) = refusal.as_ref().filter(|_| credentials.username.is_some()) {
        return Err(credentials.refused(text));
    }
    if asks_id && read_line(&mut stream).await?.strip_prefix('$').is_some_and(|it| it != "-1") {
        run_id = Some(read_line(&mut stream).await?);
    }
    Ok(Entered { stream, allowance, refusal, run_id })
}

async fn read_line(stream: &mut Metered<Wire>) -> Result<String, Error> {
    let mut line = Vec::new();
    while !line.ends_with(b"\r\n") {
        line.push(stream.read_u8().await.map_err(|_| closed())?);
    }
    let line = String::from_utf8_lossy(&line).trim_end().to_owned();
    line.strip_prefix('-').and_then(Error::farewell).map_or(Ok(line), Err)
}

fn closed() -> Error {
    Error::io("handshake", &io::ErrorKind::ConnectionReset.into())
        .hint("is it a Sentinel, and does it expect TLS?")
}

fn login_failed(error: &redis::RedisError) -> Error {
    if error.is_connection_dropped() {
        return closed();
    }
    match error.code() {
        Some("ERR") | None if error.kind() != redis::ErrorKind::AuthenticationFailed => {
            Error::protocol(error.category().to_owned())
        }
        code => Error::login(code.unwrap_or("WRONGPASS")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::{Endpoint, WantedRole};
    use std::net::TcpListener;
    use tokio::sync::mpsc::unbounded_channel;

    #[tokio::test]
    async fn wishes_that_piled_up_are_one_attempt() {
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
        let asked = Arc::new(Notify::new());
        for _ in 0..1000 {
            asked.notify_one();
        }
        let peer = Peer::new(config, group, address, reports, asked);
        let three = async {
            failed.recv().await;
            (failed.recv().await, failed.recv().await)
        };
        let (wished, next) = tokio::select! {
            () = peer.run() => unreachable!("it never ends by itself"),
            (wished, next) = three => (wished.expect("a time"), next.expect("a time")),
        };
        assert!(next - wished >= duration(TICK), "only the second one was wished for");
    }

    fn group(seed: &Address) -> SentinelGroup {
        SentinelGroup {
            name: "mymaster".into(),
            seeds: vec![seed.clone()],
            login: Arc::default(),
            tls: None,
            role: WantedRole::Master,
            follows_early: true,
            learn: false,
        }
    }
}
