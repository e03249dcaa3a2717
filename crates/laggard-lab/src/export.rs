//! Exports runs for other programs. An export plays the script to its end and writes the whole
//! history as text, so it holds the whole run in memory. The same preset and seed give the same
//! bytes.
//!
//! ```text
//! shiviz   every event with a vector clock, for ShiViz
//! edn      operations and faults, as Jepsen and Knossos read them (and `laggard judge`)
//! json     operations and faults with every known detail
//! csv      a line for each operation
//! ```

mod csv;
mod edn;
mod json;
mod json_parts;
mod run;
mod shiviz;
mod words;

pub use json_parts::{PositionJson, json_document, json_line, value_json};
pub use run::{ExportError, ExportFormat, ExportedRun, find_key};

#[cfg(test)]
mod tests;
