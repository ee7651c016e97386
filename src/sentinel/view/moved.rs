//! Decides whether the configured addresses have moved to a new deployment, although the old Sentinels still answer.
//! An open connection stays with its Sentinel, so only a new one can show that.
//!
//! A stranger at an address looks like a move. So the old deployment must be unable to get a master, and no address may
//! still lead to it.
//!
//! While such a move is possible, the group opens one new connection to each configured address every few seconds, so
//! it sees only one of the Sentinels to which a name leads. If more than half of the addresses lead to another
//! deployment, and none leads to the old one, the group discards its view and starts again.
//!
//! If the ACL denies `SENTINEL MASTER`, the ten seconds before the first check count from the client's first failed
//! attempt to reconnect. If it denies `SENTINEL SENTINELS`, the client cannot tell a new deployment from a pod that has
//! restarted empty, and keeps waiting for the old one.

use super::{Sentinel, View};
use crate::address::Address;
use crate::sentinel::query::FAILOVER_MS;
use crate::sentinel::{Answer, MasterState, PeerReport};
use crate::time::Millis;

/// True if the Sentinel no longer monitors the group, or has lost the master and has no replica to promote.
fn has_given_up(answer: &Answer, unserved_for: Millis) -> bool {
    let is_master_lost = match answer.master {
        MasterState::Working | MasterState::Failing => false,
        MasterState::Lost => true,
        MasterState::Hidden => unserved_for >= FAILOVER_MS,
    };
    answer.node.is_none() || (is_master_lost && answer.nodes.len() == 1)
}

impl View {
    /// The configured addresses that are worth a new connection, if a client has found no node for `unserved_for`.
    /// There are none until all trusted Sentinels have given up, or if no address is still connected to one.
    pub fn addresses_to_recheck(&self, unserved_for: Millis) -> Vec<Address> {
        let is_connected = self.seeds().any(|it| it.answer.is_some() && self.trusts(it));
        if !is_connected || !self.answers().all(|answer| has_given_up(answer, unserved_for)) {
            return Vec::new();
        }
        self.seeds().map(|it| it.address.clone()).collect()
    }

    /// Whether the addresses have moved. `found` has the reports of a new connection to each, or `None` if it failed.
    pub fn has_moved(&self, found: &[Option<Vec<PeerReport>>]) -> bool {
        let answered = || found.iter().flatten();
        answered().count() * 2 > found.len() && answered().all(|it| self.is_successor(it))
    }

    fn is_successor(&self, reports: &[PeerReport]) -> bool {
        let offers_master = reports.iter().any(|report| {
            matches!(report, PeerReport::Answer(Answer {
                node: Some(node),
                master: MasterState::Working | MasterState::Hidden,
                ..
            }) if !self.trusted_sentinels().any(|it| it.reports(node)))
        });

        // A Sentinel that knows no others may belong to a pod that has restarted empty. It only succeeds its like.
        let knows_others = reports.iter().any(
            |report| matches!(report, PeerReport::Directory(all) if all.iter().any(|it| !it.is_down)),
        );
        let is_alone = |it: &Sentinel| it.knows_others == Some(false);
        let was_alone = self.sentinels.len() == 1 && self.seeds().all(is_alone);

        offers_master && (knows_others || was_alone)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::support::{knows, node, reporting, sentinel};
    use MasterState::{Failing, Hidden, Lost, Working};

    /// The first of the `nodes` is the master.
    fn answer(master: MasterState, nodes: &[usize]) -> Answer {
        let all = nodes.iter().copied().map(node).collect();
        Answer { master, nodes: all, ..reporting(node(nodes[0]), 5) }
    }

    /// Sentinel 0 is configured, and lists the others.
    fn view_of(answers: &[Answer]) -> View {
        let mut view = View::new(&[sentinel(0)], true);
        view.apply(0, 0, &knows(&(1..answers.len()).collect::<Vec<_>>()));
        for (id, answer) in answers.iter().enumerate() {
            view.apply(0, id, &answer.clone().into());
        }
        view
    }

    #[test]
    fn addresses_are_checked_only_if_no_sentinel_can_provide_a_master() {
        let lost = answer(Lost, &[1]);
        for (other, unserved_for, is_checked) in [
            (lost.clone(), 0, true),
            (Answer::default(), 0, true),
            (answer(Lost, &[1, 2]), 60_000, false),
            (answer(Failing, &[1]), 60_000, false),
            (answer(Working, &[1]), 60_000, false),
            (answer(Hidden, &[1]), FAILOVER_MS - 1, false),
            (answer(Hidden, &[1]), FAILOVER_MS, true),
            (answer(Hidden, &[1, 2]), 60_000, false),
        ] {
            let view = view_of(&[lost.clone(), other.clone()]);
            let expected = Vec::from_iter(is_checked.then(|| sentinel(0)));
            assert_eq!(view.addresses_to_recheck(unserved_for), expected, "{other:?}");
        }
    }

    #[test]
    fn an_address_that_does_not_answer_is_checked_too() {
        let mut view = View::new(&[0, 1, 2].map(sentinel), true);
        assert_eq!(view.addresses_to_recheck(0), []);

        for id in 0..2 {
            view.apply(0, id, &answer(Lost, &[1]).into());
        }
        assert_eq!(view.addresses_to_recheck(0), [0, 1, 2].map(sentinel));
    }

    #[test]
    fn addresses_have_moved_if_most_answer_and_each_of_those_offers_another_master() {
        let view = view_of(&[answer(Lost, &[1]), answer(Lost, &[1])]);
        let found = |state, master| Some(vec![knows(&[8, 9]), answer(state, &[master]).into()]);
        let new = || found(Working, 7);
        for (all, has_moved) in [
            (vec![new()], true),
            (vec![found(Hidden, 7)], true),
            (vec![found(Failing, 7)], false),
            (vec![found(Working, 1)], false),
            (vec![new(), new(), None], true),
            (vec![new(), None, None], false),
            (vec![new(), None], false),
            (vec![new(), new(), None, None], false),
            (vec![new(), new(), new(), None], true),
            (vec![new(), new(), found(Lost, 1)], false),
        ] {
            assert_eq!(view.has_moved(&all), has_moved, "{all:?}");
        }
    }

    #[test]
    fn a_lone_sentinel_succeeds_only_a_lone_one() {
        let lost = answer(Lost, &[1]);
        let found = [Some(vec![knows(&[]), answer(Working, &[7]).into()])];
        assert!(view_of(std::slice::from_ref(&lost)).has_moved(&found));
        assert!(!view_of(&[lost.clone(), lost]).has_moved(&found));
    }
}
