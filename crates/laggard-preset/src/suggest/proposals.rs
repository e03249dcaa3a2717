//! Proposes corrections for an unknown setting or a value of the wrong kind.
//!
//! The proposals follow from the schema and the table of settings.
//! [`correction_trial`](super::correction_trial) finds out which of them are valid in the whole file.

use laggard_sim::SharedSort as _;
use serde_yaml::Value;

use crate::{
    document::{DocumentPath, DocumentTree, NodeContent, PathSegment},
    problem::{CorrectedValue, Correction, Corrections, nearest, normalized, quoted},
    protocol::{PROTOCOL_PREFIX, PROTOCOLS},
    schema::SCHEMA,
    suggest::{
        examples::{
            ELLIPSIS, examples_at, is_word, main_setting, usual_settings_help, value_for_example,
            with_own_names,
        },
        foreign_names::{ForeignName, is_same_name},
        known_paths::all_paths,
        misplaced_settings::{SettingLocation, all_synonyms, placement_help, synonyms},
        screen_words::{dotted_path, foreign_name_of, homes, short_form_help},
    },
    systems::{UNLISTED_SYSTEM_HELP, find_profile},
    validate::alternative::{SchemaAlternative, alternatives_at, nouns, setting_names},
};

const NUMBER_WORDS: [&str; 10] = [
    "zero", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine",
];

/// The keys whose value users make the name of a setting, as in `type: counter`.
const KIND_WORDS: &str = "type kind crdt action do op mode protocol distribution";

/// Returns the name of the profile that the document's `system` selects.
pub(crate) fn system_of(document: &DocumentTree) -> Option<&'static str> {
    let system = document.scalar_text(&DocumentPath::root().key("system"))?;
    Some(find_profile(&system)?.name)
}

/// Proposes corrections for the unknown `key` at `path`, in a map of the form `map`. The user's
/// value is kept if any setting that the key may mean takes it. Otherwise the help shows an example.
pub(crate) fn for_unknown_key(
    key: &str,
    path: &DocumentPath,
    map: &SchemaAlternative<'static>,
    document: &DocumentTree,
    foreign: Option<&ForeignName>,
) -> Corrections {
    let mistake = UnknownKey {
        key,
        here: path.parent().unwrap_or_default(),
        value: value_for_example(path, document),
        map,
        document,
    };
    if let Some(help) = nesting_help(key, mistake.value) {
        return Corrections {
            otherwise: Some(help),
            ..Corrections::default()
        };
    }
    let valid: Vec<&str> = setting_names(map.schema).collect();
    let system = system_of(document);
    let mut corrections = Corrections::default();
    corrections.likely.extend(mistake.as_claim());
    for name in synonyms(key).filter(|name| valid.contains(name)) {
        mistake.propose(&mistake.here.key(name), &mut corrections);
    }
    corrections.likely.extend(mistake.as_choice());
    corrections.examples.extend(mistake.as_kind(&valid));

    let is_in_script = path.keys().next() == Some("script");
    let foreign = if is_in_script {
        foreign
    } else {
        foreign.or_else(|| foreign_name_of(key))
    };
    if let Some(foreign) = foreign.filter(|foreign| foreign.suits(system) || system.is_none()) {
        // Under a system, a map has that system's own settings.
        if system.is_some() && !is_word(mistake.value) {
            corrections = Corrections::default();
        }
        let respelt = valid.iter().filter(|name| is_same_name(key, name));
        let targets = respelt.map(|name| mistake.here.key(*name));
        let targets = targets.chain(foreign.value_at.as_deref().map(dotted_path));
        let moves = targets.map(|target| mistake.moved_to(&target));
        corrections.likely.extend(moves);
        corrections.otherwise = Some(foreign.help(system));
        return corrections;
    }

    let similar = nearest(key, valid.iter().copied()).map(|name| mistake.here.key(name));
    let moved = similar.as_ref().map(|target| mistake.moved_to(target));
    corrections.likely.extend(moved);
    mistake.propose_other_places(&mut corrections);
    // Nothing but its spelling supports this guess, so the name must be nearly the same.
    if let Some(target) = similar
        && (target.keys().last()).is_some_and(|name| name.len().abs_diff(key.len()) <= 2)
    {
        corrections.examples.extend(mistake.examples_for(&target));
    }

    if !is_in_script && let Some(help) = short_form_help(key) {
        corrections.examples.clear();
        corrections.otherwise = Some(with_own_names(&help, document));
    } else {
        corrections.otherwise = foreign
            .map(|foreign| foreign.help(system))
            .or_else(|| mistake.other_protocol_help())
            .or_else(|| Some(usual_settings_help(map, &valid, &mistake.here, document)));
    }
    corrections
}

/// A key that its map does not allow.
struct UnknownKey<'a> {
    key: &'a str,
    /// The path of the map.
    here: DocumentPath,
    /// The value as an example repeats it.
    value: &'a str,
    map: &'a SchemaAlternative<'static>,
    document: &'a DocumentTree,
}

impl UnknownKey<'_> {
    /// Proposes that the key means the setting at `target`.
    fn propose(&self, target: &DocumentPath, corrections: &mut Corrections) {
        if !corrections.likely.iter().any(|it| it.target == *target) {
            corrections.likely.push(self.moved_to(target));
        }
        corrections.examples.extend(self.examples_for(target));
    }

    /// Proposes the places below the key's own map, then those of the screen's settings, and then
    /// those in the whole schema.
    fn propose_other_places(&self, corrections: &mut Corrections) {
        // `system: postgres` counts as if the file had the section `cluster.replication.postgres`.
        let system_section =
            system_of(self.document).map(|name| dotted_path("cluster.replication").key(name));
        let is_in_file = |map: DocumentPath| {
            self.document.source_text(&map).is_some() || Some(map) == system_section
        };
        let search = |base: &DocumentPath, schema| {
            let is_written =
                |location: &SettingLocation| location.target(base).parent().is_some_and(is_in_file);
            Some(SettingLocation::of(self.key, schema, is_written)?.target(base))
        };
        let root = DocumentPath::root();
        let anywhere = search(&root, &*SCHEMA);
        let has_same_name = |target: &&DocumentPath| target.keys().last() == Some(self.key);

        // At the top and in `cluster`, the table knows better which of several places is meant.
        if self.here != root && self.here != root.key("cluster") {
            let valid = |name: &&str| setting_names(self.map.schema).any(|it| it == *name);
            let renamed = all_synonyms(self.key).filter(valid);
            let moves = renamed.map(|name| self.moved_to(&self.here.key(name)));
            corrections.likely.extend(moves);
            if let Some(target) = search(&self.here, self.map.schema) {
                self.propose(&target, corrections);
            }
        }
        let homes = homes(self.key, self.document);
        let is_home = |target: &DocumentPath| homes.iter().any(|home| home.path == *target);
        let below = if self.here == root {
            None
        } else {
            search(&self.here, self.map.schema)
        };
        for target in below.iter().chain(&anywhere).filter(has_same_name) {
            let moved = self.moved_to(target);
            corrections
                .likely
                .extend((!is_home(target)).then_some(moved));
        }
        for home in &homes {
            if home.path.keys().next() == Some("clients")
                && self.here.keys().next() != Some("clients")
            {
                let examples = self.client_examples(&home.path, home.example.as_deref());
                corrections.examples.extend(examples);
            } else if let Some(example) = &home.example {
                corrections.examples.push(self.example(&home.path, example));
            } else {
                self.propose(&home.path, corrections);
            }
        }
        for target in below.iter().chain(&anywhere) {
            if !has_same_name(&target) {
                // The table knows better what its own words mean.
                if !homes.is_empty() {
                    continue;
                }
                corrections.likely.push(self.moved_to(target));
            }
            corrections.examples.extend(self.examples_for(target));
        }
        // An example that has the user's own value says more than any other.
        let (own, made_up): (Vec<_>, Vec<_>) = (corrections.examples.drain(..))
            .partition(|example| matches!(example.value, CorrectedValue::Exact(_)));
        corrections.examples = [own, made_up].concat();
    }

    fn moved_to(&self, target: &DocumentPath) -> Correction {
        let name = target.keys().last().unwrap_or_default();
        let help = if target.parent().as_ref() != Some(&self.here) {
            placement_help(&self.here, target, self.value)
        } else if nearest(self.key, [name]).is_some() {
            did_you_mean(name)
        } else {
            format!("here it is called `{name}`")
        };
        Correction {
            target: target.clone(),
            value: CorrectedValue::Moved,
            help,
        }
    }

    /// Returns examples of the setting at `target`, for the case that it refuses the user's value.
    fn examples_for(&self, target: &DocumentPath) -> Vec<Correction> {
        // An example must not replace what the file already says elsewhere.
        if !target.starts_with(&self.here) && self.document.source_text(target).is_some() {
            return Vec::new();
        }
        let forms = alternatives_at(target);
        let words = [self.value, self.key].into_iter();
        let choices = words.filter_map(|word| meant_choice(word, &forms).map(str::to_owned));
        let own = choices
            .chain(wrapped(self.value, &forms))
            .map(|yaml| exact(target, &yaml, placement_help(&self.here, target, &yaml)));
        let mut made_up = examples_at(target, self.document);
        // A map is more likely meant as a map, and a word as a word.
        made_up.shared_sort_by_key(|yaml| {
            is_word(yaml) == (self.value == ELLIPSIS || !is_word(self.value))
        });
        let made_up = made_up.first().map(|yaml| self.example(target, yaml));
        own.chain(made_up).collect()
    }

    fn example(&self, target: &DocumentPath, yaml: &str) -> Correction {
        Correction {
            target: target.clone(),
            value: CorrectedValue::Example(yaml.to_owned()),
            help: placement_help(&self.here, target, yaml),
        }
    }

    /// Returns examples of a whole client that has the setting at `setting`.
    fn client_examples(&self, setting: &DocumentPath, example: Option<&str>) -> Vec<Correction> {
        let name = setting.keys().last().unwrap_or_default();
        let forms = alternatives_at(setting);
        let words = [self.value, self.key].into_iter();
        let choices = words.filter_map(|word| meant_choice(word, &forms).map(str::to_owned));
        let own_list =
            (name == "guarantees" && !is_word(self.value)).then(|| self.value.to_owned());
        let mut made_up = examples_at(setting, self.document);
        made_up.splice(..0, example.map(str::to_owned));
        let client = with_own_names("$client", self.document);
        let values = choices.chain(own_list).chain(made_up.into_iter().take(1));
        let needed = match name {
            "by" | "when_unable" => "guarantees: [read_your_writes], ",
            _ => "",
        };
        let list = |value| format!("[{{name: {client}, {needed}{name}: {value}}}]");
        let clients = dotted_path("clients");
        values
            .map(|value| self.example(&clients, &list(value)))
            .collect()
    }

    /// Proposes a claim for the expected result of a read, as in `expect: green`.
    fn as_claim(&self) -> Option<Correction> {
        let step = match self.map.name {
            "ReadStep" => self.here.parent()?,
            _ => self.here.clone(),
        };
        let claim = step.key("claim");
        let is_result = is_word(self.value)
            && self.value != ELLIPSIS
            && meant_choice(self.value, &alternatives_at(&claim)).is_none();
        let is_read = self.document.source_text(&step.key("read")).is_some();
        (is_result && is_read && synonyms(self.key).any(|name| name == "claim")).then(|| {
            let yaml = format!("{{read: last, returns: {}}}", self.value);
            let help = format!("write this beside `read`: `claim: {yaml}`");
            exact(&claim, &yaml, help)
        })
    }

    /// Proposes the setting of which the key is a value, as `history` for `causal: true`.
    fn as_choice(&self) -> Option<Correction> {
        let truth = self.value.parse().ok()?;
        condition_for(self.key, truth, &self.here)
    }

    /// Proposes the setting that the value names, as `counter` for `type: counter`.
    fn as_kind(&self, valid: &[&str]) -> Option<Correction> {
        if KIND_WORDS.split(' ').all(|word| word != self.key) {
            return None;
        }
        let value = self.value.trim_matches(['"', '\'']);
        let mut names = valid.iter();
        let target = self
            .here
            .key(*names.find(|name| is_same_name(value, name))?);
        Some(self.example(&target, examples_at(&target, self.document).first()?))
    }

    /// Returns the help for a setting of the screen that the document's protocol may lack.
    fn other_protocol_help(&self) -> Option<String> {
        let home = homes(self.key, self.document).into_iter().next()?;
        let protocol = home
            .path
            .keys()
            .nth(2)
            .filter(|it| PROTOCOLS.contains(it))?;
        let example = examples_at(&home.path, self.document).into_iter().next()?;
        let help = placement_help(&self.here, &home.path, &example);
        Some(format!(
            "leave it out, because the replication of this preset has no such setting\n\
             with `{protocol}`, {help}"
        ))
    }
}

/// Shows how to write a dotted path, such as the settings panel shows, as nested maps. Returns
/// `None` unless `key` is such a path.
fn nesting_help(key: &str, value: &str) -> Option<String> {
    let short = key.strip_prefix(PROTOCOL_PREFIX).unwrap_or(key);
    let (section, _) = short.split_once('.')?;
    if !all_paths().contains(short) || section == "every_client" {
        return None;
    }
    let prefix = if PROTOCOLS.contains(&section) {
        PROTOCOL_PREFIX
    } else {
        ""
    };
    let path = format!("{prefix}{short}");
    let opening = path.replace('.', ": {");
    let closing = "}".repeat(path.matches('.').count());
    Some(format!(
        "in a file, each dot is a level of nesting: `{opening}: {value}{closing}`"
    ))
}

/// Proposes corrections for the value at `path`, which has none of the allowed `forms`.
pub(crate) fn for_wrong_value(
    content: &NodeContent,
    forms: &[SchemaAlternative<'static>],
    path: &DocumentPath,
    document: &DocumentTree,
) -> Corrections {
    let choices = forms.iter().flat_map(SchemaAlternative::choices);
    let mut corrections = Corrections {
        choices: choices
            .map(|name| exact(path, name, quoted(name)))
            .collect(),
        other_kinds: nouns(forms.iter().filter(|form| form.choices().next().is_none())),
        ..Corrections::default()
    };
    let (map, key) = (path.parent().unwrap_or_default(), path.keys().last());
    let likely = &mut corrections.likely;
    match content {
        NodeContent::Scalar(Value::String(word)) => {
            if let Some(name) = meant_choice(word, forms) {
                likely.push(exact(path, name, did_you_mean(name)));
            }
            if forms.iter().any(|form| form.has_type("integer"))
                && let Some(number) = NUMBER_WORDS
                    .iter()
                    .position(|name| word.eq_ignore_ascii_case(name))
            {
                let help = format!("write it in digits: `{number}`");
                likely.push(exact(path, &number.to_string(), help));
            }
            likely.extend(condition_for(word, true, path));
            if let Some(key @ ("upholds" | "violated" | "history")) = key {
                likely.extend(condition_for(word, key != "violated", &map));
            }
            corrections.examples = bare_word_as_key(word, forms, path, document);
            if path.keys().eq(["system"]) {
                corrections.beyond_choices = Some(UNLISTED_SYSTEM_HELP);
            }
        }
        NodeContent::Scalar(Value::Bool(truth)) => {
            likely.extend(key.and_then(|key| condition_for(key, *truth, &map)));
        }
        NodeContent::Scalar(Value::Null) => {
            if let Some(PathSegment::Key(key)) = path.last()
                && forms.iter().any(|form| form.has_type("object"))
            {
                let help = format!("to use its defaults, write `{key}: {{}}`");
                likely.push(exact(path, "{}", help));
            }
        }
        NodeContent::Scalar(_) | NodeContent::List(_) | NodeContent::Map(_) => {}
    }

    if path.last().is_some() {
        for yaml in wrapped(value_for_example(path, document), forms) {
            let example = exact(path, &yaml, rewriting_help(path, &yaml));
            corrections.examples.push(example);
        }
        // The help lists the words anyway.
        let mut examples = examples_at(path, document);
        examples.retain(|yaml| corrections.choices.is_empty() || !is_word(yaml));
        examples
            .shared_sort_by_key(|yaml| is_word(yaml) != matches!(content, NodeContent::Scalar(_)));
        corrections.otherwise = examples.first().map(|yaml| {
            let help = rewriting_help(path, yaml);
            format!("if the rest of the preset allows this setting, {help}")
        });
        // Beside the words, a map is one more choice, so it must be as valid as they are.
        let is_choice = !corrections.choices.is_empty();
        let examples = examples.iter().map(|yaml| {
            if is_choice {
                exact(path, yaml, rewriting_help(path, yaml))
            } else {
                example(path, yaml)
            }
        });
        corrections.examples.extend(examples);
    }
    corrections
}

/// Returns the keyword of `forms` that `word` misspells, or whose initials it is.
fn meant_choice(word: &str, forms: &[SchemaAlternative<'static>]) -> Option<&'static str> {
    let mut choices = forms.iter().flat_map(SchemaAlternative::choices);
    let has_initials = |choice: &&str| {
        let initials = choice.split('_').filter_map(|part| part.chars().next());
        word.len() > 2 && initials.eq(normalized(word).chars())
    };
    nearest(word, choices.clone()).or_else(|| choices.find(has_initials))
}

/// Returns `value` as the only item of a list, and as the main setting of a map, if `forms` allow.
fn wrapped(value: &str, forms: &[SchemaAlternative<'static>]) -> Vec<String> {
    if [ELLIPSIS, "true", "false", "yes", "no", "on"].contains(&value) {
        return Vec::new();
    }
    let wrap = |form: &SchemaAlternative<'static>| {
        if form.has_type("array") {
            // Where a number is allowed too, a word is more likely meant as one.
            let is_count = forms.iter().any(|form| form.has_type("integer"));
            (!is_count).then(|| format!("[{value}]"))
        } else {
            Some(format!("{{{}: {value}}}", main_setting(form)?))
        }
    };
    forms.iter().filter_map(wrap).collect()
}

/// Proposes the condition that `word` has this `truth`, if the word is a state, a consistency model
/// or a guarantee, and a condition belongs at `path`.
fn condition_for(word: &str, truth: bool, path: &DocumentPath) -> Option<Correction> {
    let forms = alternatives_at(path);
    forms.iter().find(|form| form.name == "ConditionFields")?;
    let find = |forms: &[SchemaAlternative<'static>]| {
        let mut choices = forms.iter().flat_map(SchemaAlternative::choices);
        choices.find(|choice| is_same_name(word, choice))
    };
    let test = |name| {
        Some(format!(
            "{{{name}: {}}}",
            find(&alternatives_at(&path.key(name)))?
        ))
    };
    let state = find(&forms).map(str::to_owned);
    let holds = state
        .or_else(|| test("history"))
        .or_else(|| test("upholds"))?;
    let yaml = if truth {
        holds
    } else {
        format!("{{not: {holds}}}")
    };
    let help = format!("write the condition like this: `{yaml}`");
    Some(exact(path, &yaml, help))
}

/// Proposes to make the first word of a text the key of a map, so that `crash a` becomes `crash: a`.
fn bare_word_as_key(
    text: &str,
    forms: &[SchemaAlternative<'static>],
    path: &DocumentPath,
    document: &DocumentTree,
) -> Vec<Correction> {
    let (word, rest) = text.split_once(' ').unwrap_or((text, ""));
    let settings = || forms.iter().flat_map(|form| setting_names(form.schema));
    let is_setting = |name: &&str| settings().any(|setting| setting == *name);
    let name = Some(word)
        .filter(is_setting)
        .or_else(|| synonyms(word).find(is_setting))
        .or_else(|| nearest(word, settings()));
    let Some(name) = name else {
        return Vec::new();
    };
    let map = |value: &str| format!("{{{name}: {value}}}");
    let mut examples = Vec::new();
    if !rest.is_empty() && value_for_example(path, document) == text {
        examples.push(exact(path, &map(rest), rewriting_help(path, &map(rest))));
    }
    let values = examples_at(&path.key(name), document).into_iter();
    examples.extend(values.map(|value| example(path, &map(&value))));
    examples
}

/// Returns the help that shows `yaml` in place of the value at `path`.
fn rewriting_help(path: &DocumentPath, yaml: &str) -> String {
    match path.last() {
        Some(PathSegment::Key(key)) => format!("write it like this: `{key}: {yaml}`"),
        Some(PathSegment::Index(_)) | None => format!("write it like this: `{yaml}`"),
    }
}

fn exact(target: &DocumentPath, yaml: &str, help: String) -> Correction {
    Correction {
        target: target.clone(),
        value: CorrectedValue::Exact(yaml.to_owned()),
        help,
    }
}

fn example(target: &DocumentPath, yaml: &str) -> Correction {
    Correction {
        target: target.clone(),
        value: CorrectedValue::Example(yaml.to_owned()),
        help: rewriting_help(target, yaml),
    }
}

fn did_you_mean(name: &str) -> String {
    format!("did you mean `{name}`?")
}
