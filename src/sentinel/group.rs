//! The state that all clients with the same Sentinel settings share: two connections to each Sentinel, and one view.
//!
//! A client does not share them if its `natMap` is a function, if its Sentinel password comes from a function or a
//! file, or if JavaScript checks the names in the Sentinels' certificates, as it does with `checkServerIdentity`.

use super::peer::{Peer, PeerReport};
use super::{SentinelId, View};
use crate::address::Address;
use crate::config::{Config, SentinelGroup};
use crate::sync::Lock;
use crate::time::{Millis, millis};
use futures_util::future::join_all;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, Weak};
use std::time::{Duration, Instant};
use tokio::sync::Notify;
use tokio::task::AbortHandle;

/// Clients detect a pause of the process by a gap in these notifications, so the interval must stay well below the
/// length of such a pause (500 ms).
const LIVENESS_INTERVAL: Duration = Duration::from_millis(250);
/// The pause after a check whether the configured addresses have moved.
const RECHECK_PAUSE: Duration = Duration::from_secs(2);

/// A report of a Sentinel, with the view that results from it.
#[derive(Debug, Clone)]
pub struct SentinelUpdate {
    pub view: Arc<View>,
    /// The Sentinel that sent the report.
    pub by: SentinelId,
    pub report: PeerReport,
    /// True if the report equals the previous reply of this Sentinel.
    pub repeats: bool,
}

/// Passes an update to a client. `None` only signals that the process is running.
pub type Listener = Box<dyn Fn(Option<&Arc<SentinelUpdate>>) + Send + Sync>;

thread_local! {
    /// The groups of this thread's runtime.
    static GROUPS: RefCell<Vec<Weak<Group>>> = const { RefCell::new(Vec::new()) };
}

struct Group {
    config: Arc<Config>,
    settings: SentinelGroup,
    started: Instant,
    /// Each client that is connected to a node holds a clone.
    served: Arc<()>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    view: Arc<View>,
    peers: BTreeMap<SentinelId, PeerTask>,
    listeners: Vec<Weak<Listener>>,
    /// The last check whether the configured addresses have moved.
    recheck: Option<Task>,
}

impl State {
    fn notify(&mut self, update: Option<&Arc<SentinelUpdate>>) {
        self.listeners.retain(|listener| listener.upgrade().map(|call| call(update)).is_some());
    }
}

/// The task that monitors one Sentinel.
struct PeerTask {
    wake: Arc<Notify>,
    task: Task,
}

/// A task that is aborted on drop.
struct Task(AbortHandle);

impl Task {
    fn spawn(future: impl Future<Output = ()> + Send + 'static) -> Self {
        Self(tokio::spawn(future).abort_handle())
    }

    fn is_finished(&self) -> bool {
        self.0.is_finished()
    }
}

impl Drop for Task {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// A client's membership in a group. It ends on drop.
pub struct Subscription {
    group: Arc<Group>,
    served: Option<Arc<()>>,
    _listener: Arc<Listener>,
}

impl Subscription {
    /// Subscribes `listener` to updates, and queries all Sentinels. Returns `None` without Sentinels. Must be called in
    /// the runtime.
    pub fn new(config: &Arc<Config>, listener: Listener) -> Option<Self> {
        let group = Group::find_or_start(config)?;
        let listener = Arc::new(listener);
        group.state().listeners.push(Arc::downgrade(&listener));
        let subscription = Self { group, served: None, _listener: listener };
        subscription.ask();
        Some(subscription)
    }

    pub fn view(&self) -> Arc<View> {
        Arc::clone(&self.group.state().view)
    }

    /// Queries each Sentinel now, and reconnects now to those that were lost.
    pub fn ask(&self) {
        self.group.state().peers.values().for_each(|peer| peer.wake.notify_one());
    }

    /// Records whether the client could connect to the reported node.
    pub fn reached(&self, is_reached: bool) {
        self.group.apply(0, PeerReport::Reached(is_reached));
    }

    /// Records that the client has found no node, or that its node refuses writes.
    pub fn unserved(&self) {
        self.group.apply(0, PeerReport::Unserved);
    }

    /// Records whether the client is connected to a node.
    pub fn set_served(&mut self, is_served: bool) {
        self.served = is_served.then(|| Arc::clone(&self.group.served));
    }

    /// Checks in the background whether the configured addresses have moved to a new deployment, if the Sentinels have
    /// given up. The client has found no node for `unserved_for`.
    pub fn recheck_addresses(&self, unserved_for: Millis) {
        let mut state = self.group.state();
        let addresses = self.group.addresses_to_recheck(&state, unserved_for);
        if addresses.is_empty() || state.recheck.as_ref().is_some_and(|it| !it.is_finished()) {
            return;
        }

        let probes = join_all(addresses.into_iter().map(|it| self.group.silent_peer(it).probe()));
        let group = Arc::downgrade(&self.group);
        state.recheck = Some(Task::spawn(async move {
            let found = probes.await;
            if let Some(group) = group.upgrade() {
                group.restart_if_moved(&found, unserved_for);
            }
            tokio::time::sleep(RECHECK_PAUSE).await;
        }));
    }

    /// False if the credentials of the client have changed, so that it needs another subscription.
    pub fn suits(&self, config: &Config) -> bool {
        self.group.is_shareable_with(config)
    }
}

impl Group {
    fn find_or_start(config: &Arc<Config>) -> Option<Arc<Self>> {
        let settings = config.group()?;
        GROUPS.with_borrow_mut(|groups| {
            groups.retain(|group| group.strong_count() > 0);
            let mut running = groups.iter().filter_map(Weak::upgrade);
            if let Some(found) = running.find(|group| group.is_shareable_with(config)) {
                return Some(found);
            }

            let view = View::new(&settings.seeds, settings.learn);
            let group = Arc::new(Self {
                config: Arc::clone(config),
                settings: settings.clone(),
                started: Instant::now(),
                served: Arc::default(),
                state: Mutex::new(State { view: Arc::new(view), ..State::default() }),
            });

            group.sync_peers(&mut group.state());
            tokio::spawn(Self::signal_liveness(Arc::downgrade(&group)));
            groups.push(Arc::downgrade(&group));
            Some(group)
        })
    }

    async fn signal_liveness(group: Weak<Self>) {
        loop {
            tokio::time::sleep(LIVENESS_INTERVAL).await;
            let Some(group) = group.upgrade() else { return };
            group.state().notify(None);
            group.apply(0, PeerReport::Tick);
        }
    }

    fn is_shareable_with(&self, config: &Config) -> bool {
        let Some(settings) = config.group() else { return false };
        let own = &self.settings;
        let is_same_tls = match (&own.tls, &settings.tls) {
            (Some(own), Some(other)) => own.is_equivalent(other),
            (own, other) => own.is_none() && other.is_none(),
        };

        own.name == settings.name
            && own.seeds == settings.seeds
            && own.learn == settings.learn
            && own.role == settings.role
            && own.login.is_equivalent(&settings.login)
            && is_same_tls
            && self.config.timings.sentinel == config.timings.sentinel
            && self.config.family == config.family
            && self.config.keep_alive == config.keep_alive
            && self.config.no_delay == config.no_delay
            && self.config.nat.is_equivalent(&config.nat)
            // If the runtime of the group has ended, its tasks have finished, and it is of no use to another client.
            && self.state().peers.values().all(|peer| !peer.task.is_finished())
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.locked()
    }

    /// Starts a task for each known Sentinel, and ends those of forgotten ones.
    fn sync_peers(self: &Arc<Self>, state: &mut State) {
        let State { view, peers, .. } = state;
        peers.retain(|&id, _| view.addresses().any(|(known, _)| known == id));
        for (id, address) in view.addresses() {
            peers.entry(id).or_insert_with(|| self.start_peer(id, address));
        }
    }

    fn start_peer(self: &Arc<Self>, id: SentinelId, address: &Address) -> PeerTask {
        let group = Arc::downgrade(self);
        let reports = Box::new(move |report| {
            if let Some(group) = group.upgrade() {
                group.apply(id, report);
            }
        });
        let group = Arc::downgrade(self);
        let has_answer =
            Box::new(move || group.upgrade().is_some_and(|group| group.state().view.has_answer()));

        let wake = Arc::new(Notify::new());
        let config = Arc::clone(&self.config);
        let settings = self.settings.clone();
        let peer =
            Peer::new(config, settings, address.clone(), reports, has_answer, Arc::clone(&wake));
        PeerTask { wake, task: Task::spawn(peer.run()) }
    }

    /// There are none while any client has a node, because that client would have to leave it.
    fn addresses_to_recheck(&self, state: &State, unserved_for: Millis) -> Vec<Address> {
        let is_served = Arc::strong_count(&self.served) > 1;
        if is_served { Vec::new() } else { state.view.addresses_to_recheck(unserved_for) }
    }

    /// A peer that reports nothing, because its failure says nothing about the Sentinel that is connected.
    fn silent_peer(&self, address: Address) -> Peer {
        let (config, settings) = (Arc::clone(&self.config), self.settings.clone());
        Peer::new(config, settings, address, Box::new(drop), Box::new(|| false), Arc::default())
    }

    /// Starts again from the configured addresses, as a new process would. The old Sentinels are forgotten, so that the
    /// clients do not return to the retired nodes if those are started again.
    fn restart_if_moved(self: &Arc<Self>, found: &[Option<Vec<PeerReport>>], unserved_for: Millis) {
        let mut state = self.state();
        let has_recovered = self.addresses_to_recheck(&state, unserved_for).is_empty();
        if has_recovered || !state.view.has_moved(found) {
            return;
        }

        state.view = Arc::new(View::new(&self.settings.seeds, self.settings.learn));
        state.peers.clear();
        self.sync_peers(&mut state);
    }

    fn apply(self: &Arc<Self>, by: SentinelId, report: PeerReport) {
        let mut state = self.state();
        let repeats =
            matches!(&report, PeerReport::Answer(it) if state.view.answer_of(by) == Some(it));
        let now = millis(self.started.elapsed());
        if Arc::make_mut(&mut state.view).apply(now, by, &report) {
            self.sync_peers(&mut state);
            let update =
                Arc::new(SentinelUpdate { view: Arc::clone(&state.view), by, report, repeats });
            state.notify(Some(&update));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::{Endpoint, WantedRole};
    use crate::sentinel::{Answer, MasterState};
    use crate::tests::support::{node, reporting};
    use std::net::TcpListener;

    #[tokio::test]
    async fn addresses_are_not_checked_while_any_client_has_a_node() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let seed = Address::new("127.0.0.1", listener.local_addr().unwrap().port());
        let config = Arc::new(Config::for_tests(Endpoint::Sentinel(SentinelGroup {
            name: "mymaster".into(),
            seeds: vec![seed],
            login: Arc::default(),
            tls: None,
            role: WantedRole::Master,
            learn: true,
        })));
        let [mut first, mut second, seeking] =
            [(); 3].map(|()| Subscription::new(&config, Box::new(|_| {})).unwrap());
        seeking
            .group
            .apply(0, Answer { master: MasterState::Lost, ..reporting(node(1), 5) }.into());

        for served in [(true, true), (true, false), (false, true), (false, false)] {
            first.set_served(served.0);
            second.set_served(served.1);
            seeking.recheck_addresses(0);
            let is_checking = seeking.group.state().recheck.is_some();
            assert_eq!(is_checking, served == (false, false), "{served:?}");
        }
    }
}
