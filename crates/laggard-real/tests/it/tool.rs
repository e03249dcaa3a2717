//! Runs `laggard-real` in a test.

use std::{
    io::{BufRead as _, BufReader},
    process::{Child, Command},
    thread,
    time::Duration,
};

use laggard_real::RealSystem;
use laggard_testkit::missing;

/// Returns the command that plays `preset`. If the servers are not installed, it reports that and
/// returns `None`.
pub(crate) fn play(system: RealSystem, preset: &str) -> Option<Command> {
    if let Err(error) = system.version() {
        missing(&format!("{} ({error})", system.name()));
        return None;
    }

    let mut command = Command::new(env!("CARGO_BIN_EXE_laggard-real"));
    command.args([system.name(), "--untimed", preset]);
    Some(command)
}

/// Plays `tests/PRESET.yaml`, and checks that the model and the real servers both give these
/// `answers` to the requests of its script.
pub(crate) fn assert_answers(system: RealSystem, preset: &str, answers: &[&str]) {
    let file = format!("{}/tests/{preset}.yaml", env!("CARGO_MANIFEST_DIR"));
    let Some(mut command) = play(system, &file) else {
        return;
    };
    let output = command.output().expect("it runs");
    let table = String::from_utf8_lossy(&output.stdout);
    let log = String::from_utf8_lossy(&output.stderr);

    // The other rows are left out, because the kind of resync depends on timing.
    let requests = ["write: ", "increment: ", "read: "];
    let rows: Vec<&str> = table
        .lines()
        .filter(|row| requests.iter().any(|request| row.contains(request)))
        .collect();
    assert_eq!(rows.len(), answers.len(), "{table}{log}");
    for (row, answer) in rows.iter().zip(answers) {
        // A row has its mark, and then the model's answer.
        assert!(
            row.starts_with([' ', '~']) && row[2..].starts_with(answer),
            "both should answer `{answer}` in\n{row}\n\n{table}{log}"
        );
    }
}

/// Reads the tool's standard error until a line contains `text`, and returns that line.
pub(crate) fn wait_for_log(child: &mut Child, text: &str) -> String {
    BufReader::new(child.stderr.as_mut().expect("a pipe"))
        .lines()
        .map_while(Result::ok)
        .find(|line| line.contains(text))
        .expect("the tool logs this line")
}

/// Polls `condition` for up to a minute, which leaves ample time on a busy machine.
pub(crate) fn wait(description: &str, condition: impl Fn() -> bool) {
    for _ in 0..1_200 {
        thread::sleep(Duration::from_millis(50));
        if condition() {
            return;
        }
    }
    panic!("timed out waiting until {description}");
}
