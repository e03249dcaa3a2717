//! The tests of the laboratory, and the laws and exact scenarios of everything below it.

mod actor;
mod cost;
mod headless;
mod laws;
mod narration;
mod reload;
mod scenarios;
mod sql;
