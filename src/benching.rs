//! What `bench/core/` measures, and otherwise cannot see.

pub use crate::dispatcher::Batch;
pub use crate::resp::{Decoder, Progress, Tape, token};

use crate::address::Address;
use crate::config::QueueLimits;
use crate::connection::{Connection, Replication, Stream};
use crate::dispatcher::{CompletedRequests, Dispatcher, Flags, Flushed, Request};
use std::io;
use std::sync::Arc;
use tokio::net::UnixStream;

const GENERATION: u64 = 1;

/// A pipeline without the session, the locks and the threads around it.
#[derive(Debug)]
pub struct Queue {
    dispatcher: Dispatcher,
    rejected: Tape,
}

impl Queue {
    /// A queue without a connection: what is submitted waits.
    pub fn offline() -> Self {
        Self { dispatcher: Dispatcher::new(QueueLimits::NONE, 0), rejected: Tape::default() }
    }

    /// A queue whose requests are written to `stream`; to be made inside a runtime.
    pub async fn connected(stream: UnixStream) -> io::Result<Self> {
        let stream = Stream::unix(stream)?;
        // A runtime that nobody drives any more does not say later that the socket takes something.
        stream.writable().await?;
        let connection = Connection::new(GENERATION, Address::new("bench", 0), 0, stream);
        let mut queue = Self::offline();
        queue.dispatcher.attach(Arc::new(connection), &Replication::default(), &mut queue.rejected);
        Ok(queue)
    }

    /// Takes a batch of equal requests of `length` bytes each.
    pub fn submit(&mut self, batch: &Batch, length: usize) {
        for (id, start) in (0..).zip((0..batch.len()).step_by(length)) {
            let request = Request {
                id,
                flags: Flags::from_bits(Flags::IDEMPOTENT),
                range: (start, start + length),
                ..Request::internal(Arc::clone(batch), 0)
            };
            self.dispatcher.submit([request], &mut self.rejected);
        }
    }

    /// Writes what waits; true if the socket took everything.
    pub fn flush(&mut self) -> bool {
        self.dispatcher.flush() == Flushed::Everything
    }

    /// The first `count` requests were answered.
    pub fn answer(&mut self, count: usize, tape: &mut Tape) {
        let mut completed = CompletedRequests { count, ..CompletedRequests::default() };
        self.dispatcher.answered(GENERATION, &mut completed, tape);
    }

    /// Requests that are not settled.
    pub fn len(&self) -> usize {
        self.dispatcher.queue().len()
    }

    /// True when there are none.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}
