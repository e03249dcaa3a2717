//! Compares the anomaly log with a naive observer that keeps every fact. The log must contain
//! exactly the anomalies that happened.

use std::{collections::BTreeMap, mem, sync::Arc};

use laggard_run::check::{AnomalyKind, GuaranteeCounts, Ledger};
use laggard_sim::{
    ClientId, EventKind, Fact, KeyId, MessageView, OperationId, OperationOutcome, Probability,
    SimDuration, SimTime, Simulation, WriteId,
    action::{
        AntiEntropy, AntiEntropyMode, Command, ConsistencyLevel::Any, DigestKind, HealTarget,
        MessageFault, SessionGuarantee,
    },
    data::{KeyState, Version},
    net::PartitionShape,
};
use laggard_testkit::{
    Cluster, UnlessHalted as _, expect_at_least,
    generate::{Family, Move, for_plans, racing_updates},
    runs, sampled,
};
use proptest::prelude::*;

use crate::laws::{
    assumptions::{durable, quiesce_with_gossip},
    checked_run::{self, Observer},
    examples::three_empty,
};

/// What the naive observer knows about a write.
#[derive(Debug)]
struct ObservedWrite {
    version: Arc<Version>,
    asked: SimTime,
    acked: Option<SimTime>,
}

/// What the naive observer knows about an operation.
#[derive(Debug, Clone, Copy)]
struct Request {
    key: KeyId,
    began: SimTime,
}

#[derive(Debug, Default)]
struct NaiveObserver {
    asked: BTreeMap<OperationId, Request>,
    writes: BTreeMap<WriteId, ObservedWrite>,
    /// For each key, the largest k that any read needed (k-atomicity), computed from all writes.
    k: BTreeMap<KeyId, u64>,
    /// True if a write was accepted while two members both acted as the primary.
    had_two_primaries: bool,
}

/// Returns true if any replica holds `version`.
fn is_held(simulation: &Simulation, version: &Version) -> bool {
    let mut nodes = simulation.node_ids();
    nodes.any(|node| simulation.held(node, version.key).contains(version))
}

impl NaiveObserver {
    fn observe(&mut self, simulation: &Simulation, new: &[Fact]) {
        for fact in new {
            match &fact.kind {
                EventKind::Asked { op, key, .. } => {
                    let request = Request {
                        key: *key,
                        began: fact.position.time,
                    };
                    self.asked.insert(*op, request);
                }
                EventKind::Accepted { op, version, .. } => {
                    let write = ObservedWrite {
                        version: Arc::clone(version),
                        asked: self.asked[op].began,
                        acked: None,
                    };
                    self.writes.insert(version.id, write);
                    self.had_two_primaries |= simulation.primaries().count() > 1;
                }
                EventKind::Answered {
                    outcome:
                        OperationOutcome::Written(write) | OperationOutcome::Waited { write, .. },
                    ..
                } => {
                    self.writes.get_mut(write).expect("accepted before").acked =
                        Some(fact.position.time);
                }
                EventKind::Answered {
                    op,
                    outcome: OperationOutcome::Found(held @ (KeyState::One(_) | KeyState::Empty)),
                } => {
                    self.observe_read(self.asked[op], held);
                }
                _ => {}
            }
        }
    }

    /// Raises the key's k to the value that this read needs, which is one more than the number of
    /// writes that lie entirely between the returned write and the read.
    fn observe_read(&mut self, read: Request, held: &KeyState) {
        let found = held.versions().first();
        let found_write = found.and_then(|found| self.writes.get(&found.id));
        if found_write.is_some_and(|write| write.acked.is_none()) {
            return;
        }

        let found_acked = found_write.and_then(|write| write.acked);
        let is_between = |write: &&ObservedWrite| {
            write.version.key == read.key
                && found.is_none_or(|found| write.version.id != found.id)
                && write.acked.is_some_and(|acked| acked < read.began)
                && found_acked.is_none_or(|acked| write.asked > acked)
        };
        let k = self.writes.values().filter(is_between).count() as u64 + 1;
        let largest = self.k.entry(read.key).or_default();
        *largest = k.max(*largest);
    }
}

type CheckedRun = checked_run::CheckedRun<LogObserver>;

/// Checks each new entry of the anomaly log against the naive observer.
#[derive(Default)]
struct LogObserver {
    naive: NaiveObserver,
    /// The writes that the log has reported as lost. They must never reappear.
    lost: Vec<WriteId>,
    /// The number of anomalies that have been checked.
    checked: u64,
}

impl Observer for LogObserver {
    fn start(_: &Simulation) -> Self {
        Self::default()
    }

    fn check_step(
        &mut self,
        simulation: &Simulation,
        ledger: &Ledger,
        facts: &[Fact],
        mistakes: &mut Vec<String>,
    ) {
        let before = mem::replace(&mut self.checked, ledger.anomalies().count());
        let observer = &mut self.naive;
        let lost = &mut self.lost;
        observer.observe(simulation, facts);
        for anomaly in ledger
            .anomalies()
            .iter()
            .rev()
            .take_while(|anomaly| anomaly.number > Some(before))
        {
            let write = anomaly.write.and_then(|write| observer.writes.get(&write));
            let here = simulation.position();
            if anomaly.position != here
                || anomaly
                    .evidence
                    .iter()
                    .any(|evidence| evidence.position > here)
            {
                mistakes.push(format!("logged at {here:?}: {anomaly:?}"));
            }
            match anomaly.kind {
                AnomalyKind::LostWrite if write.is_none() => {
                    let initial = ledger.initial_version(anomaly.key);
                    if initial.map(|initial| initial.id) != anomaly.write {
                        mistakes.push(format!("never written: {anomaly:?}"));
                    }
                    lost.extend(anomaly.write);
                }
                AnomalyKind::LostWrite => {
                    let is_lost = write.is_some_and(|write| {
                        write.acked.is_some() && !is_held(simulation, &write.version)
                    });
                    if !is_lost {
                        mistakes.push(format!("not lost: {anomaly:?} {write:?}"));
                    }
                    lost.extend(anomaly.write);
                }
                AnomalyKind::StaleRead => {
                    // The missed write is the initial value, or was acknowledged before the
                    // read began.
                    let begun = anomaly.op.map(|op| observer.asked[&op].began);
                    let initial = simulation
                        .scenario()
                        .initial
                        .iter()
                        .position(|(key, _)| *key == anomaly.key);
                    let missed_write = write.is_some_and(|write| write.acked <= begun);
                    let missed_initial =
                        initial.is_some() && initial == anomaly.write.map(WriteId::index);
                    if !missed_write && !missed_initial {
                        mistakes.push(format!("not missed: {anomaly:?} {write:?}"));
                    }
                }
                AnomalyKind::LostUpdate => {
                    let is_acknowledged = write.is_some_and(|write| write.acked.is_some());
                    if !is_acknowledged || anomaly.write.is_some_and(|write| lost.contains(&write))
                    {
                        mistakes.push(format!("not overwritten: {anomaly:?} {write:?}"));
                    }
                }
                AnomalyKind::SplitBrain if !observer.had_two_primaries => {
                    mistakes.push(format!("one primary only: {anomaly:?}"));
                }
                AnomalyKind::CountedTwice => mistakes.push(format!("no retry: {anomaly:?}")),
                AnomalyKind::SplitBrain | AnomalyKind::Broken(_) | AnomalyKind::Unavailable => {}
            }
        }

        lost.retain(|write| {
            let back = match observer.writes.get(write) {
                Some(written) => is_held(simulation, &written.version),
                None => holds_initial_value(simulation, *write),
            };
            if back {
                mistakes.push(format!(
                    "{write} was lost, and is back at {}",
                    simulation.position()
                ));
            }

            !back
        });
    }
}

/// Returns true if any replica holds the initial value that has the id `write`.
fn holds_initial_value(simulation: &Simulation, write: WriteId) -> bool {
    let (key, _) = simulation.scenario().initial[write.index()];
    simulation.node_ids().any(|node| {
        let held = simulation.held(node, key);
        match held.as_crdt() {
            Some(state) => state.includes_initial_value(),
            None => held.contains_id(write),
        }
    })
}

#[test]
fn what_is_in_the_log_happened_and_a_lost_write_never_comes_back() {
    let mut seen = BTreeMap::<AnomalyKind, u64>::new();
    for_plans(Family::Leaderless, sampled(300), 0..=70, |plan| {
        let mut plan = durable(plan);
        let middle = plan.moves.len() / 2;
        plan.moves
            .splice(middle..middle, racing_updates(&plan.scenario, 1_000));
        let mut checked = CheckedRun::new(&plan);
        checked.play(&plan.moves);
        prop_assert!(checked.mistakes.is_empty(), "{:#?}", checked.mistakes);

        for kind in AnomalyKind::ALL {
            let count = checked
                .ledger
                .anomalies()
                .of(kind)
                .map_or(0, |anomalies| anomalies.count);
            *seen.entry(kind).or_default() += count;
        }
        Ok(())
    });

    // A split brain needs a primary, and these plans are leaderless.
    // A double count needs a client that repeats writes, and these plans have none.
    seen.remove(&AnomalyKind::CountedTwice);
    seen.remove(&AnomalyKind::SplitBrain);
    for (kind, count) in seen {
        expect_at_least(count, 3, kind.name());
    }
}

/// A message that the user holds may still be delivered, so the write that it carries is not lost.
/// The message must not arrive before the user releases it.
#[test]
fn a_held_message_loses_no_write_and_waits_until_it_is_released() {
    let mut held = 0_u32;
    let mut quiet = 0_u32;
    let cases = runs(15, 200);

    for_plans(Family::Leaderless, cases, 0..=50, |plan| {
        let plan = durable(plan);
        let mut checked = CheckedRun::new(&plan);
        for (index, step) in plan.moves.iter().enumerate() {
            checked.play(std::slice::from_ref(step));

            // Of every three moves, the first two each hold a message afterwards, and the third
            // releases one.
            let should_hold = index % 3 != 2;
            let is_candidate =
                |message: &MessageView| message.held_since().is_some() != should_hold;
            let first = checked
                .simulation
                .messages()
                .filter(is_candidate)
                .map(|message| message.id)
                .min();
            let fault = if should_hold {
                MessageFault::Hold
            } else {
                MessageFault::Deliver
            };
            if let Some(id) = first {
                checked.play(&[Move::Apply(Command::Message { id, fault })]);
            }
            let held_messages = checked
                .simulation
                .messages()
                .filter(|m| m.held_since().is_some())
                .count();
            if held_messages > 0 {
                held += 1;
            }
            if held_messages > 0
                && checked.simulation.settled()
                && checked.simulation.open_operations() == 0
            {
                quiet += 1;
                let mut copy = checked.simulation.clone();
                let mut facts = Vec::new();
                copy.advance_to(copy.position().time + SimDuration::secs(60), &mut facts)
                    .unless_halted();
                let changed = facts.iter().find(|fact| fact.kind.changes_data());
                prop_assert!(changed.is_none(), "settled, yet: {changed:?}");
            }
        }

        let held_messages: Vec<MessageView> = checked.simulation.messages().collect();
        for message in held_messages
            .iter()
            .filter(|message| message.held_since().is_some())
        {
            let deliver = Command::Message {
                id: message.id,
                fault: MessageFault::Deliver,
            };
            checked.play(&[Move::Apply(deliver)]);
        }

        checked.play(&[Move::Advance(SimDuration::secs(60))]);
        prop_assert!(checked.mistakes.is_empty(), "{:#?}", checked.mistakes);
        Ok(())
    });

    expect_at_least(held, 5 * cases, "moments with a held message");
    expect_at_least(quiet, 11, "settled moments with a held message");
}

/// No replica holds the first write any more, but its coordinator still retransmits it to a replica
/// that has missed both writes.
#[test]
fn what_is_still_sent_again_is_not_lost() {
    let mut cluster = checked(&three_empty("retransmit: 1s"));
    for (one, other) in [("a", "b"), ("a", "c"), ("b", "c")] {
        cluster.apply(Command::Partition {
            name: Some(format!("{one} from {other}").into()),
            shape: PartitionShape::Link(cluster.node(one), cluster.node(other)),
        });
    }
    let heal = |name: &str| Command::Heal(HealTarget::Named(name.into()));

    cluster.write("first").at("a").send();
    cluster.wait_ms(10);
    cluster.write("second").at("b").send();
    cluster.wait_ms(500);
    cluster.apply(heal("a from b"));
    cluster.wait_ms(2_000);
    let mut writes = cluster.run.observer.naive.writes.values();
    let first = writes.next().expect("written").version.clone();
    assert!(
        !is_held(cluster.simulation(), &first),
        "both have the second"
    );
    assert_eq!(reported_losses(&cluster), 0);

    cluster.apply(heal("a from c"));
    cluster.wait_ms(2_000);
    assert!(is_held(cluster.simulation(), &first), "and there it is");

    cluster.apply(heal("b from c"));
    cluster.wait_ms(2_000);
    assert_eq!(reported_losses(&cluster), 1);
    assert_eq!(cluster.run.mistakes, [""; 0]);
}

/// Starts the same cluster again, with the observer that checks each step.
fn checked(cluster: &Cluster) -> Cluster<CheckedRun> {
    Cluster {
        run: CheckedRun::start(cluster.simulation().scenario(), cluster.run.seed()),
    }
}

fn reported_losses(cluster: &Cluster<CheckedRun>) -> u64 {
    let losses = cluster.run.ledger.anomalies().of(AnomalyKind::LostWrite);
    losses.map_or(0, |lost| lost.count)
}

/// The write is acknowledged at level ANY and exists only as a hint, which expires before its
/// replicas return.
#[test]
fn what_only_an_expired_hint_had_is_lost() {
    let hints = "hints: {window: 600s, replay_every: 500ms}";
    let tombstones = "tombstones: {gc_grace: 2s, compact_every: 1s}";
    let mut cluster = checked(&three_empty(&format!("n: 2, {hints}, {tombstones}")));
    let other = cluster.non_owners("x")[0];
    for owner in cluster.owners("x") {
        cluster.crash(owner);
    }
    cluster.write("kept").at(other).level(Any).send();
    cluster.wait_ms(1_000);
    assert_eq!(reported_losses(&cluster), 0, "it is kept");

    cluster.wait_ms(4_000);
    for owner in cluster.owners("x") {
        cluster.restart(owner);
    }
    cluster.wait_ms(5_000);
    assert_eq!(reported_losses(&cluster), 1);
    assert_eq!(cluster.run.mistakes, [""; 0]);
}

#[test]
fn every_stale_read_and_every_broken_guarantee_is_logged_once() {
    for_plans(Family::Leaderless, sampled(200), 0..=70, |plan| {
        let mut checked = CheckedRun::new(&plan);
        checked.play(&plan.moves);
        let log = checked.ledger.anomalies();
        let stale = log
            .of(AnomalyKind::StaleRead)
            .map_or(0, |anomalies| anomalies.count);
        prop_assert_eq!(stale, checked.ledger.tally.stale_reads);

        let count_broken = |client, guarantee| {
            let kind = AnomalyKind::Broken(guarantee);
            log.iter()
                .filter(|anomaly| anomaly.kind == kind && anomaly.client == Some(client))
                .count() as u64
        };
        for client in (0..plan.scenario.clients.len()).map(ClientId::at) {
            for guarantee in [
                SessionGuarantee::ReadYourWrites,
                SessionGuarantee::MonotonicReads,
            ] {
                let logged = count_broken(client, guarantee);
                let GuaranteeCounts {
                    checks: times,
                    violations: broken,
                } = checked.ledger.observed(client, guarantee);
                prop_assert_eq!(logged, broken);
                prop_assert!(broken <= times);
            }

            for guarantee in [
                SessionGuarantee::MonotonicWrites,
                SessionGuarantee::WritesFollowReads,
            ] {
                // A write counts once, however many replicas show it too early.
                let GuaranteeCounts {
                    checks: times,
                    violations: broken,
                } = checked.ledger.observed(client, guarantee);
                prop_assert_eq!(count_broken(client, guarantee), broken);
                prop_assert!(broken <= times, "{broken} of {times}");
            }
        }
        Ok(())
    });
}

#[test]
fn every_write_that_is_lost_when_all_is_quiet_is_in_the_log() {
    let mut known = 0;
    for_plans(Family::Leaderless, sampled(150), 0..=60, |plan| {
        let mut checked = CheckedRun::new(&plan);
        checked.play(&plan.moves);
        let gossip = AntiEntropy {
            every: SimDuration::millis(100),
            style: AntiEntropyMode::PushPull,
            fan_out: 2,
            digest: DigestKind::Full,
        };
        checked.play(&quiesce_with_gossip(
            &plan.scenario,
            gossip,
            Probability::NEVER,
        ));
        checked.play(&[Move::Advance(SimDuration::secs(30))]);
        for loss in checked.ledger.losses(&checked.simulation) {
            known += 1;
            let mut logged = checked.ledger.anomalies().iter();
            let logged =
                logged.any(|a| a.kind == AnomalyKind::LostWrite && a.write == Some(loss.write));
            prop_assert!(logged, "{loss:?} is lost, and the log does not know");
        }
        Ok(())
    });
    expect_at_least(known, 30, "lost writes");
}

#[test]
fn the_reported_k_never_exceeds_that_of_a_naive_observer() {
    let mut larger = 0;
    for_plans(Family::Leaderless, sampled(600), 0..=70, |plan| {
        // After a purge, an empty result could stand for a delete or for no write at all. The naive
        // observer cannot tell which, so these plans purge nothing.
        let plan = durable(plan);
        let mut checked = CheckedRun::new(&plan);
        checked.play(&plan.moves);
        for (key, k) in &checked.observer.naive.k {
            let reported = checked.ledger.atomicity(*key);
            prop_assert!(reported.k <= *k, "{reported:?}, but {k} of {key}");
            let few = checked
                .observer
                .naive
                .writes
                .values()
                .filter(|write| write.version.key == *key)
                .count()
                <= 16;
            prop_assert!(
                !few || reported.unjudged > 0 || reported.k == *k,
                "{reported:?}, not {k} of {key}"
            );
            if reported.k > 1 {
                larger += 1;
            }
        }
        Ok(())
    });
    expect_at_least(larger, 20, "reads that are two versions behind");
}

#[test]
fn each_reader_who_sees_two_writes_out_of_order_counts_as_a_check() {
    let report = laggard_testkit::play(
        "title: Two readers see Ann's second write before her first
cluster: {replicas: [{name: a, clock: {skew: +10s}}, b, c]}
network: {latency: 1s, links: [{between: [b, c], latency: 1ms}]}
clients: [{name: ann}, {name: ben, at: b}, {name: cat, at: c}]
script:
  - write: {by: ann, at: a, key: x, value: 1}
  - {write: {by: ann, at: b, key: x, value: 2}, after: 10ms}
  - {read: {by: ben, key: x}, after: 10ms}
  - read: {by: cat, key: x}
  - {read: {by: ben, key: x}, after: 2s}
  - read: {by: cat, key: x}",
    );
    let ledger = report.timeline.ledger();
    let counts = ledger.observed(ClientId(0), SessionGuarantee::MonotonicWrites);
    assert_eq!((counts.violations, counts.checks), (3, 3));
}
