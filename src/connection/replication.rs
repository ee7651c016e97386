//! Parses the replication state that a node reports: its role, its replication ids and its offsets.

use crate::address::Address;
use crate::error::is_unavailable_command;
use crate::resp::Reply;

/// The role that a node reports.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Role {
    /// The node accepts writes.
    Master,
    /// The node replicates another node.
    Replica,
    /// The node is a replica without a connection to its master, so its data may be stale.
    Disconnected,
    /// The node is a replica whose data is being replaced by that of its master.
    Syncing,
    /// The ACL denies `ROLE` and `INFO`.
    #[default]
    Unknown,
}

impl Role {
    /// True for any kind of replica.
    pub fn is_replica(self) -> bool {
        matches!(self, Self::Replica | Self::Disconnected | Self::Syncing)
    }
}

/// A command that the client sends on its own behalf to learn the state of a node or of a connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Probe {
    /// `INFO replication` reports all of [`Replication`].
    Info,
    /// `ROLE` is cheaper, but reports no replication ids.
    Role,
    /// `PING` only shows that the node replies.
    Ping,
    /// An unknown subcommand, which shows whether the `AUTH` before it got a reply (`src/client/inbox/login.rs`).
    AfterAuth,
}

impl Probe {
    /// Returns the command in RESP.
    pub fn bytes(self) -> &'static [u8] {
        match self {
            Self::Info => b"*2\r\n$4\r\ninfo\r\n$11\r\nreplication\r\n",
            Self::Role => b"*1\r\n$4\r\nrole\r\n",
            Self::Ping => b"*1\r\n$4\r\nping\r\n",
            Self::AfterAuth => b"*2\r\n$6\r\nclient\r\n$23\r\nredis-native:after-auth\r\n",
        }
    }
}

/// The replication ids of a node. A replica has that of its master, and gets a new one when it is promoted,
/// so common ids show common data.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct History {
    /// The id of the node's own writes since it became a master.
    pub current: Box<str>,
    /// The id of its master before the promotion, and the offset up to which the node has that master's data.
    pub before: Option<(Box<str>, u64)>,
}

/// The reply to a [`Probe`].
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Replication {
    /// The ACL denies the command, or the server does not know it.
    pub is_denied: bool,
    pub role: Role,
    /// The master, if the node is a replica.
    pub master: Option<Address>,
    /// The replication offset, if the node is a master.
    pub offset: Option<u64>,
    /// The number of online replicas, if the node is a master.
    pub replicas: Option<u32>,
    /// A replica is connected to the node, but is not online yet.
    pub is_syncing_replica: bool,
    /// The node refuses writes, because it has `min-replicas-to-write` and no good replica.
    pub refuses_writes: bool,
    pub history: Option<History>,
}

impl Replication {
    /// Parses the reply to any probe.
    pub fn parse(reply: &Reply) -> Self {
        match reply {
            Reply::Array(items) => Self::from_role(items),
            Reply::Text(info) => Self::from_info(info),
            Reply::Error(text) => {
                let is_denied = is_unavailable_command(text);
                Self { is_denied, ..Self::default() }
            }
            _ => Self::default(),
        }
    }

    fn from_role(items: &[Reply]) -> Self {
        let text = |index| items.get(index).and_then(Reply::as_text);
        let mut replication = Self::default();

        if text(0) == Some("master") {
            replication.role = Role::Master;
            if let [_, Reply::Integer(offset), Reply::Array(replicas)] = items {
                replication.replicas = u32::try_from(replicas.len()).ok();
                replication.offset = u64::try_from(*offset).ok();
            }
        } else if text(0) == Some("slave") {
            replication.role = match text(3) {
                Some("sync") => Role::Syncing,
                Some("connected") | None => Role::Replica,
                Some(_) => Role::Disconnected,
            };
            if let [_, Reply::Text(host), Reply::Integer(port), ..] = items {
                replication.master = u16::try_from(*port).ok().map(|port| Address::new(host, port));
            }
        }
        replication
    }

    fn from_info(info: &str) -> Self {
        let field =
            |name: &str| info.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':'));
        let number = |name| field(name)?.parse::<u64>().ok();

        let role = match field("role") {
            Some("master") => Role::Master,
            Some("slave") if number("master_sync_in_progress") == Some(1) => Role::Syncing,
            Some("slave") if field("master_link_status") == Some("down") => Role::Disconnected,
            Some("slave") => Role::Replica,
            _ => Role::Unknown,
        };

        // `second_repl_offset` is the first offset that the node does not have, or -1.
        let branched_at = number("second_repl_offset").and_then(|next| next.checked_sub(1));
        let before = field("master_replid2").map(Box::from).zip(branched_at);
        let port = field("master_port").and_then(|port| port.parse().ok());
        let online = info.matches(",state=online").count();

        Self {
            is_denied: false,
            role,
            master: field("master_host").zip(port).map(|(host, port)| Address::new(host, port)),
            offset: number("master_repl_offset").filter(|_| role == Role::Master),
            replicas: u32::try_from(online).ok().filter(|_| role == Role::Master),
            is_syncing_replica: info.matches(",state=").count() > online,
            refuses_writes: role == Role::Master && number("min_slaves_good_slaves") == Some(0),
            history: field("master_replid").map(|id| History { current: id.into(), before }),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_both_replication_ids_and_the_offset() {
        let replication = Replication::from_info(
            "role:master\r\nslave0:ip=a,port=1,state=online,offset=9,lag=0\r\n\
             slave1:ip=b,port=1,state=wait_bgsave,offset=0,lag=0\r\nmaster_replid:ab1\r\n\
             master_replid2:cd2\r\nmaster_repl_offset:12\r\nsecond_repl_offset:8\r\n",
        );
        assert_eq!(replication.replicas, Some(1));
        let history = History { current: "ab1".into(), before: Some(("cd2".into(), 7)) };
        assert_eq!((replication.history, replication.offset), (Some(history), Some(12)));
        let first = "master_replid:ab1\r\nmaster_replid2:0000\r\nsecond_repl_offset:-1\r\n";
        assert_eq!(Replication::from_info(first).history.expect("it has an id").before, None);
    }
}
