//! The tables of `docs/systems.md`, from the profiles of the real systems.

use laggard_preset::systems::{PROFILES, SystemProfile, all_settings};

use super::markdown::{Part, Table, code};

const PAGE: &str = "docs/systems.md";

pub(super) fn parts() -> Vec<Part> {
    let mut parts = vec![Part::new(PAGE, "table", overview())];
    for profile in PROFILES.iter() {
        parts.push(Part::new(PAGE, profile.name, defaults(profile)));
    }
    parts
}

/// Returns a table with a column for each system and a row for each setting.
fn overview() -> String {
    let mut headings = vec!["setting"];
    headings.extend(PROFILES.iter().map(|profile| profile.name));

    let mut table = Table::new(&headings);
    for setting in all_settings() {
        let mut cells = vec![code(setting.short_path())];
        for profile in PROFILES.iter() {
            cells.push(overview_cell(profile, &setting.path));
        }
        table.add_row(&cells);
    }
    table.finish()
}

/// Returns the value of a setting, with a star if the system does not document it.
fn overview_cell(profile: &SystemProfile, path: &str) -> String {
    match profile.setting(path) {
        Some(setting) if setting.our_reason().is_some() => format!("`{}`\\*", setting.value),
        Some(setting) => code(setting.value),
        None => "-".to_owned(),
    }
}

/// Returns the defaults of one system with their sources, and the presets that use it.
fn defaults(profile: &SystemProfile) -> String {
    let mut table = Table::new(&["setting", "default", "source"]);
    for setting in profile.settings() {
        table.add_row(&[
            code(&setting.path),
            code(setting.value),
            setting.source.to_owned(),
        ]);
    }

    let mut paragraphs = vec![format!("Sources: {}.", profile.reference), table.finish()];
    if !profile.presets.is_empty() {
        paragraphs.push(format!("Presets: `{}`.", profile.presets.join("`, `")));
    }
    paragraphs.join("\n\n")
}
