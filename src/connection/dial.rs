//! Connects to an address: name resolution, TCP, socket options, TLS.

use super::stream::{Blocking, Stream};
use super::{Conversation, Link, Replication};
use crate::address::Address;
use crate::config::{Config, Endpoint};
use crate::error::Error;
use crate::faults::Faults;
use crate::time::{HEAD_START, PERIOD, SLOW, duration};
use crate::tls::{TlsContext, handshake_error, handshake_timed_out, plain_text};
use futures_util::future::ok;
use futures_util::stream::{FuturesUnordered, StreamExt};
use rustls::ClientConnection;
use socket2::{SockRef, TcpKeepalive};
use std::future::pending;
use std::io;
use std::net::{Ipv6Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpStream, UnixStream, lookup_host};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

/// Keepalive probes without an answer that end a connection; they are a second apart, as in Node.js.
const PROBES: u32 = 10;

/// Connects to a data node, with the handshake; `timings.connect` limits all of it.
pub async fn dial(
    config: &Config,
    node: Address,
    database: u32,
    generation: u64,
) -> Result<(Link, Replication), Error> {
    let securing = AtomicBool::new(false);
    let connected = AtomicBool::new(false);
    let greet = |stream| async {
        connected.store(true, Ordering::Relaxed);
        let link = Link::new(generation, node.clone(), database, stream);
        let said = Conversation::new(&link).greet(config).await?;
        Ok((link, said))
    };
    let work = async {
        Faults::of(config).at("dial");
        if let Endpoint::Unix(path) = &config.endpoint {
            return greet(unix(path).await?).await;
        }
        let reachable = config.nat.reachable(&node).await;
        let enter = |tcp| async { greet(open(config, tcp, &reachable, &securing).await?).await };
        connect(config, &reachable, enter).await
    };
    let late = |_| match config.timings.connect {
        limit if securing.load(Ordering::Relaxed) => handshake_timed_out(limit),
        limit if connected.load(Ordering::Relaxed) => Error::unanswered(limit),
        limit => Error::timed_out_after("connecting", limit, ""),
    };
    let result = timeout(config.timings.connect, work).await.map_err(late);
    match result.and_then(|outcome| outcome) {
        Err(error) => Err(error.reaching(config.nat.reachable(&node).await)),
        dialled => dialled,
    }
}

async fn open(
    config: &Config,
    stream: TcpStream,
    reachable: &Address,
    securing: &AtomicBool,
) -> Result<Stream, Error> {
    let stream = Stream::tcp(stream).map_err(|error| Error::io("connect", &error))?;
    let Some(context) = &config.tls else { return Ok(stream) };
    securing.store(true, Ordering::Relaxed);
    let tls = tokio::select! {
        secured = secure(&stream, context, &reachable.host) => secured?,
        () = answers_in_plain_text(config, reachable) => return Err(plain_text(&reachable.host)),
    };
    securing.store(false, Ordering::Relaxed);
    context.record_handshake(reachable, &tls);
    context.warn_about_expiry();
    Ok(stream.with_tls(tls))
}

/// A TCP stream to `address`, for the redis crate.
pub async fn connect_stream(config: &Config, address: &Address) -> Result<TcpStream, Error> {
    let stream = connect(config, &config.nat.reachable(address).await, ok).await?;
    // A subscription may be silent for hours. Without probes, nobody would notice that the connection is
    // dropped.
    let silence = duration(3 * PERIOD);
    SockRef::from(&stream)
        .set_tcp_keepalive(&TcpKeepalive::new().with_time(silence).with_interval(silence))
        .map_err(|error| Error::io("socket options", &error))?;
    // The kernel would wait for 15 minutes. Not for data nodes: a busy server may accept no data for long.
    #[cfg(target_os = "linux")]
    SockRef::from(&stream)
        .set_tcp_user_timeout(Some(duration(crate::time::LIMIT)))
        .map_err(|error| Error::io("socket options", &error))?;
    Ok(stream)
}

async fn unix(path: &str) -> Result<Stream, Error> {
    UnixStream::connect(path)
        .await
        .and_then(Stream::unix)
        .map_err(|error| Error::io("connect", &error))
}

/// Connects, and lets `enter` make use of the connection. While that takes long, the name is resolved again: a pod
/// comes back at another address, and nobody answers at the old one.
async fn connect<T, F: Future<Output = Result<T, Error>>>(
    config: &Config,
    address: &Address,
    enter: impl Fn(TcpStream) -> F,
) -> Result<T, Error> {
    let attempt = |addresses| async {
        let stream = first_of(addresses).await.map_err(|error| match error {
            Some(error) => Error::io("connect", &error),
            None => Error::not_found(&address.host, "no address of the wanted family"),
        })?;
        configure(&stream, config).map_err(|error| Error::io("socket options", &error))?;
        enter(stream).await
    };
    let mut tried = resolve(config, address).await?;
    let mut attempts = FuturesUnordered::new();
    attempts.push(attempt(tried.clone()));
    loop {
        let again = async {
            sleep(duration(SLOW / 2)).await;
            resolve(config, address).await.unwrap_or_default()
        };
        tokio::select! {
            Some(outcome) = attempts.next() => if outcome.is_ok() || attempts.is_empty() {
                return outcome;
            },
            mut found = again => {
                found.retain(|address| !tried.contains(address));
                if !found.is_empty() {
                    tried.extend(&found);
                    attempts.push(attempt(found));
                }
            }
        }
    }
}

async fn resolve(config: &Config, address: &Address) -> Result<Vec<SocketAddr>, Error> {
    let found = lookup_host((without_needless_zone(&address.host), address.port))
        .await
        .map_err(|error| Error::lookup(&address.host, &error))?;
    let is_wanted = |found: &SocketAddr| match config.family {
        4 => found.is_ipv4(),
        6 => found.is_ipv6(),
        _ => true,
    };
    Ok(found.filter(is_wanted).collect())
}

/// `::1` for `::1%lo`: the resolver takes the zone only of link-local addresses, which need it.
fn without_needless_zone(host: &str) -> &str {
    match host.split_once('%') {
        Some((ip, _)) if ip.parse().is_ok_and(|ip: Ipv6Addr| !ip.is_unicast_link_local()) => ip,
        _ => host,
    }
}

/// The first address that accepts the connection. The next one is tried after [`HEAD_START`] without an
/// answer, as in RFC 8305. Returns the last error if all fail.
async fn first_of(addresses: Vec<SocketAddr>) -> Result<TcpStream, Option<io::Error>> {
    let mut left = addresses.into_iter();
    let mut attempts = JoinSet::new();
    let mut last = None;
    loop {
        match left.next() {
            Some(address) => drop(attempts.spawn(TcpStream::connect(address))),
            None if attempts.is_empty() => return Err(last),
            None => {}
        }
        let patience = if left.len() == 0 { Duration::MAX } else { duration(HEAD_START) };
        match timeout(patience, attempts.join_next()).await {
            Ok(Some(Ok(Ok(stream)))) => return Ok(stream),
            Ok(Some(Ok(Err(error)))) => last = Some(error),
            _ => {}
        }
    }
}

fn configure(stream: &TcpStream, config: &Config) -> io::Result<()> {
    stream.set_nodelay(config.no_delay)?;
    let keepalive = TcpKeepalive::new().with_time(config.keep_alive);
    let keepalive = keepalive.with_interval(duration(SLOW)).with_retries(PROBES);
    SockRef::from(stream).set_tcp_keepalive(&keepalive)
}

/// Returns if the server answers without TLS. A Redis in plain text takes the beginning of a TLS handshake for a
/// command, and waits for the rest of it, so a second connection asks.
async fn answers_in_plain_text(config: &Config, address: &Address) {
    sleep(duration(SLOW)).await;
    let answer = async {
        let mut stream = connect(config, address, ok).await.ok()?;
        stream.write_all(b"PING\r\n").await.ok()?;
        stream.read_u8().await.ok()
    };
    // `+PONG`, or an error such as `-NOAUTH`. TLS begins with a control character.
    if !matches!(answer.await, Some(b'+' | b'-')) {
        pending::<()>().await;
    }
}

async fn secure(
    stream: &Stream,
    context: &Arc<TlsContext>,
    host: &str,
) -> Result<ClientConnection, Error> {
    let name = context.name_for(host)?;
    let mut tls = ClientConnection::new(context.config().await, name)
        .map_err(|error| Error::tls(error.to_string()))?;
    while tls.is_handshaking() {
        step(stream, &mut tls).await.map_err(|error| handshake_error(host, &error))?;
    }
    Ok(tls)
}

/// Continues the handshake, reading or writing as it requires.
async fn step(stream: &Stream, tls: &mut ClientConnection) -> io::Result<()> {
    if tls.wants_write() {
        stream.writable().await?;
        return match tls.write_tls(&mut Blocking(stream)) {
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => Ok(()),
            other => other.map(drop),
        };
    }
    stream.readable().await?;
    match tls.read_tls(&mut Blocking(stream)) {
        Ok(0) => Err(io::ErrorKind::UnexpectedEof.into()),
        Ok(_) => {
            let outcome = tls.process_new_packets();
            if outcome.is_err() {
                // The alert tells the server the reason; it may get lost.
                let _ = tls.write_tls(&mut Blocking(stream));
            }
            outcome.map(drop).map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
        }
        Err(error) if error.kind() == io::ErrorKind::WouldBlock => Ok(()),
        Err(error) => Err(error),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use socket2::{Domain, Socket, Type};

    /// Listens but never accepts, so that further connections hang.
    fn deaf() -> (Socket, Vec<Socket>, SocketAddr) {
        let listener = Socket::new(Domain::IPV4, Type::STREAM, None).expect("a socket");
        let any: SocketAddr = ([127, 0, 0, 1], 0).into();
        listener.bind(&any.into()).expect("a port");
        listener.listen(0).expect("a queue");
        let address = listener.local_addr().ok().and_then(|at| at.as_socket()).expect("an address");
        let fill = |_| {
            let socket = Socket::new(Domain::IPV4, Type::STREAM, None).expect("a socket");
            socket.set_nonblocking(true).expect("a mode");
            // Whether pending or connected, it fills the queue.
            let _ = socket.connect(&address.into());
            socket
        };
        let waiting = (0..8).map(fill).collect();
        (listener, waiting, address)
    }

    #[tokio::test]
    async fn an_address_that_hangs_holds_the_next_one_up_for_a_moment_only() {
        let (_listener, _waiting, hanging) = deaf();
        let good = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a listener");
        let address = good.local_addr().expect("an address");
        let found = timeout(Duration::from_secs(20), first_of(vec![hanging, address])).await;
        let stream = found.expect("in time").expect("a connection");
        assert_eq!(stream.peer_addr().ok(), Some(address));
    }

    #[tokio::test]
    async fn of_addresses_that_all_refuse_the_last_error_is_told() {
        let closed = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a listener");
        let address = closed.local_addr().expect("an address");
        drop(closed);
        let error = first_of(vec![address, address]).await.err().flatten();
        assert_eq!(error.map(|error| error.kind()), Some(io::ErrorKind::ConnectionRefused));
        assert!(first_of(Vec::new()).await.err().flatten().is_none());
    }
}
