//! A stream that ends if a reply is too long.
//!
//! The redis crate buffers a reply until it is complete, however long it is. So a Sentinel whose reply
//! never ends would fill the memory of the process.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::task::{Context, Poll};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

/// The longest reply, the list of replicas, has less than a kilobyte for each.
const MAX_REPLY_BYTES: usize = 4 * 1024 * 1024;

/// The number of bytes that may still arrive before a reply is complete.
#[derive(Debug, Clone)]
pub struct Allowance(Arc<AtomicUsize>);

impl Allowance {
    pub fn new() -> Self {
        Self(Arc::new(AtomicUsize::new(MAX_REPLY_BYTES)))
    }

    /// Resets the limit after a complete reply.
    pub fn renew(&self) {
        self.0.store(MAX_REPLY_BYTES, Ordering::Relaxed);
    }

    fn spend(&self, bytes: usize) -> io::Result<()> {
        let left = self.0.load(Ordering::Relaxed);
        if bytes > left {
            return Err(io::Error::other("Sentinel reply exceeds 4 MiB"));
        }
        self.0.store(left - bytes, Ordering::Relaxed);
        Ok(())
    }
}

pub struct Metered<S> {
    stream: S,
    allowance: Allowance,
}

impl<S> Metered<S> {
    pub fn new(stream: S, allowance: Allowance) -> Self {
        Self { stream, allowance }
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for Metered<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        into: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let before = into.filled().len();
        let read = Pin::new(&mut self.stream).poll_read(context, into);
        match read {
            Poll::Ready(Ok(())) => Poll::Ready(self.allowance.spend(into.filled().len() - before)),
            other => other,
        }
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for Metered<S> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(context, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::AsyncReadExt;

    #[tokio::test]
    async fn only_bytes_since_the_last_complete_reply_count() {
        let allowance = Allowance::new();
        let mut stream = Metered::new(tokio::io::repeat(b'x'), allowance.clone());
        let mut chunk = vec![0; MAX_REPLY_BYTES / 2];
        for _ in 0..5 {
            stream.read_exact(&mut chunk).await.unwrap();
            allowance.renew();
        }
        stream.read_exact(&mut chunk).await.unwrap();
        stream.read_exact(&mut chunk).await.unwrap();
        assert!(stream.read_exact(&mut chunk).await.is_err());
    }
}
