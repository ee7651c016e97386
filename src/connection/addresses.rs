//! Tries the addresses of a host until one is suitable.

use super::resolve::{Resolved, resolve};
use super::tcp::connect;
use crate::address::Address;
use crate::error::Error;
use futures_util::future::{FutureExt, OptionFuture};
use futures_util::stream::{FuturesUnordered, StreamExt};
use std::collections::VecDeque;
use std::net::SocketAddr;
use std::pin::pin;
use std::time::Duration;
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep, sleep_until};

/// How long an address may take to accept the connection before the next one is also tried (RFC 8305).
const CONNECT_HEAD_START: Duration = Duration::from_millis(250);
/// The same for a server that has accepted the connection, but has not completed the handshake.
const HANDSHAKE_HEAD_START: Duration = Duration::from_secs(1);
/// While attempts are pending, the name is resolved again: a restarted pod has a new address, and the old one is silent.
const RESOLVE_INTERVAL: Duration = Duration::from_millis(500);
/// How long a connection that is second best waits for the attempts at other addresses.
const BETTER_ADDRESS_WAIT: Duration = Duration::from_secs(2);

/// Connects to the socket addresses of `address`, and passes each TCP connection to `set_up`. Returns the first result
/// that `is_preferred`, or otherwise the first that succeeded. It does not fail before a slower lookup has ended.
/// `family` is 4, 6, or 0 for both.
pub async fn connect_any<T, F: Future<Output = Result<T, Error>>>(
    Resolved { addresses, mut slower }: Resolved,
    address: &Address,
    family: u8,
    set_up: impl Fn(TcpStream, SocketAddr) -> F,
    is_preferred: impl Fn(&T) -> bool,
) -> Result<T, Error> {
    let mut candidates = Candidates::new(addresses);
    let mut connecting = FuturesUnordered::new();
    let mut setting_up = FuturesUnordered::new();
    let mut outcome = Outcome::default();
    let mut next_start = Instant::now();
    let mut resolving = pin!(resolve_later(address, family));

    loop {
        if candidates.has_tried_all() && setting_up.is_empty() && slower.is_none() {
            return outcome.finish(address);
        }

        let is_idle = connecting.is_empty() && setting_up.is_empty();
        if (is_idle || next_start <= Instant::now())
            && let Some(ip) = candidates.start_next()
        {
            connecting.push(async move { (connect(ip).await, ip) });
            next_start = Instant::now() + CONNECT_HEAD_START;
        }

        let give_up_at = outcome.second_best.as_ref().map(|(_, at)| *at + BETTER_ADDRESS_WAIT);
        tokio::select! {
            Some((connected, ip)) = connecting.next() => {
                next_start = Instant::now();
                match connected {
                    Ok(stream) => {
                        setting_up.push(set_up(stream, ip).map(move |result| (result, ip)));
                        next_start += HANDSHAKE_HEAD_START;
                    }
                    Err(error) => {
                        candidates.on_ended(ip, true);
                        outcome.note_connect_error(error);
                    }
                }
            }
            Some((result, ip)) = setting_up.next() => {
                candidates.on_ended(ip, result.as_ref().is_err_and(|error| !error.is_auth()));
                next_start = Instant::now();
                match result {
                    Ok(value) if is_preferred(&value) => return Ok(value),
                    Ok(value) => _ = outcome.second_best.get_or_insert((value, next_start)),
                    // More attempts with the same credentials could lock the account.
                    Err(error) if error.is_auth() && outcome.second_best.is_none() => return Err(error),
                    Err(error) => _ = outcome.setup_error.get_or_insert(error),
                }
            }
            Some(found) = OptionFuture::from(slower.clone()) => {
                slower = None;
                candidates.add_new(found);
            }
            found = &mut resolving => {
                // The server may start while the slower lookup is awaited, so the failed addresses are tried again.
                if connecting.is_empty() && setting_up.is_empty() && outcome.second_best.is_none() {
                    candidates.known.clear();
                }
                candidates.add_new(found.addresses);
                slower = slower.or(found.slower);
                resolving.set(resolve_later(address, family));
            }
            () = sleep_until(next_start), if !candidates.untried.is_empty() => {}
            Some(()) = OptionFuture::from(give_up_at.map(sleep_until)) => return outcome.finish(address),
        }
    }
}

/// The addresses of a host, and the state of the attempts to connect to them.
#[derive(Default)]
struct Candidates {
    /// A lookup does not add these addresses again.
    known: Vec<SocketAddr>,
    untried: VecDeque<SocketAddr>,
    /// The client is connecting to these addresses, or is in the handshake.
    pending: Vec<SocketAddr>,
    failed: Vec<SocketAddr>,
}

impl Candidates {
    fn new(found: Vec<SocketAddr>) -> Self {
        Self { known: found.clone(), untried: found.into(), ..Self::default() }
    }

    fn add_new(&mut self, mut found: Vec<SocketAddr>) {
        found.retain(|ip| !self.known.contains(ip));
        self.known.extend(&found);
        self.untried.extend(found);
    }

    fn start_next(&mut self) -> Option<SocketAddr> {
        self.untried.pop_front().inspect(|ip| self.pending.push(*ip))
    }

    /// The server may be restarting, so the next lookup adds a failed address again, while another one is still awaited.
    fn on_ended(&mut self, ip: SocketAddr, may_retry: bool) {
        self.pending.retain(|other| *other != ip);
        if may_retry && !self.failed.contains(&ip) {
            self.failed.push(ip);
        }
        if may_retry && !self.has_tried_all() {
            self.known.retain(|other| *other != ip);
        }
    }

    /// Repeated attempts do not count, or they could keep each other going until the timeout.
    fn has_tried_all(&self) -> bool {
        self.untried.iter().chain(&self.pending).all(|ip| self.failed.contains(ip))
    }
}

/// What the finished attempts have produced.
struct Outcome<T> {
    /// A result that is not preferred, and when it arrived.
    second_best: Option<(T, Instant)>,
    setup_error: Option<Error>,
    connect_error: Option<Error>,
}

impl<T> Default for Outcome<T> {
    fn default() -> Self {
        Self { second_best: None, setup_error: None, connect_error: None }
    }
}

impl<T> Outcome<T> {
    /// A refusal comes from the server's host, so it tells more than an address without a route.
    fn note_connect_error(&mut self, error: Error) {
        self.connect_error = self.connect_error.take().filter(Error::is_refused).or(Some(error));
    }

    /// The error of a server that was reached is more useful than that of an address where none listens.
    fn finish(self, address: &Address) -> Result<T, Error> {
        let no_address = || Error::not_found(&address.host, "no address of the wanted family");
        let error = self.setup_error.or(self.connect_error);
        self.second_best.map(|(value, _)| value).ok_or_else(|| error.unwrap_or_else(no_address))
    }
}

async fn resolve_later(address: &Address, family: u8) -> Resolved {
    sleep(RESOLVE_INTERVAL).await;
    resolve(address, family).await.unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use socket2::{Domain, Socket, Type};
    use std::cell::Cell;
    use std::future::{pending, ready};
    use std::io::ErrorKind;
    use std::net::TcpListener;
    use tokio::time::timeout;

    /// Listens but never accepts, so that further connections hang.
    fn full_listener() -> (Socket, Vec<Socket>, SocketAddr) {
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

    fn listener() -> (TcpListener, SocketAddr) {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a listener");
        let address = listener.local_addr().expect("an address");
        (listener, address)
    }

    /// Returns the address that is chosen. The handshake with `stalled` never ends.
    async fn choose(
        list: &[SocketAddr],
        preferred: Option<SocketAddr>,
        stalled: Option<SocketAddr>,
    ) -> Result<SocketAddr, Error> {
        let name = Address::new("127.0.0.1", list[0].port());
        let set_up =
            |_, ip| async move { if Some(ip) == stalled { pending().await } else { Ok(ip) } };
        let resolved = Resolved { addresses: list.to_vec(), slower: None };
        connect_any(resolved, &name, 0, set_up, |ip| Some(*ip) == preferred).await
    }

    #[tokio::test]
    async fn skips_addresses_that_refuse_hang_or_are_not_preferred() {
        let (_listener, _waiting, hanging) = full_listener();
        let ((_a, stalled), (_b, replica), (_c, master)) = (listener(), listener(), listener());
        let closed = listener().1;
        let list = [closed, hanging, stalled, replica, master];
        assert_eq!(choose(&list, Some(master), Some(stalled)).await.ok(), Some(master));
    }

    #[tokio::test]
    async fn uses_the_first_working_address_if_none_is_preferred() {
        let (_listener, _waiting, hanging) = full_listener();
        let ((_a, first), (_b, second)) = (listener(), listener());
        assert_eq!(choose(&[first, second, hanging], None, None).await.ok(), Some(first));
    }

    #[tokio::test]
    async fn repeats_a_failed_handshake_beside_a_silent_address_unless_the_login_was_rejected() {
        let (_listener, _waiting, hanging) = full_listener();
        let (_good, good) = listener();
        let name = Address::new("127.0.0.1", good.port());

        for (error, expected) in [
            (Error::io("handshake", &ErrorKind::ConnectionReset.into()), (true, 3)),
            (Error::from_reply("LOADING"), (true, 3)),
            (Error::from_reply("WRONGPASS"), (false, 1)),
        ] {
            let attempts = Cell::new(0);
            let set_up = |_, _| {
                attempts.set(attempts.get() + 1);
                ready(if attempts.get() < 3 { Err(error.clone()) } else { Ok(()) })
            };
            let resolved = Resolved { addresses: vec![hanging, good], slower: None };
            let connecting = connect_any(resolved, &name, 0, set_up, |()| true);
            let result = timeout(Duration::from_secs(10), connecting).await.expect("it ends");
            assert_eq!((result.is_ok(), attempts.get()), expected, "{error}");
        }
    }

    #[tokio::test]
    async fn reports_the_error_if_all_addresses_refuse() {
        let closed = listener().1;
        assert!(choose(&[closed, closed], None, None).await.is_err_and(|error| error.is_refused()));
    }
}
