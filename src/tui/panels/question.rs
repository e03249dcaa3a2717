//! A question to the class with its choices and votes, and later the answer with its explanation.
//!
//! ```text
//! What does Ann read?                        Oslo. The standby has not applied her write.
//!   a Rome    ► b Oslo      c an error         a Rome      b Oslo (correct)     c an error
//! 12 of 20 phones have voted                   a ▄ 3       b ▄▄▄ 9              c 0
//! ```

use std::sync::Arc;

use laggard_live::Snapshot;
use laggard_run::script::LessonPrompt;
use laggard_sim::scenario::PredictionChoice;
use laggard_term::{
    paint::cells,
    theme::{ColourRole, Styles},
};
use laggard_widgets::flow::flow;
use ratatui::{
    layout::Rect,
    text::{Line, Span},
};

use super::parts::MARK;
use crate::tui::{
    frame::caption::Caption,
    state::{Overlay, QuestionPhase, QuestionResult, Ui, Votes, correct_choice},
};

const CORRECT: &str = " (correct)";
/// The columns of the mark before a choice.
const MARK_WIDTH: usize = 2;
/// The columns after each choice, in the order of preference. With the first, no choice moves when
/// one of them is marked as correct.
const PADDINGS: [usize; 3] = [CORRECT.len() + 2, 4, 1];
/// The columns between the votes for two choices.
const VOTE_GAP: usize = 3;
/// The bars of all choices together are at most this long.
const MAX_BARS_WIDTH: usize = 30;

/// A question with its choices and their votes.
pub(crate) struct QuestionWidget<'a> {
    text: Arc<str>,
    choices: Arc<[PredictionChoice]>,
    /// What the script says after the vote. It takes the place of the question.
    explanation: Option<Caption<'a>>,
    correct: Option<usize>,
    marked: Option<usize>,
    votes: Votes,
    first_votes: Option<Votes>,
    /// How many have voted, or how many voters were right.
    note: String,
    styles: Styles<'a>,
}

/// The rows of a question.
#[derive(Default)]
pub(crate) struct QuestionLines {
    pub(crate) lines: Vec<Line<'static>>,
    /// The place of each choice, relative to the first line. It is empty unless all are shown.
    pub(crate) choices: Vec<Rect>,
}

impl<'a> QuestionWidget<'a> {
    /// Returns `None` if there is no question, or if the user has closed it. An exported frame shows
    /// a question only while the script asks it.
    pub(crate) fn of(ui: &'a Ui, snapshot: &Snapshot) -> Option<Self> {
        if ui.is_export {
            let LessonPrompt::Question { question, choices } = snapshot.script.said.as_ref()?
            else {
                return None;
            };
            return Some(Self::unanswered(question, choices, ui.styles()));
        }

        let class = ui.class.state();
        let state = &ui.question;
        let votes = if state.hides_votes() {
            Votes::default()
        } else {
            state.votes(&class)
        };
        let note = match state.phase {
            QuestionPhase::Open if matches!(ui.overlay, Overlay::Question) => {
                Some(state.turnout(&class))
            }
            QuestionPhase::Open | QuestionPhase::Closed => return None,
            QuestionPhase::Answered if votes != Votes::default() => {
                let result = state
                    .results
                    .iter()
                    .find(|result| Some(result.step) == state.step);
                result.and_then(QuestionResult::describe)
            }
            QuestionPhase::Locked | QuestionPhase::Answered => None,
        };
        let question = class.question.as_ref()?;
        Some(Self {
            text: Arc::clone(&question.text),
            choices: Arc::clone(&question.choices),
            explanation: Caption::of_answer(ui, snapshot),
            correct: correct_choice(question),
            marked: state.marked.map(usize::from),
            votes,
            first_votes: if state.hides_votes() {
                None
            } else {
                state.first_votes
            },
            note: note.unwrap_or_default(),
            styles: ui.styles(),
        })
    }

    /// Returns a question on which nobody has voted.
    pub(crate) fn unanswered(
        text: &Arc<str>,
        choices: &[PredictionChoice],
        styles: Styles<'a>,
    ) -> Self {
        Self {
            text: Arc::clone(text),
            choices: choices.into(),
            explanation: None,
            correct: None,
            marked: None,
            votes: Votes::default(),
            first_votes: None,
            note: String::new(),
            styles,
        }
    }

    /// Returns the rows that the correct choice takes at most, whichever it is.
    pub(crate) fn longest_answer(&self, width: u16) -> usize {
        let rows = self.choices.iter().map(|choice| {
            let label = Span::raw(format!("{} {}{CORRECT}", choice.letter, choice.text));
            flow(&[label], width.saturating_sub(cells(MARK_WIDTH))).len()
        });
        rows.max().unwrap_or(0)
    }

    /// Returns the text, the choices and the votes. After the vote, the wrong choices are left out
    /// if there would be more than `rows` lines.
    pub(crate) fn lines(&self, width: u16, rows: u16) -> QuestionLines {
        let mut lines = match &self.explanation {
            Some(explanation) => explanation.lines(width),
            None => self.text_lines(width),
        };
        let mut all = self.choice_lines(width);
        let votes = self.vote_lines(&all, width);

        let fits = lines.len() + all.lines.len() + votes.len() <= usize::from(rows);
        let is_vote_over = self.correct.is_some() || self.explanation.is_some();
        if is_vote_over && !fits {
            all = QuestionLines::default();
            if let Some(correct) = self.correct {
                all.lines = self.verdict_lines(correct, width);
            }
        }

        for choice in &mut all.choices {
            choice.y += cells(lines.len());
        }
        lines.extend(all.lines);
        lines.extend(votes);
        QuestionLines {
            lines,
            choices: all.choices,
        }
    }

    /// Returns the question. It keeps its line breaks, so that it can list events.
    fn text_lines(&self, width: u16) -> Vec<Line<'static>> {
        let wrapped = |line: &str| flow(&[self.styles.span(line, ColourRole::Title)], width);
        self.text.lines().flat_map(wrapped).collect()
    }

    /// Returns the correct choice, after the student's own wrong one if both fit a row.
    fn verdict_lines(&self, correct: usize, width: u16) -> Vec<Line<'static>> {
        let right = self.choice(correct, width);
        let is_mistake = |marked: &usize| *marked != correct && *marked < self.choices.len();
        if let Some(marked) = self.marked.filter(is_mistake)
            && !self.has_votes()
        {
            let lines = self.choice(marked, width).into_iter().chain(right.clone());
            let both: Line<'_> = lines.flatten().collect();
            if cells(both.width()) <= width {
                return vec![both];
            }
        }
        right
    }

    fn has_votes(&self) -> bool {
        self.votes != Votes::default() || self.first_votes.is_some()
    }

    /// Returns all choices side by side, on as few rows as possible.
    fn choice_lines(&self, width: u16) -> QuestionLines {
        let blocks: Vec<_> = (0..self.choices.len())
            .map(|index| self.choice(index, width))
            .collect();
        let plain_width = |choice: &PredictionChoice| {
            MARK_WIDTH + Span::raw(format!("{} {}", choice.letter, choice.text)).width()
        };

        // Choices that need two rows look calmest in equal columns.
        let column = usize::from(width) / blocks.len().div_ceil(2).max(1);
        let mut best = side_by_side(&blocks, &vec![column; blocks.len()], width);
        for padding in PADDINGS {
            let slots: Vec<_> = self
                .choices
                .iter()
                .map(|choice| plain_width(choice) + padding)
                .collect();
            let candidate = side_by_side(&blocks, &slots, width);
            if candidate.lines.len() < best.lines.len() {
                best = candidate;
            }
        }
        best
    }

    /// Returns a choice behind its mark. It has several lines only if it is wider than `width`.
    fn choice(&self, index: usize, width: u16) -> Vec<Line<'static>> {
        let styles = self.styles;
        let PredictionChoice { letter, text, .. } = &self.choices[index];
        let label = match self.correct {
            Some(correct) if correct == index => {
                vec![styles.span(format!("{letter} {text}{CORRECT}"), ColourRole::Selected)]
            }
            Some(_) => vec![styles.span(format!("{letter} {text}"), ColourRole::Dim)],
            None => vec![
                styles.span(*letter, ColourRole::Accent),
                styles.span(&**text, ColourRole::Text),
            ],
        };
        let mut lines = flow(&label, width.saturating_sub(cells(MARK_WIDTH)));
        let mut mark = self.mark(index);
        for line in &mut lines {
            line.spans.insert(0, mark);
            mark = Span::raw("  ");
        }
        lines
    }

    fn mark(&self, index: usize) -> Span<'static> {
        let is_marked = self.marked == Some(index);
        let is_wrong = self.correct.is_some_and(|correct| correct != index);
        // During a show of hands, the mark is only a cursor, so it is not drawn as a wrong answer.
        if is_marked && is_wrong && !self.has_votes() {
            self.styles.span("× ", ColourRole::Trouble)
        } else if is_marked && !is_wrong {
            self.styles.span(MARK, ColourRole::Accent)
        } else {
            Span::raw("  ")
        }
    }

    /// Returns the votes and the note. The votes stand below their choices if that takes no more
    /// rows. Otherwise the bars share the columns that the figures leave free.
    fn vote_lines(&self, choices: &QuestionLines, width: u16) -> Vec<Line<'static>> {
        let figures = self.votes_and_note(0);
        let without_bars: usize = figures.iter().map(padded_width).sum();
        let free = usize::from(width).saturating_sub(without_bars + self.choices.len());
        let parts = self.votes_and_note(free.min(MAX_BARS_WIDTH));
        let slots: Vec<usize> = parts.iter().map(padded_width).collect();
        let blocks: Vec<_> = parts.into_iter().map(|part| vec![part]).collect();
        let packed = side_by_side(&blocks, &slots, width).lines;
        self.votes_below(choices, width)
            .filter(|aligned| aligned.len() <= packed.len())
            .unwrap_or(packed)
    }

    /// Returns the votes in the columns of `choices`, or `None` if these take several rows or leave
    /// no room for bars.
    fn votes_below(&self, choices: &QuestionLines, width: u16) -> Option<Vec<Line<'static>>> {
        if choices.lines.len() != 1 || !self.has_votes() {
            return None;
        }
        let pairs = choices.choices.windows(2);
        let mut slots: Vec<usize> = pairs
            .map(|pair| usize::from(pair[1].x - pair[0].x))
            .collect();
        let figures = self.votes_and_note(0);
        let widest = figures
            .iter()
            .take(self.choices.len())
            .map(Line::width)
            .max()?;
        let bars = slots.iter().min()?.checked_sub(MARK_WIDTH + widest + 2)?;

        let indented = |mut part: Line<'static>| {
            part.spans.insert(0, Span::raw("  "));
            vec![part]
        };
        let parts = self.votes_and_note(bars.min(MAX_BARS_WIDTH));
        let blocks: Vec<_> = parts.into_iter().map(indented).collect();
        slots.resize(blocks.len(), 0);
        Some(side_by_side(&blocks, &slots, width).lines)
    }

    /// Returns the votes for each choice, and the note. A bar of all votes would be `bars` wide.
    fn votes_and_note(&self, bars: usize) -> Vec<Line<'static>> {
        let mut parts = Vec::new();
        if self.has_votes() {
            let indices = 0..self.choices.len().min(self.votes.len());
            parts.extend(indices.map(|index| self.votes_for(index, bars)));
        }
        if !self.note.is_empty() {
            parts.push(self.styles.span(&self.note, ColourRole::Dim).into());
        }
        parts
    }

    fn votes_for(&self, index: usize, bars: usize) -> Line<'static> {
        let styles = self.styles;
        let votes = self.votes[index];
        let all: u32 = self.votes.iter().sum();
        let length = u32::from(cells(bars)) * votes / all.max(1);
        let role = if self.correct == Some(index) {
            ColourRole::Text
        } else {
            ColourRole::Dim
        };

        let letter = self.choices[index].letter;
        let mut line = Line::from(styles.span(format!("{letter} "), role));
        if length > 0 {
            line += styles.span(format!("{} ", "▄".repeat(length as usize)), role);
        }
        line += styles.span(votes.to_string(), ColourRole::Title);
        if let Some(first) = self.first_votes {
            line += styles.span(format!(" (first {})", first[index]), ColourRole::Dim);
        }
        line
    }
}

fn padded_width(part: &Line<'_>) -> usize {
    part.width() + VOTE_GAP
}

/// Fills rows of `width` columns with blocks of lines, each of which takes at least the columns of
/// its slot. A block of several lines gets rows of its own.
fn side_by_side(blocks: &[Vec<Line<'static>>], slots: &[usize], width: u16) -> QuestionLines {
    let mut packed = QuestionLines::default();
    // The column of the next block in the last row, or `None` if that row takes no more.
    let mut next: Option<usize> = None;
    for (block, slot) in blocks.iter().zip(slots) {
        let block_width = block.iter().map(Line::width).max().unwrap_or(0);
        let is_one_line = block.len() == 1;
        let column = next.filter(|next| is_one_line && next + block_width <= usize::from(width));
        match (column, packed.lines.last_mut()) {
            (Some(column), Some(row)) => {
                row.push_span(" ".repeat(column - row.width()));
                row.spans.extend(block[0].spans.iter().cloned());
            }
            _ => packed.lines.extend(block.iter().cloned()),
        }

        let column = column.unwrap_or(0);
        packed.choices.push(Rect::new(
            cells(column),
            cells(packed.lines.len() - block.len()),
            cells(block_width),
            cells(block.len()),
        ));
        next = is_one_line.then_some(column + (block_width + 1).max(*slot));
    }
    packed
}
