//! The sentences of a live session: goals, settings and the status line.
//!
//! This module only turns data into English. Its callers query the simulation and decide which
//! sentence is true.
//!
//! | module | subject |
//! |-|-|
//! | `countdown` | the time that a waiting client has left |
//! | `goal` | how far the user has come with the goal of a lesson |
//! | `headline` | a text whose first sentence is shown in bold |
//! | `protocols` | the options, failover and clocks of a protocol |
//! | `refusals` | why a key did nothing |
//! | `reload` | what went wrong when a changed preset was replayed |
//! | `requests` | why an HTTP request has no answer |
//! | `settings` | a setting of the cluster, and what its value means |
//! | `status` | the messages of the status line |
//! | `traffic` | the rates of traffic, and the levels at which it was scored |

mod countdown;
mod goal;
mod headline;
mod protocols;
mod refusals;
mod reload;
mod requests;
mod settings;
mod status;
mod traffic;

pub use countdown::countdown_text;
pub use goal::{GOAL_MISSED, actions_left_text, goal_needs_time, goal_reached};
pub use headline::{Headline, split_first_sentence};
pub use protocols::{clock_setting, failover_setting, option_meaning};
pub use refusals::Refusal;
pub use reload::ReloadProblem;
pub use requests::CallError;
pub use settings::{
    ANTI_ENTROPY_OFF, HAS_LEADER, HINTS_OFF, NO_LEADER, NO_PRIMARY, NOT_IN_SYSTEM, SET_BY_REGION,
    Setting, cache_strategy_meaning, level_error_text, level_names, overlap_text, setting_meaning,
};
pub(crate) use status::ANOMALY_SEARCH_LIMIT;
pub use status::{RUNS_DIFFER, StatusMessage};
pub use traffic::level_label;
pub(crate) use traffic::traffic_meaning;

#[cfg(test)]
mod tests;
