//! Each floor of the house imports only lower ones, every file says what it is, no test is random from day to day, and the
//! ground that all stands on does not grow unseen.

#[path = "floors/circles.rs"]
mod circles;

use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
    process::Command,
};

/// The roots of the two crates: the rooms are listed there.
const ROOTS: [&str; 2] = ["lib", "engine"];

/// The rooms from the ground up; a room may use its own floor's earlier entries' floors only where listed.
const FLOORS: [&[&str]; 8] = [
    &["base", "system", "terminal"],
    &["data", "net", "action"],
    &["protocol", "session", "scenario"],
    &["sim"],
    &["check", "timeline"],
    &[
        "lab",
        "histories",
        "export",
        "sentences",
        "statistics",
        "latencies",
    ],
    &["tui", "serve", "classroom", "sweep"],
    &["cli", "main"],
];

/// Neighbours on one floor that may be used, and by whom.
const BESIDE: [(&str, &[&str]); 7] = [
    ("terminal", &["base", "system"]),
    ("export", &["lab", "histories", "sentences"]),
    ("lab", &["sentences", "statistics", "latencies"]),
    ("action", &["data", "net"]),
    ("scenario", &["protocol"]),
    ("classroom", &["tui"]),
    ("timeline", &["check"]),
];

/// Two rooms go through several floors: a protocol has one folder with everything about it, and so has the class. A file or
/// folder of this name inside such a room stands where the other room does.
const KINDS: [(&str, &str, &str); 10] = [
    ("protocol", "table", "action"),
    ("protocol", "policy", "action"),
    ("protocol", "preset_config", "scenario"),
    ("protocol", "quiescence", "sim"),
    ("classroom", "participants", "lab"),
    ("classroom", "speaker_notes", "lab"),
    ("classroom", "course", "lab"),
    ("classroom", "bookmark", "tui"),
    ("classroom", "speaker_screen", "tui"),
    ("classroom", "phones", "serve"),
];

fn floor(room: &str) -> Option<usize> {
    FLOORS.iter().position(|rooms| rooms.contains(&room))
}

/// The room where the file at `place` stands, or what a path names.
fn room(place: &[String]) -> &str {
    let Some((room, inside)) = place.split_first() else {
        return "lib";
    };
    let kind = KINDS
        .iter()
        .find(|(folder, kind, _)| room == folder && inside.iter().any(|part| part == kind));
    kind.map_or(room, |(.., room)| room)
}

/// What is wrong if one who stands in `own` imports from `other`.
fn wrong(own: &str, other: &str) -> Option<String> {
    let (mine, theirs) = (floor(own)?, floor(other)?);
    let beside = || {
        BESIDE
            .iter()
            .any(|(name, rooms)| *name == own && rooms.contains(&other))
    };
    let is_wrong = theirs > mine || theirs == mine && other != own && !beside();
    is_wrong
        .then(|| format!("stands in {own} on floor {mine} and imports {other} of floor {theirs}"))
}

fn sources(folder: &Path, found: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(folder).expect("a folder of sources").flatten() {
        let path = entry.path();
        if path.is_dir() {
            sources(&path, found);
        } else if path.extension().is_some_and(|ending| ending == "rs") {
            found.push(path);
        }
    }
}

fn all() -> Vec<(String, PathBuf, String)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let mut paths = Vec::new();
    sources(&root, &mut paths);
    paths.sort();
    let read = |path: PathBuf| {
        let inside = path.strip_prefix(&root).expect("below src").to_owned();
        let first = inside
            .components()
            .next()
            .expect("a name")
            .as_os_str()
            .to_string_lossy()
            .into_owned();
        let name = first.trim_end_matches(".rs").to_owned();
        let text = fs::read_to_string(&path).expect("readable");
        (name, inside, text)
    };
    paths.into_iter().map(read).collect()
}

/// What a source names as `crate::…`, each thing of a nested `crate::{…}` by itself.
fn named(text: &str) -> Vec<Vec<String>> {
    let mut named = Vec::new();
    for (start, _) in text.match_indices("crate::") {
        // What each open brace stands behind, and the path that is being read.
        let (mut before, mut path) = (Vec::new(), vec![String::new()]);
        for c in text[start + "crate::".len()..].chars() {
            match c {
                '{' => before.push(path.clone()),
                ',' | '}' if !before.is_empty() => {
                    named.push(std::mem::replace(
                        &mut path,
                        before[before.len() - 1].clone(),
                    ));
                    if c == '}' {
                        before.pop();
                    }
                }
                ':' if path.last().is_some_and(|part| !part.is_empty()) => path.push(String::new()),
                c if c.is_alphanumeric() || "_$".contains(c) => {
                    path.last_mut().expect("a part").push(c);
                }
                c if c == ':' || c.is_whitespace() && !before.is_empty() => {}
                _ => break,
            }
            if c == '}' && before.is_empty() {
                break;
            }
        }
        named.push(path);
    }
    // What stands before a brace is no path by itself.
    named.retain(|path| path.last().is_some_and(|part| !part.is_empty()));
    named
}

#[test]
fn imports_point_downward() {
    let mut found = Vec::new();
    for (_, path, text) in all() {
        let place: Vec<String> = path
            .with_extension("")
            .iter()
            .map(|part| part.to_string_lossy().into_owned())
            .collect();
        for other in named(&text) {
            let wrong = wrong(room(&place), room(&other));
            found.extend(
                wrong.map(|wrong| format!("src/{} {wrong}: {}", path.display(), other.join("::"))),
            );
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn every_room_has_a_floor_and_every_file_says_what_it_is() {
    for (room, path, text) in all() {
        assert!(
            ROOTS.contains(&&*room) || floor(&room).is_some(),
            "{room} stands on no floor of this test"
        );
        assert!(
            text.starts_with("//!"),
            "src/{} does not open with what it is",
            path.display()
        );
    }
}

/// So that the program is a build away wherever one folder has an answer.
#[test]
fn systems_differ_in_one_room() {
    let own = [
        "rustix::",
        "signal_hook",
        "std::os::",
        "cfg(unix)",
        "cfg(windows)",
        "target_os",
    ];
    for (room, path, text) in all().into_iter().filter(|(room, ..)| room != "system") {
        let found = own
            .iter()
            .find(|own| text.contains(**own) && !path.ends_with("tests.rs"));
        assert_eq!(
            found,
            None,
            "src/{} belongs in src/system ({room})",
            path.display()
        );
    }
}

#[test]
fn the_reader_of_imports_sees_nested_lists() {
    let text = "use crate::{\n    base::{A, B},\n    sim,\n    protocol::chain::{policy::C, D},\n};\nfn f() { crate::net::g() }";
    let named: BTreeSet<String> = named(text)
        .iter()
        .map(|path| room(path).to_owned())
        .collect();
    assert_eq!(
        named.iter().collect::<Vec<_>>(),
        ["action", "base", "net", "protocol", "sim"]
    );
}

/// Property tests that name no seed take it from `.cargo/config.toml`, so that a test is not random from day to day.
#[test]
fn property_tests_draw_the_same_cases_every_day() {
    let seed = proptest::test_runner::Config::default().rng_seed;
    assert!(
        matches!(seed, proptest::test_runner::RngSeed::Fixed(_)),
        "{seed}: run by cargo from within the repository, or with PROPTEST_RNG_SEED"
    );
}

/// Packages that a clean build compiles, our own two included.
const PACKAGES: usize = 119;

#[test]
fn a_clean_build_compiles_no_more_packages_than_it_did() {
    let tree = "tree --locked --edges normal,build --target x86_64-unknown-linux-gnu --prefix none --format {p}";
    let output = Command::new(env!("CARGO"))
        .args(tree.split(' '))
        .output()
        .expect("cargo");
    assert!(output.status.success(), "{output:?}");
    let told = String::from_utf8(output.stdout).expect("UTF-8");
    let packages: BTreeSet<Vec<&str>> = told
        .lines()
        .map(|line| line.split(' ').take(2).collect())
        .collect();
    let now = packages.len();
    assert!(
        now <= PACKAGES + PACKAGES / 10,
        "a clean build compiled {PACKAGES} packages and compiles {now} now: are they worth the wait?"
    );
}
