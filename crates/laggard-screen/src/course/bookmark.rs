//! The file that records where the speaker left the course. It lets the speaker continue the course
//! next week, and lets `laggard notes` follow the lesson from a second terminal.
//!
//! ```text
//! $XDG_STATE_HOME/laggard/lesson.yaml      else ~/.local/state
//! ```
//!
//! The screen writes the file at each step of the script, and the file remains after the program
//! ends. Code that reads the file must compare it with the lesson, because the script may have
//! changed since.

use std::{
    collections::BTreeSet,
    io,
    path::{Path, PathBuf},
};

use laggard_session::ServerInfo;
use laggard_sim::scenario::{Scenario, ScriptStep};
use laggard_support::{
    files::{WriteMode, read_text, state_folder, write_whole_file},
    io::describe_io_error,
    process_id,
};
use laggard_term::platform::has_exited;
use laggard_view::Snapshot;
use serde::{Deserialize, Serialize};

use crate::presets::{builtin_text, find_preset};

/// A position in the course.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bookmark {
    /// The name of a built-in preset, or the absolute path of a file.
    pub lesson: String,
    /// The index of the next step in the lesson's script.
    pub step: usize,
    /// The sentence or question on the screen.
    pub said: Option<String>,
    /// All lessons, in order.
    pub course: Vec<String>,
    /// The lessons whose script has been played to its end, in any course.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    finished: BTreeSet<String>,
    /// The id of the process that shows the lesson.
    process: u32,
    /// URL of the notes for the speaker's phone, while the screen serves HTTP.
    pub page: Option<String>,
}

/// The reason why a lesson cannot continue at its bookmark.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum BookmarkError {
    /// Its script says something else at this step, or is shorter.
    Changed,
    /// Its file is missing or invalid.
    Unreadable,
}

/// What the screen knows about the open lesson, besides its snapshot.
pub(crate) struct OpenLesson<'a> {
    /// The name or the path of the open preset.
    pub(crate) preset: Option<&'a str>,
    /// All lessons, in order.
    pub(crate) course: &'a [String],
    /// The HTTP server, which has the speaker's notes.
    pub(crate) server: Option<&'a ServerInfo>,
    /// True during practice or homework, which leave the bookmark where it is.
    pub(crate) is_exercise: bool,
}

impl Bookmark {
    /// Returns the bookmark that takes the place of the one in `file`.
    fn of(open: &OpenLesson<'_>, snapshot: &Snapshot, file: &Path) -> Option<Self> {
        let scenario = &snapshot.scenario;
        let is_lesson = scenario.lesson.is_some();
        if !is_lesson || open.is_exercise {
            return None;
        }
        let step = snapshot.script.next;
        let lesson = absolute_name(open.preset?);
        let mut finished = Self::read_from(file).map_or_default(|earlier| earlier.finished);
        if step == scenario.script.len() {
            finished.insert(lesson.clone());
        }
        Some(Self {
            lesson,
            finished,
            step,
            said: last_sentence(scenario, step),
            course: open
                .course
                .iter()
                .map(|lesson| absolute_name(lesson))
                .collect(),
            process: process_id(),
            page: open.server.map(ServerInfo::notes_url),
        })
    }

    /// Returns the bookmark that was written last, if there is one.
    pub fn read() -> Option<Self> {
        Self::read_from(&bookmark_path()?)
    }

    fn read_from(file: &Path) -> Option<Self> {
        serde_yaml::from_str(&read_text(file).ok()?).ok()
    }

    /// Returns true if `lesson` has ever been played to its end.
    pub(crate) fn has_finished(&self, lesson: &str) -> bool {
        self.finished.contains(lesson)
    }

    /// Returns true while the screen with this lesson is open.
    pub fn is_open(&self) -> bool {
        !has_exited(self.process)
    }

    /// Loads the lesson, and checks that its script still has the same sentence at the bookmarked
    /// step.
    pub fn scenario(&self) -> Result<Scenario, BookmarkError> {
        let scenario = find_preset(&self.lesson).map_err(|_| BookmarkError::Unreadable)?;
        let fits =
            self.step <= scenario.script.len() && last_sentence(&scenario, self.step) == self.said;
        if fits {
            Ok(scenario)
        } else {
            Err(BookmarkError::Changed)
        }
    }

    /// Returns where the course continues: here, or at the next lesson if this one is over. Returns
    /// `None` after the last lesson.
    pub fn resume_point(self) -> Option<Self> {
        let is_over = self
            .scenario()
            .is_ok_and(|scenario| self.step == scenario.script.len());
        if !is_over {
            return Some(self);
        }
        let lesson = self.later_lessons().first()?.clone();
        Some(Self {
            lesson,
            step: 0,
            said: None,
            ..self
        })
    }

    /// Returns the lessons of the course that come after this one.
    pub(crate) fn later_lessons(&self) -> &[String] {
        let index = self.course.iter().position(|lesson| *lesson == self.lesson);
        index.map_or(&[], |index| &self.course[index + 1..])
    }
}

/// Returns the last sentence or question before `step`.
fn last_sentence(scenario: &Scenario, step: usize) -> Option<String> {
    scenario
        .script
        .iter()
        .take(step)
        .rev()
        .find_map(ScriptStep::prompt)
        .map(str::to_owned)
}

/// Returns a name for the preset that is valid in any working directory.
fn absolute_name(preset: &str) -> String {
    let path = Path::new(preset);
    if path.is_file()
        && builtin_text(preset).is_none()
        && let Ok(absolute) = std::path::absolute(path)
    {
        return absolute.to_string_lossy().into_owned();
    }
    preset.to_owned()
}

fn bookmark_path() -> Option<PathBuf> {
    Some(state_folder()?.join("lesson.yaml"))
}

/// The bookmark file could not be written.
#[derive(Debug, thiserror::Error)]
#[error("this lesson will not resume where you left it: {} ({})", describe_io_error(.source), .path.display())]
pub(crate) struct BookmarkSaveError {
    path: PathBuf,
    source: io::Error,
}

/// Keeps the bookmark file up to date while a screen is open. The default writer has no file.
#[derive(Debug, Default)]
pub(crate) struct BookmarkWriter {
    /// The file. It is `None` if the user has no state folder, or after a failed write.
    file: Option<PathBuf>,
    /// The position at the last write.
    last_position: Option<ScriptPosition>,
}

#[derive(Debug, PartialEq, Eq)]
struct ScriptPosition {
    preset: Option<String>,
    next_step: usize,
}

impl BookmarkWriter {
    pub(crate) fn new() -> Self {
        Self {
            file: bookmark_path(),
            last_position: None,
        }
    }

    /// Writes the bookmark if the lesson has reached another step and its script is not waiting.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be written. The writer does not try again after that.
    pub(crate) fn save_if_changed(
        &mut self,
        open: &OpenLesson<'_>,
        snapshot: &Snapshot,
    ) -> Result<(), BookmarkSaveError> {
        let position = Some(ScriptPosition {
            preset: open.preset.map(str::to_owned),
            next_step: snapshot.script.next,
        });
        if snapshot.script.waits_for.is_some() || self.last_position == position {
            return Ok(());
        }
        let Some(file) = self.file.clone() else {
            return Ok(());
        };

        self.last_position = position;
        let Some(bookmark) = Bookmark::of(open, snapshot, &file) else {
            return Ok(());
        };

        let text = serde_yaml::to_string(&bookmark).unwrap_or_default();
        write_whole_file(&file, &text, WriteMode::Private).map_err(|source| {
            self.file = None;
            BookmarkSaveError { path: file, source }
        })
    }
}
