//! Moves the playhead.

use laggard_sim::{EventKind, Halt, RunPosition, SimTime};

use super::{
    command_log::{CannotTravel, Timeline},
    fact_log::FactLog,
    keyframes::{INTERVAL, MAX_INTERVAL},
    run_state::LiveState,
};

/// A long seek leaves a keyframe this many steps before its target, because one step back is
/// usually followed by more.
const NEAR_STEPS: u64 = 256;

impl Timeline {
    /// Performs steps up to the next visible one, at most `budget`.
    ///
    /// # Errors
    ///
    /// Returns [`CannotTravel::Quiescent`] if the events run out before a visible step,
    /// [`CannotTravel::NothingVisible`] if the budget does, and [`CannotTravel::Halted`] if the run
    /// halts. The steps up to then stay performed.
    pub fn step_visibly(&mut self, budget: u64) -> Result<(), CannotTravel> {
        for _ in 0..budget {
            let step = self.step_and_look().map_err(CannotTravel::Halted)?;
            if step.ok_or(CannotTravel::Quiescent)? {
                return Ok(());
            }
        }
        Err(CannotTravel::NothingVisible)
    }

    /// Performs the next step, and returns whether it was visible. Returns `None` if there is no
    /// step.
    fn step_and_look(&mut self) -> Result<Option<bool>, Halt> {
        let before = self.position().step;
        Ok(self.step_within(SimTime::MAX)?.then(|| {
            let new = self
                .fact_log
                .facts()
                .rev()
                .take_while(|fact| fact.position.step > before);
            new.map(|fact| &fact.kind).any(is_visible)
        }))
    }

    /// Moves the playhead to just before the last visible step.
    ///
    /// # Errors
    ///
    /// Fails if the playhead is already at the earliest position that is still kept.
    pub fn step_back(&mut self) -> Result<(), CannotTravel> {
        let here = self.position();
        let last = self
            .last_visible_in_fact_log()
            .or_else(|| self.search_keyframes_for_visible(here));
        if let Some(last) = last {
            self.seek(RunPosition {
                step: last.step - 1,
                time: last.time,
            });
            return Ok(());
        }
        if here == self.beginning() {
            return Err(self.pruned().unwrap_or(CannotTravel::AtBeginning));
        }
        self.seek(self.beginning());
        Ok(())
    }

    /// Returns the position of the last visible step that the fact log has.
    fn last_visible_in_fact_log(&self) -> Option<RunPosition> {
        let beginning = self.beginning().step;
        self.fact_log
            .facts()
            .rev()
            .take_while(|fact| fact.position.step > beginning)
            .find(|fact| is_visible(&fact.kind))
            .map(|fact| fact.position)
    }

    /// Replays from each keyframe before `end`, the latest first, until it finds a visible step.
    /// This moves the playhead.
    fn search_keyframes_for_visible(&mut self, mut end: RunPosition) -> Option<RunPosition> {
        let latest = self.keyframes.index_at_step(end.step);
        for frame in (0..=latest).rev() {
            self.load(frame);
            let start = self.position();
            if let Some(last) = self.find_last_visible(end) {
                return Some(last);
            }
            end = start;
        }
        None
    }

    /// Runs to `end` and returns the position of the last visible step.
    fn find_last_visible(&mut self, end: RunPosition) -> Option<RunPosition> {
        let mut last = None;
        while self.position().step < end.step
            && let Ok(Some(was_visible)) = self.step_and_look()
        {
            if was_visible {
                last = Some(self.position());
            }
        }
        self.rest_until(end.time);
        last
    }

    /// Checks that the timeline can still go back to `to`.
    ///
    /// # Errors
    ///
    /// Fails if that part of the run is forgotten.
    pub fn check_reachable(&self, to: RunPosition) -> Result<(), CannotTravel> {
        match self.pruned() {
            Some(error) if to < self.beginning() => Err(error),
            _ => Ok(()),
        }
    }

    /// Moves the playhead without changing the log. A position after the end is reached by running
    /// on, unless the run halts before it.
    pub fn seek(&mut self, to: RunPosition) {
        let mut unlimited_steps = usize::MAX;
        let _halt = self.seek_within(to, &mut unlimited_steps);
    }

    /// Moves towards `to` and subtracts the steps that this takes from `steps`. True once it is there.
    ///
    /// # Errors
    ///
    /// Stops early if the run halts before `to`, and returns why.
    pub fn seek_within(&mut self, to: RunPosition, steps: &mut usize) -> Result<bool, Halt> {
        let frame = self.keyframes.index_at_step(to.step);
        if to < self.position() || self.is_far(frame) {
            self.load(frame);
        }
        let near = Some(to.step.saturating_sub(NEAR_STEPS))
            .filter(|near| *near > self.position().step + NEAR_STEPS);
        while self.position().step < to.step {
            if *steps == 0 {
                return Ok(false);
            }
            *steps -= 1;
            if self.pass_quiet_time(to.time) {
                continue;
            }
            if !self.step_within(SimTime::MAX)? {
                break;
            }
            if near == Some(self.position().step) {
                self.add_keyframe();
            }
        }
        self.rest_until(to.time);
        Ok(true)
    }

    /// Moves the playhead to a time, after all its events, unless the run halts before that.
    pub fn seek_time(&mut self, time: SimTime) {
        let mut unlimited_steps = usize::MAX;
        let _halt = self.seek_time_within(time, &mut unlimited_steps);
    }

    /// Works like [`Self::seek_time`], but also passes the events whose time is printed as `time`.
    pub fn seek_printed_time(&mut self, time: SimTime) {
        self.seek_time(time);
        while self.step_within(time.last_printed_alike()) == Ok(true) {}
    }

    /// Moves towards `time` and subtracts the steps that this takes from `steps`. Returns true once
    /// it is there.
    ///
    /// # Errors
    ///
    /// Stops early if the run halts before the end of that instant, and returns why.
    pub fn seek_time_within(&mut self, time: SimTime, steps: &mut usize) -> Result<bool, Halt> {
        let frame = self.keyframes.index_at_time(time);
        if time < self.position().time || self.is_far(frame) {
            self.load(frame);
        }
        while *steps > 0 && (self.pass_quiet_time(time) || self.step_within(time)?) {
            *steps -= 1;
        }
        if *steps > 0 {
            self.rest_until(time);
        }
        Ok(*steps > 0)
    }

    /// Returns a copy whose fact log has the facts between two times, also those after the
    /// playhead.
    /// It replays at most `steps` steps of that period, and stops at the end of the timeline.
    /// Returns `None` if this timeline's own fact log has the facts.
    pub fn replay(&self, from: SimTime, to: SimTime, steps: u64) -> Option<Self> {
        let since = self.fact_log.complete_since();
        let has_past = since.step == 0 || since.time < from;
        if has_past && !self.is_in_past() {
            return None;
        }
        let frame = self.keyframes.index_at_time(from);
        let first = self.keyframes.get(frame).step();
        let end = to.min(self.end.time);
        let mut replay = self.copy(None);
        // Usually only the steps after the playhead are missing.
        let can_run_on = has_past && self.position().time <= end;
        let mut is_complete = can_run_on && replay.repeat_until(end, first + steps);
        if !is_complete {
            replay.load(frame);
            replay.repeat_until(from.min(end), first + MAX_INTERVAL);
            is_complete = replay.repeat_until(end, replay.position().step + steps);
        }
        if is_complete {
            replay.rest_until(end);
        }
        Some(replay)
    }

    /// Performs the steps that are due by `time`. Returns false if that reaches the step `limit`.
    fn repeat_until(&mut self, time: SimTime, limit: u64) -> bool {
        self.keyframes.add_no_more();
        while self.position().step < limit.min(self.end.step) && self.step_within(time) == Ok(true)
        {
        }
        self.position().step < limit
    }

    /// True if loading this keyframe is quicker than running on to it.
    fn is_far(&self, frame: usize) -> bool {
        self.keyframes.get(frame).step() > self.position().step + INTERVAL
    }

    /// Moves the playhead to a keyframe.
    fn load(&mut self, index: usize) {
        self.load_with_facts_until(index, self.position().step);
    }

    /// Moves the playhead to a keyframe. The present fact log, which is complete up to the step
    /// `fact_log_end`, is kept if it covers more than the keyframe's own.
    pub(super) fn load_with_facts_until(&mut self, index: usize, fact_log_end: u64) {
        if self.position().step == self.end.step {
            self.anomalies_at_end = Some(self.live.ledger.anomalies().clone());
        }
        let frame = self.keyframes.resume_at(index);
        self.live = LiveState::new(frame.restore());
        self.cursor = frame.cursor;
        self.quiet.restart(frame.position.time);
        let own = self.fact_log.complete_since();
        let step = frame.step();
        match frame.fact_log() {
            Some(kept) if fact_log_end < step || kept.complete_since() < own => {
                self.fact_log = kept.clone();
            }
            Some(_) => self.fact_log.truncate_after(step),
            None => self.fact_log = FactLog::starting_at(frame.position),
        }
    }
}

/// True if the screen shows this event.
fn is_visible(what: &EventKind) -> bool {
    match what {
        EventKind::Sent {
            content: Some(content),
            ..
        }
        | EventKind::Delivered {
            content: Some(content),
            ..
        }
        | EventKind::Dropped {
            content: Some(content),
            ..
        } if !content.is_repetition => true,
        // Gossip is visible once a replica stores something.
        EventKind::Delivered { kind, .. } | EventKind::Sent { kind, .. } => !kind.is_gossip(),
        EventKind::Dropped { kind, carries, .. } => !kind.is_gossip() || carries.is_some(),
        _ => true,
    }
}
