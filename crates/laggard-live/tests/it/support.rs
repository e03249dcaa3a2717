//! Helpers that tests of several subjects share.

use laggard_sim::{
    action::{CausalContext, KeyOperation},
    data::Value,
};

/// Returns an ordinary write of `value`, on top of the versions that its client has last seen.
pub(crate) fn write_action(value: Value) -> KeyOperation {
    KeyOperation::Write {
        value,
        context: CausalContext::Last,
        stamp: None,
        ttl: None,
    }
}
