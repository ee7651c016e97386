//! One socket: how it is dialled, authenticated, written to from any thread and read from.

mod common_name;
mod delivery;
mod dial;
mod handshake;
mod link;
mod pem;
mod poller;
mod replication;
mod stream;
mod tls;
mod tls_config;
mod tls_error;
mod trust;
mod witness;

pub use delivery::Delivery;
pub use dial::{connect_stream, dial};
pub use handshake::Conversation;
pub use link::Link;
pub use replication::{History, Probe, Replication, Role};
pub use stream::Stream;

pub use poller::{LoopSeat, SocketId, SocketSet};
pub use tls::{TlsContext, TlsFiles, TlsOptions};
pub use tls_error::{handshake_error, handshake_timed_out};
pub use witness::{Work, ask_about, close_postponed, same_server};
