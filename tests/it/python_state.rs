//! The Python runner saves logs and data for debugging in its own ways, which no run may notice.

use std::fs;

use laggard_program::ChildProgram;
use laggard_sim::{Seed, protocol::EventKind, scenario::Scenario};
use laggard_testkit::{built_in, programs::with_program, repository, scenario, seeds};
use tempfile::TempDir;

fn load(folder: &TempDir, name: &str, text: &str) -> ChildProgram {
    let path = folder.path().join(name);
    fs::write(&path, text).expect("a file");
    ChildProgram::load(&path).expect("a program")
}

/// Returns the first error of a program that only ticks.
fn error_of(text: &str, seconds: u32, seed: Seed) -> Option<String> {
    let folder = TempDir::new().expect("a folder");
    let preset = scenario(&format!(
        "title: T\nkeys: [x]\nscript: [{{pause: {seconds}s}}]"
    ));
    let preset = with_program(preset, load(&folder, "r.py", text).without_texts());
    let run = laggard_explain::run(&preset, seed, |_, _| {}).timeline;
    run.simulation().program_failure().map(ToString::to_string)
}

/// Returns what the replicas have stored and rejected, and how the run has ended.
fn course_of(stage: Scenario, program: ChildProgram, seed: Seed) -> Vec<String> {
    let mut course = Vec::new();
    let report = laggard_explain::run(&with_program(stage, program), seed, |_, fact| {
        if matches!(
            fact.kind,
            EventKind::Stored { .. } | EventKind::Rejected { .. }
        ) {
            course.push(format!("{:?}", fact.kind));
        }
    });
    let simulation = report.timeline.simulation();
    assert_eq!(simulation.program_failure(), None);
    let lost = report.timeline.ledger().lost_writes(simulation);
    course.push(format!(
        "{:?}",
        (report.outcome(), simulation.position(), lost)
    ));
    course
}

#[test]
#[ignore = "needs Python"]
fn each_call_finds_the_lists_as_the_last_one_left_them() {
    for seed in seeds(1) {
        let error = error_of(include_str!("../programs/lists.py"), 400, Seed(seed));
        assert_eq!(error, None, "seed {seed}");
    }
}

#[test]
#[ignore = "needs Python"]
fn harmless_habits_change_no_run_of_a_right_or_a_wrong_program() {
    let folder = TempDir::new().expect("a folder");
    let cases = [
        ("stages/5.py", "lab-2"),
        ("stages/2.py", "lab-4"),
        ("right/raft.py", "lab-8"),
    ];
    for ((program, stage), seed) in cases.into_iter().zip(seeds(3)) {
        let text = fs::read_to_string(repository().join("tests/programs").join(program));
        let course = |program| course_of(built_in(stage), program, Seed(seed));
        let plain = course(load(&folder, "plain.py", &text.expect("a program")));
        let habits = || load(&folder, "habits.py", include_str!("../programs/habits.py"));
        assert_eq!(course(habits()), plain, "{program}, seed {seed}");
        assert_eq!(
            course(habits().without_texts()),
            plain,
            "{program}, seed {seed}"
        );
    }
}

#[test]
#[ignore = "needs Python"]
fn a_list_that_the_code_may_read_is_kept_whole_and_can_grow_too_large() {
    for (statement, is_read) in [
        ("pass", false),
        ("print(len(self.seen), self.seen[-1])", false),
        ("self.copy = len(self.seen)", true),
        ("print(self.seen[0])", true),
        ("print(self.seen.reverse())", true),
        ("self.info(self.seen)", true),
        ("if self.seen: return", true),
        (
            "for node in self.seen: print(node)\n        self.last = node",
            true,
        ),
        ("self.copy = len(getattr(self, 'se' + 'en'))", true),
        ("self.copy = len(vars(self))", true),
        ("if not node: self.seen = self.alias = []", true),
    ] {
        let text = format!(
            "class Replica:
    def __init__(self, node): self.seen = []
    def shows(self, key): pass
    def info(self, data): self.size = len(data)
    def on_tick(self, node):
        self.seen.append(node.name.ljust(60_000))
        {statement}"
        );
        let is_too_large = error_of(&text, 8, Seed(0)).map(|error| error.contains("256 kB"));
        assert_eq!(is_too_large, is_read.then_some(true), "{statement}");
    }
}
