//! Scenarios 13 to 16 of `docs/rules.md#scenarios`. Each session guarantee breaks if the client
//! does not ask for it, and holds if it does.

use std::sync::Arc;

use laggard_run::{CommandSource, Timeline, check::Verdict};
use laggard_sim::{
    EventKind, Fact, OperationOutcome,
    action::SessionGuarantee,
    scenario::{Scenario, StepAction},
};

use crate::scenarios::support::{play, scenario};

/// Returns a preset with the replicas a, b and c, 80 ms apart, and x = 1. The client `s` is the
/// session under test, and `rules` adds to its settings. The client `w` writes, and `r` reads.
fn preset(rules: &str, rest: &str) -> String {
    format!(
        "title: T\ncluster: {{replicas: [a, b, c]}}\nnetwork: {{latency: 80ms}}\n\
         clients:\n  - {{name: s, at: a{rules}}}\n  - {{name: w, at: a}}\n  - {{name: r, at: c}}\n\
         data: {{x: 1}}\n{rest}"
    )
}

/// Performs the script's commands and pauses without waiting for answers. Returns the facts and the
/// timeline.
fn run(yaml: &str) -> (Vec<Fact>, Timeline) {
    let scenario: Scenario = scenario(yaml);
    let seed = scenario.seed;
    let mut timeline = Timeline::new(Arc::new(scenario.clone()), seed);
    for step in &scenario.script {
        match &step.action {
            StepAction::Do(command) | StepAction::Request { command, .. } => {
                timeline
                    .apply(command.clone(), CommandSource::Program)
                    .expect("accepted");
            }
            StepAction::Pause(span) => {
                timeline.advance_to(timeline.position().time + *span);
            }
            other => panic!("{other:?} is not for these scripts"),
        }
    }
    (timeline.fact_log().facts().cloned().collect(), timeline)
}

fn verdict(timeline: &Timeline, guarantee: SessionGuarantee) -> Verdict {
    timeline
        .ledger()
        .guarantee(guarantee, timeline.simulation().client_named("s"))
}

/// Scenario 13: only a has x = 2. A session reads at a, and then at b.
const A_THEN_B: &str = "script:
  - isolate: a
  - write: {by: w, at: a, key: x, value: 2}
  - pause: 100ms
  - read: {by: s, at: a, key: x}
  - read: {by: s, at: b, key: x}
";

#[test]
fn scenario_13_redirected_the_read_finds_a_and_waiting_it_finds_b_caught_up() {
    let expect = "expect:\n  - {read: last, returns: 2}\n  - {upholds: monotonic_reads, by: s}\n  - {refused: 0}\n";
    let rules = ", guarantees: [monotonic_reads], when_unable: redirect";
    play(&preset(rules, &format!("{A_THEN_B}{expect}")));
    // Waiting helps only if the missing write can arrive, so this script has no partition.
    let slow = "script:
  - write: {by: w, at: a, key: x, value: 2}
  - read: {by: s, at: a, key: x}
  - read: {by: s, at: b, key: x}
  - pause: 200ms
";
    let rules = ", guarantees: [monotonic_reads], when_unable: wait";
    let (facts, timeline) = run(&preset(rules, slow));
    let last = facts
        .iter()
        .rev()
        .find(|fact| matches!(fact.kind, EventKind::Answered { .. }))
        .expect("an answer");
    assert!(
        matches!(
            &last.kind,
            EventKind::Answered {
                outcome: OperationOutcome::Found(_),
                ..
            }
        ),
        "{last:?}"
    );
    assert_eq!(
        last.position.time.as_nanos(),
        80_000_000,
        "served the moment that the copy arrives"
    );
    assert!(
        facts
            .iter()
            .any(|fact| matches!(fact.kind, EventKind::Deferred { .. }))
    );
    assert!(verdict(&timeline, SessionGuarantee::MonotonicReads).holds());
}

/// Scenario 14: `s` reads the post P at a, and writes the reply Q at b. The link from a to c is
/// cut, so c receives Q but not P.
const REPLY: &str = "script:
  - partition: {from: a, to: c}
  - write: {by: w, at: a, key: post, value: P}
  - pause: 100ms
  - read: {by: s, at: a, key: post}
  - write: {by: s, at: b, key: reply, value: Q}
  - pause: 200ms
  - read: {by: r, at: c, key: reply}
  - read: {by: r, at: c, key: post}
";

#[test]
fn scenario_14_with_the_guarantee_the_reply_waits_for_the_post() {
    let rules = ", guarantees: [writes_follow_reads]";
    let (facts, timeline) = run(&preset(rules, REPLY));
    assert!(verdict(&timeline, SessionGuarantee::WritesFollowReads).holds());
    let held_back = |fact: &Fact| matches!(fact.kind, EventKind::HeldBack { .. });
    assert_eq!(facts.iter().filter(|fact| held_back(fact)).count(), 1);
    let view = timeline.simulation().view();
    assert_eq!(view.replicas[2].held_back.len(), 1, "it waits at c, unseen");
    assert!(
        timeline.simulation().settled(),
        "what waits changes nothing by itself"
    );
    assert!(!timeline.simulation().converged());
    assert_eq!(
        timeline.ledger().lost_writes(timeline.simulation()),
        0,
        "a write that waits is not lost"
    );
}

#[test]
fn scenario_14_once_the_post_comes_the_reply_shows_at_once() {
    let healed =
        "cluster: {replicas: [a, b, c], replication: {leaderless: {anti_entropy: {every: 100ms}}}}";
    let rules = ", guarantees: [writes_follow_reads]";
    let yaml = preset(rules, REPLY).replace("cluster: {replicas: [a, b, c]}", healed);
    let (facts, timeline) = run(&format!("{yaml}  - heal: all\n  - pause: 2s\n"));
    assert!(timeline.simulation().converged());
    assert!(verdict(&timeline, SessionGuarantee::WritesFollowReads).holds());
    assert!(
        facts
            .iter()
            .all(|fact| !matches!(fact.kind, EventKind::Dropped { .. })
                || fact.position.time.as_nanos() < 1_000_000_000)
    );
}

/// Scenario 15: `s` writes x at a, and then y at b. Replica c receives y but not x.
const X_THEN_Y: &str = "script:
  - partition: {from: a, to: c}
  - write: {by: s, at: a, key: x, value: 2}
  - pause: 100ms
  - write: {by: s, at: b, key: y, value: 3}
  - pause: 200ms
";

#[test]
fn scenario_15_with_the_guarantee_never() {
    let (_, timeline) = run(&preset(", guarantees: [monotonic_writes]", X_THEN_Y));
    assert!(verdict(&timeline, SessionGuarantee::MonotonicWrites).holds());
    assert_eq!(timeline.simulation().view().replicas[2].held_back.len(), 1);
}

/// With physical clocks, the preset `hlc` loses the correction that Bob writes after his read.
#[test]
fn the_same_fast_clock_loses_the_correction_without_hybrid_stamps() {
    let text = laggard_testkit::preset_text("hlc");
    let upto = text.find("  - predict").expect("a question");
    let physical = text[..upto].replace("  clocks: hlc\n", "");
    assert_ne!(physical, text[..upto]);
    play(&format!(
        "{physical}  - until: converged\nexpect:\n  - lost_writes: 1\n"
    ));
    play(&format!(
        "{}  - until: converged\nexpect:\n  - lost_writes: 0\n",
        &text[..upto]
    ));
}

#[test]
fn routes_go_where_they_say() {
    let asked = |rules: &str, script: &str| {
        let (facts, _) = run(&preset(rules, &format!("script:\n{script}")));
        let node = |fact: &Fact| match fact.kind {
            EventKind::Asked { node, .. } => Some(node.0),
            _ => None,
        };
        facts.iter().filter_map(node).collect::<Vec<u16>>()
    };

    let read = "  - read: {by: s, key: x}\n";
    let reads = read.repeat(4);
    assert_eq!(asked("", &reads), [0, 0, 0, 0]);
    assert_eq!(asked(", route: round_robin", &reads), [0, 1, 2, 0]);
    assert_eq!(
        asked(", route: round_robin", &format!("  - crash: b\n{reads}")),
        [0, 2, 0, 2]
    );

    let outage = format!("{read}  - crash: a\n{read}  - restart: a\n{read}");
    assert_eq!(asked(", route: nearest", &outage), [0, 1, 0]);
    assert_eq!(
        asked(", route: sticky", &outage),
        [0, 1, 1],
        "bound anew, it stays there"
    );

    let random = asked(", route: random", &read.repeat(12));
    assert!((0..3).all(|node| random.contains(&node)), "{random:?}");
}
