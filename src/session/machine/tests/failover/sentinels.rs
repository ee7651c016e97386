//! The simulated Sentinels, and the failovers that they run.

use super::*;

impl World<'_> {
    pub(super) fn is_dead(&self, id: usize) -> bool {
        id == LEADER && matches!(self.outcome, Outcome::LeaderDies(at) if self.now >= at)
    }

    /// Publishes an event within `most` ms, sometimes twice.
    pub(super) fn publish(&mut self, id: usize, max: Millis, event: SentinelEvent) {
        if self.is_dead(id) || self.now < self.listens {
            return;
        }
        if self.rng.below(4) == 0 {
            self.schedule(max + 300, reports(id, event.clone()));
        }
        self.schedule(max, reports(id, event));
    }

    pub(super) fn answer(&mut self, id: usize) {
        if self.is_dead(id) {
            return self.schedule(3, reports(id, refused()));
        }

        let until = match self.outcome {
            Outcome::Confirmed(at) => at + 1_000,
            _ => START + 10_000,
        };
        let again = self.second.map_or(END..END, |(_, at)| at..at + 1_400);
        let leads = (id == LEADER && (START..until).contains(&self.now))
            || (id == SECOND && again.contains(&self.now));
        let (master, epoch) = self.reported[id];
        let answer = Answer {
            leading: Some(if leads { Leading::Failover } else { Leading::Nothing }),
            step: if leads { self.step(id) } else { None },
            ..reporting(node(master), epoch)
        };

        // The replies of one Sentinel arrive in order.
        let at = self.answered[id].max(self.now + self.latency + 1 + self.rng.below(20));
        self.answered[id] = at;
        self.scheduled.push((at, reports(id, answer)));
    }

    /// Returns the last step that a leader has published, until it sees the promotion.
    pub(super) fn step(&self, id: usize) -> Option<SentinelEvent> {
        let (chosen, since) = if id == LEADER { (NEW, START) } else { self.second? };
        let seen = self.reported[id].0 == chosen;
        let choosing = (since..since + 100).contains(&self.now);
        let selected = || SentinelEvent::Selected(node(chosen));
        (!seen).then(|| if choosing { SentinelEvent::Selecting } else { selected() })
    }

    /// Runs the events of this millisecond.
    pub(super) fn advance_deployment(&mut self) {
        for node in &mut self.nodes {
            node.loads.take_if(|_| self.now >= node.copied);
        }

        let chosen = || node(NEW);
        match self.now {
            // The events arrive before the promotion, because no client could react to later ones.
            START => self.publish(LEADER, 150, SentinelEvent::Selecting),
            at if at == START + 100 => self.publish(LEADER, 150, SentinelEvent::Selected(chosen())),
            at if at == self.promotion => {
                self.promote(NEW, self.lag);
                self.publish(LEADER, 100, SentinelEvent::Promoting(chosen()));
            }
            CORRECTED if !matches!(self.outcome, Outcome::Confirmed(_)) => self.demote(NEW, OLD),
            at if at == START + 10_000
                && matches!(self.outcome, Outcome::Unseen | Outcome::NodeDies(_)) =>
            {
                self.publish(LEADER, 100, SentinelEvent::Aborted);
            }
            _ => {}
        }

        match self.outcome {
            Outcome::Confirmed(at) if self.now == at => {
                self.publish(LEADER, 100, SentinelEvent::Promoted(chosen()));
                self.reported[LEADER] = (NEW, 2);
            }
            Outcome::Confirmed(at) if self.now == at + 50 => self.switch(OLD, NEW, 2),
            Outcome::Confirmed(at) if self.now == at + 60 => self.demote(OTHER, NEW),
            Outcome::Confirmed(at) if self.now == at + 1_000 => {
                self.publish(LEADER, 1, SentinelEvent::Ended);
            }
            Outcome::Confirmed(at) if self.now == at + 5_000 && self.reported[1].0 == NEW => {
                self.demote(OLD, NEW);
            }
            Outcome::NodeDies(at) if self.now == at => {
                self.nodes[NEW].dead = true;
                self.close(NEW);
            }
            _ => {}
        }
        self.fail_over_again();

        if self.rng.below(3000) == 0 && self.now < END - 2_000 {
            self.close(self.peer.as_ref().map_or(OLD, |peer| peer.index));
        }

        let died = matches!(self.outcome, Outcome::LeaderDies(at) if self.now == at);
        if self.now >= self.listens && (self.now.is_multiple_of(1000) || died) {
            (0..3).for_each(|id| self.answer(id));
        }
    }

    /// Runs a second failover under another leader, which succeeds.
    pub(super) fn fail_over_again(&mut self) {
        let Some((chosen, at)) = self.second else { return };
        match self.now.checked_sub(at) {
            Some(0) if self.role(chosen) == Role::Master && chosen != OLD => self.second = None,
            Some(0) => self.publish(SECOND, 100, SentinelEvent::Selecting),
            Some(100) => self.publish(SECOND, 100, SentinelEvent::Selected(node(chosen))),
            Some(300) => self.promote(chosen, 0),
            Some(900) => {
                self.reported[SECOND] = (chosen, 3);
                self.publish(SECOND, 50, SentinelEvent::Promoted(node(chosen)));
            }
            Some(950) => self.switch(self.reported[2].0, chosen, 3),
            Some(1400) => (0..3).for_each(|index| self.demote(index, chosen)),
            _ => {}
        }
    }

    pub(super) fn switch(&mut self, from: usize, to: usize, epoch: u64) {
        self.reported = [(to, epoch); 3];
        for id in 0..3 {
            self.publish(id, 100, SentinelEvent::Switched { from: node(from), to: node(to) });
        }
    }
}
