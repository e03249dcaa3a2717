//! The explanation panel, which `e` opens. It shows the cause of an anomaly in a few lines,
//! and then the fixes, or the calls of a user's program.

use laggard_explain::{
    cause::{AnswerForm, Cause, CauseLine, Role, short_value},
    diagnosis::DiagnosisSubject,
};
use laggard_preset::terms::GlossaryTerm;
use laggard_sim::PhrasePart;
use laggard_support::text_layout::cells;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{IncidentKind, Snapshot};
use laggard_widgets::{flow::flow, spacing::row_if};
use ratatui::{
    buffer::Buffer,
    layout::{Constraint::Length, Layout, Rect},
    style::Stylize,
    text::{Line, Span},
    widgets::{Paragraph, StatefulWidget, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::{call_list::CallList, fix_list::FixList, parts::plain_rule};
use crate::{
    course::lessons::untaught_terms,
    tui::state::{LastFrame, Ui},
};

/// Below this width the margins of the steps are narrower.
const MIN_ROOMY_WIDTH: u16 = 58;
/// The rows for the heading and two fixes. In a low panel, the rest of the list scrolls.
const MIN_LIST_HEIGHT: u16 = 3;
/// The rows for the heading and three calls, for which a low panel shortens the cause.
const MIN_CALL_ROWS: usize = 4;

/// What a low panel leaves out to make room for the fixes. Each omission includes those before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Omission {
    Nothing,
    Rule,
    Details,
    Context,
    /// The margins of the steps are narrower too.
    Settings,
    /// Only the answer remains, so that the result of a fix fits.
    Events,
}

pub(crate) struct ExplanationPanel<'a> {
    styles: Styles<'a>,
    snapshot: &'a Snapshot,
    question: &'a str,
    steps: &'a [CauseLine],
    fixes: FixList<'a>,
    calls: CallList<'a>,
    /// True once the user has moved in the list of fixes.
    has_chosen: bool,
    /// A remark with one of these terms is left out.
    untaught: Vec<&'static GlossaryTerm>,
}

impl<'a> ExplanationPanel<'a> {
    pub(crate) fn new(ui: &'a Ui, snapshot: &'a Snapshot) -> Self {
        Self {
            styles: ui.styles(),
            snapshot,
            question: &snapshot.diagnosis.explanation.question,
            steps: snapshot
                .diagnosis
                .explanation
                .cause
                .as_ref()
                .map_or(&[], |cause| &cause.lines),
            has_chosen: ui.explanation.has_chosen(),
            untaught: untaught_terms(&snapshot.scenario, snapshot.script.next),
            calls: CallList {
                snapshot,
                styles: ui.styles(),
                chosen: ui.explanation.chosen_call(&snapshot.diagnosis.explanation),
                scroll: ui.explanation.scroll,
            },
            fixes: FixList {
                snapshot,
                styles: ui.styles(),
                chosen: ui.explanation.chosen(&snapshot.diagnosis.explanation.fixes),
            },
        }
    }

    /// Returns the number of rows that the panel needs at this width. With fewer, it drops its
    /// notes first.
    pub(crate) fn height(&self, width: u16) -> u16 {
        if !self.calls.calls().is_empty() {
            // The height does not depend on the chosen call, so that the cards stay where they are.
            let overview =
                self.cause_lines(width, Omission::Nothing).len() + 2 + self.calls.calls().len();
            return cells(1 + overview.max(self.calls.unfolded_height(width)));
        }
        let parts = [
            cells(self.cause_lines(width, Omission::Nothing).len()),
            self.list_height(width),
            cells(self.fixes.note_lines(width).len()),
        ];
        let gaps = cells(parts.iter().filter(|height| **height > 0).count());
        parts
            .iter()
            .fold(1 + gaps, |sum, height| sum.saturating_add(*height))
    }

    /// Draws the cause above the list of calls, or that list alone once a call is chosen.
    fn render_calls(&self, area: Rect, buffer: &mut Buffer, frame: &mut LastFrame) {
        let height = usize::from(area.height);
        let rows = if let Some(chosen) = self.calls.chosen {
            self.calls.unfolded(chosen, area.width, height, frame)
        } else {
            let whole_list = 1 + self.calls.calls().len();
            let mut cause = self.cause_lines(area.width, Omission::Nothing);
            for omission in [Omission::Rule, Omission::Details] {
                if cause.len() + whole_list.min(MIN_CALL_ROWS) > height {
                    cause = self.cause_lines(area.width, omission);
                }
            }
            if cause.len() + whole_list < height {
                cause.push(Line::default());
            }
            let list = self
                .calls
                .overview(area.width, height.saturating_sub(cause.len()));
            cause
                .into_iter()
                .map(|line| (line, None))
                .chain(list)
                .collect()
        };
        for ((line, call), row) in rows.into_iter().zip(area.rows()) {
            line.render(row, buffer);
            frame.call_rows.extend(call.map(|index| (row, index)));
        }
    }

    fn list_height(&self, width: u16) -> u16 {
        cells(self.fixes.entry_lines(width, usize::MAX).len())
    }

    /// Returns the answer, the events and the remarks.
    fn cause_lines(&self, width: u16, omission: Omission) -> Vec<Line<'static>> {
        let explanation = &self.snapshot.diagnosis.explanation;
        let cause = explanation.cause.as_ref();
        let paragraph = |text: &str| flow(&[self.styles.span(text, ColourRole::Text)], width);
        let mut lines = Vec::new();
        if let Some(answer) = cause.map(|cause| &cause.answer)
            && !answer.sentences().is_empty()
        {
            // Each sentence begins a row, unless that takes more rows.
            let mut sentences = answer.sentences();
            if omission == Omission::Settings {
                sentences = &sentences[..1];
            }
            let apart: Vec<_> = sentences.iter().flat_map(|it| paragraph(it)).collect();
            let joined = paragraph(&sentences.join(" "));
            let rows = if apart.len() <= joined.len() {
                apart
            } else {
                joined
            };
            lines.extend(rows.into_iter().map(Stylize::bold));
            if omission == Omission::Nothing {
                lines.push(Line::default());
            }
        }
        if omission == Omission::Events {
            return lines;
        }
        lines.extend(self.event_lines(width, omission));
        for note in [cause.and_then(Cause::decisive_note), self.causal_breach()]
            .into_iter()
            .flatten()
        {
            lines.extend(paragraph(&note));
        }
        for remark in explanation.remarks() {
            let is_omitted =
                omission >= Omission::Rule && Some(remark) == cause.and_then(|cause| cause.rule);
            if !is_omitted && !self.untaught.iter().any(|term| term.is_in(remark)) {
                lines.extend(paragraph(remark));
            }
        }
        if let Some(repair) = &explanation.repair {
            lines.extend(paragraph(repair));
        }
        if explanation.awaits_calls {
            lines.extend(paragraph(
                "Replaying the run to find the calls that matter…",
            ));
        }
        lines
    }

    fn event_lines(&self, width: u16, omission: Omission) -> Vec<Line<'static>> {
        let times: Vec<String> = self
            .steps
            .iter()
            .map(|step| step.position().time.to_string())
            .collect();
        let time_width = times.iter().map(|time| time.width()).max().unwrap_or(0);
        let is_cramped = width < MIN_ROOMY_WIDTH || omission >= Omission::Settings;
        let gap = if is_cramped { " " } else { "  " };
        let mut lines = Vec::new();
        for (step, time) in self.steps.iter().zip(times) {
            let (mark, mark_role, text_role) = match step.event().map(|event| event.role) {
                _ if step.decisive_step().is_some() => ("*", ColourRole::Trouble, ColourRole::Text),
                Some(Role::Detail) if omission >= Omission::Details && !step.is_arrival() => {
                    continue;
                }
                Some(Role::Context) if omission >= Omission::Context => continue,
                _ if step.position() > self.snapshot.run().position() => {
                    ("○", ColourRole::Dim, ColourRole::Dim)
                }
                Some(Role::Trouble) => ("×", ColourRole::Trouble, ColourRole::Text),
                _ => ("●", ColourRole::Text, ColourRole::Text),
            };
            let time = format!("{time:>time_width$}{gap}");
            let mut margin = vec![
                self.styles.span(time, ColourRole::Dim),
                self.styles.span(format!("{mark}{gap}"), mark_role),
            ];
            let indent: usize = margin.iter().map(Span::width).sum();
            let spans = self.spans(step, text_role);
            for line in flow(&spans, width.saturating_sub(cells(indent))) {
                lines.push(Line::from([margin, line.spans].concat()));
                margin = vec![Span::raw(" ".repeat(indent))];
            }
        }
        lines
    }

    /// Names the causal order if the explained read breaks it. The lines of the cause name the
    /// other guarantees.
    fn causal_breach(&self) -> Option<String> {
        let Some(DiagnosisSubject::Anomaly(anomaly)) = &self.snapshot.diagnosis.explanation.subject
        else {
            return None;
        };
        let read = self.snapshot.operations.operation(anomaly.op?)?;
        match self.snapshot.incident_of(read)?.kind {
            kind @ (IncidentKind::EffectBeforeCause | IncidentKind::InconsistentPrefix) => {
                kind.breach_text()
            }
            _ => None,
        }
    }

    /// Returns the words of a line, with a chip for each write. A chip has its key before it only if
    /// the run has several keys.
    fn spans(&self, line: &CauseLine, role: ColourRole) -> Vec<Span<'static>> {
        let mut spans = Vec::new();
        for part in line.sentence().parts_around_boxes() {
            match part {
                PhrasePart::Words(words) => spans.push(self.styles.span(words, role)),
                PhrasePart::Write(write) => {
                    if let Some(key) = write.key
                        && self.snapshot.view.keys.len() > 1
                    {
                        spans.push(self.styles.span(self.snapshot.view.key_name(key), role));
                    }
                    let label = format!("{} {}", short_value(&write.value), write.version);
                    spans.push(self.styles.chip(&write.value, &label));
                }
            }
        }
        spans
    }
}

impl StatefulWidget for &ExplanationPanel<'_> {
    type State = LastFrame;

    fn render(self, area: Rect, buffer: &mut Buffer, frame: &mut LastFrame) {
        let title = match self.calls.chosen {
            Some(index) => format!("Call {} of {}", index + 1, self.calls.calls().len()),
            None => self.question.to_owned(),
        };
        let block = plain_rule(&title, self.styles);
        let inner = block.inner(area);
        block.render(area, buffer);
        if !self.calls.calls().is_empty() {
            return self.render_calls(inner, buffer, frame);
        }

        let mut notes = self.fixes.note_lines(area.width);
        let whole_list = self.list_height(area.width);
        let short_list = whole_list.min(MIN_LIST_HEIGHT);
        // Beside an answer, the rule is worth less than the result of a fix.
        let explained = self.snapshot.diagnosis.explanation.cause.as_ref();
        let has_answer = explained.is_some_and(|cause| *cause.answer.form() != AnswerForm::Plain);
        let least = if has_answer && self.height(area.width) > area.height {
            Omission::Rule
        } else {
            Omission::Nothing
        };
        let mut cause = self.cause_lines(area.width, least);
        for omission in [
            Omission::Rule,
            Omission::Details,
            Omission::Context,
            Omission::Settings,
        ] {
            if cells(cause.len()) + short_list + row_if(short_list > 0) > inner.height {
                cause = self.cause_lines(area.width, omission);
            }
        }
        if cells(cause.len() + notes.len()) + whole_list >= inner.height {
            notes.retain(|line| line.width() > 0);
            if self.has_chosen {
                cause = self.cause_lines(area.width, Omission::Events);
            }
        }
        let [cause_area, list_area, notes_area] =
            divide_panel(inner, cells(cause.len()), whole_list, cells(notes.len()));
        Paragraph::new(cause).render(cause_area, buffer);
        let list = self.fixes.entry_lines(area.width, list_area.height.into());
        Paragraph::new(list).render(list_area, buffer);
        frame.fix_rows = self.fixes.entry_rows(list_area);
        Paragraph::new(notes).render(notes_area, buffer);
    }
}

/// Returns the areas of the cause, the list of fixes and the notes, which get rows in this order.
/// The notes are left out unless they fit whole.
fn divide_panel(area: Rect, cause_rows: u16, list_rows: u16, note_rows: u16) -> [Rect; 3] {
    let mut free = area.height;
    let mut take = |wanted: u16| {
        let given = wanted.min(free);
        free -= given;
        given
    };
    let cause_height = take(cause_rows);
    let mut list_height = take(list_rows.min(MIN_LIST_HEIGHT));
    let above_list = take(row_if(list_height > 0));
    list_height += take(list_rows - list_height);
    let notes_height = if note_rows <= free { note_rows } else { 0 };
    let above_notes = row_if(notes_height > 0 && notes_height < free);
    let above_cause = (free - notes_height - above_notes).min(1);

    let heights = [
        above_cause,
        cause_height,
        above_list,
        list_height,
        above_notes,
        notes_height,
    ];
    let [_, cause_area, _, list_area, _, notes_area] =
        Layout::vertical(heights.map(Length)).areas(area);
    [cause_area, list_area, notes_area]
}
