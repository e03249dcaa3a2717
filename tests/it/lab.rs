//! The stages of the lab tell right programs from wrong ones. The first comment of each program in
//! `tests/programs` begins with `Passes:` or `Passes lab-part2:`, or with the first stage of its part
//! whose script it fails: `Fails lab-3:`.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::{Arc, Mutex},
};

use laggard_program::{ChildProgram, TEMPLATE};
use laggard_run::Outcome;
use laggard_screen::presets::{LAB_PARTS, LAB_STAGES};
use laggard_sim::{
    Seed,
    protocol::program::{CallResult, Program, ProgramCall},
};
use laggard_testkit::{built_in, repository};
use serde::Deserialize;

use crate::binary::{RunToEnd as _, laggard};

const SEEDS: [Seed; 3] = [Seed(1), Seed(2), Seed(3)];

/// A row of the report.
#[derive(Debug, Deserialize)]
struct Grade {
    result: String,
    command: Option<String>,
}

/// Grades a program with the scripts and the stories of `stages`.
fn grade(stages: &str, path: &Path) -> Grade {
    let output = laggard(["grade", stages, "--format", "json", "--seed", "0"])
        .arg(path)
        .finish();
    let [grade] = serde_json::from_slice(&output.stdout).expect("one row");
    grade
}

fn assert_passes(stages: &str, path: &Path) {
    let grade = grade(stages, path);
    assert_eq!(grade.result, "pass", "{grade:?}");
}

fn stages_before(stage: &str) -> &'static [&'static str] {
    let before = |(_, stages): (_, &'static [&str])| {
        Some(&stages[..stages.iter().position(|name| *name == stage)?])
    };
    LAB_PARTS.into_iter().find_map(before).expect("a stage")
}

/// Asserts that the program fails the script of `failing_stage` with every seed, and passes the
/// scripts before it.
fn assert_fails(failing_stage: &str, path: &Path) {
    let program = ChildProgram::load(path).unwrap_or_else(|error| panic!("{error}"));
    let program = Arc::new(program);
    for &stage in stages_before(failing_stage).iter().chain([&failing_stage]) {
        let preset = built_in(stage);
        let scenario = Arc::new(preset.with_program(program.clone()).expect("suitable"));
        for seed in SEEDS {
            let report = laggard_explain::run(&scenario, seed, |_, _| {});
            assert_eq!(
                report.outcome() != Outcome::Holds,
                stage == failing_stage,
                "laggard run {stage} --seed {} --program {}",
                seed.0,
                path.display()
            );
        }
    }
}

/// Checks each program of `folder` against its first comment, and returns their number.
fn check_folder(folder: &str) -> usize {
    let entries = fs::read_dir(repository().join("tests/programs").join(folder));
    let paths: Vec<PathBuf> = entries
        .expect("a folder")
        .map(|entry| entry.expect("an entry").path())
        .collect();
    for path in &paths {
        let text = fs::read_to_string(path).expect("a program");
        let comment = text.lines().find(|line| !line.starts_with("#!"));
        let (verdict, _) = comment
            .and_then(|line| line.trim_start_matches(['#', '/', ' ']).split_once(':'))
            .expect("a first comment");
        match verdict.split_once(' ').unwrap_or((verdict, "lab")) {
            ("Passes", part) => assert_passes(part, path),
            ("Fails", stage) => assert_fails(stage, path),
            _ => panic!("{verdict}"),
        }
    }
    paths.len()
}

#[test]
#[ignore = "needs Python"]
fn each_solution_passes_its_stages_and_fails_the_next() {
    let template = Path::new(env!("CARGO_TARGET_TMPDIR")).join("lab-template.py");
    fs::write(&template, TEMPLATE).expect("a file");
    assert_fails("lab-1", &template);
    assert_eq!(check_folder("stages"), LAB_STAGES.len());
    assert_fails("lab-6", &solution(5));
    for (number, stage) in (1..).zip(LAB_STAGES) {
        assert_passes(stage, &solution(number));
    }
}

#[test]
#[ignore = "needs Python"]
fn a_hint_appears_only_for_the_failure_for_which_it_was_written() {
    let has_hint = |stage: &str, program: &str| {
        let preset = built_in(stage);
        let hint = laggard_explain::stage::hint(&preset).unwrap_or(laggard_preset::HINT_PREFIX);
        let output = laggard(["run", stage, "--program", program])
            .current_dir(repository().join("tests/programs"))
            .finish();
        assert_eq!(output.status.code(), Some(1), "{stage}, {program}");
        String::from_utf8_lossy(&output.stdout).contains(hint)
    };
    for number in 2..=8 {
        let earlier = format!("stages/{}.py", number - 1);
        assert!(has_hint(&format!("lab-{number}"), &earlier), "{earlier}");
    }
    // This program also has the mistakes at which stages 6 and 7 aim.
    for stage in [1, 2, 3, 4, 5, 8, 9].map(|number| format!("lab-{number}")) {
        assert!(!has_hint(&stage, "wrong/never_acknowledges.py"), "{stage}");
    }
    assert!(!has_hint("lab-1", "wrong/reads_nothing.py"));
    assert!(!has_hint("lab-2", "wrong/largest_value_wins.py"));
    assert!(!has_hint("lab-4", "wrong/first_write_wins.py"));
}

#[test]
#[ignore = "needs Python"]
fn the_feedback_names_the_mistake() {
    const STORE: &str = "self.values[request.key] = request.value";
    const SEND: &str = "for peer in node.peers: node.send(peer, (request.key, request.value))";
    const RECEIVE: &str = "# A peer has called node.send(peer, message).";
    let sends = TEMPLATE.replace(STORE, &format!("{STORE}\n        {SEND}"));
    let receives = |line: &str| sends.replace(RECEIVE, line);
    let folder = tempfile::tempdir().expect("a folder");
    for (stage, source, feedback) in [
        (
            "lab-1",
            TEMPLATE.replace(STORE, "self.values[request.key] = (1, request.value)"),
            "replica.py in shows: it returned (1, 'green v1') for color",
        ),
        (
            "lab-1",
            receives("self.values.update([message])")
                .replace("self.shows(request.key)", "request.key"),
            "replica.py in on_read: it replied with color for color",
        ),
        (
            "lab-1",
            TEMPLATE.replace(STORE, "node.send(node.peers, request.value)"),
            "takes the name of one peer first, but got ['lima', 'tokyo']. To reach all peers, call it in a loop",
        ),
        (
            "lab-1",
            TEMPLATE.replace(STORE, "pass"),
            r#"Hint: a client has written "green" at oslo. Why does on_write not store it?"#,
        ),
        (
            "lab-1",
            sends.clone(),
            r#"Hint: a message has brought "green" to lima. Why does on_message not store it?"#,
        ),
        (
            "lab-1",
            receives("self.latest = message"),
            r#"Hint: lima keeps "green" in self. Where does your method shows look for it?"#,
        ),
        (
            "lab-3",
            receives("self.values.setdefault(*message)")
                + "\n    def on_tick(self, node):\n        \
                for peer in node.peers:\n            \
                for item in self.values.items(): node.send(peer, item)\n",
            r#"Hint: when lima has both values, how does your rule rank "red" against "green"?"#,
        ),
        (
            "lab-2",
            include_str!("../programs/wrong/largest_value_wins.py").to_owned(),
            r#"how does your rule rank "pink" against "red"?"#,
        ),
    ] {
        fs::write(folder.path().join("replica.py"), source).expect("a file");
        let output = laggard(["run", stage, "--program", "replica.py"])
            .current_dir(&folder)
            .finish();
        let text = String::from_utf8_lossy(&output.stdout);
        assert!(text.contains(feedback), "no {feedback} in\n{text}");
    }
}

fn solution(number: u8) -> PathBuf {
    repository().join(format!("tests/programs/stages/{number}.py"))
}

/// A small change of a right program, from `tests/programs/mutations.yaml`.
#[derive(Debug, Deserialize)]
struct Mutation {
    mistake: String,
    program: String,
    fails: String,
    /// The aimed story that must find the mistake, where other runs find it only by chance.
    story: Option<String>,
    old: String,
    new: String,
}

#[test]
#[ignore = "needs Python"]
fn each_mutation_fails_its_stage_and_the_printed_command_shows_a_failure() {
    let mutations = include_str!("../programs/mutations.yaml");
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join("mutant.py");
    for mutation in serde_yaml::from_str::<Vec<Mutation>>(mutations).expect("mutations") {
        let Mutation {
            mistake,
            program,
            fails,
            story,
            old,
            new,
        } = mutation;
        let source = fs::read_to_string(repository().join("tests/programs").join(program))
            .expect("a program");
        assert_eq!(source.matches(&old).count(), 1, "{mistake}");
        fs::write(&path, source.replace(&old, &new)).expect("a file");
        let grade = grade(&fails, &path);
        assert_eq!(grade.result, "fail", "{mistake}");

        let command = grade.command.expect("a command");
        if let Some(story) = story {
            assert!(command.contains(&format!("--story {story}@")), "{command}");
        }
        let words: Vec<&str> = command.split(' ').collect();
        let output = laggard(["run", &fails, "--program"])
            .arg(&path)
            .args(&words[words.len() - 2..])
            .finish();
        assert_eq!(output.status.code(), Some(1), "{mistake}: {command}");
    }
}

#[test]
#[ignore = "needs Python"]
fn a_failing_story_is_shrunk_to_a_few_steps() {
    let output = laggard(["run", "lab-5", "--story", "2", "--program"])
        .arg("3.py")
        .current_dir(repository().join("tests/programs/stages"))
        .finish();
    insta::assert_snapshot!(String::from_utf8_lossy(&output.stdout));
}

#[test]
#[ignore = "needs Python"]
fn right_programs_pass_every_stage() {
    assert!(check_folder("right") >= 6);
}

#[test]
#[ignore = "needs Python"]
fn each_wrong_program_fails_the_stage_that_it_names() {
    assert!(check_folder("wrong") >= 15);
}

#[test]
#[cfg(unix)]
#[ignore = "needs Node.js"]
fn in_javascript_the_template_fails_and_the_solution_passes() {
    let template = repository().join("examples/javascript/replica.cjs");
    assert_fails("lab-1", &template);
    assert_eq!(check_folder("javascript"), 1);
}

/// A program whose process is replaced after every few calls.
#[derive(Debug)]
struct Restarting {
    path: PathBuf,
    /// The current program, and the number of its calls.
    current: Mutex<Option<(ChildProgram, usize)>>,
}

impl Program for Restarting {
    fn name(&self) -> &'static str {
        "log.py"
    }

    fn call(&self, call: &ProgramCall<'_>) -> CallResult {
        let mut current = self.current.lock().expect("no call has panicked");
        current.take_if(|(_, calls)| *calls == 50);
        let (program, calls) =
            current.get_or_insert_with(|| (ChildProgram::load(&self.path).expect("loaded"), 0));
        *calls += 1;
        program.call(call)
    }
}

#[test]
#[ignore = "needs Python"]
fn a_run_is_the_same_when_new_processes_continue_it() {
    let path = repository().join("tests/programs/right/log.py");
    let facts_with = |program: Arc<dyn Program>| {
        let preset = built_in("lab-5");
        let scenario = Arc::new(preset.with_program(program).expect("suitable"));
        let mut facts = Vec::new();
        let report = laggard_explain::run(&scenario, Seed(1), |_, fact| facts.push(fact.clone()));
        assert_eq!(report.outcome(), Outcome::Holds);
        let view = report.timeline.simulation().view();
        format!("{facts:?} {:?}", view.replicas)
    };
    let steady = facts_with(Arc::new(ChildProgram::load(&path).expect("loaded")));
    let current = Mutex::default();
    assert!(steady == facts_with(Arc::new(Restarting { path, current })));
}
