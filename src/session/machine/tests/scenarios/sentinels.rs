//! Which Sentinels the client knows, and which of them it trusts.

use super::{Harness, node, refused, reporting};
use crate::client::Input;
use crate::connection::Role;
use crate::error::Error;
use crate::outbox::Notice;
use crate::sentinel::{Answer, Listed, PeerReport, SentinelEvent};
use crate::session::actions::Action;
use crate::tests::support::{UP, known_as, reports, sentinel, tick};

#[test]
fn a_sentinel_with_two_addresses_has_one_vote() {
    let mut harness = Harness::serving();
    for id in [0, 1] {
        harness.input(reports(id, known_as("a")));
        harness.answer(id, Answer { epoch: None, ..reporting(2, 0) });
    }
    assert!(harness.dialled(2).is_none(), "one of two is no majority");
    harness.answer(2, Answer { epoch: None, ..reporting(2, 0) });
    assert!(harness.dialled(2).is_some());
}

#[test]
fn a_leader_that_is_lost_under_one_of_two_addresses_still_leads() {
    let mut harness = Harness::serving();
    for id in [1, 2] {
        harness.input(reports(id, known_as("leader")));
    }
    harness.event(1, SentinelEvent::Promoting(node(2)));
    harness.finds(2, Role::Master);
    harness.done.clear();
    harness.input(reports(1, refused()));
    harness.answer(0, reporting(1, 5));
    assert!(harness.dialled(1).is_none());
    harness.input(reports(2, refused()));
    harness.answer(0, reporting(1, 5));
    assert!(harness.dialled(1).is_some(), "nobody is left to confirm the promotion");
}

#[test]
fn a_master_that_all_sentinels_report_is_followed_with_any_epoch() {
    for epoch in [0, 5] {
        let mut harness = Harness::serving();
        for id in [0, 1] {
            harness.answer(id, reporting(2, epoch));
        }
        assert!(harness.dialled(2).is_none(), "one Sentinel is not up to date yet");
        harness.answer(2, reporting(2, epoch));
        harness.finds(2, Role::Master); // All of them name it.
        assert!(harness.uses(2) && !harness.holds());
    }
}

#[test]
fn the_error_names_an_unreachable_node_instead_of_the_sentinels() {
    let mut harness = Harness::started();
    harness.all_answer(&reporting(1, 5));
    harness.wait(9_000);
    assert!(
        !harness.did(|it| matches!(it, Action::Notify(Notice::Error(_)))),
        "it may be far away"
    );
    let late = Error::timed_out("connecting").reaching(node(1));
    harness.input(Input::DialFailed(harness.dialled(1).unwrap(), late));
    let blames = |notice: &Notice| matches!(notice, Notice::Error(error) if error.to_string().contains("10.0.0.1:1"));
    assert!(harness.did(|action| matches!(action, Action::Notify(notice) if blames(notice))));
}

#[test]
fn an_unreachable_sentinel_causes_one_warning_with_the_remaining_count() {
    let mut harness = Harness::serving();
    let notified = |harness: &mut Harness, inputs: [Input; 2]| {
        for input in inputs {
            harness.input(input);
            harness.wait(3_000);
        }
        let warnings = harness.done.drain(..).filter_map(|action| match action {
            Action::Notify(Notice::Warning(code, what)) => Some(format!("{code} {what}")),
            _ => None,
        });
        warnings.collect::<Vec<_>>().join("\n")
    };
    let down = |id| [reports(id, refused()), reports(id, refused())];

    let first = notified(&mut harness, down(2));
    assert!(
        first.starts_with("REDIS_SENTINEL_AWAY ") && first.ends_with("2 of 3 Sentinels answer")
    );
    assert_eq!(notified(&mut harness, down(2)), "");

    let second = notified(&mut harness, down(1));
    assert!(
        second.starts_with("REDIS_SENTINELS_TOO_FEW ") && second.contains("1 of 3"),
        "{second}"
    );

    let up = [reports(1, UP), reports(2, UP)];
    assert!(notified(&mut harness, up).ends_with("answers again; 3 of 3 Sentinels answer"));
}

#[test]
fn the_error_for_an_unknown_master_name_lists_the_known_names() {
    let mut harness = Harness::started();
    for id in 0..3 {
        let others = vec!["the-right-one".to_owned()];
        harness.input(reports(id, UP));
        harness.answer(id, Answer { others, ..Answer::default() });
    }
    harness.wait(60_000);
    let reporting = |notice: &Notice| matches!(notice, Notice::Error(error) if error.to_string().ends_with("they know 'the-right-one'"));
    assert!(harness.did(|action| matches!(action, Action::Notify(notice) if reporting(notice))));
}

#[test]
fn a_discovered_sentinel_is_added_once_and_removed_when_it_is_gone() {
    let listed = |number: usize, run_id: &str| {
        let other =
            Listed { address: sentinel(number), run_id: Some(run_id.into()), is_down: false };
        reports(0, PeerReport::Directory(vec![other]))
    };
    let number = |harness: &Harness, at: usize| {
        harness.view.addresses().find(|(_, address)| **address == sentinel(at)).map(|(id, _)| id)
    };

    let mut harness = Harness::serving();
    harness.input(reports(0, known_as("a")));
    harness.input(listed(3, "a"));
    assert!(number(&harness, 3).is_none(), "its name was configured");

    harness.input(listed(4, "b"));
    let other = number(&harness, 4).expect("it is new");
    harness.input(reports(other, UP));
    harness.input(reports(other, known_as("b")));
    assert_eq!(harness.machine.health().sentinels.len(), 4);
    harness.input(reports(1, known_as("b")));
    assert_eq!(harness.machine.health().sentinels.len(), 3, "its name was configured");

    harness.input(listed(5, "c"));
    let gone = number(&harness, 5).expect("it is new");
    for id in [2, gone] {
        harness.input(reports(id, refused()));
    }
    harness.now += 60_000;
    for id in [2, gone] {
        harness.input(reports(id, refused()));
    }
    assert!(number(&harness, 5).is_none());
    assert!(number(&harness, 2).is_some(), "the configured ones stay");
}

#[test]
fn of_two_reported_nodes_the_one_with_the_higher_epoch_is_used() {
    let mut harness = Harness::started();
    harness.answer(0, reporting(1, 5));
    harness.answer(1, reporting(2, 6));
    let (stale, current) = (harness.dialled(1).unwrap(), harness.dialled(2).unwrap());
    harness.input(Input::DialReady(stale, Role::Master));
    assert!(!harness.attached(stale), "a stale master also reports the master role");
    harness.input(Input::DialReady(current, Role::Master));
    assert!(harness.attached(current));
}

#[test]
fn a_stale_master_is_left_when_another_sentinel_reports_a_higher_epoch() {
    let mut harness = Harness::started();
    harness.answer(0, reporting(1, 4));
    harness.finds(1, Role::Master);
    harness.answer(1, reporting(2, 5));
    harness.finds(2, Role::Master);
    assert!(harness.uses(2));
}

#[test]
fn a_stale_sentinel_is_ignored() {
    let mut harness = Harness::serving();
    harness.answer(2, reporting(3, 4));
    assert!(harness.dialled(3).is_none(), "an older epoch is ignored");
    harness.answer(2, reporting(3, 6));
    harness.finds(3, Role::Replica); // A newer one is, and still verified.
    assert!(harness.uses(1));
}

#[test]
fn recreated_sentinels_are_trusted_despite_a_lower_epoch() {
    let mut harness = Harness::serving();
    harness.input(Input::ConnectionClosed(1, "reset".into()));
    harness.answer(0, reporting(1, 0));
    assert!(harness.dialled(1).is_none(), "one alone may be stale");
    for id in [1, 2] {
        harness.answer(id, reporting(1, 0));
    }
    assert!(harness.dialled(1).is_some());
}

#[test]
fn unreachable_sentinels_and_an_unknown_name_are_different_errors() {
    let code = |harness: &Harness| {
        harness.done.iter().rev().find_map(|action| match action {
            Action::Notify(Notice::Error(error)) => Some(error.code()),
            _ => None,
        })
    };
    let mut harness = Harness::started();
    for id in 0..3 {
        harness.input(reports(id, Error::timed_out("connecting")));
    }
    assert_eq!(code(&harness), Some("ERR_REDIS_SENTINELS_UNREACHABLE"), "no Sentinel answers");
    let mut harness = Harness::started();
    for id in 0..3 {
        harness.input(reports(id, UP));
        harness.answer(id, Answer::default());
    }
    assert_eq!(code(&harness), Some("ERR_REDIS_MASTER_UNKNOWN"), "no Sentinel knows the name");
}

#[test]
fn an_error_of_an_earlier_attempt_is_not_reported_again() {
    let mut harness = Harness::serving();
    harness.input(Input::ConnectionClosed(1, "reset".into()));
    harness.answer(0, reporting(1, 5));
    let refusing = harness.dialled(1).unwrap();
    for id in [1, 2] {
        harness.answer(id, reporting(1, 5));
    }
    harness.input(Input::DialFailed(refusing, Error::auth("WRONGPASS")));
    harness.wait(5000);

    harness.done.clear();
    for id in 0..3 {
        harness.input(reports(id, refused()));
    }
    assert!(harness.did(|action| matches!(
        action,
        Action::Notify(Notice::Error(error)) if error.is_about_sentinels()
    )));
    assert!(!harness.did(|action| matches!(action, Action::FailWaiting { .. })));
}

#[test]
fn a_report_omits_the_steps_of_a_failover_that_never_began() {
    let mut harness = Harness::serving();
    harness.event(0, SentinelEvent::Down);
    harness.event(0, SentinelEvent::NotElected);
    harness.event(0, SentinelEvent::Up);
    harness.wait(86_400_000);
    let since = harness.now;
    harness.event(1, SentinelEvent::Promoting(node(2)));
    harness.finds(2, Role::Master);
    harness.event(1, SentinelEvent::Switched { from: node(1), to: node(2) });
    assert!(harness.reports(|report| report.moments.iter().all(|moment| moment.at >= since)));
}

#[test]
fn a_failover_does_not_count_from_an_earlier_alarm() {
    let late_switch = SentinelEvent::Switched { from: node(3), to: node(1) };
    for (end, pause) in
        [(None, 70_000), (Some(SentinelEvent::Up), 5_000), (Some(late_switch), 5_000)]
    {
        for first_sign in 0..4 {
            let mut harness = Harness::serving();
            let generation = harness.machine.generation;
            harness.event(0, SentinelEvent::Down);
            if let Some(event) = &end {
                harness.event(0, event.clone());
            }
            harness.wait(pause);

            let since = harness.now;
            match first_sign {
                0 => harness.input(Input::ConnectionClosed(generation, "reset".into())),
                1 => harness.input(Input::ConnectionRole(generation, Role::Replica)),
                2 => harness.event(1, SentinelEvent::Down),
                _ => harness.event(1, SentinelEvent::Selecting),
            }
            harness.event(1, SentinelEvent::Switched { from: node(1), to: node(2) });
            harness.finds(2, Role::Master);
            assert!(harness.reports(|it| it.moments[0].at >= since), "{end:?}, sign {first_sign}");
        }
    }
}

#[test]
fn a_failover_counts_from_an_old_alarm_only_if_the_master_has_been_silent_since() {
    for (silent, counts) in [(73_000, true), (30_000, false)] {
        let mut harness = Harness::serving();
        let generation = harness.machine.generation;
        harness.wait(5_000);
        harness.event(0, SentinelEvent::Down);
        let alarm = harness.now;
        harness.now += 70_000;
        harness.input(tick(silent));

        harness.input(Input::ConnectionClosed(generation, "reset".into()));
        harness.event(1, SentinelEvent::Switched { from: node(1), to: node(2) });
        harness.finds(2, Role::Master);
        assert!(harness.reports(|it| (it.moments[0].at == alarm) == counts), "{silent} ms");
    }
}
