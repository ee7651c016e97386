//! The tasks of the runtime that serve a connection: one reads, the other continues interrupted writes.
//!
//! The event loop of JavaScript waits for replies itself if it can, because a thread switch would cost more
//! than the rest of a single command. Then the reading task only has what JavaScript should not take at
//! once, and the end of the connection. The session also reads at each of its ticks, in case the event loop
//! is busy.

use super::Client;
use super::end::{CLOSED_BY_CLIENT, CLOSED_BY_SERVER};
use super::inbox::Received;
use crate::connection::{Link, LoopSeat};
use crate::contain::contain_task;
use crate::error::Error;
use crate::outbox::Notice;
use crate::pipeline::Flushed;
use crate::time::SLOW;
use std::sync::{Arc, PoisonError};

/// [`CLOSED_BY_SERVER`] so soon after a pause in reading that the pause is the likely reason.
const TOO_SLOW: &str = "closed by the server, because this process read too slowly \
    (client-output-buffer-limit)";

/// Reads from an attached connection until it ends. Returns the reason.
pub async fn read_replies(client: Arc<Client>, link: Arc<Link>) -> String {
    let writing = keep_writing(Arc::clone(&client), Arc::clone(&link));
    let mut writer = tokio::spawn(contain_task(writing));
    client.hand_to_loop(&link);
    let reason = tokio::select! {
        reason = read_until_end(&client, &link) => reason,
        // Received data may be the reason.
        () = link.closed() => link.why_ended().unwrap_or(CLOSED_BY_CLIENT).to_owned(),
        Ok(Err(panic)) = &mut writer => client.tell_end(&link, panic),
    };
    writer.abort();
    reason
}

/// Continues writing when the socket has room again. The reader reports a broken connection; only panics
/// are errors.
async fn keep_writing(client: Arc<Client>, link: Arc<Link>) -> Result<(), Error> {
    loop {
        link.write_wanted().await;
        loop {
            if link.stream().writable().await.is_err() || link.stream().flush_records().is_err() {
                return Ok(());
            }
            match client.flush_for(link.generation) {
                Flushed::Everything => break,
                Flushed::Blocked => {}
                // A broken socket is always writable, so this loop would block all clients of the process.
                Flushed::Broken => return Ok(()),
            }
        }
    }
}

async fn read_until_end(client: &Client, link: &Link) -> String {
    let mut last_pause = None;
    loop {
        tokio::select! {
            readable = link.stream().readable() => if let Err(error) = readable {
                return error.to_string();
            },
            () = link.read_wanted() => {}
        }
        loop {
            if wait_for_room(client, link).await {
                last_pause = Some(client.now());
            }
            let is_awake = client.outbox.is_collected();
            match client.receive_from(link) {
                Received::End(reason) if reason == CLOSED_BY_SERVER => {
                    let behind = last_pause.is_some_and(|at| client.now() < at + SLOW);
                    return if behind { TOO_SLOW.to_owned() } else { reason };
                }
                Received::End(reason) => return reason,
                Received::Part => tokio::task::yield_now().await,
                Received::Everything => {
                    // While JavaScript is busy, nobody else would read before the next tick.
                    if is_awake {
                        client.hand_to_loop(link);
                    }
                    break;
                }
            }
        }
    }
}

/// Stops reading until JavaScript has collected earlier replies. False if that was not necessary.
async fn wait_for_room(client: &Client, link: &Link) -> bool {
    if !client.outbox.is_full() {
        return false;
    }
    let since = client.now();
    link.pause_reading(true);
    client.outbox.room().await;
    let now = client.now();
    // The server was not silent; this side did not read.
    link.received_at(now);
    link.pause_reading(false);
    let paused = now.saturating_sub(since);
    client.pauses.add(paused);
    if paused >= SLOW {
        client.outbox.notify(Notice::Warning(
            "REDIS_READING_PAUSED",
            format!(
                "this process was too busy to take its replies and messages: for {paused} ms nothing more was read from {}",
                link.node
            ),
        ));
    }
    true
}

/// Has the runtime read and wait from now on.
pub fn hand_to_runtime(link: &Link) {
    link.move_to_runtime();
    link.want_read();
}

impl Client {
    /// From now on the event loop may wait for connections and call [`Client::receive`].
    ///
    /// `None` ends that, and closes a descriptor that would otherwise stay open until the client is
    /// garbage-collected.
    pub fn set_event_loop(&self, event_loop: Option<LoopSeat>) {
        *self.event_loop.lock().unwrap_or_else(PoisonError::into_inner) = event_loop;
    }

    /// Makes the event loop wait for data on `link`, if it can.
    fn hand_to_loop(&self, link: &Link) {
        // Any amount of messages may arrive, so they are decoded in parallel to JavaScript.
        if self.listens() || link.is_subscribed() {
            return;
        }
        if let Some(seat) = &*self.event_loop.lock().unwrap_or_else(PoisonError::into_inner)
            && link.stream().poller.move_to_loop(seat).is_err()
        {
            // No descriptors or memory: the runtime continues.
            link.move_to_runtime();
        }
    }

    /// The event loop does not receive any more; the runtime does.
    pub fn move_to_runtime(&self) {
        if let Some(link) = self.pipeline().link() {
            hand_to_runtime(link);
        }
    }

    /// Receives what nobody has read yet, because JavaScript is busy or the process has stood still: these replies
    /// arrived in time. If there were any, the runtime reads until JavaScript has collected them.
    pub fn catch_up(&self) {
        self.receive();
        if !self.outbox.is_collected() {
            self.move_to_runtime();
        }
    }

    /// Continues writing for connection `generation`.
    pub(super) fn flush_for(&self, generation: u64) -> Flushed {
        let mut pipeline = self.pipeline();
        self.faults.at("write");
        if pipeline.uses(generation) { pipeline.flush() } else { Flushed::Everything }
    }
}
