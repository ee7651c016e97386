//! Decodes strings, including those that arrive in several reads.

use super::DecodeError;
use super::limits::{MAX_LINE_BYTES, MAX_REPLY_BYTES, MAX_STRING_BYTES};
use super::scalar::text_after;
use crate::resp::tape::{LARGE, Tape, token};

/// Beyond this, memory is reserved as data arrives, and not for an announced length.
const MAX_RESERVED_BYTES: usize = 8 * 1024 * 1024;

const TOO_LONG_FOR_TEXT: &[u8] =
    b"TOOLONG the value is longer than a JavaScript string can be; ask for a Buffer";

/// How a complete string is written to the tape.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Text,
    Status,
    Error,
    Verbatim,
}

impl Kind {
    /// V8 allows longer Buffers than strings.
    pub(super) fn fits(self, length: usize, as_bytes: bool) -> bool {
        length <= if as_bytes && self != Self::Error { MAX_REPLY_BYTES } else { MAX_STRING_BYTES }
    }

    /// Writes such a text to the tape.
    pub(super) fn push(self, body: &[u8], as_bytes: bool, tape: &mut Tape) {
        let text = match self {
            Self::Error => {
                text_after(token::ERROR, body, tape);
                return;
            }
            // A verbatim string carries its format in front, `txt:` or `mkd:`.
            Self::Verbatim => body.get(4..).unwrap_or(body),
            Self::Text | Self::Status => body,
        };
        push_status(self, as_bytes, tape);
        tape.push_string(text, as_bytes);
    }
}

/// A string that has only partly arrived.
#[derive(Debug)]
pub(super) struct Open {
    kind: Kind,
    /// The length of a bulk string; `None` for a simple string.
    length: Option<usize>,
    /// The number of bytes received, including the final CR LF.
    come: usize,
    /// The bytes received, unless the string is too long to be kept.
    held: Vec<u8>,
}

impl Open {
    pub(super) fn new(kind: Kind, length: Option<usize>) -> Self {
        Self { kind, length, come: 0, held: Vec::new() }
    }

    /// Consumes input. Returns the number of bytes used, and whether the string is complete.
    pub(super) fn take(
        &mut self,
        input: &[u8],
        as_bytes: bool,
        tape: &mut Tape,
    ) -> Result<(usize, bool), DecodeError> {
        let (used, whole, all) = match self.length {
            Some(length) => {
                let missing = length + 2 - self.come;
                (missing.min(input.len()), missing <= input.len(), length)
            }
            None => match input.iter().position(|&byte| byte == b'\n') {
                Some(end) => (end + 1, true, self.come + end),
                None => (input.len(), false, self.come + input.len()),
            },
        };

        if self.length.is_none() && all > MAX_LINE_BYTES {
            return Err(DecodeError::TooLong);
        }

        let fits = self.kind.fits(all, as_bytes);
        self.come += used;
        if fits {
            let missing = self.length.map_or(used, |length| length + 2 - self.held.len());
            self.held.reserve(used.max(missing.min(MAX_RESERVED_BYTES)));
            self.held.extend_from_slice(&input[..used]);
        } else {
            self.held = Vec::new();
        }

        if whole {
            self.finish(fits, as_bytes, tape)?;
        }
        Ok((used, whole))
    }

    fn finish(&mut self, fits: bool, as_bytes: bool, tape: &mut Tape) -> Result<(), DecodeError> {
        if !fits {
            // This is an error for the caller only; the connection is not affected.
            text_after(token::ERROR, TOO_LONG_FOR_TEXT, tape);
            return Ok(());
        }

        let mut held = std::mem::take(&mut self.held);
        if !held.ends_with(b"\r\n") {
            return Err(DecodeError::BadLineEnd);
        }
        held.truncate(held.len() - 2);

        let is_plain = matches!(self.kind, Kind::Text | Kind::Status);
        if is_plain && held.len() >= LARGE && (as_bytes || held.is_ascii()) {
            // The tape takes over the memory in which the parts were collected.
            push_status(self.kind, as_bytes, tape);
            tape.push_large(held, !as_bytes);
        } else {
            self.kind.push(&held, as_bytes, tape);
        }
        Ok(())
    }
}

/// Marks a simple string as such where it must be distinguished from a bulk string.
fn push_status(kind: Kind, as_bytes: bool, tape: &mut Tape) {
    if kind == Kind::Status && !as_bytes {
        tape.push_token(token::STATUS, 0);
    }
}
