//! Checks a silent connection from a second connection to the same address.
//!
//! Silence alone proves nothing: a server may keep one client waiting for minutes while it serves others, and the
//! network may be slow. So the client asks the server about the connection.
//!
//! A connection is *silent* while the client waits for a reply and receives nothing. When the silence has lasted for
//! `suspectAfter`, the client asks the Sentinels for the master. It also opens a second connection to the server, and
//! asks there about the first. The client closes a silent connection only on this evidence:
//!
//! | evidence | source |
//! |---|---|
//! | the connection is reset, or ten TCP keepalive probes get no answer | the kernel |
//! | six consecutive transmissions get no TCP acknowledgement. (The client does not use `TCP_USER_TIMEOUT`, which would also end connections to a busy server.) | `src/connection/tcp_acks.rs` (Linux) |
//! | the Sentinels report another master, and the client reaches it | `src/sentinel/view.rs` |
//! | `CLIENT LIST` shows that the server has no work for the connection, and TCP has had time to retransmit | `src/connection/client_list.rs` |
//! | without Sentinels, `socketTimeout` has passed, and the second connection has reached a master with another run id | this file |
//!
//! If the ACL denies `CLIENT`, the client cannot use `CLIENT LIST`. On Linux, it then accepts a TCP retransmission on
//! the silent connection as evidence instead.
//!
//! **Writes are held during the silence.** If the second connection shows that the server is merely busy with this
//! client's commands, the client goes back to sending idempotent writes.

use crate::client::{Client, Generation};
use crate::config::Config;
use crate::connection::{Activity, Connection, Role, is_other_server, query_activity};
use crate::error::Error;
use crate::time::{Millis, duration, timeout_with_rtt};
use tokio::time::{sleep, timeout};

/// The interval between checks. It doubles while the server is busy, up to the maximum.
const CHECK_INTERVAL_MS: Millis = 250;
const MAX_CHECK_INTERVAL_MS: Millis = 5_000;
/// The timeout for `CLIENT LIST`.
const QUERY_TIMEOUT_MS: Millis = 1_000;
/// The extra time that TCP gets to retransmit after an interruption.
const RETRANSMISSION_MARGIN_MS: Millis = 500;

/// True if the current connection has been silent for `socketTimeout`, and `checker` has reached another master. With
/// Sentinels, only they decide which node is the master.
pub(super) fn is_replaced(
    config: &Config,
    client: &Client,
    checker: &Connection,
    role: Role,
) -> bool {
    let is_overdue = config.timings.socket.is_some_and(|it| duration(client.silent_for()) >= it);
    is_overdue
        && config.group().is_none()
        && role == Role::Master
        && client.dispatcher().connection().is_some_and(|silent| is_other_server(checker, silent))
}

/// Returns once the current connection is proven to be dead, and fails if that cannot be determined. Calls `on_busy`
/// whenever the server is working for the connection.
///
/// TCP retransmits lost data, at the latest after as long as the interruption lasted. If the server still has no work
/// then, a command or its reply is lost. If no command can be lost, the connection is replaced without this delay.
pub(super) async fn wait_until_dead(
    client: &Client,
    checker: &Connection,
    on_busy: impl Fn(Generation) + Send,
) -> Result<(), Error> {
    let mut pause = CHECK_INTERVAL_MS;
    let mut reached: Option<Millis> = None;
    loop {
        let Some(connection) = client.dispatcher().connection().cloned() else { return Ok(()) };

        let late = |_| Error::timed_out("the check of a silent connection");
        let limit = duration(timeout_with_rtt(QUERY_TIMEOUT_MS, checker.round_trip()));
        let activity =
            timeout(limit, query_activity(checker, &connection)).await.map_err(late)??;

        let silence = client.silent_for();
        let lost = connection.stream().tcp_acks().is_some_and(|tcp_acks| tcp_acks.retransmits > 0);

        // After a pause, Valkey may wait for further bytes, while the client holds its next write for a reply.
        if matches!(activity, Activity::AwaitsInput | Activity::Unknown) && !lost {
            client.send_probe();
        }

        match activity {
            Activity::Busy | Activity::AwaitsInput => {
                on_busy(connection.generation);
                reached = None;
                pause = (pause * 2).min(MAX_CHECK_INTERVAL_MS);
            }
            Activity::Unknown if !lost => {
                return Err(Error::protocol(
                    "the server does not report the state of the connection",
                ));
            }
            Activity::Idle | Activity::Unknown if lost && !client.has_connection_state() => {
                return Ok(());
            }
            Activity::Idle | Activity::Unknown => {
                // The silence until the server was first found idle approximates how long the interruption lasted.
                let first = reached.map_or(silence, |first| first.min(silence));
                reached = Some(first);
                if silence
                    > 2 * first
                        + timeout_with_rtt(RETRANSMISSION_MARGIN_MS, connection.round_trip())
                {
                    return Ok(());
                }
                pause = CHECK_INTERVAL_MS;
            }
        }

        sleep(duration(pause)).await;
    }
}
