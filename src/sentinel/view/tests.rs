//! Tests of the view on its own. `session/machine/tests/scenarios` has those of the client's reactions.

use super::*;
use crate::tests::support::{
    UP, known_as, knows, node, refused, reporting, sentinel, three_sentinels,
};

fn answer(index: usize, epoch: u64) -> PeerReport {
    reporting(node(index), epoch).into()
}

/// Three Sentinels that report these nodes with these epochs.
fn reporting_each(answers: [(usize, u64); 3]) -> View {
    let mut view = three_sentinels();
    for (id, (index, epoch)) in answers.into_iter().enumerate() {
        view.apply(0, id, &answer(index, epoch));
    }
    view
}

fn agreed() -> View {
    reporting_each([(1, 5); 3])
}

/// Three Sentinels that list no others, so that only those with the same master belong together.
fn unconnected(masters: [usize; 3]) -> View {
    let mut view = View::new(&[0, 1, 2].map(sentinel), true);
    for (id, index) in masters.into_iter().enumerate() {
        view.apply(0, id, &knows(&[]));
        view.apply(0, id, &answer(index, 5));
    }
    view
}

/// Sentinel 2 belongs to another deployment.
fn with_foreign() -> View {
    let view = unconnected([1, 1, 9]);
    assert!(view.is_foreign(2));
    view
}

fn listing(number: usize, run_id: Option<&str>, is_down: bool) -> PeerReport {
    let run_id = run_id.map(str::to_owned);
    PeerReport::Directory(vec![Listed { address: sentinel(number), run_id, is_down }])
}

fn text(notice: Option<Notice>) -> String {
    match notice {
        Some(Notice::Warning(code, message)) => format!("{code} {message}"),
        _ => String::new(),
    }
}

#[test]
fn a_configured_address_counts_once() {
    let view = View::new(&[0, 1, 0].map(sentinel), true);
    let addresses: Vec<_> = view.addresses().map(|(id, address)| (id, address.clone())).collect();
    assert_eq!(addresses, [(0, sentinel(0)), (1, sentinel(1))]);
    assert_eq!(view.name(1), "sentinel-1:26379");
}

#[test]
fn a_reply_from_before_an_announcement_is_ignored_for_a_while() {
    let switched = |from| SentinelEvent::Switched { from: node(from), to: node(2) }.into();
    for (now, reply, counts) in [
        (1_399, (1, 5), false),
        (1_400, (1, 5), true),
        (1_001, (1, 6), true),
        (1_001, (3, 5), true),
    ] {
        let mut view = agreed();
        view.apply(1_000, 0, &switched(1));
        assert_eq!(view.apply(now, 0, &answer(reply.0, reply.1)), counts);
        assert_eq!(view.answer_of(0).unwrap().node, Some(node(if counts { reply.0 } else { 2 })));
    }
    let mut view = agreed();
    view.apply(0, 0, &switched(7));
    assert!(view.all_report(&node(1)), "the announcement is about another master");
}

#[test]
fn a_new_client_learns_the_current_step_of_a_failover() {
    let selected = SentinelEvent::Selected(node(2));
    for end in [SentinelEvent::Promoted(node(2)), SentinelEvent::Aborted] {
        let mut view = agreed();
        let leads = Answer { leading: Some(Leading::Failover), ..reporting(node(1), 5) };
        for report in [leads.into(), selected.clone().into(), PeerReport::Tilt(true)] {
            assert!(view.apply(0, 1, &report));
        }
        let snapshot = format!("{:?}", view.snapshot());
        assert!(snapshot.contains("(1, Tilt(true)), (1, Event(Selected("), "{snapshot}");
        assert!(view.contests(&node(1), 5) && !view.apply(0, 1, &PeerReport::Tilt(true)));
        view.apply(0, 1, &end.clone().into());
        assert!(!view.contests(&node(1), 5));
        let has_ended = view.answer_of(1).unwrap().leading == Some(Leading::Nothing);
        assert_eq!(has_ended, end == SentinelEvent::Aborted);
    }
}

#[test]
fn events_of_an_unreachable_or_foreign_sentinel_are_ignored() {
    let mut view = with_foreign();
    let warning = PeerReport::Warning(Notice::Warning("REDIS_COMMAND_UNAVAILABLE", String::new()));
    view.apply(0, 1, &refused().into());
    let notified = [0, 1, 2].map(|id| view.apply(0, id, &SentinelEvent::Selecting.into()));
    assert_eq!(notified, [true, false, false]);
    assert_eq!([0, 2].map(|id| view.apply(0, id, &warning)), [true, false]);
    let mut view = with_foreign();
    assert!(view.apply(0, 0, &answer(1, 5)));
    assert_eq!([5, 6].map(|epoch| view.apply(0, 2, &answer(9, epoch))), [false, true]);
}

#[test]
fn only_a_new_live_sentinel_from_a_trusted_list_is_discovered() {
    let mut view = with_foreign();
    assert!(!view.apply(0, 0, &listing(5, None, true)));
    assert!(!view.apply(0, 2, &listing(5, None, false)));
    assert!(!view.apply(0, 0, &listing(1, None, false)));
    assert!(view.apply(0, 0, &listing(1, Some("b"), false)), "its run id is new");
    assert!(!view.apply(0, 0, &listing(1, Some("b"), false)));
    assert!(
        !view.apply(0, 0, &listing(6, Some("b"), false)),
        "it is another address of Sentinel 1"
    );
    assert_eq!(view.list().len(), 3);
    assert!(view.apply(0, 0, &knows(&(5..30).collect::<Vec<_>>())));
    assert_eq!(view.list().len(), MAX_SENTINELS);
    assert_eq!(view.name(3), "sentinel-5:26379");

    let mut view = View::new(&[sentinel(0)], false);
    view.apply(0, 0, &knows(&[1]));
    assert_eq!(view.list().len(), 1);
}

#[test]
fn a_discovered_sentinel_belongs_to_the_deployment_that_lists_it() {
    let mut view = unconnected([9, 1, 1]);
    view.apply(0, 1, &listing(3, Some("new"), false));
    view.apply(0, 3, &answer(2, 6));
    assert!(!view.is_foreign(3));
    view.apply(0, 1, &known_as("new").into());
    assert!(view.is_same_sentinel(1, 3));
    assert!(view.apply(0, 1, &listing(0, None, false)) && !view.is_foreign(0));
}

#[test]
fn only_a_discovered_sentinel_is_forgotten_after_a_minute() {
    let mut view = agreed();
    view.apply(0, 0, &knows(&[3]));
    for (now, count) in [(10, 4), (60_009, 4), (60_010, 3)] {
        for id in [2, 3] {
            view.apply(now, id, &refused().into());
        }
        assert_eq!(view.list().len(), count);
    }
}

#[test]
fn an_outage_of_two_seconds_causes_a_warning_that_says_whether_a_majority_is_left() {
    let mut view = agreed();
    view.apply(0, 0, &knows(&[3]));
    view.apply(0, 3, &known_as("d").into());
    for (id, run_id) in ["a", "b", "c"].into_iter().enumerate() {
        view.apply(0, id, &known_as(run_id).into());
    }
    for (id, warning) in [(2, "REDIS_SENTINEL_AWAY "), (1, "REDIS_SENTINELS_TOO_FEW ")] {
        for (now, expected) in [(10, ""), (2_009, ""), (2_010, warning)] {
            view.apply(now, id, &refused().into());
            assert_eq!(
                text(view.unreachable_warning(id)).split_inclusive(' ').next().unwrap_or(""),
                expected
            );
        }
    }
    assert!(view.why_unreachable().to_string().contains("no Sentinel can be reached"));
}

#[test]
fn a_sentinel_with_two_addresses_counts_once() {
    let mut view = agreed();
    view.apply(0, 0, &knows(&[3]));
    for id in [0, 3] {
        view.apply(0, id, &known_as("a").into());
    }
    assert_eq!((view.reachable_count(), view.list().len()), ((3, 3), 3));
    assert_eq!([0, 1, 3].map(|id| view.is_reachable_elsewhere(id)), [true, false, true]);
    view.apply(0, 0, &refused().into());
    assert_eq!([0, 1, 3].map(|id| view.is_reachable_elsewhere(id)), [true, false, false]);
    assert_eq!((view.reachable_count(), view.list().len()), ((3, 3), 4));
}

#[test]
fn majorities_count_reachable_or_all_sentinels() {
    let verdicts = |view: &View, index| {
        let node = node(index);
        [view.all_report(&node), view.majority_reports(&node), view.majority_of_all_reports(&node)]
    };
    let mut view = reporting_each([(2, 6), (2, 6), (1, 5)]);
    assert_eq!((verdicts(&view, 2), verdicts(&view, 1)), ([false, true, true], [false; 3]));
    assert_eq!([1, 2].map(|index| view.epoch_of_others(&node(index))), [6, 5]);
    assert_eq!([1, 2].map(|index| view.contests(&node(index), 5)), [true, false]);
    assert!(!view.contests(&node(1), 6), "the epoch is not higher");
    view.apply(0, 0, &refused().into());
    assert_eq!(verdicts(&view, 1), [false; 3]);
    assert!(!view.contests(&node(1), 5) && view.newer_than_reachable().is_none());
    view.apply(0, 1, &refused().into());
    assert_eq!(verdicts(&view, 1), [true, true, false]);
    assert_eq!(view.newer_than_reachable(), Some(&(6, node(2))));
    view.apply(0, 2, &refused().into());
    assert_eq!(verdicts(&view, 1), [false; 3]);

    let mut view = View::new(&[0, 1].map(sentinel), true);
    view.apply(0, 0, &answer(1, 5));
    view.apply(0, 1, &refused().into());
    assert_eq!(verdicts(&view, 1), [true, true, false], "half is no majority");
}

#[test]
fn the_view_reports_round_trips_missing_replies_and_unknown_groups() {
    let mut view = three_sentinels();
    assert!(view.awaits_first_answer() && view.named().is_none());
    view.apply(0, 0, &answer(1, 5));
    view.apply(0, 1, &refused().into());
    view.apply(0, 2, &UP.into());
    assert!(view.awaits_first_answer() && view.unknown_group().is_none());
    assert!(!view.apply(0, 0, &PeerReport::RoundTrip(30)));
    assert_eq!((view.round_trip(), view.named()), (30, Some(&node(1))));
    let other = "other".to_owned();
    view.apply(0, 2, &Answer { others: vec![other.clone()], ..Answer::default() }.into());
    assert!(!view.awaits_first_answer());
    assert_eq!(view.unknown_group(), Some([&other].into()));
}

#[test]
fn a_deployment_whose_sentinels_reach_each_other_is_kept() {
    for (is_down, is_kept) in [(false, true), (true, false)] {
        let mut view = View::new(&[0, 1, 2].map(sentinel), false);
        view.apply(0, 0, &answer(1, 5));
        view.apply(0, 0, &listing(7, None, is_down));
        for id in [1, 2] {
            view.apply(0, id, &refused().into());
        }
        view.apply(0, 0, &PeerReport::Reached(true));
        for id in [1, 2] {
            view.apply(0, id, &answer(9, 5));
        }
        assert_eq!(!view.is_foreign(0), is_kept);
    }
}

#[test]
fn three_of_five_sentinels_are_enough() {
    let mut view = View::new(&[0, 1, 2, 3, 4].map(sentinel), true);
    for id in 0..3 {
        view.apply(0, id, &answer(1, 5));
    }
    for now in [0, 2_000] {
        view.apply(now, 4, &refused().into());
    }
    assert!(text(view.unreachable_warning(4)).starts_with("REDIS_SENTINEL_AWAY "));
}

#[test]
fn the_first_choice_waits_for_the_other_sentinels_until_more_than_half_have_replied() {
    for (configured, needed) in [(2, 2), (3, 2), (4, 3), (5, 3)] {
        let mut view = View::new(&(0..configured).map(sentinel).collect::<Vec<_>>(), true);
        for replies in 1..=needed {
            view.apply(0, replies - 1, &answer(1, 5));
            assert_eq!(view.named().is_some(), replies == needed, "{replies} of {configured}");
        }
    }
}
