//! Lays an answer out for a terminal: the cause first, then the details, and then the fixes.

use std::fmt::Write as _;

use laggard_explain::{
    calls::{CALLS_HEADING, NotableCall},
    cause::{Cause, CauseLine},
    diagnosis::RepairPlan,
};
use laggard_run::Timeline;
use laggard_sim::DisplayNames;
use laggard_support::text_layout::{wrap, wrap_indented, wrap_parts};
use unicode_width::UnicodeWidthStr as _;

use super::{FixScope, answer::WhyAnswer, question::Detail};
use crate::fix_list::{EntryLength, change_list, fix_list, wrapped};

/// The columns to which the cause is wrapped.
const WIDTH: u16 = 80;
/// The rows that a plain answer should not exceed.
const HEIGHT: usize = 24;
/// The number of fixes that even the shortest answer lists.
const MIN_FIXES: usize = 2;
/// The least number of columns for the time of a line.
const MIN_TIME_WIDTH: usize = 7;

impl WhyAnswer {
    /// Returns the answer for a terminal. A plain answer is shortened until it fits a screen.
    pub fn text(&self, timeline: &Timeline) -> String {
        use EntryLength::{Brief, Minimal, Usual};

        if !self.is_brief || self.scope == FixScope::All {
            return self.whole_text(timeline, &[]);
        }
        let cause = self.cause_text(timeline);
        let layout = |(count, length)| {
            let fixes = fix_list(&self.findings.fixes, count, length, &[]);
            let gap = if length == Minimal { "" } else { "\n" };
            cause.clone() + &self.ending_text(timeline, gap, &fixes)
        };
        let all = self.findings.fixes.named.len();
        let forms = [
            (all, Usual),
            (all, Brief),
            (MIN_FIXES, Usual),
            (MIN_FIXES, Brief),
            (MIN_FIXES, Minimal),
        ];
        let fitting = forms
            .into_iter()
            .map(layout)
            .find(|text| height(text) <= HEIGHT);
        // If the reader must scroll anyway, the limits of the fixes stay.
        fitting.unwrap_or_else(|| layout((MIN_FIXES, Brief)))
    }

    /// Returns the answer, however long it is. `options` are printed before those of each fix.
    pub(crate) fn whole_text(&self, timeline: &Timeline, options: &[String]) -> String {
        let report = &self.findings.fixes;
        let fixes = match self.scope {
            FixScope::Named => fix_list(report, report.named.len(), EntryLength::Usual, options),
            FixScope::All => change_list(report, options),
        };
        self.cause_text(timeline) + &self.ending_text(timeline, "\n", &fixes)
    }

    /// Returns all that precedes the fixes.
    fn cause_text(&self, timeline: &Timeline) -> String {
        let simulation = timeline.simulation();
        let mut text = String::new();
        for paragraph in &self.opening {
            let _ = writeln!(text, "{}\n", wrap(paragraph, WIDTH).join("\n"));
        }
        let mut details: Vec<String> = self.details.iter().flat_map(Detail::rows).collect();
        details.extend_from_slice(&self.explanation.facts);
        if let Some(cause) = &self.explanation.cause {
            let _ = writeln!(text, "{}", cause_rows(cause).join("\n"));
            if self.is_brief {
                details.clear();
            } else if !details.is_empty() {
                text.push_str("\nIn detail:\n");
            }
        }
        for sentence in details {
            let _ = writeln!(text, "{sentence}");
        }
        if let Some(mut repair) = self.findings.repair_text(&simulation.names())
            && !(self.is_brief && self.shows_recovery(timeline))
        {
            if self.is_brief {
                repair = wrap_indented(&repair, WIDTH, "  ").join("\n");
            }
            let _ = writeln!(text, "{repair}");
        }
        if let Some(sentence) = &self.lasting {
            let _ = writeln!(text, "{}", wrap(sentence, WIDTH).join("\n"));
        }
        if !self.explanation.calls.is_empty() {
            let _ = writeln!(text, "\n{CALLS_HEADING}:");
        }
        for call in self.explanation.calls.iter() {
            let _ = writeln!(
                text,
                "\n{}",
                call_rows(call, &simulation.names()).join("\n")
            );
        }
        text
    }

    /// Returns the list of `fixes` after a `gap`, and all that follows it.
    fn ending_text(&self, timeline: &Timeline, gap: &str, fixes: &str) -> String {
        let caveat = timeline.simulation().scenario().caveat.as_ref();
        let caveat = caveat.map_or_default(|caveat| format!("\n{}", wrapped("", caveat, "")));
        let mut text = String::new();
        if !fixes.is_empty() {
            let _ = write!(text, "{gap}{fixes}");
        }
        if let Some(sentence) = self.no_fix {
            let _ = writeln!(text, "\n{sentence}");
        }

        for line in &self.explanation.simplifications {
            let _ = writeln!(text, "{}", wrap_indented(line, WIDTH, "  ").join("\n"));
        }
        if let Some(paragraph) = &self.fitting_model {
            let _ = writeln!(text, "\n{}", wrap(paragraph, WIDTH).join("\n"));
        }
        if let Some(risks) = &self.risks {
            text += &risks.text(WIDTH);
        }
        text + &caveat
    }

    /// Returns true if waiting is enough to recover, and the cause shows the end of that wait.
    fn shows_recovery(&self, timeline: &Timeline) -> bool {
        match (&self.findings.repair, &self.explanation.cause) {
            (Some(RepairPlan::ByItself(wait)), Some(cause)) => {
                self.findings.repair_effect.is_none()
                    && cause.ends_with_arrival_at(timeline.position().time + *wait)
            }
            _ => false,
        }
    }
}

impl Detail {
    /// Returns the rows for a terminal.
    fn rows(&self) -> Vec<String> {
        match self {
            Self::Sentence(text) => vec![text.clone()],
            Self::Paragraph(text) => wrap(text, WIDTH),
            Self::Events(lines) => dated_rows(lines, full_texts(lines)),
            Self::Cause(cause) => cause_rows(cause),
        }
    }
}

/// Returns the rows that `text` takes in a terminal, which wraps an option that is too long.
fn height(text: &str) -> usize {
    let rows = |line: &str| line.width().div_ceil(WIDTH.into()).max(1);
    text.lines().map(rows).sum()
}

/// Returns the headline of a call, and its details beside their labels.
fn call_rows(call: &NotableCall, names: &DisplayNames) -> Vec<String> {
    const MARGIN: u16 = 11;
    let headline = format!("At {}, {}.", call.position.time, call.headline);
    let mut rows = wrap(&headline, WIDTH);
    for (label, parts) in call.details(names) {
        let mut margin = format!("  {label}");
        for row in wrap_parts(&parts, WIDTH - MARGIN) {
            rows.push(format!("{margin:0$}{row}", usize::from(MARGIN)));
            margin.clear();
        }
    }
    rows
}

/// Returns the question and the lines that answer it, as the screen shows them.
fn cause_rows(cause: &Cause) -> Vec<String> {
    let mut rows = wrap(&cause.question, WIDTH);
    rows.extend(answer_rows(cause.answer.sentences()));
    // The notes on a user's program refer to versions.
    let texts = if cause.notes.is_empty() {
        cause.brief_lines()
    } else {
        full_texts(&cause.lines)
    };
    rows.extend(dated_rows(&cause.lines, texts));
    rows.extend(
        cause
            .decisive_note()
            .iter()
            .flat_map(|note| wrap_indented(note, WIDTH, "  ")),
    );
    rows.extend(
        cause
            .closing_sentences()
            .flat_map(|sentence| wrap(sentence, WIDTH)),
    );
    rows
}

/// Wraps `sentences`. Each begins a row, unless that takes more rows. An equation stays in one row.
fn answer_rows(sentences: &[String]) -> Vec<String> {
    let splits_equation = |row: &String| row.starts_with('=') || row.ends_with('=');
    let layouts = (0..=sentences.len()).rev().map(|count| {
        let (apart, joined) = sentences.split_at(count);
        let mut rows: Vec<String> = apart.iter().flat_map(|it| wrap(it, WIDTH)).collect();
        if !joined.is_empty() {
            rows.extend(wrap(&joined.join(" "), WIDTH));
        }
        rows
    });
    layouts
        .min_by_key(|rows| (rows.iter().any(splits_equation), rows.len()))
        .unwrap_or_default()
}

fn full_texts(lines: &[CauseLine]) -> Vec<String> {
    lines
        .iter()
        .map(|line| line.sentence().text.clone())
        .collect()
}

/// Wraps the `texts` of `lines` beside a column with their times, and marks the decisive steps.
fn dated_rows(lines: &[CauseLine], texts: Vec<String>) -> Vec<String> {
    let margins: Vec<(&str, String)> = lines
        .iter()
        .map(|line| {
            let mark = if line.decisive_step().is_some() {
                "* "
            } else {
                ""
            };
            (mark, line.position().time.to_string())
        })
        .collect();
    let mark_width = margins
        .iter()
        .map(|(mark, _)| mark.len())
        .fold(0, usize::max);
    let time_width = margins
        .iter()
        .map(|(_, time)| time.len())
        .fold(MIN_TIME_WIDTH - mark_width, usize::max);
    let room = WIDTH.saturating_sub(u16::try_from(mark_width + time_width + 2).unwrap_or(WIDTH));
    let mut rows = Vec::new();
    for (text, (mut mark, mut time)) in texts.into_iter().zip(margins) {
        for row in wrap(&text, room) {
            rows.push(format!("{mark:mark_width$}{time:>time_width$}  {row}"));
            mark = "";
            time.clear();
        }
    }
    rows
}
