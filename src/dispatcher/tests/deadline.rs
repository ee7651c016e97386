//! Tests of deadlines.

use super::harness::{Harness, READ};
use crate::config::{Config, Endpoint, QueueLimits};
use crate::dispatcher::{Batch, Directive, Dispatcher, Flags, Gate, Request, Settings};
use crate::resp::Tape;

const DEADLINE: u64 = 15_000;

/// Returns when a command without a connection is rejected, if deadlines are checked every 100 ms.
fn waits(extra_reply_wait: u64, extra_connection_wait: u64) -> u64 {
    let limits = QueueLimits { extra_reply_wait, extra_connection_wait, ..QueueLimits::NONE };
    let config = Config { queue: limits, ..Config::for_tests(Endpoint::Unix("none".into())) };
    let mut dispatcher = Dispatcher::new(Settings::new(&config), 0, None);
    let mut tape = Tape::default();
    let batch = Batch::new(b"*1\r\n$4\r\nping\r\n".to_vec());
    let request =
        Request { flags: Flags::empty(), deadline: DEADLINE, ..Request::internal(batch, 0) };
    dispatcher.submit([request], &mut tape);
    let mut checks = (0..=1_000_000).step_by(100);
    checks
        .find(|now| {
            dispatcher.tick(*now, &mut tape);
            !tape.is_empty()
        })
        .expect("an end")
}

#[test]
fn commands_wait_longer_for_a_connection_unless_the_application_sets_a_deadline() {
    assert_eq!(waits(585_000, 45_000), 60_000);
    assert_eq!(waits(0, 0), DEADLINE, "a deadline for everything");
    assert_eq!(waits(585_000, 0), DEADLINE, "another one for answers");
}

#[test]
fn a_command_that_is_refused_again_and_again_gets_the_refusal_at_its_deadline() {
    let limits = QueueLimits {
        extra_reply_wait: 585_000,
        extra_connection_wait: 45_000,
        ..QueueLimits::NONE
    };
    let mut harness = Harness::with(|settings| settings.limits = limits, "role:slave");
    harness.submit(&[("get k", READ)]);
    for (later, settled) in [(0, ""), (500_000, ""), (1_000_000, "get k = MASTERDOWN")] {
        harness.client.direct(Directive::Gate(Gate::Open));
        harness.client.direct(Directive::Gate(Gate::Refusing));
        harness.reply("-MASTERDOWN Link with MASTER is down\r\n");
        harness.tick(later);
        assert_eq!(harness.settled(), settled);
    }
}
