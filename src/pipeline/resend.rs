//! Decides which requests are sent again: after a refusal, after a lost connection, and on the next master.

use super::replica_wait::GroupCommit;
use super::{Execution, Flags, Pipeline, Request, Retired, Suspicion, Used};
use crate::connection::{Link, Replication};
use crate::outbox::failure;
use crate::replication::Replicated;
use crate::resp::{Tape, token};
use std::sync::Arc;

/// A request that was in flight on this many lost connections in a row probably causes their loss, which
/// affects all others. A failover loses two or three.
const MAX_ATTEMPTS: u32 = 10;

const LOST_BEFORE_REPLY: &str = "the connection was lost before the reply";

/// What becomes of a request that an earlier connection has executed, or may have.
enum Outcome {
    Deliver,
    Resend,
    MaybeExecuted,
}

impl Pipeline {
    /// Requeues requests that the server rejected without executing them. `last_select` is the last `SELECT` that was
    /// answered together with them.
    pub(super) fn resend_refused(
        &mut self,
        refused: Vec<Request>,
        last_select: u64,
        tape: &mut Tape,
    ) {
        self.counters.refused += refused.len() as u64;
        let mut sent = self.queue.sent().iter().rev();
        let select = sent.find(|request| request.flags.has(Flags::SELECT));
        let last_select = select.map_or(last_select, |request| request.sequence);
        let mut again = Vec::new();
        for request in refused {
            if request.flags.has(Flags::ABANDONED) {
                continue;
            }
            if request.flags.has(Flags::GUARDED) {
                // The server has dropped the WATCH together with the transaction that it refused.
                push_conflict(&request, tape);
            } else if request.sequence >= last_select {
                again.push(request);
            } else if request.flags.is_settled() {
                self.counters.again.lost += u64::from(request.flags.has(Flags::REPLAY));
            } else {
                // A retry would run in the database of a later SELECT.
                push_refusal(&request, request.refusal.as_deref().unwrap_or_default(), tape);
            }
        }
        self.queue.put_back(again);
    }

    /// Makes `link` the current connection; the previous one must be detached. The gate stays as it is, because this
    /// may be the wrong node for the requests that it holds.
    pub fn attach(&mut self, link: Arc<Link>, replication: &Replication, tape: &mut Tape) {
        let now = link.last_received();
        self.counters.again.lost += self.tracker.change_node(&link, replication, self.last_reply);
        self.resolve_executed(&link, tape);
        self.queue_replays(now);
        self.retired = None;
        self.cause.clear();
        let is_elsewhere = link.database != self.database;
        if is_elsewhere {
            self.select_again();
        }
        if !self.suspects_at(&link) {
            self.suspicion = None;
        }
        self.used = Some(Used {
            link,
            is_full: false,
            is_elsewhere,
            shortage: None,
            role: replication.role,
        });
        self.add_probes(0);
        self.release(now, tape);
    }

    /// The application has selected another database since the handshake of this connection. Nothing else
    /// is sent until the server has confirmed it.
    fn select_again(&mut self) {
        let batch = redis::cmd("select").arg(self.database).get_packed_command();
        let mut request = Request::internal(batch.into(), 0);
        request.flags.set(Flags::SELECT);
        self.submit_internal(request);
    }

    /// Gives up the current connection. Requests in flight are requeued if they are idempotent, or if the next
    /// connection may show that they can be retried. The others are rejected.
    pub fn detach(&mut self, cause: &str, tape: &mut Tape) {
        let Some(Used { link, .. }) = self.used.take() else { return };
        self.last_reply = link.last_received();
        self.group_commit = GroupCommit::default();
        let (sent, mut complete) = self.queue.take_sent();
        if self.retired == Some(Retired::NothingRan) {
            complete = 0;
        }
        let message = format!("{LOST_BEFORE_REPLY} ({cause})");
        self.watched.connection_lost();
        // Without an identity, the next connection may lead to another server.
        let by_server = link.identity().filter(|_| link.stream().was_closed_by_server());
        let in_flight = sent.len();
        let is_alone = in_flight == 1 && link.stream().has_ended() && link.stream().was_taken();
        let (mut again, mut last_suspect) = (Vec::new(), None);
        for (index, mut request) in sent.into_iter().enumerate() {
            if request.flags.has(Flags::ABANDONED | Flags::INTERNAL) {
                continue;
            }
            let popped_nothing = request.flags.has(Flags::TAKING) && link.stream().has_ended();
            let was_sent_in_part = index >= complete && request.is_executed_whole();
            let may_have_run = !popped_nothing && !was_sent_in_part;
            if by_server.is_some() && may_have_run && Suspicion::concerns(&request) {
                let suspicion = self.suspicion.as_ref().filter(|_| is_alone);
                if suspicion.is_some_and(|it| it.is_proven(&request, MAX_ATTEMPTS)) {
                    let message = "the server closed the connection instead";
                    tape.push_failure(request.id, failure::NO_REPLY, message);
                    continue;
                }
                last_suspect = Some(request.sequence);
            }
            request.flags.clear(Flags::TRIAL);
            request.attempts += 1;
            if may_have_run {
                again.extend(self.requeue_in_doubt(request, &link, &message, tape));
            } else if request.flags.has(Flags::GUARDED) {
                push_conflict(&request, tape);
            } else {
                self.counters.retried += 1;
                again.push(request);
            }
        }
        self.queue.retain_waiting(|request| {
            if request.flags.has(Flags::GUARDED) {
                push_conflict(request, tape);
            }
            request.flags.clear(Flags::TRIAL);
            !request.flags.has(Flags::GUARDED | Flags::INTERNAL)
        });
        if let Some((last, identity)) = last_suspect.zip(by_server)
            && again.iter().any(|request| request.flags.has(Flags::IDEMPOTENT))
        {
            let (before, server) = (self.suspicion.take(), identity.server.clone());
            self.suspicion = Some(Suspicion::new(before, server, in_flight, last));
        }
        self.queue.put_back(again);
        cause.clone_into(&mut self.cause);
    }

    /// Handles a request that the lost connection `link` may have executed. Returns it if it may still be retried.
    fn requeue_in_doubt(
        &mut self,
        mut request: Request,
        link: &Link,
        message: &str,
        tape: &mut Tape,
    ) -> Option<Request> {
        let flags = request.flags;
        let is_idempotent = flags.has(Flags::IDEMPOTENT) && !flags.has(Flags::GUARDED);
        let is_failover = self.follows_master && (self.is_failing_over() || self.is_retired());
        let next_node_decides = (is_failover || flags.has(Flags::HELPER | Flags::REPLAY))
            && !flags.has(Flags::GUARDED | Flags::LOCAL | Flags::NO_RETRY);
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
            request.add_execution(Execution { server: Some(link.server_id()), ..execution });
        }
        Some(request)
    }

    fn reject_maybe_executed(&mut self, request: &Request, message: &str, tape: &mut Tape) {
        if request.flags.has(Flags::REPLAY) {
            self.counters.again.lost += 1;
        } else {
            self.counters.maybe_executed += 1;
            tape.push_failure(request.id, failure::MAYBE_EXECUTED, message);
        }
    }

    /// Decides about each unsettled request that an earlier connection has executed, or may have, now that the data of
    /// the next node is known.
    fn resolve_executed(&mut self, link: &Link, tape: &mut Tape) {
        let mut is_before_kept_write = false;
        let (mut withheld, mut again) = (Vec::new(), Vec::new());
        for mut request in self.queue.take_executed().into_iter().rev() {
            let Some(replicated) = request.select_execution(&self.tracker) else { continue };
            match self.outcome(&request, replicated, is_before_kept_write, link) {
                Outcome::Deliver => {
                    let is_write = request.changes_data();
                    is_before_kept_write |= is_write;
                    let may_be_lost = is_write && replicated != Replicated::Yes;
                    if let Some(execution) = request.last_execution_mut() {
                        self.counters.again.lost +=
                            u64::from(may_be_lost && !execution.is_counted_as_lost);
                        execution.is_counted_as_lost |= may_be_lost;
                    }
                    withheld.push(request);
                }
                Outcome::Resend if request.flags.has(Flags::GUARDED) => {
                    push_conflict(&request, tape);
                }
                Outcome::Resend => {
                    self.counters.retried += 1;
                    request.attempts = request.attempts.max(1);
                    again.push(request);
                }
                Outcome::MaybeExecuted => {
                    self.reject_maybe_executed(&request, LOST_BEFORE_REPLY, tape);
                }
            }
        }
        for request in withheld.into_iter().rev() {
            self.queue.push_withheld(request);
        }
        self.queue.put_back(again);
    }

    /// `replicated` is whether the node of `link` has the last execution of `request`. `is_before_kept_write` means
    /// that a later write is not sent again, so that a retry of this request would change their order.
    fn outcome(
        &self,
        request: &Request,
        replicated: Replicated,
        is_before_kept_write: bool,
        link: &Link,
    ) -> Outcome {
        let flags = request.flags;
        let Some(execution) = request.last_execution() else { return Outcome::Resend };
        let is_missing = replicated == Replicated::No;
        let is_idempotent = flags.has(Flags::IDEMPOTENT) && !flags.has(Flags::GUARDED);
        let is_same_database = execution.database == self.database;
        if execution.reply.is_none() {
            // The helpers cannot pass an error to their callers, and a master that did not reply has almost never
            // replicated the write. So they retry, as the original helpers do, unless the server is the same.
            let is_other_server = execution.server.as_ref().is_some_and(|it| !it.serves(link));
            let is_retried =
                is_missing || is_idempotent || (flags.has(Flags::HELPER) && is_other_server);
            return if is_retried { Outcome::Resend } else { Outcome::MaybeExecuted };
        }
        let is_about_connection = flags.has(Flags::SELECT | Flags::SUBSCRIPTION | Flags::UNWATCH);
        let is_read = is_idempotent && !flags.has(Flags::WRITE) && !is_about_connection;
        if replicated == Replicated::Yes || !(is_read || request.changes_data()) {
            return Outcome::Deliver;
        }
        let keeps_order = is_missing || !is_before_kept_write;
        if (is_missing || is_idempotent) && keeps_order && is_same_database {
            Outcome::Resend
        } else if flags.has(Flags::DURABLE) {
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
