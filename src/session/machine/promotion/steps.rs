//! Handles the steps of a failover, which only its leader publishes.

use crate::address::Address;
use crate::error::Error;
use crate::outbox::Step;
use crate::sentinel::{Answer, Leading, SentinelId};
use crate::session::actions::{Action, Purpose};
use crate::session::machine::{LEADER_STEP_MS, Machine};
use crate::time::{Millis, poll_delay};

/// With a longer round trip, writes are held from the start of a failover.
const DISTANT_ROUND_TRIP_MS: Millis = 50;
/// A promotion closes the connections of the replica within this time after the leader has sent it.
const PROMOTION_MS: Millis = 50;
/// In a coordinated failover, commands wait this long for the close after `+promoted-slave`, depending on `holdLimit`.
/// The new master first rewrites its configuration file, which takes long on a busy disk.
const MIN_CLOSE_WAIT_MS: Millis = 100;
const MAX_CLOSE_WAIT_MS: Millis = 1_000;

impl Machine {
    /// A leader has started a failover, or is about to select a replica. Writes are held from the selection on. With a
    /// long round trip, they are held from the start, because later ones would not reach the master in time.
    pub fn on_selecting(&mut self, now: Millis, id: SentinelId, step: Step) {
        self.note(now, step, id);
        let is_distant = self.view.round_trip() > DISTANT_ROUND_TRIP_MS;
        let is_close = step != Step::Started || (self.failover.is_none() && is_distant);
        let is_new = self.expected().is_none_or(|it| !self.view.is_same_sentinel(it.leader, id));
        if self.policy.follows_failovers() && is_close && is_new {
            self.step(now, id);
        }
    }

    pub fn on_selected(&mut self, now: Millis, id: SentinelId, node: Address, step: Step) {
        if self.serving() == Some(&node) {
            return self.on_selected_again(now, id, &node, step);
        }

        self.note(now, step, id);
        if !self.policy.follows_failovers() {
            return;
        }

        let failover = self.step(now, id);
        failover.candidate = Some(node.clone());
        failover.promoted_by = match step {
            Step::Selected => now + LEADER_STEP_MS,
            Step::Promoting if failover.was_master => now + PROMOTION_MS,
            _ => 0,
        };

        self.cancel_dials(|dial| dial.purpose == Purpose::Promote && dial.node != node);
        self.dial(node, Purpose::Promote, None);
        // The leader's reply shows when it will close connections.
        self.actions.push(Action::AskSentinels);
    }

    /// Another leader has selected the current node. It will promote it again and then close the connections
    /// of its clients, so writes wait.
    pub fn on_selected_again(&mut self, now: Millis, id: SentinelId, node: &Address, step: Step) {
        if step == Step::Promoted {
            let leading = self.view.answer_of(id).and_then(|answer| answer.leading.as_ref());
            if self.unconfirmed.is_some()
                && leading == Some(&Leading::Coordinated)
                && let Some(connection) = &mut self.connection
            {
                // The leader closes the connections as soon as it has seen the promotion.
                let wait = self.policy.hold.clamp(MIN_CLOSE_WAIT_MS, MAX_CLOSE_WAIT_MS);
                connection.resume_at = Some(now + wait);
                // The close may also have preceded this event. The node then answers a heartbeat.
                connection.close_due = Some(now + MIN_CLOSE_WAIT_MS);
                connection.next_heartbeat = now + MIN_CLOSE_WAIT_MS;
            }
            return self.end_wait_for(node);
        }

        let unconfirmed = self.unconfirmed.as_mut();
        if let Some(it) = unconfirmed.filter(|it| !self.view.is_same_sentinel(it.leader, id)) {
            (it.leader, it.since, it.is_expected) = (id, now, true);
            self.step(now, id).candidate = Some(node.clone());
        }
    }

    /// Adds an abort to the report, but starts none: a Sentinel that lost the election reports that after the winner
    /// has finished.
    pub fn note_aborted(&mut self, now: Millis, id: SentinelId) {
        if let Some(report) = &mut self.report {
            report.note(Step::Aborted, now, self.view.name(id));
        }
        self.actions.push(Action::AskSentinels);
    }

    pub fn on_aborted(&mut self, now: Millis, id: SentinelId) {
        self.note_aborted(now, id);

        let leads = self.failover.as_ref().map(|failover| failover.leader);
        let led = self.unconfirmed.as_ref().map(|unconfirmed| unconfirmed.leader);
        if leads.or(led).is_some_and(|leader| !self.view.is_same_sentinel(leader, id)) {
            // Another failover has begun meanwhile.
            return;
        }

        if let Some(report) = &mut self.report {
            report.aborted = true;
        }
        if self.is_led_by(id) || self.connection.is_none() {
            self.end_failover(now);
        }
        self.let_majority_decide();
    }

    /// Whether the failover depends on this Sentinel.
    fn is_led_by(&self, id: SentinelId) -> bool {
        self.failover
            .as_ref()
            .is_some_and(|it| !it.is_announced && self.view.is_same_sentinel(it.leader, id))
    }

    /// Handles the end of a Sentinel's process.
    pub fn on_leader_gone(&mut self, now: Millis, id: SentinelId) {
        if self.view.is_reachable_elsewhere(id) {
            return;
        }
        if self.unconfirmed.as_ref().is_some_and(|it| self.view.is_same_sentinel(it.leader, id)) {
            self.let_majority_decide();
        }
        if self.is_led_by(id) {
            self.end_failover(now);
        }
    }

    /// Ends the failover if its leader reports that it leads none, because it will not complete a promotion any more.
    pub fn on_leader_reply(&mut self, now: Millis, id: SentinelId, answer: &Answer) {
        // A reply that arrives soon after an event may have been sent before it, so it is ignored.
        let is_newer = self
            .failover
            .as_ref()
            .is_some_and(|it| now >= it.step_at + self.timeout_with_rtt(LEADER_STEP_MS));
        if answer.leading == Some(Leading::Nothing) && is_newer && self.is_led_by(id) {
            self.end_failover(now);
        }
    }

    /// Handles a failed connection attempt to the selected replica.
    pub fn on_candidate_failed(&mut self, now: Millis, node: &Address, error: &Error) {
        if let Some(failover) = &mut self.failover {
            failover.redial_at = Some(now + poll_delay(now - failover.step_at));
        }
        let is_followed = self.expected().is_some_and(|it| it.node == *node);
        if error.is_refused() && is_followed && self.connection.is_none() {
            // The promoted process has ended, so it cannot be confirmed. The old master may still work.
            self.end_failover(now);
            self.seek(now);
        }
    }
}
