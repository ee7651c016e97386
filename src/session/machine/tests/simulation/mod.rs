//! Runs a thousand seeded schedules against the state machine, with a simulated clock.
//!
//! Three nodes and three Sentinels have faults for a while. Events come late, twice, out of order, false and from stale
//! Sentinels. Sentinels deny their failovers or claim those of others, hide their epochs, share run ids, and are
//! discovered and forgotten. Connections die, and nodes hang. Meanwhile nothing may be sent to a node that reported the
//! replica role, no node may be attached that did not report the master role, and held commands must have a timer.
//!
//! Then the faults end, and the client must have found the master and hold nothing. A failing seed is printed. Run it
//! alone with `SEED=n cargo test --no-default-features simulation`.

mod faults;

use super::{Gate, Machine, Policy};
use crate::client::{Generation, Input};
use crate::connection::Role;
use crate::dispatcher::Refusal;
use crate::error::Error;
use crate::sentinel::{Answer, SentinelId, View};
use crate::session::actions::{Action, Purpose};
use crate::tests::support::{
    Rng, UP, apply, known_as, node, refused, reporting, reports, seeds, three_sentinels, tick,
};
use crate::time::Millis;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

const SEEDS: u64 = 1000;
const FAULT_STEPS: usize = 120;
const SETTLE_MS: Millis = 8_000;
/// A Sentinel that was not configured.
const DISCOVERED: SentinelId = 3;

struct World {
    rng: Rng,
    now: Millis,
    machine: Machine,
    view: View,
    master: usize,
    epoch: u64,
    /// The master and the epoch that each Sentinel reports.
    beliefs: [(usize, u64); 3],
    reachable: [bool; 3],
    dials: BTreeMap<Generation, (usize, Purpose)>,
    /// The role that each dial has reported.
    replication: BTreeMap<Generation, Role>,
    connection: Option<(Generation, usize)>,
    /// The current node has reported the replica role.
    denied: bool,
    gate: Gate,
    pending: VecDeque<Input>,
    /// Faults are still being injected.
    has_faults: bool,
}

impl World {
    fn new(seed: u64) -> Self {
        let mut machine = Machine::new(Policy::for_tests());
        let view = three_sentinels();
        machine.view = Arc::new(view.clone());
        Self {
            rng: Rng::new(seed),
            now: 0,
            machine,
            view,
            master: 0,
            epoch: 1,
            beliefs: [(0, 1); 3],
            reachable: [true; 3],
            dials: BTreeMap::new(),
            replication: BTreeMap::new(),
            connection: None,
            denied: false,
            gate: Gate::default(),
            pending: VecDeque::new(),
            has_faults: true,
        }
    }

    fn send_input(&mut self, input: Input) {
        let Some(input) = apply(&mut self.view, self.now, input) else { return };
        self.take_note(&input);
        for action in self.machine.handle(self.now, input) {
            self.execute(action);
        }
    }

    fn take_note(&mut self, input: &Input) {
        match *input {
            Input::DialReady(generation, role) => {
                self.replication.insert(generation, role);
            }
            Input::ConnectionRole(generation, Role::Replica)
            | Input::Refused(generation, Refusal::NotMaster) => {
                self.denied |= self.connection.is_some_and(|(current, _)| current == generation);
            }
            _ => {}
        }
    }

    /// Checks the invariants.
    fn check(&self) -> Result<(), String> {
        if self.denied && self.connection.is_some() && self.gate != Gate::Closed {
            return Err(format!("{} ms: sends to a node that said it is a replica", self.now));
        }
        if self.gate != Gate::Open && self.machine.next_tick(self.now) > 60_000 {
            return Err(format!("{} ms: what is held is never looked at again", self.now));
        }
        Ok(())
    }

    fn execute(&mut self, action: Action) {
        match action {
            Action::AskSentinels => (0..3).for_each(|id| self.answer(id)),
            Action::Dial { generation, node: address, purpose } => {
                let index = usize::from(address.port - 7000);
                self.dials.insert(generation, (index, purpose));
            }
            Action::CancelDial(generation) => {
                self.dials.remove(&generation);
            }
            Action::Attach { generation, .. } => {
                let (index, _) =
                    self.dials.remove(&generation).expect("only a ready dial is attached");
                assert_eq!(
                    self.replication.get(&generation),
                    Some(&Role::Master),
                    "attached unasked"
                );
                self.connection = Some((generation, index));
                self.denied = false;
            }
            Action::Detach { generation, .. } => {
                assert_eq!(self.connection.take().map(|connection| connection.0), Some(generation));
            }
            Action::Gate(gate) => self.gate = gate,
            Action::Heartbeat => {
                if let Some((generation, index)) = self.connection {
                    let role = self.role(index);
                    self.pending.push_back(Input::ConnectionRole(generation, role));
                }
            }
            _ => {}
        }
    }

    fn role(&self, index: usize) -> Role {
        if index == self.master { Role::Master } else { Role::Replica }
    }

    fn answer(&mut self, id: usize) {
        let input = if self.reachable[id] {
            let (index, epoch) = self.beliefs[id];
            let epoch = (!self.has_faults || self.rng.below(8) > 0).then_some(epoch);
            let leading = self.leading();
            let step = self.step();
            reports(id, Answer { epoch, leading, step, ..reporting(node(index), 0) })
        } else {
            reports(id, Error::timed_out("the answer"))
        };
        self.pending.push_back(input);
    }

    /// Advances the clock and completes dials.
    fn pass(&mut self, ms: Millis, honest: bool) {
        self.now += ms;
        for (generation, (index, purpose)) in self.dials.clone() {
            let role = self.role(index);
            let fails = !honest && self.rng.below(4) == 0;
            if fails {
                self.dials.remove(&generation);
                self.pending.push_back(Input::DialFailed(generation, Error::timed_out("dial")));
            } else if purpose != Purpose::Promote || role == Role::Master {
                self.pending.push_back(Input::DialReady(generation, role));
            }
        }

        while let Some(input) = self.pending.pop_front() {
            // A dial that was cancelled meanwhile reports nothing.
            if let Input::DialReady(generation, _) = input
                && !self.dials.contains_key(&generation)
            {
                continue;
            }
            self.send_input(input);
        }
        self.send_input(tick(0));
    }

    fn settle(&mut self) {
        self.has_faults = false;
        self.reachable = [true; 3];
        self.beliefs = [(self.master, self.epoch); 3];

        self.send_input(reports(DISCOVERED, refused()));
        self.now += 60_000;
        self.send_input(reports(DISCOVERED, refused()));

        for id in 0..3 {
            self.send_input(reports(id, UP));
            self.send_input(reports(id, known_as(format!("run-{id}"))));
            self.answer(id);
        }

        let until = self.now + SETTLE_MS;
        while self.now < until {
            // The Sentinels are also polled once a second.
            if self.now.is_multiple_of(1000) {
                (0..3).for_each(|id| self.answer(id));
            }
            self.pass(50 - self.now % 50, true);
        }
    }
}

fn play(seed: u64) -> Result<(), String> {
    let mut world = World::new(seed);
    world.send_input(Input::Connect);
    for _ in 0..FAULT_STEPS {
        world.inject_fault();
        let ms = world.rng.below(120);
        world.pass(ms, false);
        world.check()?;
    }
    world.settle();
    let found = world.connection.map(|(_, index)| index);
    if found != Some(world.master) {
        return Err(format!("uses {found:?}, the master is {}", world.master));
    }
    if world.gate != Gate::Open {
        return Err(format!("{:?}", world.gate));
    }
    Ok(())
}

#[test]
fn every_schedule_ends_at_the_one_master_with_nothing_held() {
    for seed in seeds(SEEDS) {
        if let Err(why) = play(seed) {
            panic!("seed {seed}: {why}");
        }
    }
}
