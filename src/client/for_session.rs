//! A client as its session sees it: which connection to use, what may be sent, what has to end, and whether
//! all is well.

use super::{Client, Inbox, Input, flush_or_wait};
use crate::connection::{Link, Probe, Replication, Role};
use crate::pipeline::{Counters, Flags, Pipeline, Refusal, Request, Rest};
use crate::resp::Tape;
use crate::time::{Millis, STANDSTILL};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// After this long without a reply, what a client without heartbeats knows about its server is checked again.
const IDLE_MS: Millis = 500;

/// Information from a connection for the session.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Heard {
    /// The answer to a heartbeat.
    Role(Role),
    /// The server refused something.
    Refused(Refusal),
}

/// The load of a client.
#[derive(Debug, Clone, Copy)]
pub struct Load {
    /// Commands handed to the connection and not answered.
    pub in_flight: usize,
    /// Commands that no connection has taken.
    pub waiting: usize,
    /// Their bytes.
    pub waiting_bytes: usize,
    /// Age of the oldest unsettled command in milliseconds.
    pub oldest_ms: u64,
    /// Totals.
    pub counters: Counters,
    /// Received bytes, without handshakes.
    pub received_bytes: u64,
    /// How often reading paused because JavaScript did not collect replies.
    pub read_pauses: u64,
    /// For how many milliseconds in total.
    pub read_paused_ms: u64,
}

/// Times in which nothing was read.
#[derive(Debug, Default)]
pub struct ReadingPauses {
    count: AtomicU64,
    millis: AtomicU64,
}

impl ReadingPauses {
    /// Adds one.
    pub fn add(&self, millis: u64) {
        self.count.fetch_add(1, Ordering::Relaxed);
        self.millis.fetch_add(millis, Ordering::Relaxed);
    }
}

impl Client {
    /// Sends an input to the session.
    pub fn tell(&self, input: Input) {
        // Fails only if the session has ended.
        let _ = self.session.send(input);
    }

    /// The runtime shows that it runs, twice within [`STANDSTILL`].
    pub fn pulse(&self) {
        let now = self.now();
        self.notice_standstill(now);
        self.pulse.store(now, Ordering::Relaxed);
    }

    /// After a standstill, whichever thread runs first keeps writes from going out before the Sentinels are heard.
    pub fn notice_standstill(&self, now: Millis) {
        if now.saturating_sub(self.pulse.load(Ordering::Relaxed)) > STANDSTILL {
            self.pipeline().stood_still = true;
            self.pulse.store(now, Ordering::Relaxed);
            self.tell(Input::Awake);
        }
    }

    /// Passes information about a node to the session.
    pub(super) fn heard(&self, generation: u64, heard: &mut Vec<Heard>) {
        for what in heard.drain(..) {
            self.tell(match what {
                Heard::Role(role) => Input::LinkRole(generation, role),
                Heard::Refused(refusal) => Input::Refused(generation, refusal),
            });
        }
    }

    /// Makes `link` the current connection and detaches the previous one.
    pub fn attach(&self, link: &Arc<Link>, said: &Replication, cause: &str) {
        let mut tape = Tape::default();
        let mut inbox = self.inbox();
        let mut pipeline = self.pipeline();
        if let Some(old) = pipeline.link().cloned() {
            old.close(true);
            pipeline.detach(cause, &mut tape);
        }
        *inbox = Inbox::new(link.generation);
        link.received_at(self.now());
        pipeline.attach(Arc::clone(link), said, &mut tape);
        flush_or_wait(&mut pipeline);
        self.outbox.push(&mut tape);
    }

    /// Gives up the connection, if it is still `generation`.
    pub fn detach(&self, generation: u64, cause: &str) {
        let mut tape = Tape::default();
        let mut pipeline = self.pipeline();
        match pipeline.link() {
            Some(link) if link.generation == generation => link.close(true),
            _ => return,
        }
        pipeline.detach(cause, &mut tape);
        self.outbox.push(&mut tape);
    }

    /// Changes what may be sent, and sends what now may.
    pub fn regulate(&self, change: impl FnOnce(&mut Pipeline)) {
        let mut pipeline = self.pipeline();
        change(&mut pipeline);
        let mut released = Tape::default();
        pipeline.release(self.now(), &mut released);
        flush_or_wait(&mut pipeline);
        self.outbox.push(&mut released);
    }

    /// Sends a heartbeat on the current connection, unless the previous one is still unanswered.
    pub fn beat(&self) {
        let now = self.now();
        if now < self.role_checked_until.load(Ordering::Relaxed) {
            return;
        }
        self.regulate(|pipeline| {
            // A connection with subscriptions cannot use ROLE.
            let probes = [Probe::Role, Probe::Info, Probe::Ping];
            let probes = if self.is_subscribed(pipeline) { &probes[2..] } else { &probes };
            let is_heartbeat = |request: &Request| request.replies == 0;
            if !pipeline.queue().iter().any(is_heartbeat)
                && let Some(probe) = pipeline.link().and_then(|link| link.allowed(probes))
            {
                pipeline.submit_internal(Request::probe(probe, now));
            }
        });
    }

    /// True if the client has no heartbeats, and has not heard from its server for [`IDLE_MS`].
    fn is_idle(&self, pipeline: &Pipeline, now: Millis) -> bool {
        !self.has_heartbeat
            && pipeline.queue().is_empty()
            && pipeline.link().is_some_and(|link| now >= link.last_received() + IDLE_MS)
    }

    /// Puts a probe before the first command after an idle period, in which the node may have become a replica.
    pub(super) fn check_role_if_idle(&self, pipeline: &mut Pipeline, now: Millis) {
        if self.is_idle(pipeline, now)
            && !self.is_subscribed(pipeline)
            && let Some(probe) =
                pipeline.link().and_then(|link| link.allowed(&[Probe::Role, Probe::Info]))
        {
            pipeline.submit_internal(Request::probe(probe, now));
            self.role_checked_until.store(now + IDLE_MS, Ordering::Relaxed);
        }
    }

    /// Has an idle client send a heartbeat, so that a later `health()` shows a server that hangs.
    pub fn check_health(&self) {
        if self.is_idle(&self.pipeline(), self.now()) {
            self.tell(Input::HealthCheck);
        }
    }

    /// Rejects requests that have no reply at their deadline, and retries refused ones.
    pub fn expire(&self) {
        let now = self.now();
        self.catch_up();
        let mut tape = Tape::default();
        // With both locks, no reply is on its way from one to the other.
        let mut inbox = self.inbox();
        let mut pipeline = self.pipeline();
        pipeline.expire(now, &mut tape);
        if !tape.is_empty() {
            inbox.look_again(&pipeline);
        }
        if pipeline.try_write(now) || !tape.is_empty() {
            flush_or_wait(&mut pipeline);
        }
        self.outbox.push(&mut tape);
    }

    /// Rejects everything that waits.
    pub fn fail_waiting(&self, codes: (u32, u32), message: &str) {
        let mut tape = Tape::default();
        self.pipeline().fail_waiting(codes, message, &mut tape);
        self.outbox.push(&mut tape);
    }

    /// Rejects everything and accepts nothing more.
    pub fn close(&self) {
        let mut tape = Tape::default();
        let mut pipeline = self.pipeline();
        if let Some(link) = pipeline.link() {
            link.close(false);
        }
        pipeline.close(&mut tape);
        self.outbox.push(&mut tape);
    }

    /// Whether the session may sleep. From then on the next submission ends [`Client::rest_ended`].
    pub fn rest(&self) -> Rest {
        let pipeline = self.pipeline();
        let rest = pipeline.rest();
        // Under the pipeline's lock, so that no submission is missed.
        self.rests.store(rest != Rest::None, Ordering::Relaxed);
        rest
    }

    /// A command was submitted. Called without the lock, after it was sent.
    pub(super) fn end_rest(&self) {
        if self.rests.load(Ordering::Relaxed) && self.rests.swap(false, Ordering::Relaxed) {
            self.submitted.notify_one();
        }
    }

    /// Waits for that.
    pub async fn rest_ended(&self) {
        self.submitted.notified().await;
    }

    /// The load of the client.
    pub fn load(&self) -> Load {
        let now = self.now();
        let pipeline = self.pipeline();
        let queue = pipeline.queue();
        // A blocking command waits because that is what it is for.
        let waits =
            |request: &&Request| !request.flags.is_settled() && !request.flags.has(Flags::BLOCKING);
        let oldest = queue.iter().find(waits);
        Load {
            in_flight: queue.withheld().len() + queue.sent().len(),
            waiting: queue.waiting().len(),
            waiting_bytes: queue.waiting_bytes(),
            oldest_ms: oldest.map_or(0, |request| now.saturating_sub(request.submitted)),
            counters: pipeline.counters,
            received_bytes: self.received.load(Ordering::Relaxed),
            read_pauses: self.pauses.count.load(Ordering::Relaxed),
            read_paused_ms: self.pauses.millis.load(Ordering::Relaxed),
        }
    }

    /// Gives up the connection if sent data is not acknowledged. A busy server does acknowledge it, even if
    /// it accepts no more.
    pub fn check_delivery(&self) {
        let link = self.pipeline().link().cloned();
        if let Some(link) = link
            && let Some(reason) =
                link.check_delivery(self.now(), || self.pipeline().queue().bytes_after_oldest())
        {
            link.give_up(reason);
        }
    }

    /// The current connection, if a command is in flight that is not safe to repeat.
    pub fn unsettled_link(&self) -> Option<Arc<Link>> {
        let pipeline = self.pipeline();
        pipeline.link().filter(|_| pipeline.has_unrepeatable()).cloned()
    }

    /// True if a loss of the connection would affect commands.
    pub fn would_miss_connection(&self) -> bool {
        let pipeline = self.pipeline();
        self.is_subscribed(&pipeline) || pipeline.has_unrepeatable() || pipeline.is_watching()
    }

    /// True if the server may send messages.
    fn is_subscribed(&self, pipeline: &Pipeline) -> bool {
        self.listens() || pipeline.link().is_some_and(|link| link.is_subscribed())
    }

    /// For how many milliseconds nothing was received with commands in flight, also on a retired connection.
    pub fn unanswered_for(&self) -> u64 {
        let pipeline = self.pipeline();
        let link =
            pipeline.link().filter(|link| !link.is_reading_paused() && !self.outbox.is_full());
        let since = link.zip(pipeline.in_flight_since());
        since.map_or(0, |(link, since)| self.now().saturating_sub(since.max(link.last_received())))
    }

    /// For how many milliseconds no data was sent or received with commands in flight, beyond the usual
    /// time of an answer.
    pub fn silent_for(&self) -> u64 {
        let now = self.now();
        let pipeline = self.pipeline();
        match pipeline.link() {
            // Nothing is read at the moment.
            Some(link)
                if link.is_reading_paused() || self.outbox.is_full() || pipeline.is_retired() =>
            {
                0
            }
            Some(link) => match pipeline.in_flight_since() {
                Some(since) => now.saturating_sub(since.max(link.last_moved()) + link.round_trip()),
                None => 0,
            },
            None => 0,
        }
    }
}
