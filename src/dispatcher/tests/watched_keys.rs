//! Tests of `WATCH` across a lost connection.

use crate::dispatcher::{Flags, WatchedKeys};

fn admit(watch: &mut WatchedKeys, mut flags: Flags) -> (bool, bool) {
    let admitted = watch.admit(&mut flags);
    (admitted, flags.contains(Flags::WATCHED))
}

#[test]
fn a_lost_connection_fails_the_next_transaction_and_only_that() {
    let mut watch = WatchedKeys::default();
    admit(&mut watch, Flags::WATCH);
    watch.invalidate(0);
    assert_eq!(admit(&mut watch, Flags::TRANSACTION), (false, true));
    assert_eq!(admit(&mut watch, Flags::TRANSACTION), (true, false));
}

#[test]
fn without_a_watch_a_lost_connection_does_not_matter() {
    let mut watch = WatchedKeys::default();
    watch.invalidate(0);
    assert_eq!(admit(&mut watch, Flags::TRANSACTION), (true, false));
    admit(&mut watch, Flags::WATCH);
    assert!(watch.is_active(), "the client must not replace this connection needlessly");
    admit(&mut watch, Flags::UNWATCH);
    assert!(!watch.is_active());
    watch.invalidate(0);
    assert_eq!(admit(&mut watch, Flags::TRANSACTION), (true, false));
}
