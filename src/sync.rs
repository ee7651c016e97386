//! Locks and atomics that the JavaScript thread and the runtime share. The re-exported types come from the standard
//! library or, in `npm run deep-checks`, from loom, which tries every order in which two threads may use them.

#[cfg(loom_model)]
pub use loom::sync::atomic::{AtomicUsize, Ordering};
#[cfg(loom_model)]
pub use loom::sync::{Mutex, MutexGuard};
#[cfg(not(loom_model))]
pub use std::sync::atomic::{AtomicUsize, Ordering};
#[cfg(not(loom_model))]
pub use std::sync::{Mutex, MutexGuard};
