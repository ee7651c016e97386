//! Seeded schedules of failovers, with all parts of a client except its runtime: the state machine, the dispatcher, and
//! sockets to nodes that record what they execute.
//!
//! A replica is promoted, at once or after a delay in which the old master is used, and the client follows early. The
//! promotion is confirmed, in time or late, or abandoned, because the leader or the promoted node dies or the leader
//! cannot reach the nodes. Another promotion may follow. Events arrive late, twice and out of order, connections are
//! lost, and Sentinels continue to report the old master. Some clients start in the middle, alone or alongside others
//! that have received every event. Round trips take up to 300 ms, and some schedules have a [`Disturbance`].
//!
//! Whenever a write is acknowledged, a second application overwrites the same key on the master that the Sentinels
//! report. In the end no write may have run twice or after the write that overwrote it, except for the replay of an
//! abandoned promotion. The client must have counted every lost write, and a single confirmed failover must lose
//! nothing that was executed after it began.
//!
//! Run one seed with `SEED=n cargo test --no-default-features tests::failover`, or many with `SEED=1000..2000`. With
//! `TRACE=1` and `-- --nocapture`, the test prints the state machine's inputs and actions.

use super::{Machine, Policy};
use crate::client::{Client, Entry, Generation, Input, Received};
use crate::config::{Config, Endpoint};
use crate::connection::{Connection, Probe, Replication, Role, Stream};
use crate::dispatcher::{Dispatcher, Flags};
use crate::error::Error;
use crate::fuzzing::Walk;
use crate::resp::{Reply, Tape, token};
use crate::sentinel::{Answer, Leading, PeerReport, SentinelEvent, View};
use crate::session::actions::{Action, Purpose};
use crate::tests::support::{
    Rng, apply, node, refused, reporting, reports, seeds, three_sentinels, tick,
};
use crate::time::Millis;
use std::collections::{BTreeMap, BTreeSet};
use std::io::{Read, Write};
use std::os::unix::net::UnixStream;
use std::sync::Arc;
use tokio::runtime::{Builder, Runtime};
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};

const SEEDS: u64 = 100;
/// A rare schedule: the handshake of the next connection is older than the last replies of the one before.
const BACK_AT_A_BUSY_MASTER: u64 = 421;
const START: Millis = 500;
/// `REPLICAOF NO ONE` reaches the selected replica at this time, or up to `DELAY` later if the replica or the leader
/// hangs.
const PROMOTION: Millis = START + 300;
const DELAY: Millis = 2_500;
/// Normally the leader learns of the promotion within this time.
const SEEN: Millis = 900;
/// At this time, the other Sentinels demote a node that is wrongly a master.
const CORRECTED: Millis = PROMOTION + 8_000;
const END: Millis = START + 16_000;
const OLD: usize = 0;
const NEW: usize = 1;
const OTHER: usize = 2;
const LEADER: usize = 0;
/// The leader of the next failover.
const SECOND: usize = 1;
/// A write consists of its number and a line ending.
const WRITE_BYTES: usize = 8;

/// Added to the number of a write, this is the number of the second application's write to the same key.
const OVERWRITE: u32 = 1_000_000;
/// The selection of a replica has reached a client by then, apart from the network delay.
const SELECTION_KNOWN: Millis = START + 100 + 150;

/// How long the client waits for the confirmation of a promotion.
const CONFIRMATION: Millis = 2_000;

/// The outcome of the promotion.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Outcome {
    /// The leader sees the promotion at this time, and informs the other Sentinels.
    Confirmed(Millis),
    /// The leader dies at this time.
    LeaderDies(Millis),
    /// The leader never sees the promotion, and reports a failover in progress for ten seconds.
    Unseen,
    /// The promoted node dies at this time.
    NodeDies(Millis),
}

/// An additional fault that lasts for a while around the promotion.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Disturbance {
    BusyMaster,
    ProcessPause,
    DialsHang,
}

/// A simulated Redis server.
#[derive(Default)]
struct Node {
    executed: Vec<(u32, Millis)>,
    /// The replication id, the id of the previous master, and the first offset of that master which the node lacks.
    history: (usize, usize, usize),
    /// The master, if the node is a replica.
    follows: Option<usize>,
    /// During a full sync, the previous master and the start of the sync.
    loads: Option<(usize, Millis)>,
    /// From this time on, the node receives its master's writes. Before, it only has the data as of `copied`.
    streams_from: Millis,
    copied: Millis,
    dead: bool,
}

struct ServerSide {
    connection: Arc<Connection>,
    index: usize,
    socket: UnixStream,
    in_transit: Vec<(Millis, Vec<u8>)>,
    unread: Vec<u8>,
    pending_replies: Vec<(Millis, String)>,
}

/// A connection that is ready while the previous one is drained.
struct Next {
    generation: Generation,
    index: usize,
    replication: Replication,
    reason: String,
    /// The node has closed it already.
    is_lost: bool,
}

struct World<'a> {
    rng: Rng,
    now: Millis,
    runtime: &'a Runtime,
    machine: Machine,
    view: View,
    client: Client,
    session: UnboundedReceiver<Input>,
    outcome: Outcome,
    /// Half a round trip.
    latency: Millis,
    disturbance: Option<(Disturbance, std::ops::Range<Millis>)>,
    /// When the client connects.
    begins: Millis,
    /// From this time on, the process receives Sentinel events, through other clients until this one connects.
    listens: Millis,
    promotion: Millis,
    /// The replication lag at the time of the promotion.
    lag: Millis,
    /// The replica that another leader promotes after the first failover was given up, and when.
    second: Option<(usize, Millis)>,
    nodes: [Node; 3],
    /// `min-replicas-to-write` is 1.
    needs_replica: bool,
    histories: usize,
    /// The master and the epoch that each Sentinel reports.
    reported: [(usize, u64); 3],
    /// When the last reply of each Sentinel arrives.
    answered: [Millis; 3],
    silenced: bool,
    dials: BTreeMap<Generation, (usize, Purpose, Millis)>,
    peer: Option<ServerSide>,
    next: Option<Next>,
    scheduled: Vec<(Millis, Input)>,
    /// For each write, `None` until its promise is settled, and then whether it was fulfilled.
    promises: Vec<Option<bool>>,
    /// Writes that were acknowledged while the Sentinels did not report the node in use as the master.
    provisional: BTreeSet<u32>,
}

/// Chooses the outcome of the first promotion, and whether a second one follows.
fn outcomes(rng: &mut Rng, promotion: Millis) -> (Outcome, Option<(usize, Millis)>) {
    let schedule = promotion + rng.below(SEEN);
    let outcome = match rng.below(6) {
        0 | 1 => Outcome::Confirmed(schedule),
        2 => Outcome::Confirmed(promotion + SEEN + rng.below(6_000 + PROMOTION - promotion)),
        3 => Outcome::LeaderDies(schedule),
        4 => Outcome::Unseen,
        _ => Outcome::NodeDies(schedule),
    };
    let second = match outcome {
        // An operator starts another failover at once. The old master is not a replica yet, and the other replica may
        // lack data.
        Outcome::Confirmed(at) if rng.below(2) == 0 => {
            Some(([OLD, OTHER][rng.index(2)], at + 60 + rng.below(2_000)))
        }
        _ => (rng.below(3) == 0).then(|| {
            let dead = matches!(outcome, Outcome::NodeDies(_));
            let chosen = if dead { OTHER } else { 1 + rng.index(2) };
            (chosen, CORRECTED + 1_000 + rng.below(1_000))
        }),
    };
    (outcome, second)
}

impl<'a> World<'a> {
    fn new(seed: u64, runtime: &'a Runtime) -> Self {
        let mut rng = Rng::new(seed);
        let mut machine = Machine::new(Policy::for_tests());
        let view = three_sentinels();
        machine.view = Arc::new(view.clone());
        let delay = if rng.below(3) == 0 { rng.below(DELAY) } else { 0 };
        let promotion = PROMOTION + delay;
        let lag = rng.below(promotion - 3) * rng.below(2);
        let (outcome, second) = outcomes(&mut rng, promotion);
        let needs_replica = rng.below(3) == 0;
        let begins = if rng.below(3) == 0 { START + rng.below(2_000) } else { 0 };
        let kinds = [Disturbance::BusyMaster, Disturbance::ProcessPause, Disturbance::DialsHang];
        let since = rng.below(promotion);
        let disturbance = kinds.get(rng.index(5)).map(|&it| (it, since..since + rng.below(5_000)));
        let (inputs, session) = unbounded_channel();
        let config = Config::for_tests(Endpoint::Unix("handover".into()));
        let mut world = Self {
            listens: begins * rng.below(2),
            latency: rng.below(150) * rng.below(2),
            disturbance,
            rng,
            now: 0,
            runtime,
            machine,
            view,
            client: Client::new(&config, inputs),
            session,
            outcome,
            begins,
            promotion,
            lag,
            second,
            nodes: [(); 3].map(|()| Node::default()),
            needs_replica,
            histories: 0,
            reported: [(OLD, 1); 3],
            answered: [0; 3],
            silenced: false,
            dials: BTreeMap::new(),
            peer: None,
            next: None,
            scheduled: Vec::new(),
            promises: Vec::new(),
            provisional: BTreeSet::new(),
        };
        world.client.dispatcher().follows_master = true;
        for id in 0..3 {
            world.view.apply(0, id, &PeerReport::RoundTrip(2 * world.latency));
        }
        world.nodes[NEW].follows = Some(OLD);
        world.nodes[OTHER].follows = Some(OLD);
        world
    }

    /// A replica becomes a master, with what its master had sent it.
    fn promote(&mut self, index: usize, lag: Millis) {
        let Some(mut master) = self.nodes[index].follows.take() else { return };
        let mut until = self.now - lag - self.rng.below(3);
        let node = &mut self.nodes[index];
        if let Some((before, since)) = node.loads.take() {
            (master, until) = (before, since);
        } else if self.now < node.streams_from {
            until = node.copied;
        }
        let has = self.nodes[master].executed.partition_point(|(_, at)| *at <= until);
        self.nodes[index].executed = self.nodes[master].executed[..has].to_vec();
        self.histories += 1;
        self.nodes[index].history = (self.histories, self.nodes[master].history.0, has + 1);
        self.close(index);
    }

    /// A node copies the data of its new master, and only then receives new writes.
    fn demote(&mut self, index: usize, master: usize) {
        let before = self.nodes[index].follows;
        if index == master || before == Some(master) {
            return;
        }
        let (copies, loads) = (self.rng.below(100), self.rng.below(400));
        let node = &mut self.nodes[index];
        node.follows = Some(master);
        node.loads = before.map(|before| (before, self.now));
        node.copied = self.now + copies;
        node.streams_from = node.copied + loads;
    }

    fn is_dead(&self, id: usize) -> bool {
        id == LEADER && matches!(self.outcome, Outcome::LeaderDies(at) if self.now >= at)
    }

    fn is_disturbed_by(&self, kind: Disturbance) -> bool {
        self.disturbance.as_ref().is_some_and(|(it, time)| *it == kind && time.contains(&self.now))
    }

    fn role(&self, index: usize) -> Role {
        if self.nodes[index].follows.is_some() { Role::Replica } else { Role::Master }
    }

    fn schedule(&mut self, most: Millis, input: Input) {
        let at = self.now + self.latency + 1 + self.rng.below(most);
        self.scheduled.push((at, input));
    }

    /// Publishes an event within `most` ms, sometimes twice.
    fn publish(&mut self, id: usize, most: Millis, event: SentinelEvent) {
        if self.is_dead(id) || self.now < self.listens {
            return;
        }
        if self.rng.below(4) == 0 {
            self.schedule(most + 300, reports(id, event.clone()));
        }
        self.schedule(most, reports(id, event));
    }

    fn answer(&mut self, id: usize) {
        if self.is_dead(id) {
            return self.schedule(3, reports(id, refused()));
        }
        let until = match self.outcome {
            Outcome::Confirmed(at) => at + 1_000,
            _ => START + 10_000,
        };
        let again = self.second.map_or(END..END, |(_, at)| at..at + 1_400);
        let leads = id == LEADER && (START..until).contains(&self.now)
            || id == SECOND && again.contains(&self.now);
        let (master, epoch) = self.reported[id];
        let answer = Answer {
            leading: Some(if leads { Leading::Failover } else { Leading::Nothing }),
            step: if leads { self.step(id) } else { None },
            ..reporting(node(master), epoch)
        };
        // The replies of one Sentinel arrive in order.
        let at = self.answered[id].max(self.now + self.latency + 1 + self.rng.below(20));
        self.answered[id] = at;
        self.scheduled.push((at, reports(id, answer)));
    }

    /// What a leader has published last, until it sees the promotion.
    fn step(&self, id: usize) -> Option<SentinelEvent> {
        let (chosen, since) = if id == LEADER { (NEW, START) } else { self.second? };
        let seen = self.reported[id].0 == chosen;
        let choosing = (since..since + 100).contains(&self.now);
        let selected = || SentinelEvent::Selected(node(chosen));
        (!seen).then(|| if choosing { SentinelEvent::Selecting } else { selected() })
    }

    #[expect(clippy::print_stdout, reason = "asked for with TRACE")]
    fn trace(&self, what: std::fmt::Arguments) {
        if std::env::var_os("TRACE").is_some() {
            println!("{} {what}", self.now);
        }
    }

    fn send_input(&mut self, input: Input) {
        if !matches!(input, Input::Tick { .. }) {
            self.trace(format_args!("< {input:?}"));
        }
        let Some(input) = apply(&mut self.view, self.now, input) else { return };
        if self.now < self.begins {
            return;
        }
        for action in self.machine.handle(self.now, input) {
            self.obey(action);
        }
    }

    /// As the driver does.
    fn obey(&mut self, action: Action) {
        self.trace(format_args!("  > {action:?}"));
        match action {
            Action::AskSentinels => (0..3).for_each(|id| self.answer(id)),
            Action::Dial { generation, node: at, purpose } => {
                let ready = self.now + 4 * self.latency + 1 + self.rng.below(5);
                self.dials.insert(generation, (usize::from(at.port - 7000), purpose, ready));
            }
            Action::CancelDial(generation) => drop(self.dials.remove(&generation)),
            Action::Attach(generation, reason, _) => self.replace(generation, reason),
            Action::Detach(generation, reason) => {
                // What was to be replaced goes with what was to replace it.
                let replaced = self.next.take_if(|next| next.generation == generation).is_some();
                let used =
                    self.client.dispatcher().connection().map(|connection| connection.generation);
                self.peer = None;
                self.client.detach(used.filter(|_| replaced).unwrap_or(generation), &reason);
            }
            Action::FailoverStatus(status) => {
                self.client.dispatcher().set_failover_status(status, 0)
            }
            Action::Abandon(_) => self.client.dispatcher().abandon_promotion(),
            Action::Gate(gate) => self.client.update_and_flush(|dispatcher| dispatcher.gate = gate),
            Action::Heartbeat => self.client.send_heartbeat(),
            _ => {}
        }
    }

    /// The answers that are still to come are waited for; a node that is alive gives them in a moment.
    fn replace(&mut self, generation: Generation, reason: String) {
        let (index, ..) =
            self.dials.remove(&generation).expect("only what was dialled is attached");
        let replication = Replication::parse(&Reply::Text(self.info(index)));
        self.next = Some(Next { generation, index, replication, reason, is_lost: false });
        if self.client.connection_to_drain().is_some() {
            self.client.update_and_flush(Dispatcher::retire_replaced);
        }
        self.attach_if_answered();
    }

    fn attach_if_answered(&mut self) {
        let waits = self.peer.is_some() && self.client.connection_to_drain().is_some();
        let Some(next) = self.next.take_if(|_| !waits) else { return };
        let (socket, other) = UnixStream::pair().unwrap();
        for end in [&socket, &other] {
            end.set_nonblocking(true).unwrap();
        }
        let stream = tokio::net::UnixStream::from_std(other).and_then(Stream::unix).unwrap();
        let connection = Arc::new(Connection::new(next.generation, node(next.index), 0, stream));
        self.runtime.block_on(connection.stream().writable()).unwrap();
        self.client.attach(&connection, &next.replication, &next.reason);
        let (index, unread, pending_replies) = (next.index, Vec::new(), Vec::new());
        let peer = ServerSide {
            connection,
            index,
            socket,
            in_transit: Vec::new(),
            unread,
            pending_replies,
        };
        if next.is_lost {
            return self.send_input(Input::ConnectionClosed(next.generation, "reset".into()));
        }
        if let Some(mut before) = self.peer.replace(peer) {
            // Nothing is left there that may not be made twice.
            self.serve(&mut before);
        }
    }

    /// What the world does at this millisecond.
    fn advance_deployment(&mut self) {
        for node in &mut self.nodes {
            node.loads.take_if(|_| self.now >= node.copied);
        }
        let chosen = || node(NEW);
        match self.now {
            // Heard in time: later than the promotion is too late for anybody.
            START => self.publish(LEADER, 150, SentinelEvent::Selecting),
            at if at == START + 100 => self.publish(LEADER, 150, SentinelEvent::Selected(chosen())),
            at if at == self.promotion => {
                self.promote(NEW, self.lag);
                self.publish(LEADER, 100, SentinelEvent::Promoting(chosen()));
            }
            CORRECTED if !matches!(self.outcome, Outcome::Confirmed(_)) => self.demote(NEW, OLD),
            at if at == START + 10_000
                && matches!(self.outcome, Outcome::Unseen | Outcome::NodeDies(_)) =>
            {
                self.publish(LEADER, 100, SentinelEvent::Aborted);
            }
            _ => {}
        }
        match self.outcome {
            Outcome::Confirmed(at) if self.now == at => {
                self.publish(LEADER, 100, SentinelEvent::Promoted(chosen()));
                self.reported[LEADER] = (NEW, 2);
            }
            Outcome::Confirmed(at) if self.now == at + 50 => self.switch(OLD, NEW, 2),
            Outcome::Confirmed(at) if self.now == at + 60 => self.demote(OTHER, NEW),
            Outcome::Confirmed(at) if self.now == at + 1_000 => {
                self.publish(LEADER, 1, SentinelEvent::Ended);
            }
            Outcome::Confirmed(at) if self.now == at + 5_000 && self.reported[1].0 == NEW => {
                self.demote(OLD, NEW);
            }
            Outcome::NodeDies(at) if self.now == at => {
                self.nodes[NEW].dead = true;
                self.close(NEW);
            }
            _ => {}
        }
        self.fail_over_again();
        if self.rng.below(3000) == 0 && self.now < END - 2_000 {
            self.close(self.peer.as_ref().map_or(OLD, |peer| peer.index));
        }
        let died = matches!(self.outcome, Outcome::LeaderDies(at) if self.now == at);
        if self.now >= self.listens && (self.now.is_multiple_of(1000) || died) {
            (0..3).for_each(|id| self.answer(id));
        }
    }

    /// Runs a second failover under another leader, which succeeds.
    fn fail_over_again(&mut self) {
        let Some((chosen, at)) = self.second else { return };
        match self.now.checked_sub(at) {
            Some(0) if self.role(chosen) == Role::Master && chosen != OLD => self.second = None,
            Some(0) => self.publish(SECOND, 100, SentinelEvent::Selecting),
            Some(100) => self.publish(SECOND, 100, SentinelEvent::Selected(node(chosen))),
            Some(300) => self.promote(chosen, 0),
            Some(900) => {
                self.reported[SECOND] = (chosen, 3);
                self.publish(SECOND, 50, SentinelEvent::Promoted(node(chosen)));
            }
            Some(950) => self.switch(self.reported[2].0, chosen, 3),
            Some(1400) => (0..3).for_each(|index| self.demote(index, chosen)),
            _ => {}
        }
    }

    fn switch(&mut self, from: usize, to: usize, epoch: u64) {
        self.reported = [(to, epoch); 3];
        for id in 0..3 {
            self.publish(id, 100, SentinelEvent::Switched { from: node(from), to: node(to) });
        }
    }

    fn close(&mut self, index: usize) {
        if let Some(mut peer) = self.peer.take_if(|peer| peer.index == index) {
            if self.rng.below(2) == 0 {
                // Otherwise the node closes the connection without reading what was sent.
                self.serve(&mut peer);
            }
            self.receive(&peer);
            let generation = peer.connection.generation;
            self.send_input(Input::ConnectionClosed(generation, "reset".into()));
        }
        if let Some(next) = self.next.as_mut().filter(|next| next.index == index) {
            next.is_lost = true;
        }
        for (generation, _) in self.dials.clone().into_iter().filter(|(_, dial)| dial.0 == index) {
            self.dials.remove(&generation);
            self.send_input(Input::DialFailed(generation, Error::timed_out("dial")));
        }
    }

    /// The node's reply to any probe.
    fn info(&self, index: usize) -> String {
        let Node { executed, history: (id, before, next), follows: None, .. } = &self.nodes[index]
        else {
            return "role:slave".into();
        };
        let is_online = |it: &&Node| it.follows == Some(index) && self.now >= it.streams_from;
        let acknowledged = executed.partition_point(|(_, at)| at + self.lag + 3 < self.now);
        let replicas = format!("state=online,offset={acknowledged}\n")
            .repeat(self.nodes.iter().filter(is_online).count());
        format!(
            "role:master\n{replicas}master_replid:{id}\nmaster_replid2:{before}\nsecond_repl_offset:{next}\nmaster_repl_offset:{}",
            executed.len()
        )
    }

    fn refusal(&self, index: usize) -> Option<&'static str> {
        let is_followed = self.nodes.iter().any(|other| other.follows == Some(index));
        match self.role(index) {
            Role::Master if self.needs_replica && !is_followed => {
                Some("-NOREPLICAS Not enough good replicas to write.\r\n")
            }
            Role::Master => None,
            _ => Some("-READONLY You can't write against a read only replica.\r\n"),
        }
    }

    /// The node reads and executes commands, and replies a little later.
    fn serve(&mut self, peer: &mut ServerSide) {
        let mut chunk = [0; 4096];
        while let Ok(read @ 1..) = peer.socket.read(&mut chunk) {
            peer.in_transit.push((self.now + self.latency, chunk[..read].to_vec()));
        }
        if peer.index != OLD || !self.is_disturbed_by(Disturbance::BusyMaster) {
            let arrived = peer.in_transit.partition_point(|(at, _)| *at <= self.now);
            peer.unread.extend(peer.in_transit.drain(..arrived).flat_map(|it| it.1));
        }
        let last = peer.pending_replies.last().map_or(0, |(at, _)| *at);
        let at = last.max(self.now + self.latency + self.rng.below(3));
        while !peer.unread.is_empty() {
            let probes = [Probe::Role, Probe::Info].map(Probe::bytes);
            let probe = probes.iter().find(|probe| peer.unread.starts_with(probe));
            let command: Vec<u8> =
                peer.unread.drain(..probe.map_or(WRITE_BYTES, |it| it.len())).collect();
            if probe.is_some() {
                let info = self.info(peer.index);
                peer.pending_replies.push((at, format!("${}\r\n{info}\r\n", info.len())));
                continue;
            }
            let id: u32 = std::str::from_utf8(&command).unwrap().trim_end().parse().unwrap();
            let refusal = self.refusal(peer.index);
            let node = &mut self.nodes[peer.index];
            if refusal.is_none() && !node.dead {
                node.executed.push((id, self.now));
            }
            let reply = refusal.map_or_else(|| format!(":{id}\r\n"), Into::into);
            peer.pending_replies.push((at, reply));
        }
        let due = peer.pending_replies.partition_point(|(at, _)| *at <= self.now);
        let replies: String = peer.pending_replies.drain(..due).map(|(_, reply)| reply).collect();
        // The client may have gone.
        let _ = peer.socket.write_all(replies.as_bytes());
    }

    fn receive(&mut self, peer: &ServerSide) {
        let received = self.client.receive_from(&peer.connection);
        assert!(!matches!(received, Received::End(_)), "{received:?}");
    }

    fn settle(&mut self, tape: &Tape) {
        let mut walk = Walk::of(tape);
        while let Some(id) = walk.next_id() {
            let mut reply = Tape::default();
            walk.value(&mut reply);
            let kind = reply.words[0] & token::KIND;
            if kind == token::FAILURE {
                // Skips the message.
                walk.value(&mut reply);
            }
            let is_success = kind == token::INTEGER;
            assert!(
                !is_success || reply.words[0] >> token::KIND_BITS == id,
                "{id} has the reply of another"
            );
            assert_eq!(
                self.promises[id as usize].replace(is_success),
                None,
                "{id} is settled twice"
            );
            if is_success {
                self.overwrite(id);
            }
        }
    }

    /// The second application learns of a write, and writes the same key.
    fn overwrite(&mut self, id: u32) {
        let master = self.reported[1].0;
        let is_executed = |node: &Node| node.executed.iter().any(|(executed, _)| *executed == id);
        if master == OLD && is_executed(&self.nodes[NEW]) && self.now >= self.promotion {
            self.provisional.insert(id);
        }
        if self.role(master) == Role::Master && !self.nodes[master].dead {
            self.nodes[master].executed.push((OVERWRITE + id, self.now));
        }
    }

    fn write(&mut self) {
        let id = u32::try_from(self.promises.len()).unwrap();
        self.promises.push(None);
        let batch = format!("{id:06}\r\n").into_bytes();
        let entry = Entry {
            id,
            length: WRITE_BYTES,
            flags: Flags::WRITE | Flags::REPLAYABLE,
            replies: 1,
            timeout: u32::MAX,
        };
        self.client.submit(&batch.into(), std::iter::once(entry));
    }

    fn advance(&mut self) {
        self.now += 1;
        self.advance_deployment();
        let now = self.now;
        if self.is_disturbed_by(Disturbance::ProcessPause) {
            if let Some(mut peer) = self.peer.take() {
                self.serve(&mut peer);
                self.peer = Some(peer);
            }
            return;
        }
        if now < END - 2_000 && self.rng.below(16) == 0 {
            self.write();
        }
        let due: Vec<_> = self.scheduled.extract_if(.., |(at, _)| *at <= now).collect();
        for (_, input) in due {
            match &input {
                Input::SentinelUpdate(update) if matches!(update.report, PeerReport::Down(_)) => {
                    self.silenced = true;
                }
                Input::SentinelUpdate(update) if update.by == LEADER && self.silenced => continue,
                _ => {}
            }
            self.send_input(input);
        }
        self.end_dials();
        if now.is_multiple_of(100) {
            self.client.update_and_flush(|dispatcher| {
                dispatcher.send_write_probe(now);
            });
        }
        if self.machine.next_tick(now) == 0 || now.is_multiple_of(100) {
            self.send_input(tick(0));
        }
        if let Some(mut peer) = self.peer.take_if(|_| now.is_multiple_of(4)) {
            self.serve(&mut peer);
            self.receive(&peer);
            self.peer = Some(peer);
        }
        self.attach_if_answered();
        let (tape, _) = self.client.outbox.drain(Tape::default());
        self.settle(&tape);
        while let Ok(input) = self.session.try_recv() {
            self.send_input(input);
        }
    }

    fn end_dials(&mut self) {
        for (generation, (index, purpose, at)) in self.dials.clone() {
            let role = self.role(index);
            let waits = purpose == Purpose::Promote && role != Role::Master;
            let is_due = at <= self.now && !self.is_disturbed_by(Disturbance::DialsHang);
            if !is_due || !self.dials.contains_key(&generation) {
                continue;
            }
            if self.nodes[index].dead {
                self.dials.remove(&generation);
                self.send_input(Input::DialFailed(generation, refused()));
            } else if !waits {
                self.send_input(Input::DialReady(generation, role));
            }
        }
    }

    /// Compares the data of the final master with the acknowledged writes.
    fn check(&self) -> Result<(), String> {
        let master = self.reported[1].0;
        let used = self.peer.as_ref().map(|peer| peer.index);
        if used != Some(master) {
            return Err(format!("uses {used:?}, the master is {master}"));
        }
        let mut order = BTreeMap::new();
        for (index, &(id, _)) in self.nodes[master].executed.iter().enumerate() {
            if order.insert(id, index).is_some() {
                return Err(format!("{id} ran twice"));
            }
        }
        let mut lost = 0;
        for (id, promise) in (0..).zip(&self.promises) {
            match (promise, order.get(&id)) {
                (None, _) => return Err(format!("{id} is never settled")),
                (Some(true), None) if !self.may_lose(id) => return Err(format!("{id} is lost")),
                (Some(true), None) => lost += 1,
                (Some(true), Some(index)) => {
                    let overwrite = order.get(&(OVERWRITE + id));
                    if overwrite.is_some_and(|it| it < index) && !self.provisional.contains(&id) {
                        return Err(format!("{id} ran after the write that overwrote it"));
                    }
                }
                _ => {}
            }
        }
        let counted = self.client.load().counters.replays.lost;
        if counted < lost {
            return Err(format!("{lost} writes are lost, but {counted} are counted"));
        }
        Ok(())
    }

    /// Whether the guarantee allows that this acknowledged write is lost.
    fn may_lose(&self, id: u32) -> bool {
        let on_old_master = self.nodes[OLD].executed.iter().find(|(executed, _)| *executed == id);
        // The client returns to the old master if the failover stalls, or if the promotion is not confirmed in time.
        let gives_up = (START + self.machine.policy.hold).min(self.promotion + CONFIRMATION);
        let is_outside_failover =
            on_old_master.is_some_and(|(_, at)| !(SELECTION_KNOWN..gives_up).contains(at));
        is_outside_failover || self.second.is_some()
    }
}

fn run_schedule(seed: u64, runtime: &Runtime) -> Result<(), String> {
    let mut world = World::new(seed, runtime);
    while world.now < END {
        if world.now == world.begins {
            world.machine.view = Arc::new(world.view.clone());
            world.send_input(Input::Connect);
        }
        world.advance();
    }
    let World { outcome, second, latency, disturbance, .. } = &world;
    world
        .check()
        .map_err(|why| format!("{why} ({outcome:?}, {second:?}, {latency} ms, {disturbance:?})"))
}

#[test]
fn failovers_keep_the_order_of_writes_and_count_every_lost_one() {
    let runtime = Builder::new_current_thread().enable_io().event_interval(1).build().unwrap();
    let _context = runtime.enter();
    let failed = |seed| Some(format!("seed {seed}: {}", run_schedule(seed, &runtime).err()?));
    let failures: Vec<String> =
        seeds(SEEDS).chain([BACK_AT_A_BUSY_MASTER]).filter_map(failed).collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
