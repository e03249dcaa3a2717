//! The output of `laggard why`: it fits a small terminal, and each row can be reproduced.

use laggard_screen::presets::builtin_presets;
use laggard_testkit::{printed_changes, sample};
use unicode_width::UnicodeWidthStr as _;

use crate::many_runs::printed;

/// Returns the non-zero cells of a row, after its name. Columns are at least two spaces
/// apart. Zeros are dropped because a table omits a column that is zero in every row.
fn figures(line: &str) -> Vec<String> {
    let cells = line
        .split("  ")
        .map(str::trim)
        .filter(|cell| !cell.is_empty())
        .skip(1);
    cells
        .filter(|cell| !["0", "-"].contains(cell))
        .map(String::from)
        .collect()
}

#[test]
fn a_sweep_with_the_same_seeds_gives_each_row_again() {
    let cases = [
        ("postgres-saved-profile", "1..20"),
        ("tests/cases/stale-reads/replica-fix.yaml", "1..200"),
        ("lossy-network", "1..8"),
    ];
    for (preset, seeds) in sample(cases, 3) {
        let table = printed(&[&["why", preset, "--all", "--seeds", seeds]]);
        let changes = printed_changes(&table);
        assert!(changes.len() >= 2, "{table}");
        for (number, change) in (1..).zip(changes) {
            let start = format!("{number}. ");
            let expected = table.lines().rfind(|line| line.starts_with(&start));
            let sets: Vec<&str> = change
                .iter()
                .flat_map(|assignment| ["--set", assignment])
                .collect();
            let text = printed(&[&["sweep", preset, "--seeds", seeds], &sets]);
            let row = text
                .split("\n\n")
                .nth(1)
                .and_then(|paragraph| paragraph.lines().last());
            assert_eq!(
                figures(row.expect("a table")),
                figures(expected.expect("a row")),
                "{preset} with {change:?}"
            );
        }
    }
}

#[test]
fn the_cause_and_the_first_fix_of_every_built_in_preset_fit_a_small_terminal() {
    for (name, _) in sample(builtin_presets(), 16) {
        let why = printed(&[&["why", name]]);
        let cause = why
            .lines()
            .take_while(|line| !line.starts_with("1. "))
            .count();
        let fixes = why.lines().skip(cause);
        let first_fix = fixes.take_while(|line| !line.is_empty() && !line.starts_with("2. "));
        assert!(cause + first_fix.count() <= 24, "{name}:\n{why}");
        let with_table = printed(&[&["why", name, "--seeds", "1..4"]]);
        for text in [why, with_table] {
            assert!(
                text.lines().all(|line| line.width() <= 80),
                "{name}:\n{text}"
            );
        }
    }
}
