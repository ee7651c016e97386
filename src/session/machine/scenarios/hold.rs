//! Writes wait while a failover is under way, and are released however it ends.

use super::{Gate, Play, leads, names, node, refused};
use crate::client::Input;
use crate::connection::Role;
use crate::dice::says;
use crate::outbox::Notice;
use crate::pipeline::FailoverStatus;
use crate::sentinel::{Leading, PeerReport, SentinelEvent};
use crate::session::actions::Action;

#[test]
fn an_announcement_holds_writes_until_the_new_master_is_in_use() {
    let mut play = Play::serving();
    play.event(0, SentinelEvent::Switched { from: node(1), to: node(2) });
    play.all_answer(&names(2, 6));
    for id in 0..3 {
        play.wait(100_000);
        play.hear(says(id, refused()));
        play.hear(Input::LinkRole(1, Role::Master));
        assert_eq!((play.machine.gate, play.machine.health().state), (Gate::Replaced, "failover"));
    }
    assert!(
        play.did(|it| matches!(it, Action::Notify(Notice::Warning("REDIS_MASTER_UNREACHABLE", _))))
    );
    play.finds(2, Role::Master);
    assert!(!play.holds());
}

#[test]
fn a_connection_lost_during_a_hold_does_not_end_the_hold() {
    let mut play = Play::serving();
    play.event(1, SentinelEvent::Selecting);
    play.hear(Input::LinkClosed(1, "reset".into()));
    play.answer(0, names(1, 5));
    let again = play.finds(1, Role::Master); // The old master is still named.
    assert!(play.attached(again));
    assert!(play.holds(), "it may serve reads, not writes");
    let last_word =
        |play: &Play| play.done.iter().rposition(|action| matches!(action, Action::Gate(_)));
    let attached = play.done.iter().position(|action| matches!(action, Action::Attach(..)));
    assert!(last_word(&play) < attached, "and is never let loose in between");
    play.event(1, SentinelEvent::Promoting(node(2)));
    play.finds(2, Role::Master);
    assert!(play.uses(2) && !play.holds());
}

#[test]
fn a_failover_that_is_given_up_releases_the_writes_to_the_old_master() {
    for end in [says(1, SentinelEvent::Aborted), says(1, leads(1, 5, Leading::Nothing))] {
        let mut play = Play::serving();
        play.event(1, SentinelEvent::Selected(node(2)));
        play.wait(200);
        play.hear(end);
        assert!(play.machine.gate == Gate::Open && play.machine.status == FailoverStatus::None);
    }
}

#[test]
fn after_a_standstill_writes_wait_for_what_the_sentinels_say() {
    let mut play = Play::serving();
    play.hear(Input::Awake);
    for id in 0..3 {
        assert!(play.holds());
        play.answer(id, names(1, 5));
    }
    assert!(!play.holds());
}

#[test]
fn far_away_writes_wait_earlier_and_longer() {
    let mut play = Play::serving();
    play.hear(says(1, PeerReport::RoundTrip(200)));
    play.event(1, SentinelEvent::Started);
    play.wait(900);
    assert!(play.holds());
}

#[test]
fn losing_an_election_aborts_nothing() {
    let mut play = Play::serving();
    play.event(1, SentinelEvent::Selecting);
    play.event(2, SentinelEvent::NotElected);
    play.hear(Input::LinkRole(1, Role::Master));
    assert!(play.holds());
}

#[test]
fn writes_wait_for_a_selected_replica_until_the_hold_limit() {
    let mut play = Play::serving();
    for step in [SentinelEvent::Selected(node(2)), SentinelEvent::Promoting(node(2))] {
        play.event(1, step);
        for (wait, gate) in [(2_950, Gate::Reads), (50, Gate::Open)] {
            play.wait(wait);
            assert_eq!(play.machine.gate, gate);
        }
    }
    play.finds(2, Role::Master); // It may be promoted at any time.
    assert!(play.uses(2) && !play.holds());
}
