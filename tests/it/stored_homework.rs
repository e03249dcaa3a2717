//! Homework of every version can be continued, and gets the same marks.
//!
//! Each folder `tests/stored/VERSION/homework` has the files that this version wrote, and
//! `marks.yaml` with the number of right answers that it counted. `questions.yaml` has digests of
//! its problems, because a few homeworks do not meet them all.

use std::{
    collections::BTreeMap,
    env, fs,
    path::{Path, PathBuf},
};

use laggard_practice::Problem;
use laggard_preset::migrations::{ProblemHistory, StoredVersion, VERSION};
use laggard_screen::{
    course::{lessons::lesson_name, parts::Part},
    presets::{lesson_names, problems_in_version},
};
use laggard_sim::Seed;
use laggard_testkit::{built_in, sample};
use serde::{Deserialize, Serialize};
use serde_yaml::Value;

use crate::{
    binary::{RunToEnd as _, laggard},
    stored::{current_changes, read_yaml, stored_folders},
};

const HISTORY: ProblemHistory = ProblemHistory::BUILT_IN;
const QUESTIONS: &str = "questions.yaml";
/// The number of questions of each problem that go into its digest.
const CASES: u64 = 4;
/// The settings of a problem whose words appear only after the answer.
const FEEDBACK: [&str; 4] = ["say", "rule", "holds", "fails"];
/// A claim tests a reason, and asks nothing. But the stored digests of these lessons cover theirs,
/// and `retries` has a step of that name.
const DIGESTED_WITH_CLAIMS: [&str; 5] = ["cassandra", "monotonic", "quorum", "retries", "timeouts"];

const KEEP_THE_EARLIER_FILE: &str = "\
Homework of that version must keep its questions and its marks, so do not edit its folder.
Copy the earlier presets/problems/NAME.yaml into crates/laggard-preset/src/migrations/problems/,
and add it to `ProblemHistory::BUILT_IN` with the last version that had it. For a new lesson in a
part, add the text `[]`. If a rule of the simulation has changed a question, change the settings of
that copy until it asks the same as before. If the folder is that of the current version, raise the
version first, or write its homework again if nobody can have used that version.";

struct Folder {
    version: StoredVersion,
    path: PathBuf,
}

/// Returns the homework folders of all versions, the oldest first.
fn folders() -> Vec<Folder> {
    let folder = |path: PathBuf| {
        let name = path.file_name().expect("a name").to_string_lossy();
        let version = StoredVersion::parse(&name).expect("no newer version");
        let path = path.join("homework");
        Folder { version, path }
    };
    let mut folders: Vec<_> = stored_folders().into_iter().map(folder).collect();
    folders.sort_by_key(|folder| (folder.version, folder.path.clone()));
    let latest = folders.last().map(|folder| folder.version);
    assert_eq!(
        latest,
        Some(StoredVersion::current()),
        "add tests/stored/{VERSION}/homework, as tests/stored/README.md describes"
    );
    folders
}

#[derive(Deserialize)]
struct Heading {
    student: String,
    part: String,
    seed: u64,
}

/// Returns the row of the report on `file`.
fn grade(file: &Path, heading: &Heading) -> serde_json::Value {
    let seed = heading.seed.to_string();
    let output = laggard(["grade", &heading.part, "--seed", &seed, "--format", "json"])
        .arg(file)
        .finish();
    let [row] = serde_json::from_slice(&output.stdout).expect("one row");
    row
}

#[test]
fn stored_homework_is_continued_and_gets_the_same_marks() {
    for folder in sample(folders(), 1) {
        let marks: BTreeMap<String, u64> = read_yaml(&folder.path.join("marks.yaml"));
        if folder.version == StoredVersion::current() {
            assert_eq!(marks.len(), Part::all().len(), "store one for each part");
        }
        for (name, mark) in sample(marks, 1) {
            let stored = folder.path.join(&name);
            let heading: Heading = read_yaml(&stored);
            let text = fs::read_to_string(&stored).expect("a file");
            let home = tempfile::tempdir().expect("a folder");
            let file = home.path().join(&name);
            fs::write(&file, &text).expect("written");
            let report = grade(&file, &heading);
            assert!(
                report["right"] == mark,
                "{} had {mark} right answers, and now: {report}\n{KEEP_THE_EARLIER_FILE}",
                stored.display()
            );

            // The student had stopped before the last answer, and gives it now.
            let (begun, last_answer) = text.rsplit_once("answer: ").expect("an answer");
            fs::write(&file, format!("{begun}answer:\n")).expect("written");
            laggard(["lesson", &heading.part, "--linear"])
                .args(["--student", &heading.student])
                .args(["--seed", &heading.seed.to_string()])
                .current_dir(&home)
                .write_stdin(last_answer)
                .printed_cleanly(0);
            assert_eq!(grade(&file, &heading), report, "{}", stored.display());
        }
    }
}

/// What a version asks in one lesson.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
struct LessonDigest {
    /// The digest of its file without the feedback, which notices an edit of a rare case.
    file: String,
    /// For each problem, the digest of a few questions, followed by its title.
    problems: Vec<String>,
}

/// The digests by the names of their lessons.
type Digests = BTreeMap<String, LessonDigest>;

/// Returns the FNV-1a hash of `text`, which no update of Rust can change.
fn digest(text: &str) -> String {
    let hash = text.bytes().fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
    });
    format!("{hash:016x}")
}

fn problem_digests(preset: &str, version: StoredVersion) -> Vec<String> {
    let problems = problems_in_version(&built_in(preset), version, HISTORY).expect("valid");
    problems.iter().map(problem_digest).collect()
}

fn problem_digest(problem: &Problem) -> String {
    let mut lines = Vec::new();
    for seed in 0..CASES {
        let question = problem.question(Seed(seed)).expect("valid");
        lines.extend([question.text, question.answer.to_string()]);
        lines.extend(question.choices.into_iter().map(|choice| choice.text));
    }
    format!("{} {}", digest(&lines.join("\n")), problem.title)
}

fn remove_keys(value: &mut Value, keys: &[&str]) {
    match value {
        Value::Sequence(items) => items.iter_mut().for_each(|item| remove_keys(item, keys)),
        Value::Mapping(map) => {
            map.retain(|key, _| key.as_str().is_none_or(|key| !keys.contains(&key)));
            map.values_mut().for_each(|item| remove_keys(item, keys));
        }
        _ => {}
    }
}

fn current_digests() -> Digests {
    let mut digests = Digests::new();
    for preset in lesson_names() {
        let problems = problem_digests(&preset, StoredVersion::current());
        if !problems.is_empty() {
            let name = lesson_name(&preset);
            let mut file: Value = read_yaml(format!("presets/problems/{name}.yaml").as_ref());
            remove_keys(&mut file, &FEEDBACK);
            if !DIGESTED_WITH_CLAIMS.contains(&name) {
                remove_keys(&mut file, &["claim"]);
            }
            let file = digest(&serde_json::to_string(&file).expect("JSON"));
            digests.insert(name.to_owned(), LessonDigest { file, problems });
        }
    }
    digests
}

/// Returns the lessons of `earlier` that ask something else in `later`.
fn changed_lessons<'a>(earlier: &'a Digests, later: &Digests) -> Vec<&'a str> {
    let changed = earlier
        .iter()
        .filter(|(name, digest)| later.get(*name) != Some(digest));
    changed.map(|(name, _)| name.as_str()).collect()
}

#[test]
#[ignore = "needs time"]
fn a_changed_question_is_kept_stored_and_announced() {
    assert!(
        HISTORY.last_versions().pop_last() < Some(StoredVersion::current()),
        "an earlier file of problems belongs to an earlier version, so raise the version"
    );
    let current = current_digests();
    let mut folders = folders();
    let own = folders.pop().expect("a folder").path.join(QUESTIONS);
    folders.retain(|folder| folder.path.join(QUESTIONS).exists());

    let mut previous = Digests::new();
    for folder in &folders {
        previous = read_yaml(&folder.path.join(QUESTIONS));
        for (name, stored) in &previous {
            let is_same = match HISTORY.text(name, folder.version) {
                Some(_) => {
                    problem_digests(&format!("lesson-{name}"), folder.version) == stored.problems
                }
                None => current.get(name) == Some(stored),
            };
            assert!(
                is_same,
                "the lesson `{name}` no longer asks the questions of {}\n{KEEP_THE_EARLIER_FILE}",
                folder.path.display()
            );
        }
    }

    if env::var_os("UPDATE_STORED").is_some() {
        fs::write(&own, serde_yaml::to_string(&current).expect("YAML")).expect("written");
    }
    let stored: Digests = read_yaml(&own);
    assert!(
        stored == current,
        "the questions of {:?} are not those of {}\n\
         If somebody may have used {VERSION}, raise the version and keep the earlier file.\n\
         Then run: UPDATE_STORED=1 cargo test --test it stored_homework -- --ignored",
        changed_lessons(&current, &stored),
        own.display()
    );

    let changes = current_changes();
    for name in changed_lessons(&previous, &current) {
        assert!(
            changes.contains(&format!("`{name}`")),
            "say in CHANGELOG.md, under {VERSION}, that the problems of `{name}` have changed"
        );
    }
}
