//! Checks that each help which offers a stand-in has a case that follows it.

use std::collections::BTreeSet;

use laggard_preset::systems::PROFILES;
use laggard_sim::scenario::DataFeature;
use strum::VariantArray as _;

use crate::case::Case;

/// Returns what is wrong with the comments `# follows: HELP` of the `cases`.
pub(crate) fn problems(cases: &[Case]) -> Vec<String> {
    let mut problems = Vec::new();
    let helps = help_lines();
    for help in &helps {
        let follows = |case: &&Case| case.notes("follows").any(|note| note == *help);
        let written: BTreeSet<&str> = cases
            .iter()
            .filter(follows)
            .flat_map(Case::yaml_lines)
            .flat_map(words)
            .collect();
        let code = help.split('`').skip(1).step_by(2);
        if written.is_empty() {
            problems.push(format!(
                "write a case in which this stand-in shows the anomaly, with `# follows: {help}`"
            ));
        } else if let Some(word) = code.flat_map(words).find(|word| !written.contains(word)) {
            problems.push(format!("no case that follows \"{help}\" uses `{word}`"));
        }
    }

    for case in cases {
        for note in case.notes("follows").filter(|note| !helps.contains(note)) {
            problems.push(format!("{} follows no present help: {note}", case.name));
        }
    }
    problems
}

/// Returns the lines of all helps for what is not modelled. Each line is one piece of advice.
fn help_lines() -> BTreeSet<&'static str> {
    let mut helps: Vec<&str> = laggard_preset::stand_ins::helps().collect();
    for profile in PROFILES.iter() {
        let system = serde_json::from_value(profile.name.into()).expect("the name of a system");
        for feature in DataFeature::VARIANTS {
            // A feature that the real system lacks has no anomaly to show.
            if let Some(missing) = feature.missing_in(Some(system))
                && missing.reason.ends_with("not modelled")
            {
                helps.push(missing.instead);
            }
        }
    }
    helps.into_iter().flat_map(str::lines).collect()
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric() && !"_-".contains(letter))
        .filter(|word| !word.is_empty())
}
