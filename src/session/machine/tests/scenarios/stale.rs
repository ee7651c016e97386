//! The client reaches only Sentinels with an outdated configuration.

use super::{Harness, node, refused, reporting};
use crate::client::Input;
use crate::connection::Role;
use crate::dispatcher::Outage;
use crate::sentinel::{Answer, SentinelEvent};
use crate::session::actions::Action;
use crate::session::machine::{Machine, Policy};
use crate::tests::support::{reports, tick};
use std::sync::Arc;

/// A client of node 1 under epoch 5, which has lost Sentinels 1 and 2.
fn with_one_sentinel() -> Harness {
    let mut harness = Harness::serving();
    for id in [1, 2] {
        harness.input(reports(id, refused()));
    }
    harness
}

fn lose_connection(harness: &mut Harness) {
    harness.wait(5_000);
    let generation = harness.machine.connection.as_ref().expect("it is connected").generation;
    harness.input(Input::ConnectionClosed(generation, "reset".into()));
}

#[test]
fn a_minority_does_not_replace_a_healthy_master_without_a_higher_epoch() {
    for epoch in [Some(0), Some(5), None] {
        let mut harness = with_one_sentinel();
        let answer = Answer { epoch, ..reporting(2, 0) };
        harness.answer(0, answer.clone());
        assert!(harness.dialled(2).is_none() && !harness.holds(), "epoch {epoch:?}");
        harness.answer(1, answer);
        harness.finds(2, Role::Master);
        assert!(harness.uses(2), "two of three were set up again");
    }
}

#[test]
fn a_lost_connection_is_restored_to_the_same_master() {
    for epoch in [Some(0), Some(5), None] {
        let mut harness = with_one_sentinel();
        lose_connection(&mut harness);
        harness.answer(0, Answer { epoch, ..reporting(2, 0) });
        assert!(harness.dialled(2).is_none());
        harness.finds(1, Role::Master);
        assert!(harness.uses(1));
    }
}

#[test]
fn a_new_connection_of_the_process_uses_the_master_of_the_others() {
    let mut harness = with_one_sentinel();
    harness.answer(0, reporting(2, 0));
    harness.machine = Machine::new(Policy::for_tests());
    harness.machine.view = Arc::new(harness.view.clone());
    harness.input(Input::Connect);
    harness.answer(0, reporting(2, 0));
    assert!(harness.dialled(2).is_none());
    harness.finds(1, Role::Master);
    assert!(harness.uses(1));
}

#[test]
fn a_minority_is_followed_if_the_master_cannot_be_reached_or_is_a_replica() {
    for is_replica in [false, true] {
        let mut harness = with_one_sentinel();
        lose_connection(&mut harness);
        harness.answer(0, reporting(2, 0));
        let dial = harness.dialled(1).expect("the last master is tried first");
        harness.input(if is_replica {
            Input::DialReady(dial, Role::Replica)
        } else {
            Input::DialFailed(dial, refused())
        });
        // The search fails, and the next one begins.
        harness.wait(5_000);
        harness.wait(5_000);
        harness.answer(0, reporting(2, 0));
        harness.finds(2, Role::Master);
        assert!(harness.uses(2));
    }
}

#[test]
fn a_search_that_tries_no_node_keeps_the_deadline_of_a_closed_port() {
    let mut harness = Harness::serving();
    lose_connection(&mut harness);
    harness.all_answer(&reporting(1, 5));
    let dial = harness.dialled(1).expect("the master is tried");
    harness.input(Input::DialFailed(dial, refused()));
    assert!(harness.did(|it| matches!(it, Action::Outage(Outage::Rejected))));

    // The lower epoch is ignored until the other Sentinels have failed, which also ends the search.
    harness.done.clear();
    harness.wait(5_000);
    harness.answer(0, reporting(1, 0));
    for id in [1, 2] {
        harness.input(reports(id, refused()));
    }
    assert!(harness.dialled(1).is_none() && harness.did(|it| matches!(it, Action::Unserved)));
    assert!(!harness.did(|it| matches!(it, Action::Outage(Outage::Silent))));
}

#[test]
fn a_minority_is_followed_if_the_master_hangs_but_not_if_it_is_slow() {
    let mut harness = with_one_sentinel();
    harness.input(tick(1_500));
    harness.answer(0, reporting(2, 0));
    assert!(harness.dialled(2).is_none());
    let check = harness.dialled(1).expect("the server is asked about the connection");
    harness.input(Input::DialFailed(check, refused()));
    harness.answer(0, reporting(2, 0));
    assert!(harness.dialled(2).is_some());
}

#[test]
fn only_a_higher_or_hidden_epoch_holds_writes_before_the_node_is_seen_as_a_master() {
    for (epoch, holds) in [(Some(0), false), (Some(5), false), (Some(6), true), (None, true)] {
        let mut harness = Harness::serving();
        harness.all_answer(&Answer { epoch, ..reporting(2, 0) });
        assert_eq!(harness.holds(), holds, "epoch {epoch:?}");
        harness.finds(2, Role::Replica);
        assert_eq!((harness.holds(), harness.uses(1)), (holds, true), "epoch {epoch:?}");
    }
}

#[test]
fn a_lower_epoch_is_taken_only_with_the_master_that_it_belongs_to() {
    let mut harness = Harness::serving();
    harness.all_answer(&reporting(2, 0));
    harness.finds(2, Role::Replica);
    harness.answer(0, reporting(3, 4));
    assert!(!harness.holds() && harness.machine.health().epoch == 5);

    harness.all_answer(&reporting(2, 0));
    harness.finds(2, Role::Master);
    assert!(harness.uses(2) && harness.machine.health().epoch == 0);
}

#[test]
fn an_announcement_holds_writes_only_until_its_epoch_turns_out_to_be_outdated() {
    let mut harness = Harness::serving();
    (0..3).for_each(|id| harness.event(id, SentinelEvent::Switched { from: node(1), to: node(2) }));
    harness.wait(5_000);
    assert!(harness.holds());
    harness.all_answer(&reporting(2, 4));
    harness.wait(100);
    assert!(!harness.holds());
}

#[test]
fn the_last_master_is_tried_after_the_reported_node_unless_it_may_have_been_replaced() {
    for (epoch, is_tried) in [(Some(0), true), (Some(5), true), (Some(6), false), (None, false)] {
        for hangs in [false, true] {
            let mut harness = Harness::serving();
            lose_connection(&mut harness);
            harness.all_answer(&Answer { epoch, ..reporting(2, 0) });
            if let Some(dial) = harness.dialled(1) {
                // The first reply was no majority yet.
                harness.input(Input::DialFailed(dial, refused()));
                harness.done.retain(
                    |it| !matches!(it, Action::Dial { generation, .. } if *generation == dial),
                );
            }

            if hangs {
                harness.wait(1_000);
            } else {
                harness.finds(2, Role::Replica);
            }
            assert_eq!(harness.dialled(1).is_some(), is_tried, "epoch {epoch:?}, hangs: {hangs}");
        }
    }
}

#[test]
fn a_master_that_was_unreachable_once_is_not_left_for_a_minority_later() {
    let mut harness = with_one_sentinel();
    lose_connection(&mut harness);
    harness.answer(0, reporting(1, 5));
    let dial = harness.dialled(1).expect("the master is tried");
    harness.input(Input::DialFailed(dial, refused()));
    harness.run_for(1_000);
    harness.answer(0, reporting(1, 5));
    harness.finds(1, Role::Master);

    lose_connection(&mut harness);
    harness.answer(0, reporting(2, 5));
    assert!(harness.dialled(2).is_none());
    harness.finds(1, Role::Master);
    assert!(harness.uses(1));
}
