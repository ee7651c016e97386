//! Opens every TCP connection of the addon.
//!
//! If nothing listens on a local port in the ephemeral range, the kernel may choose that same port for the client's end.
//! TCP then connects the socket to itself: commands come back as replies, and the server cannot bind its port.

use crate::error::Error;
use socket2::SockRef;
use std::io;
use std::net::SocketAddr;
use std::time::Duration;
use tokio::net::TcpStream;

const ECONNREFUSED: i32 = if cfg!(target_os = "linux") { 111 } else { 61 };

/// Connects to `server`. A socket that would be connected to itself counts as refused.
pub async fn connect(server: SocketAddr) -> Result<TcpStream, Error> {
    let connecting = async {
        let stream = start_connecting(server)?;
        stream.writable().await?;
        stream.take_error()?.map_or(Ok(stream), Err)
    };
    connecting.await.map_err(|error| Error::io("connect", &error))
}

/// The local port is checked before anything is awaited, so the check also covers an attempt that is cancelled.
fn start_connecting(server: SocketAddr) -> io::Result<TcpStream> {
    let stream = std::net::TcpStream::from(mio::net::TcpStream::connect(server)?);
    if stream.local_addr().is_ok_and(|local| is_same_end(local, server)) {
        // A reset frees the port at once. After an orderly close, it would stay in `TIME_WAIT` for a minute.
        SockRef::from(&stream).set_linger(Some(Duration::ZERO))?;
        return Err(io::Error::from_raw_os_error(ECONNREFUSED));
    }
    TcpStream::from_std(stream)
}

/// As a destination, `0.0.0.0` and `::` stand for this host.
fn is_same_end(local: SocketAddr, server: SocketAddr) -> bool {
    let host = server.ip().to_canonical();
    local.port() == server.port() && (host.is_unspecified() || host == local.ip().to_canonical())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_socket_is_connected_to_itself_only_if_host_and_port_are_the_same() {
        for (local, server, is_same) in [
            ("127.0.0.1:40000", "127.0.0.1:40000", true),
            ("127.0.0.1:40000", "0.0.0.0:40000", true),
            ("[::1]:40000", "[::]:40000", true),
            ("[::ffff:127.0.0.1]:40000", "[::ffff:0.0.0.0]:40000", true),
            ("127.0.0.1:40002", "127.0.0.1:40000", false),
            ("10.0.0.1:40000", "10.0.0.2:40000", false),
        ] {
            let found = is_same_end(local.parse().unwrap(), server.parse().unwrap());
            assert_eq!(found, is_same, "from {local} to {server}");
        }
    }

    #[test]
    fn the_error_number_is_that_of_a_refused_connection() {
        let error = io::Error::from_raw_os_error(ECONNREFUSED);
        assert_eq!(error.kind(), io::ErrorKind::ConnectionRefused);
    }
}
