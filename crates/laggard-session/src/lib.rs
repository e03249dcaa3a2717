//! The live session of laggard: it runs a scenario interactively, and publishes snapshots of it.
//!
//! # Where to start
//!
//! | to do this | use |
//! |-|-|
//! | give commands, pause, rewind and undo | [`LiveSession`], [`SessionRequest`] |
//! | read the state at one instant | [`LiveSession::snapshot`], and the crate `laggard-view` |
//! | run in real time, as a tokio task | [`spawn`], [`ActorHandle`] |
//! | save and resume a session | [`encode_session`], [`JournalWriter`], [`SavedRun`] |
//! | teach | [`class`] |
//!
//! A [`LiveSession`] has no clock and no thread, so it needs no async runtime. Its caller decides
//! how far virtual time advances. The network actor is such a caller, and follows the wall clock.
//!
//! # Example
//!
//! This program performs the first step of a script, which is a write, and waits until the write
//! has reached all replicas.
//!
//! ```
//! use std::sync::Arc;
//!
//! use laggard_session::{AutoPause, LiveSession, SessionOptions, SessionRequest};
//! use laggard_sim::SimDuration;
//! use laggard_view::ClockState;
//!
//! let preset = "
//! title: One write
//! cluster: {replicas: [oslo, lima]}
//! network: {latency: 100ms}
//! data: {color: blue}
//! script:
//!   - write: {key: color, value: green}
//! ";
//! let scenario = laggard_preset::parse("example", preset.as_bytes()).expect("a valid preset");
//! let options = SessionOptions {
//!     seed: scenario.seed,
//!     auto_pause: AutoPause::Never,
//!     clock: ClockState::Stopped,
//! };
//! let mut session = LiveSession::new(Arc::new(scenario), options);
//!
//! session.handle(SessionRequest::NextStep)?;
//! assert!(!session.snapshot().focus.convergence.converged());
//!
//! session.handle(SessionRequest::Wait(SimDuration::secs(1)))?;
//! session.run_to_completion(1_000, 100_000, |_| ())?;
//! assert!(session.snapshot().focus.convergence.converged());
//! # Ok::<(), laggard_view::StatusMessage>(())
//! ```
//!
//! # Terms
//!
//! - The *playhead* is the position in the run that is shown. A rewind moves it into the past.
//! - A command in the past starts a new *branch* of the run. The old future can still be shown.
//! - A *prompt* is a step of the script that shows a sentence or asks a question.
//! - A *slice* is a bounded amount of work. Long tasks run in slices, so that requests stay fast.

#![warn(missing_docs)]

mod actor;
pub mod class;
mod journal;
mod live_session;
pub mod saved;

pub use actor::{
    ActorHandle, journal_writer::JournalWriter, own_thread::spawn_on_own_thread, spawn,
    spawn_with_journal,
};
pub use class::{
    copy::{CopyCall, CopyOperation},
    server_info::{AccessCodes, ClockMode, ServerInfo},
};
pub use journal::{
    KEEPS_JOURNALS,
    file::{EndedSession, JOURNAL_EXTENSION, JournalFile, JournalFolder},
    record::{JournalReadError, StatePart, encode_journal},
    saved_run::SavedRun,
};
pub use live_session::{
    AutoPause, CallerKind, ExternalCall, LiveSession, PausedClockPolicy, RequestResult,
    SessionOptions, long_wait,
    request::{NewRun, SessionRequest},
};
pub use saved::{EncodeSessionError, encode_session};
