//! Keeps the solved levels in the web page, which has no files.
//!
//! The page passes the solved levels to the program in `LAGGARD_PROGRESS`, and stores the new
//! progress that the program sends back in an escape sequence.

use std::env;

use laggard_game::GameProgress;

/// The number of the escape sequence that `page.js` takes as new progress.
const PROGRESS_SEQUENCE: u16 = 7000;

/// The page's record of which levels the player has solved.
#[derive(Debug, Default)]
pub struct ProgressFile {
    /// The progress at the last reading or writing.
    saved: GameProgress,
}

impl ProgressFile {
    /// Returns the record and the progress in it. A damaged record counts as empty.
    pub fn of_user() -> (Self, GameProgress) {
        let text = env::var("LAGGARD_PROGRESS").unwrap_or_default();
        let saved: GameProgress = serde_json::from_str(&text).unwrap_or_default();
        let progress = saved.clone();
        (Self { saved }, progress)
    }

    /// Returns the escape sequence that makes the page store `progress`, if that has changed.
    pub(super) fn save(&mut self, progress: &GameProgress) -> serde_json::Result<Option<String>> {
        if self.saved == *progress {
            return Ok(None);
        }
        self.saved = progress.clone();
        let text = serde_json::to_string(progress)?;
        Ok(Some(format!("\x1b]{PROGRESS_SEQUENCE};{text}\x07")))
    }
}
