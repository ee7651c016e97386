//! Options of the application for the time without a connection: when to try again, and for how many
//! attempts commands may wait.

use super::{Machine, Phase};
use crate::error::Error;
use crate::outbox::Notice;
use crate::outbox::failure;
use crate::session::actions::Action;
use crate::time::Millis;

impl Machine {
    /// Counts a lost connection or a failed attempt. After each `maxRetriesPerRequest` of them, waiting
    /// commands are rejected.
    pub(super) fn count_failure(&mut self) {
        self.failures += 1;
        let Some(most) = self.policy.retry.most else { return };
        if self.failures.is_multiple_of(u64::from(most) + 1) {
            let codes = (failure::RETRIES, failure::RETRIES_SENT);
            let message = format!("{} attempts failed", self.failures);
            self.actions.push(Action::FailWaiting(codes, message));
        }
    }

    /// Waits before the next attempt: for the time that the application's strategy returns, or a little
    /// longer each time plus `patience`.
    pub(super) fn wait_to_retry(&mut self, now: Millis, patience: Millis, error: Option<&Error>) {
        if self.policy.retry.asked {
            self.phase = Phase::Waiting { until: Millis::MAX };
            let unknown = error.is_some_and(Error::is_about_sentinels);
            self.actions.push(Action::Notify(Notice::Retry(self.failures, unknown)));
            return;
        }
        let (first, most) = self.policy.backoff;
        self.attempt += 1;
        let delay = patience + (first * self.attempt).min(most);
        self.phase = Phase::Waiting { until: now + delay };
        self.actions.push(Action::Notify(Notice::Reconnecting(delay)));
    }

    /// The connection is gone and nothing was tried yet; `rest` is how long nothing should be.
    pub(super) fn seek_or_ask(&mut self, now: Millis, rest: Millis) {
        if self.policy.retry.asked {
            self.wait_to_retry(now, 0, None);
        } else if rest > 0 {
            self.phase = Phase::Waiting { until: now + rest };
        } else {
            self.seek(now);
        }
    }

    /// The delay from the application, which may also shorten it later. News from a Sentinel may already
    /// have ended the wait.
    pub(super) fn on_retry_in(&mut self, now: Millis, delay: Millis) {
        if matches!(self.phase, Phase::Waiting { .. }) {
            self.phase = Phase::Waiting { until: now.saturating_add(delay) };
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::Policy;
    use super::*;
    use crate::address::Address;
    use crate::client::{Generation, Input};
    use crate::config::RetryRules;
    use crate::connection::Role;
    use crate::dice::tick;

    /// A client of one Redis whose first attempt is under way.
    fn connecting(retry: RetryRules) -> (Machine, Vec<Action>) {
        let fixed = Some(Address::new("10.0.0.1", 6379));
        let mut machine = Machine::new(Policy { fixed, retry, ..Policy::for_tests() });
        let actions = machine.handle(1, Input::Connect);
        (machine, actions)
    }

    fn dialled(actions: &[Action]) -> Option<Generation> {
        actions.iter().find_map(|action| match action {
            Action::Dial { generation, .. } => Some(*generation),
            _ => None,
        })
    }

    fn asked(actions: &[Action]) -> Option<u64> {
        actions.iter().find_map(|action| match action {
            Action::Notify(Notice::Retry(failures, _)) => Some(*failures),
            _ => None,
        })
    }

    fn rejects(actions: &[Action]) -> bool {
        actions.iter().any(|action| matches!(action, Action::FailWaiting(..)))
    }

    fn failed(actions: &[Action]) -> Input {
        let generation = dialled(actions).expect("an attempt is under way");
        Input::DialFailed(generation, Error::timed_out("it"))
    }

    #[test]
    fn the_next_attempt_begins_when_the_application_says() {
        let (mut machine, actions) = connecting(RetryRules { asked: true, most: None });
        let after = machine.handle(10, failed(&actions));
        assert_eq!(asked(&after), Some(1));
        assert!(dialled(&machine.handle(60_000, tick(0))).is_none());
        machine.handle(60_000, Input::RetryIn(30));
        assert!(dialled(&machine.handle(60_029, tick(0))).is_none());
        assert!(dialled(&machine.handle(60_030, tick(0))).is_some());
    }

    #[test]
    fn the_application_may_end_a_wait() {
        for asked in [true, false] {
            let (mut machine, actions) = connecting(RetryRules { asked, most: None });
            machine.handle(10, failed(&actions));
            machine.handle(10, Input::RetryIn(60_000));
            machine.handle(11, Input::RetryIn(0));
            assert!(dialled(&machine.handle(11, tick(0))).is_some());
        }
    }

    #[test]
    fn a_lost_connection_is_the_first_failure() {
        let (mut machine, actions) = connecting(RetryRules { asked: true, most: None });
        let first = machine.handle(10, failed(&actions));
        assert_eq!(asked(&first), Some(1));
        machine.handle(11, Input::RetryIn(0));
        let again = machine.handle(12, tick(0));
        let generation = dialled(&again).expect("the answer was: at once");
        machine.handle(13, Input::DialReady(generation, Role::Master));
        let lost = machine.handle(14, Input::LinkClosed(generation, "gone".into()));
        assert_eq!(asked(&lost), Some(1), "counted anew since the connection");
        assert!(dialled(&lost).is_none());
    }

    #[test]
    fn every_so_many_failures_what_waits_is_rejected() {
        let (mut machine, mut actions) = connecting(RetryRules { asked: false, most: Some(1) });
        let mut rejected = Vec::new();
        for round in 1..=4 {
            let now = round * 10_000;
            rejected.push(rejects(&machine.handle(now, failed(&actions))));
            actions = machine.handle(now + 5000, tick(0));
        }
        assert_eq!(rejected, [false, true, false, true]);
    }
}
