//! The ledger follows the facts of a run and judges it. It is rewound with the run, so its size is bounded.
//!
//! The ledger asks the simulation only what a replica holds, and whether a message or a hint can
//! still deliver a write.
//!
//! ```text
//! state           the ledger's fields            queries      its answers
//! observe         a fact → the two histories     guarantees   the four session guarantees
//! key_history     the writes of one key          staleness    how far a state is behind
//! client_history  what one client has done       losses       the outcome of each write
//! write_record    one write                      suspects     the step in which a write is lost
//! operations      requests and their answers     atomicity    the k that reads need
//! forgetting      which records go               forgotten    the rule for that, and a summary of older writes
//! consistency     the time to consistency        open_writes  the writes that have none yet
//! divergence      how long the replicas differed
//! initial_value   the loss of an initial value
//! retries         writes that were sent again, and double counts
//! lost_updates    writes that replace what their client has not read
//! cache           the race behind a stale hit    outdated     entries that differ from the store
//! ```
//!
//! `state` holds data that is defined below it, in `request`, `retried_writes`, `updates` and
//! `cache_history`. The rules that use this data are in `operations`, `retries`, `lost_updates` and
//! `cache`.

mod atomicity;
mod cache;
mod cache_history;
mod client_history;
mod consistency;
mod divergence;
mod forgetting;
mod forgotten;
mod guarantees;
mod initial_value;
mod key_history;
mod losses;
mod lost_updates;
mod members;
mod observe;
mod open_writes;
mod operations;
mod outdated;
mod queries;
mod request;
mod retried_writes;
mod retries;
mod scoring;
mod staleness;
mod state;
mod suspects;
mod updates;
mod write_record;

pub use atomicity::Atomicity;
pub use consistency::TimeToConsistency;
pub use divergence::Divergence;
pub use losses::Loss;
pub use queries::{Availability, GuaranteeCounts};
pub use state::{FinishedOperation, Ledger, ReadRecord, Tally};
pub use write_record::{Displacement, WriteAcknowledgement, WriteRecord};
