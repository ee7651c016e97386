//! Tests of reads while the server refuses writes.

use super::harness::{Harness, READ, SET};
use crate::dispatcher::Flags;

const REFUSED: &str = "-NOREPLICAS Not enough good replicas to write.\r\n";

/// A client whose write of `k` was refused.
fn refused() -> Harness {
    let mut harness = Harness::standalone();
    harness.submit(&[("set k v", SET)]);
    harness.reply(REFUSED);
    harness.sent();
    harness
}

#[test]
fn a_read_that_was_in_flight_behind_a_refused_write_of_its_key_is_repeated() {
    for arrives_together in [true, false] {
        let mut harness = Harness::standalone();
        harness.submit(&[("get k", READ), ("set k v", SET), ("get k", READ), ("get other", READ)]);
        let replies = [":0\r\n", REFUSED, ":0\r\n", ":7\r\n"];
        replies
            .chunks(if arrives_together { 4 } else { 1 })
            .for_each(|it| harness.reply(&it.concat()));
        assert_eq!(harness.settled(), "get k = 0; get other = 7");
        harness.sent();
        harness.tick(0);
        assert_eq!(harness.sent(), "set k v");
        harness.reply("+OK\r\n");
        assert_eq!(harness.sent(), "get k");
        harness.reply(":1\r\n");
        assert_eq!(harness.settled(), "set k v = OK; get k = 1");
    }
}

#[test]
fn only_independent_reads_go_ahead_of_held_writes() {
    let mut harness = refused();
    harness.submit(&[
        ("get later", READ),
        ("multi; set a 1; set later 2; exec", SET | Flags::TRANSACTION),
        ("mget other k", READ),
        ("get later", READ),
        ("keys *", READ),
        ("get set", READ),
        ("ping", READ),
    ]);
    assert_eq!(harness.sent(), "get later; get set; ping");
}

#[test]
fn after_two_seconds_the_write_gets_the_refusal_and_the_read_goes_ahead() {
    for read in ["get second", "dbsize"] {
        let mut harness = refused();
        harness.submit(&[("set second v", SET), (read, READ), ("set second later", SET)]);
        harness.tick(0);
        harness.reply(REFUSED);
        assert_eq!((harness.sent(), harness.settled()), ("set k v".into(), String::new()));
        harness.tick(2_000);
        let first = if read == "dbsize" { "set k v = NOREPLICAS; " } else { "" };
        assert_eq!(harness.settled(), format!("{first}set second v = NOREPLICAS"));
        assert!(harness.sent().contains(read));
    }
}

#[test]
fn a_select_waits_only_behind_a_held_request() {
    let select = ("select 1", READ | Flags::SELECT);
    let mut harness = refused();
    harness.submit(&[select, ("get other", READ)]);
    assert_eq!(harness.sent(), "");
    let mut harness = Harness::waiting_for_replicas();
    harness.connect(1, "other", "role:master");
    harness.submit(&[select, ("set k v", SET), ("get other", READ)]);
    assert_eq!(harness.sent(), "select 1; get other");
}

#[test]
fn a_read_that_may_not_be_retried_does_not_overtake_its_write_either() {
    let mut harness = refused();
    harness.submit(&[("lrange k", Flags::empty())]);
    assert_eq!(harness.sent(), "");
    let mut harness = Harness::standalone();
    harness.submit(&[("set k v", SET), ("get k", Flags::empty()), ("del k", Flags::WRITE)]);
    harness.reply(&format!("{REFUSED}:0\r\n{REFUSED}"));
    assert_eq!(harness.settled(), "");
}

#[test]
fn a_write_that_an_earlier_connection_may_have_executed_does_not_get_the_refusal() {
    let mut harness = Harness::standalone();
    harness.submit(&[("set k v", SET), ("get k", READ)]);
    harness.connect(0, "process", "role:master");
    harness.reply(&format!("{REFUSED}:0\r\n"));
    harness.tick(2_000);
    assert_eq!(harness.settled(), "");
}

#[test]
fn the_two_seconds_begin_again_after_a_write_has_succeeded() {
    for has_succeeded in [true, false] {
        let mut harness = refused();
        harness.tick(2_000_000);
        harness.submit(&[("set a v", if has_succeeded { SET } else { SET | Flags::SCRIPT })]);
        harness.reply("+OK\r\n");
        let dispatcher = harness.client.dispatcher();
        assert_eq!(dispatcher.active.as_ref().unwrap().refusing_since.is_none(), has_succeeded);
    }
}
