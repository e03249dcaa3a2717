//! Types the keys of a soak's reports again, which shows within seconds what a change has mended.
//!
//! ```text
//! REPORT=target/soak/reports/1.txt cargo test -p laggard-screen --lib walk::replay -- --nocapture
//! ```

use std::{env, fs};

use laggard_term::theme::ASCII;
use laggard_testkit::scenario;

use super::{LAWS, Start, Walker, contrast::MEASURABLE_THEMES, input::parse};
use crate::{presets::builtin_presets, tui::state::Toggle};

/// Returns the start and the keys that [`Breach::report`](super::Breach::report) has written.
fn read_report(report: &str) -> Option<(Start, &str)> {
    let (_, rest) = report.split_once("Open at 80x24: laggard ")?;
    let (opening, rest) = rest.split_once("\nType: ")?;
    let (command, preset) = opening
        .split_once("\nwalk.yaml:\n")
        .unwrap_or((opening, ""));
    let words: Vec<&str> = command.split(' ').collect();
    let mut start = match builtin_presets().find(|(name, _)| *name == words[0]) {
        Some((name, _)) => Start::built_in(name),
        None => Start::new(scenario(preset)),
    };
    let mut themes = MEASURABLE_THEMES.into_iter();
    if let Some(theme) = themes.find(|theme| words.contains(&theme.kind.name())) {
        start.theme = theme;
    }
    if words.contains(&"ascii") {
        start.glyphs = &ASCII;
    }
    if words.contains(&"--remote") {
        start.remote = Toggle::On;
    }
    Some((start, rest.lines().next()?))
}

#[expect(
    clippy::print_stdout,
    reason = "it shows the screens to whoever mends a breach"
)]
#[test]
fn the_keys_of_a_report_break_no_law() {
    let Ok(path) = env::var("REPORT") else { return };
    let text = fs::read_to_string(path).expect("the file that REPORT names");
    let mut breaches = 0;
    for report in text.split("==== ").skip(1) {
        let (start, keys) = read_report(report).expect("a preset and keys");
        let walker = Walker::play(&start, &LAWS, |walker| walker.give_all(&parse(keys)));
        let heading = report.lines().next().unwrap_or_default();
        for breach in &walker.breaches {
            println!("==== {heading}\n{}", breach.report(&start));
        }
        if let (Some(moment), []) = (walker.moment(), &walker.breaches[..]) {
            println!("---- {heading} holds: {keys}\n{}", moment.rows().join("\n"));
        }
        breaches += walker.breaches.len();
    }
    assert_eq!(breaches, 0, "laws are still broken");
}
