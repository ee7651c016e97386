//! Reads from the connection in use, decodes replies, and settles the requests that they answer.
//!
//! Whichever thread waits for the socket does this, see `tasks.rs`.

use super::Client;
use super::end::{CLOSED_BY_CLIENT, CLOSED_BY_SERVER, ReadError};
use super::for_session::Heard;
use super::messages::Messages;
use super::verdict::Verdict;
use crate::connection::{Link, Replication};
use crate::contain::contain;
use crate::pipeline::{Answered, Answers, Expected, Flags, Note, Pipeline};
use crate::resp::{Decoder, Mark, Progress, Reply, Shapes, Tape, read_reply};
use std::cell::Cell;
use std::collections::VecDeque;
use std::io::ErrorKind;
use std::sync::atomic::Ordering;

/// Bytes per read.
const READ: usize = 64 * 1024;
/// With this many bytes of replies, JavaScript gets them before more is read.
const HAND_ON: usize = 256 * 1024;
/// Memory that the tape keeps for the next replies.
const KEEP: usize = 16 * 1024;

thread_local! {
    /// Room for what is read. A thread reads one connection after the other, so they share it.
    static ROOM: Cell<Vec<u8>> = const { Cell::new(Vec::new()) };
}

/// The result of receiving.
#[derive(Debug, PartialEq, Eq)]
pub enum Received {
    /// Everything that had arrived.
    Everything,
    /// There is more to read.
    Part,
    /// The connection has ended, for this reason.
    End(String),
}

/// A request whose replies are being read.
pub(super) struct Current {
    pub(super) expected: Expected,
    /// Replies that are not complete; none while the answer to its probe is read.
    pub(super) missing: u32,
    /// Where it begins on the tape, with its id.
    start: Mark,
    /// Where the current reply begins.
    pub(super) reply: Mark,
    verdict: Verdict,
}

/// What was received on the connection in use, until complete replies can be passed on.
#[derive(Default)]
pub struct Inbox {
    /// The connection; nothing is read from earlier ones.
    pub(super) generation: u64,
    /// Bytes of an incomplete line, in front of what is read next.
    kept: Vec<u8>,
    pub(super) decoder: Decoder,
    shapes: Shapes,
    /// The next requests to be answered.
    expected: VecDeque<Expected>,
    /// The one that is being answered.
    pub(super) current: Option<Current>,
    /// Replies to the completely answered ones, and to this one.
    pub(super) tape: Tape,
    /// The answer to a probe has not come together with the reply before it.
    is_probe_apart: bool,
    /// Room for the answer to a probe.
    own: Tape,
    /// Completely answered requests that are still in the pipeline.
    answers: Answers,
    pub(super) messages: Messages,
    /// A command of the application was answered.
    used: bool,
    /// For the session.
    heard: Vec<Heard>,
}

impl Inbox {
    /// An empty one.
    pub fn new(generation: u64) -> Self {
        Self { generation, ..Self::default() }
    }

    /// Reads what has arrived, and settles the answered requests.
    ///
    /// Ends the connection after a panic, because the next reply could not be matched with its request.
    pub fn receive(&mut self, client: &Client, link: &Link) -> Received {
        if let Some(reason) = link.why_ended() {
            return Received::End(reason.to_owned());
        }
        if self.generation != link.generation {
            return Received::End(CLOSED_BY_CLIENT.to_owned());
        }
        let received = contain(|| self.receive_or_panic(client, link))
            .unwrap_or_else(|panic| Received::End(client.tell_end(link, panic)));
        if let Received::End(reason) = &received {
            link.end(reason.clone());
        }
        received
    }

    fn receive_or_panic(&mut self, client: &Client, link: &Link) -> Received {
        let received =
            if client.outbox.is_full() { Received::Part } else { self.read(client, link) };
        // Also at the end of the connection: answered commands were executed, and must not be sent again.
        let handed_on = self.hand_on(client, link);
        client.heard(link.generation, &mut self.heard);
        handed_on.map_or_else(|failure| Received::End(failure.tell(client, link)), |()| received)
    }

    fn read(&mut self, client: &Client, link: &Link) -> Received {
        let mut room = ROOM.take();
        room.resize(READ, 0);
        let received = self.read_into(&mut room, client, link);
        ROOM.set(room);
        received
    }

    fn read_into(&mut self, room: &mut [u8], client: &Client, link: &Link) -> Received {
        loop {
            let kept = self.kept.len();
            room[..kept].copy_from_slice(&self.kept);
            let offered = room.len() - kept;
            let read = match link.stream().read(&mut room[kept..]) {
                Ok(0) => return Received::End(CLOSED_BY_SERVER.to_owned()),
                Ok(read) => read,
                Err(error) if error.kind() == ErrorKind::WouldBlock => return Received::Everything,
                Err(error) if error.kind() == ErrorKind::Interrupted => continue,
                Err(error) => return Received::End(error.to_string()),
            };
            link.received_at(client.now());
            client.received.fetch_add(read as u64, Ordering::Relaxed);
            if let Err(failure) = self.decode(client, &room[..kept + read]) {
                return Received::End(failure.tell(client, link));
            }
            if self.tape.size() + self.messages.size() > HAND_ON {
                return Received::Part;
            }
            // New data will be announced again. But TLS may have read more than it has returned, and the
            // runtime is told only once of data and the end of the connection behind it.
            let stream = link.stream();
            if read < offered && !stream.is_encrypted() && stream.poller.is_by_loop() {
                return Received::Everything;
            }
        }
    }

    /// Decodes what was read, and keeps an incomplete line.
    fn decode(&mut self, client: &Client, mut input: &[u8]) -> Result<(), ReadError> {
        while let Some(&first) = input.first() {
            let step = if self.may_be_message(client, first) {
                self.decode_frame(client, input)?
            } else {
                self.decode_reply(client, input)?
            };
            if step == 0 {
                break;
            }
            input = &input[step..];
            client.faults.at("decode");
        }
        let awaits_probe = self.current.as_ref().is_some_and(|current| current.missing == 0);
        self.is_probe_apart |= awaits_probe && input.is_empty() && !self.decoder.is_mid_reply();
        self.kept.clear();
        self.kept.extend_from_slice(input);
        Ok(())
    }

    /// Decodes more of a reply. Returns the number of decoded bytes.
    fn decode_reply(&mut self, client: &Client, input: &[u8]) -> Result<usize, ReadError> {
        if self.current.is_none() {
            self.begin_answer(client)?;
        }
        let Some(current) = &mut self.current else { return Ok(0) };
        let first = (!self.decoder.is_mid_reply()).then(|| input[0]);
        if first == Some(b'>') {
            // RESP2 has no push messages, and no request is waiting for this reply.
            return Err(ReadError::Unasked);
        }
        let Current { expected, missing, verdict, .. } = current;
        let flags = if *missing > 0 { expected.flags } else { Flags::internal() };
        if first.is_some() {
            current.reply = self.tape.mark();
            if *missing == 1 && flags.has(Flags::TRANSACTION) {
                verdict.is_conflict = input.starts_with(b"*-1") || input[0] == b'_';
            }
        }
        let progress = self.decoder.decode(input, flags.has(Flags::BYTES), &mut self.tape)?;
        let (Progress::Partial(used) | Progress::Complete(used)) = progress;
        if let Progress::Complete(_) = progress {
            if flags.has(Flags::OBJECT) {
                self.shapes.make_object(&mut self.tape, current.reply, &client.shapes);
            }
            let error = (first == Some(b'-')).then_some(&input[1..used]);
            self.finish_reply(error)?;
        }
        Ok(used)
    }

    /// The flags of the request that the next reply answers.
    pub(super) fn next_flags(&mut self, client: &Client) -> Option<Flags> {
        if let Some(current) = &self.current {
            return Some(current.expected.flags);
        }
        if self.expected.is_empty() {
            let answered = self.answers.count;
            client.pipeline().expected(self.generation, answered, &mut self.expected);
        }
        self.expected.front().map(|next| next.flags)
    }

    /// Looks at the flags of the next requests again, because some were given up.
    pub(super) fn look_again(&mut self, pipeline: &Pipeline) {
        self.expected.clear();
        pipeline.expected(self.generation, 0, &mut self.expected);
        if let Some(current) = &mut self.current
            && let Some(same) = self.expected.pop_front()
        {
            current.expected.flags = same.flags;
        }
    }

    /// The next reply on the tape answers the oldest request.
    pub(super) fn begin_answer(&mut self, client: &Client) -> Result<(), ReadError> {
        self.next_flags(client);
        let expected = self.expected.pop_front().ok_or(ReadError::Unasked)?;
        let start = self.tape.mark();
        self.tape.push_id(expected.id);
        let (missing, reply) = (expected.replies, self.tape.mark());
        let verdict = Verdict::default();
        self.current = Some(Current { expected, missing, start, reply, verdict });
        Ok(())
    }

    /// One reply of the current request is complete; if it is an error, with this line.
    pub(super) fn finish_reply(&mut self, error: Option<&[u8]>) -> Result<(), ReadError> {
        let Some(current) = &mut self.current else { return Ok(()) };
        let flags = current.expected.flags;
        let is_wait = flags.has(Flags::INTERNAL) && flags.has(Flags::DURABLE);
        if current.missing == 0 {
            let start = current.reply;
            let said = Replication::parse(&self.take_reply(start));
            if flags.has(Flags::INTERNAL) {
                self.hear(Heard::Role(said.role));
            }
            let is_apart = std::mem::take(&mut self.is_probe_apart);
            self.answers.probes.push((self.answers.count, said, is_apart));
        } else {
            match error.map(<[u8]>::trim_ascii_end) {
                Some(_) if is_wait => {}
                // The core's only other command is the `SELECT` of a new connection.
                Some(text) if flags.has(Flags::INTERNAL) => {
                    return Err(ReadError::Database(String::from_utf8_lossy(text).into_owned()));
                }
                Some(text) => current.verdict.note_error(&current.expected, current.missing, text),
                None => {}
            }
            current.verdict.is_error = error.is_some();
            current.missing -= 1;
            if current.missing > 0 || current.expected.is_probed {
                return Ok(());
            }
        }
        let Some(Current { start, reply, verdict, .. }) = self.current.take() else {
            return Ok(());
        };
        self.used |= !flags.has(Flags::INTERNAL);
        let has_failed = verdict.is_error || verdict.is_conflict;
        let note = if is_wait {
            Some(Note::Wait(self.take_reply(reply)))
        } else if let Some((kind, text)) = verdict.refusal(flags) {
            self.hear(Heard::Refused(kind));
            Some(Note::Refused(kind, text))
        } else if has_failed {
            Some(Note::Failed)
        } else {
            flags.has(Flags::SELECT).then_some(Note::Selected)
        };
        // A refused request is answered later. The id of an abandoned one may belong to another command by now.
        if flags.has(Flags::ABANDONED | Flags::INTERNAL) || matches!(note, Some(Note::Refused(..)))
        {
            self.tape.rewind(start);
        }
        self.answers.starts.push(start);
        self.answers.notes.extend(note.map(|note| (self.answers.count, note)));
        self.answers.count += 1;
        Ok(())
    }

    /// Removes the reply that begins at `start` from the tape, because it is meant for the core.
    fn take_reply(&mut self, start: Mark) -> Reply {
        self.tape.split_off(start, &mut self.own);
        let reply = read_reply(&self.own);
        self.own.clear(KEEP);
        reply
    }

    /// The session needs to know only once if many replies say the same.
    fn hear(&mut self, heard: Heard) {
        if self.heard.last() != Some(&heard) {
            self.heard.push(heard);
        }
    }

    /// Passes complete replies to the client, or drops them if the connection was detached.
    fn hand_on(&mut self, client: &Client, link: &Link) -> Result<(), ReadError> {
        self.hand_on_messages(client);
        link.subscribe(self.messages.are_subscribed());
        if self.answers.count == 0 {
            return Ok(());
        }
        if self.used {
            link.mark_used();
        }
        let mut rest = Tape::default();
        if let Some(current) = &mut self.current {
            self.tape.split_off(current.start, &mut rest);
            self.decoder.moved(current.start);
            current.reply = current.reply.since(current.start);
            current.start = Mark::default();
        }
        // After a process pause, replies are withheld until the Sentinels have been read.
        client.notice_standstill(link.last_received());
        let answered = client.answered(link.generation, &mut self.answers, &mut self.tape);
        self.answers.clear();
        self.tape.clear(KEEP);
        if self.current.is_some() {
            std::mem::swap(&mut self.tape, &mut rest);
        }
        if answered == Answered::TooEarly { Err(ReadError::TooEarly) } else { Ok(()) }
    }
}
