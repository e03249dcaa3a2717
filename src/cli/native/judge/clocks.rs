//! Reports on an exercise on logical clocks, as text, JSON or a picture.

mod json;
mod picture;
mod text;
mod words;

use laggard_practice::exercise::clocks::ClockExercise;
use laggard_run::Outcome;
use laggard_term::theme::{ColourRole, Styles, ValueColours};
use ratatui::text::Line;

use super::printing;
use crate::cli::{
    error::exit_code,
    native::{args::JudgeFormat, figure_tables::output_width},
    output::print,
};

/// Prints the report, and returns the exit status.
pub(super) fn judge(exercise: &ClockExercise, format: JudgeFormat) -> u8 {
    let colours = ValueColours::default();
    print(&match format {
        JudgeFormat::Text => {
            printing::as_text(&colours, |styles| report(exercise, styles, output_width()))
        }
        JudgeFormat::Json => format!("{}\n", json::report(exercise)),
        JudgeFormat::Svg => printing::as_svg(&colours, "Logical clocks", |styles| {
            report(exercise, styles, printing::MAX_SVG_WIDTH)
        }),
    });
    let has_failed = matches!(exercise, ClockExercise::Diagram(diagram)
        if diagram.cuts.iter().any(|cut| !diagram.orphans(cut).is_empty()));
    exit_code(if has_failed {
        Outcome::Violated
    } else {
        Outcome::Holds
    })
}

fn report(exercise: &ClockExercise, styles: Styles<'_>, width: usize) -> Vec<Line<'static>> {
    let line = |text, role| Line::from(styles.span(text, role));
    let mut lines = Vec::new();
    let paragraphs = match exercise {
        ClockExercise::Diagram(diagram) => {
            let picture = picture::draw(diagram, styles, width);
            lines.extend([
                line(text::summary(diagram), ColourRole::Title),
                Line::default(),
            ]);
            lines.extend(picture.lines);
            text::of_diagram(diagram, &picture.omissions, width)
        }
        ClockExercise::Vectors(vectors) => text::of_vectors(vectors, width),
    };
    for paragraph in paragraphs.into_iter().filter(|it| !it.is_empty()) {
        if !lines.is_empty() {
            lines.push(Line::default());
        }
        lines.extend(
            paragraph
                .into_iter()
                .map(|text| line(text, ColourRole::Text)),
        );
    }
    lines
}
