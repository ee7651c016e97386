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
        if flags.contains(Flags::WATCH) {
            self.active = true;
        } else if flags.contains(Flags::UNWATCH) {
            *self = Self::default();
        } else if flags.contains(Flags::TRANSACTION) {
            let before = std::mem::take(self);
            if before.active {
                flags.insert(Flags::WATCHED);
            }
            return !before.lost;
        }
        true
    }

    pub fn is_active(&self) -> bool {
        self.active
    }

    pub fn invalidate(&mut self) {
        self.lost |= self.active;
    }
}
