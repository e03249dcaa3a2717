//! Any preset with checks is a stage, and its result is the same with and without the screen.

use std::sync::Arc;

use laggard_explain::stage::{self, Requirement, StageFailure, StageResult};
use laggard_report::{Verbosity, run_text};
use laggard_run::{Outcome, Timeline};
use laggard_session::SessionRequest;
use laggard_sim::{
    protocol::program::{CallEvent, CallResult, Program, ProgramCall, ProgramReply},
    scenario::Scenario,
};
use laggard_testkit::{
    built_in, expect_at_least, for_draws,
    programs::{Faulty, Gossip, Ranking, Register, Sending, Tampered, Template, with_program},
    runs, scenario,
};
use laggard_view::{
    StageEnding,
    diagram::{Row, Selection, Sign},
};
use proptest::{collection::vec, prelude::*, sample::select};

use super::driver::Driver;
use crate::tui::state::Effect;

const CONDITIONS: &[&str] = &[
    "converged",
    "{replica: b, key: x, holds: 0}",
    "{any: [{replica: b, key: y, holds: 1}, {replica: b, key: y, holds: 2}]}",
    "{all: [converged, {replica: a, key: x, lacks: 0}]}",
    "{read: last, returns: 0}",
    "{write: last, outcome: ok}",
    "{timed_out: 0}",
    "{stale_reads: 0}",
    "{lost_writes: 0}",
    "{available: 90%}",
    "{message_rate: {at_most: 2}}",
    "{history: linearizable}",
    "{history: linearizable}",
    "{history: sequential}",
];
/// The number of the step takes the place of `N`, and a condition that of `C`.
const STEPS: &[&str] = &[
    "write: {by: ann, key: x, value: N}",
    "write: {by: ben, key: x, value: N}",
    "write: {by: ann, key: y, value: N}",
    "read: {by: ben, key: x}",
    "read: {by: ann, key: x}",
    "pause: 300ms",
    "pause: 2s",
    "isolate: b",
    "say: Look.",
    "{until: C, within: 2s}",
    "{pause: 1s, claim: C}",
];
const SENDS_ONCE: Gossip = Gossip {
    ranking: Ranking::Timestamps,
    sending: Sending::Once,
};
const COUNTS: Gossip = Gossip {
    ranking: Ranking::Counters,
    sending: Sending::Always,
};
const NEVER_REPLIES: Tampered = Tampered(|_, result| result.reply.clear());

/// Replaces all data by that of the latest message.
pub(super) fn keep_latest(call: &ProgramCall<'_>, result: &mut CallResult) {
    if matches!(call.event, CallEvent::Message { .. }) {
        *result = Gossip::default().call(&ProgramCall {
            state: "",
            ..call.clone()
        });
    }
}

/// Sends nothing, and answers a read of x only at the next tick.
fn answer_alone_at_tick(call: &ProgramCall<'_>, result: &mut CallResult) {
    result.send.clear();
    if let CallEvent::Read { request } = &call.event {
        result.reply.clear();
        result.state = format!("{}\nwaiting:{}", result.state, request.id);
    } else if let Some((_, id)) = call.state.split_once("waiting:") {
        result.reply.push(ProgramReply {
            id: id.parse().expect("a number"),
            value: result.shows["x"].clone(),
        });
    }
}

fn any_program() -> impl Strategy<Value = Arc<dyn Program>> {
    let programs: Vec<Arc<dyn Program>> = vec![
        Arc::new(Gossip::default()),
        Arc::new(SENDS_ONCE),
        Arc::new(COUNTS),
        Arc::new(Template),
        Arc::new(NEVER_REPLIES),
        Arc::new(Faulty),
    ];
    select(programs)
}

prop_compose! {
    fn any_preset()(
        replicas in 2..=9,
        seed in 0..1_000,
        steps in vec((select(STEPS), select(CONDITIONS)), 0..8),
        expected in select(CONDITIONS),
        has_hint: bool,
        has_workload: bool,
    ) -> String {
        let mut script = vec![
            "write: {by: ann, key: x, value: 0}".to_owned(),
            "read: {by: ben, key: y}".to_owned(),
        ];
        for (number, (step, condition)) in (1..).zip(steps) {
            script.push(step.replace('N', &number.to_string()).replace('C', condition));
        }
        script.extend(has_hint.then(|| "hint: think.".to_owned()));
        let workload = has_workload.then_some("workload: {rate: 3/s, keys: [x], stop: 4s}");
        format!(
            "title: Mine\nkeys: [x, y]\nseed: {seed}\ncluster: {{replicas: {replicas}}}\n\
             network: {{latency: {{uniform: {{min: 100ms, max: 900ms}}}}}}\n\
             clients: [{{name: ann, at: a}}, {{name: ben, at: b}}]\n\
             expect: [{expected}]\n{}\nscript:\n  - {}",
            workload.unwrap_or_default(),
            script.join("\n  - ")
        )
    }
}

/// Presses `n` until the screen shows how the stage has ended.
pub(super) fn go_to_ending(screen: &mut Driver) -> StageEnding {
    for _ in 0..2 * screen.snapshot().script.steps + 3 {
        if let Some(ending) = &screen.snapshot().script.stage_ending {
            return ending.clone();
        }
        screen.keys("n");
        screen.wait_for_script();
    }
    panic!("the stage does not end:\n{}", screen.text(80, 24));
}

pub(super) fn ended(stage: &Scenario) -> Driver {
    let mut screen = Driver::for_newcomer(stage.clone());
    go_to_ending(&mut screen);
    screen
}

/// Checks that the run at the moment of `failure` bears out whom it names.
fn check_culprit(failure: &StageFailure, run: &Timeline) {
    let simulation = run.simulation();
    if failure.kind == Requirement::Agreement {
        let (node, key) = failure.node.zip(failure.key).expect("a replica and a key");
        let mut others = simulation.node_ids();
        assert!(others.any(|other| simulation.held(other, key) != simulation.held(node, key)));
    }
    let Some(witness) = failure.witness else {
        return;
    };
    let witness = run.history().operation(witness).expect("an operation");
    assert_eq!(
        witness.returned.map(|end| end.position),
        Some(failure.position)
    );
    assert_eq!(
        (Some(witness.key), witness.contacts.last().copied()),
        (failure.key, failure.node)
    );
    if let Some(earlier) = failure.contradicted {
        assert!(failure.operations.contains(&earlier));
        let earlier = run.history().operation(earlier).expect("an operation");
        assert!(earlier.found().is_some() || earlier.returned.expect("an end") < witness.invoked);
        assert_ne!(earlier.found(), witness.found());
    }
    match failure.kind {
        Requirement::Answer => assert!(witness.answer.as_ref().is_some_and(|it| !it.is_ok())),
        Requirement::Freshness => assert!(witness.staleness.is_some()),
        _ => assert!(witness.found().is_some()),
    }
}

/// Checks that the cards, `e` and the Timeline are all about `failure`.
fn check_picture(failure: &StageFailure, screen: &mut Driver) {
    let snapshot = screen.snapshot();
    assert_eq!(snapshot.run().position(), failure.position);
    assert!(failure.key.is_none_or(|key| key == snapshot.focus.key));
    assert!(
        failure
            .node
            .is_none_or(|node| node == screen.ui.selection.replica)
    );
    check_culprit(failure, snapshot.run());
    if let Some(witness) = snapshot.stage_witness() {
        let text = screen.text(80, 24);
        let (picture, _) = text.split_once("NOT PASSED").expect("a caption");
        let earlier = failure
            .contradicted
            .and_then(|op| snapshot.operations.operation(op));
        for name in ["Ann", "Ben"] {
            let mut drawn = earlier.into_iter().chain([witness]);
            let is_drawn = drawn.any(|operation| snapshot.client_name(operation.client) == name);
            assert_eq!(picture.contains(name), is_drawn, "{text}");
        }
    }

    screen.keys("e");
    assert_eq!(
        screen.snapshot().diagnosis.explanation.cause,
        failure.explanation(snapshot.run()).cause
    );
    screen.keys("⎋⇥");
    screen.buffer(40, 28);
    screen.buffer(60, 18);
    let text = screen.text(80, 24);
    if (1..=5).contains(&failure.operations.len()) {
        assert!(
            screen.ui.frame.diagram.is_none() && text.contains(" time "),
            "{text}"
        );
    }
}

#[test]
fn the_screen_shows_the_result_of_the_run_without_a_screen() {
    let mut passes = 0;
    let mut proofs = 0;
    for_draws(
        runs(16, 200),
        &(any_preset(), any_program()),
        |(preset, program)| {
            let stage = Arc::new(scenario(&preset).with_program(program).expect("suitable"));
            let result = stage::play(&stage, stage.seed);
            let all_hold = laggard_run::run(&stage, stage.seed).outcome() == Outcome::Holds;
            prop_assert_eq!(result == StageResult::Passed, all_hold, "{:?}", result);
            passes += u32::from(all_hold);

            let judged = StageEnding::Judged(result.clone());
            let mut screen = Driver::for_newcomer(Scenario::clone(&stage));
            prop_assert_eq!(&go_to_ending(&mut screen), &judged);
            screen.assert_shows(&[result.word()]);
            if let Some(failure) = result.failure() {
                proofs += u32::from(!failure.proof.is_empty());
                check_picture(failure, &mut screen);
            }
            if screen.snapshot().program_failure().is_none() {
                screen.keys("N");
                prop_assert_eq!(&go_to_ending(&mut screen), &judged, "after a rewind");
            }
            Ok(())
        },
    );
    expect_at_least(passes, 10, "passes");
    expect_at_least(proofs, 7, "violated consistency models");
}

#[test]
fn a_saved_program_gets_its_own_result() {
    for_draws(
        runs(6, 70),
        &(any_preset(), any_program(), any_program()),
        |(preset, old, new)| {
            let [old, new] = [old, new]
                .map(|it| Arc::new(scenario(&preset).with_program(it).expect("suitable")));
            let mut screen = ended(&old);
            screen.request(SessionRequest::Reload(Arc::clone(&new), new.seed));
            screen.wait(1_000);
            let judged = StageEnding::Judged(stage::play(&new, new.seed));
            prop_assert_eq!(screen.snapshot().script.stage_ending.clone(), Some(judged));
            Ok(())
        },
    );
}

#[test]
fn a_failure_and_its_explanation_name_the_client_the_replica_and_the_key() {
    let mut lines = Vec::new();
    for stage in [
        with_program(built_in("lab-1"), NEVER_REPLIES),
        with_program(built_in("lab-3"), SENDS_ONCE),
        with_program(built_in("lab-4"), COUNTS),
        with_program(built_in("lab-7"), Gossip::default()),
        with_program(built_in("lab-8"), Gossip::default()),
        with_program(built_in("lab-9"), Gossip::default()),
    ] {
        let mut run = Timeline::new(Arc::clone(&stage), stage.seed);
        let result = stage::play_on(&mut run);
        let failure = result.failure().expect("a failure");
        run.seek(failure.position);
        lines.push(format!("\n{}\n{failure}", stage.title));
        lines.extend(failure.explanation(&run).lines);
    }
    insta::assert_snapshot!(lines.join("\n"));
}

#[test]
fn writes_of_a_quorum_that_follow_each_other_do_not_conflict() {
    let preset = "title: One after the other
cluster: {replication: {leaderless: {timeout: 50s}}}
clients: [{name: ann, at: a}, {name: ben, at: b}]
script:
  - isolate: b
  - write: {by: ann, key: x, value: 1}
  - {heal: all, after: 20s}
  - isolate: a
  - write: {by: ben, key: x, value: 2}
  - pause: 20s";
    let stage = with_program(scenario(preset), Register::Atomic);
    let run = laggard_run::run(&stage, stage.seed).timeline;
    assert_eq!(run.ledger().tally.writes, 2);
    assert!(
        laggard_explain::find_conflicts(&run, stage.focus)
            .iter()
            .all(Option::is_none)
    );
}

#[test]
fn a_message_with_several_keys_has_an_arrow_for_its_older_write() {
    let preset = "title: Mine
keys: [x, y]
cluster: {replicas: 2}
script:
  - isolate: b
  - write: {at: a, key: x, value: 1}
  - write: {at: a, key: y, value: 2}
  - pause: 3s
  - heal: all
  - until: converged
  - {pause: 0s, claim: {replica: b, key: x, holds: 3}}";
    let snapshot = ended(&with_program(scenario(preset), Gossip::default())).snapshot();
    let diagram = snapshot.diagram(Selection::Relevant).diagram;
    let has_value = |row: &Row| {
        row.signs
            .iter()
            .any(|(_, sign)| matches!(sign, Sign::Value(_)))
    };
    let mut arrivals = diagram
        .arrows
        .iter()
        .filter(|arrow| !arrow.from.is_client());
    assert!(arrivals.any(|arrow| diagram.rows.get(arrow.enters).is_some_and(has_value)));
}

#[test]
fn the_cards_show_their_rates_if_the_messages_are_too_many() {
    let preset = "title: Mine
script:
  - write: {at: a, key: x, value: 1}
  - {pause: 4s, claim: {message_rate: {at_most: 0}}}";
    ended(&with_program(scenario(preset), SENDS_ONCE)).assert_shows(&["a sent", "0.5 messages/s"]);
}

#[test]
fn a_wait_shows_its_time_and_the_key_that_skips_it() {
    let preset = "title: Mine
script:
  - write: {at: a, key: x, value: 1}
  - {until: converged, within: 20s}";
    let stage = with_program(scenario(preset), Template);
    let mut screen = Driver::for_newcomer(Scenario::clone(&stage));
    screen.keys("n");
    screen.assert_shows(&["up to 20 s until all replicas agree.", "n skip the wait"]);
    screen.keys("n");
    screen.wait(1_000);
    screen.assert_shows(&["NOT PASSED"]);
}

#[test]
fn a_stage_needs_no_script() {
    let preset = "{title: Mine, workload: {rate: 3/s, stop: 3s}, expect: [converged]}";
    ended(&with_program(scenario(preset), Gossip::default())).assert_shows(&["PASSED: Your"]);
}

#[test]
fn a_call_that_the_machine_stops_is_not_graded() {
    let stopped = Tampered(|call, result| {
        if matches!(call.event, CallEvent::Tick) {
            *result = CallResult::inconclusive("no answer");
        }
    });
    let stage = with_program(built_in("lab-2"), stopped);
    assert!(matches!(
        stage::play(&stage, stage.seed),
        StageResult::NotGraded(_)
    ));
    ended(&stage).assert_shows(&["NOT GRADED"]);
}

#[test]
fn a_history_that_is_too_long_for_the_checker_is_not_graded() {
    let preset = "title: Mine
clients: [{name: ann, at: a}, {name: ben, at: b}]
script: [{write: {by: ann, key: x, value: 1}}, READS, {pause: 0s, claim: {history: causal}}]";
    let reads = ["{read: {by: ben, key: x}}"; 300].join(", ");
    let stage = with_program(
        scenario(&preset.replace("READS", &reads)),
        Gossip::default(),
    );
    let result = stage::play(&stage, stage.seed);
    assert!(matches!(result, StageResult::NotGraded(_)), "{result}");
}

#[test]
fn a_stale_read_is_drawn_after_the_write_that_it_has_missed() {
    ended(&with_program(built_in("lab-8"), Gossip::default()))
        .assert_shows(&["Ann wrote", "at oslo then Cleo read"]);
}

#[test]
fn a_partition_that_began_between_two_reads_is_drawn_between_them() {
    ended(&with_program(built_in("lab-9"), Register::Regular))
        .assert_shows(&["Ben read", "at lima · new partition · then Cleo read"]);
}

#[test]
fn overlapping_reads_that_disagree_are_drawn_together() {
    let preset = "title: Mine
clients: [{name: ann, at: a}, {name: ben, at: b}]
script:
  - write: {by: ann, key: x, value: 1}
  - write: {by: ben, key: x, value: 2}
  - pause: 2s
  - read: {by: ann, key: x, background: true}
  - read: {by: ben, key: x}
  - {pause: 2s, claim: {history: linearizable}}";
    ended(&with_program(
        scenario(preset),
        Tampered(answer_alone_at_tick),
    ))
    .assert_shows(&["at a but Ben read", "After two writes had ended, Ann"]);
}

#[test]
fn a_changed_run_does_not_count() {
    let stage = with_program(built_in("lab-1"), Gossip::default());
    let mut screen = Driver::played(Scenario::clone(&stage), "np");
    assert!(matches!(go_to_ending(&mut screen), StageEnding::Changed(_)));
}

#[test]
fn n_opens_the_next_stage_only_after_a_pass() {
    let opened_by_n = |stage: Arc<Scenario>| {
        let mut screen = ended(&stage);
        screen.keys("n");
        screen.effects.iter().find_map(|effect| match effect {
            Effect::OpenPreset(name) => Some(name.clone()),
            _ => None,
        })
    };
    let passed = with_program(built_in("lab-1"), Gossip::default());
    assert_eq!(opened_by_n(passed).as_deref(), Some("lab-2"));
    assert_eq!(opened_by_n(with_program(built_in("lab-1"), Template)), None);
    assert_eq!(opened_by_n(built_in("lab-1").into()), None);
}

#[test]
fn run_prints_the_hint_only_after_a_failure() {
    let prints_hint = |stage: Arc<Scenario>| {
        let text = run_text(&stage, stage.seed, Verbosity::Normal);
        let hint = stage::hint(&stage).expect("a hint");
        text.events
            .iter()
            .chain(&text.summary)
            .any(|line| line.contains(hint))
    };
    assert!(prints_hint(with_program(built_in("lab-1"), Template)));
    assert!(!prints_hint(with_program(
        built_in("lab-1"),
        Gossip::default()
    )));
}

#[test]
fn run_says_how_long_it_has_waited_for_replicas_that_keep_changing() {
    let preset = "title: Swaps
cluster: {replicas: 2}
network: {latency: 7s}
script: [{write: {at: a, key: x, value: 1}}, {write: {at: b, key: x, value: 2}}]";
    let swapping = with_program(scenario(preset), Tampered(keep_latest));
    let summary = run_text(&swapping, swapping.seed, Verbosity::Quiet)
        .summary
        .join("\n");
    assert!(summary.contains("no agreement after 40 s"), "{summary}");
}
