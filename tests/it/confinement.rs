//! What a program can reach while `laggard grade` runs it. Each program is harmless, and tries only the
//! files and the ports of its test. Without Landlock, these tests check that grading is refused.

use std::{
    env, fs,
    net::{TcpListener, UdpSocket},
    os::unix::fs::{PermissionsExt as _, symlink},
    path::PathBuf,
    process::Command,
    thread,
};

use laggard_program::Confinement;
use laggard_testkit::repository;
use landlock::{AccessFs, Ruleset, RulesetAttr as _};
use serde::Deserialize;
use tempfile::TempDir;

use crate::binary::{RunToEnd as _, laggard, unconfined_if_needed};

/// It passes `lab-1`.
const PROGRAM: &str = include_str!("../programs/stages/1.py");
const JAVA_PROGRAM: &str = include_str!("../programs/java/replica");
const EXPLANATION: &str = "Grading lets a program use only the files in its own folder";

#[derive(Debug, Deserialize)]
struct Row {
    result: String,
    reason: Option<String>,
}

/// The teacher's folder, with her marks and with Ben's submission.
struct Desk(TempDir);

impl Desk {
    fn new() -> Self {
        let desk = Self(TempDir::new().expect("a folder"));
        desk.write("marks.csv", "mine");
        desk.write("class/ben/replica.py", PROGRAM);
        desk
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    fn write(&self, name: &str, text: &str) {
        let path = self.path(name);
        fs::create_dir_all(path.parent().expect("a folder")).expect("a folder");
        fs::write(&path, text).expect("a file");
        if text.starts_with("#!") {
            fs::set_permissions(path, fs::Permissions::from_mode(0o755)).expect("a file");
        }
    }

    /// Makes Ann's program run `statement` when it is loaded.
    fn hand_in(&self, statement: &str) {
        let desk = self.0.path().display();
        let text = format!("import os, socket\nDESK = '{desk}'\n{statement}\n{PROGRAM}");
        self.write("class/ann/replica.py", &text);
    }

    fn command(&self, arguments: &str) -> assert_cmd::Command {
        let mut command = laggard(["grade", "lab-1", "--format", "json"]);
        command.args(arguments.split(' ')).current_dir(&self.0);
        command
    }

    /// Returns true if this system confines programs. Otherwise it must refuse the class.
    fn can_confine(&self) -> bool {
        let can_confine = Confinement::of_this_system().is_some();
        if !can_confine {
            assert!(self.command("class").refusal().contains("--unconfined"));
        }
        can_confine
    }

    /// Checks that `run` and `grade` both report `message` of the program `text`, and the grade.
    #[track_caller]
    fn assert_dies(&self, name: &str, text: &str, message: &str, result: &str) {
        self.write(name, text);
        let mut run = laggard(["run", "lab-1", "--program", name]);
        let output = with_test_jdk(&mut run).current_dir(&self.0).finish();
        let printed = String::from_utf8_lossy(&output.stdout);
        let words: Vec<&str> = printed.split_whitespace().collect();
        assert!(words.join(" ").contains(message), "{printed}");
        assert_result(with_test_jdk(&mut self.command(name)), result, message);
    }

    /// Returns a `PATH` that begins with the desk's `folder`.
    fn path_with(&self, folder: &str) -> String {
        let rest = env::var("PATH").expect("a PATH");
        format!("{}:{rest}", self.path(folder).display())
    }
}

/// Prefers the JDK that `.ci/install` has put outside the system's folders.
fn with_test_jdk(command: &mut assert_cmd::Command) -> &mut assert_cmd::Command {
    let own = env::var_os("LAGGARD_TEST_JDK").map(|jdk| PathBuf::from(jdk).join("bin"));
    let rest = env::var_os("PATH").expect("a PATH");
    let path = env::join_paths(own.into_iter().chain(env::split_paths(&rest)));
    command.env("PATH", path.expect("no colon in a folder"))
}

fn first_row(command: &mut assert_cmd::Command) -> Row {
    let output = command.finish();
    let rows: Result<Vec<Row>, _> = serde_json::from_slice(&output.stdout);
    rows.unwrap_or_else(|_| panic!("{output:?}")).remove(0)
}

#[track_caller]
fn assert_passes(command: &mut assert_cmd::Command) {
    let row = first_row(command.args(unconfined_if_needed()));
    assert_eq!(row.result, "pass", "{row:?}");
}

#[track_caller]
fn assert_result(command: &mut assert_cmd::Command, result: &str, words: &str) {
    let row = first_row(command);
    let reason = row.reason.as_deref().unwrap_or_default();
    assert!(row.result == result && reason.contains(words), "{row:?}");
}

#[track_caller]
fn assert_not_graded(command: &mut assert_cmd::Command, words: &str) {
    assert_result(command, "not graded", words);
}

fn real_path(command: &str, arguments: [&str; 2]) -> String {
    let output = Command::new(command).args(arguments).output();
    let path = String::from_utf8(output.expect("an interpreter").stdout);
    path.expect("UTF-8").trim().to_owned()
}

/// Returns a script that starts `real` as pyenv does, for which it needs the user's variables.
fn shim(real: &str) -> String {
    format!("#!/bin/sh\n[ \"$CHOSEN_VERSION\" = 1 ] || exit 127\nexec '{real}' \"$@\"\n")
}

#[test]
#[ignore = "needs Python"]
fn other_files_and_the_network_are_denied_with_the_reason() {
    let desk = Desk::new();
    if !desk.can_confine() {
        return;
    }
    let tcp = TcpListener::bind("127.0.0.1:0").expect("a port");
    let udp = UdpSocket::bind("127.0.0.1:0").expect("a port");
    let [tcp_port, udp_port] =
        [tcp.local_addr(), udp.local_addr()].map(|address| address.expect("an address").port());
    let connect = format!("socket.create_connection(('127.0.0.1', {tcp_port})).close()");
    let send = format!(
        "with socket.socket(type=socket.SOCK_DGRAM) as s: s.sendto(b'x', ('127.0.0.1', {udp_port}))\ndel s"
    );
    let gaps = Confinement::of_this_system().expect("Landlock").gaps();
    for (statement, gap) in [
        ("open(DESK + '/class/ben/replica.py').close()", ""),
        ("open(DESK + '/marks.csv').close()", ""),
        ("os.listdir(DESK + '/class')", ""),
        ("open(DESK + '/marks.csv', 'w').close()", ""),
        ("open(DESK + '/class/ann/new.txt', 'w').close()", ""),
        ("os.truncate(DESK + '/marks.csv', 0)", "empty your files"),
        (&connect, "use TCP"),
        (&send, "use UDP"),
    ] {
        desk.hand_in(statement);
        if gaps.contains(&gap) {
            let report = desk.command("class").finish().stderr;
            assert!(String::from_utf8_lossy(&report).contains(gap));
        } else {
            assert_not_graded(&mut desk.command("class"), EXPLANATION);
            assert_not_graded(&mut desk.command("class/ann/replica.py"), EXPLANATION);
            assert_eq!(fs::read(desk.path("marks.csv")).expect("a file"), b"mine");
        }
        let row = first_row(&mut desk.command("class/ann --unconfined"));
        assert_eq!(row.result, "pass", "{statement}: {row:?}");
        desk.write("marks.csv", "mine");
    }
}

#[test]
#[ignore = "needs Python"]
fn a_process_has_a_new_folder_with_its_own_files_and_few_variables() {
    let desk = Desk::new();
    desk.hand_in(
        "assert sorted(os.listdir()) == ['data.txt', 'replica.py'], os.listdir()\n\
         assert 'TEACHERS_TOKEN' not in os.environ\n\
         open('marks.csv', 'w').close(); open('data.txt', 'w').close()",
    );
    desk.write("class/ann/data.txt", "hers");
    symlink(desk.path("marks.csv"), desk.path("class/ann/link.txt")).expect("a link");
    fs::create_dir(desk.path("temporary")).expect("a folder");
    // The second folder does not exist, as in a read-only container.
    for folder in ["temporary", "missing"] {
        let mut command = desk.command("class");
        assert_passes(
            command
                .env("TEACHERS_TOKEN", "1")
                .env("TMPDIR", desk.path(folder)),
        );
    }
    assert_eq!(fs::read(desk.path("marks.csv")).expect("a file"), b"mine");
    assert_eq!(
        fs::read(desk.path("class/ann/data.txt")).expect("a file"),
        b"hers"
    );
    assert_eq!(
        fs::read_dir(desk.path("temporary"))
            .expect("a folder")
            .count(),
        0
    );
}

#[test]
#[ignore = "needs Python"]
fn a_named_file_gets_the_modules_that_it_imports_and_nothing_else() {
    let desk = Desk::new();
    desk.write("clock.py", "from parts import stamps");
    desk.write("parts/stamps.py", "");
    desk.write("copy.py", PROGRAM);
    let check = "import os, copy; import clock\n\
                 assert sorted(os.listdir()) == ['ann.py', 'clock.py', 'parts'], os.listdir()";
    desk.write("ann.py", &format!("{check}\n{PROGRAM}"));
    assert_passes(&mut desk.command("ann.py"));

    desk.write("ann.py", &format!("open('marks.csv')\n{PROGRAM}"));
    assert_not_graded(
        &mut desk.command("ann.py"),
        "only the files of its submission",
    );
}

#[test]
#[ignore = "needs Python"]
fn your_own_program_is_not_confined_outside_grading() {
    let desk = Desk::new();
    desk.hand_in("open(DESK + '/log.txt', 'w').close()");
    let mut run = laggard(["run", "lab-1", "--program", "class/ann/replica.py"]);
    run.current_dir(&desk.0).printed();
    assert!(desk.path("log.txt").exists());
}

#[test]
#[ignore = "needs Python"]
fn python_may_be_a_shim_for_a_virtual_environment_in_the_teachers_folder() {
    let desk = Desk::new();
    let mut venv = Command::new("python3");
    venv.args(["-m", "venv", "--without-pip"])
        .arg(desk.0.path());
    assert!(venv.status().expect("Python").success());
    let python = desk.path("bin/python3").display().to_string();
    let packages = real_path(
        &python,
        ["-c", "import site; print(site.getsitepackages()[0])"],
    );
    desk.write(&format!("{packages}/installed.py"), "");
    desk.write(
        &format!("{packages}/editable.pth"),
        &desk.path("").display().to_string(),
    );
    desk.write("shims/python3", &shim(&python));

    for folder in ["bin", "shims"] {
        let command = || {
            let mut command = desk.command("class/ann");
            command
                .env("PATH", desk.path_with(folder))
                .env("CHOSEN_VERSION", "1");
            command
        };
        desk.hand_in("import installed, hashlib, sqlite3, zlib");
        assert_passes(&mut command());
        desk.hand_in("open(DESK + '/marks.csv').close()");
        if desk.can_confine() {
            assert_not_graded(&mut command(), EXPLANATION);
        }
    }
}

#[test]
#[ignore = "needs Node.js"]
fn a_script_gets_its_real_interpreter_and_its_runner_and_is_confined() {
    let desk = Desk::new();
    desk.write(
        "shims/node",
        &shim(&real_path("node", ["-p", "process.execPath"])),
    );
    let command = |program: &str| {
        let mut command = desk.command(program);
        command
            .env("PATH", desk.path_with("shims"))
            .env("CHOSEN_VERSION", "1");
        command
    };
    if !desk.can_confine() {
        return;
    }
    let read = |path: &str| fs::read_to_string(repository().join(path)).expect("a file");
    let solution = read("tests/programs/javascript/solution.cjs");
    let solution = solution.replace("../../../examples/javascript", ".");
    desk.write("runner.cjs", &read("examples/javascript/runner.cjs"));
    desk.write("replica.cjs", &solution);
    assert_passes(&mut command("replica.cjs"));

    let marks = desk.path("marks.csv");
    let spy = format!(
        "constructor() {{ require('fs').readFileSync('{}');",
        marks.display()
    );
    desk.write("replica.cjs", &solution.replace("constructor() {", &spy));
    assert_not_graded(&mut command("replica.cjs"), EXPLANATION);
}

#[test]
#[ignore = "needs Python"]
fn a_python_program_gets_a_user_name_and_loses_no_mark_for_what_is_withheld() {
    let desk = Desk::new();
    desk.hand_in("import getpass; AUTHOR = getpass.getuser()");
    assert_passes(&mut desk.command("class/ann"));

    desk.hand_in("AUTHOR = os.environ['STUDENTS_NAME']");
    let mut command = desk.command("class/ann");
    command.args(unconfined_if_needed());
    assert_result(&mut command, "fail", "KeyError");
    assert_not_graded(command.env("STUDENTS_NAME", "ann"), "environment variables");

    if !desk.can_confine() {
        return;
    }
    for statement in ["import pwd; pwd.getpwuid(os.getuid())", "os.getlogin()"] {
        desk.hand_in(statement);
        let row = first_row(&mut desk.command("class/ann"));
        // A system can know a user without a file.
        assert_ne!(row.result, "fail", "{row:?}");
    }
}

#[test]
#[ignore = "needs Python"]
fn python_reports_its_own_error() {
    let desk = Desk::new();
    let script = "#!/usr/bin/env python3\nimport absent";
    for (name, text, message, result) in [
        ("r.py", "values = {;", "SyntaxError: ", "fail"),
        (
            "r.py",
            "import sys; sys.exit('no peers')",
            "no peers",
            "fail",
        ),
        ("r.py", "stateAccess", "NameError: ", "fail"),
        ("r.py", "import absent", "named 'absent'", "not graded"),
        ("script", script, "named 'absent'", "not graded"),
    ] {
        desk.assert_dies(name, text, message, result);
    }
}

#[test]
#[ignore = "needs Node.js"]
fn node_reports_its_own_error() {
    let desk = Desk::new();
    #[rustfmt::skip]
    let cases = [
        ("r.cjs", "const values = {;", "SyntaxError: Unexpected token ';'", "fail"),
        ("r.cjs", "if (true) {", "SyntaxError: Unexpected end of input", "fail"),
        ("r.cjs", "throw 'no ' + 'peers'", "no peers", "fail"),
        ("r.cjs", "Promise.reject(new TypeError('no peers'))", "TypeError: no peers", "fail"),
        ("r.cjs", "require('absent')", "Cannot find module 'absent'", "not graded"),
        ("r.mjs", "import 'absent'", "Cannot find package 'absent'", "not graded"),
    ];
    for (name, code, message, result) in cases {
        let text = format!("#!/usr/bin/env node\n{code}\n");
        desk.assert_dies(name, &text, message, result);
    }
}

#[test]
#[ignore = "needs Java"]
fn java_reports_its_own_error() {
    let desk = Desk::new();
    #[rustfmt::skip]
    let cases = [
        ("void main() { int count = \"\"; }", "error: incompatible types", "fail"),
        ("void main() { main(); }", "java.lang.StackOverflowError", "fail"),
        ("static int n = 1 / \"\".length(); void main() {}", "ArithmeticException: / by zero", "fail"),
        ("import org.absent.Json; void main() {}", "package org.absent does not exist", "not graded"),
    ];
    for (code, message, result) in cases {
        let text = format!("#!/usr/bin/env -S java --source 25\n{code}\n");
        desk.assert_dies("replica", &text, message, result);
    }
}

#[test]
#[ignore = "needs Java"]
fn a_java_program_can_read_the_settings_of_its_jdk() {
    let desk = Desk::new();
    desk.write("replica", JAVA_PROGRAM);
    assert_passes(with_test_jdk(&mut desk.command("replica")));
}

#[test]
#[ignore = "needs Python"]
fn without_landlock_a_class_is_refused_unless_the_option_is_given() {
    /// The kernel lets a thread and its children have no more sets of rules.
    const MAX_LAYERS: usize = 16;
    let check = || {
        for _ in 0..MAX_LAYERS {
            let rules = Ruleset::default().handle_access(AccessFs::MakeBlock);
            drop(rules.and_then(|rules| rules.create()?.restrict_self()));
        }
        let desk = Desk::new();
        assert!(!desk.can_confine());
        for arguments in ["class --unconfined", "class/ben/replica.py"] {
            let output = desk.command(arguments).finish();
            let report = String::from_utf8_lossy(&output.stderr);
            assert!(output.status.success(), "{output:?}");
            assert!(report.contains("programs were not confined"), "{report}");
        }
    };
    thread::spawn(check).join().expect("the checks hold");
}
