//! `docs/systems.md` is complete for each profile of a real system.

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
        let (before_table, _) = page
            .split_once(&format!("<!-- {} -->", profile.name))
            .expect("the system has a table");
        let (_, section) = before_table
            .rsplit_once("\n## ")
            .expect("the system has a section");
        assert!(section.contains("**Simplified.**"), "{section}");
    }
}
