//! A Redis client for Node.js that follows Redis Sentinel. `ARCHITECTURE.md` follows a command through the code.
//!
//! Only `binding` depends on Node.js. It is behind the feature of that name.

#![cfg_attr(
    not(feature = "binding"),
    allow(dead_code, unused_imports, reason = "the binding uses them")
)]

mod address;
// `cargo test` runs without the binding, and this part of it does not need Node.js.
#[cfg(all(test, not(feature = "binding")))]
#[path = "binding/allocator.rs"]
mod allocator;
#[cfg(feature = "binding")]
mod binding;
mod client;
mod config;
mod connection;
mod contain;
mod dispatcher;
mod error;
mod faults;
#[cfg(any(test, fuzzing))]
#[doc(hidden)]
pub mod fuzzing;
mod login;
mod nat;
mod outbox;
mod replication;
mod resp;
mod sentinel;
mod session;
mod sync;
#[cfg(test)]
mod tests;
mod time;
mod tls;
mod trace;
