//! The forms that the JSON Schema allows for one value, and their names in error messages.

use std::{
    cell::RefCell,
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
};

use laggard_sim::{units, units::UnitError};
use serde_json::{Map, Value as Json};
use serde_yaml::Value;

use crate::{
    document::{DocumentPath, PathSegment},
    file::VersionPrecondition,
    schema::SCHEMA,
};

type Alternatives = Rc<[SchemaAlternative<'static>]>;

thread_local! {
    /// The alternatives of each subschema, by its address. All presets visit the same subschemas.
    static ALTERNATIVES: RefCell<BTreeMap<*const Json, Alternatives>> = RefCell::default();
}

/// One way in which a value may be written.
pub(crate) struct SchemaAlternative<'a> {
    /// The name of the schema definition that this form belongs to, such as `StepConfig`.
    pub(crate) name: &'a str,
    pub(crate) schema: &'a Json,
    /// The settings of a map, if the schema lists them.
    pub(crate) properties: Option<&'a Map<String, Json>>,
    /// The schema of a map's other entries, or `true` if they may be anything.
    pub(crate) other_entries: &'a Json,
    pub(crate) required: &'a [Json],
    pub(crate) min_entries: u64,
    kind: Option<&'a str>,
    unit: Option<&'a str>,
    choices: &'a [Json],
}

impl<'a> SchemaAlternative<'a> {
    /// Looks up the keywords of `schema` that every value is checked against.
    pub(crate) fn new(name: &'a str, schema: &'a Json) -> Self {
        let list = |keyword| schema[keyword].as_array().map(Vec::as_slice);
        let only_choice = schema.get("const").map(std::slice::from_ref);
        Self {
            name,
            schema,
            properties: schema["properties"].as_object(),
            other_entries: &schema["additionalProperties"],
            required: list("required").unwrap_or_default(),
            min_entries: schema["minProperties"].as_u64().unwrap_or(0),
            kind: schema["type"].as_str(),
            unit: schema["x-unit"].as_str(),
            choices: list("enum").or(only_choice).unwrap_or_default(),
        }
    }

    pub(crate) fn has_type(&self, kind: &str) -> bool {
        self.kind == Some(kind)
    }

    /// Returns the kind of quantity, such as `duration`, or else the type in the schema.
    pub(crate) fn unit_or_type(&self) -> Option<&'a str> {
        self.unit.or(self.kind)
    }

    /// Returns the keywords that this form allows.
    pub(crate) fn choices(&self) -> impl Iterator<Item = &'a str> + Clone + use<'a> {
        self.choices.iter().filter_map(Json::as_str)
    }

    /// Returns whether the scalar has this form. `source` is its spelling in the file. Fails if the
    /// form is a quantity and the scalar's number or unit is invalid.
    pub(crate) fn accepts_scalar(&self, value: &Value, source: &str) -> Result<bool, UnitError> {
        let Some(unit) = self.unit else {
            return Ok(self.accepts_plain(value));
        };
        let written = value.as_str().unwrap_or(source);
        match unit {
            _ if value.is_null() => Ok(unit == "outcome" || unit == "nothing"),
            _ if value.is_bool() || unit == "nothing" => Ok(false),
            "duration" => units::parse_duration(written).map(|_| true),
            "duration-or-off" => units::parse_duration_or_off(written).map(|_| true),
            "duration-or-unlimited" => units::parse_duration_or_unlimited(written).map(|_| true),
            "signed-duration" => units::parse_signed_duration(written).map(|_| true),
            "size" => units::parse_size(written).map(|_| true),
            "share" => units::parse_share(written).map(|_| true),
            "rate" => units::parse_rate(written).map(|_| true),
            "drift" => units::parse_drift(written).map(|_| true),
            "speculative-retry" => {
                Ok(serde_yaml::from_value::<units::SpeculativeRetry>(written.into()).is_ok())
            }
            "version" => Ok(VersionPrecondition::parse(written).is_some()),
            _ => Ok(value.is_string() || value.is_i64()),
        }
    }

    fn accepts_plain(&self, value: &Value) -> bool {
        match self.kind {
            _ if self.choices().next().is_some() => {
                self.choices().any(|word| value.as_str() == Some(word))
            }
            // Where a string is expected, scalars such as `1` and `true` are read as strings too.
            Some("string") => !value.is_null(),
            Some("integer") if self.schema["format"] == "int64" => value.is_i64(),
            Some("integer") => value.is_u64(),
            Some("number") => value.as_f64().is_some_and(f64::is_finite),
            Some("boolean") => value.is_bool(),
            _ => false,
        }
    }

    /// Returns true if this form is a value that a key can hold.
    pub(crate) fn is_value(&self) -> bool {
        matches!(self.unit, Some("value" | "outcome"))
    }

    fn noun(&self) -> &'static str {
        match self.unit_or_type() {
            _ if self.choices().next().is_some() => "a word",
            Some("duration" | "signed-duration") => "a duration",
            Some("duration-or-off") => "a duration, or `off`",
            Some("duration-or-unlimited") => "a duration, or -1",
            Some("speculative-retry") => "a duration, a percentile such as `99p`, or `off`",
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

/// Returns the distinct names of the forms, such as "a duration" or "a map".
pub(crate) fn nouns<'a>(
    forms: impl IntoIterator<Item = &'a SchemaAlternative<'a>>,
) -> Vec<&'static str> {
    let mut seen = BTreeSet::new();
    forms
        .into_iter()
        .map(SchemaAlternative::noun)
        .filter(|noun| seen.insert(*noun))
        .collect()
}

/// Returns the names of the settings that the schema of a map allows.
pub(crate) fn setting_names(map: &Json) -> impl Iterator<Item = &str> {
    map["properties"]
        .as_object()
        .into_iter()
        .flat_map(|known| known.keys().map(String::as_str))
}

/// Returns the forms of the value at `path`, or nothing if a preset has no such place.
pub(crate) fn alternatives_at(path: &DocumentPath) -> Alternatives {
    let below = |forms: Alternatives, segment: &PathSegment| {
        let schema = forms
            .iter()
            .find_map(|form| match (segment, form.properties) {
                (PathSegment::Key(key), Some(settings)) => settings.get(key),
                (PathSegment::Key(_), None) => Some(form.other_entries).filter(|it| it.is_object()),
                (PathSegment::Index(_), _) => form.schema.get("items"),
            });
        schema.map_or_default(alternatives_of)
    };
    path.segments().iter().fold(alternatives_of(&SCHEMA), below)
}

/// Returns the forms that a value of `schema` may take.
pub(crate) fn alternatives_of(schema: &'static Json) -> Alternatives {
    ALTERNATIVES.with_borrow_mut(|known| {
        let forms = known.entry(std::ptr::from_ref(schema)).or_insert_with(|| {
            let mut forms = Vec::new();
            collect_alternatives(schema, "Preset", &mut forms);
            forms.into()
        });
        Rc::clone(forms)
    })
}

/// Appends every form that a value of `schema` may take, following `$ref`, `anyOf` and `oneOf`.
fn collect_alternatives(
    schema: &'static Json,
    name: &'static str,
    forms: &mut Vec<SchemaAlternative<'static>>,
) {
    if schema.get("x-unit").is_some() {
        forms.push(SchemaAlternative::new(name, schema));
    } else if let Some(reference) = schema.get("$ref").and_then(Json::as_str) {
        let name = reference.rsplit('/').next().unwrap_or_default();
        collect_alternatives(&SCHEMA["$defs"][name], name, forms);
    } else if let Some(choices) = ["anyOf", "oneOf"]
        .iter()
        .find_map(|many| schema.get(many)?.as_array())
    {
        for choice in choices {
            collect_alternatives(choice, name, forms);
        }
    } else {
        forms.push(SchemaAlternative::new(name, schema));
    }
}
