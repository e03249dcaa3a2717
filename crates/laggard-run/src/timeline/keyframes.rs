//! Keyframes: copies of the complete state, so that a seek re-executes few steps. They are close
//! together near the playhead, far apart elsewhere, and never more than a fixed number. Larger
//! states are copied less often, so that copying stays a small part of the cost of a run. Most runs
//! never go back, so the closely spaced keyframes are added only during a seek.

use std::sync::Arc;

use laggard_sim::{RunPosition, Seed, SimTime, Simulation, scenario::Scenario};

use super::{fact_log::FactLog, run_state::RunState};

#[derive(Debug, Clone)]
pub(super) struct Keyframe {
    state: KeptState,
    pub(super) position: RunPosition,
    /// How many commands of the log had been applied.
    pub(super) cursor: usize,
    weight: u64,
}

#[derive(Debug, Clone)]
enum KeptState {
    /// The start of the run, which is rebuilt on demand because most runs never go back.
    Start(Arc<Scenario>, Seed),
    /// A copy of the state, which branches share.
    Copy(Arc<StateCopy>),
}

#[derive(Debug)]
struct StateCopy {
    state: RunState,
    /// The facts of the last [`LOOKBACK`] steps.
    fact_log: FactLog,
}

#[derive(Debug, Clone)]
pub(super) struct Keyframes {
    /// Sorted by step. The first is the beginning; only [`Self::prune`] drops it.
    frames: Vec<Keyframe>,
    /// The next step at which a keyframe is considered. Earlier states are not weighed, because
    /// that takes time.
    next: u64,
}

/// The fewest steps between two keyframes. Large states are copied less often.
pub(super) const INTERVAL: u64 = 1_024;
/// The most steps between two keyframes, unless the state is very large. A seek repeats them in
/// about 30 ms.
pub const MAX_INTERVAL: u64 = 60_000;
/// After a seek the fact log reaches back at least this many steps.
pub const LOOKBACK: u64 = 2_048;
const MAX_FRAMES: usize = 64;
/// The limit on the total weight of all keyframes (about 25 MB). It is exceeded if fewer than
/// [`MIN_FRAMES`] would remain. While the playhead is in the past, the limit is three times as
/// high.
const MAX_WEIGHT: u64 = 300_000;
const MIN_FRAMES: usize = 3;

impl Keyframe {
    #[inline(never)]
    pub(super) fn new(state: RunState, fact_log: &FactLog, cursor: usize) -> Self {
        let position = state.simulation.position();
        let weight = state.weight();
        let fact_log = fact_log.since_step(position.step.saturating_sub(LOOKBACK));
        Self {
            state: KeptState::Copy(Arc::new(StateCopy { state, fact_log })),
            position,
            cursor,
            weight,
        }
    }

    pub(super) fn start(scenario: Arc<Scenario>, seed: Seed) -> Self {
        let state = KeptState::Start(scenario, seed);
        Self {
            state,
            position: RunPosition::default(),
            cursor: 0,
            weight: 0,
        }
    }

    pub(super) fn restore(&self) -> RunState {
        match &self.state {
            KeptState::Start(scenario, seed) => {
                RunState::new(Simulation::new(Arc::clone(scenario), *seed))
            }
            KeptState::Copy(copy) => copy.state.clone(),
        }
    }

    /// The facts that led to it.
    pub(super) fn fact_log(&self) -> Option<&FactLog> {
        if let KeptState::Copy(copy) = &self.state {
            Some(&copy.fact_log)
        } else {
            None
        }
    }

    /// The number of partitions before it, healed ones included.
    pub(super) fn created_partitions(&self) -> u32 {
        match &self.state {
            KeptState::Start(..) => 0,
            KeptState::Copy(copy) => copy.state.simulation.partitions().created_count(),
        }
    }

    pub(super) fn step(&self) -> u64 {
        self.position.step
    }
}

impl Keyframes {
    pub(super) fn new(beginning: Keyframe) -> Self {
        Self {
            next: 0,
            frames: vec![beginning],
        }
    }

    /// True if this state should become a keyframe. `end` is the last step of the timeline.
    #[inline]
    pub(super) fn should_keep(&mut self, state: &RunState, end: u64) -> bool {
        let step = state.simulation.position().step;
        step >= self.next && self.is_due(state, end)
    }

    #[inline(never)]
    fn is_due(&mut self, state: &RunState, end: u64) -> bool {
        let step = state.simulation.position().step;
        let weight = state.weight();
        let sparse = if step < end {
            weight / 8
        } else {
            MAX_INTERVAL.min(4 * weight).max(weight / 2)
        };
        let interval = sparse.max(INTERVAL);
        let before = self.index_at_step(step);
        self.next = self.frames[before].step() + interval;
        if let Some(after) = self
            .frames
            .get(before + 1)
            .filter(|after| after.step() < self.next.max(step) + interval / 2)
        {
            self.next = after.step() + INTERVAL;
        }
        step >= self.next
    }

    /// Records that the playhead has moved to the keyframe at `index`, and returns that keyframe.
    pub(super) fn resume_at(&mut self, index: usize) -> &Keyframe {
        self.next = self.frames[index].step() + INTERVAL;
        &self.frames[index]
    }

    /// Stops adding keyframes, for a timeline that nobody will rewind.
    pub(super) fn add_no_more(&mut self) {
        self.next = u64::MAX;
    }

    /// Adds a frame at the playhead. `end` is the last step of the timeline.
    pub(super) fn insert(&mut self, frame: Keyframe, end: u64) {
        let playhead = frame.step();
        self.next = playhead + INTERVAL;
        let before = self.index_at_step(playhead);
        if self.frames[before].step() < playhead {
            self.frames.insert(before + 1, frame);
        }
        let limit = if playhead < end {
            3 * MAX_WEIGHT
        } else {
            MAX_WEIGHT
        };
        while self.frames.len() > MAX_FRAMES
            || (self.frames.len() > MIN_FRAMES && self.weight() > limit)
        {
            self.thin(playhead);
        }
    }

    fn weight(&self) -> u64 {
        self.frames.iter().map(|frame| frame.weight).sum()
    }

    /// Drops the keyframe whose removal leaves the smallest gap relative to its distance from the
    /// playhead.
    fn thin(&mut self, playhead: u64) {
        // The frame at the playhead is the newest one, so it goes last.
        let cost = |&index: &usize| {
            let is_at_playhead = self.frames[index].step() == playhead;
            (is_at_playhead, self.relative_gap(index, playhead))
        };
        if let Some(least) = (1..self.frames.len() - 1).min_by_key(cost) {
            self.frames.remove(least);
        }
    }

    /// Returns the gap that the removal of a keyframe leaves, in billionths of its distance from
    /// the playhead.
    fn relative_gap(&self, index: usize, playhead: u64) -> u128 {
        let frame = &self.frames[index];
        let gap = self.frames[index + 1].step() - self.frames[index - 1].step();
        let distance = playhead.abs_diff(frame.step()) + INTERVAL.max(4 * frame.weight);
        u128::from(gap) * 1_000_000_000 / u128::from(distance)
    }

    /// Forgets the oldest keyframes, so that about `commands` commands, and at least one, lie
    /// before the new first keyframe. Returns the actual number of these commands, and subtracts it
    /// from all cursors. Does nothing if no keyframe follows a command.
    pub(super) fn prune(&mut self, commands: usize) -> usize {
        let enough = self
            .frames
            .partition_point(|frame| frame.cursor <= commands)
            .saturating_sub(1);
        let any = self.frames.partition_point(|frame| frame.cursor == 0);
        let Some(gone) = self.frames.get(enough.max(any)).map(|frame| frame.cursor) else {
            return 0;
        };
        self.frames.drain(..enough.max(any));
        self.frames
            .iter_mut()
            .for_each(|frame| frame.cursor -= gone);
        gone
    }

    /// The index of the newest frame that is not after `step`.
    pub(super) fn index_at_step(&self, step: u64) -> usize {
        self.frames
            .partition_point(|frame| frame.step() <= step)
            .saturating_sub(1)
    }

    /// Returns the index of the newest keyframe that is not after `time`.
    pub(super) fn index_at_time(&self, time: SimTime) -> usize {
        self.frames
            .partition_point(|frame| frame.position.time <= time)
            .saturating_sub(1)
    }

    pub(super) fn get(&self, index: usize) -> &Keyframe {
        &self.frames[index]
    }

    /// Forgets every frame after `step`: that future has changed.
    pub(super) fn truncate_after(&mut self, step: u64) {
        let kept = self
            .frames
            .partition_point(|frame| frame.step() <= step)
            .max(1);
        self.frames.truncate(kept);
        self.next = 0;
    }
}

#[cfg(test)]
mod tests {
    use laggard_sim::{NodeId, action::Command};

    use super::*;

    #[test]
    fn gaps_stay_small_for_their_age() {
        let mut simulation = Simulation::new(Arc::new(Scenario::with_replicas(3)), Seed(1));
        let fact_log = FactLog::default();
        let mut frames = Keyframes::new(Keyframe::new(
            RunState::new(simulation.clone()),
            &fact_log,
            0,
        ));
        for offset in 0..200_000 {
            simulation
                .apply(
                    &Command::Skew {
                        node: NodeId(0),
                        offset,
                    },
                    &mut Vec::new(),
                )
                .unwrap();
            let state = RunState::new(simulation.clone());
            if frames.should_keep(&state, 0) {
                frames.insert(Keyframe::new(state, &fact_log, 0), 0);
            }
        }
        assert!(frames.frames.len() <= MAX_FRAMES);
        for pair in frames.frames.windows(2) {
            let gap = pair[1].step() - pair[0].step();
            let age = 200_000 - pair[0].step();
            assert!(
                gap <= INTERVAL.max(age / 3),
                "a gap of {gap} at an age of {age}"
            );
        }
    }
}
