//! A frame during a question is the same whatever the hidden answer is.
//!
//! Each law plays two runs that have different answers, and compares their screens cell by cell. The
//! runs differ in one premise, so a view that draws that premise is left to another pair of runs.

use laggard_session::SessionRequest;
use laggard_sim::{NodeId, Seed, scenario::Scenario};
use laggard_testkit::{expect_at_least, lesson_names, rng, runs, sample, scenario};
use rand::{RngExt, seq::IndexedRandom};

use super::driver::{Driver, styled};
use crate::tui::state::{ColourAssignment, View};

const VIEWS: [View; 4] = [View::Replicas, View::Timeline, View::Events, View::Metrics];
/// The replica that answers each question.
const ASKED: NodeId = NodeId(1);

/// The data of a preset, a step that changes it, and the drawings that suit it.
const KEYS: [(&str, &str, &[&str]); 4] = [
    (
        "data: {x: blue}",
        "write: {key: x, value: green",
        &["replicas", "version_vectors", "merge"],
    ),
    (
        "data: {x: blue}",
        "delete: {key: x",
        &["replicas", "operations", "metrics"],
    ),
    (
        "data: {x: {counter: 3}}",
        "increment: {key: x",
        &["replicas", "merge"],
    ),
    (
        "data: {x: {set: [jam]}}",
        "add: {key: x, value: fig",
        &["replicas"],
    ),
];

/// Goes on to the next question, or to the end of the script.
fn go_on(driver: &mut Driver) {
    while driver.snapshot().script.next < driver.snapshot().script.steps {
        driver.request(SessionRequest::NextSentence);
        driver.wait_for_script();
        if driver.snapshot().script.has_question() {
            return;
        }
    }
}

/// Opens a preset at its first question. Returns the value that the question hides.
fn ask(preset: Scenario) -> (Driver, String) {
    let mut driver = Driver::new(preset);
    go_on(&mut driver);
    let snapshot = driver.snapshot();
    assert_eq!(snapshot.hidden_replica(), Some(ASKED));
    let held = snapshot.run().simulation().held(ASKED, snapshot.focus.key);
    let answer = format!("{:?}", held.versions()[0].value);
    (driver, answer)
}

fn assert_same(twins: &mut [Driver; 2], views: &[View], rng: &mut impl RngExt, story: &str) {
    let any_size = (rng.random_range(40..160), rng.random_range(18..60));
    for view in views {
        for (width, height) in [(80, 24), (120, 44), any_size] {
            let [one, other] = twins.each_mut().map(|driver| {
                driver.ui.view = *view;
                driver.buffer(width, height)
            });
            assert!(
                one == other,
                "{story}\n{}\n{}",
                styled(&one),
                styled(&other)
            );
        }
    }
}

/// The Timeline is left out, because its arrow tells the fate of the copy as a premise.
#[test]
fn a_question_hides_whether_a_copy_has_arrived() {
    let mut rng = rng();
    for _ in 0..runs(6, 100) {
        let (data, step, drawings) = KEYS.choose(&mut rng).expect("a key");
        let preset = format!(
            "
cluster: {{replicas: {}, replication: {{leaderless: {{n: all, anti_entropy: off}}}}}}
network: {{latency: 100ms, links: [{{from: a, to: b, loss: 50%}}]}}
{data}
script:
  - {step}, at: a}}
  - pause: {}ms
  - {{predict: What does b have?, choices: {{a: old, b: new}}, show: {}}}
  - read: {{key: x, at: b}}",
            [2, 3, 5, 12].choose(&mut rng).expect("a size"),
            rng.random_range(201..2_000),
            drawings.choose(&mut rng).expect("a drawing"),
        );
        let parsed = scenario(&preset);
        let mut twins = (0..64).map(|seed| {
            ask(Scenario {
                seed: Seed(seed),
                ..parsed.clone()
            })
        });
        let (one, answer) = twins.next().expect("a run");
        let (other, _) = twins.find(|it| it.1 != answer).expect("another answer");
        let views = [View::Replicas, View::Events, View::Metrics];
        assert_same(&mut [one, other], &views, &mut rng, &preset);
    }
}

/// Both runs have the same messages. The asked replica gets two writes, and keeps the one whose
/// timestamp is a millisecond later.
#[test]
fn a_question_hides_which_of_two_writes_has_won() {
    let mut rng = rng();
    for form in ["brief_messages", "full_messages"].repeat(runs(1, 10) as usize) {
        let latency = rng.random_range(10..900);
        let [one, other] = [999, 1_001].map(|stamp| {
            ask(scenario(&format!(
                "
cluster: {{replicas: 3, replication: {{leaderless: {{n: all, anti_entropy: off}}}}}}
network: {{latency: {latency}ms, links: [{{between: [a, c], loss: 100%}}]}}
data: {{x: blue}}
script:
  - pause: 1s
  - write: {{key: x, value: green, at: a}}
  - write: {{key: x, value: red, at: c, stamp: {stamp}ms}}
  - pause: 2s
  - {{predict: What does b have?, choices: {{a: green, b: red}}, show: {form}}}
  - read: {{key: x, at: b}}"
            )))
        });
        assert_ne!(one.1, other.1);
        assert_same(&mut [one.0, other.0], &[View::Timeline], &mut rng, form);
    }
}

/// Goes to a question of a lesson, then `further` questions on, and then back to it.
fn revisit(lesson: &str, question: u32, further: u32) -> Driver {
    let mut driver = Driver::built_in(lesson);
    for _ in 0..question {
        go_on(&mut driver);
    }
    let asked = driver.snapshot().script.prompt_counts.so_far;
    for _ in 0..further {
        go_on(&mut driver);
    }
    while driver.snapshot().script.prompt_counts.so_far > asked {
        driver.request(SessionRequest::PreviousSentence);
    }
    // A value keeps its colour, which depends on the values that the screen has shown before.
    driver.ui.colours = ColourAssignment::default();
    driver.settle();
    driver
}

#[test]
fn a_question_hides_what_has_followed_it() {
    let mut rng = rng();
    let mut questions = 0;
    for name in sample(lesson_names(), 3) {
        let question = rng.random_range(1..=2);
        let mut twins = [1, 3].map(|further| revisit(name, question, further));
        let [one, other] = twins.each_ref().map(Driver::snapshot);
        let has_futures = one.playhead.is_in_past() && other.playhead.is_in_past();
        if has_futures && one.script.has_question() {
            questions += usize::from(one.playhead.branch_end != other.playhead.branch_end);
            assert_same(&mut twins, &VIEWS, &mut rng, name);
        }
    }
    expect_at_least(questions, 1, "questions with two futures");
}
