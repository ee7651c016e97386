//! The simulated Redis servers, and the network between them and the client.

use super::calls::{Kind, Run};
use super::{FOREIGN, Process, World};
use crate::client::{Input, Received};
use crate::connection::{Connection, Role};
use crate::dispatcher::{Flags, Flushed, Request};
use crate::error::Error;
use crate::time::Millis;
use futures_util::FutureExt;
use std::collections::VecDeque;
use std::io::{Read, Write};
use std::os::unix::net::UnixStream;
use std::sync::Arc;

/// After this long, TCP has transmitted data six times without an acknowledgement, and the client ends the connection.
const UNACKNOWLEDGED_MS: Millis = 13_000;
/// This much fits into a socket on every system.
const SOCKET_BUFFER_BYTES: usize = 4096;

/// What a replica does when it gets a write.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AtWrite {
    Refuses,
    RefusesAndCloses,
    Closes,
}

#[derive(Default)]
pub struct Node {
    pub executed: Vec<(u32, Millis)>,
    /// The replication id, the id of the previous master, and the first offset of that master which the node lacks.
    history: (usize, usize, usize),
    /// The master, if the node is a replica.
    pub follows: Option<usize>,
    /// During a full sync, the previous master and the start of the sync.
    pub loads: Option<(usize, Millis)>,
    /// From this time on, the node receives its master's writes. Before, it only has the data as of `copied`.
    streams_from: Millis,
    pub copied: Millis,
    pub process: Process,
    /// The packets between the client and the node are dropped.
    pub is_cut_off: bool,
    /// So are those between the node and the other servers.
    pub is_isolated: bool,
}

impl Node {
    pub fn new(index: usize) -> Self {
        let follows = (1..FOREIGN).contains(&index).then_some(0);
        Self { follows, history: (index, 0, 0), ..Self::default() }
    }

    /// True if the node replies to the client, at least soon.
    pub fn answers(&self) -> bool {
        matches!(self.process, Process::Running | Process::Busy) && !self.is_cut_off
    }

    /// True if the other servers reach the node.
    pub fn is_up(&self) -> bool {
        matches!(self.process, Process::Running | Process::Busy) && !self.is_isolated
    }
}

/// The node's end of the client's connection.
pub struct ServerSide {
    connection: Arc<Connection>,
    pub index: usize,
    socket: UnixStream,
    bytes_read: u64,
    /// Each command, or reply, with the time at which it arrives.
    commands: VecDeque<(Millis, Option<u32>)>,
    replies: VecDeque<(Millis, String)>,
    /// The node has refused the last write, or its handshake has shown that it would.
    pub is_refusing: bool,
    /// It has refused a write on this connection.
    pub has_refused: bool,
    /// The node reads no more, and closes the connection after its last reply.
    is_closed: bool,
}

impl ServerSide {
    pub fn new(
        connection: Arc<Connection>,
        index: usize,
        socket: UnixStream,
        is_refusing: bool,
    ) -> Self {
        let (commands, replies) = (VecDeque::new(), VecDeque::new());
        Self {
            connection,
            index,
            socket,
            bytes_read: 0,
            commands,
            replies,
            is_refusing,
            has_refused: false,
            is_closed: false,
        }
    }

    /// Returns what the client has written since the last call.
    fn read(&mut self) -> Vec<u8> {
        let written = self.connection.stream().written();
        let mut bytes = vec![0; usize::try_from(written - self.bytes_read).unwrap()];
        self.socket.read_exact(&mut bytes).unwrap();
        self.bytes_read = written;
        bytes
    }

    /// When the next command and the next reply arrive.
    pub fn arrivals(&self) -> impl Iterator<Item = Millis> {
        let command = self.commands.front().map(|(at, _)| *at);
        command.into_iter().chain(self.replies.front().map(|(at, _)| *at))
    }
}

/// Replication.
impl World<'_> {
    /// A replica becomes a master, with what its master had sent it.
    pub(super) fn promote(&mut self, index: usize, lag: Millis) {
        let Some(mut master) = self.nodes[index].follows.take() else { return };
        let mut until = self.now - lag - self.rng.below(3);
        let node = &mut self.nodes[index];
        if let Some((before, since)) = node.loads.take() {
            (master, until) = (before, since);
        } else if self.now < node.streams_from {
            until = node.copied;
        }
        let has = self.nodes[master].executed.partition_point(|(_, at)| *at <= until);
        self.nodes[index].executed = self.nodes[master].executed[..has].to_vec();
        self.histories += 1;
        self.nodes[index].history = (self.histories, self.nodes[master].history.0, has + 1);
        self.close(index);
    }

    /// A node copies the data of its new master, and only then receives new writes.
    pub(super) fn demote(&mut self, index: usize, master: usize) {
        let before = self.nodes[index].follows;
        if index == master || before == Some(master) {
            return;
        }
        let (copies, loads) = (self.rng.below(100), self.rng.below(400));
        let node = &mut self.nodes[index];
        node.follows = Some(master);
        node.loads = before.map(|before| (before, self.now));
        node.copied = self.now + self.setup.sync_delay + copies;
        node.streams_from = node.copied + loads;
    }

    pub(super) fn role(&self, index: usize) -> Role {
        if self.nodes[index].follows.is_some() { Role::Replica } else { Role::Master }
    }

    /// The replicas that are in sync with this master, and can be reached.
    pub(super) fn replicas_of(&self, master: usize) -> impl Iterator<Item = usize> {
        (0..FOREIGN).filter(move |&index| {
            let node = &self.nodes[index];
            node.follows == Some(master) && node.is_up() && self.now >= node.streams_from
        })
    }

    /// The node's reply to any probe.
    pub(super) fn info(&self, index: usize) -> String {
        if self.setup.hides_role() {
            return "PONG".into();
        }
        let Node { executed, history: (id, before, next), follows: None, .. } = &self.nodes[index]
        else {
            return "role:slave".into();
        };
        let replicas = "slave:ip=a,state=online\n".repeat(self.replicas_of(index).count());
        let good = if self.refusal(index).is_some() { "min_slaves_good_slaves:0\n" } else { "" };
        format!(
            "role:master\n{good}{replicas}master_replid:{id}\nmaster_replid2:{before}\nsecond_repl_offset:{next}\nmaster_repl_offset:{}",
            executed.len()
        )
    }

    pub(super) fn refusal(&self, index: usize) -> Option<&'static str> {
        let needs_replica = self.setup.needs_replica && index != FOREIGN;
        match self.role(index) {
            Role::Master if needs_replica && self.replicas_of(index).next().is_none() => {
                Some("-NOREPLICAS Not enough good replicas to write.\r\n")
            }
            Role::Master => None,
            _ => Some("-READONLY You can't write against a read only replica.\r\n"),
        }
    }
}

/// The connection.
impl World<'_> {
    /// The node closes its connections. Behind a partition, the client learns nothing of that.
    pub(super) fn close(&mut self, index: usize) {
        let is_cut_off = self.nodes[index].is_cut_off;
        if let Some(next) = self.next.as_mut().filter(|next| next.index == index) {
            next.is_lost = true;
        }

        if self.peer.as_ref().is_some_and(|peer| peer.index == index) {
            // Otherwise the node closes the connection without reading what was sent.
            if self.rng.below(2) == 0 {
                self.exchange_data();
            }
            self.end_connection();
        }

        for (generation, dial) in self.dials.clone() {
            if dial.index == index && !is_cut_off && self.dials.contains_key(&generation) {
                let reset = Error::io("handshake", &std::io::ErrorKind::ConnectionReset.into());
                self.end_dial(generation, Err(reset));
            }
        }
    }

    fn end_connection(&mut self) {
        if let Some(peer) = self.leave_peer() {
            self.send_input(Input::ConnectionClosed(peer.connection.generation, "reset".into()));
        }
    }

    /// Removes the node's end of the connection, and notes which calls have no reply yet.
    pub(super) fn leave_peer(&mut self) -> Option<ServerSide> {
        self.transmit();
        let dispatcher = self.client.dispatcher();
        for request in
            dispatcher.queue().sent().iter().filter(|it| !it.flags.contains(Flags::INTERNAL))
        {
            self.calls[request.id as usize].interruptions += 1;
        }
        self.peer.take()
    }

    /// Puts what the client has written on its way to the node.
    pub(super) fn transmit(&mut self) {
        let Some(peer) = &mut self.peer else { return };
        let mut bytes = peer.read();
        if bytes.is_empty() {
            return;
        }
        // The runtime's task writes what has not fitted into the socket.
        let mut is_blocked = peer.connection.write_wanted().now_or_never().is_some();
        while is_blocked {
            self.runtime.block_on(peer.connection.stream().writable()).unwrap();
            is_blocked = self.client.dispatcher().flush() == Flushed::Blocked;
            bytes.extend(peer.read());
        }

        let arrives = self.now + self.setup.latency;
        let mut sent = Vec::new();
        for (position, word) in Request::internal(bytes.into(), 0).words() {
            match (position, word) {
                (0, b"role" | b"info" | b"ping") => sent.push(None),
                (_, [b'#', id @ ..]) => sent.push(str::from_utf8(id).unwrap().parse::<u32>().ok()),
                _ => {}
            }
        }
        peer.commands.extend(sent.iter().map(|&id| (arrives, id)));
        for id in sent {
            self.trace(format_args!("sends {id:?}"));
            id.inspect(|&id| self.calls[id as usize].was_sent = true);
        }
    }

    /// The node executes the commands that have arrived, and replies a little later.
    pub(super) fn serve(&mut self) {
        self.transmit();
        let Some(mut peer) = self.peer.take() else { return };
        let (index, now) = (peer.index, self.now);
        let is_reading =
            self.nodes[index].process == Process::Running && self.nodes[index].answers();

        while is_reading
            && !peer.is_closed
            && let Some((_, id)) = peer.commands.pop_front_if(|(at, _)| *at <= now)
        {
            let reply = match id {
                Some(id) => self.answer(id, &mut peer),
                None => format!("${0}\r\n{1}\r\n", self.info(index).len(), self.info(index)),
            };
            let last = peer.replies.back().map_or(0, |(at, _)| *at);
            let at = last.max(now + self.setup.latency + now % 3);
            peer.replies.push_back((at, reply));
        }
        self.peer = Some(peer);
    }

    /// The node executes or refuses a call, and returns its replies.
    fn answer(&mut self, id: u32, peer: &mut ServerSide) -> String {
        let kind = self.calls[id as usize].kind;
        let in_transaction = |replies| if kind == Kind::Transaction { replies } else { "" };

        if let Some(refusal) = self.refusal(peer.index).filter(|_| kind.writes()) {
            let at_write = self.setup.managed.map_or(AtWrite::Refuses, |managed| managed.at_write);
            (peer.is_refusing, peer.has_refused) = (true, true);
            peer.is_closed = at_write != AtWrite::Refuses;
            let multi = in_transaction("+OK\r\n");
            return match at_write {
                AtWrite::Refuses => [multi, refusal, in_transaction("-EXECABORT\r\n")].concat(),
                AtWrite::RefusesAndCloses => [multi, refusal].concat(),
                AtWrite::Closes => multi.into(),
            };
        }

        if kind.writes() {
            peer.is_refusing = false;
            self.nodes[peer.index].executed.push((id, self.now));
        }
        self.runs += 1;
        self.calls[id as usize].runs.push(Run { at: self.now, position: self.runs });
        format!("{}:{id}\r\n", in_transaction("+OK\r\n+QUEUED\r\n*1\r\n"))
    }

    /// The node serves the client, which reads the replies that have arrived.
    pub(super) fn exchange_data(&mut self) {
        self.serve();
        let Some(peer) = &mut self.peer else { return };

        if self.nodes[peer.index].is_cut_off {
            if peer.commands.front().is_some_and(|(at, _)| self.now >= at + UNACKNOWLEDGED_MS) {
                self.end_connection();
            }
            return;
        }

        let due = peer.replies.partition_point(|(at, _)| *at <= self.now);
        let replies: String = peer.replies.drain(..due).map(|(_, reply)| reply).collect();
        for part in replies.as_bytes().chunks(SOCKET_BUFFER_BYTES) {
            peer.socket.write_all(part).unwrap();
            let received = self.client.receive_from(&peer.connection);
            assert!(!matches!(received, Received::End(_)), "{received:?}");
        }

        if peer.is_closed && peer.replies.is_empty() {
            let ServerSide { connection, socket, .. } = self.leave_peer().unwrap();
            drop(socket);
            let Received::End(reason) = self.client.receive_from(&connection) else {
                panic!("the client has not noticed the close");
            };
            self.client.report_end(&connection, reason);
        }
    }
}
