//! Handles events of Sentinels: the steps of a failover.

use super::{Machine, Phase};
use crate::address::Address;
use crate::config::WantedRole;
use crate::outbox::Step;
use crate::sentinel::{SentinelEvent, SentinelId};
use crate::session::actions::{Action, Purpose};
use crate::time::Millis;

impl Machine {
    pub(super) fn on_event(&mut self, now: Millis, id: SentinelId, event: SentinelEvent) {
        if self.phase == Phase::Idle {
            return;
        }
        match event {
            SentinelEvent::Down => self.note(now, Step::Down, id),
            SentinelEvent::Up => self.on_master_up(now),
            SentinelEvent::Started => self.on_selecting(now, id, Step::Started),
            SentinelEvent::Selecting => self.on_selecting(now, id, Step::Selecting),
            SentinelEvent::Selected(node) => self.on_selected(now, id, node, Step::Selected),
            SentinelEvent::Promoting(node) => self.on_selected(now, id, node, Step::Promoting),
            SentinelEvent::Promoted(node) => self.on_selected(now, id, node, Step::Promoted),
            SentinelEvent::Aborted => self.on_aborted(now, id),
            SentinelEvent::NotElected => self.note_aborted(now, id),
            SentinelEvent::Switched { from, to } => self.on_switched(now, id, &from, to),
            SentinelEvent::Ended => self.actions.push(Action::AskSentinels),
        }
    }

    /// Ends the delay before the next attempt, because a Sentinel reports that the master is up again.
    pub(super) fn on_master_up(&mut self, now: Millis) {
        self.drop_false_alarm();
        if matches!(self.phase, Phase::Waiting { .. }) {
            self.seek(now);
        } else {
            self.actions.push(Action::AskSentinels);
        }
    }

    /// Sentinels announce a new master. Only a higher epoch overrides this, and the node must confirm it
    /// with `ROLE`.
    pub(super) fn on_switched(&mut self, now: Millis, id: SentinelId, from: &Address, to: Address) {
        self.actions.push(Action::AskSentinels);
        let current = self.serving();
        if current == Some(&to) {
            self.end_wait_for(&to);
            self.confirm(now, id, None);
            // A Sentinel that learns of a failover late may have just reported the previous master as down.
            return self.drop_false_alarm();
        }

        let before = self.unconfirmed.as_ref().and_then(|it| it.instead_of.as_ref());
        let is_current_failover = current.is_none_or(|node| node == from) || before == Some(from);
        if self.policy.wanted == WantedRole::Replica || !is_current_failover {
            // This announcement may belong to the previous failover.
            return;
        }

        self.note(now, Step::Announced, id);
        self.cancel_dials(|dial| dial.node != to);
        self.unconfirmed.take_if(|unconfirmed| unconfirmed.node == to);
        self.announce(now, id, &to);

        if matches!(self.phase, Phase::Waiting { .. }) {
            self.extend_search(now);
        }
        self.dial(to, Purpose::Serve, None);
    }
}
