//! What the client remembers of the last confirmed master, and which replies of Sentinels it believes because of that.
//!
//! The trusted Sentinels can disagree about the master, because one may have missed a failover or restarted with an old
//! file.
//!
//! **The epoch decides what happens when a trusted Sentinel reports another master.** The client compares the epoch in
//! the reply with that of its last confirmed master:
//!
//! | epoch in the reply | what the client requires | when it holds writes |
//! |---|---|---|
//! | higher | nothing more, because there has been a failover | at once |
//! | hidden by the ACL | that the Sentinels agree | as soon as they agree |
//! | the same | that the Sentinels agree | only when the reported node has proved to be a master |
//! | lower | that the Sentinels agree, and that all reachable ones report a lower epoch, as they do after they were set up again | only when the reported node has proved to be a master |
//!
//! **How many Sentinels must agree depends on the state of the current master:**
//!
//! - Normally, a majority of all known Sentinels must report the same node, because a minority may be outdated.
//!   Unreachable Sentinels count against that majority. To leave a connected master for the same or a lower epoch, the
//!   client also requires that all reachable Sentinels report that node.
//! - If the master is silent, and does not reply on a second connection either, the agreement of the reachable
//!   Sentinels is enough.
//! - If the master has become a replica, or an attempt to reconnect to it has failed, one Sentinel is enough. A lower
//!   epoch still needs a majority of the reachable Sentinels.
//! - The first client of a process has no previous master, so it follows the first reply of a trusted Sentinel.
//!
//! If a client without a connection cannot use the reported node, and no Sentinel knows of a failover, the client tries
//! its last master again.

use super::ConnectionState;
use crate::address::Address;
use crate::sentinel::View;

#[derive(Debug, Default)]
pub(super) struct Trust {
    /// The highest epoch of a confirmed master.
    epoch: u64,
    /// The node of the latest connection, and whether an attempt to connect to it again has failed.
    last_node: Option<Address>,
    has_last_node_failed: bool,
}

/// Updates.
impl Trust {
    /// Other connections of the process may have seen a master that no reachable Sentinel knows, such as the main
    /// connection before an auxiliary one. A new connection starts from that master.
    pub fn inherit(&mut self, view: &View) {
        if let Some((epoch, node)) = view.newer_than_reachable() {
            self.epoch = *epoch;
            self.last_node = Some(node.clone());
        }
    }

    /// A client that connects during a failover has no epoch yet. It takes that of the previous master, because only a
    /// higher one confirms the promotion of `promoted`.
    pub fn learn_epoch_before(&mut self, view: &View, promoted: &Address) {
        if self.epoch == 0 {
            self.epoch = view.epoch_of_others(promoted);
        }
    }

    /// Records the epoch under which a Sentinel reports the node that the client uses.
    pub fn raise_epoch(&mut self, epoch: Option<u64>) {
        self.epoch = self.epoch.max(epoch.unwrap_or(0));
    }

    /// Takes the lower epoch of Sentinels that were set up again, once the client uses the `node` that they report.
    pub fn restart_with(&mut self, view: &View, node: &Address) {
        if self.may_have_restarted(view, node) {
            self.epoch = view.highest_epoch();
        }
    }

    pub fn on_connected(&mut self, node: &Address) {
        self.last_node = Some(node.clone());
        self.has_last_node_failed = false;
    }

    /// Records that `node` cannot be reached, or has the wrong role.
    pub fn on_unusable(&mut self, node: &Address) {
        self.has_last_node_failed |= self.last_node.as_ref() == Some(node);
    }
}

/// Rules. If the ACL hides the epoch, a reply is neither newer nor older.
impl Trust {
    pub fn epoch(&self) -> u64 {
        self.epoch
    }

    pub fn last_node(&self) -> Option<&Address> {
        self.last_node.as_ref()
    }

    pub fn is_newer(&self, epoch: Option<u64>) -> bool {
        epoch.is_some_and(|epoch| epoch > self.epoch)
    }

    pub fn is_older(&self, epoch: Option<u64>) -> bool {
        epoch.is_some_and(|epoch| epoch < self.epoch)
    }

    /// Whether a Sentinel reports another master than `node` under a higher epoch.
    pub fn is_superseded(&self, view: &View, node: &Address) -> bool {
        view.epoch_of_others(node) > self.epoch
    }

    /// Whether the Sentinels answer, and none gives a reason to believe that `node` was replaced.
    pub fn is_unchallenged(&self, view: &View, node: &Address) -> bool {
        view.named().is_some() && view.successors_of(node, self.epoch).next().is_none()
    }

    /// Epochs restart at zero when the Sentinels are set up again. That may have happened if all reachable ones have a
    /// lower epoch, and most of them report `node`.
    pub fn may_have_restarted(&self, view: &View, node: &Address) -> bool {
        view.all_epochs_below(self.epoch) && view.majority_reports(node)
    }

    /// Whether to believe Sentinels that report `node` without a higher epoch. A minority may have restarted with an
    /// outdated configuration, so it counts only if the current master is gone.
    pub fn is_credible(
        &self,
        view: &View,
        connection: Option<&ConnectionState>,
        node: &Address,
    ) -> bool {
        let is_master_gone = match connection {
            Some(connection) => connection.is_demoted || connection.silence.has_failed_check(),
            None => self.last_node.is_none() || self.has_last_node_failed,
        };
        is_master_gone || view.majority_of_all_reports(node)
    }
}
