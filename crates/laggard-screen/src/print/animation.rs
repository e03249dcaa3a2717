//! Draws the screen in motion, without a terminal.
//!
//! The frames show no keys, no advice and no events after their moment. The run pauses while the
//! audience reads a caption, and skips the middle of a long wait.

use std::time::Duration;

use laggard_run::RunReport;
use laggard_session::long_wait;
use laggard_sim::{RunPosition, SimDuration, SimTime};
use laggard_term::theme::{Theme, UNICODE};
use ratatui::{buffer::Buffer, layout::Size};

use super::{
    illustration::shows_diagram,
    replay::{Moment, Replay},
};
use crate::tui::{
    frame::export::render_for_export,
    state::{Ui, View},
};

/// The time between two frames without a caption.
const TICK: SimDuration = SimDuration::millis(100);
/// The frames of a long wait that are played at its beginning, and again at its end.
const EDGE_TICKS: u64 = 15;
/// The most frames without a caption, which take an hour.
const MAX_TICKS: usize = 36_000;
/// An animation pauses at a caption for this long, plus [`PAUSE_PER_LETTER`] for each letter.
const PAUSE_PER_CAPTION: Duration = Duration::from_secs(1);
const PAUSE_PER_LETTER: Duration = Duration::from_millis(45);
/// How long the last frame of an animation stays.
const FINAL_PAUSE: Duration = Duration::from_secs(3);

/// The plan of one frame.
#[derive(Debug, Clone, Copy)]
pub struct Cue<'a> {
    moment: Moment,
    /// The time since the animation began.
    pub at: Duration,
    /// The sentence of the script at this moment, if it has one.
    pub caption: Option<&'a str>,
    /// The number of frames since the last one that no animation may lack, or 0 for such a frame.
    pub tick: u64,
}

/// The frames of a part of a run.
#[derive(Debug)]
pub struct Storyboard<'a> {
    report: &'a RunReport,
    pub cues: Vec<Cue<'a>>,
    /// The time at which the next frame can begin.
    clock: Duration,
}

/// The part of a run would play for more than an hour.
#[derive(Debug, Clone, Copy)]
pub struct TooLong {
    /// The time of the run at which that hour ends.
    pub reaches: SimTime,
}

impl<'a> Storyboard<'a> {
    /// Plans a frame for each sentence from `start` to `end`, and regular frames between them.
    pub fn of(report: &'a RunReport, start: SimTime, end: SimTime) -> Result<Self, TooLong> {
        let mut board = Self {
            report,
            cues: Vec::new(),
            clock: Duration::ZERO,
        };
        let is_inside = |time: &SimTime| (start..=end).contains(time);
        let mut sentences = Moment::of_sentences(report)
            .filter(|it| is_inside(&it.position.time))
            .peekable();
        let steps = report.step_positions.iter().map(|it| it.time);
        let longest_wait = long_wait(report.timeline.simulation().scenario());
        let mut traffic = report.timeline.restarted();

        let mut now = start;
        let mut tick = 0;
        let mut ticks = 0;
        // Between the ends of two steps, the script waits.
        for step_end in steps.filter(is_inside).chain([end]) {
            let is_long = Duration::from_nanos(step_end.since(now).as_nanos()) > longest_wait;
            let lead_in = SimTime(step_end.0.saturating_sub(EDGE_TICKS * TICK.0));
            let mut waited = 0;
            while now < step_end {
                if board
                    .cues
                    .last()
                    .is_none_or(|it| it.moment.position.time < now)
                {
                    board.add(silent(now), tick);
                }
                let next = (now + TICK).min(step_end);
                board.clock += Duration::from_nanos(next.since(now).as_nanos());
                if ticks == MAX_TICKS {
                    return Err(TooLong { reaches: now });
                }
                now = next;
                tick += 1;
                waited += 1;
                ticks += 1;
                if is_long && waited >= EDGE_TICKS && now < lead_in {
                    traffic.replay_to(&report.timeline, RunPosition::end_of_instant(now));
                    if !traffic.simulation().workload_running() {
                        (now, tick) = (lead_in, 0);
                    }
                }
            }
            while let Some(sentence) = sentences.next_if(|it| it.position.time == now) {
                board.add(sentence, 0);
                tick = 0;
            }
        }
        board.add(silent(end), 0);
        Ok(board)
    }

    /// Returns the duration of the animation.
    pub fn length(&self) -> Duration {
        self.clock + FINAL_PAUSE
    }

    fn add(&mut self, moment: Moment, tick: u64) {
        let script = &self.report.timeline.simulation().scenario().script;
        let caption = moment.step.and_then(|step| script[step].prompt());
        self.cues.push(Cue {
            moment,
            at: self.clock,
            caption,
            tick,
        });
        if let Some(text) = caption {
            let letters = u32::try_from(text.chars().count()).unwrap_or(u32::MAX);
            self.clock += PAUSE_PER_CAPTION + PAUSE_PER_LETTER.saturating_mul(letters);
        }
    }
}

fn silent(time: SimTime) -> Moment {
    Moment {
        position: RunPosition::end_of_instant(time),
        step: None,
    }
}

/// Draws the frames of a [`Storyboard`], in their order.
#[derive(Debug)]
pub struct Projector<'a> {
    replay: Replay<'a>,
    /// All frames share one `Ui`, so that each value keeps its colour.
    ui: Ui,
    size: Size,
    /// The tab to show in place of the one that the script asks for.
    view: Option<View>,
}

#[derive(Debug)]
pub struct Frame {
    pub buffer: Buffer,
    pub converged: bool,
}

impl<'a> Projector<'a> {
    pub fn new(replay: Replay<'a>, theme: Theme, size: Size, view: Option<View>) -> Self {
        Self {
            replay,
            ui: Ui::new(theme, &UNICODE),
            size,
            view,
        }
    }

    pub fn draw(&mut self, cue: &Cue<'_>) -> Frame {
        let snapshot = self.replay.snapshot(cue.moment);
        let asked_for = shows_diagram(&snapshot).then_some(View::Timeline);
        self.ui.view = self.view.or(asked_for).unwrap_or(View::Replicas);
        Frame {
            buffer: render_for_export(&mut self.ui, &snapshot, self.size),
            converged: snapshot.run().simulation().converged(),
        }
    }
}
