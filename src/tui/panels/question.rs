//! The question to the class, below the picture: first with the votes, then also with the answer.

use unicode_width::UnicodeWidthStr;

use crate::{
    classroom::participants::ClassQuestion,
    scenario::PredictionChoice,
    terminal::paint::{ColourRole, Line, Painter, Rect, Span, bold, cells, wrap},
    tui::ui::{ChoiceKind, Overlay, QuestionPhase, Ui, Votes, correct_choice},
};

struct QuestionPanel {
    title: String,
    /// The question, if it does not fit into the title.
    text: Vec<String>,
    question: ClassQuestion,
    /// Lines below the choices.
    below: Vec<(String, ColourRole)>,
}

impl QuestionPanel {
    /// `None`: there is no question, or its answer was closed.
    fn of(ui: &Ui, width: u16) -> Option<Self> {
        let class = ui.class.state();
        let question = class.question.clone()?;
        let (title, below) = match ui.question.phase {
            QuestionPhase::Open if matches!(ui.overlay, Overlay::Question) => {
                let phones = class.present().count();
                let voted = class
                    .present()
                    .filter(|participant| participant.vote.is_some())
                    .count();
                let voted = format!("{voted} of {phones} phones have voted");
                let voted = Some((voted, ColourRole::Text)).filter(|_| phones > 0);
                let below = voted
                    .into_iter()
                    .chain([(key_help(width), ColourRole::Dim)])
                    .collect();
                if ui.is_big() {
                    // The question stands above the replicas.
                    return Some(Self {
                        title: "PREDICT".into(),
                        text: Vec::new(),
                        question,
                        below,
                    });
                }
                (format!("PREDICT: {}", question.text), below)
            }
            QuestionPhase::Locked => (
                question.text.to_string(),
                vec![("the run answers".into(), ColourRole::Text)],
            ),
            QuestionPhase::Answered => {
                let result = ui
                    .question
                    .results
                    .iter()
                    .find(|result| Some(result.step) == ui.question.step);
                let result =
                    result.map_or_else(String::new, |result| format!("{}   ", result.describe()));
                (
                    question.text.to_string(),
                    vec![(format!("{result}n: go on   e: why"), ColourRole::Text)],
                )
            }
            QuestionPhase::Open | QuestionPhase::Closed => return None,
        };
        let is_short = title.width() + 4 < usize::from(width);
        let text = if is_short {
            Vec::new()
        } else {
            wrap(&question.text, width.saturating_sub(2))
        };
        let short_title = if ui.question.phase == QuestionPhase::Open {
            "PREDICT"
        } else {
            "ANSWERED"
        };
        Some(Self {
            title: if is_short { title } else { short_title.into() },
            text,
            question,
            below,
        })
    }

    fn rows(&self) -> u16 {
        cells(1 + self.text.len() + self.question.choices.len() + self.below.len())
    }

    /// `▸[b] ▲ green        ▮▮▮▮▮▮ 6`: a choice with its votes. The correct one gets a mark when it is known.
    fn choice_line(&self, paint: &Painter<'_>, width: u16, index: usize, ui: &Ui) -> Line<'static> {
        const BARS: usize = 24;
        let (choice, correct) = (
            &self.question.choices[index],
            correct_choice(&self.question),
        );
        let (votes, first_votes): (Votes, Option<Votes>) = (ui.votes(), ui.question.first_votes);
        let is_marked = ui
            .question
            .marked
            .is_some_and(|marked| usize::from(marked) == index);
        let is_open = ui.question.phase == QuestionPhase::Open;
        let count = votes.get(index).copied().unwrap_or(0);
        let earlier =
            first_votes.map_or_else(String::new, |votes| format!(" (first {})", votes[index]));
        let max = votes
            .iter()
            .max()
            .map_or(0, |max| usize::try_from(*max).unwrap_or(BARS));
        let bars_width = if max > 0 || first_votes.is_some() {
            BARS + 6 + earlier.len()
        } else {
            0
        };
        let room = usize::from(width).saturating_sub(8 + bars_width);
        let text = paint.clip(&choice.text, room);
        let pad = " ".repeat(if bars_width > 0 {
            room - text.width()
        } else {
            0
        });
        let selected = paint.glyphs.mark(ColourRole::Selected);
        let (mark, style) = match correct {
            Some(correct) if correct == index => (
                paint.glyphs.check_marks.0,
                bold(paint.style(ColourRole::Text)),
            ),
            Some(_) => (
                if is_marked {
                    paint.glyphs.check_marks.1
                } else {
                    " "
                },
                paint.style(ColourRole::Dim),
            ),
            None if is_marked && is_open => (selected, paint.style(ColourRole::Selected)),
            None => (
                if is_marked { selected } else { " " },
                paint.theme.value(&choice.text),
            ),
        };
        let shape = if ui.question.choices == ChoiceKind::Statements {
            " "
        } else if PredictionChoice::FAILURES.contains(&&*choice.text) {
            paint.glyphs.anomaly
        } else {
            paint.shape(&choice.text)
        };
        // In a large class one bar stands for several votes.
        let bars = usize::try_from(count).unwrap_or(BARS) * BARS / max.max(BARS);
        let bar = paint.glyphs.meter.0.repeat(bars);
        let count = if count > 0 {
            format!(" {count}")
        } else {
            String::new()
        };
        Line::from(vec![
            Span::raw(format!(" {mark}")),
            paint.span(format!("[{}] ", choice.letter), ColourRole::Accent),
            Span::styled(format!("{shape} {text}"), style),
            Span::raw(format!("{pad} {bar}{count}{earlier}")),
        ])
    }
}

/// The longest hint that fits.
fn key_help(width: u16) -> String {
    let ways = [
        "a-e: your answer   0-9 + -: the class's hands   v: second vote   n: see what happens",
        "a-e: answer  0-9 + -: hands  v: second vote  n: see",
        "a-e: answer  0-9: hands  n: see",
    ];
    ways.into_iter()
        .find(|keys| keys.width() < usize::from(width))
        .unwrap_or_default()
        .into()
}

pub(crate) fn question_rows(ui: &Ui, width: u16) -> u16 {
    QuestionPanel::of(ui, width).map_or(0, |panel| panel.rows())
}

/// Draws the question at the bottom of `area`. Returns the rows of its choices while a click can mark one.
pub(crate) fn draw_question(paint: &mut Painter<'_>, area: Rect, ui: &Ui) -> Vec<Rect> {
    let Some(panel) = QuestionPanel::of(ui, area.width) else {
        return Vec::new();
    };
    let text = panel
        .text
        .iter()
        .map(|line| paint.bold_span(format!(" {line}"), ColourRole::Text).into());
    let choices =
        (0..panel.question.choices.len()).map(|at| panel.choice_line(paint, area.width, at, ui));
    let below = panel
        .below
        .iter()
        .map(|(text, role)| paint.span_line(format!(" {text}"), *role));
    let lines: Vec<Line<'_>> = text.chain(choices).chain(below).collect();
    let below = paint.bottom_panel(area, panel.rows(), &panel.title, &lines);
    let choices = if ui.question.is_open() {
        panel.question.choices.len()
    } else {
        0
    };
    below.rows().skip(panel.text.len()).take(choices).collect()
}
