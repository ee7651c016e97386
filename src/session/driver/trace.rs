//! Prints the state machine's inputs and actions to stderr, for `NODE_DEBUG=redis-native`.
//!
//! Inputs and actions contain no credentials, and no arguments or replies of the application's commands.

use crate::client::Input;
use crate::session::actions::Action;
use crate::time::millis;
use std::io::Write;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::UNIX_EPOCH;

static NEXT_CLIENT: AtomicU64 = AtomicU64::new(1);

pub(super) struct Trace {
    /// Distinguishes the clients of a process.
    client: u64,
}

impl Trace {
    pub(super) fn new() -> Self {
        Self { client: NEXT_CLIENT.fetch_add(1, Ordering::Relaxed) }
    }

    /// Prints one line with the prefix of `util.debuglog`. Ticks without an action are left out.
    pub(super) fn print(&self, input: &Input, actions: &[Action]) {
        let input = match input {
            Input::Tick { .. } if actions.is_empty() => return,
            // The view is left out, because it is long and follows from the reports.
            Input::SentinelUpdate(update) => {
                format!("Sentinel({}, {:?})", update.view.name(update.by), update.report)
            }
            other => format!("{other:?}"),
        };
        let time = millis(UNIX_EPOCH.elapsed().unwrap_or_default());
        let (pid, client) = (std::process::id(), self.client);
        let line = format!("REDIS-NATIVE {pid}: {time} client {client}: {input} -> {actions:?}\n");
        // A closed or full stderr must not end the session.
        let _ = std::io::stderr().write_all(line.as_bytes());
    }
}
