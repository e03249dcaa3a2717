//! Files that the screen writes. A key saves sessions, pictures and recordings in the working directory and never overwrites a
//! file.
//!
//! The running session is also saved, as a preset in the state folder, after each command. A normal end removes it; after a kill
//! the next start offers to resume it.
//!
//! ```text
//! $XDG_STATE_HOME/laggard/session-4711.yaml      else ~/.local/state; 4711: the process
//! ```
//!
//! A new file takes the place of the old one in one step: a kill at any time leaves the session up to the last command or the one
//! before. With thousands of commands, those of the last seconds may be missing. Errors never stop the laboratory: the screen
//! reports the first one.

use std::{
    ffi::OsString,
    fs::{self, File, OpenOptions},
    io::{self, ErrorKind, Write},
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};

use ratatui::layout::Size;
use tokio::time::Instant;

use crate::{
    base::RunPosition,
    lab::{SharedCommandLog, Snapshot, check_step_limit, decode_session, encode_session, last_line},
    scenario::Scenario,
    system::{has_exited, process_id, user_folder},
    terminal::{
        cast::{AsciicastVersion, AsciicastWriter},
        svg,
    },
};

use super::{coach, panels::sentence_rows, picture::render_for_export, ui::Ui};

/// Saves the screen as SVG; gives the confirmation.
pub(super) fn screenshot(size: Size, ui: &mut Ui, snapshot: &Snapshot) -> Result<String, String> {
    let at = snapshot.view.position.at;
    let title = format!("laggard: {} at {at}", snapshot.scenario.title);
    let said = snapshot.script.said.as_ref().and_then(coach::prompt_text);
    let rows = said.map_or(0, |text| sentence_rows(&text, size.width));
    let buffer = render_for_export(ui, &snapshot.clone().without_future(), size, rows);
    let picture = svg::svg(&buffer, ui.theme.kind(), &title);
    let stem = format!("laggard-{}-{at}", file_stem(&snapshot.scenario.title));
    let (name, _) = write_new(&stem, "svg", picture.as_bytes())?;
    Ok(format!("saved {name}"))
}

/// Saves the session up to the playhead as a preset; gives the confirmation.
pub(super) fn session(snapshot: &Snapshot) -> Result<String, String> {
    let (given, _) = snapshot.commands;
    let log = snapshot.command_log.first(given).map_err(|why| format!("nothing is saved: {why}"))?;
    let text = encode_session(&snapshot.scenario, snapshot.seed, &log, snapshot.view.position)?;
    let stem = format!("laggard-{}", file_stem(&snapshot.scenario.title));
    let (name, _) = write_new(&stem, "yaml", text.as_bytes())?;
    Ok(format!("saved {name}; `laggard {name}` does it all again"))
}

/// An asciicast file. Each picture is written at once.
#[derive(Debug)]
pub(super) struct ScreenRecording {
    pub(super) name: String,
    file: File,
    /// In bytes, of whole lines only.
    complete_length: u64,
    header_length: u64,
    cast: AsciicastWriter,
    began: Instant,
    /// The text of the preset at the last marker.
    last_marker: Option<String>,
}

impl ScreenRecording {
    /// The next picture must be the whole screen.
    pub(super) fn start(
        (size, version): (Size, AsciicastVersion),
        snapshot: &Snapshot,
        now: Instant,
    ) -> Result<Self, String> {
        let title = &snapshot.scenario.title;
        let cast = AsciicastWriter::new(version);
        let header = cast.header(size, title);
        let (name, file) = write_new(&format!("laggard-{}", file_stem(title)), "cast", header.as_bytes())?;
        let length = header.len() as u64;
        let (complete_length, header_length) = (length, length);
        Ok(Self { name, file, complete_length, header_length, cast, began: now, last_marker: None })
    }

    /// Records the bytes that the terminal got, and a marker if the preset says something new.
    pub(super) fn write_frame(
        &mut self,
        bytes: &[u8],
        snapshot: &Snapshot,
        now: Instant,
    ) -> Result<(), String> {
        let at = now - self.began;
        let text = snapshot.script.said.as_ref().and_then(|said| said.text()).map(str::to_owned);
        let mut lines = self.cast.output(at, bytes);
        if let Some(text) = text.as_ref().filter(|_| self.last_marker != text) {
            lines += &self.cast.marker(at, text);
        }
        self.last_marker = text;
        self.write(&lines)
    }

    pub(super) fn write_resize(&mut self, size: Size, now: Instant) -> Result<(), String> {
        let line = self.cast.resized(now - self.began, size);
        self.write(&line)
    }

    pub(super) fn finish(mut self, size: Size, now: Instant) -> Result<String, String> {
        let line = self.cast.end(now - self.began, size);
        self.write(&line)?;
        Ok(format!("recorded {}", self.name))
    }

    /// After an error the file ends with its last whole line, so that it plays. A file without a picture is removed.
    fn write(&mut self, lines: &str) -> Result<(), String> {
        let Err(error) = self.file.write_all(lines.as_bytes()) else {
            self.complete_length += lines.len() as u64;
            return Ok(());
        };
        let (why, name) = (describe_io_error(&error), &self.name);
        if self.complete_length == self.header_length {
            let _ = fs::remove_file(name);
            return Err(format!("nothing was recorded: {why}"));
        }
        Err(match self.file.set_len(self.complete_length) {
            Ok(()) => format!("the recording ended: {why} ({name} plays up to here)"),
            Err(_) => format!("the recording ended: {why} (the last line of {name} is torn)"),
        })
    }
}

pub(crate) fn describe_io_error(error: &io::Error) -> String {
    match error.kind() {
        ErrorKind::StorageFull => "the disk is full".into(),
        ErrorKind::QuotaExceeded => "disk quota used up".into(),
        ErrorKind::FileTooLarge => "file size limit reached".into(),
        _ => error.to_string(),
    }
}

/// `Seat 12A is sold twice!` becomes `seat-12a-is-sold-twice`.
fn file_stem(title: &str) -> String {
    let words = title.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    let name = words.collect::<Vec<_>>().join("-").to_ascii_lowercase();
    if name.is_empty() { "run".into() } else { name.chars().take(40).collect() }
}

/// Writes a new file `stem.ending`, or `stem-2.ending` and so on. After an error no part of the file stays.
fn write_new(stem: &str, ending: &str, bytes: &[u8]) -> Result<(String, File), String> {
    for number in 1..1_000_u32 {
        let name = match number {
            1 => format!("{stem}.{ending}"),
            number => format!("{stem}-{number}.{ending}"),
        };
        let written = match OpenOptions::new().write(true).create_new(true).open(&name) {
            Ok(mut file) => file.write_all(bytes).map(|()| file).inspect_err(|_| {
                let _ = fs::remove_file(&name);
            }),
            Err(error) if error.kind() == ErrorKind::AlreadyExists => continue,
            Err(error) => Err(error),
        };
        return match written {
            Ok(file) => Ok((name, file)),
            Err(error) => Err(format!("not saved: {} ({name})", describe_io_error(&error))),
        };
    }
    Err(format!("there are too many files named {stem} here already"))
}

/// A larger file is not a session.
const MAX_SESSION_BYTES: u64 = 1 << 24;

/// The screen waits while a session is written, and a longer one takes longer. After a write that took more than `WRITE_BUDGET`,
/// the next one waits for `REST_FACTOR` times the excess.
const WRITE_BUDGET: Duration = Duration::from_millis(10);
const REST_FACTOR: u32 = 20;

#[derive(Debug)]
pub(super) struct SessionAutosave {
    /// `None` if the system has no folder for state.
    folder: Option<PathBuf>,
    own_path: Option<PathBuf>,
    written_log: SharedCommandLog,
    /// The offset of the last line, and the end of the session that it contains.
    file_end: Option<(u64, RunPosition)>,
    resting_until: Instant,
    /// `resting_until`, if there is something to write then.
    pub(super) next_write_at: Option<Instant>,
    failure_reported: bool,
    pub(super) interrupted: Option<InterruptedSession>,
}

/// The session of a process that was killed.
#[derive(Debug, Clone)]
pub(super) struct InterruptedSession {
    /// Removed as soon as this process has saved the resumed session.
    path: PathBuf,
    pub(super) scenario: Arc<Scenario>,
}

impl SessionAutosave {
    /// Looks for an interrupted session. Writes nothing yet.
    pub(super) fn open(variable: impl Fn(&str) -> Option<OsString>, now: Instant) -> Self {
        let folder = user_folder(variable, ["XDG_STATE_HOME", ".local/state", "LOCALAPPDATA"]);
        let interrupted = folder.as_deref().and_then(find_interrupted);
        Self {
            folder,
            own_path: None,
            written_log: SharedCommandLog::default(),
            file_end: None,
            resting_until: now,
            next_write_at: None,
            failure_reported: false,
            interrupted,
        }
    }

    /// Saves the session if its commands have changed; otherwise only updates its end.
    ///
    /// # Errors
    ///
    /// Only the first of several errors in a row is returned.
    pub(super) fn save_if_changed(
        &mut self,
        snapshot: &Snapshot,
        now: fn() -> Instant,
    ) -> Result<(), String> {
        if self.written_log == snapshot.command_log {
            self.next_write_at = None;
            self.file_end = self.file_end.and_then(|end| self.update_last_line(end, snapshot.end).ok());
            return Ok(());
        }
        let began = now();
        self.next_write_at = Some(self.resting_until).filter(|rests| began < *rests);
        if self.next_write_at.is_some() {
            return Ok(());
        }
        let result = self.save(snapshot);
        self.resting_until = now() + (now() - began).saturating_sub(WRITE_BUDGET) * REST_FACTOR;
        result
    }

    fn save(&mut self, snapshot: &Snapshot) -> Result<(), String> {
        self.file_end = None;
        self.written_log = snapshot.command_log.clone();
        if snapshot.command_log.is_empty() {
            self.remove_own_file();
            return Ok(());
        }
        match self.write(snapshot) {
            Ok(()) => {
                self.failure_reported = false;
                let resumed = |left: &mut InterruptedSession| Arc::ptr_eq(&left.scenario, &snapshot.scenario);
                if let Some(left) = self.interrupted.take_if(resumed) {
                    let _ = fs::remove_file(left.path);
                }
                Ok(())
            }
            Err(_) if self.failure_reported => Ok(()),
            Err(why) => {
                self.failure_reported = true;
                let has_file = self.own_path.as_ref().is_some_and(|own| own.exists());
                let what = if has_file { "the end of this session" } else { "this session" };
                let place = self.folder.as_deref().unwrap_or(Path::new("")).display();
                Err(format!("a kill would lose {what}: {why} ({place})"))
            }
        }
    }

    fn write(&mut self, snapshot: &Snapshot) -> Result<(), String> {
        let Some(folder) = &self.folder else { return Ok(()) };
        check_step_limit(snapshot.command_log.len())?;
        let log = snapshot.command_log.first(usize::MAX).map_err(|why| why.to_string())?;
        let text = encode_session(&snapshot.scenario, snapshot.seed, &log, snapshot.end)?;
        fs::create_dir_all(folder).map_err(|error| describe_io_error(&error))?;
        let own = self.own_path.get_or_insert_with(|| unused_path(folder));
        let new = own.with_extension("new");
        let end = (text.len() - last_line(snapshot.end).len()) as u64;
        fs::write(&new, text).and_then(|()| fs::rename(&new, own)).map_err(|error| {
            let _ = fs::remove_file(&new);
            describe_io_error(&error)
        })?;
        self.file_end = Some((end, snapshot.end));
        Ok(())
    }

    /// Replaces the last line of the file, which has the end of the session. A kill in between leaves the file without it.
    fn update_last_line(
        &self,
        (offset, written): (u64, RunPosition),
        end: RunPosition,
    ) -> io::Result<(u64, RunPosition)> {
        if let Some(own) = self.own_path.as_ref().filter(|_| written != end) {
            let mut file = File::options().append(true).open(own)?;
            file.set_len(offset)?;
            file.write_all(last_line(end).as_bytes())?;
        }
        Ok((offset, end))
    }

    fn remove_own_file(&mut self) {
        if let Some(own) = self.own_path.take() {
            let _ = fs::remove_file(own);
        }
    }

    /// After a normal end there is nothing to resume.
    pub(super) fn close(mut self) {
        self.remove_own_file();
    }
}

/// A new file for this process. An earlier process may have had the same number.
fn unused_path(folder: &Path) -> PathBuf {
    let process = process_id();
    let name = |more: u32| folder.join(format!("session-{process}{}.yaml", "+".repeat(more as usize)));
    (0..64).map(name).find(|path| !path.exists()).unwrap_or_else(|| name(64))
}

/// The newest readable session of a process that was killed.
fn find_interrupted(folder: &Path) -> Option<InterruptedSession> {
    let orphan = |entry: fs::DirEntry| {
        let metadata = entry.metadata().ok()?;
        let is_session = metadata.is_file() && metadata.len() < MAX_SESSION_BYTES;
        let is_orphan = is_session && is_orphan(&entry.file_name().into_string().ok()?);
        is_orphan.then(|| (metadata.modified().ok(), entry.path()))
    };
    let mut found: Vec<_> = fs::read_dir(folder).ok()?.flatten().take(1_000).filter_map(orphan).collect();
    found.sort();
    found.into_iter().rev().find_map(|(_, path)| {
        let scenario = decode_session(&fs::read_to_string(&path).ok()?)?;
        Some(InterruptedSession { path, scenario })
    })
}

/// True for the session file of a process that has exited. This process has no session yet.
fn is_orphan(name: &str) -> bool {
    let process = name.strip_prefix("session-").and_then(|name| name.strip_suffix(".yaml"));
    let process = process.and_then(|number| number.trim_end_matches('+').parse().ok());
    process.is_some_and(|process| process == process_id() || has_exited(process))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn titles_become_names_of_files() {
        assert_eq!(file_stem("Seat 12A is sold twice!"), "seat-12a-is-sold-twice");
        assert_eq!(file_stem("../../etc/passwd"), "etc-passwd");
        assert_eq!(file_stem("千代田"), "run");
    }
}
