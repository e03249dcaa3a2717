//! Plays the examples in this folder. Each opens a preset, types keys and looks for words.
//!
//! `cargo test -p laggard-screen --test rows WORD` plays those whose file or rule contains a word.

use std::{collections::BTreeMap, fs, path::Path, process::ExitCode};

use laggard_preset::{WithChanges, problem::RenderStyle};
use laggard_screen::{
    presets::builtin_text,
    tui::driver::{Driver, input::parse},
};
use laggard_session::AutoPause;
use libtest_mimic::{Arguments, Failed, Trial};
use regex_lite::RegexBuilder;
use serde::Deserialize;

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/rows");

/// `docs/testing.md` explains the fields of a row and of a step.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Row {
    rule: String,
    preset: String,
    #[serde(default)]
    set: Vec<String>,
    #[serde(default)]
    pause: Pause,
    steps: Vec<Step>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Pause {
    #[default]
    FirstWriteAndReads,
    Reads,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Step {
    anew: bool,
    keys: String,
    until: Option<String>,
    shows: Vec<String>,
    lacks: Vec<String>,
    counts: BTreeMap<String, usize>,
    matches: Vec<String>,
}

fn main() -> ExitCode {
    let mut trials = Vec::new();
    for entry in fs::read_dir(FOLDER).expect("the folder") {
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
        let mut driver = self.open()?;
        for (number, step) in (1..).zip(&self.steps) {
            if step.anew {
                driver = self.open()?;
            }
            if let Some(fault) = step.play(&mut driver) {
                return Err(format!("step {number}: {fault}\n{}", driver.look().join("\n")).into());
            }
        }
        Ok(())
    }

    fn open(&self) -> Result<Driver, Failed> {
        let file = Path::new(FOLDER).join(&self.preset);
        let (name, text) = match builtin_text(&self.preset) {
            Some(text) => (Some(&*self.preset), text.to_owned()),
            None if file.is_file() => (None, fs::read_to_string(file)?),
            None => (None, self.preset.clone()),
        };
        let mut scenario = laggard_preset::parse(name.unwrap_or("row"), text.as_bytes())
            .map_err(|problems| problems.render(RenderStyle::Plain))?;
        if !self.set.is_empty() {
            scenario = scenario.with_changes(&self.set)?;
        }
        let auto_pause = match self.pause {
            Pause::FirstWriteAndReads => AutoPause::FirstWriteAndReads,
            Pause::Reads => AutoPause::Reads,
        };
        Ok(Driver::open(scenario, name, auto_pause))
    }
}

impl Step {
    /// Returns the first fault, if there is one.
    fn play(&self, driver: &mut Driver) -> Option<String> {
        for input in parse(&self.keys) {
            driver.perform(&input);
        }
        let Some(words) = &self.until else {
            return self.fault(&driver.look().join("\n"));
        };
        let Some(sentence) = driver.play_script_until(words) else {
            return Some(format!("the script never says {words:?}"));
        };
        // The sentence often quotes the picture, so it must not count as evidence.
        let screen = driver.look().join("\n");
        let pattern: Vec<_> = sentence
            .split_whitespace()
            .map(regex_lite::escape)
            .collect();
        match find(&pattern.join(r"\s+"), &screen) {
            Some(start) => self.fault(&screen[..start]),
            None => Some(format!("no {sentence:?}")),
        }
    }

    fn fault(&self, screen: &str) -> Option<String> {
        if let Some(words) = self.shows.iter().find(|words| count(words, screen) == 0) {
            return Some(format!("no {words:?}"));
        }
        if let Some(pattern) = self.matches.iter().find(|it| find(it, screen).is_none()) {
            return Some(format!("nothing matches {pattern}"));
        }
        let absent = self.lacks.iter().map(|words| (words, &0));
        for (words, wanted) in absent.chain(&self.counts) {
            let found = count(words, screen);
            if found != *wanted {
                return Some(format!("{words:?}: {found}, and not {wanted}"));
            }
        }
        let checks = self.shows.len() + self.matches.len() + self.lacks.len() + self.counts.len();
        (checks == 0).then(|| "it checks nothing".to_owned())
    }
}

/// Words with single blanks between them may wrap. Any other spacing must be on the screen as it is.
fn count(words: &str, screen: &str) -> usize {
    if in_one_line(words) == words {
        in_one_line(screen).matches(words).count()
    } else {
        screen.matches(words).count()
    }
}

fn in_one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Returns the start of the first match. `^` and `$` stand for the ends of a line.
fn find(pattern: &str, screen: &str) -> Option<usize> {
    let regex = RegexBuilder::new(pattern).multi_line(true).build();
    Some(regex.expect(pattern).find(screen)?.start())
}
