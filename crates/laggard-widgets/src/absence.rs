//! Values that stand for the absence of a value.

use laggard_sim::data::Value;

/// Returns the text of a value that stands for a missing value, such as `none`.
pub fn absence_word(value: &Value) -> Option<&'static str> {
    let Value::Text(text) = value else {
        return None;
    };
    ["none", "nothing"]
        .into_iter()
        .find(|word| **text == **word)
}
