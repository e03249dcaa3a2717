//! The calls that explain a program's failure are facts of its run, and the screen leads to them.

use std::{cmp::Ordering, collections::BTreeMap, sync::Arc};

use laggard_explain::{
    calls::{CallQuestion, CallReason, CallSearch, Irregularity, NotableCall, StateChange},
    diagnosis::DiagnosisSubject,
    stage,
};
use laggard_report::why_text;
use laggard_run::Timeline;
use laggard_sim::{
    EventKind, NodeId, RunPosition, SimTime, WriteId,
    protocol::program::{CallEvent, CallResult, Program, ProgramCall},
    scenario::Scenario,
};
use laggard_support::text::join;
use laggard_term::platform::events::{MouseButton, MouseEventKind};
use laggard_testkit::{
    UnlessHalted as _, built_in, expect_at_least, for_draws,
    programs::{Gossip, Register, Tampered, Template, with_program},
    runs, scenario,
};
use proptest::{collection::vec, prelude::*, sample::select};

use super::{
    driver::Driver,
    stage_laws::{ended, go_to_ending, keep_latest},
};
use crate::tui::state::View;

const STALE_READ: &str = "title: Mine
script: [{write: {at: a, key: x, value: 1}}, {read: {at: b, key: x}, after: 1ms}]";

/// A program whose state has the first text, until a read gives it the second.
#[derive(Debug)]
struct Texts(String, String);

impl Program for Texts {
    fn name(&self) -> &'static str {
        "texts.py"
    }

    fn call(&self, call: &ProgramCall<'_>) -> CallResult {
        let is_read = matches!(call.event, CallEvent::Read { .. });
        CallResult {
            text: if is_read { &self.1 } else { &self.0 }.clone(),
            ..Template.call(call)
        }
    }
}

prop_compose! {
    fn any_stage()(
        replicas in 2..=4,
        seed in 0..10_000,
        duplicates in select(&[0, 50][..]),
        pause in select(&[0, 0, 0, 0, 0, 0, 0, 62][..]),
        expected in select(&["{stale_reads: 0}", "{lost_writes: 0}", "{history: linearizable}", "converged"][..]),
        steps in vec((any::<bool>(), select(&["a", "b"][..]), 1..1_500), 4..9),
    ) -> String {
        let steps = steps.into_iter().enumerate().map(|(value, (is_write, at, after))| {
            if is_write {
                format!("{{write: {{at: {at}, key: x, value: {value}}}, after: {after}ms}}")
            } else {
                format!("{{read: {{at: {at}, key: x}}, after: {after}ms}}")
            }
        });
        format!(
            "title: Mine\nkeys: [x]\nseed: {seed}\ncluster: {{replicas: {replicas}}}\n\
             network: {{latency: {{uniform: {{min: 1ms, max: 2s}}}}, duplicate: {duplicates}%}}\n\
             script: [{{pause: {pause}s}}, {}, {{pause: 1s, claim: {expected}}}]",
            steps.collect::<Vec<_>>().join(", ")
        )
    }
}

/// What single steps through a run show, without any record of calls.
struct Step {
    position: RunPosition,
    /// Each replica with each write in its state.
    kept: Vec<(NodeId, WriteId)>,
    /// The link of a delivered message, and the position at which it was sent.
    delivery: Option<(NodeId, NodeId, RunPosition)>,
}

fn steps_until(run: &Timeline, end: RunPosition) -> Vec<Step> {
    let mut run = run.copy(None);
    run.seek(RunPosition::default());
    let mut steps = Vec::new();
    let mut versions = Vec::new();
    let mut sent = BTreeMap::new();
    while run.position().step < end.step && run.step_within(SimTime::MAX).unless_halted() {
        let position = run.position();
        let mut delivery = None;
        run.fact_log()
            .visit_after(position.step - 1, |fact| match &fact.kind {
                EventKind::Accepted { version, .. } => versions.push(Arc::clone(version)),
                EventKind::Sent { message, .. } => {
                    sent.insert(*message, position);
                }
                EventKind::Delivered {
                    message, from, to, ..
                } => delivery = Some((*from, *to, sent[message])),
                _ => {}
            });
        let mut kept = Vec::new();
        for node in run.simulation().node_ids() {
            let own = versions
                .iter()
                .filter(|it| run.simulation().program_keeps(node, it));
            kept.extend(own.map(|version| (node, version.id)));
        }
        steps.push(Step {
            position,
            kept,
            delivery,
        });
    }
    steps
}

/// Checks that `call` is true. The program must send each peer at most one message in a step.
fn check_call(call: &NotableCall, steps: &[Step]) {
    let index = steps.iter().position(|step| step.position == call.position);
    let (earlier, later) = steps.split_at(index.expect("a step"));
    let before = earlier.last().expect("a start");
    let after = &later[0];
    let kept = |write| [before, after].map(|step| step.kept.contains(&(call.node, write)));
    for reason in &call.reasons {
        match *reason {
            CallReason::Dropped(write) => assert_eq!(kept(write), [true, false]),
            CallReason::Stored(write) => assert_eq!(kept(write), [false, true]),
            CallReason::Ignored(write) | CallReason::Heard(write) => {
                assert_eq!(kept(write), [false, false]);
            }
            _ => {}
        }
    }
    assert!(before.kept == after.kept || !call.changes.is_empty());
    for copies in &call.copies {
        let holders = after
            .kept
            .iter()
            .filter(|(_, write)| *write == copies.write);
        assert!(
            holders
                .map(|it| it.0)
                .eq(copies.holders.iter().map(|it| it.0))
        );
    }

    let Some((from, to, sent)) = after.delivery else {
        return assert_eq!(call.message, None);
    };
    let message = call.message.as_ref().expect("a message");
    assert_eq!(
        (message.from, call.node, message.sent),
        (from, to, Some(sent.time))
    );
    let arrival = |order| {
        let is_wanted = |step: &&Step| {
            step.delivery
                .is_some_and(|it| (it.0, it.1, it.2.cmp(&sent)) == (from, to, order))
        };
        Some(earlier.iter().find(is_wanted)?.position.time)
    };
    let duplicate = arrival(Ordering::Equal).map(Irregularity::Duplicate);
    let overtaken = arrival(Ordering::Greater).map(Irregularity::Overtaken);
    let reported = message
        .irregularity
        .filter(|it| !matches!(it, Irregularity::Repeated(_)));
    assert_eq!(reported, duplicate.or(overtaken));
}

/// Checks that the answers, the first drop and each replica's last drop are among `calls`.
fn check_completeness(
    question: &CallQuestion,
    calls: &[NotableCall],
    steps: &[Step],
    run: &Timeline,
) {
    let is_listed = |position, reason| {
        calls
            .iter()
            .any(|call| call.position == position && call.reasons.contains(&reason))
    };
    for operation in run.history().operations.iter() {
        let is_missed = question.missed.is_some() && operation.write() == question.missed;
        if (is_missed || question.operations.contains(&operation.op))
            && let Some(end) = operation
                .returned
                .filter(|end| end.position <= question.end)
        {
            assert!(is_listed(end.position, CallReason::Answered(operation.op)));
        }
    }
    let Some(missed) = question.missed else {
        return;
    };
    let mut drops = Vec::new();
    for (before, after) in steps.iter().zip(&steps[1..]) {
        let lost = before
            .kept
            .iter()
            .filter(|it| it.1 == missed && !after.kept.contains(it));
        drops.extend(lost.map(|it| (it.0, after.position)));
    }
    let last_drops: BTreeMap<_, _> = drops.iter().copied().collect();
    for (_, position) in last_drops.into_iter().chain(drops.first().copied()) {
        assert!(is_listed(position, CallReason::Dropped(missed)));
    }
}

#[test]
fn the_listed_calls_are_true_and_include_the_answers_and_the_drops() {
    let mut losses = 0;
    let mut irregular = 0;
    for_draws(
        runs(24, 400),
        &(any_stage(), 0..4, 1..99_usize),
        |(preset, program, slice)| {
            let stage = match program {
                0 => with_program(scenario(&preset), Gossip::default()),
                _ => with_program(scenario(&preset), Tampered(keep_latest)),
            };
            let mut run = Timeline::new(Arc::clone(&stage), stage.seed);
            let result = stage::play_on(&mut run);
            let worst = DiagnosisSubject::worst(&run);
            let mut questions = Vec::from_iter(worst.and_then(|it| CallQuestion::about(&run, &it)));
            if let Some(failure) = result.failure() {
                run.seek(failure.position);
                let question = failure.call_question(&run);
                let has_witness = |op| question.iter().any(|it| it.operations.contains(&op));
                prop_assert!(failure.witness.is_none_or(has_witness));
                questions.extend(question);
            }
            for question in questions {
                let mut search = CallSearch::new(&run, question.clone());
                while search.calls().is_none() {
                    search.advance(slice);
                }
                let calls = search.finish();
                let steps = steps_until(&run, question.end);
                check_completeness(&question, &calls, &steps, &run);
                for call in calls.iter() {
                    check_call(call, &steps);
                    losses += u32::from(call.is_loss());
                    irregular += call.message.iter().filter_map(|it| it.irregularity).count();
                }
            }
            Ok(())
        },
    );
    expect_at_least(losses, 100, "losses");
    expect_at_least(irregular, 50, "irregular messages");
}

fn changes_between(old: &str, new: &str) -> Vec<StateChange> {
    let stage = with_program(scenario(STALE_READ), Texts(old.into(), new.into()));
    let mut run = Timeline::new(Arc::clone(&stage), stage.seed);
    stage::play_on(&mut run);
    let read = DiagnosisSubject::worst(&run).expect("a stale read");
    let question = CallQuestion::about(&run, &read).expect("a program");
    let calls = CallSearch::new(&run, question).finish();
    calls.last().expect("the read").changes.clone()
}

#[test]
fn one_changed_entry_is_found_in_a_long_state_beside_any_other_attribute() {
    let forms = [
        ("[", "]"),
        ("deque([", "], maxlen=999)"),
        ("{", "}"),
        ("defaultdict(<class 'x'>, {", "})"),
    ];
    let noise = r#"[\[\](){}<>'",:=\\aé ]{0,150}"#;
    let draws = (
        select(forms.to_vec()),
        0..150_usize,
        any::<bool>(),
        noise,
        noise,
    );
    for_draws(
        runs(6, 100),
        &draws,
        |((open, close), index, is_removed, one, other)| {
            let entry = |term| format!(r#"Entry(term={term}, value='],\'"')"#);
            let state = |noise: &str, changed: &Option<String>| {
                let items = (0..150).filter_map(|at| {
                    let value = if at == index {
                        changed.clone()?
                    } else {
                        entry(at)
                    };
                    Some(if open.ends_with('{') {
                        format!("{at}: {value}")
                    } else {
                        value
                    })
                });
                format!(
                    "self.seen = [{noise}]\nself.log = {open}{}{close}",
                    join(items, ", ")
                )
            };
            let before = Some(entry(index));
            let after = (!is_removed).then(|| entry(999));
            let mut changes = changes_between(&state(&one, &before), &state(&other, &after));
            prop_assert!(changes.len() <= 5);
            changes.retain(|change| !change.path.starts_with("seen"));
            let path = format!("log[{index}]");
            prop_assert_eq!(
                changes,
                [StateChange {
                    path,
                    before,
                    after
                }]
            );
            Ok(())
        },
    );
}

fn explained_calls(screen: &mut Driver) -> Arc<[NotableCall]> {
    screen.keys("e");
    for _ in 0..1_000 {
        if screen.snapshot().diagnosis.explanation.awaits_calls {
            screen.wait(50);
        }
    }
    Arc::clone(&screen.snapshot().diagnosis.explanation.calls)
}

#[test]
fn enter_goes_to_the_chosen_call_and_n_leads_back() {
    let mut screen = ended(&with_program(built_in("lab-9"), Register::Regular));
    let calls = explained_calls(&mut screen);
    screen.assert_shows(&["The calls that matter", "open each call"]);
    for (index, call) in calls.iter().enumerate() {
        screen.buffer(80, 24);
        screen.keys(&"▼".repeat(index + 1));
        screen.buffer(40, 12);
        screen.assert_shows(&[call.handler, "changed", "go there"]);
        screen.keys("⏎");
        assert_eq!(screen.snapshot().run().position(), call.position);
        assert_eq!(screen.ui.selection.replica, call.node);
        go_to_ending(&mut screen);
        assert_eq!(explained_calls(&mut screen), calls);
    }
}

#[test]
fn down_shows_every_change_of_a_call_that_does_not_fit_and_up_leads_back() {
    let draws = (100..150, 60..100_u16, 18..26_u16);
    for_draws(runs(2, 20), &draws, |(count, width, height)| {
        let state = |age| {
            join(
                (0..count).map(|at| format!("self.a{at} = {age}{at}_")),
                "\n",
            )
        };
        let preset = with_program(built_in("lab-1"), Texts(state("old"), state("new")));
        let mut screen = Driver::played(Scenario::clone(&preset), "w|►r");
        let calls = explained_calls(&mut screen);
        let mut pages = vec![screen.text(width, height)];
        loop {
            screen.keys("▼");
            let page = screen.text(width, height);
            if pages.last() == Some(&page) {
                break;
            }
            pages.push(page);
        }
        let text = pages.join("\n");
        prop_assert!(text.contains("↓ more"), "{text}");
        for at in 0..count {
            prop_assert!(text.contains(&format!("new{at}_")), "{at} in\n{text}");
        }
        screen.keys(&"▲".repeat(calls.len() + 1));
        prop_assert_eq!(&screen.text(width, height), &pages[0]);
        Ok(())
    });
}

#[test]
fn a_click_opens_a_call_and_a_second_click_goes_there() {
    let mut screen = ended(&with_program(built_in("lab-9"), Register::Regular));
    let calls = explained_calls(&mut screen);
    let failure = screen.snapshot().run().position();
    screen.buffer(120, 36);
    let (_, index) = screen.ui.frame.call_rows[1];
    for position in [failure, calls[index].position] {
        screen.buffer(120, 36);
        let mut rows = screen.ui.frame.call_rows.iter();
        let (row, _) = *rows.find(|(_, it)| *it == index).expect("a row");
        screen.mouse(MouseEventKind::Down(MouseButton::Left), row.x, row.y);
        assert_eq!(screen.snapshot().run().position(), position);
    }
    assert_eq!(screen.ui.selection.replica, calls[index].node);
}

#[test]
fn a_stale_read_by_hand_has_its_calls_on_the_screen_and_in_why() {
    let preset = with_program(built_in("lab-1"), Template);
    let mut screen = Driver::played(Scenario::clone(&preset), "w");
    screen.wait(500);
    screen.keys("►r");
    let calls = explained_calls(&mut screen);
    assert!(
        calls
            .iter()
            .map(|call| call.handler)
            .eq(["on_write", "on_read"])
    );
    let text = why_text(&mut screen.snapshot().run().copy(None), "last-read").unwrap_or_default();
    assert!(
        calls.iter().all(|call| text.contains(&call.headline)),
        "{text}"
    );
}

#[test]
fn events_calls_the_wrong_read_wrong_and_names_no_level() {
    let preset = "title: Mine
script:
  - write: {at: a, key: x, value: 1}
  - read: {at: a, key: x}
  - {pause: 1s, claim: {read: last, returns: 2}}";
    let mut screen = ended(&with_program(scenario(preset), Template));
    screen.ui.view = View::Events;
    screen.keys("⏎");
    let text = screen.text(120, 36);
    assert!(text.contains("WRONG") && !text.contains("level"), "{text}");
}
