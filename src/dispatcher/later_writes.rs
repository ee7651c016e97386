//! Keeps a retried read from returning what a write has left that was called just after it.
//!
//! If `GET k` and `SET k new` were in flight on a lost connection, both may have run. The read is retried, and any value
//! other than `new` shows that they have not, so it is delivered. With `new`, the earlier value is gone or was the same,
//! and the read fails. The same holds for an empty reply before a deletion. Holding each write until an earlier read of
//! its key is answered would avoid that error, but a process that is killed meanwhile would lose the write.
//!
//! This applies only if the retry goes to the same server process, because the next master rarely has a write whose
//! reply was lost. It does not apply to writes such as `INCR`, whose effect no reply shows.

use super::{Flags, Request};
use crate::connection::Connection;
use crate::resp::{Reply, Tape, read_reply_after_id};
use crate::time::Millis;
use std::collections::BTreeMap;
use std::hash::{BuildHasher, RandomState};

/// A later write has another caller, who does not depend on the order. The core does not see the ticks of JavaScript,
/// but a read is submitted together with the next write of its tick.
const SAME_TICK_MS: Millis = 1;

/// What a write leaves, and a read finds.
#[derive(Hash)]
struct Content<'a> {
    key: &'a [u8],
    field: Option<&'a [u8]>,
    /// `None` if the key or the field does not exist.
    value: Option<&'a [u8]>,
}

/// What the writes in flight on lost connections may have left.
#[derive(Debug)]
pub struct LaterWrites {
    /// The run id of the server process.
    server: String,
    hasher: RandomState,
    /// When each write was submitted, by the hash of its [`Content`] and its sequence.
    writes: BTreeMap<(u64, u64), Millis>,
    /// The sequence of the last of those writes.
    last: u64,
}

impl LaterWrites {
    pub fn new(server: String) -> Self {
        Self { server, hasher: RandomState::new(), writes: BTreeMap::new(), last: 0 }
    }

    /// Adds a request that may have run.
    pub fn add(&mut self, request: &Request) {
        if !request.changes_data() {
            return;
        }
        for (name, arguments) in request.commands() {
            for content in written(&name, &arguments) {
                let hash = self.hasher.hash_one(content);
                self.writes.insert((hash, request.sequence), request.submitted);
                self.last = self.last.max(request.sequence);
            }
        }
    }

    /// True if a read on this connection could see one of the writes.
    pub fn applies_to(&self, connection: &Connection) -> bool {
        !self.writes.is_empty() && connection.identity().is_some_and(|it| it.server == self.server)
    }

    /// True if no read from before the writes can follow `executed`.
    pub fn ends_with(&self, executed: &Request) -> bool {
        executed.sequence >= self.last
    }

    /// True if `reply` has what a later write may have left, and the caller of `read` accepts an error.
    pub fn show_in(&self, read: &Request, reply: &Tape) -> bool {
        if !read.flags.is_read() || read.flags.intersects(Flags::RESENT | Flags::KEYLESS) {
            return false;
        }
        let commands = read.commands();
        let [(name, arguments)] = &commands[..] else { return false };

        found(name, arguments, &read_reply_after_id(reply)).into_iter().any(|content| {
            let hash = self.hasher.hash_one(content);
            // If a write before the read leaves the same content, the first attempt could have found it too.
            let first_write = self.writes.range((hash, 0)..=(hash, u64::MAX)).next();
            first_write.is_some_and(|(&(_, sequence), &at)| {
                sequence > read.sequence && at <= read.submitted + SAME_TICK_MS
            })
        })
    }
}

/// Returns what a write leaves, if its arguments tell that.
fn written<'a>(name: &[u8], arguments: &[&'a [u8]]) -> Vec<Content<'a>> {
    let content = |key, field, value| Content { key, field, value };
    match (name, arguments) {
        (b"set" | b"setnx" | b"getset", &[key, value, ..])
        | (b"setex" | b"psetex", &[key, _, value]) => vec![content(key, None, Some(value))],
        (b"mset" | b"msetnx", pairs) => {
            let pairs = pairs.as_chunks().0.iter();
            pairs.map(|&[key, value]| content(key, None, Some(value))).collect()
        }
        (b"hset" | b"hmset" | b"hsetnx", &[key, ref pairs @ ..]) => {
            let pairs = pairs.as_chunks().0.iter();
            pairs.map(|&[field, value]| content(key, Some(field), Some(value))).collect()
        }
        (b"del" | b"unlink" | b"getdel", keys) => {
            keys.iter().map(|&key| content(key, None, None)).collect()
        }
        (b"hdel", &[key, ref fields @ ..]) => {
            fields.iter().map(|&field| content(key, Some(field), None)).collect()
        }
        _ => Vec::new(),
    }
}

/// Returns what a read has found. An empty reply may be due to a missing key.
fn found<'a>(name: &[u8], arguments: &[&'a [u8]], reply: &'a Reply) -> Vec<Content<'a>> {
    let values = match reply {
        Reply::Array(values) => values,
        value => std::slice::from_ref(value),
    };
    let content = |key, field, value: &'a Reply| match value {
        Reply::Text(text) => Some(Content { key, field, value: Some(text.as_bytes()) }),
        Reply::Bytes(bytes) => Some(Content { key, field, value: Some(bytes) }),
        Reply::Nil => Some(Content { key, field, value: None }),
        _ => None,
    };
    let is_nothing = |value: &Reply| *value == Reply::Nil || *value == Reply::Map(Vec::new());

    let Some((&key, fields)) = arguments.split_first() else { return Vec::new() };
    let mut contents: Vec<_> = match name {
        b"get" | b"mget" => {
            let pairs = arguments.iter().zip(values);
            pairs.filter_map(|(&key, value)| content(key, None, value)).collect()
        }
        b"hget" | b"hmget" => {
            let pairs = fields.iter().zip(values);
            pairs.filter_map(|(&field, value)| content(key, Some(field), value)).collect()
        }
        _ => Vec::new(),
    };
    if values.iter().all(is_nothing) {
        contents.push(Content { key, field: None, value: None });
    }
    contents
}
