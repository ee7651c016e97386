//! Waits for sockets to become readable: in the runtime or in the event loop of JavaScript.
//!
//! Each of the two has one [`SocketSet`] for the sockets of all clients. A socket can move between them.

use crate::sync::Lock;
use mio::unix::SourceFd;
use mio::{Events, Interest, Poll, Token};
use std::cell::RefCell;
use std::collections::HashMap;
use std::io;
use std::os::fd::{AsRawFd, RawFd};
use std::sync::{Arc, Mutex, MutexGuard, Weak};
use std::time::Duration;
use tokio::io::Interest as RuntimeInterest;
use tokio::io::unix::AsyncFd;
use tokio::sync::Notify;
use tokio::task::AbortHandle;

/// Linux only: an epoll descriptor is itself readable if one of its sockets is, so libuv can wait for it.
/// On other systems, the runtime waits for each socket.
pub const HAS_NESTED_EPOLL: bool = cfg!(target_os = "linux");

/// Further sockets are reported by the next poll.
const MAX_EVENTS_PER_POLL: usize = 256;

/// A socket in a [`SocketSet`].
pub type SocketId = usize;

/// A set of sockets behind one descriptor.
#[derive(Debug)]
pub struct SocketSet {
    descriptor: RawFd,
    poll: Mutex<(Poll, Events)>,
}

impl AsRawFd for SocketSet {
    fn as_raw_fd(&self) -> RawFd {
        self.descriptor
    }
}

impl SocketSet {
    /// Creates an empty set; `None` on other systems than Linux.
    pub fn new() -> Option<Self> {
        if HAS_NESTED_EPOLL { Self::open().ok() } else { None }
    }

    fn open() -> io::Result<Self> {
        let poll = Poll::new()?;
        let descriptor = poll.as_raw_fd();
        Ok(Self {
            descriptor,
            poll: Mutex::new((poll, Events::with_capacity(MAX_EVENTS_PER_POLL))),
        })
    }

    /// Appends the sockets that have become readable since the last call. Each must be read until it would block, or
    /// later data is not reported. A closed socket is appended twice, because a read that returns data does not report
    /// the end of the stream. Returns true if there may be more.
    pub fn take_readable(&self, into: &mut Vec<SocketId>) -> bool {
        let mut poll = self.lock();
        let (poll, events) = &mut *poll;
        if let Err(error) = poll.poll(events, Some(Duration::ZERO)) {
            return error.kind() == io::ErrorKind::Interrupted;
        }
        into.extend(events.iter().map(|event| event.token().0));
        into.extend(
            events.iter().filter(|event| event.is_read_closed()).map(|event| event.token().0),
        );
        events.iter().count() == MAX_EVENTS_PER_POLL
    }

    fn add(&self, socket: RawFd, id: SocketId) -> io::Result<()> {
        self.lock().0.registry().register(&mut SourceFd(&socket), Token(id), Interest::READABLE)
    }

    fn remove(&self, socket: RawFd) -> io::Result<()> {
        self.lock().0.registry().deregister(&mut SourceFd(&socket))
    }

    fn lock(&self) -> MutexGuard<'_, (Poll, Events)> {
        self.poll.locked()
    }
}

/// A client's connection in the set of an event loop.
#[derive(Debug, Clone)]
pub struct LoopRegistration {
    /// The set of the event loop.
    pub sockets: Arc<SocketSet>,
    /// The number of the connection in it.
    pub id: SocketId,
}

/// Waits for one socket, in the runtime or in the event loop.
#[derive(Debug)]
pub struct Poller {
    socket: RawFd,
    runtime: Arc<RuntimePoller>,
    id: SocketId,
    readable: Arc<Notify>,
    /// Set while the event loop waits for the socket.
    by_loop: Mutex<Option<Arc<SocketSet>>>,
}

impl Poller {
    /// Lets the current runtime wait for `socket`.
    pub fn new(socket: RawFd) -> io::Result<Self> {
        let runtime = RuntimePoller::of_this_thread()?;
        let readable = Arc::new(Notify::new());
        let id = runtime.add(&readable);
        let poller = Self { socket, runtime, id, readable, by_loop: Mutex::new(None) };
        if HAS_NESTED_EPOLL {
            poller.runtime.sockets.add(socket, id)?;
        }
        Ok(poller)
    }

    /// Waits in the runtime until there may be data. Read until nothing is left, or later data is not
    /// reported.
    pub async fn readable(&self) {
        self.readable.notified().await;
    }

    /// Lets the event loop wait instead of the runtime. It is also told about data that has already
    /// arrived.
    pub fn move_to_loop(&self, registration: &LoopRegistration) -> io::Result<()> {
        let mut by_loop = self.by_loop();
        if by_loop.is_none() {
            registration.sockets.add(self.socket, registration.id)?;
            self.runtime.sockets.remove(self.socket)?;
            *by_loop = Some(Arc::clone(&registration.sockets));
        }
        Ok(())
    }

    /// Lets the runtime wait again. It is also told about data that has already arrived.
    pub fn move_to_runtime(&self) -> io::Result<()> {
        let mut by_loop = self.by_loop();
        if let Some(sockets) = by_loop.take() {
            sockets.remove(self.socket)?;
            self.runtime.sockets.add(self.socket, self.id)?;
        }
        Ok(())
    }

    /// True while the event loop waits.
    pub fn is_on_event_loop(&self) -> bool {
        self.by_loop().is_some()
    }

    fn by_loop(&self) -> MutexGuard<'_, Option<Arc<SocketSet>>> {
        self.by_loop.locked()
    }
}

impl Drop for Poller {
    fn drop(&mut self) {
        self.runtime.members().wakers.remove(&self.id);
    }
}

thread_local! {
    /// The runtime has one thread.
    static RUNTIME_POLLER: RefCell<Weak<RuntimePoller>> = const { RefCell::new(Weak::new()) };
}

/// Wakes the tasks of a runtime whose sockets are readable.
#[derive(Debug)]
struct RuntimePoller {
    sockets: Arc<SocketSet>,
    members: Arc<Mutex<Members>>,
    task: AbortHandle,
}

#[derive(Debug, Default)]
struct Members {
    last_id: SocketId,
    /// Wakes the task of each socket.
    wakers: HashMap<SocketId, Arc<Notify>>,
}

impl RuntimePoller {
    fn of_this_thread() -> io::Result<Arc<Self>> {
        let known = RUNTIME_POLLER.with_borrow(Weak::upgrade);
        // The runtime of an earlier poller may have ended, and its task with it.
        if let Some(known) = known.filter(|known| !known.task.is_finished()) {
            return Ok(known);
        }

        let sockets = Arc::new(SocketSet::open()?);
        let members = Arc::default();
        let readiness = on_runtime(Arc::clone(&sockets), RuntimeInterest::READABLE)?;
        let task = tokio::spawn(wake_readable(readiness, Arc::clone(&members))).abort_handle();
        let poller = Arc::new(Self { sockets, members, task });
        RUNTIME_POLLER.set(Arc::downgrade(&poller));
        Ok(poller)
    }

    fn add(&self, readable: &Arc<Notify>) -> SocketId {
        let mut members = self.members();
        members.last_id += 1;
        let id = members.last_id;
        members.wakers.insert(id, Arc::clone(readable));
        id
    }

    fn members(&self) -> MutexGuard<'_, Members> {
        self.members.locked()
    }
}

impl Drop for RuntimePoller {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn wake_readable(readiness: AsyncFd<Arc<SocketSet>>, members: Arc<Mutex<Members>>) {
    let mut ready = Vec::new();
    while let Ok(mut readable) = readiness.readable().await {
        // This comes first, so that events which arrive during the poll are reported again.
        readable.clear_ready();
        while readiness.get_ref().take_readable(&mut ready) {}
        let members = members.locked();
        for readable in ready.drain(..).filter_map(|id| members.wakers.get(&id)) {
            readable.notify_one();
        }
    }
}

/// Lets the runtime wait for `inner`, which owns its descriptor.
#[allow(
    deprecated,
    reason = "its successor is the same function, marked unsafe for what does not own its descriptor"
)]
pub fn on_runtime<T: AsRawFd>(inner: T, interest: RuntimeInterest) -> io::Result<AsyncFd<T>> {
    AsyncFd::with_interest(inner, interest)
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;
    use std::io::Write;
    use std::net::{TcpListener, TcpStream};

    #[test]
    fn reports_a_closed_socket_twice() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let client = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
        let (mut server, _) = listener.accept().unwrap();
        let sockets = SocketSet::new().unwrap();
        sockets.add(client.as_raw_fd(), 7).unwrap();
        let readable = || {
            let mut ready = Vec::new();
            while ready.is_empty() {
                sockets.take_readable(&mut ready);
            }
            ready
        };
        server.write_all(b"data").unwrap();
        assert_eq!(readable(), [7]);
        // Unread data may precede the end of the stream.
        drop(server);
        assert_eq!(readable(), [7, 7]);
    }
}
