//! Reads recorded histories and checks them against consistency models.

mod backtracking;
#[cfg(test)]
mod dice;
mod fnv;
pub mod formats;
mod history;
pub mod linear;
pub mod models;
pub mod threads;

pub use fnv::fnv1a_32;
pub use history::*;
