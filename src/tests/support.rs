//! What seeded tests are made of: a random number generator, and nodes and Sentinels with what these say.

use crate::address::Address;
use crate::client::Input;
use crate::error::Error;
use crate::sentinel::{
    Access, Answer, Listed, PeerReport, SentinelEvent, SentinelId, SentinelUpdate, View,
};
use crate::time::Millis;
use std::sync::Arc;

/// xorshift64*: good enough to shuffle, and replayable anywhere.
pub struct Rng(u64);

impl Rng {
    pub fn new(seed: u64) -> Self {
        Self(seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) | 1)
    }

    pub fn below(&mut self, sides: u64) -> u64 {
        self.0 ^= self.0 >> 12;
        self.0 ^= self.0 << 25;
        self.0 ^= self.0 >> 27;
        (self.0.wrapping_mul(0x2545_F491_4F6C_DD1D) >> 33) % sides
    }

    pub fn index(&mut self, sides: usize) -> usize {
        usize::try_from(self.below(sides as u64)).unwrap()
    }
}

pub fn node(index: usize) -> Address {
    Address::new("10.0.0.1", 7000 + u16::try_from(index).unwrap())
}

/// Where Sentinel number `id` is.
pub fn sentinel(id: SentinelId) -> Address {
    Address::new(format!("sentinel-{id}"), 26379)
}

/// What three configured Sentinels say, and those that they know.
pub fn three_sentinels() -> View {
    let mut view = View::new(&[0, 1, 2].map(sentinel), true);
    view.apply(0, 0, &knows(&[1, 2]));
    view
}

/// A Sentinel lists these others.
pub fn knows(others: &[SentinelId]) -> PeerReport {
    let listed = |&id| Listed { address: sentinel(id), run_id: None, is_down: false };
    PeerReport::Directory(others.iter().map(listed).collect())
}

/// What a Sentinel says of a master.
pub fn reporting(master: Address, epoch: u64) -> Answer {
    let nodes = vec![master.clone()];
    Answer { node: Some(master), epoch: Some(epoch), nodes, ..Answer::default() }
}

/// A Sentinel is connected, and allows subscriptions.
pub const UP: Access = Access { subscribed: true, needless_password: false, run_id: None };

/// The same, and its run id is known.
pub fn known_as(run_id: impl Into<String>) -> Access {
    Access { run_id: Some(run_id.into()), ..UP }
}

/// A Sentinel reports something. The view in it is that of [`apply`].
pub fn reports(by: SentinelId, report: impl Into<PeerReport>) -> Input {
    let update = SentinelUpdate { view: Arc::default(), by, report: report.into(), repeats: false };
    Input::SentinelUpdate(Arc::new(update))
}

/// What an address says once its process is gone.
pub fn refused() -> Error {
    Error::io("connect", &std::io::ErrorKind::ConnectionRefused.into())
}

/// Time has passed, and the node has answered nothing for so long.
pub fn tick(silent: Millis) -> Input {
    Input::Tick { silent }
}

/// As the group does for its clients: `None` if a report is no news.
pub fn apply(view: &mut View, now: Millis, mut input: Input) -> Option<Input> {
    if let Input::SentinelUpdate(update) = &mut input {
        if !view.apply(now, update.by, &update.report) {
            return None;
        }
        Arc::make_mut(update).view = Arc::new(view.clone());
    }
    Some(input)
}

impl From<Answer> for PeerReport {
    fn from(answer: Answer) -> Self {
        Self::Answer(answer)
    }
}

impl From<SentinelEvent> for PeerReport {
    fn from(event: SentinelEvent) -> Self {
        Self::Event(event)
    }
}

impl From<Error> for PeerReport {
    fn from(error: Error) -> Self {
        Self::Down(error)
    }
}

impl From<Access> for PeerReport {
    fn from(access: Access) -> Self {
        Self::Up(access)
    }
}

/// As many seeds, or those that `SEED` names: `7`, or `1000..2000`.
pub fn seeds(count: u64) -> std::ops::Range<u64> {
    let Ok(named) = std::env::var("SEED") else { return 0..count };
    let number =
        |text: &str| text.parse::<u64>().expect("SEED is a number, or two with dots between");
    match named.split_once("..") {
        Some((first, end)) => number(first)..number(end),
        None => number(&named)..number(&named) + 1,
    }
}
