//! The push messages and the subscriptions of one connection.

use crate::resp::{Decoder, Mark, Reply, Tape};

/// Holds frames that may be push messages. Only a complete frame shows whether it is a reply.
#[derive(Default)]
pub struct Messages {
    pub tape: Tape,
    /// Frames have their own decoder, because a push message can interrupt a reply.
    pub decoder: Decoder,
    /// Where the current frame begins.
    pub frame: Option<Mark>,
    /// The numbers of subscriptions on this connection: to channels and patterns, and to sharded channels.
    subscriptions: [i64; 2],
    /// The server marks push messages, because it has accepted RESP3.
    pub are_marked: bool,
}

impl Messages {
    /// The number of bytes that were not delivered yet.
    pub fn size(&self) -> usize {
        self.tape.size()
    }

    /// True while the connection has subscriptions.
    pub fn are_subscribed(&self) -> bool {
        self.subscriptions != [0; 2]
    }

    /// Records the number of subscriptions that the last confirmation of a request reports.
    pub fn note(&mut self, confirmation: &[Reply]) {
        if let [Reply::Bytes(kind), _, Reply::Integer(count)] = confirmation {
            let of_shards = kind.starts_with(b"ss") || kind.starts_with(b"sun");
            self.subscriptions[usize::from(of_shards)] = *count;
        }
    }
}
