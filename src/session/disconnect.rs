//! Ends a connection at the application's request, either to replace it or to close the client.

use super::last_replies::{CLOSE_TIMEOUT_MS, wait_while};
use crate::client::{Client, Input};
use crate::dispatcher::{Directive, Queue, Retired};
use crate::time::{Millis, duration};
use std::future::pending;
use std::sync::Arc;
use tokio::time::{sleep, timeout};

/// `disconnect(true)` waits this long for replies, as in ioredis.
const RECONNECT_REPLY_TIMEOUT_MS: Millis = 2_000;

/// Implements `disconnect(true)`. Nothing more is sent on the connection. The future replaces it when its replies have
/// arrived, or after [`RECONNECT_REPLY_TIMEOUT_MS`].
pub fn reconnect(client: Arc<Client>) -> impl Future<Output = ()> {
    let current =
        |client: &Client| client.dispatcher().connection().map(|connection| connection.generation);
    client.direct(Directive::Retire(Retired::Reconnecting));
    let before = current(&client);
    async move {
        let replies = async {
            wait_while(&client, Queue::awaits_replies).await;
            if current(&client) == before && client.dispatcher().end_blocking_pop() {
                // `Client::report_end` replaces the connection when the server has closed it.
                pending::<()>().await;
            }
        };
        let _ = timeout(duration(RECONNECT_REPLY_TIMEOUT_MS), replies).await;
        if current(&client) == before {
            client.send_input(Input::Reconnect);
        }
    }
}

/// Closes the client. With a blocking pop in flight, `Client::report_end` does that when the server has closed the
/// connection, or else the returned future after [`CLOSE_TIMEOUT_MS`].
pub fn close(client: &Arc<Client>) -> Option<impl Future<Output = ()> + use<>> {
    let now = client.now();
    client.dispatcher().send_behind_blocker(now);
    if !client.dispatcher().begin_closing() {
        client.send_input(Input::Close);
        return None;
    }

    let client = Arc::downgrade(client);
    Some(async move {
        sleep(duration(CLOSE_TIMEOUT_MS)).await;
        if let Some(client) = client.upgrade() {
            client.send_input(Input::Close);
        }
    })
}
