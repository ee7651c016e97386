//! Resolves a host name with the resolver of the operating system.

use crate::address::Address;
use crate::error::Error;
use dns_lookup::{AddrFamily, AddrInfoHints, LookupError, SockType, getaddrinfo};
use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use tokio::task::spawn_blocking;

/// Returns the socket addresses of `address`. `family` is 4, 6, or 0 for both.
pub async fn resolve(address: &Address, family: u8) -> Result<Vec<SocketAddr>, Error> {
    let host = without_needless_zone(&address.host);
    if let Ok(ip) = host.parse::<IpAddr>() {
        let is_wanted = family == 0 || ip.is_ipv4() == (family == 4);
        return Ok(is_wanted.then_some(SocketAddr::new(ip, address.port)).into_iter().collect());
    }

    let host = host.to_owned();
    let port = address.port;
    let found =
        spawn_blocking(move || look_up(&host, port, family)).await.map_err(Error::internal)?;
    found.map_err(|error| Error::lookup(&address.host, error))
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
