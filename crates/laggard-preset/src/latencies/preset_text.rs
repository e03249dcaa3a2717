//! Replaces `measured: {file: …}` in YAML by the quantiles of the file. So the text of a preset needs no other file, and
//! links, journals and saved sessions repeat the run anywhere. Every line keeps its number.

use std::{collections::BTreeMap, path::Path};

use laggard_sim::{
    Probability, SimDuration,
    units::{parse_share, write_duration, write_share},
};

use super::{
    measurement::{LatencyError, Measurement, OptionSyntax, parse_unit},
    series::{BucketPosition, LatencySeries},
};
use crate::{
    locate::{DocumentTree, MAX_BYTES},
    path::DocumentPath,
    problem::{DocumentError, DocumentErrors, quoted},
    read::read_text,
};

/// The keys whose value is a latency.
const LATENCY_KEYS: [&str; 2] = ["latency", "of"];
const OPTIONS: [&str; 4] = ["file", "unit", "series", "share"];

/// The quantiles above 90 %, in parts per million.
const TAIL_SHARES: [u32; 20] = [
    910_000, 920_000, 930_000, 940_000, 950_000, 960_000, 970_000, 975_000, 980_000, 985_000,
    990_000, 992_500, 995_000, 997_000, 998_000, 999_000, 999_500, 999_900, 999_990, 1_000_000,
];

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExpandedText {
    pub text: String,
    /// For each file, what was read.
    pub notes: Vec<String>,
}

/// Expands the preset `text`, which is called `name` in errors. Paths start at `folder`.
pub fn expand_preset(
    name: &str,
    text: &str,
    folder: &Path,
) -> Result<ExpandedText, DocumentErrors> {
    let (_, document) = read_text(name, text.as_bytes())?;
    expand(&document, "", folder).map_err(|(path, why)| {
        let (message, help) = why
            .split_once("\nhelp: ")
            .map_or((&*why, None), |(why, help)| (why, Some(help)));
        let mut error = DocumentError::new(path.clone(), message).at(document.key_range(&path));
        error.help = help.map(str::to_owned);
        DocumentErrors::one(document.source().clone(), error)
    })
}

/// Expands the value of a `PATH=VALUE`. Paths start at the working directory. A malformed change stays as it is.
pub fn expand_change(change: &str) -> Result<ExpandedText, String> {
    let parts = change
        .split_once('=')
        .filter(|(_, value)| value.contains("measured"));
    let parsed =
        parts.and_then(|(path, value)| Some((path, DocumentTree::new("", value.as_bytes()).ok()?)));
    let Some((path, document)) = parsed else {
        return Ok(ExpandedText {
            text: change.to_owned(),
            notes: Vec::new(),
        });
    };
    let value = expand(&document, path, Path::new("")).map_err(|(_, why)| why)?;
    Ok(ExpandedText {
        text: format!("{path}={}", value.text),
        ..value
    })
}

/// `root_path` is the setting that the whole document is the value of.
fn expand(
    document: &DocumentTree,
    root_path: &str,
    folder: &Path,
) -> Result<ExpandedText, (DocumentPath, String)> {
    let is_apply = |path: &DocumentPath| {
        root_path
            .split('.')
            .chain(path.keys())
            .any(|key| matches!(key, "apply" | "apply_at"))
    };
    let is_measured = |path: &DocumentPath| {
        let keys: Vec<&str> = root_path.split('.').chain(path.keys()).collect();
        matches!(keys[..], [.., key, "measured"] if LATENCY_KEYS.contains(&key) || is_apply(path))
    };
    // An alias gives one place several paths.
    let paths = document.paths().into_iter().filter(is_measured);
    let places: BTreeMap<usize, DocumentPath> = paths
        .map(|path| (document.key_range(&path).start, path))
        .collect();
    let source = &document.source().text;
    let mut text = String::new();
    let mut notes = Vec::new();
    let mut copied = 0;
    for (start, path) in places {
        // A link's file holds round trips. The time that a replica takes to apply a write has no way back.
        let usual_share = Probability::percent(if is_apply(&path) { 100 } else { 50 });
        let (quantiles, note) =
            read_link(document, (&path, usual_share), folder).map_err(|why| (path.clone(), why))?;
        let end = document.value_range(&path).end;
        let (Some(before), Some(replaced), ..=MAX_BYTES) = (
            source.get(copied..start),
            source.get(start..end),
            text.len(),
        ) else {
            return Err((
                path,
                "too many latencies are measured\nhelp: share one with `&name` and `*name`".into(),
            ));
        };
        text.extend([before, "empirical: {quantiles: [", &quantiles, "]}"]);
        for _ in replaced.matches('\n') {
            text.extend(["\n", &" ".repeat(document.key_range(&path).column)]);
        }
        notes.push(note);
        copied = end;
    }
    text.push_str(&source[copied..]);
    Ok(ExpandedText { text, notes })
}

/// The quantiles of one way as YAML, and a note on them.
fn read_link(
    document: &DocumentTree,
    (path, usual_share): (&DocumentPath, Probability),
    folder: &Path,
) -> Result<(String, String), String> {
    let option = |name: &str| document.scalar_text(&path.key(name));
    let has_known_options = document
        .keys_in_order(path)
        .iter()
        .all(|key| OPTIONS.contains(key));
    let file = option("file").filter(|_| has_known_options);
    let file =
        file.ok_or("`measured` takes a `file`, and may take `unit`, `series` and `share`")?;
    let unit = option("unit").map(|word| parse_unit(&word)).transpose()?;
    let share = option("share").map(|share| parse_share(&share)).transpose();
    let share = share
        .map_err(|error| format!("share: {error}"))?
        .and_then(Probability::new);
    let share = share.unwrap_or(usual_share);
    // A pipe or a device might never end.
    let place = Path::new(".").join(folder).join(&file);
    let measurement = if place.exists() && !place.is_file() {
        Err(LatencyError::Unreadable("it is no regular file".into()))
    } else {
        Measurement::open(&place, unit, option("series").as_deref())
    };
    let measurement = measurement.map_err(|error| error.describe(&file, OptionSyntax::Yaml))?;
    let mut lines = vec![
        format!("{}: {}", quoted(&file), measurement.summary().join(", ")),
        format!("Each delay is {share} of such a time, so none is longer than {share} of the max."),
    ];
    let is_wide = measurement.series.has_wide_buckets();
    lines.extend(
        is_wide.then(|| "Its buckets are wide; their values are spread evenly.".to_owned()),
    );
    lines.extend_from_slice(&measurement.series.notes);
    Ok((
        write_quantiles(&measurement.series, share),
        lines.join("\n      "),
    ))
}

/// As many quantiles lie below the median as above it: the screen shows the middle one as typical.
fn write_quantiles(series: &LatencySeries, share: Probability) -> String {
    let fraction = |parts: u32| f64::from(parts) / 1e6;
    let body = (0..40)
        .map(|step| step * 12_500)
        .chain((25..=45).map(|step| step * 20_000));
    let mut longest = 0;
    let quantile = |at: u32| {
        let nanos =
            series.value_at(fraction(at), BucketPosition::Spread) * fraction(share.per_million());
        let nanos = SimDuration::from_nanos_f64(nanos.round()).0;
        let last_digit = 10_u64.pow(nanos.max(1).ilog10().saturating_sub(3));
        longest = longest.max(nanos - nanos % last_digit);
        format!(
            "{{at: {}, is: {}}}",
            write_share(at),
            write_duration(longest)
        )
    };
    body.chain(TAIL_SHARES)
        .map(quantile)
        .collect::<Vec<_>>()
        .join(", ")
}
