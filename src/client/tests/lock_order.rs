//! A build with debug assertions panics instead of freezing if a thread locks a client's mutexes in a wrong order.

use crate::client::Client;
use crate::config::{Config, Endpoint};
use crate::outbox::Notice;
use std::sync::Arc;

fn client() -> Client {
    let config = Config::for_tests(Endpoint::Unix("unused".into()));
    Client::new(&config, tokio::sync::mpsc::unbounded_channel().0)
}

#[test]
#[should_panic(expected = "Dispatcher already")]
fn a_method_that_locks_the_dispatcher_panics_if_its_caller_holds_it() {
    let client = client();
    let _dispatcher = client.dispatcher();
    client.receive();
}

#[test]
#[should_panic(expected = "Inbox must be locked before")]
fn the_inbox_cannot_be_locked_after_the_dispatcher() {
    let client = client();
    let _dispatcher = client.dispatcher();
    let _inbox = client.inbox();
}

#[test]
#[should_panic(expected = "Dispatcher must be locked before")]
fn the_wake_function_cannot_lock_the_dispatcher() {
    let client = Arc::new(client());
    let woken = Arc::downgrade(&client);
    client.outbox.set_wake(Box::new(move || drop(woken.upgrade().unwrap().dispatcher())));
    client.outbox.notify(Notice::Warning("CODE", String::new()));
}

#[test]
fn locks_can_be_released_in_any_order_and_taken_again() {
    let (main, auxiliary) = (client(), client());
    let inbox = main.inbox();
    let dispatchers = (auxiliary.dispatcher(), main.dispatcher());
    drop(inbox);
    drop(dispatchers);
    assert!(!main.drop_pops());
}
