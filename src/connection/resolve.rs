//! Resolves a host name with the resolver of the operating system.
//!
//! If a name server drops or fails the query for AAAA, musl fails the whole lookup. So a failed lookup of both families
//! is followed by one of IPv4 alone, and later lookups of that name start with IPv4.

use crate::address::Address;
use crate::error::Error;
use crate::sync::Lock;
use dns_lookup::{AddrFamily, AddrInfoHints, LookupError, SockType, getaddrinfo};
use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::sync::Mutex;
use tokio::task::spawn_blocking;

/// The names whose lookup starts with IPv4. All connections of the process use the same resolver, so they share this.
static IPV4_FIRST: Mutex<BTreeMap<String, Ipv4First>> = Mutex::new(BTreeMap::new());

#[derive(Debug, Clone, Copy, Default)]
struct Ipv4First {
    /// The addresses of the last lookup have accepted a connection.
    has_connected: bool,
    /// Another thread is trying both families.
    is_trying_both: bool,
}

/// Returns the socket addresses of `address`. `family` is 4, 6, or 0 for both.
pub async fn resolve(address: &Address, family: u8) -> Result<Vec<SocketAddr>, Error> {
    let host = without_needless_zone(&address.host);
    if let Ok(ip) = host.parse::<IpAddr>() {
        let is_wanted = family == 0 || ip.is_ipv4() == (family == 4);
        return Ok(is_wanted.then_some(SocketAddr::new(ip, address.port)).into_iter().collect());
    }

    let host = host.to_owned();
    let port = address.port;
    let found = spawn_blocking(move || match family {
        0 => look_up_any(&host, port),
        _ => look_up(&host, port, family),
    });
    found.await.map_err(Error::internal)?.map_err(|error| Error::lookup(&address.host, error))
}

/// Records that an address of this host has accepted a connection.
pub fn note_connected(address: &Address) {
    if let Some(state) = IPV4_FIRST.locked().get_mut(&address.host) {
        state.has_connected = true;
    }
}

/// Tries the two lookups in turn. An error is that of both families. The order is recorded here, because the caller may
/// have timed out by then.
fn look_up_any(host: &str, port: u16) -> Result<Vec<SocketAddr>, LookupError> {
    let starts_with_ipv4 = IPV4_FIRST.locked().contains_key(host);
    if starts_with_ipv4 && let Ok(found) = look_up(host, port, 4) {
        try_both_unless_connected(host);
        return Ok(found);
    }

    let both = look_up(host, port, 0);
    if both.is_ok() {
        IPV4_FIRST.locked().remove(host);
    } else if !starts_with_ipv4 && let Ok(found) = look_up(host, port, 4) {
        IPV4_FIRST.locked().entry(host.to_owned()).or_default();
        return Ok(found);
    }
    both
}

/// If the last IPv4 addresses have led to no connection, the server may now need IPv6. The other lookup can take
/// seconds, so only later attempts use its result.
fn try_both_unless_connected(host: &str) {
    let mut names = IPV4_FIRST.locked();
    let Some(state) = names.get_mut(host) else { return };
    if std::mem::take(&mut state.has_connected)
        || std::mem::replace(&mut state.is_trying_both, true)
    {
        return;
    }

    let host = host.to_owned();
    spawn_blocking(move || {
        let has_ipv6 =
            look_up(&host, 0, 0).is_ok_and(|found| found.iter().any(SocketAddr::is_ipv6));
        let mut names = IPV4_FIRST.locked();
        if has_ipv6 {
            names.remove(&host);
        } else if let Some(state) = names.get_mut(&host) {
            state.is_trying_both = false;
        }
    });
}

/// Asks only for the wanted family, because some name servers never answer queries for the other one.
fn look_up(host: &str, port: u16, family: u8) -> Result<Vec<SocketAddr>, LookupError> {
    let mut hints = AddrInfoHints { socktype: SockType::Stream.into(), ..AddrInfoHints::default() };
    match family {
        4 => hints.address = AddrFamily::Inet.into(),
        6 => hints.address = AddrFamily::Inet6.into(),
        _ => {}
    }

    let found = getaddrinfo(Some(host), None, Some(hints))?.flatten();
    let with_port = found.map(|mut info| {
        info.sockaddr.set_port(port);
        info.sockaddr
    });
    Ok(with_port.collect())
}

/// Returns `::1` for `::1%lo`. The resolver accepts a zone only with link-local addresses.
fn without_needless_zone(host: &str) -> &str {
    match host.split_once('%') {
        Some((ip, _)) if ip.parse().is_ok_and(|ip: Ipv6Addr| !ip.is_unicast_link_local()) => ip,
        _ => host,
    }
}
