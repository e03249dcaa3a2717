//! Plays the examples in this folder. Each opens a preset, types keys and looks for words.
//!
//! `cargo test -p laggard-screen --test rows WORD` plays those whose file or rule contains a word.

use std::{collections::BTreeMap, fs, path::Path, process::ExitCode};

use laggard_preset::problem::RenderStyle;
use laggard_screen::{
    presets::builtin_text,
    tui::driver::{Driver, input::parse},
};
use laggard_session::AutoPause;
use libtest_mimic::{Arguments, Failed, Trial};
use serde::Deserialize;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Row {
    rule: String,
    /// The name of a built-in preset, or the text of a preset.
    preset: String,
    steps: Vec<Step>,
}

/// Keys in the walk's notation, and the words on the screen after them.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Step {
    keys: String,
    shows: Vec<String>,
    lacks: Vec<String>,
    counts: BTreeMap<String, usize>,
}

fn main() -> ExitCode {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/rows");
    let mut trials = Vec::new();
    for entry in fs::read_dir(folder).expect("the folder") {
        let path = entry.expect("an entry").path();
        if path.extension() != Some("yaml".as_ref()) {
            continue;
        }
        let subject = path.file_stem().expect("a name").display();
        let read = serde_yaml::from_str::<Vec<Row>>(&fs::read_to_string(&path).expect("text"));
        for row in read.unwrap_or_else(|error| panic!("{}: {error}", path.display())) {
            trials.push(Trial::test(format!("{subject}/{}", row.rule), move || {
                row.play()
            }));
        }
    }
    trials.sort_by(|one, other| one.name().cmp(other.name()));
    libtest_mimic::run(&Arguments::from_args(), trials).exit_code()
}

impl Row {
    fn play(&self) -> Result<(), Failed> {
        assert!(!self.steps.is_empty(), "it has no step");
        let (name, text) = match builtin_text(&self.preset) {
            Some(text) => (Some(&*self.preset), text),
            None => (None, &*self.preset),
        };
        let scenario = laggard_preset::parse(name.unwrap_or("row"), text.as_bytes())
            .map_err(|problems| problems.render(RenderStyle::Plain))?;
        let mut driver = Driver::open(scenario, name, AutoPause::FirstWriteAndReads);
        for (number, step) in (1..).zip(&self.steps) {
            for input in parse(&step.keys) {
                driver.perform(&input);
            }
            let screen = driver.look().join("\n");
            if let Some(fault) = step.fault(&screen) {
                return Err(format!("step {number}: {fault}\n{screen}").into());
            }
        }
        Ok(())
    }
}

impl Step {
    /// Any run of blanks and line breaks counts as one blank, so that a sentence may wrap.
    fn fault(&self, screen: &str) -> Option<String> {
        let text = screen.split_whitespace().collect::<Vec<_>>().join(" ");
        if let Some(words) = self.shows.iter().find(|words| !text.contains(*words)) {
            return Some(format!("no {words:?}"));
        }
        let absent = self.lacks.iter().map(|words| (words, &0));
        for (words, wanted) in absent.chain(&self.counts) {
            let found = text.matches(words).count();
            if found != *wanted {
                return Some(format!("{words:?}: {found}, and not {wanted}"));
            }
        }
        let checks = self.shows.len() + self.lacks.len() + self.counts.len();
        (checks == 0).then(|| "it checks nothing".to_owned())
    }
}
