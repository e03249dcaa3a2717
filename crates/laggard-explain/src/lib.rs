//! Says what happened in a run of laggard, why it happened, and what helps.
//!
//! | to do this | use |
//! |-|-|
//! | run a preset to its end | [`run`], [`measure`] |
//! | put its events into words | [`Narrator`], [`sentences`] |
//! | find out why something went wrong | [`cause`] |
//! | find out what would have prevented it | [`fixes`] |
//! | find out what repairs a replica now | [`diagnosis`] |
//! | see what a fix or a repair has changed | [`rerun`] |
//! | see what the author of a preset has overlooked | [`script_warnings`] |
//! | repeat a run with other settings | [`replay`] |
//! | see whether a user's program passes a stage | [`stage`] |
//! | find the calls of that program that matter for a failure | [`calls`] |
//! | compute figures over many runs | [`statistics`] |
//!
//! # Example
//!
//! This program explains a stale read, and finds its fixes.
//!
//! ```
//! use std::sync::Arc;
//!
//! use laggard_explain::{
//!     cause::{Cause, CauseKind, CauseDepth},
//!     diagnosis::DiagnosisSubject,
//!     fixes::FixSearch,
//! };
//!
//! let preset = "
//! title: A stale read
//! data: {color: blue}
//! script:
//!   - write: {key: color, value: green, at: a}
//!   - read: {key: color, at: b}
//! ";
//! let scenario = Arc::new(laggard_preset::parse("example", preset.as_bytes())?);
//! let timeline = laggard_explain::run(&scenario, scenario.seed, |_, _| ()).timeline;
//! let problem = DiagnosisSubject::worst(&timeline).expect("a stale read");
//!
//! let cause = Cause::find(&timeline, &problem, CauseDepth::Reruns).expect("every anomaly has a cause");
//! assert_eq!(cause.kinds, [CauseKind::Lag]);
//!
//! let fixes = FixSearch::new(&timeline, &problem).finish();
//! assert_eq!(fixes.named[0].fix.change.set, ["levels=quorum"]);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#![warn(missing_docs)]

mod anomaly_lines;
mod answers;
mod cached_read;
pub mod calls;
pub mod cause;
mod client_network;
mod conflicts;
pub mod diagnosis;
mod explanation;
mod fitting_model;
mod fix_platform;
pub mod fixes;
mod headless;
mod lagging_replica;
mod message_label;
mod narrate;
mod program_words;
mod promotion;
mod quiescence;
pub mod replay;
pub mod replication_state;
mod reported_read;
pub mod rerun;
pub mod script_warnings;
pub mod sentences;
mod short_timers;
mod shown_problem;
mod simplifications;
pub mod stage;
pub mod statistics;
pub mod story_check;
mod subject;
mod violation;

pub use anomaly_lines::{anomaly_lines, anomaly_lines_with};
pub use conflicts::{VersionConflict, conflicting_write, find_conflicts, kept_conflict_text};
pub use diagnosis::delivery::preview_deliveries;
pub use explanation::Explanation;
pub use fitting_model::fit_despite_sessions_text;
pub use headless::{describe_failure, measure, run, trace, trace_within};
pub use lagging_replica::lagging_replica;
pub use message_label::MessageLabel;
pub use narrate::{EventCategory, EventLine, Narrator, node_of, operation_of, own_sibling};
pub use promotion::{Promotion, promotions};
pub use quiescence::{EndlessWait, is_quiescent, why_never};
pub use reported_read::ReportedRead;
pub use short_timers::{ShortTimer, round_trip_between, shortest_round_trip};
pub use shown_problem::ShownProblem;
pub use simplifications::{all_simplification_lines, simplification_lines};
pub use subject::troubled_keys;
pub use violation::{Violation, broken_guarantee_lines, undecided_verdicts};
