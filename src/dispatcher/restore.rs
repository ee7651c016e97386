//! Restores the application's database and scripts on each new connection, before its waiting requests.
//!
//! Another server may lack the scripts. `EVALSHA` would then fail, and later commands would pass the `EVAL` that
//! replaces it.

use super::{Flags, Queue, Request};
use crate::connection::Connection;
use crate::time::Millis;

/// Further scripts are not remembered, because an application may generate them without end.
const MAX_SCRIPT_BYTES: usize = 16 * 1024 * 1024;

#[derive(Debug)]
pub struct Restore {
    /// The configured database, or the one that the last `SELECT` chose.
    database: u32,
    /// The `SCRIPT LOAD` commands that have succeeded. JavaScript sends each only once.
    scripts: Vec<u8>,
    script_count: u32,
}

impl Restore {
    pub fn new(database: u32) -> Self {
        Self { database, scripts: Vec::new(), script_count: 0 }
    }

    pub fn database(&self) -> u32 {
        self.database
    }

    pub fn on_selected(&mut self, select: &Request) {
        self.database = select.database().unwrap_or(self.database);
    }

    /// Goes back to the database of a request that is sent again. Each later `SELECT` is retried in its place.
    pub fn on_retry(&mut self, database: u32) {
        self.database = database;
    }

    pub fn on_loaded(&mut self, load: &Request) {
        if self.scripts.len() + load.len() <= MAX_SCRIPT_BYTES {
            self.scripts.extend_from_slice(load.bytes());
            self.script_count += 1;
        }
    }

    /// Queues the requests that restore the state. Returns true if they begin with `SELECT`, because the application has
    /// selected another database since the handshake of `connection`.
    pub fn queue_requests(&self, queue: &mut Queue, connection: &Connection, now: Millis) -> bool {
        if self.script_count > 0 {
            let load = Request::internal(self.scripts.clone().into(), now);
            queue.push_first(Request { replies: self.script_count, ..load });
        }

        let needs_select = connection.database != self.database;
        if needs_select {
            let batch = redis::cmd("select").arg(self.database).get_packed_command();
            let mut select = Request::internal(batch.into(), 0);
            select.flags.insert(Flags::SELECT);
            queue.push_first(select);
        }
        needs_select
    }
}
