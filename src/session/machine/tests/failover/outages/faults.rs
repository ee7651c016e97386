//! The faults of a schedule. None begins or ends during the two seconds of a failover, which `promotion.rs` covers.

use super::super::sentinels::FOREIGN_PEERS;
use super::super::{FOREIGN, Process};
use super::{FAULTS_UNTIL, Schedule};
use crate::time::Millis;

const MAX_DURATION_MS: Millis = 30 * 60_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    NodeHangs(usize),
    /// The node restarts with its role and its data.
    NodeCrashes(usize),
    /// Packets between the client and the node are dropped.
    NodeCutOff(usize),
    /// The node reaches nobody.
    NodeIsolated(usize),
    /// The client reaches nobody.
    ClientCutOff,
    SentinelHangs(usize),
    SentinelCrashes(usize),
    /// A Sentinel with a new run id takes the address afterwards.
    SentinelReplaced(usize),
    /// Before that, the address leads to a Sentinel of another deployment.
    Stranger(usize),
    /// All Sentinels have restarted with their first file. The operator repairs them at the end.
    FirstFiles,
    /// One has, and the others hang.
    FirstFileAlone(usize),
}

impl Fault {
    /// One bit for each node and each Sentinel whose process the fault controls.
    fn processes(self) -> u8 {
        match self {
            Self::NodeHangs(index) | Self::NodeCrashes(index) => 1 << index,
            Self::SentinelHangs(id)
            | Self::SentinelCrashes(id)
            | Self::SentinelReplaced(id)
            | Self::Stranger(id) => 8 << id,
            Self::FirstFileAlone(_) => 0b111_000,
            _ => 0,
        }
    }

    fn can_overlap(self, other: Self) -> bool {
        let are_strangers = matches!((self, other), (Self::Stranger(_), Self::Stranger(_)));
        self != other && self.processes() & other.processes() == 0 && !are_strangers
    }
}

impl Schedule<'_> {
    /// Runs once a second.
    pub(super) fn change_faults(&mut self) {
        if self.failover.is_some() {
            return;
        }
        let now = self.world.now;
        let ended: Vec<_> = self.faults.extract_if(.., |(_, end)| *end <= now).collect();
        for &(fault, _) in &ended {
            self.world.trace(format_args!("! {fault:?} ends"));
            self.end(fault);
        }

        let is_due = (self.next_fault..FAULTS_UNTIL).contains(&now);
        if is_due {
            self.next_fault = now + self.world.rng.below(self.max_gap);
            self.begin_any();
        }
        if is_due || !ended.is_empty() {
            self.drop_packets();
        }

        // Sentinels may keep a wrong master for good, for example after a replacement with an old file.
        if now >= FAULTS_UNTIL && self.faults.is_empty() && now.is_multiple_of(60_000) {
            self.repair_sentinels();
        }
    }

    fn begin_any(&mut self) {
        let has_sentinels = self.world.setup.has_sentinels;
        let rng = &mut self.world.rng;
        let index = if has_sentinels && rng.below(3) == 0 { rng.index(3) } else { self.master };
        let id = rng.index(3);

        let fault = match rng.below(if has_sentinels { 14 } else { 5 }) {
            0 | 1 => Fault::NodeHangs(index),
            2 => Fault::NodeCrashes(index),
            3 => Fault::NodeCutOff(index),
            4 => return self.world.close(index),
            5 => Fault::NodeIsolated(index),
            6 => Fault::ClientCutOff,
            7 => Fault::SentinelHangs(id),
            8 => Fault::SentinelCrashes(id),
            9 => Fault::SentinelReplaced(id),
            10 => Fault::Stranger(id),
            11 => Fault::FirstFiles,
            12 => Fault::FirstFileAlone(id),
            _ => return self.plan_failover(),
        };

        // Each doubling of the duration is equally likely.
        let shortest = 1_000 << rng.below(11);
        let duration = (shortest + rng.below(shortest)).min(MAX_DURATION_MS);
        if self.faults.iter().all(|&(other, _)| fault.can_overlap(other)) {
            self.world.trace(format_args!("! {fault:?} for {duration} ms"));
            self.faults.push((fault, self.world.now + duration));
            self.begin(fault);
        }
    }

    fn begin(&mut self, fault: Fault) {
        let world = &mut self.world;
        match fault {
            Fault::NodeHangs(index) => world.nodes[index].process = Process::Hung,
            Fault::NodeCrashes(index) => {
                world.nodes[index].process = Process::Crashed;
                world.close(index);
            }
            Fault::SentinelHangs(id) => world.sentinels[id].process = Process::Hung,
            Fault::SentinelCrashes(id) | Fault::SentinelReplaced(id) => {
                world.sentinels[id].process = Process::Crashed;
            }
            Fault::Stranger(id) => self.install_stranger(id),
            Fault::FirstFiles => {
                for id in 0..3 {
                    if !self.world.sentinels[id].is_foreign() {
                        self.restart_with_first_file(id);
                    }
                }
            }
            Fault::FirstFileAlone(id) => {
                world.sentinels.iter_mut().for_each(|sentinel| sentinel.process = Process::Hung);
                world.sentinels[id].process = Process::Running;
                self.restart_with_first_file(id);
            }
            Fault::NodeCutOff(_) | Fault::NodeIsolated(_) | Fault::ClientCutOff => {}
        }
    }

    fn end(&mut self, fault: Fault) {
        let world = &mut self.world;
        match fault {
            Fault::NodeHangs(index) | Fault::NodeCrashes(index) => {
                world.nodes[index].process = Process::Running;
            }
            Fault::SentinelHangs(id) | Fault::SentinelCrashes(id) => {
                world.sentinels[id].process = Process::Running;
            }
            Fault::SentinelReplaced(id) | Fault::Stranger(id) => {
                let master = if world.rng.below(2) == 0 { self.master } else { 0 };
                world.sentinels[id].process = Process::Running;
                self.restart(id, master, true);
            }
            Fault::FirstFiles => self.repair_sentinels(),
            Fault::FirstFileAlone(_) => {
                world.sentinels.iter_mut().for_each(|sentinel| sentinel.process = Process::Running);
            }
            Fault::NodeCutOff(_) | Fault::NodeIsolated(_) | Fault::ClientCutOff => {}
        }
    }

    fn drop_packets(&mut self) {
        let has = |fault| self.faults.iter().any(|(other, _)| *other == fault);
        let is_client_cut_off = has(Fault::ClientCutOff);
        for (index, node) in self.world.nodes.iter_mut().enumerate() {
            node.is_isolated = has(Fault::NodeIsolated(index));
            node.is_cut_off =
                is_client_cut_off || node.is_isolated || has(Fault::NodeCutOff(index));
        }
        for sentinel in &mut self.world.sentinels {
            sentinel.is_cut_off = is_client_cut_off;
        }
    }

    /// The first file names node 0. It has a run id only if the operator has put one there.
    fn restart_with_first_file(&mut self, id: usize) {
        let has_new_run_id = self.world.rng.below(4) > 0;
        self.restart(id, 0, has_new_run_id);
    }

    fn restart(&mut self, id: usize, master: usize, has_new_run_id: bool) {
        let sentinel = &mut self.world.sentinels[id];
        let process = std::mem::replace(&mut sentinel.process, Process::Crashed);
        self.world.poll_sentinels();

        let sentinel = &mut self.world.sentinels[id];
        (sentinel.process, sentinel.master, sentinel.epoch) = (process, master, 0);
        (sentinel.known, sentinel.peers) = (vec![master], Vec::new());
        if has_new_run_id {
            self.run_ids += 1;
            sentinel.run_id = self.run_ids;
        }
    }

    /// The other Sentinels keep listing the retired one, unless the operator resets them.
    fn install_stranger(&mut self, id: usize) {
        self.restart(id, FOREIGN, true);
        let world = &mut self.world;
        if world.rng.below(2) == 0 {
            world.sentinels.iter_mut().for_each(|other| other.peers.retain(|peer| peer.0 != id));
        }
        world.sentinels[id].epoch = world.rng.below(20);
        world.sentinels[id].peers = FOREIGN_PEERS.map(|id| (id, 1_000_000 + id)).into();
    }
}
