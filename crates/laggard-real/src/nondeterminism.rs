//! Chance in the model and in real servers: when a server's work of every second is due, which of several equal
//! replicas is promoted, and which server a load balancer chooses.

use laggard_sim::{
    Seed,
    action::{Command, PrimaryPolicy, Protocol},
    scenario::{Scenario, StepAction},
};

use crate::{
    model,
    record::{self, ComparisonResult, ComparisonRow, RunRecord, ServerEventKind},
};

/// The number of seeds that the model tries.
const SEEDS: u64 = 20;

/// Compares the servers' run with the model under the seed that comes nearest. The first is the preset's own,
/// which `model` has.
pub fn compare_best_seed(
    scenario: &Scenario,
    model: RunRecord,
    real: &RunRecord,
) -> Vec<ComparisonRow> {
    let others = (1..SEEDS).map(|seed| model::play(scenario, Seed(seed)));
    let all = [model]
        .into_iter()
        .chain(others)
        .map(|model| record::compare(scenario, &model, real));
    let weight = |row: &ComparisonRow| match row.verdict {
        ComparisonResult::Same
        | ComparisonResult::SameUntimed
        | ComparisonResult::NotComparable => 0,
        ComparisonResult::DifferentTime => 1,
        ComparisonResult::Different => 100,
    };
    all.min_by_key(|rows| rows.iter().map(weight).sum::<u32>())
        .unwrap_or_default()
}

/// Sentinels promote the replica with the smallest run id among equally good ones, and run ids are random.
/// Here it is the one that the model has promoted.
pub fn with_promotions_of(model: &RunRecord, scenario: &Scenario) -> Scenario {
    let mut scenario = scenario.clone();
    if let Protocol::Primary(policy) = &mut scenario.settings.protocol {
        let equal = policy
            .priorities
            .iter()
            .all(|priority| *priority == PrimaryPolicy::DEFAULT_PRIORITY);
        let promoted = model
            .events
            .iter()
            .filter(|news| equal && news.kind == ServerEventKind::BecamePrimary);
        for (priority, news) in (1..).zip(promoted) {
            policy.priorities[news.node.index()] = priority;
        }
    }
    scenario
}

/// No real balancer stands before SQL servers. Each request goes to the server that the model's has chosen.
pub fn with_routes_of(model: &RunRecord, mut scenario: Scenario) -> Scenario {
    if scenario.settings.sql().is_some() {
        for (step, node) in &model.routes {
            if let StepAction::Do(command) | StepAction::Request { command, .. } =
                &mut scenario.script[*step].action
                && let Command::Submit(operation) = command
            {
                operation.node = Some(*node);
            }
        }
    }
    scenario
}
