//! Collects the bytes of several requests for one system call.

use super::{Batch, Request};
use std::io::IoSlice;
use std::sync::Arc;

/// The most slices in one `writev`. Linux accepts 1024, but a batch is usually one slice.
pub const MAX_WRITE_SLICES: usize = 64;
/// The most bytes in one `writev`. Socket buffers hold less, so collecting more would only cost time.
const MAX_WRITE_BYTES: usize = 1024 * 1024;

/// Fills `slices` from requests, each with the number of its bytes that are written already. Returns the number of
/// slices. Adjacent requests of a batch share a slice.
pub fn gather<'a>(
    requests: impl Iterator<Item = (&'a Request, usize)>,
    slices: &mut [IoSlice<'a>; MAX_WRITE_SLICES],
) -> usize {
    let mut count = 0;
    let mut total = 0;
    // The batch of the last slice, and its range there.
    let mut open: Option<(&'a Batch, usize, usize)> = None;
    for (request, written) in requests {
        // A write and its probe are sent in the same system call, so a request may need two slices.
        if total >= MAX_WRITE_BYTES || count + 2 > MAX_WRITE_SLICES {
            break;
        }

        let batch = &request.batch;
        let end = request.range.end;
        let mut start = end.min(request.range.start + written);
        total += end - start;

        // If the request continues the last slice, that slice is extended.
        match open {
            Some((last, from, to)) if to == start && Arc::ptr_eq(last, batch) => start = from,
            _ => count += 1,
        }
        slices[count - 1] = IoSlice::new(&batch[start..end]);
        open = Some((batch, start, end));

        if let Some(probe) = request.probe {
            slices[count] = IoSlice::new(&probe.bytes()[written.saturating_sub(request.len())..]);
            (count, open) = (count + 1, None);
        }
    }
    count
}
