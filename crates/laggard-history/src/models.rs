//! Checks registers for sequential consistency (Lamport 1979), causal memory (Ahamad et al. 1995)
//! and PRAM (Lipton and Sandberg 1988), which apply to all keys together, and for k-atomicity
//! (Aiyer et al. 2005), which applies to each key.
//!
//! ```text
//! register_history   operations on registers, the relation between them, and the fewest that show a violation
//! decide             a verdict on one model, at worst by a search for one order of everything
//! atomic             the smallest k
//! ```
//!
//! Every write has its own name, so a read tells which write it read from. Then PRAM and causal are decided in polynomial
//! time, by closing a relation (Bouajjani, Enea, Guerraoui, Hamza, "On verifying causal consistency", 2017: no cycle, and
//! no read of an overwritten value, among the causes of any one process). Sequential needs a search within a budget, after
//! the same closure has found most of the violations.
//!
//! All of this stays true when operations are forgotten: an order without some writes, and without the reads of them, is
//! still an order. So a violation by a part of a history is a violation by the whole.

mod atomic;
mod decide;
mod register_history;

pub use atomic::{SmallestK, UnknownAtomicity, atomic, smallest_k};
pub use decide::{ConsistencyModel, decide};
pub use register_history::{RegisterAction, RegisterHistory, RegisterOperation};

pub use crate::backtracking::OrderSearchResult;

#[cfg(test)]
mod tests;
