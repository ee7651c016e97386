//! Which Sentinels are believed. One of an old deployment may still be configured, and its epoch means nothing here.
//!
//! Sentinels belong together if one lists the other, or names a master that the other knows as the master or as one
//! of its replicas. They stay together when they are away. The deployment in use counts, unless it is a single
//! Sentinel; otherwise the one with the most configured Sentinels.

use super::{Sentinel, View};
use crate::outbox::Notice;
use crate::sentinel::SentinelId;
use crate::time::{Millis, SLOW, TICK, patience};
use std::cmp::Reverse;

impl Sentinel {
    fn belongs_to(&self, other: &Self) -> bool {
        // Where the ACL denies their lists, nothing tells them apart.
        let is_secretive = |it: &Self| it.knows_others.is_none() && it.nodes.len() == 1;
        self.run_id.is_some() && self.run_id == other.run_id
            || self.nodes.first().is_some_and(|master| other.nodes.contains(master))
            || is_secretive(self) && is_secretive(other)
    }
}

impl View {
    /// Two deployments turn out to be one.
    pub(super) fn join(&mut self, one: usize, other: usize) {
        let all = self.sentinels.values_mut().map(|sentinel| &mut sentinel.deployment);
        for deployment in all.chain(&mut self.ours).filter(|it| **it == one.max(other)) {
            *deployment = one.min(other);
        }
    }

    fn next_to_join(&self) -> Option<(usize, usize)> {
        let all = || self.sentinels.values();
        let mut pairs = all().flat_map(|a| all().map(move |b| (a, b)));
        let (a, b) = pairs.find(|(a, b)| a.deployment != b.deployment && a.belongs_to(b))?;
        Some((a.deployment, b.deployment))
    }

    /// Decides which deployment counts. True if that is another one than before.
    pub(super) fn choose(&mut self, now: Millis) -> bool {
        if self.sentinels.values().all(|it| self.ours == Some(it.deployment)) {
            return false;
        }
        while let Some((one, other)) = self.next_to_join() {
            self.join(one, other);
        }
        let seeds = || self.sentinels.values().filter(|it| it.seed);
        let with = |deployment| seeds().filter(move |it| it.deployment == deployment);
        let has_named = |it: &&Sentinel| !it.nodes.is_empty();
        // If equal: the one in use, one that has company, the first in the list whose master answers.
        let rank = |it: &&Sentinel| {
            let votes = with(it.deployment).filter(has_named).count();
            let is_used = self.is_used && self.ours == Some(it.deployment);
            (
                is_used && it.knows_others == Some(true),
                votes,
                is_used,
                it.knows_others,
                Reverse((it.failures, it.deployment)),
            )
        };
        let Some(best) = seeds().filter(has_named).max_by_key(rank) else { return false };
        // A minority waits for the others. If it knows too few, then for as long as they need from far away.
        let members = self.sentinels.values().filter(|it| it.deployment == best.deployment).count();
        let wait =
            if best.knows_others.is_some() && members < seeds().count() { 3 * SLOW } else { TICK };
        let is_decided = self.ours.is_some()
            || with(best.deployment).count() * 2 > seeds().count()
            || !self.awaits_first_answer()
            || now >= *self.first_answer.get_or_insert(now) + patience(wait, best.round_trip);
        is_decided && self.ours.replace(best.deployment) != Some(best.deployment)
    }

    /// A client has tried the node that they name. True at the first success.
    pub(super) fn on_reached(&mut self, is_reached: bool) -> bool {
        for ours in self.sentinels.values_mut().filter(|it| self.ours == Some(it.deployment)) {
            ours.failures += u64::from(!is_reached);
        }
        is_reached && !std::mem::replace(&mut self.is_used, true)
    }

    /// Whether what it says counts. One that names no master can mislead nobody.
    pub(super) fn believes(&self, sentinel: &Sentinel) -> bool {
        sentinel.nodes.is_empty() || self.ours == Some(sentinel.deployment)
    }

    /// Whether it belongs to another deployment.
    pub fn is_stranger(&self, id: SentinelId) -> bool {
        self.ours.is_some() && self.sentinels.get(&id).is_some_and(|it| !self.believes(it))
    }

    /// Warnings of configured strangers that were not known `before`.
    pub fn strangers(&self, before: &Self) -> impl Iterator<Item = Notice> {
        let is_new = |id| {
            self.is_used && self.is_stranger(id) && !(before.is_used && before.is_stranger(id))
        };
        self.sentinels.iter().filter(move |&(&id, it)| it.seed && is_new(id)).filter_map(|(_, it)| {
            let (address, master) = (&it.address, it.nodes.first()?);
            let what = format!(
                "Sentinel {address} names {master} as the master, but belongs to another deployment than the others and is ignored: take it out of JAMBONES_REDIS_SENTINELS"
            );
            Some(Notice::Warning("REDIS_SENTINEL_STRANGER", what))
        })
    }
}
