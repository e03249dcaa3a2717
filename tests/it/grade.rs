//! Tests of `laggard grade`. Valid answers pass, a change to the challenge is refused with the name
//! of the setting, and the grade agrees with the interactive verdict.

use std::{
    fs,
    io::Write as _,
    path::{Path, PathBuf},
    process::{Command, Output, Stdio},
    sync::Arc,
};

use laggard_lab::grading::{Challenge, GradeResult, SubmissionGrade};
use laggard_sim::Seed;

const CHALLENGE: &str = include_str!("../../assets/challenge.yaml");
const ANSWER: &str = "script:
  - isolate: oslo
  - write: {by: ann, key: price, value: 12}
  - pause: 1s
  - read: {at: pune, key: price}
";
const ACTIONS: &str = "[write, read, isolate, heal]";
const SEED: Seed = Seed(7);

fn challenge(text: &str) -> Challenge {
    let scenario =
        laggard_preset::parse("test", text.as_bytes()).unwrap_or_else(|why| panic!("{why}"));
    Challenge::new(Arc::new(scenario)).expect("a challenge")
}

fn grade(submission: &str) -> SubmissionGrade {
    challenge(CHALLENGE).grade(submission.as_bytes(), SEED)
}

/// Returns a copy of the challenge with one change, followed by a correct script.
fn changed_copy(old: &str, new: &str) -> String {
    assert!(CHALLENGE.contains(old), "{old}");
    CHALLENGE.replace(old, new) + ANSWER
}

#[track_caller]
fn assert_refused(grade: &SubmissionGrade, line: usize, name: &str) {
    assert_eq!(
        (grade.result, grade.line),
        (GradeResult::Refused, Some(line)),
        "{grade:?}"
    );
    assert!(
        grade.reason.contains(&format!("`{name}`")),
        "{name}: {grade:?}"
    );
}

/// A new folder with `challenge.yaml` and these files.
fn folder(name: &str, files: &[(&str, &str)]) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR"))
        .join("grade")
        .join(name);
    drop(fs::remove_dir_all(&folder));
    for (file, text) in [("challenge.yaml", CHALLENGE)].iter().chain(files) {
        let path = folder.join(file);
        fs::create_dir_all(path.parent().expect("a folder")).expect("a folder");
        fs::write(path, text).expect("a file");
    }
    folder
}

fn laggard(folder: &Path, arguments: &str, input: &str) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_laggard"));
    command.current_dir(folder).args(arguments.split(' '));
    let child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn();
    let mut child = child.expect("the program");
    child
        .stdin
        .take()
        .expect("a pipe")
        .write_all(input.as_bytes())
        .expect("it reads");
    child.wait_with_output().expect("it ends")
}

fn stdout(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned()
}

/// One column of the CSV, without its heading. The cells before it must have no comma.
fn column(output: &Output, index: usize) -> Vec<String> {
    stdout(output)
        .lines()
        .skip(1)
        .map(|line| line.split(',').nth(index).expect("a cell").to_owned())
        .collect()
}

#[test]
fn the_documented_challenge_has_a_solution_and_the_documented_answer_passes() {
    let page = include_str!("../../docs/homework.md");
    assert!(page.contains(CHALLENGE) && page.contains(ANSWER));
    let challenge = challenge(CHALLENGE);
    let seed = challenge.student_seed("ann");
    assert!(
        page.contains(&format!("--seed {}", seed.0)),
        "a new seed here invalidates saved answers"
    );
    assert!(challenge.check_solution(seed).expect("a solution").holds());
    let grade = challenge.grade(ANSWER.as_bytes(), seed);
    assert_eq!(
        (grade.result, grade.commands),
        (GradeResult::Pass, Some(3)),
        "{grade:?}"
    );
}

#[test]
fn a_solution_must_keep_to_the_rules_too() {
    for (old, new) in [
        (ACTIONS, "[write, read]"),
        ("ben, key: price}", "ben, key: price, level: one}"),
    ] {
        let verdict = challenge(&CHALLENGE.replace(old, new)).check_solution(SEED);
        assert!(!verdict.expect("a solution").holds(), "{new}");
    }
}

#[test]
fn every_honest_form_of_an_answer_passes() {
    let before = CHALLENGE.find("  solution:").unwrap();
    let after = CHALLENGE.find("cluster:").unwrap();
    for text in [
        ANSWER.replace("script:\n", ""),
        ANSWER.replace('\n', "\r\n"),
        ANSWER.replace("isolate: oslo", "partition: {around: oslo}"),
        ANSWER
            .replace("key: price, v", "key: &k price, v")
            .replace("key: price}", "key: *k}"),
        ANSWER.replace(
            "pause: 1s",
            "{say: 'It: waits', claim: converged}\n  - pause:\n  - note: done",
        ),
        format!("seed: 7\nkeys: [price]\n{ANSWER}"),
        format!("seed: 0\n{ANSWER}"),
        changed_copy("Two of three are not enough", "Ann's answer"),
        changed_copy(&CHALLENGE[before..after], ""),
        changed_copy(
            "{write: one, read: quorum}",
            "{read: 'quorum',   write: one}",
        ),
    ] {
        assert_eq!(
            grade(&text).result,
            GradeResult::Pass,
            "{text}{:?}",
            grade(&text)
        );
    }
}

#[test]
fn a_changed_section_is_refused_with_its_setting_and_line() {
    for (old, new, line, name) in [
        (
            "read: quorum",
            "read: one",
            16,
            "cluster.replication.leaderless.read",
        ),
        (
            ", read: quorum",
            "",
            16,
            "cluster.replication.leaderless.read",
        ),
        (
            "lima, pune]",
            "lima, pune, rome]",
            15,
            "cluster.replicas[4]",
        ),
        ("600ms", "9s", 17, "network.latency.uniform.max"),
        ("at: lima}", "at: lima, level: one}", 18, "clients[2].level"),
        ("price: 10", "price: 9", 19, "data.price"),
        ("moves: 3", "moves: 4", 6, "play.moves"),
        ("stale: true", "stale: false", 5, "play.reached.stale"),
        ("data:", "system: redis\ndata:", 19, "system"),
        ("data:", "workload: {rate: 1/s}\ndata:", 19, "workload"),
        ("data:", "seed: 8\ndata:", 19, "seed"),
        ("data:", "keys: [price, other]\ndata:", 19, "other"),
    ] {
        assert_refused(&grade(&changed_copy(old, new)), line, name);
    }
}

#[test]
fn a_forbidden_step_is_refused_with_its_name_and_line_even_after_the_goal() {
    for (step, name) in [
        ("crash: lima", "crash"),
        ("set: {read: one}", "set"),
        ("join: {name: eve}", "join"),
        ("new_key: other", "new_key"),
        ("partition: {between: [oslo, lima]}", "partition"),
        ("delete: {key: price}", "delete"),
        ("compare: {set: [levels=one], words: ONE}", "compare"),
        ("read: {key: price, level: one}", "level"),
        ("write: {key: price, value: 1, stamp: 9s}", "stamp"),
        ("write: {key: price, value: 1, context: none}", "context"),
        ("write: {key: other, value: 1}", "other"),
        ("read: {key: other}", "other"),
        ("read: {key: price, at: rome}", "rome"),
        ("{<<: {crash: lima}}", "<<"),
    ] {
        assert_refused(&grade(&format!("{ANSWER}  - {step}\n")), 6, name);
    }
}

#[test]
fn a_listed_action_cannot_bring_settings_of_its_own() {
    let challenge = challenge(
        "title: T\nsystem: redis\ndata: {x: 0}\n\
         play: {goal: G, reached: {stale_reads: 1}, moves: 3, actions: [write, join, new_key]}",
    );
    for (step, name) in [
        ("write: {key: x, value: 1, wait: {replicas: 1}}", "wait"),
        ("write: {key: x, value: 1, if_absent: true}", "if_absent"),
        ("write: {key: x, value: 1, if_version: last}", "if_version"),
        ("join: {name: eve, timeout: 1ms}", "timeout"),
    ] {
        assert_refused(
            &challenge.grade(format!("- {step}").as_bytes(), SEED),
            1,
            name,
        );
    }
    let allowed = "[join: {name: eve}, new_key: y, write: {by: eve, key: y, value: 1}]";
    let grade = challenge.grade(allowed.as_bytes(), SEED);
    assert_eq!(
        (grade.result, grade.commands, grade.line),
        (GradeResult::Fail, Some(3), None),
        "{grade:?}"
    );
}

#[test]
fn too_many_commands_a_failed_step_an_endless_wait_and_a_missed_goal_fail() {
    for (text, line) in [
        (format!("{ANSWER}  - heal: all\n"), Some(6)),
        (ANSWER.replace("isolate: oslo", "heal: all"), Some(2)),
        (ANSWER.replace("1s", "3650d"), Some(4)),
        (
            ANSWER.replace(
                "pause: 1s",
                "{until: {all: [settled, {stale_reads: 9}]}, within: 3650d}",
            ),
            Some(4),
        ),
        (ANSWER.replace("isolate: oslo", "say: Nothing"), None),
    ] {
        let grade = grade(&text);
        assert_eq!(
            (grade.result, grade.line),
            (GradeResult::Fail, line),
            "{text}{grade:?}"
        );
    }
}

#[test]
fn the_goal_counts_at_any_moment() {
    let challenge = challenge(&CHALLENGE.replace("moves: 3", "moves: 4"));
    let fresh_read_at_last =
        format!("{ANSWER}  - read: {{key: price, at: oslo}}\n  - pause: 3650d\n");
    assert_eq!(
        challenge.grade(fresh_read_at_last.as_bytes(), SEED).result,
        GradeResult::Pass
    );
}

#[test]
fn files_that_are_no_scripts_are_refused() {
    let aliases = format!(
        "- say: &a {}\n{}",
        "a".repeat(400_000),
        "- say: *a\n".repeat(30_000)
    );
    let texts = [
        "",
        "# none",
        "hello",
        "script: []",
        "script: {a: b}",
        "- 3",
        "- [",
        "\0",
        &aliases,
    ];
    for text in texts
        .map(str::as_bytes)
        .into_iter()
        .chain([&b"\xff\xfe"[..]])
    {
        assert_eq!(
            challenge(CHALLENGE).grade(text, SEED).result,
            GradeResult::Refused
        );
    }
}

#[test]
fn a_seed_follows_from_the_name_and_the_seed_of_the_challenge() {
    let first = challenge(CHALLENGE);
    let second = challenge(&format!("{CHALLENGE}seed: 1"));
    assert_eq!(
        first.student_seed("Zo\u{eb}"),
        first.student_seed("zoe\u{308}")
    );
    assert_ne!(first.student_seed("ann"), first.student_seed("nan"));
    assert_ne!(first.student_seed("ann"), second.student_seed("ann"));
}

#[test]
fn a_saved_session_gets_the_verdict_of_the_screen() {
    for (name, lines, verdict, result) in [
        (
            "reached",
            "crash\np\nw\nwait 1s\n2\nr level=one\nr\nwait 9s\nw\n",
            "Reached",
            "pass",
        ),
        (
            "waiting",
            "p\nw\nwait 1s\n2\nr\n",
            "reaches the goal by itself",
            "pass",
        ),
        (
            "missed",
            "w\nwait 1s\n2\nr\nwait 9s\nr\n",
            "does not reach",
            "fail",
        ),
    ] {
        let folder = folder(name, &[]);
        let screen = stdout(&laggard(
            &folder,
            "--linear challenge.yaml --seed 0",
            &format!("{lines}save\n"),
        ));
        assert!(screen.contains(verdict), "{screen}");
        let graded = laggard(&folder, "grade challenge.yaml . --seed 0 --format csv", "");
        assert_eq!(
            (column(&graded, 3), column(&graded, 4)),
            (vec![result.into()], vec!["3".into()])
        );
        let other_seed = laggard(&folder, "grade challenge.yaml . --format csv", "");
        assert_eq!(column(&other_seed, 3), ["refused"]);
    }
}

#[test]
fn rows_have_the_order_of_the_arguments_on_any_number_of_threads() {
    let names: Vec<String> = (100..200)
        .map(|number| format!("all/{number}.yaml"))
        .collect();
    let texts = [ANSWER, "- pause: 1s", "- crash: oslo"];
    let mut files: Vec<(&str, &str)> = names
        .iter()
        .map(String::as_str)
        .zip(texts.into_iter().cycle())
        .collect();
    files.extend([
        ("zed.yml", ANSWER),
        ("all/.hidden.yaml", ""),
        ("all/notes.txt", ""),
    ]);
    let folder = folder("order", &files);
    let run = |threads| {
        laggard(
            &folder,
            &format!("grade challenge.yaml zed.yml all --format csv --threads {threads}"),
            "",
        )
    };
    let one = run(1);
    let many = run(4);
    assert_eq!((&one.stdout, one.status.code()), (&many.stdout, Some(1)));
    assert_eq!(column(&one, 1)[..3], ["zed", "100", "101"]);
    let results = ["pass"]
        .into_iter()
        .chain(["pass", "fail", "refused"].into_iter().cycle().take(100));
    assert_eq!(column(&one, 3), results.collect::<Vec<_>>());
    assert!(String::from_utf8_lossy(&one.stderr).contains("notes.txt"));
}

#[test]
fn a_journal_among_the_submissions_has_a_row_and_fails_the_run() {
    let folder = folder(
        "journal",
        &[("all/ann.yaml", ANSWER), ("all/ben.journal", ANSWER)],
    );
    let output = laggard(&folder, "grade challenge.yaml all --format csv", "");
    assert_eq!(column(&output, 3), ["pass", "refused"]);
    assert_eq!(output.status.code(), Some(1));
}

#[test]
fn printed_seeds_are_those_of_files_or_folders() {
    let folder = folder(
        "seeds",
        &[("ann/answer.yaml", ANSWER), ("ben/answer.yaml", ANSWER)],
    );
    let printed = column(
        &laggard(
            &folder,
            "grade challenge.yaml --format csv --seeds ann ben answer",
            "",
        ),
        1,
    );
    let by_folder = laggard(
        &folder,
        "grade challenge.yaml . --names folder --format csv",
        "",
    );
    assert_eq!(
        (&column(&by_folder, 2)[..], by_folder.status.code()),
        (&printed[..2], Some(0))
    );
    let by_file = laggard(&folder, "grade challenge.yaml . --format csv", "");
    assert_eq!(column(&by_file, 2), [&*printed[2]; 2]);
    assert!(by_folder.stderr.is_empty() && !by_file.stderr.is_empty());
}

#[test]
fn a_wrong_challenge_or_argument_ends_with_2_and_no_results() {
    let level = "title: T\nscript: [write: {key: x, value: 1}]\n\
        play: {goal: G, reached: diverged, moves: 1, allow: [drop], least: 1, debrief: D}";
    let folder = folder(
        "wrong",
        &[
            ("ann.yaml", ANSWER),
            ("level.yaml", level),
            ("none/a.txt", ""),
        ],
    );
    for (arguments, printed) in [
        ("level.yaml ann.yaml", "laggard play"),
        ("split-brain ann.yaml", "not a challenge"),
        ("gossip ann.yaml", "no problems"),
        ("part9 ann.yaml", "part1, part2"),
        ("ann.yaml challenge.yaml", "title"),
        ("challenge.yaml ann.yaml ben.yaml", "ben.yaml"),
        ("challenge.yaml none", "no submission"),
    ] {
        let output = laggard(&folder, &format!("grade {arguments}"), "");
        assert_eq!(
            (output.status.code(), &*stdout(&output)),
            (Some(2), ""),
            "{arguments}"
        );
        assert!(
            String::from_utf8_lossy(&output.stderr).contains(printed),
            "{output:?}"
        );
    }
}

#[cfg(unix)]
#[test]
fn names_of_files_reach_no_terminal_and_no_formula() {
    let folder = folder(
        "names",
        &[
            ("=1+1;@x.yaml", ANSWER),
            ("a\u{1b}[2J\n\u{202e}.yaml", "\"\\e\": 1"),
        ],
    );
    std::os::unix::fs::symlink("/dev/zero", folder.join("endless.yaml")).expect("a link");
    let csv = laggard(&folder, "grade challenge.yaml . --format csv", "");
    assert_eq!(
        (&*column(&csv, 1)[0], column(&csv, 3).join(" ")),
        ("'=1+1;'@x", "pass refused refused".into())
    );
    let table = stdout(&laggard(&folder, "grade challenge.yaml .", ""));
    assert!(
        table.lines().count() == 6 && !table.contains(['\u{1b}', '\u{202e}']),
        "{table}"
    );
}
