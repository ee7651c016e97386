//! Tests of the order of requests while the server refuses writes.

use super::harness::{Harness, READ, SET, master};
use crate::dispatcher::Flags;

const REFUSED: &str = "-NOREPLICAS Not enough good replicas to write.\r\n";
const PING: Flags = Flags::IDEMPOTENT.union(Flags::KEYLESS);
const MGET: Flags = Flags::IDEMPOTENT.union(Flags::NAMES_KEYS);
/// A read of any key, or the `PING` by which JavaScript waits for earlier requests.
const KEYS: Flags = Flags::IDEMPOTENT;
const EVAL: Flags = Flags::WRITE.union(Flags::SCRIPT);

/// A client whose write of `k` was refused.
fn refused() -> Harness {
    let mut harness = Harness::standalone();
    harness.submit(&[("set k v", SET)]);
    harness.reply(REFUSED);
    harness.sent();
    harness
}

/// Lets time pass, and refuses the write that is then sent.
fn refuse_trial_after(harness: &mut Harness, millis: u64) {
    harness.advance(millis);
    harness.tick(0);
    harness.reply(REFUSED);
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
        harness.tick(100);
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
        ("mget other k", MGET),
        ("get later", READ),
        ("keys *", KEYS),
        ("multi; get other; get k; exec", READ | Flags::TRANSACTION),
        ("multi; get other; exec", READ | Flags::TRANSACTION),
        ("get set", READ),
        ("lrange v 1 2", READ),
        ("ping", PING),
        ("xread other", READ | Flags::BLOCKING),
    ]);
    assert_eq!(harness.sent(), "get later; multi; get other; exec; get set; lrange v 1 2; ping");
}

/// This would take many minutes if each submission examined all waiting writes again.
#[test]
fn a_read_goes_ahead_of_a_long_queue_of_held_writes() {
    let mut harness = refused();
    for _ in 0..20_000 {
        harness.submit(&[("set k v", SET)]);
    }
    harness.submit(&[("get other", READ)]);
    assert_eq!(harness.sent(), "get other");
}

#[test]
fn a_read_passes_only_what_is_known_to_leave_its_key_and_the_connection_alone() {
    for (earlier, passes) in [
        (("eval script 1 a", EVAL), true),
        (("publish other message", Flags::WRITE | Flags::NO_DATA | Flags::KEYLESS), true),
        (("keys *", KEYS), true),
        (("eval script 1 a other", EVAL), false),
        (("eval script 0 a", EVAL), false),
        (("unknown script 1 a", EVAL), false),
        (("flushall", Flags::WRITE), false),
        (("watch version", Flags::WATCH), false),
    ] {
        let mut harness = refused();
        harness.submit(&[earlier]);
        harness.submit(&[("get other", READ)]);
        assert_eq!(harness.sent(), if passes { "get other" } else { "" }, "{earlier:?}");
    }
}

#[test]
fn a_refused_request_waits_for_the_replies_in_flight() {
    let loading = "-LOADING Redis is loading the dataset in memory\r\n";
    for (first, refusal) in [(("set k old", SET), REFUSED), (("get k", READ), loading)] {
        let mut harness = Harness::standalone();
        harness.submit(&[first, ("set k new", SET)]);
        harness.sent();
        harness.reply(refusal);
        harness.tick(1_000);
        assert_eq!(harness.sent(), "");
        harness.reply(refusal);
        harness.tick(1_000);
        assert!(harness.sent().starts_with(first.0));
    }

    // A new read need not wait for them.
    let mut harness = Harness::standalone();
    harness.submit(&[("get a", READ), ("get b", READ)]);
    harness.reply(loading);
    harness.submit(&[("get c", READ)]);
    assert_eq!(harness.sent(), "get a; get b; get c");
}

#[test]
fn a_refused_read_that_has_passed_a_write_is_never_repeated_after_a_later_write() {
    let loading = "-LOADING Redis is loading the dataset in memory\r\n";
    for (last_reply, read) in [("+OK\r\n", "; get b = LOADING; set b v = OK"), (loading, "")] {
        let mut harness = refused();
        harness.tick(100);
        harness.submit(&[("set a v", SET), ("get b", READ), ("set b v", SET)]);
        harness.reply("+OK\r\n");
        assert_eq!(harness.sent(), "set k v; get b; set a v; set b v");

        for reply in [loading, "+OK\r\n", last_reply] {
            harness.reply(reply);
            harness.tick(200);
        }
        assert_eq!(harness.settled(), format!("set k v = OK; set a v = OK{read}"));
        assert_eq!(harness.sent(), if read.is_empty() { "get b; set b v" } else { "" });
    }
}

#[test]
fn a_request_that_takes_effect_rejects_the_refused_ones_before_it() {
    let select = ("select 1", KEYS | Flags::SELECT);
    let (watch, auth) = (("watch k", Flags::WATCH), ("auth other", KEYS | Flags::CHANGES_USER));
    for later in [("set other v", SET), ("eval script 0", EVAL), watch, select, auth] {
        let mut harness = Harness::standalone();
        harness.submit(&[("set k v", SET), ("get k", READ), later]);
        harness.sent();
        for reply in [REFUSED, ":0\r\n", ":1\r\n"] {
            harness.reply(reply);
        }
        if later == auth {
            harness.reply("-ERR unknown subcommand\r\n");
        }
        harness.tick(1_000);
        assert_eq!(harness.settled(), format!("set k v = NOREPLICAS; get k = 0; {} = 1", later.0));
        assert_eq!(harness.sent(), "");
    }

    // A write that has failed has no effect.
    let mut harness = Harness::standalone();
    harness.submit(&[("set k v", SET), ("set other", SET)]);
    harness.reply(&format!("{REFUSED}-ERR wrong number of arguments\r\n"));
    assert_eq!(harness.settled(), "set other = ERR");
}

#[test]
fn a_blocking_command_keeps_a_refused_write_and_its_reads_waiting_for_two_seconds() {
    let mut harness = Harness::standalone();
    harness.advance(60_000);
    harness.submit(&[("set k v", SET), ("ping", KEYS), ("xread s", READ | Flags::BLOCKING)]);
    harness.reply(&format!("{REFUSED}+PONG\r\n"));
    harness.tick(1_000);
    assert_eq!(harness.settled(), "");
    harness.tick(2_000);
    assert_eq!(harness.settled(), "set k v = NOREPLICAS; ping = PONG");
}

#[test]
fn a_master_without_good_replicas_gets_one_write_at_a_time_until_it_accepts_one() {
    let mut harness = Harness::with(|_| {}, &format!("{}min_slaves_good_slaves:0\r\n", master(0)));
    harness.submit(&[("eval reads 0", EVAL), ("set a v", SET), ("set b v", SET), ("set c v", SET)]);
    for next in ["eval reads 0", "set a v", "set b v; set c v"] {
        assert_eq!(harness.sent(), next);
        harness.reply(":1\r\n");
    }
}

#[test]
fn an_optional_write_is_tried_at_once_and_never_waits_for_a_refusal_to_end() {
    let clean_up = ("zrem k m", SET | Flags::OPTIONAL);
    let mut harness = Harness::standalone();
    for (reply, result) in [(REFUSED, "NOREPLICAS"), (REFUSED, "NOREPLICAS"), (":1\r\n", "1")] {
        harness.submit(&[clean_up]);
        assert_eq!(harness.sent(), "zrem k m");
        harness.reply(reply);
        assert_eq!(harness.settled(), format!("zrem k m = {result}"));
    }

    let mut harness = refused();
    harness.submit(&[clean_up]);
    assert_eq!(
        (harness.sent(), harness.settled()),
        (String::new(), "zrem k m = NOREPLICAS".into())
    );
}

#[test]
fn a_refused_optional_write_holds_no_later_write_and_delays_no_retry() {
    let clean_up = ("zrem k m", SET | Flags::OPTIONAL);
    let mut harness = Harness::standalone();
    harness.submit(&[clean_up]);
    assert_eq!(harness.sent(), "zrem k m");
    harness.reply(REFUSED);
    harness.submit(&[("set a v", SET), ("set b v", SET), clean_up]);
    assert_eq!(harness.sent(), "set a v; set b v; zrem k m");

    harness.reply(&REFUSED.repeat(3));
    harness.tick(200);
    assert_eq!(harness.sent(), "set a v");
}

#[test]
fn after_two_seconds_the_write_gets_the_refusal_and_the_read_goes_ahead() {
    for read in [("get second", READ), ("dbsize", KEYS)] {
        let mut harness = refused();
        harness.submit(&[("set second v", SET), read, ("set second later", SET)]);
        refuse_trial_after(&mut harness, 1_000);
        assert_eq!((harness.sent(), harness.settled()), ("set k v".into(), String::new()));
        refuse_trial_after(&mut harness, 1_000);
        let first = if read.0 == "dbsize" { "set k v = NOREPLICAS; " } else { "" };
        assert_eq!(harness.settled(), format!("{first}set second v = NOREPLICAS"));
        assert!(harness.sent().contains(read.0));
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
    assert_eq!(harness.sent(), "role; select 1; get other");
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
    refuse_trial_after(&mut harness, 2_000);
    assert_eq!(harness.settled(), "set k v = DEADLINE_SENT");
}

#[test]
fn the_two_seconds_begin_again_after_a_write_has_succeeded() {
    let mut harness = refused();
    harness.advance(5_000);
    harness.tick(0);
    harness.reply("+OK\r\n");
    harness.submit(&[("set a v", SET), ("get a", READ)]);
    harness.reply(&format!("{REFUSED}:0\r\n"));
    assert_eq!(harness.settled(), "set k v = OK");
}

#[test]
fn a_refusal_is_forgotten_if_no_write_meets_it_for_long() {
    let mut harness = Harness::standalone();
    harness.connect(1, "other", &format!("{}min_slaves_good_slaves:0\r\n", master(0)));
    harness.tick(15_000);
    harness.submit(&[("set a v", SET), ("set b v", SET)]);
    assert_eq!(harness.sent(), "set a v; set b v");
}

#[test]
fn a_refused_transaction_under_a_watch_is_a_conflict_only_during_a_short_refusal() {
    for (millis, result) in [(100, "Nil"), (2_000, "NOREPLICAS")] {
        let mut harness = Harness::standalone();
        harness.submit(&[("set a v", SET), ("eval script 0", EVAL)]);
        harness.reply(&format!("{REFUSED}:0\r\n"));
        harness.settled();
        harness.advance(millis);
        harness.tick(0);
        harness.submit(&[
            ("watch k", Flags::WATCH),
            ("multi; set k v; exec", SET | Flags::TRANSACTION),
        ]);
        harness.reply(&format!("+OK\r\n+OK\r\n{REFUSED}-EXECABORT Transaction discarded\r\n"));
        assert_eq!(harness.settled(), format!("watch k = OK; multi; set k v; exec = {result}"));
    }
}

#[test]
fn a_transaction_of_reads_does_not_end_the_watch_of_a_waiting_transaction() {
    let mut harness = Harness::standalone();
    harness.submit(&[("watch w", Flags::WATCH), ("set k v", SET)]);
    harness.reply(&format!("+OK\r\n{REFUSED}"));
    harness.sent();
    harness.submit(&[
        ("multi; set w v; exec", SET | Flags::TRANSACTION),
        ("multi; get other; exec", READ | Flags::TRANSACTION),
    ]);
    assert_eq!(harness.sent(), "");
}

#[test]
fn a_refused_request_waits_for_the_next_trial_even_if_it_was_declared_as_a_read() {
    let mut harness = Harness::standalone();
    harness.submit(&[("eval writes 1 k", Flags::SCRIPT | Flags::IDEMPOTENT)]);
    for _ in 0..3 {
        assert_eq!(harness.sent(), "eval writes 1 k");
        harness.reply(REFUSED);
        assert_eq!(harness.sent(), "");
        harness.tick(100);
    }
}

#[test]
fn a_decided_transaction_is_sent_while_a_later_one_is_still_undecided() {
    let undecided = SET | Flags::TRANSACTION | Flags::UNDECIDED;
    let mut harness = Harness::standalone();
    harness.submit(&[("set other v", SET)]);
    harness.submit(&[("multi; set a 1; exec", undecided), ("multi; set b 1; exec", undecided)]);
    assert_eq!(harness.sent(), "set other v");

    // The write in flight does not delay the transaction.
    harness.client.decide(1, true);
    assert_eq!(harness.sent(), "multi; set a 1; exec");
}
