//! Tests of a client over real sockets.

#[cfg(debug_assertions)]
mod lock_order;
mod schedules;

impl super::Client {
    /// Keeps [`Self::attach`] waiting until the result is dropped.
    pub fn block_attach(&self) -> impl Sized {
        self.inbox()
    }
}
