//! Keeps random choices from showing up as differences between the model and real servers.
//!
//! Both sides make random choices: when periodic tasks run, which of several equal replicas is
//! promoted, and which server a load balancer picks. Where possible, the real servers are steered
//! to make the same choices as the model. For the other choices, the model tries several seeds.

use laggard_sim::{
    Seed,
    action::{Command, PrimaryPolicy, Protocol},
    scenario::{Scenario, StepAction},
};

use crate::{
    compare::{ComparisonResult, ComparisonRow, compare},
    model,
    record::{RunRecord, ServerEventKind},
};

/// The number of seeds that the model tries.
const SEEDS: u64 = 20;

/// Compares the real run with the model's run under the seed that matches it best. `model` is the
/// run under the preset's own seed, which wins a tie.
pub(crate) fn compare_best_seed(
    scenario: &Scenario,
    model: &RunRecord,
    real: &RunRecord,
) -> Vec<ComparisonRow> {
    let mut best = compare(scenario, model, real);
    for seed in 1..SEEDS {
        let rows = compare(scenario, &model::play(scenario, Seed(seed)), real);
        if distance(&rows) < distance(&best) {
            best = rows;
        }
    }
    best
}

/// Scores a comparison. A different result weighs far more than a different time.
fn distance(rows: &[ComparisonRow]) -> u32 {
    rows.iter()
        .map(|row| match row.verdict {
            ComparisonResult::Same
            | ComparisonResult::SameUntimed
            | ComparisonResult::NotComparable => 0,
            ComparisonResult::DifferentTime => 1,
            ComparisonResult::Different => 100,
        })
        .sum()
}

/// Sets priorities that make Sentinel promote the same replicas as the model, unless the preset has
/// priorities of its own. Among equal replicas, Sentinel would otherwise go by their random run ids.
pub(crate) fn copy_promotions(model: &RunRecord, scenario: &mut Scenario) {
    let Protocol::Primary(policy) = &mut scenario.settings.protocol else {
        return;
    };
    if policy
        .priorities
        .iter()
        .any(|priority| *priority != PrimaryPolicy::DEFAULT_PRIORITY)
    {
        return;
    }
    let promotions = model
        .events
        .iter()
        .filter(|event| event.kind == ServerEventKind::BecamePrimary);
    for (priority, event) in (1..).zip(promotions) {
        policy.priorities[event.node.index()] = priority;
    }
}

/// Sends each SQL request to the server that the model's load balancer chose, because the real
/// servers run without a balancer.
pub(crate) fn copy_routes(model: &RunRecord, scenario: &mut Scenario) {
    if scenario.settings.sql().is_none() {
        return;
    }
    for (step, node) in &model.routes {
        if let StepAction::Do(command) | StepAction::Request { command, .. } =
            &mut scenario.script[*step].action
            && let Command::Submit(operation) = command
        {
            operation.node = Some(*node);
        }
    }
}
