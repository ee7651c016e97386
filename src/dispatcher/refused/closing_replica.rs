//! Treats a replica that closes the connection at a write as one that refuses the write.
//!
//! Amazon's service does that by default, with or without a refusal first. Such a replica gets no trials, because each
//! would also lose the requests behind it. The next connection continues the refusal, and the client refuses the waiting
//! writes in the server's place.

use super::{MAX_AGE_MS, MAX_WAIT_MS, RefusedRequests, WritesRefused, failure_after, is_read_only};
use crate::connection::Role;
use crate::dispatcher::{Flags, Queue, Request};
use crate::resp::Tape;
use crate::time::Millis;

/// The replica gets its next trial when the first write has had its time. That trial may be a script that only reads.
const CLOSING_TRIAL_MS: Millis = 15_000;
const KEPT_CLOSING_TRIAL_MS: Millis = 60_000;
/// If the ACL hides the role of the replica, only a trial shows whether a new connection leads to a master.
pub(super) const HIDDEN_ROLE_TRIAL_MS: Millis = 250;
/// A later close has another cause than the refusal, such as a timeout for idle connections.
const CLOSE_DELAY_MS: Millis = 900;
/// The error for the writes to a replica that has closed the connection instead of refusing one.
const CLOSED_AT_WRITE: &str =
    "READONLY The server is a replica, and closes the connection at a write.";

/// Whether the node closes the connection at a write.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Closes {
    #[default]
    No,
    /// It has done so once, and without a refusal. The next trial decides.
    Perhaps,
    Since(Millis),
}

impl RefusedRequests {
    /// Records that the server has closed this connection. Returns true if it is a replica that does so at each write:
    /// it has just refused one, or has closed two connections in a row without a reply to a write.
    pub fn on_closed(&mut self, has_lost_write: bool, now: Millis) -> bool {
        let is_proof = |it: &WritesRefused| match &it.error {
            Some(error) => {
                is_read_only(error) && (has_lost_write || now < it.confirmed + CLOSE_DELAY_MS)
            }
            None => has_lost_write && it.closes == Closes::Perhaps,
        };
        let Some(before) = self.writes.take().filter(is_proof) else {
            let writes = WritesRefused { closes: Closes::Perhaps, ..WritesRefused::unproven(now) };
            self.writes = has_lost_write.then_some(writes);
            return false;
        };

        let since = if let Closes::Since(since) = before.closes { since } else { now };
        self.writes = Some(WritesRefused {
            error: before.error.or_else(|| Some(CLOSED_AT_WRITE.into())),
            lasting_from: before.lasting_from.or(Some(now + MAX_WAIT_MS)),
            confirmed: now,
            closes: Closes::Since(since),
            ..WritesRefused::default()
        });
        true
    }

    /// Continues the refusal of the connection that the server has `closed`, unless this one leads to a master.
    pub fn continue_from(&mut self, closed: Self, role: Role, is_reader: bool, now: Millis) {
        let Some(writes) = closed.writes.filter(|it| now < it.confirmed + MAX_AGE_MS) else {
            return;
        };
        let pause = match (role, writes.closes) {
            (Role::Master, _) | (Role::Unknown, Closes::Perhaps) => return,
            (Role::Unknown, _) | (_, Closes::Perhaps) => None,
            // A reader's scripts must not wait, because a replica runs them if they only read.
            _ if is_reader => None,
            _ if self.keeps_writes => Some(KEPT_CLOSING_TRIAL_MS),
            _ => Some(CLOSING_TRIAL_MS),
        };
        self.writes = Some(WritesRefused { quiet_until: pause.map(|it| now + it), ..writes });
    }

    /// Since when the node closes connections at a write. These reconnections do not restart the time of a write.
    pub fn closes_since(&self) -> Option<Millis> {
        if let Closes::Since(since) = self.writes.as_ref()?.closes { Some(since) } else { None }
    }

    /// Refuses the waiting writes in place of a replica that gets no trials. Returns true if there are any.
    pub fn refuse_unsent(
        &mut self,
        role: Role,
        queue: &mut Queue,
        now: Millis,
        tape: &mut Tape,
    ) -> bool {
        let Some(writes) = &mut self.writes else { return false };
        writes.quiet_until.take_if(|until| now >= *until || role == Role::Master);
        if writes.quiet_until.is_none() || !queue.waiting().iter().any(Request::changes_data) {
            return false;
        }

        writes.confirmed = now;
        let error = writes.error.as_deref().unwrap_or_default();
        queue.fail_waiting(tape, |request| {
            let is_retried = !request.flags.intersects(Flags::NO_RETRY | Flags::OPTIONAL);
            (request.changes_data() && !is_retried).then(|| failure_after(request, error))
        });
        queue.revise();
        true
    }
}
