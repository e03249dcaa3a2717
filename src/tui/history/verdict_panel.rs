//! The panel above the operations of an imported history: the verdict, its explanation, and the verdict on each key. Also the
//! description of one operation: its fields, concurrent operations, its part in the violation.
//!
//! ```text
//!  laggard  stale-read.edn   register, read as edn
//!  ✗ VIOLATED: not linearizable
//!  › Process 2 read "blue" on lines 8-9, and no order of the operations explains it.
//!  keys  ✗ "a" violated   ✓ "b" holds
//! ─ operation 3 of 3 ──────────────────────────────
//!    lines  process  operation       outcome  verdict
//!  ⚑ 3-4    0        write ● blue    ok       evidence
//! ▸✗ 8-9    2        read → ● blue   ok       BREAKS HERE
//! ```

use std::sync::atomic::Ordering;

use unicode_width::UnicodeWidthStr as _;

use crate::{
    check::{
        history::{HistoryOutcome, ObjectHistory, Operation, OutcomeCounts},
        linear::{Minimality, ObjectVerdict, OverallVerdict},
        pluralize,
    },
    histories::HistoryFormat,
    terminal::paint::{
        ColourRole, Glyphs, Line, Painter, Rect, RemainingArea, cells, join, wrap_words,
    },
    tui::{
        operations::{RowMark, RowSource as _, truncated},
        ui::{ListChoice, ListEntry},
    },
};

use super::{
    rows::{HistoryRows, OperationDetails, OperationIndex, line_range},
    viewer::HistoryViewer,
};

/// More keys are only counted.
const MAX_KEYS: usize = 40;

impl HistoryViewer {
    /// Draws the panel and takes its rows from `rest`.
    pub(crate) fn draw_above(&self, paint: &mut Painter<'_>, rest: &mut RemainingArea) {
        let area = rest.0;
        self.draw_title(paint, rest.take_top(1));
        self.draw_verdict(paint, rest.take_top(1));
        let violation = self.violation_lines(paint, area.width);
        let max_height = if area.height < 24 { 3 } else { 5 };
        paint.lines(
            rest.take_top(cells(violation.len()).min(max_height)),
            &violation,
        );
        if self
            .rows
            .imported
            .history
            .objects
            .iter()
            .any(|object| object.key.is_some())
        {
            self.draw_keys(paint, rest.take_top(1));
        }
    }

    fn draw_title(&self, paint: &mut Painter<'_>, area: Rect) {
        let imported = &self.rows.imported;
        let how = format!(
            "  {}, read as {}",
            imported.history.model.name(),
            imported.format.name()
        );
        let room = usize::from(area.width).saturating_sub(how.len() + 11);
        let name = format!(" {}", paint.clip(&truncated(&imported.name), room));
        let parts = [
            (" laggard ", ColourRole::Title),
            (&name, ColourRole::Text),
            (&how, ColourRole::Dim),
        ];
        paint.line(area, 0, &paint.mixed_line(&parts));
    }

    /// The verdict on the whole history, readable from the back row.
    fn draw_verdict(&self, paint: &mut Painter<'_>, area: Rect) {
        let Some(judged) = self.history_verdict() else {
            let keys = pluralize(self.rows.imported.history.objects.len() as u64, "key");
            let (dots, decided) = (paint.glyphs.ellipsis, self.progress.load(Ordering::Relaxed));
            let text = format!("  {dots} JUDGING: {decided} of {keys} decided so far");
            return paint.text(area, 0, text, ColourRole::Title);
        };
        let (mark, role) = match judged.overall() {
            OverallVerdict::Holds => (paint.glyphs.check_marks.0, ColourRole::Converged),
            OverallVerdict::Violated => (paint.glyphs.check_marks.1, ColourRole::Diverged),
            OverallVerdict::Unknown => ("?", ColourRole::Stale),
        };
        let sentence = judged.sentence(&self.rows.imported.history);
        let (word, rest) = sentence.split_once(':').unwrap_or((&sentence, ""));
        let (word, rest) = (
            format!("{mark} {}", word.to_uppercase()),
            format!(" {rest}"),
        );
        let parts = [
            ("  ", ColourRole::Text),
            (&word, role),
            (&rest, ColourRole::Text),
        ];
        paint.line(area, 0, &paint.mixed_line(&parts));
    }

    /// The current violation in sentences, or the reason why there is none.
    fn violation_lines(&self, paint: &Painter<'_>, width: u16) -> Vec<Line<'static>> {
        let sentences = match self.current_violation() {
            Some((_, Some(witness))) => {
                let unproved =
                    "Some of the evidence may be spared: to tell would have cost too much."
                        .to_owned();
                let unproved =
                    Some(unproved).filter(|_| witness.minimality == Minimality::Unproved);
                witness
                    .explanation
                    .iter()
                    .cloned()
                    .chain(unproved)
                    .collect()
            }
            Some((_, None)) => {
                vec!["The first violated keys have the evidence: [ goes back to them.".to_owned()]
            }
            None => self.status_text().into_iter().collect(),
        };
        let mark = paint.bullet(ColourRole::Advice);
        let lines = |sentence: &String| {
            let lines = wrap_words(sentence, (width - 4, width - 4), 3, paint.glyphs.ellipsis);
            paint.hanging_lines(&mark, lines, ColourRole::Text)
        };
        sentences.iter().flat_map(lines).collect()
    }

    fn status_text(&self) -> Option<String> {
        let Some(judged) = self.history_verdict() else {
            return Some(
                "Keys work meanwhile; q leaves without a verdict (exit status 3).".to_owned(),
            );
        };
        match judged.overall() {
            OverallVerdict::Holds => Some(
                "One order of all operations respects real time and explains every answer.".into(),
            ),
            OverallVerdict::Violated => None,
            OverallVerdict::Unknown => {
                let why = judged
                    .verdicts
                    .iter()
                    .find_map(|verdict| verdict.reason(self.budget));
                why.map(|why| format!("{}{}.", why[..1].to_uppercase(), &why[1..]))
            }
        }
    }

    /// As many keys with their verdicts as fit, violated ones first.
    fn draw_keys(&self, paint: &mut Painter<'_>, area: Rect) {
        let objects = &self.rows.imported.history.objects;
        let mut spans = vec![paint.span(" keys ", ColourRole::Dim)];
        let mut used = 6;
        let more = |left: usize| format!("  and {left} more: E");
        for (shown, object) in self.by_urgency().iter().take(MAX_KEYS).enumerate() {
            let (sign, word, role) = verdict_label(self.verdict(*object), paint.glyphs);
            let ObjectHistory { key, .. } = &objects[*object];
            let key = paint.clip(
                &key.as_ref()
                    .map_or_else(|| "(none)".into(), |key| truncated(key)),
                16,
            );
            let text = format!(" {sign} {key} {word} ");
            let left = objects.len() - shown;
            let spare = if left > 1 { more(left).len() } else { 0 };
            if used + text.width() + spare > usize::from(area.width) {
                break;
            }
            used += text.width();
            spans.push(paint.span(text, role));
        }
        let left = objects.len() - (spans.len() - 1);
        if left > 0 {
            spans.push(paint.span(more(left), ColourRole::Dim));
        }
        paint.line(area, 0, &Line::from(spans));
    }

    /// The number of operations by outcome.
    pub(crate) fn describe_outcomes(&self) -> String {
        let OutcomeCounts {
            ok,
            failed,
            unknown,
        } = &self.rows.imported.history.counts;
        let ok = pluralize(*ok as u64, "operation");
        let skipped = match self.rows.imported.skipped {
            0 => String::new(),
            count if self.rows.imported.format == HistoryFormat::Etcd => {
                format!("; {} skipped", pluralize(count as u64, "request"))
            }
            1 => "; one event that is no client's skipped".into(),
            more => format!("; {more} events that are no client's skipped"),
        };
        format!("   {ok} ok, {failed} failed, {unknown} of unknown outcome{skipped}")
    }

    /// Every key with its verdict, violated ones first.
    pub(crate) fn key_entries(&self, glyphs: &Glyphs) -> Vec<ListEntry> {
        let entry = |object: usize| {
            let verdict = self.verdict(object);
            let (sign, word, _) = verdict_label(verdict, glyphs);
            let why = verdict.and_then(|verdict| verdict.reason(self.budget));
            let why = why.map_or_else(String::new, |why| format!(": {why}"));
            let ObjectHistory { key, operations } = &self.rows.imported.history.objects[object];
            let key = key
                .as_ref()
                .map_or_else(|| "the only key".to_owned(), |key| truncated(key));
            let text = format!(
                "{key}: {}{why}",
                pluralize(operations.len() as u64, "operation")
            );
            ListEntry::new(
                ListChoice::HistoryKey(object),
                format!("{sign} {word}"),
                text,
            )
        };
        self.by_urgency().into_iter().map(entry).collect()
    }

    fn verdict(&self, object: usize) -> Option<&ObjectVerdict> {
        self.history_verdict()
            .map(|judged| &judged.verdicts[object])
    }

    /// All keys, sorted by verdict: violated, unknown, holds.
    fn by_urgency(&self) -> Vec<usize> {
        let mut order: Vec<usize> = (0..self.rows.imported.history.objects.len()).collect();
        order.sort_by_key(
            |object| match self.verdict(*object).map(ObjectVerdict::overall) {
                None | Some(OverallVerdict::Violated) => 0,
                Some(OverallVerdict::Unknown) => 1,
                Some(OverallVerdict::Holds) => 2,
            },
        );
        order
    }
}

/// A glyph, a word and their colour.
fn verdict_label(
    verdict: Option<&ObjectVerdict>,
    glyphs: &Glyphs,
) -> (&'static str, &'static str, ColourRole) {
    match verdict.map(ObjectVerdict::overall) {
        None => (glyphs.dot, "not judged yet", ColourRole::Dim),
        Some(OverallVerdict::Holds) => (glyphs.check_marks.0, "holds", ColourRole::Fresh),
        Some(OverallVerdict::Violated) => (glyphs.check_marks.1, "violated", ColourRole::Error),
        Some(OverallVerdict::Unknown) => ("?", "unknown", ColourRole::Stale),
    }
}

/// More concurrent operations are only counted.
const MAX_NAMED: usize = 4;

impl HistoryRows {
    /// The operation of a row in sentences, each with its colour.
    pub(crate) fn describe(&self, row: Option<usize>) -> Vec<(String, ColourRole)> {
        let Some((row, index)) = row.and_then(|row| Some((row, self.operation_index(row)?))) else {
            return vec![("no operation is chosen".into(), ColourRole::Dim)];
        };
        let details = self.details(index);
        let mut lines = vec![(details.sentence(), ColourRole::Text)];
        lines.extend(
            details
                .outcome_note()
                .map(|text| (text.to_owned(), ColourRole::Dim)),
        );
        let violated =
            "Here the violation is complete: until this answer there was still an order.";
        match self.row(row).mark {
            RowMark::Violation => lines.push((violated.into(), ColourRole::Error)),
            RowMark::Evidence => {
                lines.push((
                    "It is one of the few that show the violation.".into(),
                    ColourRole::Stale,
                ));
            }
            RowMark::Failed | RowMark::Stale | RowMark::Nothing => {}
        }
        lines.push((self.describe_concurrent(index), ColourRole::Text));
        lines
    }

    /// The operations of the same key that overlap with this one.
    fn describe_concurrent(&self, index: OperationIndex) -> String {
        let history = &self.imported.history;
        let details = self.details(index);
        let same = |object: &&ObjectHistory| object.key.as_ref() == details.key;
        let Some(object) = history.objects.iter().find(same) else {
            return String::new();
        };
        let overlaps = |operation: &&Operation| {
            operation
                .returned
                .is_none_or(|returned| returned >= details.invoked)
                && operation.lines != details.lines
        };
        // Operations are sorted by invocation: those after the end of this one do not overlap.
        let end = details.returned.unwrap_or(u64::MAX);
        let begun = object
            .operations
            .partition_point(|operation| operation.invoked <= end);
        let overlapping: Vec<&Operation> =
            object.operations[..begun].iter().filter(overlaps).collect();
        let name = |operation: &&Operation| {
            let what = truncated(&format_args!("{} {}", operation.function, operation.action));
            let process = truncated(&operation.process);
            format!(
                "{what} ({}, process {process})",
                line_range(operation.lines)
            )
        };
        let named = join(overlapping.iter().take(MAX_NAMED).map(name), "; ");
        let on_key = if details.key.is_some() {
            " on its key"
        } else {
            ""
        };
        match overlapping.len() {
            0 => format!("Concurrent with nothing{on_key}: its order to all others is fixed."),
            1..=MAX_NAMED => format!("Concurrent{on_key} with {named}."),
            count => format!(
                "Concurrent{on_key} with {named}; and {} more.",
                count - MAX_NAMED
            ),
        }
    }
}

impl OperationDetails<'_> {
    /// `Process 2 asked read on line 8 and was told "blue" on line 9.`
    fn sentence(&self) -> String {
        let (process, function) = (truncated(&self.process), truncated(&self.function));
        let asked = self
            .argument
            .as_ref()
            .map_or_else(String::new, |argument| format!(" {argument}"));
        let key = self
            .key
            .map_or_else(String::new, |key| format!(" of key {}", truncated(key)));
        let began = self.lines.invoked;
        let end = match (self.lines.returned, &self.result) {
            (Some(line), Some(result)) => format!(" and was told {result} on line {line}"),
            (Some(line), None) if line != began => {
                format!("; it ended {} on line {line}", self.outcome_name())
            }
            (Some(_), None) => format!("; it ended {}", self.outcome_name()),
            (None, _) => "; it never returned".into(),
        };
        format!("Process {process} asked for {function}{asked}{key} on line {began}{end}.")
    }

    /// The meaning of an outcome other than ok.
    fn outcome_note(&self) -> Option<&'static str> {
        match self.outcome {
            HistoryOutcome::Ok => None,
            HistoryOutcome::Fail => Some("It failed: it did not happen, and tells nothing."),
            HistoryOutcome::Unknown if self.argument.is_none() => {
                Some("A read without an answer: it saw something that nobody was told.")
            }
            HistoryOutcome::Unknown => {
                Some("Its outcome is unknown: it may take effect at any later moment, or never.")
            }
        }
    }
}
