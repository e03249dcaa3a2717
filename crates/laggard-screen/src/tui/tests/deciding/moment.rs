//! A snapshot of the instant at which a script ends, ready to be drawn.

use std::sync::Arc;

use laggard_run::script::LessonPrompt;
use laggard_sim::{SimDuration, SimTime};
use laggard_term::theme::{ColourDepth, Theme, ThemeKind, UNICODE};
use laggard_testkit::scenario;
use laggard_view::{Snapshot, paused_snapshot};
use ratatui::{buffer::Buffer, layout::Rect, widgets::Widget};

use crate::tui::{state::Ui, tests::driver::rows};

pub(super) struct Moment {
    pub(super) snapshot: Snapshot,
    pub(super) ui: Ui,
}

impl Moment {
    /// Plays `steps` in a preset that has no script of its own, and stops after the last step.
    pub(super) fn after(preset: &str, steps: &[&str]) -> Self {
        Self::play(preset, steps, None)
    }

    /// Plays `steps`, and goes back to a time in the middle of them.
    pub(super) fn during(preset: &str, steps: &[&str], since_start: SimDuration) -> Self {
        Self::play(preset, steps, Some(SimTime::ZERO + since_start))
    }

    fn play(preset: &str, steps: &[&str], rewind_to: Option<SimTime>) -> Self {
        let text = format!("title: A test\n{preset}\nscript: [{}]\n", steps.join(", "));
        let scenario = scenario(&text);
        let scenario = Arc::new(scenario);
        let report = laggard_explain::run(&scenario, scenario.seed, |_, _| ());
        assert_eq!(report.failed_steps, 0, "{text}");
        let mut timeline = report.timeline.restarted();
        if let Some(end) = report.step_positions.last() {
            timeline.replay_to(&report.timeline, *end);
        }
        if let Some(time) = rewind_to {
            timeline.seek_time(time);
        }
        let snapshot = paused_snapshot(&timeline, scenario.focus, None);
        let mut ui = Ui::new(Theme::new(ThemeKind::Dark, ColourDepth::True), &UNICODE);
        ui.assign_colours(&snapshot);
        Self { snapshot, ui }
    }

    /// Pretends that the script has just asked a question, and that its next step is `next`.
    pub(super) fn asking(mut self, next: usize) -> Self {
        self.snapshot.script.next = next;
        self.snapshot.script.said = Some(LessonPrompt::Question {
            question: "What does the read return?".into(),
            choices: Vec::new(),
        });
        self
    }

    pub(super) fn without_colours(mut self) -> Self {
        self.ui.theme = Theme::new(ThemeKind::Dark, ColourDepth::None);
        self
    }
}

pub(super) fn draw(widget: impl Widget, width: u16, height: u16) -> Buffer {
    let mut buffer = Buffer::empty(Rect::new(0, 0, width, height));
    widget.render(buffer.area, &mut buffer);
    buffer
}

/// Returns the text of a buffer without blanks at the ends of its rows.
pub(super) fn text(buffer: &Buffer) -> String {
    let rows: Vec<String> = rows(buffer)
        .iter()
        .map(|row| row.trim_end().to_owned())
        .collect();
    rows.join("\n").trim_end().to_owned()
}

/// Compares a buffer with the expected rows.
#[track_caller]
pub(super) fn assert_rows(buffer: &Buffer, expected: &[&str]) {
    let actual = text(buffer);
    assert!(
        actual == expected.join("\n"),
        "the widget has drawn:\n{actual}\n"
    );
}
