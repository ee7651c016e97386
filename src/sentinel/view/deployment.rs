//! Decides which Sentinels are trusted. A Sentinel of an old deployment may still be configured, and its epoch cannot be
//! compared with those of the others.
//!
//! Two Sentinels belong to one deployment if one lists the other, or reports a master that the other knows as its
//! master or as a replica. They stay together while they are unreachable. The deployment in use is kept, unless it is a
//! single Sentinel; otherwise the one with the most configured Sentinels is chosen.

use super::{Sentinel, View};
use crate::outbox::Notice;
use crate::sentinel::{PeerReport, SentinelId};
use crate::time::{Millis, timeout_with_rtt};
use std::cmp::Reverse;

/// How long a minority of the configured Sentinels waits for the replies of the others.
const MINORITY_WAIT_MS: Millis = 100;
/// The same if it lists fewer Sentinels than are configured, which suggests that it is the foreign one.
const SMALL_DEPLOYMENT_WAIT_MS: Millis = 3_000;

/// Orders the candidates for the trusted deployment. Fields are compared from top to bottom, and the greatest wins.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    is_in_use_with_peers: bool,
    /// The number of its configured Sentinels that have reported a master.
    votes: usize,
    is_in_use: bool,
    knows_others: Option<bool>,
    connect_failures: Reverse<u64>,
    position_in_list: Reverse<usize>,
}

impl Sentinel {
    pub(super) fn has_reported_master(&self) -> bool {
        !self.nodes.is_empty()
    }

    fn belongs_with(&self, other: &Self) -> bool {
        let is_same_process = self.run_id.is_some() && self.run_id == other.run_id;
        let shares_nodes = self.nodes.first().is_some_and(|master| other.nodes.contains(master));
        // If the ACL denies the lists of replicas and Sentinels, nothing tells two deployments apart.
        let hides_lists =
            |sentinel: &Self| sentinel.knows_others.is_none() && sentinel.nodes.len() == 1;
        is_same_process || shares_nodes || (hides_lists(self) && hides_lists(other))
    }
}

impl View {
    /// Merges two deployments that have turned out to be one.
    pub(super) fn merge(&mut self, one: usize, other: usize) {
        let (kept, replaced) = (one.min(other), one.max(other));
        let numbers = self.sentinels.values_mut().map(|sentinel| &mut sentinel.deployment);
        let predecessor = self.predecessor.as_mut().map(|it| &mut it.deployment);
        for number in numbers.chain(&mut self.trusted).chain(predecessor) {
            if *number == replaced {
                *number = kept;
            }
        }
    }

    fn next_to_merge(&self) -> Option<(usize, usize)> {
        let all = || self.sentinels.values();
        let mut pairs = all().flat_map(|a| all().map(move |b| (a, b)));
        let (a, b) = pairs.find(|(a, b)| a.deployment != b.deployment && a.belongs_with(b))?;
        Some((a.deployment, b.deployment))
    }

    pub(super) fn seeds(&self) -> impl Iterator<Item = &Sentinel> {
        self.sentinels.values().filter(|sentinel| sentinel.is_seed)
    }

    pub(super) fn members(&self, deployment: usize) -> impl Iterator<Item = &Sentinel> {
        self.sentinels.values().filter(move |sentinel| sentinel.deployment == deployment)
    }

    pub(super) fn seeds_of(&self, deployment: usize) -> impl Iterator<Item = &Sentinel> {
        self.members(deployment).filter(|sentinel| sentinel.is_seed)
    }

    fn rank(&self, seed: &Sentinel) -> Rank {
        let is_in_use = self.is_in_use && self.trusted == Some(seed.deployment);
        Rank {
            is_in_use_with_peers: is_in_use && seed.knows_others == Some(true),
            votes: self.seeds_of(seed.deployment).filter(|it| it.has_reported_master()).count(),
            is_in_use,
            knows_others: seed.knows_others,
            connect_failures: Reverse(seed.connect_failures),
            position_in_list: Reverse(seed.deployment),
        }
    }

    /// Chooses the trusted deployment. Returns true if the choice has changed.
    pub(super) fn choose_deployment(&mut self, now: Millis, report: &PeerReport) -> bool {
        let is_member = |sentinel: &Sentinel| self.trusted == Some(sentinel.deployment);
        if self.sentinels.values().all(is_member) && !self.has_replacements() {
            return false;
        }

        while let Some((one, other)) = self.next_to_merge() {
            self.merge(one, other);
        }

        if self.has_replacements() {
            return self.review_replacements(now, report);
        }

        let candidates = self.seeds().filter(|seed| seed.has_reported_master());
        let Some(best) = candidates.max_by_key(|seed| self.rank(seed)) else { return false };
        let deployment = best.deployment;
        let wait = self.minority_wait(best);
        let has_majority = self.seeds_of(deployment).count() * 2 > self.seeds().count();

        // Before the first choice, a minority of the configured Sentinels waits a moment for the replies of the others.
        if self.trusted.is_none() && !has_majority && self.awaits_first_answer() {
            let waiting_since = *self.undecided_since.get_or_insert(now);
            if now < waiting_since + wait {
                return false;
            }
        }

        let has_changed = self.trusted != Some(deployment);
        self.trusted = Some(deployment);
        has_changed
    }

    fn minority_wait(&self, seed: &Sentinel) -> Millis {
        let members = self.members(seed.deployment).count();
        let is_small = seed.knows_others.is_some() && members < self.seeds().count();
        timeout_with_rtt(
            if is_small { SMALL_DEPLOYMENT_WAIT_MS } else { MINORITY_WAIT_MS },
            seed.round_trip,
        )
    }

    /// Records whether a client could connect to the reported node. Returns true at the first success.
    pub(super) fn on_reached(&mut self, is_reached: bool) -> bool {
        if is_reached {
            let is_first = !self.is_in_use;
            self.is_in_use = true;
            return is_first;
        }
        for sentinel in self.sentinels.values_mut() {
            if self.trusted == Some(sentinel.deployment) {
                sentinel.connect_failures += 1;
            }
        }
        false
    }

    /// A Sentinel that reports no master cannot mislead the client, so it is trusted, too.
    pub(super) fn trusts(&self, sentinel: &Sentinel) -> bool {
        !sentinel.has_reported_master() || self.trusted == Some(sentinel.deployment)
    }

    /// True if the Sentinel belongs to another deployment than the trusted one.
    pub fn is_foreign(&self, id: SentinelId) -> bool {
        self.trusted.is_some() && self.sentinels.get(&id).is_some_and(|it| !self.trusts(it))
    }

    /// A warning for each configured Sentinel that has turned out to be foreign since the view `before`.
    pub fn foreign_warnings(&self, before: &Self) -> impl Iterator<Item = Notice> {
        // The choice may still change until a client has connected.
        let is_certain = |view: &Self, id| {
            let may_count = view.sentinels.get(&id).is_some_and(|it| view.may_count_later(it));
            view.is_in_use && view.is_foreign(id) && !may_count
        };
        self.sentinels.iter().filter_map(move |(&id, sentinel)| {
            if !sentinel.is_seed || !is_certain(self, id) || is_certain(before, id) {
                return None;
            }
            let address = &sentinel.address;
            let master = sentinel.nodes.first()?;
            let remedy = if self.seeds().any(|seed| seed.has_reported_master() && self.trusts(seed)) {
                "correct it, or remove it from JAMBONES_REDIS_SENTINELS"
            } else {
                "restart the app to move to that deployment, or make the address lead to the one in use"
            };
            let message = format!(
                "Sentinel {address} reports {master} as the master, but belongs to another deployment than the one in \
                use, and is ignored for now: {remedy}"
            );
            Some(Notice::Warning("REDIS_SENTINEL_STRANGER", message))
        })
    }
}
