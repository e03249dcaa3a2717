//! Validates the names, types and units of a whole document against the JSON Schema.
//!
//! Serde stops at its first error and words it for programmers. This check therefore runs first and
//! reports all errors, and serde only reads documents that have passed it.

pub(crate) mod alternative;
pub(crate) mod rules;
pub(crate) mod spelling;

use std::collections::BTreeMap;

use laggard_sim::{SharedSort, units::UnitError};
use serde_json::Value as Json;
use serde_yaml::Value;

use crate::{
    document::{BorrowedPath, DocumentPath, LocatedValue, NodeContent, PathRef, PathSegment},
    problem::{ErrorCollector, RelatedRange, list_names, quoted},
    schema::SCHEMA,
    stand_ins,
    suggest::{
        examples::{ELLIPSIS, example_entry, usual_settings_help, value_for_example},
        foreign_names::ForeignName,
        lightweight_transactions,
        proposals::{for_unknown_key, for_wrong_value, system_of},
        unmodelled_settings::{asks_for_named_caches, unmodelled_shape},
    },
    validate::{
        alternative::{SchemaAlternative, alternatives_of, nouns, setting_names},
        rules::{
            ACTIONS, KeyConstraint,
            KeyConstraint::{AtMostOne, ExactlyOne, OneUnless, OnlyWith, RequiresOne},
            constraints,
        },
    },
};

/// Reports every value of the document that does not fit the schema.
pub(crate) fn check(report: &mut ErrorCollector<'_>) {
    let document = report.document.root;
    SchemaValidator { report }.check_value(document, &SCHEMA, &BorrowedPath::Root);
}

struct SchemaValidator<'a, 'b> {
    report: &'a mut ErrorCollector<'b>,
}

impl SchemaValidator<'_, '_> {
    fn check_value(&mut self, value: LocatedValue, schema: &'static Json, path: PathRef) {
        if self.report.is_full() {
            return;
        }
        let forms = alternatives_of(schema);
        let document = self.report.document;
        let form_of = |kind| forms.iter().find(|form| form.has_type(kind));
        let mut unit_error = None;
        match document.content(value) {
            NodeContent::Map(map) => {
                if let Some(form) = form_of("object") {
                    return self.check_map(map, form, path);
                }
            }
            NodeContent::List(items) => {
                if let Some(form) = form_of("array") {
                    return self.check_list(items, form.schema, path);
                }
            }
            NodeContent::Scalar(scalar) => {
                let source = document.scalar_source(value);
                for form in forms.iter() {
                    match form.accepts_scalar(scalar, source) {
                        Ok(true) => return self.check_maximum(scalar, form, path),
                        Ok(false) => {}
                        Err(error) => unit_error = Some(error),
                    }
                }
            }
        }
        self.add_mismatch(document.content(value), schema, &forms, unit_error, path);
    }

    /// Reports a whole number that does not fit the type into which it will be read.
    fn check_maximum(&mut self, scalar: &Value, form: &SchemaAlternative<'static>, path: PathRef) {
        let Some(number) = scalar.as_u64() else {
            return;
        };
        let maximum = match form.schema["format"].as_str() {
            Some("uint8") => u64::from(u8::MAX),
            Some("uint16") => u64::from(u16::MAX),
            Some("uint32") => u64::from(u32::MAX),
            _ => return,
        };
        if number > maximum {
            let message = format!("{number} is too large");
            self.report.add_at_value(path, message).help =
                Some("write a smaller number".to_owned());
        }
    }

    fn check_map(
        &mut self,
        map: &BTreeMap<String, LocatedValue>,
        form: &SchemaAlternative<'static>,
        path: PathRef,
    ) {
        if *form.other_entries == true {
            return;
        }
        let mut present = Vec::new();
        let mut has_unknown_key = false;
        for (key, value) in map {
            let path = path.key(key);
            if let Some(schema) = form.properties.and_then(|known| known.get(key)) {
                self.check_value(*value, schema, &path);
                present.push(key.as_str());
            } else if form.other_entries.is_object() {
                self.check_value(*value, form.other_entries, &path);
            } else {
                has_unknown_key = true;
                self.report_unknown_key(key, form, &path);
            }
        }

        // Stop here, or a misspelt setting would also be reported as missing.
        if has_unknown_key {
            return;
        }
        self.check_required(&present, form, path);
        self.check_constraints(form, &present, path);
    }

    fn check_constraints(
        &mut self,
        form: &SchemaAlternative<'static>,
        present: &[&str],
        path: PathRef,
    ) {
        let rules = constraints(form.name);
        let needs_exactly_one =
            |rule: &KeyConstraint| matches!(rule, ExactlyOne { .. } | OneUnless { .. });

        let errors_before = self.report.count();
        for rule in rules.iter().filter(|rule| !needs_exactly_one(rule)) {
            self.check_constraint(rule, form, present, path);
        }
        // The general rules would only report the same mistake again.
        if self.report.count() > errors_before {
            return;
        }
        for rule in rules.iter().filter(|rule| needs_exactly_one(rule)) {
            self.check_constraint(rule, form, present, path);
        }
    }

    fn report_unknown_key(&mut self, key: &str, form: &SchemaAlternative<'static>, path: PathRef) {
        if self.report.is_full() {
            return;
        }
        let message = format!("unknown setting {}", quoted(key));
        // The search for corrections takes long.
        if self.report.is_repeated(&path.path(), &message) {
            self.report.add_at_key(path, message);
            return;
        }
        if asks_for_named_caches(key, &path.path()) {
            self.report.add_at_key(path, message).help = Some(stand_ins::NAMED_CACHES.to_owned());
            return;
        }
        if self.asks_for_transaction(key, path) {
            self.report
                .add_at_key(path, lightweight_transactions::NOT_MODELLED)
                .help = Some(stand_ins::LIGHTWEIGHT_TRANSACTION.to_owned());
            return;
        }
        let document = self.report.document;
        let system = system_of(document);
        let valid: Vec<&str> = setting_names(form.schema).collect();
        let foreign = ForeignName::of_key(key, &path.path(), &valid, system);
        if let Some(foreign) = foreign.filter(|foreign| !foreign.is_modelled()) {
            let message = foreign.unmodelled_message(key);
            self.report
                .add_at_key(path, message)
                .offer_only(foreign.help(system));
            return;
        }
        let corrections = for_unknown_key(key, &path.path(), form, document, foreign);
        self.report.add_at_key(path, message).offer(corrections);
    }

    /// Returns true if the unknown `key` at `path` asks for a lightweight transaction.
    fn asks_for_transaction(&self, key: &str, path: PathRef) -> bool {
        let is_cassandra = system_of(self.report.document) == Some("cassandra");
        // Elsewhere, `if` may mean the `when` of a step.
        let is_in_write = path.path().keys().any(|it| it == "write" || it == "delete");
        lightweight_transactions::is_setting(key, is_cassandra)
            || (is_cassandra && is_in_write && ["if", "condition"].contains(&key))
    }

    fn check_required(
        &mut self,
        present: &[&str],
        form: &SchemaAlternative<'static>,
        path: PathRef,
    ) {
        for name in form.required.iter().filter_map(Json::as_str) {
            if !present.contains(&name) {
                let message = format!("{} is missing", quoted(name));
                let help = self.addition_help(name, path);
                self.report.add_in(path, message).help = Some(help);
            }
        }
        if (present.len() as u64) < form.min_entries {
            let names: Vec<&str> = setting_names(form.schema).collect();
            let help = usual_settings_help(form, &names, &path.path(), self.report.document);
            self.report.add_in(path, "a setting is missing").help = Some(help);
        }
    }

    /// Returns the help that shows the setting `name`, which the map at `path` lacks.
    fn addition_help(&self, name: &str, path: PathRef) -> String {
        let entry = example_entry(&path.path(), name, self.report.document);
        format!("add it, as in `{entry}`")
    }

    fn check_constraint(
        &mut self,
        rule: &KeyConstraint,
        form: &SchemaAlternative<'static>,
        present: &[&str],
        path: PathRef,
    ) {
        let has_any = |of: &[&str]| present.iter().any(|key| of.contains(key));
        let given = |of: &[&'static str]| -> Vec<&'static str> {
            of.iter()
                .copied()
                .filter(|key| present.contains(key))
                .collect()
        };
        match *rule {
            OneUnless { of, alone, .. } if present.contains(&alone) && !has_any(of) => {}
            ExactlyOne { what, of } | OneUnless { what, of, .. } => match given(of)[..] {
                [] => {
                    let document = self.report.document;
                    let help = if present.contains(&"claim") {
                        let claim = value_for_example(&path.key("claim").path(), document);
                        format!(
                            "make the claim a part of the step above, or of a new one: `{{pause: 1s, claim: {claim}}}`"
                        )
                    } else {
                        usual_settings_help(form, of, &path.path(), document)
                    };
                    let message = format!("this names no {what}");
                    self.report.add_at_key(path, message).help = Some(help);
                }
                [first, second, ..] => {
                    let why = format!("more than one {what}");
                    self.add_conflict([first, second], &why, form, path);
                }
                [_] => {}
            },
            RequiresOne { key, of } if present.contains(&key) && !has_any(of) => {
                let message = format!("`{key}` needs {}", join_with_or(of));
                let help = self.addition_help(of[0], path);
                self.report.add_at_key(&path.key(key), message).help = Some(help);
            }
            RequiresOne { key, .. } if !present.contains(&key) => {}
            AtMostOne { of } | RequiresOne { of, .. } => {
                if let [first, second, ..] = given(of)[..] {
                    self.add_conflict([first, second], "they are mutually exclusive", form, path);
                }
            }
            OnlyWith { keys, of } if has_any(keys) && !has_any(of) => {
                for key in given(keys) {
                    let message = format!("`{key}` only makes sense beside {}", join_with_or(of));
                    let entry = example_entry(&path.path(), of[0], self.report.document);
                    self.report.add_at_key(&path.key(key), message).help =
                        Some(format!("leave it out, or add one such as `{entry}`"));
                }
            }
            OnlyWith { .. } => {}
        }
    }

    /// Reports two keys that exclude each other. The error points at the later one in the file.
    fn add_conflict(
        &mut self,
        mut keys: [&str; 2],
        why: &str,
        form: &SchemaAlternative<'static>,
        path: PathRef,
    ) {
        let document = self.report.document;
        let key_range = |key: &str| document.key_range(&path.key(key).path());
        keys.shared_sort_by_key(|key| key_range(key).start);
        let [first, second] = keys;

        let message = format!("both `{first}` and `{second}` are given: {why}");
        let problem = self.report.add_at_key(&path.key(second), message);
        problem.related = Some(RelatedRange {
            range: key_range(first),
            label: "the first".to_owned(),
        });
        let [one, other] = keys.map(|key| {
            let value = value_for_example(&path.key(key).path(), document);
            format!("{key}: {value}")
        });
        let is_action = |key| ACTIONS.contains(&key);
        problem.help = Some(match form.name {
            "StepConfig" if keys.into_iter().all(is_action) => {
                format!("write two steps: `- {one}` and `- {other}`")
            }
            "ConditionFields" => format!(
                "write two conditions, as in `all: [{{{first}: {ELLIPSIS}}}, {{{second}: {ELLIPSIS}}}]`"
            ),
            _ => format!("keep either `{one}` or `{other}`"),
        });
    }

    fn check_list(&mut self, items: &[LocatedValue], schema: &'static Json, path: PathRef) {
        if let Some(item_schema) = schema.get("items") {
            if self.is_flat(items, item_schema) {
                let document = self.report.document;
                let alone = |item: &LocatedValue| format!("[{}]", document.source_text_of(*item));
                let sides = items.iter().map(alone).collect::<Vec<_>>().join(", ");
                let help = format!("each side must be a separate list: `[{sides}]`");
                let message = "expected a list of lists, found a list of names";
                self.report.add_at_value(path, message).help = Some(help);
                return;
            }
            for (index, item) in items.iter().enumerate() {
                self.check_value(*item, item_schema, &BorrowedPath::Index(path, index));
            }
        }
        let bound = |name| schema.get(name).and_then(Json::as_u64);
        let min = bound("minItems");
        let max = bound("maxItems");
        let count = items.len() as u64;
        if min.is_some_and(|min| count < min) || max.is_some_and(|max| count > max) {
            let wanted = min.or(max).unwrap_or_default();
            let message = format!("expected a list of {wanted} items, found {count}");
            let at = path.path();
            let entry = (at.parent().zip(at.keys().last()))
                .map(|(map, name)| example_entry(&map, name, self.report.document));
            self.report.add_at_value(path, message).help =
                entry.map(|entry| format!("write it like this: `{entry}`"));
        }
    }

    /// Returns true if all `items` are scalars although each should be a list, as in `partition:
    /// [a, b]`.
    fn is_flat(&self, items: &[LocatedValue], item_schema: &'static Json) -> bool {
        let is_name = |item: &LocatedValue| {
            matches!(self.report.document.content(*item), NodeContent::Scalar(_))
        };
        let flat = !items.is_empty() && items.iter().all(is_name);
        flat && alternatives_of(item_schema)
            .iter()
            .all(|form| form.has_type("array"))
    }

    /// Reports a value that has none of the `forms` that `schema` allows.
    fn add_mismatch(
        &mut self,
        content: &NodeContent,
        schema: &Json,
        forms: &[SchemaAlternative<'static>],
        unit_error: Option<UnitError>,
        path: PathRef,
    ) {
        let help =
            description(schema).or_else(|| forms.first().and_then(|form| description(form.schema)));
        let help = match path.path().last() {
            None => Some("a preset is a map of settings, such as `title: Split brain`".to_owned()),
            Some(PathSegment::Key(name)) => help.map(|text| format!("{}: {text}", quoted(name))),
            Some(PathSegment::Index(_)) => help,
        };
        if let Some(error) = unit_error {
            let problem = self.report.add_at_value(path, error.to_string());
            problem.help = seconds_help(content, &path.path())
                .or_else(|| error.help())
                .or(help);
            return;
        }
        if self.reports_foreign_value(forms, path) {
            return;
        }

        if let Some((message, help)) = unmodelled_shape(content, &path.path()) {
            self.report.add_at_value(path, message).help = Some(help.to_owned());
            return;
        }

        let mut choices = forms.iter().flat_map(SchemaAlternative::choices);
        if let NodeContent::Scalar(Value::String(text)) = content
            && lightweight_transactions::is_level(text)
            && choices.any(|choice| choice == "quorum")
        {
            self.report
                .add_at_value(path, lightweight_transactions::NOT_MODELLED)
                .help = Some(stand_ins::LIGHTWEIGHT_TRANSACTION.to_owned());
            return;
        }

        let mut corrections = for_wrong_value(content, forms, &path.path(), self.report.document);
        corrections.otherwise = corrections.otherwise.or(help);
        if let NodeContent::Scalar(Value::String(text)) = content
            && !corrections.choices.is_empty()
        {
            let message = format!("{} is not a valid choice", quoted(text));
            return self.report.add_at_value(path, message).offer(corrections);
        }

        let expected = nouns(forms).join(" or ");
        let message = format!(
            "expected {expected}, found {}",
            self.describe_found(content, path)
        );
        let hint = self.syntax_hint(content, forms, path);
        let problem = self.report.add_at_value(path, message);
        match hint {
            Some(hint) => problem.help = Some(hint.to_owned()),
            None => problem.offer(corrections),
        }
    }

    /// Reports the invalid value at `path` and returns true if it names a feature of a real system.
    fn reports_foreign_value(
        &mut self,
        forms: &[SchemaAlternative<'static>],
        path: PathRef,
    ) -> bool {
        let document = self.report.document;
        let at = path.path();
        let (Some(PathSegment::Key(setting)), Some(value)) = (at.last(), document.scalar_text(&at))
        else {
            return false;
        };
        let valid: Vec<&str> = forms.iter().flat_map(SchemaAlternative::choices).collect();
        let Some(foreign) = ForeignName::of_value(setting, &value, &valid) else {
            return false;
        };
        let message = if foreign.is_modelled() {
            format!("{} is not a valid choice", quoted(&value))
        } else {
            foreign.unmodelled_message(&value)
        };
        // An invalid `system` must be replaced, so the example has to name one.
        let system = system_of(document).or((setting == "system").then_some(&*value));
        self.report
            .add_at_value(path, message)
            .offer_only(foreign.help(system));
        true
    }

    /// Returns help for common typing mistakes that make YAML read a value as another type.
    fn syntax_hint(
        &self,
        content: &NodeContent,
        forms: &[SchemaAlternative<'static>],
        path: PathRef,
    ) -> Option<&'static str> {
        let takes = |kind| forms.iter().any(|form| form.has_type(kind));
        match content {
            NodeContent::Scalar(Value::Null)
                if takes("string") && self.has_comment_as_value(path) =>
            {
                Some("`#` begins a comment: text that begins with it needs quotes")
            }
            NodeContent::Scalar(Value::String(text)) if takes("object") && text.contains(':') => {
                Some("a setting needs a space after its `:`")
            }
            NodeContent::Map(map)
                if takes("array") && map.keys().any(|key| key.starts_with('-')) =>
            {
                Some("an item of a list needs a space after its `-`")
            }
            NodeContent::Scalar(_) | NodeContent::List(_) | NodeContent::Map(_) => None,
        }
    }

    /// Returns true if a comment stands where the value at `path` belongs.
    fn has_comment_as_value(&self, path: PathRef) -> bool {
        let document = self.report.document;
        let behind = document
            .source()
            .text
            .get(document.key_range(&path.path()).end..)
            .unwrap_or_default();
        behind.trim_start_matches([':', ' ']).starts_with('#')
    }

    fn describe_found(&self, content: &NodeContent, path: PathRef) -> String {
        let written = || {
            quoted(
                self.report
                    .document
                    .source_text(&path.path())
                    .unwrap_or_default(),
            )
        };
        match content {
            NodeContent::Map(_) => "a map".to_owned(),
            NodeContent::List(_) => "a list".to_owned(),
            NodeContent::Scalar(Value::Null) => "nothing".to_owned(),
            // Items of a list are told apart, so that each gets a help of its own.
            NodeContent::Scalar(Value::String(_))
                if matches!(path.path().last(), Some(PathSegment::Key(_)) | None) =>
            {
                "text".to_owned()
            }
            NodeContent::Scalar(Value::Number(number))
                if number.as_i64().is_some_and(i64::is_negative) =>
            {
                written() + ", which is negative"
            }
            NodeContent::Scalar(_) => written(),
        }
    }
}

/// Returns the help for a number without a unit, if real systems count that setting in seconds.
fn seconds_help(content: &NodeContent, path: &DocumentPath) -> Option<String> {
    let NodeContent::Scalar(value) = content else {
        return None;
    };
    let number = value.as_u64()?;
    ["ttl", "gc_grace", "max_lag", "snapshot", "sync_delay"]
        .contains(&path.keys().last()?)
        .then(|| format!("write `{number}s` for seconds, or `{number}ms` for milliseconds"))
}

/// Returns the first paragraph of the schema's description, on one line.
fn description(schema: &Json) -> Option<String> {
    let text = schema.get("description")?.as_str()?;
    Some(text.split("\n\n").next().unwrap_or(text).replace('\n', " "))
}

fn join_with_or(of: &[&str]) -> String {
    let names: Vec<String> = of.iter().copied().map(quoted).collect();
    list_names(&names, names.len())
        .replace(", ", " or ")
        .replace(" and ", " or ")
}
