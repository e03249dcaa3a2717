//! Makes an example of any setting from the schema, with the names that the user's file has.

use laggard_support::text::join;

use crate::{
    document::{DocumentPath, DocumentTree},
    problem::{list_names, quoted},
    validate::alternative::{SchemaAlternative, alternatives_at, setting_names},
};

/// The maximum length of a value that an example repeats, in bytes.
const MAX_SHOWN: usize = 40;

/// Stands for a value that an example does not repeat.
pub(crate) const ELLIPSIS: &str = "\u{2026}";

/// For a kind of map, its settings with the most usual first, and how many of them an example has.
const USUAL_SETTINGS: &[(&str, &str, usize)] = &[
    ("Preset", "cluster network clients data script expect", 1),
    ("ClusterConfig", "replicas replication conflicts clocks", 1),
    ("ReplicaConfig", "name zone clock tokens", 1),
    ("ClockSkew", "skew drift", 1),
    ("ReplicationConfig", "leaderless primary chain", 1),
    ("LeaderlessConfig", "write read n hints anti_entropy", 2),
    ("PrimaryConfig", "at acks election reads_from timeout", 1),
    ("GossipConfig", "every style fan_out digest", 1),
    ("HintRules", "window holder replay_every", 1),
    ("TombstoneRules", "gc_grace compact_every", 1),
    ("Heartbeats", "timeout gossip_every", 1),
    ("ElectionTimeout", "timeout pre_vote", 1),
    ("NetworkConfig", "latency loss links duplicate reorder", 1),
    ("LinkConfig", "between latency loss from to", 2),
    ("DistributionConfig", "uniform median p99 normal pareto", 1),
    ("Uniform", "min max", 2),
    ("CacheSettings", "ttl on_write fill capacity instances", 1),
    ("ClientConfig", "name at guarantees level route timeout", 2),
    ("TypedInitialValue", "set counter g_counter register", 1),
    ("WorkloadConfig", "rate keys reads stop skew", 1),
    ("StepConfig", "write read pause partition crash until", 1),
    ("WriteStep", "by key value at level", 3),
    ("ReadStep", "by key at level", 2),
    ("DeleteStep", "by key at level", 2),
    ("CounterStep", "by key amount at level", 2),
    ("SetElementStep", "by key value at level", 3),
    ("MessageStep", "do key to by value number", 3),
    ("SkewStep", "replica by", 2),
    ("SettingsStep", "latency loss write read n link", 1),
    (
        "ConditionFields",
        "replica key holds read returns history",
        3,
    ),
];

/// Examples that the schema cannot give. Each has the settings or the definitions for which it
/// stands, and the type of their value.
const EXAMPLES: &[(&str, &str, &str)] = &[
    ("ReplicasConfig", "integer", "3"),
    ("ReplicasConfig", "array", "[oslo, lima, rome]"),
    ("LimitOfuint64 counter g_counter", "integer", "0"),
    ("ConvergenceState", "string", "converged"),
    ("expect", "array", "[converged, {lost_writes: 0}]"),
    ("between", "array", "[$replica, $other]"),
    ("PartitionStep groups", "array", "[[$replica], [$other]]"),
    ("choices", "object", "{a: blue, b: green}"),
    ("judge", "object", "{a: converged, b: diverged}"),
    ("data", "object", "{color: blue, likes: {counter: 0}}"),
    ("latency lag min median", "duration", "80ms"),
    ("window gc_grace", "duration", "3h"),
    ("TimeoutKeyword", "string", "retry"),
    ("heal repair cleanup", "string", "all"),
    ("key keys cache", "string", "$key"),
    ("name join new_key label", "string", "joe"),
    ("zone", "string", "eu"),
    (
        "by client clients leave drop_request drop_answer after_answer_to",
        "string",
        "$client",
    ),
    (
        "title about say note act predict goal hint hints rule beyond words debrief",
        "string",
        "Some text",
    ),
    (
        "to around isolate crash stop restart destroy freeze thaw promote",
        "string",
        "$other",
    ),
];

/// Returns a value for each form that the setting at `path` can have, as YAML.
pub(crate) fn examples_at(path: &DocumentPath, document: &DocumentTree) -> Vec<String> {
    let forms = alternatives_at(path);
    let examples = forms
        .iter()
        .filter_map(|form| example_of(form, path, document));
    let mut examples: Vec<String> = examples.collect();
    examples.dedup_by(|later, earlier| is_word(later) && is_word(earlier));
    examples
}

/// Returns true unless the YAML is a list or a map.
pub(crate) fn is_word(yaml: &str) -> bool {
    !yaml.starts_with(['[', '{'])
}

/// Returns `NAME: VALUE` for a setting of the map at `map`.
pub(crate) fn example_entry(map: &DocumentPath, name: &str, document: &DocumentTree) -> String {
    format!("{name}: {}", first_example(&map.key(name), document))
}

fn first_example(path: &DocumentPath, document: &DocumentTree) -> String {
    let forms = alternatives_at(path);
    let mut forms = forms.iter();
    let example = forms.find_map(|form| example_of(form, path, document));
    example.unwrap_or_else(|| "off".to_owned())
}

/// Returns `None` for a form that only leaves the setting out or switches it off.
fn example_of(
    form: &SchemaAlternative<'static>,
    path: &DocumentPath,
    document: &DocumentTree,
) -> Option<String> {
    let setting = path.keys().last().unwrap_or_default();
    let kind = form.unit_or_type()?;
    let has_choices = form.choices().next().is_some();
    let is_meant = |name| name == form.name || (name == setting && !has_choices);
    let mut rows = EXAMPLES.iter();
    if let Some((.., example)) =
        rows.find(|(names, of_kind, _)| *of_kind == kind && names.split(' ').any(is_meant))
    {
        return Some(with_own_names(example, document));
    }
    let example = match kind {
        _ if has_choices => form.choices().find(|word| *word != "off")?,
        "nothing" => return None,
        "array" => {
            return Some(format!(
                "[{}]",
                examples_at(&path.index(0), document).last()?
            ));
        }
        "object" if form.properties.is_some() => {
            let (names, count) = usual_settings(form);
            let entry = |name: &&str| example_entry(path, name, document);
            return Some(format!(
                "{{{}}}",
                join(names[..count].iter().map(entry), ", ")
            ));
        }
        "object" => "{}",
        "string" => "$replica",
        "value" | "outcome" => "green",
        "boolean" => "true",
        "integer" | "number" => "2",
        "share" => "10%",
        "size" => "1MiB",
        "rate" => "10/s",
        "drift" => "100ppm",
        "version" => "last",
        _ => "2s",
    };
    Some(with_own_names(example, document))
}

/// Returns the settings of a map with the most usual first, and how many of them an example has.
fn usual_settings(form: &SchemaAlternative<'static>) -> (Vec<&'static str>, usize) {
    if let Some((_, names, count)) = USUAL_SETTINGS.iter().find(|(name, ..)| *name == form.name) {
        return (names.split(' ').collect(), *count);
    }
    let required = || form.required.iter().filter_map(|name| name.as_str());
    let optional = setting_names(form.schema).filter(|name| !required().any(|it| it == *name));
    (
        required().chain(optional).collect(),
        required().count().max(1),
    )
}

/// Returns the setting of a map that a lone value in place of the map most likely stands for.
pub(crate) fn main_setting(form: &SchemaAlternative<'static>) -> Option<&'static str> {
    match form.required {
        [only] => only.as_str(),
        _ => form.properties.and(usual_settings(form).0.first().copied()),
    }
}

/// Returns a help that names a few of the `allowed` settings of the map at `path`, with an example.
pub(crate) fn usual_settings_help(
    form: &SchemaAlternative<'static>,
    allowed: &[&str],
    path: &DocumentPath,
    document: &DocumentTree,
) -> String {
    let (usual, count) = usual_settings(form);
    let mut names = usual.clone();
    names.retain(|name| allowed.contains(name));
    let shown = match allowed {
        [first, ..] if !allowed.contains(&usual[0]) => std::slice::from_ref(first),
        _ => &usual[..count],
    };
    let entry = |name: &&str| example_entry(path, name, document);
    let example = join(shown.iter().map(entry), ", ");
    let names: Vec<String> = names.into_iter().map(quoted).collect();
    let list = list_names(&names, allowed.len());
    format!("the choices here are {list}\nfor example, `{example}`")
}

/// Replaces `$replica`, `$other`, `$client` and `$key` by names that the document declares, or that
/// it has by default.
pub(crate) fn with_own_names(example: &str, document: &DocumentTree) -> String {
    let root = DocumentPath::root();
    let name_at = |item: DocumentPath| {
        let name = document.scalar_text(&item.key("name"));
        name.or_else(|| document.scalar_text(&item))
    };
    let replica = |index| name_at(root.key("cluster").key("replicas").index(index));
    let keys = document.keys_in_order(&root.key("data"));
    let names = [
        ("$replica", replica(0), "a"),
        ("$other", replica(1).or_else(|| replica(0)), "b"),
        ("$client", name_at(root.key("clients").index(0)), "you"),
        ("$key", keys.first().map(|key| (*key).to_owned()), "x"),
    ];
    let is_plain = |name: &String| {
        name.chars()
            .all(|c| c.is_alphanumeric() || "_-.".contains(c))
    };
    names
        .into_iter()
        .fold(example.to_owned(), |text, (mark, name, default)| {
            text.replace(mark, name.filter(is_plain).as_deref().unwrap_or(default))
        })
}

/// Returns the text of the value at `path` if it is short and would mean the same between braces.
/// Otherwise returns [`ELLIPSIS`].
pub(crate) fn value_for_example<'a>(path: &DocumentPath, document: &'a DocumentTree) -> &'a str {
    let text = document.source_text(path).unwrap_or_default();
    let is_on_key_line = document.key_range(path).line == document.value_range(path).line;
    let fits_in_braces = text.starts_with(['[', '{', '"', '\''])
        || !(text.contains([',', '[', ']', '{', '}']) || text.contains(": "));
    let is_short = (1..=MAX_SHOWN).contains(&text.len()) && !text.contains(char::is_control);
    if is_on_key_line && fits_in_braces && is_short {
        text
    } else {
        ELLIPSIS
    }
}
