//! Tests of a client over real sockets.

mod schedules;

impl super::Client {
    /// Keeps [`Self::attach`] waiting until the result is dropped.
    pub fn block_attach(&self) -> impl Sized {
        self.inbox()
    }
}
