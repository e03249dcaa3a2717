//! A question to the class with its choices and votes, and later the answer with its explanation.
//!
//! ```text
//! ░░░░░░░░░ What does Ann read? ░░░░░░░░░     a│Rome       b│Oslo (correct)    c│an error
//!                                             a ▄ 3        b ▄▄▄ 9             c 0
//!  a│Rome     ► b│Oslo     c│an error        Oslo. The standby has not applied her write.
//! 12 of 20 phones have voted
//! ```
//!
//! Spare rows give the band and the tiles margins, and then block letters.

mod band;
mod lines;
mod tiles;

use std::sync::Arc;

use laggard_run::script::LessonPrompt;
use laggard_sim::scenario::PredictionChoice;
use laggard_support::text_layout::cells;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::Snapshot;
pub(crate) use lines::QuestionLines;
use ratatui::{
    style::Modifier,
    text::{Line, Span},
};

use super::caption::Caption;
use crate::tui::{
    panels::parts::MARK,
    state::{Overlay, QuestionPhase, QuestionResult, Ui, Votes, correct_choice},
};
use tiles::Tile;

const CORRECT: &str = " (correct)";
/// The columns of the mark before a choice.
const MARK_WIDTH: usize = 2;
/// The columns between the votes for two choices.
const VOTE_GAP: usize = 3;
/// The bars of all choices together are at most this long.
const MAX_BARS_WIDTH: usize = 30;

/// The forms of the band and of the tiles, in the order of preference.
/// The premise, the question and the answers all decide, so they have block letters together or not
/// at all.
const FORMS: [(Form, Form); 4] = [
    (Form::Large, Form::Large),
    (Form::Tall, Form::Tall),
    (Form::Tall, Form::Low),
    (Form::Low, Form::Low),
];

#[derive(Debug, Clone, Copy)]
enum Form {
    /// Block letters.
    Large,
    /// Ordinary type, with a margin above and below.
    Tall,
    /// Ordinary type.
    Low,
}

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

/// The room for a question.
#[derive(Debug, Clone, Copy)]
pub(crate) struct QuestionRoom {
    pub(crate) width: u16,
    /// The blank rows between the band and the tiles.
    pub(crate) blank: u16,
    /// The rows of a caption. After the vote, the wrong choices are left out if they need more.
    pub(crate) usual_rows: u16,
    /// The rows that the picture can spare. The smallest form of a question may take more.
    pub(crate) spare_rows: u16,
    pub(crate) allows_block_letters: bool,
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
    fn unanswered(text: &Arc<str>, choices: &[PredictionChoice], styles: Styles<'a>) -> Self {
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

    /// Returns the question in its largest form that fits, or after the vote the explanation.
    pub(crate) fn lines(&self, room: QuestionRoom) -> QuestionLines {
        let tiles: Vec<Tile> = (0..self.choices.len())
            .map(|index| self.tile(index))
            .collect();
        match &self.explanation {
            Some(explanation) => self.answer_lines(explanation, tiles, room),
            None => self.question_lines(&tiles, room),
        }
    }

    fn question_lines(&self, tiles: &[Tile], room: QuestionRoom) -> QuestionLines {
        let width = room.width;
        let style = self.styles.style(ColourRole::Selected);
        let band_of = |form| match form {
            Form::Large if room.allows_block_letters => band::large(&self.text, width, style),
            Form::Large => None,
            Form::Tall => Some(band::plain(&self.text, 1, width, style)),
            Form::Low => Some(band::plain(&self.text, 0, width, style)),
        };
        let tiles_of = |form| match form {
            Form::Large if room.allows_block_letters => tiles::large(tiles, width),
            Form::Large => None,
            Form::Tall => Some(tiles::plain(tiles, 1, width)),
            Form::Low => Some(tiles::plain(tiles, 0, width)),
        };
        // The votes come after the choice of a form, so that the first vote does not change it.
        let mut lines = QuestionLines::default();
        for (band, tiles) in FORMS {
            if let Some((band, tiles)) = band_of(band).zip(tiles_of(tiles)) {
                lines = band;
                lines.append(room.blank, tiles);
                if lines.height() <= room.spare_rows {
                    break;
                }
            }
        }
        lines.append(0, self.vote_lines(&lines, width));
        lines
    }

    /// Returns the tiles and the votes, and below them the explanation.
    fn answer_lines(
        &self,
        explanation: &Caption<'_>,
        tiles: Vec<Tile>,
        room: QuestionRoom,
    ) -> QuestionLines {
        let explanation = explanation.lines(room.width);
        let below = |mut lines: QuestionLines, gap| {
            lines.append(0, self.vote_lines(&lines, room.width));
            lines.append(gap, explanation.clone());
            lines.wants_row_below = gap > 0;
            lines
        };
        // The picture shows why the answer is right, so it gets back most of its rows.
        let tall = below(tiles::plain(&tiles, 1, room.width), room.blank);
        if tall.height() <= room.spare_rows / 2 {
            return tall;
        }
        let low = tiles::plain(&tiles, 0, room.width);
        if low.lines.len() == 1 || cells(low.lines.len() + explanation.len()) <= room.usual_rows {
            return below(low, 0);
        }
        // Only the correct choice stays, and the student's own wrong one.
        let own = if self.has_votes() { None } else { self.marked };
        let kept: Vec<Tile> = (0..)
            .zip(tiles)
            .filter(|(index, _)| [self.correct, own].contains(&Some(*index)))
            .map(|(_, tile)| tile)
            .collect();
        below(tiles::plain(&kept, 0, room.width).lines.into(), 0)
    }

    fn has_votes(&self) -> bool {
        self.votes != Votes::default() || self.first_votes.is_some()
    }

    fn tile(&self, index: usize) -> Tile {
        let style_of = |role| self.styles.style(role);
        // Without colours, a raised tile would look like the correct one.
        let raised = |role| {
            if self.styles.has_fills() {
                style_of(role).patch(style_of(ColourRole::Raised))
            } else {
                style_of(role)
            }
        };
        let accent = style_of(ColourRole::Accent).add_modifier(Modifier::REVERSED | Modifier::BOLD);
        let PredictionChoice { letter, text, .. } = &self.choices[index];
        let mut tile = Tile {
            mark: "  ",
            letter: *letter,
            letter_style: accent,
            text: text.to_string(),
            style: raised(ColourRole::Title),
        };
        let is_marked = self.marked == Some(index);
        if self.correct.is_some_and(|correct| correct != index) {
            tile.style = raised(ColourRole::Dim);
            tile.letter_style = style_of(ColourRole::Dim).add_modifier(Modifier::REVERSED);
            // During a show of hands, the mark is only a cursor, so it is not drawn as a wrong answer.
            if is_marked && !self.has_votes() {
                tile.mark = "× ";
                tile.letter_style = self.styles.alarm();
            }
            return tile;
        }
        if is_marked {
            tile.mark = MARK;
            tile.letter_style = style_of(ColourRole::Selected);
            tile.style = accent;
        }
        if self.correct.is_some() {
            tile.text += CORRECT;
            tile.letter_style = accent;
            tile.style = style_of(ColourRole::Selected);
        }
        tile
    }

    /// Returns the votes and the note. The votes stand below their choices if that takes no more
    /// rows. Otherwise the bars share the columns that the figures leave free.
    fn vote_lines(&self, choices: &QuestionLines, width: u16) -> Vec<Line<'static>> {
        let figures = self.votes_and_note(0);
        let without_bars: usize = figures.iter().map(padded_width).sum();
        let free = usize::from(width).saturating_sub(without_bars + self.choices.len());
        let parts = self.votes_and_note(free.min(MAX_BARS_WIDTH));
        let slots: Vec<usize> = parts.iter().map(padded_width).collect();
        let packed = side_by_side(parts, &slots, width);
        self.votes_below(choices, width)
            .filter(|aligned| aligned.len() <= packed.len())
            .unwrap_or(packed)
    }

    /// Returns the votes in the columns of `choices`, or `None` if these take several rows or leave
    /// no room for bars.
    fn votes_below(&self, choices: &QuestionLines, width: u16) -> Option<Vec<Line<'static>>> {
        let pairs = choices.choices.windows(2);
        if pairs.clone().any(|pair| pair[0].y != pair[1].y) || !self.has_votes() {
            return None;
        }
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
            part
        };
        let parts = self.votes_and_note(bars.min(MAX_BARS_WIDTH));
        let parts: Vec<_> = parts.into_iter().map(indented).collect();
        slots.resize(parts.len(), 0);
        Some(side_by_side(parts, &slots, width))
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

/// Fills rows of `width` columns with `parts`, each of which takes at least the columns of its slot.
fn side_by_side(parts: Vec<Line<'static>>, slots: &[usize], width: u16) -> Vec<Line<'static>> {
    let mut rows: Vec<Line<'static>> = Vec::new();
    let mut column = 0;
    for (part, slot) in parts.into_iter().zip(slots) {
        let part_width = part.width();
        match rows.last_mut() {
            Some(row) if column + part_width <= usize::from(width) => {
                row.push_span(" ".repeat(column - row.width()));
                row.spans.extend(part.spans);
            }
            _ => {
                rows.push(part);
                column = 0;
            }
        }
        column += (part_width + VOTE_GAP).max(*slot);
    }
    rows
}
