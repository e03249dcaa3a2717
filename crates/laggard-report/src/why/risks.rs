//! The part of an answer that says what could have gone wrong with the same operations.

use std::fmt::Write as _;

use laggard_solver::{Finding, RiskAnswer, RiskReport};
use laggard_support::text_layout::{cells, wrap};

/// The result of the search, and how to ask for its bad runs.
pub(super) struct Risks {
    pub(super) report: RiskReport,
    /// The command that has asked the question.
    pub(super) command: String,
}

impl Risks {
    /// Returns the answers without any layout.
    pub(super) fn sentences(&self) -> Vec<String> {
        let RiskReport { answers, closing } = &self.report;
        let sentence = |answer: &RiskAnswer| {
            let (heading, name) = (RiskReport::HEADING, answer.risk.name());
            format!("{heading} {name}: {}.", answer.text)
        };
        let sentences = answers.iter().map(sentence);
        sentences.chain([closing.clone()]).collect()
    }

    /// Returns a row for each answer, and a command for each bad run. Commands are never wrapped.
    pub(super) fn text(&self, width: u16) -> String {
        let RiskReport { answers, closing } = &self.report;
        let mut text = String::new();
        if !answers.is_empty() {
            let _ = writeln!(text, "\n{}", RiskReport::HEADING);
        }
        let names = answers.iter().map(|answer| answer.risk.name());
        let margin_width = names.map(str::len).fold(0, usize::max) + 4;
        for answer in answers {
            let mut margin = format!("  {}", answer.risk.name());
            for row in wrap(&answer.text, width - cells(margin_width)) {
                let _ = writeln!(text, "{margin:margin_width$}{row}");
                margin.clear();
            }
        }
        let _ = writeln!(text, "{}", wrap(closing, width).join("\n"));

        let mut possible = answers
            .iter()
            .filter(|answer| matches!(answer.finding, Finding::Can(_)))
            .peekable();
        if possible.peek().is_some() {
            text += "\nTo save a bad run as a preset, which you can open or explain:\n";
        }
        for (number, answer) in (1..).zip(possible) {
            let (command, word) = (&self.command, answer.risk.word());
            let _ = writeln!(text, "  {command} --bad-run {word} -o bad-{number}.yaml");
        }
        text
    }
}
