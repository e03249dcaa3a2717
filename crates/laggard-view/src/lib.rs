//! What is shown of a run: a [`Snapshot`] of one instant, with its [`caption`], its [`chart`], its
//! [`diagram`] and the [`Highlights`] that a frame must tell. This crate draws nothing, and cannot
//! change a run.
//!
//! `laggard-session` takes the snapshots of a live session. Without a session, use
//! [`paused_snapshot`]:
//!
//! ```
//! use std::sync::Arc;
//!
//! use laggard_run::Timeline;
//! use laggard_sim::{KeyId, Seed};
//!
//! let scenario = laggard_preset::parse("example", b"data: {color: blue}").expect("a valid preset");
//! let run = Timeline::new(Arc::new(scenario), Seed(1));
//! let snapshot = laggard_view::paused_snapshot(&run, KeyId(0), None);
//! assert!(snapshot.focus.convergence.converged());
//! ```

#![warn(missing_docs)]

mod audience;
mod background;
pub mod caption;
pub mod chart;
mod command_label;
mod comparison;
pub mod diagram;
pub mod drawings;
mod forecast;
mod goal;
mod highlights;
mod incident;
mod maskable;
mod notification;
mod paused;
mod reload_report;
mod repair_mechanism;
mod replayer;
pub mod sentences;
pub mod sides;
mod snapshot;
mod speed;

pub use audience::{AnswerState, NAME_PREFIX, OperationBar};
pub use command_label::replaces_label;
pub use comparison::{CompareWith, ComparisonError, ComparisonRun};
pub use forecast::{Forecast, Forecaster};
pub use goal::{GoalAttempt, GoalProgress, check_goal};
pub use incident::{Incident, IncidentKind, incident_of_read};
pub use maskable::Maskable;
pub use notification::Notification;
pub use paused::{SnapshotSeries, paused_comparison, paused_snapshot};
pub use reload_report::ReloadReport;
pub use repair_mechanism::RepairMechanism;
pub use sentences::{CallError, StatusMessage};
pub use snapshot::{
    BreakpointTarget, ClaimResult, ClockState, ClockView, Comparison, ComparisonKind,
    ConvergenceStatus, DiagnosisView, DroppedMessage, FindingsView, FocusView, KeyAtReplica,
    MaskedSnapshot, PauseKind, Playhead, PlayheadCount, PlayheadView, RecentView, RestartsView,
    ScriptView, SessionParts, SessionView, Snapshot, StageEnding,
    availability::SideAvailability,
    cache::SnapshotCache,
    cached_key::{
        MAX_STEPS_OF_SEVERAL, OutdatedEntry, TraceProgress, TraceSide, TraceStep, TraceTarget,
    },
    commands_so_far, counterpart_of_key, end_of_recent_drops,
    events::{MAX_EVENTS, events_since},
    freshness::ReplicaFreshness,
    highlight::{Alarm, Announcement, Highlight, Highlights, Place, Topic},
    masked::MaskedReplica,
    mitigation::{Mitigation, MitigationKind},
    question_outcome::correct_answer,
    repairs::ComingRepair,
    replies::OutdatedReply,
    rest::RestCache,
    servers::{Belief, CommitState},
    severed::SeveredCopy,
    sql_status::SqlStatus,
    step_focus::{Endpoints, StepFocus},
    story::{OperationPart, Story, StoryEntry},
    suggested_values::{format_typed, next_value, offered_values, suggest_values, traffic_values},
    traffic::Measurements,
    verdict::{OperationVerdict, VerdictKind},
    wait::{AnswerCount, SlowRoundTrip, Wait},
    write_fate::WriteFate,
    writes::ShownWrite,
};
pub use speed::Speed;
