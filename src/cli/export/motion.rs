//! `laggard export PRESET --animate` or `--format cast`: draws the screen in motion.

use laggard_screen::{
    print::{
        animation::{Projector, Storyboard},
        replay::Replay,
    },
    tui::frame::draw::is_large_enough,
};
use laggard_sim::SimTime;
use laggard_term::{cast::AsciicastWriter, screen::Screen, svg::AnimatedSvg};
use ratatui::layout::Size;

use super::selection::Selection;
use crate::cli::{args::PictureArgs, error::CliResult};

/// The size of the screen if the user gives none.
const DEFAULT_SIZE: Size = Size {
    width: 120,
    height: 36,
};
/// The size limit of an animated picture. A larger one would be too heavy for a web page.
const MAX_BYTES: usize = 300_000;
/// An animation has every frame if it then keeps within `MAX_BYTES`, or else one in so many.
const STRIDES: [u64; 5] = [1, 2, 5, 10, 50];
/// The number of frames at which the size of an animation is first checked.
const FIRST_CHECK: usize = 64;

/// The reason why an animation or a recording is not exported.
#[derive(Debug, thiserror::Error)]
enum MotionError {
    #[error(
        "an animation of this part of the run would exceed {} kB\n\
         help: choose a shorter part (--from, --at), a smaller --size, or --format cast",
        MAX_BYTES / 1_000
    )]
    TooLarge,
    #[error(
        "this part of the run would play for more than an hour, which is the limit\n\
         help: end it before {0} with --at, or begin later with --from"
    )]
    TooLong(SimTime),
    #[error(
        "--bare applies to a figure, and this is the screen in motion\n\
         help: export a still svg, or leave --bare out"
    )]
    Bare,
    #[error("the screen does not fit {0}\nhelp: use --size 60x18 or more")]
    SmallScreen(Size),
}

/// The selected part of a run, ready to be drawn.
struct Motion<'a> {
    board: Storyboard<'a>,
    projector: Projector<'a>,
    size: Size,
}

impl<'a> Motion<'a> {
    fn of(selection: &'a Selection, args: &PictureArgs) -> Result<Self, MotionError> {
        let size = args.figure.size.map_or(DEFAULT_SIZE, |size| {
            Size::new(size.width, size.height.unwrap_or(DEFAULT_SIZE.height))
        });
        if args.figure.bare {
            return Err(MotionError::Bare);
        }
        if !is_large_enough(size) {
            return Err(MotionError::SmallScreen(size));
        }
        let Selection {
            report,
            key,
            from,
            end,
            ..
        } = selection;
        let board = Storyboard::of(report, from.time, end.position.time);
        let replay = Replay::new(report, *key);
        Ok(Self {
            board: board.map_err(|error| MotionError::TooLong(error.reaches))?,
            projector: Projector::new(replay, args.figure.theme(), size, args.view),
            size,
        })
    }
}

/// Draws the run in motion. Each frame is drawn once, for the animations of all strides that may still
/// fit. A viewer that cannot animate shows the last moment at which the replicas disagreed.
pub(super) fn animated_svg(selection: &Selection, args: &PictureArgs) -> CliResult<String> {
    let Motion {
        board,
        mut projector,
        size,
    } = Motion::of(selection, args)?;
    let title = format!("laggard: {}, in motion", title(selection));
    let fitting = |svg: AnimatedSvg| {
        Some(svg.render(board.length(), &title)).filter(|text| text.len() <= MAX_BYTES)
    };
    let kind = args.figure.theme().kind;
    let mut drafts = Vec::from(STRIDES.map(|stride| (stride, AnimatedSvg::new(kind, size))));
    let mut next_check = FIRST_CHECK;
    for (number, cue) in board.cues.iter().enumerate() {
        if number == next_check {
            // A finer animation is larger, so the first that fits ends the check.
            let too_large = drafts
                .iter()
                .take_while(|(_, svg)| fitting(svg.clone()).is_none());
            drafts.drain(..too_large.count());
            next_check += next_check / 2;
        }
        let due = drafts
            .iter_mut()
            .filter(|(stride, _)| cue.tick % *stride == 0);
        let mut due: Vec<&mut AnimatedSvg> = due.map(|(_, svg)| svg).collect();
        if due.is_empty() {
            continue;
        }
        let frame = projector.draw(cue);
        AnimatedSvg::add_to_each(&mut due, cue.at, &frame.buffer);
        if !frame.converged {
            for svg in due {
                svg.set_still_frame(cue.at);
            }
        }
    }
    let finest = drafts.into_iter().find_map(|(_, svg)| fitting(svg));
    Ok(finest.ok_or(MotionError::TooLarge)?)
}

/// Records the run for terminal players. Frames without changes are left out.
pub(super) fn cast(selection: &Selection, args: &PictureArgs) -> CliResult<String> {
    let Motion {
        board,
        mut projector,
        size,
    } = Motion::of(selection, args)?;
    let mut screen = Screen::new(size);
    let mut cast = AsciicastWriter::default();
    let mut text = AsciicastWriter::header(size, title(selection));
    for cue in &board.cues {
        let frame = projector.draw(cue);
        let bytes = screen.draw(|buffer| {
            buffer.content.clone_from(&frame.buffer.content);
            None
        });
        if !bytes.is_empty() {
            text += &cast.output(cue.at, bytes);
        }
        if let Some(words) = cue.caption {
            text += &cast.marker(cue.at, words);
        }
    }
    Ok(text + &cast.end(board.length(), size))
}

fn title(selection: &Selection) -> &str {
    &selection.report.timeline.simulation().scenario().title
}
