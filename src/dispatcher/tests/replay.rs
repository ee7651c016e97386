//! Tests of the writes that a provisional master has acknowledged.

use super::harness::{Harness, INCR, READ, SET, bulk, master, promoted};
use crate::dispatcher::{Directive, FailoverStatus, Flags, Gate};
use crate::time::Millis;

/// A client that uses a promoted replica before its announcement.
fn on_provisional_master() -> Harness {
    let mut harness = Harness::following();
    harness.connect(1, "other", &promoted(100));
    harness.client.direct(Directive::Failover(FailoverStatus::Provisional));
    harness.client.direct(Directive::Gate(Gate::Provisional));
    harness
}

#[test]
fn a_non_idempotent_write_is_replayed_only_on_a_master_that_is_known_to_lack_it() {
    for (next, is_replayed) in [(master(100), true), ("role:master".into(), false)] {
        let mut harness = on_provisional_master();
        harness.submit(&[("incr n", INCR)]);
        harness.reply(&format!(":1\r\n{}", bulk(&promoted(100))));
        assert_eq!(harness.settled(), "incr n = 1");

        harness.client.direct(Directive::Abandon);
        harness.connect(0, "process", &next);
        assert_eq!(harness.sent().contains("incr n"), is_replayed);
        assert_eq!(harness.lost(), u64::from(!is_replayed));
    }
}

#[test]
fn a_replay_is_kept_if_the_client_returns_to_the_promoted_node_before_it_is_sent() {
    for (flags, is_confirmed) in [(INCR, false), (INCR, true), (SET, false), (SET, true)] {
        let mut harness = on_provisional_master();
        harness.submit(&[("write n", flags)]);
        harness.reply(&format!(":1\r\n{}", bulk(&promoted(100))));

        harness.client.direct(Directive::Abandon);
        harness.client.direct(Directive::Gate(Gate::Reads));
        harness.connect(0, "process", &master(100));
        harness.client.direct(Directive::Failover(FailoverStatus::Promoting));
        assert!(!harness.sent().contains("write n"));

        harness.connect(1, "other", &promoted(100));
        harness.client.direct(Directive::Failover(FailoverStatus::Provisional));
        harness.client.direct(Directive::Gate(Gate::Provisional));
        assert!(!harness.sent().contains("write n"), "this node has the write");

        if !is_confirmed {
            harness.client.direct(Directive::Abandon);
            harness.connect(0, "process", &master(100));
        }
        harness.client.direct(Directive::Failover(FailoverStatus::None));
        harness.client.direct(Directive::Gate(Gate::Open));
        assert_eq!((harness.sent().contains("write n"), harness.lost()), (!is_confirmed, 0));
    }
}

#[test]
fn a_pending_replay_is_sent_after_a_reconnection_to_the_node_that_lacks_it() {
    for flags in [INCR, SET] {
        let mut harness = on_provisional_master();
        harness.submit(&[("write n", flags)]);
        harness.reply(&format!(":1\r\n{}", bulk(&promoted(100))));

        harness.client.direct(Directive::Abandon);
        harness.client.direct(Directive::Gate(Gate::Reads));
        harness.connect(0, "process", &master(100));
        assert!(!harness.sent().contains("write n"));

        harness.connect(0, "process", &master(100));
        harness.client.direct(Directive::Failover(FailoverStatus::None));
        harness.client.direct(Directive::Gate(Gate::Open));
        assert_eq!((harness.sent().contains("write n"), harness.lost()), (true, 0));
    }
}

#[test]
fn a_write_that_has_failed_is_not_replayed() {
    let mut harness = on_provisional_master();
    harness.submit(&[("incr n", INCR)]);
    harness.reply(&format!("-ERR value is not an integer\r\n{}", bulk(&promoted(100))));
    assert!(!harness.client.dispatcher().may_replay(), "the process may exit");
    assert_eq!(harness.lost(), 0);

    harness.client.direct(Directive::Abandon);
    harness.connect(0, "process", &master(100));
    assert_eq!(harness.sent(), "");
}

#[test]
fn a_failover_lasts_until_the_replayed_writes_have_their_replies() {
    let mut harness = on_provisional_master();
    harness.submit(&[("incr n", INCR)]);
    harness.reply(&format!(":1\r\n{}", bulk(&promoted(100))));
    assert!(harness.client.dispatcher().may_replay());

    harness.client.direct(Directive::Abandon);
    harness.connect(0, "process", &master(100));
    harness.client.direct(Directive::Failover(FailoverStatus::None));
    harness.client.direct(Directive::Gate(Gate::Open));
    assert!(harness.client.dispatcher().is_failing_over());
    harness.reply(&format!(":1\r\n{}", bulk(&master(130))));
    assert!(!harness.client.dispatcher().is_failing_over());
}

#[test]
fn a_provisional_master_gets_writes_until_32_mib_are_kept_for_a_replay() {
    let mut harness = on_provisional_master();
    let write = format!("set k {}", "x".repeat(4_000));
    let mut count = 0;
    while count < 10_000 {
        harness.submit(&[(&write, SET)]);
        if harness.sent().is_empty() {
            break;
        }
        harness.reply(&format!("+OK\r\n{}", bulk(&promoted(100))));
        count += 1;
    }
    assert!((7_500..8_400).contains(&count), "{count} writes");
}

/// A client that reaches the real master when the writes of an abandoned promotion have this age.
fn returning_after(age: Millis, writes: &[(&str, Flags)]) -> Harness {
    let mut harness = on_provisional_master();
    // This stops the real clock.
    harness.advance(1);
    for &write in writes {
        harness.submit(&[write]);
        harness.reply(&format!("+OK\r\n{}", bulk(&promoted(100))));
        assert_eq!(harness.settled(), format!("{} = OK", write.0));
    }

    harness.advance(age);
    harness.now = harness.client.now();
    harness.client.direct(Directive::Abandon);
    harness.connect(0, "process", &master(100));
    harness.client.direct(Directive::Failover(FailoverStatus::None));
    harness.client.direct(Directive::Gate(Gate::Open));
    harness
}

#[test]
fn a_replay_begins_only_within_15_seconds() {
    for (age, is_replayed) in [(14_900, true), (15_100, false)] {
        let mut harness = returning_after(age, &[("set k v", SET)]);
        assert_eq!(harness.sent().contains("set k v"), is_replayed);
        assert_eq!(harness.lost(), u64::from(!is_replayed));
    }
}

#[test]
fn a_replay_outlasts_a_pause_and_a_restart_until_the_write_is_45_seconds_old() {
    for (pause, is_replayed) in [(22_000, true), (43_900, true), (44_100, false)] {
        let mut harness = returning_after(1_000, &[("set k v", SET)]);
        assert!(harness.sent().contains("set k v"));

        harness.advance(pause);
        harness.tick(0);
        harness.disconnect();
        harness.now = harness.client.now();
        harness.connect(0, "restarted", &master(100));
        assert_eq!(harness.sent().contains("set k v"), is_replayed, "after {pause} ms");
        assert_eq!(harness.lost(), u64::from(!is_replayed));
    }
}

/// Refuses the writes that the client has sent, and answers its probes.
fn refuse_writes(harness: &mut Harness) {
    let reply_to = |command| match command {
        "" => panic!("nothing was sent"),
        "role" | "info replication" => bulk(&master(100)),
        _ => "-NOREPLICAS Not enough good replicas to write.\r\n".to_owned(),
    };
    let sent = harness.sent();
    harness.reply(&sent.split("; ").map(reply_to).collect::<String>());
}

#[test]
fn a_read_waits_for_a_refused_replay_only_until_the_write_is_15_seconds_old() {
    // The read does not depend on the SET, but that alone would restore a deleted key.
    let writes = [("set a v", SET), ("del a b", SET.difference(Flags::ONE_KEY))];
    for (wait, lost) in [(13_900, 0), (14_100, 2)] {
        let mut harness = returning_after(1_000, &writes);
        refuse_writes(&mut harness);
        harness.submit(&[("get b", READ)]);

        harness.advance(wait);
        harness.tick(0);
        refuse_writes(&mut harness);
        assert_eq!(harness.sent().contains("get b"), lost > 0);
        assert_eq!(harness.lost(), lost);
    }
}
