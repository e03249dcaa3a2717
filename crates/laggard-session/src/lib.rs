//! The laboratory of laggard: it runs a scenario interactively, and publishes what it shows now.
//!
//! # Where to start
//!
//! | to do this | use |
//! |-|-|
//! | give commands, pause, rewind and undo | [`Laboratory`], [`LaboratoryRequest`] |
//! | read the state at one instant | [`Snapshot`], [`Highlights`], [`caption`], [`chart`] |
//! | run in real time, as a tokio task | [`spawn`], [`ActorHandle`] |
//! | save and resume a session | [`encode_session`], [`JournalWriter`], [`SavedRun`] |
//! | teach | [`class`], [`GoalAttempt`] |
//!
//! A [`Laboratory`] has no clock and no thread, so it needs no async runtime. Its caller decides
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
//! use laggard_live::{
//!     ClockState, Laboratory, LaboratoryOptions, LaboratoryRequest, AutoPause,
//! };
//! use laggard_sim::SimDuration;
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
//! let options = LaboratoryOptions {
//!     seed: scenario.seed,
//!     auto_pause: AutoPause::Never,
//!     clock: ClockState::Stopped,
//! };
//! let mut laboratory = Laboratory::new(Arc::new(scenario), options);
//!
//! laboratory.handle(LaboratoryRequest::NextStep)?;
//! assert!(!laboratory.snapshot().focus.convergence.converged());
//!
//! laboratory.handle(LaboratoryRequest::Wait(SimDuration::secs(1)))?;
//! laboratory.run_to_completion(1_000, 100_000, |_| ())?;
//! assert!(laboratory.snapshot().focus.convergence.converged());
//! # Ok::<(), laggard_live::StatusMessage>(())
//! ```
//!
//! # Terms
//!
//! - The *playhead* is the position in the run that is shown. A rewind moves it into the past.
//! - A command in the past starts a new *branch* of the run. The old future can still be shown.
//! - A *prompt* is a step of the script that shows a sentence or asks a question.
//! - A *slice* is a bounded amount of work. Long tasks run in slices, so that requests stay fast.
//!
//! # Features
//!
//! - `reload` (default): replays the current run with an edited preset.

#![warn(missing_docs)]

mod actor;
mod background;
pub mod caption;
pub mod chart;
pub mod class;
mod command_label;
mod comparison;
pub mod diagram;
pub mod drawings;
mod forecast;
mod goal;
mod highlights;
mod incident;
mod journal;
mod laboratory;
mod notification;
mod paused;
mod reload_report;
mod replayer;
pub mod saved;
pub mod sentences;
pub mod sides;
mod snapshot;
mod speed;
mod story_check;

pub use actor::{
    ActorHandle, journal_writer::JournalWriter, own_thread::spawn_on_own_thread, spawn,
    spawn_with_journal,
};
pub use class::{
    copy::{CopyCall, CopyOperation},
    server_info::{AccessCodes, ClockMode, ServerInfo},
};
pub use command_label::replaces_label;
pub use comparison::CompareWith;
pub use goal::{GoalAttempt, GoalProgress, check_goal};
pub use incident::{Incident, IncidentKind};
pub use journal::{
    file::{EndedSession, JOURNAL_EXTENSION, JournalFile, JournalFolder},
    record::{JournalReadError, StatePart, encode_journal},
    saved_run::SavedRun,
};
pub use laboratory::{
    AutoPause, CallerKind, ExternalCall, Laboratory, LaboratoryOptions, PausedClockPolicy,
    RequestResult, long_wait,
    request::{LaboratoryRequest, NewRun},
};
pub use notification::Notification;
pub use paused::{SnapshotSeries, paused_comparison, paused_snapshot};
pub use reload_report::ReloadReport;
pub use saved::{EncodeSessionError, encode_session};
pub use sentences::{CallError, StatusMessage};
pub use snapshot::{
    BreakpointTarget, ClaimResult, ClockState, ClockView, Comparison, ComparisonKind,
    ConvergenceStatus, DiagnosisView, DroppedMessage, FindingsView, FocusView, KeyAtReplica,
    PauseKind, Playhead, PlayheadCount, PlayheadView, RecentView, RestartsView, ScriptView,
    SessionView, Snapshot, StageEnding,
    arrivals::RepairMechanism,
    availability::SideAvailability,
    cached_key::{
        MAX_STEPS_OF_SEVERAL, OutdatedEntry, TraceProgress, TraceSide, TraceStep, TraceTarget,
    },
    events::MAX_EVENTS,
    freshness::ReplicaFreshness,
    highlight::{Alarm, Announcement, Highlight, Highlights, Place, Topic},
    mitigation::{Mitigation, MitigationKind},
    question_outcome::correct_answer,
    repairs::ComingRepair,
    replies::OutdatedReply,
    servers::{Belief, CommitState},
    severed::SeveredCopy,
    sql_status::SqlStatus,
    step_focus::{Endpoints, StepFocus},
    story::{OperationPart, Story, StoryEntry},
    suggested_values::{format_typed, next_value, offered_values, suggest_values, traffic_values},
    traffic::Measurements,
    verdict::{Verdict, VerdictKind},
    wait::{AnswerCount, SlowRoundTrip, Wait, shortest_round_trip},
    writes::ShownWrite,
};
pub use speed::Speed;
pub use story_check::StoryNotice;
