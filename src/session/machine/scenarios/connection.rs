//! The connection in use ends, is refused or turns out to be the wrong one.

use super::{Play, names, node};
use crate::client::Input;
use crate::connection::Role;
use crate::error::Error;
use crate::outbox::Notice;
use crate::pipeline::{Gate, Refusal};
use crate::sentinel::SentinelEvent;
use crate::session::actions::Action;

#[test]
fn a_lost_connection_is_sought_anew_from_the_sentinels() {
    let mut play = Play::serving();
    play.hear(Input::LinkClosed(1, "reset".into()));
    assert!(
        play.did(|action| matches!(action, Action::AskSentinels)),
        "every reconnection asks Sentinels"
    );
    play.answer(0, names(1, 5));
    let generation = play.dialled(1).unwrap();
    play.hear(Input::DialFailed(generation, Error::timed_out("dial")));
    for id in [1, 2] {
        play.answer(id, names(1, 5));
    }
    play.done.clear();
    play.event(2, SentinelEvent::Switched { from: node(1), to: node(2) });
    assert!(play.dialled(2).is_some(), "good news ends a back-off at once");
}

#[test]
fn nobody_is_dialled_before_a_connection_was_asked_for() {
    let mut play = Play::with(|_| {});
    play.hear(Input::Reconnect);
    play.all_answer(&names(1, 5));
    assert!(play.dialled(1).is_none());
    play.hear(Input::Connect);
    play.answer(0, names(1, 5));
    assert!(play.dialled(1).is_some());
}

#[test]
fn a_wrong_role_is_given_a_few_hundred_milliseconds_unless_there_is_better_news() {
    let mut play = Play::started();
    play.all_answer(&names(1, 5));
    play.finds(1, Role::Replica);
    assert!(
        play.did(|action| matches!(
            action,
            Action::Notify(Notice::Reconnecting(delay)) if (200..500).contains(delay)
        )),
        "a node with the wrong role"
    );
    play.event(0, SentinelEvent::Switched { from: node(1), to: node(2) });
    assert!(play.dialled(2).is_some());
}

#[test]
fn nothing_is_sent_to_a_demoted_node_but_its_answers_are_taken() {
    let mut play = Play::serving();
    play.hear(Input::Refused(1, Refusal::NotMaster));
    assert!(play.paused());
    assert!(!play.did(|action| matches!(action, Action::Detach(..))));
    play.answer(0, names(2, 6));
    let generation = play.finds(2, Role::Master);
    assert!(play.attached(generation));
}

#[test]
fn inputs_of_connections_that_are_gone_do_nothing() {
    let mut play = Play::serving();
    play.event(1, SentinelEvent::Switched { from: node(1), to: node(2) });
    play.finds(2, Role::Master);
    play.done.clear();
    play.hear(Input::LinkClosed(1, "late".into()));
    play.hear(Input::LinkRole(1, Role::Replica));
    play.hear(Input::Refused(1, Refusal::NotMaster));
    play.hear(Input::DialReady(99, Role::Master));
    assert!(play.done.is_empty() && play.uses(2));
}

/// How often one Redis is dialled within a minute, when each attempt leads to a replica.
fn looks_within_a_minute(play: &mut Play, each: impl Fn(&mut Play)) -> usize {
    let mut looks = 0;
    for _ in 0..600 {
        play.done.clear();
        each(play);
        play.wait(99);
        if let Some(again) = play.dialled(1) {
            looks += 1;
            play.hear(Input::DialReady(again, Role::Replica));
            assert!(!play.attached(again), "it is no better");
        }
    }
    looks
}

#[test]
fn one_redis_that_became_a_replica_is_dialled_now_and_then() {
    let mut play = Play::serving_one();
    play.hear(Input::LinkRole(1, Role::Replica));
    assert_eq!(play.machine.gate, Gate::CheckingAddress);
    play.finds(1, Role::Replica);
    assert!(play.machine.gate < Gate::Closed);
    let looks = looks_within_a_minute(&mut play, |_| {});
    assert!((5..12).contains(&looks), "{looks} times");
    assert!(!play.paused(), "it is read from");
}

#[test]
fn one_redis_that_refuses_writes_is_dialled_until_it_takes_them() {
    let mut play = Play::serving_one();
    let refused = |play: &mut Play| play.hear(Input::Refused(1, Refusal::ReadOnly));
    let looks = looks_within_a_minute(&mut play, refused);
    assert!((25..45).contains(&looks), "{looks} times");
    assert!(!play.paused(), "it is read from");
    play.wait(2000);
    let moved = play.finds(1, Role::Master); // As long as writes are refused.
    assert!(play.attached(moved));
}

#[test]
fn one_redis_that_is_promoted_in_place_keeps_its_connection() {
    let mut play = Play::serving_one();
    play.hear(Input::Refused(1, Refusal::ReadOnly));
    play.wait(1);
    let again = play.dialled(1).expect("there may be a master by now");
    play.hear(Input::LedBack(again, Role::Master));
    assert!(!play.attached(again), "it is the same one");
    play.done.clear();
    play.wait(3000);
    assert!(play.dialled(1).is_none(), "nothing better is looked for");
}

#[test]
fn a_replica_that_hides_its_role_is_not_dialled_without_a_pause() {
    let mut play = Play::serving();
    let mut generation = 1;
    let mut at_once = 0;
    for _ in 0..20 {
        play.done.clear();
        play.hear(Input::Refused(generation, Refusal::NotMaster));
        play.answer(0, names(1, 5));
        let Some(next) = play.dialled(1) else { break };
        generation = next;
        play.hear(Input::DialReady(generation, Role::Unknown));
        at_once += 1;
    }
    assert!(at_once < 10, "{at_once} connections in as many milliseconds");
    play.wait(2000);
    play.answer(0, names(2, 6));
    assert!(play.dialled(2).is_some(), "it goes on in time");
}
