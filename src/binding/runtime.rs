//! The Tokio runtime of the process.

use once_cell::sync::OnceCell;
use std::time::Duration;
use tokio::runtime::{Builder, Handle};
use tokio::sync::Notify;
use tokio::task::spawn_blocking;
use tokio::time::sleep;

/// A thread for blocking calls, such as DNS lookups, ends after it has been idle for this long.
const THREAD_KEEP_ALIVE: Duration = Duration::from_secs(10);

/// Shared by all clients of the process, including those in worker threads. It is never shut down; the
/// tasks of a client end when it is closed.
static RUNTIME: OnceCell<Handle> = OnceCell::new();
/// Signals that a thread for blocking calls has started.
static THREAD_STARTED: Notify = Notify::const_new();

/// The runtime, started at the first use. Its one thread is enough for several Redis servers.
pub(super) fn handle() -> std::io::Result<&'static Handle> {
    RUNTIME.get_or_try_init(|| {
        let runtime = Builder::new_current_thread()
            .enable_all()
            .thread_keep_alive(THREAD_KEEP_ALIVE)
            .on_thread_start(|| THREAD_STARTED.notify_one())
            .build()?;
        runtime.spawn(keep_one_blocking_thread());
        let handle = runtime.handle().clone();
        std::thread::Builder::new()
            .name("jambonz-redis".into())
            .spawn(move || runtime.block_on(std::future::pending::<()>()))?;
        if super::allocator::IS_USED {
            handle.spawn(super::allocator::release_periodically());
        }
        Ok(handle)
    })
}

/// Once the process has needed a thread for blocking calls, keeps one from ending. A reconnection
/// needs it again, and by then the container's limit of processes may be used up.
async fn keep_one_blocking_thread() {
    THREAD_STARTED.notified().await;
    loop {
        sleep(THREAD_KEEP_ALIVE / 2).await;
        let _ = spawn_blocking(|| ()).await;
    }
}
