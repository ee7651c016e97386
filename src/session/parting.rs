//! When another node replaces a responsive one: finds out whether the unanswered commands were executed.
//!
//! Most of them are answered at once. But before a planned switch, the server may hold writes (`CLIENT
//! PAUSE ... WRITE`). These were not executed, and never will be after their connection is closed. A second
//! connection checks this and closes the first one in a single transaction.

use crate::client::{Client, Input};
use crate::config::Config;
use crate::connection::{Link, close_postponed, dial};
use crate::pipeline::Pipeline;
use crate::time::{MOMENT, Millis, SLOW, TICK, duration, millis, patience};
use std::sync::Arc;
use std::time::Instant;
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};

/// Settles the unanswered commands of a connection before another one replaces it.
pub(super) struct Parting {
    from: Arc<Link>,
    since: Instant,
    second: JoinHandle<Option<Link>>,
}

impl Parting {
    /// Connects to the node a second time, while the client connects to its successor.
    pub fn prepare(config: &Arc<Config>, from: Arc<Link>) -> Self {
        let (config, old) = (Arc::clone(config), Arc::clone(&from));
        let second = tokio::spawn(async move {
            let way = dial(&config, old.node.clone(), old.database, old.generation);
            Some(Box::pin(way).await.ok()?.0)
        });
        Self { from, since: Instant::now(), second }
    }

    /// True if it is about this connection.
    pub fn is_from(&self, link: &Link) -> bool {
        self.from.generation == link.generation
    }

    /// Waits for the last replies, of a node that may be silent for `busy`. True if it has confirmed that the remaining
    /// commands were not executed.
    pub async fn settle(mut self, client: &Client, busy: Millis) -> bool {
        let line = self.from.round_trip();
        let sign_of_life = patience(TICK, line).saturating_sub(millis(self.since.elapsed()));
        let wait = sign_of_life.max(busy.saturating_sub(client.unanswered_for()));
        let work = async {
            tokio::select! {
                () = wait_while(client, Pipeline::has_unrepeatable) => false,
                nothing_ran = self.close(client, wait) => nothing_ran,
            }
        };
        timeout(duration(wait + patience(SLOW, line)), Box::pin(work)).await.unwrap_or(false)
    }

    /// Makes the server close the connection, and reads what it has sent before.
    async fn close(&mut self, client: &Client, wait: Millis) -> bool {
        let Some(postponed) = self.ask_to_close(wait).await else {
            // Replies may be on their way.
            sleep(duration(TICK / 2 + self.from.round_trip())).await;
            return false;
        };
        loop {
            client.catch_up();
            if self.from.why_ended().is_some() {
                // After a reset some replies may be missing.
                return postponed && self.from.stream().has_ended();
            }
            sleep(duration(MOMENT)).await;
        }
    }

    /// True if the server holds the unanswered commands. `None` if it does not answer, or may not.
    async fn ask_to_close(&mut self, wait: Millis) -> Option<bool> {
        let second = timeout(duration(wait), &mut self.second).await.ok()?.ok()??;
        close_postponed(&second, &self.from).await.ok()?
    }
}

impl Drop for Parting {
    fn drop(&mut self) {
        self.second.abort();
    }
}

/// For `disconnect(true)`: from now on nothing is sent on the connection. The future has it replaced when its replies
/// are there, or after as long as ioredis waits for them.
pub fn reconnect(client: Arc<Client>) -> impl Future<Output = ()> {
    let used = |client: &Client| client.pipeline().link().map(|link| link.generation);
    client.pipeline().retire();
    let before = used(&client);
    async move {
        let _ = timeout(duration(2 * SLOW), wait_while(&client, Pipeline::awaits_replies)).await;
        if used(&client) == before {
            client.tell(Input::Reconnect);
        }
    }
}

async fn wait_while(client: &Client, is_unanswered: fn(&Pipeline) -> bool) {
    while is_unanswered(&client.pipeline()) {
        sleep(duration(MOMENT)).await;
        client.catch_up();
    }
}
