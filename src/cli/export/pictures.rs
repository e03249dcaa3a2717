//! `laggard export PRESET --format svg` or `cast`: draws the screen at one instant of a run, in motion, or as
//! a recording.

use laggard_export::find_key;
use laggard_run::RunReport;
use laggard_sim::{KeyId, RunPosition, SimDuration, SimTime};
use laggard_term::{
    cast::AsciicastWriter,
    screen::Screen,
    svg::{AnimatedSvg, svg},
    theme::{ColourDepth, Theme, UNICODE},
};
use ratatui::layout::Size;

use super::export_error;
use crate::{
    cli::{
        args::{ExportArgs, PictureArgs},
        error::CliResult,
        input::parse_time,
        long_run::with_progress_message,
        output::print_result,
    },
    print::picture::{Animation, RenderOptions, render_figure, render_frame},
    tui::state::View,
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
}

/// A run, and the part of it to draw.
struct PictureExport {
    report: RunReport,
    options: RenderOptions,
    /// True if the user has chosen the size.
    has_size: bool,
    focus: KeyId,
    from: SimTime,
    /// The instant to draw, or the end of the recording.
    at: SimTime,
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
        let options = render_options(&args.picture);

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
        let at = at.unwrap_or(report.timeline.end().time);
        if from > at {
            return Err(PictureError::BeginsAfterEnd { from, end: at }.into());
        }
        Ok(Self {
            report,
            options,
            has_size: args.picture.figure.size.is_some(),
            focus,
            from,
            at,
        })
    }

    /// Returns the selected part of the run as an animation.
    fn animation(&self, frame_interval: SimDuration) -> Animation<'_> {
        Animation {
            report: &self.report,
            focus: self.focus,
            options: self.options,
            start: self.from,
            end: self.at.min(self.from + MAX_DURATION),
            frame_interval,
        }
    }

    fn title(&self) -> &str {
        &self.report.timeline.simulation().scenario().title
    }
}

pub(super) fn export_svg(args: &ExportArgs) -> CliResult {
    let export = PictureExport::of(args)?;
    if !args.animate {
        return print_result(&still_svg(&export));
    }
    for millis in FRAME_INTERVALS {
        let text = animated_svg(&export, SimDuration::millis(millis));
        if text.len() <= MAX_BYTES {
            return print_result(&text);
        }
    }
    Err(PictureError::TooLarge.into())
}

fn still_svg(export: &PictureExport) -> String {
    let PictureExport {
        report,
        options,
        focus,
        at,
        ..
    } = export;
    let mut timeline = report.timeline.restarted();
    timeline.replay_to(&report.timeline, RunPosition::end_of_instant(*at));
    let here = timeline.position();
    let prompt = report
        .said
        .iter()
        .rfind(|(at, _)| *at == here)
        .map(|(_, prompt)| prompt);
    let buffer = if export.has_size {
        render_frame(&timeline, *focus, *options, prompt)
    } else {
        render_figure(&timeline, *focus, *options, prompt)
    };
    let title = format!(
        "laggard: {}, {} at {}",
        export.title(),
        options.view.name(),
        here.time
    );
    svg(&buffer, options.theme.kind, &title)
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
    let export = PictureExport::of(args)?;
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
