//! A promotion was followed, and is not confirmed: the leader vanishes, or says nothing of use, or the node
//! itself is of none.

use super::{Play, leads, names, node, refused};
use crate::client::Input;
use crate::connection::Role;
use crate::dice::says;
use crate::error::Error;
use crate::outbox::Notice;
use crate::pipeline::{FailoverStatus, Refusal};
use crate::sentinel::{Leading, SentinelEvent};
use crate::session::actions::Action;

#[test]
fn when_the_leader_vanishes_the_remaining_sentinels_decide() {
    let (mut play, _) = Play::following();
    play.hear(says(1, refused()));
    assert!(play.did(|action| matches!(action, Action::AskSentinels)));
    play.answer(0, names(1, 5));
    play.answer(2, names(1, 5));
    play.finds(1, Role::Master); // The majority of those that are left is believed.
    assert!(play.uses(1));
}

#[test]
fn a_leader_that_dies_before_the_promotion_releases_the_writes() {
    let mut play = Play::serving();
    play.event(1, SentinelEvent::Selected(node(2)));
    play.hear(says(1, refused()));
    assert!(play.did(|action| matches!(action, Action::Heartbeat)));
    play.hear(Input::LinkRole(1, Role::Master));
    assert!(!play.holds());
}

#[test]
fn a_leader_that_dies_after_the_promotion_takes_its_word_with_it() {
    let (mut play, _) = Play::following();
    play.answer(1, names(2, 6));
    play.hear(says(1, refused()));
    play.answer(0, names(1, 5));
    play.answer(2, names(1, 5));
    play.finds(1, Role::Master); // The others never heard of the promotion.
    assert!(play.uses(1));
    assert!(play.did(|action| matches!(action, Action::Abandon(_))), "what that cost is counted");
    assert!(play.did(|action| matches!(action, Action::Notify(Notice::Failover(report))
        if report.aborted && report.to == Some(node(1)))));
}

/// All but the leader name the old master.
fn the_others_name_the_old_master(play: &mut Play) {
    for id in [0, 2] {
        play.answer(id, names(1, 5));
    }
}

#[test]
fn a_blip_of_the_leaders_connection_changes_nothing() {
    let (mut play, _) = Play::following();
    play.hear(says(1, Error::timed_out("the answer")));
    the_others_name_the_old_master(&mut play);
    assert!(play.dialled(1).is_none() && play.uses(2));
}

#[test]
fn a_leader_that_is_busy_for_long_confirms_nothing() {
    let (mut play, _) = Play::following();
    for _ in 0..19 {
        play.wait(100);
        play.answer(1, leads(1, 5, Leading::Failover));
        the_others_name_the_old_master(&mut play);
    }
    assert!(play.dialled(1).is_none(), "the announcement may come yet");
    play.wait(100);
    the_others_name_the_old_master(&mut play);
    assert!(!play.holds(), "until there is another master this one serves");
    play.finds(1, Role::Master); // The others decide.
    assert!(play.uses(1));
}

#[test]
fn an_announcement_stops_the_way_back() {
    let (mut play, _) = Play::following();
    play.hear(says(1, refused()));
    the_others_name_the_old_master(&mut play);
    let back = play.dialled(1).expect("the others decide");
    play.event(0, SentinelEvent::Switched { from: node(1), to: node(2) });
    play.hear(Input::DialReady(back, Role::Master));
    assert!(play.uses(2));
}

#[test]
fn answers_from_before_an_announcement_are_no_news() {
    let (mut play, _) = Play::following();
    play.event(1, SentinelEvent::Switched { from: node(1), to: node(2) });
    play.answer(1, names(1, 5));
    the_others_name_the_old_master(&mut play);
    assert!(play.dialled(1).is_none() && !play.holds());
}

#[test]
fn one_that_was_given_up_may_be_announced_after_all() {
    let (mut play, _) = Play::following();
    play.hear(says(1, refused()));
    the_others_name_the_old_master(&mut play);
    play.finds(1, Role::Master); // The others decide.
    play.done.clear();
    play.event(0, SentinelEvent::Switched { from: node(1), to: node(2) });
    play.finds(2, Role::Master); // It is announced.
    assert!(play.uses(2));
    assert!(play.reports(|report| report.from == Some(node(1))), "what that cost is counted");
}

#[test]
fn where_nobody_reaches_the_old_master_the_promoted_node_goes_on() {
    let (mut play, _) = Play::following();
    play.hear(says(1, refused()));
    the_others_name_the_old_master(&mut play);
    let dead = play.dialled(1).expect("they name the old master");
    play.hear(Input::DialFailed(dead, Error::timed_out("dial")));
    play.wait(20_000);
    assert!(play.uses(2) && !play.holds() && play.machine.status == FailoverStatus::Provisional);
    play.event(0, SentinelEvent::Promoting(node(3)));
    play.finds(3, Role::Master); // The new leader chose another replica.
    assert!(play.uses(3) && !play.holds());
    assert!(play.did(|action| matches!(action, Action::Abandon(_))), "what that cost is counted");
}

#[test]
fn one_that_is_promoted_again_is_dialled_again() {
    let (mut play, orphan) = Play::following();
    play.hear(says(1, refused()));
    play.event(0, SentinelEvent::Selected(node(2)));
    assert!(play.holds(), "its clients are about to be closed");
    play.done.clear();
    play.hear(Input::LinkClosed(orphan, "reset".into()));
    play.finds(2, Role::Master); // The promotion closed its clients.
    assert!(play.uses(2) && !play.holds());
    assert!(!play.did(|action| matches!(action, Action::Abandon(_))));
}

#[test]
fn one_that_another_sentinel_was_told_of_is_the_master() {
    let (mut play, _) = Play::following();
    play.hear(says(1, refused()));
    play.answer(2, names(2, 6));
    assert!(play.machine.status == FailoverStatus::None);
    assert!(play.reports(|report| report.early && !report.aborted && report.epoch == Some(6)));
}

#[test]
fn one_whose_process_is_gone_is_left_at_once() {
    let (mut play, lost) = Play::following();
    play.hear(Input::LinkClosed(lost, "reset".into()));
    let again = play.dialled(2).expect("a promotion closes the clients, too");
    play.hear(Input::DialFailed(again, refused()));
    the_others_name_the_old_master(&mut play);
    play.finds(1, Role::Master); // Nobody can confirm it.
    assert!(play.uses(1) && !play.holds());
}

#[test]
fn one_that_takes_no_writes_for_want_of_replicas_waits_for_its_announcement() {
    let (mut play, candidate) = Play::following();
    play.hear(Input::Refused(candidate, Refusal::NoReplicas));
    the_others_name_the_old_master(&mut play);
    assert!(play.dialled(1).is_none(), "the old master would lose the writes");
    play.event(0, SentinelEvent::Switched { from: node(1), to: node(2) });
    assert!(play.uses(2) && !play.holds());
}

#[test]
fn the_abort_of_an_earlier_failover_ends_no_later_one() {
    let (mut play, _) = Play::following();
    play.event(0, SentinelEvent::Aborted);
    the_others_name_the_old_master(&mut play);
    assert!(play.dialled(1).is_none() && play.uses(2));
}

#[test]
fn the_announcement_of_an_earlier_failover_is_no_news() {
    let mut play = Play::serving();
    play.event(0, SentinelEvent::Switched { from: node(3), to: node(2) });
    assert!(play.dialled(2).is_none() && play.uses(1));
}
