//! Counts acknowledged writes by replication offset, so that a failover can report how many the next master lacks.
//!
//! Only counts are kept. Old counts are merged, which bounds the memory and can only make the result too high.
//! After a crash, the last writes have no offset yet, so they count as lost even if the next master has them.
//!
//! If a restarted master reports no offset for its data, all writes count as lost. If the master has changed twice
//! while the client was away, those of the last minute do. The result can be too low if outdated Sentinels make a
//! former master the master again.

use super::{Position, Replicated, UNKNOWN_OFFSET};
use crate::time::Millis;
use std::collections::VecDeque;

/// With this many buckets, old ones are merged.
const MAX_BUCKETS: usize = 512;
/// A merged bucket holds at most this fraction of the writes that are newer, which limits the error of the count.
const MERGE_DIVISOR: u64 = 8;
/// The time that one bucket covers while no probe reports an offset.
const BUCKET_SPAN_MS: Millis = 1_000;

#[derive(Debug)]
struct Bucket {
    count: u64,
    /// The position of the last write.
    position: Position,
    /// When the last write was acknowledged, within [`BUCKET_SPAN_MS`].
    at: Millis,
}

/// The acknowledged writes of one connection, oldest first.
#[derive(Debug, Default)]
pub struct AcknowledgedWrites(VecDeque<Bucket>);

impl AcknowledgedWrites {
    pub fn add(&mut self, position: Position, count: u64, now: Millis) {
        if let Some(last) = self.0.back_mut()
            && (last.position.branch, last.position.end) == (position.branch, position.end)
            && now < last.at + BUCKET_SPAN_MS
        {
            last.count += count;
            return;
        }

        if self.0.len() >= MAX_BUCKETS {
            self.merge_old_buckets();
        }
        self.0.push_back(Bucket { count, position, at: now });
    }

    /// True if no probe has reported an offset since the last write.
    pub fn awaits_offset(&self) -> bool {
        self.0.back().is_some_and(|last| last.position.end == UNKNOWN_OFFSET)
    }

    /// Records that the latest writes end at or before `offset`.
    pub fn set_end(&mut self, offset: u64) {
        let latest = self.0.iter_mut().rev();
        for bucket in latest.take_while(|bucket| bucket.position.end == UNKNOWN_OFFSET) {
            bucket.position.end = offset;
        }
    }

    /// Removes the writes that the next master may lack, and returns their number. If nothing is known about a write,
    /// it counts unless it is older than `unknown_since`.
    pub fn take_lost(
        &mut self,
        unknown_since: Millis,
        has: impl Fn(&Position) -> Replicated,
    ) -> u64 {
        let mut lost = 0;
        self.0.retain(|bucket| {
            let replicated = has(&bucket.position);
            let is_old = bucket.at + BUCKET_SPAN_MS < unknown_since;
            match replicated {
                Replicated::Yes => {}
                Replicated::Unknown if is_old => {}
                _ => lost += bucket.count,
            }
            replicated == Replicated::Yes
        });
        lost
    }

    fn merge_old_buckets(&mut self) {
        let mut merged: VecDeque<Bucket> = VecDeque::new();
        let mut newer_writes = 0;

        for bucket in self.0.drain(..).rev() {
            let count = bucket.count;
            match merged.front_mut() {
                Some(next)
                    if next.position.branch == bucket.position.branch
                        && next.count + count <= newer_writes / MERGE_DIVISOR =>
                {
                    next.count += count;
                    next.position.end = next.position.end.max(bucket.position.end);
                }
                _ => merged.push_front(bucket),
            }
            newer_writes += count;
        }

        // Buckets of different branches are never merged, so those of masters long ago are dropped.
        let excess = merged.len().saturating_sub(MAX_BUCKETS * 3 / 4);
        merged.drain(..excess);
        self.0 = merged;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const WRITES: u64 = 100_000;

    #[test]
    fn the_count_is_never_too_low_and_at_most_a_fifth_too_high() {
        for missing in [0, 1, 7, 300, 5_000, 99_999] {
            let mut writes = AcknowledgedWrites::default();
            for end in 1..=WRITES {
                writes.add(Position { branch: 0, after: end - 1, end }, 1, end);
            }
            assert!(writes.0.len() <= MAX_BUCKETS);
            let has = |position: &Position| {
                if position.end <= WRITES - missing { Replicated::Yes } else { Replicated::No }
            };
            let lost = writes.take_lost(0, has);
            assert!((missing..=missing + missing / 5).contains(&lost), "{lost} for {missing}");
        }
    }

    #[test]
    fn each_write_of_a_batch_counts() {
        let mut writes = AcknowledgedWrites::default();
        let position = Position { branch: 0, after: 0, end: UNKNOWN_OFFSET };
        // The second batch joins the bucket of the first, and the third starts a new one.
        for (count, now) in [(900, 0), (90, 1), (10, BUCKET_SPAN_MS)] {
            writes.add(position, count, now);
        }
        assert_eq!(writes.take_lost(0, |_| Replicated::No), 1000);
    }
}
