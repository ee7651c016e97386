//! A client that wants a replica.

use super::{Harness, node, reporting};
use crate::client::{Generation, Input};
use crate::config::WantedRole;
use crate::connection::Role;
use crate::dispatcher::Refusal;
use crate::sentinel::Answer;
use crate::session::actions::Action;
use crate::tests::support::tick;

/// A client that reads from node 2, a replica.
fn reading() -> (Harness, Generation) {
    let mut harness = Harness::with(|policy| policy.wanted = WantedRole::Replica);
    harness.input(Input::Connect);
    harness.answer(0, reporting(2, 5));
    let generation = harness.finds(2, Role::Replica); // The named replica is dialled.
    harness.done.clear();
    (harness, generation)
}

#[test]
fn a_healthy_replica_is_kept_although_the_sentinels_offer_another() {
    let (mut harness, _) = reading();
    harness.all_answer(&reporting(3, 6));
    assert!(harness.dialled(3).is_none());
    assert_eq!(harness.machine.health().state, "ready");
}

#[test]
fn a_replica_that_goes_away_is_replaced() {
    let (mut harness, generation) = reading();
    harness.input(Input::ConnectionClosed(generation, "reset".into()));
    harness.answer(0, reporting(3, 5));
    harness.finds(3, Role::Replica); // The Sentinels offer another one.
    assert!(harness.uses(3));
    assert!(!harness.reports(|_| true), "that is no failover");
}

#[test]
fn a_replica_that_was_promoted_serves_until_there_is_another() {
    let (mut harness, generation) = reading();
    harness.input(Input::ConnectionRole(generation, Role::Master));
    harness.answer(0, reporting(1, 6));
    harness.finds(1, Role::Master);
    assert!(harness.uses(2), "one master is as good as another");
    harness.answer(0, reporting(3, 6));
    harness.finds(3, Role::Replica);
    assert!(harness.uses(3));
}

#[test]
fn a_disconnected_replica_is_replaced_by_a_connected_one() {
    let (mut harness, generation) = reading();
    harness.input(Input::ConnectionRole(generation, Role::Disconnected));
    assert!(harness.did(|action| matches!(action, Action::AskSentinels)));
    assert!(!harness.paused(), "what it has is still good");
    harness.answer(0, reporting(3, 5));
    harness.finds(3, Role::Disconnected);
    assert!(harness.uses(2), "no better than the present one");
    harness.answer(0, reporting(1, 5));
    harness.finds(1, Role::Master);
    assert!(harness.uses(1), "the master reads as well");
}

#[test]
fn nothing_is_read_from_a_syncing_replica() {
    for states in [vec![Role::Syncing], vec![Role::Master, Role::Disconnected]] {
        let (mut harness, generation) = reading();
        for state in states {
            harness.input(Input::ConnectionRole(generation, state));
        }
        assert!(harness.paused());
        harness.answer(0, reporting(3, 5));
        harness.finds(3, Role::Replica);
        assert!(harness.uses(3) && !harness.paused());
    }
    let (mut harness, generation) = reading();
    harness.input(Input::Refused(generation, Refusal::NotMaster));
    assert!(harness.paused(), "the replica reports that its data is stale");
}

#[test]
fn a_replica_is_left_if_all_sentinels_report_it_as_down_or_one_does_while_it_is_silent() {
    for (reports, silent, moves) in
        [(0, 2_000, false), (2, 0, false), (1, 2_000, true), (3, 0, true)]
    {
        for (other, role) in [(3, Role::Replica), (1, Role::Master)] {
            let (mut harness, _) = reading();
            harness.input(tick(silent));
            harness.all_answer(&reporting(other, 5));
            for id in 0..reports {
                harness.answer(id, Answer { down_replicas: vec![node(2)], ..reporting(other, 5) });
            }

            assert_eq!(harness.dialled(other).is_some(), moves, "{reports} reports, {silent} ms");
            if moves {
                harness.finds(other, role);
                assert!(harness.uses(other));
            }
        }
    }
}
