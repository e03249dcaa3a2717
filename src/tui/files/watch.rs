//! `--watch` polls the file of the open preset a few times a second. After a save, the laboratory
//! plays the run again.
//!
//! Editors save in steps. They first empty the file or move it away, and then write it. So a file
//! is loaded only once it has stopped changing, and a broken or truncated file is loaded only after
//! it has stayed the same for one second.

use std::{
    fs,
    path::Path,
    sync::Arc,
    time::{Duration, SystemTime},
};

use laggard_lab::{LaboratoryRequest, ReloadReport, Snapshot};
use laggard_preset::document::read_bytes;
use laggard_sim::{KeyId, Seed, scenario::Scenario};

use crate::{
    presets::find_preset,
    tui::state::{Ui, WatchNotice},
};

pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(150);
/// A file that may be incomplete must stay the same for this many polls.
const PATIENT_POLLS: u32 = 7;

/// Reloads the open preset when its file changes.
#[derive(Debug)]
pub struct PresetWatcher {
    /// The watched files, as the command line names them. Only the open one is read.
    files: Vec<String>,
    /// The seed from the command line, which overrides the preset's seed.
    seed: Option<Seed>,
    /// The file at the last poll.
    seen: Option<FileVersion>,
    /// The number of polls since `seen` changed, up to [`PATIENT_POLLS`].
    unchanged_polls: u32,
    /// The last file that was loaded or refused.
    judged: Option<FileVersion>,
    /// The contents of the last good file.
    good: Vec<u8>,
    /// The preset of the last snapshot.
    shown: Option<Arc<Scenario>>,
    /// The reload report of the last snapshot.
    report: Option<Arc<ReloadReport>>,
    /// The key that the screen showed before the reload.
    key: Option<Arc<str>>,
}

/// The state of a file. Both fields are empty if it cannot be read.
///
/// The modification time is included so that saving the file unchanged also counts as a new
/// version. This matters because a file of latencies that the preset refers to may have changed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct FileVersion {
    bytes: Vec<u8>,
    modified: Option<SystemTime>,
}

/// What a poll has found.
#[derive(Debug)]
pub(crate) enum WatchEvent {
    /// The notice on the screen has changed.
    Redraw,
    Reload(LaboratoryRequest),
}

impl FileVersion {
    /// Reads the file. Returns `None` if it is not a regular file, because reading a pipe could
    /// block the screen.
    fn read(path: &str) -> Option<Self> {
        let Ok(metadata) = fs::metadata(path) else {
            return Some(Self::default());
        };
        if !metadata.is_file() {
            return None;
        }
        let Ok(bytes) = read_bytes(Path::new(path)) else {
            return Some(Self::default());
        };
        let modified = metadata.modified().ok();
        Some(Self { bytes, modified })
    }

    /// Returns true if the file is shorter than `before` and has a different last line. Parsing
    /// cannot detect truncation, because the first half of a preset is often valid.
    fn may_be_truncated(&self, before: &[u8]) -> bool {
        self.bytes.len() < before.len() && last_line(&self.bytes) != last_line(before)
    }
}

fn last_line(bytes: &[u8]) -> Option<&[u8]> {
    bytes.trim_ascii_end().rsplit(|byte| *byte == b'\n').next()
}

impl PresetWatcher {
    pub fn new(files: Vec<String>, seed: Option<Seed>) -> Self {
        Self {
            files,
            seed,
            seen: None,
            unchanged_polls: 0,
            judged: None,
            good: Vec::new(),
            shown: None,
            report: None,
            key: None,
        }
    }

    /// Looks at the file once. The event loop calls this every [`POLL_INTERVAL`].
    pub(crate) fn poll(&mut self, ui: &mut Ui, snapshot: &Snapshot) -> Option<WatchEvent> {
        let path = ui.preset.clone()?;
        if !self.files.contains(&path) || snapshot.replay_status.is_some() {
            return None;
        }

        let version = FileVersion::read(&path)?;
        if self.seen.as_ref() == Some(&version) {
            self.unchanged_polls = (self.unchanged_polls + 1).min(PATIENT_POLLS);
        } else {
            self.seen = Some(version.clone());
            self.unchanged_polls = 0;
        }
        let is_final = self.unchanged_polls == PATIENT_POLLS;
        let is_due =
            is_final || (self.unchanged_polls == 1 && !version.may_be_truncated(&self.good));
        if !is_due || self.judged.as_ref() == Some(&version) {
            return None;
        }

        let loaded = find_preset(&path);
        if FileVersion::read(&path)? != version || (loaded.is_err() && !is_final) {
            return None;
        }
        self.judged = Some(version.clone());
        let scenario = match loaded {
            Ok(scenario) => scenario,
            Err(errors) => {
                ui.status.clear();
                ui.watch_notice = Some(WatchNotice::Mistake(errors.report_lines()));
                return Some(WatchEvent::Redraw);
            }
        };
        self.good = version.bytes;
        self.on_good_file(scenario, ui, snapshot)
    }

    /// Removes the notice of an earlier mistake, and reloads the run if the preset has changed.
    fn on_good_file(
        &mut self,
        scenario: Scenario,
        ui: &mut Ui,
        snapshot: &Snapshot,
    ) -> Option<WatchEvent> {
        let had_mistake = matches!(ui.watch_notice, Some(WatchNotice::Mistake(_)));
        if scenario.text == snapshot.scenario.text {
            if !had_mistake {
                return None;
            }
            // The run stays as it is, so its problems are shown again.
            ui.watch_notice = self.report.as_deref().and_then(WatchNotice::of_report);
            return Some(WatchEvent::Redraw);
        }

        if had_mistake {
            ui.watch_notice = None;
        }
        self.key = snapshot
            .view
            .keys
            .get(ui.selection.key(snapshot).index())
            .cloned();
        let seed = self.seed.unwrap_or(scenario.seed);
        Some(WatchEvent::Reload(LaboratoryRequest::Reload(
            Arc::new(scenario),
            seed,
        )))
    }

    /// Adapts the screen to a reloaded run. If a new run began for any other reason, the file is
    /// checked again.
    pub(crate) fn on_snapshot(&mut self, ui: &mut Ui, snapshot: &Snapshot) {
        self.report.clone_from(&snapshot.reload_report);
        let before = self.shown.replace(Arc::clone(&snapshot.scenario));
        if before.is_some_and(|before| Arc::ptr_eq(&before, &snapshot.scenario)) {
            return;
        }
        let Some(report) = &self.report else {
            self.seen = None;
            self.judged = None;
            self.good = Vec::new();
            return;
        };
        ui.forget_old_run();
        ui.watch_notice = WatchNotice::of_report(report);

        // Show the same key as before, unless a sentence of the script decides which key is shown.
        if let Some(name) = self.key.take()
            && snapshot.script.said.is_none()
            && let Some(index) = snapshot.view.keys.iter().position(|key| *key == name)
        {
            ui.selection.choose_key(KeyId::at(index), snapshot);
        }
    }
}

#[cfg(test)]
mod tests;
