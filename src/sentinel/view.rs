//! What the Sentinels of a group say, and whom to believe if they disagree. Pure: reports in, facts out.
//!
//! A Sentinel may have several addresses (a configured DNS name, and the IP address that others list), but it
//! counts once.

mod deployment;

use super::peer::{Access, PeerReport};
use super::{Answer, Leading, Listed, SentinelEvent, SentinelId};
use crate::address::Address;
use crate::error::Error;
use crate::outbox::Notice;
use crate::time::{Millis, OUTAGE, SENTINEL_ANSWER, SLOW, patience};
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// With this many, discovered Sentinels would only add connections. Configured ones are always asked.
const ENOUGH: usize = 16;

/// See the module documentation.
#[derive(Debug, Clone, Default)]
pub struct View {
    sentinels: BTreeMap<SentinelId, Sentinel>,
    /// Discovered Sentinels are asked, too.
    learns: bool,
    /// The deployment that is believed.
    ours: Option<usize>,
    /// A client has connected to one of its nodes.
    is_used: bool,
    /// Since when the choice of it waits for more answers.
    first_answer: Option<Millis>,
}

#[derive(Debug, Clone, Default)]
struct Sentinel {
    address: Address,
    /// It was configured, so it is never forgotten: its name may get a new address.
    seed: bool,
    /// Its run id; it may also be known under other addresses.
    run_id: Option<String>,
    /// The same number for those that belong together.
    deployment: usize,
    /// [`Answer::nodes`], also while it is away.
    nodes: Vec<Address>,
    /// Whether it reaches other Sentinels, if it tells.
    knows_others: Option<bool>,
    /// How often the node that it names could not be reached at the start.
    failures: u64,
    round_trip: Millis,
    tilt: bool,
    /// While it is connected.
    access: Option<Access>,
    answer: Option<Answer>,
    /// Its answer before it announced another master. A late reply may repeat it until then.
    outdated: Option<(Answer, Millis)>,
    away: Option<Away>,
}

/// Nobody answers at an address.
#[derive(Debug, Clone)]
struct Away {
    since: Millis,
    /// For so long that operators are told.
    is_missed: bool,
    error: Error,
}

impl Sentinel {
    fn is_up(&self) -> bool {
        self.access.is_some()
    }

    fn names(&self, node: &Address) -> bool {
        self.answer.as_ref().is_some_and(|answer| answer.node.as_ref() == Some(node))
    }

    /// False if the answer is older than its last announcement, which came on another connection.
    fn on_answer(&mut self, now: Millis, answer: &Answer) -> bool {
        self.access.get_or_insert_default();
        self.away = None;
        let is_outdated = self.outdated.as_ref().is_some_and(|(before, until)| {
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

    /// What its next answer will say, too.
    fn on_event(&mut self, now: Millis, event: &SentinelEvent) {
        let Some(answer) = &mut self.answer else { return };
        match event {
            SentinelEvent::Selecting | SentinelEvent::Selected(_) | SentinelEvent::Promoting(_) => {
                answer.step = Some(event.clone());
            }
            SentinelEvent::Promoted(_) | SentinelEvent::Ended => answer.step = None,
            SentinelEvent::Aborted | SentinelEvent::NotElected => {
                answer.step = None;
                answer.leading = answer.leading.take().and(Some(Leading::Nothing));
            }
            SentinelEvent::Switched { from, to } if answer.node.as_ref() == Some(from) => {
                self.outdated =
                    Some((answer.clone(), now + patience(SENTINEL_ANSWER, self.round_trip)));
                answer.step = None;
                answer.node = Some(to.clone());
            }
            _ => {}
        }
    }
}

/// What changes.
impl View {
    /// The configured Sentinels, which have not answered yet.
    pub fn new(seeds: &[Address], learns: bool) -> Self {
        let mut view = Self { learns, ..Self::default() };
        for (deployment, seed) in seeds.iter().enumerate() {
            if view.sentinels.values().all(|known| known.address != *seed) {
                view.add(Sentinel {
                    address: seed.clone(),
                    seed: true,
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

    /// Takes in what a Sentinel reports. False if that is no news for anybody.
    pub fn hear(&mut self, now: Millis, id: SentinelId, report: &PeerReport) -> bool {
        let is_news = self.take_in(now, id, report);
        let has_changed = self.choose(now);
        is_news || has_changed
    }

    fn take_in(&mut self, now: Millis, id: SentinelId, report: &PeerReport) -> bool {
        let is_stranger = self.is_stranger(id);
        let Some(sentinel) = self.sentinels.get_mut(&id) else { return false };
        match report {
            PeerReport::Up(access) => {
                sentinel.access = Some(access.clone());
                sentinel.run_id = access.run_id.clone().or_else(|| sentinel.run_id.take());
                sentinel.away = None;
            }
            PeerReport::Answer(answer) => {
                let repeats = is_stranger && sentinel.answer.as_ref() == Some(answer);
                return sentinel.on_answer(now, answer) && !repeats;
            }
            // The failover of a Sentinel that has died will not continue.
            PeerReport::Event(_) if !sentinel.is_up() => return false,
            PeerReport::Event(event) => {
                sentinel.on_event(now, event);
                return self.ours == Some(sentinel.deployment);
            }
            PeerReport::RoundTrip(took) => {
                sentinel.round_trip = *took;
                return false;
            }
            PeerReport::Reached(is_reached) => return self.on_reached(*is_reached),
            PeerReport::Nothing => return false,
            PeerReport::Warning(_) => return !is_stranger,
            PeerReport::Directory(listed) => {
                sentinel.knows_others = Some(listed.iter().any(|other| !other.is_down));
                return listed.iter().filter(|other| self.on_listed(id, other)).count() > 0;
            }
            PeerReport::Tilt(tilt) => return std::mem::replace(&mut sentinel.tilt, *tilt) != *tilt,
            PeerReport::Down(error) => self.on_down(now, id, error),
        }
        true
    }

    /// It cannot be reached. A discovered address at which nobody answers any more is forgotten.
    fn on_down(&mut self, now: Millis, id: SentinelId, error: &Error) {
        let Some(sentinel) = self.sentinels.get_mut(&id) else { return };
        let since = sentinel.away.as_ref().map_or(now, |away| away.since);
        (sentinel.access, sentinel.answer) = (None, None);
        // Operators are not told of each restart.
        let is_missed = now >= since + patience(2 * SLOW, sentinel.round_trip);
        sentinel.away = Some(Away { since, is_missed, error: error.clone() });
        if !sentinel.seed && now >= since + OUTAGE {
            self.sentinels.remove(&id);
        }
    }

    /// Sentinel `by` has listed another one. False if it is known.
    fn on_listed(&mut self, by: SentinelId, Listed { address, run_id, is_down }: &Listed) -> bool {
        let Some(deployment) = self.sentinels.get(&by).map(|it| it.deployment) else {
            return false;
        };
        let is_it = |it: &&mut Sentinel| {
            it.address == *address || it.is_up() && run_id.is_some() && it.run_id == *run_id
        };
        if let Some(known) = self.sentinels.values_mut().find(is_it) {
            let is_new = known.run_id.is_none() && run_id.is_some();
            known.run_id = known.run_id.take().or_else(|| run_id.clone());
            let other = known.deployment;
            self.join(deployment, other);
            return is_new || deployment != other;
        }
        let is_new =
            self.learns && !is_down && !self.is_stranger(by) && self.sentinels.len() < ENOUGH;
        if is_new {
            let (address, run_id) = (address.clone(), run_id.clone());
            self.add(Sentinel { address, run_id, deployment, ..Sentinel::default() });
        }
        is_new
    }
}

/// What is known.
impl View {
    /// Each Sentinel.
    pub fn addresses(&self) -> impl Iterator<Item = (SentinelId, &Address)> {
        self.sentinels.iter().map(|(&id, sentinel)| (id, &sentinel.address))
    }

    /// Its last answer since it was connected, if it is believed.
    pub fn answer_of(&self, id: SentinelId) -> Option<&Answer> {
        self.sentinels.get(&id).filter(|it| self.believes(it))?.answer.as_ref()
    }

    /// What a client that comes now has not heard.
    pub fn recap(&self) -> Vec<(SentinelId, PeerReport)> {
        let of_each = |(&id, sentinel): (&SentinelId, &Sentinel)| {
            let step = self.answer_of(id).and_then(|answer| answer.step.clone());
            let access = sentinel.access.clone().map(PeerReport::Up);
            let tilt = sentinel.tilt.then_some(PeerReport::Tilt(true));
            let reports = [access, tilt, step.map(PeerReport::Event)];
            reports.into_iter().flatten().map(move |report| (id, report))
        };
        self.sentinels.iter().flat_map(of_each).collect()
    }

    /// The warning of a Sentinel that does not answer for long.
    pub fn absence(&self, id: SentinelId) -> Option<Notice> {
        let away = self
            .sentinels
            .get(&id)?
            .away
            .as_ref()
            .filter(|away| away.is_missed && !self.is_stranger(id))?;
        let (up, all) = self.attendance();
        let what = format!("{}; {up} of {all} Sentinels answer", away.error);
        Some(if up * 2 > all {
            Notice::Warning("REDIS_SENTINEL_AWAY", what)
        } else {
            let what = format!("{what}: too few to replace a master that fails");
            Notice::Warning("REDIS_SENTINELS_TOO_FEW", what)
        })
    }

    /// What to tell when it is back.
    pub fn return_of(&self, id: SentinelId) -> Notice {
        let (up, all) = self.attendance();
        let what =
            format!("Sentinel {} answers again; {up} of {all} Sentinels answer", self.name(id));
        Notice::Warning("REDIS_SENTINEL_AWAY", what)
    }

    /// Whether one has not answered since it was connected. It may be carrying out a failover.
    pub fn awaits_first_answer(&self) -> bool {
        self.sentinels.values().any(|it| it.answer.is_none() && it.away.is_none())
    }

    /// Whether the same Sentinel answers at another address.
    pub fn is_met_elsewhere(&self, id: SentinelId) -> bool {
        self.sentinels
            .iter()
            .any(|(&other, sentinel)| sentinel.is_up() && other != id && self.are_one(other, id))
    }

    /// Whether two addresses lead to the same Sentinel.
    pub fn are_one(&self, a: SentinelId, b: SentinelId) -> bool {
        let run_id = |id| self.sentinels.get(&id)?.run_id.as_ref();
        a == b || run_id(a).is_some_and(|known| run_id(b) == Some(known))
    }

    /// Whether the same Sentinel answers at an address that was known earlier, so that it counts there.
    fn is_counted_before(&self, id: SentinelId) -> bool {
        self.sentinels
            .range(..id)
            .any(|(&other, sentinel)| sentinel.is_up() && self.are_one(other, id))
    }

    /// The Sentinels that answer, each once.
    fn present(&self) -> impl Iterator<Item = &Sentinel> {
        self.sentinels
            .iter()
            .filter(|&(&id, sentinel)| sentinel.is_up() && !self.is_counted_before(id))
            .map(|(_, sentinel)| sentinel)
            .filter(|sentinel| self.believes(sentinel))
    }

    fn believed(&self) -> impl Iterator<Item = &Sentinel> {
        self.sentinels.values().filter(|sentinel| self.believes(sentinel))
    }

    fn answers(&self) -> impl Iterator<Item = &Answer> {
        self.believed().filter_map(|sentinel| sentinel.answer.as_ref())
    }

    /// How many Sentinels answer, and how many there are. One that never answered at its configured name is
    /// also known by the address that others list, which has a run id.
    fn attendance(&self) -> (usize, usize) {
        let up = self.present().count();
        let seeds = self.believed().filter(|sentinel| sentinel.seed).count();
        let known: HashSet<_> =
            self.believed().filter_map(|sentinel| sentinel.run_id.as_ref()).collect();
        (up, up.max(seeds).max(known.len()))
    }

    /// Whether most Sentinels name this node.
    pub fn majority_names(&self, node: &Address) -> bool {
        self.present().filter(|sentinel| sentinel.names(node)).count() * 2 > self.present().count()
    }

    /// Whether all Sentinels name this node.
    pub fn all_name(&self, node: &Address) -> bool {
        self.present().next().is_some() && self.present().all(|sentinel| sentinel.names(node))
    }

    /// Epochs start at zero when Sentinels are set up again. So if all answers have a lower epoch than the
    /// confirmed one, and most name the same node, the confirmed epoch is outdated.
    pub fn has_restarted(&self, confirmed: u64, node: &Address) -> bool {
        let epochs = || self.present().filter_map(|sentinel| sentinel.answer.as_ref()?.epoch);
        epochs().count() == self.present().count()
            && epochs().all(|epoch| epoch < confirmed)
            && self.majority_names(node)
    }

    /// The highest epoch under which another node than this one is named.
    pub fn epoch_of_others(&self, node: &Address) -> u64 {
        let others = self.answers().filter(|answer| answer.node.as_ref() != Some(node));
        others.filter_map(|answer| answer.epoch).max().unwrap_or(0)
    }

    /// Whether another master than `node` is being promoted, or most name one.
    pub fn contests(&self, node: &Address) -> bool {
        self.answers().any(|answer| match &answer.step {
            Some(SentinelEvent::Selected(other) | SentinelEvent::Promoting(other)) => other != node,
            _ => false,
        }) || self
            .answers()
            .filter_map(|it| it.node.as_ref())
            .any(|other| other != node && self.majority_names(other))
    }

    /// The longest round trip to one that answers.
    pub fn round_trip(&self) -> Millis {
        self.present().map(|sentinel| sentinel.round_trip).max().unwrap_or(0)
    }

    /// A node that one of them names.
    pub fn named(&self) -> Option<&Address> {
        self.answers().find_map(|answer| answer.node.as_ref())
    }

    /// The names that Sentinels know instead, if one of them does not know the group.
    pub fn unknown_group(&self) -> Option<BTreeSet<&String>> {
        let knows_not = |sentinel: &Sentinel| {
            sentinel.is_up() && sentinel.answer.as_ref().is_some_and(|answer| answer.node.is_none())
        };
        let is_unknown = self.sentinels.values().any(knows_not);
        is_unknown.then(|| self.answers().flat_map(|answer| &answer.others).collect())
    }

    /// Why none of them answers.
    pub fn why_unreachable(&self) -> Error {
        let away = self.sentinels.values().filter_map(|sentinel| sentinel.away.as_ref());
        let reasons: Vec<String> = away.map(|away| away.error.to_string()).collect();
        if reasons.is_empty() {
            return Error::sentinels_unreachable("no Sentinel has answered yet");
        }
        let reasons = reasons.join("; ");
        Error::sentinels_unreachable(format!("no Sentinel can be reached: {reasons}"))
    }

    /// The address of a Sentinel.
    pub fn name(&self, id: SentinelId) -> String {
        self.sentinels.get(&id).map(|sentinel| sentinel.address.to_string()).unwrap_or_default()
    }

    /// Each Sentinel: reachable, subscribed, and the node it names.
    pub fn list(&self) -> Vec<(Address, bool, bool, Option<Address>)> {
        // Others may have listed the address of one that had not yet answered at its name.
        let counts = |id, sentinel: &Sentinel| sentinel.seed || !self.is_counted_before(id);
        let each = self.sentinels.iter().filter(|&(&id, sentinel)| counts(id, sentinel));
        each.map(|(_, sentinel)| {
            let node = sentinel.answer.as_ref().and_then(|answer| answer.node.clone());
            let subscribed = sentinel.access.as_ref().is_some_and(|access| access.subscribed);
            (sentinel.address.clone(), sentinel.is_up(), subscribed, node)
        })
        .collect()
    }
}
