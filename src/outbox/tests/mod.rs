//! Tests with loom every order in which the runtime may add replies while JavaScript takes them. If a wake
//! is lost, loom reports a deadlock.

use super::Outbox;
use crate::outbox::Notice;
use crate::resp::Tape;
use loom::sync::atomic::{AtomicBool, Ordering};
use loom::sync::{Arc, Notify};
use loom::thread;

/// An outbox, and an event loop that runs when it is woken.
fn outbox() -> (Arc<Outbox>, Arc<Notify>) {
    let (outbox, event_loop) = (Arc::new(Outbox::default()), Arc::new(Notify::new()));
    let wake = Arc::clone(&event_loop);
    outbox.set_wake(Box::new(move || wake.notify()));
    (outbox, event_loop)
}

fn bring(outbox: &Arc<Outbox>, count: usize) -> thread::JoinHandle<()> {
    let outbox = Arc::clone(outbox);
    thread::spawn(move || {
        for _ in 0..count {
            outbox.notify(Notice::Connecting);
        }
    })
}

fn collect(outbox: &Outbox) -> usize {
    outbox.drain(Tape::default()).1.len()
}

/// Takes replies at each wake, until it has all.
fn collect_when_woken(outbox: &Outbox, event_loop: &Notify, mut missing: usize) {
    while missing > 0 {
        event_loop.wait();
        missing -= collect(outbox);
    }
}

#[test]
fn replies_from_two_threads_are_all_collected_after_wakes() {
    loom::model(|| {
        let (outbox, event_loop) = outbox();
        let threads = [bring(&outbox, 1), bring(&outbox, 2)];
        collect_when_woken(&outbox, &event_loop, 3);
        for thread in threads {
            thread.join().unwrap();
        }
    });
}

#[test]
fn a_reply_during_a_suspended_wake_is_seen_or_wakes_javascript() {
    loom::model(|| {
        let (outbox, event_loop) = outbox();
        let thread = bring(&outbox, 2);
        outbox.suspend_wake();
        let seen = if outbox.resume_wake() { collect(&outbox) } else { 0 };
        collect_when_woken(&outbox, &event_loop, 2 - seen);
        thread.join().unwrap();
    });
}

#[test]
fn a_reply_before_set_wake_triggers_the_wake() {
    loom::model(|| {
        let (outbox, event_loop) = (Arc::new(Outbox::default()), Arc::new(Notify::new()));
        let thread = bring(&outbox, 1);
        let wake = Arc::clone(&event_loop);
        outbox.set_wake(Box::new(move || wake.notify()));
        collect_when_woken(&outbox, &event_loop, 1);
        thread.join().unwrap();
    });
}

#[test]
fn the_wake_can_be_dropped_while_it_is_called() {
    loom::model(|| {
        let (outbox, _event_loop) = outbox();
        let thread = bring(&outbox, 1);
        outbox.drop_wake();
        thread.join().unwrap();
        assert_eq!(collect(&outbox), 1);
    });
}

/// Runs `check` while another thread adds a reply. Asserts that JavaScript is woken if `check` has not taken it.
fn assert_woken_for_what_is_left(check: fn(&Outbox)) {
    loom::model(move || {
        let (outbox, rung) = (Arc::new(Outbox::default()), Arc::new(AtomicBool::new(false)));
        let wake = Arc::clone(&rung);
        outbox.set_wake(Box::new(move || wake.store(true, Ordering::SeqCst)));
        let thread = bring(&outbox, 2);
        rung.store(false, Ordering::SeqCst);
        check(&outbox);
        thread.join().unwrap();
        let is_woken = rung.load(Ordering::SeqCst);
        assert!(is_woken || collect(&outbox) == 0, "a wake was lost");
    });
}

#[test]
fn a_reply_that_one_drain_misses_wakes_javascript() {
    assert_woken_for_what_is_left(|outbox| {
        collect(outbox);
    });
    assert_woken_for_what_is_left(|outbox| {
        outbox.suspend_wake();
        if outbox.resume_wake() {
            collect(outbox);
        }
    });
}

/// [`Outbox::drain`] with separate locks for its steps, to show that the model can fail.
#[test]
#[should_panic(expected = "a wake was lost")]
fn the_model_detects_a_wake_that_is_lost_between_two_locks() {
    assert_woken_for_what_is_left(|outbox| {
        outbox.lock().notices.clear();
        outbox.lock().woken = false;
    });
}

/// [`Outbox::resume_wake`] in the wrong order: it checks for replies before it ends the suspension.
#[test]
#[should_panic(expected = "a wake was lost")]
fn the_model_detects_a_check_before_the_end_of_the_suspension() {
    assert_woken_for_what_is_left(|outbox| {
        outbox.suspend_wake();
        let resume_wake = !outbox.lock().notices.is_empty();
        let mut contents = outbox.lock();
        contents.is_wake_suspended = false;
        contents.woken = resume_wake;
        drop(contents);
        if resume_wake {
            collect(outbox);
        }
    });
}
