//! Loads a preset together with the files of latencies that it names. Only a preset that the user
//! has named may read such files. A preset from a link or a journal may not.

use laggard_preset::{latencies::ExpandedText, problem::DocumentErrors};
use laggard_sim::scenario::Scenario;

/// Like [`crate::presets::find`], but the preset may have `measured` latencies.
pub fn find_preset(argument: &str) -> Result<Scenario, DocumentErrors> {
    find_preset_with_notes(argument, |_| {})
}

/// Like [`find_preset`], and passes the notes about the files that were read to `report`.
pub fn find_preset_with_notes(
    argument: &str,
    report: fn(&ExpandedText),
) -> Result<Scenario, DocumentErrors> {
    super::find_with(argument, &|path| {
        laggard_preset::load_with_latencies(path, report)
    })
}
