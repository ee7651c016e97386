//! What the Sentinels and the operator do. The Sentinels always reach each other, unless their process has a fault.

use super::super::{FOREIGN, Process};
use super::Schedule;
use crate::connection::Role;
use crate::sentinel::SentinelEvent::{
    Aborted, Down, Ended, Promoted, Promoting, Selected, Selecting, Started, Switched,
};
use crate::tests::support::node;
use crate::time::Millis;

/// Sentinels greet each other this often.
const HELLO_INTERVAL_MS: Millis = 2_000;
/// They wait this long before they correct the role of a node.
const CORRECTION_DELAY_MS: Millis = 8_000;
/// The writes of this time before a master fails do not reach its replicas.
const MAX_LAG_MS: Millis = 2_000;

#[derive(Debug, Clone, Copy)]
pub struct Failover {
    leader: usize,
    from: usize,
    to: usize,
    started: Millis,
}

impl Schedule<'_> {
    /// The Sentinels of the client's deployment that work.
    fn running_sentinels(&self) -> Vec<usize> {
        let sentinels = &self.world.sentinels;
        let is_running = |&id: &usize| sentinels[id].process == Process::Running;
        (0..3).filter(is_running).filter(|&id| !sentinels[id].is_foreign()).collect()
    }

    /// The Sentinels that agree on a master, if they are a majority.
    fn quorum(&self) -> Option<Vec<usize>> {
        let running = self.running_sentinels();
        let master_of = |id: usize| self.world.sentinels[id].master;
        let agreeing_with = |&one: &usize| -> Vec<usize> {
            running.iter().copied().filter(|&id| master_of(id) == master_of(one)).collect()
        };
        running.iter().map(agreeing_with).find(|group| group.len() >= 2)
    }

    fn is_master(&self, index: usize) -> bool {
        self.world.nodes[index].is_up() && self.world.role(index) == Role::Master
    }

    /// True if all nodes follow the master, and all Sentinels report it.
    pub(super) fn is_healthy(&self) -> bool {
        self.world.replicas_of(self.master).count() == 2
            && self.world.sentinels.iter().all(|sentinel| sentinel.master == self.master)
    }

    /// Runs once a second.
    pub(super) fn run_sentinels(&mut self) {
        if !self.world.setup.has_sentinels || self.failover.is_some() {
            return;
        }
        if self.world.now.is_multiple_of(HELLO_INTERVAL_MS) {
            self.exchange_hellos();
        }
        self.discover_replicas();

        let Some(quorum) = self.quorum() else { return };
        let leader = quorum[self.world.rng.index(quorum.len())];
        if self.is_master(self.world.sentinels[leader].master) {
            self.down_since = None;
            return self.correct_roles(leader);
        }

        let now = self.world.now;
        let is_down = now >= *self.down_since.get_or_insert(now) + self.world.setup.down_after;
        if is_down && now >= self.next_election {
            self.world.publish(leader, 5, &Down);
            self.start_failover(leader);
        }
    }

    /// Each Sentinel learns the others' run ids, and takes the configuration with the highest epoch.
    fn exchange_hellos(&mut self) {
        let running = self.running_sentinels();
        for (&id, &other) in running.iter().flat_map(|a| running.iter().map(move |b| (a, b))) {
            let sender = &self.world.sentinels[other];
            let (run_id, to, epoch) = (sender.run_id, sender.master, sender.epoch);
            let sentinel = &mut self.world.sentinels[id];
            if id != other && !sentinel.peers.contains(&(other, run_id)) {
                sentinel.peers.retain(|peer| peer.0 != other);
                sentinel.peers.push((other, run_id));
            }

            if epoch > sentinel.epoch {
                sentinel.epoch = epoch;
                let from = std::mem::replace(&mut sentinel.master, to);
                if from != to {
                    self.world.publish(id, 5, &Switched { from: node(from), to: node(to) });
                }
            }
        }
    }

    fn discover_replicas(&mut self) {
        for id in self.running_sentinels() {
            let master = self.world.sentinels[id].master;
            let replicas = self.world.replicas_of(master).filter(|_| self.is_master(master));
            let found: Vec<_> = replicas.chain([master]).collect();
            let known = &mut self.world.sentinels[id].known;
            known.retain(|index| !found.contains(index));
            known.extend(found);
        }
    }

    /// Makes the nodes that this Sentinel knows follow its master, and closes their connections.
    fn correct_roles(&mut self, id: usize) {
        let (master, now) = (self.world.sentinels[id].master, self.world.now);
        for index in self.world.sentinels[id].known.clone() {
            let node = &self.world.nodes[index];
            let since = &mut self.misconfigured_since[index];
            if index == master || node.follows == Some(master) || !node.is_up() {
                *since = None;
            } else if now >= *since.get_or_insert(now) + CORRECTION_DELAY_MS {
                self.world.demote(index, master);
                self.world.close(index);
                if self.master == index {
                    self.continue_from(master);
                }
            }
        }
    }

    /// Records that the deployment continues with this node's data, which is outdated unless it is the last master.
    fn continue_from(&mut self, index: usize) {
        self.has_gone_back |= std::mem::replace(&mut self.master, index) != index;
    }

    /// An operator sends `SENTINEL FAILOVER`.
    pub(super) fn plan_failover(&mut self) {
        if let Some(quorum) = self.quorum().filter(|_| self.world.setup.has_sentinels) {
            let leader = quorum[self.world.rng.index(quorum.len())];
            self.start_failover(leader);
        }
    }

    fn start_failover(&mut self, leader: usize) {
        let world = &mut self.world;
        let from = world.sentinels[leader].master;
        let known = &world.sentinels[leader].known;
        let replicas: Vec<_> = world.replicas_of(from).filter(|it| known.contains(it)).collect();
        world.publish(leader, 1, &Started);

        if replicas.is_empty() || world.role(from) != Role::Master {
            world.publish(leader, 1, &Selecting);
            world.publish(leader, 100, &Aborted);
            self.next_election = world.now + 2 * self.failover_timeout;
        } else {
            let to = replicas[world.rng.index(replicas.len())];
            world.sentinels[leader].is_leading = true;
            self.failover = Some(Failover { leader, from, to, started: world.now });
        }
    }

    /// For how long this replica has received nothing. It may lack the last writes of a master that has failed.
    fn lag_of(&self, index: usize) -> Millis {
        if self.is_master(self.master) {
            return 0;
        }
        let in_sync_at = self.world.nodes[index].copied.max(self.promoted_at);
        self.world.now.saturating_sub(in_sync_at.max(self.master_up_at - MAX_LAG_MS))
    }

    /// Runs every 100 ms during a failover.
    pub(super) fn continue_failover(&mut self) {
        let Some(Failover { leader, from, to, started }) = self.failover else { return };
        let event = match self.world.now - started {
            100 => Selecting,
            200 => Selected(node(to)),
            300 => {
                self.continue_from(from);
                self.world.promote(to, self.lag_of(to));
                (self.master, self.promoted_at) = (to, self.world.now);
                Promoting(node(to))
            }
            1_200 => {
                let epochs = self.running_sentinels().into_iter();
                let epoch = epochs.map(|id| self.world.sentinels[id].epoch).max().unwrap_or(0);
                let sentinel = &mut self.world.sentinels[leader];
                (sentinel.master, sentinel.epoch) = (to, epoch + 1);
                Promoted(node(to))
            }
            1_300 => {
                self.exchange_hellos();
                let others: Vec<_> = self.world.replicas_of(from).collect();
                return others.into_iter().for_each(|index| self.world.demote(index, to));
            }
            2_300 => {
                self.world.publish(leader, 1, &Ended);
                self.world.sentinels[leader].is_leading = false;
                (self.failover, self.down_since) = (None, None);
                Switched { from: node(from), to: node(to) }
            }
            _ => return,
        };

        self.world.publish(leader, 5, &event);
        let is_promoting = matches!(event, Selecting | Selected(_) | Promoting(_));
        self.world.sentinels[leader].step = is_promoting.then_some(event);
    }

    /// The operator tells the Sentinels of every node, and corrects their master with `SENTINEL REMOVE` and `MONITOR`.
    pub(super) fn repair_sentinels(&mut self) {
        let named = self.quorum().map(|quorum| self.world.sentinels[quorum[0]].master);
        self.continue_from(named.filter(|&index| self.is_master(index)).unwrap_or(self.master));

        for sentinel in self.world.sentinels.iter_mut().filter(|it| !it.is_foreign()) {
            if sentinel.master != self.master {
                (sentinel.master, sentinel.epoch) = (self.master, 0);
            }
            sentinel.known = (0..FOREIGN).collect();
        }
        self.next_election = 0;
    }
}
