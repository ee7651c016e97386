//! Tests of deadlines.

use super::harness::{Harness, INCR, READ};
use crate::config::{Config, DeadlineTable, Endpoint, QueueLimits};
use crate::dispatcher::{
    Batch, Directive, Dispatcher, Flags, Gate, Idle, Outage, Request, Settings,
};
use crate::error::Error;
use crate::resp::Tape;
use crate::tests::support::refused;

const DEADLINE: u64 = 15_000;

const CLIENT: QueueLimits = QueueLimits { deadlines: DeadlineTable::CLIENT, ..QueueLimits::NONE };
const HELPERS: QueueLimits = QueueLimits { deadlines: DeadlineTable::HELPERS, ..QueueLimits::NONE };

/// Returns when a command without a connection is rejected, if that happens within two hours. `outages` has the times
/// from which attempts to connect fail in each way. Attempts are made, and deadlines are checked, every 100 ms.
fn rejected_at(limits: QueueLimits, outages: &[(u64, Outage)]) -> Option<u64> {
    delayed_rejected_at(limits, outages, 0)
}

/// Like [`rejected_at`], for a call that waits for `delay` before it submits its request.
fn delayed_rejected_at(limits: QueueLimits, outages: &[(u64, Outage)], delay: u64) -> Option<u64> {
    let config = Config { queue: limits, ..Config::for_tests(Endpoint::Unix("none".into())) };
    let mut dispatcher = Dispatcher::new(Settings::new(&config), 0, None);
    let mut tape = Tape::default();
    let batch = Batch::new(b"*1\r\n$4\r\nping\r\n".to_vec());
    let flags = if delay > 0 { Flags::DELAYED } else { Flags::empty() };
    let mut request =
        Some(Request { flags, deadline: DEADLINE, ..Request::internal(batch, delay) });

    (0..=7_200_000).step_by(100).find(|&now| {
        if now == delay {
            dispatcher.submit(request.take(), &mut tape);
        }
        if let Some(&(_, outage)) = outages.iter().rfind(|(from, _)| *from <= now) {
            dispatcher.apply(Directive::Outage(outage), now);
        }
        dispatcher.tick(now, &mut tape);
        !tape.is_empty()
    })
}

fn waits(connected: u64, other: u64) -> u64 {
    let (refused, rejected, silent, no_sentinel) = (DEADLINE, other, other, other);
    let deadlines = DeadlineTable { refused, connected, rejected, silent, no_sentinel };
    rejected_at(QueueLimits { deadlines, ..QueueLimits::NONE }, &[]).expect("an end")
}

#[test]
fn the_error_of_an_attempt_decides_the_kind_of_an_outage() {
    for (error, kind) in [
        (Error::timed_out("connecting"), Outage::Silent),
        (Error::from_reply("LOADING Redis is loading the dataset in memory"), Outage::Silent),
        (refused(), Outage::Rejected),
        (Error::wrong_role("it is a replica"), Outage::Rejected),
        (Error::sentinels_unreachable("none answers"), Outage::NoSentinel),
        (Error::master_unknown("none knows it"), Outage::NoSentinel),
    ] {
        assert_eq!(Outage::of(&error), kind, "{error}");
    }
}

#[test]
fn the_kind_of_an_outage_decides_how_long_only_the_helpers_wait() {
    use Outage::{NoSentinel, Rejected, Silent};
    let flapping: Vec<_> =
        (0..720).map(|n| (n * 10_000, if n % 2 == 0 { Rejected } else { Silent })).collect();
    let cases = [
        (&[][..], Some(1_200_000)),
        (&[(10_000, Silent)], Some(1_200_000)),
        (&[(0, Rejected)], Some(60_000)),
        (&[(0, NoSentinel)], None),
        (&[(10_000, Silent), (200_000, Rejected)], Some(260_000)),
        (&[(0, Rejected), (50_000, Silent)], Some(1_200_000)),
        (&[(0, Rejected), (50_000, NoSentinel)], None),
        (&[(0, NoSentinel), (3_600_000, Rejected)], Some(3_660_000)),
        (&[(0, NoSentinel), (3_600_000, Silent)], Some(4_800_000)),
        (&flapping, Some(1_200_000)),
    ];

    for (outages, expected) in cases {
        assert_eq!(rejected_at(HELPERS, outages), expected, "{outages:?}");
        assert_eq!(rejected_at(CLIENT, outages), Some(60_000), "{outages:?}");
        for delay in [5_000, 55_000] {
            assert_eq!(
                delayed_rejected_at(HELPERS, outages, delay),
                expected,
                "{delay} {outages:?}"
            );
        }
    }
}

#[test]
fn a_command_that_has_waited_hours_for_a_sentinel_has_time_for_its_reply() {
    let mut harness = Harness::unconnected(|settings| settings.limits = HELPERS);
    harness.submit(&[("get k", READ)]);
    harness.client.direct(Directive::Outage(Outage::NoSentinel));
    harness.advance(7_200_000);
    harness.tick(0);

    harness.connect(0, "process", "role:master");
    harness.tick(0);
    // This is longer than a refused command would wait.
    harness.tick(1_500_000);
    assert_eq!(harness.settled(), "");
    harness.reply(":1\r\n");
    assert_eq!(harness.settled(), "get k = 1");
}

#[test]
fn failed_attempts_beside_a_connection_do_not_extend_the_wait_of_a_refused_command() {
    let mut harness = Harness::with(|settings| settings.limits = HELPERS, "role:slave");
    harness.tick(0);
    harness.submit(&[("get k", READ)]);
    harness.client.direct(Directive::Gate(Gate::Refusing));
    harness.reply("-MASTERDOWN Link with MASTER is down\r\n");

    harness.advance(900_000);
    harness.client.direct(Directive::Outage(Outage::Rejected));
    harness.tick(0);
    harness.tick(110_000);
    assert_eq!(harness.settled(), "get k = MASTERDOWN");
}

#[test]
fn commands_wait_longer_for_a_connection_unless_the_application_sets_a_deadline() {
    assert_eq!(waits(600_000, 60_000), 60_000);
    assert_eq!(waits(DEADLINE, DEADLINE), DEADLINE, "a deadline for everything");
    assert_eq!(waits(600_000, DEADLINE), DEADLINE, "another one for answers");
}

#[test]
fn a_command_that_is_refused_again_and_again_gets_the_refusal_at_its_deadline() {
    let mut harness = Harness::with(|settings| settings.limits = CLIENT, "role:slave");
    harness.submit(&[("get k", READ)]);
    for (later, settled) in [(0, ""), (500_000, ""), (1_000_000, "get k = MASTERDOWN")] {
        harness.client.direct(Directive::Gate(Gate::Open));
        harness.client.direct(Directive::Gate(Gate::Refusing));
        harness.reply("-MASTERDOWN Link with MASTER is down\r\n");
        harness.tick(later);
        assert_eq!(harness.settled(), settled);
    }
}

#[test]
fn a_command_that_expires_while_it_waits_for_its_retry_is_reported_as_sent() {
    let mut harness = Harness::standalone();
    harness.submit(&[("get k", READ)]);
    harness.disconnect();

    harness.tick(2_000_000);
    assert_eq!(harness.settled(), "get k = DEADLINE_SENT");
    assert_eq!(harness.client.load().counters.expired, 1);
}

#[test]
fn the_time_of_a_refused_write_begins_with_the_first_refusal() {
    // The harness gives each request a timeout of 1,000 s.
    let deadlines = DeadlineTable { refused: 1_000_000, connected: 9_000_000, ..CLIENT.deadlines };
    let limits = QueueLimits { deadlines, ..CLIENT };
    let mut harness = Harness::with(|settings| settings.limits = limits, "role:master");
    harness.tick(0);
    harness.client.direct(Directive::Gate(Gate::Reads));
    harness.submit(&[("incr a", INCR)]);
    harness.advance(2_000_000);
    harness.client.direct(Directive::Gate(Gate::Open));

    for wait in [10_000; 99].into_iter().chain([20_000]) {
        assert_eq!((harness.settled().as_str(), harness.sent().as_str()), ("", "incr a"));
        harness.reply("-NOREPLICAS Not enough good replicas to write.\r\n");
        harness.advance(wait);
        harness.tick(0);
    }
    assert_eq!(harness.settled(), "incr a = NOREPLICAS");
}

#[test]
fn a_write_that_waits_behind_a_refused_one_gets_the_same_refusal_at_its_deadline() {
    let mut harness = Harness::standalone();
    harness.submit(&[("incr a", INCR)]);
    harness.reply("-NOREPLICAS Not enough good replicas to write.\r\n");
    harness.submit(&[("incr b", INCR)]);
    harness.tick(2_000_000);
    assert_eq!(harness.settled(), "incr a = NOREPLICAS; incr b = NOREPLICAS");
}

#[test]
fn the_session_keeps_checking_while_a_command_awaits_its_reply() {
    let mut harness = Harness::standalone();
    harness.submit(&[("get k", READ)]);
    assert_eq!(harness.client.idle(), Idle::No);
    harness.reply(":1\r\n");
    assert_eq!(harness.client.idle(), Idle::Full);
}

#[test]
fn a_clean_up_that_expires_in_a_failover_is_not_reported_as_a_rejected_command() {
    for (flags, count) in [(INCR, 1), (INCR | Flags::OPTIONAL, 0)] {
        let mut harness = Harness::following();
        harness.client.direct(Directive::Gate(Gate::Reads));
        harness.timeout = 500;
        harness.submit(&[("hdel h f", flags | Flags::USER_TIMEOUT)]);
        harness.tick(1000);
        assert_ne!(harness.settled(), "");
        assert_eq!(harness.client.load().counters.expired, count);
    }
}
