//! Tests of shard files: killed processes, damaged files, concurrent attempts and merging.

use std::{
    fs,
    io::{BufRead as _, BufReader},
    path::PathBuf,
    process::{Child, Stdio},
    thread,
    time::Duration,
};

use rand::RngExt as _;
use rustix::process::{Pid, Signal, kill_process};

use crate::{
    binary::raw_command,
    many_runs::{SWEEP, output, printed},
};

fn empty_folder(name: &str) -> String {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR"))
        .join("many-runs")
        .join(name);
    drop(fs::remove_dir_all(&folder));
    fs::create_dir_all(&folder).expect("a folder");
    folder.to_str().expect("a path").to_owned()
}

fn files(folder: &str, ending: &str) -> Vec<PathBuf> {
    let all = fs::read_dir(folder)
        .expect("a folder")
        .flatten()
        .map(|entry| entry.path());
    let mut files: Vec<PathBuf> = all
        .filter(|path| path.extension().is_some_and(|own| own == ending))
        .collect();
    files.sort();
    files
}

fn start(arguments: &[&[&str]]) -> Child {
    raw_command()
        .args(arguments.concat())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .expect("a program")
}

/// Returns once a part file has this many bytes, or the program has ended.
fn wait_for_part(child: &mut Child, folder: &str, bytes: usize) {
    let is_there = |part: &PathBuf| fs::metadata(part).is_ok_and(|part| part.len() >= bytes as u64);
    while !files(folder, "part").iter().any(is_there)
        && child.try_wait().expect("a status").is_none()
    {
        thread::sleep(Duration::from_micros(200));
    }
}

#[test]
#[ignore = "slow"]
fn killed_at_ten_moments_and_cut_into_seven_shards_a_sweep_has_the_same_bytes() {
    let folder = empty_folder("killed");
    let seeds = ["--seeds", "3..2000"];
    let whole = printed(&[&SWEEP, &seeds, &["--format", "json"]]);
    let mut rng = laggard_testkit::rng();
    // Shards are numbered from 1, as in GNU parallel. Each shard is killed ten times during the
    // first four fifths of its work.
    for index in 1..=7 {
        let shard = ["--shard", &format!("{index}/7"), "--checkpoint", &folder];
        let mut moments: Vec<usize> = (0..10)
            .map(|_| rng.random_range(0..whole.len() / 9))
            .collect();
        moments.sort_unstable();
        for bytes in moments {
            let mut child = start(&[&SWEEP, &seeds, &shard]);
            wait_for_part(&mut child, &folder, bytes);
            child.kill().and_then(|()| child.wait()).expect("an end");
        }
        assert_eq!(printed(&[&SWEEP, &seeds, &shard]), "");
    }
    assert_eq!(files(&folder, "part"), [] as [PathBuf; 0]);
    let mut shards = files(&folder, "jsonl");
    let shuffled: Vec<PathBuf> = (1..=7)
        .rev()
        .map(|left| shards.swap_remove(rng.random_range(0..left)))
        .collect();
    let shuffled: Vec<&str> = shuffled.iter().filter_map(|path| path.to_str()).collect();
    assert!(printed(&[&["sweep", "merge", "--format", "json"], &shuffled]) == whole);
    for format in ["text", "csv"] {
        assert!(
            printed(&[&["sweep", "merge", &folder, "--format", format]])
                == printed(&[&SWEEP, &seeds, &["--format", format]])
        );
    }
}

#[test]
fn an_attempt_keeps_the_whole_rows_of_the_longest_part_and_plays_the_rest() {
    let folder = empty_folder("parts");
    let arguments: [&[&str]; 2] = [
        &SWEEP,
        &[
            "--seeds",
            "1..5",
            "--format",
            "json",
            "--checkpoint",
            &folder,
        ],
    ];
    let whole = printed(&arguments);
    let complete = files(&folder, "jsonl").remove(0);
    let lines: Vec<&str> = whole.split_inclusive('\n').collect();
    // No run produces this count, so it shows that the row was kept and not played again.
    let marked = whole.replacen("\"split_brain\":0", "\"split_brain\":7", 1);
    let torn = &marked[..lines[..6].concat().len() + 40];
    let with_zeros = format!("{}{}", lines[..2].concat(), "\0".repeat(9_000));
    let with_gap = [&lines[..3], &lines[4..]].concat().concat();
    for (name, text) in [("a", torn), ("b", &with_zeros), ("c", &with_gap), ("d", "")] {
        fs::write(complete.with_extension(format!("jsonl.{name}.part")), text).expect("a file");
    }
    fs::remove_file(&complete).expect("a file");
    assert_eq!(printed(&arguments), marked);
    assert_eq!(
        printed(&arguments),
        marked,
        "a complete shard is not played again"
    );
    assert_eq!(fs::read_dir(&folder).expect("a folder").count(), 1);
}

#[test]
fn attempts_at_the_same_time_all_succeed_and_leave_one_file() {
    let folder = empty_folder("rivals");
    let shard = ["--seeds", "1..200", "--shard", "1/2"];
    let rivals: Vec<Child> = (0..4)
        .map(|_| start(&[&SWEEP, &shard, &["--checkpoint", &folder]]))
        .collect();
    for mut rival in rivals {
        assert!(rival.wait().expect("an end").success());
    }
    let written: Vec<String> = files(&folder, "jsonl")
        .iter()
        .flat_map(fs::read_to_string)
        .collect();
    assert!(written == [printed(&[&SWEEP, &shard])]);
}

#[test]
fn a_signal_never_ends_a_shard_with_0() {
    for (signal, code) in [(Signal::TERM, 143), (Signal::INT, 130)] {
        let folder = empty_folder(&format!("signal-{code}"));
        let mut child = start(&[
            &SWEEP,
            &["--seeds", "1..999999999", "--checkpoint", &folder],
        ]);
        wait_for_part(&mut child, &folder, 1);
        for signal in [Signal::CONT, signal] {
            kill_process(Pid::from_child(&child), signal).expect("a process");
        }
        assert_eq!(child.wait().expect("an end").code(), Some(code));
        assert_eq!(
            (files(&folder, "jsonl").len(), files(&folder, "part").len()),
            (0, 1)
        );
    }
}

#[test]
fn a_closed_pipe_ends_a_shard_quietly_and_a_folder_that_cannot_be_made_is_worth_a_second_try() {
    let mut child = raw_command()
        .args(SWEEP)
        .args(["--seeds", "1..999999999", "--shard", "0/2"])
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("a program");
    let first = BufReader::new(child.stdout.take().expect("a pipe"))
        .lines()
        .next()
        .expect("a line")
        .expect("text");
    assert!(first.starts_with("{\"seed\":2,"), "{first}");
    assert_eq!(child.wait_with_output().expect("an end").stderr, b"");
    if let Ok(full) = fs::File::create("/dev/full") {
        let status = raw_command()
            .args(SWEEP)
            .args(["--shard", "0/2"])
            .stdout(full)
            .stderr(Stdio::null())
            .status();
        assert_eq!(status.expect("a program").code(), Some(1));
    }
    assert_eq!(
        output(&[&SWEEP, &["--checkpoint", "Cargo.toml/results"]])
            .status
            .code(),
        Some(1)
    );
}
