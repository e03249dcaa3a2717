//! `laggard export PRESET --view timeline`: writes a message diagram as a figure for a slide.

use laggard_live::{Snapshot, diagram::DiagramPart};
use laggard_term::svg::{SvgHeader, figure_svg, points_on_slide};
use laggard_widgets::diagram::FigureRoom;
use ratatui::layout::Size;

use crate::{
    cli::{args::PictureArgs, error::CliResult, output::print_error},
    print::picture::{RenderOptions, render_figure},
    tui::frame::figure::times,
};

/// The most cells of a figure whose text has [`READABLE_POINTS`] on a slide.
const SLIDE_SIZE: Size = Size::new(97, 26);
/// The size of text that the back of a room can read.
const READABLE_POINTS: u32 = 16;
const SHORTEN: &str = "choose a part of the story with --act, or with --from and --at";

/// The reason why a figure is not exported.
#[derive(Debug, thiserror::Error)]
enum FigureError {
    #[error("this figure needs {0} columns\nhelp: leave --size out, or raise it")]
    TooNarrow(u16),
    #[error("this figure needs {0} rows\nhelp: give --size only a width, or {SHORTEN}")]
    TooLow(u16),
    #[error("nothing happens in this part of the run\nhelp: choose an earlier --from")]
    Empty,
}

/// Returns `part` of the run of `snapshot` as an SVG file. Prints a note if the user has chosen no
/// size, and the figure is too large to read on a slide.
pub(super) fn svg(
    snapshot: &Snapshot,
    part: &DiagramPart,
    options: RenderOptions,
    args: &PictureArgs,
) -> CliResult<String> {
    if part.begins.is_some() && part.first_row == part.run.diagram.rows.len() {
        return Err(FigureError::Empty.into());
    }
    let limit = args.figure.size;
    let most_rows = limit.and_then(|size| size.height);
    let room = FigureRoom {
        size: Size {
            width: limit.map_or(SLIDE_SIZE.width, |size| size.width),
            height: most_rows.unwrap_or(SLIDE_SIZE.height),
        },
        is_width_strict: limit.is_some(),
    };
    let figure = render_figure(snapshot, part, options, room, args.figure.bare)
        .map_err(|error| FigureError::TooNarrow(error.needed))?;

    let size = figure.buffer.area.as_size();
    if most_rows.is_some_and(|most| size.height > most) {
        return Err(FigureError::TooLow(size.height).into());
    }
    let points = points_on_slide(size);
    if limit.is_none() && points < READABLE_POINTS {
        let is_whole = args.act.is_none() && args.from.is_none() && args.at.is_none();
        let advice = match snapshot.later_acts().len() + 1 {
            _ if size.height <= SLIDE_SIZE.height => "shorter names make it narrower".to_owned(),
            count @ 2.. if is_whole => format!("--act 1 to {count} selects one act"),
            _ => "--from and --at select a shorter time".to_owned(),
        };
        print_error(&format!(
            "note: on a whole slide, the text of this figure has only {points} points; {advice}"
        ));
    }

    let title = &snapshot.scenario.title;
    let header = SvgHeader {
        title: &format!("{title}: message diagram, {}", times(snapshot, part)),
        description: Some(&figure.description),
        has_outline: !args.figure.bare,
    };
    Ok(figure_svg(&figure.buffer, options.theme.kind, header))
}
