//! What clients with the same Sentinel settings share, lanes included: two connections to each Sentinel, and one view
//! of what they say.

use super::peer::{Peer, PeerReport};
use super::{SentinelId, View};
use crate::address::Address;
use crate::config::{Config, SentinelGroup};
use crate::time::{STANDSTILL, duration, millis};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Instant;
use tokio::sync::Notify;
use tokio::task::AbortHandle;

/// What a Sentinel has reported.
#[derive(Debug, Clone)]
pub struct News {
    /// What is known since.
    pub view: Arc<View>,
    /// The Sentinel.
    pub by: SentinelId,
    /// Its report.
    pub report: PeerReport,
    /// It has answered the same before.
    pub repeats: bool,
}

/// Tells a client the news, or without any, that the process runs.
pub type Listener = Box<dyn Fn(Option<&Arc<News>>) + Send + Sync>;

thread_local! {
    /// Those of this thread's runtime.
    static GROUPS: RefCell<Vec<Weak<Group>>> = const { RefCell::new(Vec::new()) };
}

/// See the module documentation.
struct Group {
    config: Arc<Config>,
    settings: SentinelGroup,
    started: Instant,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    view: Arc<View>,
    contacts: BTreeMap<SentinelId, Contact>,
    listeners: Vec<Weak<Listener>>,
}

impl State {
    fn tell(&mut self, news: Option<&Arc<News>>) {
        self.listeners.retain(|listener| listener.upgrade().map(|tell| tell(news)).is_some());
    }
}

/// The task that keeps in touch with a Sentinel; ends when it is dropped.
struct Contact {
    asked: Arc<Notify>,
    task: AbortHandle,
}

impl Drop for Contact {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// The part of a client; ends when it is dropped.
pub struct Subscription {
    group: Arc<Group>,
    _listener: Arc<Listener>,
}

impl Subscription {
    /// Subscribes `listener` to the news, and asks for them. `None` without Sentinels. Must be called in the
    /// runtime.
    pub fn new(config: &Arc<Config>, listener: Listener) -> Option<Self> {
        let group = Group::find_or_start(config)?;
        let listener = Arc::new(listener);
        group.state().listeners.push(Arc::downgrade(&listener));
        let subscription = Self { group, _listener: listener };
        subscription.ask();
        Some(subscription)
    }

    /// What is known.
    pub fn view(&self) -> Arc<View> {
        Arc::clone(&self.group.state().view)
    }

    /// Asks each Sentinel now, and connects now to those that were lost.
    pub fn ask(&self) {
        self.group.state().contacts.values().for_each(|contact| contact.asked.notify_one());
    }

    /// Tells whether a node that they have named could be reached.
    pub fn reached(&self, is_reached: bool) {
        self.group.hear(0, PeerReport::Reached(is_reached));
    }

    /// False if the login of the client has changed, so that it needs another subscription.
    pub fn suits(&self, config: &Config) -> bool {
        self.group.serves(config)
    }
}

impl Group {
    fn find_or_start(config: &Arc<Config>) -> Option<Arc<Self>> {
        let settings = config.group()?;
        GROUPS.with_borrow_mut(|groups| {
            groups.retain(|group| group.strong_count() > 0);
            let mut running = groups.iter().filter_map(Weak::upgrade);
            if let Some(found) = running.find(|group| group.serves(config)) {
                return Some(found);
            }
            let view = View::new(&settings.seeds, settings.learn);
            let group = Arc::new(Self {
                config: Arc::clone(config),
                settings: settings.clone(),
                started: Instant::now(),
                state: Mutex::new(State { view: Arc::new(view), ..State::default() }),
            });
            group.connect(&mut group.state());
            tokio::spawn(Self::pulse(Arc::downgrade(&group)));
            groups.push(Arc::downgrade(&group));
            Some(group)
        })
    }

    async fn pulse(group: Weak<Self>) {
        loop {
            tokio::time::sleep(duration(STANDSTILL / 2)).await;
            let Some(group) = group.upgrade() else { return };
            group.state().tell(None);
            group.hear(0, PeerReport::Nothing);
        }
    }

    /// True if a client with this configuration can share it.
    fn serves(&self, config: &Config) -> bool {
        let Some(settings) = config.group() else { return false };
        let tls = |settings: &SentinelGroup| settings.tls.as_ref().map(|tls| tls.settings_hash);
        let own = &self.settings;
        own.name == settings.name
            && own.seeds == settings.seeds
            && own.learn == settings.learn
            && own.role == settings.role
            && own.login.is_like(&settings.login)
            && tls(own) == tls(settings)
            && self.config.timings.sentinel == config.timings.sentinel
            && self.config.family == config.family
            && self.config.keep_alive == config.keep_alive
            && self.config.no_delay == config.no_delay
            && self.config.nat.is_like(&config.nat)
            // The runtime may have ended.
            && self.state().contacts.values().all(|contact| !contact.task.is_finished())
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Keeps in touch with each Sentinel that is known, and with no other.
    fn connect(self: &Arc<Self>, state: &mut State) {
        let State { view, contacts, .. } = state;
        contacts.retain(|&id, _| view.addresses().any(|(known, _)| known == id));
        for (id, address) in view.addresses() {
            contacts.entry(id).or_insert_with(|| self.contact(id, address));
        }
    }

    fn contact(self: &Arc<Self>, id: SentinelId, address: &Address) -> Contact {
        let group = Arc::downgrade(self);
        let reports = Box::new(move |report| {
            if let Some(group) = group.upgrade() {
                group.hear(id, report);
            }
        });
        let asked = Arc::new(Notify::new());
        let (config, settings) = (Arc::clone(&self.config), self.settings.clone());
        let peer = Peer::new(config, settings, address.clone(), reports, Arc::clone(&asked));
        Contact { asked, task: tokio::spawn(peer.run()).abort_handle() }
    }

    fn hear(self: &Arc<Self>, by: SentinelId, report: PeerReport) {
        let mut state = self.state();
        let repeats =
            matches!(&report, PeerReport::Answer(it) if state.view.answer_of(by) == Some(it));
        let now = millis(self.started.elapsed());
        if Arc::make_mut(&mut state.view).hear(now, by, &report) {
            self.connect(&mut state);
            let news = Arc::new(News { view: Arc::clone(&state.view), by, report, repeats });
            state.tell(Some(&news));
        }
    }
}
