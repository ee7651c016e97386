//! Handles a connection that is silent with commands in flight. Silence alone does not end it, because a slow script, a
//! paused server or a slow network have the same effect. First writes are held. Then the client asks the Sentinels, and
//! the server itself on a second connection (`src/session/liveness.rs`).

use super::{ConnectionState, Machine};
use crate::client::Generation;
use crate::session::actions::{Action, Purpose};
use crate::time::Millis;

/// The delay after a failed liveness check doubles within these limits.
const MIN_CHECK_DELAY_MS: Millis = 500;
const MAX_CHECK_DELAY_MS: Millis = 10_000;

/// The client warns after this much silence, even if `suspectAfter` is longer.
const SILENCE_WARNING_MS: Millis = 5_000;

/// The reaction to the silence so far.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
enum Stage {
    /// The connection is used normally.
    #[default]
    Trusted,
    /// Writes are held, so that they are not lost in a hung node.
    Cautious,
    /// Writes are held, and the Sentinels and the server are asked.
    Suspected,
    /// The server is working for this connection.
    Busy,
}

#[derive(Debug, Default)]
pub(super) struct Silence {
    stage: Stage,
    /// The time of the next liveness check, and the delay after it.
    next_check: Millis,
    pause: Millis,
    /// The length of the silence so far, once the warning was emitted.
    warned_at: Option<Millis>,
}

impl Silence {
    pub(super) fn holds_writes(&self) -> bool {
        !matches!(self.stage, Stage::Trusted | Stage::Busy)
    }

    pub(super) fn is_suspect(&self) -> bool {
        self.stage == Stage::Suspected
    }

    /// How long the silence has lasted, or 0 until the client has warned of it.
    pub(super) fn length(&self) -> Millis {
        self.warned_at.unwrap_or(0)
    }

    /// True if the server does not reply on a second connection either.
    pub(super) fn has_failed_check(&self) -> bool {
        self.is_suspect() && self.pause > 0
    }
}

impl Machine {
    /// Warns once about a node that does not reply, and again when it replies.
    pub(super) fn warn_of_silence(&mut self, silent: Millis) {
        // A server that is only busy says so in the liveness check. The warning waits until that reply is overdue.
        let busy_known_by = self.policy.suspect + self.timeout_with_rtt(self.policy.suspect / 2);
        let Some(ConnectionState { node, silence, .. }) = &mut self.connection else { return };

        let is_due = (silence.is_suspect() && silent >= busy_known_by)
            || (silence.stage != Stage::Busy && silent >= SILENCE_WARNING_MS);
        let span = |ms| if ms < 5_000 { format!("{ms} ms") } else { format!("{} s", ms / 1000) };

        let what = match silence.warned_at.take() {
            Some(warned_at) if silent >= warned_at => {
                silence.warned_at = Some(silent);
                return;
            }
            Some(warned_at) => format!("{node} replies again after {}", span(warned_at)),
            None if is_due => {
                silence.warned_at = Some(silent);
                let time = span(silent);
                format!(
                    "{node} has not replied for {time}: it may be paused, or busy with a long command"
                )
            }
            None => return,
        };
        self.warn("REDIS_NODE_SILENT", &what);
    }

    pub(super) fn check_silence(&mut self, now: Millis, silent: Millis) {
        let suspect = self.policy.suspect;
        if silent < suspect {
            self.reset_silence(silent >= suspect / 4);
            return;
        }

        let Some(connection) = &mut self.connection else { return };
        let node = connection.node.clone();
        let silence = &mut connection.silence;
        if matches!(silence.stage, Stage::Trusted | Stage::Cautious) {
            silence.stage = Stage::Suspected;
            self.actions.push(Action::Cause("the server does not reply".into()));
            self.actions.push(Action::AskSentinels);
        }

        if now >= silence.next_check && !self.dials.iter().any(|dial| dial.node == node) {
            self.dial(node, Purpose::CheckLiveness, None);
        }
    }

    fn reset_silence(&mut self, cautious: bool) {
        let Some(connection) = &mut self.connection else { return };
        let stage = if cautious { Stage::Cautious } else { Stage::Trusted };
        connection.silence =
            Silence { stage, warned_at: connection.silence.warned_at, ..Silence::default() };
        self.cancel_liveness_check();
    }

    pub(super) fn cancel_liveness_check(&mut self) {
        self.cancel_dials(|dial| dial.purpose == Purpose::CheckLiveness);
    }

    /// Releases writes to the same connection, because the server is working for it.
    pub(super) fn on_connection_busy(&mut self, generation: Generation) {
        let Some(connection) =
            self.connection.as_mut().filter(|connection| connection.generation == generation)
        else {
            return;
        };
        let suspected = connection.silence.is_suspect();
        connection.silence.stage = Stage::Busy;
        if suspected {
            let what = "the server is busy with an earlier command".into();
            self.actions.push(Action::Cause(what));
        }
    }

    /// Schedules another check, because the server could not be asked about the connection.
    pub(super) fn on_liveness_check_failed(&mut self, now: Millis) {
        let Some(connection) = &mut self.connection else { return };
        let silence = &mut connection.silence;
        if silence.stage == Stage::Busy {
            silence.stage = Stage::Cautious;
        }
        silence.pause = (silence.pause * 2).clamp(MIN_CHECK_DELAY_MS, MAX_CHECK_DELAY_MS);
        silence.next_check = now + silence.pause;
    }
}
