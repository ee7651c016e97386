//! What the client sees of the simulated Sentinels. The schedules decide what they report.

use super::{FOREIGN, Process, World};
use crate::address::Address;
use crate::error::Error;
use crate::sentinel::{
    Answer, FAILOVER_MS, Leading, Listed, MasterState, PeerReport, SentinelEvent, SentinelId,
};
use crate::tests::support::{known_as, node, refused, reporting, reports, sentinel};
use crate::time::Millis;
use std::sync::LazyLock;

/// The client passes over a silent Sentinel after this time.
const REPLY_TIMEOUT_MS: Millis = 400;
const POLLS_PER_LISTING: u64 = 10;
/// The Sentinels that one of another deployment lists. They refuse the client's connections.
pub const FOREIGN_PEERS: [usize; 2] = [8, 9];
/// The addresses are looked up at each event, so they are formatted only once.
static ADDRESSES: LazyLock<[Address; 10]> = LazyLock::new(|| std::array::from_fn(sentinel));

#[derive(Debug, Default)]
pub struct Sentinel {
    pub process: Process,
    /// The packets between the client and the Sentinel are dropped.
    pub is_cut_off: bool,
    pub run_id: usize,
    pub master: usize,
    pub epoch: u64,
    /// The nodes that it knows, including the master.
    pub known: Vec<usize>,
    /// The address and the run id of each Sentinel that it lists.
    pub peers: Vec<(usize, usize)>,
    pub is_leading: bool,
    /// The last step that it has published as a leader, until it sees the promotion.
    pub step: Option<SentinelEvent>,
    /// The number of polls on the client's connection, if there is one.
    pub polls: Option<u64>,
    pub connected_at: Millis,
    /// When it last reached its master, as far as the client's polls show.
    reached_master_at: Millis,
    /// When its last reply arrives.
    answered: Millis,
    /// When the client learns that the connection is up. As in `Peer::report`, no event comes before that.
    up_at: Millis,
}

impl Sentinel {
    pub fn new(id: usize) -> Self {
        let peers = (0..3).filter(|&other| other != id).map(|other| (other, other)).collect();
        Self { run_id: id, epoch: 1, known: (0..FOREIGN).collect(), peers, ..Self::default() }
    }

    pub fn answers(&self) -> bool {
        self.process == Process::Running && !self.is_cut_off
    }

    pub fn is_foreign(&self) -> bool {
        self.master == FOREIGN
    }
}

impl World<'_> {
    /// The client's id for the Sentinel at this address, unless it does not know that address.
    pub(super) fn id_in_view(&self, id: usize) -> Option<SentinelId> {
        if !self.setup.discovers {
            return (id < self.sentinels.len()).then_some(id);
        }
        self.view.addresses().find(|(_, known)| **known == ADDRESSES[id]).map(|(id, _)| id)
    }

    /// True if the client knows this Sentinel, and gets its replies.
    pub(super) fn hears(&self, id: usize) -> bool {
        self.sentinels[id].answers() && self.id_in_view(id).is_some()
    }

    /// Publishes an event within `max` ms, sometimes twice.
    pub(super) fn publish(&mut self, id: usize, max: Millis, event: &SentinelEvent) {
        let sentinel = &self.sentinels[id];
        if !sentinel.answers() || sentinel.polls.is_none() {
            return;
        }
        let up_at = sentinel.up_at;
        let is_repeated = self.rng.below(4) == 0;
        for max in [max].into_iter().chain(is_repeated.then_some(max + 300)) {
            let at = self.now + self.setup.latency + 1 + self.rng.below(max);
            self.schedule_at(at.max(up_at), reports(id, event.clone()));
        }
    }

    pub(super) fn poll_sentinels(&mut self) {
        if !self.setup.has_sentinels {
            return;
        }
        for id in FOREIGN_PEERS {
            if self.id_in_view(id).is_some() {
                self.schedule_at(self.now + self.setup.latency, reports(id, refused()));
            }
        }

        for id in 0..3 {
            let sentinel = &self.sentinels[id];
            if self.hears(id) {
                let delay = self.setup.latency + self.rng.below(20);
                self.reports_of(id).into_iter().for_each(|report| self.reply(id, delay, report));
                continue;
            }

            if sentinel.process == Process::Crashed && !sentinel.is_cut_off {
                self.reply(id, self.setup.latency, refused().into());
            } else if sentinel.answered <= self.now {
                self.reply(id, REPLY_TIMEOUT_MS, Error::timed_out("the answer").into());
            }
            self.sentinels[id].polls = None;
        }
    }

    /// The replies of one Sentinel arrive in order.
    fn reply(&mut self, id: usize, delay: Millis, report: PeerReport) {
        let at = self.sentinels[id].answered.max(self.now + 1 + delay);
        self.sentinels[id].answered = at;
        if matches!(report, PeerReport::Up(_)) {
            self.sentinels[id].up_at = at;
        }
        self.schedule_at(at, reports(id, report));
    }

    fn master_state(&mut self, id: usize) -> MasterState {
        let sentinel = &mut self.sentinels[id];
        if self.nodes[sentinel.master].is_up() {
            sentinel.reached_master_at = self.now;
            MasterState::Working
        } else if self.now < sentinel.reached_master_at + self.setup.down_after + FAILOVER_MS {
            MasterState::Failing
        } else {
            MasterState::Lost
        }
    }

    /// The result of a poll, in the order in which the client reports it.
    fn reports_of(&mut self, id: usize) -> Vec<PeerReport> {
        let polls = self.sentinels[id].polls.unwrap_or(0);
        self.sentinels[id].polls = Some(polls + 1);
        if polls == 0 {
            self.sentinels[id].connected_at = self.now;
        }
        let master = self.master_state(id);
        let it = &self.sentinels[id];

        let listed = |&(id, run_id): &(usize, usize)| Listed {
            address: sentinel(id),
            run_id: Some(run_id.to_string()),
            is_down: false,
        };
        let directory = || PeerReport::Directory(it.peers.iter().map(listed).collect());

        let mut answer = Answer {
            master,
            may_replace: master == MasterState::Failing || (it.is_leading && it.step.is_some()),
            leading: Some(if it.is_leading { Leading::Failover } else { Leading::Nothing }),
            step: it.step.clone().filter(|_| it.is_leading),
            ..reporting(node(it.master), it.epoch)
        };
        let is_replica = |&&index: &&usize| index != it.master && self.nodes[index].is_up();
        answer.nodes.extend(it.known.iter().filter(is_replica).map(|&index| node(index)));

        let up = (polls == 0).then(|| known_as(it.run_id.to_string()).into());
        let round_trip = (polls == 0).then_some(PeerReport::RoundTrip(2 * self.setup.latency));
        let directory = polls.is_multiple_of(POLLS_PER_LISTING).then(directory);
        [up, round_trip, directory, Some(answer.into())].into_iter().flatten().collect()
    }
}
