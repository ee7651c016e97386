//! What the Sentinels of a group report, and which of them to trust if they disagree. This module does no I/O.
//!
//! A Sentinel may have several addresses (a configured DNS name, and the IP address that others list), but it
//! counts once.

mod deployment;
mod moved;
mod replacement;
#[cfg(test)]
mod tests;

use super::peer::{Access, PeerReport, REPLY_TIMEOUT_MS};
use super::{Answer, Leading, Listed, SentinelEvent, SentinelId};
use crate::address::Address;
use crate::error::Error;
use crate::outbox::Notice;
use crate::time::{Millis, timeout_with_rtt};
use replacement::{Predecessor, Replacement};
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// Beyond this number, discovered Sentinels would only add connections. Configured ones are always used.
const MAX_SENTINELS: usize = 16;
/// A Sentinel that restarts within this time causes no warning.
const UNREACHABLE_WARNING_DELAY_MS: Millis = 2_000;
/// A discovered Sentinel is forgotten after it has been unreachable for this long.
const FORGET_DELAY_MS: Millis = 60_000;

/// The state of all Sentinels of a group.
#[derive(Debug, Clone, Default)]
pub struct View {
    sentinels: BTreeMap<SentinelId, Sentinel>,
    /// Whether discovered Sentinels are used, too.
    discovers: bool,
    /// The number of the trusted deployment.
    trusted: Option<usize>,
    /// Whether a client has connected to a node of that deployment.
    is_in_use: bool,
    /// The deployment that the trusted one has taken over from, unless that was a return.
    predecessor: Option<Predecessor>,
    /// The trusted deployment has taken over, and has not answered at most configured addresses since.
    is_interim: bool,
    /// Since when the choice of a deployment has waited for more replies.
    undecided_since: Option<Millis>,
}

#[derive(Debug, Clone, Default)]
struct Sentinel {
    address: Address,
    /// A configured Sentinel is never forgotten, because its host name may get a new address.
    is_seed: bool,
    /// Identifies the process, which may also be known under other addresses.
    run_id: Option<String>,
    /// Sentinels of one deployment have the same number.
    deployment: usize,
    /// Set if its address has had a trusted Sentinel, until it joins the trusted deployment.
    replacement: Option<Replacement>,
    /// The last [`Answer::nodes`], which is kept while the Sentinel is unreachable.
    nodes: Vec<Address>,
    /// Those of the trusted Sentinel that had this address before.
    former_nodes: Vec<Address>,
    /// The epoch and the node that it reported before it became unreachable.
    last_reported: Option<(u64, Address)>,
    /// Whether it reaches other Sentinels; `None` if it does not list them.
    knows_others: Option<bool>,
    /// How often a client failed to connect to the node that it reports.
    connect_failures: u64,
    round_trip: Millis,
    tilt: bool,
    /// Set while the Sentinel is connected.
    access: Option<Access>,
    answer: Option<Answer>,
    outdated: Option<Outdated>,
    downtime: Option<Downtime>,
}

/// A Sentinel's reply from before it announced another master. A delayed reply may repeat it for a while.
#[derive(Debug, Clone)]
struct Outdated {
    answer: Answer,
    until: Millis,
}

/// A period in which a Sentinel is unreachable.
#[derive(Debug, Clone)]
struct Downtime {
    since: Millis,
    /// Whether it has lasted long enough for a warning.
    is_reportable: bool,
    error: Error,
}

impl Sentinel {
    fn is_up(&self) -> bool {
        self.access.is_some()
    }

    /// True for a configured address that has had a trusted Sentinel, and has none that answers now.
    fn is_vacant(&self) -> bool {
        self.is_seed && self.replacement.is_some() && !self.is_up()
    }

    fn reports(&self, node: &Address) -> bool {
        self.answer.as_ref().is_some_and(|answer| answer.node.as_ref() == Some(node))
    }

    /// Returns false if the reply predates the last announcement, which arrived on the other connection.
    fn on_answer(&mut self, now: Millis, answer: &Answer) -> bool {
        self.access.get_or_insert_default();
        self.downtime = None;
        let is_outdated =
            self.outdated.as_ref().is_some_and(|Outdated { answer: before, until }| {
                now < *until && before.node == answer.node && before.epoch == answer.epoch
            });
        if !is_outdated {
            self.answer = Some(answer.clone());
            if answer.node.is_some() {
                self.nodes.clone_from(&answer.nodes);
            }
        }
        !is_outdated
    }

    /// Updates the last reply to what the next one will contain.
    fn on_event(&mut self, now: Millis, event: &SentinelEvent) {
        let Some(answer) = &mut self.answer else { return };
        match event {
            SentinelEvent::Selecting | SentinelEvent::Selected(_) | SentinelEvent::Promoting(_) => {
                answer.step = Some(event.clone());
            }
            SentinelEvent::Promoted(_) | SentinelEvent::Ended => answer.step = None,
            SentinelEvent::Aborted | SentinelEvent::NotElected => {
                answer.step = None;
                if answer.leading.is_some() {
                    answer.leading = Some(Leading::Nothing);
                }
            }
            SentinelEvent::Switched { from, to } if answer.node.as_ref() == Some(from) => {
                let until = now + timeout_with_rtt(REPLY_TIMEOUT_MS, self.round_trip);
                self.outdated = Some(Outdated { answer: answer.clone(), until });
                answer.step = None;
                answer.node = Some(to.clone());
                answer.may_replace = false;
                // The event does not tell the epoch.
                answer.epoch = None;
            }
            _ => {}
        }
    }
}

/// Updates.
impl View {
    /// Creates the view of the configured Sentinels, none of which has replied yet.
    pub fn new(seeds: &[Address], discovers: bool) -> Self {
        let mut view = Self { discovers, ..Self::default() };
        for (deployment, seed) in seeds.iter().enumerate() {
            if view.sentinels.values().all(|known| known.address != *seed) {
                view.add(Sentinel {
                    address: seed.clone(),
                    is_seed: true,
                    deployment,
                    ..Sentinel::default()
                });
            }
        }
        view
    }

    fn add(&mut self, sentinel: Sentinel) {
        let id = self.sentinels.last_key_value().map_or(0, |(last, _)| last + 1);
        self.sentinels.insert(id, sentinel);
    }

    /// Applies a report. Returns false if clients need not be notified.
    pub fn apply(&mut self, now: Millis, id: SentinelId, report: &PeerReport) -> bool {
        let is_relevant = self.update(now, id, report);
        let has_changed = self.choose_deployment(now, report);
        is_relevant || has_changed
    }

    fn update(&mut self, now: Millis, id: SentinelId, report: &PeerReport) -> bool {
        if let PeerReport::Up(Access { run_id: Some(run_id), .. }) = report {
            self.note_run_id(now, id, run_id);
        }
        let is_foreign = self.is_foreign(id);
        let Some(sentinel) = self.sentinels.get_mut(&id) else { return false };

        match report {
            PeerReport::Up(access) => {
                sentinel.access = Some(access.clone());
                sentinel.downtime = None;
            }
            PeerReport::Answer(answer) => {
                let repeats = is_foreign && sentinel.answer.as_ref() == Some(answer);
                return sentinel.on_answer(now, answer) && !repeats;
            }
            // The failover of a Sentinel that has died will not continue.
            PeerReport::Event(_) if !sentinel.is_up() => return false,
            PeerReport::Event(event) => {
                sentinel.on_event(now, event);
                return self.trusted == Some(sentinel.deployment);
            }
            PeerReport::RoundTrip(took) => {
                sentinel.round_trip = *took;
                return false;
            }
            PeerReport::Reached(is_reached) => return self.on_reached(*is_reached),
            PeerReport::Unserved | PeerReport::Tick => return false,
            PeerReport::Warning(_) => return !is_foreign,
            PeerReport::Directory(listed) => {
                sentinel.knows_others = Some(listed.iter().any(|other| !other.is_down));
                let mut has_changed = false;
                for other in listed {
                    has_changed |= self.on_listed(id, other);
                }
                return has_changed;
            }
            PeerReport::Tilt(tilt) if sentinel.tilt == *tilt => return false,
            PeerReport::Tilt(tilt) => sentinel.tilt = *tilt,
            PeerReport::Down(error) => self.on_down(now, id, error),
        }
        true
    }

    /// Marks a Sentinel as unreachable, and eventually forgets a discovered one.
    fn on_down(&mut self, now: Millis, id: SentinelId, error: &Error) {
        let Some(sentinel) = self.sentinels.get_mut(&id) else { return };
        let since = sentinel.downtime.as_ref().map_or(now, |downtime| downtime.since);
        sentinel.access = None;
        if let Some(answer) = sentinel.answer.take() {
            sentinel.last_reported = answer.epoch.zip(answer.node);
        }

        let is_reportable =
            now >= since + timeout_with_rtt(UNREACHABLE_WARNING_DELAY_MS, sentinel.round_trip);
        sentinel.downtime = Some(Downtime { since, is_reportable, error: error.clone() });
        if !sentinel.is_seed && now >= since + FORGET_DELAY_MS {
            self.sentinels.remove(&id);
        }
    }

    /// Handles an entry in the list of Sentinel `by`. Returns false if it contains nothing new.
    fn on_listed(&mut self, by: SentinelId, Listed { address, run_id, is_down }: &Listed) -> bool {
        let Some(deployment) = self.sentinels.get(&by).map(|it| it.deployment) else {
            return false;
        };

        let is_same = |it: &&mut Sentinel| {
            let has_same_id = it.is_up() && run_id.is_some() && it.run_id == *run_id;
            it.address == *address || has_same_id
        };
        if let Some(known) = self.sentinels.values_mut().find(is_same) {
            if run_id.is_some() && known.run_id.is_some() && known.run_id != *run_id {
                // The list still has the previous Sentinel at this address, or already the next one.
                return false;
            }
            let is_new = known.run_id.is_none() && run_id.is_some();
            known.run_id = known.run_id.take().or_else(|| run_id.clone());
            let other = known.deployment;
            self.merge(deployment, other);
            return is_new || deployment != other;
        }

        let is_new = self.discovers
            && !is_down
            && !self.is_foreign(by)
            && self.sentinels.len() < MAX_SENTINELS;
        if is_new {
            let (address, run_id) = (address.clone(), run_id.clone());
            self.add(Sentinel { address, run_id, deployment, ..Sentinel::default() });
        }
        is_new
    }
}

/// Queries.
impl View {
    pub fn addresses(&self) -> impl Iterator<Item = (SentinelId, &Address)> {
        self.sentinels.iter().map(|(&id, sentinel)| (id, &sentinel.address))
    }

    /// The last reply of a Sentinel on its current connection, if it is trusted.
    pub fn answer_of(&self, id: SentinelId) -> Option<&Answer> {
        self.sentinels.get(&id).filter(|it| self.trusts(it))?.answer.as_ref()
    }

    /// The reports that bring a new client up to date.
    pub fn snapshot(&self) -> Vec<(SentinelId, PeerReport)> {
        let of_each = |(&id, sentinel): (&SentinelId, &Sentinel)| {
            let step = self.answer_of(id).and_then(|answer| answer.step.clone());
            let access = sentinel.access.clone().map(PeerReport::Up);
            let tilt = sentinel.tilt.then_some(PeerReport::Tilt(true));
            let reports = [access, tilt, step.map(PeerReport::Event)];
            reports.into_iter().flatten().map(move |report| (id, report))
        };
        self.sentinels.iter().flat_map(of_each).collect()
    }

    /// The warning for a Sentinel that has been unreachable for some time.
    pub fn unreachable_warning(&self, id: SentinelId) -> Option<Notice> {
        let sentinel =
            self.sentinels.get(&id).filter(|it| it.is_vacant() || !self.is_foreign(id))?;
        let downtime = sentinel.downtime.as_ref().filter(|downtime| downtime.is_reportable)?;
        let (up, all) = self.reachable_count();
        let message = format!("{}; {up} of {all} Sentinels answer", downtime.error);
        Some(if up * 2 > all {
            Notice::Warning("REDIS_SENTINEL_AWAY", message)
        } else {
            let message = format!("{message}: too few to replace a master that fails");
            Notice::Warning("REDIS_SENTINELS_TOO_FEW", message)
        })
    }

    /// The notice for a Sentinel that is reachable again.
    pub fn reachable_notice(&self, id: SentinelId) -> Notice {
        let (up, all) = self.reachable_count();
        let message =
            format!("Sentinel {} answers again; {up} of {all} Sentinels answer", self.name(id));
        Notice::Warning("REDIS_SENTINEL_AWAY", message)
    }

    /// True if a Sentinel has neither replied nor failed yet. It may be leading a failover.
    pub fn awaits_first_answer(&self) -> bool {
        self.sentinels.values().any(|it| it.answer.is_none() && it.downtime.is_none())
    }

    /// True if a trusted Sentinel has replied on its current connection.
    pub fn has_answer(&self) -> bool {
        self.answers().next().is_some()
    }

    /// True if the same Sentinel is reachable at another address.
    pub fn is_reachable_elsewhere(&self, id: SentinelId) -> bool {
        self.sentinels.iter().any(|(&other, sentinel)| {
            sentinel.is_up() && other != id && self.is_same_sentinel(other, id)
        })
    }

    /// Whether two addresses lead to the same Sentinel.
    pub fn is_same_sentinel(&self, a: SentinelId, b: SentinelId) -> bool {
        let run_id = |id| self.sentinels.get(&id)?.run_id.as_ref();
        a == b || run_id(a).is_some_and(|known| run_id(b) == Some(known))
    }

    /// True if the same Sentinel is reachable at an address earlier in the list, where it is counted.
    fn is_counted_before(&self, id: SentinelId) -> bool {
        self.sentinels
            .range(..id)
            .any(|(&other, sentinel)| sentinel.is_up() && self.is_same_sentinel(other, id))
    }

    /// The trusted Sentinels that are reachable, each once.
    fn reachable(&self) -> impl Iterator<Item = &Sentinel> {
        self.sentinels
            .iter()
            .filter(|&(&id, sentinel)| sentinel.is_up() && !self.is_counted_before(id))
            .map(|(_, sentinel)| sentinel)
            .filter(|sentinel| self.trusts(sentinel))
    }

    fn trusted_sentinels(&self) -> impl Iterator<Item = &Sentinel> {
        self.sentinels.values().filter(|sentinel| self.trusts(sentinel))
    }

    fn answers(&self) -> impl Iterator<Item = &Answer> {
        self.trusted_sentinels().filter_map(|sentinel| sentinel.answer.as_ref())
    }

    /// The number of reachable Sentinels, and of all. A Sentinel that never replied at its configured name may also be
    /// known by the address that others list, so the total counts run ids.
    fn reachable_count(&self) -> (usize, usize) {
        let up = self.reachable().count();
        let seeds = self.seeds().filter(|it| it.is_vacant() || self.trusts(it)).count();
        let known: HashSet<_> =
            self.trusted_sentinels().filter_map(|sentinel| sentinel.run_id.as_ref()).collect();
        (up, up.max(seeds).max(known.len()))
    }

    /// True if a majority of the reachable Sentinels report this node.
    pub fn majority_reports(&self, node: &Address) -> bool {
        self.reachable().filter(|sentinel| sentinel.reports(node)).count() * 2
            > self.reachable().count()
    }

    /// True if a Sentinel may replace this master, even if it works.
    pub fn may_replace(&self, node: &Address) -> bool {
        self.answers().any(|answer| answer.may_replace && answer.node.as_ref() == Some(node))
    }

    /// True if all reachable Sentinels report this node.
    pub fn all_report(&self, node: &Address) -> bool {
        self.reachable().next().is_some() && self.reachable().all(|sentinel| sentinel.reports(node))
    }

    /// True if all Sentinels that know the group regard this replica as down.
    pub fn all_report_down(&self, replica: &Address) -> bool {
        self.answers().all(|answer| answer.node.is_none() || answer.down_replicas.contains(replica))
    }

    /// True if a majority of all known Sentinels report this node. Unreachable ones count against it.
    pub fn majority_of_all_reports(&self, node: &Address) -> bool {
        let votes = self.reachable().filter(|sentinel| sentinel.reports(node)).count();
        votes * 2 > self.reachable_count().1 && !self.is_trusted_outnumbered()
    }

    /// True if every reachable Sentinel has replied with an epoch below this one.
    pub fn all_epochs_below(&self, limit: u64) -> bool {
        self.reachable()
            .all(|it| it.answer.as_ref().and_then(|it| it.epoch).is_some_and(|it| it < limit))
    }

    /// The epoch and the node that an unreachable Sentinel has reported, if no reachable one is as recent.
    pub fn newer_than_reachable(&self) -> Option<&(u64, Address)> {
        let unreachable = self.trusted_sentinels().filter(|sentinel| !sentinel.is_up());
        let newest = unreachable.filter_map(|it| it.last_reported.as_ref()).max_by_key(|it| it.0);
        newest.filter(|(epoch, _)| self.all_epochs_below(*epoch))
    }

    /// The highest epoch with which a Sentinel reports another node than this one.
    pub fn epoch_of_others(&self, node: &Address) -> u64 {
        let others = self.answers().filter(|answer| answer.node.as_ref() != Some(node));
        others.filter_map(|answer| answer.epoch).max().unwrap_or(0)
    }

    /// The highest epoch that a Sentinel reports.
    pub fn highest_epoch(&self) -> u64 {
        self.answers().filter_map(|answer| answer.epoch).max().unwrap_or(0)
    }

    /// The other nodes that Sentinels report with a higher epoch than this one, or with an unknown epoch.
    pub fn successors_of(&self, node: &Address, epoch: u64) -> impl Iterator<Item = &Address> {
        let answers = self.answers().filter(move |it| it.epoch.is_none_or(|other| other > epoch));
        answers.filter_map(|answer| answer.node.as_ref()).filter(move |other| *other != node)
    }

    /// True if another node is being promoted, or a majority report a successor.
    pub fn contests(&self, node: &Address, epoch: u64) -> bool {
        self.answers().any(|answer| match &answer.step {
            Some(SentinelEvent::Selected(other) | SentinelEvent::Promoting(other)) => other != node,
            _ => false,
        }) || self.successors_of(node, epoch).any(|other| self.majority_reports(other))
    }

    /// The longest round trip to a reachable Sentinel.
    pub fn round_trip(&self) -> Millis {
        self.reachable().map(|sentinel| sentinel.round_trip).max().unwrap_or(0)
    }

    /// The node that any trusted Sentinel reports.
    pub fn named(&self) -> Option<&Address> {
        self.answers().find_map(|answer| answer.node.as_ref())
    }

    /// If a Sentinel does not know the group, returns the names of the groups that the Sentinels do know.
    pub fn unknown_group(&self) -> Option<BTreeSet<&String>> {
        let lacks_group = |sentinel: &Sentinel| {
            sentinel.is_up() && sentinel.answer.as_ref().is_some_and(|answer| answer.node.is_none())
        };
        let is_unknown = self.sentinels.values().any(lacks_group);
        is_unknown.then(|| self.answers().flat_map(|answer| &answer.others).collect())
    }

    /// The error when no Sentinel is reachable.
    pub fn why_unreachable(&self) -> Error {
        let downtime = self.sentinels.values().filter_map(|sentinel| sentinel.downtime.as_ref());
        let is_login_rejected = downtime.clone().any(|downtime| downtime.error.is_login_rejected());
        let reasons: Vec<String> = downtime.map(|downtime| downtime.error.to_string()).collect();
        if reasons.is_empty() {
            return Error::sentinels_unreachable("no Sentinel has answered yet");
        }
        let reasons = reasons.join("; ");
        Error::sentinels_unreachable(format!("no Sentinel can be reached: {reasons}"))
            .with_login_rejected(is_login_rejected)
    }

    /// The address of a Sentinel.
    pub fn name(&self, id: SentinelId) -> String {
        self.sentinels.get(&id).map(|sentinel| sentinel.address.to_string()).unwrap_or_default()
    }

    /// The status of each Sentinel, for health checks.
    pub fn list(&self) -> Vec<SentinelStatus> {
        // A configured Sentinel may have been discovered at its IP address before it replied at its name.
        let counts = |id, sentinel: &Sentinel| sentinel.is_seed || !self.is_counted_before(id);
        let each = self.sentinels.iter().filter(|&(&id, sentinel)| counts(id, sentinel));
        each.map(|(_, sentinel)| {
            let node = sentinel.answer.as_ref().and_then(|answer| answer.node.clone());
            let subscribed = sentinel.access.as_ref().is_some_and(|access| access.subscribed);
            SentinelStatus {
                address: sentinel.address.clone(),
                is_reachable: sentinel.is_up(),
                is_subscribed: subscribed,
                node,
            }
        })
        .collect()
    }
}

#[derive(Debug, Clone)]
pub struct SentinelStatus {
    pub address: Address,
    pub is_reachable: bool,
    pub is_subscribed: bool,
    /// The node that the Sentinel reports.
    pub node: Option<Address>,
}
