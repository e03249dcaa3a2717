//! `--watch`: looks at the file of the open preset a few times a second. After a save, the laboratory plays the run again.
//!
//! Editors save in steps: they empty the file or move it away, then write. So a file counts only when it has stopped
//! changing, and a broken or cut file only after a second.

use std::{
    fs,
    path::Path,
    sync::Arc,
    time::{Duration, SystemTime},
};

use laggard_lab::{LaboratoryRequest, ReloadReport, Snapshot};
use laggard_preset::document::read_bytes;
use laggard_sim::{KeyId, Seed, scenario::Scenario};

use super::ui::{Ui, WatchNotice};
use crate::presets::find_preset;

pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(150);
/// A file that may be incomplete must stay the same for this many polls.
const PATIENT_POLLS: u32 = 7;

#[derive(Debug)]
pub struct PresetWatcher {
    /// As the command line names them. Only the open one is read.
    files: Vec<String>,
    /// `None`: the seed of the preset.
    seed: Option<Seed>,
    /// The file at the last poll, and the number of polls since it changed.
    seen: Option<(FileVersion, u32)>,
    /// The last file that was loaded or refused.
    judged: Option<FileVersion>,
    /// The contents of the last good file.
    good: Vec<u8>,
    /// The preset and the report of the last snapshot.
    shown: Option<Arc<Scenario>>,
    report: Option<Arc<ReloadReport>>,
    /// The key that the screen showed before the reload.
    key: Option<Arc<str>>,
}

/// Both are empty if the file cannot be read. The time lets a save without a change count: a file of latencies may be new.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct FileVersion {
    bytes: Vec<u8>,
    modified: Option<SystemTime>,
}

/// What a poll has found.
#[derive(Debug)]
pub(super) enum WatchEvent {
    /// The notice on the screen has changed.
    Redraw,
    Reload(LaboratoryRequest),
}

impl FileVersion {
    /// `None` if the path is no regular file: a pipe could block the screen.
    fn read(path: &str) -> Option<Self> {
        let Ok(metadata) = fs::metadata(path) else {
            return Some(Self::default());
        };
        let bytes = metadata.is_file().then(|| read_bytes(Path::new(path)))?;
        Some(
            bytes
                .map(|bytes| Self {
                    bytes,
                    modified: metadata.modified().ok(),
                })
                .unwrap_or_default(),
        )
    }

    /// True if it is shorter than `before` and has another last line. The first half of a preset is often valid.
    fn may_be_cut(&self, before: &[u8]) -> bool {
        let last_line = |bytes| {
            <[u8]>::trim_ascii_end(bytes)
                .rsplit(|byte| *byte == b'\n')
                .next()
        };
        self.bytes.len() < before.len() && last_line(&self.bytes) != last_line(before)
    }
}

impl PresetWatcher {
    pub fn new(files: Vec<String>, seed: Option<Seed>) -> Self {
        Self {
            files,
            seed,
            seen: None,
            judged: None,
            good: Vec::new(),
            shown: None,
            report: None,
            key: None,
        }
    }

    /// Call it every [`POLL_INTERVAL`].
    pub(super) fn poll(&mut self, ui: &mut Ui, snapshot: &Snapshot) -> Option<WatchEvent> {
        let path = ui
            .preset
            .clone()
            .filter(|open| self.files.contains(open) && snapshot.replay_status.is_none())?;
        let version = FileVersion::read(&path)?;
        let polls = self
            .seen
            .take()
            .filter(|(seen, _)| *seen == version)
            .map_or(0, |(_, polls)| polls + 1);
        self.seen = Some((version.clone(), polls.min(PATIENT_POLLS)));
        let is_final = polls >= PATIENT_POLLS;
        let is_due = is_final || (polls == 1 && !version.may_be_cut(&self.good));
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
                ui.watch_notice = Some(WatchNotice::Mistake(errors.to_string()));
                return Some(WatchEvent::Redraw);
            }
        };
        self.good = version.bytes;
        let mistake = ui
            .watch_notice
            .take_if(|notice| matches!(notice, WatchNotice::Mistake(_)));
        if scenario.text == snapshot.scenario.text {
            // The problems of this run count again.
            return mistake.map(|_| {
                ui.watch_notice = self.report.as_deref().and_then(WatchNotice::of_report);
                WatchEvent::Redraw
            });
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

    /// Adapts the screen to a reloaded run. After any other new run, the file is judged again.
    pub(super) fn on_snapshot(&mut self, ui: &mut Ui, snapshot: &Snapshot) {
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
        // A sentence shows the key that it is about.
        let key = self.key.take().filter(|_| snapshot.script.said.is_none());
        if let Some(key) = snapshot
            .view
            .keys
            .iter()
            .position(|name| Some(name) == key.as_ref())
        {
            ui.selection.choose_key(KeyId::at(key), snapshot);
        }
    }
}

#[cfg(test)]
mod tests;
