//! Connects to a node for the machine.

use super::doubt::until_useless;
use crate::address::Address;
use crate::client::{Client, Generation, Input};
use crate::config::Config;
use crate::connection::{Conversation, Link, Probe, Replication, Role, dial};
use crate::error::Error;
use crate::pipeline::ask_reply_limit;
use crate::session::actions::Purpose;
use crate::time::{TICK, duration, millis, pause_after};
use std::time::Instant;
use tokio::time::sleep;

/// Connects to a node. If it loads its data, waits for that; if its promotion is expected, until it reports itself as
/// master; if there is a silent connection to it, until that one is proven to be dead.
pub(super) async fn reach(
    config: &Config,
    client: &Client,
    node: Address,
    generation: Generation,
    purpose: Purpose,
) -> Result<(Link, Replication), Error> {
    let mut loading_since = None;
    let (link, mut said) = loop {
        let database = client.pipeline().database();
        match dial(config, node.clone(), database, generation).await {
            // No failed attempt: `retryStrategy` and `maxRetriesPerRequest` would give up on a server that is well.
            Err(error) if error.is_loading() && purpose == Purpose::Serve => {
                let since = loading_since.get_or_insert_with(|| {
                    client.tell(Input::DialWaits(error));
                    Instant::now()
                });
                sleep(duration(pause_after(millis(since.elapsed())).max(TICK))).await;
            }
            dialled => break dialled?,
        }
    };
    client.pipeline().tracker.learn(&said);
    let since = Instant::now();
    while purpose == Purpose::Promote && said.role != Role::Master {
        sleep(duration(pause_after(millis(since.elapsed())))).await;
        if let Some(probe) = link.allowed(&[Probe::Info, Probe::Role]) {
            said = Conversation::new(&link).probe(probe).await?;
        }
    }
    if purpose == Purpose::Witness {
        until_useless(client, &link, |silent| client.tell(Input::LinkBusy(silent))).await?;
    }
    let suspects = client.pipeline().suspects_at(&link);
    if suspects && let Some(limits) = ask_reply_limit(&link).await? {
        client.pipeline().set_reply_limit(limits);
    }
    Ok((link, said))
}
