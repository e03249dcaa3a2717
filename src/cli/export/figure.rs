//! `laggard export PRESET --format svg`: writes one moment of a run as a figure for a slide.

use laggard_screen::{
    print::illustration::{Illustrator, Subject, shows_diagram},
    tui::{
        frame::figure::{clock_time, times},
        state::View,
    },
};
use laggard_sim::RunPosition;
use laggard_term::svg::{SvgHeader, figure_svg, points_on_slide};
use laggard_view::{Snapshot, diagram::DiagramPart};
use laggard_widgets::diagram::FigureRoom;
use ratatui::layout::Size;

use super::selection::{Selection, has_diagram};
use crate::cli::{args::PictureArgs, error::CliResult, output::print_error};

/// The most cells of a figure whose text has [`READABLE_POINTS`] on a slide.
const SLIDE_SIZE: Size = Size::new(85, 18);
/// The size of text that the back of a room can read.
const READABLE_POINTS: u32 = 16;
/// The least room for a figure of a tab.
const MIN_SIZE: Size = Size::new(40, 10);
const SHORTEN: &str = "choose a part of the story with --act, or with --from and --at";

/// The reason why a figure is not exported.
#[derive(Debug, thiserror::Error)]
enum FigureError {
    #[error("this figure needs {0} columns\nhelp: leave --size out, or raise it")]
    TooNarrow(u16),
    #[error("this figure needs {0} rows\nhelp: give --size only a width, or {SHORTEN}")]
    TooLow(u16),
    #[error("this figure does not fit {0}\nhelp: use --size {MIN_SIZE} or more")]
    TooSmall(Size),
    #[error("nothing happens in this part of the run\nhelp: choose an earlier --from")]
    Empty,
    #[error("this figure shows one moment, so --from does not apply\nhelp: {0}leave --from out")]
    NoBeginning(&'static str),
    #[error("this view shows all keys, so --key does not apply\nhelp: leave --key out")]
    AllKeys,
}

/// Returns the end of `selection` as an SVG file. Prints a note if the user has chosen no size, and
/// the figure is too large to read on a slide.
pub(super) fn svg(selection: &Selection, args: &PictureArgs) -> CliResult<String> {
    let snapshot = selection.snapshot();
    let asked_for = shows_diagram(&snapshot).then_some(View::Timeline);
    let view = args.view.or(asked_for).unwrap_or(View::Replicas);
    let limit = args.figure.size;
    let most_rows = limit.and_then(|size| size.height);
    let room = FigureRoom {
        size: Size {
            width: limit.map_or(SLIDE_SIZE.width, |size| size.width),
            height: most_rows.unwrap_or(SLIDE_SIZE.height),
        },
        is_width_strict: limit.is_some(),
        is_bare: args.figure.bare,
    };

    let part = (view == View::Timeline && has_diagram(&snapshot))
        .then(|| diagram_part(&snapshot, selection, args));
    let subject = match &part {
        Some(part) if part.begins.is_some() && part.first_row == part.run.diagram.rows.len() => {
            return Err(FigureError::Empty.into());
        }
        Some(part) => Subject::Diagram(part),
        None if args.from.is_some() => {
            let other = has_diagram(&snapshot).then_some("add --view timeline, or ");
            return Err(FigureError::NoBeginning(other.unwrap_or_default()).into());
        }
        None if selection.key.is_some() && matches!(view, View::Events | View::Metrics) => {
            return Err(FigureError::AllKeys.into());
        }
        None if room.size.width < MIN_SIZE.width || room.size.height < MIN_SIZE.height => {
            return Err(FigureError::TooSmall(room.size).into());
        }
        None if limit.is_some() => Subject::SizedTab(view),
        None => Subject::Tab(view),
    };
    let theme = args.figure.theme();
    let figure = Illustrator::new(theme)
        .figure(&snapshot, subject, room)
        .map_err(|error| FigureError::TooNarrow(error.needed))?;

    let size = figure.buffer.area.as_size();
    if most_rows.is_some_and(|most| size.height > most) {
        return Err(FigureError::TooLow(size.height).into());
    }
    let points = points_on_slide(size);
    if limit.is_none() && points < READABLE_POINTS {
        print_error(&format!(
            "note: below the title of a slide, the text of this figure has only {points} points; {}",
            advice(&snapshot, size, args)
        ));
    }

    let what = match &part {
        Some(part) => format!("message diagram, {}", times(&snapshot, part)),
        None => format!("{} at {}", view.name(), clock_time(&snapshot)),
    };
    let header = SvgHeader {
        title: &format!("{}: {what}", snapshot.scenario.title),
        description: Some(&figure.description),
        has_outline: !args.figure.bare,
    };
    Ok(figure_svg(&figure.buffer, theme.kind, header))
}

/// Returns the part of the diagram to draw. At a sentence, that is the act and the keys that the
/// screen shows, unless the user has chosen others.
fn diagram_part(snapshot: &Snapshot, selection: &Selection, args: &PictureArgs) -> DiagramPart {
    let mut from = selection.from;
    let mut only_key = selection.key;
    if args.sentence.is_some() && args.from.is_none() {
        let act = snapshot.later_acts().pop();
        from = act.map_or_else(RunPosition::default, |heading| heading.position);
        if let [key] = snapshot.shown_keys()[..] {
            only_key = Some(key);
        }
    }
    snapshot.diagram_since(from, only_key)
}

/// Says how a figure of `size` becomes smaller.
fn advice(snapshot: &Snapshot, size: Size, args: &PictureArgs) -> String {
    if size.height <= SLIDE_SIZE.height {
        return "shorter names make it narrower".to_owned();
    }
    let is_whole = args.act.is_none() && args.from.is_none() && args.at.is_none();
    let part = match snapshot.later_acts().len() + 1 {
        count @ 2.. if is_whole && args.sentence.is_none() => {
            format!("--act 1 to {count} selects one act")
        }
        _ => "--from and --at select a shorter time".to_owned(),
    };
    if args.figure.bare {
        part
    } else {
        format!("--bare leaves out its words, and {part}")
    }
}
