//! The law that no valid preset makes a command panic, over random scripts with every step and
//! every condition of the format.

use std::fs;

use laggard_testkit::{
    condition_settings, expect_at_least, random_preset_with_any_steps, runs, seeds, step_settings,
};

use crate::binary::{RunToEnd as _, laggard};

#[test]
#[ignore = "needs time"]
fn run_check_and_why_end_with_a_verdict_on_any_valid_preset() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("random.yaml");
    let mut failures = Vec::new();
    for seed in seeds(runs(60, 134)) {
        let text = random_preset_with_any_steps(seed);
        fs::write(&file, &text).unwrap();
        for command in ["run", "check", "why"] {
            let output = laggard([command]).arg(&file).finish();
            // A check may hold, fail or remain unknown.
            if !matches!(output.status.code(), Some(0 | 1 | 3)) {
                let message = String::from_utf8_lossy(&output.stderr);
                failures.push(format!("`laggard {command}`: {message}\n{text}"));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn the_random_presets_use_every_setting_of_steps_and_conditions() {
    let mut scripts = String::new();
    for seed in seeds(runs(10, 500)) {
        let text = random_preset_with_any_steps(seed);
        scripts += text.split_once("\nscript:").unwrap().1;
    }
    for setting in [step_settings(), condition_settings()].concat() {
        let starts = [format!("{{{setting}: "), format!(" {setting}: ")];
        let uses = starts.map(|start| scripts.matches(&start).count());
        expect_at_least(uses.iter().sum(), 1, &format!("uses of `{setting}`"));
    }
}
