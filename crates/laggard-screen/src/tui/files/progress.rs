//! Keeps the solved levels between sessions.
//!
//! ```text
//! $XDG_STATE_HOME/laggard/play.json      else ~/.local/state
//! .play.json                             in the web page, which stores hidden files
//! ```

use std::{io, path::PathBuf};

use laggard_game::GameProgress;
use laggard_support::{
    files::{WriteMode, read_text, state_folder, write_whole_file},
    io::describe_io_error,
};
use thiserror::Error;

const FILE_NAME: &str = "play.json";
const IS_IN_PAGE: bool = !cfg!(feature = "native");

/// The reason why the player's progress was not saved.
#[derive(Debug, Error)]
pub(crate) enum ProgressSaveError {
    #[error("Your progress is not saved: set HOME or XDG_STATE_HOME.")]
    NoStateFolder,
    #[error("Your progress is not saved: {} ({}).", describe_io_error(.source), .path.display())]
    Io { path: PathBuf, source: io::Error },
}

/// The file that stores which levels the player has solved.
#[derive(Debug, Clone, Default)]
pub struct ProgressFile {
    path: Option<PathBuf>,
    /// The progress at the last reading, or at the last attempt to write.
    latest: GameProgress,
    /// True if that attempt has failed.
    is_unsaved: bool,
}

impl ProgressFile {
    /// Returns the user's file and the progress in it. A damaged file counts as empty, and
    /// `save` reports it later.
    pub fn of_user() -> (Self, GameProgress) {
        let path = if IS_IN_PAGE {
            Some(format!(".{FILE_NAME}").into())
        } else {
            state_folder().map(|folder| folder.join(FILE_NAME))
        };
        let mut file = Self {
            path,
            ..Self::default()
        };
        file.latest = file.read().unwrap_or_default();
        let progress = file.latest.clone();
        (file, progress)
    }

    fn read(&self) -> io::Result<GameProgress> {
        let text = match &self.path {
            Some(path) if path.exists() => read_text(path)?,
            _ => String::new(),
        };
        if text.is_empty() {
            return Ok(GameProgress::default());
        }
        match serde_json::from_str(&text) {
            Ok(progress) => Ok(progress),
            // A visitor of the web page could not repair it.
            Err(_) if IS_IN_PAGE => Ok(GameProgress::default()),
            Err(_) => Err(io::Error::other("the file is damaged; repair or delete it")),
        }
    }

    /// Merges new results into the file, to which another running game may also have added results.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be written. A damaged file is left as it is.
    pub(crate) fn save(&mut self, progress: &GameProgress) -> Result<(), ProgressSaveError> {
        if self.latest == *progress {
            return Ok(());
        }
        self.latest = progress.clone();
        let result = self.write();
        self.is_unsaved = result.is_err();
        result
    }

    /// Returns true if the last save has failed.
    pub(crate) fn is_unsaved(&self) -> bool {
        self.is_unsaved
    }

    /// Repeats the last save. Returns the confirmation, or else the error with the text of the file.
    pub(crate) fn save_again(&self) -> Result<String, String> {
        match self.write() {
            Ok(()) => Ok("saved your progress".to_owned()),
            Err(error) => {
                let text = serde_json::to_string(&self.latest).unwrap_or_default();
                Err(format!(
                    "{error}\nThis is what {FILE_NAME} should hold:\n{text}"
                ))
            }
        }
    }

    fn write(&self) -> Result<(), ProgressSaveError> {
        let path = self.path.as_ref().ok_or(ProgressSaveError::NoStateFolder)?;
        let mode = if IS_IN_PAGE {
            WriteMode::Update
        } else {
            WriteMode::Private
        };
        let written = self.read().and_then(|mut all| {
            all.merge(&self.latest);
            write_whole_file(path, &(serde_json::to_string(&all)? + "\n"), mode)
        });
        written.map_err(|source| ProgressSaveError::Io {
            path: path.clone(),
            source,
        })
    }
}
