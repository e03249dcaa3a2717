//! Keyframes: copies of the complete state, so that a seek re-executes few steps. They are close together near the
//! playhead, far apart elsewhere, and never more than a fixed number. Larger states are copied less often, so that copying
//! stays a small part of the cost of a run. Most runs never go back, so a seek adds the closer ones on its way.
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
    base::{Prefetch, RunPosition, Seed, SimTime},
    check::{Ledger, Meters, run_history::Recorder},
    scenario::Scenario,
    sim::{AskedOperation, EventKind, Fact, Simulation},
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
        let is_operation = matches!(facts.first(), Some(Fact { kind: EventKind::Asked { .. }, .. }));
        let observed = if is_operation { self.observe_instant_operation(facts) } else { 0 };
        for fact in &facts[observed..] {
            // Each frequent kind gets a copy of `observe` with only its own cases.
            #[expect(clippy::match_same_arms, reason = "the copies differ")]
            match fact.kind {
                EventKind::Sent { .. } => self.observe(fact),
                EventKind::Delivered { .. } => self.observe(fact),
                EventKind::Stored { .. } => self.observe(fact),
                _ => self.observe_any(fact),
            }
        }
        self.ledger.end_step(facts, &self.simulation);
        if let Some(last) = facts.last() {
            self.meters.end_step(last.at.at, &self.ledger);
        }
    }

    #[expect(clippy::inline_always, reason = "each caller knows the kind of the fact")]
    #[inline(always)]
    fn observe(&mut self, fact: &Fact) {
        self.ledger.observe(fact, &self.simulation);
        self.meters.observe(fact, &self.ledger);
        self.recorder.observe(fact, &self.simulation, &self.ledger);
    }

    #[inline(never)]
    fn observe_any(&mut self, fact: &Fact) {
        self.observe(fact);
    }

    /// Returns the number of facts that it has taken: none, unless the replica answered at once.
    #[inline(never)]
    fn observe_instant_operation(&mut self, facts: &[Fact]) -> usize {
        let Self { simulation, ledger, meters, recorder } = self;
        let taken = if let Some((read, found)) = AskedOperation::instant_read(facts) {
            let staleness = ledger.observe_instant_read((&read, found), simulation);
            recorder.observe_instant_read((&read, found), staleness, simulation);
            2
        } else if let Some((write, version)) = AskedOperation::instant_write(facts) {
            ledger.observe_instant_write((&write, version), &facts[2], simulation);
            recorder.observe_instant_write((&write, version), simulation);
            4
        } else {
            return 0;
        };
        meters.observe(&facts[taken - 1], ledger);
        taken
    }

    /// The size of a clone, in units of about fifty bytes.
    pub(super) fn weight(&self) -> u64 {
        self.simulation.weight() + self.ledger.weight() + self.recorder.weight()
    }
}

#[derive(Debug, Clone)]
pub(super) struct Keyframe {
    state: KeptState,
    pub(super) at: RunPosition,
    /// How many commands of the log had been applied.
    pub(super) cursor: usize,
    weight: u64,
}

#[derive(Debug, Clone)]
enum KeptState {
    /// Most runs never go back, so the start is built again on demand. The seeds: of the workload, of all other draws.
    Start(Arc<Scenario>, Seed, Seed),
    /// Branches share it.
    Copy(Arc<RunState>),
}

#[derive(Debug, Clone)]
pub(super) struct Keyframes {
    /// Sorted by step. The first is the beginning; only [`Self::prune`] drops it.
    frames: Vec<Keyframe>,
    /// No state before this step is weighed, for weighing costs time, too.
    next: u64,
}

/// The fewest steps between two keyframes; for a large state, half as many as it weighs.
pub(super) const INTERVAL: u64 = 1_024;
/// At the end of the line keyframes are eight times as far apart, up to this number of steps: a first seek repeats them in 30 ms.
pub(super) const MAX_INTERVAL: u64 = 60_000;
const MAX_FRAMES: usize = 48;
/// All frames together weigh at most this (some 25 MB), where that leaves [`MIN_FRAMES`].
const MAX_WEIGHT: u64 = 300_000;
const MIN_FRAMES: usize = 3;

impl Keyframe {
    #[inline(never)]
    pub(super) fn new(state: RunState, cursor: usize) -> Self {
        let (at, weight) = (state.simulation.position(), state.weight());
        Self { state: KeptState::Copy(Arc::new(state)), at, cursor, weight }
    }

    pub(super) fn start(scenario: Arc<Scenario>, seed: Seed, luck: Seed) -> Self {
        let state = KeptState::Start(scenario, seed, luck);
        Self { state, at: RunPosition::default(), cursor: 0, weight: 0 }
    }

    pub(super) fn restore(&self) -> RunState {
        match &self.state {
            KeptState::Start(scenario, seed, luck) => {
                RunState::new(Simulation::with_luck(Arc::clone(scenario), *seed, *luck))
            }
            KeptState::Copy(state) => RunState::clone(state),
        }
    }

    /// The number of partitions before it, healed ones included.
    pub(super) fn created_partitions(&self) -> u32 {
        match &self.state {
            KeptState::Start(..) => 0,
            KeptState::Copy(state) => state.simulation.partitions().created_count(),
        }
    }

    pub(super) fn step(&self) -> u64 {
        self.at.step
    }
}

impl Keyframes {
    pub(super) fn new(beginning: Keyframe) -> Self {
        Self { next: 0, frames: vec![beginning] }
    }

    /// True if this state should become a keyframe. `end` is the last step of the line.
    #[inline]
    pub(super) fn should_keep(&mut self, state: &RunState, end: u64) -> bool {
        let step = state.simulation.position().step;
        step >= self.next && self.is_due(state, end)
    }

    #[inline(never)]
    fn is_due(&mut self, state: &RunState, end: u64) -> bool {
        let (step, weight) = (state.simulation.position().step, state.weight());
        let sparse = if step < end { 0 } else { MAX_INTERVAL.min(4 * weight) };
        let (interval, before) = (sparse.max(weight / 2).max(INTERVAL), self.index_at_step(step));
        self.next = self.frames[before].step() + interval;
        if let Some(after) =
            self.frames.get(before + 1).filter(|after| after.step() < self.next.max(step) + interval / 2)
        {
            self.next = after.step() + INTERVAL;
        }
        step >= self.next
    }

    /// The playhead has moved to the frame with this index.
    pub(super) fn resume_at(&mut self, index: usize) -> &Keyframe {
        self.next = self.frames[index].step() + INTERVAL;
        &self.frames[index]
    }

    /// Adds a frame at the playhead.
    pub(super) fn insert(&mut self, frame: Keyframe) {
        let playhead = frame.step();
        self.next = playhead + INTERVAL;
        let before = self.index_at_step(playhead);
        if self.frames[before].step() < playhead {
            self.frames.insert(before + 1, frame);
        }
        while self.frames.len() > MAX_FRAMES || (self.frames.len() > MIN_FRAMES && self.weight() > MAX_WEIGHT)
        {
            self.thin(playhead);
        }
    }

    fn weight(&self) -> u64 {
        self.frames.iter().map(|frame| frame.weight).sum()
    }

    /// Drops the frame that leaves the smallest gap for its distance from the playhead.
    fn thin(&mut self, playhead: u64) {
        let cost = |i: &usize| {
            let gap = self.frames[i + 1].step() - self.frames[i - 1].step();
            let distance =
                playhead.abs_diff(self.frames[*i].step()) + INTERVAL.max(4 * self.frames[*i].weight);
            // Gap over distance, as a fraction that orders exactly. The new frame stays.
            (self.frames[*i].step() == playhead, u128::from(gap) * 1_000_000_000 / u128::from(distance))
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
        self.frames.partition_point(|frame| frame.at.at <= time).saturating_sub(1)
    }

    pub(super) fn get(&self, index: usize) -> &Keyframe {
        &self.frames[index]
    }

    /// Forgets every frame after `step`: that future has changed.
    pub(super) fn truncate_after(&mut self, step: u64) {
        let kept = self.frames.partition_point(|frame| frame.step() <= step).max(1);
        self.frames.truncate(kept);
        self.next = 0;
    }
}

#[derive(Debug, Clone, Default)]
pub struct FactJournal {
    /// The full pages, oldest first; each has whole steps. Clones share them.
    pages: VecDeque<Arc<Vec<Fact>>>,
    newest: Vec<Fact>,
    /// Every fact from there on is here.
    complete_since: RunPosition,
}

/// Facts in a page: 16 kilobytes, which fit into the processor's first cache.
const PAGE_SIZE: usize = 256;
const MAX_PAGES: usize = 192;

impl FactJournal {
    /// The page to which the next step appends its facts.
    #[inline]
    pub(super) fn page(&mut self) -> &mut Vec<Fact> {
        if self.newest.len() >= PAGE_SIZE {
            self.start_page();
        }
        &mut self.newest
    }

    #[inline(never)]
    fn start_page(&mut self) {
        self.pages.push_back(Arc::new(std::mem::take(&mut self.newest)));
        if self.pages.len() == MAX_PAGES {
            self.newest = self.pages.pop_front().and_then(Arc::into_inner).unwrap_or_default();
            clear_page(&mut self.newest);
            self.complete_since = self.pages[0][0].at;
        }
        // The last step may exceed the page a little.
        self.newest.reserve(PAGE_SIZE + PAGE_SIZE / 16);
    }

    /// The facts of the newest page.
    #[inline]
    pub(super) fn newest(&self) -> &[Fact] {
        &self.newest
    }

    /// Visits the facts after `step`, oldest first.
    #[inline]
    pub fn visit_after(&self, step: u64, mut visit: impl FnMut(&Fact)) {
        let is_new = |fact: &&Fact| fact.at.step > step;
        let (old, new) =
            self.newest.split_at(self.newest.len() - self.newest.iter().rev().take_while(is_new).count());
        if old.is_empty() {
            let first = self.pages.partition_point(|page| !page.last().as_ref().is_some_and(is_new));
            self.pages.range(first..).flat_map(|page| page.iter()).filter(is_new).for_each(&mut visit);
        }
        new.iter().for_each(visit);
    }

    pub fn len(&self) -> usize {
        self.pages.iter().map(|page| page.len()).sum::<usize>() + self.newest.len()
    }

    pub fn is_empty(&self) -> bool {
        self.pages.is_empty() && self.newest.is_empty()
    }

    /// The window's facts, oldest first.
    pub fn facts(&self) -> impl DoubleEndedIterator<Item = &Fact> {
        self.pages.iter().flat_map(|page| page.iter()).chain(&self.newest)
    }

    /// The position from which on no fact is missing.
    pub fn complete_since(&self) -> RunPosition {
        self.complete_since
    }

    /// A copy with the facts up to `step`.
    pub(super) fn until(&self, step: u64) -> Self {
        let mut copy = self.clone();
        copy.truncate_after(step);
        copy
    }

    /// Forgets everything after `step`.
    pub(super) fn truncate_after(&mut self, step: u64) {
        if self.newest.first().is_none_or(|first| first.at.step > step) {
            self.pages.retain(|page| page[0].at.step <= step);
            self.newest = self.pages.pop_back().map(Arc::unwrap_or_clone).unwrap_or_default();
        }
        self.newest.truncate(self.newest.partition_point(|fact| fact.at.step <= step));
    }

    /// Forgets everything; the next facts come after `from`.
    pub(super) fn restart(&mut self, from: RunPosition) {
        self.pages.clear();
        self.newest.clear();
        self.newest.reserve(PAGE_SIZE);
        self.complete_since = from;
    }
}

/// As `clear`, but quicker.
fn clear_page(page: &mut Vec<Fact>) {
    for fact in &*page {
        if let EventKind::Accepted { version, .. } = &fact.kind {
            version.prefetch();
        }
    }
    for fact in page.drain(..) {
        // These own nothing, so they need no call of `drop`.
        if matches!(
            fact.kind,
            EventKind::Sent { .. } | EventKind::Delivered { .. } | EventKind::Stored { .. }
        ) {
            std::mem::forget(fact);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{action::Command, base::NodeId};

    #[test]
    fn gaps_stay_small_for_their_age() {
        let mut simulation = Simulation::new(Arc::new(Scenario::with_replicas(3)), Seed(1));
        let mut frames = Keyframes::new(Keyframe::new(RunState::new(simulation.clone()), 0));
        for offset in 0..200_000 {
            simulation.apply(&Command::Skew { node: NodeId(0), offset }, &mut Vec::new()).unwrap();
            let state = RunState::new(simulation.clone());
            if frames.should_keep(&state, 0) {
                frames.insert(Keyframe::new(state, 0));
            }
        }
        assert!(frames.frames.len() <= MAX_FRAMES);
        for pair in frames.frames.windows(2) {
            let (gap, age) = (pair[1].step() - pair[0].step(), 200_000 - pair[0].step());
            assert!(gap <= INTERVAL.max(age / 3), "a gap of {gap} at an age of {age}");
        }
    }
}
