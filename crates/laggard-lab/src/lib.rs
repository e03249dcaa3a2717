//! Floor 5: the laboratory holds a timeline and the script of a preset. The actor drives it by the wall clock, the
//! headless run as fast as possible.

mod actor;
pub mod chart;
pub mod class;
mod comparison;
pub mod diagnosis;
mod distinct;
mod explain;
pub mod export;
pub mod files;
pub mod game;
pub mod grading;
mod headless;
mod journal;
mod laboratory;
pub mod saved;
pub mod search;
pub mod sentences;
mod snapshot;
pub mod statistics;
pub mod sweep;
pub mod text;

pub use actor::{ActorHandle, spawn, spawn_with_journal};
pub use class::{
    copy::{CopyCall, CopyOperation},
    server_info::{AccessCodes, ClockMode, ServerInfo},
};
pub use comparison::CompareWith;
pub use distinct::distinct;
pub use explain::{
    explanation::Explanation,
    narrate::{EventCategory, EventLine, Narrator, node_of},
    question_outcome::outcome,
    quiescence::why_never,
    told_read::ToldRead,
};
pub use grading::goal_attempt::{GoalAttempt, GoalProgress, check_goal};
pub use headless::{measure, run};
pub use journal::{
    file::{EndedSession, JOURNAL_ENDING, JournalFile, JournalFolder},
    record::{JournalReadError, SavedRun, StatePart, VERSION, encode_journal},
    writer::JournalWriter,
};
pub use laboratory::{
    CallerKind, ExternalCall, Laboratory, LaboratoryOptions, PausedClockPolicy, RequestResult,
    StaleReadAction,
    notification::{Notification, StatusMessage},
    reload_plan::ReloadReport,
    request::LaboratoryRequest,
    speed::Speed,
};
pub use saved::encode_session;
pub use sentences::ANOMALY_SEARCH_LIMIT;
pub use snapshot::{
    ClockState, Comparison, ComparisonKind, ConvergenceStatus, DroppedMessage, Playhead,
    ScriptView, Snapshot,
    events::MAX_EVENTS,
    freshness::ReplicaFreshness,
    observer_knowledge::{
        LastKnownState, Observer, ObserverKnowledge, ReplicaReport, ReportKind, comes_from_replica,
    },
    paused::{SnapshotSeries, paused_comparison, paused_snapshot},
    step_focus::StepFocus,
    suggested_values::{format_typed, next_value, offers},
    time_precision::TimePrecision,
};

pub use crate::sentences::CallError;
