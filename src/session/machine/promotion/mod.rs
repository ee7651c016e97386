//! Connects to a promoted replica before the Sentinels announce it. Commands wait until they confirm it, or until their
//! majority decides.
//!
//! Only the leader publishes the steps of a failover, and any Sentinel may become the leader, so the client subscribes
//! to all Sentinels. The client reacts to these events:
//!
//! | event | action |
//! |---|---|
//! | the master is back after an outage, but a Sentinel may still replace it | hold writes for a short time (`election.rs`) |
//! | `+failover-state-select-slave`, or `+try-failover` if a Sentinel's round trip exceeds 50 ms | hold writes |
//! | `+selected-slave` | poll that replica, at first every 5 ms, and connect to it once it is a master. Hold reads too, unless the leader's next step is late |
//! | a Sentinel other than the leader reports the new master with a higher epoch | confirm the promotion |
//! | the promotion is not confirmed within two seconds, the leader's process ends, or the promoted node ends or is silent | use the master that a majority of Sentinels reports, after checking it with `ROLE` |
//! | the connection to the promoted node is lost before the confirmation | connect to the same node again |
//! | another leader selects the same node | wait for that leader's confirmation, because the second promotion closes the node's client connections again |
//! | `+promoted-slave` in a coordinated failover | send nothing for up to a second, because the leader is about to close the connections |
//! | `-failover-abort-*` from the leader | continue with the old master |
//!
//! The two seconds do not apply while the leader answers and reports the promoted node. Its message to the other
//! Sentinels (the hello) can be two seconds late, and its higher epoch would lead the client back to that node anyway.

mod steps;

use super::Machine;
use crate::address::Address;
use crate::outbox::Step;
use crate::sentinel::{Answer, SentinelId};
use crate::session::actions::{Action, Purpose};
use crate::time::{Millis, poll_delay};

/// The leader sees a promotion within a second, and then informs the other Sentinels.
const CONFIRMATION_TIMEOUT_MS: Millis = 2_000;
/// Reads wait this long for the confirmation. After that, writes wait as they would for a connection.
const MAX_UNCONFIRMED_MS: Millis = 3_000;
/// Sentinels update their state this often (`hz 10`), so an earlier query would get the same reply.
const MIN_QUERY_INTERVAL_MS: Millis = 100;

#[derive(Debug)]
pub struct Unconfirmed {
    leader: SentinelId,
    pub node: Address,
    /// The previous master.
    pub instead_of: Option<Address>,
    /// The announcement is still expected. Until then the Sentinels report the old master, which is ignored.
    is_expected: bool,
    pub since: Millis,
    /// When to ask the Sentinels again.
    pub ask_at: Millis,
}

impl Machine {
    /// The promotion whose announcement is expected.
    pub(super) fn expected(&self) -> Option<&Unconfirmed> {
        self.unconfirmed.as_ref().filter(|unconfirmed| unconfirmed.is_expected)
    }

    pub(super) fn is_confirmation_overdue(&self, now: Millis) -> bool {
        let limit = || self.timeout_with_rtt(MAX_UNCONFIRMED_MS);
        self.unconfirmed.as_ref().is_some_and(|unconfirmed| now >= unconfirmed.since + limit())
    }

    /// Starts waiting for the confirmation of the selected replica, which has reported the master role.
    pub fn await_confirmation(&mut self, now: Millis, node: &Address) {
        self.abandon_unless(node);

        let lost = self.report.as_ref().and_then(|report| report.from.clone());
        let before = self.connection.as_ref().map(|connection| connection.node.clone()).or(lost);
        self.unconfirmed = Some(Unconfirmed {
            leader: self.failover.as_ref().map_or(0, |failover| failover.leader),
            node: node.clone(),
            instead_of: before,
            is_expected: true,
            since: now,
            ask_at: now + MIN_QUERY_INTERVAL_MS,
        });

        self.trust.learn_epoch_before(&self.view, node);
        self.actions.push(Action::AskSentinels);
    }

    /// Abandons an unconfirmed master if `node` replaces it.
    pub fn abandon_unless(&mut self, node: &Address) {
        if self.unconfirmed.take_if(|unconfirmed| unconfirmed.node != *node).is_some()
            && let Some(report) = &mut self.report
        {
            report.aborted = true;
        }
    }

    /// Reconnects to an unconfirmed master without asking the Sentinels, which still report the old master.
    pub fn reconnect_to_unconfirmed(&mut self, now: Millis) {
        let Some(unconfirmed) = self.expected() else {
            return;
        };
        let (leader, node) = (unconfirmed.leader, unconfirmed.node.clone());
        if self.failover.as_ref().is_none_or(|failover| !failover.is_announced) {
            self.step(now, leader).candidate = Some(node.clone());
            self.dial(node, Purpose::Promote, None);
        }
    }

    /// Stops expecting the confirmation of the promoted node. From now on the majority of Sentinels decides.
    pub fn let_majority_decide(&mut self) {
        let Some(unconfirmed) = &mut self.unconfirmed else { return };
        if std::mem::take(&mut unconfirmed.is_expected) {
            let what = "the Sentinels have to decide which server is the master".into();
            self.actions.push(Action::Cause(what));
            self.actions.push(Action::AskSentinels);
        }
    }

    /// Handles a Sentinel that reports the current node. For an unconfirmed master, the leader's own reply is not
    /// enough: if the leader dies before it has informed the others, they keep the old master. Another Sentinel with
    /// the higher epoch confirms the promotion.
    pub fn on_agreement(&mut self, now: Millis, id: SentinelId, answer: &Answer) {
        if let Some(unconfirmed) = &self.unconfirmed {
            let has_newer_epoch = !self.view.is_same_sentinel(id, unconfirmed.leader)
                && self.trust.is_newer(answer.epoch);
            let agreed = answer.node.as_ref().is_some_and(|node| self.view.majority_reports(node));
            if !has_newer_epoch && !agreed {
                return;
            }
        }
        self.trust.raise_epoch(answer.epoch);
        self.confirm(now, id, answer.epoch);
    }

    /// Ends the wait for the confirmation, and completes the report.
    pub fn confirm(&mut self, now: Millis, id: SentinelId, epoch: Option<u64>) {
        if self.unconfirmed.take().is_some() {
            // Cancels connections to a node that other Sentinels reported before.
            self.cancel_dials(|dial| dial.voted_by.is_some());
        }

        if let Some(report) = self.report.as_mut().filter(|report| report.to.is_some()) {
            report.epoch = epoch.or(report.epoch);
            report.note(Step::Announced, now, self.view.name(id));
            self.finish_report(now);
        }
    }

    pub fn check_unconfirmed(&mut self, now: Millis) {
        let within = self.timeout_with_rtt(CONFIRMATION_TIMEOUT_MS);
        let silent =
            self.connection.as_ref().is_some_and(|connection| connection.silence.is_suspect());
        let Some(unconfirmed) = &mut self.unconfirmed else { return };

        if now >= unconfirmed.ask_at {
            unconfirmed.ask_at =
                now + poll_delay(now - unconfirmed.since).max(MIN_QUERY_INTERVAL_MS);
            self.actions.push(Action::AskSentinels);
        }

        // While the announcement is expected, replies with a lower epoch are ignored, so they could never confirm it.
        let answer =
            self.view.answer_of(unconfirmed.leader).filter(|it| !self.trust.is_older(it.epoch));
        let is_seen = answer.is_some_and(|it| it.node.as_ref() == Some(&unconfirmed.node));
        if silent || (now >= unconfirmed.since + within && !is_seen) {
            self.let_majority_decide();
        }
    }
}
