//! The small generated parts: keys, settings, the first level and the columns of a sweep.

use anyhow::Result;
use laggard::cli::settings_table;
use laggard_preset::file::Citation;
use laggard_screen::{
    presets::{Coverage, builtin_presets, builtin_text, other_examples},
    tui::keys,
};

use super::markdown::{Part, Table, code};
use crate::repository::read;

pub(super) fn parts() -> Result<Vec<Part>> {
    let first_level = format!("```yaml\n{}```", read("presets/levels/old-color.yaml")?);
    let [other_commands, missing] = examples_without_preset();
    Ok(vec![
        Part::new("docs/keys.md", "keys", keys::markdown_table()),
        Part::new("docs/configuration.md", "settings", settings_table()),
        Part::new("docs/play.md", "level", first_level),
        Part::new("docs/many-runs.md", "columns", sweep_columns()),
        Part::new("docs/textbooks.md", "examples", retold_examples()),
        Part::new("docs/textbooks.md", "other-commands", other_commands),
        Part::new("docs/textbooks.md", "missing", missing),
    ])
}

/// Returns the table from each cited example to its command, by source and then by number.
fn retold_examples() -> String {
    let mut rows = Vec::new();
    for (name, _) in builtin_presets() {
        let citations = Citation::all_in(builtin_text(name).unwrap_or_default());
        rows.extend(citations.into_iter().map(|citation| (citation, name)));
    }
    rows.sort_by_cached_key(|(citation, _)| {
        let place = citation.place.as_deref().unwrap_or_default();
        let numbers = place.split(|c: char| !c.is_ascii_digit());
        let numbers: Vec<u32> = numbers.filter_map(|it| it.parse().ok()).collect();
        (citation.source.to_lowercase(), numbers)
    });
    let mut table = Table::new(&["source", "example", "command", "what differs"]);
    for (citation, name) in rows {
        table.add_row(&[
            source_and_place(&citation),
            citation.example,
            code(&format!("laggard {name}")),
            citation.differs.unwrap_or_default(),
        ]);
    }
    table.finish()
}

/// Returns the table of the examples that another command shows, and that of the missing ones.
fn examples_without_preset() -> [String; 2] {
    let mut shown = Table::new(&["source", "example", "command"]);
    let mut missing = Table::new(&["source", "example", "what is missing", "the nearest"]);
    for other in other_examples() {
        let source = source_and_place(&other.citation);
        let example = other.citation.example;
        let command = code(&other.command);
        match other.coverage {
            Coverage::Page(page) => {
                shown.add_row(&[source, example, format!("[{command}]({page})")]);
            }
            Coverage::Missing(what) => {
                missing.add_row(&[source, example, what, command]);
            }
        }
    }
    [shown.finish(), missing.finish()]
}

fn source_and_place(citation: &Citation) -> String {
    match &citation.place {
        Some(place) => format!("{}, {place}", citation.source),
        None => citation.source.clone(),
    }
}

fn sweep_columns() -> String {
    let mut table = Table::new(&["column", "meaning"]);
    for (name, meaning) in laggard_search::sweep::columns() {
        table.add_row(&[&code(name), meaning]);
    }
    table.finish()
}
