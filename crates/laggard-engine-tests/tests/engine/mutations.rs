//! Mutation tests of every verdict. Each schedule runs on the correct engine and on an engine with
//! an injected bug. On the correct engine, the checkers must report only the effects of the
//! schedule's faults. On the faulty engine, they must also report the effects of the bug.

use std::{collections::BTreeSet, num::NonZeroUsize, sync::Arc};

use ConsistencyLevel::{All, Any, One, Quorum};
use laggard_history::{History, linear, linear::Budget};
use laggard_run::check::{
    ConsistencyChecker, Ledger, Verdict, VerdictSubject,
    run_history::{Recorder, Unmodelled},
};
use laggard_sim::{
    ClientId, KeyId, NodeId, Seed, SimDuration, Simulation,
    action::{
        AntiEntropy, AntiEntropyMode, AntiEntropySchedule, ClientOperation, ClientPolicy,
        ClientSpec, Command, ConsistencyLevel, DigestKind, FailoverMode, GuaranteeFallback,
        HealTarget, HintHolder, HintRules, KeyOperation, LeaderlessPolicy, NodeFault,
        PrimaryPolicy, PromotionMethod, Protocol, ReadPreference, ReadRepair, ReplicationFactor,
        SessionGuarantee,
    },
    data::{ConflictResolution, Value},
    injected_bug::InjectedBug,
    net::PartitionShape,
    scenario::Scenario,
};
use laggard_testkit::UnlessHalted as _;

/// A command, and the milliseconds to wait after it.
type ScheduleStep = (Command, u64);

const YOU: ClientId = ClientId(0);
const ME: ClientId = ClientId(1);
const X: KeyId = KeyId(0);
const Y: KeyId = KeyId(1);

fn submit(
    client: ClientId,
    at: u16,
    key: KeyId,
    action: KeyOperation,
    level: ConsistencyLevel,
) -> Command {
    Command::Submit(ClientOperation {
        node: Some(NodeId(at)),
        level: Some(level),
        ..ClientOperation::new(client, key, action)
    })
}

fn write(client: ClientId, at: u16, key: KeyId, value: i64, level: ConsistencyLevel) -> Command {
    let action = KeyOperation::write(Value::Number(value));
    submit(client, at, key, action, level)
}

fn read(client: ClientId, at: u16, key: KeyId, level: ConsistencyLevel) -> Command {
    submit(client, at, key, KeyOperation::Read, level)
}

fn isolate(node: u16) -> Command {
    Command::Partition {
        name: None,
        shape: PartitionShape::Isolate(NodeId(node)),
    }
}

fn one_way(from: u16, to: u16) -> Command {
    let from = NodeId(from);
    let to = NodeId(to);
    Command::Partition {
        name: None,
        shape: PartitionShape::OneWay { from, to },
    }
}

fn heal() -> Command {
    Command::Heal(HealTarget::All)
}

/// Three replicas of x and y, two clients, and no repair mechanism.
fn three() -> Scenario {
    let mut scenario = Scenario::with_replicas(3);
    scenario.keys = ["x", "y"].map(Into::into).to_vec();
    scenario.clients = vec![
        ClientSpec::new("you", NodeId(0)),
        ClientSpec::new("me", NodeId(1)),
    ];
    scenario
}

fn with_guarantees(guarantees: &[SessionGuarantee]) -> Scenario {
    let mut scenario = three();
    scenario.clients[0].policy = ClientPolicy {
        guarantees: guarantees.to_vec(),
        when_unable: GuaranteeFallback::Redirect,
        ..ClientPolicy::default()
    };
    scenario
}

/// The cluster of [`three`] with a changed leaderless policy.
fn with_policy(change: impl FnOnce(&mut LeaderlessPolicy)) -> Scenario {
    let mut scenario = three();
    if let Protocol::Leaderless(policy) = &mut scenario.settings.protocol {
        change(policy);
    }
    scenario
}

fn with_read_repair() -> Scenario {
    with_policy(|policy| policy.read_repair = ReadRepair::Blocking)
}

fn with_anti_entropy() -> Scenario {
    let mut scenario = three();
    let every = SimDuration::millis(100);
    let style = AntiEntropyMode::PushPull;
    scenario.settings.anti_entropy = AntiEntropySchedule::Periodic(AntiEntropy {
        every,
        style,
        fan_out: 1,
        digest: DigestKind::Full,
    });
    scenario
}

/// Key x has two replicas. The coordinator keeps hints for them.
fn with_hints() -> Scenario {
    let window = SimDuration::secs(600);
    let replay_every = SimDuration::millis(500);
    let hints = HintRules {
        window,
        holder: HintHolder::Coordinator,
        replay_every,
    };
    let mut scenario = with_policy(|policy| policy.hints = Some(hints));
    scenario.settings.set_copies(&ReplicationFactor::InAll(2));
    scenario
}

/// A cluster of three replicas, of which the first is the primary.
fn with_primary(failover: FailoverMode) -> Scenario {
    let mut scenario = three();
    let policy = PrimaryPolicy {
        reads_from: ReadPreference::Any,
        failover,
        ..PrimaryPolicy::of(3)
    };
    scenario.settings.protocol = Protocol::Primary(Box::new(policy));
    scenario.settings.conflicts = ConflictResolution::LogOrder;
    scenario
}

fn with_elections() -> Scenario {
    with_primary(FailoverMode::Members {
        timeout: SimDuration::secs(10),
    })
}

/// Returns the names of the verdicts that are violated at the end of the schedule. The result may
/// also include `no convergence yet`.
fn violated(mut simulation: Simulation, schedule: &[ScheduleStep]) -> String {
    let mut ledger = Ledger::new(&simulation);
    let mut recorder = Recorder::default();
    let mut facts = Vec::new();
    for (command, wait) in schedule {
        simulation
            .apply(command, &mut facts)
            .expect("a command that is accepted");
        let until = simulation.position().time + SimDuration::millis(*wait);
        loop {
            ledger.observe_all(&facts, &simulation);
            for fact in &facts {
                recorder.observe(fact, &simulation, &ledger);
            }
            facts.clear();
            if *wait == 0 || simulation.next_at().is_none_or(|at| at > until) {
                break;
            }
            simulation.step(&mut facts).unless_halted();
        }
        simulation.advance_clock(until);
    }
    let mut found = BTreeSet::new();
    let history = recorder.finish();
    for judged in ConsistencyChecker::default().verdicts(&history, 0, &ledger, &simulation) {
        let name = match judged.subject {
            VerdictSubject::Guarantee(guarantee) => guarantee.name(),
            VerdictSubject::StaleReads => "stale",
            VerdictSubject::Atomicity(_) => "k",
            VerdictSubject::LostWrites => "lost",
            VerdictSubject::LostUpdates => "lost updates",
            VerdictSubject::SplitBrain => "split brain",
            VerdictSubject::DoubleCounts => "double counts",
            VerdictSubject::Convergence => "convergence",
            VerdictSubject::Availability => "availability",
            VerdictSubject::Model(model) => model.name(),
            // The search of the whole history below must agree.
            VerdictSubject::Linearizable => "linearizable",
            // `lost` already covers this verdict.
            VerdictSubject::WriteOutcomes => continue,
        };
        match judged.verdict {
            Verdict::Violated(_) => drop(found.insert(name)),
            Verdict::Unknown(_) if judged.subject == VerdictSubject::Convergence => {
                found.insert("no convergence yet");
            }
            Verdict::Holds | Verdict::Unknown(_) => {}
        }
    }
    match history.modelled(None, &simulation) {
        Ok(modelled) => {
            let model = modelled.model;
            let history =
                History::new(model, model.initial(), modelled.recorded()).expect("a register");
            let judged = linear::judge(&history, Budget::default(), NonZeroUsize::MIN);
            if judged
                .verdicts
                .iter()
                .any(|verdict| matches!(verdict, linear::ObjectVerdict::Violated(_)))
            {
                found.insert("linearizable");
            }
        }
        Err(Unmodelled::Nothing) => {}
        Err(why) => panic!("{why}"),
    }
    found.into_iter().collect::<Vec<_>>().join(", ")
}

/// Runs the schedule on the engine as it is, then with the bug, and compares the violated verdicts.
fn check(
    scenario: Scenario,
    schedule: &[ScheduleStep],
    baseline: &str,
    bug: InjectedBug,
    broken: &str,
) {
    let simulation = Simulation::new(Arc::new(scenario), Seed(7));
    assert_eq!(
        violated(simulation.clone(), schedule),
        baseline,
        "the engine as it is"
    );
    assert_eq!(
        violated(simulation.with_bug(bug), schedule),
        broken,
        "{bug:?}"
    );
}

/// A read finds nothing after a write was acknowledged.
#[test]
fn a_blank_answer_is_a_stale_read() {
    let schedule = [(write(ME, 1, X, 1, All), 500), (read(YOU, 0, X, One), 500)];
    check(
        three(),
        &schedule,
        "",
        InjectedBug::AnswersEmpty,
        "k, linearizable, stale",
    );
}

/// The writer's own read finds nothing.
#[test]
fn a_blank_answer_to_the_writer_breaks_read_your_writes() {
    let schedule = [(write(YOU, 1, X, 1, All), 500), (read(YOU, 0, X, One), 500)];
    // A broken session guarantee also breaks PRAM and every stronger model.
    let broken = "PRAM, causal, k, linearizable, read_your_writes, sequential, stale";
    check(three(), &schedule, "", InjectedBug::AnswersEmpty, broken);
}

/// A replica that missed a session's write serves its read.
#[test]
fn an_ignored_token_breaks_read_your_writes() {
    let schedule = [
        (isolate(2), 0),
        (write(YOU, 0, X, 1, One), 500),
        (heal(), 0),
        (read(YOU, 2, X, One), 500),
    ];
    let scenario = with_guarantees(&[SessionGuarantee::ReadYourWrites]);
    let broken = "PRAM, causal, convergence, k, linearizable, read_your_writes, sequential, stale";
    check(
        scenario,
        &schedule,
        "convergence",
        InjectedBug::IgnoresTokens,
        broken,
    );
}

/// A replica that missed a value which the session has read serves its next read.
#[test]
fn an_ignored_token_breaks_monotonic_reads() {
    let schedule = [
        (isolate(2), 0),
        (write(ME, 0, X, 1, One), 500),
        (heal(), 0),
        (read(YOU, 0, X, One), 500),
        (read(YOU, 2, X, One), 500),
    ];
    let scenario = with_guarantees(&[SessionGuarantee::MonotonicReads]);
    let broken = "PRAM, causal, convergence, k, linearizable, monotonic_reads, sequential, stale";
    check(
        scenario,
        &schedule,
        "convergence",
        InjectedBug::IgnoresTokens,
        broken,
    );
}

/// A replica gets the second write of a session without the first.
#[test]
fn a_write_that_forgets_what_was_before_it_breaks_monotonic_writes() {
    let schedule = [
        (isolate(2), 0),
        (write(YOU, 0, X, 1, One), 500),
        (heal(), 0),
        (write(YOU, 0, Y, 2, One), 500),
    ];
    let scenario = with_guarantees(&[SessionGuarantee::MonotonicWrites]);
    let broken = "convergence, monotonic_writes";
    check(
        scenario,
        &schedule,
        "convergence",
        InjectedBug::DropsDependencies,
        broken,
    );
}

/// A replica gets a reply without the post that it answers.
#[test]
fn a_write_that_forgets_what_was_read_before_it_breaks_writes_follow_reads() {
    let schedule = [
        (isolate(2), 0),
        (write(ME, 1, X, 1, One), 500),
        (read(YOU, 0, X, One), 500),
        (heal(), 0),
        (write(YOU, 0, Y, 2, One), 500),
    ];
    let scenario = with_guarantees(&[SessionGuarantee::WritesFollowReads]);
    let broken = "convergence, writes_follow_reads";
    check(
        scenario,
        &schedule,
        "convergence",
        InjectedBug::DropsDependencies,
        broken,
    );
}

#[test]
fn a_write_that_is_acknowledged_and_not_stored_leaves_replicas_that_differ_for_good() {
    let schedule = [(write(YOU, 0, X, 1, All), 1_000)];
    check(
        three(),
        &schedule,
        "",
        InjectedBug::WritesUnstored,
        "convergence",
    );
}

#[test]
fn a_write_that_only_the_lost_disk_had_is_lost() {
    let schedule = [
        (write(YOU, 0, X, 1, All), 1_000),
        (Command::Fault(NodeFault::Destroy, NodeId(0)), 0),
        (Command::Fault(NodeFault::Restart, NodeId(0)), 1_000),
    ];
    check(
        three(),
        &schedule,
        "convergence",
        InjectedBug::WritesUnstored,
        "lost",
    );
}

/// The coordinator counts one acknowledgement as if all three replicas had sent one.
#[test]
fn an_acknowledgement_that_is_counted_for_all_makes_an_overlapping_read_stale() {
    let schedule = [
        (isolate(2), 0),
        (write(YOU, 0, X, 1, All), 3_000),
        (heal(), 0),
        (read(ME, 2, X, One), 500),
    ];
    let broken = "convergence, k, linearizable, stale";
    check(
        three(),
        &schedule,
        "availability, convergence",
        InjectedBug::CountsOneAckForAll,
        broken,
    );
}

/// Once a partial write was read, every later read must return it: the first read must spread it to a majority.
#[test]
fn a_repair_that_is_acknowledged_and_not_stored_is_not_linearizable() {
    let schedule = [
        (isolate(0), 0),
        (write(YOU, 0, X, 1, Quorum), 3_000),
        (heal(), 0),
        (read(YOU, 0, X, Quorum), 1_000),
        (isolate(0), 0),
        (read(ME, 1, X, Quorum), 5_000),
    ];
    let broken = "availability, k, linearizable, no convergence yet";
    check(
        with_read_repair(),
        &schedule,
        "availability",
        InjectedBug::RepairsUnstored,
        broken,
    );
}

/// The coordinator forgets its hints when the replicas acknowledge them.
#[test]
fn a_hint_that_is_acknowledged_and_not_stored_loses_the_write() {
    let scenario = Arc::new(with_hints());
    let owners: Vec<u16> = Simulation::new(Arc::clone(&scenario), Seed(7))
        .owners(X)
        .map(|node| node.0)
        .collect();
    let other = (0..3)
        .find(|node| !owners.contains(node))
        .expect("two of three");
    let crash = |index: usize| Command::Fault(NodeFault::Crash, NodeId(owners[index]));
    let restart = |index: usize| Command::Fault(NodeFault::Restart, NodeId(owners[index]));
    let schedule = [
        (crash(0), 0),
        (crash(1), 0),
        (write(YOU, other, X, 1, Any), 1_000),
        (restart(0), 0),
        (restart(1), 5_000),
    ];
    check(
        with_hints(),
        &schedule,
        "",
        InjectedBug::HintsUnstored,
        "lost",
    );
}

#[test]
fn a_coordinator_that_never_answers_is_unavailable() {
    let schedule = [(write(YOU, 0, X, 1, One), 5_000)];
    check(
        three(),
        &schedule,
        "",
        InjectedBug::NeverAnswers,
        "availability",
    );
}

/// The verdict stays open: the replicas differ, but gossip is still due.
#[test]
fn replicas_that_tell_each_other_nothing_do_not_converge() {
    let schedule = [
        (isolate(0), 0),
        (write(YOU, 0, X, 1, One), 1_000),
        (heal(), 5_000),
    ];
    check(
        with_anti_entropy(),
        &schedule,
        "",
        InjectedBug::GossipsNothing,
        "convergence",
    );
}

/// The primary's outgoing messages are lost, although messages to it still arrive, so the other
/// members elect a new primary.
#[test]
fn what_was_acknowledged_for_a_majority_that_never_had_it_is_lost() {
    let schedule = [
        (read(ME, 1, X, One), 2_000),
        (one_way(0, 1), 0),
        (one_way(0, 2), 0),
        (write(YOU, 0, X, 1, Quorum), 60_000),
        (heal(), 30_000),
    ];
    check(
        with_elections(),
        &schedule,
        "availability",
        InjectedBug::AcknowledgesAhead,
        "lost",
    );
}

#[test]
fn a_primary_that_does_not_notice_that_it_is_alone_is_one_of_two() {
    let schedule = [
        (isolate(0), 60_000),
        (write(ME, 1, X, 1, One), 1_000),
        (write(YOU, 0, X, 2, One), 1_000),
    ];
    let broken = "no convergence yet, split brain";
    check(
        with_elections(),
        &schedule,
        "availability, no convergence yet",
        InjectedBug::NeverStepsDown,
        broken,
    );
}

/// An administrator fails over, then the old primary comes back.
#[test]
fn a_member_that_keeps_what_it_should_discard_differs_from_the_others() {
    let schedule = [
        (isolate(0), 0),
        (write(YOU, 0, X, 1, One), 1_000),
        (Command::Promote(NodeId(1), PromotionMethod::Hand), 5_000),
        (write(ME, 1, Y, 2, One), 1_000),
        (heal(), 30_000),
    ];
    check(
        with_primary(FailoverMode::Manual),
        &schedule,
        "lost",
        InjectedBug::KeepsOldData,
        "convergence",
    );
}
