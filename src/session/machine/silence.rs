//! The connection in use is silent, with commands in flight. This alone does not end it, because a slow
//! script, a paused server or a slow network have the same effect. First writes are held; then the client
//! asks the Sentinels, and the server itself on a second connection (`src/session/doubt.rs`).

use super::{ConnectionState, Machine};
use crate::client::Generation;
use crate::session::actions::{Action, Purpose};
use crate::time::{LIMIT, Millis, SLOW};

/// Operators are warned after this much silence, even if `suspectAfter` is longer.
const SILENCE_WARNING_MS: Millis = 5_000;

/// The reaction to the silence so far.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
enum Stage {
    /// Nothing.
    #[default]
    Trusted,
    /// Writes are held, so that they are not lost in a hung node.
    Cautious,
    /// The same; the Sentinels and the server are asked.
    Suspected,
    /// The server is working for this connection.
    Busy,
}

/// See the module documentation.
#[derive(Debug, Default)]
pub(super) struct Silence {
    stage: Stage,
    /// Time of the next query to the server, and the delay after it.
    next_check: Millis,
    pause: Millis,
    /// For how long the node has answered nothing, once operators were told.
    warned_at: Option<Millis>,
}

impl Silence {
    pub(super) fn holds_writes(&self) -> bool {
        !matches!(self.stage, Stage::Trusted | Stage::Busy)
    }

    pub(super) fn is_suspect(&self) -> bool {
        self.stage == Stage::Suspected
    }
}

impl Machine {
    /// Warns once of a node that answers nothing, and says when that is over.
    pub(super) fn warn_of_silence(&mut self, silent: Millis) {
        // A healthy server would have said by then that it works for the connection.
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
            Some(warned_at) => format!("{node} answers again, after {}", span(warned_at)),
            None if is_due => {
                silence.warned_at = Some(silent);
                let time = span(silent);
                format!(
                    "{node} has answered nothing for {time}: is it paused, or busy with a long command?"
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
            self.actions.push(Action::Cause("the server does not answer".into()));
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

    /// The second connection to a silent node is not needed (any more).
    pub(super) fn cancel_liveness_check(&mut self) {
        self.cancel_dials(|dial| dial.purpose == Purpose::CheckLiveness);
    }

    /// The server is working: releases writes to the same connection.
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

    /// The server could not be asked about the connection.
    pub(super) fn on_liveness_check_failed(&mut self, now: Millis) {
        let Some(connection) = &mut self.connection else { return };
        let silence = &mut connection.silence;
        if silence.stage == Stage::Busy {
            silence.stage = Stage::Cautious;
        }
        silence.pause = (silence.pause * 2).clamp(SLOW / 2, LIMIT);
        silence.next_check = now + silence.pause;
    }
}
