//! JavaScript starts the first attempt to connect only at the end of its tick, because the application may still assign
//! options. This module keeps that delay from costing the commands that reach the addon during the tick.

use crate::client::{Client, Input};
use std::sync::Arc;
use std::time::Duration;

const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// Starts to connect when commands have waited for `limit` in a long tick, because their deadlines are already running.
/// Without such commands it must not connect, or a process that crashes in that tick would still run its pops.
pub async fn connect_for_waiting_commands(client: Arc<Client>, limit: Duration) {
    while client.dispatcher().queue().waiting().is_empty() {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    tokio::time::sleep(limit).await;
    client.send_input(Input::Connect);
}
