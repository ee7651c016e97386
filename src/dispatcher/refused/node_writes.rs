//! What the node does with writes. Only this file changes that state.
//!
//! A replica that closes the connection at a write counts as one that refuses the write. Amazon's service does that by
//! default, with or without a refusal first. Such a replica gets no trials, because each would also lose the requests
//! behind it. The next connection continues the refusal, and the client refuses the waiting writes in the server's place.

use super::{MAX_WAIT_MS, TRIAL_INTERVAL_MS, failure_after};
use crate::config::{NEXT_MASTER_LIMIT_MS, REFUSAL_LIMIT_MS};
use crate::connection::{Replication, Role};
use crate::dispatcher::{Failure, Flags, Queue, Refusal, RefusalReply, Request, Settings};
use crate::resp::Tape;
use crate::time::Millis;

/// If the ACL hides the role of a closing replica, only a trial shows whether a new connection leads to a master.
const HIDDEN_ROLE_TRIAL_MS: Millis = 250;
/// A later close has another cause than the refusal, such as a timeout for idle connections.
const CLOSE_DELAY_MS: Millis = 900;
/// The error for the writes to a replica that has closed the connection instead of refusing one.
const CLOSED_AT_WRITE: &str =
    "READONLY The server is a replica, and closes the connection at a write.";

#[derive(Debug, Default)]
enum State {
    #[default]
    Accepted,
    /// At this time, the handshake has shown that the node refuses writes. The next write is the trial.
    ProbablyRefused(Millis),
    /// At this time, the node has closed a connection at a write, without a refusal. The next write decides.
    ClosedOnce(Millis),
    /// The node refuses all writes, normally with `NOREPLICAS` or `READONLY`.
    Refused(Refusals),
    /// Since this time, each write has cost the connection.
    Closing(Refusals, Millis),
}

/// A series of refusals of writes.
#[derive(Debug)]
pub(super) struct Refusals {
    pub last: RefusalReply,
    /// When the node last showed that it refuses writes.
    pub confirmed: Millis,
    /// From this time on, other commands do not wait for the refused writes.
    lasting_from: Millis,
    trial: Trial,
}

/// When the oldest write is sent again.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Trial {
    Due,
    /// Shortly after the last refusal.
    Soon,
    /// Not before this time, because the node would close the connection.
    PausedUntil(Millis),
}

impl Refusals {
    fn new(last: RefusalReply, lasting_from: Millis, now: Millis) -> Self {
        Self { last, confirmed: now, lasting_from, trial: Trial::Soon }
    }

    /// True if the node has refused writes for longer than other commands wait.
    pub fn are_lasting(&self) -> bool {
        self.confirmed >= self.lasting_from
    }
}

/// The dispatcher owns this state, because it can outlast a connection.
#[derive(Debug, Default)]
pub struct NodeWrites {
    state: State,
    /// Until this time, the node is a new master, which is expected to lack replicas (`first_replicas.rs`).
    new_until: Millis,
    /// A write that a replica refuses waits for the next master (`kept_writes.rs`).
    pub(super) are_kept: bool,
    /// The option `readOnly`.
    is_reader: bool,
    /// The client is the helpers', or has had a node that was no replica. Others may use a replica on purpose, and so
    /// does a client whose write a replica has accepted.
    expects_master: bool,
}

impl NodeWrites {
    pub fn new(&Settings { keeps_writes, is_reader, .. }: &Settings) -> Self {
        Self { are_kept: keeps_writes, is_reader, expects_master: keeps_writes, ..Self::default() }
    }

    pub fn make_auxiliary_of(&mut self, main: &Self) {
        self.expects_master = main.expects_master;
    }

    pub fn are_accepted(&self) -> bool {
        matches!(self.state, State::Accepted)
    }

    pub(super) fn refusals(&self) -> Option<&Refusals> {
        let (State::Refused(it) | State::Closing(it, _)) = &self.state else { return None };
        Some(it)
    }

    fn refusals_mut(&mut self) -> Option<&mut Refusals> {
        let (State::Refused(it) | State::Closing(it, _)) = &mut self.state else { return None };
        Some(it)
    }

    /// The reply with which the node refuses writes.
    pub fn refusal(&self) -> Option<&RefusalReply> {
        self.refusals().map(|it| &it.last)
    }

    /// Since when the node closes connections at a write. These reconnections do not restart the time of a write.
    pub fn closes_since(&self) -> Option<Millis> {
        if let State::Closing(_, since) = self.state { Some(since) } else { None }
    }

    /// Returns to normal if nothing has shown for `age` that the node refuses writes. Returns true in that case.
    fn forget_after(&mut self, age: Millis, now: Millis) -> bool {
        let last_sign = match self.state {
            State::Accepted => return false,
            State::ProbablyRefused(at) | State::ClosedOnce(at) => at,
            State::Refused(ref it) | State::Closing(ref it, _) => it.confirmed,
        };
        let is_over = now >= last_sign + age;
        if is_over {
            self.state = State::Accepted;
        }
        is_over
    }

    /// Continues the state of a node that has closed the previous connection, unless this one leads to a master.
    pub fn on_connection(&mut self, node: &Replication, new_until: Millis, now: Millis) {
        self.new_until = new_until;
        self.expects_master |= !node.role.is_replica();
        self.forget_after(REFUSAL_LIMIT_MS, now);

        match &mut self.state {
            State::ClosedOnce(_) if node.role.is_replica() => {}
            State::Closing(..) if node.role == Role::Unknown => {}
            // The next trial comes when the first write has had its time. That trial may be a script that only reads.
            State::Closing(refusals, _) if node.role.is_replica() => {
                let pause = if self.are_kept { NEXT_MASTER_LIMIT_MS } else { REFUSAL_LIMIT_MS };
                refusals.trial = Trial::PausedUntil(now + pause);
            }
            state if node.refuses_writes => *state = State::ProbablyRefused(now),
            state => *state = State::Accepted,
        }
    }

    /// Records the end of the connection. `closed_at` is the time at which the server has closed it, if that may be
    /// the rule of a replica. It is if the node has just refused a write, or has lost one on two connections in a row.
    pub fn on_disconnection(&mut self, closed_at: Option<Millis>, queue: &Queue) {
        let (since, before) = (self.closes_since(), std::mem::take(&mut self.state));
        let Some(now) = closed_at else { return };
        // A replica that is used on purpose runs scripts, or even writes, and can lose their replies like any server.
        let has_lost_write = self.expects_master && queue.sent().iter().any(Request::changes_data);

        self.state = match before {
            State::Refused(it) | State::Closing(it, _)
                if it.last.kind == Refusal::ReadOnly
                    && (has_lost_write || now < it.confirmed + CLOSE_DELAY_MS) =>
            {
                State::Closing(Refusals::new(it.last, it.lasting_from, now), since.unwrap_or(now))
            }
            State::ClosedOnce(_) if has_lost_write => {
                let reply = RefusalReply { kind: Refusal::ReadOnly, text: CLOSED_AT_WRITE.into() };
                State::Closing(Refusals::new(reply, now + MAX_WAIT_MS, now), now)
            }
            _ if has_lost_write => State::ClosedOnce(now),
            _ => State::Accepted,
        };
    }

    /// Records that the node has refused a write.
    pub(super) fn on_refused(&mut self, reply: RefusalReply, now: Millis) {
        if let Some(refusals) = self.refusals_mut() {
            *refusals = Refusals::new(reply, refusals.lasting_from, now);
            return;
        }
        let lasting_from = match self.state {
            State::ProbablyRefused(at) if at < self.new_until => self.new_until,
            _ if reply.kind == Refusal::NoReplicas => self.new_until.max(now + MAX_WAIT_MS),
            _ => now + MAX_WAIT_MS,
        };
        self.state = State::Refused(Refusals::new(reply, lasting_from, now));
    }

    /// Ends the refusal of writes, unless the trial was a script that may have written nothing.
    pub(super) fn on_trial_accepted(&mut self, trial: &Request, now: Millis) {
        // A replica's data changes, so it may execute a script that it has refused before.
        let may_only_read = trial.flags.contains(Flags::SCRIPT)
            && (trial.refusal.is_none() || self.are_waiting_for_master());
        if may_only_read && !matches!(self.state, State::ClosedOnce(_)) {
            // A client may run only scripts, whose success proves nothing. So the refusal ends after a time limit.
            self.forget_after(MAX_WAIT_MS, now);
        } else {
            self.state = State::Accepted;
        }
    }

    /// Records that a write has certainly changed data.
    pub fn on_written(&mut self, is_at_replica: bool) {
        self.expects_master = !is_at_replica;
    }

    /// True if the oldest waiting `write` may be sent. While trials are paused, a reader still sends each script once,
    /// because a replica runs those that only read.
    pub(super) fn lets_try(&self, write: &Request) -> bool {
        let is_new = write.refusal.is_none() && write.attempts == 0;
        self.refusals().is_none_or(|it| match it.trial {
            Trial::Due => true,
            Trial::Soon => false,
            Trial::PausedUntil(_) => {
                self.is_reader && is_new && write.flags.contains(Flags::SCRIPT)
            }
        })
    }

    /// Allows the next trial if its time has come. Returns true if that may release a write.
    pub fn schedule_trial(&mut self, now: Millis) -> bool {
        // A client that rarely writes returns to normal without a trial.
        if self.forget_after(REFUSAL_LIMIT_MS, now) {
            return true;
        }
        let interval = self.closes_since().map_or(TRIAL_INTERVAL_MS, |_| HIDDEN_ROLE_TRIAL_MS);
        let Some(refusals) = self.refusals_mut() else { return false };
        let is_due = refusals.trial == Trial::Soon && now >= refusals.confirmed + interval;
        if is_due {
            refusals.trial = Trial::Due;
        }
        is_due
    }

    /// Makes a new optional write the next trial. If other writes are pending, or the node gets no trials, it returns
    /// the refusal instead.
    pub fn admit_optional(&mut self, queue: &Queue) -> Option<Failure<'_>> {
        let refusals = self.refusals_mut()?;
        let is_paused = matches!(refusals.trial, Trial::PausedUntil(_));
        if is_paused || queue.iter().any(Request::changes_data) {
            return Some(refusals.last.failure());
        }
        refusals.trial = Trial::Due;
        None
    }

    /// Refuses the waiting writes in place of a replica that gets no trials. Returns true if there are any.
    pub fn refuse_unsent(
        &mut self,
        role: Role,
        queue: &mut Queue,
        now: Millis,
        tape: &mut Tape,
    ) -> bool {
        let Some(refusals) = self.refusals_mut() else { return false };
        let Trial::PausedUntil(until) = refusals.trial else { return false };
        if now >= until || role == Role::Master {
            refusals.trial = Trial::Soon;
            return false;
        }
        if !queue.waiting().iter().any(Request::changes_data) {
            return false;
        }

        refusals.confirmed = now;
        if queue.totals().unretried_writes > 0 {
            queue.fail_waiting(tape, |request| {
                request.flags.is_unretried_write().then(|| failure_after(request, &refusals.last))
            });
        }
        queue.revise();
        true
    }
}
