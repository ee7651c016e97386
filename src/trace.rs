//! Prints the decisions of a client to stderr, for `NODE_DEBUG=redis-native`.
//!
//! No line may contain credentials, or arguments or replies of the application's commands.

use crate::time::millis;
use std::fmt::Arguments;
use std::io::Write;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::UNIX_EPOCH;

static NEXT_CLIENT: AtomicU64 = AtomicU64::new(1);

#[derive(Debug, Clone, Copy)]
pub struct Trace {
    /// Distinguishes the clients of a process.
    client: u64,
}

impl Trace {
    pub fn new() -> Self {
        Self { client: NEXT_CLIENT.fetch_add(1, Ordering::Relaxed) }
    }

    /// Prints one line with the prefix of `util.debuglog`.
    pub fn print(self, text: Arguments<'_>) {
        let time = millis(UNIX_EPOCH.elapsed().unwrap_or_default());
        let pid = std::process::id();
        let client = self.client;
        let line = format!("REDIS-NATIVE {pid}: {time} client {client}: {text}\n");
        // A closed or full stderr must not end the session.
        let _ = std::io::stderr().write_all(line.as_bytes());
    }
}
