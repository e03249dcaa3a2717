//! The integration tests of `laggard-lab`, including the laws and exact scenarios of the crates
//! that it builds on.

mod actor;
mod caches;
mod candidates;
mod causes;
mod cost;
mod headless;
mod laws;
mod narration;
#[cfg(feature = "reload")]
mod reload;
mod scenarios;
mod sql;
mod support;
