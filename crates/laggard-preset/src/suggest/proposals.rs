//! Proposes corrections for an unknown setting or a value of the wrong kind. It knows only the schema:
//! [`correction_trial`](crate::correction_trial) finds out which of them the whole file accepts.

use serde_json::Value as Json;
use serde_yaml::Value;

use crate::{
    document::{DocumentPath, DocumentTree, NodeContent, PathSegment},
    problem::{CorrectedValue, Correction, Corrections, nearest, quoted, suggestion},
    suggest::{misplaced_settings, misplaced_settings::SettingLocation},
    systems::find_profile,
    validate::alternative::{SchemaAlternative, nouns, setting_names},
};

/// A longer value is left out of an example.
const MAX_SHOWN: usize = 40;

const NUMBER_WORDS: [&str; 10] = [
    "zero", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine",
];

/// For the unknown `key` at `path`, in a map of the schema `map`: a synonym, else a similar name, else another place.
pub(crate) fn for_unknown_key(
    (key, path): (&str, &DocumentPath),
    (map, root): (&Json, &Json),
    document: &DocumentTree,
) -> Corrections {
    let here = path.parent().unwrap_or_default();
    let valid: Vec<&str> = setting_names(map).collect();
    let renamed = |name: &str, help| Correction {
        target: here.key(name),
        value: CorrectedValue::Moved,
        help,
    };
    let synonyms = misplaced_settings::synonyms(key).filter(|name| valid.contains(name));
    let mut likely: Vec<Correction> = synonyms
        .map(|name| renamed(name, format!("here it is called `{name}`")))
        .collect();
    let elsewhere = other_places((key, path), (map, root), document).into_iter();
    let (same_name, other_name): (Vec<_>, Vec<_>) =
        elsewhere.partition(|moved| moved.target.keys().last() == Some(key));
    let similar = nearest(key, valid.iter().copied()).map(|name| renamed(name, did_you_mean(name)));
    let mut guesses = Vec::new();
    match (&*likely, similar) {
        ([], Some(similar)) if same_name.is_empty() => likely.push(similar),
        // The name of a real setting is seldom a slip.
        ([], Some(similar)) => guesses.push(similar),
        ([], None) if same_name.is_empty() => guesses = other_name,
        _ => {}
    }
    likely.extend(same_name);
    Corrections {
        guesses,
        likely,
        otherwise: suggestion(key, valid),
        ..Corrections::default()
    }
}

/// The nearest place of the setting or a synonym below its map, and the nearest below the top of the file.
fn other_places(
    (key, path): (&str, &DocumentPath),
    (map, root): (&Json, &Json),
    document: &DocumentTree,
) -> Vec<Correction> {
    let written = document.source_text(path).unwrap_or_default();
    // Only such a value means the same between braces.
    let is_inline = document.key_range(path).line == document.value_range(path).line
        && (written.starts_with(['[', '{', '"', '\''])
            || !written.contains([',', '[', ']', '{', '}']));
    let is_short = written.len() <= MAX_SHOWN && !written.contains('\n');
    let shown = if is_inline && is_short {
        written
    } else {
        "\u{2026}"
    };
    // `system: postgres` stands for the section of that name.
    let system = document.scalar_text(&DocumentPath::root().key("system"));
    let profile = system.as_deref().and_then(find_profile);
    let system_section = profile.map(|it| {
        DocumentPath::root()
            .key("cluster")
            .key("replication")
            .key(it.name)
    });
    let place = |(base, below): (DocumentPath, &Json)| {
        let is_written = |home: &SettingLocation| {
            let is_there = |map: DocumentPath| {
                document.source_text(&map).is_some() || Some(map) == system_section
            };
            home.target(&base).parent().is_some_and(is_there)
        };
        let home = SettingLocation::of(key, (below, root), is_written)?;
        let target = home.target(&base);
        let help = home.suggestion(shown);
        Some(Correction {
            target,
            value: CorrectedValue::Moved,
            help,
        })
    };
    let bases = [
        (path.parent().unwrap_or_default(), map),
        (DocumentPath::root(), root),
    ];
    bases.into_iter().filter_map(place).collect()
}

/// For the value at `path`, which has none of the `forms`.
pub(crate) fn for_wrong_value(
    content: &NodeContent,
    forms: &[SchemaAlternative<'_>],
    path: &DocumentPath,
) -> Corrections {
    let exact = |yaml: &str, help| Correction {
        target: path.clone(),
        value: CorrectedValue::Exact(yaml.to_owned()),
        help,
    };
    let mut corrections = Corrections::default();
    let takes_map = forms.iter().any(|form| form.has_type("object"));
    match (content, path.0.last()) {
        (NodeContent::Scalar(Value::String(word)), last) => {
            let choices = forms.iter().flat_map(SchemaAlternative::choices);
            let number = NUMBER_WORDS
                .iter()
                .position(|name| word.eq_ignore_ascii_case(name));
            let number = number.filter(|_| forms.iter().any(|form| form.has_type("integer")));
            let similar =
                nearest(word, choices.clone()).map(|name| exact(name, did_you_mean(name)));
            let digits =
                number.map(|n| exact(&n.to_string(), format!("write it in digits: `{n}`")));
            corrections.likely = similar.into_iter().chain(digits).collect();
            corrections.choices = choices.map(|name| exact(name, quoted(name))).collect();
            // A setting that stands as a bare word.
            if let Some(name) = nearest(
                word,
                forms.iter().flat_map(|form| setting_names(form.schema)),
            ) {
                let value =
                    misplaced_settings::example(name).and_then(|example| example.split_once(": "));
                for value in value.map(|(_, value)| value).into_iter().chain(["{}"]) {
                    let shown = match last {
                        Some(PathSegment::Key(key)) => format!("{key}: {{{name}: {value}}}"),
                        Some(PathSegment::Index(_)) | None => format!("{name}: {value}"),
                    };
                    corrections.examples.push(example(
                        path.clone(),
                        &format!("{{{name}: {value}}}"),
                        &shown,
                    ));
                }
            }
        }
        (NodeContent::Scalar(Value::Null), Some(PathSegment::Key(key))) if takes_map => {
            corrections
                .likely
                .push(exact("{}", format!("for its defaults write `{key}: {{}}`")));
        }
        (NodeContent::Scalar(_) | NodeContent::List(_) | NodeContent::Map(_), _) => {}
    }
    corrections.examples.extend(example_of_setting(path));
    corrections.other_kinds = nouns(forms.iter().filter(|form| form.choices().next().is_none()));
    corrections
}

/// The example of the setting at `path`, or of the list that has its item there.
fn example_of_setting(path: &DocumentPath) -> Option<Correction> {
    let last_key = path
        .0
        .iter()
        .rposition(|segment| matches!(segment, PathSegment::Key(_)))?;
    let shown = misplaced_settings::example(path.keys().last()?)?;
    Some(example(
        DocumentPath(path.0[..=last_key].to_vec()),
        shown.split_once(": ")?.1,
        shown,
    ))
}

fn example(target: DocumentPath, yaml: &str, shown: &str) -> Correction {
    let help = format!("write it like this: `{shown}`");
    Correction {
        target,
        value: CorrectedValue::Example(yaml.to_owned()),
        help,
    }
}

fn did_you_mean(name: &str) -> String {
    format!("did you mean `{name}`?")
}
