//! The JSON Schema of presets, for editors that complete and check YAML. A test makes it from the file mirror: the program need not
//! be able to.
//!
//! The shape check reads the same schema, so what an editor accepts and what the program accepts cannot drift apart.

use std::sync::LazyLock;

use serde_json::Value;

/// The schema, draft 2020-12. Unknown settings are errors in it, `null` counts as a value only where it means one,
/// and every setting has a description.
pub fn schema() -> Value {
    SCHEMA.clone()
}

/// The same, read once.
pub(crate) static SCHEMA: LazyLock<Value> = LazyLock::new(|| {
    let shipped = include_str!("../preset.schema.json");
    serde_json::from_str(shipped).expect("it is made by the test below")
});

#[cfg(all(test, feature = "schema"))]
mod tests {
    use std::{collections::BTreeSet, env, fs};

    use schemars::generate::SchemaSettings;
    use serde_json::json;

    use super::*;
    use crate::{
        file::Preset,
        systems::SYSTEM_ALIASES,
        validate::rules::{KeyConstraint, constraints},
    };

    /// The schema as the file mirror has it now.
    fn made() -> Value {
        let generator = SchemaSettings::draft2020_12().into_generator();
        let mut schema = generator.into_root_schema_for::<Preset>().to_value();
        tighten(&mut schema);
        schema["title"] = json!("laggard preset");
        let systems = schema["$defs"]["DatabaseSystem"]["oneOf"]
            .as_array_mut()
            .unwrap();
        for (alias, name) in SYSTEM_ALIASES {
            let description = format!("The same as `{name}`, whose figures it has.");
            systems.push(json!({ "const": alias, "description": description, "type": "string" }));
        }
        for (name, definition) in schema["$defs"].as_object_mut().unwrap() {
            let rules: Vec<Value> = constraints(name).iter().flat_map(schemas).collect();
            if !rules.is_empty() {
                definition["allOf"] = Value::Array(rules);
            }
        }
        schema
    }

    /// The rule as JSON Schemas, which must all hold.
    fn schemas(rule: &KeyConstraint) -> Vec<Value> {
        let required = |of: &[&str]| -> Vec<Value> {
            of.iter().map(|key| json!({ "required": [key] })).collect()
        };
        match rule {
            KeyConstraint::ExactlyOne { of, .. } => vec![json!({ "oneOf": required(of) })],
            KeyConstraint::OneUnless { of, alone, .. } => {
                let none = json!({ "required": [alone], "not": { "anyOf": required(of) } });
                vec![json!({ "oneOf": required(of).into_iter().chain([none]).collect::<Vec<_>>() })]
            }
            KeyConstraint::AtMostOne { of } => {
                let none = json!({ "not": { "anyOf": required(of) } });
                vec![json!({ "oneOf": required(of).into_iter().chain([none]).collect::<Vec<_>>() })]
            }
            KeyConstraint::RequiresOne { key, of } => {
                vec![json!({ "dependentSchemas": { *key: { "oneOf": required(of) } } })]
            }
            KeyConstraint::OnlyWith { keys, of } => {
                let beside =
                    |key: &&str| json!({ "dependentSchemas": { *key: { "anyOf": required(of) } } });
                keys.iter().map(beside).collect()
            }
        }
    }

    /// Closes every map to unknown settings. Removes the `null` that schemars adds to each optional setting: in a file, a
    /// setting without a value is a mistake. Removes the defaults of the reader: a description states the real one, which
    /// depends on other settings.
    fn tighten(schema: &mut Value) {
        match schema {
            Value::Array(items) => items.iter_mut().for_each(tighten),
            Value::Object(map) => {
                map.remove("default");
                if map.contains_key("properties") {
                    map.insert("additionalProperties".to_owned(), json!(false));
                }
                if let Some(Value::Array(types)) = map.get_mut("type")
                    && let [one, null] = types.as_slice()
                    && null == "null"
                {
                    let one = one.clone();
                    map.insert("type".to_owned(), one);
                }
                if let Some(Value::Array(choices)) = map.get("anyOf")
                    && let [Value::Object(one), null] = choices.as_slice()
                    && *null == json!({ "type": "null" })
                {
                    let one = one.clone();
                    map.remove("anyOf");
                    for (keyword, value) in one {
                        map.entry(keyword).or_insert(value);
                    }
                }
                map.values_mut().for_each(tighten);
            }
            _ => {}
        }
    }

    fn each(value: &Value, visit: &mut impl FnMut(&serde_json::Map<String, Value>)) {
        match value {
            Value::Array(items) => items.iter().for_each(|item| each(item, visit)),
            Value::Object(map) => {
                visit(map);
                map.values().for_each(|value| each(value, visit));
            }
            _ => {}
        }
    }

    #[test]
    fn the_shipped_schema_is_that_of_the_file_mirror() {
        let made = format!("{:#}\n", made());
        if env::var_os("UPDATE_DOCS").is_some() {
            fs::write(
                concat!(env!("CARGO_MANIFEST_DIR"), "/preset.schema.json"),
                made,
            )
            .unwrap();
        } else {
            let shipped = include_str!("../preset.schema.json");
            assert!(
                made == shipped,
                "run UPDATE_DOCS=1 cargo test -p laggard-engine shipped_schema"
            );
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
        each(&schema, &mut |map| {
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
        each(&schema, &mut |map| {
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
            each(&definition["allOf"], &mut |rule| {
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
