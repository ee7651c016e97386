//! The commands that the simulated application calls, with the flags that JavaScript gives them.

use crate::dispatcher::Flags;
use crate::time::Millis;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// A write that is not safe to repeat, and whose keys the client does not know.
    Unknown,
    Incr,
    Set,
    Del,
    /// A transaction that is safe to repeat.
    Transaction,
    WritingScript,
    /// The client cannot tell this script from one that writes.
    ReadingScript,
    Get,
    /// A read behind a write of the same pipeline.
    PipelinedGet,
    Scan,
    Publish,
    /// A command that is neither a read nor a write, and so may depend on any earlier one.
    SetName,
}

impl Kind {
    /// True if a replica refuses the command.
    pub fn writes(self) -> bool {
        self.flags().changes_data() && self != Self::ReadingScript
    }

    pub fn flags(self) -> Flags {
        let (read, write) = (Flags::IDEMPOTENT | Flags::ONE_KEY, Flags::WRITE | Flags::ONE_KEY);
        match self {
            Self::Unknown => Flags::WRITE,
            Self::Incr => write,
            Self::Set | Self::Del => write | Flags::IDEMPOTENT,
            Self::Transaction => write | Flags::IDEMPOTENT | Flags::TRANSACTION,
            Self::WritingScript | Self::ReadingScript => Flags::WRITE | Flags::SCRIPT,
            Self::Get => read,
            Self::PipelinedGet => read | Flags::DEPENDS_ON_WRITE,
            Self::Scan => Flags::IDEMPOTENT,
            Self::Publish => Flags::WRITE | Flags::NO_DATA | Flags::KEYLESS,
            Self::SetName => Flags::WRITE | Flags::ADMIN,
        }
    }

    pub fn replies(self) -> u32 {
        if self == Self::Transaction { 3 } else { 1 }
    }

    /// Returns the request in RESP. Its last argument is `#` and the id, by which the simulated server finds the call.
    pub fn encode(self, key: u64, id: u32) -> Vec<u8> {
        let mut commands = redis::pipe();
        match self {
            Self::Unknown => commands.cmd("unknown"),
            Self::Incr => commands.cmd("incr"),
            Self::Set => commands.cmd("set"),
            Self::Del => commands.cmd("del"),
            Self::Transaction => commands.atomic().cmd("hset"),
            Self::WritingScript | Self::ReadingScript => commands.cmd("eval").arg("script").arg(1),
            Self::Get | Self::PipelinedGet => commands.cmd("get"),
            Self::Scan => commands.cmd("scan"),
            Self::Publish => commands.cmd("publish"),
            Self::SetName => commands.cmd("client"),
        };
        commands.arg(format!("key:{key}")).arg(format!("#{id}")).get_packed_pipeline()
    }
}

/// One execution of a call.
#[derive(Debug, Clone, Copy)]
pub struct Run {
    pub at: Millis,
    /// The position among the executions of all nodes.
    pub position: usize,
}

#[derive(Debug, Clone)]
pub struct Call {
    pub kind: Kind,
    pub key: u64,
    /// A helper function has made the call, so it is retried after a lost connection.
    pub is_helper: bool,
    pub submitted: Millis,
    pub was_sent: bool,
    /// The number of connections that ended while it was in flight.
    pub interruptions: u32,
    pub runs: Vec<Run>,
    /// `None` until its promise is settled.
    pub is_acknowledged: Option<bool>,
    pub settled_at: Millis,
    /// The code of its error, unless that is a refusal of the server.
    pub failure: Option<u32>,
}

impl Call {
    pub fn new(kind: Kind, key: u64, is_helper: bool, submitted: Millis) -> Self {
        Self {
            kind,
            key,
            is_helper,
            submitted,
            was_sent: false,
            interruptions: 0,
            runs: Vec::new(),
            is_acknowledged: None,
            settled_at: Millis::MAX,
            failure: None,
        }
    }

    pub fn flags(&self) -> Flags {
        self.kind.flags()
            | if self.is_helper { Flags::HELPER | Flags::RESENT } else { Flags::empty() }
    }
}
