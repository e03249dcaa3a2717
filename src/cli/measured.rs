//! Opens the files of latencies that `--set` names, and prints the notes about all such files.

use std::{
    collections::BTreeSet,
    io::{self, Write as _},
    sync::Mutex,
};

use laggard_preset::{
    WithChanges as _,
    latencies::{ExpandedText, expand_change},
};
use laggard_sim::scenario::Scenario;

use crate::system::IS_WEB_PAGE;

/// [`Scenario::with_changes`], for values that may name files.
pub(super) fn change_with_files(
    scenario: &Scenario,
    changes: &[String],
) -> Result<Scenario, String> {
    if IS_WEB_PAGE {
        return scenario
            .with_changes(changes)
            .map_err(|error| error.to_string());
    }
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
pub(super) fn report_once(expanded: &ExpandedText) {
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
