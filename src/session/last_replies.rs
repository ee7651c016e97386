//! Waits for the last replies of a connection that is about to end.

use crate::client::Client;
use crate::dispatcher::Queue;
use crate::time::{Millis, duration};
use tokio::time::sleep;

/// The time that a responsive node gets to close a connection.
pub(super) const CLOSE_TIMEOUT_MS: Millis = 1_000;
/// The interval between checks for the last replies.
pub(super) const POLL_INTERVAL_MS: Millis = 5;

/// Reads replies for as long as `is_pending` is true.
pub(super) async fn wait_while(client: &Client, is_pending: fn(&Queue) -> bool) {
    while is_pending(client.dispatcher().queue()) {
        sleep(duration(POLL_INTERVAL_MS)).await;
        client.catch_up();
    }
}
