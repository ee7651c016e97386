//! Connects to a node for the machine.

use super::doubt::until_useless;
use crate::address::Address;
use crate::client::{Client, Generation, Input};
use crate::config::Config;
use crate::connection::{Conversation, Link, Probe, Replication, Role, dial};
use crate::error::Error;
use crate::pipeline::ask_reply_limit;
use crate::session::actions::Purpose;
use crate::time::{duration, millis, pause_after};
use std::time::Instant;
use tokio::time::sleep;

/// Connects to a node. If its promotion is expected, waits until it reports itself as master; if there is a
/// silent connection to it, until that one is proven to be dead.
pub(super) async fn reach(
    config: &Config,
    client: &Client,
    node: Address,
    generation: Generation,
    purpose: Purpose,
) -> Result<(Link, Replication), Error> {
    let database = client.pipeline().database();
    let (link, mut said) = dial(config, node, database, generation).await?;
    if let (Some(journal), Some(history)) = (&mut client.pipeline().journal, &said.history) {
        journal.learn(history);
    }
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
