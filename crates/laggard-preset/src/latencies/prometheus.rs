//! Reads Prometheus histograms, from the text of `/metrics` or the JSON of `/api/v1/query`. The JSON
//! may hold classic or native histograms.

use std::collections::BTreeMap;

use laggard_sim::SharedSort;
use serde_json::Value;

use super::{
    FormatError, IgnoredText,
    json_fields::{self, ObjectFields},
    series::{
        LatencyBucket, LatencySeries, ReadResult, data_lines, is_number, json_items, json_number,
        labelled_name,
    },
};
use crate::{file::LatencyUnit, problem::quoted};

const FIELDS: [ObjectFields; 4] = [
    ObjectFields {
        of: "",
        needed: "data",
        unneeded: "status errorType error warnings infos",
    },
    ObjectFields {
        of: "data",
        needed: "resultType result",
        unneeded: "stats",
    },
    ObjectFields {
        of: "result",
        needed: "metric value|histogram|values|histograms",
        unneeded: "",
    },
    ObjectFields {
        of: "histogram",
        needed: "buckets",
        unneeded: "count sum",
    },
];

/// A bucket of a classic histogram.
struct CumulativeBucket {
    upper_edge: f64,
    /// The number of all values up to the edge, including those of lower buckets.
    count: f64,
}

/// The buckets of each series, by the name of the series.
type ClassicHistograms = BTreeMap<String, Vec<CumulativeBucket>>;

pub(super) fn read_text(text: &str, ignored: &mut IgnoredText) -> ReadResult {
    let mut histograms = ClassicHistograms::new();
    for (number, line) in data_lines(text) {
        let has_edge = ["{le=", ",le=", " le="]
            .iter()
            .any(|label| line.contains(label));
        if !has_edge && !line.contains("_bucket{") {
            if !is_sample(line) {
                ignored.add(line, number);
            }
            continue;
        }
        let invalid = || FormatError::InvalidBucket(number);
        let (name, rest) = line.split_once('{').ok_or_else(invalid)?;
        let name = name
            .trim_end()
            .strip_suffix("_bucket")
            .filter(|name| is_name(name));
        let (name, (labels, bucket)) = name.zip(parse_bucket(rest)).ok_or_else(invalid)?;
        histograms
            .entry(labelled_name(name, &labels))
            .or_default()
            .push(bucket);
    }
    classic_series(histograms)
}

fn is_name(word: &str) -> bool {
    !word.contains(char::is_whitespace)
}

/// Returns true if `line` has a value of some metric. Only those of buckets are needed.
fn is_sample(line: &str) -> bool {
    let (name, rest) = line.split_at(line.find(['{', ' ', '\t']).unwrap_or(0));
    let without_exemplar = rest.split(" # {").next().unwrap_or(rest);
    let after_labels = without_exemplar.rsplit('}').next().unwrap_or(rest);
    (!name.is_empty() || rest.starts_with('{')) && sample_value(after_labels).is_some()
}

/// Reads the end of a line, which has a value, and perhaps a time and an exemplar.
fn sample_value(text: &str) -> Option<f64> {
    let mut words = text.split('#').next()?.split_whitespace();
    let value = words.next()?.parse().ok()?;
    (words.next().is_none_or(is_number) && words.next().is_none()).then_some(value)
}

/// Parses `job="web",le="0.5"} 400` into the labels other than `le`, and the bucket.
fn parse_bucket(mut rest: &str) -> Option<(Vec<String>, CumulativeBucket)> {
    let mut labels = Vec::new();
    let mut upper_edge = None;
    loop {
        rest = rest.trim_start_matches([',', ' ']);
        if let Some(count) = rest.strip_prefix('}') {
            let bucket = CumulativeBucket {
                upper_edge: upper_edge?,
                count: sample_value(count)?,
            };
            return Some((labels, bucket));
        }

        let (label, after_quote) = rest.split_once("=\"").filter(|(label, _)| is_name(label))?;
        let end = find_closing_quote(after_quote)?;
        let value = &after_quote[..end];
        if label == "le" {
            upper_edge = value.parse().ok();
        } else {
            labels.push(format!("{label}={value}"));
        }
        rest = &after_quote[end + 1..];
    }
}

/// Returns the offset of the first `"` that no backslash escapes.
fn find_closing_quote(text: &str) -> Option<usize> {
    let mut is_escaped = false;
    for (offset, character) in text.char_indices() {
        if character == '"' && !is_escaped {
            return Some(offset);
        }
        is_escaped = character == '\\' && !is_escaped;
    }
    None
}

pub(super) fn read_json(text: &str, ignored: &mut IgnoredText) -> ReadResult {
    let response = json_fields::parse(text, &FIELDS, ignored)?;
    if response["data"]["resultType"] != "vector" {
        return Err(FormatError::NotAVector);
    }

    let mut classic = ClassicHistograms::new();
    let mut series = Vec::new();
    for result in json_items(&response["data"]["result"]) {
        let name = series_name(&result["metric"]);
        if let Some(upper_edge) = json_number(&result["metric"]["le"])
            && let Some(count) = json_number(&result["value"][1])
        {
            let bucket = CumulativeBucket { upper_edge, count };
            classic.entry(name).or_default().push(bucket);
        } else if result.get("histogram").is_none() {
            let metric = result["metric"]["__name__"].as_str().unwrap_or_default();
            if metric.ends_with("_bucket") || result["metric"].get("le").is_some() {
                return Err(FormatError::IncompleteBucket(name));
            }
            if !metric.ends_with("_sum") && !metric.ends_with("_count") {
                ignored.push(format!("the series {}", quoted(&name)));
            }
        } else if !is_about_sizes(&name) {
            series.push(native_series(&name, &result["histogram"][1])?);
        }
    }
    series.extend(classic_series(classic)?);
    Ok(series)
}

/// Returns `name{label=value,…}` for the `metric` of a query result, without the label `le`.
fn series_name(metric: &Value) -> String {
    let mut labels = Vec::new();
    if let Value::Object(entries) = metric {
        for (label, value) in entries {
            if label != "__name__" && label != "le" {
                labels.push(format!("{label}={}", value.as_str().unwrap_or_default()));
            }
        }
    }
    let name = metric["__name__"].as_str().unwrap_or_default();
    labelled_name(name.trim_end_matches("_bucket"), &labels)
}

/// Converts a native histogram, whose buckets are `[boundary rule, low, high, count]`.
fn native_series(name: &str, histogram: &Value) -> Result<LatencySeries, FormatError> {
    let mut buckets = Vec::new();
    for cells in json_items(&histogram["buckets"]) {
        let cell = |index: usize| {
            json_number(&cells[index]).ok_or_else(|| FormatError::IncompleteBucket(name.to_owned()))
        };
        // The bucket that contains zero has a negative lower edge.
        let low = cell(1)?.max(0.0);
        buckets.push(LatencyBucket::new(low, cell(2)?, cell(3)?));
    }
    LatencySeries::from_buckets(name, unit_of(name), buckets)
}

/// Converts the classic histograms. A histogram with only the bucket up to infinity is skipped, because a native
/// histogram looks like that in the classic format.
fn classic_series(histograms: ClassicHistograms) -> ReadResult {
    histograms
        .into_iter()
        .filter(|(name, buckets)| {
            buckets.iter().any(|bucket| bucket.upper_edge.is_finite()) && !is_about_sizes(name)
        })
        .map(|(name, buckets)| from_cumulative(name, buckets))
        .collect()
}

fn from_cumulative(
    name: String,
    mut cumulative: Vec<CumulativeBucket>,
) -> Result<LatencySeries, FormatError> {
    cumulative.shared_sort_by(|one, other| one.upper_edge.total_cmp(&other.upper_edge));
    let repeats_an_edge = cumulative
        .windows(2)
        .any(|pair| pair[0].upper_edge >= pair[1].upper_edge);
    let lacks_infinity = cumulative
        .last()
        .is_none_or(|last| last.upper_edge.is_finite());
    if repeats_an_edge || lacks_infinity {
        return Err(FormatError::InvalidEdges(name));
    }

    let mut buckets = Vec::new();
    let mut lower_edge = 0.0;
    let mut count_below = 0.0;
    for CumulativeBucket { upper_edge, count } in cumulative {
        // Rates are rounded, so a count may be slightly lower than the one before it.
        if count < count_below * 0.999 {
            return Err(FormatError::NotCumulative(name));
        }
        let own_count = if count < count_below {
            0.0
        } else {
            count - count_below
        };
        buckets.push(LatencyBucket::new(lower_edge, upper_edge, own_count));
        lower_edge = upper_edge.max(0.0);
        count_below = count.max(count_below);
    }
    LatencySeries::from_buckets(&name, unit_of(&name), buckets)
}

/// Returns the last word of a metric's name, which by convention is its unit.
fn last_word(name: &str) -> &str {
    name.split('{')
        .next()
        .and_then(|name| name.rsplit('_').next())
        .unwrap_or_default()
}

fn is_about_sizes(name: &str) -> bool {
    last_word(name) == "bytes"
}

fn unit_of(name: &str) -> Option<LatencyUnit> {
    match last_word(name) {
        "seconds" => Some(LatencyUnit::S),
        "milliseconds" => Some(LatencyUnit::Ms),
        "microseconds" => Some(LatencyUnit::Us),
        "nanoseconds" => Some(LatencyUnit::Ns),
        _ => None,
    }
}
