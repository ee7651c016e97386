//! Retries requests that the server refused, unless a later request that it executed makes the retry unsafe.

use super::resend::{push_conflict, push_refusal};
use super::{Dispatcher, Flags, Request};
use crate::resp::Tape;

/// The sequences of the last executed requests that a refused one must not be retried after; 0 for none.
#[derive(Debug, Default)]
pub(super) struct Overtaking {
    select: u64,
    write: u64,
    /// `WATCH`, `UNWATCH` or a transaction.
    watch: u64,
}

impl Overtaking {
    /// Records a request that the server has executed.
    pub fn record(&mut self, request: &Request, has_failed: bool) {
        let flags = request.flags;
        if flags.contains(Flags::SELECT) {
            self.select = request.sequence;
        }
        // A script that only reads is executed although writes are refused.
        if request.changes_data() && !flags.contains(Flags::SCRIPT) && !has_failed {
            self.write = request.sequence;
        }
        if flags.intersects(Flags::AFFECTS_WATCH) {
            self.watch = request.sequence;
        }
    }
}

impl Dispatcher {
    /// Handles the requests that were `refused` in one read, and those that still wait after an earlier refusal.
    /// `stale_reads` were executed, but depend on a refused write.
    pub(super) fn handle_refused(
        &mut self,
        refused: Vec<Request>,
        stale_reads: Vec<Request>,
        overtaking: &Overtaking,
        tape: &mut Tape,
    ) {
        if !stale_reads.is_empty() {
            self.queue.put_back(stale_reads);
        }
        if !refused.is_empty() {
            self.resend_refused(refused, overtaking.select, tape);
        }
        if overtaking.write > 0 {
            self.reject_overtaken(overtaking.write, tape);
        }
        // The `EXEC` of an earlier transaction would end a later `WATCH`, and a later `UNWATCH` has ended an earlier one.
        let is_overtaken_transaction =
            |it: &Request| it.sequence < overtaking.watch && it.flags.contains(Flags::TRANSACTION);
        if overtaking.watch > 0
            && self.queue.iter().skip(self.queue.withheld().len()).any(is_overtaken_transaction)
        {
            self.invalidate_watches(tape);
        }
    }

    /// Requeues requests that the server rejected without executing them. `last_select` is the last `SELECT` that was
    /// completed together with them.
    fn resend_refused(&mut self, refused: Vec<Request>, last_select: u64, tape: &mut Tape) {
        self.counters.refused += refused.len() as u64;
        let mut sent = self.queue.sent().iter().rev();
        let select = sent.find(|request| request.flags.contains(Flags::SELECT));
        let last_select = select.map_or(last_select, |request| request.sequence);
        let mut retries = Vec::new();
        for request in refused {
            if request.flags.contains(Flags::EXPIRED) {
                continue;
            }
            if request.flags.contains(Flags::WATCHED) {
                // The server has dropped the WATCH together with the transaction that it refused.
                push_conflict(&request, tape);
            } else if request.sequence >= last_select {
                retries.push(request);
            } else if request.flags.has_no_caller() {
                self.tracker.count_lost(u64::from(request.flags.contains(Flags::REPLAY)));
            } else {
                // A retry would run in the database of a later SELECT.
                push_refusal(&request, request.refusal.as_deref().unwrap_or_default(), tape);
            }
        }
        self.queue.put_back(retries);
    }

    /// Rejects the refused writes that the executed write `sequence` has overtaken, because a retry could undo it.
    fn reject_overtaken(&mut self, sequence: u64, tape: &mut Tape) {
        let tracker = &self.tracker;
        self.queue.retain_waiting(|request| {
            let is_overtaken = request.sequence < sequence && request.changes_data();
            let Some(refusal) = request.refusal.as_deref().filter(|_| is_overtaken) else {
                return true;
            };
            if request.flags.contains(Flags::REPLAY) {
                tracker.count_lost(1);
            } else {
                push_refusal(request, refusal, tape);
            }
            false
        });
    }
}
