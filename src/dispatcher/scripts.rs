//! Loads the application's scripts on each new connection, before its waiting requests.
//!
//! Another server may lack them. `EVALSHA` would then fail, and later commands would pass the `EVAL` that replaces it.

use super::Request;
use crate::time::Millis;

/// Further scripts are not kept, because an application may generate them without end.
const MAX_BYTES: usize = 16 * 1024 * 1024;

/// The `SCRIPT LOAD` commands that have succeeded. JavaScript sends each only once.
#[derive(Debug, Default)]
pub struct LoadedScripts {
    commands: Vec<u8>,
    count: u32,
}

impl LoadedScripts {
    pub fn keep(&mut self, request: &Request) {
        if self.commands.len() + request.len() <= MAX_BYTES {
            self.commands.extend_from_slice(request.bytes());
            self.count += 1;
        }
    }

    /// Returns an internal request that loads all scripts, if there are any.
    pub fn request(&self, now: Millis) -> Option<Request> {
        let load = || Request::internal(self.commands.clone().into(), now);
        (self.count > 0).then(|| Request { replies: self.count, ..load() })
    }
}
