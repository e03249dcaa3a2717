//! Clients that send writes again, under every protocol and with random faults.
//!
//! Each increment adds another power of [`BASE`]. The digits of a counter's value then show how
//! often it includes each increment, without any help from the checkers.

use std::{collections::BTreeSet, sync::Arc};

use laggard_run::{
    Timeline,
    check::{AnomalyKind, ConsistencyChecker, Verdict, VerdictSubject},
};
use laggard_sim::{
    ClientId, KeyId, NodeId, OperationId, OperationOutcome, Seed, SimDuration,
    action::{
        ClientChange, ClientOperation, Command, HealTarget, KeyOperation, NodeFault,
        PromotionMethod, TimeoutHandling, WriteRetries,
    },
    data::{CrdtUpdate, Value},
    net::PartitionShape,
    scenario::Scenario,
};
use laggard_testkit::{
    UnlessHalted as _, expect_at_least, for_draws,
    generate::{Dice, Move, node, play_move},
    runs,
};
use proptest::prelude::*;

use super::verdicts::is_violated_by_values;

/// One more than the largest number of attempts of a write.
const BASE: u32 = 5;
/// A larger power of [`BASE`] is no valid amount.
const MAX_INCREMENTS: usize = 12;

const LEADERLESS: &str =
    "{leaderless: {write: quorum, read: quorum, anti_entropy: {every: 500ms}}}";
/// The protocols in which one log orders all writes.
const ONE_LOG: [&str; 6] = [
    "{primary: {acks: 1, failover: {after: 1s}}}",
    "{primary: {acks: majority, writes_elsewhere: redirect, failover: {after: 1s}}}",
    "{primary: {dialect: mongodb, acks: majority, election: {timeout: 1s}}}",
    "{chain: {}}",
    "{postgres: {synchronous_standby_names: 'ANY 1 (b, c)'}}",
    "{mariadb: {semi_sync: after_sync}}",
];

fn scenario(replication: &str) -> Arc<Scenario> {
    let text = format!(
        "title: Retries
cluster: {{replicas: [a, b, c], replication: {replication}}}
network: {{latency: {{uniform: {{min: 20ms, max: 130ms}}}}}}
clients:
  - {{name: ann, timeout: 200ms}}
  - {{name: ben, at: b, timeout: 400ms, route: round_robin}}
  - {{name: cleo, at: c, timeout: 300ms, route: nearest}}
data: {{likes: {{counter: 0}}, price: 0}}"
    );
    Arc::new(laggard_testkit::scenario(&text))
}

/// Returns a random fault, or the end of one.
pub(super) fn any_fault(dice: &mut Dice<'_>, scenario: &Scenario) -> Command {
    let node = node(dice, scenario);
    match dice.below(9) {
        0 | 1 => Command::partition(PartitionShape::Isolate(node)),
        2 | 3 => Command::Heal(HealTarget::All),
        4 => Command::Fault(NodeFault::Crash, node),
        5 => Command::Fault(NodeFault::Restart, node),
        6 => Command::Fault(NodeFault::Freeze, node),
        7 => Command::Fault(NodeFault::Thaw, node),
        _ => Command::Promote(node, PromotionMethod::Hand),
    }
}

/// A run, with what its counters have shown so far.
struct WatchedRun {
    timeline: Timeline,
    likes: KeyId,
    /// The operation of each digit.
    increments: Vec<OperationId>,
    /// The increments that some replica has counted.
    counted: BTreeSet<OperationId>,
    /// The increments that some replica has counted more than once.
    doubled: BTreeSet<OperationId>,
}

impl WatchedRun {
    fn play(scenario: &Arc<Scenario>, on_timeout: TimeoutHandling, moves: &[Vec<u16>]) -> Self {
        let likes = scenario.keys.iter().position(|key| &**key == "likes");
        let mut run = Self {
            timeline: Timeline::new(Arc::clone(scenario), Seed(moves.len() as u64)),
            likes: KeyId::at(likes.expect("declared")),
            increments: Vec::new(),
            counted: BTreeSet::new(),
            doubled: BTreeSet::new(),
        };
        for client in (0..scenario.clients.len()).map(ClientId::at) {
            let change = ClientChange {
                on_timeout: Some(on_timeout),
                ..ClientChange::default()
            };
            run.apply(Command::SetClient { client, change });
        }
        for (number, draws) in (1..).zip(moves) {
            run.play_move(&mut Dice::new(draws), number, scenario);
        }

        run.apply(Command::Heal(HealTarget::All));
        for node in (0..scenario.replicas.len()).map(NodeId::at) {
            run.apply(Command::Fault(NodeFault::Restart, node));
            run.apply(Command::Fault(NodeFault::Thaw, node));
        }
        run.advance(SimDuration::secs(4));
        run
    }

    fn play_move(&mut self, dice: &mut Dice<'_>, number: i64, scenario: &Scenario) {
        let client = ClientId::at(dice.below(scenario.clients.len()));
        let price = KeyId(1 - self.likes.0);
        match dice.below(8) {
            0 | 1 if self.increments.len() < MAX_INCREMENTS => {
                let digit = u32::try_from(self.increments.len()).expect("a small number");
                let action = KeyOperation::Update(CrdtUpdate::Increment(BASE.pow(digit)));
                self.increments.push(self.timeline.simulation().next_op());
                self.apply(Command::Submit(ClientOperation::new(
                    client, self.likes, action,
                )));
            }
            2 => self.apply(Command::write(client, price, Value::Number(number))),
            3 | 4 => self.apply(Command::read(client, price)),
            5 => self.apply(any_fault(dice, scenario)),
            _ => {}
        }
        self.advance(SimDuration::millis(1 + dice.below(250) as u64));
    }

    fn apply(&mut self, command: Command) {
        // A refused fault changes nothing.
        play_move(&mut self.timeline, &Move::Apply(command));
        self.look();
    }

    fn advance(&mut self, span: SimDuration) {
        let end = self.timeline.position().time + span;
        while self.timeline.step_within(end).unless_halted() {
            self.look();
        }
        self.timeline.advance_to(end).unless_halted();
    }

    fn look(&mut self) {
        for node in self.timeline.simulation().node_ids() {
            for (op, times) in self.counts_at(node) {
                if times > 0 {
                    self.counted.insert(op);
                }
                if times > 1 {
                    self.doubled.insert(op);
                }
            }
        }
    }

    /// Returns how often the counter at `node` includes each increment.
    fn counts_at(&self, node: NodeId) -> Vec<(OperationId, i64)> {
        let held = self.timeline.simulation().held(node, self.likes);
        let Some(&Value::Number(mut value)) = held.versions().first().map(|version| &version.value)
        else {
            return Vec::new();
        };
        let mut counts = Vec::new();
        for op in &self.increments {
            counts.push((*op, value % i64::from(BASE)));
            value /= i64::from(BASE);
        }
        counts
    }

    fn reported(&self) -> BTreeSet<OperationId> {
        let anomalies = self.timeline.ledger().anomalies().iter();
        anomalies
            .filter(|anomaly| anomaly.kind == AnomalyKind::CountedTwice)
            .filter_map(|anomaly| anomaly.op)
            .collect()
    }

    fn repeated_writes(&self) -> usize {
        let operations = self.timeline.history().operations.iter();
        operations
            .filter(|operation| operation.attempts.is_some())
            .count()
    }

    /// Checks that each answer is true: a refused increment is never counted, and an acknowledged
    /// one is counted. If no replica has it in the end, a write must be reported as lost.
    fn check_answers(&self) -> Result<(), TestCaseError> {
        let simulation = self.timeline.simulation();
        prop_assert_eq!(simulation.open_operations(), 0);
        let at_end: Vec<_> = simulation
            .node_ids()
            .flat_map(|node| self.counts_at(node))
            .collect();
        for op in &self.increments {
            let operation = self.timeline.history().operation(*op).expect("recorded");
            let answer = operation.answer.as_ref();
            if answer.is_some_and(OperationOutcome::is_refusal) {
                prop_assert!(!self.counted.contains(op), "{operation:?}");
            }
            if answer.is_some_and(OperationOutcome::is_ok) {
                prop_assert!(operation.accepted.is_some(), "{operation:?}");
                prop_assert!(self.counted.contains(op), "{operation:?}");
                let is_kept = at_end
                    .iter()
                    .any(|(other, times)| other == op && *times > 0);
                let lost = self.timeline.ledger().lost_writes(simulation);
                prop_assert!(is_kept || lost > 0, "{operation:?}");
            }
        }
        Ok(())
    }

    /// Checks that the verdict on linearizability is that of a checker which sees only values.
    fn check_linearizability(&self) -> Result<(), TestCaseError> {
        let timeline = &self.timeline;
        let simulation = timeline.simulation();
        let judged = ConsistencyChecker::default().follow(timeline.history(), 0, simulation);
        let verdict = judged
            .iter()
            .find(|judged| judged.subject == VerdictSubject::Linearizable);
        let by_values = is_violated_by_values(timeline.history(), simulation) == Ok(true);
        match verdict.map(|judged| &judged.verdict) {
            Some(Verdict::Holds) => prop_assert!(!by_values),
            Some(Verdict::Violated(evidence)) => prop_assert!(by_values, "{evidence:?}"),
            Some(Verdict::Unknown(_)) | None => {}
        }
        Ok(())
    }
}

/// Checks `property` on random runs of one protocol, and returns the number of double counts.
fn for_runs(
    replication: &str,
    has_key: bool,
    property: impl Fn(&WatchedRun) -> Result<(), TestCaseError>,
) -> usize {
    let scenario = scenario(replication);
    let moves = prop::collection::vec(prop::collection::vec(any::<u16>(), 6), 20..=50);
    let retries = WriteRetries {
        has_key,
        ..WriteRetries::USUAL
    };
    let mut repeated = 0;
    let mut doubled = 0;
    for_draws(runs(10, 30), &moves, |moves| {
        let run = WatchedRun::play(&scenario, TimeoutHandling::Retry(retries), &moves);
        repeated += run.repeated_writes();
        doubled += run.doubled.len();
        let checked = run
            .check_answers()
            .and_then(|()| run.check_linearizability())
            .and_then(|()| property(&run));
        checked.map_err(|failure| TestCaseError::fail(format!("{replication}: {failure}")))
    });
    expect_at_least(repeated, 10, "repeated writes");
    doubled
}

fn reports_exactly_the_double_counts(run: &WatchedRun) -> Result<(), TestCaseError> {
    prop_assert_eq!(&run.reported(), &run.doubled);
    Ok(())
}

#[test]
fn a_double_count_is_reported_exactly_if_a_replica_shows_one() {
    for replication in ONE_LOG.into_iter().chain([LEADERLESS]) {
        let doubled = for_runs(replication, false, reports_exactly_the_double_counts);
        expect_at_least(doubled, 1, "double counts");
    }
}

#[test]
fn with_a_key_one_log_counts_nothing_twice() {
    for replication in ONE_LOG {
        assert_eq!(
            for_runs(replication, true, reports_exactly_the_double_counts),
            0,
            "{replication}"
        );
    }
}

#[test]
fn with_a_key_replicas_without_a_leader_count_twice_less_often() {
    let with_key = for_runs(LEADERLESS, true, reports_exactly_the_double_counts);
    let without_key = for_runs(LEADERLESS, false, reports_exactly_the_double_counts);
    expect_at_least(with_key, 1, "double counts despite a key");
    expect_at_least(without_key, with_key + 1, "double counts without a key");
}

#[test]
fn the_attempts_of_a_driver_are_one_write_in_the_run_and_in_its_export() {
    let mut scenario = Arc::unwrap_or_clone(scenario(ONE_LOG[2]));
    for client in &mut scenario.clients {
        // The driver needs time to find the next primary, and must be able to reach it.
        client.timeout = Some(SimDuration::secs(10));
        client.has_home = false;
    }
    let scenario = Arc::new(scenario);
    let moves = prop::collection::vec(prop::collection::vec(any::<u16>(), 6), 60..=100);
    let mut repeated = 0;
    for_draws(runs(20, 300), &moves, |moves| {
        let run = WatchedRun::play(&scenario, TimeoutHandling::default(), &moves);
        let operations = run.timeline.history().operations.iter();
        repeated += operations
            .filter(|operation| operation.all_accepted().len() > 1)
            .count();
        run.check_linearizability()
    });
    expect_at_least(repeated, 10, "writes that a driver repeats");
}
