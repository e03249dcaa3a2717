//! The place where the speaker left the course, in a file. The course can go on there next week, and `laggard notes` follows
//! the lesson in a second terminal.
//!
//! ```text
//! $XDG_STATE_HOME/laggard/lesson.yaml      else ~/.local/state
//! ```
//!
//! The screen writes the file at each step of the script and leaves it there at the end. A reader compares it with the lesson:
//! the script may have changed since.

use std::{
    fs,
    path::{Path, PathBuf},
};

use laggard_lab::{Snapshot, files::state_folder};
use laggard_preset::io::describe_io_error;
use laggard_sim::scenario::{Scenario, ScriptStep};
use serde::{Deserialize, Serialize};

use crate::{
    presets::{builtin_text, find_preset},
    system::{WriteMode, has_exited, process_id, write_whole_file},
    tui::ui::Ui,
};

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bookmark {
    /// A name of the command line, or the absolute path of a file.
    pub lesson: String,
    /// Index of the next step in its script.
    pub step: usize,
    /// The sentence or question on the screen.
    pub said: Option<String>,
    /// All lessons, in order.
    pub course: Vec<String>,
    /// Process id of the screen.
    process: u32,
    /// URL of the notes for the speaker's phone, while the screen serves HTTP.
    pub page: Option<String>,
}

/// Why a lesson cannot go on at its bookmark.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum BookmarkError {
    /// Its script says something else at this step, or is shorter.
    Changed,
    /// Its file is gone or wrong.
    Unreadable,
}

impl Bookmark {
    fn of(ui: &Ui, snapshot: &Snapshot) -> Option<Self> {
        let scenario = snapshot
            .scenario
            .lesson
            .as_ref()
            .map(|_| &snapshot.scenario)?;
        let step = snapshot.script.next;
        Some(Self {
            lesson: absolute_name(ui.preset.as_ref()?),
            step,
            said: last_sentence(scenario, step),
            course: ui
                .options
                .course
                .iter()
                .map(|lesson| absolute_name(lesson))
                .collect(),
            process: process_id(),
            page: ui.options.server.as_ref().map(|server| server.notes_url()),
        })
    }

    /// The bookmark that was written last, if there is one.
    pub fn read() -> Option<Self> {
        serde_yaml::from_str(&fs::read_to_string(bookmark_path()?).ok()?).ok()
    }

    /// True while the screen with this lesson is open.
    pub fn is_open(&self) -> bool {
        !has_exited(self.process)
    }

    /// The lesson, if it still says the same at this step.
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

    /// Where the course goes on: here, or with the next lesson if this one is over. None after the last lesson.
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

    /// The lessons of the course after this one.
    pub(super) fn later_lessons(&self) -> &[String] {
        let index = self.course.iter().position(|lesson| *lesson == self.lesson);
        index.map_or(&[], |index| &self.course[index + 1..])
    }
}

/// The last sentence or question before this step.
fn last_sentence(scenario: &Scenario, step: usize) -> Option<String> {
    scenario
        .script
        .iter()
        .take(step)
        .rev()
        .find_map(ScriptStep::prompt)
        .map(str::to_owned)
}

/// The name of a preset, valid in any folder.
fn absolute_name(preset: &str) -> String {
    let path = Path::new(preset);
    let absolute = path
        .is_file()
        .then(|| std::path::absolute(path).ok())
        .flatten();
    let absolute = absolute.filter(|_| builtin_text(preset).is_none());
    absolute
        .as_deref()
        .unwrap_or(path)
        .to_string_lossy()
        .into_owned()
}

fn bookmark_path() -> Option<PathBuf> {
    Some(state_folder()?.join("lesson.yaml"))
}

/// Keeps the file up to date with a screen.
#[derive(Debug)]
pub(crate) struct BookmarkWriter {
    /// None if the user has no folder for state, or after a failed write.
    file: Option<PathBuf>,
    /// The preset, and the next step of its script, at the last write.
    last_position: Option<(Option<String>, usize)>,
}

impl BookmarkWriter {
    pub(crate) fn new() -> Self {
        Self {
            file: bookmark_path(),
            last_position: None,
        }
    }

    /// Writes the bookmark if the lesson has come to another step and does not wait on the way to the next sentence.
    ///
    /// # Errors
    ///
    /// A sentence for the screen if the file cannot be written. The writer does not try again.
    pub(crate) fn save_if_changed(&mut self, ui: &Ui, snapshot: &Snapshot) -> Result<(), String> {
        let position = Some((ui.preset.clone(), snapshot.script.next));
        if snapshot.script.waits_for.is_some() || self.last_position == position {
            return Ok(());
        }
        let Some(file) = self.file.clone() else {
            return Ok(());
        };
        self.last_position = position;
        let Some(bookmark) = Bookmark::of(ui, snapshot) else {
            return Ok(());
        };
        let text = serde_yaml::to_string(&bookmark).unwrap_or_default();
        write_whole_file(&file, &text, WriteMode::Private).map_err(|error| {
            let why = describe_io_error(&error);
            let path = file.display().to_string();
            self.file = None;
            format!("this lesson will not resume where you left it: {why} ({path})")
        })
    }
}
