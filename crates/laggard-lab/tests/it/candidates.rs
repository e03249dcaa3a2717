//! The fixes that `laggard cures` and the explanation of an anomaly try.

pub(crate) mod clients;
mod levels;
pub(crate) mod support;
