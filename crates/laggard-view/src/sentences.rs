//! The sentences of a live session: goals, refusals and the status line.
//!
//! This module only turns data into English. Its callers query the simulation and decide which
//! sentence is true.
//!
//! | module | subject |
//! |-|-|
//! | `countdown` | the time that a waiting client has left |
//! | `goal` | how far the user has come with the goal of a lesson |
//! | `headline` | a text whose first sentence is shown in bold |
//! | `levels` | the consistency levels at which traffic was scored |
//! | `promotion` | how a cluster gets a new leader |
//! | `refusals` | why a key did nothing |
//! | `reload` | what went wrong when a changed preset was replayed |
//! | `requests` | why an HTTP request has no answer |
//! | `status` | the messages of the status line |

mod countdown;
mod goal;
mod headline;
mod levels;
mod promotion;
mod refusals;
mod reload;
mod requests;
mod status;

pub use countdown::countdown_text;
pub use goal::{GOAL_MISSED, actions_left_text, goal_needs_time, goal_reached};
pub use headline::{Headline, split_first_sentence};
pub use levels::level_label;
pub use promotion::promotion_text;
pub use refusals::Refusal;
pub use reload::ReloadProblem;
pub use requests::CallError;
pub use status::{ANOMALY_SEARCH_LIMIT, RUNS_DIFFER, StatusMessage};

#[cfg(test)]
mod tests;
