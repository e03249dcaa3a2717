//! Runs without a screen: their findings and exit codes, how they end, and the facts that they pass
//! to an observer.

use std::sync::Arc;

use laggard_explain::{Narrator, run};
use laggard_run::{
    CommandSource, Outcome, RunReport, Timeline, check::Verdict, script::LessonPrompt,
};
use laggard_sim::{
    ClientId, EventKind, Fact, KeyId, NodeId, Probability, RunPosition, Seed, SimDuration, SimTime,
    action::{
        AntiEntropy, AntiEntropyMode, AntiEntropySchedule, ClientOperation, Command, Condition,
        ConsistencyLevel, CountRange, DigestKind, HealTarget, KeyOperation, NodeFault,
        ReadCondition, WorkloadSwitch,
    },
    data::Value,
    net::PartitionShape,
    scenario::{Expectation, Scenario, ScriptStep, StepAction, StepTiming, WorkloadSpec},
};
use laggard_testkit::UnlessHalted as _;

const CONVERGED: Condition = Condition::Converged { within: None };

fn submit(at: u16, action: KeyOperation, level: Option<ConsistencyLevel>) -> Command {
    Command::Submit(ClientOperation {
        node: Some(NodeId(at)),
        level,
        ..ClientOperation::new(ClientId(0), KeyId(0), action)
    })
}

fn write(at: u16, value: &str) -> Command {
    submit(at, KeyOperation::write(Value::text(value)), None)
}

fn read(at: u16, level: Option<ConsistencyLevel>, returns: &str) -> StepAction {
    StepAction::Request {
        command: submit(at, KeyOperation::Read, level),
        returns: Some(vec![Value::text(returns)]),
    }
}

/// Returns three replicas with a script that starts at line 10 and expectations that start at line
/// 50.
fn scenario(actions: impl IntoIterator<Item = StepAction>, expect: &[Condition]) -> Scenario {
    let mut scenario = Scenario::with_replicas(3);
    scenario.initial = vec![(KeyId(0), Value::text("tea"))];
    let step = |(line, action)| ScriptStep::new(line, action);
    scenario.script = (10..).zip(actions).map(step).collect();
    scenario.expect = (50..)
        .zip(expect)
        .map(|(line, condition)| Expectation {
            text: String::new(),
            condition: condition.clone(),
            line,
        })
        .collect();
    scenario
}

/// Runs the scenario, and returns its report and all its facts.
fn run_all(scenario: Scenario) -> (RunReport, Vec<Fact>) {
    let mut facts = Vec::new();
    let report = run(&Arc::new(scenario), Seed(42), |_, fact| {
        facts.push(fact.clone());
    });
    (report, facts)
}

/// A verdict without its evidence.
#[derive(Debug, PartialEq)]
enum VerdictKind {
    Holds,
    Violated,
    Unknown,
}

/// Returns the preset line and the verdict of each finding.
fn findings(report: &RunReport) -> Vec<(usize, VerdictKind)> {
    let kind_of = |verdict: &Verdict| match verdict {
        Verdict::Holds => VerdictKind::Holds,
        Verdict::Violated(_) => VerdictKind::Violated,
        Verdict::Unknown(_) => VerdictKind::Unknown,
    };
    report
        .findings
        .iter()
        .map(|finding| (finding.line.expect("a line"), kind_of(&finding.verdict)))
        .collect()
}

#[test]
fn all_that_holds_exits_with_0() {
    let mut scenario = scenario(
        [
            StepAction::Do(write(0, "jam")),
            read(2, None, "tea"),
            StepAction::Until(CONVERGED, SimDuration::secs(1)),
            StepAction::Say("Agreed.".into()),
            read(2, Some(ConsistencyLevel::Quorum), "jam"),
        ],
        &[CONVERGED, Condition::StaleReads(CountRange::exactly(1))],
    );
    scenario.script[3].claim = Some(CONVERGED);
    let (report, _) = run_all(scenario);
    let expected = [
        (11, VerdictKind::Holds),
        (13, VerdictKind::Holds),
        (14, VerdictKind::Holds),
        (50, VerdictKind::Holds),
        (51, VerdictKind::Holds),
    ];
    assert_eq!(findings(&report), expected);
    assert_eq!(report.outcome(), Outcome::Holds);

    let said: Vec<_> = report
        .said
        .iter()
        .map(|(position, said)| (position.time, said.clone()))
        .collect();
    assert_eq!(
        said,
        [(SimTime(80_000_000), LessonPrompt::Text("Agreed.".into()))]
    );
}

#[test]
fn what_does_not_hold_exits_with_1_and_names_its_step() {
    let actions = [
        StepAction::Do(write(0, "jam")),
        read(2, None, "jam"),
        StepAction::Do(Command::Fault(NodeFault::Thaw, NodeId(1))),
        StepAction::Until(
            Condition::LostWrites(CountRange::at_least(1)),
            SimDuration::secs(3),
        ),
    ];
    let (report, _) = run_all(scenario(
        actions,
        &[
            Condition::Diverged,
            Condition::Available(Probability::ALWAYS),
        ],
    ));
    let expected = [
        (11, VerdictKind::Violated),
        (12, VerdictKind::Violated),
        (13, VerdictKind::Violated),
        (50, VerdictKind::Violated),
        (51, VerdictKind::Holds),
    ];
    assert_eq!(findings(&report), expected);
    assert_eq!(report.outcome(), Outcome::Violated);
}

#[test]
fn an_unknown_verdict_decides_the_outcome_unless_there_is_a_violation() {
    let unknown = Condition::LastRead(ReadCondition::Stale(CountRange::ZERO));
    let (report, _) = run_all(scenario([], std::slice::from_ref(&unknown)));
    assert_eq!(findings(&report), [(50, VerdictKind::Unknown)]);
    assert_eq!(report.outcome(), Outcome::Unknown);
    let (report, _) = run_all(scenario([], &[unknown, Condition::Diverged]));
    assert_eq!(report.outcome(), Outcome::Violated);
}

#[test]
fn an_empty_run_holds_and_takes_no_time() {
    let (report, facts) = run_all(scenario([], &[]));
    assert_eq!(
        (report.outcome(), report.timeline.position(), facts),
        (Outcome::Holds, RunPosition::default(), vec![])
    );
}

#[test]
fn a_step_whose_condition_never_holds_fails_and_is_not_performed() {
    let mut scenario = scenario(
        [
            StepAction::Do(write(0, "jam")),
            StepAction::Do(write(0, "fig")),
        ],
        &[],
    );
    scenario.script[1].timing = StepTiming::When(
        Condition::StaleReads(CountRange::at_least(1)),
        SimDuration::secs(2),
    );
    let (report, _) = run_all(scenario);
    let expected = (11, VerdictKind::Violated);
    assert_eq!(findings(&report), [expected]);
    assert_eq!(report.timeline.log().len(), 1);
}

#[test]
fn a_client_that_waits_for_ever_does_not_keep_the_run_from_ending() {
    let text = "
title: Waits for ever
cluster: {replicas: [a, b], replication: {primary: {}}}
clients: [{name: ann, at: a}]
data: {x: 0}
script:
  - crash: b
  - write: {by: ann, key: x, value: 1, wait: {replicas: 1, timeout: 0s}}
  - read: {by: ann, key: x}
";
    let (report, _) = run_all(laggard_testkit::scenario(text));
    assert_eq!(
        findings(&report),
        [(9, VerdictKind::Violated)],
        "the read waits for the write's answer"
    );
}

fn with_workload(count: usize, gap: SimDuration, stop: Option<SimTime>) -> Scenario {
    let mut scenario = Scenario::with_replicas(count);
    scenario.workload = Some(WorkloadSpec {
        max_operations: None,
        mean_interval: gap,
        reads: Probability::percent(50),
        keys: vec![KeyId(0)],
        skew: 0.0,
        stop_at: stop,
    });
    scenario.expect = vec![Expectation {
        text: String::new(),
        condition: Condition::Settled,
        line: 1,
    }];
    scenario
}

#[test]
fn a_workload_without_an_end_is_stopped_and_everybody_gets_an_answer() {
    let (report, _) = run_all(with_workload(3, SimDuration::millis(50), None));
    let timeline = &report.timeline;
    assert!(!timeline.simulation().workload_running());
    assert_eq!(timeline.simulation().open_operations(), 0);
    let last = timeline.log().last().expect("a command");
    assert_eq!(
        (&last.command, &last.cause),
        (
            &Command::Workload(WorkloadSwitch::Stop),
            &CommandSource::Program
        )
    );
    assert_eq!(last.position.time, SimTime(10_000_000_000));
    assert_eq!(report.outcome(), Outcome::Holds);
}

#[test]
fn a_workload_with_an_end_runs_to_it() {
    let stop = SimTime(30_000_000_000);
    let (report, facts) = run_all(with_workload(3, SimDuration::millis(50), Some(stop)));
    assert!(report.timeline.log().is_empty(), "nobody had to stop it");
    let asked = |fact: &&Fact| matches!(fact.kind, EventKind::Asked { .. });
    let last = facts.iter().rfind(asked).expect("operations");
    assert!(last.position.time <= stop && last.position.time.as_nanos() > 29_000_000_000);
}

/// Asserts that a headless run reports the same facts as a plain timeline with the same commands.
/// Returns the number of facts.
fn check_facts_against_timeline(scenario: Scenario) -> usize {
    let (report, facts) = run_all(scenario.clone());
    let mut timeline = Timeline::new(Arc::new(scenario), Seed(42));
    let end = report.timeline.position();
    let mut expected = Vec::new();
    let mut seen = 0;
    let mut commands = report.timeline.log().iter().peekable();
    while timeline.position().step < end.step {
        match commands.next_if(|logged| logged.position.step == timeline.position().step) {
            Some(logged) => {
                timeline.rest_until(logged.position.time);
                timeline
                    .apply(logged.command.clone(), logged.cause.clone())
                    .expect("accepted again");
            }
            None => assert!(timeline.step_within(SimTime(u64::MAX)).unless_halted()),
        }
        let newest_first = timeline.fact_log().facts().rev();
        let new_facts: Vec<&Fact> = newest_first
            .take_while(|fact| fact.position.step > seen)
            .collect();
        expected.extend(new_facts.into_iter().rev().cloned());
        seen = timeline.position().step;
    }

    assert_eq!(facts.len(), expected.len());

    let differs = facts
        .iter()
        .zip(&expected)
        .position(|(one, other)| one != other);
    assert_eq!(differs, None);
    facts.len()
}

#[test]
fn every_fact_is_handed_over_once_and_in_order() {
    let mut split = scenario(
        [
            StepAction::Do(Command::Partition {
                name: None,
                shape: PartitionShape::Isolate(NodeId(2)),
            }),
            StepAction::Do(write(0, "jam")),
            StepAction::Do(write(2, "fig")),
            StepAction::Pause(SimDuration::secs(3)),
            StepAction::Do(Command::Heal(HealTarget::All)),
            StepAction::Until(CONVERGED, SimDuration::secs(9)),
        ],
        &[],
    );
    split.settings.anti_entropy = AntiEntropySchedule::Periodic(AntiEntropy {
        every: SimDuration::millis(200),
        style: AntiEntropyMode::PushPull,
        fan_out: 1,
        digest: DigestKind::Full,
    });
    assert!(check_facts_against_timeline(split) > 50);
    assert!(check_facts_against_timeline(with_workload(5, SimDuration::millis(5), None)) > 20_000);
}

#[test]
#[ignore = "slow"]
fn no_fact_of_a_burst_in_a_large_cluster_is_missed() {
    // All writes start before the first message arrives at 80 ms. They produce more facts than the
    // journal keeps.
    let mut burst = with_workload(150, SimDuration::micros(100), Some(SimTime(60_000_000)));
    burst.workload.as_mut().expect("one").reads = Probability::NEVER;
    assert!(check_facts_against_timeline(burst) > 300_000);
}

#[test]
#[ignore = "slow"]
fn no_fact_is_missed_while_the_last_answer_is_awaited() {
    let mut slow = scenario(
        [
            StepAction::Do(Command::Fault(NodeFault::Freeze, NodeId(0))),
            StepAction::Do(write(0, "jam")),
        ],
        &[],
    );
    slow.settings.timeout = SimDuration::secs(3_600);
    slow.settings.anti_entropy = AntiEntropySchedule::Periodic(AntiEntropy {
        every: SimDuration::millis(100),
        style: AntiEntropyMode::PushPull,
        fan_out: 1,
        digest: DigestKind::Full,
    });
    let facts = check_facts_against_timeline(slow);
    assert!(facts > 100_000, "{facts}");
}

#[test]
fn every_read_of_a_busy_run_is_narrated_in_full() {
    let mut answers = 0;
    run(
        &Arc::new(with_workload(3, SimDuration::micros(500), None)),
        Seed(42),
        |timeline, fact| {
            if let Some(line) = (Narrator { timeline })
                .line(fact)
                .filter(|line| line.text.contains(" read"))
            {
                answers += 1;
                assert!(line.text.starts_with("The workload read "), "{}", line.text);
            }
        },
    );
    assert!(answers > 9_000, "{answers}");
}
