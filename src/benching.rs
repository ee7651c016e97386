//! Exposes to `bench/core/` the private parts that it measures.

pub use crate::dispatcher::Batch;
pub use crate::resp::{Decoder, Progress, Tape, token};

use crate::address::Address;
use crate::config::{Config, Endpoint};
use crate::connection::{Connection, Replication, Stream};
use crate::dispatcher::{CompletedRequests, Dispatcher, Flags, Flushed, Request, Settings};
use std::io;
use std::sync::Arc;
use tokio::net::UnixStream;

const GENERATION: u64 = 1;

/// A dispatcher without the session, the locks and the threads around it.
#[derive(Debug)]
pub struct Queue {
    dispatcher: Dispatcher,
    rejected: Tape,
}

impl Queue {
    /// Creates a queue without a connection, in which submitted requests wait.
    pub fn offline() -> Self {
        let config = Config::for_tests(Endpoint::Unix("bench".into()));
        Self {
            dispatcher: Dispatcher::new(Settings::new(&config), 0, None),
            rejected: Tape::default(),
        }
    }

    /// Creates a queue whose requests are written to `stream`. It must be called inside a runtime.
    pub async fn connected(stream: UnixStream) -> io::Result<Self> {
        let stream = Stream::unix(stream)?;
        // The runtime is not driven during the benchmark, so the socket must be known to be writable now.
        stream.writable().await?;
        let connection = Connection::new(GENERATION, Address::new("bench", 0), 0, stream);
        let mut queue = Self::offline();
        queue.dispatcher.attach(Arc::new(connection), &Replication::default(), &mut queue.rejected);
        Ok(queue)
    }

    /// Submits a batch of equal requests of `length` bytes each.
    pub fn submit(&mut self, batch: &Batch, length: usize) {
        for (id, start) in (0..).zip((0..batch.len()).step_by(length)) {
            let request = Request {
                id,
                flags: Flags::IDEMPOTENT,
                range: start..start + length,
                ..Request::internal(Arc::clone(batch), 0)
            };
            self.dispatcher.submit([request], &mut self.rejected);
        }
    }

    /// Writes the waiting requests. Returns true if the socket accepted everything.
    pub fn flush(&mut self) -> bool {
        self.dispatcher.flush() == Flushed::Everything
    }

    /// Completes the first `count` requests.
    pub fn answer(&mut self, count: usize, tape: &mut Tape) {
        let mut completed = CompletedRequests { count, ..CompletedRequests::default() };
        self.dispatcher.complete(GENERATION, &mut completed, tape);
    }

    pub fn len(&self) -> usize {
        self.dispatcher.queue().len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}
