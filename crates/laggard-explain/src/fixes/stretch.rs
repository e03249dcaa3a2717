//! Plays a stretch of a long run as a short run of its own, on which fixes can be tried quickly.
//!
//! A fix changes the preset, so it needs a new cluster, and cannot begin at a keyframe.
//!
//! ```text
//! long run    ─ set ─ r w r r ─ cut ─ r r W r w r r ─[ r w r r STALE r ]
//! short run   ─ set ─ cut ─ W ─[ r w r r STALE r ]
//! ```
//!
//! Of the time before the stretch, the short run repeats the settings, the faults and the problem's
//! own operations, with shorter pauses. It is used only if it shows the problem too.

use std::{collections::BTreeMap, ops::RangeInclusive, sync::Arc};

use laggard_run::{
    CommandSource, QuietTime, Timeline,
    check::{Anomaly, run_history::RunOperation},
};
use laggard_sim::{
    OperationId, RunPosition, SimDuration, SimTime,
    action::{ClientOperation, Command, KeyOperation, RoutingPolicy, WorkloadSwitch},
    data::Value,
};

use super::problem::{FixTarget, Problem};
use crate::{
    cause::{is_long, run_at},
    subject::DiagnosisSubject,
    violation::Violation,
};

/// The number of operations before the problem, in the first attempt and in the second.
const LENGTHS: [usize; 2] = [100, 400];
/// The most operations after the problem.
const TAIL: usize = 20;
/// An attempt gives up after this many steps or commands, because the user waits for the next frame.
const MAX_STEPS: usize = 60_000;
const MAX_COMMANDS: usize = 1_000;
/// A pause before the stretch is cut to this, plus the time that a failover takes.
const MAX_PAUSE: SimDuration = SimDuration::secs(10);

/// A short run that repeats a stretch of a long one, and has its problem.
pub(super) struct Stretch {
    /// The times of the stretch in the long run.
    pub(super) times: RangeInclusive<SimTime>,
    /// The short run. The commands that stand for the workload come from [`CommandSource::Program`].
    pub(super) run: Timeline,
    pub(super) problem: Problem,
}

/// A command for the short run, with its position and its operation in the long one.
struct Repetition {
    position: RunPosition,
    op: Option<OperationId>,
    command: Command,
}

/// The ids of the long run's operations in the short run.
type Counterparts = BTreeMap<OperationId, OperationId>;

impl Stretch {
    /// Returns `None` if the run is short, or if no stretch of it shows the problem.
    pub(super) fn around(problem: &Problem, long: &Timeline) -> Option<Self> {
        if !is_long(long) {
            return None;
        }
        // The history keeps only the latest operations. If too few of them precede the problem, the
        // run is rewound to it.
        let is_remembered =
            long.history().operations.get(LENGTHS[0])?.invoked.position < problem.position;
        let rewound = if is_remembered {
            None
        } else {
            run_at(long, problem.position)
        };
        let long = rewound.as_deref().unwrap_or(long);
        LENGTHS
            .into_iter()
            .find_map(|length| Self::with_length(length, problem, long))
    }

    fn with_length(length: usize, problem: &Problem, long: &Timeline) -> Option<Self> {
        let operations = &long.history().operations;
        let before =
            operations.partition_point(|operation| operation.invoked.position <= problem.position);
        let first = before.saturating_sub(length);
        let chosen: Vec<&RunOperation> = (first..before + TAIL)
            .filter_map(|index| operations.get(index))
            .collect();
        let start = chosen.first()?.invoked.position;
        let end = chosen.last()?.invoked.position.max(problem.position);
        if start > problem.position {
            return None;
        }

        let mut repetitions = problem_operations(problem, long);
        repetitions.extend(
            chosen
                .iter()
                .map(|operation| repetition_of(operation, long)),
        );
        repetitions.extend(settings_and_faults(long, start, end));
        repetitions.sort_by_key(|repetition| repetition.position);
        repetitions.dedup_by(|one, other| one.op.is_some() && one.op == other.op);
        if repetitions.len() > MAX_COMMANDS {
            return None;
        }

        let times = start.time..=end.time;
        let (mut run, counterparts) = play(repetitions, &times, long)?;
        let problem = find_again(problem, long, &mut run, &counterparts)?;
        Some(Self {
            times,
            run,
            problem,
        })
    }
}

/// Returns the command that submitted `operation`, or builds one if the workload submitted it.
fn repetition_of(operation: &RunOperation, long: &Timeline) -> Repetition {
    let command = if let Some(logged) = long.logged_op(operation.op) {
        logged.command.clone()
    } else {
        let mut request =
            ClientOperation::new(operation.client, operation.key, (*operation.act).clone());
        if long.simulation().client_policy(operation.client).route == RoutingPolicy::Fixed {
            request.node = operation.contacts.first().copied();
        }
        Command::Submit(request)
    };
    Repetition {
        position: operation.invoked.position,
        op: Some(operation.op),
        command,
    }
}

/// Returns the operation that revealed the problem, its write, and the write that replaced that one.
fn problem_operations(problem: &Problem, long: &Timeline) -> Vec<Repetition> {
    let remembered = |op| Some(repetition_of(long.history().operation(op)?, long));
    let write = problem
        .write
        .and_then(|write| long.ledger().record(problem.key, write));
    let winner =
        write.and_then(|write| long.ledger().record(problem.key, write.dropped_for?.winner));
    let writes = write.into_iter().chain(winner).filter_map(|record| {
        remembered(record.op).or_else(|| {
            let action = match &record.version.value {
                Value::Update(update) => KeyOperation::Update((**update).clone()),
                value => KeyOperation::write(value.clone()),
            };
            let request = ClientOperation {
                node: Some(record.coordinator),
                ..ClientOperation::new(record.writer()?, problem.key, action)
            };
            Some(Repetition {
                position: record.accepted,
                op: Some(record.op),
                command: Command::Submit(request),
            })
        })
    });
    writes.chain(problem.op.and_then(remembered)).collect()
}

fn settings_and_faults(
    long: &Timeline,
    start: RunPosition,
    end: RunPosition,
) -> impl Iterator<Item = Repetition> {
    let given = long
        .log()
        .iter()
        .take_while(move |logged| logged.position.step < end.step);
    given
        .filter(move |logged| match logged.command {
            // Operations are repeated one by one, and the messages of the short run have other ids.
            Command::Submit(_)
            | Command::Workload(_)
            | Command::Traffic(_)
            | Command::Message { .. }
            | Command::Copy(_) => false,
            // An earlier drop was meant for a message that the short run may never send.
            Command::DropNext(..) => logged.position >= start,
            _ => true,
        })
        .map(|logged| Repetition {
            position: logged.position,
            op: None,
            command: logged.command.clone(),
        })
}

/// Plays the short run to the end of the stretch. Returns `None` if that takes too many steps.
fn play(
    repetitions: Vec<Repetition>,
    times: &RangeInclusive<SimTime>,
    long: &Timeline,
) -> Option<(Timeline, Counterparts)> {
    let simulation = long.simulation();
    // No key gave these commands, but they must be timed like typed ones.
    let typed = CommandSource::Key("".into());
    let mut run = Timeline::new(Arc::clone(simulation.scenario()), long.seed());
    run.set_quiet_time(QuietTime::PassAll);
    if run.simulation().workload_running() {
        run.apply(Command::Workload(WorkloadSwitch::Stop), typed.clone())
            .ok()?;
    }

    let max_pause = MAX_PAUSE + simulation.settings().protocol.reaction_time();
    let mut counterparts = Counterparts::new();
    let mut steps = MAX_STEPS;
    let mut previous = SimTime::ZERO;
    for Repetition {
        position,
        op,
        command,
    } in repetitions
    {
        let mut pause = position.time.since(previous);
        if previous < *times.start() {
            pause = pause.min(max_pause);
        }
        previous = position.time;
        if !run
            .seek_time_within(run.position().time + pause, &mut steps)
            .ok()?
        {
            return None;
        }
        let is_by_workload = op.is_some_and(|op| long.logged_op(op).is_none());
        let source = if is_by_workload {
            CommandSource::Program
        } else {
            typed.clone()
        };
        counterparts.extend(op.map(|op| (op, run.simulation().next_op())));
        run.apply(command, source).ok()?;
    }
    let end = run.position().time + times.end().since(previous);
    run.seek_time_within(end, &mut steps)
        .ok()?
        .then_some((run, counterparts))
}

/// Returns `problem` as the short `run` has it, and moves that run to its moment.
fn find_again(
    problem: &Problem,
    long: &Timeline,
    run: &mut Timeline,
    counterparts: &Counterparts,
) -> Option<Problem> {
    let subject = match &problem.subject {
        DiagnosisSubject::Anomaly(anomaly) => {
            let found = play_on_to_anomaly(anomaly, problem, long, run, counterparts)?;
            run.seek(found.position);
            DiagnosisSubject::Anomaly(found)
        }
        DiagnosisSubject::Violation(violation) if violation.recurs_in(run) => {
            let operations = violation
                .operations
                .iter()
                .map(|op| counterparts.get(op).copied());
            DiagnosisSubject::Violation(Arc::new(Violation {
                operations: operations.collect::<Option<_>>()?,
                position: run.position(),
                ..Violation::clone(violation)
            }))
        }
        DiagnosisSubject::Violation(_) => return None,
        DiagnosisSubject::Replica(..) | DiagnosisSubject::CacheEntry(..) => problem.subject.clone(),
    };
    let mut short_problem = Problem::of(run, &subject)?;
    // A fix for the workload must help all its operations, as it must in the whole run.
    if let FixTarget::Anywhere(_) = problem.target {
        short_problem.target = problem.target;
        short_problem.required_writes.clear();
    }
    Some(short_problem)
}

/// Plays the short `run` a little further, and returns its counterpart of `anomaly`. If the problem
/// belongs to no single operation, the last anomaly of the same kind will do.
fn play_on_to_anomaly(
    anomaly: &Anomaly,
    problem: &Problem,
    long: &Timeline,
    run: &mut Timeline,
    counterparts: &Counterparts,
) -> Option<Arc<Anomaly>> {
    let operation_of = |run: &Timeline, anomaly: &Anomaly| {
        anomaly
            .op
            .or_else(|| Some(run.ledger().record(anomaly.key, anomaly.write?)?.op))
    };
    // Gossip and random delays differ, so the anomaly may come a little later.
    let mut steps = MAX_STEPS;
    run.seek_time_within(run.position().time + MAX_PAUSE, &mut steps)
        .ok()?;
    let wanted = operation_of(long, anomaly).and_then(|op| counterparts.get(&op).copied());
    let alike = || {
        run.ledger()
            .anomalies()
            .iter()
            .filter(|other| other.kind == anomaly.kind)
    };
    let found = match alike().find(|other| wanted.is_some() && operation_of(run, other) == wanted) {
        None if problem.is_everywhere() => alike().next_back(),
        same => same,
    };
    Some(Arc::clone(found?))
}
