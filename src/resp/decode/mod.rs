//! An incremental RESP decoder that writes tokens as it goes and can stop at any byte.

mod limits;
mod parts;
mod scalar;

use super::tape::{Mark, Tape, token};
use limits::{
    MAX_ANNOUNCED_BYTES, MAX_ANNOUNCED_ITEMS, MAX_BUFFERED_LINE_BYTES, MAX_DEPTH, MAX_ITEMS,
    MAX_REPLY_BYTES,
};
use parts::{Kind, Open};
use scalar::{big_number, boolean, double, integer, nil, simple, text_after};

pub use limits::DecodeError;

const TOO_LARGE: &[u8] =
    b"TOOLONG the command was executed, and its reply was dropped: it is larger than 4 GB, or has more than 33554432 elements";

/// What a call to [`Decoder::decode`] achieved.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Progress {
    /// The input was used up to the given byte and the reply is not complete. Only 0 means that more input is needed.
    Partial(usize),
    /// The reply is complete and ended at the given byte.
    Complete(usize),
}

/// Decodes one reply at a time; keeps its place when the input ends early.
#[derive(Debug, Default)]
pub struct Decoder {
    /// Elements still missing, for each open aggregate.
    open: Vec<usize>,
    /// The string that is being decoded, if it is incomplete.
    text: Option<Open>,
    /// True between the first byte of a reply and its end.
    started: bool,
    /// Elements that the aggregates of the reply announced, and its bytes so far.
    items: usize,
    size: usize,
    /// Where the reply begins on the tape.
    begin: Mark,
    /// How much of an incomplete line was already searched for its end. Without this, a peer that sends one byte at a
    /// time would cause quadratic work.
    searched: usize,
    /// RESP3 attributes, which may be nested, are read and dropped. This has the aggregate depth at which each ends.
    attributes: Vec<(usize, Mark)>,
}

impl Decoder {
    /// True while a reply has begun and not ended.
    pub fn is_mid_reply(&self) -> bool {
        self.started
    }

    /// True while a string has begun and not ended, so that the next byte is not the type of an element.
    pub fn is_mid_text(&self) -> bool {
        self.text.is_some()
    }

    /// Notes that the contents of the tape from `start` on were moved to the front of another tape.
    pub fn moved(&mut self, start: Mark) {
        self.begin = self.begin.since(start);
        for (_, mark) in &mut self.attributes {
            *mark = mark.since(start);
        }
    }

    /// Reads as much of one reply as `input` holds and appends its tokens to `tape`.
    ///
    /// With `as_bytes`, bulk strings are kept as bytes instead of text.
    ///
    /// It stops before a push message within the reply, so that the caller can give that to another decoder. If the
    /// caller passes it to this one, it counts as an element.
    pub fn decode(
        &mut self,
        input: &[u8],
        as_bytes: bool,
        tape: &mut Tape,
    ) -> Result<Progress, DecodeError> {
        let mut at = 0;
        if !self.started {
            self.begin = tape.mark();
        }

        loop {
            let step = if self.text.is_some() {
                self.continue_text(&input[at..], as_bytes, tape)?
            } else {
                self.element(&input[at..], as_bytes, tape)?
            };
            let Some((used, closed_element)) = step else {
                return Ok(Progress::Partial(at));
            };

            at += used;
            self.started = true;
            self.size += used;

            let is_kept = self.size <= MAX_REPLY_BYTES && self.items <= MAX_ITEMS;
            if !is_kept {
                // The rest of the reply is skipped. The connection and the following replies are not affected.
                tape.rewind(self.begin);
            }

            if closed_element && self.close_element(tape) {
                if !is_kept {
                    text_after(token::ERROR, TOO_LARGE, tape);
                }
                (self.started, self.items, self.size) = (false, 0, 0);
                return Ok(Progress::Complete(at));
            }

            let must_stop =
                if self.is_mid_text() { at == input.len() } else { input.get(at) == Some(&b'>') };
            if must_stop {
                return Ok(Progress::Partial(at));
            }
        }
    }

    /// Counts a finished element towards its aggregates; true when the whole reply is finished.
    fn close_element(&mut self, tape: &mut Tape) -> bool {
        loop {
            if let Some(&(depth, mark)) = self.attributes.last()
                && self.open.len() == depth
            {
                // The attribute itself is done; the value it describes is still to come.
                tape.rewind(mark);
                self.attributes.pop();
                return false;
            }
            let Some(remaining) = self.open.last_mut() else { return true };
            *remaining -= 1;
            if *remaining > 0 {
                return false;
            }
            self.open.pop();
        }
    }

    /// Reads the line of one element. Returns `None` if it is incomplete. The flag is true if the element is finished,
    /// and false for an aggregate or bulk string that has only begun.
    fn element(
        &mut self,
        input: &[u8],
        as_bytes: bool,
        tape: &mut Tape,
    ) -> Result<Option<(usize, bool)>, DecodeError> {
        let Some((&kind, rest)) = input.split_first() else { return Ok(None) };
        if !b"+-:$*%~>_#,(!=|".contains(&kind) {
            return Err(DecodeError::UnknownType(kind));
        }

        let Some(line) = line(rest, &mut self.searched)? else {
            return self.begin_line(kind, rest.len());
        };
        let used = 1 + line.len() + 2;

        let finished = match kind {
            b'+' => simple(line, as_bytes, tape),
            b'-' => text_after(token::ERROR, line, tape),
            b':' => integer(line, tape)?,
            b',' => double(line, as_bytes, tape),
            b'(' => big_number(line, tape)?,
            b'#' => boolean(line, tape)?,
            b'_' => nil(tape),
            b'$' => return self.bulk(Kind::Text, input, used, as_bytes, tape),
            b'!' => return self.bulk(Kind::Error, input, used, as_bytes, tape),
            b'=' => return self.bulk(Kind::Verbatim, input, used, as_bytes, tape),
            b'|' => self.begin_attribute(line, tape)?,
            b'%' => self.begin_aggregate(token::MAP, line, 2, tape)?,
            _ => self.begin_aggregate(token::ARRAY, line, 1, tape)?,
        };

        Ok(Some((used, finished)))
    }

    /// Handles a line whose end has not arrived.
    fn begin_line(
        &mut self,
        kind: u8,
        length: usize,
    ) -> Result<Option<(usize, bool)>, DecodeError> {
        if length <= MAX_BUFFERED_LINE_BYTES {
            return Ok(None);
        }
        let kind = match kind {
            b'+' => Kind::Status,
            b'-' => Kind::Error,
            _ => return Err(DecodeError::BadNumber),
        };
        self.searched = 0;
        self.text = Some(Open::new(kind, None));
        Ok(Some((1, false)))
    }

    fn begin_attribute(&mut self, line: &[u8], tape: &mut Tape) -> Result<bool, DecodeError> {
        self.attributes.push((self.open.len(), tape.mark()));
        self.begin_aggregate(token::MAP, line, 2, tape)
    }

    fn begin_aggregate(
        &mut self,
        kind: u32,
        line: &[u8],
        per_item: usize,
        tape: &mut Tape,
    ) -> Result<bool, DecodeError> {
        let Some(items) = length(line, MAX_ANNOUNCED_ITEMS)? else { return Ok(nil(tape)) };
        self.items += items * per_item;
        if self.items > MAX_ANNOUNCED_ITEMS {
            return Err(DecodeError::TooLong);
        }

        tape.push_token(kind, items);
        if items == 0 {
            return Ok(true);
        }

        if self.open.len() == MAX_DEPTH {
            return Err(DecodeError::TooDeep);
        }
        self.open.push(items * per_item);
        Ok(false)
    }

    /// Reads a bulk string whose header has `head` bytes, in one step if it has arrived completely.
    fn bulk(
        &mut self,
        kind: Kind,
        input: &[u8],
        head: usize,
        as_bytes: bool,
        tape: &mut Tape,
    ) -> Result<Option<(usize, bool)>, DecodeError> {
        let Some(total) = length(&input[1..head - 2], MAX_ANNOUNCED_BYTES)? else {
            return Ok(Some((head, nil(tape))));
        };

        match input.get(head..head + total + 2) {
            Some(text) if kind.fits(total, as_bytes) => {
                let text = text.strip_suffix(b"\r\n").ok_or(DecodeError::BadLineEnd)?;
                kind.push(text, as_bytes, tape);
                Ok(Some((head + text.len() + 2, true)))
            }
            _ => {
                self.text = Some(Open::new(kind, Some(total)));
                Ok(Some((head, false)))
            }
        }
    }

    fn continue_text(
        &mut self,
        input: &[u8],
        as_bytes: bool,
        tape: &mut Tape,
    ) -> Result<Option<(usize, bool)>, DecodeError> {
        let Some(text) = &mut self.text else { return Ok(None) };
        if input.is_empty() {
            return Ok(None);
        }
        let (used, whole) = text.take(input, as_bytes, tape)?;
        if whole {
            self.text = None;
        }
        Ok(Some((used, whole)))
    }
}

/// The line up to CR LF, or `None` if its end has not arrived. The next input then begins with the same line, of which
/// `searched` bytes need no second search.
pub(super) fn line<'a>(
    input: &'a [u8],
    searched: &mut usize,
) -> Result<Option<&'a [u8]>, DecodeError> {
    let from = std::mem::take(searched).min(input.len());
    let Some(end) = input[from..].iter().position(|&byte| byte == b'\r') else {
        *searched = input.len();
        return Ok(None);
    };
    let end = from + end;

    match input.get(end + 1) {
        Some(b'\n') => Ok(Some(&input[..end])),
        Some(_) => Err(DecodeError::BadLineEnd),
        None => {
            *searched = end;
            Ok(None)
        }
    }
}

pub(super) fn number(line: &[u8]) -> Result<i64, DecodeError> {
    let (negative, digits) = match line.split_first() {
        Some((b'-', digits)) => (true, digits),
        Some((b'+', digits)) => (false, digits),
        _ => (false, line),
    };
    if digits.is_empty() {
        return Err(DecodeError::BadNumber);
    }

    let mut value: i64 = 0;
    for &digit in digits {
        if !digit.is_ascii_digit() {
            return Err(DecodeError::BadNumber);
        }
        let digit = i64::from(digit - b'0');
        value = value.checked_mul(10).ok_or(DecodeError::BadNumber)?;
        // Digits are accumulated with the sign, so that `i64::MIN` does not overflow.
        let next = if negative { value.checked_sub(digit) } else { value.checked_add(digit) };
        value = next.ok_or(DecodeError::BadNumber)?;
    }
    Ok(value)
}

/// A length: `None` for -1, RESP2's nil.
pub(super) fn length(line: &[u8], max: usize) -> Result<Option<usize>, DecodeError> {
    match number(line)? {
        -1 => Ok(None),
        value => match usize::try_from(value) {
            Ok(value) if value <= max => Ok(Some(value)),
            Ok(_) => Err(DecodeError::TooLong),
            Err(_) => Err(DecodeError::BadNumber),
        },
    }
}

#[cfg(test)]
mod tests;
