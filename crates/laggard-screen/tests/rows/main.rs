//! Plays the examples in the folder `rows`. Each opens a preset, types keys and looks for words.
//!
//! `ROW=word cargo test --lib rows::` plays only the rows whose rule contains a word.

use std::{collections::BTreeMap, env, fs};

use laggard_testkit::{repository, scenario};
use serde::Deserialize;

use super::walk::{Input, Start, Verdict, Walker, parse, require};
use crate::presets::builtin_presets;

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

impl Row {
    fn play(&self) -> Verdict {
        let start = match builtin_presets().find(|(name, _)| *name == self.preset) {
            Some((name, _)) => Start::built_in(name),
            None => Start::new(scenario(&self.preset)),
        };
        let mut walker = Walker::new(start.open(), &[]);
        for (number, step) in (1..).zip(&self.steps) {
            walker.give_all(&parse(&step.keys));
            walker.give(Input::Look);
            let screen = walker.moment().expect("a frame").rows().join("\n");
            let verdict = step.check(&screen);
            verdict.map_err(|why| format!("step {number}: {why}\n{screen}"))?;
        }
        require(!self.steps.is_empty(), || "it has no step".to_owned())
    }
}

impl Step {
    /// Any run of blanks and line breaks counts as one blank, so that a sentence may wrap.
    fn check(&self, screen: &str) -> Verdict {
        let text = screen.split_whitespace().collect::<Vec<_>>().join(" ");
        for words in &self.shows {
            require(text.contains(words), || format!("no {words:?}"))?;
        }
        let absent = self.lacks.iter().map(|words| (words, &0));
        for (words, wanted) in absent.chain(&self.counts) {
            let found = text.matches(words).count();
            require(found == *wanted, || {
                format!("{words:?}: {found}, and not {wanted}")
            })?;
        }
        let checks = self.shows.len() + self.lacks.len() + self.counts.len();
        require(checks > 0, || "it checks nothing".to_owned())
    }
}

#[test]
fn each_row_has_its_words_on_the_screen() {
    let word = env::var("ROW").unwrap_or_default();
    let mut rows = Vec::new();
    for entry in fs::read_dir(repository().join("src/tui/tests/rows")).expect("the folder") {
        let path = entry.expect("an entry").path();
        let read = serde_yaml::from_str::<Vec<Row>>(&fs::read_to_string(&path).expect("text"));
        rows.extend(read.unwrap_or_else(|error| panic!("{}: {error}", path.display())));
    }
    rows.retain(|row| row.rule.contains(&word));
    assert!(!rows.is_empty(), "no row has {word:?} in its rule");
    let report = |row: &Row| Some(format!("Broken row: {}\n{}", row.rule, row.play().err()?));
    let broken: Vec<String> = rows.iter().filter_map(report).collect();
    assert!(broken.is_empty(), "{}", broken.join("\n\n"));
}
