//! Reads replies in the event loop of Node.js, so that a single command needs no thread switch.
//!
//! One libuv handle serves all clients of an environment. It waits for the descriptor of a [`SocketSet`],
//! which reports the readable sockets.

use super::exchange::Exchange;
use super::uv::{Handle, UV_POLL, UV_READABLE, Uv};
use crate::client::Client;
use crate::connection::{LoopRegistration, SocketId, SocketSet};
use napi::bindgen_prelude::{Env, Function, JsObjectValue, JsValue};
use napi::sys;
use std::cell::{Cell, RefCell};
use std::collections::HashMap;
use std::ffi::{c_int, c_void};
use std::os::fd::AsRawFd;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::ptr::null_mut;
use std::rc::{Rc, Weak};
use std::sync::Arc;

/// Other runtimes export functions with the names of libuv's, but cannot run the poller. Bun ends the process when one
/// is called (oven-sh/bun#18546). Deno frees the handle of an async cleanup hook when the hook returns, so removing the
/// hook, as Node-API requires, would free it twice.
pub(super) fn is_other_runtime(env: Env) -> bool {
    let has = |name| env.get_global().and_then(|global| global.has_named_property(name));
    ["Bun", "Deno"].into_iter().any(|name| has(name).unwrap_or(false))
}

thread_local! {
    /// The poller of this thread's environment.
    static POLLER: RefCell<Option<Rc<UvPoller>>> = const { RefCell::new(None) };
}

/// The libuv poll handle, and the clients that it serves.
struct UvPoller {
    uv: Uv,
    env: sys::napi_env,
    sockets: Arc<SocketSet>,
    /// The memory of the handle, allocated as words for its alignment.
    handle: *mut Handle,
    cleanup: Cell<sys::napi_async_cleanup_hook_handle>,
    registrations: RefCell<HashMap<SocketId, Rc<Registration>>>,
    next_id: Cell<SocketId>,
}

/// A client whose replies the event loop reads.
struct Registration {
    env: sys::napi_env,
    client: Arc<Client>,
    /// This is weak, because it refers to JavaScript arrays, which must be released before their environment ends.
    exchange: Weak<Exchange>,
    /// The function that settles promises. It is null after the client has ended.
    drain: Cell<sys::napi_ref>,
}

/// Lets the event loop read the replies of one client until it is stopped. Only the JavaScript thread may use it.
pub(super) struct LoopReader(SocketId);

impl LoopReader {
    /// Makes the event loop call `drain` when replies of `client` have arrived. Returns `None` if the event loop cannot
    /// poll sockets.
    #[allow(unsafe_code, reason = "Node-API is a C library")]
    pub(super) fn start(
        env: &Env,
        client: &Arc<Client>,
        exchange: &Rc<Exchange>,
        drain: &Function<'_, (), ()>,
    ) -> Option<Self> {
        let poller = UvPoller::of(env)?;
        let mut reference = null_mut();
        // SAFETY: called on the thread of `env`, in which `drain` is alive.
        let created =
            unsafe { sys::napi_create_reference(env.raw(), drain.raw(), 1, &raw mut reference) };
        if created != sys::Status::napi_ok {
            return None;
        }

        let id = poller.next_id.get();
        poller.next_id.set(id + 1);
        let registration = Registration {
            env: env.raw(),
            client: Arc::clone(client),
            exchange: Rc::downgrade(exchange),
            drain: Cell::new(reference),
        };

        poller.registrations.borrow_mut().insert(id, Rc::new(registration));
        client.set_event_loop(Some(LoopRegistration { sockets: Arc::clone(&poller.sockets), id }));
        Some(Self(id))
    }

    /// Unregisters the client, and releases the function.
    pub(super) fn stop(self) {
        let poller = POLLER.with_borrow(Option::clone);
        // When the environment ends, all clients have been removed already.
        let Some(poller) = poller else { return };
        let registration = poller.registrations.borrow_mut().remove(&self.0);
        if let Some(registration) = registration {
            registration.end();
        }
        if poller.registrations.borrow().is_empty() {
            poller.close();
        }
    }
}

impl UvPoller {
    /// Returns the poller of this environment, which is created for the first client. Returns `None` if the event loop
    /// cannot poll sockets.
    #[allow(unsafe_code, reason = "libuv and Node-API are C libraries")]
    fn of(env: &Env) -> Option<Rc<Self>> {
        if let Some(poller) = POLLER.with_borrow(Option::clone) {
            return (poller.env == env.raw()).then_some(poller);
        }
        if is_other_runtime(*env) {
            return None;
        }

        let uv = Uv::find()?;
        let sockets = Arc::new(SocketSet::new()?);
        let event_loop = env.get_uv_event_loop().ok()?;

        // SAFETY: called on the thread of `env`; the handle is as large as libuv says, is not moved,
        // and is freed only in `on_closed`, or here if libuv has not taken it.
        unsafe {
            let words = (uv.handle_size)(UV_POLL).div_ceil(size_of::<u64>());
            let memory = Box::into_raw(vec![0_u64; words].into_boxed_slice());
            let handle: *mut Handle = memory.cast();
            if (uv.poll_init)(event_loop, handle, sockets.as_raw_fd()) != 0 {
                drop(Box::from_raw(memory));
                return None;
            }

            let poller = Rc::new(Self {
                uv,
                env: env.raw(),
                sockets,
                handle,
                cleanup: Cell::new(null_mut()),
                registrations: RefCell::default(),
                next_id: Cell::new(0),
            });

            // `data`, the first field of each handle, belongs to the user. It has its own reference.
            *handle.cast::<*const Self>() = Rc::into_raw(Rc::clone(&poller));
            // A timer in JavaScript decides whether the process stays alive.
            (uv.unref)(handle);
            POLLER.set(Some(Rc::clone(&poller)));

            let prepared = sys::napi_add_async_cleanup_hook(
                env.raw(),
                Some(on_cleanup),
                null_mut(),
                poller.cleanup.as_ptr(),
            ) == sys::Status::napi_ok
                && (uv.poll_start)(handle, UV_READABLE, on_readable) == 0;
            if !prepared {
                poller.close();
                return None;
            }
            Some(poller)
        }
    }

    /// The clients whose sockets are readable.
    fn readable(&self) -> Vec<Rc<Registration>> {
        let registrations = self.registrations.borrow();
        if registrations.len() == 1 {
            // The only client must be the readable one, so the system call is not needed.
            return registrations.values().cloned().collect();
        }
        let mut ready = Vec::new();
        self.sockets.take_readable(&mut ready);
        ready.iter().filter_map(|id| registrations.get(id).cloned()).collect()
    }

    /// Closes the handle; the next client creates another one.
    #[allow(unsafe_code, reason = "libuv is a C library")]
    fn close(&self) {
        // The poller is removed first, so that it is closed only once.
        if POLLER.take().is_some() {
            // SAFETY: the handle is open, and this is its thread.
            unsafe { (self.uv.close)(self.handle, on_closed) }
        }
    }
}

impl Registration {
    /// Reads replies, lets JavaScript settle them, and sends the commands that it has collected meanwhile.
    fn serve(&self) {
        let Some(exchange) = self.exchange.upgrade() else { return };
        exchange.batches.begin_callback();
        if self.receive() {
            self.settle(&exchange);
        }
        let submitted = catch_unwind(AssertUnwindSafe(|| exchange.batches.submit_collected()));
        if !matches!(submitted, Ok(Ok(()))) {
            exchange.fail("a batch of commands could not be submitted");
            self.settle(&exchange);
        }
    }

    /// Reads replies. Returns true if JavaScript must drain.
    fn receive(&self) -> bool {
        self.client.outbox.suspend_wake();
        if catch_unwind(AssertUnwindSafe(|| self.client.receive())).is_err() {
            // A panic must not reach libuv. The runtime reads instead; if it panics, too, the connection
            // ends with an error.
            self.client.move_to_runtime();
        }
        self.client.outbox.resume_wake()
    }

    /// Calls JavaScript to settle the replies that are ready.
    #[allow(unsafe_code, reason = "Node-API is a C library")]
    fn settle(&self, exchange: &Exchange) {
        let env = self.env;
        let function = self.drain.get();
        if function.is_null() {
            return;
        }

        // SAFETY: `env` is alive as long as there is a function, this is its thread, and libuv calls
        // with no JavaScript running; the values do not leave their scope.
        unsafe {
            let mut scope = null_mut();
            if sys::napi_open_handle_scope(env, &raw mut scope) != sys::Status::napi_ok {
                return;
            }

            let safe_env = Env::from_raw(env);
            let argument = match catch_unwind(AssertUnwindSafe(|| exchange.drain(&safe_env))) {
                Ok(Ok(Some(texts))) => Some(texts.raw()),
                Ok(Ok(None)) => {
                    let mut nothing = null_mut();
                    sys::napi_get_null(env, &raw mut nothing);
                    Some(nothing)
                }
                _ => {
                    // Without an argument, JavaScript calls `drain` itself and gets the error.
                    exchange.fail("the replies could not be passed to JavaScript");
                    None
                }
            };

            call(env, function, argument.as_slice());
            sys::napi_close_handle_scope(env, scope);
        }
    }

    /// Releases the function, because the client or its environment has ended.
    #[allow(unsafe_code, reason = "Node-API is a C library")]
    fn end(&self) {
        self.client.set_event_loop(None);
        let drain = self.drain.replace(null_mut());
        // SAFETY: made in `start`, and deleted once, on the thread of its environment, which is alive.
        unsafe { sys::napi_delete_reference(self.env, drain) };
    }
}

#[allow(unsafe_code, reason = "called by Node-API")]
unsafe extern "C" fn on_cleanup(_hook: sys::napi_async_cleanup_hook_handle, _data: *mut c_void) {
    let Some(poller) = POLLER.with_borrow(Option::clone) else { return };
    for (_, registration) in poller.registrations.take() {
        registration.end();
    }
    poller.close();
}

#[allow(unsafe_code, reason = "called by libuv")]
unsafe extern "C" fn on_closed(handle: *mut Handle) {
    // SAFETY: the last call for this handle, whose data and memory `UvPoller::of` has made.
    unsafe {
        let poller = Rc::from_raw(*handle.cast::<*const UvPoller>());
        if !poller.cleanup.get().is_null() {
            sys::napi_remove_async_cleanup_hook(poller.cleanup.get());
        }
        let words = (poller.uv.handle_size)(UV_POLL).div_ceil(size_of::<u64>());
        drop(Box::from_raw(std::ptr::slice_from_raw_parts_mut(handle.cast::<u64>(), words)));
    }
}

#[allow(unsafe_code, reason = "called by libuv")]
unsafe extern "C" fn on_readable(handle: *mut Handle, _status: c_int, _events: c_int) {
    // SAFETY: the handle is open, so its data is alive. The reference taken here lasts until this returns, even if
    // JavaScript runs a nested event loop meanwhile, in which the handle may be freed.
    let poller = unsafe {
        let poller = *handle.cast::<*const UvPoller>();
        Rc::increment_strong_count(poller);
        Rc::from_raw(poller)
    };
    for registration in poller.readable() {
        registration.serve();
    }
}

/// Calls a function as an event does: `nextTick` callbacks and promises run afterwards, and an exception is
/// uncaught.
///
/// # Safety
///
/// `env` and `function` are alive, this is their thread, no JavaScript is running, and a scope is open.
#[allow(unsafe_code, reason = "Node-API is a C library")]
unsafe fn call(env: sys::napi_env, function: sys::napi_ref, arguments: &[sys::napi_value]) {
    // SAFETY: the caller guarantees the conditions under "Safety".
    unsafe {
        let (mut callee, mut result) = (null_mut(), null_mut());
        sys::napi_get_reference_value(env, function, &raw mut callee);
        let status = sys::napi_make_callback(
            env,
            null_mut(),
            // Node.js looks for a domain in the receiver, and the global object may have a `domain`.
            callee,
            callee,
            arguments.len(),
            arguments.as_ptr(),
            &raw mut result,
        );
        if status == sys::Status::napi_pending_exception {
            let mut exception = null_mut();
            sys::napi_get_and_clear_last_exception(env, &raw mut exception);
            sys::napi_fatal_exception(env, exception);
        }
    }
}
