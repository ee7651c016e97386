//! Tests of the requests that wait while the Sentinels have not confirmed a promoted replica.

use super::harness::{BLPOP, Harness, INCR, READ, SET, master, promoted};
use crate::dispatcher::{Directive, Flags, Gate};

const PUBLISH: Flags = Flags::WRITE.union(Flags::NO_DATA).union(Flags::KEYLESS);

/// A client that has connected to a promoted replica before its announcement.
fn on_unconfirmed_master() -> Harness {
    let mut harness = Harness::following();
    harness.client.direct(Directive::Gate(Gate::Unconfirmed));
    harness.connect(1, "other", &promoted(100));
    harness.client.direct(Directive::FailingOver(true));
    harness
}

#[test]
fn writes_and_reads_wait_for_the_master_that_the_sentinels_confirm() {
    let requests = [("set k v", SET), ("incr n", INCR), ("get k", READ), ("watch k", Flags::WATCH)];
    for (command, flags) in requests {
        for is_abandoned in [false, true] {
            let mut harness = on_unconfirmed_master();
            harness.submit(&[(command, flags)]);
            assert_eq!(harness.sent(), "");

            if is_abandoned {
                harness.connect(0, "process", &master(100));
            }
            harness.client.direct(Directive::FailingOver(false));
            harness.client.direct(Directive::Gate(Gate::Open));
            assert!(harness.sent().starts_with(command));
            assert_eq!(harness.lost(), 0);
        }
    }
}

#[test]
fn a_message_waits_until_the_gate_has_been_open_for_200_ms() {
    let transaction = SET | Flags::TRANSACTION;
    for (command, flags) in [("publish c m", PUBLISH), ("multi; SPUBLISH c m; exec", transaction)] {
        let mut harness = on_unconfirmed_master();
        harness.advance(1);
        harness.submit(&[(command, flags)]);
        harness.client.direct(Directive::FailingOver(false));
        harness.client.direct(Directive::Gate(Gate::Open));
        for (wait, is_sent) in [(199, false), (1, true)] {
            harness.advance(wait);
            harness.tick(0);
            assert_eq!(harness.sent().starts_with(command), is_sent);
            // An exit or a `disconnect()` allows more time only in a failover.
            assert_eq!(harness.client.dispatcher().is_failing_over(), !is_sent);
        }
    }
}

#[test]
fn a_message_does_not_wait_for_subscribers_if_its_timeout_would_run_out() {
    for (timeout, is_sent) in [(300, true), (1_000, false)] {
        let mut harness = Harness::standalone();
        harness.timeout = timeout;
        harness.client.direct(Directive::HoldMessages);
        harness.submit(&[("publish c m", PUBLISH | Flags::USER_TIMEOUT)]);
        assert_eq!(harness.sent() == "publish c m", is_sent);
    }
}

#[test]
fn a_subscription_and_a_ping_do_not_wait() {
    let ping = Flags::IDEMPOTENT | Flags::KEYLESS;
    for (command, flags) in [("subscribe c", Flags::SUBSCRIPTION), ("ping", ping)] {
        let mut harness = on_unconfirmed_master();
        harness.submit(&[(command, flags)]);
        assert_eq!(harness.sent(), command);
    }
}

#[test]
fn a_reader_of_new_stream_entries_does_not_wait() {
    let mut harness = on_unconfirmed_master();
    harness.submit(&[("xread block 0 streams s $", BLPOP | Flags::NO_DATA | Flags::LISTENS)]);
    assert!(harness.sent().contains("xread"));
}

#[test]
fn a_restored_subscription_passes_held_requests_unless_one_changes_the_connection() {
    let restored = Flags::SUBSCRIPTION | Flags::LISTENS;
    for (held, flags, sent) in [
        ("get k", READ, "subscribe c; psubscribe p"),
        ("unsubscribe c", Flags::SUBSCRIPTION, ""),
        ("auth user secret", Flags::CHANGES_USER, ""),
    ] {
        let mut harness = on_unconfirmed_master();
        harness.submit(&[("publish c m", PUBLISH), (held, flags)]);
        harness.submit(&[("subscribe c", restored), ("psubscribe p", restored)]);
        assert_eq!(harness.sent(), sent);
    }
}

#[test]
fn a_read_with_a_short_timeout_does_not_wait() {
    for (command, flags, timeout, is_sent) in
        [("get k", READ, 3_999, true), ("get k", READ, 4_000, false), ("set k v", SET, 500, false)]
    {
        let mut harness = on_unconfirmed_master();
        harness.timeout = timeout;
        harness.submit(&[(command, flags)]);
        assert_eq!(harness.sent().starts_with(command), is_sent);
    }
}

#[test]
fn the_end_of_an_exit_sends_no_write_either() {
    let mut harness = on_unconfirmed_master();
    harness.submit(&[("set k v", SET)]);
    harness.client.direct(Directive::Ending);
    assert_eq!(harness.sent(), "");
}
