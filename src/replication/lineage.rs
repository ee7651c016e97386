//! Decides whether one master has a write that another master executed.
//!
//! Each master writes a branch of the data, named by its replication id. A promoted replica reports the branch that
//! it comes from, and the offset up to which it has that branch.

use crate::connection::History;

/// The end of a write whose offset no probe has reported yet.
pub const UNKNOWN_OFFSET: u64 = u64::MAX;

/// Where in the replication stream a write was executed, or may have been.
#[derive(Debug, Clone, Copy)]
pub struct Position {
    /// The index of the branch in the [`Lineage`].
    pub branch: usize,
    /// The write ends after this offset.
    pub after: u64,
    /// The write ends at or before this offset.
    pub end: u64,
}

/// Whether a master has a write. A greater value is a stronger reason not to send the write there.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Replicated {
    No,
    /// Replication ended within the range of the [`Position`].
    Maybe,
    /// No known replication id connects the two masters.
    Unknown,
    Yes,
}

#[derive(Debug)]
struct Branch {
    id: Box<str>,
    /// The branch that this one comes from, and the offset at which it does.
    parent: Option<(usize, u64)>,
}

/// The branches that a client has seen.
#[derive(Debug, Default)]
pub struct Lineage(Vec<Branch>);

impl Lineage {
    /// Returns the index of the branch with this id, and adds the branch if it is new.
    pub fn branch(&mut self, id: &str) -> usize {
        self.0.iter().rposition(|branch| *branch.id == *id).unwrap_or_else(|| {
            self.0.push(Branch { id: id.into(), parent: None });
            self.0.len() - 1
        })
    }

    /// Records the replication ids that a node reports, and returns its branch.
    pub fn learn(&mut self, history: &History) -> usize {
        let branch = self.branch(&history.current);
        if let Some((id, offset)) = &history.before {
            self.0[branch].parent = Some((self.branch(id), *offset));
        }
        branch
    }

    /// As [`Lineage::learn`], for the master that wrote branch `known` so far. A master takes a new id when its first
    /// replica connects, and keeps its data.
    pub fn follow(&mut self, known: usize, history: &History) -> usize {
        let branch = self.learn(history);
        if branch != known {
            self.0[branch].parent.get_or_insert((known, u64::MAX));
        }
        branch
    }

    /// A branch and its ancestors, each with the offset up to which the branch contains it.
    fn ancestors(&self, branch: usize) -> impl Iterator<Item = (usize, u64)> {
        let parent = |&(branch, limit): &(usize, u64)| {
            self.0[branch].parent.map(|(parent, offset)| (parent, limit.min(offset)))
        };
        // Servers may report a cycle.
        std::iter::successors(Some((branch, u64::MAX)), parent).take(self.0.len())
    }

    /// The offset up to which `branch` contains `other`, if it descends from it.
    pub fn shared_offset(&self, branch: usize, other: usize) -> Option<u64> {
        self.ancestors(branch).find(|(ancestor, _)| *ancestor == other).map(|(_, offset)| offset)
    }

    /// Whether the master of `branch` has the write at `position`.
    pub fn has(&self, branch: usize, position: &Position) -> Replicated {
        let root = |branch| self.ancestors(branch).last().map(|(root, _)| root);
        match self.shared_offset(branch, position.branch) {
            Some(offset) if position.end <= offset => Replicated::Yes,
            Some(offset) if position.after < offset => Replicated::Maybe,
            None if root(branch) != root(position.branch) => Replicated::Unknown,
            _ => Replicated::No,
        }
    }
}
