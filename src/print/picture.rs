//! Draws single frames and animations of a run for export, without a terminal.
//!
//! Exported frames show no keys, no advice and no events after the frame's moment. An animation
//! pauses the run while its audience reads a caption.

use std::time::Duration;

use laggard_live::{Snapshot, diagram::DiagramPart, paused_snapshot};
use laggard_run::{RunReport, script::LessonPrompt};
use laggard_sim::{KeyId, RunPosition, SimDuration, SimTime};
use laggard_term::theme::{Glyphs, Theme};
use laggard_widgets::diagram::{Figure, FigureRoom, TooNarrow};
use ratatui::{buffer::Buffer, layout::Size};

use crate::tui::{
    frame::{export::render_for_export, figure::draw_titled_figure},
    state::{Ui, View},
};

#[derive(Debug, Clone, Copy)]
pub(crate) struct RenderOptions {
    pub(crate) size: Size,
    pub(crate) theme: Theme,
    pub(crate) glyphs: &'static Glyphs,
    pub(crate) view: View,
}

impl RenderOptions {
    fn ui(self) -> Ui {
        let mut ui = Ui::new(self.theme, self.glyphs);
        ui.view = self.view;
        ui
    }

    /// Returns the tab to draw. As on the screen, a script may ask for the diagram.
    pub(crate) fn view_of(self, snapshot: &Snapshot) -> View {
        if self.view == View::Replicas && snapshot.drawing().is_diagram() {
            View::Timeline
        } else {
            self.view
        }
    }
}

/// Draws the screen at the moment of `snapshot`.
pub(crate) fn render_frame(snapshot: &Snapshot, options: RenderOptions) -> Buffer {
    let mut ui = options.ui();
    ui.view = options.view_of(snapshot);
    render_for_export(&mut ui, snapshot, options.size)
}

/// Draws `part` of the run of `snapshot` as a figure. A bare one has no title and no caption.
///
/// # Errors
///
/// Fails like [`Figure::draw`].
pub(crate) fn render_figure(
    snapshot: &Snapshot,
    part: &DiagramPart,
    options: RenderOptions,
    room: FigureRoom,
    is_bare: bool,
) -> Result<Figure, TooNarrow> {
    let mut ui = options.ui();
    ui.is_export = true;
    ui.assign_colours(snapshot);
    let mut figure = if is_bare {
        Figure::draw(part, snapshot, ui.styles(), room)?
    } else {
        draw_titled_figure(&ui, snapshot, part, room)?
    };
    ui.styles().finish_frame(&mut figure.buffer);
    Ok(figure)
}

/// An animation pauses at a caption for this long, plus [`PAUSE_PER_LETTER`] for each letter.
const PAUSE_PER_CAPTION: Duration = Duration::from_secs(1);
const PAUSE_PER_LETTER: Duration = Duration::from_millis(45);
/// How long the last frame of an animation stays.
const FINAL_PAUSE: Duration = Duration::from_secs(3);

#[derive(Debug)]
pub(crate) struct AnimationFrame<'a> {
    /// The time since the animation began.
    pub(crate) at: Duration,
    pub(crate) buffer: Buffer,
    /// The sentence of the script at this moment, if it has one.
    pub(crate) caption: Option<&'a str>,
    pub(crate) converged: bool,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Animation<'a> {
    pub(crate) report: &'a RunReport,
    pub(crate) focus: KeyId,
    pub(crate) options: RenderOptions,
    /// The simulated time of the first frame.
    pub(crate) start: SimTime,
    /// The simulated time of the last frame.
    pub(crate) end: SimTime,
    /// The simulated time between two frames without a caption.
    pub(crate) frame_interval: SimDuration,
}

impl<'a> Animation<'a> {
    /// Calls `on_frame` for every frame. Returns the duration of the animation.
    pub(crate) fn play(self, mut on_frame: impl FnMut(AnimationFrame<'a>)) -> Duration {
        let moments = self.moments();
        let Self { start, end, .. } = self;
        let run_time = |at: SimTime| Duration::from_nanos(at.since(start).as_nanos());

        let mut playback = self.report.timeline.restarted();
        let mut pauses = Duration::ZERO;
        // All frames share one `Ui`, so that each value keeps its colour.
        let mut ui = self.options.ui();
        let mut step_focus = None;
        for (moment, prompt) in moments {
            playback.replay_to(&self.report.timeline, moment);
            let mut snapshot = paused_snapshot(&playback, self.focus, prompt.cloned());
            // A script's drawing stays between its sentences.
            step_focus = snapshot.script.focus.take().or(step_focus);
            snapshot.script.focus.clone_from(&step_focus);
            ui.view = self.options.view_of(&snapshot);
            let buffer = render_for_export(&mut ui, &snapshot, self.options.size);
            let caption = prompt.map(LessonPrompt::text);
            let converged = playback.simulation().converged();
            on_frame(AnimationFrame {
                at: run_time(moment.time) + pauses,
                buffer,
                caption,
                converged,
            });
            if let Some(text) = caption {
                let letters = u32::try_from(text.chars().count()).unwrap_or(u32::MAX);
                pauses += PAUSE_PER_CAPTION + PAUSE_PER_LETTER.saturating_mul(letters);
            }
        }
        run_time(end) + pauses + FINAL_PAUSE
    }

    /// Returns the position and the caption of each frame: both ends of the range, each prompt of
    /// the script, and regular steps between them.
    fn moments(self) -> Vec<(RunPosition, Option<&'a LessonPrompt>)> {
        let Self { start, end, .. } = self;
        let silent = |at| (RunPosition::end_of_instant(at), None);
        let texts = self
            .report
            .said
            .iter()
            .filter(|(at, _)| (start..=end).contains(&at.time));
        let mut texts = texts.map(|(at, prompt)| (*at, Some(prompt))).peekable();
        let mut moments = vec![
            texts
                .next_if(|(at, _)| at.time == start)
                .unwrap_or(silent(start)),
        ];
        for (position, prompt) in texts.chain([silent(end)]) {
            while let Some((last, _)) = moments.last()
                && last.time + self.frame_interval < position.time
            {
                moments.push(silent(last.time + self.frame_interval));
            }
            moments.push((position, prompt));
        }
        moments
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use laggard_sim::SimTime;
    use laggard_term::theme::{ColourDepth, ThemeKind, UNICODE};
    use laggard_testkit::{built_in, random_preset, runs, seeds};
    use laggard_widgets::diagram::Timeline;
    use strum::VariantArray;

    use super::*;
    use crate::{presets::builtin_presets, tui::frame::export::buffer_text};

    /// Checks that the figure of the run from `from` to the moment of `snapshot` hides nothing.
    fn check_figure(snapshot: &Snapshot, from: RunPosition, width: u16, story: &str) {
        let part = snapshot.diagram_since(from, None);
        let draw = |width| {
            let options = RenderOptions {
                size: Size::new(width, 26),
                theme: Theme::new(ThemeKind::Light, ColourDepth::True),
                glyphs: &UNICODE,
                view: View::Timeline,
            };
            let room = FigureRoom {
                size: options.size,
                is_width_strict: true,
            };
            let figure = render_figure(snapshot, &part, options, room, true)?;
            assert!(figure.buffer.area.width <= width, "{story}");
            Ok(figure)
        };
        let figure = draw(width).or_else(|error: TooNarrow| draw(error.needed));
        let Figure { buffer, layout, .. } = figure.expect(story);
        let context = format!("from {from:?}:\n{}\n{story}", buffer_text(&buffer));

        let rows = &layout.diagram.rows;
        assert_eq!(layout.recent_rows.start, part.first_row, "{context}");
        assert!(layout.recent_rows.end >= rows.len(), "{context}");
        let drawn = || layout.rows.iter().map(|(_, row)| &rows[*row]);
        for operation in snapshot.operations.operations.iter() {
            let op = Some(operation.op);
            let is_in_part = operation.invoked.position.by_time() >= from.by_time();
            if is_in_part && operation.returned.is_some() {
                let is_drawn = drawn().any(|row| row.request == op || row.outcome_of == op);
                assert!(is_drawn, "{op:?} {context}");
            }
        }
        for row in rows[part.first_row..]
            .iter()
            .filter(|it| it.banner.is_some())
        {
            assert!(drawn().any(|it| it.id == row.id), "{row:?} {context}");
        }
        for (actor, name, _) in &layout.lifelines {
            let whole = layout.diagram.name(*actor).chars().count();
            assert_eq!(usize::from(name.width), whole, "{context}");
        }
    }

    #[test]
    fn a_figure_has_every_request_and_fault_of_its_act() {
        for seed in seeds(runs(24, 300)) {
            let story = random_preset(seed);
            let scenario = Arc::new(laggard_testkit::scenario(&story));
            let report = laggard_explain::run(&scenario, scenario.seed, |_, _| {});
            let snapshot_at = |position| {
                let mut timeline = report.timeline.restarted();
                timeline.replay_to(&report.timeline, position);
                paused_snapshot(&timeline, scenario.focus, None)
            };
            let whole = snapshot_at(report.timeline.end());
            if !Timeline::has_diagram(&whole, 114) {
                continue;
            }
            let width = 30 + u16::try_from(seed % 90).expect("small");
            let mut from = RunPosition::default();
            for heading in whole.later_acts() {
                check_figure(&snapshot_at(heading.position_before()), from, width, &story);
                from = heading.position;
            }
            check_figure(&whole, from, width, &story);
            let middle = SimTime(whole.run().position().time.as_nanos() / 3);
            check_figure(&whole, RunPosition::end_of_instant(middle), width, &story);
        }
    }

    /// A frame of a past moment equals the frame that would have been drawn at that moment.
    #[test]
    fn an_exported_frame_shows_no_keys_and_nothing_of_the_future() {
        for (name, _) in laggard_testkit::sample(builtin_presets(), 9) {
            let scenario = Arc::new(built_in(name));
            let report = laggard_explain::run(&scenario, scenario.seed, |_, _| {});
            let mut finished = report.timeline.restarted();
            finished.replay_to(&report.timeline, report.timeline.end());
            let middle = SimTime(finished.end().time.as_nanos().min(20_000_000_000) / 2);
            let mut then = finished.restarted();
            then.replay_to(&finished, RunPosition::end_of_instant(middle));
            finished.seek_time(middle);
            assert_eq!(then.position(), finished.position(), "{name}");
            for view in View::VARIANTS.iter().copied() {
                let options = RenderOptions {
                    size: Size {
                        width: 80,
                        height: 24,
                    },
                    theme: Theme::new(ThemeKind::Dark, ColourDepth::True),
                    glyphs: &UNICODE,
                    view,
                };
                let frame = render_frame(&paused_snapshot(&then, scenario.focus, None), options);
                let text = buffer_text(&frame);
                for key in [
                    "PAST", "PAUSED", "Tab", "Esc", "Enter", "heals", "next: ", "›",
                ] {
                    assert!(
                        !text.contains(key),
                        "{name}, {}: {key}\n{text}",
                        view.name()
                    );
                }
                // This is how the key `S` takes a screenshot in the past of a longer run.
                let mut ui = Ui::new(options.theme, options.glyphs);
                ui.view = view;
                let known = paused_snapshot(&finished, scenario.focus, None).without_future();
                let late = render_for_export(&mut ui, &known, options.size);
                assert_eq!(buffer_text(&late), text, "{name}, {}", view.name());
            }
        }
    }
}
