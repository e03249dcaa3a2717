//! The small generated parts: keys, settings, the first level and the columns of a sweep.

use anyhow::Result;
use laggard::{cli::settings_table, tui::keys};

use super::markdown::{Part, Table, code};
use crate::repository::read;

pub(super) fn parts() -> Result<Vec<Part>> {
    let first_level = format!("```yaml\n{}```", read("presets/levels/old-color.yaml")?);
    Ok(vec![
        Part::new("docs/keys.md", "keys", keys::markdown_table()),
        Part::new("docs/configuration.md", "settings", settings_table()),
        Part::new("docs/writing-levels.md", "level", first_level),
        Part::new("docs/sweeps.md", "columns", sweep_columns()),
    ])
}

fn sweep_columns() -> String {
    let mut table = Table::new(&["column", "meaning"]);
    for (name, meaning) in laggard_search::sweep::columns() {
        table.add_row(&[&code(name), meaning]);
    }
    table.finish()
}
