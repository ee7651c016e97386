//! Supplies the reply to a rejected `AUTH`. Redis 7.2 to 8.8 and Valkey before 8.1.3 omit it if their output buffer
//! holds an earlier reply or a message (redis/redis#15640, valkey-io/valkey#2287), and all later replies would go to the
//! wrong requests.
//!
//! So an unknown subcommand of `CLIENT` follows each `AUTH` on an open connection. The server rejects that before it
//! looks at permissions or at its own state, and the error quotes it. The error of a `PING` could be mistaken for that
//! of `AUTH`, and some proxies close the connection at a wholly unknown command. The handshake shows whether a proxy
//! passes `CLIENT`. If a proxy closes the connection only at unknown subcommands, each such login costs the
//! connection, and writes in flight can fail.

use super::{Current, Inbox};
use crate::client::end::ReadError;
use crate::dispatcher::Flags;
use crate::resp::{Decoder, Tape};

/// The argument of [`crate::connection::Probe::AfterAuth`].
const SUBCOMMAND: &str = "redis-native:after-auth";
const OMITTED_REPLY: &[u8] = b"-WRONGPASS invalid username-password pair or user is disabled.\r\n";

impl Current {
    /// True if the request is an `AUTH` that has its own reply, so that the next one belongs to its probe.
    pub(super) fn awaits_login_probe(&self) -> bool {
        self.missing == 0 && self.expected.flags.intersects(Flags::LOGS_IN)
    }

    /// True if the request is an `AUTH`, and its first reply is the error of its probe.
    pub(super) fn lacks_login_reply(&self, error: &[u8]) -> bool {
        self.expected.is_probed
            && self.expected.flags.intersects(Flags::LOGS_IN)
            && String::from_utf8_lossy(error).contains(SUBCOMMAND)
    }

    /// Replaces the error of the probe with the omitted one.
    pub(super) fn supply_login_reply(&mut self, tape: &mut Tape) -> Result<(), ReadError> {
        self.expected.is_probed = false;
        tape.rewind(self.reply);
        Decoder::default().decode(OMITTED_REPLY, false, tape)?;
        Ok(())
    }
}

impl Inbox {
    /// Completes an `AUTH` that has its own reply when the connection ends. A server may close the connection after a
    /// rejection, without a reply to the probe.
    pub(super) fn finish_login(&mut self) {
        if self.current.as_ref().is_some_and(Current::awaits_login_probe) {
            // Only an error reply can make this fail.
            let _ = self.finish_reply(None);
        }
    }
}
