//! The application that writes, and the checks of the result.

use super::*;

impl World<'_> {
    pub(super) fn settle(&mut self, tape: &Tape) {
        let mut walk = Walk::of(tape);
        while let Some(id) = walk.next_id() {
            let mut reply = Tape::default();
            walk.value(&mut reply);
            let kind = reply.words[0] & token::KIND;
            if kind == token::FAILURE {
                // Skips the message.
                walk.value(&mut reply);
            }

            let is_success = kind == token::INTEGER;
            assert!(
                !is_success || reply.words[0] >> token::KIND_BITS == id,
                "{id} has the reply of another"
            );
            assert_eq!(
                self.promises[id as usize].replace(is_success),
                None,
                "{id} is settled twice"
            );

            if is_success {
                self.overwrite(id);
            }
        }
    }

    /// The second application learns of a write, and writes the same key.
    pub(super) fn overwrite(&mut self, id: u32) {
        let master = self.reported[1].0;
        let is_executed = |node: &Node| node.executed.iter().any(|(executed, _)| *executed == id);
        if master == OLD && is_executed(&self.nodes[NEW]) && self.now >= self.promotion {
            self.provisional.insert(id);
        }
        if self.role(master) == Role::Master && !self.nodes[master].dead {
            self.nodes[master].executed.push((OVERWRITE + id, self.now));
        }
    }

    pub(super) fn write(&mut self) {
        let id = u32::try_from(self.promises.len()).unwrap();
        self.promises.push(None);
        let batch = format!("{id:06}\r\n").into_bytes();
        let entry = Entry {
            id,
            length: WRITE_BYTES,
            flags: Flags::WRITE | Flags::REPLAYABLE,
            replies: 1,
            timeout: u32::MAX,
        };
        self.client.submit(&batch.into(), std::iter::once(entry));
    }

    /// Compares the data of the final master with the acknowledged writes.
    pub(super) fn check(&self) -> Result<(), String> {
        let master = self.reported[1].0;
        let used = self.peer.as_ref().map(|peer| peer.index);
        if used != Some(master) {
            return Err(format!("uses {used:?}, the master is {master}"));
        }

        let mut order = BTreeMap::new();
        for (index, &(id, _)) in self.nodes[master].executed.iter().enumerate() {
            if order.insert(id, index).is_some() {
                return Err(format!("{id} ran twice"));
            }
        }

        let mut lost = 0;
        for (id, promise) in (0..).zip(&self.promises) {
            match (promise, order.get(&id)) {
                (None, _) => return Err(format!("{id} is never settled")),
                (Some(true), None) if !self.may_lose(id) => return Err(format!("{id} is lost")),
                (Some(true), None) => lost += 1,
                (Some(true), Some(index)) => {
                    let overwrite = order.get(&(OVERWRITE + id));
                    if overwrite.is_some_and(|it| it < index) && !self.provisional.contains(&id) {
                        return Err(format!("{id} ran after the write that overwrote it"));
                    }
                }
                _ => {}
            }
        }

        let counted = self.client.load().counters.replays.lost;
        if counted < lost {
            return Err(format!("{lost} writes are lost, but {counted} are counted"));
        }
        Ok(())
    }

    /// Whether the guarantee allows that this acknowledged write is lost.
    pub(super) fn may_lose(&self, id: u32) -> bool {
        let on_old_master = self.nodes[OLD].executed.iter().find(|(executed, _)| *executed == id);
        // The client returns to the old master if the failover stalls, or if the promotion is not confirmed in time.
        let gives_up = (START + self.machine.policy.hold).min(self.promotion + CONFIRMATION);
        let is_outside_failover =
            on_old_master.is_some_and(|(_, at)| !(SELECTION_KNOWN..gives_up).contains(at));
        is_outside_failover || self.second.is_some()
    }
}
