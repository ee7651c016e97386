//! Tests of a replica that closes the connection at a write.

use super::harness::{Harness, INCR, READ, SET};
use crate::config::{DeadlineTable, QueueLimits};
use crate::dispatcher::{Flags, Settings};

const READONLY: &str = "-READONLY You can't write against a read only replica.\r\n";
const REPLICA: &str = "role:slave";

/// A client without Sentinels, which has sent this write.
fn writing(write: (&str, Flags)) -> Harness {
    let limits = QueueLimits { deadlines: DeadlineTable::HELPERS, ..QueueLimits::NONE };
    let mut harness = Harness::with(|it: &mut Settings| it.limits = limits, "role:master");
    harness.timeout = limits.deadlines.refused;
    harness.tick(0);
    harness.submit(&[write]);
    assert_eq!(harness.sent(), write.0);
    harness
}

/// The server closes the connection, and the next one shows this role.
fn reconnect(harness: &mut Harness, role: &str) {
    harness.close_by_server();
    harness.tick(0);
    harness.now = harness.client.now();
    harness.connect(0, "process", role);
    harness.tick(0);
}

fn wait(harness: &mut Harness, seconds: u64) {
    for _ in 0..seconds * 2 {
        harness.advance(500);
        harness.tick(0);
    }
}

#[test]
fn after_a_refusal_and_a_close_only_reads_are_sent_until_a_master_is_reached() {
    let mut harness = writing(("incr k", INCR));
    harness.reply(READONLY);
    reconnect(&mut harness, REPLICA);
    harness.submit(&[("incr n", INCR), ("get other", READ)]);
    assert_eq!(harness.sent(), "get other");
    harness.reply(":1\r\n");
    wait(&mut harness, 10);
    assert_eq!((harness.sent(), harness.settled()), (String::new(), "get other = 1".into()));

    reconnect(&mut harness, "role:master");
    assert_eq!(harness.sent(), "incr k; incr n");
}

#[test]
fn without_a_refusal_one_trial_follows_and_no_unsafe_write_is_repeated() {
    let mut harness = writing(("incr a", INCR));
    reconnect(&mut harness, REPLICA);
    harness.submit(&[("incr b", INCR), ("incr c", INCR)]);
    assert_eq!(harness.sent(), "incr b");
    reconnect(&mut harness, REPLICA);
    wait(&mut harness, 10);
    assert_eq!(harness.sent(), "");
    assert_eq!(harness.settled(), "incr a = MAYBE_EXECUTED; incr b = MAYBE_EXECUTED");
    wait(&mut harness, 5);
    assert_eq!(harness.settled(), "incr c = READONLY");
}

#[test]
fn a_writable_replica_gets_all_writes_after_the_first() {
    let mut harness = writing(("set a 1", SET));
    reconnect(&mut harness, REPLICA);
    harness.submit(&[("set b 1", SET), ("set c 1", SET)]);
    assert_eq!(harness.sent(), "set a 1");
    harness.reply("+OK\r\n");
    assert_eq!(harness.sent(), "set b 1; set c 1");
}

#[test]
fn a_transaction_that_is_refused_before_its_exec_is_sent_to_the_next_master() {
    let transaction = "multi; incr k; exec";
    let mut harness = writing((transaction, INCR | Flags::TRANSACTION));
    harness.reply(&format!("+OK\r\n{READONLY}"));
    reconnect(&mut harness, "role:master");
    assert_eq!((harness.sent(), harness.settled()), (transaction.into(), String::new()));
}

#[test]
fn with_a_hidden_role_the_reconnections_do_not_restart_the_time_of_a_write() {
    let mut harness = writing(("incr k", INCR));
    let failed_after = (0..30).find(|_| {
        harness.reply(READONLY);
        reconnect(&mut harness, "");
        assert_eq!(harness.sent(), "", "a pause limits the number of connections");
        wait(&mut harness, 1);
        harness.sent().is_empty() && !harness.settled().is_empty()
    });
    assert!(matches!(failed_after, Some(11..=15)), "{failed_after:?}");
}

#[test]
fn a_client_that_has_only_had_replicas_goes_on_after_two_lost_scripts() {
    let mut harness = Harness::with(|_| {}, REPLICA);
    for script in ["eval a 0", "eval b 0", "eval c 0"] {
        harness.submit(&[(script, INCR | Flags::SCRIPT)]);
        assert_eq!(harness.sent(), script);
        reconnect(&mut harness, REPLICA);
    }
}

#[test]
fn a_close_long_after_a_refusal_holds_no_script_back() {
    let mut harness = writing(("incr k", INCR));
    harness.reply(READONLY);
    harness.submit(&[("get k", READ)]);
    wait(&mut harness, 3);
    assert_eq!(harness.sent(), "incr k");
    harness.reply(READONLY);
    assert_eq!(harness.sent(), "get k");
    harness.reply(":1\r\n");
    assert_eq!(harness.settled(), "incr k = READONLY; get k = 1");

    wait(&mut harness, 2);
    reconnect(&mut harness, REPLICA);
    harness.submit(&[("eval a 0", INCR | Flags::SCRIPT)]);
    assert_eq!(harness.sent(), "eval a 0");
}
