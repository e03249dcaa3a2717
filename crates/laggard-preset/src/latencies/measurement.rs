//! Opens a file of latencies and takes one series from it. Asks for what the file cannot say.

use std::path::Path;

use laggard_sim::{SharedSort, SimDuration};

use super::{
    formats::{FORMATS, FormatSupport},
    series::{BucketPosition, LatencyRange, LatencySeries},
    tool_output::WITHOUT_QUEUE,
};
use crate::{
    file::LatencyUnit,
    files::{describe_io_error, read_input},
    problem::quoted,
};

const MAX_FILE_MIB: usize = 32;
/// A longer latency is taken for a mistake in the unit.
const MAX_LATENCY: SimDuration = SimDuration::secs(24 * 60 * 60);
const MAX_LISTED_SERIES: usize = 20;

/// Each unit with its word and its nanoseconds.
const UNITS: [(LatencyUnit, &str, f64); 4] = [
    (LatencyUnit::Ns, "ns", 1.0),
    (LatencyUnit::Us, "us", 1e3),
    (LatencyUnit::Ms, "ms", 1e6),
    (LatencyUnit::S, "s", 1e9),
];

/// One series of a file, in nanoseconds.
#[derive(Debug, Clone, PartialEq)]
pub struct Measurement {
    pub format: &'static str,
    pub series: LatencySeries,
}

#[derive(Debug, Clone, PartialEq)]
pub enum LatencyError {
    Unreadable(String),
    UnknownFormat,
    Refused {
        format: &'static str,
        why: &'static str,
        instead: &'static str,
    },
    Damaged {
        format: &'static str,
        why: String,
    },
    /// The user's choice, if any, fits none or several of these series.
    SeriesUnclear(Vec<String>),
    /// The file names no unit. This is its median.
    UnitMissing(f64),
    /// The file names this unit, and the user another.
    UnitDiffers(&'static str),
    TooLong,
}

/// How the user writes options: `--unit us` or `unit: us`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OptionSyntax {
    Flags,
    Yaml,
}

/// Parses `ns`, `us`, `ms` or `s`.
pub fn parse_unit(word: &str) -> Result<LatencyUnit, &'static str> {
    let found = UNITS.iter().find(|(_, name, _)| *name == word);
    found
        .map(|(unit, ..)| *unit)
        .ok_or("a unit is ns, us, ms or s")
}

impl Measurement {
    /// Reads the file at `path`; `-` is standard input. `series` is a name, or a part of only one name.
    pub fn open(
        path: &Path,
        unit: Option<LatencyUnit>,
        series: Option<&str>,
    ) -> Result<Self, LatencyError> {
        let bytes = read_input(path, MAX_FILE_MIB << 20);
        let bytes = bytes.map_err(|error| LatencyError::Unreadable(describe_io_error(&error)))?;
        if bytes.len() > MAX_FILE_MIB << 20 {
            return Err(LatencyError::Unreadable(format!(
                "it has more than {MAX_FILE_MIB} MiB"
            )));
        }
        Self::parse(
            String::from_utf8_lossy(&bytes).trim_start_matches('\u{feff}'),
            unit,
            series,
        )
    }

    /// As [`Self::open`], for the text of a file.
    pub fn parse(
        text: &str,
        unit: Option<LatencyUnit>,
        series: Option<&str>,
    ) -> Result<Self, LatencyError> {
        let known = FORMATS
            .iter()
            .find(|format| (format.matches)(text))
            .ok_or(LatencyError::UnknownFormat)?;
        let format = known.name;
        let (read, caveat) = match known.support {
            FormatSupport::Read { read, caveat } => (read, caveat),
            FormatSupport::Refused { why, instead } => {
                return Err(LatencyError::Refused {
                    format,
                    why,
                    instead,
                });
            }
        };
        let damaged = |why| LatencyError::Damaged { format, why };
        let mut all = read(text).map_err(damaged)?;
        all.retain(|series| !series.buckets.is_empty());
        if all.is_empty() {
            return Err(damaged("it holds no distribution of latencies".into()));
        }
        let mut series = choose_series(all, series)?;
        convert_to_nanos(&mut series, unit)?;
        if series.max().high.is_infinite() {
            let longest = SimDuration::from_nanos_f64(series.max().low);
            series.notes.push(format!(
                "Some took longer than {longest}, or were lost. They count as {longest}."
            ));
        }
        series
            .notes
            .extend((!caveat.is_empty()).then(|| caveat.to_owned()));
        Ok(Self { format, series })
    }

    /// The format, the series, and the quantiles that the file can tell.
    pub fn summary(&self) -> Vec<String> {
        let mut parts = vec![self.format.to_owned()];
        parts.extend(
            (!self.series.name.is_empty())
                .then(|| format!("series {}", printable(&self.series.name))),
        );
        parts.extend(self.series.count.map(|count| format!("count {count}")));
        let quantiles = [("median", 0.5), ("p99", 0.99), ("p99.9", 0.999)];
        let known = quantiles
            .iter()
            .filter_map(|(name, share)| Some((*name, self.series.quantile(*share)?)));
        let figures = known.chain([("max", self.series.max())]);
        parts.extend(figures.map(|(name, range)| format!("{name} {}", describe_range(range))));
        parts
    }
}

fn choose_series(
    mut all: Vec<LatencySeries>,
    wanted: Option<&str>,
) -> Result<LatencySeries, LatencyError> {
    // Two services of one export may use the same name.
    all.shared_sort_by(|one, other| one.name.cmp(&other.name));
    for same in all
        .chunk_by_mut(|one, other| one.name == other.name)
        .filter(|same| same.len() > 1)
    {
        (1..)
            .zip(same)
            .for_each(|(number, series)| series.name = format!("{}#{number}", series.name));
    }
    let exact = all
        .iter()
        .position(|series| series.name == wanted.unwrap_or(WITHOUT_QUEUE));
    let part = wanted.unwrap_or_default().to_lowercase();
    let partial: Vec<usize> = (0..all.len())
        .filter(|at| all[*at].name.to_lowercase().contains(&part))
        .collect();
    match (exact, &partial[..]) {
        (Some(at), _) | (None, &[at]) => Ok(all.swap_remove(at)),
        (None, []) => Err(LatencyError::SeriesUnclear(
            all.into_iter().map(|series| series.name).collect(),
        )),
        (None, _) => Err(LatencyError::SeriesUnclear(
            partial.iter().map(|at| all[*at].name.clone()).collect(),
        )),
    }
}

fn convert_to_nanos(
    series: &mut LatencySeries,
    given: Option<LatencyUnit>,
) -> Result<(), LatencyError> {
    let Some((unit, word, nanos)) = UNITS
        .into_iter()
        .find(|(unit, ..)| Some(*unit) == series.unit.or(given))
    else {
        return Err(LatencyError::UnitMissing(
            series.value_at(0.5, BucketPosition::Spread),
        ));
    };
    if given.is_some_and(|given| given != unit) {
        return Err(LatencyError::UnitDiffers(word));
    }
    series.unit = Some(LatencyUnit::Ns);
    for bucket in &mut series.buckets {
        bucket.range = LatencyRange {
            low: bucket.range.low * nanos,
            high: bucket.range.high * nanos,
        };
    }
    let is_plausible =
        series.value_at(1.0, BucketPosition::UpperEdge) <= MAX_LATENCY.as_nanos_f64();
    if is_plausible {
        Ok(())
    } else {
        Err(LatencyError::TooLong)
    }
}

/// One figure if the ends are within 1 % of each other.
fn describe_range(range: LatencyRange) -> String {
    let [low, high] =
        [range.low, range.high].map(|nanos| SimDuration::from_nanos_f64(nanos.round()));
    if range.high.is_infinite() {
        format!("above {low}")
    } else if range.high <= range.low * 1.01 {
        high.to_string()
    } else {
        format!("{low} to {high}")
    }
}

/// A name from a file must not steer the terminal.
fn printable(name: &str) -> String {
    name.chars()
        .filter(|letter| !letter.is_control())
        .take(200)
        .collect()
}

impl LatencyError {
    /// What is wrong with `file`, and in a second line what to try.
    pub fn describe(&self, file: &str, syntax: OptionSyntax) -> String {
        const ANY_TOOL: &str =
            "docs/staleness.md lists the formats; one number a line works for any tool";
        let file = quoted(file);
        let option = |name: &str, value: &str| match syntax {
            OptionSyntax::Flags => format!("--{name} {value}"),
            OptionSyntax::Yaml => format!("{name}: {value}"),
        };
        let series = option("series", "NAME");
        match self {
            Self::Unreadable(why) => format!("{file} cannot be read: {why}"),
            Self::UnknownFormat => {
                format!("{file} is in no known format of latencies\nhelp: {ANY_TOOL}")
            }
            Self::Refused {
                format,
                why,
                instead,
            } => {
                format!("{file} looks like {format}: {why}\nhelp: use {instead}")
            }
            Self::Damaged { format, why } => {
                format!("{file} looks like {format}, but {why}\nhelp: {ANY_TOOL}")
            }
            Self::SeriesUnclear(names) if names.iter().all(String::is_empty) => {
                format!("{file} has one series, without a name\nhelp: leave out `{series}`")
            }
            Self::SeriesUnclear(names) => {
                let mut lines = vec![format!(
                    "choose with `{series}`; a part of the name is enough"
                )];
                lines.extend(
                    names
                        .iter()
                        .take(MAX_LISTED_SERIES)
                        .map(|name| printable(name)),
                );
                let more = names.len().saturating_sub(MAX_LISTED_SERIES);
                lines.extend((more > 0).then(|| format!("and {more} more")));
                format!(
                    "which series of {file} is meant?\nhelp: {}",
                    lines.join("\n  ")
                )
            }
            Self::UnitMissing(median) => {
                let choices = UNITS.map(|(_, word, nanos)| {
                    let median = SimDuration::from_nanos_f64(median * nanos);
                    format!("\n  {:<10} {median}", option("unit", word))
                });
                format!(
                    "{file} does not name its unit\nhelp: say which; the median is then:{}",
                    choices.concat()
                )
            }
            Self::UnitDiffers(word) => {
                format!("the unit of {file} is {word}\nhelp: give no other unit")
            }
            Self::TooLong => {
                format!("{file} has latencies of more than a day\nhelp: is the unit right?")
            }
        }
    }
}
