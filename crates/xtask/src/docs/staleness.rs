//! The list of file formats in `docs/staleness.md`.

use laggard_preset::latencies::{FORMATS, FormatSupport};

use super::markdown::Part;

pub(super) fn part() -> Part {
    let readable: Vec<String> = FORMATS
        .iter()
        .filter(|format| matches!(format.support, FormatSupport::Read { .. }))
        .map(|format| format!("- {}", format.name))
        .collect();
    Part::new("docs/staleness.md", "formats", readable.join("\n"))
}
