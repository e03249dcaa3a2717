//! Reads the histograms of Prometheus: the text of `/metrics`, and the JSON of `/api/v1/query`, classic or native.

use std::collections::BTreeMap;

use laggard_sim::SharedSort;
use serde_json::Value;

use super::series::{
    LatencyBucket, LatencySeries, ReadResult, data_lines, json_items, json_number, labelled_name,
};
use crate::{file::LatencyUnit, problem::quoted};

/// For each series its upper edges, each with the count of all values up to it.
type ClassicHistograms = BTreeMap<String, Vec<(f64, f64)>>;

pub(super) fn read_text(text: &str) -> ReadResult {
    let mut histograms = ClassicHistograms::new();
    for (number, line) in data_lines(text) {
        let Some((name, rest)) = line.split_once("_bucket{") else {
            continue;
        };
        let (labels, point) =
            parse_bucket(rest).ok_or_else(|| format!("line {number} is no bucket"))?;
        histograms
            .entry(labelled_name(name, &labels))
            .or_default()
            .push(point);
    }
    classic_series(histograms)
}

/// Parses `job="web",le="0.5"} 400` into the other labels, the edge and the count.
fn parse_bucket(mut rest: &str) -> Option<(Vec<String>, (f64, f64))> {
    let mut labels = Vec::new();
    let mut edge = None;
    loop {
        rest = rest.trim_start_matches([',', ' ']);
        if let Some(count) = rest.strip_prefix('}') {
            return Some((
                labels,
                (edge?, count.split_whitespace().next()?.parse().ok()?),
            ));
        }
        let (label, after) = rest.split_once("=\"")?;
        let mut is_escaped = false;
        let end = after.find(|letter| {
            let is_end = letter == '"' && !is_escaped;
            is_escaped = letter == '\\' && !is_escaped;
            is_end
        })?;
        match label {
            "le" => edge = after[..end].parse().ok(),
            _ => labels.push(format!("{label}={}", &after[..end])),
        }
        rest = &after[end + 1..];
    }
}

pub(super) fn read_json(text: &str) -> ReadResult {
    let answer: Value = serde_json::from_str(text).map_err(|error| error.to_string())?;
    if answer["data"]["resultType"] != "vector" {
        return Err("its result is no vector; ask /api/v1/query for one instant".into());
    }
    let mut classic = ClassicHistograms::new();
    let mut series = Vec::new();
    for result in json_items(&answer["data"]["result"]) {
        let metric = &result["metric"];
        let labels = metric.as_object().into_iter().flatten();
        let labels = labels.filter(|(label, _)| !["__name__", "le"].contains(&label.as_str()));
        let labels: Vec<String> = labels
            .map(|(label, value)| format!("{label}={}", value.as_str().unwrap_or_default()))
            .collect();
        let name = metric["__name__"]
            .as_str()
            .unwrap_or_default()
            .trim_end_matches("_bucket");
        let name = labelled_name(name, &labels);
        if let Some(point) = json_number(&metric["le"]).zip(json_number(&result["value"][1])) {
            classic.entry(name).or_default().push(point);
        } else if !is_about_sizes(&name) {
            // The bucket around zero begins below it.
            let bucket = |cells: &Value| {
                let [low, high, count] = [1, 2, 3].map(|cell| json_number(&cells[cell]));
                Some(LatencyBucket::new(low?.max(0.0), high?, count?))
            };
            let buckets: Option<Vec<_>> = json_items(&result["histogram"][1]["buckets"])
                .iter()
                .map(bucket)
                .collect();
            let buckets =
                buckets.ok_or_else(|| format!("a bucket of {} lacks a number", quoted(&name)))?;
            series.push(LatencySeries::from_buckets(&name, unit_of(&name), buckets)?);
        }
    }
    series.extend(classic_series(classic)?);
    Ok(series)
}

/// A native histogram has only the edge `+Inf` here, and is left out.
fn classic_series(histograms: ClassicHistograms) -> ReadResult {
    let series = |(name, mut points): (String, Vec<(f64, f64)>)| {
        points.shared_sort_by(|one, other| one.0.total_cmp(&other.0));
        let is_repeated = points.windows(2).any(|pair| pair[0].0 >= pair[1].0);
        if is_repeated || points.last().is_none_or(|(edge, _)| edge.is_finite()) {
            return Err(format!(
                "{} needs each edge once, up to +Inf",
                quoted(&name)
            ));
        }
        let mut buckets = Vec::new();
        let mut low = 0.0;
        let mut below = 0.0;
        for (high, count) in points {
            // Rates are rounded, so a count may fall by a little.
            if count < below * 0.999 {
                return Err(format!(
                    "the counts of {} are not cumulative",
                    quoted(&name)
                ));
            }
            buckets.push(LatencyBucket::new(
                low,
                high,
                if count < below { 0.0 } else { count - below },
            ));
            (low, below) = (high.max(0.0), count.max(below));
        }
        LatencySeries::from_buckets(&name, unit_of(&name), buckets)
    };
    histograms
        .into_iter()
        .filter(|(name, points)| points.len() > 1 && !is_about_sizes(name))
        .map(series)
        .collect()
}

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
