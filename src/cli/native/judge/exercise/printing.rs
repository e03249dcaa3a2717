//! Prints the figure of a history as text or as a slide.

use laggard_practice::exercise::Exercise;
use laggard_support::text_layout::{cells, wrap};
use laggard_term::{
    platform::terminal_size,
    theme::{ColourRole, ValueColours},
};
use ratatui::text::Line;

use super::{
    description,
    picture::{ExercisePicture, PROSE_WIDTH},
};
use crate::cli::{
    args::FigureArgs,
    native::judge::{
        printing,
        slide::{self, SizeError},
    },
    output::{page, prints_to_terminal},
};

/// Returns the figure above the text that `rest` wraps for a width.
pub(super) fn as_text(figure: &ExercisePicture<'_>, rest: impl FnOnce(usize) -> String) -> String {
    printing::as_text(&value_colours(figure.exercise), |styles| {
        let width = page().width();
        let prose_width = width.min(PROSE_WIDTH);
        let mut lines = figure.report_lines(styles, width);
        lines.push(Line::default());
        lines.extend(
            rest(prose_width)
                .lines()
                .map(|line| Line::from(line.to_owned())),
        );
        lines.pop_if(|line| line.width() == 0);

        // The prompt takes the last row. The answers to a question are at the end already.
        let has_scrolled = prints_to_terminal()
            && terminal_size().is_ok_and(|(_, rows)| rows > 0 && lines.len() >= rows.into());
        if has_scrolled && figure.exercise.asked.is_empty() {
            lines.push(Line::default());
            let title = wrap(&figure.title, cells(prose_width)).into_iter();
            lines.extend(title.map(|line| Line::from(styles.span(line, ColourRole::Title))));
        }
        lines
    })
}

pub(super) fn as_svg(figure: &ExercisePicture<'_>, args: &FigureArgs) -> Result<String, SizeError> {
    slide::as_svg(
        args,
        &value_colours(figure.exercise),
        &description::of_figure(figure),
        |styles, room| figure.slide(styles, room, args.bare),
    )
}

/// Gives each value a colour. The `?` of a question stays grey.
fn value_colours(exercise: &Exercise) -> ValueColours {
    let unknown = exercise
        .asked
        .first()
        .map(|read| exercise.history.operations[*read].value);
    let values = exercise.values.iter().enumerate();
    let known = values.filter(|(index, _)| Some(*index) != unknown);
    let mut colours = ValueColours::default();
    colours.assign(known.map(|(_, value)| value.clone()));
    colours
}
