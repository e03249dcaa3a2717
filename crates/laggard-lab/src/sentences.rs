//! The sentences that people read about a run.
//!
//! This module only turns data into English. Its callers query the simulation and decide which
//! sentence is true.
//!
//! | module | subject |
//! |-|-|
//! | `advice` | what to try next |
//! | `cache_events` | the events and the settings of a cache |
//! | `cache_races` | the races that leave an old value in a cache |
//! | `cache_news` | the caption for an event at the cache, and what each strategy does |
//! | `causes` | the cause of an anomaly in three steps, and the cost of each fix |
//! | `challenges` | what a challenge allows and forbids |
//! | `conditions` | what a script or a user waits for |
//! | `config` | what a user changed during a run |
//! | `events` | one line of the event list |
//! | `explanations` | why a replica is stale, what repairs it, what would have prevented it |
//! | `network_news` | the caption for a partition, a single link, or a client that waits |
//! | `news` | the latest notable event, for the caption |
//! | `operations` | who requested an operation, and who answered |
//! | `outcomes` | how an operation ended, and what its client can do |
//! | `partitions` | a partition and its sides |
//! | `protocols` | the options, failover and clocks of a protocol |
//! | `refusals` | why a key did nothing |
//! | `reload` | what went wrong when a changed preset was replayed |
//! | `requests` | why an HTTP request has no answer |
//! | `settings` | a setting of the cluster, and what its value means |
//! | `sql` | the events and faults of SQL databases |
//! | `status` | the messages of the status line |
//! | `text`, `write_words` | words that several sentences share |
//! | `writes` | what became of one write |

mod absence;
mod advice;
mod cache_events;
mod cache_news;
mod cache_races;
mod causes;
mod challenges;
mod conditions;
mod config;
mod events;
mod explanations;
mod members;
mod mongodb;
mod network_news;
mod news;
mod operations;
mod outcomes;
mod partitions;
mod protocols;
mod refusals;
mod reload;
mod requests;
mod retries;
mod settings;
mod sql;
mod status;
mod text;
mod write_words;
mod writes;

pub use advice::{
    Advice, AfterRecovery, GOAL_MISSED, GOAL_NEEDS_TIME, Tip, actions_left_text, goal_reached_text,
};
pub use cache_events::{cache_event_text, cache_message_text};
pub use cache_news::{
    CacheNews, CacheOutlook, CacheTopic, OldUntil, cache_message_noun, cache_strategy_meaning,
};
pub use cache_races::{RaceWords, race_rule_text, race_text};
pub use causes::{
    Cause, CauseStep, Confirmation, LongerWaits, Question, ReadSource, StepKind, StepPart,
    change_list, change_title, price_text,
};
pub use challenges::{ForbiddenCommand, SAVE_ANSWER, challenge_text};
pub use conditions::{condition_text, step_text};
pub use config::{config_text, ratio, setting_text};
pub use events::{EventContext, OverwriteReason, event_text};
pub use explanations::{
    ChangeCost, ChangeResult, DeliveryEffect, FRESH_EMPTY_READ, FRESH_READ, OutlivedBy, RepairPlan,
    ReplicaFinding, SuccessRate, commands_text, delivery_text, endless_wait_text, late_copy_text,
    missing_write_text, outlived_text, prevention_lines, read_text, repair_text,
};
pub use network_news::{LinkNews, LinkTopic, SidesNews, UnheardReplica, Writers, countdown_text};
pub use news::{Contents, Headline, Laggard, MissedWrite, News, Totals, split_first_sentence};
pub use operations::{anomaly_text, answer_text, request_text, standing_text};
pub use outcomes::{
    OutcomeText, effect_text, outcome_name, outcome_text, unknown_outcome_advice,
    write_outcome_text,
};
pub use partitions::{partition_name, partition_side, partition_text};
pub use protocols::{
    clock_setting, failover_setting, option_meaning, rollback_source_text, write_order_text,
};
pub use refusals::{Refusal, command_error_text};
pub use reload::ReloadProblem;
pub use requests::CallError;
pub use retries::{RetryNews, RetryStage, timeout_handling_text};
pub use settings::{
    ANTI_ENTROPY_OFF, HAS_LEADER, HINTS_OFF, NO_LEADER, NO_PRIMARY, NOT_IN_SYSTEM, SET_BY_REGION,
    Setting, level_error_text, level_names, overlap_text, setting_meaning,
};
pub use sql::{fault_text, sql_dialect, standby_lines, stranded_text};
pub use status::{ANOMALY_SEARCH_LIMIT, StatusMessage};
pub use text::{
    capitalize, guarantee_text, list_text, short_duration, split_version_name, values_text,
    version_text, versions_text,
};
pub use write_words::{ConflictRule, CopyState, LossCause, WriteKind, WriteWords, possessive};
pub use writes::{WriteEnding, WriteFinding};

#[cfg(test)]
mod tests;
