//! Tests of a new master with `min-replicas-to-write`. `replica_wait.rs` has those with `waitReplicas`.

use super::harness::{Harness, READ, SET, bulk, promoted};
use crate::dispatcher::Flags;

const REFUSED: &str = "-NOREPLICAS Not enough good replicas to write.\r\n";
const EVAL: Flags = Flags::WRITE.union(Flags::SCRIPT);
const PUBLISH: Flags = Flags::WRITE.union(Flags::NO_DATA).union(Flags::KEYLESS);

fn new_master(good_replicas: u32) -> String {
    format!("role:master\r\nmaster_replid:second\r\nmin_slaves_good_slaves:{good_replicas}\r\n")
}

/// A client that has just changed to a master without replicas.
fn on_new_master() -> Harness {
    let mut harness = Harness::standalone();
    harness.connect(1, "other", &new_master(0));
    harness
}

/// The same client, after the master has refused a write. That write and `PUBLISH` wait.
fn after_failover() -> Harness {
    let mut harness = on_new_master();
    harness.submit(&[("get other", READ), ("set k v", SET), ("publish c m", PUBLISH)]);
    assert_eq!(harness.sent(), "info replication; get other; set k v");
    harness.reply(&format!("{}:5\r\n{REFUSED}", bulk(&new_master(0))));
    assert_eq!(harness.settled(), "get other = 5");
    harness
}

/// Lets time pass, and replies to what is then sent.
fn reply_after(harness: &mut Harness, millis: u64, command: &str, reply: &str) {
    harness.advance(millis);
    harness.tick(0);
    assert_eq!(harness.sent(), command);
    harness.reply(reply);
}

#[test]
fn writes_are_sent_one_at_a_time_until_one_is_refused() {
    let mut harness = on_new_master();
    harness.submit(&[("eval reads 0", EVAL), ("eval writes 0", EVAL), ("eval later 0", EVAL)]);
    assert_eq!(harness.sent(), "info replication; eval reads 0");

    harness.reply(&format!("{}:5\r\n", bulk(&new_master(0))));
    assert_eq!(harness.settled(), "eval reads 0 = 5");
    assert_eq!(harness.sent(), "eval writes 0");

    harness.reply(REFUSED);
    assert_eq!((harness.settled(), harness.sent()), (String::new(), String::new()));
}

#[test]
fn a_transaction_waits_unsent_unless_its_caller_wants_no_retry() {
    for (flags, sent) in [(Flags::empty(), ""), (Flags::NO_RETRY, "; multi; eval s 0; exec")] {
        let mut harness = on_new_master();
        harness.submit(&[("multi; eval s 0; exec", EVAL | Flags::TRANSACTION | flags)]);
        assert_eq!(harness.sent(), format!("info replication{sent}"));
    }
}

#[test]
fn a_refused_write_waits_until_the_master_has_a_good_replica() {
    let mut harness = after_failover();
    reply_after(&mut harness, 5_000, "info replication", &bulk(&new_master(0)));
    reply_after(&mut harness, 1_000, "info replication", &bulk(&new_master(1)));
    reply_after(&mut harness, 0, "set k v", "+OK\r\n");
    assert_eq!((harness.settled(), harness.sent()), ("set k v = OK".into(), "publish c m".into()));
}

#[test]
fn writes_wait_for_ten_seconds_in_all_if_one_replica_is_not_enough() {
    let mut harness = after_failover();
    reply_after(&mut harness, 1_000, "info replication", &bulk(&new_master(1)));
    reply_after(&mut harness, 0, "set k v", REFUSED);
    reply_after(&mut harness, 8_000, "set k v", REFUSED);
    assert_eq!(harness.settled(), "");
    reply_after(&mut harness, 1_000, "set k v", REFUSED);
    assert_eq!(harness.settled(), "set k v = NOREPLICAS");
}

#[test]
fn a_reconnection_neither_ends_the_ten_seconds_nor_begins_them_again() {
    let mut harness = after_failover();
    harness.advance(9_000);
    harness.connect(1, "other", &new_master(0));
    reply_after(&mut harness, 0, "info replication", &bulk(&new_master(0)));
    reply_after(&mut harness, 1_000, "set k v", REFUSED);
    assert_eq!(harness.settled(), "set k v = NOREPLICAS");
}

#[test]
fn without_info_only_noreplicas_is_expected_from_a_new_master() {
    for (refusal, result) in [(REFUSED, ""), ("-READONLY replica\r\n", "set k v = READONLY")] {
        let mut harness = Harness::standalone();
        harness.connect(1, "other", "role:master");
        harness.submit(&[("set k v", SET)]);
        reply_after(&mut harness, 0, "set k v", refusal);
        harness.submit(&[("publish c m", PUBLISH)]);
        reply_after(&mut harness, 2_000, "set k v", refusal);
        assert_eq!(harness.settled(), result);
    }
}

#[test]
fn a_new_client_waits_for_the_replicas_of_a_promoted_master_only_while_one_is_syncing() {
    for (replica, sent) in
        [("", "set k v"), ("slave0:ip=a,state=wait_bgsave\r\n", "info replication; set k v")]
    {
        let info = format!("{}{replica}min_slaves_good_slaves:0\r\n", promoted(5));
        let mut harness = Harness::with(|_| {}, &info);
        harness.submit(&[("set k v", SET)]);
        assert_eq!(harness.sent(), sent);
    }
}

#[test]
fn an_auxiliary_connection_that_opens_in_the_failover_waits_too() {
    let main = after_failover();
    let mut auxiliary = Harness::unconnected(|_| {});
    auxiliary.client.make_auxiliary_of(&main.client);
    auxiliary.connect(1, "other", &format!("{}min_slaves_good_slaves:0\r\n", promoted(5)));
    auxiliary.submit(&[("set k v", SET)]);
    assert_eq!(auxiliary.sent(), "info replication; set k v");
}
