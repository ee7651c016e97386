//! The two properties of progress.
//!
//! 1. While the client's master accepts writes and no other node of the deployment has become a master, its writes go
//!    there, and wait at most a few seconds.
//! 2. A write that was never sent fails only after the time that the table of deadlines gives for a state that it went
//!    through.

use super::super::{FOREIGN, World};
use crate::connection::Role;
use crate::dispatcher::Outage;
use crate::time::Millis;
use std::collections::BTreeMap;

/// This covers the longest delay between two attempts to connect, and a hold for `holdLimit`.
const MAX_WAIT_MS: Millis = 5_000;
/// While the known Sentinels are silent, a new one that reports none of their nodes counts after this time.
const NEW_SENTINEL_WAIT_MS: Millis = 10_000;
/// The client notices a change of state within this time.
const TOLERANCE_MS: Millis = 300;

/// For how long the client has been in each state of the table.
#[derive(Debug, Clone, Copy, Default)]
struct TimeInStates {
    rejected: Millis,
    silent: Millis,
}

/// A write that is not settled yet.
#[derive(Debug)]
struct Pending {
    at_submission: TimeInStates,
    /// When it first waited behind a refusal.
    refused_at: Option<Millis>,
}

#[derive(Debug, Default)]
pub struct Progress {
    /// The last node of the deployment that the client has used.
    own: usize,
    /// The last connection has led to another deployment.
    has_left: bool,
    /// Since when the first property has applied.
    accepting_since: Option<Millis>,
    total: TimeInStates,
    pending: BTreeMap<u32, Pending>,
    seen: usize,
}

impl Progress {
    /// Counts the time until `now` towards the present state.
    pub fn pass_time(&mut self, world: &World, now: Millis) {
        if world.awaits_master() {
            let time = now - world.now;
            let deadlines = world.setup.deadlines;
            let is_short =
                world.outage == Outage::Rejected || deadlines.silent == deadlines.rejected;
            *(if is_short { &mut self.total.rejected } else { &mut self.total.silent }) += time;
        }
    }

    /// Runs after each event.
    pub fn check(&mut self, world: &World, is_failing_over: bool) -> Result<(), String> {
        for id in self.seen..world.writes.len() {
            let pending = Pending { at_submission: self.total, refused_at: None };
            self.pending.insert(u32::try_from(id).unwrap(), pending);
        }
        self.seen = world.writes.len();

        if world.peer.as_ref().is_some_and(|peer| peer.is_refusing) {
            let new = self.pending.values_mut().rev().take_while(|it| it.refused_at.is_none());
            new.for_each(|pending| pending.refused_at = Some(world.now));
        }

        if let Some(peer) = &world.peer {
            let had_left = std::mem::replace(&mut self.has_left, peer.index == FOREIGN);
            let has_accepted = self.accepting_since.is_some_and(|at| world.now > at + MAX_WAIT_MS);
            if !self.has_left {
                self.own = peer.index;
            } else if !had_left && has_accepted {
                return Err(format!("has left node {} for another deployment", self.own));
            }
        }
        let applies = !is_failing_over && self.is_master_accepting(world);
        self.accepting_since = self.accepting_since.or(Some(world.now)).filter(|_| applies);

        for &id in &world.settled {
            let pending = self.pending.remove(&id).unwrap();
            self.check_destination(world, id)?;
            self.check_failure(world, id, &pending)?;
        }
        self.check_wait(world)
    }

    fn is_master_accepting(&self, world: &World) -> bool {
        let is_master = |index: usize| world.role(index) == Role::Master;
        let is_only_master = (0..FOREIGN).all(|index| is_master(index) == (index == self.own));
        let accepts = world.nodes[self.own].answers() && world.refusal(self.own).is_none();

        // Without a connection or a Sentinel, the client cannot know that no failover has happened. If it has gone to
        // another deployment while its own was unusable, it needs the same agreement to return as to leave any master.
        let mut sentinels = world.sentinels.iter().filter(|it| it.answers() && !it.is_foreign());
        let count = sentinels.clone().count();
        let can_know = match world.peer {
            _ if !world.setup.has_sentinels => true,
            _ if self.has_left => count >= 2 && sentinels.clone().all(|it| it.master == self.own),
            Some(_) => true,
            None => (0..3).any(|id| can_guide(world, id)),
        };

        // A higher epoch holds writes, even if it is only higher than that of Sentinels which have lost theirs.
        let epoch = world.machine.trust.epoch();
        let is_superseded = sentinels.any(|it| it.master != self.own && it.epoch > epoch);
        is_only_master && accepts && can_know && !is_superseded
    }

    fn check_wait(&self, world: &World) -> Result<(), String> {
        let (Some(since), Some(&oldest)) = (self.accepting_since, self.pending.keys().next())
        else {
            return Ok(());
        };
        let waited = world.now - since.max(world.writes[oldest as usize].submitted);
        if waited > MAX_WAIT_MS {
            return Err(format!("{oldest} waits although node {} accepts writes", self.own));
        }
        Ok(())
    }

    fn check_destination(&self, world: &World, id: u32) -> Result<(), String> {
        let submitted = world.writes[id as usize].submitted;
        let applies = self.accepting_since.is_some_and(|since| submitted > since + MAX_WAIT_MS);
        if applies && world.execution_on(FOREIGN, id).is_some() {
            return Err(format!("{id} went to another deployment"));
        }
        Ok(())
    }

    fn check_failure(&self, world: &World, id: u32, pending: &Pending) -> Result<(), String> {
        let write = world.writes[id as usize];
        if write.was_sent {
            return Ok(());
        }

        let deadlines = world.setup.deadlines;
        let times = [
            (pending.refused_at.map_or(0, |at| world.now - at), deadlines.refused),
            (self.total.rejected - pending.at_submission.rejected, deadlines.rejected),
            (self.total.silent - pending.at_submission.silent, deadlines.silent),
            (world.now - write.submitted, deadlines.connected),
        ];
        if times.iter().all(|(time, limit)| time + TOLERANCE_MS < *limit) {
            return Err(format!("{id} has failed unsent before any limit: {times:?}"));
        }
        Ok(())
    }
}

/// True if a client without a connection can rely on this Sentinel.
fn can_guide(world: &World, id: usize) -> bool {
    let sentinel = &world.sentinels[id];
    let has_waited = world.now >= sentinel.connected_at + NEW_SENTINEL_WAIT_MS;
    sentinel.answers() && !sentinel.is_foreign() && (has_waited || !world.view.is_foreign(id))
}
