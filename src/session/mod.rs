//! Finds the master and decides which connection to use.
//!
//! `machine` is a pure state machine from [`Input`] to [`actions`], without clock, sockets or tasks, so that tests
//! can run thousands of schedules. The driver ([`run`]) passes inputs to it and carries out the actions.

mod actions;
mod connect;
mod drain;
mod driver;
mod heartbeat;
mod liveness;
mod machine;
mod reports;

pub use drain::reconnect;
pub use driver::{SessionHandle, run};
