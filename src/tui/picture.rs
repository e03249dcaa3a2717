//! Pictures and animations of a run, without a terminal. They have no keys and no advice, and show nothing of the future. An
//! animation pauses the run while its audience reads what the preset says.

use std::time::Duration;

use laggard_lab::{Snapshot, paused_snapshot};
use laggard_run::{RunReport, Timeline, script::LessonPrompt};
use laggard_sim::{KeyId, RunPosition, SimDuration, SimTime};
use ratatui::{
    buffer::{Buffer, Cell},
    layout::{Position, Rect, Size},
};

use super::{
    caption::{prompt_text, sentence_rows},
    draw::draw,
    ui::{ExportLayout, Toggle, Ui, View},
};
use crate::terminal::theme::{Glyphs, Theme};

#[derive(Debug, Clone, Copy)]
pub struct RenderOptions {
    pub size: Size,
    pub theme: Theme,
    pub glyphs: &'static Glyphs,
    pub view: View,

    pub big: Toggle,
}

impl RenderOptions {
    fn ui(self) -> Ui {
        let mut ui = Ui::new(self.theme, self.glyphs);
        ui.view = self.view;
        ui.options.big = self.big;
        ui
    }

    pub fn prompt_rows(self, said: &LessonPrompt) -> u16 {
        sentence_rows(&prompt_text(said), self.size.width)
    }
}

/// Draws the present moment of a timeline, below `rows` for the text of the preset.
pub fn render_picture(
    timeline: &Timeline,
    focus: KeyId,
    options: RenderOptions,
    (said, rows): (Option<&LessonPrompt>, u16),
) -> Buffer {
    let mut ui = options.ui();
    render_for_export(
        &mut ui,
        &paused_snapshot(timeline, focus, said.cloned()),
        options.size,
        rows,
    )
}

/// Draws the screen without keys and advice.
pub(super) fn render_for_export(
    ui: &mut Ui,
    snapshot: &Snapshot,
    size: Size,
    sentence: u16,
) -> Buffer {
    let mut buffer = Buffer::empty(Rect::from((Position::ORIGIN, size)));
    ui.assign_colours(snapshot);
    ui.export = Some(ExportLayout { sentence });
    draw(ui, snapshot, &mut buffer);
    ui.export = None;
    buffer
}

/// The text of the last picture, row by row.
pub(super) fn visible_text(ui: &mut Ui, snapshot: &Snapshot) -> String {
    let size = ui.frame.size;
    buffer_text(&render_for_export(ui, snapshot, size, 1))
}

fn buffer_text(buffer: &Buffer) -> String {
    let rows = buffer.content.chunks(usize::from(buffer.area.width).max(1));
    rows.map(|row| row.iter().map(Cell::symbol).collect::<String>() + "\n")
        .collect()
}

/// Pauses before a text, for each of its letters, and at the end.
const READING_TIMES: (Duration, Duration, Duration) = (
    Duration::from_secs(1),
    Duration::from_millis(45),
    Duration::from_secs(3),
);

#[derive(Debug)]
pub struct AnimationFrame<'a> {
    /// Since the animation began.
    pub at: Duration,
    pub picture: Buffer,
    /// What the preset says.
    pub caption: Option<&'a str>,
    pub converged: bool,
}

#[derive(Debug, Clone, Copy)]
pub struct Animation<'a> {
    pub report: &'a RunReport,
    pub focus: KeyId,
    pub options: RenderOptions,
    /// The first and the last moment.
    pub range: (SimTime, SimTime),
    /// Between two pictures without text.
    pub frame_interval: SimDuration,
}

impl<'a> Animation<'a> {
    /// Calls `on_frame` for every picture; gives the duration.
    pub fn play(self, mut on_frame: impl FnMut(AnimationFrame<'a>)) -> Duration {
        let moments = self.moments();
        // For the longest text of the preset: the cluster never moves.
        let rows = moments
            .iter()
            .filter_map(|(_, said)| Some(self.options.prompt_rows((*said)?)))
            .max();
        let run_time = |at: SimTime| Duration::from_nanos(at.since(self.range.0).0);
        let mut playback = self.report.timeline.restarted();
        let mut pauses = Duration::ZERO;
        // One screen draws all frames, so that each value keeps its colour.
        let mut ui = self.options.ui();
        for (moment, said) in moments {
            playback.replay_to(&self.report.timeline, moment);
            let snapshot = paused_snapshot(&playback, self.focus, said.cloned());
            let picture =
                render_for_export(&mut ui, &snapshot, self.options.size, rows.unwrap_or(0));
            let caption = said.map(LessonPrompt::text);
            let converged = playback.simulation().converged();
            on_frame(AnimationFrame {
                at: run_time(moment.at) + pauses,
                picture,
                caption,
                converged,
            });
            if let Some(text) = caption {
                let letters = u32::try_from(text.chars().count()).unwrap_or(u32::MAX);
                pauses += READING_TIMES.0 + READING_TIMES.1.saturating_mul(letters);
            }
        }
        run_time(self.range.1) + pauses + READING_TIMES.2
    }

    /// The moment of each picture: both ends, each text of the preset, and the steps between them.
    fn moments(self) -> Vec<(RunPosition, Option<&'a LessonPrompt>)> {
        let (from, to) = self.range;
        let silent = |at| (RunPosition::end_of_instant(at), None);
        let texts = self
            .report
            .said
            .iter()
            .filter(|(at, _)| (from..=to).contains(&at.at));
        let mut texts = texts.map(|(at, said)| (*at, Some(said))).peekable();
        let mut moments = vec![
            texts
                .next_if(|(at, _)| at.at == from)
                .unwrap_or(silent(from)),
        ];
        for next in texts.chain([silent(to)]) {
            while let Some((last, _)) = moments.last()
                && last.at + self.frame_interval < next.0.at
            {
                moments.push(silent(last.at + self.frame_interval));
            }
            moments.push(next);
        }
        moments
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use laggard_sim::SimTime;
    use strum::VariantArray;

    use super::*;
    use crate::{
        presets::builtin_presets,
        terminal::theme::{ColourDepth, ThemeKind, UNICODE},
        tui::tests::every,
    };

    /// The picture of a moment of a finished run is the one that could have been taken then.
    #[test]
    fn a_picture_knows_no_key_and_nothing_that_is_yet_to_happen() {
        for (name, _) in builtin_presets().step_by(every(4)) {
            let scenario = Arc::new(crate::presets::find(name).expect("built in"));
            let report = laggard_lab::run(&scenario, scenario.seed, |_, _| {});
            let mut finished = report.timeline.restarted();
            finished.replay_to(&report.timeline, report.timeline.end());
            let middle = SimTime(finished.end().at.0.min(20_000_000_000) / 2);
            let mut then = finished.restarted();
            then.replay_to(&finished, RunPosition::end_of_instant(middle));
            finished.seek_time(middle);
            assert_eq!(then.position(), finished.position(), "{name}");
            for view in View::VARIANTS
                .iter()
                .copied()
                .filter(|view| *view != View::Events)
            {
                let look = RenderOptions {
                    size: Size {
                        width: 80,
                        height: 24,
                    },
                    theme: Theme::new(ThemeKind::Dark, ColourDepth::True),
                    glyphs: &UNICODE,
                    view,

                    big: Toggle::Off,
                };
                let picture = render_picture(&then, scenario.focus, look, (None, 0));
                let text = buffer_text(&picture);
                for key in [
                    "PAST", "PAUSED", "Tab", "Esc", "Enter", "heals", "next: ", "›",
                ] {
                    assert!(
                        !text.contains(key),
                        "{name}, {}: {key}\n{text}",
                        view.name()
                    );
                }
                // As the key `S` takes it, in the past of a run that has gone on.
                let mut ui = Ui::new(look.theme, look.glyphs);
                ui.view = view;
                let known = paused_snapshot(&finished, scenario.focus, None).without_future();
                let late = render_for_export(&mut ui, &known, look.size, 0);
                assert_eq!(buffer_text(&late), text, "{name}, {}", view.name());
            }
        }
    }
}
