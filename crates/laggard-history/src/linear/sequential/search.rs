//! A search for one order of the operations on all objects, in which every read returns its
//! recorded result. A value is not replaced while a read still needs it and no write can restore
//! it. A change of unknown outcome is placed only directly before an operation that sees its
//! effect.
//!
//! The consecutive steps of a process form a *lane*. A process that does several things at a time
//! has several lanes. An operation of unknown outcome has a lane of its own, which may be left out.

use std::{cmp::Reverse, collections::BTreeMap};

use crate::{
    backtracking::{
        ExhaustedResource, OrderPrefix, OrderSearchResult, SearchOutcome, search_order,
    },
    linear::{
        Budget,
        initial::{InitialCandidate, initial_candidates},
        machine::{CounterState, RegisterState, SetState, StateMachine, TextState},
        problem::{EncodedAction, EncodedOperation, ObjectEncoding},
        relevance::relevant,
        visited_states::{UsedOperationSets, VisitedStates},
    },
};

/// An operation on one of several objects.
#[derive(Debug, Clone, Copy)]
pub(in crate::linear) struct ObjectOperation {
    pub(in crate::linear) object: usize,
    /// The process that performed the operation, or `None` if the operation took effect at an
    /// unknown time or never.
    pub(in crate::linear) process: Option<usize>,
    pub(in crate::linear) op: EncodedOperation,
}

impl ObjectOperation {
    /// Returns the operation without its process and its return, so that it may take effect at any
    /// time or never.
    pub(super) fn forgotten(self) -> Self {
        Self {
            process: None,
            op: EncodedOperation {
                returned: None,
                ..self.op
            },
            ..self
        }
    }
}

/// All objects, with small numbers for values and processes.
#[derive(Debug)]
pub(in crate::linear) struct CombinedHistory {
    pub(in crate::linear) kinds: Vec<ObjectEncoding>,
    /// The operations in the order of their invocation.
    pub(in crate::linear) entries: Vec<ObjectOperation>,
}

#[derive(Debug)]
struct LaneStep {
    object: usize,
    action: EncodedAction,
    invoked: u64,
    /// Other lanes, each with the number of its steps that must come first.
    prerequisites: Vec<(usize, usize)>,
}

#[derive(Debug, Default)]
struct ProcessLanes {
    all: Vec<Vec<LaneStep>>,
    /// The number of lanes that must be completed. They come before the optional lanes.
    required: usize,
}

impl ProcessLanes {
    /// `entries` are sorted by invocation. Reads of unknown outcome are ignored: they tell nothing.
    fn new(entries: &[ObjectOperation]) -> Self {
        let mut required: Vec<Vec<LaneStep>> = Vec::new();
        let mut optional = Vec::new();
        let mut returns: Vec<Vec<u64>> = Vec::new();
        let mut of_process: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        for ObjectOperation {
            object,
            process,
            op,
        } in entries
        {
            let own = process.map_or_else(Vec::new, |process| {
                of_process.entry(process).or_default().clone()
            });
            let over = |lane: usize| returns[lane].partition_point(|at| *at < op.invoked);
            let free = own
                .iter()
                .copied()
                .find(|lane| over(*lane) == returns[*lane].len());
            let lane = if op.returned.is_some() { free } else { None };
            let prerequisites = own.iter().map(|other| (*other, over(*other)));
            let prerequisites = prerequisites
                .filter(|(other, count)| Some(*other) != lane && *count > 0)
                .collect();
            let step = LaneStep {
                object: *object,
                action: op.action,
                invoked: op.invoked,
                prerequisites,
            };
            match (op.returned, process) {
                (Some(returned), Some(process)) => {
                    let lane = lane.unwrap_or_else(|| {
                        required.push(Vec::new());
                        returns.push(Vec::new());
                        of_process
                            .entry(*process)
                            .or_default()
                            .push(required.len() - 1);
                        required.len() - 1
                    });
                    required[lane].push(step);
                    returns[lane].push(returned);
                }
                _ if op.action.is_read() => {}
                _ => optional.push(vec![step]),
            }
        }
        let count = required.len();
        required.append(&mut optional);
        Self {
            all: required,
            required: count,
        }
    }
}

/// For each value of a register: how many steps still need it, and how many can still write it. Empty for other objects.
#[derive(Debug, Default, Clone)]
struct RemainingUses {
    reads: Vec<i32>,
    writes: Vec<i32>,
}

struct SequentialPrefix<'a> {
    lanes: &'a ProcessLanes,
    /// For each lane: how many steps were taken.
    taken: Vec<usize>,
    objects: Vec<Box<dyn StateMachine + 'a>>,
    /// For each object, the remaining uses of its values.
    left: Vec<RemainingUses>,
    /// The lanes of the steps that were taken.
    trail: Vec<usize>,
    seen: VisitedStates,
    nothing_used: UsedOperationSets,
    key: Vec<u64>,
    max_bytes: usize,
}

/// Tries every combination of the objects' initial values, within one budget.
pub(super) fn has_order(
    kinds: &[ObjectEncoding],
    entries: &[ObjectOperation],
    budget: Budget,
) -> SearchOutcome {
    if !kinds
        .iter()
        .any(|kind| matches!(kind, ObjectEncoding::AnyInitial(_)))
    {
        return search(kinds, entries, budget);
    }
    let mut of_object = vec![(Vec::new(), Vec::new()); kinds.len()];
    for entry in entries {
        of_object[entry.object].0.push(entry.op);
        of_object[entry.object].1.push(entry.process);
    }
    let mut candidates: Vec<Vec<InitialCandidate>> = Vec::new();
    for (kind, (ops, processes)) in kinds.iter().zip(&of_object) {
        match initial_candidates(kind, ops, |index| processes[index], budget) {
            Ok(found) => candidates.push(found.into_iter().collect()),
            Err(spent) => return (OrderSearchResult::Exhausted(spent), budget.steps),
        }
    }
    let mut chosen = vec![0; kinds.len()];
    let mut spent = 0;
    while let Some(steps) = budget.steps.checked_sub(spent) {
        let known = |object: usize| candidates[object][chosen[object]].applied_to(&kinds[object]);
        let known: Vec<ObjectEncoding> = (0..kinds.len()).map(known).collect();
        let (found, steps) = search(&known, entries, Budget { steps, ..budget });
        spent += steps + entries.len() as u64;
        let next = (0..kinds.len()).find(|object| chosen[*object] + 1 < candidates[*object].len());
        let (OrderSearchResult::NoOrder, Some(next)) = (found, next) else {
            return (found, spent);
        };
        chosen[..next].fill(0);
        chosen[next] += 1;
    }
    (
        OrderSearchResult::Exhausted(ExhaustedResource::Steps),
        spent,
    )
}

fn state_machine<'a>(
    kind: &'a ObjectEncoding,
    ops: &[EncodedOperation],
) -> Box<dyn StateMachine + 'a> {
    match kind {
        ObjectEncoding::Register { initial } => Box::new(RegisterState::new(*initial)),
        ObjectEncoding::Text { texts, initial } => Box::new(TextState::new(texts, *initial, ops)),
        ObjectEncoding::Set { reads, initial } => Box::new(SetState::new(reads, initial, ops)),
        ObjectEncoding::Counter { numbers, initial } => {
            Box::new(CounterState::new(numbers, *initial, ops))
        }
        ObjectEncoding::AnyInitial(kind) => state_machine(kind, ops),
    }
}

fn search(kinds: &[ObjectEncoding], entries: &[ObjectOperation], budget: Budget) -> SearchOutcome {
    let mut ops: Vec<Vec<EncodedOperation>> = vec![Vec::new(); kinds.len()];
    for entry in entries {
        ops[entry.object].push(entry.op);
    }
    let mut stays: Vec<_> = kinds
        .iter()
        .zip(&ops)
        .map(|(kind, ops)| relevant(kind, ops).into_iter())
        .collect();
    let entries: Vec<ObjectOperation> = entries
        .iter()
        .filter(|entry| stays[entry.object].next() == Some(true))
        .copied()
        .collect();
    let lanes = ProcessLanes::new(&entries);
    let objects = kinds
        .iter()
        .zip(&ops)
        .map(|(kind, ops)| state_machine(kind, ops));
    let mut prefix = SequentialPrefix {
        lanes: &lanes,
        taken: vec![0; lanes.all.len()],
        objects: objects.collect(),
        left: kinds
            .iter()
            .zip(&ops)
            .map(|(kind, ops)| RemainingUses::new(kind, ops))
            .collect(),
        trail: Vec::new(),
        seen: VisitedStates::new(lanes.all.len() + kinds.len()),
        nothing_used: UsedOperationSets::new(),
        key: Vec::new(),
        max_bytes: budget.memory,
    };
    for (number, lane) in lanes.all.iter().enumerate() {
        for step in lane {
            prefix.count_uses(number, step, 1);
        }
    }
    if prefix.is_value_missing() {
        (OrderSearchResult::NoOrder, 0)
    } else {
        search_order(&mut prefix, budget.steps)
    }
}

impl RemainingUses {
    fn new(kind: &ObjectEncoding, ops: &[EncodedOperation]) -> Self {
        let ObjectEncoding::Register { initial } = kind else {
            return Self::default();
        };
        let values = ops
            .iter()
            .flat_map(|op| [op.action.observed_value(), op.action.written_value()]);
        let count = values.flatten().fold(*initial, u32::max) as usize + 1;
        Self {
            reads: vec![0; count],
            writes: vec![0; count],
        }
    }
}

impl SequentialPrefix<'_> {
    /// Adds `change` to the uses that the step makes of a register's values.
    fn count_uses(&mut self, lane: usize, step: &LaneStep, change: i32) {
        let RemainingUses { reads, writes } = &mut self.left[step.object];
        // A step that may be left out needs no value.
        if lane < self.lanes.required
            && let Some(value) = step.action.observed_value()
            && let Some(count) = reads.get_mut(value as usize)
        {
            *count += change;
        }
        if let Some(value) = step.action.written_value()
            && let Some(count) = writes.get_mut(value as usize)
        {
            *count += change;
        }
    }

    /// True if a step needs a value that is not there and that no step can write.
    fn is_value_missing(&self) -> bool {
        self.left
            .iter()
            .zip(&self.objects)
            .any(|(RemainingUses { reads, writes }, object)| {
                let mut values = (0..).zip(reads.iter().zip(writes));
                values.any(|(value, (reads, writes))| {
                    *reads > 0 && *writes == 0 && !object.can_read(value)
                })
            })
    }

    /// The next step of a lane, whether or not its prerequisites are met.
    fn next_step(&self, lane: usize) -> Option<&LaneStep> {
        self.lanes.all[lane].get(self.taken[lane])
    }

    fn is_ready(&self, step: &LaneStep) -> bool {
        step.prerequisites
            .iter()
            .all(|(lane, count)| self.taken[*lane] >= *count)
    }

    /// Returns the lanes whose next step is a change that may come now. The earliest invocation
    /// comes last.
    fn ready_changes(&self) -> Vec<usize> {
        let next = |lane: usize| self.next_step(lane).filter(|step| self.is_ready(step));
        let open: Vec<(usize, &LaneStep)> = (0..self.lanes.all.len())
            .filter_map(|lane| Some((lane, next(lane)?)))
            .collect();
        let is_seen = |step: &LaneStep| {
            let object = &self.objects[step.object];
            let sees = |(_, other): &(usize, &LaneStep)| {
                other.object == step.object && object.helps(step.action, other.action)
            };
            !object.defers() || open.iter().any(sees)
        };
        let is_optional = |lane: usize| lane >= self.lanes.required;
        let mut changes: Vec<(usize, &LaneStep)> = open.clone();
        changes.retain(|(lane, step)| {
            !step.action.is_read() && (!is_optional(*lane) || is_seen(step))
        });
        // Changes of unknown outcome are tried last.
        changes.sort_by_key(|(lane, step)| Reverse((is_optional(*lane), step.invoked, *lane)));
        changes.into_iter().map(|(lane, _)| lane).collect()
    }
}

impl OrderPrefix for SequentialPrefix<'_> {
    fn append_reads(&mut self) -> bool {
        let mut lane = 0;
        // The number of consecutive lanes without such a read. An appended read may unblock other
        // lanes, so it resets the count.
        let mut idle = 0;
        while idle < self.lanes.required {
            match self.next_step(lane) {
                Some(
                    step @ LaneStep {
                        object,
                        action: EncodedAction::Read(value),
                        ..
                    },
                ) if self.objects[*object].can_read(*value) && self.is_ready(step) => {
                    self.append(lane);
                    idle = 0;
                }
                _ => {
                    lane = (lane + 1) % self.lanes.required;
                    idle += 1;
                }
            }
        }
        (0..self.lanes.required).all(|lane| self.next_step(lane).is_none())
    }

    fn choices(&mut self, steps: &mut u64) -> Result<Vec<usize>, ExhaustedResource> {
        self.key.clear();
        self.key
            .extend(self.taken.iter().map(|taken| *taken as u64));
        self.key
            .extend(self.objects.iter_mut().map(|object| object.state()));
        // `VisitedStates` expects two more words in each key.
        self.key.extend([0, 0]);
        let is_new = self.seen.insert(&self.key, 0, &self.nothing_used).is_new;
        *steps += 1 + self.lanes.all.len() as u64 / 16;
        if self.seen.bytes() > self.max_bytes {
            return Err(ExhaustedResource::Memory);
        }
        Ok(if is_new {
            self.ready_changes()
        } else {
            Vec::new()
        })
    }

    fn append(&mut self, lane: usize) -> bool {
        let step = &self.lanes.all[lane][self.taken[lane]];
        let object = step.object;
        let before = self.objects[object].state();
        if !step.action.is_read() && !self.objects[object].apply(step.action) {
            return false;
        }
        self.taken[lane] += 1;
        self.trail.push(lane);
        self.count_uses(lane, step, -1);
        // Undo the change if it replaced a register value that a read still needs and that no write
        // can restore.
        let RemainingUses { reads, writes } = &self.left[object];
        let replaced = usize::try_from(before).unwrap_or(0);
        let is_needed =
            reads.get(replaced).is_some_and(|reads| *reads > 0) && writes[replaced] == 0;
        let is_lost = is_needed && self.objects[object].state() != before;
        if is_lost {
            self.undo();
        }
        !is_lost
    }

    fn undo(&mut self) {
        let Some(lane) = self.trail.pop() else { return };
        self.taken[lane] -= 1;
        let step = &self.lanes.all[lane][self.taken[lane]];
        if !step.action.is_read() {
            self.objects[step.object].undo();
        }
        self.count_uses(lane, step, 1);
    }

    fn len(&self) -> usize {
        self.trail.len()
    }
}
