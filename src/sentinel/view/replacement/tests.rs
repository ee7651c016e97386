//! Tests of Sentinels that answer at a known address with a new run id.

use super::*;
use crate::error::Error;
use crate::sentinel::Listed;
use crate::tests::support::{known_as, knows, node, refused, reporting, sentinel, three_sentinels};

const OLD_EPOCH: u64 = 5;
const NEW_EPOCH: u64 = 9;

/// A client uses node 1, which three Sentinels report.
fn using_node_1(mut view: View) -> View {
    for id in 0..3 {
        view.apply(0, id, &known_as(format!("old-{id}")).into());
        view.apply(0, id, &reporting(node(1), OLD_EPOCH).into());
    }
    view.apply(0, 0, &PeerReport::Reached(true));
    view
}

/// Only Sentinel 0 is configured.
fn using_discovered() -> View {
    let mut view = View::new(&[sentinel(0)], true);
    view.apply(0, 0, &knows(&[1, 2]));
    using_node_1(view)
}

/// The old Sentinels and their master are gone, and the client uses node 7, which a new Sentinel 2 reports.
fn using_lone_replacement() -> View {
    let mut view = using_node_1(three_sentinels());
    (0..2).for_each(|id| _ = view.apply(0, id, &refused().into()));
    replace(&mut view, 2, 7);
    view.apply(0, 0, &PeerReport::Unserved);
    assert_eq!(view.named(), Some(&node(7)));
    view
}

fn replace(view: &mut View, id: SentinelId, master: usize) {
    restart_as(view, id, &format!("new-{id}"), reporting(node(master), NEW_EPOCH));
}

fn restart_as(view: &mut View, id: SentinelId, run_id: &str, answer: Answer) {
    view.apply(0, id, &refused().into());
    view.apply(0, id, &known_as(run_id).into());
    view.apply(0, id, &knows(&[]));
    view.apply(0, id, &answer.into());
}

fn reporting_as(master: MasterState, index: usize, epoch: u64) -> Answer {
    Answer { master, ..reporting(node(index), epoch) }
}

#[test]
fn a_new_sentinel_joins_if_it_reports_a_known_node_or_is_listed_with_its_run_id() {
    let mut view = using_node_1(three_sentinels());
    replace(&mut view, 1, 1);
    replace(&mut view, 2, 7);
    assert_eq!([1, 2].map(|id| view.is_foreign(id)), [false, true]);

    for (run_id, is_foreign) in [("old-2", true), ("new-2", false)] {
        let listed = Listed { address: sentinel(2), run_id: Some(run_id.into()), is_down: false };
        view.apply(0, 0, &PeerReport::Directory(vec![listed]));
        assert_eq!(view.is_foreign(2), is_foreign);
    }
}

#[test]
fn the_first_of_several_new_sentinels_joins_if_it_reports_a_node_of_the_old_one() {
    let mut view = using_node_1(three_sentinels());
    (1..3).for_each(|id| _ = view.apply(0, id, &known_as(format!("new-{id}")).into()));
    replace(&mut view, 0, 1);
    assert!(!view.is_foreign(0));
}

#[test]
fn a_single_replacement_counts_only_while_nothing_else_works() {
    let mut view = using_node_1(three_sentinels());
    replace(&mut view, 2, 7);
    view.apply(0, 0, &Error::timed_out("the answer").into());
    view.apply(0, 0, &PeerReport::Unserved);
    assert!(view.is_foreign(2), "one known Sentinel answers");
    view.apply(0, 1, &refused().into());
    view.apply(0, 0, &PeerReport::Unserved);
    assert!(view.is_foreign(2), "a silent one may be about to answer");
    view.apply(SETTLE_MS, 0, &PeerReport::Tick);
    assert!(view.is_foreign(2), "the master may still work");

    view.apply(SETTLE_MS, 0, &PeerReport::Unserved);
    view.apply(SETTLE_MS, 0, &PeerReport::Reached(true));
    assert!(!view.is_foreign(2));
    (0..2).for_each(|id| _ = view.apply(SETTLE_MS, id, &reporting(node(1), OLD_EPOCH).into()));
    assert!(view.is_foreign(2));
}

#[test]
fn a_single_replacement_counts_once_the_known_sentinels_have_failed_to_replace_their_master() {
    use MasterState::{Failing, Lost};
    for (state, epoch, report, is_followed) in [
        (Lost, OLD_EPOCH, PeerReport::Unserved, true),
        (Failing, OLD_EPOCH, PeerReport::Unserved, false),
        (Lost, NEW_EPOCH + 1, PeerReport::Unserved, false),
        (Lost, OLD_EPOCH, PeerReport::Reached(false), false),
    ] {
        let mut view = using_node_1(three_sentinels());
        replace(&mut view, 2, 7);
        (0..2).for_each(|id| _ = view.apply(0, id, &reporting_as(state, 1, epoch).into()));
        for _ in 0..2 {
            view.apply(0, 0, &report);
            assert_eq!(view.all_report(&node(7)), is_followed, "{state:?} {epoch} {report:?}");
        }
    }
}

#[test]
fn replacements_of_most_sentinels_count_once_no_known_one_answers_or_its_master_is_gone() {
    for report in [refused().into(), PeerReport::Reached(false)] {
        let mut view = using_node_1(three_sentinels());
        (1..3).for_each(|id| replace(&mut view, id, 7));
        assert!(view.is_foreign(1));
        view.apply(0, 0, &report);
        assert!(view.majority_of_all_reports(&node(7)));

        replace(&mut view, 0, 7);
        assert!(view.all_report(&node(7)) && !view.has_replacements());
    }
}

#[test]
fn replacements_of_half_of_the_sentinels_are_no_majority() {
    let mut view = View::new(&[0, 1, 2, 3].map(sentinel), true);
    view.apply(0, 3, &known_as("old-3").into());
    view.apply(0, 3, &reporting(node(1), OLD_EPOCH).into());
    let mut view = using_node_1(view);

    for (id, master) in [(3, 1), (2, 1), (1, 7)] {
        replace(&mut view, id, 7);
        view.apply(0, 0, &PeerReport::Reached(false));
        assert!(view.all_report(&node(master)), "after the replacement of Sentinel {id}");
    }
}

#[test]
fn the_only_sentinel_that_ever_answered_may_be_replaced() {
    for master in [1, 7] {
        let mut view = View::new(&[0, 1].map(sentinel), true);
        view.apply(0, 1, &refused().into());
        view.apply(0, 0, &known_as("old").into());
        view.apply(0, 0, &reporting(node(1), OLD_EPOCH).into());
        view.apply(0, 0, &PeerReport::Reached(true));
        replace(&mut view, 0, master);
        assert_eq!(view.named(), Some(&node(master)));
    }
}

#[test]
fn discovered_sentinels_keep_the_client_while_their_master_works_or_their_epoch_is_higher() {
    let mut view = using_discovered();
    replace(&mut view, 0, 7);
    assert!(view.is_foreign(0));
    view.apply(0, 0, &PeerReport::Unserved);
    assert!(!view.is_foreign(0));

    (1..3).for_each(|id| _ = view.apply(0, id, &reporting(node(2), NEW_EPOCH + 1).into()));
    view.apply(0, 0, &PeerReport::Unserved);
    assert!(view.all_report(&node(2)));
}

/// Tries every sequence of four steps. Without a majority, the client keeps a master that works.
#[test]
fn a_single_stranger_at_the_only_address_is_no_majority_and_counts_only_after_a_failure() {
    let own = || PeerReport::from(reporting(node(1), OLD_EPOCH));
    let steps: [(SentinelId, PeerReport); 6] = [
        (1, own()),
        (2, own()),
        (1, refused().into()),
        (2, refused().into()),
        (0, PeerReport::Unserved),
        (0, PeerReport::Reached(false)),
    ];

    for master in [MasterState::Working, MasterState::Lost] {
        for sequence in 0..steps.len().pow(4) {
            let mut view = using_discovered();
            restart_as(&mut view, 0, "stranger", reporting_as(master, 7, OLD_EPOCH));

            let mut has_client_failed = false;
            for position in 0..4 {
                let (id, report) = &steps[sequence / steps.len().pow(position) % steps.len()];
                view.apply(0, *id, report);
                has_client_failed |= *id == 0;

                assert!(!view.majority_of_all_reports(&node(7)), "sequence {sequence}");
                assert!(view.is_foreign(0) || has_client_failed, "sequence {sequence}");
            }
        }
    }
}

#[test]
fn a_new_deployment_at_the_only_address_counts_once_the_discovered_sentinels_are_gone() {
    for report in [knows(&[3, 4]), PeerReport::Unserved] {
        let mut view = using_discovered();
        (1..3).for_each(|id| _ = view.apply(0, id, &Error::timed_out("the answer").into()));
        replace(&mut view, 0, 7);
        view.apply(0, 0, &report);
        assert_eq!(view.named(), Some(&node(7)));
    }
}

#[test]
fn a_lone_replacement_gives_way_to_the_other_sentinels_also_if_they_have_new_run_ids() {
    let mut view = using_lone_replacement();
    (0..2).for_each(|id| _ = view.apply(0, id, &known_as(format!("new-{id}")).into()));
    (0..2).for_each(|id| restart_as(&mut view, id, &format!("new-{id}"), reporting(node(1), 0)));
    for _ in 0..2 {
        assert!(view.all_report(&node(1)));
        view.apply(0, 0, &PeerReport::Tick);
    }
}

#[test]
fn a_lone_replacement_stays_if_one_old_sentinel_returns_without_a_higher_epoch() {
    let mut view = using_lone_replacement();
    view.apply(0, 0, &reporting(node(1), NEW_EPOCH).into());
    assert!(view.all_report(&node(7)));
}

#[test]
fn a_leftover_sentinel_with_a_higher_epoch_keeps_the_client_only_until_its_master_is_lost() {
    let mut view = using_node_1(three_sentinels());
    (1..3).for_each(|id| restart_as(&mut view, id, &format!("new-{id}"), reporting(node(7), 0)));
    for (state, is_followed) in [(MasterState::Failing, false), (MasterState::Lost, true)] {
        let before = view.clone();
        view.apply(SETTLE_MS, 0, &reporting_as(state, 1, OLD_EPOCH).into());
        view.apply(SETTLE_MS, 0, &PeerReport::Unserved);
        assert_eq!(view.all_report(&node(7)), is_followed);
        assert_eq!(view.foreign_warnings(&before).count(), 0);
    }
}

#[test]
fn a_new_sentinel_that_hides_the_state_of_its_master_joins() {
    let mut view = using_node_1(three_sentinels());
    let answer = Answer { epoch: None, ..reporting_as(MasterState::Hidden, 7, 0) };
    restart_as(&mut view, 2, "new", answer);
    assert!(!view.is_foreign(2) && view.majority_reports(&node(1)));
}

#[test]
fn a_lone_replacement_stays_if_it_is_replaced_again() {
    let mut view = using_lone_replacement();
    restart_as(&mut view, 2, "third", reporting(node(7), 0));
    assert_eq!(view.named(), Some(&node(7)));
}

#[test]
fn a_lone_replacement_stays_if_old_sentinels_return_without_their_master() {
    let mut view = using_lone_replacement();
    for id in 0..2 {
        restart_as(&mut view, id, &format!("new-{id}"), reporting_as(MasterState::Failing, 1, 0));
        view.apply(0, 0, &PeerReport::Unserved);
        assert!(view.all_report(&node(7)));
    }
}

#[test]
fn the_sentinels_that_a_lone_replacement_lists_keep_the_client_from_another_deployment() {
    let mut view = using_lone_replacement();
    view.apply(0, 2, &knows(&[3]));
    view.apply(0, 3, &reporting(node(7), NEW_EPOCH).into());

    restart_as(&mut view, 2, "foreign", reporting(node(8), NEW_EPOCH + 1));
    view.apply(0, 0, &PeerReport::Unserved);
    assert!(view.all_report(&node(7)));
}

#[test]
fn the_missing_sentinels_of_a_deployment_that_was_set_up_again_are_reported_as_missing() {
    let mut view = using_lone_replacement();
    let before = view.clone();
    view.apply(SETTLE_MS, 0, &refused().into());

    let warning = format!("{:?}", view.unreachable_warning(0));
    assert!(warning.contains("1 of 3 Sentinels answer"), "{warning}");
    assert_eq!(view.foreign_warnings(&before).count(), 0);
}

#[test]
fn a_retired_deployment_wins_the_client_back_from_a_majority_only_after_a_failover() {
    for (epoch, master) in [(OLD_EPOCH, 7), (OLD_EPOCH + 1, 1)] {
        let mut view = using_node_1(three_sentinels());
        (0..3).for_each(|id| _ = view.apply(0, id, &refused().into()));
        (1..3)
            .for_each(|id| restart_as(&mut view, id, &format!("new-{id}"), reporting(node(7), 0)));
        assert!(view.all_report(&node(7)));

        restart_as(&mut view, 0, "old-0", reporting(node(1), epoch));
        assert!(view.all_report(&node(master)), "epoch {epoch}");
    }
}
