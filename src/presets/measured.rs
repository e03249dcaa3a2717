//! Loads a preset together with the files of latencies that it names. Only a preset that the user
//! has named may read such files. A preset from a link or a journal may not.

use std::path::Path;

use laggard_preset::{
    latencies::{ExpandedText, expand_preset},
    problem::DocumentErrors,
};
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
    let errors = match crate::presets::find(argument) {
        Ok(scenario) => return Ok(scenario),
        Err(errors) => errors,
    };
    let is_measured = errors
        .list()
        .iter()
        .any(|error| error.path.keys().last() == Some("measured"));
    if !is_measured {
        return Err(errors);
    }

    // The parser refuses `measured`, so try again with the files' contents in its place.
    let source = errors.source();
    let folder = Path::new(argument).parent().unwrap_or(Path::new(""));
    let expanded = expand_preset(&source.name, &source.text, folder)?;
    report(&expanded);
    laggard_preset::parse(&source.name, expanded.text.as_bytes())
}
