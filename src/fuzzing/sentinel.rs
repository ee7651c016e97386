//! Properties of the parsers for Sentinel replies and events.

use crate::sentinel::{
    PeerReport,
    fuzzing::{parse, read_answers},
};

const NAME: &str = "mymaster";

/// Checks that no reply that the redis crate accepts causes a panic.
pub fn sentinel_reply(data: &[u8]) {
    if let Ok(value) = redis::parse_redis_value(data) {
        read_answers(&value);
    }
}

/// Checks that a message becomes an event only if it is about this master or about no master.
pub fn sentinel_event(data: &[u8]) {
    let text = String::from_utf8_lossy(data);
    let (channel, message) = text.split_once('\n').unwrap_or((&text, ""));
    match parse(channel, message, NAME) {
        None | Some(PeerReport::Tilt(_)) => {}
        Some(report) => assert!(message.split(' ').any(|word| word == NAME), "{report:?}"),
    }
}
