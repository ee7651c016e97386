//! Separates replies from push messages: messages of subscriptions, lines of `MONITOR`, and RESP3 pushes.

use super::Client;
use super::end::ReadError;
use super::inbox::Inbox;
use crate::config::ProtocolMode;
use crate::dispatcher::Flags;
use crate::resp::{Mark, Progress, Reply, Tape, is_confirmation, is_push, read_reply};

/// The id of push messages on the tape. `lib/connection/connection.js` has the same value.
const PUSH_ID: u32 = u32::MAX;

/// Holds frames that may be push messages. Only a complete frame shows whether it is a reply.
#[derive(Default)]
pub struct Messages {
    tape: Tape,
    /// Where the current frame begins.
    frame: Option<Mark>,
    /// The numbers of subscriptions on this connection: to channels and patterns, and to sharded channels.
    subscriptions: [i64; 2],
    /// The server marks push messages, because it has accepted RESP3.
    are_marked: bool,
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
    fn note(&mut self, confirmation: &[Reply]) {
        if let [Reply::Bytes(kind), _, Reply::Integer(count)] = confirmation {
            let of_shards = kind.starts_with(b"ss") || kind.starts_with(b"sun");
            self.subscriptions[usize::from(of_shards)] = *count;
        }
    }
}

impl Inbox {
    /// True if the frame that begins with the byte `next` may be a push message.
    pub(super) fn may_be_message(&mut self, client: &Client, next: u8) -> bool {
        if self.messages.frame.is_some() || client.is_monitor() {
            return true;
        }
        if self.decoder.is_mid_reply() {
            return false;
        }
        if client.protocol == ProtocolMode::Resp3 && next == b'>' {
            self.messages.are_marked = true;
            return true;
        }
        self.messages.are_subscribed() && !self.messages.are_marked
            || self.awaits_confirmation(client)
    }

    /// True if the next reply belongs to `SUBSCRIBE` or a similar command.
    fn awaits_confirmation(&mut self, client: &Client) -> bool {
        self.next_flags(client).is_some_and(|flags| flags.has(Flags::SUBSCRIPTION))
    }

    /// Decodes more of a frame. Returns the number of decoded bytes.
    pub(super) fn decode_frame(
        &mut self,
        client: &Client,
        input: &[u8],
    ) -> Result<usize, ReadError> {
        let tape = &mut self.messages.tape;
        let start = *self.messages.frame.get_or_insert_with(|| {
            let start = tape.mark();
            tape.push_id(PUSH_ID);
            start
        });
        let is_error = !self.decoder.is_mid_reply() && input[0] == b'-';
        let used = match self.decoder.decode(input, true, tape)? {
            Progress::Partial(used) => return Ok(used),
            Progress::Complete(used) => used,
        };
        self.messages.frame = None;
        let tape = &self.messages.tape;
        let answers = if self.messages.are_marked {
            (is_error || is_confirmation(tape, start)) && self.awaits_confirmation(client)
        } else {
            !is_push(tape, start)
        };
        if answers {
            let mut reply = Tape::default();
            self.messages.tape.split_off(start, &mut reply);
            // Removes the push id, because the reply gets the id of its request.
            reply.words.remove(0);
            self.append_reply(client, reply)?;
            self.finish_reply(is_error.then_some(&input[1..used]))?;
        }
        Ok(used)
    }

    fn append_reply(&mut self, client: &Client, mut reply: Tape) -> Result<(), ReadError> {
        if self.current.is_none() {
            self.begin_request(client)?;
        }
        if let Some(current) = &mut self.current
            && current.expected.flags.has(Flags::SUBSCRIPTION)
        {
            match read_reply(&reply) {
                Reply::Array(parts) if current.missing == 1 => self.messages.note(&parts),
                Reply::Array(_) => reply.clear(0),
                // There is one error for all channels.
                _ => current.missing = 1,
            }
        }
        if let Some(current) = &mut self.current {
            current.reply = self.tape.mark();
        }
        self.tape.append(&mut reply);
        Ok(())
    }

    /// Passes complete messages to the client.
    pub(super) fn deliver_messages(&mut self, client: &Client) {
        let Messages { tape, frame, .. } = &mut self.messages;
        let mut rest = Tape::default();
        if let Some(start) = frame {
            tape.split_off(*start, &mut rest);
            self.decoder.moved(*start);
            *start = Mark::default();
        }
        if !tape.is_empty() {
            client.deliver_messages(self.generation, tape);
        }
        std::mem::swap(tape, &mut rest);
    }
}
