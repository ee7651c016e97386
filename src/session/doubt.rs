//! Checks a silent connection from a second one to the same address.
//!
//! Silence alone proves nothing: a server may keep one client waiting for minutes while it serves others,
//! and the network may be slow. So the server is asked about this connection.

use crate::client::{Client, Generation};
use crate::connection::{Link, Work, ask_about};
use crate::error::Error;
use crate::time::{LIMIT, Millis, SLOW, duration, patience};
use tokio::time::{sleep, timeout};

/// Returns once it is proven that the connection in use is dead. Fails if this cannot be found out. `vouch`
/// is called whenever the server is working for the connection.
///
/// TCP retransmits lost data, at the latest after as long as the interruption lasted. If the server still
/// has no work then, a command or its reply is lost. If no command can be lost, the connection is replaced
/// without this delay.
pub(super) async fn until_useless(
    client: &Client,
    witness: &Link,
    vouch: impl Fn(Generation) + Send,
) -> Result<(), Error> {
    let mut pause = SLOW / 4;
    let mut reached: Option<Millis> = None;
    loop {
        let Some(link) = client.pipeline().link().cloned() else { return Ok(()) };
        let late = |_| Error::timed_out("the answer about a silent connection");
        let limit = duration(patience(SLOW, witness.round_trip()));
        let work = timeout(limit, ask_about(witness, &link)).await.map_err(late)??;
        let silence = client.silent_for();
        let lost = link.stream().delivery().is_some_and(|delivery| delivery.unanswered > 0);
        match work {
            Work::Busy => {
                vouch(link.generation);
                reached = None;
                pause = (pause * 2).min(LIMIT / 2);
            }
            Work::Unknown if !lost => return Err(Error::protocol("the server cannot tell")),
            Work::Nothing | Work::Unknown if lost && !client.would_miss_connection() => {
                return Ok(());
            }
            Work::Nothing | Work::Unknown => {
                let first = *reached.insert(reached.map_or(silence, |first| first.min(silence)));
                if silence > 2 * first + patience(SLOW / 2, link.round_trip()) {
                    return Ok(());
                }
                pause = SLOW / 4;
            }
        }
        sleep(duration(pause)).await;
    }
}
