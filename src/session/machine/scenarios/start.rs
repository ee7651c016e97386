//! A client connects in the middle of a failover, of which it has heard no event.

use super::{Play, names, node, refused};
use crate::client::Input;
use crate::connection::Role;
use crate::dice::{UP, says};
use crate::error::Error;
use crate::sentinel::{Answer, Leading, SentinelEvent};
use std::sync::Arc;

/// A client whose connection to the old master is ready, before the other two Sentinels have answered.
fn just_connected() -> Play {
    let mut play = Play::started();
    play.answer(0, names(1, 5));
    play.finds(1, Role::Master);
    play
}

#[test]
fn the_first_write_waits_until_each_sentinel_has_answered() {
    let mut play = just_connected();
    assert!(play.holds());
    play.answer(1, names(1, 5));
    assert!(play.holds());
    play.hear(says(2, refused()));
    assert!(!play.holds());
}

#[test]
fn it_does_not_wait_for_a_sentinel_that_hangs() {
    let mut play = just_connected();
    play.wait(200);
    assert!(!play.holds());
}

#[test]
fn a_promotion_that_the_leader_tells_of_is_followed_as_by_those_who_heard_it() {
    for step in [SentinelEvent::Selecting, SentinelEvent::Selected(node(2))] {
        let mut play = just_connected();
        let leading = Some(Leading::Failover);
        play.answer(1, names(1, 5));
        let answer = Answer { leading, step: Some(step.clone()), ..names(1, 5) };
        play.answer(2, answer);
        assert!(play.holds(), "{step:?}");
        play.event(2, SentinelEvent::Promoting(node(2)));
        play.finds(2, Role::Master); // The replica that was selected.
        assert!(play.uses(2) && !play.holds());
    }
}

/// A client that is made now, beside the one of `play`.
fn made_beside(play: &Play) -> Play {
    let mut other = Play::with(|_| {});
    other.view = play.view.clone();
    other.machine.view = Arc::new(play.view.clone());
    other.hear(Input::Connect);
    other.answer(0, names(1, 5));
    other
}

#[test]
fn a_client_that_is_made_later_knows_of_the_promotion_that_others_have_heard_of() {
    for step in [
        SentinelEvent::Selecting,
        SentinelEvent::Selected(node(2)),
        SentinelEvent::Promoting(node(2)),
    ] {
        let mut play = Play::serving();
        play.event(1, step.clone());
        let mut other = made_beside(&play);
        other.finds(1, Role::Master);
        assert!(other.holds(), "{step:?}");
        other.event(1, SentinelEvent::Promoting(node(2)));
        other.finds(2, Role::Master); // The replica that was selected.
        assert!(other.uses(2) && !other.holds());
    }
}

#[test]
fn of_one_that_is_over_it_hears_nothing() {
    for end in [SentinelEvent::Aborted, SentinelEvent::Ended, SentinelEvent::Promoted(node(2))] {
        let mut play = Play::serving();
        play.event(1, SentinelEvent::Selected(node(2)));
        play.event(1, end);
        let other = made_beside(&play);
        assert!(other.dialled(2).is_none() && !other.holds());
    }
}

#[test]
fn a_sentinel_that_comes_back_tells_of_the_failover_that_it_leads() {
    let mut play = Play::serving();
    play.hear(says(1, Error::timed_out("the answer")));
    play.hear(says(1, UP));
    let step = Some(SentinelEvent::Promoting(node(2)));
    play.answer(1, Answer { step, ..names(1, 5) });
    assert!(play.holds());
    play.finds(2, Role::Master); // The replica that was selected meanwhile.
    assert!(play.uses(2) && !play.holds());
}

#[test]
fn a_failover_that_was_given_up_is_not_begun_again_by_what_its_leader_repeats() {
    let mut play = just_connected();
    play.answer(1, names(1, 5));
    let step = Some(SentinelEvent::Selected(node(2)));
    let answer = Answer { leading: Some(Leading::Failover), step, ..names(1, 5) };
    play.answer(2, answer.clone());
    play.wait(3_000);
    play.hear(Input::LinkRole(1, Role::Master));
    assert!(!play.holds());
    play.answer(2, answer);
    assert!(!play.holds());
}
