//! The mutexes of a client, which a thread must lock in the order of their ranks.
//!
//! A thread that locks one twice or out of order can freeze the process, and the second mistake shows only if another
//! thread interferes. So a build with debug assertions panics at either. Other builds have a plain mutex.

use super::{Lock, Mutex, MutexGuard};
use std::ops::{Deref, DerefMut};

/// A thread that holds a mutex must not lock one of a lower rank. Mutexes of the same rank belong to different clients.
pub mod rank {
    #[cfg(feature = "binding")]
    pub const OFFER: u8 = 0;
    pub const INBOX: u8 = 1;
    pub const DISPATCHER: u8 = 2;
    pub const OUTBOX: u8 = 3;
    pub const WAKE: u8 = 4;
    pub const EVENT_LOOP: u8 = 5;
}

#[derive(Default)]
pub struct OrderedMutex<T, const RANK: u8>(Mutex<T>);

impl<T, const RANK: u8> OrderedMutex<T, RANK> {
    pub fn new(value: T) -> Self {
        Self(Mutex::new(value))
    }
}

impl<T, const RANK: u8> Lock for OrderedMutex<T, RANK> {
    type Guard<'a>
        = OrderedGuard<'a, T>
    where
        T: 'a;

    fn locked(&self) -> Self::Guard<'_> {
        OrderedGuard {
            // The check comes first, because the lock would never return. Loom's threads share thread-local variables.
            #[cfg(all(debug_assertions, not(loom_model)))]
            _held: check::Held::new::<T>(RANK, std::ptr::from_ref(self).addr()),
            guard: self.0.locked(),
        }
    }
}

pub struct OrderedGuard<'a, T> {
    guard: MutexGuard<'a, T>,
    #[cfg(all(debug_assertions, not(loom_model)))]
    _held: check::Held,
}

impl<T> Deref for OrderedGuard<'_, T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.guard
    }
}

impl<T> DerefMut for OrderedGuard<'_, T> {
    fn deref_mut(&mut self) -> &mut T {
        &mut self.guard
    }
}

#[cfg(all(debug_assertions, not(loom_model)))]
mod check {
    use std::cell::RefCell;

    struct Record {
        rank: u8,
        address: usize,
        name: &'static str,
    }

    thread_local! {
        /// The mutexes that this thread holds. A thread that is ending may have lost the list, and is not checked.
        static HELD: RefCell<Vec<Record>> = const { RefCell::new(Vec::new()) };
    }

    /// Keeps the mutex at this address in the thread's list.
    pub struct Held(usize);

    impl Held {
        pub fn new<T>(rank: u8, address: usize) -> Self {
            let name = std::any::type_name::<T>();
            let _ = HELD.try_with(|held| {
                for other in held.borrow().iter() {
                    assert!(other.address != address, "this thread has locked {name} already");
                    assert!(other.rank <= rank, "{name} must be locked before {}", other.name);
                }
                held.borrow_mut().push(Record { rank, address, name });
            });
            Self(address)
        }
    }

    impl Drop for Held {
        fn drop(&mut self) {
            let _ = HELD.try_with(|held| held.borrow_mut().retain(|one| one.address != self.0));
        }
    }
}
