//! The stages of the lab tell right programs from wrong ones. The first comment of each program in
//! `tests/programs` begins with `Passes:`, or with the first stage that it fails: `Fails lab-3:`.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::{Arc, Mutex},
};

use laggard_program::{ChildProgram, TEMPLATE};
use laggard_run::Outcome;
use laggard_sim::{
    Seed,
    protocol::program::{CallResult, Program, ProgramCall},
};
use laggard_testkit::{built_in, repository};

const STAGES: [&str; 5] = ["lab-1", "lab-2", "lab-3", "lab-4", "lab-5"];
const SEEDS: [Seed; 3] = [Seed(1), Seed(2), Seed(3)];

/// Asserts that the program fails `failing_stage` with every seed, and passes the stages before it.
/// Without such a stage, it must pass all.
fn check(path: &Path, failing_stage: Option<&str>) {
    let program = ChildProgram::load(path).unwrap_or_else(|error| panic!("{error}"));
    let program = Arc::new(program);
    for stage in STAGES {
        let preset = built_in(stage);
        let scenario = Arc::new(preset.with_program(program.clone()).expect("suitable"));
        let must_fail = failing_stage == Some(stage);
        for seed in SEEDS {
            let report = laggard_explain::run(&scenario, seed, |_, _| {});
            assert_eq!(
                report.outcome() != Outcome::Holds,
                must_fail,
                "laggard run {stage} --seed {} --program {}",
                seed.0,
                path.display()
            );
        }
        if must_fail {
            return;
        }
    }
    assert_eq!(failing_stage, None, "{}", path.display());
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
        let failing_stage = verdict.strip_prefix("Fails ");
        assert!(failing_stage.is_some() || verdict == "Passes", "{verdict}");
        check(path, failing_stage);
    }
    paths.len()
}

#[test]
#[ignore = "needs Python"]
fn each_solution_passes_its_stages_and_fails_the_next() {
    let template = Path::new(env!("CARGO_TARGET_TMPDIR")).join("lab-template.py");
    fs::write(&template, TEMPLATE).expect("a file");
    check(&template, Some("lab-1"));
    assert_eq!(check_folder("stages"), STAGES.len());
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
    check(&template, Some("lab-1"));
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
