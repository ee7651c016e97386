//! `WATCH` belongs to a connection. After the connection is lost, a watched key may have changed unnoticed.

use super::Flags;

/// Whether the next transaction is under a `WATCH`, and whether that `WATCH` was lost.
#[derive(Debug, Default)]
pub struct WatchedKeys {
    active: bool,
    lost: bool,
}

impl WatchedKeys {
    /// Tracks a submitted request. Returns false for a transaction whose `WATCH` was lost.
    pub fn admit(&mut self, flags: &mut Flags) -> bool {
        if flags.has(Flags::WATCH) {
            self.active = true;
        } else if flags.has(Flags::UNWATCH) {
            *self = Self::default();
        } else if flags.has(Flags::TRANSACTION) {
            let before = std::mem::take(self);
            if before.active {
                flags.set(Flags::WATCHED);
            }
            return !before.lost;
        }
        true
    }

    pub fn is_active(&self) -> bool {
        self.active
    }

    pub fn connection_lost(&mut self) {
        self.lost |= self.active;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn admit(watch: &mut WatchedKeys, bits: u32) -> (bool, bool) {
        let mut flags = Flags::from_bits(bits);
        let admitted = watch.admit(&mut flags);
        (admitted, flags.has(Flags::WATCHED))
    }

    #[test]
    fn a_lost_connection_fails_the_next_transaction_and_only_that() {
        let mut watch = WatchedKeys::default();
        admit(&mut watch, Flags::WATCH);
        watch.connection_lost();
        assert_eq!(admit(&mut watch, Flags::TRANSACTION), (false, true));
        assert_eq!(admit(&mut watch, Flags::TRANSACTION), (true, false));
    }

    #[test]
    fn without_a_watch_a_lost_connection_does_not_matter() {
        let mut watch = WatchedKeys::default();
        watch.connection_lost();
        assert_eq!(admit(&mut watch, Flags::TRANSACTION), (true, false));
        admit(&mut watch, Flags::WATCH);
        admit(&mut watch, Flags::UNWATCH);
        watch.connection_lost();
        assert_eq!(admit(&mut watch, Flags::TRANSACTION), (true, false));
    }
}
