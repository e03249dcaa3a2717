//! Opens the files of latencies that `--set` names, and prints the notes about all such files.

use std::{
    collections::BTreeSet,
    io::{self, Write as _},
    sync::Mutex,
};

use laggard_preset::{
    latencies::{ExpandedText, expand_change},
    problem::DocumentErrors,
};
use laggard_screen::presets::find_preset_with_notes;
use laggard_sim::scenario::Scenario;

use crate::cli::{error::CliResult, input::ArgumentError};

/// Finds a preset, and prints the notes about the files of latencies that it names.
pub(in crate::cli) fn find_preset(argument: &str) -> Result<Scenario, DocumentErrors> {
    find_preset_with_notes(argument, report_once)
}

/// Replaces each file of latencies that the values of `option` name by the latencies in that file.
pub(in crate::cli) fn expand_changes(
    option: &'static str,
    changes: &[String],
) -> CliResult<Vec<String>> {
    let mut texts = Vec::new();
    for change in changes {
        let expanded = expand_change(change).map_err(|error| ArgumentError::InvalidChange {
            option,
            problem: error.to_string(),
        })?;
        report_once(&expanded);
        texts.push(expanded.text);
    }
    Ok(texts)
}

/// Prints each note only the first time, because a command may apply the same change many times.
fn report_once(expanded: &ExpandedText) {
    static REPORTED: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());
    for note in &expanded.notes {
        if REPORTED
            .lock()
            .is_ok_and(|mut reported| reported.insert(note.clone()))
        {
            let _ = writeln!(io::stderr(), "note: {note}");
        }
    }
}
