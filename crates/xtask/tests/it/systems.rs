//! The book is complete for each profile of a real system, and the settings for systems without a
//! profile are tested.

use laggard_preset::systems::PROFILES;
use laggard_screen::presets::builtin_text;

use crate::support::{files_below, read, root};

#[test]
fn every_preset_that_a_profile_names_is_built_in() {
    for profile in PROFILES.iter() {
        for preset in &profile.presets {
            assert!(builtin_text(preset).is_some(), "{preset}");
        }
    }
}

#[test]
fn the_index_names_every_system() {
    let index = read("docs/systems.md");
    for profile in PROFILES.iter() {
        let name = format!("`{}`", profile.name);
        assert!(index.contains(&name), "docs/systems.md lacks {name}");
    }
}

/// A page has either one such list for all its systems, or one in the section of each.
#[test]
fn every_system_has_a_list_of_what_is_simplified() {
    let paths = files_below(&root().join("docs"), "md");
    let pages: Vec<String> = paths.iter().map(read).collect();
    for profile in PROFILES.iter() {
        let marker = format!("<!-- /{} -->", profile.name);
        let (_, rest) = pages
            .iter()
            .find_map(|page| page.split_once(&marker))
            .expect("a page has the sources of the system");
        let (section, _) = rest.split_once("\n## ").unwrap_or((rest, ""));
        assert!(
            section.contains("**Simplified.**") || rest.contains("\n## What is simplified"),
            "{} has no simplifications",
            profile.name
        );
    }
}

/// The runner of the cases checks what each case does with these settings.
#[test]
fn the_settings_for_each_unlisted_system_are_those_of_its_case() {
    let page = read("docs/other-systems.md");
    let rows: Vec<&str> = page
        .lines()
        .filter(|line| line.starts_with("| ") && !line.starts_with("| system |"))
        .collect();
    assert!(!rows.is_empty(), "the page has no table");

    for row in rows {
        let cells: Vec<&str> = row.trim_matches('|').split('|').map(str::trim).collect();
        let [_, settings, .., name] = cells[..] else {
            panic!("this row lacks a column: {row}");
        };
        let case = read(format!("tests/cases/unlisted/{name}.yaml"));
        assert!(settings.contains('`'), "{name} has no settings");
        for setting in settings.split('`').skip(1).step_by(2) {
            let has_setting = [',', '}', '\n']
                .iter()
                .any(|end| case.contains(&format!("{setting}{end}")));
            assert!(has_setting, "the case {name} lacks `{setting}`");
        }
    }
}
