//! Tests of `waitReplicas`.

use super::harness::{BLPOP, Harness, INCR, READ, SET, bulk, master, promoted, role};
use crate::config::ReplicaWait;
use crate::connection::Probe;
use crate::dispatcher::replica_wait::GroupCommit;
use crate::dispatcher::{Directive, Flags, Gate, Settings};
use crate::resp::Tape;
use std::cell::Cell;

const WAIT: &str = "spublish redis-native:offset; wait 1 700";
const CONFIRMED: &str = ":0\r\n:1\r\n";
const TIMED_OUT: &str = ":0\r\n:0\r\n";
const DENIED: &str = "-NOPERM this user has no permissions\r\n";

/// A client that has just changed to a master without replicas, with a write and a read waiting.
fn after_failover() -> Harness {
    let mut harness = Harness::waiting_for_replicas();
    harness.connect(1, "other", "role:master");
    harness.submit(&[("incr n", INCR), ("get other", READ)]);
    assert_eq!(harness.sent(), "role; get other");
    harness.reply(&format!("{}:5\r\n", role(0, 0)));
    assert_eq!(harness.settled(), "get other = 5");
    harness
}

#[test]
fn a_timeout_rejects_only_the_writes_of_its_wait_and_keeps_their_replies() {
    let mut harness = Harness::waiting_for_replicas();
    harness.submit(&[("lpop a", Flags::WRITE), ("get k", READ)]);
    harness.submit(&[("lpop b", Flags::WRITE)]);
    assert_eq!(harness.sent(), format!("lpop a; get k; {WAIT}"));
    harness.reply(&format!(":1\r\n:2\r\n{TIMED_OUT}"));
    assert_eq!(harness.settled(), "lpop a = NOT_REPLICATED with reply; get k = 2");
    assert_eq!(harness.sent(), format!("lpop b; {WAIT}"));
    harness.reply(":3\r\n");
    harness.tick(5_000);
    assert_eq!(harness.settled(), "");
    harness.reply(CONFIRMED);
    assert_eq!(harness.settled(), "lpop b = 3");
}

#[test]
fn a_wait_is_not_silence_until_its_timeout() {
    let mut harness = Harness::waiting_for_replicas();
    harness.now = 90_000;
    harness.submit(&[("incr n", INCR)]);
    harness.reply(":1\r\n");
    assert_eq!(harness.client.dispatcher().queue().in_flight_since(), Some(90_700));
}

#[test]
fn a_blocking_pop_waits_for_replicas_unless_it_has_timed_out() {
    let mut harness = Harness::waiting_for_replicas();
    harness.submit(&[("blpop l 1", BLPOP)]);
    harness.reply("*-1\r\n");
    assert_eq!((harness.sent(), harness.settled()), ("blpop l 1".into(), "blpop l 1 = Nil".into()));
    harness.submit(&[("blpop l 0", BLPOP)]);
    harness.reply(":1\r\n");
    assert_eq!((harness.sent(), harness.settled()), (format!("blpop l 0; {WAIT}"), String::new()));
    harness.reply(CONFIRMED);
    assert_eq!(harness.settled(), "blpop l 0 = 1");
}

#[test]
fn no_command_that_blocks_or_closes_gets_between_a_write_and_its_wait() {
    let admin = Flags::WRITE | Flags::ADMIN;
    for last in [("quit", admin), ("blpop l 0", BLPOP), ("subscribe c", Flags::SUBSCRIPTION)] {
        let mut harness = Harness::waiting_for_replicas();
        harness.submit(&[("client id", admin), ("incr n", INCR), ("get k", READ), last]);
        assert_eq!(harness.sent(), format!("client id; incr n; get k; {WAIT}"));
        harness.reply(&format!(":1\r\n:1\r\n:1\r\n{CONFIRMED}"));
        assert_eq!(harness.sent(), last.0);
    }
}

#[test]
fn after_a_failover_writes_wait_until_a_replica_is_listed_and_has_replied() {
    let mut harness = after_failover();
    for (replicas, wait) in [(0, ""), (1, TIMED_OUT), (1, CONFIRMED)] {
        harness.tick(0);
        harness.tick(0);
        assert_eq!(harness.sent(), "role");
        harness.reply(&role(0, replicas));
        assert_eq!(harness.sent(), if replicas == 0 { "" } else { WAIT });
        harness.reply(wait);
    }
    assert_eq!((harness.sent(), harness.settled()), (format!("incr n; {WAIT}"), String::new()));
}

#[test]
fn without_probes_only_wait_shows_the_replicas() {
    let mut harness = after_failover();
    for probe in [Probe::Role, Probe::Info] {
        harness.connection().deny(probe);
    }
    harness.tick(0);
    assert_eq!(harness.sent(), WAIT);
}

#[test]
fn the_wait_for_the_first_replicas_ends_after_ten_seconds_and_at_exit() {
    let mut harness = after_failover();
    harness.tick(10_000);
    assert_eq!(harness.sent(), format!("incr n; {WAIT}"));
    let mut harness = after_failover();
    harness.client.direct(Directive::Ending);
    assert_eq!(harness.sent(), format!("incr n; {WAIT}"));
}

#[test]
fn a_client_without_writes_neither_polls_nor_holds_quit() {
    let mut harness = Harness::waiting_for_replicas();
    harness.connect(1, "other", "role:master");
    harness.tick(0);
    harness.submit(&[("quit", Flags::WRITE | Flags::ADMIN)]);
    assert_eq!(harness.sent(), "quit");
}

#[test]
fn a_first_connection_holds_writes_only_on_a_promoted_master_with_too_few_replicas() {
    let with_replica = format!("{}slave0:ip=a,state=online\r\n", promoted(5));
    let replica = promoted(5).replace("role:master", "role:slave");
    for (info, is_held) in
        [(master(5), false), (promoted(5), true), (with_replica, false), (replica, false)]
    {
        let mut harness = Harness::with(|it| it.replica_wait = ReplicaWait::new(1, 700), &info);
        harness.submit(&[("set k v", SET)]);
        assert_eq!(!harness.sent().contains("set"), is_held, "{info}");
    }
}

#[test]
fn a_denied_marker_is_replaced_before_a_write_is_confirmed() {
    let mut harness = Harness::waiting_for_replicas();
    harness.submit(&[("sadd s m", SET)]);
    harness.sent();
    harness.reply(&format!(":0\r\n{DENIED}:1\r\n"));
    assert_eq!(harness.sent(), "psetex redis-native:offset 1; del redis-native:offset; wait 1 700");
    assert_eq!(harness.settled(), "");
    harness.reply(&format!("{DENIED}{DENIED}:1\r\n"));
    assert_eq!(harness.sent(), "wait 1 700");
    let (_, notices) = harness.client.outbox.drain(Tape::default());
    assert!(format!("{notices:?}").contains("REDIS_COMMAND_UNAVAILABLE"));
    harness.reply(":1\r\n");
    assert_eq!(harness.settled(), "sadd s m = 0");
}

#[test]
fn an_error_from_wait_rejects_the_writes_unless_the_next_master_decides() {
    for (follows_master, error, is_rejected) in [
        (true, "ERR unknown command", true),
        (true, "UNBLOCKED force unblock from blocking operation", false),
        (true, "ERR WAIT cannot be used with replica instances", false),
        (false, "ERR WAIT cannot be used with replica instances", true),
    ] {
        let mut harness = Harness::waiting_for_replicas();
        harness.client.dispatcher().settings.follows_master = follows_master;
        harness.submit(&[("incr n", INCR)]);
        harness.sent();
        harness.reply(&format!(":1\r\n:0\r\n-{error}\r\n"));

        let expected = if is_rejected { "incr n = NOT_REPLICATED with reply" } else { "" };
        assert_eq!(
            (harness.settled(), harness.sent()),
            (expected.into(), String::new()),
            "{error}"
        );
    }
}

#[test]
fn the_rejection_names_the_error_from_wait() {
    let mut harness = Harness::waiting_for_replicas();
    harness.submit(&[("incr n", INCR)]);
    harness.reply(&format!(":1\r\n:0\r\n{DENIED}"));
    let (tape, _) = harness.client.outbox.drain(Tape::default());
    assert!(tape.narrow.chunks().next().unwrap().starts_with(b"WAIT failed: NOPERM"));
}

#[test]
fn every_failure_of_an_unconfirmed_pop_keeps_its_reply() {
    let popped = || {
        let mut harness = Harness::waiting_for_replicas();
        harness.submit(&[("lpop l", Flags::WRITE)]);
        harness.reply(":1\r\n");
        harness
    };
    let mut harness = popped();
    harness.connect(1, "other", "role:master");
    assert_eq!(harness.settled(), "lpop l = MAYBE_EXECUTED with reply");
    let harness = popped();
    harness.tick(2_000_000);
    assert_eq!(harness.settled(), "lpop l = DEADLINE_SENT with reply");
    let harness = popped();
    harness.client.close();
    assert_eq!(harness.settled(), "lpop l = CLOSED_IN_FLIGHT with reply");
}

#[test]
fn only_plain_reads_go_ahead_of_a_write_that_waits_for_the_first_replicas() {
    for (command, later) in [
        (("watch k", Flags::WATCH), ""),
        (("unwatch", READ | Flags::UNWATCH), ""),
        (("xread s", READ | Flags::BLOCKING), ""),
        (("subscribe c", Flags::SUBSCRIPTION), ""),
        (("multi; get n; exec", READ | Flags::TRANSACTION), "get k"),
        (("multi; get a; exec", READ | Flags::TRANSACTION), "multi; get a; exec; get k"),
    ] {
        let mut harness = after_failover();
        harness.submit(&[command, ("get k", READ)]);
        assert_eq!(harness.sent(), later, "{}", command.0);
    }
}

#[test]
fn an_executed_write_that_waits_for_the_first_replicas_does_not_delay_reads() {
    let mut harness = Harness::waiting_for_replicas();
    harness.submit(&[("incr n", INCR)]);
    harness.reply(":1\r\n");
    harness.connect(0, "process", "role:master");
    harness.submit(&[("get other", READ)]);
    harness.reply(":5\r\n");
    assert_eq!(harness.settled(), "get other = 5");
}

#[test]
fn a_blocking_pop_that_the_next_master_has_is_delivered() {
    for (next_offset, result) in [(130, ""), (110, "blpop l 0 = MAYBE_EXECUTED with reply")] {
        let configure = |settings: &mut Settings| {
            settings.follows_master = true;
            settings.replica_wait = ReplicaWait::new(1, 700);
        };
        let mut harness = Harness::with(configure, &master(100));
        harness.submit(&[("blpop l 0", BLPOP)]);
        assert_eq!(harness.sent(), "blpop l 0; info replication");
        harness.reply(&format!(":1\r\n{}", bulk(&master(120))));
        let next = format!("{}slave0:ip=a,state=online\r\n", promoted(next_offset));
        harness.connect(1, "other", &next);
        assert_eq!(harness.settled(), result);
        if result.is_empty() {
            harness.reply(CONFIRMED);
            assert_eq!(harness.settled(), "blpop l 0 = 1");
        }
    }
}

#[test]
fn a_blocking_pop_gets_only_one_probe_while_the_socket_is_full() {
    let configure = |settings: &mut Settings| {
        settings.follows_master = true;
        settings.replica_wait = ReplicaWait::new(1, 700);
    };
    let mut harness = Harness::with(configure, &master(100));
    harness.submit(&[(&format!("blpop {} 0", "k".repeat(4 << 20)), BLPOP)]);

    harness.client.dispatcher().flush();
    assert_eq!(harness.client.load().waiting, 1);
}

#[test]
fn the_end_of_a_group_is_found_without_examining_the_requests_behind_a_held_one() {
    let mut harness = Harness::waiting_for_replicas();
    harness.client.direct(Directive::Gate(Gate::Reads));
    harness.submit(&[("get k", READ); 10]);
    harness.submit(&[("set k v", SET); 100]);

    let examined = Cell::new(0);
    let dispatcher = harness.client.dispatcher();
    GroupCommit::default().end_of_group(dispatcher.queue(), |_| {
        examined.set(examined.get() + 1);
        false
    });
    assert_eq!(examined.get(), 1);
    assert!(!dispatcher.queue().has_sent_for_replicas(), "the reads in flight are skipped too");
}
