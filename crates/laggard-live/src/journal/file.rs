//! Finds, creates and appends to journal files.
//!
//! A process locks the journal that it writes, and the system releases the lock when the process
//! ends. Any journal without a lock can therefore be resumed.

use std::{
    fs::{self, File, TryLockError},
    io::{self, BufReader, ErrorKind, Seek as _, SeekFrom, Write as _},
    path::{Path, PathBuf},
    time::SystemTime,
};

use laggard_support::files::{create_private, state_folder};

use super::record::{JournalReadError, SavedRun, read_header};

/// The file name extension of journals, without the dot.
pub const JOURNAL_ENDING: &str = "journal";
/// The number of ended journals to keep. Older ones are removed when a new journal is created.
const KEPT_JOURNALS: usize = 20;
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
}

/// A journal file that this process has locked for writing.
#[derive(Debug)]
pub struct JournalFile {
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

    /// Returns the session that ended last. With `preset`, only sessions whose preset has exactly
    /// this text count.
    pub fn last_session(&self, preset: Option<&str>) -> Option<EndedSession> {
        self.journals()
            .into_iter()
            .find_map(|JournalEntry { path, .. }| {
                let (header, _) =
                    read_header(&mut BufReader::new(open_unlocked(&path).ok()?)).ok()?;
                let session = EndedSession {
                    path,
                    title: header.title,
                };
                preset
                    .is_none_or(|text| *text == *header.preset)
                    .then_some(session)
            })
    }

    /// Returns a warning for each journal that [`Self::last_session`] has passed over because its
    /// first line cannot be read. `found` is the result of that search.
    pub fn skip_warnings(&self, found: Option<&EndedSession>) -> Vec<String> {
        let is_newer = |path: &PathBuf| found.is_none_or(|session| session.path != *path);
        let warning = |path: PathBuf| {
            let file = open_unlocked(&path).ok()?;
            let error = read_header(&mut BufReader::new(file)).err()?;
            Some(format!("{} cannot be resumed: {error}", path.display()))
        };
        let paths = self.journals().into_iter().map(|journal| journal.path);
        paths.take_while(is_newer).filter_map(warning).collect()
    }

    /// Returns all journals, most recently written first.
    fn journals(&self) -> Vec<JournalEntry> {
        let Ok(entries) = fs::read_dir(&self.0) else {
            return Vec::new();
        };
        let mut found: Vec<_> = entries
            .filter_map(|entry| journal_entry(&entry.ok()?))
            .collect();
        found.sort();
        found.reverse();
        found
    }

    /// Creates a journal that begins with `text`. On an error no file is left behind.
    pub(crate) fn create(&self, text: &str) -> io::Result<JournalFile> {
        fs::create_dir_all(&self.0)?;
        let older = self.journals();
        let mut number = older
            .iter()
            .map(|journal| u64::from(journal.number))
            .max()
            .unwrap_or(0);
        let mut journal = loop {
            number += 1;
            let path = self.0.join(format!("session-{number}.{JOURNAL_ENDING}"));
            match create_private(&path) {
                Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
                file => {
                    break JournalFile {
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

        for old in older
            .iter()
            .skip(KEPT_JOURNALS)
            .filter(|old| open_unlocked(&old.path).is_ok())
        {
            let _ = fs::remove_file(&old.path);
        }
        Ok(journal)
    }
}

/// A journal in the folder. Entries are ordered by the time of their last change.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct JournalEntry {
    modified: Option<SystemTime>,
    number: u32,
    path: PathBuf,
}

/// Returns `None` if the entry of the folder is not a journal.
fn journal_entry(entry: &fs::DirEntry) -> Option<JournalEntry> {
    let name = entry.file_name().into_string().ok()?;
    let number = name
        .strip_prefix("session-")?
        .strip_suffix(JOURNAL_ENDING)?
        .strip_suffix('.')?;
    let metadata = entry.metadata().ok().filter(fs::Metadata::is_file)?;
    Some(JournalEntry {
        modified: metadata.modified().ok(),
        number: number.parse().ok()?,
        path: entry.path(),
    })
}

/// Opens and locks a journal, unless another process writes it.
fn open_unlocked(path: &Path) -> io::Result<File> {
    let file = File::options().read(true).write(true).open(path)?;
    match file.try_lock() {
        Err(TryLockError::WouldBlock) => {
            Err(io::Error::other("another laggard process has resumed it"))
        }
        Ok(()) | Err(TryLockError::Error(_)) => Ok(file),
    }
}

/// Copies a locked journal to `path`. It reads through `journal`, because on Windows the lock keeps
/// out every other handle, even one of the same process.
fn save_copy(mut journal: &File, path: &Path) -> io::Result<()> {
    let _ = fs::remove_file(path);
    journal.rewind()?;
    io::copy(&mut journal, &mut create_private(path)?)?;
    Ok(())
}

impl EndedSession {
    /// Reads the journal and locks it for appending. A damaged journal is truncated, after a copy
    /// has been saved with the extension `damaged`.
    ///
    /// # Errors
    ///
    /// Fails if another process has the journal, or if [`SavedRun::read`] fails.
    pub fn open(&self) -> Result<(SavedRun, JournalFile), JournalReadError> {
        let file = open_unlocked(&self.path)?;
        let run = SavedRun::read(BufReader::new(&file))?;
        if run.damaged_line.is_some() {
            save_copy(&file, &self.path.with_extension("damaged"))?;
        }
        file.set_len(run.length)?;
        let journal = JournalFile {
            path: self.path.clone(),
            file,
            length: run.length,
            reserved: run.length,
        };
        Ok((run, journal))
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
    }
}
