//! What a run will do if nobody gives a command, so that a wait can say how long it takes.
//!
//! The simulation is deterministic, so a copy that runs ahead gives exact times. The copy runs once
//! for each command or wait, and never for each frame.

use std::sync::Arc;

use laggard_explain::{cause::arrival_time, is_quiescent};
use laggard_run::{
    CommandSource, Timeline,
    script::{RunTarget, TargetState},
};
use laggard_sim::{
    EventKind, Fact, KeyId, NodeId, OperationId, OperationOutcome, RunPosition, SimDuration,
    SimTime, WriteId, data::Version, protocol::primary::ReplicationEvent,
};

use crate::repair_mechanism::RepairMechanism;

/// The copy performs at most this many steps, because the user waits for the next frame.
const MAX_STEPS: usize = 4_000;
/// How far the copy looks ahead if nothing is awaited.
const HORIZON: SimDuration = SimDuration::secs(60);

/// A step of a failover.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FailoverStep {
    BecomesPrimary,
    BecomesReplica,
    Resyncs,
}

/// A step of a failover that is still to come.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Milestone {
    pub(crate) position: RunPosition,
    pub(crate) node: NodeId,
    pub(crate) step: FailoverStep,
}

/// An answer that is still to come.
#[derive(Debug)]
pub(crate) struct FutureAnswer {
    op: OperationId,
    pub(crate) time: SimTime,
    pub(crate) outcome: OperationOutcome,
}

/// A write that a replica will store.
#[derive(Debug)]
pub(crate) struct FutureArrival {
    pub(crate) time: SimTime,
    pub(crate) node: NodeId,
    pub(crate) key: KeyId,
    /// `None` if no repair brings the write.
    pub(crate) mechanism: Option<RepairMechanism>,
}

/// The near future of a run.
#[derive(Debug, Default)]
pub struct Forecast {
    /// False if no copy of the run has gone ahead, so that an empty list proves nothing.
    pub(crate) is_made: bool,
    /// The time at which the awaited event happens.
    pub(crate) awaited_at: Option<SimTime>,
    /// The answers that clients receive, in the order of time.
    answers: Vec<FutureAnswer>,
    /// The steps of failovers, in the order of time.
    pub(crate) milestones: Vec<Milestone>,
    /// The writes that replicas store, in the order of time.
    pub(crate) arrivals: Vec<FutureArrival>,
}

impl Forecast {
    /// Returns how and when an operation will end, if the forecast reaches that far.
    pub(crate) fn answer_to(&self, op: OperationId) -> Option<&FutureAnswer> {
        self.answers.iter().find(|answer| answer.op == op)
    }

    fn of(timeline: &Timeline, awaited: Option<&RunTarget>) -> Self {
        let limit = awaited.map_or(timeline.position().time + HORIZON, RunTarget::limit);
        let mut forecast = Self {
            is_made: true,
            ..Self::default()
        };
        let mut copy = timeline.copy(None);
        for _ in 0..MAX_STEPS {
            let before = copy.position().step;
            if awaited.is_none() && !has_outcome_to_predict(&copy) {
                break;
            }
            if copy.step_within(limit) != Ok(true) {
                break;
            }
            // A delivery comes before its effects.
            let mut mechanism = None;
            copy.fact_log().visit_after(before, |fact| {
                if let EventKind::Delivered { kind, .. } = fact.kind {
                    mechanism = RepairMechanism::of(kind);
                }
                forecast.note(fact, mechanism);
            });
            if awaited.is_some_and(|target| target.state(&copy) == TargetState::Reached) {
                forecast.awaited_at = Some(copy.position().time);
                break;
            }
        }
        forecast
    }

    fn note(&mut self, fact: &Fact, mechanism: Option<RepairMechanism>) {
        let position = fact.position;
        match &fact.kind {
            EventKind::Answered { op, outcome } => self.answers.push(FutureAnswer {
                op: *op,
                time: position.time,
                outcome: outcome.clone(),
            }),
            EventKind::Stored { node, key, .. } => self.arrivals.push(FutureArrival {
                time: position.time,
                node: *node,
                key: *key,
                mechanism,
            }),
            EventKind::Replication { node, event } => {
                let step = match event {
                    ReplicationEvent::BecamePrimary { .. } => FailoverStep::BecomesPrimary,
                    ReplicationEvent::BecameReplica { .. } => FailoverStep::BecomesReplica,
                    ReplicationEvent::Resynced { .. } => FailoverStep::Resyncs,
                    _ => return,
                };
                self.milestones.push(Milestone {
                    position,
                    node: *node,
                    step,
                });
            }
            _ => {}
        }
    }
}

/// Returns true while a client waits, or while a failover or the repair of a fault may be under way.
/// Periodic anti-entropy needs no forecast, because it leaves no replica behind.
fn has_outcome_to_predict(timeline: &Timeline) -> bool {
    let simulation = timeline.simulation();
    let settings = simulation.settings();
    let may_leave_behind = || {
        settings.leaderless().is_some()
            && !settings.anti_entropy.is_periodic()
            && !simulation.converged()
    };
    simulation.open_operations() > 0
        || (settings.primary().is_some() || may_leave_behind()) && !is_quiescent(timeline)
}

/// What a forecast depends on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct ForecastInputs {
    generation: u64,
    commands: usize,
    /// The limit of the wait, which tells one wait from the next.
    deadline: Option<SimTime>,
}

/// Keeps a forecast for as long as it holds.
#[derive(Debug, Default)]
pub struct Forecaster {
    inputs: Option<ForecastInputs>,
    made_at: RunPosition,
    forecast: Arc<Forecast>,
}

impl Forecaster {
    /// Returns the forecast for the playhead, and recomputes it after a command, a new wait or a
    /// rewind. It is empty under a workload, and after the command of a program, because the next
    /// command is then due at any moment.
    pub fn at(&mut self, timeline: &Timeline, awaited: Option<&RunTarget>) -> Arc<Forecast> {
        // A search for an anomaly must not tell in advance whether there is one.
        let awaited = awaited.filter(|target| {
            matches!(
                target,
                RunTarget::Condition { .. } | RunTarget::Event { .. }
            )
        });
        let inputs = Some(ForecastInputs {
            generation: timeline.generation(),
            commands: timeline.pruned_commands() + timeline.applied_commands(),
            deadline: awaited.map(RunTarget::limit),
        });
        if inputs != self.inputs || timeline.position() < self.made_at {
            let last = timeline.log()[..timeline.applied_commands()].last();
            let is_typed = last.is_some_and(|last| matches!(last.cause, CommandSource::Key(_)));
            let is_by_program = last.is_some_and(|last| last.cause == CommandSource::Program);
            let is_wanted = !timeline.simulation().workload_running()
                && !is_by_program
                && (awaited.is_some() || is_typed && has_outcome_to_predict(timeline));
            self.inputs = inputs;
            self.made_at = timeline.position();
            self.forecast = if is_wanted {
                Arc::new(Forecast::of(timeline, awaited))
            } else {
                Arc::default()
            };
        }
        Arc::clone(&self.forecast)
    }
}

/// What the forecast of an arrival depends on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct ArrivalInputs {
    generation: u64,
    commands: usize,
    write: WriteId,
    node: NodeId,
}

/// Keeps the time at which a write reaches a replica for as long as it holds.
#[derive(Debug, Default)]
pub(crate) struct ArrivalForecaster {
    inputs: Option<ArrivalInputs>,
    made_at: RunPosition,
    arrival: Option<SimTime>,
}

impl ArrivalForecaster {
    /// Returns the [`arrival_time`] for the playhead, and recomputes it only if it is outdated.
    pub(crate) fn at(
        &mut self,
        timeline: &Timeline,
        version: &Version,
        node: NodeId,
    ) -> Option<SimTime> {
        let now = timeline.position();
        let inputs = Some(ArrivalInputs {
            generation: timeline.generation(),
            commands: timeline.pruned_commands() + timeline.log().len(),
            write: version.id,
            node,
        });
        let has_passed = self.arrival.is_some_and(|time| time < now.time);
        if inputs != self.inputs || now < self.made_at || has_passed {
            *self = Self {
                inputs,
                made_at: now,
                arrival: arrival_time(timeline, version, node),
            };
        }
        self.arrival
    }
}
