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

mod application;
mod driver;
mod nodes;
mod sentinels;

use super::{Machine, Policy};
use crate::client::{Client, Entry, Generation, Input, Received};
use crate::config::{Config, Endpoint};
use crate::connection::{Connection, Probe, Replication, Role, Stream};
use crate::dispatcher::{Directive, Flags, Retired, Settings};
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

/// A connection that is ready while the previous one is checked.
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
    /// Writes that were acknowledged while the Sentinels did not report the current node as the master.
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
            client: Client::with_settings(
                &config,
                Settings { follows_master: true, ..Settings::new(&config) },
                inputs,
            ),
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

        for id in 0..3 {
            world.view.apply(0, id, &PeerReport::RoundTrip(2 * world.latency));
        }
        world.nodes[NEW].follows = Some(OLD);
        world.nodes[OTHER].follows = Some(OLD);
        world
    }

    fn is_disturbed_by(&self, kind: Disturbance) -> bool {
        self.disturbance.as_ref().is_some_and(|(it, time)| *it == kind && time.contains(&self.now))
    }

    fn schedule(&mut self, max: Millis, input: Input) {
        let at = self.now + self.latency + 1 + self.rng.below(max);
        self.scheduled.push((at, input));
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
            self.client.tick(now);
        }
        if self.machine.next_tick(now) == 0 || now.is_multiple_of(100) {
            self.send_input(tick(0));
        }

        if let Some(mut peer) = self.peer.take_if(|_| now.is_multiple_of(4)) {
            self.serve(&mut peer);
            self.receive(&peer);
            self.peer = Some(peer);
        }

        self.attach_if_checked();
        let (tape, _) = self.client.outbox.drain(Tape::default());
        self.settle(&tape);
        while let Ok(input) = self.session.try_recv() {
            self.send_input(input);
        }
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
