//! The fixes that `laggard cures` and the explanation of an anomaly try.

mod clients;
mod levels;
pub(crate) mod support;
