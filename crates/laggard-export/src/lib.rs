//! Exports runs for other programs. An export plays the script to its end and writes the whole
//! history as text, so it holds the whole run in memory. The same preset and seed give the same
//! bytes. Only [`run_lines`] writes a run line by line while it plays.
//!
//! ```text
//! shiviz   every event with a vector clock, for ShiViz
//! edn      operations and faults, as Jepsen and Knossos read them (and `laggard judge`)
//! json     operations and faults with every known detail
//! csv      a line for each operation
//! ```
//!
//! ```
//! use std::sync::Arc;
//!
//! use laggard_export::{ExportFormat, ExportedRun};
//!
//! let preset = "{title: One write, data: {x: 0}, script: [write: {key: x, value: 1}]}";
//! let scenario = Arc::new(laggard_preset::parse("example", preset.as_bytes())?);
//! let run = ExportedRun::from_scenario(&scenario, scenario.seed, ExportFormat::Csv);
//! let table = run.text(ExportFormat::Csv, None).expect("CSV can express every run");
//! assert_eq!(table.lines().count(), 2);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#![warn(missing_docs)]

mod csv;
mod edn;
mod json;
mod json_parts;
mod run;
pub mod run_lines;
mod shiviz;
mod words;

pub use json_parts::{PositionJson, json_document, json_line, value_json};
pub use run::{ExportError, ExportFormat, ExportedRun, ShivizLimit, find_key};

#[cfg(test)]
mod tests;
