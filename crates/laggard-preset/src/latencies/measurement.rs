//! Opens a file of latencies and selects one series from it. If the file does not determine the
//! unit or the series, the error asks the user to specify it.

use std::{fmt, path::Path};

use laggard_sim::{SharedSort, SimDuration};
use laggard_support::{
    encoding::decode_lossy,
    io::{describe_io_error, read_input},
    text::is_unsafe_to_show,
};

use super::{
    FormatError, IgnoredText,
    column::{self, several_columns},
    formats::{FORMATS, FormatSupport},
    series::{BucketPosition, LatencyRange, LatencySeries},
    tool_output::WITHOUT_QUEUE,
    units::UNITS,
};
use crate::{
    file::LatencyUnit,
    problem::{DocumentError, quoted},
};

const MAX_FILE_MIB: usize = 32;
/// The longest plausible latency. A longer one suggests that the unit is wrong.
const MAX_LATENCY: SimDuration = SimDuration::secs(24 * 60 * 60);
const MAX_LISTED_SERIES: usize = 20;
/// This leaves room for the longest host name in a label of a metric.
const MAX_SHOWN_NAME: usize = 400;

/// One distribution of latencies that was read from a file.
#[derive(Debug, Clone, PartialEq)]
pub struct Measurement {
    /// The name of the file's format.
    pub format: &'static str,
    /// The distribution, in nanoseconds.
    pub series: LatencySeries,
}

/// The reason why a file did not yield a [`Measurement`].
///
/// [`Self::describe`] returns a message that names the file.
#[derive(Debug, Clone, PartialEq)]
pub enum LatencyError {
    /// The file cannot be opened or is too large. Holds the reason as a clause.
    Unreadable(String),
    /// None of the [`FORMATS`] matches the file.
    UnknownFormat,
    /// The format is known, but does not describe the latency of a link.
    Refused {
        /// The name of the format.
        format: &'static str,
        /// The reason, as a clause.
        why: &'static str,
        /// The tools that the user can run instead.
        instead: &'static str,
    },
    /// The format is supported, but the content is invalid.
    Damaged {
        /// The name of the format.
        format: &'static str,
        /// What is wrong with the content.
        why: FormatError,
    },
    /// The requested name matches no series or several. Holds the names to choose from.
    SeriesUnclear(Vec<String>),
    /// Neither the file nor the caller names a unit. Holds the median as the file states it.
    UnitMissing(f64),
    /// The file names this unit, and the caller named another.
    UnitDiffers(&'static str),
    /// A latency exceeds one day, so the unit is probably wrong.
    TooLong,
}

/// The syntax in which a help text shows options.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OptionSyntax {
    /// As on the command line: `--unit us`.
    Flags,
    /// As in a preset: `unit: us`.
    Yaml,
}

impl Measurement {
    /// Reads the file at `path`, or standard input if `path` is `-`.
    ///
    /// `unit` is needed if the file does not name its unit. `series` is needed if the file has
    /// several, and may be any part of a name that matches only one.
    ///
    /// # Errors
    /// Fails if the file cannot be read or exceeds 32 MiB, and otherwise as [`Self::parse`] does.
    pub fn open(
        path: &Path,
        unit: Option<LatencyUnit>,
        series: Option<&str>,
    ) -> Result<Self, LatencyError> {
        let bytes = read_input(path, MAX_FILE_MIB << 20);
        let bytes = bytes.map_err(|error| LatencyError::Unreadable(describe_io_error(&error)))?;
        if bytes.len() > MAX_FILE_MIB << 20 {
            return Err(LatencyError::Unreadable(format!(
                "it is larger than {MAX_FILE_MIB} MiB"
            )));
        }
        Self::parse(&decode_lossy(&bytes), unit, series)
    }

    /// Parses the text of a file. `unit` and `series` are as for [`Self::open`].
    ///
    /// # Errors
    /// Fails if the format is unknown or unsupported, if the content is damaged, or if the unit or
    /// the series cannot be determined.
    pub fn parse(
        text: &str,
        unit: Option<LatencyUnit>,
        series: Option<&str>,
    ) -> Result<Self, LatencyError> {
        let lower_case = text.to_ascii_lowercase();
        let table = || {
            let format = "a table";
            several_columns(text).map(|why| LatencyError::Damaged { format, why })
        };
        let known = FORMATS
            .iter()
            .find(|format| (format.matches)(&lower_case))
            .ok_or_else(|| table().unwrap_or(LatencyError::UnknownFormat))?;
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
        let mut ignored = IgnoredText::default();
        let mut all = read(text, &mut ignored).map_err(|why| match why {
            FormatError::InvalidNumber { .. } if format == column::NAME => {
                table().unwrap_or(damaged(why))
            }
            _ => damaged(why),
        })?;
        all.retain(|series| !series.buckets.is_empty());
        if all.is_empty() {
            return Err(damaged(FormatError::NoLatencies));
        }

        let mut series = choose_series(all, series)?;
        convert_to_nanos(&mut series, unit)?;
        series.notes.extend(ignored.note());
        if series.max().high.is_infinite() {
            let longest = SimDuration::from_nanos_f64(series.max().low);
            series.notes.push(format!(
                "Some took longer than {longest}, or were lost. They count as {longest}."
            ));
        }
        if !caveat.is_empty() {
            series.notes.push(caveat.to_owned());
        }
        Ok(Self { format, series })
    }

    /// Returns short phrases that describe the format, the series and the quantiles that are known.
    pub fn summary(&self) -> Vec<String> {
        let mut parts = vec![self.format.to_owned()];
        if !self.series.name.is_empty() {
            parts.push(format!("series {}", printable(&self.series.name)));
        }
        if let Some(count) = self.series.count {
            parts.push(format!("count {count}"));
        }
        for (name, share) in [("median", 0.5), ("p99", 0.99), ("p99.9", 0.999)] {
            if let Some(range) = self.series.quantile(share) {
                parts.push(format!("{name} {}", describe_range(range)));
            }
        }
        parts.push(format!("max {}", describe_range(self.series.max())));
        parts
    }
}

/// Returns the series whose name equals `wanted`, or else the only one whose name contains it.
fn choose_series(
    mut all: Vec<LatencySeries>,
    wanted: Option<&str>,
) -> Result<LatencySeries, LatencyError> {
    all.shared_sort_by(|one, other| one.name.cmp(&other.name));
    number_duplicate_names(&mut all);

    let exact_name = wanted.unwrap_or(WITHOUT_QUEUE);
    if let Some(index) = all.iter().position(|series| series.name == exact_name) {
        return Ok(all.swap_remove(index));
    }

    let part = wanted.unwrap_or_default().to_lowercase();
    let matches = |series: &LatencySeries| series.name.to_lowercase().contains(&part);
    if all.iter().any(matches) {
        all.retain(matches);
        if all.len() == 1 {
            return Ok(all.remove(0));
        }
    }
    let names = all.into_iter().map(|series| series.name).collect();
    Err(LatencyError::SeriesUnclear(names))
}

/// Appends `#1`, `#2`, … to equal names, which two services of one export may have.
fn number_duplicate_names(sorted: &mut [LatencySeries]) {
    for namesakes in sorted.chunk_by_mut(|one, other| one.name == other.name) {
        if namesakes.len() > 1 {
            for (index, series) in namesakes.iter_mut().enumerate() {
                series.name = format!("{}#{}", series.name, index + 1);
            }
        }
    }
}

fn convert_to_nanos(
    series: &mut LatencySeries,
    given: Option<LatencyUnit>,
) -> Result<(), LatencyError> {
    let unit = series.unit.or(given);
    let Some(info) = UNITS.into_iter().find(|info| Some(info.unit) == unit) else {
        let median = series.value_at(0.5, BucketPosition::Spread);
        return Err(LatencyError::UnitMissing(median));
    };
    if given.is_some_and(|given| given != info.unit) {
        return Err(LatencyError::UnitDiffers(info.symbol));
    }

    series.unit = Some(LatencyUnit::Ns);
    for bucket in &mut series.buckets {
        bucket.range.low *= info.nanos;
        bucket.range.high *= info.nanos;
    }

    let longest = series.value_at(1.0, BucketPosition::UpperEdge);
    if longest <= MAX_LATENCY.as_nanos_f64() {
        Ok(())
    } else {
        Err(LatencyError::TooLong)
    }
}

/// Formats a range of nanoseconds. Ends that differ by at most 1 % are shown as one duration.
fn describe_range(range: LatencyRange) -> String {
    let low = SimDuration::from_nanos_f64(range.low.round());
    let high = SimDuration::from_nanos_f64(range.high.round());
    if range.high.is_infinite() {
        format!("above {low}")
    } else if range.high <= range.low * 1.01 {
        high.to_string()
    } else {
        format!("{low} to {high}")
    }
}

/// Shortens a name from a file and removes its control characters, which a terminal would obey.
fn printable(name: &str) -> String {
    name.chars()
        .filter(|letter| !is_unsafe_to_show(*letter))
        .take(MAX_SHOWN_NAME)
        .collect()
}

impl LatencyError {
    /// Returns a message that says what is wrong with `file`. If there is something to try, it
    /// follows on a new line that begins with `help: `.
    pub fn describe(&self, file: &str, syntax: OptionSyntax) -> String {
        with_help_line(self.explain(&quoted(file), syntax))
    }

    /// Returns the message and the help for this error. `file` is inserted as it is.
    pub(super) fn explain(&self, file: &str, syntax: OptionSyntax) -> DocumentError {
        const ANY_TOOL: &str =
            "docs/staleness.md lists the formats; one number a line works for any tool";
        let option = |name: &str, value: &str| match syntax {
            OptionSyntax::Flags => format!("--{name} {value}"),
            OptionSyntax::Yaml => format!("{name}: {value}"),
        };
        let series = option("series", "NAME");
        let error = DocumentError::general;
        match self {
            Self::Unreadable(why) => error(format!("{file} cannot be read: {why}")),
            Self::UnknownFormat => {
                error(format!("{file} is not in a known latency format")).help(ANY_TOOL)
            }
            Self::Refused {
                format,
                why,
                instead,
            } => error(format!("{file} looks like {format}: {why}")).help(format!("use {instead}")),
            Self::Damaged { format, why } => {
                error(format!("{file} looks like {format}, but {why}")).help(ANY_TOOL)
            }
            Self::SeriesUnclear(names) if names.iter().all(String::is_empty) => {
                error(format!("{file} has one series, without a name"))
                    .help(format!("leave out `{series}`"))
            }
            Self::SeriesUnclear(names) => {
                let mut lines = vec![format!(
                    "choose one with `{series}`; part of the name is enough"
                )];
                let listed = names.iter().take(MAX_LISTED_SERIES);
                lines.extend(listed.map(|name| printable(name)));
                let more = names.len().saturating_sub(MAX_LISTED_SERIES);
                if more > 0 {
                    lines.push(format!("and {more} more"));
                }
                error(format!("which series in {file} do you mean?")).help(lines.join("\n  "))
            }
            Self::UnitMissing(median) => {
                let choices = UNITS.map(|info| {
                    let median = SimDuration::from_nanos_f64(median * info.nanos);
                    format!("\n  {:<10} {median}", option("unit", info.symbol))
                });
                let help = format!(
                    "specify the unit; the median would then be:{}",
                    choices.concat()
                );
                error(format!("{file} does not specify its unit")).help(help)
            }
            Self::UnitDiffers(word) => error(format!("the unit of {file} is {word}"))
                .help("do not specify a different unit"),
            Self::TooLong => {
                error(format!("{file} has latencies of more than a day")).help("is the unit right?")
            }
        }
    }
}

/// Returns the message of `error`, followed by its help on a line of its own.
fn with_help_line(error: DocumentError) -> String {
    match error.help {
        Some(help) => format!("{}\nhelp: {help}", error.message),
        None => error.message,
    }
}

impl fmt::Display for LatencyError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&with_help_line(
            self.explain("the file", OptionSyntax::Yaml),
        ))
    }
}

impl std::error::Error for LatencyError {}
