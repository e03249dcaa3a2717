//! `docs/systems.md` is complete for each profile of a real system, and the settings for systems
//! without a profile are tested.

use laggard::presets::builtin_text;
use laggard_preset::systems::PROFILES;

use crate::support::read;

#[test]
fn every_preset_that_a_profile_names_is_built_in() {
    for profile in PROFILES.iter() {
        for preset in &profile.presets {
            assert!(builtin_text(preset).is_some(), "{preset}");
        }
    }
}

#[test]
fn every_system_has_a_paragraph_about_what_is_simplified() {
    let page = read("docs/systems.md");
    for profile in PROFILES.iter() {
        let (before_sources, _) = page
            .split_once(&format!("<!-- {} -->", profile.name))
            .expect("the system has sources");
        let (_, section) = before_sources
            .rsplit_once("\n## ")
            .expect("the system has a section");
        assert!(section.contains("**Simplified.**"), "{section}");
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
