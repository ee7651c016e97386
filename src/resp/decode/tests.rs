//! Whole replies, broken ones, and replies that come in pieces.

use super::limits::{
    MAX_ANNOUNCED_ITEMS, MAX_DEPTH, MAX_ITEMS, MAX_LINE_BYTES, MAX_REPLY_BYTES, MAX_STRING_BYTES,
};
use super::*;
use crate::resp::{Reply, read_reply};
use proptest::prelude::*;

fn decode_whole(input: &[u8]) -> Result<(Tape, usize), DecodeError> {
    let mut tape = Tape::default();
    match Decoder::default().decode(input, false, &mut tape)? {
        Progress::Complete(used) => Ok((tape, used)),
        Progress::Partial(_) => panic!("the test input holds a whole reply"),
    }
}

fn reply(input: &[u8]) -> Reply {
    let (tape, used) = decode_whole(input).unwrap();
    assert_eq!(used, input.len());
    read_reply(&tape)
}

#[test]
fn reads_every_resp2_type() {
    assert_eq!(reply(b"+OK\r\n"), Reply::Text("OK".into()));
    assert_eq!(reply(b"+QUEUED\r\n"), Reply::Text("QUEUED".into()));
    assert_eq!(reply(b"-ERR no\r\n"), Reply::Error("ERR no".into()));
    assert_eq!(reply(b":-9223372036854775808\r\n"), Reply::Integer(i64::MIN));
    assert_eq!(reply(b":9223372036854775807\r\n"), Reply::Integer(i64::MAX));
    assert_eq!(reply(b"$-1\r\n"), Reply::Nil);
    assert_eq!(reply(b"*-1\r\n"), Reply::Nil);
    assert_eq!(reply(b"$0\r\n\r\n"), Reply::Text(String::new()));
    assert_eq!(
        reply(b"*3\r\n$1\r\na\r\n*0\r\n*1\r\n:7\r\n"),
        Reply::Array(vec![
            Reply::Text("a".into()),
            Reply::Array(vec![]),
            Reply::Array(vec![Reply::Integer(7)])
        ])
    );
}

#[test]
fn stops_before_a_push_message_within_a_reply() {
    let (mut decoder, mut tape) = (Decoder::default(), Tape::default());
    let head = b"*2\r\n$1\r\n>\r\n";
    let input = [head.as_slice(), b">1\r\n+push\r\n:2\r\n"].concat();

    assert_eq!(decoder.decode(&input, false, &mut tape), Ok(Progress::Partial(head.len())));
    assert_eq!(decoder.decode(b":2\r\n", false, &mut tape), Ok(Progress::Complete(4)));
    assert_eq!(read_reply(&tape), Reply::Array(vec![Reply::Text(">".into()), Reply::Integer(2)]));
}

#[test]
fn reads_resp3_types_and_drops_attributes() {
    assert_eq!(reply(b"#t\r\n"), Reply::Boolean(true));
    assert_eq!(reply(b",1.5\r\n"), Reply::Double("1.5".into()));
    assert_eq!(reply(b"_\r\n"), Reply::Nil);
    assert_eq!(reply(b"=7\r\ntxt:abc\r\n"), Reply::Text("abc".into()));
    assert_eq!(reply(b"!5\r\nERR x\r\n"), Reply::Error("ERR x".into()));
    assert_eq!(
        reply(b"|1\r\n+ttl\r\n:5\r\n%1\r\n+a\r\n~1\r\n:1\r\n"),
        Reply::Map(vec![(Reply::Text("a".into()), Reply::Array(vec![Reply::Integer(1)]))])
    );
    assert_eq!(
        reply(b"*2\r\n|1\r\n+k\r\n*1\r\n+v\r\n:1\r\n:2\r\n"),
        Reply::Array(vec![Reply::Integer(1), Reply::Integer(2)])
    );
    assert_eq!(reply(b"|1\r\n+k\r\n|1\r\n+l\r\n:1\r\n:2\r\n:3\r\n"), Reply::Integer(3));
}

#[test]
fn text_that_is_not_ascii_becomes_utf16_and_bad_bytes_the_replacement_character() {
    assert_eq!(reply("$8\r\nDüßeł\r\n".as_bytes()), Reply::Text("Düßeł".into()));
    assert_eq!(reply(b"$3\r\na\xffb\r\n"), Reply::Text("a\u{fffd}b".into()));
}

#[test]
fn rejects_malformed_input() {
    for (input, error) in [
        (&b"HTTP/1.1 400\r\n"[..], DecodeError::UnknownType(b'H')),
        (b"$4611686018427387904\r\n", DecodeError::TooLong),
        (b"*4611686018427387904\r\n", DecodeError::TooLong),
        (b"$-2\r\n", DecodeError::BadNumber),
        (b":12a\r\n", DecodeError::BadNumber),
        (b":\r\n", DecodeError::BadNumber),
        (b"$1\r\nabc", DecodeError::BadLineEnd),
        (b"+a\rb", DecodeError::BadLineEnd),
        (b"#x\r\n", DecodeError::BadNumber),
    ] {
        let mut tape = Tape::default();
        let got = Decoder::default().decode(input, false, &mut tape);
        assert_eq!(got, Err(error), "{}", String::from_utf8_lossy(input));
    }
}

#[test]
fn nesting_is_bounded() {
    let bomb = b"*1\r\n".repeat(MAX_DEPTH + 1);
    let got = Decoder::default().decode(&bomb, false, &mut Tape::default());
    assert_eq!(got, Err(DecodeError::TooDeep));
}

#[test]
fn the_elements_of_a_reply_are_counted_together() {
    let mut bomb = b"*32\r\n".to_vec();
    for _ in 0..32 {
        bomb.extend(format!("*{}\r\n", MAX_ANNOUNCED_ITEMS / 30).into_bytes());
    }
    let got = Decoder::default().decode(&bomb, false, &mut Tape::default());
    assert_eq!(got, Err(DecodeError::TooLong));
}

#[test]
fn a_big_number_is_one_that_javascript_can_read() {
    assert_eq!(
        reply(b"(-123456789012345678901\r\n"),
        Reply::Double("-123456789012345678901".into())
    );
    assert_eq!(reply(b"(+1\r\n"), Reply::Double("1".into()));
    for bad in ["(\r\n", "(-\r\n", "(1x\r\n", "(1.5\r\n", &format!("({}\r\n", "9".repeat(2000))] {
        let got = Decoder::default().decode(bad.as_bytes(), false, &mut Tape::default());
        assert_eq!(got, Err(DecodeError::BadNumber), "{bad}");
    }
}

#[test]
fn a_line_that_comes_byte_by_byte_is_searched_once() {
    let mut line = vec![b'-'];
    line.extend(std::iter::repeat_n(b'x', 16_000));
    let (mut decoder, mut tape) = (Decoder::default(), Tape::default());
    for end in 1..line.len() {
        assert_eq!(decoder.decode(&line[..end], false, &mut tape), Ok(Progress::Partial(0)));
        assert_eq!(decoder.searched, end - 1);
    }
    line.extend(b"\r\n");
    let all = line.len();
    assert_eq!(decoder.decode(&line, false, &mut tape), Ok(Progress::Complete(all)));
}

/// Feeds `parts` and reads what came of them, which must be one reply.
fn in_parts<'a>(parts: impl IntoIterator<Item = &'a [u8]>, as_bytes: bool) -> Reply {
    let (mut decoder, mut tape) = (Decoder::default(), Tape::default());
    for part in parts {
        match decoder.decode(part, as_bytes, &mut tape).unwrap() {
            Progress::Partial(used) => assert_eq!(used, part.len()),
            Progress::Complete(used) => {
                assert_eq!(used, part.len());
                assert_eq!(decoder.decode(b"+OK\r\n", false, &mut tape), Ok(Progress::Complete(5)));
                return read_reply(&tape);
            }
        }
    }
    panic!("the reply has no end");
}

#[test]
fn a_line_may_be_as_long_as_a_value() {
    let text = "x".repeat(200_000);
    for (kind, reply) in [('+', Reply::Text(text.clone())), ('-', Reply::Error(text.clone()))] {
        let line = format!("{kind}{text}\r\n");
        assert_eq!(in_parts(line.as_bytes().chunks(50_001), false), reply);
        // Its end in two parts.
        let (most, end) = line.as_bytes().split_at(line.len() - 1);
        assert_eq!(in_parts([most, end], false), reply);
    }
    let line = format!("+{text}\r\n");
    assert_eq!(in_parts(line.as_bytes().chunks(50_001), true), Reply::Bytes(text.into_bytes()));
}

#[test]
fn an_overlong_string_fails_only_its_own_reply() {
    let text = "x".repeat(MAX_STRING_BYTES + 1);
    let bulk = format!("*2\r\n${}\r\n{text}\r\n:1\r\n", text.len());
    for reply in [format!("+{text}\r\n"), format!("-{text}\r\n")] {
        let Reply::Error(error) = in_parts(reply.as_bytes().chunks(60_000), false) else {
            panic!()
        };
        assert!(error.starts_with("TOOLONG"));
    }
    let Reply::Array(values) = in_parts(bulk.as_bytes().chunks(60_000), false) else { panic!() };
    assert!(matches!(&values[0], Reply::Error(error) if error.starts_with("TOOLONG")));
    assert_eq!(values[1], Reply::Integer(1));
    assert!(matches!(in_parts(bulk.as_bytes().chunks(60_000), true), Reply::Array(values)
        if values[0] == Reply::Bytes(text.into_bytes())));
}

#[test]
fn skips_a_reply_that_is_too_large() {
    let value = format!("$100000\r\n{}\r\n", "x".repeat(100_000));
    let many = format!("*20\r\n{}", value.repeat(20));
    let one = format!("${0}\r\n{1}\r\n", MAX_REPLY_BYTES + 1, "x".repeat(MAX_REPLY_BYTES + 1));
    for reply in [many, one] {
        for as_bytes in [false, true] {
            let got = in_parts(reply.as_bytes().chunks(60_000), as_bytes);
            assert!(matches!(got, Reply::Error(error) if error.starts_with("TOOLONG")));
        }
    }
    let (mut decoder, mut tape) = (Decoder::default(), Tape::default());
    let head = format!("*{}\r\n:1\r\n", MAX_ITEMS + 1).into_bytes();
    assert_eq!(decoder.decode(&head, false, &mut tape), Ok(Progress::Partial(head.len())));
    assert!(tape.is_empty());
}

#[test]
fn rejects_an_endless_line() {
    let (mut decoder, mut tape) = (Decoder::default(), Tape::default());
    let part = vec![b'+'; 60_000];
    let parts = (0..=MAX_LINE_BYTES / part.len()).map(|_| decoder.decode(&part, true, &mut tape));
    assert_eq!(parts.last(), Some(Err(DecodeError::TooLong)));
}

#[test]
fn drops_an_attribute_across_a_split_of_the_tape() {
    let (mut decoder, mut tape) = (Decoder::default(), Tape::default());
    tape.push_text(b"an answer before it");
    let start = tape.mark();
    let (head, tail) = (&b"|1\r\n+key\r\n"[..], &b"+value\r\n:7\r\n"[..]);
    let used = head.len();
    assert_eq!(decoder.decode(head, false, &mut tape), Ok(Progress::Partial(used)));
    let mut rest = Tape::default();
    tape.split_off(start, &mut rest);
    decoder.moved(start);
    let used = tail.len();
    assert_eq!(decoder.decode(tail, false, &mut rest), Ok(Progress::Complete(used)));
    assert_eq!(read_reply(&rest), Reply::Integer(7));
    assert_eq!(rest.words.len(), 1);
}

fn any_reply() -> impl Strategy<Value = Vec<u8>> {
    let bulk = |body: Vec<u8>| [format!("${}\r\n", body.len()).as_bytes(), &body, b"\r\n"].concat();
    let leaf = prop_oneof![
        Just(b"$-1\r\n".to_vec()),
        Just(b"+OK\r\n".to_vec()),
        "[a-z ]{0,12}".prop_map(|text| format!("-{text}\r\n").into_bytes()),
        any::<i64>().prop_map(|n| format!(":{n}\r\n").into_bytes()),
        proptest::collection::vec(any::<u8>(), 0..40).prop_map(bulk),
        "\\PC{0,20}".prop_map(move |text| bulk(text.into_bytes())),
    ];
    leaf.prop_recursive(4, 40, 5, |inner| {
        proptest::collection::vec(inner, 0..5).prop_map(|items| {
            [format!("*{}\r\n", items.len()).into_bytes(), items.concat()].concat()
        })
    })
}

proptest! {
    #[test]
    fn split_anywhere_equals_whole(
        input in any_reply(),
        cuts in proptest::collection::vec(any::<prop::sample::Index>(), 0..6),
    ) {
        let (whole, _) = decode_whole(&input).unwrap();
        let mut cuts: Vec<usize> = cuts.iter().map(|cut| cut.index(input.len() + 1)).collect();
        cuts.push(input.len());
        cuts.sort_unstable();

        let mut decoder = Decoder::default();
        let mut tape = Tape::default();
        let mut at = 0;
        let mut complete = false;
        for cut in cuts {
            if complete || cut <= at { continue }
            match decoder.decode(&input[at..cut], false, &mut tape).unwrap() {
                Progress::Partial(used) => at += used,
                Progress::Complete(used) => { at += used; complete = true }
            }
        }

        prop_assert!(complete && at == input.len());
        prop_assert_eq!(&tape.words, &whole.words);
        prop_assert_eq!(read_reply(&tape), read_reply(&whole));
    }

    #[test]
    fn garbage_never_panics(input in proptest::collection::vec(any::<u8>(), 0..200)) {
        let _ = Decoder::default().decode(&input, false, &mut Tape::default());
    }
}
