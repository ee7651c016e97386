//! The simulated Redis servers.

use super::*;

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
        node.copied = self.now + copies;
        node.streams_from = node.copied + loads;
    }

    pub(super) fn role(&self, index: usize) -> Role {
        if self.nodes[index].follows.is_some() { Role::Replica } else { Role::Master }
    }

    pub(super) fn close(&mut self, index: usize) {
        if let Some(mut peer) = self.peer.take_if(|peer| peer.index == index) {
            if self.rng.below(2) == 0 {
                // Otherwise the node closes the connection without reading what was sent.
                self.serve(&mut peer);
            }
            self.receive(&peer);
            let generation = peer.connection.generation;
            self.send_input(Input::ConnectionClosed(generation, "reset".into()));
        }
        if let Some(next) = self.next.as_mut().filter(|next| next.index == index) {
            next.is_lost = true;
        }
        for (generation, _) in self.dials.clone().into_iter().filter(|(_, dial)| dial.0 == index) {
            self.dials.remove(&generation);
            self.send_input(Input::DialFailed(generation, Error::timed_out("dial")));
        }
    }

    /// The node's reply to any probe.
    pub(super) fn info(&self, index: usize) -> String {
        let Node { executed, history: (id, before, next), follows: None, .. } = &self.nodes[index]
        else {
            return "role:slave".into();
        };
        let is_online = |it: &&Node| it.follows == Some(index) && self.now >= it.streams_from;
        let acknowledged = executed.partition_point(|(_, at)| at + self.lag + 3 < self.now);
        let replicas = format!("state=online,offset={acknowledged}\n")
            .repeat(self.nodes.iter().filter(is_online).count());
        format!(
            "role:master\n{replicas}master_replid:{id}\nmaster_replid2:{before}\nsecond_repl_offset:{next}\nmaster_repl_offset:{}",
            executed.len()
        )
    }

    pub(super) fn refusal(&self, index: usize) -> Option<&'static str> {
        let is_followed = self.nodes.iter().any(|other| other.follows == Some(index));
        match self.role(index) {
            Role::Master if self.needs_replica && !is_followed => {
                Some("-NOREPLICAS Not enough good replicas to write.\r\n")
            }
            Role::Master => None,
            _ => Some("-READONLY You can't write against a read only replica.\r\n"),
        }
    }

    /// The node reads and executes commands, and replies a little later.
    pub(super) fn serve(&mut self, peer: &mut ServerSide) {
        let mut chunk = [0; 4096];
        while let Ok(read @ 1..) = peer.socket.read(&mut chunk) {
            peer.in_transit.push((self.now + self.latency, chunk[..read].to_vec()));
        }
        if peer.index != OLD || !self.is_disturbed_by(Disturbance::BusyMaster) {
            let arrived = peer.in_transit.partition_point(|(at, _)| *at <= self.now);
            peer.unread.extend(peer.in_transit.drain(..arrived).flat_map(|it| it.1));
        }

        let last = peer.pending_replies.last().map_or(0, |(at, _)| *at);
        let at = last.max(self.now + self.latency + self.rng.below(3));
        while !peer.unread.is_empty() {
            let probes = [Probe::Role, Probe::Info].map(Probe::bytes);
            let probe = probes.iter().find(|probe| peer.unread.starts_with(probe));
            let command: Vec<u8> =
                peer.unread.drain(..probe.map_or(WRITE_BYTES, |it| it.len())).collect();
            if probe.is_some() {
                let info = self.info(peer.index);
                peer.pending_replies.push((at, format!("${}\r\n{info}\r\n", info.len())));
                continue;
            }

            let id: u32 = std::str::from_utf8(&command).unwrap().trim_end().parse().unwrap();
            let refusal = self.refusal(peer.index);
            let node = &mut self.nodes[peer.index];
            if refusal.is_none() && !node.dead {
                node.executed.push((id, self.now));
            }
            let reply = refusal.map_or_else(|| format!(":{id}\r\n"), Into::into);
            peer.pending_replies.push((at, reply));
        }

        let due = peer.pending_replies.partition_point(|(at, _)| *at <= self.now);
        let replies: String = peer.pending_replies.drain(..due).map(|(_, reply)| reply).collect();
        // The client may have gone.
        let _ = peer.socket.write_all(replies.as_bytes());
    }
}
