//! What the machine decides, and the driver carries out.

use crate::address::Address;
use crate::client::Generation;
use crate::dispatcher::{FailoverStatus, Gate};
use crate::outbox::Notice;
use crate::time::Millis;

/// Purpose of a new connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// To use the node.
    Serve,
    /// The node is being promoted: wait until it reports itself as master.
    Promote,
    /// To check a silent connection to the same server, and to replace it if it is dead.
    CheckLiveness,
}

/// One decision.
#[derive(Debug, Clone)]
pub enum Action {
    /// Ask every Sentinel now.
    AskSentinels,
    /// Connect to a node.
    Dial {
        /// Identifies the attempt.
        generation: Generation,
        /// The node; for a Unix socket, the host is its path.
        node: Address,
        /// Its purpose.
        purpose: Purpose,
    },
    /// Cancel a connection attempt.
    CancelDial(Generation),
    /// Use a new connection, and detach the previous one for this reason. A busy node has so long for its last replies.
    Attach(Generation, String, Millis),
    /// This node was not confirmed as master, but has acknowledged writes. Another connection follows.
    Abandon(Address),
    /// Pass a new failover status to the pipeline.
    FailoverStatus(FailoverStatus),
    /// Count for a report from now on.
    BeginReport,
    /// Give up the connection.
    Detach(Generation, String),
    /// What may be sent from now on.
    Gate(Gate),
    /// Ask the current connection for its role.
    Heartbeat,
    /// Reject waiting commands with this reason; the second code is for those that were sent before.
    FailWaiting((u32, u32), String),
    /// The reason for a missing connection, for errors at a deadline.
    Cause(String),
    /// Send a notice to the application.
    Notify(Notice),
    /// Settle everything and end.
    End,
}
