//! Reads latencies that tools such as `ping`, `pgbench` or Prometheus have measured.
//!
//! [`Measurement::open`] reads one distribution from a file in any of the [`FORMATS`].
//! [`expand_preset`] and [`expand_change`] replace each `measured: {file: …}` in YAML by the
//! quantiles of that file.
//!
//! A reader uses every word and field of its format, or names it in a note, or refuses the file.

mod column;
mod format_error;
mod formats;
mod hdr_histogram;
mod ignored;
mod json_fields;
mod measurement;
mod open_telemetry;
mod ping;
mod preset_text;
mod prometheus;
mod series;
mod tool_output;
mod units;

pub use format_error::FormatError;
pub use formats::{FORMATS, FormatSupport, LatencyFormat};
pub use ignored::IgnoredText;
pub use measurement::{LatencyError, Measurement, OptionSyntax};
pub(crate) use preset_text::expand_document;
pub use preset_text::{ExpandError, ExpandedText, expand_change, expand_preset};
pub use series::{BucketPosition, LatencyRange, LatencySeries};
pub use units::{UnknownUnit, parse_unit};
