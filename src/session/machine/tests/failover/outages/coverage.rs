//! Counts how often each property applies, because a property that never applies cannot fail.

use std::fmt::{self, Display, Formatter};

/// With fewer seeds, the share of a property depends too much on chance.
const MIN_SEEDS_FOR_FLOORS: u64 = 100;

/// A part of some time, or of some number of cases.
#[derive(Debug, Clone, Copy, Default)]
pub struct Share {
    pub part: u64,
    pub whole: u64,
}

impl Share {
    pub fn add(&mut self, amount: u64, is_part: bool) {
        self.part += amount * u64::from(is_part);
        self.whole += amount;
    }

    fn percent(self) -> u64 {
        self.part * 100 / self.whole.max(1)
    }
}

/// The totals of all seeds of a run.
#[derive(Debug, Default)]
pub struct Coverage {
    /// Of the time with a fault.
    pub stays: Share,
    /// Of the time with a fault in a deployment with Sentinels.
    pub follows: Share,
    /// Of the time in which the client has no master.
    pub known_limit: Share,
    /// Of the time in which its node refuses writes.
    pub known_refusal: Share,
    /// Of the seeds with Sentinels.
    pub counts_lost: Share,
    pub has_lost: Share,
    pub missed_master: Share,
    pub had_no_master: Share,
    pub unreported: Share,
    pub distrusts_all: Share,
    pub late_return: Share,
    pub awaits_epoch: Share,
    pub ignores_sentinel: Share,
    /// Of the failed writes.
    pub maybe_executed: Share,
    pub overtaken: Share,
}

impl Coverage {
    /// Fails if a property applies far less often than usual, in a run of this many `seeds`.
    pub fn check_properties(&self, seeds: u64) {
        let floors = [
            ("stays", self.stays, 15),
            ("follows", self.follows, 8),
            ("known_limit", self.known_limit, 80),
            ("known_refusal", self.known_refusal, 80),
            ("counts_lost", self.counts_lost, 40),
        ];
        let rare: Vec<&str> = floors
            .into_iter()
            .filter_map(|(name, share, percent)| (share.percent() < percent).then_some(name))
            .collect();
        assert!(
            seeds < MIN_SEEDS_FOR_FLOORS || rare.is_empty(),
            "these properties apply too rarely: {rare:?}"
        );
    }

    /// Fails if an exemption is used more often than its cause explains.
    pub fn check_exemptions(&self) {
        let ceilings = [
            (self.missed_master, 500),
            (self.had_no_master, 500),
            (self.unreported, 75),
            (self.distrusts_all, 500),
            (self.late_return, 300),
            (self.awaits_epoch, 1_000),
            (self.ignores_sentinel, 1_000),
            (self.overtaken, 10_000),
        ];
        for (share, one_in) in ceilings {
            assert!(share.part <= 2 + share.whole / one_in, "an exemption is used too often");
        }
    }
}

impl Display for Coverage {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let times = [
            (self.stays, "the time with a fault, the client must stay with its master"),
            (self.follows, "the time with a fault and Sentinels, it must use their master"),
            (self.known_limit, "the time without a master, only one deadline is right"),
            (self.known_refusal, "the time with refused writes, their deadline is checked"),
        ];
        for (share, what) in times {
            writeln!(f, "During {} % of {what}.", share.percent())?;
        }

        let cases = [
            (self.counts_lost, "seeds with Sentinels check the count of lost writes"),
            (self.has_lost, "seeds with Sentinels check it and have lost a write"),
            (self.missed_master, "seeds with Sentinels may count too few, after two failovers"),
            (self.had_no_master, "seeds with Sentinels may follow a stranger after an outage"),
            (self.unreported, "seeds with Sentinels may follow one, as none reports their master"),
            (self.distrusts_all, "seeds with Sentinels may wait, because they trust none"),
            (self.late_return, "seeds with Sentinels may return a minute late"),
            (self.awaits_epoch, "seeds with Sentinels may wait for a hung former master"),
            (self.ignores_sentinel, "seeds with Sentinels wait longer, as they ignore one"),
            (self.maybe_executed, "failed writes need no deadline, because they may have run"),
            (self.overtaken, "failed writes need none, because a later write was in flight"),
        ];
        for (share, what) in cases {
            writeln!(f, "{} of {} {what} ({} %).", share.part, share.whole, share.percent())?;
        }
        Ok(())
    }
}
