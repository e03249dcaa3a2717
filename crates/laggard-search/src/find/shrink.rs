//! Makes a schedule simpler, one change at a time, as long as it reaches the goal.

use laggard_sim::{
    ClientId, KeyId, NodeId, Seed, SimDuration,
    action::{ClientOperation, Command, KeyOperation},
    data::Value,
    net::PartitionShape,
};

use super::{
    fault_kind::FaultSeverity,
    finder::ScriptSearch,
    generator::isolate,
    schedule::{
        Schedule,
        ScheduleStep::{self, Do, Pause},
    },
};

/// After a step has been removed, the shorter schedule is also tried with this many other seeds.
const OTHER_SEEDS: u64 = 8;

/// The complexity of a schedule. Fields are compared in order. Every accepted change lowers the
/// cost, so shrinking terminates.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct ScheduleCost {
    severity: FaultSeverity,
    commands: usize,
    faults: usize,
    steps: usize,
    /// A score for clients and keys other than the first, named replicas, deletes, unusual values
    /// and unusual partitions.
    details: usize,
    /// The significant digits of the pauses that are not among the [`round_pauses`].
    digits: usize,
    paused: u64,
    has_own_seed: bool,
}

impl ScriptSearch {
    /// Returns a simplified schedule that still reaches the goal. `schedule` must reach the goal.
    pub(super) fn shrink(&self, mut schedule: Schedule) -> Schedule {
        loop {
            let cost = self.cost(&schedule);
            let simpler = self
                .variants(&schedule)
                .into_iter()
                .filter(|variant| self.cost(variant) < cost);
            let mut reaching =
                simpler.filter_map(|variant| variant.up_to_goal(&self.cluster, &self.goal));
            let Some(simpler) = reaching.next() else {
                return schedule;
            };
            schedule = simpler;
        }
    }

    fn cost(&self, schedule: &Schedule) -> ScheduleCost {
        let odd_pauses =
            pauses(schedule).filter(|pause| round_pauses().all(|round| round != *pause));
        let mut detail_score: usize = schedule.commands().map(details).sum();
        if self.with_usual_values(&schedule.steps) != schedule.steps {
            detail_score += 1;
        }
        ScheduleCost {
            severity: schedule.severity(),
            commands: schedule.commands().count(),
            faults: schedule
                .commands()
                .filter(|command| !matches!(command, Command::Submit(_)))
                .count(),
            steps: schedule.steps.len(),
            details: detail_score,
            digits: odd_pauses
                .map(|pause| pause.as_nanos().to_string().trim_end_matches('0').len())
                .sum(),
            paused: pauses(schedule).fold(0, |sum, pause| sum.saturating_add(pause.as_nanos())),
            has_own_seed: schedule.seed != self.cluster.seed,
        }
    }

    /// Returns the schedules that differ from this one by one simplification, the most effective
    /// first.
    fn variants(&self, Schedule { seed, steps }: &Schedule) -> Vec<Schedule> {
        let without = |gone: [usize; 2]| -> Vec<ScheduleStep> {
            let kept = steps
                .iter()
                .enumerate()
                .filter(|(index, _)| !gone.contains(index));
            joined_pauses(kept.map(|(_, step)| step))
        };

        let indices = || 0..steps.len();
        let shorter: Vec<_> = indices().map(|index| without([index, index])).collect();
        let mut variants = shorter.clone();
        variants.push(joined_pauses(steps.iter()));
        variants.extend(
            indices()
                .flat_map(|second| (0..second).map(move |first| [first, second]))
                .map(without),
        );

        for change in OPERATION_CHANGES {
            variants.push(
                steps
                    .iter()
                    .map(|step| with_changed_operation(step, change))
                    .collect(),
            );
        }
        for (index, step) in steps.iter().enumerate() {
            for simpler in self.simpler_steps(step) {
                variants.push(joined_pauses(
                    steps[..index]
                        .iter()
                        .chain([&simpler])
                        .chain(&steps[index + 1..]),
                ));
            }
        }

        // A short pause at the end may replace a long one before it.
        let wait = Pause(self.generator.waits()[0]);
        variants.extend(
            shorter
                .iter()
                .map(|steps| joined_pauses(steps.iter().chain([&wait]))),
        );
        variants.push(self.with_usual_values(steps));

        let mut variants: Vec<Schedule> = variants
            .into_iter()
            .map(|steps| Schedule { seed: *seed, steps })
            .collect();
        variants.push(Schedule {
            seed: self.cluster.seed,
            steps: steps.clone(),
        });
        for seed in (1..=OTHER_SEEDS).map(|offset| Seed(seed.0.wrapping_add(offset))) {
            variants.extend(shorter.iter().map(|steps| Schedule {
                seed,
                steps: steps.clone(),
            }));
        }
        variants
    }

    fn simpler_steps(&self, step: &ScheduleStep) -> Vec<ScheduleStep> {
        let isolated = |nodes: &[NodeId]| {
            nodes
                .iter()
                .map(|node| Do(isolate(&self.cluster, *node)))
                .collect()
        };
        match step {
            Pause(pause) => rounder_pauses(*pause).map(Pause).collect(),
            Do(Command::Partition { shape, .. }) => match shape {
                PartitionShape::Link(a, b) | PartitionShape::OneWay { from: a, to: b } => {
                    isolated(&[*a, *b])
                }
                PartitionShape::Groups(groups)
                | PartitionShape::GroupsWithClients { groups, .. } => isolated(&groups.concat()),
                PartitionShape::Isolate(_) | PartitionShape::Clients(_) => Vec::new(),
            },
            // Some operations matter only because they let time pass, so try a pause instead.
            Do(_) => {
                let changed = OPERATION_CHANGES.map(|change| with_changed_operation(step, change));
                self.generator
                    .waits()
                    .map(Pause)
                    .into_iter()
                    .chain(changed)
                    .collect()
            }
        }
    }

    /// Returns the steps with the values of their writes replaced by the generator's values, in
    /// order and without gaps.
    fn with_usual_values(&self, steps: &[ScheduleStep]) -> Vec<ScheduleStep> {
        let mut steps = steps.to_vec();
        let mut writes = 0;
        for step in &mut steps {
            if let Do(Command::Submit(ClientOperation { key, action, .. })) = step
                && let KeyOperation::Write { value, .. } = action
                && !value.is_tombstone()
            {
                *value = self.generator.value(*key, writes);
                writes += 1;
            }
        }
        steps
    }
}

type OperationChange = fn(&mut ClientOperation);

const OPERATION_CHANGES: [OperationChange; 5] = [
    |operation| operation.client = ClientId(0),
    |operation| operation.key = KeyId(0),
    |operation| operation.node = None,
    |operation| {
        if let KeyOperation::Write {
            value: value @ Value::Tombstone,
            ..
        } = &mut operation.action
        {
            *value = Value::text("new");
        }
    },
    |operation| operation.client.0 = operation.client.0.saturating_sub(1),
];

fn with_changed_operation(step: &ScheduleStep, change: OperationChange) -> ScheduleStep {
    let mut step = step.clone();
    if let Do(Command::Submit(operation)) = &mut step {
        change(operation);
    }
    step
}

fn details(command: &Command) -> usize {
    match command {
        Command::Submit(ClientOperation {
            client,
            key,
            node,
            action,
            ..
        }) => {
            let mut score = client.index() + key.index();
            if node.is_some() {
                score += 1;
            }
            // A delete must score higher than the unusual value that replaces it.
            if let KeyOperation::Write {
                value: Value::Tombstone,
                ..
            } = action
            {
                score += 2;
            }
            score
        }
        Command::Partition { name: None, .. } => 1,
        _ => 0,
    }
}

/// 1ms, 2ms, 5ms, 10ms and so on, up to 500 s.
fn round_pauses() -> impl Iterator<Item = SimDuration> {
    (0..6).flat_map(|exponent| {
        [1, 2, 5].map(|digit| SimDuration::millis(digit * 10_u64.pow(exponent)))
    })
}

fn pauses(schedule: &Schedule) -> impl Iterator<Item = SimDuration> {
    schedule.steps.iter().filter_map(|step| match step {
        Pause(pause) => Some(*pause),
        Do(_) => None,
    })
}

/// Returns the pauses that may replace `pause`: first the round ones up to three times as long,
/// and then `pause` rounded down and up, to more and more digits.
fn rounder_pauses(pause: SimDuration) -> impl Iterator<Item = SimDuration> {
    let nanos = pause.as_nanos();
    let limit = pause.max(SimDuration::millis(1)).as_nanos();
    let round = round_pauses().take_while(move |round| round.as_nanos() / 3 <= limit);
    let exponents = (0..nanos.max(1).ilog10()).rev();
    let units = exponents.map(|exponent| 10_u64.pow(exponent + 1));
    let rounded =
        units.flat_map(move |unit| [nanos / unit * unit, (nanos / unit + 1).saturating_mul(unit)]);
    round.chain(rounded.map(SimDuration))
}

fn joined_pauses<'a>(steps: impl Iterator<Item = &'a ScheduleStep>) -> Vec<ScheduleStep> {
    let mut joined: Vec<ScheduleStep> = Vec::new();
    for step in steps {
        match (joined.last_mut(), step) {
            (Some(Pause(before)), Pause(more)) => {
                *before = *before + *more;
            }
            _ => joined.push(step.clone()),
        }
    }
    joined
}
