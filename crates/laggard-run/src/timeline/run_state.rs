//! The complete state of a run, and how it follows the records of a step.

use std::{
    ops::{Deref, DerefMut},
    sync::Arc,
};

use laggard_sim::{Simulation, StepRecord, protocol::MessageKind};

use crate::check::{Ledger, Meters, run_history::Recorder};

/// The complete state at one position: enough to continue the run.
#[derive(Debug, Clone)]
pub struct RunState {
    pub simulation: Simulation,
    pub ledger: Ledger,
    pub meters: Meters,
    /// The newest part of its history.
    pub recorder: Recorder,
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
    pub fn new(simulation: Simulation) -> Self {
        let meters = Meters::default();
        let recorder = Recorder::of_newest();
        Self {
            ledger: Ledger::new(&simulation),
            simulation,
            meters,
            recorder,
        }
    }

    /// Follows the records of the last step, and returns the number of its facts.
    #[expect(
        clippy::inline_always,
        reason = "most steps are hardly longer than a call"
    )]
    #[inline(always)]
    pub fn observe_step(&mut self, records: &[StepRecord]) -> usize {
        let Self {
            simulation,
            ledger,
            meters,
            recorder,
        } = self;
        let facts = match records {
            [StepRecord::Ack(ack)] => {
                ledger.observe_late_ack(simulation);
                recorder.observe_answer(ack.op, ack.from);
                1
            }
            [StepRecord::Copy(copy)] => {
                ledger.observe_copy(copy, simulation);
                meters.count_sent(MessageKind::WriteAck, 1);
                3
            }
            [StepRecord::Read(..) | StepRecord::Write(..), ..] => self.observe_operation(records),
            _ => self.observe_facts(records),
        };
        self.end_step(facts);
        facts
    }

    #[inline]
    pub fn end_step(&mut self, facts: usize) {
        self.ledger.end_step(facts, &self.simulation);
        if facts > 0 {
            self.meters
                .end_step(self.simulation.position().at, &self.ledger);
        }
    }

    #[inline(never)]
    fn observe_operation(&mut self, records: &[StepRecord]) -> usize {
        let Self {
            simulation,
            ledger,
            meters,
            recorder,
        } = self;
        match records {
            [StepRecord::Read(read, found)] => {
                let staleness = ledger.observe_instant_read(read, found, simulation);
                meters.observe_read(ledger);
                recorder.observe_instant_read(read, found, staleness);
                2
            }
            [StepRecord::Write(write, version, over), sent @ ..] => {
                ledger.observe_instant_write(
                    write,
                    (version, *over, sent.len() as u64),
                    simulation,
                );
                meters.count_written(write.at.at);
                meters.count_sent(MessageKind::Write, sent.len() as u64);
                recorder.observe_instant_write(write, version, sent);
                4 + sent.len()
            }
            _ => self.observe_facts(records),
        }
    }

    /// Follows the facts of these records one by one, and returns their number.
    #[inline(never)]
    pub fn observe_facts(&mut self, records: &[StepRecord]) -> usize {
        let mut facts = 0;
        for record in records {
            record.visit_facts(|fact| {
                self.ledger.observe(fact, &self.simulation);
                self.meters.observe(fact, &self.ledger);
                self.recorder.observe(fact, &self.simulation, &self.ledger);
                facts += 1;
            });
        }
        facts
    }

    /// The size of a clone, in units of about fifty bytes.
    pub(super) fn weight(&self) -> u64 {
        self.simulation.weight() + self.ledger.weight() + self.recorder.weight()
    }
}
