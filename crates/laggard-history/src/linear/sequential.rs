//! Sequential consistency (Lamport, 1979): is there one order of all operations that keeps each process's own and
//! explains every answer? Real time between processes does not count. This does not compose, so all objects are judged
//! together. A search for one order of everything may take long, so the short ways come first:
//!
//! ```text
//! linearizable                                        ⟹  holds
//! the witness against one key has no order here       ⟹  violated
//! what the reads force is a cycle                     ⟹  violated      (check::models)
//! else a search for one order of everything
//! ```
//!
//! A violation by a part of a history is a violation by the whole: as in a [`Witness`], nothing is assumed about the
//! operations that are left out.

mod quick_checks;
mod search;

pub use quick_checks::judge_together;
pub(in crate::linear) use search::{CombinedHistory, ObjectOperation};
