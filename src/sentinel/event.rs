//! What Sentinels publish about a failover, as in "Pub/Sub messages" of the Sentinel documentation. Only
//! the leader publishes the steps before `+switch-master`, so a client must subscribe to all Sentinels.

use super::{Listed, PeerReport};
use crate::address::Address;

/// An event of the master group that the client follows.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SentinelEvent {
    /// `+odown` of the master: the quorum agrees.
    Down,
    /// `-sdown`, `-odown` of the master, or its restart.
    Up,
    /// `+try-failover`, `+elected-leader`.
    Started,
    /// `+failover-state-select-slave`: the leader is about to select a replica and promote it.
    Selecting,
    /// `+selected-slave` and the later states that repeat it: the next master.
    Selected(Address),
    /// `+failover-state-wait-promotion`: `REPLICAOF NO ONE` was sent.
    Promoting(Address),
    /// `+promoted-slave`: the leader has seen that the replica is a master now.
    Promoted(Address),
    /// `-failover-abort-*`, except for this one:
    Aborted,
    /// `-failover-abort-not-elected`: another Sentinel leads.
    NotElected,
    /// `+switch-master`: the new master is announced.
    Switched {
        /// The previous master.
        from: Address,
        /// The new master.
        to: Address,
    },
    /// `+failover-end` and `+failover-end-for-timeout`.
    Ended,
}

/// Parses a message; `None` for other groups and other events.
pub fn parse(channel: &str, message: &str, name: &str) -> Option<PeerReport> {
    let words: Vec<&str> = message.split(' ').collect();
    match channel {
        "+switch-master" => match words.as_slice() {
            [group, old, old_port, host, port, ..] if *group == name => {
                let (from, to) = (address(old, old_port)?, address(host, port)?);
                Some(PeerReport::Event(SentinelEvent::Switched { from, to }))
            }
            _ => None,
        },
        "+tilt" => Some(PeerReport::Tilt(true)),
        "-tilt" => Some(PeerReport::Tilt(false)),
        _ => about_instance(channel, &words, name),
    }
}

/// `<type> <name> <ip> <port>`, followed by `@ <master> <ip> <port>` unless it is the master.
fn about_instance(channel: &str, words: &[&str], name: &str) -> Option<PeerReport> {
    let (kind, group) = match words {
        ["master", group, ..] => ("master", *group),
        [kind, _, _, _, "@", group, ..] => (*kind, *group),
        _ => return None,
    };
    if group != name {
        return None;
    }
    let node = || address(words.get(2)?, words.get(3)?);
    if kind == "sentinel" {
        let run_id = words.get(1).map(|&id| id.to_owned());
        let found =
            |address| PeerReport::Directory(vec![Listed { address, run_id, is_down: false }]);
        return (channel == "+sentinel").then(node)?.map(found);
    }
    let event = match channel {
        "+odown" if kind == "master" => SentinelEvent::Down,
        "-sdown" | "-odown" | "+reboot" if kind == "master" => SentinelEvent::Up,
        "+try-failover" | "+elected-leader" => SentinelEvent::Started,
        "+failover-state-select-slave" => SentinelEvent::Selecting,
        "+selected-slave" | "+failover-state-send-slaveof-noone" => {
            SentinelEvent::Selected(node()?)
        }
        "+failover-state-wait-promotion" => SentinelEvent::Promoting(node()?),
        "+promoted-slave" => SentinelEvent::Promoted(node()?),
        "+failover-end" | "+failover-end-for-timeout" => SentinelEvent::Ended,
        "-failover-abort-not-elected" => SentinelEvent::NotElected,
        _ if channel.starts_with("-failover-abort") => SentinelEvent::Aborted,
        _ => return None,
    };
    Some(PeerReport::Event(event))
}

fn address(host: &str, port: &str) -> Option<Address> {
    Some(Address::new(host, port.parse().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(channel: &str, message: &str) -> Option<SentinelEvent> {
        match parse(channel, message, "mymaster")? {
            PeerReport::Event(event) => Some(event),
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn reads_the_steps_of_a_failover() {
        let replica = Address::new("10.0.0.2", 6379);
        let about = "slave 10.0.0.2:6379 10.0.0.2 6379 @ mymaster 10.0.0.1 6379";
        assert_eq!(
            read("+odown", "master mymaster 10.0.0.1 6379 #quorum 2/2"),
            Some(SentinelEvent::Down)
        );
        assert_eq!(
            read("+failover-state-select-slave", "master mymaster 10.0.0.1 6379"),
            Some(SentinelEvent::Selecting)
        );
        assert_eq!(read("+selected-slave", about), Some(SentinelEvent::Selected(replica.clone())));
        assert_eq!(
            read("+failover-state-wait-promotion", about),
            Some(SentinelEvent::Promoting(replica.clone()))
        );
        assert_eq!(read("+promoted-slave", about), Some(SentinelEvent::Promoted(replica.clone())));
        assert_eq!(
            read("+switch-master", "mymaster 10.0.0.1 6379 10.0.0.2 6379"),
            Some(SentinelEvent::Switched { from: Address::new("10.0.0.1", 6379), to: replica })
        );
        assert_eq!(
            read("-failover-abort-no-good-slave", "master mymaster 10.0.0.1 6379"),
            Some(SentinelEvent::Aborted)
        );
    }

    #[test]
    fn ignores_other_groups_and_other_instances() {
        assert_eq!(read("+switch-master", "other 10.0.0.1 6379 10.0.0.2 6379"), None);
        assert_eq!(read("+odown", "master other 10.0.0.1 6379 #quorum 2/2"), None);
        assert_eq!(
            read("+sdown", "slave 10.0.0.2:6379 10.0.0.2 6379 @ mymaster 10.0.0.1 6379"),
            None
        );
        assert_eq!(
            read("+selected-slave", "slave 10.0.0.2:6379 10.0.0.2 6379 @ other 10.0.0.1 6379"),
            None
        );
    }

    #[test]
    fn malformed_messages_are_no_events() {
        for message in ["", "mymaster", "mymaster 1 2 3", "mymaster a b c notaport", "master"] {
            assert_eq!(read("+switch-master", message), None);
            assert_eq!(read("+selected-slave", message), None);
        }
    }

    #[test]
    fn host_names_and_ipv6_are_addresses_too() {
        assert_eq!(
            read("+switch-master", "mymaster redis-0 6379 redis-1.ns.svc 6380"),
            Some(SentinelEvent::Switched {
                from: Address::new("redis-0", 6379),
                to: Address::new("redis-1.ns.svc", 6380)
            })
        );
        assert_eq!(
            read("+switch-master", "mymaster ::1 6379 ::2 6380"),
            Some(SentinelEvent::Switched {
                from: Address::new("::1", 6379),
                to: Address::new("::2", 6380)
            })
        );
    }
}
