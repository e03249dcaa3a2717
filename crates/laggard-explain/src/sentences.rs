//! The sentences that people read about a run.
//!
//! This module only turns data into English. Its callers query the simulation and decide which
//! sentence is true.
//!
//! | module | subject |
//! |-|-|
//! | `absence` | why a replica lacks a write that is not in flight |
//! | `cache_events` | the messages and the settings of a cache |
//! | `cache_races` | the races that leave an old value in a cache |
//! | `command_errors` | why a command was refused |
//! | `commands` | each command, as a label, a sentence and advice |
//! | `conditions` | what a script or a user waits for |
//! | `explanations` | why a replica is stale, what repairs it, what would have prevented it |
//! | `failure` | the names of the ways in which an operation fails |
//! | `guarantees` | the names of the guarantees that the checkers judge |
//! | `members` | replicas that join and leave |
//! | `mongodb` | the errors of MongoDB |
//! | `operations` | who requested an operation, and who answered |
//! | `outcomes`, `outcome_parts` | how an operation ended, and what its client can do |
//! | `partitions` | a partition and its sides |
//! | `replication` | whom a replica follows, and whether it still replicates |
//! | `routing` | who takes a request to the replica that serves it |
//! | `sql` | the events and faults of SQL databases |
//! | `text`, `write_order`, `write_words` | words that several sentences share |

mod absence;
mod cache_events;
mod cache_races;
mod command_errors;
mod commands;
mod conditions;
mod explanations;
mod failure;
mod guarantees;
mod latency;
mod members;
mod mongodb;
mod operations;
mod outcome_parts;
mod outcomes;
mod partitions;
mod replication;
mod replies;
mod routing;
mod sql;
mod text;
mod write_order;
mod write_words;

pub(crate) use cache_events::cache_event_noun;
pub use cache_events::cache_message_noun;
pub use cache_races::outdated_entry_text;
pub use command_errors::command_error_text;
pub use commands::{
    CommandLabel, CommandWords, commands_text, fault_label, next_message_text, replicas_label,
    sides_text, tampering_label, tampering_predicate,
};
pub use conditions::{condition_text, step_text};
pub use explanations::{
    DeliveryEffect, FRESH_READ, RepairPlan, ReplicaBehind, ReplicaFinding, delivery_text,
    endless_wait_text, read_text, repair_text,
};
pub(crate) use explanations::{OutlivedBy, outlived_text};
pub use failure::{Failure, ending_text};
pub(crate) use guarantees::guarantee_name;
pub use laggard_run::number_words::count_word;
pub use laggard_sim::client_name;
pub(crate) use laggard_sim::in_prose;
pub(crate) use laggard_sim::units::spaced_duration;
pub use latency::{LatencyRange, with_true_latency};
pub(crate) use members::membership_event_text;
pub use members::{member_consequence, member_headline};
pub use operations::{anomaly_text, answer_text, operation_status_text, request_text};
pub use outcome_parts::{OutcomeText, unknown_outcome_advice};
pub use outcomes::{ending_of, outcome_name, outcome_text, write_outcome_text};
pub(crate) use outcomes::{past_ending_of, past_outcome_text};
pub use partitions::{client_cut_clause, partition_name, partition_text};
pub(crate) use partitions::{client_list, whole_zone};
pub(crate) use replication::replication_lines;
pub use replies::ReplyCount;
pub use routing::RequestRouter;
pub use sql::{fault_text, stranded_text};
pub(crate) use sql::{monitoring_text, sql_event_text};
pub use text::{
    Detail, VERSION_NUMBERS_NOTE, guarantee_text, list_text, name_within, ratio, short_duration,
    short_duration_range, short_name, split_version_name, values_text,
};
pub(crate) use text::{literal, prose_list};
pub(crate) use write_order::rollback_source_text;
pub use write_words::{
    ConflictRule, CopyState, WriteKind, WriteWords, is_second_person, mid_sentence, name_list,
    possessive, times_label,
};
pub(crate) use write_words::{replicas_in_prose, replicas_subject};
