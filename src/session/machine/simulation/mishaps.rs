//! What goes wrong in the wild.

use super::{DISCOVERED, World};
use crate::client::Input;
use crate::dice::{UP, known_as, knows, node, refused, says, tick};
use crate::pipeline::Refusal;
use crate::sentinel::{Leading, SentinelEvent};

impl World {
    /// One mishap.
    pub(super) fn misbehave(&mut self) {
        let id = self.dice.index(3);
        let some_node = self.dice.index(3);
        match self.dice.roll(20) {
            0 => self.promote(some_node),
            1 => self.beliefs[id] = (self.master, self.epoch),
            2 => self.reachable[id] = !self.reachable[id],
            3 => {
                if let Some((generation, _)) = self.link {
                    self.tell(Input::LinkClosed(generation, "reset".into()));
                }
            }
            4 => {
                if let Some((generation, index)) = self.link
                    && index != self.master
                {
                    self.tell(Input::Refused(generation, Refusal::NotMaster));
                }
            }
            5 => self.tell(says(id, UP)),
            6 => self.tell(tick(1500)),
            7 => self.answer(id),
            8 => self.beliefs[id] = (some_node, self.dice.roll(self.epoch)),
            9 => {
                let run_id = format!("run-{}", self.dice.roll(3));
                self.tell(says(id, known_as(run_id)));
            }
            10 => {
                self.tell(says(0, knows(&[DISCOVERED])));
                self.tell(says(DISCOVERED, UP));
                self.tell(says(DISCOVERED, known_as(format!("run-{id}"))));
            }
            11 => {
                if let Some((generation, _)) = self.link {
                    self.tell(Input::Refused(generation, Refusal::NotReady));
                }
            }
            14 => self.tell(Input::Awake),
            12 => self.tell(Input::Reconnect),
            13 => self.tell(says(id, refused())),
            _ => {
                let event = self.event(some_node);
                self.tell(says(id, event.clone()));
                if self.dice.roll(3) == 0 {
                    self.tell(says(id, event));
                }
            }
        }
    }

    fn promote(&mut self, index: usize) {
        if index != self.master {
            self.master = index;
            self.epoch += 1;
            let id = self.dice.index(3);
            self.beliefs[id] = (index, self.epoch);
        }
    }

    fn event(&mut self, index: usize) -> SentinelEvent {
        match self.dice.roll(10) {
            0 => SentinelEvent::Selecting,
            1 => SentinelEvent::Selected(node(index)),
            2 => SentinelEvent::Promoting(node(index)),
            3 => SentinelEvent::Promoted(node(index)),
            4 | 5 => SentinelEvent::Aborted,
            6 => SentinelEvent::Switched { from: node(self.dice.index(3)), to: node(index) },
            7 => SentinelEvent::Down,
            8 => SentinelEvent::Up,
            _ => SentinelEvent::Ended,
        }
    }

    /// The step of a failover that it says to carry out.
    pub(super) fn step(&mut self) -> Option<SentinelEvent> {
        let any = node(self.dice.index(3));
        let steps = [SentinelEvent::Selecting, SentinelEvent::Selected(any)];
        (self.wild && self.dice.roll(3) == 0).then(|| steps[self.dice.index(2)].clone())
    }

    /// What a Sentinel says of its own failover: in the wild, anything.
    pub(super) fn leading(&mut self) -> Option<Leading> {
        if !self.wild {
            return Some(Leading::Nothing);
        }
        Some(match self.dice.roll(4) {
            0 => Leading::Nothing,
            1 => Leading::Failover,
            2 => Leading::Coordinated,
            _ => return None,
        })
    }
}
