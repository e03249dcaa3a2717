//! Replaces `measured: {file: …}` in YAML by the quantiles of that file.
//!
//! The resulting text needs no other file, so links, journals and saved sessions can repeat the run
//! anywhere. Every line keeps its number.

use std::{collections::BTreeMap, path::Path};

use laggard_sim::{
    Probability, SimDuration,
    units::{UnitError, parse_share, write_duration, write_share},
};
use thiserror::Error;

use super::{
    measurement::{LatencyError, Measurement, OptionSyntax},
    series::{BucketPosition, LatencySeries},
    units::{UnknownUnit, parse_unit},
};
use crate::{
    document::{DocumentPath, DocumentTree, MAX_BYTES},
    problem::{DocumentError, DocumentErrors, quoted},
    read::read_text,
};

/// The keys whose value is a latency.
const LATENCY_KEYS: [&str; 2] = ["latency", "of"];
/// The keys that `measured` accepts.
const OPTIONS: [&str; 4] = ["file", "unit", "series", "share"];

const TOO_LARGE: &str = "too many latencies are measured";
const TOO_LARGE_HELP: &str = "share one with `&name` and `*name`";

/// The quantiles above 90 %, in parts per million.
const TAIL_SHARES: [u32; 20] = [
    910_000, 920_000, 930_000, 940_000, 950_000, 960_000, 970_000, 975_000, 980_000, 985_000,
    990_000, 992_500, 995_000, 997_000, 998_000, 999_000, 999_500, 999_900, 999_990, 1_000_000,
];

/// A YAML text in which every `measured` has been replaced by quantiles.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExpandedText {
    /// The new text.
    pub text: String,
    /// One note for each file that was read, which describes its content to the user.
    pub notes: Vec<String>,
}

/// The reason why a `measured` setting cannot be replaced by quantiles.
///
/// If there is something to try, the message has a second line that begins with `help: `.
#[derive(Debug, Error)]
pub enum ExpandError {
    /// `file` is missing, or the same map has an unknown key.
    #[error("`measured` takes a `file`, and may take `unit`, `series` and `share`")]
    InvalidOptions,
    /// The value of `unit` is invalid.
    #[error(transparent)]
    InvalidUnit(#[from] UnknownUnit),
    /// The value of `share` is invalid.
    #[error("share: {0}")]
    InvalidShare(UnitError),
    /// The file cannot be used.
    #[error("{}", .error.describe(.file, OptionSyntax::Yaml))]
    InvalidFile {
        /// The path as the preset states it.
        file: String,
        /// What is wrong with the file.
        error: LatencyError,
    },
    /// The expanded text would exceed the size limit of a preset.
    #[error("{TOO_LARGE}\nhelp: {TOO_LARGE_HELP}")]
    TooLarge,
}

/// An error and the path of the `measured` setting that caused it.
struct LocatedError {
    path: DocumentPath,
    error: ExpandError,
}

/// Expands the preset `text`, which is called `name` in errors. Paths are relative to `folder`.
///
/// # Errors
/// Fails if the preset does not fit the schema, or if one of its files cannot be used.
pub fn expand_preset(
    name: &str,
    text: &str,
    folder: &Path,
) -> Result<ExpandedText, DocumentErrors> {
    let document = read_text(name, text.as_bytes())?.document;
    expand_document(&document, folder)
}

/// Like [`expand_preset`], for a preset that has been read already.
pub(crate) fn expand_document(
    document: &DocumentTree,
    folder: &Path,
) -> Result<ExpandedText, DocumentErrors> {
    expand(document, "", folder).map_err(|error| error.into_document_errors(document))
}

/// Expands the value of a change `PATH=VALUE`. Paths are relative to the working directory. A
/// malformed change is returned as it is.
///
/// # Errors
/// Fails if a `measured` setting is invalid or its file cannot be used.
pub fn expand_change(change: &str) -> Result<ExpandedText, ExpandError> {
    if let Some((path, value)) = change.split_once('=')
        && value.contains("measured")
        && let Ok(document) = DocumentTree::new("", value.as_bytes())
    {
        let mut expanded =
            expand(&document, path, Path::new("")).map_err(|located| located.error)?;
        expanded.text = format!("{path}={}", expanded.text);
        return Ok(expanded);
    }
    Ok(ExpandedText {
        text: change.to_owned(),
        notes: Vec::new(),
    })
}

impl LocatedError {
    fn into_document_errors(self, document: &DocumentTree) -> DocumentErrors {
        let range = document.key_range(&self.path);
        let mut error = match self.error {
            ExpandError::InvalidFile { file, error } => {
                error.explain(&quoted(&file), OptionSyntax::Yaml)
            }
            ExpandError::TooLarge => DocumentError::general(TOO_LARGE).help(TOO_LARGE_HELP),
            other => DocumentError::general(other.to_string()),
        };
        error.path = self.path;
        DocumentErrors::one(document.source().clone(), error.at(range))
    }
}

/// Expands `document`, which is the value of the setting `root_path` (empty for a whole preset).
fn expand(
    document: &DocumentTree,
    root_path: &str,
    folder: &Path,
) -> Result<ExpandedText, LocatedError> {
    let paths = document.has_key("measured").then(|| document.paths());
    // An alias gives one place in the text several paths, so the places are keyed by offset.
    let places: BTreeMap<usize, DocumentPath> = paths
        .into_iter()
        .flatten()
        .filter(|path| is_measured(&full_keys(root_path, path)))
        .map(|path| (document.key_range(&path).start, path))
        .collect();

    let source = &document.source().text;
    let mut text = String::new();
    let mut notes = Vec::new();
    let mut copied_until = 0;
    for (start, path) in places {
        let locate = |error| LocatedError {
            path: path.clone(),
            error,
        };

        // A measurement of a link is a round trip, so one way takes half of it. Applying a write
        // takes the whole measured time.
        let is_apply = is_apply_delay(&full_keys(root_path, &path));
        let default_share = Probability::percent(if is_apply { 100 } else { 50 });
        let measured =
            MeasuredFile::read(document, &path, default_share, folder).map_err(locate)?;

        let end = document.value_range(&path).end;
        let too_large = || locate(ExpandError::TooLarge);
        let before = source.get(copied_until..start).ok_or_else(too_large)?;
        let replaced = source.get(start..end).ok_or_else(too_large)?;
        if text.len() > MAX_BYTES {
            return Err(too_large());
        }

        let quantiles = write_quantiles(&measured.measurement.series, measured.share);
        text.extend([before, "empirical: {quantiles: [", &quantiles, "]}"]);
        // Keep the line breaks, so that later lines keep their numbers.
        for _ in replaced.matches('\n') {
            text.push('\n');
            text.push_str(&" ".repeat(document.key_range(&path).column));
        }
        notes.push(measured.note());
        copied_until = end;
    }
    text.push_str(&source[copied_until..]);
    Ok(ExpandedText { text, notes })
}

/// Returns the keys from the top of the preset down to `path`.
fn full_keys<'a>(root_path: &'a str, path: &'a DocumentPath) -> Vec<&'a str> {
    root_path.split('.').chain(path.keys()).collect()
}

/// Returns true if `keys` lead to a `measured` setting in a place that takes a latency.
fn is_measured(keys: &[&str]) -> bool {
    let [ancestors @ .., parent, "measured"] = keys else {
        return false;
    };
    // The keys directly under the setting `apply_at` are the names of replicas.
    if *parent == "apply_at" && !is_apply_delay(ancestors) {
        return false;
    }
    LATENCY_KEYS.contains(parent) || is_apply_delay(keys)
}

/// Returns true if `keys` lead into the time that a SQL replica takes to apply a write.
fn is_apply_delay(keys: &[&str]) -> bool {
    keys.contains(&"apply") || keys.contains(&"apply_at")
}

/// The content of the file that a `measured` setting names.
struct MeasuredFile {
    name: String,
    measurement: Measurement,
    /// The share of a measured time that counts as one simulated delay.
    share: Probability,
}

impl MeasuredFile {
    /// Reads the options of the `measured` setting at `path`, and opens its file.
    fn read(
        document: &DocumentTree,
        path: &DocumentPath,
        default_share: Probability,
        folder: &Path,
    ) -> Result<Self, ExpandError> {
        let keys = document.keys_in_order(path);
        if !keys.iter().all(|key| OPTIONS.contains(key)) {
            return Err(ExpandError::InvalidOptions);
        }
        let option = |name: &str| document.scalar_text(&path.key(name));
        let name = option("file").ok_or(ExpandError::InvalidOptions)?;
        let unit = option("unit")
            .map(|symbol| parse_unit(&symbol))
            .transpose()?;
        let share = match option("share") {
            Some(text) => {
                let per_million = parse_share(&text).map_err(ExpandError::InvalidShare)?;
                Probability::new(per_million).unwrap_or(default_share)
            }
            None => default_share,
        };

        // Only regular files are opened, because a pipe or a device might never end.
        let file_path = Path::new(".").join(folder).join(&name);
        let opened = if file_path.exists() && !file_path.is_file() {
            Err(LatencyError::Unreadable("it is not a regular file".into()))
        } else {
            Measurement::open(&file_path, unit, option("series").as_deref())
        };
        match opened {
            Ok(measurement) => Ok(Self {
                name,
                measurement,
                share,
            }),
            Err(error) => Err(ExpandError::InvalidFile { file: name, error }),
        }
    }

    /// Describes the file and its use to the user.
    fn note(&self) -> String {
        let share = self.share;
        let series = &self.measurement.series;
        let summary = self.measurement.summary().join(", ");
        let mut lines = vec![
            format!("{}: {summary}", quoted(&self.name)),
            format!(
                "Each delay is {share} of such a time, so none is longer than {share} of the max."
            ),
        ];
        if series.has_wide_buckets() {
            lines.push("Its buckets are wide; their values are spread evenly.".to_owned());
        }
        lines.extend_from_slice(&series.notes);
        lines.join("\n      ")
    }
}

/// Writes the quantiles of `series`, each multiplied by `share`, as the items of a YAML list.
///
/// The list has equally many quantiles below and above the median, because the screen shows its
/// middle item as the typical latency.
fn write_quantiles(series: &LatencySeries, share: Probability) -> String {
    let fraction = |per_million: u32| f64::from(per_million) / 1e6;
    let below_median = (0..500_000).step_by(12_500);
    let up_to_p90 = (500_000..=900_000).step_by(20_000);

    let mut items = Vec::new();
    let mut longest = 0;
    for at in below_median.chain(up_to_p90).chain(TAIL_SHARES) {
        let measured = series.value_at(fraction(at), BucketPosition::Spread);
        let delay = SimDuration::from_nanos_f64((measured * fraction(share.per_million())).round());
        // Quantiles must never decrease.
        longest = longest.max(keep_four_digits(delay.as_nanos()));
        items.push(format!(
            "{{at: {}, is: {}}}",
            write_share(at),
            write_duration(longest)
        ));
    }
    items.join(", ")
}

/// Rounds down to four significant digits.
fn keep_four_digits(number: u64) -> u64 {
    let last_digit = 10_u64.pow(number.max(1).ilog10().saturating_sub(3));
    number - number % last_digit
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_replica_may_be_named_measured() {
        let postgres = ["cluster", "replication", "postgres"];
        let is_file = |keys: &[&str]| is_measured(&[&postgres, keys].concat());

        assert!(!is_file(&["apply_at", "measured"]));
        assert!(is_file(&["apply_at", "measured", "measured"]));
        assert!(is_file(&["apply_at", "db2", "measured"]));
    }
}
