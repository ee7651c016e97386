//! After a partition, finds out whether the writes in flight on the lost connection have run.
//!
//! The client retains that socket until the next connection is ready. If it leads to the same server, the client has the
//! server close the old one. The FIN acknowledges every byte that has arrived, so a request that is still
//! unacknowledged then has not run, and never will. This also holds if a proxy sends the FIN.
//!
//! No FIN comes while the server's TCP waits to retransmit a reply. That is also so if only the client's delayed
//! acknowledgement of the last reply was dropped, as is usual for a busy connection. Linux delays that acknowledgement
//! by up to 40 ms. The check also fails if the server or a proxy has already closed the old connection.
//!
//! The check therefore helps a client that is mostly idle, but rarely a process that handles five phone calls per
//! second or more. The ACL must allow `CLIENT KILL`.

use crate::client::Client;
use crate::connection::{Connection, close_other};
use crate::dispatcher::{Directive, Retired};
use crate::error::Error;
use crate::time::{Millis, duration, timeout_with_rtt};
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// The FIN leaves the server before the reply to `CLIENT KILL`. It is late only if earlier replies were lost.
const FIN_TIMEOUT_MS: Millis = 100;
const POLL_INTERVAL_MS: Millis = 1;

/// Lets the dispatcher retry the requests on a retained socket, if the server of `next` proves that none has run. Fails if
/// `next` cannot be used afterwards.
pub(super) async fn check_retained_socket(
    client: &Client,
    next: &Connection,
    limit: Duration,
) -> Result<(), Error> {
    let Some(retained) = client.dispatcher().retained_connection().cloned() else { return Ok(()) };

    // A proxy may close the connection when it gets `CLIENT KILL`. The check then ends, or each dial would fail.
    let closing = timeout(limit, close_other(next, &retained)).await;
    let closing = closing.unwrap_or_else(|_| Err(Error::unanswered(limit)));
    if !closing.inspect_err(|_| client.drop_retained_socket())? {
        return Ok(());
    }

    let fin_timeout = duration(timeout_with_rtt(FIN_TIMEOUT_MS, next.round_trip()));
    let _ = timeout(fin_timeout, read_to_end(client, &retained)).await;

    if retained.stream().has_ended() && client.dispatcher().has_retained_socket_delivered_nothing()
    {
        client.direct(Directive::Retire(Retired::NothingRan));
    }
    Ok(())
}

async fn read_to_end(client: &Client, retained: &Connection) {
    client.catch_up();
    while retained.why_ended().is_none() {
        sleep(duration(POLL_INTERVAL_MS)).await;
        client.catch_up();
    }
}
