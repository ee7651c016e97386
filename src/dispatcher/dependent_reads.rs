//! Lets reads go ahead of writes that wait because the master refuses them or has too few replicas.
//!
//! A read that may depend on such a write stays behind it, so that `set(k); get(k)` never returns `OK` and the old
//! value. The core does not know which arguments are keys, so any argument that both have in common counts.

use super::resend::push_refusal;
use super::{CompletedRequests, Dispatcher, Flags, Request};
use crate::resp::Tape;
use crate::time::Millis;
use std::collections::HashMap;
use std::hash::{DefaultHasher, Hash, Hasher};

/// Once the server has refused writes for this long, reads no longer wait: the writes that they depend on get the
/// refusal, as with ioredis. After a failover, `min-replicas-to-write` normally refuses writes for less time.
const MAX_READ_WAIT_MS: Millis = 2_000;
/// Only this much of an argument is compared, because it may be a large value.
const COMPARED_BYTES: usize = 256;
/// These reads depend on every key.
const KEYSPACE_READS: [&str; 4] = ["keys", "scan", "dbsize", "randomkey"];

/// Hashes the arguments of a request, without the command names.
fn argument_hashes(request: &Request) -> impl Iterator<Item = u64> {
    request.words().filter(|(position, _)| *position > 0).map(|(_, word)| {
        let mut hasher = DefaultHasher::new();
        (word.len(), &word[..word.len().min(COMPARED_BYTES)]).hash(&mut hasher);
        hasher.finish()
    })
}

fn reads_keyspace(request: &Request) -> bool {
    KEYSPACE_READS.iter().any(|name| request.is(name))
}

/// The arguments of the waiting writes, so that a read is not compared with each write.
#[derive(Debug, Default)]
pub struct HeldWrites {
    /// For each argument, the sequence of the first write that has it.
    first_with: HashMap<u64, u64>,
    /// The sequences of the first and the last write that were added.
    range: Option<(u64, u64)>,
}

impl HeldWrites {
    /// Adds a request if it is a write that is not known yet. Requests must be added in their order.
    fn add(&mut self, request: &Request) {
        let sequence = request.sequence;
        if request.changes_data() && self.range.is_none_or(|(_, last)| sequence > last) {
            self.range.get_or_insert((sequence, sequence)).1 = sequence;
            for argument in argument_hashes(request) {
                self.first_with.entry(argument).or_insert(sequence);
            }
        }
    }

    /// True if `request` is a read that may depend on an earlier one of these writes.
    fn precede(&self, request: &Request) -> bool {
        let is_earlier = |sequence: &u64| *sequence < request.sequence;
        request.flags.is_read()
            && self.range.is_some_and(|(first, _)| is_earlier(&first))
            && (reads_keyspace(request)
                || argument_hashes(request)
                    .any(|it| self.first_with.get(&it).is_some_and(is_earlier)))
    }
}

impl Dispatcher {
    /// Moves the requests that may be sent before the held writes, and returns their number.
    pub(super) fn move_independent_first(&mut self) -> usize {
        // Nothing passes these commands or is passed by them, because they change the connection. During a refusal, which
        // may last long, only `SELECT` waits, and `refused.rs` deals with the effects of the others.
        let (mut barriers, mut in_order) = (Flags::SELECT, Flags::empty());
        if self.group_commit.holds_writes() {
            barriers |= Flags::WATCH | Flags::UNWATCH | Flags::BLOCKING | Flags::SUBSCRIPTION;
            // `EXEC` would end the `WATCH` of a held transaction.
            in_order = Flags::TRANSACTION;
        }
        let writes = &mut self.held_writes;
        // Commands such as `QUIT` need no replica, but must not overtake a write.
        let mut holds_writes = self.active.as_ref().is_some_and(|it| it.writes_refused.is_some());
        let (mut has_held, mut is_after_barrier) = (false, false);
        self.queue.move_first(|request| {
            let flags = request.flags;
            if flags.contains(Flags::INTERNAL) {
                return true;
            }
            writes.add(request);
            holds_writes |= flags.changes_data();
            is_after_barrier |= has_held && flags.intersects(barriers);
            let is_held_write =
                holds_writes && flags.contains(Flags::WRITE) && !flags.contains(Flags::TRIAL_WRITE);
            let is_held = is_after_barrier
                || is_held_write
                || (has_held && flags.intersects(in_order))
                || writes.precede(request);
            has_held |= is_held;
            !is_held
        })
    }

    /// Forgets a refusal that has ended while no write waited, if one of the `completed` requests is a write.
    pub(super) fn note_accepted_writes(&mut self, completed: &CompletedRequests) {
        let Some(active) = self.active.as_mut().filter(|it| it.refusing_since.is_some()) else {
            return;
        };
        // A script that only reads is executed although writes are refused.
        let is_write = |it: &Request| it.changes_data() && !it.flags.contains(Flags::SCRIPT);
        if active.writes_refused.is_none()
            && completed.notes.is_empty()
            && self.queue.sent().iter().take(completed.count).any(is_write)
        {
            active.refusing_since = None;
        }
    }

    /// Marks the reads in flight that depend on `refused`, or on a later write, which the server will refuse too.
    pub(super) fn mark_stale_reads(&mut self, refused: &Request) {
        self.held_writes = HeldWrites::default();
        let mut writes = HeldWrites::default();
        writes.add(refused);
        for request in self.queue.sent_mut() {
            writes.add(request);
            if writes.precede(request) {
                request.flags.insert(Flags::STALE);
            }
        }
    }

    /// Whether the reply to `request` is discarded, and the request sent again. That is impossible if a `SELECT` has
    /// followed it. `has_select` remembers this for the replies that have arrived together.
    pub(super) fn repeats_stale_read(
        &self,
        request: &mut Request,
        has_select: &mut Option<bool>,
    ) -> bool {
        let is_stale = request.flags.contains(Flags::STALE) && !request.flags.has_no_caller();
        request.flags.remove(Flags::STALE);
        let find_select = || self.queue.sent().iter().any(|it| it.flags.contains(Flags::SELECT));
        is_stale && !*has_select.get_or_insert_with(find_select)
    }

    /// After a long refusal, rejects the writes that keep reads waiting.
    pub(super) fn reject_writes_before_reads(&mut self, now: Millis, tape: &mut Tape) {
        let is_long = |since| now >= since + MAX_READ_WAIT_MS;
        let active =
            self.active.as_ref().filter(|active| active.refusing_since.is_some_and(is_long));
        let Some(refused) = active.and_then(|active| active.writes_refused.as_ref()) else {
            return;
        };
        let (mut last_with, mut last_of_keyspace) = (HashMap::new(), 0);
        for read in self.queue.waiting().iter().filter(|request| request.flags.is_read()) {
            last_with.extend(argument_hashes(read).map(|argument| (argument, read.sequence)));
            if reads_keyspace(read) {
                last_of_keyspace = read.sequence;
            }
        }
        if last_with.is_empty() && last_of_keyspace == 0 {
            return;
        }
        self.queue.retain_waiting(|write| {
            let is_later = |sequence: &u64| *sequence > write.sequence;
            let is_awaited = write.changes_data()
                && !write.flags.has_no_caller()
                && write.attempts == 0
                && (is_later(&last_of_keyspace)
                    || argument_hashes(write).any(|it| last_with.get(&it).is_some_and(is_later)));
            if is_awaited {
                push_refusal(write, &refused.refusal, tape);
            }
            !is_awaited
        });
    }
}
