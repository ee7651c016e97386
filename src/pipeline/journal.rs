//! Acknowledged writes that the next master may lack.
//!
//! **A write is safe when every node that could become the master has it.** Until then it is remembered, and repeated
//! at a master that lacks it: in order, once, and before anything new.
//!
//! No clock decides that. A [`Probe`] behind the write tells its offset in the replication stream and how far each
//! replica is, and [`Lineage`] tells what the next master has.

use super::lineage::{Has, Lineage, Place};
use super::replay::{Scripts, is_worth_repeating, select};
use super::{Flags, Request};
use crate::connection::{History, Link, Probe, Replication};
use crate::outbox::MadeAgain;
use crate::time::{FAILOVER_TIMEOUT, Millis, PERIOD, TICK};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// Bytes of remembered writes. Half of them are kept free for a failover.
const ROOM: usize = 64 * 1024 * 1024;
/// Writes in a second that get a probe each; a tenth as many if they are safe to repeat. A client that writes more is
/// busy with little else, and probes would halve its speed.
const PROBES: u32 = 10_000;
/// Counts of forgotten writes that are told apart.
const COUNTS: usize = 4096;
/// A server reads so many bytes of a client at a time.
const READ: usize = 16 * 1024;

/// What the Sentinels say about the next master.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Outlook {
    /// Another node than the one in use may be a master already.
    pub is_contested: bool,
    /// How many nodes they could promote.
    pub replicas: usize,
    /// How late the client would hear of it.
    pub delay: Millis,
}

/// An acknowledged write.
#[derive(Debug)]
struct Entry {
    request: Request,
    database: u32,
    /// Of the reply that the application has.
    digest: u64,
    place: Place,
    at: Millis,
}

/// Writes that are not safe and cannot be repeated, with the place and time of the last one.
#[derive(Debug)]
struct Forgotten {
    count: u64,
    place: Place,
    at: Millis,
}

/// See the module documentation.
#[derive(Debug, Default)]
pub struct Journal {
    /// As the session has told it last.
    pub outlook: Outlook,
    /// For an `EVALSHA` that is repeated.
    pub scripts: Scripts,
    lineage: Lineage,
    /// The branch of the node in use.
    here: usize,
    /// The last offset that it has reported. None if the ACL denies `INFO`: then writes are only counted.
    offset: Option<u64>,
    /// What it has, in the order of execution.
    entries: VecDeque<Entry>,
    bytes: usize,
    /// What is being repeated there, by sequence.
    missing: BTreeMap<u64, Entry>,
    /// Where else a write was sent, by sequence.
    elsewhere: BTreeMap<u64, Vec<Place>>,
    forgotten: VecDeque<Forgotten>,
    /// When the present second ends, and its probes so far.
    probed: (Millis, u32),
}

impl Journal {
    /// Whether a request must be remembered: it changes data, and its result is known.
    pub fn concerns(request: &Request) -> bool {
        let others = Flags::LOCAL | Flags::BLOCKING | Flags::ABANDONED | Flags::INTERNAL;
        request.flags.has(Flags::WRITE) && !request.flags.has(others)
    }

    /// Whether nothing is lost if this request goes to a node that does not stay the master.
    pub fn covers(&self, request: &Request) -> bool {
        if Self::concerns(request) {
            self.offset.is_some() && self.bytes < ROOM || request.flags.has(Flags::ACKNOWLEDGED)
        } else {
            !(self.is_needed() && request.is("quit"))
        }
    }

    /// True while writes are being repeated, or may have to be at any moment.
    pub fn is_needed(&self) -> bool {
        self.is_repeating() || self.outlook.is_contested && !self.entries.is_empty()
    }

    /// True while writes are being repeated.
    pub fn is_repeating(&self) -> bool {
        !self.missing.is_empty()
    }

    /// Puts a probe behind each write of a batch. Beyond [`PROBES`], only the last gets one, and the first that is
    /// not safe to repeat; unless a promotion may come before their replies.
    pub fn add_probes<'a>(&mut self, link: &Link, batch: impl Iterator<Item = &'a mut Request>) {
        let is_close = self.outlook.is_contested || link.round_trip() > TICK / 2;
        let mut writes = batch.filter(|request| Self::concerns(request)).peekable();
        let mut is_first = true;
        while let Some(write) = writes.next() {
            let mut probes = &[Probe::Role, Probe::Info][..];
            if write.submitted >= self.probed.0 {
                // The replication id may have changed.
                (self.probed, probes) =
                    ((write.submitted + PERIOD, 0), &[Probe::Info, Probe::Role]);
            }
            self.probed.1 += 1;
            let is_wanted = if write.flags.has(Flags::IDEMPOTENT) {
                self.probed.1 <= PROBES / 10
            } else {
                std::mem::take(&mut is_first) || self.probed.1 <= PROBES
            };
            let is_due = is_close || is_wanted || writes.peek().is_none();
            write.probe = link.allowed(probes).filter(|_| is_due && self.offset.is_some());
        }
    }

    fn next_place(&self, is_answered: bool) -> Place {
        Place { branch: self.here, after: self.offset.unwrap_or(0), end: u64::MAX, is_answered }
    }

    /// The node in use has answered a write; without a digest if it has executed nothing of it.
    pub fn answered(
        &mut self,
        request: Request,
        database: u32,
        digest: Option<u64>,
        at: Millis,
        again: &mut MadeAgain,
    ) {
        let place = self.next_place(true);
        match (self.missing.remove(&request.sequence), digest) {
            (Some(first), Some(digest)) => {
                again.writes += 1;
                again.differing += u64::from(digest != first.digest);
                self.elsewhere.entry(request.sequence).or_default().push(first.place);
                self.push(Entry { request, place, at, ..first });
            }
            (Some(_), None) => again.lost += 1,
            (None, Some(_)) if self.offset.is_none() => self.forget(place, at),
            (None, Some(digest)) => self.push(Entry { request, database, digest, place, at }),
            (None, None) => {}
        }
    }

    /// The node in use may have executed this write, but its connection is lost.
    pub fn unanswered(&mut self, request: &Request) {
        let place = self.next_place(false);
        self.elsewhere.entry(request.sequence).or_default().push(place);
    }

    /// Whether the node in use may have what was [`Journal::unanswered`].
    pub fn may_have(&self, request: &Request) -> Option<bool> {
        let places = self.elsewhere.get(&request.sequence)?;
        Some(places.iter().any(|place| self.lineage.has(self.here, place) != Has::No))
    }

    /// The node in use has answered the probe behind request `sequence`, or a heartbeat.
    pub fn hear(&mut self, sequence: u64, said: &Replication, is_apart: bool) {
        let Some(offset) = said.offset.filter(|_| self.offset.is_some()) else { return };
        self.offset = Some(offset);
        if let Some(history) = &said.history {
            self.here = self.lineage.follow(self.here, history);
        }
        let new = self.entries.iter_mut().rev().take_while(|entry| entry.place.end == u64::MAX);
        for Entry { request, place, .. } in new {
            place.end = offset;
            // Answered together, they were executed together. A large write is read alone, and its probe right after.
            let is_large = request.len() > READ && !request.flags.has(Flags::CODE);
            if request.sequence == sequence
                && request.is_executed_whole()
                && (is_large || !is_apart)
            {
                let between = if is_large { READ as u64 } else { 1 };
                place.after = place.after.max(offset.saturating_sub(between));
            }
        }
        // A replica that was promoted, and a master that is no replica yet, are missing in the list.
        if !self.outlook.is_contested && said.replicas.len() >= self.outlook.replicas {
            let safe = said.replicas.iter().copied().min().unwrap_or(offset);
            while self.entries.front().is_some_and(|entry| entry.place.end <= safe) {
                self.pop();
            }
            while self.forgotten.front().is_some_and(|it| it.place.end <= safe) {
                self.forgotten.pop_front();
            }
        }
    }

    /// Forgets what is too old, and with `makes_room` what is too much.
    pub fn trim(&mut self, now: Millis, makes_room: bool) {
        while (makes_room && self.bytes > ROOM / 2
            || self.entries.front().is_some_and(|entry| now > entry.at + FAILOVER_TIMEOUT))
            && let Some(entry) = self.pop()
        {
            self.forget(entry.place, entry.at);
        }
        // Without an offset, all that can be known is that no replica was selected before the reply.
        let Outlook { is_contested, delay, .. } = self.outlook;
        let is_past =
            |it: &Forgotten| it.place.end == u64::MAX && now > it.at.saturating_add(delay);
        while !is_contested && self.forgotten.front().is_some_and(is_past) {
            self.forgotten.pop_front();
        }
    }

    fn forget(&mut self, place: Place, at: Millis) {
        let is_full = self.forgotten.len() >= COUNTS;
        match self.forgotten.back_mut() {
            Some(last) if last.at == at || is_full => {
                *last = Forgotten { count: last.count + 1, place, at };
            }
            _ => self.forgotten.push_back(Forgotten { count: 1, place, at }),
        }
    }

    fn push(&mut self, entry: Entry) {
        self.bytes += entry.size_beside(self.entries.back());
        self.entries.push_back(entry);
    }

    fn pop(&mut self) -> Option<Entry> {
        let entry = self.entries.pop_front()?;
        self.bytes -= entry.size_beside(self.entries.front());
        self.elsewhere.remove(&entry.request.sequence);
        if self.entries.is_empty() {
            self.entries.shrink_to(64);
        }
        Some(entry)
    }

    /// Another node has reported its history, which may link the next master with the one in use.
    pub fn learn(&mut self, history: &History) {
        self.lineage.learn(history);
    }

    /// The client changes to a connection whose node has `said` this. Returns the number of possibly lost writes.
    pub fn arrive(&mut self, link: &Link, said: &Replication) -> u64 {
        self.here = match &said.history {
            Some(history) => self.lineage.learn(history),
            None => self.lineage.branch(&link.node.to_string()),
        };
        self.offset = said.offset.filter(|_| said.history.is_some());
        let mut lost = 0;
        self.forgotten.retain(|it| {
            let is_there = self.lineage.has(self.here, &it.place) == Has::Yes;
            lost += if is_there { 0 } else { it.count };
            is_there
        });
        self.bytes = 0;
        let missing = std::mem::take(&mut self.missing).into_values();
        for mut entry in std::mem::take(&mut self.entries).into_iter().chain(missing) {
            let sequence = entry.request.sequence;
            let has = |place: &Place| self.lineage.has(self.here, place);
            for other in self.elsewhere.get_mut(&sequence).into_iter().flatten() {
                if has(other) > has(&entry.place) {
                    std::mem::swap(other, &mut entry.place);
                }
            }
            match has(&entry.place) {
                Has::Yes => self.push(entry),
                _ if !is_worth_repeating(&entry.request, entry.digest) => {}
                Has::Unknown => lost += 1,
                // It would take other members.
                _ if entry.request.is("spop") => lost += 1,
                Has::Perhaps if !entry.request.flags.has(Flags::IDEMPOTENT) => lost += 1,
                Has::No | Has::Perhaps => drop(self.missing.insert(sequence, entry)),
            }
        }
        lost
    }

    /// The requests that repeat what the node lacks, with a `SELECT` where their database differs from the one
    /// `in_use`. `waiting` is the sequence of the oldest request that is not answered.
    pub fn repetitions(&mut self, in_use: u32, waiting: u64) -> Vec<Request> {
        let all = self.entries.iter().chain(self.missing.values());
        let oldest = all.map(|entry| entry.request.sequence).fold(waiting, u64::min);
        self.elsewhere = self.elsewhere.split_off(&oldest);
        let mut requests = if self.is_repeating() { self.scripts.loads() } else { Vec::new() };
        let mut database = in_use;
        for (&sequence, entry) in &self.missing {
            if std::mem::replace(&mut database, entry.database) != entry.database {
                requests.push(select(entry.database, sequence));
            }
            let mut request =
                Request { deadline: u64::MAX, refusal: None, ..entry.request.clone() };
            request.flags.set(Flags::ACKNOWLEDGED);
            // The node that acknowledged it had no conflict, and nobody waits for an error.
            request.flags.clear(Flags::GUARDED | Flags::NO_RETRY);
            requests.push(request);
        }
        if database != in_use
            && let Some(last) = requests.last()
        {
            requests.push(select(in_use, last.sequence));
        }
        requests
    }
}

impl Entry {
    /// The memory that it takes. It keeps its whole batch, unless its neighbour does.
    fn size_beside(&self, neighbour: Option<&Self>) -> usize {
        let batch = &self.request.batch;
        let is_shared = neighbour.is_some_and(|other| Arc::ptr_eq(&other.request.batch, batch));
        size_of::<Self>() + if is_shared { 0 } else { batch.len() }
    }
}
