//! What each version has stored still opens, whole, and its story does not change in silence.
//! `tests/stored/README.md` explains the folders, and what to do if a test here fails.

use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
    sync::Arc,
};

use laggard_history::fnv1a_32;
use laggard_session::{
    AutoPause, JournalFolder, JournalWriter, SessionOptions, spawn_with_journal,
};
use laggard_support::files::{has_extension, list_folder};
use laggard_testkit::{preset_names, repository};
use laggard_view::{ClockState, StatusMessage};
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::Value as Json;
use tempfile::TempDir;

use crate::binary::{RunToEnd as _, laggard};

const VERSION: &str = env!("CARGO_PKG_VERSION");

/// A story that today's rules tell otherwise than the version that stored it.
#[derive(Deserialize)]
struct ChangedStory {
    now: String,
    /// Words of the entry in `CHANGELOG.md` that explains the change.
    changelog: String,
}

/// Returns the folder of each version.
pub(crate) fn stored_folders() -> Vec<PathBuf> {
    let mut folders = paths_in(&repository().join("tests/stored"));
    folders.retain(|path| path.is_dir());
    folders
}

fn paths_in(folder: &Path) -> Vec<PathBuf> {
    let entries = list_folder(folder).unwrap_or_default();
    entries.iter().map(fs::DirEntry::path).collect()
}

fn name_of(path: &Path) -> String {
    path.file_name().expect("a name").display().to_string()
}

fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

pub(crate) fn read_yaml<T: DeserializeOwned>(path: &Path) -> T {
    serde_yaml::from_str(&read(path)).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

fn current_folder() -> PathBuf {
    repository().join("tests/stored").join(VERSION)
}

/// Returns the section of the changelog for this version, with single spaces between its words.
pub(crate) fn current_changes() -> String {
    let changelog = read(&repository().join("CHANGELOG.md"));
    let mut sections = changelog.split("\n## ");
    let section = sections.find(|section| section.starts_with(VERSION));
    let words = section
        .expect("a section for this version")
        .split_whitespace();
    words.collect::<Vec<_>>().join(" ")
}

/// Returns the argument that opens each run of a folder, by the name of the run.
fn runs_of(folder: &Path) -> BTreeMap<String, String> {
    let mut runs = BTreeMap::new();
    for path in paths_in(&folder.join("runs")) {
        if has_extension(&path, &["links"]) {
            for link in read(&path).lines() {
                let preset = link.split(['#', '&']).nth(1).expect("a link");
                runs.insert(format!("#{preset}"), link.to_owned());
            }
        } else {
            runs.insert(name_of(&path), path.display().to_string());
        }
    }
    runs
}

/// Plays a run. Returns what its clients saw in one line, and the program's warnings.
fn story_of(argument: &str) -> (String, String) {
    let output = laggard(["export", argument, "--format", "json"]).finish();
    let warnings = String::from_utf8(output.stderr).expect("text");
    assert!(output.status.success(), "{argument}: {warnings}");
    let history: Json = serde_json::from_slice(&output.stdout).expect("a history");
    let operations = history["operations"].as_array().expect("operations");

    let count = |counts: fn(&Json) -> bool| operations.iter().filter(|one| counts(one)).count();
    let answers = operations.iter().flat_map(|operation| {
        ["client", "key", "action", "value", "outcome", "result"].map(|field| &operation[field])
    });
    let answers: String = answers.map(Json::to_string).collect();
    let story = format!(
        "operations {}, failed {}, stale {}, converged {}, answers {:08x}",
        operations.len(),
        count(|operation| operation["outcome"] != "ok"),
        count(|operation| !operation["staleness"].is_null()),
        history["end"]["converged"],
        fnv1a_32(answers.as_bytes()),
    );
    (story, warnings)
}

#[test]
fn every_stored_run_tells_its_story_or_says_that_it_has_changed() {
    let mut changed: BTreeMap<String, ChangedStory> =
        read_yaml(&current_folder().join("changed.yaml"));
    let changelog = read(&repository().join("CHANGELOG.md"));
    let mut faults = Vec::new();
    for folder in stored_folders() {
        let mut stories: BTreeMap<String, String> = read_yaml(&folder.join("stories.yaml"));
        for (name, argument) in runs_of(&folder) {
            let then = stories.remove(&name).unwrap_or_default();
            let name = format!("{}/{name}", name_of(&folder));
            let (now, warnings) = story_of(&argument);
            let fault = match changed.remove(&name) {
                None if now != then => format!("was `{then}`, and is `{now}`"),
                None if warnings.contains("Then:") => format!("has the warning `{warnings}`"),
                Some(change) if now != change.now => format!("is `{now}` by now"),
                Some(change) if !changelog.contains(&change.changelog) => {
                    format!("needs `{}` in the changelog", change.changelog)
                }
                Some(_) if !warnings.contains("This run") => "has changed in silence".to_owned(),
                _ => continue,
            };
            faults.push(format!("{name} {fault}"));
        }
        faults.extend(stories.keys().map(|name| format!("{name} is gone")));
    }
    faults.extend(changed.keys().map(|name| format!("{name} is not stored")));
    assert!(
        faults.is_empty(),
        "{}\nSee tests/stored/README.md.",
        faults.join("\n")
    );
}

/// A link names a built-in preset and does not carry it, so an edit of the preset can break it.
#[test]
fn each_built_in_preset_has_a_stored_link() {
    let folders = stored_folders();
    let runs: BTreeMap<_, _> = folders.iter().flat_map(|folder| runs_of(folder)).collect();
    for name in preset_names() {
        let is_listed = repository().join(format!("presets/{name}.yaml")).exists();
        assert!(
            !is_listed || runs.contains_key(&format!("#{name}")),
            "{name} has no link. See tests/stored/README.md."
        );
    }
}

#[tokio::test(start_paused = true)]
async fn every_stored_journal_is_resumed_with_all_its_commands_and_keeps_its_records() {
    let files = stored_folders().into_iter();
    let files = files.flat_map(|folder| paths_in(&folder.join("runs")));
    let journals: Vec<_> = files
        .filter(|path| has_extension(path, &["journal"]))
        .collect();
    assert!(journals.len() >= stored_folders().len());
    for journal in journals {
        let state = TempDir::new().expect("a folder");
        let path = state.path().join("session-1.journal");
        let text = read(&journal);
        fs::write(&path, &text).expect("a copy");

        let folder = JournalFolder(state.path().to_owned());
        let session = folder.last_session(None).expect("a session");
        let (saved, file) = session.open().expect("a valid journal");
        assert_eq!(saved.damage_warning(), None, "{}", journal.display());
        let script = saved.clone().into_session().expect("a session").script;
        let start = SessionOptions {
            seed: saved.scenario.seed,
            auto_pause: AutoPause::Never,
            clock: ClockState::Stopped,
        };
        let writer = JournalWriter::new(Some(folder), Arc::default());
        let (mut actor, _) = spawn_with_journal(Arc::clone(&saved.scenario), start, writer);
        actor.resume(Arc::new(saved), file);
        let resumed = actor.snapshots.wait_for(|snapshot| {
            let message = &snapshot.session.notification.message;
            matches!(message, Some(StatusMessage::Resumed(_)))
        });

        // The last step of the script marks its end.
        let commands = resumed.await.expect("an actor").run().log().len();
        assert_eq!(commands, script.len() - 1, "{}", journal.display());
        assert!(read(&path).starts_with(text.trim_end()));
    }
}

#[test]
fn the_shards_of_each_version_merge_only_with_their_own() {
    let shards = |folder: &PathBuf| paths_in(&folder.join("shards"));
    let merge = |files: &[&PathBuf]| laggard(["sweep", "merge"]).args(files).finish();
    let sweeps: Vec<_> = stored_folders().iter().map(shards).collect();
    let current = shards(&current_folder());
    for sweep in &sweeps {
        if let [first, second] = &sweep[..] {
            let table = String::from_utf8(merge(&[first, second]).stdout).expect("text");
            assert!(table.contains("10 runs"), "{table}");
        }
        if *sweep != current {
            let error = String::from_utf8(merge(&[&sweep[0], &current[1]]).stderr).expect("text");
            assert!(error.contains("different versions of laggard"), "{error}");
        }
    }
}
