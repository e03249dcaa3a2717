//! The forms that the JSON Schema allows for one value, and their names in problems.

use serde_json::Value as Json;
use serde_yaml::Value;

/// One way in which a value may be written.
#[derive(Clone, Copy)]
pub(super) struct SchemaAlternative<'a> {
    /// The definition's name; the root's title otherwise.
    pub(super) name: &'a str,
    pub(super) schema: &'a Json,
}

impl<'a> SchemaAlternative<'a> {
    pub(super) fn has_type(&self, kind: &str) -> bool {
        self.schema.get("type").and_then(Json::as_str) == Some(kind)
    }

    /// The words that may be written.
    pub(super) fn choices(&self) -> impl Iterator<Item = &'a str> + Clone + use<'a> {
        let many = self.schema.get("enum").and_then(Json::as_array).into_iter().flatten();
        many.chain(self.schema.get("const")).filter_map(Json::as_str)
    }

    pub(super) fn accepts_scalar(&self, value: &Value) -> bool {
        let mut choices = self.choices().peekable();
        if choices.peek().is_some() {
            return value.as_str().is_some_and(|text| choices.any(|choice| choice == text));
        }
        match self.schema.get("type").and_then(Json::as_str) {
            // YAML takes `1` and `true` for other things; where only text can stand, they are text.
            Some("string") => !value.is_null(),
            Some("integer") => value.is_u64(),
            Some("number") => value.as_f64().is_some_and(f64::is_finite),
            Some("boolean") => value.is_bool(),
            _ => false,
        }
    }

    pub(super) fn is_value(&self) -> bool {
        matches!(self.schema.get("x-unit").and_then(Json::as_str), Some("value" | "outcome"))
    }

    pub(super) fn noun(&self) -> &'static str {
        if self.choices().next().is_some() {
            return "a word";
        }
        let unit = self.schema.get("x-unit").and_then(Json::as_str);
        match unit.or_else(|| self.schema.get("type").and_then(Json::as_str)) {
            Some("duration" | "signed-duration") => "a duration",
            Some("duration-or-off") => "a duration, or `off`",
            Some("share") => "a share",
            Some("size") => "a number of bytes",
            Some("rate") => "a rate",
            Some("drift") => "a clock drift",
            Some("version") => "a version",
            Some("value") => "text or a whole number",
            Some("outcome") => "text, a whole number or null",
            Some("nothing") => "nothing",
            Some("object") => "a map",
            Some("array") => "a list",
            Some("string") => "text",
            Some("integer") => "a whole number",
            Some("number") => "a number",
            Some("boolean") => "true or false",
            _ => "something else",
        }
    }
}
