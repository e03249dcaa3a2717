//! Reads the histograms of one OpenTelemetry (OTLP) export in JSON, with explicit or exponential
//! buckets.

use serde_json::Value;

use super::{
    FormatError, IgnoredText,
    json_fields::{self, ObjectFields},
    series::{LatencyBucket, LatencySeries, ReadResult, json_items, json_number, labelled_name},
};
use crate::file::LatencyUnit;

const FIELDS: [ObjectFields; 10] = [
    ObjectFields {
        of: "",
        needed: "resourceMetrics",
        unneeded: "",
    },
    ObjectFields {
        of: "resourceMetrics",
        needed: "scopeMetrics",
        unneeded: "resource schemaUrl",
    },
    ObjectFields {
        of: "scopeMetrics",
        needed: "metrics",
        unneeded: "scope schemaUrl",
    },
    ObjectFields {
        of: "metrics",
        needed: "name unit histogram|exponentialHistogram|sum|gauge|summary",
        unneeded: "description metadata",
    },
    ObjectFields {
        of: "histogram",
        needed: "dataPoints",
        unneeded: "aggregationTemporality",
    },
    ObjectFields {
        of: "exponentialHistogram",
        needed: "dataPoints",
        unneeded: "aggregationTemporality",
    },
    ObjectFields {
        of: "histogram.dataPoints",
        needed: "attributes count bucketCounts explicitBounds min max",
        unneeded: "startTimeUnixNano timeUnixNano sum exemplars flags",
    },
    ObjectFields {
        of: "exponentialHistogram.dataPoints",
        needed: "attributes count scale zeroCount positive min max",
        unneeded: "startTimeUnixNano timeUnixNano sum exemplars flags negative zeroThreshold",
    },
    ObjectFields {
        of: "positive",
        needed: "offset bucketCounts",
        unneeded: "",
    },
    ObjectFields {
        of: "attributes",
        needed: "key value",
        unneeded: "",
    },
];

pub(super) fn read_export(text: &str, ignored: &mut IgnoredText) -> ReadResult {
    let export = json_fields::parse(text, &FIELDS, ignored)?;
    let scopes = json_items(&export["resourceMetrics"])
        .iter()
        .flat_map(|resource| json_items(&resource["scopeMetrics"]));
    let mut series = Vec::new();
    for metric in scopes.flat_map(|scope| json_items(&scope["metrics"])) {
        let unit: Option<LatencyUnit> = serde_json::from_value(metric["unit"].clone()).ok();
        // Skip metrics that do not measure time.
        if unit.is_none() && metric["unit"].as_str().is_some_and(|unit| !unit.is_empty()) {
            continue;
        }
        let points = |kind: &str| json_items(&metric[kind]["dataPoints"]).iter();
        let explicit = points("histogram").map(|point| (point, explicit_buckets(point)));
        let exponential =
            points("exponentialHistogram").map(|point| (point, exponential_buckets(point)));
        for (point, buckets) in explicit.chain(exponential) {
            let labels: Vec<String> = json_items(&point["attributes"]).iter().map(label).collect();
            let name = labelled_name(metric["name"].as_str().unwrap_or_default(), &labels);
            let mut read = LatencySeries::from_buckets(&name, unit, buckets)?;
            if !is_whole(&read, point) {
                return Err(FormatError::UnevenBuckets(name));
            }
            narrow_ends(&mut read.buckets, point);
            series.push(read);
        }
    }
    Ok(series)
}

/// Returns true if `series` has all the values that its `point` counts. A point may have no buckets.
fn is_whole(series: &LatencySeries, point: &Value) -> bool {
    let counts = json_items(&point["bucketCounts"]).len();
    let fits_bounds = counts == 0 || counts == json_items(&point["explicitBounds"]).len() + 1;
    let count = json_number(&point["count"]);
    fits_bounds && (series.buckets.is_empty() || count.is_none() || count == series.count)
}

/// Formats an attribute as `key=value`.
fn label(attribute: &Value) -> String {
    let value = attribute["value"]
        .as_object()
        .and_then(|kinds| kinds.values().next())
        .unwrap_or(&Value::Null);
    format!(
        "{}={}",
        attribute["key"].as_str().unwrap_or_default(),
        value.to_string().trim_matches('"')
    )
}

/// Reads a numeric field. OTLP may leave out a field whose value is zero. Anything else than a
/// number becomes NaN, which no bucket accepts.
fn number(value: &Value) -> f64 {
    json_number(value).unwrap_or(if value.is_null() { 0.0 } else { f64::NAN })
}

fn explicit_buckets(point: &Value) -> Vec<LatencyBucket> {
    let bounds = json_items(&point["explicitBounds"]).iter().map(number);
    let upper_edges = bounds.chain([f64::INFINITY]);
    let counts = json_items(&point["bucketCounts"]).iter().map(number);

    let mut buckets = Vec::new();
    let mut low = 0.0;
    for (high, count) in upper_edges.zip(counts) {
        buckets.push(LatencyBucket::new(low, high, count));
        low = high;
    }
    buckets
}

/// Reads an exponential histogram, whose bucket `i` begins at 2^((offset + i) / 2^scale).
fn exponential_buckets(point: &Value) -> Vec<LatencyBucket> {
    let offset = number(&point["positive"]["offset"]);
    let steps = libm::exp2(number(&point["scale"]));
    let edge = |index: u32| libm::exp2((offset + f64::from(index)) / steps);
    let counts = (0..).zip(json_items(&point["positive"]["bucketCounts"]));
    let buckets = counts
        .map(|(index, count)| LatencyBucket::new(edge(index), edge(index + 1), number(count)));
    buckets
        .chain([LatencyBucket::new(0.0, 0.0, number(&point["zeroCount"]))])
        .collect()
}

/// Narrows the first and last bucket to the exact minimum and maximum, if the export has them.
fn narrow_ends(buckets: &mut [LatencyBucket], point: &Value) {
    let within = |bucket: &LatencyBucket, end: &str| {
        json_number(&point[end])
            .filter(|end| end.is_finite() && (bucket.range.low..=bucket.range.high).contains(end))
    };
    if let Some(first) = buckets.first_mut() {
        first.range.low = within(first, "min").unwrap_or(first.range.low);
    }
    if let Some(last) = buckets.last_mut()
        && let Some(max) = within(last, "max")
    {
        last.range.high = max;
        last.reaches_edge = true;
    }
}
