//! Makes an SVG picture of a drawing and its sentences, in the size that the options ask for.

use laggard_support::text_layout::cells;
use laggard_term::{
    svg::{SvgHeader, figure_svg},
    theme::{Styles, UNICODE, ValueColours},
};
use ratatui::{
    buffer::Buffer,
    layout::Rect,
    text::{Line, Text},
    widgets::Widget as _,
};

use crate::cli::args::FigureArgs;

/// The most columns of a picture without `--size`.
const MAX_WIDTH: usize = 500;
/// Sentences are as wide as their drawing, within these limits.
const MIN_PROSE_WIDTH: usize = 56;
const MAX_PROSE_WIDTH: usize = 80;

/// The columns that a picture may use.
#[derive(Clone, Copy)]
pub(super) struct Room {
    pub(super) width: usize,
    /// True if the rows are limited, so that sentences should take all columns.
    has_few_rows: bool,
}

/// The content of a picture in some [`Room`].
pub(super) struct Slide {
    pub(super) lines: Vec<Line<'static>>,
    /// The number of things, such as messages, that had no room in the drawing.
    pub(super) omitted: usize,
}

/// The words for those who cannot see a picture.
pub(super) struct AlternativeText {
    pub(super) title: String,
    pub(super) description: String,
}

#[derive(Debug, thiserror::Error)]
pub(super) enum SizeError {
    #[error(
        "the picture needs at least {0} columns\nhelp: write --size {0}, or leave the option out"
    )]
    Width(usize),
    #[error(
        "the picture does not fit, and the nearest size with enough room is {width}x{height}\nhelp: \
         write --size {width}x{height}, or leave the option out"
    )]
    Area { width: usize, height: usize },
}

impl Room {
    /// Returns the width at which the sentences beside `drawing` wrap.
    pub(super) fn prose_width(self, drawing: &[Line<'_>]) -> usize {
        if self.has_few_rows {
            return self.width;
        }
        let wanted = width_of(drawing).clamp(MIN_PROSE_WIDTH, MAX_PROSE_WIDTH);
        wanted.min(self.width)
    }
}

/// Returns the picture that `draw` makes. It shows everything that the widest picture would show.
pub(super) fn as_svg(
    args: &FigureArgs,
    colours: &ValueColours,
    words: &AlternativeText,
    draw: impl Fn(Styles<'_>, Room) -> Slide,
) -> Result<String, SizeError> {
    let theme = args.theme();
    let styles = Styles {
        theme,
        glyphs: &UNICODE,
        colours,
    };
    let rows = args.size.and_then(|size| size.height);
    let has_few_rows = rows.is_some();
    let draw = |width| {
        draw(
            styles,
            Room {
                width,
                has_few_rows,
            },
        )
    };
    let widest = draw(MAX_WIDTH);
    let lines = match args.size {
        None => widest.lines,
        Some(size) => {
            let columns = usize::from(size.width);
            let (width, lines) = narrowest_from(columns, widest, draw);
            let height = lines.len();
            match rows.map(usize::from) {
                Some(rows) if width > columns || height > rows => {
                    let height = height.max(rows);
                    return Err(SizeError::Area { width, height });
                }
                None if width > columns => return Err(SizeError::Width(width)),
                _ => lines,
            }
        }
    };

    let area = Rect::new(0, 0, cells(width_of(&lines)), cells(lines.len()));
    let mut buffer = Buffer::empty(area);
    Text::from(lines).render(area, &mut buffer);
    let header = SvgHeader {
        title: &words.title,
        description: Some(&words.description),
        has_outline: !args.bare,
    };
    Ok(figure_svg(&buffer, theme.kind, header))
}

/// Returns the least width from `least` on at which nothing is lost, and the lines for that width.
fn narrowest_from(
    least: usize,
    widest: Slide,
    draw: impl Fn(usize) -> Slide,
) -> (usize, Vec<Line<'static>>) {
    let mut best = (MAX_WIDTH.max(width_of(&widest.lines)), widest.lines);
    let mut untried = least..best.0;
    // The wanted width usually fits, so the binary search begins with it.
    let mut width = least;
    while !untried.is_empty() {
        let slide = draw(width);
        if width_of(&slide.lines) <= width && slide.omitted <= widest.omitted {
            best = (width, slide.lines);
            untried.end = width;
        } else {
            untried.start = width + 1;
        }
        width = untried.start.midpoint(untried.end);
    }
    best
}

pub(super) fn width_of(lines: &[Line<'_>]) -> usize {
    lines.iter().map(Line::width).max().unwrap_or(0)
}

/// Returns a list such as `P, Q and R`.
pub(super) fn list_with_and(items: &[String]) -> String {
    match items {
        [first @ .., last] if !first.is_empty() => format!("{} and {last}", first.join(", ")),
        _ => items.concat(),
    }
}
