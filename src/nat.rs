//! Translates announced addresses to reachable ones. Behind NAT, Sentinels announce addresses of
//! their own network.

use crate::address::Address;
use crate::sync::Lock;
use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, OnceLock};
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::timeout;

/// If the `natMap` function has not returned by then, the announced address is used.
const TRANSLATION_TIMEOUT: Duration = Duration::from_secs(1);

/// Asks the application for a translation; [`Nat::learn`] receives the result.
type Callback = Box<dyn Fn(Address) + Send + Sync>;

/// The `natMap` option: a table, and optionally a function whose results are cached.
#[derive(Default)]
pub struct Nat {
    known: Mutex<HashMap<Address, Address>>,
    ask: OnceLock<Callback>,
    learnt: Notify,
}

impl Nat {
    pub fn new(table: HashMap<Address, Address>) -> Self {
        Self { known: Mutex::new(table), ..Self::default() }
    }

    /// Sets the function that asks the application for addresses that the table does not have.
    pub fn ask_with(&self, ask: Callback) {
        // Set once, before the first connection.
        let _ = self.ask.set(ask);
    }

    /// True if both translate in the same way. Two functions never count as equal.
    pub fn is_equivalent(&self, other: &Self) -> bool {
        if std::ptr::eq(self, other) {
            return true;
        }
        let asks = |nat: &Self| nat.ask.get().is_some();
        if asks(self) || asks(other) {
            return false;
        }
        let known = self.known().clone();
        known == *other.known()
    }

    /// Stores the result of the application's function.
    pub fn learn(&self, announced: Address, reachable: Address) {
        self.known().insert(announced, reachable);
        self.learnt.notify_waiters();
    }

    /// The address to connect to for an announced one.
    pub async fn reachable(&self, announced: &Address) -> Address {
        if let Some(known) = self.lookup(announced) {
            return known;
        }
        let Some(ask) = self.ask.get() else { return announced.clone() };
        ask(announced.clone());

        let answer = async {
            loop {
                let learnt = self.learnt.notified();
                if let Some(known) = self.lookup(announced) {
                    return known;
                }
                learnt.await;
            }
        };
        timeout(TRANSLATION_TIMEOUT, answer).await.unwrap_or_else(|_| announced.clone())
    }

    /// The translation that is known already, if any.
    pub fn lookup(&self, announced: &Address) -> Option<Address> {
        self.known().get(announced).cloned()
    }

    fn known(&self) -> MutexGuard<'_, HashMap<Address, Address>> {
        self.known.locked()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Arc;

    #[tokio::test(start_paused = true)]
    async fn uses_the_announced_address_if_the_application_does_not_reply() {
        let nat = Nat::default();
        nat.ask_with(Box::new(|_| {}));
        let node = Address::new("10.0.0.1", 6379);
        assert_eq!(nat.reachable(&node).await, node);
    }

    #[tokio::test(start_paused = true)]
    async fn caches_the_result_of_the_application() {
        let nat = Arc::new(Nat::default());
        // Weak, because `nat` owns this function.
        let answering = Arc::downgrade(&nat);
        nat.ask_with(Box::new(move |announced| {
            let reachable = Address::new("127.0.0.1", announced.port + 1);
            answering.upgrade().unwrap().learn(announced, reachable);
        }));
        let node = Address::new("10.0.0.1", 6379);
        assert_eq!(nat.reachable(&node).await, Address::new("127.0.0.1", 6380));
        nat.learn(node.clone(), Address::new("127.0.0.1", 1));
        assert_eq!(nat.reachable(&node).await, Address::new("127.0.0.1", 1));
    }
}
