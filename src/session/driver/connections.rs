//! Executes the actions that open, replace and close connections.

use super::Driver;
use crate::address::Address;
use crate::client::{Generation, Input, read_replies};
use crate::config::{Endpoint, WantedRole};
use crate::connection::{Connection, Replication, is_other_server, same_server};
use crate::contain::contain_task;
use crate::dispatcher::{Directive, Retired};
use crate::error::Error;
use crate::outbox::Notice;
use crate::session::actions::Purpose;
use crate::session::connect::connect;
use crate::session::execution_check::ExecutionCheck;
use crate::session::heartbeat::Membership;
use crate::time::Millis;
use std::sync::Arc;
use tokio::task::{AbortHandle, JoinHandle};

/// The result of a connection attempt.
pub(super) type Attempt = (Generation, Purpose, Result<(Connection, Replication), Error>);

/// A connection that is not attached yet.
pub(super) enum DialState {
    Pending(AbortHandle, Address, Purpose),
    Ready(Arc<Connection>, Replication, Purpose),
}

/// The next connection waits until it is known which commands of the previous one were executed.
pub(super) struct Replacing {
    next: Generation,
    reason: String,
    task: JoinHandle<()>,
    /// Tells the application of the next connection, after the errors of the previous one.
    ready: Option<Notice>,
}

impl Driver {
    pub(super) fn dial(&mut self, generation: Generation, node: Address, purpose: Purpose) {
        let config = Arc::clone(&self.config);
        let client = Arc::clone(&self.client);
        if self.client.connection_to_check().is_some_and(|connection| connection.node != node) {
            self.prepare_check();
        }

        let target = node.clone();
        let attempt = self.attempts.spawn(async move {
            let connecting = connect(&config, &client, target, generation, purpose);
            (generation, purpose, contain_task(Box::pin(connecting)).await)
        });
        self.dials.insert(generation, DialState::Pending(attempt, node, purpose));
    }

    /// Converts the result to an input. Returns `None` and drops the connection if the attempt was cancelled meanwhile.
    pub(super) fn end_attempt(&mut self, (generation, purpose, outcome): Attempt) -> Option<Input> {
        self.dials.remove(&generation)?;
        self.sentinels.iter().for_each(|sentinels| sentinels.reached(outcome.is_ok()));
        let (connection, replication) = match outcome {
            Ok(reached) => reached,
            Err(error) => return Some(Input::DialFailed(generation, error)),
        };

        let current = self.client.dispatcher().connection().cloned();
        let is_same_server =
            current.is_some_and(|current| same_server(&connection, &current).is_some());
        let role = replication.role;
        self.dials.insert(generation, DialState::Ready(Arc::new(connection), replication, purpose));

        Some(match purpose {
            Purpose::Serve if is_same_server => Input::SameServer(generation, role),
            _ => Input::DialReady(generation, role),
        })
    }

    pub(super) fn cancel(&mut self, generation: Generation) {
        if let Some(DialState::Pending(task, ..)) = self.dials.remove(&generation) {
            task.abort();
        }
    }

    /// Attaches the next connection. If non-idempotent commands are in flight, first asks the previous node whether it
    /// has executed them.
    pub(super) fn check_and_attach(
        &mut self,
        next: Generation,
        reason: String,
        reply_timeout: Millis,
    ) {
        self.stop_replacing();

        // If the next connection is a liveness check of the same server, it has already asked about those commands.
        let has_asked = |old: &Connection| match self.dials.get(&next) {
            Some(DialState::Ready(connection, _, purpose)) => {
                *purpose == Purpose::CheckLiveness && same_server(connection, old).is_some()
            }
            _ => true,
        };
        let old = self.client.dispatcher().live_connection().cloned();
        if old.is_none_or(|old| has_asked(&old)) {
            return self.attach(next, &reason);
        }

        // The application sends from another thread, so sending must stop before the commands in flight are examined.
        self.client.direct(Directive::Retire(Retired::Replaced));
        if self.client.connection_to_check().is_none() {
            return self.attach(next, &reason);
        }

        self.prepare_check();
        let client = Arc::clone(&self.client);
        let check = self.execution_check.take();

        let task = tokio::spawn(async move {
            if let Some(check) = check
                && check.settle(&client, reply_timeout).await
            {
                client.direct(Directive::Retire(Retired::NothingRan));
            }
            client.send_input(Input::ExecutionChecked);
        });

        self.replacing = Some(Replacing { next, reason, task, ready: None });
    }

    fn prepare_check(&mut self) {
        let Some(connection) = self.client.connection_to_check() else { return };
        if self.execution_check.as_ref().is_none_or(|check| !check.is_from(&connection)) {
            self.execution_check = Some(ExecutionCheck::prepare(&self.config, connection));
        }
    }

    pub(super) fn attach_after_check(&mut self) {
        if let Some(Replacing { next, reason, ready, .. }) = self.replacing.take() {
            self.attach(next, &reason);
            if let Some(ready) = ready {
                self.client.outbox.notify(ready);
            }
        }
    }

    /// Notifies the application of the next connection once it is attached.
    pub(super) fn notify_ready(&mut self, ready: Notice) {
        match &mut self.replacing {
            Some(replacing) => replacing.ready = Some(ready),
            None => self.client.outbox.notify(ready),
        }
    }

    /// Cancels a pending replacement, and returns the generation of the connection that was waiting.
    pub(super) fn stop_replacing(&mut self) -> Option<Generation> {
        let Replacing { next, task, .. } = self.replacing.take()?;
        task.abort();
        self.dials.remove(&next);
        Some(next)
    }

    pub(super) fn detach(&mut self, generation: Generation, reason: &str) {
        // If the connection was still waiting to be attached, the one that it should have replaced is closed, too.
        let replaced =
            self.replacing.as_ref().is_some_and(|replacing| replacing.next == generation);
        let current = self.client.dispatcher().connection().map(|connection| connection.generation);
        let generation = if replaced { current.unwrap_or(generation) } else { generation };
        self.stop_replacing();
        self.leave_heartbeat_group();
        self.client.detach(generation, reason);
    }

    fn attach(&mut self, generation: Generation, reason: &str) {
        let Some(DialState::Ready(connection, replication, purpose)) =
            self.dials.remove(&generation)
        else {
            return;
        };

        let has_moved = purpose == Purpose::CheckLiveness
            && self
                .client
                .dispatcher()
                .connection()
                .is_some_and(|old| is_other_server(&connection, old));
        let reason = if has_moved {
            "the server is silent, and its address leads to another server"
        } else {
            reason
        };

        self.reports.resume(&self.client);
        self.execution_check = None;
        self.leave_heartbeat_group();

        self.membership = self
            .config
            .timings
            .heartbeat
            .map(|interval| Membership::new(&connection, interval, self.heartbeat_kind()));

        self.client.attach(&connection, &replication, reason);
        self.reports.attached(&connection.node, &self.client);
        for warning in connection.take_warnings() {
            self.client.outbox.notify(warning);
        }

        let client = Arc::clone(&self.client);
        let reader = tokio::spawn(read_replies(Arc::clone(&client), Arc::clone(&connection)));
        tokio::spawn(async move {
            // The session must also learn of a reader that has panicked, because nobody reads the connection after
            // that.
            let reason = reader.await.unwrap_or_else(|error| format!("internal error: {error}"));
            client.report_end(&connection, reason);
        });
    }

    /// Leaves the group, and makes its other clients check the node.
    fn leave_heartbeat_group(&mut self) {
        if let Some(membership) = self.membership.take() {
            membership.wake_all();
        }
    }

    /// Only clients with the same kind of heartbeat can share one.
    pub(super) fn heartbeat_kind(&self) -> &'static str {
        match &self.config.endpoint {
            _ if !self.client.heartbeat_shows_role() => "listener",
            Endpoint::Sentinel(group) if group.role == WantedRole::Replica => "reader",
            Endpoint::Sentinel(_) => "writer",
            Endpoint::Standalone(_) | Endpoint::Unix(_) => "any",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Config;
    use crate::connection::Role;
    use crate::dispatcher::{Flags, Request};
    use crate::resp::{Reply, Tape};
    use crate::session::driver::prepare;
    use crate::tests::support::{lose_writes, loss_warnings, node, socket_pair};
    use std::io::Read;
    use std::os::unix::net::UnixStream;
    use std::thread;
    use std::time::{Duration, Instant};
    use tokio::sync::mpsc::UnboundedReceiver;

    fn unconnected_driver() -> (Driver, UnboundedReceiver<Input>) {
        prepare(Config::for_tests(Endpoint::Unix("unused".into())))
    }

    /// Gives the driver a connection that is ready to be attached, and returns the server's end.
    async fn dialled(driver: &mut Driver, generation: Generation) -> UnixStream {
        let (server, stream) = socket_pair(None);
        let connection = Arc::new(Connection::new(generation, node(0), 0, stream));
        connection.stream().writable().await.unwrap();
        let replication = Replication::parse(&Reply::Text("role:master".into()));
        driver.dials.insert(generation, DialState::Ready(connection, replication, Purpose::Serve));
        server
    }

    #[tokio::test]
    async fn a_write_during_a_replacement_goes_to_the_next_connection() {
        let (mut driver, _inputs) = unconnected_driver();
        let _old = dialled(&mut driver, 1).await;
        driver.check_and_attach(1, String::new(), 0);
        let mut next = dialled(&mut driver, 2).await;

        let client = Arc::clone(&driver.client);
        let runtime = tokio::runtime::Handle::current();
        let incr = redis::cmd("incr").arg("n").get_packed_command();
        thread::scope(|scope| {
            let _blocked = client.block_attach();
            scope.spawn(|| {
                let _context = runtime.enter();
                driver.check_and_attach(2, "replaced".into(), 0);
            });

            // Only a failing test reaches the limit.
            let limit = Instant::now() + Duration::from_secs(5);
            while !client.dispatcher().is_retired() && Instant::now() < limit {
                thread::yield_now();
            }
            let write =
                Request { flags: Flags::WRITE, ..Request::internal(incr.clone().into(), 0) };
            client.update_and_flush(|dispatcher| dispatcher.submit([write], &mut Tape::default()));
        });

        assert_eq!(client.load().counters.maybe_executed, 0);
        let mut received = Vec::new();
        next.read_to_end(&mut received).expect_err("the connection stays open");
        assert_eq!(received, incr);
    }

    #[tokio::test]
    async fn the_input_that_attaches_a_connection_reports_what_its_node_lacks() {
        let lost = "the master has changed: 1 acknowledged writes are possibly lost";
        // `dialled` leads to node 0, so a route that begins there is a detour.
        for (first, expected) in [(0, vec![]), (2, vec![lost])] {
            let (mut driver, _inputs) = unconnected_driver();
            driver.reports.attached(&node(first), &driver.client);
            lose_writes(&driver.client, 1);
            driver.reports.attached(&node(1), &driver.client);

            driver.machine.handle(0, Input::Connect);
            let _server = dialled(&mut driver, 1).await;
            driver.handle(Input::DialReady(1, Role::Master));
            assert_eq!(loss_warnings(&driver.client), expected, "from node {first}");
        }
    }

    #[tokio::test]
    async fn no_write_is_reported_as_lost_while_a_replacement_ends_a_detour() {
        let (mut driver, _inputs) = unconnected_driver();
        let client = Arc::clone(&driver.client);
        // The machine gets its connection without a dial.
        driver.machine.handle(0, Input::Connect);
        let _detour = dialled(&mut driver, 1).await;
        driver.handle(Input::DialReady(1, Role::Master));

        // The client leaves node 0, to which `dialled` leads back, for a node that lacks a write.
        lose_writes(&client, 1);
        driver.reports.attached(&node(1), &client);

        // The next connection has to wait for the outcome of this write.
        let incr = redis::cmd("incr").arg("n").get_packed_command();
        let write = Request { flags: Flags::WRITE, ..Request::internal(incr.into(), 0) };
        client.update_and_flush(|dispatcher| dispatcher.submit([write], &mut Tape::default()));
        let _next = dialled(&mut driver, 2).await;
        driver.check_and_attach(2, "replaced".into(), 0);

        driver.handle(Input::Tick { silent: 0 });
        assert!(driver.replacing.is_some() && driver.machine.is_steady(client.now()));
        driver.handle(Input::ExecutionChecked);
        assert!(client.dispatcher().uses(2));
        assert_eq!(loss_warnings(&client), [""; 0]);
    }
}
