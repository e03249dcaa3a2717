//! The sources and presets of each system in `docs/systems.md`, from its profile.

use laggard_preset::systems::{PROFILES, SystemProfile};

use super::markdown::Part;

pub(super) fn parts() -> Vec<Part> {
    PROFILES
        .iter()
        .map(|profile| Part::new("docs/systems.md", profile.name, sources(profile)))
        .collect()
}

/// Returns the sources of one system's defaults, and the presets that use it.
fn sources(profile: &SystemProfile) -> String {
    let mut paragraphs = vec![format!(
        "Sources of `{}`: {}.",
        profile.name, profile.reference
    )];
    if !profile.presets.is_empty() {
        paragraphs.push(format!("Presets: `{}`.", profile.presets.join("`, `")));
    }
    paragraphs.join("\n\n")
}
