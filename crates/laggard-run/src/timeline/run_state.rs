//! The complete state of a run, and how it follows the facts of a step.

use std::{
    ops::{Deref, DerefMut},
    sync::Arc,
};

use laggard_sim::{Fact, Simulation};

use crate::check::{Ledger, Meters, run_history::Recorder};

/// The complete state at one position: enough to continue the run.
#[derive(Debug, Clone)]
pub(super) struct RunState {
    pub(super) simulation: Simulation,
    pub(super) ledger: Ledger,
    pub(super) meters: Meters,
    /// The newest part of the history.
    pub(super) recorder: Recorder,
}

/// The state at the playhead. It is the timeline's own, or shared with copies until its next change.
#[derive(Debug, Clone)]
pub(super) struct LiveState {
    own: Option<Box<RunState>>,
    shared: Option<Arc<RunState>>,
}

impl LiveState {
    pub(super) fn new(state: RunState) -> Self {
        Self {
            own: Some(Box::new(state)),
            shared: None,
        }
    }

    pub(super) fn share(&mut self) {
        self.shared = self.own.take().map(Arc::from).or(self.shared.take());
    }
}

impl Deref for LiveState {
    type Target = RunState;

    #[inline]
    fn deref(&self) -> &RunState {
        self.own
            .as_deref()
            .unwrap_or_else(|| self.shared.as_deref().expect("one of the two"))
    }
}

impl DerefMut for LiveState {
    #[inline]
    fn deref_mut(&mut self) -> &mut RunState {
        self.own.get_or_insert_with(|| unshare(self.shared.take()))
    }
}

#[cold]
fn unshare(shared: Option<Arc<RunState>>) -> Box<RunState> {
    Box::new(Arc::unwrap_or_clone(shared.expect("one of the two")))
}

impl RunState {
    pub(super) fn new(simulation: Simulation) -> Self {
        Self {
            ledger: Ledger::new(&simulation),
            simulation,
            meters: Meters::default(),
            recorder: Recorder::of_newest(),
        }
    }

    /// Follows the facts of the last step.
    pub(super) fn observe_step(&mut self, facts: &[Fact]) {
        for fact in facts {
            self.ledger.observe(fact, &self.simulation);
            self.meters.observe(fact, &self.ledger);
            self.recorder.observe(fact, &self.simulation, &self.ledger);
        }
        self.ledger.end_step(facts.len(), &self.simulation);
    }

    /// The size of a clone, in units of about fifty bytes.
    pub(super) fn weight(&self) -> u64 {
        self.simulation.weight() + self.ledger.weight() + self.recorder.weight()
    }
}
