//! Separates replies from push messages: messages of subscriptions, lines of `MONITOR`, and RESP3 pushes.

use super::Inbox;
use super::messages::Messages;
use crate::client::Client;
use crate::client::end::ReadError;
use crate::config::ProtocolMode;
use crate::dispatcher::Flags;
use crate::resp::{Mark, Progress, Reply, Tape, is_confirmation, is_push, read_reply};

/// The id of push messages on the tape. `lib/connection/connection.js` has the same value.
const PUSH_ID: u32 = u32::MAX;

impl Inbox {
    /// True if the frame that begins with the byte `next` may be a push message.
    pub(super) fn may_be_message(&mut self, client: &Client, next: u8) -> bool {
        if self.messages.frame.is_some() || client.is_monitor() {
            return true;
        }

        // Older servers also send a push message between the elements of a reply, without counting it as one. Redis 7.0
        // does so if a transaction publishes to a channel of its own connection, and Redis 6.2.6 with invalidations.
        if client.protocol == ProtocolMode::Resp3 && next == b'>' && !self.decoder.is_mid_text() {
            self.messages.are_marked = true;
            return true;
        }
        if self.decoder.is_mid_reply() {
            return false;
        }

        let has_unmarked_messages = self.messages.are_subscribed() && !self.messages.are_marked;
        has_unmarked_messages || self.awaits_confirmation(client)
    }

    /// True if the next reply belongs to `SUBSCRIBE` or a similar command.
    fn awaits_confirmation(&mut self, client: &Client) -> bool {
        self.next_flags(client).is_some_and(|flags| flags.contains(Flags::SUBSCRIPTION))
    }

    /// Decodes more of a frame. Returns the number of decoded bytes.
    pub(super) fn decode_frame(
        &mut self,
        client: &Client,
        input: &[u8],
    ) -> Result<usize, ReadError> {
        let Messages { tape, decoder, frame, .. } = &mut self.messages;
        let start = *frame.get_or_insert_with(|| {
            let start = tape.mark();
            tape.push_id(PUSH_ID);
            start
        });

        let is_error = !decoder.is_mid_reply() && input[0] == b'-';
        let used = match decoder.decode(input, true, tape)? {
            Progress::Partial(used) => return Ok(used),
            Progress::Complete(used) => used,
        };

        self.messages.frame = None;
        let tape = &self.messages.tape;
        let is_reply = if self.messages.are_marked {
            (is_error || is_confirmation(tape, start)) && self.awaits_confirmation(client)
        } else {
            !is_push(tape, start)
        };

        if is_reply {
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
            && current.expected.flags.contains(Flags::SUBSCRIPTION)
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
        let Messages { tape, decoder, frame, .. } = &mut self.messages;
        let mut rest = Tape::default();
        if let Some(start) = frame {
            tape.split_off(*start, &mut rest);
            decoder.moved(*start);
            *start = Mark::default();
        }
        if !tape.is_empty() {
            client.deliver_messages(self.generation, tape);
        }
        std::mem::swap(tape, &mut rest);
    }
}
