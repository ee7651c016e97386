//! Distinguishes push messages from replies, on the connections of subscribers and monitors.

use super::tape::{Mark, Tape, token};

/// The first element of a pub/sub message. The confirmations of `SUBSCRIBE` have the same shape, but are replies.
const MESSAGES: [&[u8]; 3] = [b"message", b"pmessage", b"smessage"];

/// True if the frame at `start` (after its id) is a pub/sub message or a line of `MONITOR`. It must have been decoded
/// as bytes.
pub fn is_push(tape: &Tape, start: Mark) -> bool {
    let mut words = tape.words[start.words..].iter().skip(1).copied();
    let first = words.next().unwrap_or_default();
    match first & token::KIND {
        token::ARRAY => is_message(tape, start, words.next().unwrap_or_default()),
        // A `MONITOR` line begins with a timestamp, and no reply on such a connection begins with a digit.
        token::BYTES => begins_with_digit(tape.bytes.slice(start.bytes, usize::MAX)),
        // A simple string is never stored as a large value, but the result must not depend on the length.
        token::LARGE => {
            tape.large[start.large..].first().is_some_and(|large| begins_with_digit(&large.data))
        }
        _ => false,
    }
}

/// True if the frame that begins at `start` confirms a subscription or its end.
pub fn is_confirmation(tape: &Tape, start: Mark) -> bool {
    let first = tape.words[start.words..].get(2).copied().unwrap_or_default();
    first_text(tape, start, first).is_some_and(|text| text.ends_with(b"subscribe"))
}

fn begins_with_digit(text: &[u8]) -> bool {
    text.first().is_some_and(u8::is_ascii_digit)
}

fn is_message(tape: &Tape, start: Mark, first: u32) -> bool {
    first_text(tape, start, first).is_some_and(|text| MESSAGES.contains(&text))
}

/// The first element of the frame that begins at `start`, whose token is `first`, if it is a text.
fn first_text(tape: &Tape, start: Mark, first: u32) -> Option<&[u8]> {
    let length = (first >> token::KIND_BITS) as usize;
    let text = tape.bytes.slice(start.bytes, usize::MAX).get(..length);
    text.filter(|_| first & token::KIND == token::BYTES)
}

#[cfg(test)]
mod tests {
    use super::super::{Decoder, LARGE, Progress};
    use super::*;

    fn decodes_as_push(frame: &[u8]) -> bool {
        let mut tape = Tape::default();
        // An earlier frame precedes it, as in a batch.
        tape.push_bytes(b"message");
        let start = tape.mark();
        tape.push_id(7);
        let progress = Decoder::default().decode(frame, true, &mut tape);
        assert_eq!(progress, Ok(Progress::Complete(frame.len())));
        is_push(&tape, start)
    }

    #[test]
    fn messages_and_monitor_lines_are_pushes() {
        assert!(decodes_as_push(b"*3\r\n$7\r\nmessage\r\n$1\r\nc\r\n$2\r\nhi\r\n"));
        assert!(decodes_as_push(b"*4\r\n$8\r\npmessage\r\n$1\r\n*\r\n$1\r\nc\r\n$2\r\nhi\r\n"));
        assert!(decodes_as_push(b"*3\r\n$8\r\nsmessage\r\n$1\r\nc\r\n$0\r\n\r\n"));
        assert!(decodes_as_push(b"+1339518083.107412 [0 127.0.0.1:60866] \"get\" \"k\"\r\n"));
        assert!(decodes_as_push(
            "+1339518083.107412 [0 127.0.0.1:60866] \"gr\u{fc}n\"\r\n".as_bytes()
        ));
    }

    #[test]
    fn the_length_of_a_text_does_not_matter() {
        let text = "1".repeat(LARGE);
        assert!(decodes_as_push(format!("+{text}\r\n").as_bytes()));
        assert!(decodes_as_push(format!("${LARGE}\r\n{text}\r\n").as_bytes()));
        assert!(!decodes_as_push(format!("${LARGE}\r\n{}\r\n", "x".repeat(LARGE)).as_bytes()));
    }

    #[test]
    fn confirmations_pongs_and_errors_are_replies() {
        assert!(!decodes_as_push(b"*3\r\n$9\r\nsubscribe\r\n$7\r\nmessage\r\n:1\r\n"));
        assert!(!decodes_as_push(b"*3\r\n$11\r\nunsubscribe\r\n$-1\r\n:0\r\n"));
        assert!(!decodes_as_push(b"*2\r\n$4\r\npong\r\n$0\r\n\r\n"));
        assert!(!decodes_as_push(b"+PONG\r\n"));
        assert!(!decodes_as_push(b"+OK\r\n"));
        assert!(!decodes_as_push(b"-NOPERM no channel\r\n"));
        assert!(!decodes_as_push(b"*0\r\n"));
    }
}
