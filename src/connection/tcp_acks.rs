//! Asks the kernel whether the peer acknowledges sent bytes. A busy server that reads nothing still acknowledges them,
//! but a server that is gone does not. Only Linux has this query (`sock_diag`).

use std::net::TcpStream;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TcpAcks {
    /// The number of bytes that are not acknowledged.
    pub queued: u32,
    /// The number of consecutive transmissions without an acknowledgement.
    pub retransmits: u8,
}

impl TcpAcks {
    #[cfg(not(target_os = "linux"))]
    pub fn of(_stream: &TcpStream) -> Option<Self> {
        None
    }

    #[cfg(target_os = "linux")]
    pub fn of(stream: &TcpStream) -> Option<Self> {
        linux::query(stream.local_addr().ok()?, stream.peer_addr().ok()?)
    }
}

#[cfg(target_os = "linux")]
mod linux {
    use super::TcpAcks;
    use socket2::{Domain, Protocol, Socket, Type};
    use std::io::Read;
    use std::net::{IpAddr, SocketAddr};

    /// `AF_NETLINK` and `NETLINK_SOCK_DIAG`.
    const NETLINK: (i32, i32) = (16, 4);
    /// `SOCK_DIAG_BY_FAMILY`, in the request and in its reply.
    const BY_FAMILY: u16 = 20;
    const REQUEST: u16 = 1;
    const TCP: u8 = 6;
    /// Sizes of `struct nlmsghdr`, and of `struct inet_diag_req_v2` after it.
    const HEADER_BYTES: usize = 16;
    const REQUEST_BYTES: usize = 56;
    /// Positions of fields in `struct inet_diag_msg`.
    const TIMER_OFFSET: usize = HEADER_BYTES + 2;
    const RETRANSMITS_OFFSET: usize = HEADER_BYTES + 3;
    const QUEUED_OFFSET: usize = HEADER_BYTES + 60;
    /// The timer for unacknowledged data or for a window probe.
    const RETRANSMISSION: u8 = 1;
    const WINDOW_PROBE: u8 = 4;

    pub(super) fn query(local: SocketAddr, peer: SocketAddr) -> Option<TcpAcks> {
        let (domain, protocol) = NETLINK;
        let socket =
            Socket::new(Domain::from(domain), Type::DGRAM, Some(Protocol::from(protocol))).ok()?;

        socket.set_nonblocking(true).ok()?;
        socket.send(&request(local, peer)).ok()?;

        let mut response = [0; 1024];
        let length = (&socket).read(&mut response).ok()?;
        read(response.get(..length)?)
    }

    /// A header and a `struct inet_diag_req_v2` for one socket.
    fn request(local: SocketAddr, peer: SocketAddr) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(HEADER_BYTES + REQUEST_BYTES);
        let length = u32::try_from(HEADER_BYTES + REQUEST_BYTES).unwrap_or_default();
        bytes.extend(length.to_ne_bytes());
        bytes.extend(BY_FAMILY.to_ne_bytes());
        bytes.extend(REQUEST.to_ne_bytes());
        bytes.extend([0; 8]);

        let family = if local.is_ipv4() { Domain::IPV4 } else { Domain::IPV6 };
        bytes.extend([u8::try_from(i32::from(family)).unwrap_or_default(), TCP, 0, 0]);
        // Match a socket in any state.
        bytes.extend(u32::MAX.to_ne_bytes());
        bytes.extend(local.port().to_be_bytes());
        bytes.extend(peer.port().to_be_bytes());

        for address in [local.ip(), peer.ip()] {
            match address {
                IpAddr::V4(address) => {
                    bytes.extend(address.octets());
                    bytes.extend([0; 12]);
                }
                IpAddr::V6(address) => bytes.extend(address.octets()),
            }
        }

        // Match any interface and any cookie.
        bytes.extend([0; 4]);
        bytes.extend([u8::MAX; 8]);
        bytes
    }

    fn read(response: &[u8]) -> Option<TcpAcks> {
        let kind = u16::from_ne_bytes(response.get(4..6)?.try_into().ok()?);
        if kind != BY_FAMILY {
            return None;
        }
        let waits = matches!(response.get(TIMER_OFFSET)?, &RETRANSMISSION | &WINDOW_PROBE);
        let retransmits = *response.get(RETRANSMITS_OFFSET)?;
        let queued =
            u32::from_ne_bytes(response.get(QUEUED_OFFSET..QUEUED_OFFSET + 4)?.try_into().ok()?);
        Some(TcpAcks { queued, retransmits: if waits { retransmits } else { 0 } })
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;
    use std::io::{ErrorKind, Read, Write};
    use std::net::TcpListener;
    use std::time::{Duration, Instant};

    #[test]
    fn bytes_for_a_busy_peer_are_queued_without_retransmissions() {
        for address in ["127.0.0.1:0", "[::1]:0"] {
            let listener = TcpListener::bind(address).expect("a port");
            let address = listener.local_addr().expect("an address");
            let mut near = TcpStream::connect(address).expect("a connection to the listener");
            let (mut far, _) = listener.accept().expect("a connection");
            near.set_nonblocking(true).expect("a mode");

            let mut written = 0;
            while let Ok(length) = near.write(&[0; 4096]) {
                written += length;
            }
            let before = TcpAcks::of(&near).expect("Linux tells");
            assert!(before.queued > 0 && before.retransmits < 2, "{before:?}");

            let mut left = vec![0; written];
            far.read_exact(&mut left).expect("all of it");
            let started = Instant::now();
            while TcpAcks::of(&near).is_some_and(|now| now.queued > 0) {
                assert!(started.elapsed() < Duration::from_secs(5), "it is acknowledged");
            }
            assert_eq!(
                near.read(&mut [0]).map_err(|error| error.kind()),
                Err(ErrorKind::WouldBlock)
            );
        }
    }
}
