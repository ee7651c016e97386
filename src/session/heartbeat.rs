//! Shares one heartbeat among all idle clients of a node.
//!
//! Whether the node replies, and its role, is the same for all of them. One client leads and sends heartbeats. It wakes
//! the others if the reply is late or different, or if its connection is lost. Then each checks the node itself.
//!
//! Clients share their heartbeats if they use the same node in the same way, for example as their master or for
//! subscriptions. Those that do not lead normally send heartbeats of their own at least 20 s apart, because proxies
//! close idle connections. An idle session sleeps between heartbeats.

use crate::connection::Connection;
use std::cell::RefCell;
use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;
use tokio::sync::Notify;

thread_local! {
    /// The groups of this thread's runtime.
    static GROUPS: RefCell<HashMap<GroupKey, Weak<HeartbeatGroup>>> = RefCell::default();
}

/// Clients share a heartbeat if they have the same peer address, interval and kind of heartbeat.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
struct GroupKey {
    peer: String,
    interval: Duration,
    kind: &'static str,
}

#[derive(Debug, Default)]
struct HeartbeatGroup {
    is_led: AtomicBool,
    /// Wakes all sleeping clients.
    wake_all: Notify,
    /// Wakes one sleeping client, which becomes the leader.
    leader_gone: Notify,
}

/// A client's membership in the heartbeat group of its node.
#[derive(Debug)]
pub struct Membership {
    key: GroupKey,
    group: Arc<HeartbeatGroup>,
    leads: bool,
}

impl Membership {
    /// Joins the group for the node of `connection` and this `kind` of heartbeat.
    pub fn new(connection: &Connection, interval: Duration, kind: &'static str) -> Self {
        Self::join(GroupKey { peer: connection.stream().peer(), interval, kind })
    }

    /// Moves to another group of the same node if the `kind` of heartbeat has changed.
    pub fn set_kind(&mut self, kind: &'static str) {
        if self.key.kind != kind {
            *self = Self::join(GroupKey { kind, ..self.key.clone() });
        }
    }

    fn join(key: GroupKey) -> Self {
        let group = GROUPS.with_borrow_mut(|groups| {
            if let Some(group) = groups.get(&key).and_then(Weak::upgrade) {
                return group;
            }
            groups.retain(|_, group| group.strong_count() > 0);
            let group = Arc::default();
            groups.insert(key.clone(), Arc::downgrade(&group));
            group
        });
        Self { key, group, leads: false }
    }

    /// True if this client may sleep because another one leads. A client that `can_lead` becomes the leader if there is
    /// none.
    pub fn may_sleep(&mut self, can_lead: bool) -> bool {
        if !self.leads && can_lead {
            self.leads = !self.group.is_led.swap(true, Ordering::Relaxed);
        }
        !self.leads && self.group.is_led.load(Ordering::Relaxed)
    }

    /// Wakes the other clients if this one is the leader.
    pub fn wake_all(&self) {
        if self.leads {
            self.group.wake_all.notify_waiters();
        }
    }

    /// Lets another client lead.
    pub fn resign(&mut self) {
        if std::mem::take(&mut self.leads) {
            self.group.is_led.store(false, Ordering::Relaxed);
            self.group.leader_gone.notify_one();
        }
    }

    /// Waits until this client has to check the node itself.
    pub async fn woken(&self, can_lead: bool) {
        tokio::select! {
            () = self.group.wake_all.notified() => {}
            () = self.group.leader_gone.notified(), if can_lead => {}
        }
    }
}

impl Drop for Membership {
    fn drop(&mut self) {
        self.resign();
    }
}
