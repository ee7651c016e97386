//! When the next attempt is made, and for how many of them commands wait.

use super::{Harness, node};
use crate::client::Input;
use crate::config::RetryRules;
use crate::connection::Role;
use crate::error::Error;
use crate::outbox::Notice;
use crate::session::actions::Action;

const OWN: RetryRules = RetryRules { is_custom: false, max_attempts: None };
const ASKED: RetryRules = RetryRules { is_custom: true, max_attempts: None };

impl Harness {
    /// A client of one Redis whose first attempt is under way.
    fn connecting(retry: RetryRules) -> Self {
        let mut harness =
            Self::with(|policy| (policy.fixed, policy.retry) = (Some(node(1)), retry));
        harness.input(Input::Connect);
        harness
    }

    /// Fails the attempt. Returns the value of the last notice: a delay, or the number of failures.
    fn fail(&mut self) -> u64 {
        let generation = self.dialled(1).expect("an attempt is under way");
        self.tells(Input::DialFailed(generation, Error::timed_out("dial")))
    }

    /// Completes the attempt and closes its connection after the given time. Returns the value of the last notice.
    fn lose(&mut self, after: u64, was_used: bool) -> u64 {
        let generation = self.dialled(1).expect("an attempt is under way");
        self.input(Input::DialReady(generation, Role::Master));
        self.wait(after);
        if was_used {
            self.input(Input::ConnectionUsed(generation));
        }
        self.tells(Input::ConnectionClosed(generation, "reset".into()))
    }

    fn tells(&mut self, input: Input) -> u64 {
        self.done.clear();
        self.input(input);
        let notified = self.done.iter().rev().find_map(|action| match action {
            Action::Notify(
                Notice::Reconnecting(notified) | Notice::Retry { failures: notified, .. },
            ) => Some(*notified),
            _ => None,
        });
        notified.expect("the application is notified")
    }
}

#[test]
fn delays_grow_and_waiting_commands_are_rejected_after_max_retries() {
    let mut harness = Harness::connecting(RetryRules { max_attempts: Some(1), ..OWN });
    for (delay, rejects) in [(50, false), (100, true), (150, false), (200, true)] {
        assert_eq!(harness.fail(), delay);
        assert_eq!(harness.did(|action| matches!(action, Action::FailWaiting { .. })), rejects);
        harness.wait(delay);
    }
}

#[test]
fn the_delay_between_attempts_grows_to_two_seconds_at_most() {
    let mut harness = Harness::connecting(OWN);
    for attempt in 1..=50 {
        let delay = harness.fail();
        assert_eq!(delay, (attempt * 50).min(2_000));
        harness.wait(delay);
    }
}

#[test]
fn a_server_that_closes_every_connection_at_once_is_tried_less_and_less_often() {
    let mut harness = Harness::connecting(OWN);
    for delay in [0, 0, 0, 50, 100, 150, 200, 250] {
        assert_eq!(harness.lose(0, false), delay);
        assert_eq!(harness.dialled(1).is_some(), delay == 0);
        harness.wait(delay);
    }
    assert_eq!(harness.lose(1_000, false), 0, "one that has lasted is replaced at once");
    assert!(
        (0..8).all(|_| harness.lose(0, true) == 0),
        "connections that served commands are replaced at once, too"
    );
}

#[test]
fn the_next_attempt_begins_after_the_delay_from_the_application() {
    let mut harness = Harness::connecting(ASKED);
    assert_eq!(harness.fail(), 1);
    harness.wait(60_000);
    harness.input(Input::RetryIn(30));
    harness.wait(28);
    assert!(harness.dialled(1).is_none());
    harness.wait(0);
    assert_eq!(harness.lose(0, false), 1, "counted anew since the connection");
    assert!(harness.dialled(1).is_none());
}

#[test]
fn the_application_may_end_a_wait() {
    for rules in [ASKED, OWN] {
        let mut harness = Harness::connecting(rules);
        harness.fail();
        harness.input(Input::RetryIn(60_000));
        harness.input(Input::RetryIn(0));
        harness.wait(0);
        assert!(harness.dialled(1).is_some());
    }
}

#[test]
fn messages_wait_after_an_interruption_but_not_on_each_of_many_short_connections() {
    let holds_messages = |harness: &mut Harness| {
        harness.done.retain(|action| matches!(action, Action::Dial { .. }));
        let generation = harness.finds(1, Role::Master);
        let holds = harness.did(|action| matches!(action, Action::HoldMessages));
        harness.input(Input::ConnectionClosed(generation, "reset".into()));
        holds
    };

    let mut harness = Harness::connecting(OWN);
    assert!(!holds_messages(&mut harness), "the first connection");
    assert!(!holds_messages(&mut harness), "an immediate reconnection");
    for expected in [true, true, false, false] {
        harness.wait(200);
        assert_eq!(holds_messages(&mut harness), expected);
    }
}
