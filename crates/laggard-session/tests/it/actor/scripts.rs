//! Durations and answers of a script, as the screen shows them to a class.

use laggard_run::CommandSource;
use laggard_session::SessionRequest;
use laggard_sim::{
    SimDuration,
    action::{Command, SettingChange},
};
use laggard_testkit::scenario;
use laggard_view::{AnswerState, correct_answer};

use crate::actor::support::TestActor;

fn start(preset: &str) -> TestActor {
    TestActor::new(scenario(preset))
}

#[tokio::test(start_paused = true)]
async fn a_duration_holds_although_the_clock_ran_before_the_first_step() {
    let case = laggard_testkit::repository().join("tests/cases/scripts/since-a-step.yaml");
    let mut actor = start(&std::fs::read_to_string(case).expect("the case exists"));

    // A script normally restarts the run at time 0. It does not if the user has changed only
    // settings.
    let setting = Command::Set(SettingChange::LatencyPercent(100));
    actor.send(SessionRequest::Execute(
        vec![setting],
        CommandSource::Key("+".into()),
    ));
    actor.after(1_400).await;
    let mut times = Vec::new();
    for sentence in 1..=3 {
        actor.send(SessionRequest::NextSentence);
        times.push(
            actor
                .until(|snapshot| snapshot.script.prompt_counts.so_far == sentence)
                .await
                .view
                .position
                .time,
        );
    }

    assert!(times[0].0 > 0);
    assert_eq!(times[2].since(times[0]), SimDuration::millis(4_300));
}

#[tokio::test(start_paused = true)]
async fn the_class_sees_the_choice_that_describes_the_write() {
    for (fault, choices, right) in [
        ("pause: 0", "a: OK, b: refused", "OK"),
        ("crash: b", "a: refused, b: a timeout", "refused"),
        ("crash: b", "a: an error, b: OK", "an error"),
        ("isolate: b", "a: a timeout, b: refused", "a timeout"),
    ] {
        let mut actor = start(&format!(
            "{{title: T, script: [{{{fault}}}, {{predict: Q, choices: {{{choices}}}}}, \
             {{write: {{key: x, value: 1, level: all}}, answer: a}}, {{say: Done.}}]}}"
        ));
        actor.send(SessionRequest::NextSentence);
        let asked = actor.until(|snapshot| snapshot.script.next == 2).await;
        assert_eq!(
            (correct_answer(&asked, 2), asked.hidden_replica()),
            (None, None)
        );
        actor.send(SessionRequest::NextSentence);
        let done = actor.until(|snapshot| snapshot.script.next == 4).await;
        assert_eq!(
            correct_answer(&done, 2),
            Some(AnswerState::Known(right.into()))
        );
    }
}
