//! The inputs of a walk.

pub(crate) use crate::tui::driver::input::{Input, event_of, notation, parse};
use crate::tui::{frame::coach::Advice, keys::main_key};

/// Returns the keys that `advice` names. There are none for a replica without a digit.
pub(crate) fn advised_inputs(advice: &Advice) -> Vec<Input> {
    let digit = match advice.select.map(|node| node.index() + 1) {
        Some(10..) => return Vec::new(),
        number => number.map_or_default(|it| it.to_string()),
    };
    let key = main_key(advice.action);
    match key.strip_prefix(':') {
        Some(name) => parse(&format!(r#"{digit} : "{name}" Enter"#)),
        None => parse(&format!("{digit} {key}")),
    }
}
