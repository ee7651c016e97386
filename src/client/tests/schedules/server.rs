//! The server's end of the socket, which executes complete requests in order.

use super::Promise;
use crate::connection::Stream;
use crate::dispatcher::Flags;
use crate::tests::support::socket_pair;
use std::collections::{HashSet, VecDeque};
use std::io::{Read, Write};
use std::os::unix::net::UnixStream;

/// The header consists of `Q`, the number of the request and the length of the body.
const HEADER: usize = 17;
const ROLE: &[u8] = b"*1\r\n$4\r\nrole\r\n";
/// The database number and a line ending follow this prefix.
const SELECT: &[u8] = b"*2\r\n$6\r\nselect\r\n$1\r\n";

pub struct Server {
    socket: UnixStream,
    database: u32,
    /// The last request, in the order of submission, and the last write.
    last: usize,
    last_write: usize,
    /// The server has refused a write for lack of replicas, so other requests may overtake it.
    short: bool,
    /// These requests may arrive out of order.
    refused: HashSet<usize>,
    unread: Vec<u8>,
    owed: VecDeque<String>,
    /// The server has replied prematurely, and sends nothing more.
    gone: bool,
}

impl Server {
    /// Also returns the client's end of the socket, which buffers a few kilobytes.
    pub fn new(database: u32) -> (Self, Stream) {
        let (socket, stream) = socket_pair(Some(1));

        let unread = Vec::new();
        let owed = VecDeque::new();
        let refused = HashSet::new();
        (
            Self {
                socket,
                database,
                last: 0,
                last_write: 0,
                short: false,
                refused,
                unread,
                owed,
                gone: false,
            },
            stream,
        )
    }

    pub fn is_silent(&self) -> bool {
        self.gone
    }

    pub fn read(&mut self, max: usize) {
        let mut chunk = [0; 4096];
        let mut left = if self.gone { 0 } else { max };
        while left > 0 {
            let room = left.min(chunk.len());
            match self.socket.read(&mut chunk[..room]) {
                Ok(0) | Err(_) => return,
                Ok(read) => {
                    self.unread.extend_from_slice(&chunk[..read]);
                    left -= read;
                }
            }
        }
    }

    /// Executes or refuses the next request. Returns false if it is incomplete.
    pub fn execute(&mut self, promises: &mut [Promise], refusal: Option<&str>) -> bool {
        if self.unread.first() == Some(&b'*') {
            return self.execute_internal(refusal.is_some());
        }

        let Some((id, length)) = self.header() else { return false };
        if self.unread.len() < length {
            return false;
        }
        let request: Vec<u8> = self.unread.drain(..length).collect();

        let promise = &mut promises[id];
        let is_select = promise.flags.contains(Flags::SELECT);
        let refused = self.refused.contains(&id);
        let is_write = promise.flags.contains(Flags::WRITE);
        let last = if self.short && is_write { self.last_write } else { self.last };
        assert!(last <= id || refused, "{id} comes after {last}");
        self.last = self.last.max(id);
        if is_write {
            self.last_write = self.last_write.max(id);
        }

        let refusal = refusal.filter(|text| is_write || !text.contains("NOREPLICAS"));
        if is_select {
            self.database = promise.database;
            assert!(request.ends_with(format!("\n{}\r\n", self.database).as_bytes()));
            self.owed.push_back("+OK\r\n".into());
        } else if let Some(text) = refusal {
            self.short |= text.contains("NOREPLICAS");
            self.refused.insert(id);
            self.owed.push_back(refusal_of(promise, text));
        } else {
            assert_eq!(self.database, promise.database, "{id} is executed in another database");
            promise.executed += 1;
            self.owed.push_back(format!(":{id}\r\n").repeat(promise.replies as usize));
        }
        true
    }

    fn execute_internal(&mut self, refuse: bool) -> bool {
        if self.unread.starts_with(ROLE) {
            self.unread.drain(..ROLE.len());
            self.owed.push_back("*3\r\n$6\r\nmaster\r\n:0\r\n*0\r\n".into());
            return true;
        }

        let length = SELECT.len() + 3;
        if self.unread.len() < length || !self.unread.starts_with(SELECT) {
            return false;
        }

        let database = u32::from(self.unread[SELECT.len()] - b'0');
        self.unread.drain(..length);
        if refuse {
            self.owed.push_back("-ERR DB index is out of range\r\n".into());
        } else {
            self.database = database;
            self.owed.push_back("+OK\r\n".into());
        }
        true
    }

    /// Returns the number of the next request, and its length including the header.
    fn header(&self) -> Option<(usize, usize)> {
        let header = std::str::from_utf8(self.unread.get(..HEADER)?).unwrap();
        assert!(header.starts_with('Q'), "a request begins in the middle of another: {header}");
        let number = |text: &str| text.parse::<usize>().unwrap();
        Some((number(&header[1..9]), HEADER + number(&header[9..])))
    }

    pub fn answer(&mut self, max: usize) {
        for answer in self.owed.drain(..max.min(self.owed.len())) {
            // The client may have gone.
            let _ = self.socket.write_all(answer.as_bytes());
        }
    }

    /// Replies to an incomplete request, if there is one, and then stays silent.
    pub fn reply_prematurely(&mut self, promises: &[Promise]) {
        let Some((id, _)) = self.header().filter(|_| !self.gone) else { return };
        self.answer(usize::MAX);
        let reply = format!(":{id}\r\n").repeat(promises[id].replies as usize);
        let _ = self.socket.write_all(reply.as_bytes());
        self.gone = true;
    }
}

/// In a transaction, each command is refused and `EXEC` aborts.
fn refusal_of(promise: &Promise, text: &str) -> String {
    let (commands, end) = if promise.replies == 1 { (1, "") } else { (2, "-EXECABORT\r\n") };
    text.repeat(commands) + end
}
