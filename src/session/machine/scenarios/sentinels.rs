//! Which Sentinels there are, and which of them is believed.

use super::{Play, names, node, refused};
use crate::client::Input;
use crate::connection::Role;
use crate::dice::{UP, known_as, says, sentinel};
use crate::error::Error;
use crate::outbox::Notice;
use crate::sentinel::{Answer, Listed, PeerReport, SentinelEvent};
use crate::session::actions::Action;

#[test]
fn a_sentinel_that_is_known_under_two_addresses_has_one_voice() {
    let mut play = Play::serving();
    for id in [0, 1] {
        play.hear(says(id, known_as("a")));
        play.answer(id, Answer { epoch: None, ..names(2, 0) });
    }
    assert!(play.dialled(2).is_none(), "one of two is no majority");
    play.answer(2, Answer { epoch: None, ..names(2, 0) });
    assert!(play.dialled(2).is_some());
}

#[test]
fn a_leader_that_is_lost_under_one_of_two_addresses_still_leads() {
    let mut play = Play::serving();
    for id in [1, 2] {
        play.hear(says(id, known_as("leader")));
    }
    play.event(1, SentinelEvent::Promoting(node(2)));
    play.finds(2, Role::Master);
    play.done.clear();
    play.hear(says(1, refused()));
    play.answer(0, names(1, 5));
    assert!(play.dialled(1).is_none());
    play.hear(says(2, refused()));
    play.answer(0, names(1, 5));
    assert!(play.dialled(1).is_some(), "nobody is left to confirm the promotion");
}

#[test]
fn another_master_that_all_were_told_to_monitor_is_followed_under_whatever_epoch() {
    for epoch in [0, 5] {
        let mut play = Play::serving();
        for id in [0, 1] {
            play.answer(id, names(2, epoch));
        }
        assert!(play.dialled(2).is_none(), "one of them was not told yet");
        play.answer(2, names(2, epoch));
        play.finds(2, Role::Master); // All of them name it.
        assert!(play.uses(2) && !play.holds());
    }
}

#[test]
fn a_node_that_does_not_answer_is_named_and_not_the_sentinels() {
    let mut play = Play::started();
    play.all_answer(&names(1, 5));
    play.wait(9_000);
    assert!(!play.did(|it| matches!(it, Action::Notify(Notice::Error(_)))), "it may be far away");
    let late = Error::timed_out("connecting").reaching(node(1));
    play.hear(Input::DialFailed(play.dialled(1).unwrap(), late));
    let blames = |notice: &Notice| matches!(notice, Notice::Error(error) if error.to_string().contains("10.0.0.1:1"));
    assert!(play.did(|action| matches!(action, Action::Notify(notice) if blames(notice))));
}

#[test]
fn a_sentinel_that_stays_away_is_told_once_and_whether_enough_are_left() {
    let mut play = Play::serving();
    let told = |play: &mut Play, inputs: [Input; 2]| {
        for input in inputs {
            play.hear(input);
            play.wait(3_000);
        }
        let warnings = play.done.drain(..).filter_map(|action| match action {
            Action::Notify(Notice::Warning(code, what)) => Some(format!("{code} {what}")),
            _ => None,
        });
        warnings.collect::<Vec<_>>().join("\n")
    };
    let down = |id| [says(id, refused()), says(id, refused())];
    let first = told(&mut play, down(2));
    assert!(
        first.starts_with("REDIS_SENTINEL_AWAY ") && first.ends_with("2 of 3 Sentinels answer")
    );
    assert_eq!(told(&mut play, down(2)), "");
    let second = told(&mut play, down(1));
    assert!(
        second.starts_with("REDIS_SENTINELS_TOO_FEW ") && second.contains("1 of 3"),
        "{second}"
    );
    let up = [says(1, UP), says(2, UP)];
    assert!(told(&mut play, up).ends_with("answers again; 3 of 3 Sentinels answer"));
}

#[test]
fn a_name_that_no_sentinel_knows_is_told_beside_those_that_they_know() {
    let mut play = Play::started();
    for id in 0..3 {
        let others = vec!["the-right-one".to_owned()];
        play.hear(says(id, UP));
        play.answer(id, Answer { others, ..Answer::default() });
    }
    play.wait(60_000);
    let names = |notice: &Notice| matches!(notice, Notice::Error(error) if error.to_string().ends_with("they know 'the-right-one'"));
    assert!(play.did(|action| matches!(action, Action::Notify(notice) if names(notice))));
}

#[test]
fn what_others_list_is_met_once_and_forgotten_when_it_is_gone() {
    let listed = |number: usize, run_id: &str| {
        let other =
            Listed { address: sentinel(number), run_id: Some(run_id.into()), is_down: false };
        says(0, PeerReport::Directory(vec![other]))
    };
    let number = |play: &Play, at: usize| {
        play.view.addresses().find(|(_, address)| **address == sentinel(at)).map(|(id, _)| id)
    };
    let mut play = Play::serving();
    play.hear(says(0, known_as("a")));
    play.hear(listed(3, "a"));
    assert!(number(&play, 3).is_none(), "its name was configured");
    play.hear(listed(4, "b"));
    let other = number(&play, 4).expect("it is new");
    play.hear(says(other, UP));
    play.hear(says(other, known_as("b")));
    assert_eq!(play.machine.health().sentinels.len(), 4);
    play.hear(says(1, known_as("b")));
    assert_eq!(play.machine.health().sentinels.len(), 3, "its name was configured");
    play.hear(listed(5, "c"));
    let gone = number(&play, 5).expect("it is new");
    for id in [2, gone] {
        play.hear(says(id, refused()));
    }
    play.now += 60_000;
    for id in [2, gone] {
        play.hear(says(id, refused()));
    }
    assert!(number(&play, 5).is_none());
    assert!(number(&play, 2).is_some(), "the configured ones stay");
}

#[test]
fn of_two_nodes_named_at_once_the_higher_epoch_is_waited_for() {
    let mut play = Play::started();
    play.answer(0, names(1, 5));
    play.answer(1, names(2, 6));
    let (stale, current) = (play.dialled(1).unwrap(), play.dialled(2).unwrap());
    play.hear(Input::DialReady(stale, Role::Master));
    assert!(!play.attached(stale), "a zombie says master, too");
    play.hear(Input::DialReady(current, Role::Master));
    assert!(play.attached(current));
}

#[test]
fn a_zombie_named_by_the_fastest_sentinel_is_left_as_soon_as_another_knows_better() {
    let mut play = Play::started();
    play.answer(0, names(1, 4));
    play.finds(1, Role::Master);
    play.answer(1, names(2, 5));
    play.finds(2, Role::Master);
    assert!(play.uses(2));
}

#[test]
fn a_stale_sentinel_costs_nothing() {
    let mut play = Play::serving();
    play.answer(2, names(3, 4));
    assert!(play.dialled(3).is_none(), "an older epoch is not believed");
    play.answer(2, names(3, 6));
    play.finds(3, Role::Replica); // A newer one is, and still verified.
    assert!(play.uses(1));
}

#[test]
fn sentinels_that_were_set_up_anew_are_believed_although_they_count_from_zero() {
    let mut play = Play::serving();
    play.hear(Input::LinkClosed(1, "reset".into()));
    play.answer(0, names(1, 0));
    assert!(play.dialled(1).is_none(), "one alone may be stale");
    for id in [1, 2] {
        play.answer(id, names(1, 0));
    }
    assert!(play.dialled(1).is_some());
}

#[test]
fn unreachable_sentinels_and_an_unknown_name_are_different_errors() {
    let code = |play: &Play| {
        play.done.iter().rev().find_map(|action| match action {
            Action::Notify(Notice::Error(error)) => Some(error.code()),
            _ => None,
        })
    };
    let mut play = Play::started();
    for id in 0..3 {
        play.hear(says(id, Error::timed_out("connecting")));
    }
    assert_eq!(code(&play), Some("ERR_REDIS_SENTINELS_UNREACHABLE"), "no Sentinel answers");
    let mut play = Play::started();
    for id in 0..3 {
        play.hear(says(id, UP));
        play.answer(id, Answer::default());
    }
    assert_eq!(code(&play), Some("ERR_REDIS_MASTER_UNKNOWN"), "no Sentinel knows the name");
}

#[test]
fn what_a_node_said_in_an_earlier_round_is_not_why_this_one_fails() {
    let mut play = Play::serving();
    play.hear(Input::LinkClosed(1, "reset".into()));
    play.answer(0, names(1, 5));
    let refusing = play.dialled(1).unwrap();
    for id in [1, 2] {
        play.answer(id, names(1, 5));
    }
    play.hear(Input::DialFailed(refusing, Error::auth("WRONGPASS")));
    play.wait(5000);
    play.done.clear();
    for id in 0..3 {
        play.hear(says(id, refused()));
    }
    assert!(play.did(|action| matches!(
        action,
        Action::Notify(Notice::Error(error)) if error.is_about_sentinels()
    )));
    assert!(!play.did(|action| matches!(action, Action::FailWaiting(..))));
}

#[test]
fn a_failover_that_never_began_is_no_part_of_the_next_one() {
    let mut play = Play::serving();
    play.event(0, SentinelEvent::Down);
    play.event(0, SentinelEvent::NotElected);
    play.event(0, SentinelEvent::Up);
    play.wait(86_400_000);
    let since = play.now;
    play.event(1, SentinelEvent::Promoting(node(2)));
    play.finds(2, Role::Master);
    play.event(1, SentinelEvent::Switched { from: node(1), to: node(2) });
    assert!(play.reports(|report| report.moments.iter().all(|moment| moment.at >= since)));
}
