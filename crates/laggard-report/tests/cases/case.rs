//! A case, and the check of the rule that it states.

use std::{collections::BTreeSet, sync::Arc};

use laggard_explain::Narrator;
use laggard_preset::problem::RenderStyle;
use laggard_report::{RunText, Verbosity, run_text, why_text};
use laggard_run::Outcome;
use laggard_sim::{Seed, scenario::Scenario};
use laggard_testkit::sample;

/// A case must hold with every seed up to this one.
const LAST_SEED: u64 = 20;
/// The rows and the columns of a small terminal.
const SCREEN: (usize, usize) = (24, 80);
/// In these cases, the cause and the shortest form of two fixes overflow the screen.
const LONG_ANSWERS: [&str; 4] = [
    "causes/writable-replica-is-no-primary",
    "fixes/read-repair-was-off",
    "presets/lesson-histories",
    "presets/lesson-ring",
];
/// In these presets a change wins a race, which only the output of `--all` shows.
const PRESETS_WITH_LUCKY_CHANGES: [&str; 5] = [
    "cassandra-undead",
    "comments",
    "lesson-clocks",
    "lesson-conflicts",
    "split-brain",
];

/// A preset that states a rule in its claims and expectations.
#[derive(Clone)]
pub(crate) struct Case {
    /// `SUBJECT/NAME`, which is also the path of the stored output without its extension.
    pub(crate) name: String,
    text: String,
    seeds: Seeds,
}

/// The seeds with which a case's rule must hold.
#[derive(Clone, PartialEq, Eq)]
enum Seeds {
    Own,
    Any,
}

impl Case {
    pub(crate) fn new(name: String, text: String) -> Self {
        let mut case = Self {
            name,
            text,
            seeds: Seeds::Any,
        };
        if case.notes("one seed").next().is_some() {
            case.seeds = Seeds::Own;
        }
        case
    }

    /// Returns the case of a built-in preset. A preset tells one story, so it has one seed.
    pub(crate) fn preset(name: &str, text: &str) -> Self {
        let notes = if PRESETS_WITH_LUCKY_CHANGES.contains(&name) {
            "# all changes: 1\n"
        } else {
            ""
        };
        Self {
            name: format!("presets/{name}"),
            text: format!("{text}{notes}"),
            seeds: Seeds::Own,
        }
    }

    /// Returns true for a built-in preset, which is long, and for a case that asks for many runs.
    pub(crate) fn is_slow(&self) -> bool {
        let has_note = |label| self.notes(label).next().is_some();
        self.name.starts_with("presets/") || has_note("seeds") || has_note("all changes")
    }

    /// Returns the text of each comment line of the form `# LABEL: TEXT`.
    pub(crate) fn notes(&self, label: &str) -> impl Iterator<Item = &str> {
        let prefix = format!("# {label}:");
        self.text
            .lines()
            .filter_map(move |line| line.strip_prefix(&prefix))
            .map(str::trim_start)
    }

    /// Returns the lines that are not comments.
    pub(crate) fn yaml_lines(&self) -> impl Iterator<Item = &str> {
        self.text.lines().filter(|line| !line.starts_with('#'))
    }

    pub(crate) fn parse(&self) -> Result<Arc<Scenario>, String> {
        laggard_preset::parse(&self.name, self.text.as_bytes())
            .map(Arc::new)
            .map_err(|problems| problems.render(RenderStyle::Plain))
    }

    /// Checks what the case demands of the program's words. Line breaks in `output` do not matter.
    pub(crate) fn check_words(&self, output: &str) -> Result<(), String> {
        let text = output.split_whitespace().collect::<Vec<_>>().join(" ");
        if let Some(words) = self.notes("says").find(|words| !text.contains(words)) {
            return Err(format!("the output must say `{words}`:\n{output}"));
        }
        match self.notes("never says").find(|words| text.contains(words)) {
            Some(words) => Err(format!("the output must not say `{words}`:\n{output}")),
            None => Ok(()),
        }
    }

    /// Checks that plain `laggard why` fits a screen, for a built-in preset or a case that asks it.
    pub(crate) fn check_height(&self, run: &RunText) -> Result<(), String> {
        if !self.name.starts_with("presets/") && !self.notes("why").any(str::is_empty) {
            return Ok(());
        }
        let answer =
            why_text(&mut run.report.timeline.copy(None), "").map_err(|it| it.to_string())?;
        let (height, width) = SCREEN;
        let rows = answer
            .lines()
            .map(|it| it.chars().count().div_ceil(width).max(1));
        let rows: usize = rows.sum();
        match (rows > height, LONG_ANSWERS.contains(&&*self.name)) {
            (true, false) => Err(format!(
                "the answer takes {rows} rows:
{answer}"
            )),
            (false, true) => Err("the answer fits, so remove it from `LONG_ANSWERS`".to_owned()),
            _ => Ok(()),
        }
    }

    /// Checks what the case demands of the events that `--verbose` prints.
    pub(crate) fn check_messages(&self, scenario: &Arc<Scenario>) -> Result<(), String> {
        if self.notes("verbose").next().is_none() {
            return Ok(());
        }
        let output = run_text(scenario, scenario.seed, Verbosity::Verbose)
            .events
            .join("\n");
        match self.notes("verbose").find(|words| !output.contains(words)) {
            Some(words) => Err(format!("`--verbose` must say `{words}`:\n{output}")),
            None => Ok(()),
        }
    }

    /// Checks the categories that the case demands of its events.
    pub(crate) fn check_categories(&self, scenario: &Arc<Scenario>) -> Result<(), String> {
        if self.notes("category").next().is_none() {
            return Ok(());
        }
        let mut lines = Vec::new();
        laggard_explain::run(scenario, scenario.seed, |timeline, fact| {
            lines.extend(Narrator { timeline }.line(fact));
        });

        for note in self.notes("category") {
            let (expected, words) = note.split_once(", ").expect("`CATEGORY, TEXT`");
            let found: BTreeSet<String> = lines
                .iter()
                .filter(|line| line.text.contains(words))
                .map(|line| format!("{:?}", line.category))
                .collect();
            let wanted = match expected {
                "None" => BTreeSet::new(),
                _ => BTreeSet::from([expected.to_owned()]),
            };
            if found != wanted {
                return Err(format!(
                    "the events that say `{words}` must be {expected}, but are {found:?}"
                ));
            }
        }
        Ok(())
    }

    /// Checks that the case has claims or expectations, and that they hold in `run`, which has the
    /// case's own seed, and with other seeds.
    pub(crate) fn check_rule(&self, scenario: &Arc<Scenario>, run: &RunText) -> Result<(), String> {
        if run.report.findings.is_empty() {
            return Err("the case states no rule: give it a `claim` or an `expect`".to_owned());
        }
        if run.report.outcome() != Outcome::Holds {
            return Err(failure_text(run));
        }
        if self.seeds == Seeds::Own {
            return Ok(());
        }

        let other_seeds = (0..=LAST_SEED)
            .map(Seed)
            .filter(|seed| *seed != scenario.seed);
        for seed in sample(other_seeds, 7) {
            if laggard_explain::run(scenario, seed, |_, _| {}).outcome() != Outcome::Holds {
                return Err(failure_text(&run_text(scenario, seed, Verbosity::Quiet)));
            }
        }
        Ok(())
    }
}

fn failure_text(run: &RunText) -> String {
    format!("{}\n{}", run.heading[0], run.summary.join("\n"))
}
