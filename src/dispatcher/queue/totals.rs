//! Sums up the waiting requests, so that a question about them takes no time for each. Tens of thousands can wait in an
//! outage.

use crate::dispatcher::order::WriteIndex;
use crate::dispatcher::{Flags, Request};

/// The queue adds each request that begins to wait, and removes it unchanged.
#[derive(Debug, Default)]
pub struct Totals {
    pub bytes: usize,
    /// The number of requests with [`Flags::UNDECIDED`].
    pub undecided: usize,
    pub non_writes: usize,
    /// See [`Flags::is_unretried_write`].
    pub unretried_writes: usize,
    /// The index of the writes. It exists only while some requests are held, because it costs a hash of each key.
    pub writes: Option<WriteIndex>,
}

impl Totals {
    pub fn add(&mut self, request: &Request) {
        self.update(request, |total, part| *total += part, WriteIndex::add);
    }

    pub fn remove(&mut self, request: &Request) {
        self.update(request, |total, part| *total -= part, WriteIndex::remove);
    }

    fn update(
        &mut self,
        request: &Request,
        count: impl Fn(&mut usize, usize),
        index: impl Fn(&mut WriteIndex, &Request),
    ) {
        count(&mut self.bytes, request.len());
        count(&mut self.undecided, request.flags.contains(Flags::UNDECIDED).into());
        count(&mut self.non_writes, (!request.changes_data()).into());
        count(&mut self.unretried_writes, request.flags.is_unretried_write().into());
        if let Some(writes) = self.writes.as_mut().filter(|_| request.changes_data()) {
            index(writes, request);
        }
    }
}
