//! Whether a master has a write that another one has executed.
//!
//! Each master writes a branch of the data, named by its replication id. A promoted replica reports the branch that
//! it comes from, and the offset up to which it has it.

use crate::connection::History;

/// Where a write was executed, or may have been.
#[derive(Debug, Clone, Copy)]
pub struct Place {
    /// Its number in the lineage.
    pub branch: usize,
    /// The write ends behind this offset.
    pub after: u64,
    /// It ends at this one, or before; `u64::MAX` while that is not known.
    pub end: u64,
    /// False if the connection was lost before the reply.
    pub is_answered: bool,
}

/// Whether a master has a write.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Has {
    /// It has not.
    No,
    /// It has all data up to about there.
    Perhaps,
    /// Nothing is known about its data.
    Unknown,
    /// It has.
    Yes,
}

#[derive(Debug)]
struct Branch {
    id: Box<str>,
    /// The branch that it comes from, and the offset at which it does.
    parent: Option<(usize, u64)>,
}

/// The branches that a client has seen.
#[derive(Debug, Default)]
pub struct Lineage(Vec<Branch>);

impl Lineage {
    /// The number of the branch with this name.
    pub fn branch(&mut self, id: &str) -> usize {
        self.0.iter().rposition(|branch| *branch.id == *id).unwrap_or_else(|| {
            self.0.push(Branch { id: id.into(), parent: None });
            self.0.len() - 1
        })
    }

    /// Takes in what a node reports, and returns its branch.
    pub fn learn(&mut self, history: &History) -> usize {
        let branch = self.branch(&history.current);
        if let Some((id, offset)) = &history.before {
            self.0[branch].parent = Some((self.branch(id), *offset));
        }
        branch
    }

    /// As [`Lineage::learn`], for the master that wrote `known` so far. It takes a new id when its first replica
    /// connects, and keeps its data.
    pub fn follow(&mut self, known: usize, history: &History) -> usize {
        let branch = self.learn(history);
        if branch != known {
            self.0[branch].parent.get_or_insert((known, u64::MAX));
        }
        branch
    }

    /// A branch and those that it comes from, each with the offset up to which it has them.
    fn ancestors(&self, branch: usize) -> impl Iterator<Item = (usize, u64)> {
        let parent = |&(branch, most): &(usize, u64)| {
            self.0[branch].parent.map(|(parent, offset)| (parent, most.min(offset)))
        };
        // Servers may report a circle.
        std::iter::successors(Some((branch, u64::MAX)), parent).take(self.0.len())
    }

    /// Whether the master of `branch` has what was written at `place`.
    pub fn has(&self, branch: usize, place: &Place) -> Has {
        let root = |branch| self.ancestors(branch).last().map(|(root, _)| root);
        match self.ancestors(branch).find(|(ancestor, _)| *ancestor == place.branch) {
            Some((_, offset)) if place.is_answered && place.end <= offset => Has::Yes,
            Some((_, offset)) if place.after < offset => Has::Perhaps,
            None if root(branch) != root(place.branch) => Has::Unknown,
            _ => Has::No,
        }
    }
}
