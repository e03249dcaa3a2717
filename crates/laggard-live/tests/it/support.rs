//! Helpers that tests of several subjects share.

use laggard_sim::{
    action::{CausalContext, KeyOperation},
    data::Value,
    scenario::Scenario,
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

/// Parses the preset of this name in `presets/`.
pub(crate) fn built_in_preset(name: &str) -> Scenario {
    let text = laggard_testkit::preset_text(name);
    laggard_preset::parse(name, text.as_bytes()).expect("a built-in preset is valid")
}
