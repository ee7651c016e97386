//! One socket: connecting, the handshake, and reading and writing from any thread.

mod addresses;
mod certificate_check;
mod client_list;
mod dial;
mod handshake;
mod poller;
mod replication;
mod reply_limit;
mod resolve;
mod setup;
mod state;
mod stream;
mod tcp;
mod tcp_acks;

pub use certificate_check::watch_certificates;
#[cfg(test)]
pub use client_list::Identity;
pub use client_list::{
    Activity, close_other, close_postponed, is_other_server, query_activity, same_server,
};
pub use dial::{connect_resolved, connect_stream, dial};
pub use handshake::unavailable_commands;
pub use poller::{LoopRegistration, SocketId, SocketSet};
pub use replication::{History, Probe, Replication, Role};
pub use reply_limit::ask_reply_limit;
pub use resolve::{Resolved, note_connected, resolve};
pub use setup::SetupConnection;
pub use state::{Connection, ServerId};
pub use stream::Stream;
pub use tcp_acks::TcpAcks;
