//! The clock, the locks and the thread of the proxy.

use std::{
    io,
    sync::{Mutex, MutexGuard, PoisonError},
    thread::{self, JoinHandle},
};

use tokio::{runtime::Runtime, sync::oneshot, time::Instant};

#[expect(clippy::disallowed_methods, reason = "real servers run in real time")]
pub(crate) fn now() -> Instant {
    Instant::now()
}

/// Locks a mutex. The data stays usable after a panic, because that ends only one connection.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The thread that runs the proxy's tasks until this value is dropped.
#[derive(Debug)]
pub(crate) struct ProxyThread {
    stop: Option<oneshot::Sender<()>>,
    thread: Option<JoinHandle<()>>,
}

impl ProxyThread {
    pub(crate) fn spawn(runtime: Runtime) -> io::Result<Self> {
        let (stop, stopped) = oneshot::channel();
        let thread = thread::Builder::new()
            .name("proxy".to_owned())
            .spawn(move || drop(runtime.block_on(stopped)))?;
        Ok(Self {
            stop: Some(stop),
            thread: Some(thread),
        })
    }
}

impl Drop for ProxyThread {
    fn drop(&mut self) {
        drop(self.stop.take());
        if let Some(thread) = self.thread.take() {
            drop(thread.join());
        }
    }
}
