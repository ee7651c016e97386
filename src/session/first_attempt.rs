//! JavaScript starts the first attempt to connect only at the end of its tick, because the application may still assign
//! options. These functions keep that delay from costing the commands of that tick.

use super::SessionHandle;
use crate::client::{Client, Input};
use std::sync::Arc;
use std::time::{Duration, Instant};

const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// Starts to connect when commands have waited for `limit` in a long tick, because their deadlines are already running.
pub async fn connect_for_waiting_commands(client: Arc<Client>, limit: Duration) {
    while client.dispatcher().queue().waiting().is_empty() {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    tokio::time::sleep(limit).await;
    client.send_input(Input::Connect);
}

/// Blocks until the attempt has ended, for a process that is about to exit. Only writes are worth that wait, and nobody
/// would receive the item of a pop.
pub fn await_first_attempt(session: &SessionHandle, limit: Duration) {
    let until = Instant::now() + limit;
    let is_running =
        || !session.client.dispatcher().is_connected() && session.health().state != "waiting";
    if is_running() && session.client.drop_pops() {
        while is_running() && Instant::now() < until {
            std::thread::sleep(POLL_INTERVAL);
        }
    }
}
