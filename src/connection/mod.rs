//! One socket: connecting, the handshake, and reading and writing from any thread.

mod addresses;
mod certificate_check;
mod delivery;
mod dial;
mod handshake;
mod link;
mod poller;
mod replication;
mod setup;
mod stream;
mod witness;

pub use certificate_check::watch_certificates;
pub use delivery::Delivery;
pub use dial::{connect_stream, dial};
pub use handshake::unavailable_commands;
pub use link::{Link, ServerId};
pub use poller::{LoopSeat, SocketId, SocketSet};
pub use replication::{History, Probe, Replication, Role};
pub use setup::Conversation;
pub use stream::Stream;
pub use witness::{Work, ask_about, close_postponed, same_server};
