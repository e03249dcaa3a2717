//! The real program with `--program`, and `laggard grade lab`.

use std::{fmt::Write as _, fs};

use assert_cmd::Command;
use laggard_program::TEMPLATE;
use tempfile::TempDir;

use crate::binary::{RunToEnd as _, laggard, unconfined_if_needed, without_confinement_warning};

/// A correct replica. Its `on_tick` begins on line 22.
const GOSSIP: &str = "\
import os
class Replica:
    def __init__(self, node):
        self.entries = {}

    def shows(self, key):
        return self.entries[key][2] if key in self.entries else None

    def on_write(self, node, request):
        self.entries[request.key] = (node.now(), node.name, request.value)
        node.reply(request)

    def on_read(self, node, request):
        node.reply(request, self.shows(request.key))

    def on_message(self, node, sender, message):
        for key, entry in message.items():
            self.entries[key] = max(entry, self.entries.get(key, entry))

    # Each peer gets all entries.

    def on_tick(self, node):
        for peer in node.peers:
            node.send(peer, self.entries)
";

const STAGE: &str = "\
title: One write
cluster: {replicas: [oslo, lima]}
network: {latency: 100ms}
script:
  - write: {at: oslo, key: x, value: green}
  - pause: 20s
  - {read: {at: lima, key: x}, claim: {read: last, returns: green}}
";

/// Returns [`GOSSIP`] with `statement` on line 23, at the beginning of `on_tick`.
fn with_statement(statement: &str) -> String {
    let head = "def on_tick(self, node):\n";
    GOSSIP.replace(head, &format!("{head}        {statement}\n"))
}

/// Returns the file name and the text of a program for each kind of failure.
fn failing_programs() -> Vec<(&'static str, String)> {
    let flood = "for _ in range(500): node.send(node.peers[0], {})";
    let shared = GOSSIP.replace("self.entries = {}", "pass\n    entries = {}");
    let irregular = GOSSIP.replace(
        "self.entries = {}",
        "self.entries = {}; self.file = os.open(os.devnull, os.O_RDONLY)",
    );
    vec![
        ("throws.py", with_statement("self.entries['y']")),
        ("syntax.py", with_statement("x = = 1")),
        ("loops.py", with_statement("while True: pass")),
        ("floods.py", with_statement(flood)),
        ("shares.py", shared),
        ("irregular.py", irregular),
        ("exits.py", with_statement("raise SystemExit")),
        ("dies.py", with_statement("os._exit(7)")),
    ]
}

/// A working directory with the preset `stage.yaml`.
struct Folder(TempDir);

impl Folder {
    fn new() -> Self {
        let folder = Self(TempDir::new().expect("a folder"));
        folder.write("stage.yaml", STAGE);
        folder
    }

    fn write(&self, name: &str, text: &str) {
        let path = self.0.path().join(name);
        fs::create_dir_all(path.parent().expect("a folder")).expect("a folder");
        fs::write(path, text).expect("a file");
    }

    fn command(&self, arguments: &str) -> Command {
        let mut command = laggard(shell_words::split(arguments).expect("a command line"));
        command.current_dir(self.0.path());
        if arguments.starts_with("grade") {
            command.args(unconfined_if_needed());
        }
        command
    }

    /// Runs each command line, and returns all that they print, with their exit statuses.
    fn transcript(&self, lines: &[&str]) -> String {
        let mut text = String::new();
        for line in lines {
            let output = self.command(line).finish();
            let errors = String::from_utf8_lossy(&output.stderr);
            let results = String::from_utf8_lossy(&output.stdout);
            let status = output.status.code().expect("an exit status");
            let _ = writeln!(text, "$ laggard {line}\n{errors}{results}[{status}]\n");
        }
        without_confinement_warning(&text.replace("\r\n", "\n"))
    }
}

#[test]
#[ignore = "needs Python"]
fn each_failure_names_its_cause() {
    let folder = Folder::new();
    let mut transcript = String::new();
    for (name, text) in failing_programs() {
        folder.write(name, &text);
        transcript += &folder.transcript(&[&format!("check stage.yaml --program {name}")]);
    }
    insta::assert_snapshot!(transcript);
}

#[test]
#[ignore = "needs Python"]
fn what_cannot_work_is_named_with_its_replacement() {
    let folder = Folder::new();
    folder.write(
        "helper.py",
        "def fail():\n    return 1 + None\nlater = lambda: 1\n",
    );
    let mut transcript = String::new();
    for statement in [
        "import helper; self.later = [helper.later]",
        "self.ids = (n for n in range(9))",
        "self.me = self; self.file = open(os.devnull)",
        "lock = threading.Lock(); lock.acquire(); lock.acquire()",
        "input()",
        "inbox.put(1)",
        "node.send(node.name, self.entries.items())",
        "threading.Timer(1, print).start()",
        "import queue; queue.Queue().get()",
        "import time; time.sleep(1)",
        "import asyncio; asyncio.run(asyncio.sleep(1))",
        "yield",
        "global count; count += 1; self.id = count",
        "next(ids)",
        "Replica.ticks = 1",
        "node.ticks = 1",
        "import helper; helper.fail()",
    ] {
        let globals = "import itertools, queue, threading\ncount, ids, inbox = 0, itertools.count(), queue.Queue()\n";
        folder.write("r.py", &(with_statement(statement) + globals));
        let output = folder.transcript(&["check stage.yaml --program r.py"]);
        let _ = writeln!(
            transcript,
            "{statement}\n{}",
            output.lines().nth(2).unwrap_or(&output)
        );
    }
    insta::assert_snapshot!(transcript);
}

#[test]
#[ignore = "needs Python"]
fn the_standard_library_gives_the_same_run_in_every_process() {
    let folder = Folder::new();
    folder.write("gossip.py", GOSSIP);
    folder.write("ordinary.py", include_str!("../programs/ordinary.py"));
    let run = || folder.transcript(&["run stage.yaml --program ordinary.py --verbose"]);
    let first = run();
    assert!(first.ends_with("[0]\n\n"), "{first}");
    assert!(
        first.contains("a line of the log") && first.contains("UserWarning"),
        "{first}"
    );
    assert_eq!(run(), first);
}

#[cfg(unix)]
#[test]
#[ignore = "needs Python"]
fn a_killed_process_is_inconclusive_and_a_loop_inside_an_operator_is_not() {
    let folder = Folder::new();
    for (statement, is_inconclusive) in [
        ("import signal; signal.raise_signal(signal.SIGKILL)", true),
        ("sum(range(10 ** 15))", false),
    ] {
        folder.write("r.py", &with_statement(statement));
        let program =
            laggard_program::ChildProgram::load(&folder.0.path().join("r.py")).expect("a program");
        let scenario =
            laggard_testkit::programs::with_program(laggard_testkit::scenario(STAGE), program);
        let run = laggard_explain::run(&scenario, scenario.seed, |_, _| {}).timeline;
        let failure = run.simulation().program_failure().expect("a failure");
        assert_eq!(failure.is_inconclusive(), is_inconclusive, "{failure}");
    }
}

#[test]
#[ignore = "needs Python"]
fn every_command_keeps_the_program() {
    let folder = Folder::new();
    folder.write("replica.py", TEMPLATE);
    folder.write("gossip.py", GOSSIP);
    folder.write("throws.py", &with_statement("self.entries['y']"));
    insta::assert_snapshot!(folder.transcript(&[
        "check stage.yaml quorum --program gossip.py",
        "check stage.yaml --program missing.py",
        "check stage.yaml --program replica.py",
        "sweep stage.yaml --program throws.py --seeds 1..3",
        "run stage.yaml --program gossip.py --set cluster.clocks=hlc",
        "run stage.yaml --program replica.py --set cluster.replicas=[oslo,lima,rome] --set cluster.replication.leaderless.timeout=3s",
        "export stage.yaml --program throws.py --format edn",
        "find 'stale read' stage.yaml --program replica.py --runs 20",
        "find 'lost write' stage.yaml --program throws.py -o found.yaml",
        "check found.yaml --program throws.py",
    ]));
}

#[test]
#[ignore = "needs Python"]
fn why_has_the_same_calls_as_text_and_as_json() {
    let folder = Folder::new();
    let stage = STAGE.replace(
        "script:\n",
        "script:\n  - write: {at: lima, key: x, value: blue}\n  - pause: 3s\n",
    );
    folder.write("stage.yaml", &stage);
    folder.write("oldest.py", &GOSSIP.replace("max(", "min("));
    let command = "why stage.yaml --program oldest.py";
    let output = folder.command(&format!("{command} --format json")).finish();
    let answer: serde_json::Value = serde_json::from_slice(&output.stdout).expect("JSON");
    let text = folder.transcript(&[command]);
    let calls = answer["calls"].as_array().expect("a list");
    for call in calls {
        assert!(text.contains(call["text"].as_str().expect("a headline")));
    }
    let loss = calls.iter().find(|call| call["reasons"][0] == "dropped");
    insta::assert_snapshot!(format!("{text}{:#}", loss.expect("a loss")));
}

#[test]
#[ignore = "needs Python"]
fn a_saved_session_needs_its_program_again() {
    let folder = Folder::new();
    folder.write("replica.py", TEMPLATE);
    let mut command = folder.command("--linear --program replica.py");
    let output = command
        .write_stdin("copy-command\nw\nwait 3s\ncopy-command\nsave\n")
        .finish();
    insta::assert_snapshot!(String::from_utf8_lossy(&output.stdout));
}

#[cfg(unix)]
#[test]
#[ignore = "needs Python"]
fn a_bad_submission_does_not_affect_the_others() {
    let folder = Folder::new();
    for (name, text) in failing_programs() {
        folder.write(&format!("class/{name}"), &text);
    }
    let escape = with_statement(r"raise ValueError('\x1b[2J;=1+1')");
    folder.write("class/=escapes.py", &escape);
    folder.write("class/good one.py", GOSSIP);
    folder.write("class/template.py", TEMPLATE);
    folder.write("class/script.sh", "#!/bin/sh\ntouch mark\n");
    folder.write("stages.txt", "stage.yaml\n");
    insta::assert_snapshot!(folder.transcript(&[
        "grade stages.txt class --seed 2027 --format csv",
        "grade lab class/template.py",
        "grade lab 'class/good one.py'",
    ]));
}
