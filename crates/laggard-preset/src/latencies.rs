//! Floor 5: latencies that were measured elsewhere. Reads the files of common tools, puts their figures into presets, and
//! has the published fits. `docs/staleness.md` lists the formats.

mod formats;
mod hdr_histogram;
mod measurement;
mod open_telemetry;
mod preset_text;
mod prometheus;
mod series;
mod tool_output;

pub use formats::{FORMATS, FormatSupport, LatencyFormat};
pub use measurement::{LatencyError, Measurement, OptionSyntax, parse_unit};
pub use preset_text::{ExpandedText, expand_change, expand_preset};
pub use series::{BucketPosition, LatencyRange, LatencySeries};
