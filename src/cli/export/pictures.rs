//! `laggard export PRESET --format svg` or `cast`: draws the screen at one instant of a run, in motion, or as
//! a recording.

use laggard_export::find_key;
use laggard_live::{Snapshot, paused_snapshot};
use laggard_run::RunReport;
use laggard_sim::{KeyId, RunPosition, SimDuration, SimTime};
use laggard_support::text::pluralize;
use laggard_term::{
    cast::AsciicastWriter,
    screen::Screen,
    svg::{AnimatedSvg, SvgHeader, figure_svg},
    theme::{ColourDepth, Theme, UNICODE},
};
use laggard_widgets::diagram::Timeline;
use ratatui::layout::Size;

use super::{export_error, figure};
use crate::{
    cli::{
        args::{ExportArgs, PictureArgs},
        error::CliResult,
        input::parse_time,
        long_run::with_progress_message,
        output::print_result,
    },
    print::{
        description::cluster_paragraph,
        picture::{Animation, RenderOptions, render_frame},
    },
    tui::{
        frame::draw::{inner_width, is_large_enough},
        state::View,
    },
};

/// The size of a picture if the user gives none.
const DEFAULT_SIZE: Size = Size {
    width: 120,
    height: 36,
};
/// The longest part of a run that is recorded.
const MAX_DURATION: SimDuration = SimDuration::secs(600);
/// The size limit of an animated picture. A larger one would be too heavy for a web page.
const MAX_BYTES: usize = 300_000;
const CAST_FRAME_INTERVAL: SimDuration = SimDuration::millis(100);
/// The virtual milliseconds between two frames. The first interval that keeps the picture within
/// `MAX_BYTES` is used.
const FRAME_INTERVALS: [u64; 5] = [100, 200, 500, 1_000, 5_000];

/// The reason why a picture or a recording is not exported.
#[derive(Debug, thiserror::Error)]
enum PictureError {
    #[error(
        "--from {from} is later than the end, {end}\nhelp: choose an earlier --from, or a later --at"
    )]
    BeginsAfterEnd { from: SimTime, end: SimTime },
    #[error(
        "an animation of this part of the run would exceed {} kB\n\
         help: choose a shorter part (--from, --at), a smaller --size, or --format cast",
        MAX_BYTES / 1_000
    )]
    TooLarge,
    #[error("--act {act}: this run has {}\nhelp: {}", pluralize(*.count as u64, "act"), act_help(*.count))]
    NoSuchAct { act: usize, count: usize },
    #[error(
        "{0} needs a message diagram, and this run has too much traffic or too many replicas for one\n\
         help: leave {0} out"
    )]
    NoDiagram(&'static str),
    #[error(
        "{0} applies to the figure of a message diagram, and this is a picture of the screen\n\
         help: {1}, or leave {0} out"
    )]
    NoFigure(&'static str, &'static str),
    #[error(
        "--animate applies only to svg, because a cast always moves\nhelp: leave --animate out"
    )]
    AnimatedCast,
    #[error("the screen does not fit {0}\nhelp: use --size 60x18 or more")]
    SmallScreen(Size),
}

fn act_help(count: usize) -> String {
    match count {
        1 => "choose a part of it with --from and --at".to_owned(),
        _ => format!("write a number from 1 to {count}"),
    }
}

/// A run, and the part of it to draw.
struct PictureExport {
    report: RunReport,
    options: RenderOptions,
    focus: KeyId,
    from: RunPosition,
    /// The position to draw, or the end of the recording.
    at: RunPosition,
}

impl PictureExport {
    /// Plays the preset as the arguments say.
    fn of(args: &ExportArgs) -> CliResult<Self> {
        let time = |text: &Option<String>, flag| {
            text.as_deref()
                .map(|text| parse_time(text, flag))
                .transpose()
        };
        let from = time(&args.picture.from, "--from")?;
        let at = time(&args.picture.at, "--at")?;

        let (scenario, seed) = super::changed_preset(args)?;
        let report = with_progress_message(&args.preset, &scenario, || {
            laggard_explain::run(&scenario, seed, |_, _| {})
        });
        super::warn_of_halt(&report.timeline);
        let focus = match &args.key {
            Some(name) => find_key(report.timeline.simulation(), name)
                .map_err(|error| export_error(error, name))?,
            None => scenario.focus,
        };

        let from = from.unwrap_or_default();
        let end = at.unwrap_or(report.timeline.end().time);
        if from > end {
            return Err(PictureError::BeginsAfterEnd { from, end }.into());
        }
        let mut export = Self {
            report,
            options: render_options(&args.picture),
            focus,
            from: RunPosition {
                step: 0,
                time: from,
            },
            at: RunPosition::end_of_instant(end),
        };
        if let Some(act) = args.picture.act {
            export.keep_act(act.get())?;
        }
        Ok(export)
    }

    /// Narrows the whole run to the act with this number, which is at least 1.
    fn keep_act(&mut self, act: usize) -> Result<(), PictureError> {
        let snapshot = self.snapshot();
        if !has_diagram(&snapshot) {
            return Err(PictureError::NoDiagram("--act"));
        }
        let headings = snapshot.later_acts();
        let count = headings.len() + 1;
        if act > count {
            return Err(PictureError::NoSuchAct { act, count });
        }
        if act > 1 {
            self.from = headings[act - 2].position;
        }
        if let Some(next) = headings.get(act - 1) {
            self.at = next.position_before();
        }
        Ok(())
    }

    /// Returns the end of the selected part, with what the script says there. The sentence between
    /// two acts belongs to neither.
    fn snapshot(&self) -> Snapshot {
        let mut timeline = self.report.timeline.restarted();
        timeline.replay_to(&self.report.timeline, self.at);
        let here = timeline.position();
        let mut prompt = None;
        if self.at == RunPosition::end_of_instant(self.at.time) {
            let mut said = self.report.said.iter();
            prompt = said.rfind(|(at, _)| *at == here).map(|(_, it)| it.clone());
        }
        paused_snapshot(&timeline, self.focus, prompt)
    }

    /// Refuses a size at which the screen would only ask for a larger window.
    fn check_screen_size(&self) -> Result<(), PictureError> {
        if !is_large_enough(self.options.size) {
            return Err(PictureError::SmallScreen(self.options.size));
        }
        Ok(())
    }

    /// Refuses what an animation or a recording cannot do.
    fn check_motion(&self, args: &PictureArgs) -> Result<(), PictureError> {
        if args.figure.bare {
            return Err(PictureError::NoFigure("--bare", "export a still svg"));
        }
        self.check_screen_size()
    }

    /// Returns the selected part of the run as an animation.
    fn animation(&self, frame_interval: SimDuration) -> Animation<'_> {
        Animation {
            report: &self.report,
            focus: self.focus,
            options: self.options,
            start: self.from.time,
            end: self.at.time.min(self.from.time + MAX_DURATION),
            frame_interval,
        }
    }

    fn title(&self) -> &str {
        &self.report.timeline.simulation().scenario().title
    }
}

fn has_diagram(snapshot: &Snapshot) -> bool {
    Timeline::has_diagram(snapshot, inner_width(DEFAULT_SIZE.width))
}

pub(super) fn export_svg(args: &ExportArgs) -> CliResult {
    let export = PictureExport::of(args)?;
    if !args.animate {
        return print_result(&still_svg(&export, args)?);
    }
    export.check_motion(&args.picture)?;
    for millis in FRAME_INTERVALS {
        let text = animated_svg(&export, SimDuration::millis(millis));
        if text.len() <= MAX_BYTES {
            return print_result(&text);
        }
    }
    Err(PictureError::TooLarge.into())
}

/// Returns the figure of a message diagram, or else a picture of the screen.
fn still_svg(export: &PictureExport, args: &ExportArgs) -> CliResult<String> {
    let options = export.options;
    let snapshot = export.snapshot();
    let view = options.view_of(&snapshot);
    if view == View::Timeline && has_diagram(&snapshot) {
        let only_key = args.key.is_some().then_some(export.focus);
        let part = snapshot.diagram_since(export.from, only_key);
        return figure::svg(&snapshot, &part, options, &args.picture);
    }

    let picture = &args.picture;
    let for_figures = [
        ("--from", picture.from.is_some()),
        ("--bare", picture.figure.bare),
    ];
    if let Some(&(option, _)) = for_figures.iter().find(|(_, is_given)| *is_given) {
        return Err(if has_diagram(&snapshot) {
            PictureError::NoFigure(option, "add --view timeline").into()
        } else {
            PictureError::NoDiagram(option).into()
        });
    }
    export.check_screen_size()?;
    let time = snapshot.run().position().time;
    let header = SvgHeader {
        title: &format!("laggard: {}, {} at {time}", export.title(), view.name()),
        description: Some(&cluster_paragraph(&snapshot)),
        has_outline: true,
    };
    let buffer = render_frame(&snapshot, options);
    Ok(figure_svg(&buffer, options.theme.kind, header))
}

/// Draws the run in motion. A viewer that cannot animate shows the last moment at which the
/// replicas disagreed.
fn animated_svg(export: &PictureExport, frame_interval: SimDuration) -> String {
    let options = export.options;
    let mut moving = AnimatedSvg::new(options.theme.kind, options.size);
    let length = export.animation(frame_interval).play(|frame| {
        moving.add(frame.at, &frame.buffer);
        if !frame.converged {
            moving.set_still_frame(frame.at);
        }
    });
    moving.render(length, &format!("laggard: {}, in motion", export.title()))
}

fn render_options(args: &PictureArgs) -> RenderOptions {
    let size = args.figure.size.map_or(DEFAULT_SIZE, |size| {
        Size::new(size.width, size.height.unwrap_or(DEFAULT_SIZE.height))
    });
    RenderOptions {
        size,
        theme: Theme::new(args.figure.theme_kind(), ColourDepth::True),
        glyphs: &UNICODE,
        view: args.view.unwrap_or(View::Replicas),
    }
}

/// Records the run for terminal players, at ten frames per virtual second and with time to read
/// each sentence. Frames without changes are left out.
pub(super) fn export_cast(args: &ExportArgs) -> CliResult {
    if args.animate {
        return Err(PictureError::AnimatedCast.into());
    }
    let export = PictureExport::of(args)?;
    export.check_motion(&args.picture)?;
    let size = export.options.size;
    let mut screen = Screen::new(size);
    let mut cast = AsciicastWriter::default();
    let mut text = AsciicastWriter::header(size, export.title());
    let length = export.animation(CAST_FRAME_INTERVAL).play(|frame| {
        let bytes = screen.draw(|buffer| {
            buffer.content.clone_from(&frame.buffer.content);
            None
        });
        if !bytes.is_empty() {
            text += &cast.output(frame.at, bytes);
        }
        if let Some(words) = frame.caption {
            text += &cast.marker(frame.at, words);
        }
    });
    text += &cast.end(length, size);
    print_result(&text)
}
