//! A node that is silent may hang, or may be busy.

use super::Play;
use crate::client::Input;
use crate::connection::Role;
use crate::dice::tick;
use crate::error::Error;
use crate::outbox::Notice;
use crate::pipeline::Refusal;
use crate::session::actions::{Action, Purpose};

fn warnings(play: &Play) -> Vec<&str> {
    let warnings = play.done.iter().filter_map(|action| match action {
        Action::Notify(Notice::Warning("REDIS_NODE_SILENT", what)) => what.split(':').nth(1),
        _ => None,
    });
    warnings.collect()
}

#[test]
fn a_silent_node_causes_one_warning_and_another_when_it_replies() {
    let mut play = Play::serving();
    for silent in [1000, 1500, 5000, 7000, 0] {
        play.hear(tick(silent));
    }
    let said = ["1 has answered nothing for 1500 ms", "1 answers again, after 7 s"];
    assert_eq!(warnings(&play), said);
}

#[test]
fn a_silent_node_causes_a_warning_after_five_seconds_whatever_suspect_after_is() {
    let mut play = Play::serving();
    play.machine.policy.suspect = 20_000;
    play.hear(tick(4900));
    assert!(warnings(&play).is_empty());
    play.hear(tick(5000));
    assert_eq!(warnings(&play), ["1 has answered nothing for 5 s"]);
}

#[test]
fn silence_holds_writes_then_asks_and_ends_with_the_first_answer() {
    let mut play = Play::serving();
    play.hear(tick(300));
    assert!(play.holds());
    play.hear(tick(1001));
    assert!(play.did(|action| matches!(action, Action::AskSentinels)));
    let witness = play.dialled(1).expect("the server is asked on a second connection");
    play.hear(tick(0));
    assert!(!play.holds());
    assert!(play.did(|action| matches!(action, Action::CancelDial(gone) if *gone == witness)));
}

#[test]
fn a_server_that_is_at_work_for_a_connection_is_not_suspected_however_long_it_takes() {
    let mut play = Play::serving();
    play.hear(tick(1001));
    play.hear(Input::LinkBusy(1));
    assert!(!play.holds());
    for silent in [1500, 60_000, 600_000] {
        play.hear(tick(silent));
    }
    assert_eq!((play.holds(), play.machine.health().state), (false, "ready"));
    assert!(warnings(&play).is_empty());
    let witness = play.dialled(1).unwrap();
    play.hear(Input::DialFailed(witness, Error::timed_out("the answer")));
    for silent in [600_010, 600_020] {
        play.hear(tick(silent));
    }
    assert!(play.holds() && warnings(&play).len() == 1, "nobody vouches for it any more");
}

#[test]
fn a_connection_that_is_proven_to_be_of_no_use_is_replaced() {
    let mut play = Play::serving();
    play.hear(tick(1001));
    let witness = play.finds(1, Role::Master);
    assert!(play.attached(witness));
}

#[test]
fn a_server_that_cannot_tell_is_asked_less_and_less_often() {
    let mut play = Play::serving();
    let mut asked = 0;
    for silent in (1_000..61_000).step_by(10) {
        play.now += 9;
        play.hear(tick(silent));
        if let Some(witness) = play.dialled(1) {
            asked += 1;
            play.hear(Input::DialFailed(witness, Error::protocol("the server cannot tell")));
        }
        play.done.clear();
    }
    assert!((5..15).contains(&asked), "{asked} times in a minute");
}

#[test]
fn one_redis_that_was_demoted_and_then_silent_is_left_for_the_next_master_at_its_address() {
    let mut play = Play::serving_one();
    play.hear(Input::Refused(1, Refusal::ReadOnly));
    play.hear(tick(1001));
    play.hear(Input::DialFailed(play.dialled(1).unwrap(), Error::timed_out("dial")));
    for silent in (1_100..3_000).step_by(100) {
        play.now += 99;
        play.hear(tick(silent));
    }
    let purposes = play.machine.dials.iter().map(|dial| dial.purpose).collect::<Vec<_>>();
    assert!(
        purposes.contains(&Purpose::Serve),
        "asking about the old one is not all: {purposes:?}"
    );
    let next = play.machine.dials.iter().find(|dial| dial.purpose == Purpose::Serve);
    let next = next.map(|dial| dial.generation).unwrap();
    play.hear(Input::DialReady(next, Role::Master));
    assert!(play.attached(next));
}
