//! Moves the playhead.

use super::{
    command_log::{CannotTravel, MAX_SEEK_REPLAY, Timeline},
    keyframes::{INTERVAL, MAX_INTERVAL},
};
use crate::{
    base::{RunPosition, SimTime},
    sim::EventKind,
};

/// A long seek leaves a keyframe this many steps before its target: one step back is mostly followed by more.
const NEAR_STEPS: u64 = 256;

impl Timeline {
    /// Performs steps up to the next visible one, at most `budget`.
    pub fn step_visibly(&mut self, budget: u64) -> Result<(), CannotTravel> {
        for _ in 0..budget {
            if self.step_and_look().ok_or(CannotTravel::Quiescent)? {
                return Ok(());
            }
        }
        Err(CannotTravel::Quiescent)
    }

    /// Performs the next step, and tells whether it was visible. `None` if there is no step.
    fn step_and_look(&mut self) -> Option<bool> {
        let before = self.position().step;
        self.step_within(SimTime(u64::MAX)).then(|| {
            let new = self.journal.facts().rev().take_while(|fact| fact.at.step > before);
            new.map(|fact| &fact.kind).any(is_visible)
        })
    }

    /// Moves the playhead to just before the last visible step.
    pub fn step_back(&mut self) -> Result<(), CannotTravel> {
        let here = self.position();
        let kept = self.journal.facts().rev().take_while(|fact| fact.at.step > self.beginning().step);
        let mut last = kept.into_iter().find(|fact| is_visible(&fact.kind)).map(|fact| fact.at);
        let mut end = here;
        let mut frames = (0..=self.keyframes.index_at_step(here.step)).rev();
        while last.is_none()
            && let Some(frame) = frames.next()
        {
            // The journal has no visible step: search the earlier keyframes, the latest first.
            self.load_without_journal(frame);
            let start = self.position();
            last = self.find_last_visible(end);
            end = start;
        }
        if let Some(last) = last {
            self.seek(RunPosition { step: last.step - 1, at: last.at });
            return Ok(());
        }
        if here == self.beginning() {
            return Err(self.pruned().unwrap_or(CannotTravel::AtBeginning));
        }
        self.seek(self.beginning());
        Ok(())
    }

    /// Runs to `end` and returns the position of the last visible step.
    fn find_last_visible(&mut self, end: RunPosition) -> Option<RunPosition> {
        let mut last = None;
        while self.position().step < end.step
            && let Some(was_visible) = self.step_and_look()
        {
            if was_visible {
                last = Some(self.position());
            }
        }
        self.rest_until(end.at);
        last
    }

    /// The error if the timeline has forgotten the position `to`.
    pub fn check_reachable(&self, to: RunPosition) -> Result<(), CannotTravel> {
        self.pruned().filter(|_| to < self.beginning()).map_or(Ok(()), Err)
    }

    /// Moves the playhead; log and end of the line stay. A position after the end is reached by running on.
    pub fn seek(&mut self, to: RunPosition) {
        let mut all = usize::MAX;
        self.seek_within(to, &mut all);
    }

    /// Moves towards `to` and subtracts the steps that this takes from `steps`. True once it is there.
    pub fn seek_within(&mut self, to: RunPosition, steps: &mut usize) -> bool {
        let frame = self.keyframes.index_at_step(to.step);
        if to < self.position() || self.is_far(to.step) {
            self.load(frame, (self.position().step, to.step));
        }
        let near =
            Some(to.step.saturating_sub(NEAR_STEPS)).filter(|near| *near > self.position().step + INTERVAL);
        while self.position().step < to.step {
            if *steps == 0 {
                return false;
            }
            *steps -= 1;
            if !self.step_within(SimTime(u64::MAX)) {
                break;
            }
            if near == Some(self.position().step) {
                self.add_keyframe();
            }
        }
        self.rest_until(to.at);
        true
    }

    /// Moves the playhead to a time, after all its events.
    pub fn seek_time(&mut self, time: SimTime) {
        let mut all = usize::MAX;
        self.seek_time_within(time, &mut all);
    }

    /// Like [`Self::seek_within`].
    pub fn seek_time_within(&mut self, time: SimTime, steps: &mut usize) -> bool {
        let frame = self.keyframes.index_at_time(time);
        let start = self.keyframes.get(frame).step();
        if time < self.position().at || self.is_far(start) {
            // The step of the target is unknown as yet. Mostly it lies far enough after the keyframe.
            self.load(frame, (self.position().step, start + INTERVAL));
        }
        self.run_within(time, steps);
        let step = self.position().step;
        if *steps > 0 && frame > 0 && self.journal.complete_since().step == start && step < start + INTERVAL {
            self.load_without_journal(self.keyframe_with_lookback(step));
            self.run_within(time, steps);
        }
        if *steps > 0 {
            self.rest_until(time);
        }
        *steps > 0
    }

    /// Performs the steps due by `time`, at most `steps`, and subtracts them.
    fn run_within(&mut self, time: SimTime, steps: &mut usize) {
        while *steps > 0 && self.step_within(time) {
            *steps -= 1;
        }
    }

    /// Replays the line between two times, at most `steps` steps and not beyond its end: the journal of the result has all
    /// facts of that period, before and after the playhead. `None` if this timeline's own journal has them.
    pub fn replay(&self, from: SimTime, to: SimTime, steps: u64) -> Option<Self> {
        let since = self.journal.complete_since();
        if !self.is_in_past() && (since.step == 0 || since.at < from) {
            return None;
        }
        let frame = self.keyframes.get(self.keyframes.index_at_time(from)).clone();
        let latest_start = frame.step() + MAX_INTERVAL;
        let Self { end, generation, .. } = *self;
        let log = self.log.clone();
        let mut replay = Self { log, end, generation, ..Self::from_keyframe(self.seed, frame) };
        let end = to.min(self.end.at);
        while replay.position().step < latest_start.min(self.end.step) && replay.step_within(from.min(end)) {}
        let start = replay.position().step;
        while replay.position().step < (start + steps).min(self.end.step) && replay.step_within(end) {}
        if replay.position().step < start + steps {
            replay.rest_until(end);
        }
        Some(replay)
    }

    /// The keyframe to start from when the journal is empty: the steps from there to `to` fill it.
    fn keyframe_with_lookback(&self, to: u64) -> usize {
        self.keyframes.index_at_step(to.saturating_sub(INTERVAL))
    }

    /// True if a keyframe leads to this step sooner than running on does.
    fn is_far(&self, to: u64) -> bool {
        self.keyframes.get(self.keyframe_with_lookback(to)).step() > self.position().step + MAX_SEEK_REPLAY
    }

    /// Moves the playhead to a keyframe on the way to the step `to`. The journal is complete up to `journal_end`. If that
    /// is before the keyframe, it is restarted, so that it never has a gap.
    pub(super) fn load(&mut self, index: usize, (journal_end, to): (u64, u64)) {
        let step = self.keyframes.get(index).step();
        self.journal.truncate_after(step);
        if self.journal.is_empty() || journal_end < step {
            self.load_without_journal(self.keyframe_with_lookback(to));
        } else {
            self.load_state(index);
        }
    }

    /// Moves the playhead to a keyframe and empties the journal.
    fn load_without_journal(&mut self, index: usize) {
        self.load_state(index);
        self.journal.restart(self.position());
    }

    fn load_state(&mut self, index: usize) {
        if self.position().step == self.end.step {
            self.anomalies_at_end = Some(self.live.ledger.anomalies().clone());
        }
        let frame = self.keyframes.resume_at(index);
        *self.live = frame.restore();
        self.cursor = frame.cursor;
    }
}

/// True if the screen shows this event.
fn is_visible(what: &EventKind) -> bool {
    match what {
        // Gossip is visible once a replica stores something.
        EventKind::Delivered { kind, .. } | EventKind::Sent { kind, .. } => !kind.is_gossip(),
        EventKind::Dropped { kind, carries, .. } => !kind.is_gossip() || carries.is_some(),
        _ => true,
    }
}
