//! A new run id is a new Sentinel. It may belong to another deployment that has got a retired Sentinel's address.
//!
//! So it starts as a deployment of its own, and normally joins the trusted one at once (`deployment.rs`), because it
//! reports one of its nodes or is listed there. Otherwise it is a *replacement*.
//!
//! Replacements become a *substitute*, which is trusted too, if they answer at more configured addresses than the
//! trusted Sentinels. In addition, a client must have failed to use its master, or most addresses must have changed
//! and no trusted Sentinel answer. A substitute stays until the trusted Sentinels answer at as many addresses.

use super::{Sentinel, View};
use crate::sentinel::SentinelId;
use crate::time::Millis;

/// The others list a new Sentinel within this time, and a silent one has had another attempt to connect.
const SETTLE_MS: Millis = 10_000;

#[derive(Debug, Clone, Copy)]
pub struct Replacement {
    connected_at: Millis,
    /// It has been connected for [`SETTLE_MS`] without joining the trusted deployment.
    pub is_settled: bool,
}

impl Replacement {
    pub fn connected_at(now: Millis) -> Self {
        Self { connected_at: now, is_settled: false }
    }
}

impl Sentinel {
    fn names_node(&self) -> bool {
        self.answer.as_ref().is_some_and(|answer| answer.node.is_some())
    }
}

impl View {
    /// Forgets the Sentinel at this address if another process has answered there.
    pub(super) fn note_run_id(&mut self, now: Millis, id: SentinelId, run_id: &str) {
        let numbers = self.sentinels.values().map(|it| it.deployment).chain(self.trusted);
        let unused = numbers.chain(self.substitute).max().map_or(0, |highest| highest + 1);
        let Some(old) = self.sentinels.get_mut(&id) else { return };

        let mut is_replacement = old.replacement.is_some();
        if old.run_id.as_deref().is_some_and(|known| known != run_id) {
            let was_trusted = self.is_in_use && self.trusted == Some(old.deployment);
            is_replacement |= was_trusted;
            *old = Sentinel {
                former_nodes: std::mem::take(if was_trusted {
                    &mut old.nodes
                } else {
                    &mut old.former_nodes
                }),
                address: old.address.clone(),
                is_seed: old.is_seed,
                round_trip: old.round_trip,
                deployment: unused,
                ..Sentinel::default()
            };
        }
        old.run_id = Some(run_id.to_owned());
        old.replacement = is_replacement.then(|| Replacement::connected_at(now));
    }

    pub(super) fn has_replacements(&self) -> bool {
        self.sentinels.values().any(|sentinel| sentinel.replacement.is_some())
    }

    /// Chooses the substitute anew. Returns true if the clients have to learn of a change.
    pub(super) fn review_replacements(&mut self, now: Millis, has_client_failed: bool) -> bool {
        let mut has_changed = false;
        for replacement in self.sentinels.values_mut().filter_map(|it| it.replacement.as_mut()) {
            let is_settled = now >= replacement.connected_at + SETTLE_MS;
            has_changed |= std::mem::replace(&mut replacement.is_settled, is_settled) != is_settled;
        }

        self.merge_with_predecessors();
        let substitute = self.choose_substitute(has_client_failed);
        has_changed |= std::mem::replace(&mut self.substitute, substitute) != substitute;
        if substitute.is_some() && self.members().next().is_none() {
            self.trusted = self.substitute.take();
        }

        for sentinel in self.sentinels.values_mut() {
            let has_joined = self.trusted == Some(sentinel.deployment);
            has_changed |= sentinel.replacement.take_if(|_| has_joined).is_some();
        }
        has_changed
    }

    /// If all Sentinels were replaced at once, only their predecessors' nodes show that the deployment is the same.
    fn merge_with_predecessors(&mut self) {
        let continues = |it: &&Sentinel| {
            it.replacement.is_some() && it.nodes.iter().any(|node| it.former_nodes.contains(node))
        };
        let successor = self.sentinels.values().find(continues).map(|it| it.deployment);
        if let Some((successor, trusted)) = successor.zip(self.trusted)
            && !self.members().any(Sentinel::names_node)
        {
            self.merge(successor, trusted);
        }
    }

    fn members(&self) -> impl Iterator<Item = &Sentinel> {
        self.sentinels.values().filter(|sentinel| self.trusted == Some(sentinel.deployment))
    }

    /// The number of configured addresses at which this deployment answers.
    fn votes_of(&self, deployment: Option<usize>) -> usize {
        self.seeds().filter(|it| Some(it.deployment) == deployment && it.names_node()).count()
    }

    fn choose_substitute(&self, has_client_failed: bool) -> Option<usize> {
        let opposing = self.votes_of(self.trusted);
        let is_replacement =
            |it: &&Sentinel| it.replacement.is_some() && self.trusted != Some(it.deployment);
        let current = self.substitute.filter(|&deployment| {
            let exists = self
                .sentinels
                .values()
                .filter(is_replacement)
                .any(|it| it.deployment == deployment);
            exists && (opposing == 0 || self.votes_of(Some(deployment)) > opposing)
        });

        let candidates = self.seeds().filter(is_replacement);
        let Some(best) = candidates.max_by_key(|it| self.votes_of(Some(it.deployment))) else {
            return current;
        };
        let votes = self.votes_of(Some(best.deployment));

        // After a partition, a Sentinel of another deployment may simply be the first that answers.
        let is_silent =
            |it: &Sentinel| it.downtime.as_ref().is_some_and(|it| it.error.is_unanswered());
        let has_waited =
            best.replacement.is_some_and(|it| it.is_settled) || !self.members().any(is_silent);
        let ever_answered =
            self.seeds().filter(|it| it.has_reported_master() || it.replacement.is_some());
        let has_most_addresses =
            votes * 2 > ever_answered.count() && !self.members().any(Sentinel::names_node);

        let has_reason = has_most_addresses || (has_client_failed && has_waited);
        let is_better = votes > opposing.max(self.votes_of(current));
        if is_better && has_reason { Some(best.deployment) } else { current }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::error::Error;
    use crate::sentinel::{Listed, PeerReport};
    use crate::tests::support::{
        known_as, knows, node, refused, reporting, sentinel, three_sentinels,
    };

    /// A client uses node 1, which three Sentinels report.
    fn using_node_1(mut view: View) -> View {
        for id in 0..3 {
            view.apply(0, id, &known_as(format!("old-{id}")).into());
            view.apply(0, id, &reporting(node(1), 5).into());
        }
        view.apply(0, 0, &PeerReport::Reached(true));
        view
    }

    fn replace(view: &mut View, id: SentinelId, master: usize) {
        view.apply(0, id, &refused().into());
        view.apply(0, id, &known_as(format!("new-{id}")).into());
        view.apply(0, id, &knows(&[]));
        view.apply(0, id, &reporting(node(master), 9).into());
    }

    #[test]
    fn a_new_sentinel_joins_if_it_reports_a_known_node_or_is_listed_with_its_run_id() {
        let mut view = using_node_1(three_sentinels());
        replace(&mut view, 1, 1);
        replace(&mut view, 2, 7);
        assert_eq!([1, 2].map(|id| view.is_foreign(id)), [false, true]);

        for (run_id, is_foreign) in [("old-2", true), ("new-2", false)] {
            let listed =
                Listed { address: sentinel(2), run_id: Some(run_id.into()), is_down: false };
            view.apply(0, 0, &PeerReport::Directory(vec![listed]));
            assert_eq!(view.is_foreign(2), is_foreign);
        }
    }

    #[test]
    fn a_single_replacement_counts_only_while_nothing_else_works() {
        let mut view = using_node_1(three_sentinels());
        replace(&mut view, 2, 7);
        view.apply(0, 0, &Error::timed_out("the answer").into());
        view.apply(0, 0, &PeerReport::Unserved);
        assert!(view.is_foreign(2), "one known Sentinel answers");
        view.apply(0, 1, &refused().into());
        view.apply(0, 0, &PeerReport::Unserved);
        assert!(view.is_foreign(2), "a silent one may be about to answer");
        view.apply(SETTLE_MS, 0, &PeerReport::Tick);
        assert!(view.is_foreign(2), "the master may still work");

        view.apply(SETTLE_MS, 0, &PeerReport::Unserved);
        view.apply(SETTLE_MS, 0, &PeerReport::Reached(true));
        assert!(!view.is_foreign(2));
        view.apply(SETTLE_MS, 0, &reporting(node(1), 5).into());
        assert!(view.is_foreign(2));
    }

    #[test]
    fn discovered_sentinels_keep_the_client_only_while_their_master_works() {
        let mut view = View::new(&[sentinel(0)], true);
        view.apply(0, 0, &knows(&[1, 2]));
        let mut view = using_node_1(view);
        replace(&mut view, 0, 7);
        assert!(view.is_foreign(0));
        view.apply(0, 0, &PeerReport::Unserved);
        assert!(!view.is_foreign(0));
    }

    #[test]
    fn a_substitute_stays_when_its_only_configured_sentinel_fails() {
        let mut view = using_node_1(three_sentinels());
        (0..2).for_each(|id| _ = view.apply(0, id, &refused().into()));
        replace(&mut view, 2, 7);
        view.apply(0, 0, &PeerReport::Unserved);
        view.apply(0, 2, &knows(&[3]));
        view.apply(0, 3, &reporting(node(7), 9).into());

        view.apply(0, 2, &refused().into());
        assert_eq!(view.named(), Some(&node(7)));
    }

    #[test]
    fn the_only_sentinel_that_ever_answered_may_be_replaced() {
        for master in [1, 7] {
            let mut view = View::new(&[0, 1].map(sentinel), true);
            view.apply(0, 1, &refused().into());
            view.apply(0, 0, &known_as("old").into());
            view.apply(0, 0, &reporting(node(1), 5).into());
            view.apply(0, 0, &PeerReport::Reached(true));
            replace(&mut view, 0, master);
            assert_eq!(view.named(), Some(&node(master)));
        }
    }

    #[test]
    fn the_first_of_several_new_sentinels_joins_if_it_reports_the_node_of_its_predecessor() {
        let mut view = using_node_1(three_sentinels());
        (1..3).for_each(|id| _ = view.apply(0, id, &known_as(format!("new-{id}")).into()));
        replace(&mut view, 0, 1);
        assert!(!view.is_foreign(0));
    }

    #[test]
    fn replacements_of_most_sentinels_count_once_no_known_one_answers_or_its_master_is_gone() {
        for report in [refused().into(), PeerReport::Reached(false)] {
            let mut view = using_node_1(three_sentinels());
            (1..3).for_each(|id| replace(&mut view, id, 7));
            assert!(view.is_foreign(1));
            view.apply(0, 0, &report);
            assert!(view.majority_of_all_reports(&node(7)));

            replace(&mut view, 0, 7);
            assert!(view.all_report(&node(7)) && !view.has_replacements());
        }
    }
}
