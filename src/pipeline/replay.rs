//! What it takes for a write to have the same effect at the next master.

use super::{Flags, Request};
use std::collections::HashSet;

/// Bytes of scripts that are kept. A queue library has a few hundred kilobytes.
const MOST_SCRIPTS: usize = 2 * 1024 * 1024;

/// The [`digest`] of nothing.
pub const EMPTY_DIGEST: u64 = 0xcbf2_9ce4_8422_2325;

/// Adds bytes of a reply to its digest (FNV-1a).
pub fn digest(before: u64, bytes: &[u8]) -> u64 {
    bytes.iter().fold(before, |sum, byte| (sum ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3))
}

/// False if the application was told that it got nothing: repeated, the command could take a job or a lock that
/// nobody knows of. Also for a message that subscribers have received.
pub fn is_worth_repeating(request: &Request, reply: u64) -> bool {
    let nothing = ["$-1\r\n", "*-1\r\n", "_\r\n", "*0\r\n", "~0\r\n", ":0\r\n"];
    let got_nothing = nothing.iter().any(|it| digest(EMPTY_DIGEST, it.as_bytes()) == reply);
    if request.is("publish") || request.is("spublish") {
        return got_nothing;
    }
    let names = "lpop rpop spop lmpop zmpop zpopmin zpopmax lmove rpoplpush getdel xreadgroup setnx hsetnx msetnx";
    let returns_old = || request.words().skip(3).any(|word| word.eq_ignore_ascii_case(b"get"));
    let takes =
        names.split(' ').any(|name| request.is(name)) || request.is("set") && !returns_old();
    !(takes && got_nothing)
}

/// The scripts that a client has sent. Replicas do not get them, so the next master would refuse `EVALSHA`.
#[derive(Debug, Default)]
pub struct Scripts {
    texts: HashSet<Box<[u8]>>,
    bytes: usize,
}

impl Scripts {
    /// Keeps the script of an `EVAL` or `SCRIPT LOAD`.
    pub fn note(&mut self, request: &Request) {
        if !request.flags.has(Flags::CODE) && !request.bytes().starts_with(b"*3\r\n$6\r\n") {
            return;
        }
        let mut words = request.words();
        let is = |word: Option<&[u8]>, name| word.is_some_and(|it| it.eq_ignore_ascii_case(name));
        let name = words.next();
        if (is(name, b"eval") || is(name, b"script") && is(words.next(), b"load"))
            && let Some(text) = words.next()
            && self.bytes + text.len() <= MOST_SCRIPTS
            && !self.texts.contains(text)
        {
            self.bytes += text.len();
            self.texts.insert(text.into());
        }
    }

    /// Requests that load them.
    pub fn loads(&self) -> Vec<Request> {
        let load = |text: &[u8]| unheard(redis::cmd("script").arg("load").arg(text), 0, 0);
        self.texts.iter().map(|text| load(text)).collect()
    }
}

/// A `SELECT` beside the repeated write with this sequence.
pub fn select(database: u32, sequence: u64) -> Request {
    unheard(redis::cmd("select").arg(database), Flags::SELECT, sequence)
}

/// A request whose reply nobody waits for.
fn unheard(command: &redis::Cmd, flags: u32, sequence: u64) -> Request {
    let mut flags = Flags::from_bits(Flags::IDEMPOTENT | flags);
    flags.set(Flags::ACKNOWLEDGED);
    Request { flags, sequence, ..Request::internal(command.get_packed_command().into(), 0) }
}
