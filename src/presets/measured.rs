//! Loads a preset together with the files of latencies that it names. Only presets that the user named get here: never the
//! preset of a link or a journal.

use std::path::Path;

use laggard_preset::{
    latencies::{ExpandedText, expand_preset},
    problem::DocumentErrors,
};
use laggard_sim::scenario::Scenario;

/// [`crate::presets::find`], for a preset that may have `measured` latencies.
pub fn find_preset(argument: &str) -> Result<Scenario, DocumentErrors> {
    find_preset_with_notes(argument, |_| {})
}

/// As [`find_preset`]. `report` gets the notes about the files that were read.
pub fn find_preset_with_notes(
    argument: &str,
    report: fn(&ExpandedText),
) -> Result<Scenario, DocumentErrors> {
    // The engine refuses `measured`. The second attempt has the figures; other problems stay.
    crate::presets::find(argument).or_else(|problems| {
        let is_measured = problems
            .list()
            .iter()
            .any(|problem| problem.path.keys().last() == Some("measured"));
        if !is_measured {
            return Err(problems);
        }
        let source = problems.source();
        let folder = Path::new(argument).parent().unwrap_or(Path::new(""));
        let expanded = expand_preset(&source.name, &source.text, folder)?;
        report(&expanded);
        laggard_preset::parse(&source.name, expanded.text.as_bytes())
    })
}
