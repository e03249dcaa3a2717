//! Keyframes: copies of the complete state, so that a seek re-executes few steps. They thin with age: close together near
//! the playhead, far apart long ago, and never more than a fixed number. Larger states are copied less often, so that
//! copying stays a small part of the cost of a run.
//!
//! The journal has the newest facts of a run. After a seek to an earlier time the timeline derives the facts there again,
//! from a keyframe and the log.
//!
//! ```text
//!   ████ │ ████ │ ████ │ … │ ██░░    facts are written straight into the newest page; when it is full, the oldest
//!                                    is emptied and written next, while it is still in the cache
//! ```

use std::{collections::VecDeque, sync::Arc};

use crate::{
    base::{RunPosition, SimTime},
    check::{Ledger, Meters, run_history::Recorder},
    sim::{Fact, Simulation},
};

/// The complete state at one position: enough to continue the run.
#[derive(Debug, Clone)]
pub struct RunState {
    pub simulation: Simulation,
    pub ledger: Ledger,
    pub meters: Meters,
    /// The newest part of its history.
    pub recorder: Recorder,
}

impl RunState {
    pub(super) fn new(simulation: Simulation) -> Self {
        let (meters, recorder) = (Meters::default(), Recorder::of_newest());
        Self { ledger: Ledger::new(&simulation), simulation, meters, recorder }
    }

    /// Records the facts of one step.
    #[inline]
    pub(super) fn observe_step(&mut self, facts: &[Fact]) {
        let Self { simulation, ledger, meters, recorder } = self;
        for fact in facts {
            ledger.observe(fact, simulation);
            meters.observe(fact, ledger);
            recorder.observe(fact, simulation, ledger);
        }
        ledger.end_step(facts, simulation);
        if let Some(last) = facts.last() {
            meters.end_step(last.at.at, ledger);
        }
    }

    /// The size of a clone, in units of about fifty bytes.
    pub(super) fn weight(&self) -> u64 {
        self.simulation.weight() + self.ledger.weight() + self.recorder.weight()
    }
}

#[derive(Debug, Clone)]
pub(super) struct Keyframe {
    /// Branches share it.
    pub(super) state: Arc<RunState>,
    /// How many commands of the log had been applied.
    pub(super) cursor: usize,
}

#[derive(Debug, Clone)]
pub(super) struct Keyframes {
    /// Sorted by step. The first is the beginning; only [`Self::prune`] drops it.
    frames: Vec<Keyframe>,
    /// The step of the newest frame.
    last: u64,
    /// No state before this step is weighed, for weighing costs time, too.
    next: u64,
}

/// Steps between two fresh keyframes; for a state that weighs more, as many as it weighs.
pub(super) const INTERVAL: u64 = 1_024;
const MAX_FRAMES: usize = 48;
/// All frames together weigh at most this (some 25 MB), where that leaves [`MIN_FRAMES`].
const MAX_WEIGHT: u64 = 300_000;
const MIN_FRAMES: usize = 3;

impl Keyframe {
    pub(super) fn step(&self) -> u64 {
        self.state.simulation.position().step
    }

    fn weight(&self) -> u64 {
        self.state.weight()
    }
}

impl Keyframes {
    pub(super) fn new(beginning: Keyframe) -> Self {
        Self { last: beginning.step(), next: 0, frames: vec![beginning] }
    }

    /// True if this state should become a keyframe.
    pub(super) fn should_keep(&mut self, state: &RunState) -> bool {
        let step = state.simulation.position().step;
        if step < self.next {
            return false;
        }
        self.next = self.last + INTERVAL.max(state.weight());
        step >= self.next
    }

    pub(super) fn push(&mut self, frame: Keyframe) {
        (self.last, self.next) = (frame.step(), frame.step() + INTERVAL);
        self.frames.push(frame);
        while self.frames.len() > MAX_FRAMES || (self.frames.len() > MIN_FRAMES && self.weight() > MAX_WEIGHT)
        {
            self.thin();
        }
    }

    fn weight(&self) -> u64 {
        self.frames.iter().map(Keyframe::weight).sum()
    }

    /// Drops the frame that leaves the smallest gap for its age.
    fn thin(&mut self) {
        let newest = self.frames.last().map_or(0, Keyframe::step);
        let cost = |i: &usize| {
            let gap = self.frames[i + 1].step() - self.frames[i - 1].step();
            let age = newest - self.frames[*i].step() + INTERVAL;
            // Gap over age, as a fraction that orders exactly.
            u128::from(gap) * 1_000_000_000 / u128::from(age)
        };
        if let Some(least) = (1..self.frames.len() - 1).min_by_key(cost) {
            self.frames.remove(least);
        }
    }

    /// Forgets the oldest frames, so that the new first one is about `commands` commands into the log, and at least one.
    /// Returns how many commands lie before it; the cursors count from there. Does nothing if no frame follows a command.
    pub(super) fn prune(&mut self, commands: usize) -> usize {
        let enough = self.frames.partition_point(|frame| frame.cursor <= commands).saturating_sub(1);
        let any = self.frames.partition_point(|frame| frame.cursor == 0);
        let Some(gone) = self.frames.get(enough.max(any)).map(|frame| frame.cursor) else { return 0 };
        self.frames.drain(..enough.max(any));
        self.frames.iter_mut().for_each(|frame| frame.cursor -= gone);
        gone
    }

    /// The index of the newest frame that is not after `step`.
    pub(super) fn index_at_step(&self, step: u64) -> usize {
        self.frames.partition_point(|frame| frame.step() <= step).saturating_sub(1)
    }

    /// The same for a time.
    pub(super) fn index_at_time(&self, time: SimTime) -> usize {
        let is_by = |frame: &Keyframe| frame.state.simulation.position().at <= time;
        self.frames.partition_point(is_by).saturating_sub(1)
    }

    pub(super) fn get(&self, index: usize) -> &Keyframe {
        &self.frames[index]
    }

    /// Forgets every frame after `step`: that future has changed.
    pub(super) fn truncate_after(&mut self, step: u64) {
        let kept = self.frames.partition_point(|frame| frame.step() <= step).max(1);
        self.frames.truncate(kept);
        self.last = self.frames.last().map_or(0, Keyframe::step);
        self.next = 0;
    }
}

#[derive(Debug, Clone, Default)]
pub struct FactJournal {
    /// Oldest first; each has whole steps.
    pages: VecDeque<Vec<Fact>>,
    /// Every fact from there on is here.
    complete_since: RunPosition,
}

/// Facts in a page: 64 kilobytes.
const PAGE_SIZE: usize = 1_024;
const MAX_PAGES: usize = 48;

impl FactJournal {
    /// The page to which the next step appends its facts.
    #[inline]
    pub(super) fn page(&mut self) -> &mut Vec<Fact> {
        if self.pages.back().is_none_or(|newest| newest.len() >= PAGE_SIZE) {
            self.start_page();
        }
        let newest = self.pages.len() - 1;
        &mut self.pages[newest]
    }

    fn start_page(&mut self) {
        let full = self.pages.len() == MAX_PAGES;
        let mut page = if full { self.pages.pop_front() } else { None }.unwrap_or_default();
        if full && let Some(oldest) = self.pages.front().and_then(|page| page.first()) {
            self.complete_since = oldest.at;
        }
        page.clear();
        // The last step may exceed the page a little.
        page.reserve(PAGE_SIZE + PAGE_SIZE / 16);
        self.pages.push_back(page);
    }

    /// The facts of the last page from `start` on.
    pub(super) fn written_since(&self, start: usize) -> &[Fact] {
        self.pages.back().map_or(&[], |newest| &newest[start..])
    }

    pub fn len(&self) -> usize {
        self.pages.iter().map(Vec::len).sum()
    }

    pub fn is_empty(&self) -> bool {
        self.pages.iter().all(Vec::is_empty)
    }

    /// The window's facts, oldest first.
    pub fn facts(&self) -> impl DoubleEndedIterator<Item = &Fact> {
        self.pages.iter().flatten()
    }

    /// The position from which on no fact is missing.
    pub fn complete_since(&self) -> RunPosition {
        self.complete_since
    }

    /// A copy with the facts up to `step`.
    pub(super) fn until(&self, step: u64) -> Self {
        let until = |page: &Vec<Fact>| page[..page.partition_point(|fact| fact.at.step <= step)].to_vec();
        let pages = self.pages.iter().map(until).filter(|page| !page.is_empty()).collect();
        Self { pages, complete_since: self.complete_since }
    }

    /// Forgets everything after `step`.
    pub(super) fn truncate_after(&mut self, step: u64) {
        for page in &mut self.pages {
            page.truncate(page.partition_point(|fact| fact.at.step <= step));
        }
        self.pages.retain(|page| !page.is_empty());
    }

    /// Forgets everything; the next facts come after `from`.
    pub(super) fn restart(&mut self, from: RunPosition) {
        self.pages.clear();
        self.complete_since = from;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        action::Command,
        base::{NodeId, Seed},
        scenario::Scenario,
    };

    #[test]
    fn gaps_stay_small_for_their_age() {
        let mut simulation = Simulation::new(Arc::new(Scenario::with_replicas(3)), Seed(1));
        let mut frames =
            Keyframes::new(Keyframe { state: Arc::new(RunState::new(simulation.clone())), cursor: 0 });
        for offset in 0..200_000 {
            simulation.apply(&Command::Skew { node: NodeId(0), offset }, &mut Vec::new()).unwrap();
            let state = RunState::new(simulation.clone());
            if frames.should_keep(&state) {
                frames.push(Keyframe { state: Arc::new(state), cursor: 0 });
            }
        }
        assert!(frames.frames.len() <= MAX_FRAMES);
        for pair in frames.frames.windows(2) {
            let (gap, age) = (pair[1].step() - pair[0].step(), 200_000 - pair[0].step());
            assert!(gap <= INTERVAL.max(age / 3), "a gap of {gap} at an age of {age}");
        }
    }
}
