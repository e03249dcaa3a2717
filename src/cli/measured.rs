//! Opens the files of latencies that `--set` names, and prints the notes about all such files.

use std::{
    collections::BTreeSet,
    io::{self, Write as _},
    sync::Mutex,
};

use laggard_preset::{
    WithChanges as _,
    latencies::{ExpandedText, expand_change},
    problem::DocumentErrors,
};
use laggard_sim::scenario::Scenario;

use crate::presets::find_preset_with_notes;

/// Finds a preset, and prints the notes about the files of latencies that it names.
pub(super) fn find_preset(argument: &str) -> Result<Scenario, DocumentErrors> {
    find_preset_with_notes(argument, report_once)
}

/// [`Scenario::with_changes`], for values that may name files.
pub(super) fn change_preset(scenario: &Scenario, changes: &[String]) -> Result<Scenario, String> {
    let expand = |change: &String| {
        expand_change(change)
            .inspect(report_once)
            .map(|expanded| expanded.text)
            .map_err(|error| error.to_string())
    };
    let expanded = changes.iter().map(expand).collect::<Result<Vec<_>, _>>()?;
    // Errors quote the changes as the user wrote them.
    scenario.with_changes(&expanded).map_err(|error| {
        error
            .to_string()
            .replace(&expanded.join(" "), &changes.join(" "))
    })
}

/// A command may apply the same change many times.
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
