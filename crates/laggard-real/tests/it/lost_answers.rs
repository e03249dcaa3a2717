//! Tests in which the proxy loses an answer of a real server.

use laggard_real::RealSystem;

use crate::tool::{assert_answers, play};

#[test]
#[ignore = "needs Redis"]
fn redis_and_the_model_agree_after_a_lost_answer() {
    let answers = [
        ["there was one", "mine"],
        ["OK", "12"],
        ["no answer", "mine"],
        ["no answer", "11"],
        ["OK", "11"],
    ];
    assert_answers(RealSystem::Redis, "lost-answers-redis", &answers.concat());
}

#[test]
#[ignore = "needs PostgreSQL"]
fn postgres_and_the_model_agree_after_a_lost_answer() {
    let answers = [
        ["there was one", "mine"],
        ["no answer", "mine"],
        ["OK", "mine"],
    ];
    assert_answers(
        RealSystem::Postgres,
        "lost-answers-postgres",
        &answers.concat(),
    );
}

#[test]
#[ignore = "needs Redis"]
fn a_preset_that_cuts_off_a_client_is_refused() {
    let preset = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/client-cut.yaml");
    let Some(mut command) = play(RealSystem::Redis, preset) else {
        return;
    };
    let output = command.output().expect("it runs");
    let log = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(2), "{log}");
    assert!(log.contains("cuts only links between servers"), "{log}");
}
