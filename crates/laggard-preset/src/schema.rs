//! The JSON Schema of presets, with which editors complete and check YAML.
//!
//! The parser validates presets against the same schema, after it has put words in lower case. The schema is embedded as a file, which `cargo xtask schema` regenerates.

#[cfg(feature = "schema")]
mod generate;

use std::sync::LazyLock;

#[cfg(feature = "schema")]
pub use generate::generate_schema;
use serde_json::Value;

/// Returns the JSON Schema, in draft 2020-12. It rejects unknown settings, allows `null` only where
/// `null` is a meaningful value, and describes every setting.
pub fn schema() -> Value {
    SCHEMA.clone()
}

/// The schema, parsed on first use.
pub(crate) static SCHEMA: LazyLock<Value> = LazyLock::new(|| {
    let embedded = include_str!("../preset.schema.json");
    serde_json::from_str(embedded).expect("xtask writes valid JSON")
});

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use serde_json::json;

    use super::*;

    /// Calls `visit` for every JSON object in `value`.
    fn visit_objects(value: &Value, visit: &mut impl FnMut(&serde_json::Map<String, Value>)) {
        match value {
            Value::Array(items) => items.iter().for_each(|item| visit_objects(item, visit)),
            Value::Object(map) => {
                visit(map);
                map.values().for_each(|value| visit_objects(value, visit));
            }
            _ => {}
        }
    }

    #[test]
    fn every_reference_leads_somewhere_and_every_definition_is_used() {
        let schema = schema();
        let defined: BTreeSet<String> = schema["$defs"]
            .as_object()
            .unwrap()
            .keys()
            .map(|name| format!("#/$defs/{name}"))
            .collect();
        let mut used = BTreeSet::new();
        visit_objects(&schema, &mut |map| {
            used.extend(
                map.get("$ref")
                    .map(|name| name.as_str().unwrap().to_owned()),
            );
        });
        assert_eq!(used, defined);
    }

    #[test]
    fn every_map_is_closed_and_every_setting_described() {
        let schema = schema();
        assert!(schema["$schema"].as_str().unwrap().contains("2020-12"));
        visit_objects(&schema, &mut |map| {
            if let Some(Value::Object(settings)) = map.get("properties") {
                assert_eq!(map["additionalProperties"], json!(false), "{map:?}");
                for (name, setting) in settings {
                    assert!(
                        setting.get("description").is_some(),
                        "{name} has no description"
                    );
                }
            }
        });
    }

    #[test]
    fn every_rule_names_settings_that_exist() {
        let schema = schema();
        let definitions = schema["$defs"].as_object().unwrap();
        let mut rules_seen = 0;
        for (name, definition) in definitions {
            visit_objects(&definition["allOf"], &mut |rule| {
                for key in rule
                    .get("required")
                    .into_iter()
                    .flat_map(|keys| keys.as_array().unwrap())
                {
                    rules_seen += 1;
                    assert!(
                        definition["properties"]
                            .get(key.as_str().unwrap())
                            .is_some(),
                        "{name}.{key}"
                    );
                }
            });
        }
        assert!(rules_seen > 60, "{rules_seen}");
    }
}
