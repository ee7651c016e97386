//! The connection in use is silent, with commands in flight. This alone does not end it, because a slow
//! script, a paused server or a slow network have the same effect. First writes are held; then the client
//! asks the Sentinels, and the server itself on a second connection (`src/session/doubt.rs`).

use super::Machine;
use crate::client::Generation;
use crate::outbox::Notice;
use crate::session::actions::{Action, Purpose};
use crate::time::{LIMIT, Millis, SLOW};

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
    /// The same, and the application was warned.
    Told,
    /// The server is working for this connection.
    Busy,
}

/// See the module documentation.
#[derive(Debug, Default)]
pub(super) struct Silence {
    stage: Stage,
    /// Time of the next query to the server, and the delay after it.
    next_witness: Millis,
    pause: Millis,
}

impl Silence {
    pub(super) fn holds_writes(&self) -> bool {
        !matches!(self.stage, Stage::Trusted | Stage::Busy)
    }

    pub(super) fn is_suspect(&self) -> bool {
        matches!(self.stage, Stage::Suspected | Stage::Told)
    }
}

impl Machine {
    pub(super) fn check_silence(&mut self, now: Millis, silent: Millis) {
        let suspect = self.policy.suspect;
        let answered_by = suspect + self.patience(suspect / 2);
        if silent < suspect {
            self.trust_again(silent >= suspect / 4);
            return;
        }
        let Some(link) = &mut self.link else { return };
        let node = link.node.clone();
        let silence = &mut link.silence;
        match silence.stage {
            Stage::Trusted | Stage::Cautious => {
                silence.stage = Stage::Suspected;
                self.actions.push(Action::Cause("the server does not answer".into()));
                self.actions.push(Action::AskSentinels);
            }
            // A healthy server would have answered the query by now.
            Stage::Suspected if silent >= answered_by => {
                silence.stage = Stage::Told;
                let what = format!("{node} has not answered for {silent} ms");
                self.actions.push(Action::Notify(Notice::Warning("REDIS_NODE_SILENT", what)));
            }
            _ => {}
        }
        if now >= silence.next_witness && !self.dials.iter().any(|dial| dial.node == node) {
            self.dial(node, Purpose::Witness, None);
        }
    }

    fn trust_again(&mut self, cautious: bool) {
        let Some(link) = &mut self.link else { return };
        let stage = if cautious { Stage::Cautious } else { Stage::Trusted };
        link.silence = Silence { stage, ..Silence::default() };
        self.drop_witness();
    }

    /// The second connection to a silent node is not needed (any more).
    pub(super) fn drop_witness(&mut self) {
        self.cancel_dials(|dial| dial.purpose == Purpose::Witness);
    }

    /// The server is working: releases writes to the same connection.
    pub(super) fn on_link_busy(&mut self, generation: Generation) {
        let Some(link) = self.link.as_mut().filter(|link| link.generation == generation) else {
            return;
        };
        let suspected = link.silence.is_suspect();
        link.silence.stage = Stage::Busy;
        if suspected {
            let what = "the server is busy with an earlier command".into();
            self.actions.push(Action::Cause(what));
        }
    }

    /// The server could not be asked about the connection.
    pub(super) fn on_witness_failed(&mut self, now: Millis) {
        let Some(link) = &mut self.link else { return };
        let silence = &mut link.silence;
        if silence.stage == Stage::Busy {
            silence.stage = Stage::Cautious;
        }
        silence.pause = (silence.pause * 2).clamp(SLOW / 2, LIMIT);
        silence.next_witness = now + silence.pause;
    }
}
