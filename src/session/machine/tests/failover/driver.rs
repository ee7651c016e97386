//! Runs the client as the session's driver does, with a simulated clock.

use super::*;

impl World<'_> {
    #[expect(clippy::print_stdout, reason = "asked for with TRACE")]
    pub(super) fn trace(&self, what: std::fmt::Arguments) {
        if std::env::var_os("TRACE").is_some() {
            println!("{} {what}", self.now);
        }
    }

    pub(super) fn send_input(&mut self, input: Input) {
        if !matches!(input, Input::Tick { .. }) {
            self.trace(format_args!("< {input:?}"));
        }
        let Some(input) = apply(&mut self.view, self.now, input) else { return };
        if self.now < self.begins {
            return;
        }
        for action in self.machine.handle(self.now, input) {
            self.execute(action);
        }
    }

    /// Executes an action.
    pub(super) fn execute(&mut self, action: Action) {
        self.trace(format_args!("  > {action:?}"));
        match action {
            Action::AskSentinels => (0..3).for_each(|id| self.answer(id)),
            Action::Dial { generation, node: at, purpose } => {
                let ready = self.now + 4 * self.latency + 1 + self.rng.below(5);
                self.dials.insert(generation, (usize::from(at.port - 7000), purpose, ready));
            }
            Action::CancelDial(generation) => drop(self.dials.remove(&generation)),
            Action::Attach { generation, reason, .. } => self.replace(generation, reason),
            Action::Detach { generation, reason } => {
                // Detaching the next connection also closes the one that it should have replaced.
                let replaced = self.next.take_if(|next| next.generation == generation).is_some();
                let used =
                    self.client.dispatcher().connection().map(|connection| connection.generation);
                self.peer = None;
                self.client.detach(used.filter(|_| replaced).unwrap_or(generation), &reason);
            }
            Action::FailoverStatus(status) => {
                self.client.direct(Directive::Failover(status));
            }
            Action::Abandon(_) => self.client.direct(Directive::Abandon),
            Action::Gate(gate) => self.client.direct(Directive::Gate(gate)),
            Action::Heartbeat => self.client.send_heartbeat(),
            _ => {}
        }
    }

    /// Waits for the outstanding replies, which a running node sends soon.
    pub(super) fn replace(&mut self, generation: Generation, reason: String) {
        let (index, ..) =
            self.dials.remove(&generation).expect("only what was dialled is attached");
        let replication = Replication::parse(&Reply::Text(self.info(index)));
        self.next = Some(Next { generation, index, replication, reason, is_lost: false });
        if self.client.connection_to_check().is_some() {
            self.client.direct(Directive::Retire(Retired::Replaced));
        }
        self.attach_if_checked();
    }

    pub(super) fn attach_if_checked(&mut self) {
        let waits = self.peer.is_some() && self.client.connection_to_check().is_some();
        let Some(next) = self.next.take_if(|_| !waits) else { return };

        let (socket, other) = UnixStream::pair().unwrap();
        for end in [&socket, &other] {
            end.set_nonblocking(true).unwrap();
        }
        let stream = tokio::net::UnixStream::from_std(other).and_then(Stream::unix).unwrap();
        let connection = Arc::new(Connection::new(next.generation, node(next.index), 0, stream));
        self.runtime.block_on(connection.stream().writable()).unwrap();
        self.client.attach(&connection, &next.replication, &next.reason);

        let index = next.index;
        let unread = Vec::new();
        let pending_replies = Vec::new();
        let peer = ServerSide {
            connection,
            index,
            socket,
            in_transit: Vec::new(),
            unread,
            pending_replies,
        };

        if next.is_lost {
            return self.send_input(Input::ConnectionClosed(next.generation, "reset".into()));
        }
        if let Some(mut before) = self.peer.replace(peer) {
            // No non-idempotent command is in flight any more.
            self.serve(&mut before);
        }
    }

    pub(super) fn receive(&mut self, peer: &ServerSide) {
        let received = self.client.receive_from(&peer.connection);
        assert!(!matches!(received, Received::End(_)), "{received:?}");
    }

    pub(super) fn end_dials(&mut self) {
        for (generation, (index, purpose, at)) in self.dials.clone() {
            let role = self.role(index);
            let waits = purpose == Purpose::Promote && role != Role::Master;
            let is_due = at <= self.now && !self.is_disturbed_by(Disturbance::DialsHang);
            if !is_due || !self.dials.contains_key(&generation) {
                continue;
            }
            if self.nodes[index].dead {
                self.dials.remove(&generation);
                self.send_input(Input::DialFailed(generation, refused()));
            } else if !waits {
                self.send_input(Input::DialReady(generation, role));
            }
        }
    }
}
