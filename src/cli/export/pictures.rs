//! `laggard export PRESET --format svg` or `cast`: draws the screen at one instant of a run, in motion, or as
//! a recording.

use laggard_lab::export::find_key;
use laggard_preset::problem::quoted;
use laggard_run::RunReport;
use laggard_sim::{KeyId, RunPosition, SimDuration, SimTime};
use ratatui::layout::Size;

use crate::{
    cli::{
        args::{ExportArgs, PictureArgs, ThemeArg},
        given::{export_error, load_with_seed, parse_time},
        long_run::with_progress_message,
        output::{CliResult, write_output},
    },
    terminal::{
        cast::{AsciicastVersion, AsciicastWriter},
        screen::Screen,
        svg::{AnimatedSvg, svg},
        theme::{ColourDepth, Theme, ThemeKind, UNICODE},
    },
    tui::{
        picture::{Animation, RenderOptions, render_frame},
        ui::{Toggle, View},
    },
};

/// The size of a picture if the user gives none.
const DEFAULT_SIZE: Size = Size {
    width: 120,
    height: 36,
};
/// The largest picture.
const MAX_SIZE: Size = Size {
    width: 500,
    height: 200,
};
/// The longest part of a run that is recorded.
const MAX_DURATION: SimDuration = SimDuration::secs(600);
/// The largest animated picture, in bytes: more is too much for a page.
const MAX_BYTES: usize = 300_000;
/// Virtual milliseconds between two frames. The first that keeps the picture below `MAX_BYTES` counts.
const FRAME_INTERVALS: [u64; 5] = [100, 200, 500, 1_000, 5_000];

/// A run, and the part of it to draw.
struct PictureExport {
    report: RunReport,
    options: RenderOptions,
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
        let options = render_options(&args.picture)?;
        let (scenario, seed) = load_with_seed(&args.preset, args.seed)?;
        let report = with_progress_message(&args.preset, &scenario, || {
            laggard_lab::run(&scenario, seed, |_, _| {})
        });
        let named = |name| {
            find_key(report.timeline.simulation(), name).map_err(|why| export_error(&why, name))
        };
        let focus = args.key.as_deref().map_or(Ok(scenario.focus), named)?;
        let from = from.unwrap_or_default();
        let at = at.unwrap_or(report.timeline.end().at);
        if from > at {
            let help = "choose an earlier --from, or a later --at";
            return Err(format!(
                "error: --from {from} is later than the end, {at}\nhelp: {help}"
            ));
        }
        Ok(Self {
            report,
            options,
            focus,
            from,
            at,
        })
    }

    /// The frames of the run, one after each interval.
    fn animation(&self, frame_interval: SimDuration) -> Animation<'_> {
        let range = (self.from, self.at.min(self.from + MAX_DURATION));
        Animation {
            report: &self.report,
            focus: self.focus,
            options: self.options,
            range,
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
        return write_output(&still_svg(&export), args.output.as_deref());
    }
    let mut pictures = FRAME_INTERVALS
        .iter()
        .map(|ms| animated_svg(&export, SimDuration::millis(*ms)));
    if let Some(text) = pictures.find(|text| text.len() <= MAX_BYTES) {
        return write_output(&text, args.output.as_deref());
    }
    let limit = MAX_BYTES / 1_000;
    let help = "choose a shorter part (--from, --at), a smaller --size, or --format cast";
    Err(format!(
        "error: an animation of this part of the run would exceed {limit} kB\nhelp: {help}"
    ))
}

fn still_svg(export: &PictureExport) -> String {
    let PictureExport {
        report,
        options,
        focus,
        at,
        ..
    } = export;
    let mut run = report.timeline.restarted();
    run.replay_to(&report.timeline, RunPosition::end_of_instant(*at));
    let here = run.position();
    let prompt = report
        .said
        .iter()
        .rfind(|(at, _)| *at == here)
        .map(|(_, prompt)| prompt);
    let buffer = render_frame(&run, *focus, *options, prompt);
    let title = format!(
        "laggard: {}, {} at {}",
        export.title(),
        options.view.name(),
        here.at
    );
    svg(&buffer, options.theme.kind, &title)
}

/// The run in motion. Viewers that show no motion see the last moment at which replicas disagreed.
fn animated_svg(export: &PictureExport, frame_interval: SimDuration) -> String {
    let options = export.options;
    let mut moving = AnimatedSvg::new(
        options.theme.kind,
        (options.size.width, options.size.height),
    );
    let length = export.animation(frame_interval).play(|frame| {
        moving.add(frame.at, &frame.buffer);
        if !frame.converged {
            moving.set_still_frame(frame.at);
        }
    });
    moving.render(length, &format!("laggard: {}, in motion", export.title()))
}

fn render_options(args: &PictureArgs) -> CliResult<RenderOptions> {
    Ok(RenderOptions {
        size: args
            .size
            .as_deref()
            .map(parse_size)
            .transpose()?
            .unwrap_or(DEFAULT_SIZE),
        theme: Theme::new(
            args.theme
                .and_then(ThemeArg::kind)
                .unwrap_or(ThemeKind::Dark),
            ColourDepth::True,
        ),
        glyphs: &UNICODE,
        view: args.view.unwrap_or(View::Replicas),

        big: if args.big { Toggle::On } else { Toggle::Off },
    })
}

fn parse_size(text: &str) -> CliResult<Size> {
    let parse = |(width, height): (&str, &str)| {
        let size = Size {
            width: width.trim().parse().ok()?,
            height: height.trim().parse().ok()?,
        };
        let fits = (1..=MAX_SIZE.width).contains(&size.width)
            && (1..=MAX_SIZE.height).contains(&size.height);
        fits.then_some(size)
    };
    text.split_once(['x', '×']).and_then(parse).ok_or_else(|| {
        let help = format!(
            "such as 80x24, at most {}x{}",
            MAX_SIZE.width, MAX_SIZE.height
        );
        format!(
            "error: --size {}: expected columns and rows\nhelp: {help}",
            quoted(text)
        )
    })
}

/// Records the run for terminal players: ten frames a second of virtual time, with time to read each
/// sentence. A frame without changes takes no line.
pub(super) fn export_cast(args: &ExportArgs, version: AsciicastVersion) -> CliResult {
    let export = PictureExport::of(args)?;
    let size = export.options.size;
    let mut screen = Screen::new(size);
    let mut cast = AsciicastWriter::new(version);
    let mut text = cast.header(size, export.title());
    let length = export.animation(SimDuration::millis(100)).play(|frame| {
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
    write_output(&text, args.output.as_deref())
}
