//! Which requests are sent again: after a refusal, on the next connection, and on a node that lacks
//! acknowledged writes ([`Journal`]).

use super::{Flags, Journal, Pipeline, Request, Retired, Suspicion, Used};
use crate::connection::{Link, Replication};
use crate::outbox::failure;
use crate::resp::{Tape, token};
use std::sync::Arc;

/// A request that was in flight on this many lost connections in a row probably causes their loss, which
/// affects all others. (A failover loses two or three.)
const MOST_ATTEMPTS: u32 = 10;

impl Pipeline {
    /// Has requests wait again that the server has refused. `last_select` is the last `SELECT` that was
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
                // The server forgot its WATCH with the transaction that it refused.
                push_conflict(&request, tape);
            } else if request.sequence >= last_select {
                again.push(request);
            } else if let Some(journal) =
                self.journal.as_mut().filter(|_| request.flags.is_settled())
            {
                journal.answered(request, 0, None, 0, &mut self.counters.again);
            } else {
                // Not sent again: a later SELECT would apply to it.
                push_refusal(&request, request.refusal.as_deref().unwrap_or_default(), tape);
            }
        }
        self.queue.put_back(again);
    }

    /// Makes `link` the current connection; the previous one must be detached. Held requests stay held,
    /// because this may be the wrong node for them.
    pub fn attach(&mut self, link: Arc<Link>, said: &Replication, tape: &mut Tape) {
        self.take_along(&link, said, tape);
        self.retired = None;
        self.cause.clear();
        let is_elsewhere = link.database != self.database;
        if is_elsewhere {
            self.select_again();
        }
        if !self.suspects_at(&link) {
            self.suspicion = None;
        }
        self.used = Some(Used { link, is_full: false, is_elsewhere, shortage: None });
    }

    /// The application has selected another database since the handshake of this connection. Nothing else
    /// is sent until the server has confirmed it.
    fn select_again(&mut self) {
        let batch = redis::cmd("select").arg(self.database).get_packed_command();
        let mut request = Request::internal(batch.into(), 0);
        request.flags.set(Flags::SELECT);
        self.submit_internal(request);
    }

    /// Gives up the current connection. Requests that are safe to repeat wait again, the others are
    /// rejected.
    pub fn detach(&mut self, cause: &str, tape: &mut Tape) {
        let Some(Used { link, .. }) = self.used.take() else { return };
        let (sent, mut whole) = self.queue.take_sent();
        if self.retired == Some(Retired::NothingRan) {
            whole = 0;
        }
        let message = format!("the connection was lost before the reply ({cause})");
        self.watched.connection_lost();
        // Without an identity, the next connection may lead to another server.
        let by_server = link.identity().filter(|_| link.stream().was_closed_by_server());
        let in_flight = sent.len();
        let is_alone = in_flight == 1 && link.stream().has_ended() && link.stream().was_taken();
        let (mut again, mut last_suspect) = (Vec::new(), None);
        for (index, request) in sent.into_iter().enumerate() {
            // A command or transaction that was only sent in part cannot have been executed, nor one that
            // the server has refused.
            let took_nothing = request.flags.has(Flags::TAKING) && link.stream().has_ended();
            let not_run = took_nothing || index >= whole && request.is_executed_whole();
            if by_server.is_some() && !not_run && Suspicion::concerns(&request) {
                let suspicion = self.suspicion.as_ref().filter(|_| is_alone);
                if suspicion.is_some_and(|it| it.is_proven(&request, MOST_ATTEMPTS)) {
                    let message = "the server closed the connection instead";
                    tape.push_failure(request.id, failure::NO_REPLY, message);
                    continue;
                }
                last_suspect = Some(request.sequence);
            }
            again.extend(self.lose(request, not_run, &message, tape));
        }
        let dropped = Flags::GUARDED | Flags::INTERNAL | Flags::ACKNOWLEDGED;
        self.queue.retain_waiting(|request| {
            if request.flags.has(Flags::GUARDED) {
                push_conflict(request, tape);
            }
            request.flags.clear(Flags::TRIAL);
            !request.flags.has(dropped)
        });
        if let Some((last, identity)) = last_suspect.zip(by_server)
            && !again.is_empty()
        {
            let (before, server) = (self.suspicion.take(), identity.server.clone());
            self.suspicion = Some(Suspicion::new(before, server, in_flight, last));
        }
        self.queue.put_back(again);
        cause.clone_into(&mut self.cause);
    }

    /// A request was in flight on a connection that is lost. Returns it if it is to be sent again.
    fn lose(
        &mut self,
        mut request: Request,
        not_run: bool,
        message: &str,
        tape: &mut Tape,
    ) -> Option<Request> {
        let flags = request.flags;
        request.flags.clear(Flags::TRIAL);
        if flags.has(Flags::ACKNOWLEDGED) {
            // The next node is sent what it does not have.
            if let Some(journal) =
                self.journal.as_mut().filter(|_| !not_run && Journal::concerns(&request))
            {
                journal.unanswered(&request);
            }
            return None;
        }
        if flags.has(Flags::ABANDONED | Flags::INTERNAL) {
            return None;
        }
        let is_guarded = flags.has(Flags::GUARDED);
        if !not_run && (is_guarded || !flags.has(Flags::IDEMPOTENT)) {
            // During a failover, the next master may show that it does not have this write.
            let is_failover = self.remembers_writes() || self.is_retired();
            let may_tell = is_failover && !is_guarded && !flags.has(Flags::LOCAL | Flags::NO_RETRY);
            let Some(journal) = self.journal.as_mut().filter(|_| may_tell) else {
                self.counters.maybe_executed += 1;
                tape.push_failure(request.id, failure::MAYBE_EXECUTED, message);
                return None;
            };
            journal.unanswered(&request);
        } else if is_guarded {
            push_conflict(&request, tape);
            return None;
        } else if !not_run && request.attempts + 1 >= MOST_ATTEMPTS {
            self.counters.maybe_executed += 1;
            let message = format!("{message}, for the {MOST_ATTEMPTS}th time");
            tape.push_failure(request.id, failure::MAYBE_EXECUTED, &message);
            return None;
        } else {
            self.counters.retried += 1;
        }
        request.attempts += 1;
        Some(request)
    }

    /// Repeats writes that other nodes have acknowledged, or may have executed, and this one does not have.
    fn take_along(&mut self, link: &Link, said: &Replication, tape: &mut Tape) {
        let Self { journal: Some(journal), counters, queue, .. } = self else { return };
        counters.again.lost += journal.arrive(link, said);
        queue.retain_waiting(|request| {
            let Some(may_have) = journal.may_have(request) else { return true };
            if may_have {
                counters.maybe_executed += 1;
                let message = "the connection was lost before the reply";
                tape.push_failure(request.id, failure::MAYBE_EXECUTED, message);
            } else {
                counters.retried += 1;
            }
            !may_have
        });
        let oldest = queue.iter().map(|request| request.sequence).min().unwrap_or(u64::MAX);
        queue.put_back(journal.repetitions(self.database, oldest));
        journal.add_probes(link, queue.waiting_mut(0));
    }
}

/// Settles a request with what the server said when it refused it.
pub(super) fn push_refusal(request: &Request, refusal: &str, tape: &mut Tape) {
    tape.push_id(request.id);
    // One for each reply that JavaScript is going to read.
    for _ in 0..request.replies {
        tape.push_token(token::ERROR, 0);
        tape.push_text(refusal.as_bytes());
    }
}

/// Answers a transaction as Redis does when a watched key was changed: `EXEC` says nil.
pub(super) fn push_conflict(request: &Request, tape: &mut Tape) {
    tape.push_id(request.id);
    for _ in 0..request.replies {
        tape.push_token(token::NIL, 0);
    }
}
