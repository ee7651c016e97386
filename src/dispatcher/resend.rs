//! Decides which requests are sent again: after a lost connection, and on the next master.

use super::replica_wait::GroupCommit;
use super::{
    ActiveConnection, Dispatcher, Execution, Flags, OversizedReplySearch, Request, Retired,
};
use crate::connection::{Connection, Replication};
use crate::outbox::failure;
use crate::replication::Replicated;
use crate::resp::{Tape, token};
use std::sync::Arc;

/// A request that was in flight on this many lost connections in a row probably causes the losses, which affect all
/// other requests. A failover loses two or three connections.
const MAX_ATTEMPTS: u32 = 10;

const LOST_BEFORE_REPLY: &str = "the connection was lost before the reply";

/// What happens to a request that an earlier connection has executed, or may have.
enum Outcome {
    Deliver,
    Resend,
    MaybeExecuted,
}

impl Dispatcher {
    /// Makes `connection` the current connection; the previous one must be detached. The gate stays as it is, because this
    /// may be the wrong node for the requests that it holds.
    pub fn attach(
        &mut self,
        connection: Arc<Connection>,
        replication: &Replication,
        tape: &mut Tape,
    ) {
        let now = connection.last_received();
        self.counters.replays.lost +=
            self.tracker.change_node(&connection, replication, self.last_reply);
        self.resolve_executed(&connection, tape);
        self.queue_replays(now);
        self.retired = None;
        self.cause.clear();
        let needs_select = connection.database != self.database;
        if needs_select {
            self.queue_select();
        }
        if !self.is_searching_at(&connection) {
            self.reply_search = None;
        }
        self.active = Some(ActiveConnection {
            connection,
            is_full: false,
            needs_select,
            writes_refused: None,
            role: replication.role,
        });
        self.add_probes(0);
        self.release(now, tape);
    }

    /// The application has selected another database since the handshake of this connection. Nothing else
    /// is sent until the server has confirmed it.
    fn queue_select(&mut self) {
        let batch = redis::cmd("select").arg(self.database).get_packed_command();
        let mut request = Request::internal(batch.into(), 0);
        request.flags.insert(Flags::SELECT);
        self.submit_internal(request);
    }

    /// Detaches the current connection. Requests in flight are requeued if they are idempotent, or if the next
    /// connection may show that they can be retried. The others are rejected.
    pub fn detach(&mut self, cause: &str, tape: &mut Tape) {
        let Some(ActiveConnection { connection, .. }) = self.active.take() else { return };
        self.last_reply = connection.last_received();
        self.group_commit = GroupCommit::default();
        let (sent, mut fully_written) = self.queue.take_sent();
        if self.retired == Some(Retired::NothingRan) {
            fully_written = 0;
        }
        let message = format!("{LOST_BEFORE_REPLY} ({cause})");
        // Without an identity, the next connection may lead to another server.
        let by_server =
            connection.identity().filter(|_| connection.stream().was_closed_by_server());
        let in_flight = sent.len();
        let is_alone = in_flight == 1
            && connection.stream().has_ended()
            && connection.stream().is_acknowledged();
        let (mut retries, mut last_candidate) = (Vec::new(), None);
        for (index, mut request) in sent.into_iter().enumerate() {
            if request.flags.intersects(Flags::EXPIRED | Flags::INTERNAL) {
                continue;
            }
            let popped_nothing =
                request.flags.contains(Flags::BLOCKING_POP) && connection.stream().has_ended();
            let was_sent_in_part = index >= fully_written && request.is_executed_whole();
            let may_have_run = !popped_nothing && !was_sent_in_part;
            if by_server.is_some() && may_have_run && OversizedReplySearch::is_candidate(&request) {
                let reply_search = self.reply_search.as_ref().filter(|_| is_alone);
                if reply_search.is_some_and(|it| it.is_cause(&request, MAX_ATTEMPTS)) {
                    let message = "the server closed the connection instead of replying";
                    tape.push_failure(request.id, failure::NO_REPLY, message);
                    continue;
                }
                last_candidate = Some(request.sequence);
            }
            request.flags.remove(Flags::TRIAL_WRITE);
            request.attempts += 1;
            if may_have_run {
                retries.extend(self.requeue_in_doubt(request, &connection, &message, tape));
            } else if request.flags.contains(Flags::WATCHED) {
                push_conflict(&request, tape);
            } else {
                self.counters.retried += 1;
                retries.push(request);
            }
        }
        self.invalidate_watches(tape);
        self.queue.retain_waiting(|request| {
            request.flags.remove(Flags::TRIAL_WRITE);
            !request.flags.contains(Flags::INTERNAL)
        });
        if let Some((last, identity)) = last_candidate.zip(by_server)
            && retries.iter().any(|request| request.flags.contains(Flags::IDEMPOTENT))
        {
            let (before, server) = (self.reply_search.take(), identity.server.clone());
            self.reply_search = Some(OversizedReplySearch::new(before, server, in_flight, last));
        }
        self.queue.put_back(retries);
        cause.clone_into(&mut self.cause);
    }

    /// The server no longer watches the keys, so each transaction that depends on them ends as a conflict.
    pub(super) fn invalidate_watches(&mut self, tape: &mut Tape) {
        self.watched.invalidate();
        self.queue.retain_waiting(|request| {
            let is_watched = request.flags.contains(Flags::WATCHED);
            if is_watched {
                push_conflict(request, tape);
            }
            !is_watched
        });
    }

    /// Handles a request that the lost `connection` may have executed. Returns the request if it may still be retried.
    fn requeue_in_doubt(
        &mut self,
        mut request: Request,
        connection: &Connection,
        message: &str,
        tape: &mut Tape,
    ) -> Option<Request> {
        let flags = request.flags;
        let is_idempotent = flags.contains(Flags::IDEMPOTENT) && !flags.contains(Flags::WATCHED);
        let is_failover = self.follows_master && (self.is_failing_over() || self.is_retired());
        let next_node_decides = (is_failover || flags.intersects(Flags::HELPER | Flags::REPLAY))
            && !flags.intersects(Flags::WATCHED | Flags::ADMIN | Flags::NO_RETRY);
        if !is_idempotent && !next_node_decides {
            self.reject_maybe_executed(&request, message, tape);
            return None;
        }
        if request.attempts >= MAX_ATTEMPTS {
            let message = format!("{message}, for the {MAX_ATTEMPTS}th time");
            self.reject_maybe_executed(&request, &message, tape);
            return None;
        }
        if is_idempotent {
            self.counters.retried += 1;
        } else {
            let execution = Execution::new(self.tracker.position(), self.database);
            request.add_execution(Execution { server: Some(connection.server_id()), ..execution });
        }
        Some(request)
    }

    fn reject_maybe_executed(&mut self, request: &Request, message: &str, tape: &mut Tape) {
        if request.flags.contains(Flags::REPLAY) {
            self.counters.replays.lost += 1;
        } else {
            self.counters.maybe_executed += 1;
            tape.push_failure(request.id, failure::MAYBE_EXECUTED, message);
        }
    }

    /// Decides about each unsettled request that an earlier connection has executed, or may have, now that the data of
    /// the next node is known.
    fn resolve_executed(&mut self, connection: &Connection, tape: &mut Tape) {
        let mut is_before_kept_write = false;
        let (mut withheld, mut retries) = (Vec::new(), Vec::new());
        for mut request in self.queue.take_executed().into_iter().rev() {
            let Some(replicated) = request.select_execution(&self.tracker) else { continue };
            match self.outcome(&request, replicated, is_before_kept_write, connection) {
                Outcome::Deliver => {
                    let is_write = request.changes_data();
                    is_before_kept_write |= is_write;
                    let may_be_lost = is_write && replicated != Replicated::Yes;
                    if let Some(execution) = request.last_execution_mut() {
                        self.counters.replays.lost +=
                            u64::from(may_be_lost && !execution.is_counted_as_lost);
                        execution.is_counted_as_lost |= may_be_lost;
                    }
                    withheld.push(request);
                }
                Outcome::Resend if request.flags.contains(Flags::WATCHED) => {
                    push_conflict(&request, tape);
                }
                Outcome::Resend => {
                    self.counters.retried += 1;
                    request.attempts = request.attempts.max(1);
                    retries.push(request);
                }
                Outcome::MaybeExecuted => {
                    self.reject_maybe_executed(&request, LOST_BEFORE_REPLY, tape);
                }
            }
        }
        for request in withheld.into_iter().rev() {
            self.queue.push_withheld(request);
        }
        self.queue.put_back(retries);
    }

    /// `replicated` is whether the node of `connection` has the last execution of `request`. `is_before_kept_write`
    /// means that a later write is not sent again, so that a retry of this request would change their order.
    fn outcome(
        &self,
        request: &Request,
        replicated: Replicated,
        is_before_kept_write: bool,
        connection: &Connection,
    ) -> Outcome {
        let flags = request.flags;
        let Some(execution) = request.last_execution() else { return Outcome::Resend };
        let is_missing = replicated == Replicated::No;
        let is_idempotent = flags.contains(Flags::IDEMPOTENT) && !flags.contains(Flags::WATCHED);
        let is_same_database = execution.database == self.database;
        if execution.reply.is_none() {
            // The helpers cannot pass an error to their callers, and a master that did not reply has almost never
            // replicated the write. So they retry, as in realtimedb-helpers, unless the server is the same.
            let is_other_server =
                execution.server.as_ref().is_some_and(|it| !it.serves(connection));
            let is_retried =
                is_missing || is_idempotent || (flags.contains(Flags::HELPER) && is_other_server);
            return if is_retried { Outcome::Resend } else { Outcome::MaybeExecuted };
        }
        if flags.contains(Flags::SUBSCRIPTION) {
            // JavaScript restores only the subscriptions whose reply it has received.
            return Outcome::Resend;
        }
        let is_about_connection = flags.intersects(Flags::SELECT | Flags::UNWATCH);
        let is_read = is_idempotent && !flags.contains(Flags::WRITE) && !is_about_connection;
        if replicated == Replicated::Yes || !(is_read || request.changes_data()) {
            return Outcome::Deliver;
        }
        let keeps_order = is_missing || !is_before_kept_write;
        if (is_missing || is_idempotent) && keeps_order && is_same_database {
            Outcome::Resend
        } else if flags.contains(Flags::AWAITS_REPLICAS) {
            Outcome::MaybeExecuted
        } else {
            Outcome::Deliver
        }
    }
}

/// Settles a request with the error by which the server refused it.
pub(super) fn push_refusal(request: &Request, refusal: &str, tape: &mut Tape) {
    tape.push_id(request.id);
    // JavaScript reads one value for each reply.
    for _ in 0..request.replies {
        tape.push_token(token::ERROR, 0);
        tape.push_text(refusal.as_bytes());
    }
}

/// Settles a transaction as Redis does when a watched key was changed: `EXEC` returns nil.
pub(super) fn push_conflict(request: &Request, tape: &mut Tape) {
    tape.push_id(request.id);
    for _ in 0..request.replies {
        tape.push_token(token::NIL, 0);
    }
}
