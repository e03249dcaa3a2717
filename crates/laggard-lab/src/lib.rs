//! Floor 5: the laboratory holds a timeline and the script of a preset. The actor drives it by the wall clock, the
//! headless run as fast as possible.

mod actor;
mod awaited_event;
mod cause;
mod challenge_rules;
pub mod chart;
mod class_copy;
mod command_replay;
mod command_timing;
mod command_translation;
mod comparison;
pub mod diagnosis;
mod distinct;
mod events;
mod explanation;
mod freshness;
pub mod game;
mod goal_attempt;
pub mod grading;
mod headless;
mod journal;
mod laboratory;
mod link;
mod narrate;
mod news;
mod notification;
mod observer_knowledge;
mod paused_snapshot;
mod question_outcome;
mod quiescence;
mod related_keys;
mod reload_plan;
mod request;
mod saved;
mod script;
mod script_alignment;
pub mod search;
mod server_info;
mod snapshot;
mod snapshot_cache;
mod snapshot_replicas;
mod speed;
mod step_focus;
mod step_parts;
mod suggested_values;
mod time_precision;
mod told_read;
mod write_facts;

pub use actor::{ActorHandle, spawn, spawn_with_journal};
pub use awaited_event::{ANOMALY_SEARCH_LIMIT, AwaitedEvent};
pub use class_copy::{CopyCall, CopyOperation};
pub use comparison::CompareWith;
pub(crate) use distinct::distinct;
pub use events::MAX_EVENTS;
pub use explanation::Explanation;
pub use freshness::ReplicaFreshness;
pub use goal_attempt::{GoalAttempt, GoalProgress, check_goal};
pub use headless::{
    ExpectationName, ExpectationResult, RunReport, is_cut_off, measure, replay, run,
    workload_operations,
};
pub use journal::{
    file::{EndedSession, JOURNAL_ENDING, JournalFile, JournalFolder},
    record::{JournalReadError, SavedRun, StatePart, VERSION, encode_journal},
    writer::JournalWriter,
};
pub use laboratory::{
    CallerKind, ExternalCall, Laboratory, LaboratoryOptions, PausedClockPolicy, RequestResult,
    StaleReadAction,
};
pub use laggard_run::{
    Branch, CannotTravel, CommandSource, LoggedCommand, RewriteKind, Timeline, TimelineRewrite,
};
pub use link::{LinkError, RunLink};
pub use narrate::{EventCategory, EventLine, Narrator, node_of};
pub use notification::{Notification, StatusMessage};
pub use observer_knowledge::{
    LastKnownState, Observer, ObserverKnowledge, ReplicaReport, ReportKind, comes_from_replica,
};
pub use paused_snapshot::{SnapshotSeries, paused_comparison, paused_snapshot};
pub use question_outcome::outcome;
pub use quiescence::why_never;
pub use reload_plan::ReloadReport;
pub use request::LaboratoryRequest;
pub use saved::encode_session;
pub use script::{DEFAULT_LIMIT, LessonPrompt, RunTarget, StepResult};
pub use server_info::{AccessCodes, ClockMode, ServerInfo};
pub use snapshot::{
    ClockState, Comparison, ComparisonKind, ConvergenceStatus, DroppedMessage, Playhead,
    ScriptView, Snapshot,
};
pub use speed::Speed;
pub use step_focus::StepFocus;
pub use suggested_values::{format_typed, next_value, offers};
pub use time_precision::TimePrecision;
pub use told_read::ToldRead;

pub use crate::sentences::CallError;
