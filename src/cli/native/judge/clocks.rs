//! Reports on an exercise on logical clocks, as text, JSON or a picture.

mod description;
mod drawing;
mod json;
mod picture;
mod rows;
mod text;
mod words;

use laggard_practice::exercise::clocks::{ClockExercise, EventDiagram};
use laggard_run::Outcome;
use laggard_term::theme::{ColourRole, Styles, ValueColours};
use ratatui::text::Line;

use super::{
    printing,
    slide::{self, Room, Slide},
};
use crate::cli::{
    error::{CliResult, exit_code},
    native::args::{JudgeArgs, JudgeFormat},
    output::{page, print},
};
use picture::Detail;

/// Prints the report, and returns the exit status.
pub(super) fn judge(exercise: &ClockExercise, args: &JudgeArgs, format: JudgeFormat) -> CliResult {
    let colours = ValueColours::default();
    let report = Report {
        exercise,
        has_answers: !args.no_answers,
        is_bare: args.figure.bare,
    };
    print(&match format {
        JudgeFormat::Text => {
            printing::as_text(&colours, |styles| report.text(styles, page().width()))
        }
        JudgeFormat::Json => format!("{}\n", json::report(exercise)),
        JudgeFormat::Svg => {
            let words = description::of_exercise(exercise, report.has_answers);
            slide::as_svg(&args.figure, &colours, &words, |styles, room| {
                report.slide(styles, room)
            })?
        }
    });
    let has_failed = matches!(exercise, ClockExercise::Diagram(diagram)
        if diagram.cuts.iter().any(|cut| !diagram.orphans(cut).is_empty()));
    Ok(exit_code(if has_failed {
        Outcome::Violated
    } else {
        Outcome::Holds
    }))
}

struct Report<'a> {
    exercise: &'a ClockExercise,
    has_answers: bool,
    is_bare: bool,
}

impl Report<'_> {
    fn text(&self, styles: Styles<'_>, width: usize) -> Vec<Line<'static>> {
        let prose = |lines| to_lines(lines, ColourRole::Text, styles);
        stack(match self.exercise {
            ClockExercise::Diagram(diagram) => {
                let picture = picture::draw(diagram, self.detail(), styles, width);
                let mut blocks = vec![self.heading(diagram, styles, width), picture.lines];
                let remarks =
                    text::of_diagram(diagram, &picture.omissions, self.has_answers, width);
                blocks.extend(remarks.map(prose));
                let conventions = text::conventions(diagram, self.has_answers);
                blocks.push(prose(text::paragraph(&conventions, width)));
                blocks
            }
            ClockExercise::Vectors(vectors) => text::of_vectors(vectors, self.has_answers, width)
                .map(prose)
                .into(),
        })
    }

    /// Works like [`Self::text`], but has only the conventions without which the clocks are unclear.
    fn slide(&self, styles: Styles<'_>, room: Room) -> Slide {
        let prose = |lines| to_lines(lines, ColourRole::Text, styles);
        let diagram = match self.exercise {
            ClockExercise::Diagram(diagram) => diagram,
            ClockExercise::Vectors(vectors) => {
                let [relations, table, _] = text::of_vectors(vectors, self.has_answers, room.width);
                let mut blocks = vec![prose(table)];
                if !self.is_bare {
                    let entries = text::entries(vectors).unwrap_or_default();
                    let width = room.prose_width(&blocks[0]);
                    blocks.insert(0, prose(relations));
                    let note = text::paragraph(&entries, width);
                    blocks.push(to_lines(note, ColourRole::Dim, styles));
                }
                return Slide {
                    lines: stack(blocks),
                    omitted: 0,
                };
            }
        };
        let picture = picture::draw(diagram, self.detail(), styles, room.width);
        let width = room.prose_width(&picture.lines);
        let omissions = &picture.omissions;
        let mut blocks = vec![picture.lines];
        if self.is_bare {
            blocks.push(prose(text::of_undrawn(diagram, omissions, width)));
        } else {
            blocks.insert(0, self.heading(diagram, styles, width));
            blocks.extend(text::of_diagram(diagram, omissions, self.has_answers, width).map(prose));
            let note = text::paragraph(&text::starting_values(diagram), width);
            blocks.push(to_lines(note, ColourRole::Dim, styles));
        }
        Slide {
            lines: stack(blocks),
            omitted: omissions.messages.len(),
        }
    }

    fn detail(&self) -> Detail {
        match (self.has_answers, self.is_bare) {
            (false, _) => Detail::Question,
            (true, true) => Detail::Clocks,
            (true, false) => Detail::Concurrency,
        }
    }

    fn heading(
        &self,
        diagram: &EventDiagram,
        styles: Styles<'_>,
        width: usize,
    ) -> Vec<Line<'static>> {
        let summary = text::summary(diagram, self.has_answers);
        to_lines(text::paragraph(&summary, width), ColourRole::Title, styles)
    }
}

fn to_lines(texts: Vec<String>, role: ColourRole, styles: Styles<'_>) -> Vec<Line<'static>> {
    let lines = texts.into_iter().map(|text| styles.span(text, role).into());
    lines.collect()
}

/// Puts a blank line between the blocks that have any text.
fn stack(mut blocks: Vec<Vec<Line<'static>>>) -> Vec<Line<'static>> {
    blocks.retain(|block| slide::width_of(block) > 0);
    blocks.join(&Line::default())
}
