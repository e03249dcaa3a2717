//! The panel with a question to the class. It shows the votes first, and later also the answer.

use laggard_lab::class::participants::ClassQuestion;
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect,
    },
    style::Style,
    text::Line,
    widgets::{LineGauge, Paragraph, StatefulWidget, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::parts::{MARK, titled_rule, wrapped};
use crate::{
    terminal::{
        paint::cells,
        theme::{ColourRole, Styles},
    },
    tui::{
        spacing::row_if,
        ui::{LastFrame, Overlay, QuestionPhase, QuestionResult, Ui, Votes, correct_choice},
    },
};

/// The columns of the mark and the letter of a choice.
const LETTER_WIDTH: u16 = 5;
/// Even short choices get this many columns, so that the bars are at the same place in most
/// questions.
const USUAL_TEXT_WIDTH: u16 = 20;
/// A long choice shrinks its bar, but not below this width.
const MIN_BAR_WIDTH: u16 = 6;
/// The width of a count of votes, including the space before it.
const COUNT_WIDTH: u16 = 4;
/// The columns of ` (first 123)`.
const FIRST_COUNT_WIDTH: u16 = 12;
const CORRECT: &str = "  (correct)";

/// A question with its choices and their votes.
pub(crate) struct QuestionWidget<'a> {
    question: ClassQuestion,
    phase: QuestionPhase,
    /// The text at the right end of the title.
    note: String,
    marked: Option<usize>,
    votes: Votes,
    first_votes: Option<Votes>,
    styles: Styles<'a>,
}

/// The widths of the parts of a choice's row.
#[derive(Clone, Copy)]
struct Columns {
    text: u16,
    count: u16,
}

impl<'a> QuestionWidget<'a> {
    /// Returns `None` if there is no question, or if the user has closed it.
    pub(crate) fn of(ui: &'a Ui) -> Option<Self> {
        let class = ui.class.state();
        let state = &ui.question;
        let note = match state.phase {
            QuestionPhase::Open if matches!(ui.overlay, Overlay::Question) => {
                let voted = class.present().filter(|phone| phone.vote.is_some()).count();
                match class.present().count() {
                    0 => String::new(),
                    phones => format!("{voted} of {phones} phones have voted"),
                }
            }
            QuestionPhase::Open | QuestionPhase::Closed => return None,
            QuestionPhase::Locked => String::new(),
            QuestionPhase::Answered => {
                let mut results = state.results.iter();
                let result = results.find(|result| Some(result.step) == state.step);
                result.map_or_else(String::new, QuestionResult::describe)
            }
        };
        Some(Self {
            question: class.question.clone()?,
            phase: state.phase,
            note,
            marked: state.marked.map(usize::from),
            votes: state.votes(&class),
            first_votes: state.first_votes,
            styles: ui.styles(),
        })
    }

    /// Returns the number of rows that the panel needs. It includes blank rows as long as the total
    /// stays within `room`.
    pub(crate) fn height(&self, width: u16, room: u16) -> u16 {
        let tight = self.tight_height(width);
        let choices = cells(self.question.choices.len());
        let with_blanks = [tight + 1 + choices, tight + 2, tight + 1];
        with_blanks
            .into_iter()
            .find(|height| *height <= room)
            .unwrap_or(tight)
    }

    /// Returns the number of rows without any blank ones.
    fn tight_height(&self, width: u16) -> u16 {
        let columns = self.columns(width);
        let choices = 0..self.question.choices.len();
        let rows = choices.map(|index| self.choice_text(index, columns.text).len());
        cells(1 + self.text(width).len() + rows.sum::<usize>())
    }

    fn title(&self) -> &'static str {
        match self.phase {
            QuestionPhase::Open | QuestionPhase::Closed => "What do you expect?",
            QuestionPhase::Locked => "The run answers",
            QuestionPhase::Answered => "The answer",
        }
    }

    fn text(&self, width: u16) -> Vec<Line<'static>> {
        let role = match self.phase {
            QuestionPhase::Answered => ColourRole::Dim,
            _ => ColourRole::Title,
        };
        wrapped(&self.question.text, width, role, self.styles)
    }

    fn has_votes(&self) -> bool {
        self.votes != Votes::default() || self.first_votes.is_some()
    }

    fn columns(&self, width: u16) -> Columns {
        let room = width.saturating_sub(LETTER_WIDTH);
        if !self.has_votes() {
            return Columns {
                text: room,
                count: 0,
            };
        }
        let count = match self.first_votes {
            Some(_) => COUNT_WIDTH + FIRST_COUNT_WIDTH,
            None => COUNT_WIDTH,
        };
        let widths = self
            .question
            .choices
            .iter()
            .map(|choice| choice.text.width());
        let widest = cells(widths.max().unwrap_or(0) + CORRECT.len() + 1);
        let text = widest
            .max(USUAL_TEXT_WIDTH)
            .min(room.saturating_sub(count + MIN_BAR_WIDTH));
        Columns { text, count }
    }

    fn choice_text(&self, index: usize, width: u16) -> Vec<Line<'static>> {
        let mut text = self.question.choices[index].text.to_string();
        let role = match correct_choice(&self.question) {
            Some(correct) if correct == index => {
                text += CORRECT;
                ColourRole::Selected
            }
            Some(_) => ColourRole::Dim,
            None => ColourRole::Title,
        };
        wrapped(&text, width.saturating_sub(1), role, self.styles)
    }

    fn render_choice(&self, index: usize, area: Rect, buffer: &mut Buffer) {
        let columns = self.columns(area.width);
        let widths = [
            Length(LETTER_WIDTH),
            Length(columns.text),
            Fill(1),
            Length(columns.count),
        ];
        let [letter, text, bar, count] = Layout::horizontal(widths).areas(area);

        let is_wrong = correct_choice(&self.question).is_some_and(|correct| correct != index);
        let mark = match self.marked {
            // During a show of hands, the mark is only a cursor, so it is not drawn as a wrong
            // answer.
            Some(marked) if marked == index && is_wrong && !self.has_votes() => {
                self.styles.span("× ", ColourRole::Trouble)
            }
            Some(marked) if marked == index && !is_wrong => {
                self.styles.span(MARK, ColourRole::Accent)
            }
            _ => "  ".into(),
        };
        let key = self.question.choices[index].letter;
        (mark + self.styles.span(key, ColourRole::Accent)).render(letter, buffer);
        Paragraph::new(self.choice_text(index, columns.text)).render(text, buffer);

        if self.has_votes() {
            let [bar] = Layout::vertical([Length(1)]).areas(bar);
            self.bar(index).render(bar, buffer);
            self.count(index).render(count, buffer);
        }
    }

    /// Returns a bar that shows the choice's share of all votes.
    fn bar(&self, index: usize) -> LineGauge<'static> {
        let all: u32 = self.votes.iter().sum();
        let votes = self.votes.get(index).copied().unwrap_or(0);
        let track = if self.styles.has_fills() {
            self.styles.style(ColourRole::Raised)
        } else {
            Style::new()
        };
        let role = if correct_choice(&self.question) == Some(index) {
            ColourRole::Text
        } else {
            ColourRole::Dim
        };
        LineGauge::default()
            .ratio(f64::from(votes) / f64::from(all.max(1)))
            .label("")
            .filled_symbol("█")
            .filled_style(self.styles.style(role))
            .unfilled_symbol(" ")
            .unfilled_style(track)
    }

    fn count(&self, index: usize) -> Line<'static> {
        let votes_in = |votes: Votes| votes.get(index).copied().unwrap_or(0);
        let count = format!(" {:>3}", votes_in(self.votes));
        let mut line = Line::from(self.styles.span(count, ColourRole::Title));
        if let Some(first) = self.first_votes {
            let first = format!(" (first {})", votes_in(first));
            line.push_span(self.styles.span(first, ColourRole::Dim));
        }
        line
    }
}

impl StatefulWidget for QuestionWidget<'_> {
    type State = LastFrame;

    fn render(self, area: Rect, buffer: &mut Buffer, frame: &mut LastFrame) {
        let text = self.text(area.width);
        let text_width = self.columns(area.width).text;
        let heights: Vec<u16> = (0..self.question.choices.len())
            .map(|index| cells(self.choice_text(index, text_width).len()))
            .collect();
        let spare = area.height.saturating_sub(self.tight_height(area.width));
        let [rule, _, question, _, choices] = Layout::vertical([
            Length(1),
            Length(row_if(spare >= 2)),
            Length(cells(text.len())),
            Length(row_if(spare >= 1)),
            Fill(1),
        ])
        .areas(area);
        let rows = Layout::vertical(heights.iter().copied())
            .spacing(row_if(usize::from(spare) > heights.len()))
            .split(choices);

        // If only one of them fits, the note about the votes replaces the title.
        let fits = self.title().len() + self.note.width() + 2 < usize::from(area.width);
        let title = if fits { self.title() } else { &self.note };
        titled_rule(title, &self.note, area.width, self.styles).render(rule, buffer);
        Paragraph::new(text).render(question, buffer);
        for (index, row) in rows.iter().enumerate() {
            self.render_choice(index, *row, buffer);
        }
        if self.phase == QuestionPhase::Open {
            frame.choices = rows.to_vec();
        }
    }
}
