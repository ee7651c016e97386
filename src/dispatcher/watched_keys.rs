//! `WATCH` belongs to a connection. After the connection is lost, a watched key may have changed unnoticed.
//!
//! Callers share the connection, and each `EXEC` ends the watches of all. So JavaScript sends a `WATCH` of the remaining
//! keys after each `EXEC` (`lib/client/transactions/shared-watch/`). The next transaction is *undecided* until the result of that `EXEC`
//! shows whether its keys have changed before.

use super::{Failure, Flags, Queue, Request};
use crate::resp::Tape;

/// Ends the watches of the connection, and its reply shows whether a watched key has changed.
const EMPTY_TRANSACTION: &[u8] = b"*1\r\n$5\r\nmulti\r\n*1\r\n$4\r\nexec\r\n";

/// Whether the next transaction is under a `WATCH`, and whether that `WATCH` was lost.
#[derive(Debug, Default)]
pub struct WatchedKeys {
    active: bool,
    lost: bool,
    /// The undecided transactions up to this sequence were waiting while keys were not watched.
    last_interrupted: u64,
}

impl WatchedKeys {
    /// Tracks a submitted request. Returns false for a transaction whose `WATCH` was lost.
    pub fn admit(&mut self, flags: &mut Flags) -> bool {
        if flags.contains(Flags::WATCH) {
            self.active = true;
        } else if flags.intersects(Flags::UNWATCH | Flags::TRANSACTION) {
            let (was_active, was_lost) = (self.active, self.lost);
            (self.active, self.lost) = (false, false);
            if flags.contains(Flags::TRANSACTION) {
                flags.set(Flags::WATCHED, was_active);
                return !was_lost;
            }
        }
        true
    }

    pub fn is_active(&self) -> bool {
        self.active
    }

    /// Makes the next submitted transaction conflict, and the undecided ones up to `sequence`.
    pub fn invalidate(&mut self, sequence: u64) {
        self.lost |= self.active;
        self.last_interrupted = sequence;
    }

    /// The server no longer watches the keys, so each transaction that depends on them ends as a conflict.
    pub fn lose(&mut self, queue: &mut Queue, tape: &mut Tape) {
        self.invalidate(queue.sequence());
        queue.conflict_waiting(Flags::WATCHED, tape);
    }

    /// Invalidates the watches if a request has to wait between an `EXEC` and the `WATCH` that restores them.
    pub fn check_interruption(&mut self, queue: &Queue) {
        if queue
            .waiting()
            .front()
            .is_some_and(|first| first.flags.contains(Flags::INTERRUPTS_WATCH))
        {
            self.invalidate(queue.sequence());
        }
    }

    /// Releases the undecided transaction `id`, if it still waits. Unless its keys are unchanged, it loses its
    /// commands. Returns true in that case, because it then gets two replies.
    pub fn decide(&self, queue: &mut Queue, id: u32, is_unchanged: bool, tape: &mut Tape) -> bool {
        let matches = |it: &Request| it.id == id && it.flags.contains(Flags::UNDECIDED);
        queue.fail_waiting(tape, |it| {
            (matches(it) && it.sequence <= self.last_interrupted).then_some(Failure::Conflict)
        });
        let is_released = queue.change_waiting(matches, |request| {
            request.flags.remove(Flags::UNDECIDED);
            if !is_unchanged {
                make_empty(request);
            }
        });
        is_released && !is_unchanged
    }
}

fn make_empty(transaction: &mut Request) {
    transaction.batch = EMPTY_TRANSACTION.to_vec().into();
    transaction.range = 0..EMPTY_TRANSACTION.len();
    transaction.replies = 2;
    transaction.probe = None;
    transaction.flags.remove(Flags::AWAITS_REPLICAS);
    transaction.flags.insert(Flags::NO_DATA);
}
