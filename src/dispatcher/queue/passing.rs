//! Changes the order of the waiting requests, as `order.rs` decides. Writes that lie before all other waiting requests
//! cost no time here.

use super::Queue;
use crate::dispatcher::order::WriteIndex;
use crate::dispatcher::{Flags, Request};
use std::collections::BTreeSet;

fn passes(request: &Request) -> bool {
    request.flags.intersects(Flags::PASSES | Flags::INTERNAL)
}

impl Queue {
    /// Requeues these requests, and restores the order of submission among all waiting ones.
    pub fn put_back(&mut self, requests: Vec<Request>) {
        self.unmark_writes();
        let from = self.first_non_write().saturating_sub(1);
        let first = self.waiting.front().map_or(u64::MAX, |it| it.sequence);
        let fits_in_front = self.waiting.range(from..).is_sorted_by_key(|it| it.sequence)
            && requests.is_sorted_by_key(|it| it.sequence)
            && requests.iter().all(|it| it.sequence < first);

        let requests =
            requests.into_iter().map(|it| Request { flags: it.flags - Flags::PASSES, ..it });
        if fits_in_front {
            requests.rev().for_each(|request| self.push_first(request));
        } else {
            requests.for_each(|request| self.push(request));
            self.waiting.make_contiguous().sort_by_key(|request| request.sequence);
        }
        self.revise();
    }

    /// Changes when requests return to the waiting ones, leave them without being sent, or are decided.
    pub fn revision(&self) -> u64 {
        self.revision
    }

    /// Changes the revision, so that all waiting requests are examined again.
    pub fn revise(&mut self) {
        self.revision += 1;
    }

    /// The index of the first waiting request that was submitted after `sequence`.
    pub fn index_after(&self, sequence: u64) -> usize {
        let is_earlier = |it: &Request| (1..=sequence).contains(&it.sequence);
        self.waiting.iter().rposition(is_earlier).map_or(0, |index| index + 1)
    }

    /// The index of the first waiting request that is no write. The search begins at the end, because reads seldom wait
    /// as long as writes.
    fn first_non_write(&self) -> usize {
        let indices = (0..self.waiting.len()).rev().filter(|&it| !self.waiting[it].changes_data());
        indices.take(self.totals.non_writes).last().unwrap_or(self.waiting.len())
    }

    /// The waiting requests that are no writes.
    pub fn non_writes(&self) -> impl Iterator<Item = &Request> {
        self.waiting.range(self.first_non_write()..).filter(|it| !it.changes_data())
    }

    /// Lets no write pass any more. Only the oldest ones can be marked.
    fn unmark_writes(&mut self) {
        let writes = self.waiting.iter_mut().filter(|it| it.changes_data());
        writes.take_while(|it| passes(it)).for_each(|it| it.flags.remove(Flags::PASSES));
    }

    /// Holds all waiting writes. Returns the index of the first request that may still pass.
    pub fn hold_writes(&mut self) -> usize {
        self.unmark_writes();
        self.first_non_write()
    }

    /// The sequences of the waiting writes on which a later request depends that is no write, and that `waits`.
    pub fn writes_awaited_by(&mut self, waits: impl Fn(&Request) -> bool) -> BTreeSet<u64> {
        self.index_writes();
        let later = self.non_writes().filter(|it| waits(it));
        self.totals.writes.as_ref().map(|index| index.awaited_by(later)).unwrap_or_default()
    }

    /// Maintains the index of the waiting writes from now on.
    fn index_writes(&mut self) {
        if self.totals.writes.is_none() {
            let index = self.totals.writes.insert(WriteIndex::default());
            self.waiting.iter().filter(|it| it.changes_data()).for_each(|it| index.add(it));
        }
    }

    pub fn drop_index(&mut self) {
        self.totals.writes = None;
    }

    /// Examines the waiting requests from this index on. Those that `may_pass` are marked, and move before all unmarked
    /// ones. The time does not depend on the number of earlier requests that stay.
    pub fn move_passing_first(
        &mut self,
        from: usize,
        mut may_pass: impl FnMut(&Request, Option<&WriteIndex>) -> bool,
    ) {
        self.index_writes();
        let mut first_passing = None;
        for (index, request) in (from..).zip(self.waiting.range_mut(from..)) {
            let is_internal = request.flags.contains(Flags::INTERNAL);
            let is_passing = is_internal || may_pass(request, self.totals.writes.as_ref());
            request.flags.set(Flags::PASSES, is_passing);
            first_passing = first_passing.or_else(|| is_passing.then_some(index));
        }
        let Some(first_passing) = first_passing else { return };

        let (mut passing, held): (Vec<_>, _) =
            self.waiting.drain(first_passing..).partition(passes);
        self.waiting.extend(held);
        let before = self.waiting.iter().take_while(|request| passes(request)).count();
        passing.splice(..0, self.waiting.drain(..before));
        passing.into_iter().rev().for_each(|request| self.waiting.push_front(request));
    }

    /// Marks and returns the oldest waiting write if it `may_try`, unless it is undecided or another write is in flight.
    pub fn let_one_write_pass(
        &mut self,
        may_try: impl FnOnce(&Request) -> bool,
    ) -> Option<&Request> {
        if self.totals.non_writes == self.waiting.len() {
            return None;
        }
        let write = self.waiting.iter_mut().find(|request| request.changes_data())?;
        let is_allowed = !write.flags.contains(Flags::UNDECIDED) && may_try(write);
        (is_allowed && !self.sent.iter().any(Request::changes_data)).then(|| {
            write.flags.insert(Flags::PASSES);
            &*write
        })
    }
}
