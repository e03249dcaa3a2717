//! The animation of the part of a level's script that a choice has started.

use laggard_game::GamePage;
use laggard_run::Timeline;
use laggard_sim::SimTime;

/// The number of frames between two events.
const FRAMES_PER_EVENT: u64 = 10;
/// The approximate limit on the number of frames in an animation. An animation with many events
/// uses fewer frames for each event.
const MAX_FRAMES: u64 = 90;

#[derive(Debug)]
pub(super) struct ScriptAnimation {
    /// The run at the time of the present frame.
    pub(super) timeline: Timeline,
    /// The times of the remaining frames, the next one last.
    frames: Vec<SimTime>,
}

impl ScriptAnimation {
    /// Returns the animation from `from` to the moment that `page` shows; `None` if no time passes.
    ///
    /// Each event takes the same time on the screen, because the events of one level can be
    /// milliseconds or minutes apart.
    pub(super) fn new(page: &GamePage<'_>, from: SimTime) -> Option<Self> {
        let timeline = page.timeline()?;
        let end = timeline.position();
        let mut stops = vec![from];
        stops.extend(
            page.log()
                .iter()
                .map(|line| line.position.time)
                .filter(|at| *at > from),
        );
        stops.push(end.time);
        stops.dedup();

        let frames_per_event = (MAX_FRAMES / stops.len() as u64).clamp(1, FRAMES_PER_EVENT);
        let mut frames = Vec::new();
        for pair in stops.windows(2) {
            let stride = pair[1].since(pair[0]).as_nanos() / frames_per_event;
            frames.extend(
                (0..frames_per_event).map(|frame| SimTime(pair[0].as_nanos() + stride * frame)),
            );
        }
        frames.reverse();
        let mut animation = Self {
            timeline: timeline.clone(),
            frames,
        };
        if animation.advance() {
            Some(animation)
        } else {
            None
        }
    }

    /// Goes to the next frame. Returns false after the last one.
    pub(super) fn advance(&mut self) -> bool {
        let Some(time) = self.frames.pop() else {
            return false;
        };
        self.timeline.seek_time(time);
        true
    }
}
