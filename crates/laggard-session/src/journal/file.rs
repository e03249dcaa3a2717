//! Finds, creates and appends to journal files.
//!
//! A process locks the journal that it writes, and the system releases the lock when the process
//! ends. A session is running as long as one of its journals has a lock.

use std::{
    cmp::Reverse,
    collections::BTreeMap,
    fs::{self, File, TryLockError},
    io::{self, BufReader, ErrorKind, Seek as _, SeekFrom, Write as _},
    path::{Path, PathBuf},
    time::SystemTime,
};

use laggard_preset::migrations::VERSION;
use laggard_sim::scenario::Scenario;
use laggard_support::files::{create_private, state_folder};

use super::{
    record::{JournalHeader, JournalReadError, read_header},
    saved_run::SavedRun,
};
use crate::saved::has_same_setup;

/// The file name extension of journals, without the dot.
pub const JOURNAL_EXTENSION: &str = "journal";
/// The number of ended sessions to keep. Older ones are removed when a new session begins.
const KEPT_SESSIONS: usize = 20;
/// The number of runs of one session whose journals are kept.
pub(crate) const KEPT_RUNS: usize = 20;
/// The file grows by this many spare bytes at a time.
const RESERVE_STEP: u64 = 16 << 10;

/// The folder with the user's journals.
#[derive(Debug, Clone)]
pub struct JournalFolder(pub PathBuf);

/// A journal that no process writes any more.
#[derive(Debug, Clone)]
pub struct EndedSession {
    /// The path of the journal.
    pub path: PathBuf,
    /// The title of the session's preset.
    pub title: String,
    /// The number that all journals of the session share.
    pub number: u64,
}

/// A journal file that this process has locked for writing.
#[derive(Debug)]
pub struct JournalFile {
    pub(crate) session: u64,
    path: PathBuf,
    file: File,
    /// The length of the records in bytes. Padding may follow them (see [`Self::reserve`]).
    length: u64,
    reserved: u64,
}

impl JournalFolder {
    /// Returns the user's journal folder, or `None` if the system has no folder for state.
    pub fn of_user() -> Option<Self> {
        state_folder().map(Self)
    }

    /// Returns the session that ended last. With `preset`, only sessions of that preset count.
    pub fn last_session(&self, preset: Option<&Scenario>) -> Option<EndedSession> {
        self.ended_sessions(preset).next()
    }

    /// Returns the last readable run of each ended session, the latest session first. With
    /// `preset`, only runs of that preset count.
    pub fn ended_sessions(&self, preset: Option<&Scenario>) -> impl Iterator<Item = EndedSession> {
        let read = move |entry: JournalEntry| entry.into_ended(preset);
        self.ended()
            .into_iter()
            .filter_map(move |runs| runs.into_iter().find_map(read))
    }

    /// Returns the readable runs of the session with this number, the latest first.
    pub fn ended_runs(&self, session: u64) -> impl Iterator<Item = EndedSession> {
        self.runs_of(session)
            .into_iter()
            .filter_map(|entry| entry.into_ended(None))
    }

    /// Returns a warning for each journal that [`Self::last_session`] has passed over because its
    /// first line cannot be read. `found` is the result of that search.
    pub fn skip_warnings(&self, found: Option<&EndedSession>) -> Vec<String> {
        let is_newer = |path: &PathBuf| found.is_none_or(|session| session.path != *path);
        let warning = |path: PathBuf| {
            let file = open_ended(&path).ok()?;
            let error = read_header(&mut BufReader::new(file)).err()?;
            Some(format!("{} cannot be resumed: {error}", path.display()))
        };
        let paths = self
            .ended()
            .into_iter()
            .flatten()
            .map(|journal| journal.path);
        paths.take_while(is_newer).filter_map(warning).collect()
    }

    /// Returns the journals of each session by its number, the latest run first.
    fn sessions(&self) -> BTreeMap<u64, Vec<JournalEntry>> {
        let mut sessions: BTreeMap<u64, Vec<JournalEntry>> = BTreeMap::new();
        let entries = fs::read_dir(&self.0).into_iter().flatten();
        for journal in entries.filter_map(|entry| journal_entry(&entry.ok()?)) {
            sessions.entry(journal.session).or_default().push(journal);
        }
        for runs in sessions.values_mut() {
            runs.sort_by_key(|journal| Reverse(journal.run_number));
        }
        sessions
    }

    /// Returns the journals of each ended session, the most recently written session first.
    fn ended(&self) -> Vec<Vec<JournalEntry>> {
        let mut sessions: Vec<_> = self.sessions().into_values().rev().collect();
        sessions.retain(|runs| runs.iter().all(|entry| open_ended(&entry.path).is_ok()));
        sessions.sort_by_key(|runs| Reverse(runs.iter().map(|entry| entry.modified).max()));
        sessions
    }

    fn runs_of(&self, session: u64) -> Vec<JournalEntry> {
        self.sessions().remove(&session).unwrap_or_default()
    }

    fn next_run(&self, session: u64) -> u64 {
        self.runs_of(session)
            .first()
            .map_or(1, |last| last.run_number + 1)
    }

    fn path_of(&self, session: u64, run_number: u64) -> PathBuf {
        self.0.join(match run_number {
            1 => format!("session-{session}.{JOURNAL_EXTENSION}"),
            _ => format!("session-{session}-{run_number}.{JOURNAL_EXTENSION}"),
        })
    }

    /// Makes a journal the latest of its session, which is the one that will be resumed.
    pub(crate) fn make_latest(&self, journal: &mut JournalFile) {
        if self
            .runs_of(journal.session)
            .first()
            .is_some_and(|latest| latest.path == journal.path)
        {
            return;
        }
        let path = self.path_of(journal.session, self.next_run(journal.session));
        if fs::rename(&journal.path, &path).is_ok() {
            journal.path = path;
        }
    }

    /// Removes the oldest journals of a session that has too many.
    pub(crate) fn remove_old_runs(&self, session: u64) {
        self.runs_of(session)
            .iter()
            .skip(KEPT_RUNS)
            .for_each(JournalEntry::remove);
    }

    /// Creates a journal that begins with `text`, in `existing_session` or else in a new session. A
    /// new session removes the ended ones beyond [`KEPT_SESSIONS`]. On an error no file is left
    /// behind.
    pub(crate) fn create(
        &self,
        existing_session: Option<u64>,
        text: &str,
    ) -> io::Result<JournalFile> {
        fs::create_dir_all(&self.0)?;
        let (mut session, mut run_number) = match existing_session {
            Some(session) => (session, self.next_run(session)),
            None => (self.sessions().into_keys().next_back().unwrap_or(0) + 1, 1),
        };
        let mut journal = loop {
            let path = self.path_of(session, run_number);
            match create_private(&path) {
                // Another process may have taken this number since the folder was read.
                Err(error) if error.kind() == ErrorKind::AlreadyExists => match existing_session {
                    Some(_) => run_number += 1,
                    None => session += 1,
                },
                file => {
                    break JournalFile {
                        session,
                        path,
                        file: file?,
                        length: 0,
                        reserved: 0,
                    };
                }
            }
        };

        // If the file system has no locks, the journal is written without one.
        let _ = journal.file.lock();
        journal.append(text)?;

        if existing_session.is_none() {
            let ended = self.ended();
            ended
                .iter()
                .skip(KEPT_SESSIONS)
                .flatten()
                .for_each(JournalEntry::remove);
        }
        Ok(journal)
    }
}

/// A journal in the folder.
struct JournalEntry {
    modified: Option<SystemTime>,
    session: u64,
    run_number: u64,
    path: PathBuf,
}

impl JournalEntry {
    /// Returns `None` if the journal is in use, cannot be read, or has another preset than the given one.
    fn into_ended(self, preset: Option<&Scenario>) -> Option<EndedSession> {
        let (header, _) = read_header(&mut BufReader::new(open_ended(&self.path).ok()?)).ok()?;
        if preset.is_some_and(|preset| !is_of_preset(&header, preset)) {
            return None;
        }
        Some(EndedSession {
            path: self.path,
            title: header.title,
            number: self.session,
        })
    }

    /// Removes the journal, unless a process has it open.
    fn remove(&self) {
        if open_ended(&self.path).is_ok() {
            let _ = fs::remove_file(&self.path);
        }
    }
}

/// Returns true if a journal is a run of `preset`. An upgrade may have reworded a built-in preset,
/// so a journal of another version needs only the same cluster.
fn is_of_preset(header: &JournalHeader, preset: &Scenario) -> bool {
    header.preset == preset.text
        || (header.version != VERSION
            && header.title == preset.title
            && laggard_preset::parse("the journal", header.preset.as_bytes())
                .is_ok_and(|earlier| has_same_setup(&earlier, preset)))
}

/// Returns `None` if the entry of the folder is not a journal.
fn journal_entry(entry: &fs::DirEntry) -> Option<JournalEntry> {
    let name = entry.file_name().into_string().ok()?;
    let number = name
        .strip_prefix("session-")?
        .strip_suffix(JOURNAL_EXTENSION)?
        .strip_suffix('.')?;
    let (session, run_number) = number.split_once('-').unwrap_or((number, "1"));
    let metadata = entry.metadata().ok().filter(fs::Metadata::is_file)?;
    Some(JournalEntry {
        modified: metadata.modified().ok(),
        session: session.parse::<u32>().ok()?.into(),
        run_number: run_number.parse::<u32>().ok()?.into(),
        path: entry.path(),
    })
}

/// Opens and locks a journal, unless another process writes it.
fn open_and_lock(path: &Path) -> io::Result<File> {
    let file = File::options().read(true).write(true).open(path)?;
    match file.try_lock() {
        Err(TryLockError::WouldBlock) => {
            Err(io::Error::other("another laggard process has resumed it"))
        }
        Ok(()) | Err(TryLockError::Error(_)) => Ok(file),
    }
}

/// Opens a journal that no process writes, and leaves it free for others.
fn open_ended(path: &Path) -> io::Result<File> {
    let file = open_and_lock(path)?;
    let _ = file.unlock();
    Ok(file)
}

impl EndedSession {
    /// Reads the journal and locks it for appending. The file stays as it is.
    ///
    /// # Errors
    ///
    /// Fails if another process has the journal, or if [`SavedRun::read`] fails.
    pub fn open(&self) -> Result<(SavedRun, JournalFile), JournalReadError> {
        let file = open_and_lock(&self.path)?;
        let saved = SavedRun::read(BufReader::new(&file))?;
        let journal = JournalFile {
            session: self.number,
            path: self.path.clone(),
            file,
            length: saved.length,
            reserved: saved.length,
        };
        Ok((saved, journal))
    }
}

impl JournalFile {
    /// Appends `text`. After an error, the next call must begin with the same text, because a part
    /// of it may already be in the file.
    pub(crate) fn append(&mut self, text: &str) -> io::Result<()> {
        self.write_at(self.length, text.as_bytes())?;
        self.length += text.len() as u64;
        self.reserved = self.reserved.max(self.length);
        Ok(())
    }

    /// Pads the file with spaces until `bytes` more fit, so that writing them cannot fail on a full
    /// disk.
    pub(crate) fn reserve(&mut self, bytes: u64) -> io::Result<()> {
        let missing = (self.length + bytes).saturating_sub(self.reserved);
        if missing > 0 {
            let blanks = missing.next_multiple_of(RESERVE_STEP);
            self.write_at(
                self.reserved,
                &b" ".repeat(usize::try_from(blanks).map_err(io::Error::other)?),
            )?;
            self.reserved += blanks;
        }
        Ok(())
    }

    /// Closes the file and removes it.
    pub(crate) fn remove(mut self) {
        // An empty journal is removed when it is dropped.
        self.length = 0;
    }

    fn write_at(&mut self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        self.file.seek(SeekFrom::Start(offset))?;
        self.file.write_all(bytes)
    }
}

impl Drop for JournalFile {
    fn drop(&mut self) {
        if self.length == 0 {
            let _ = fs::remove_file(&self.path);
        }
        // A child process that is just starting would otherwise hold on to the lock.
        let _ = self.file.unlock();
    }
}
