//! Runs the network actor on a thread of its own.

use std::{io, sync::Arc, thread};

use laggard_sim::scenario::Scenario;

use super::{ActorHandle, journal_writer::JournalWriter, spawn_with_journal};
use crate::live_session::SessionOptions;

/// Like [`spawn_with_journal`], but a slow step, such as a call of a user's program, does not block
/// the caller's thread.
///
/// # Errors
///
/// Fails if the thread or its runtime cannot be started.
pub fn spawn_on_own_thread(
    scenario: Arc<Scenario>,
    start: SessionOptions,
    journal: JournalWriter,
) -> io::Result<ActorHandle> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .build()?;
    let (handle, task) = {
        let _context = runtime.enter();
        spawn_with_journal(scenario, start, journal)
    };
    thread::Builder::new()
        .name("session".into())
        .spawn(move || runtime.block_on(task))?;
    Ok(handle)
}
