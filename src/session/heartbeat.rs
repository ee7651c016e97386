//! One heartbeat for all idle clients of a node.
//!
//! Whether the node answers, and its role, is the same for all of them. One client leads and sends
//! heartbeats. It wakes the others if the answer is late or different, or if its connection is lost; then
//! each checks the node itself.

use crate::connection::Link;
use std::cell::RefCell;
use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use tokio::sync::Notify;

thread_local! {
    /// Of the clients of this runtime, which has one thread.
    static CIRCLES: RefCell<HashMap<Node, Weak<Circle>>> = RefCell::default();
}

/// The node of a connection, and the kind of heartbeat.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
struct Node {
    peer: String,
    kind: &'static str,
}

#[derive(Debug, Default)]
struct Circle {
    is_led: AtomicBool,
    /// Wakes all sleeping clients.
    alarm: Notify,
    /// Wakes one of them, to lead.
    vacancy: Notify,
}

/// A client among those that use the same node.
#[derive(Debug)]
pub struct Member {
    circle: Arc<Circle>,
    leads: bool,
}

impl Member {
    /// For the client of `link`, and others of this `kind`.
    pub fn new(link: &Link, kind: &'static str) -> Self {
        let node = Node { peer: link.stream().peer(), kind };
        let circle = CIRCLES.with_borrow_mut(|circles| {
            if let Some(circle) = circles.get(&node).and_then(Weak::upgrade) {
                return circle;
            }
            circles.retain(|_, circle| circle.strong_count() > 0);
            let circle = Arc::default();
            circles.insert(node, Arc::downgrade(&circle));
            circle
        });
        Self { circle, leads: false }
    }

    /// True if this client may sleep, because another one leads. A client that `can_lead` does so if nobody
    /// does.
    pub fn may_sleep(&mut self, can_lead: bool) -> bool {
        if !self.leads && can_lead {
            self.leads = !self.circle.is_led.swap(true, Ordering::Relaxed);
        }
        !self.leads && self.circle.is_led.load(Ordering::Relaxed)
    }

    /// Wakes the others, if this one leads.
    pub fn alarm(&self) {
        if self.leads {
            self.circle.alarm.notify_waiters();
        }
    }

    /// Lets another client lead.
    pub fn resign(&mut self) {
        if std::mem::take(&mut self.leads) {
            self.circle.is_led.store(false, Ordering::Relaxed);
            self.circle.vacancy.notify_one();
        }
    }

    /// Waits until this client has to check the node itself.
    pub async fn called(&self, can_lead: bool) {
        tokio::select! {
            () = self.circle.alarm.notified() => {}
            () = self.circle.vacancy.notified(), if can_lead => {}
        }
    }
}

impl Drop for Member {
    fn drop(&mut self) {
        self.resign();
    }
}
