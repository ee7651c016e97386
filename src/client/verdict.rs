//! Whether the server has executed a request, from its replies: some errors say that it has not.

use crate::pipeline::{EMPTY_DIGEST, Expected, Flags, Refusal, digest, is_exec_abort, refusal};

/// What the replies so far say. `missing` is always the number of replies that are not complete.
pub struct Verdict {
    refused: Option<(Refusal, Box<str>)>,
    /// `EXEC` has executed nothing.
    aborted: bool,
    /// Of the telling reply, if needed.
    digest: u64,
    /// The reply shows that nothing was executed.
    is_void: bool,
    /// The last reply is an error.
    pub is_error: bool,
}

impl Default for Verdict {
    fn default() -> Self {
        Self {
            refused: None,
            aborted: false,
            digest: EMPTY_DIGEST,
            is_void: false,
            is_error: false,
        }
    }
}

/// Replies behind that of `EXEC`: `WAIT` and the command in front of it.
fn behind_exec(flags: Flags) -> u32 {
    if flags.has(Flags::WAITED) { Flags::BEHIND_EXEC } else { 0 }
}

/// Whether this reply is that of the command itself, or of its `EXEC`.
pub fn is_telling(request: &Expected, missing: u32) -> bool {
    let transaction = request.flags.has(Flags::TRANSACTION);
    missing == if transaction { 1 + behind_exec(request.flags) } else { request.replies }
}

impl Verdict {
    /// The telling reply begins, and shows whether anything was executed.
    pub fn begin(&mut self, flags: Flags, input: &[u8]) {
        let is_nil = input.starts_with(b"*-1") || input[0] == b'_';
        self.is_void = input[0] == b'-' || flags.has(Flags::TRANSACTION) && is_nil;
    }

    /// More of a reply.
    pub fn digest(&mut self, bytes: &[u8]) {
        self.digest = digest(self.digest, bytes);
    }

    /// The digest of the replies; `None` if nothing was executed.
    pub fn outcome(&self) -> Option<u64> {
        (!self.is_void).then_some(self.digest)
    }

    /// Checks whether an error reply means that nothing was executed.
    pub fn note_error(&mut self, request: &Expected, missing: u32, text: &[u8]) {
        let flags = request.flags;
        let transaction = flags.has(Flags::TRANSACTION);
        let behind = if transaction { behind_exec(flags) } else { 0 };
        if missing <= behind {
            return;
        }
        if !transaction && missing != request.replies && flags.has(Flags::WRITE) {
            // Only the first reply is that of the command; the next one is for WAIT.
            return;
        }
        if let Some(kind) = refusal(text, flags.has(Flags::CODE) && !transaction) {
            let text = String::from_utf8_lossy(text).into_owned().into_boxed_str();
            self.refused = Some((kind, text));
        } else if transaction && missing == 1 + behind && is_exec_abort(text) {
            self.aborted = true;
        } else if transaction {
            // Another error in the transaction: the caller must see it.
            self.refused = None;
        }
    }

    /// Why the server has refused all of it, if it is to be sent again.
    pub fn refusal(self, flags: Flags) -> Option<(Refusal, Box<str>)> {
        let is_whole = self.is_error || self.aborted || !flags.has(Flags::TRANSACTION);
        self.refused.filter(|_| is_whole && !flags.has(Flags::NO_RETRY))
    }
}
