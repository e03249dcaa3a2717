//! Checks linearizability, which holds if one order of all operations respects real time and
//! explains every answer (Herlihy and Wing, 1990). Each object is checked separately. This is sound
//! because a history is linearizable exactly if each of its objects is.
//!
//! ```text
//! parallel    all objects of a history, with a budget that grows from round to round, and the overall verdict
//! decide      one object: by zones where every value is written once, else by search
//! initial     the values to try for an object that may begin with any
//! witness     the fewest operations that show the violation, and the reason in plain words
//! episode     a witness among the last operations before the violation
//! hints       a mistake of the test without which the object would hold
//! listing     a witness as lines of text
//! sequential  the same question without real time, for all objects at once
//! weaker      any model by its name, including those below sequential consistency
//! ```

mod decide;
mod episode;
mod hints;
mod initial;
mod listing;
mod machine;
mod minimal;
mod parallel;
mod plan;
mod problem;
mod relevance;
mod search;
mod sequential;
mod visited_states;
mod weaker;
mod witness;
mod zones;

pub use minimal::Minimality;
pub(crate) use minimal::minimize;
pub use parallel::{
    HistoryVerdict, ObjectVerdict, OverallVerdict, ThreadCount, judge, judge_with_progress,
};
pub use problem::Budget;
pub use sequential::judge_together;
pub use weaker::{UnsupportedHistory, judge_model};
pub use witness::Witness;

pub use crate::{backtracking::ExhaustedResource, consistency::ConsistencyCheck};

#[cfg(test)]
mod tests;
