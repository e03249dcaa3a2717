//! Says what happened in a run and why: the lines of the event list, the caption, and the cause of an anomaly.

pub(crate) mod cache_cause;
mod cache_news;
pub(crate) mod cause;
pub(crate) mod explanation;
pub(crate) mod lagging_replica;
pub(crate) mod narrate;
mod network_news;
pub(crate) mod news;
pub(crate) mod question_outcome;
pub(crate) mod quiescence;
mod retry_news;
pub(crate) mod told_read;
pub(crate) mod write_facts;
