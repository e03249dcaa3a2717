//! Keeps track of the work that no file holds yet, so that quitting can save it or print it.

use std::io;

use laggard_practice::letter;
use laggard_view::Snapshot;

use super::{
    homework::read_answers,
    save::{self, SaveError, SessionFile},
};
use crate::tui::{
    files::progress::ProgressFile,
    state::{Assignment, Exercise, Ui},
};

/// Something that would be lost if the program ended now.
#[derive(Debug)]
pub enum UnsavedWork {
    Answers(Box<Assignment>),
    /// A table of votes.
    Votes(String),
    /// A session whose save has failed.
    Session(SessionFile),
    Progress(ProgressFile),
}

impl UnsavedWork {
    /// Returns the game's progress if its last save has failed.
    pub fn of_game(file: &ProgressFile) -> Vec<Self> {
        if file.is_unsaved() {
            vec![Self::Progress(file.clone())]
        } else {
            Vec::new()
        }
    }

    /// Tries to write the work. Returns the confirmation for the user.
    ///
    /// # Errors
    ///
    /// The error has the reason, followed by the work itself, so that the user can copy it.
    pub(crate) fn save(self) -> Result<String, String> {
        match self {
            Self::Answers(mut assignment) => save::homework(&mut assignment).map_err(|error| {
                let answers = undelivered_answers(&assignment);
                format!("{error}\nThe file lacks these answers:\n{answers}")
            }),
            Self::Votes(table) => match save::votes(&table) {
                Ok(confirmation) => Ok(format!("{confirmation}, the table of the votes")),
                Err(error) => Err(format!("{error}\nThese are the votes:\n{table}")),
            },
            Self::Session(file) => file
                .write()
                .map_err(|error| format!("{error}\nThis is the session:\n{}", file.text)),
            Self::Progress(file) => file.save_again(),
        }
    }
}

fn undelivered_answers(assignment: &Assignment) -> String {
    let homework = &assignment.homework;
    let lines = assignment.undelivered().filter_map(|index| {
        let choice = homework.answers[index]?;
        let text = &homework.questions[index].choices[choice].text;
        Some(format!(
            "  question {}: {} ({text})\n",
            index + 1,
            letter(choice)
        ))
    });
    lines.collect()
}

/// Saves the answers, the votes and the runs of a sitting, and remembers what is left.
#[derive(Debug, Default)]
pub(crate) struct WorkSaver {
    /// The homework as it was last saved. It is a copy, because the student may leave the
    /// homework for another preset.
    homework: Option<Box<Assignment>>,
    /// The table of votes that was last saved.
    votes: String,
    /// The session of the last `:save`, if that has failed.
    session: Option<SessionFile>,
}

impl WorkSaver {
    /// Saves the session up to the playhead. Returns the confirmation for the user.
    pub(crate) fn save_session(
        &mut self,
        snapshot: &Snapshot,
        ui: &Ui,
    ) -> Result<String, SaveError> {
        let file = SessionFile::new(snapshot, &ui.options)?;
        let result = file.write();
        self.session = result.is_err().then_some(file);
        result
    }

    /// Saves the votes as CSV. Returns the confirmation for the user.
    pub(crate) fn save_votes(&mut self, ui: &Ui) -> Result<String, SaveError> {
        if ui.vote_log.is_empty() {
            return Err(SaveError::NoVotes);
        }
        let table = ui.vote_log.to_csv();
        let confirmation = save::votes(&table)?;
        self.votes = table;
        Ok(confirmation)
    }

    /// Takes care of the answers of an earlier sitting that the student has no file of. If they are
    /// complete, she gets the file at once.
    pub(crate) fn open_homework(&mut self, exercise: &mut Exercise) -> Result<(), SaveError> {
        let Exercise::Homework(assignment) = exercise else {
            return Ok(());
        };
        if assignment.is_complete() && assignment.has_undelivered() {
            self.save_homework(assignment)?;
        }
        self.remember(assignment);
        Ok(())
    }

    /// Keeps the answers so far for a later sitting.
    pub(crate) fn keep_answers(&mut self, assignment: &mut Assignment) -> Result<(), SaveError> {
        let result = save::answers(assignment);
        self.remember(assignment);
        result
    }

    /// Writes the file that the student hands in. Returns the confirmation for the user.
    pub(crate) fn save_homework(
        &mut self,
        assignment: &mut Assignment,
    ) -> Result<String, SaveError> {
        let result = save::homework(assignment);
        self.remember(assignment);
        result
    }

    fn remember(&mut self, assignment: &Assignment) {
        self.homework = Some(Box::new(assignment.clone()));
    }

    /// Returns the homework if the student's file lacks an answer, also one from another tab.
    fn undelivered_homework(&self) -> Option<Box<Assignment>> {
        let mut assignment = self.homework.clone()?;
        // Saving reads the file again, and reports the error.
        let is_unreadable = assignment.is_in_page() && read_answers(&mut assignment).is_err();
        (is_unreadable || assignment.has_undelivered()).then_some(assignment)
    }

    /// Returns what quitting must save.
    pub(crate) fn unsaved(&self, ui: &Ui) -> Vec<UnsavedWork> {
        let mut work = Vec::from_iter(self.undelivered_homework().map(UnsavedWork::Answers));
        work.extend(self.session.clone().map(UnsavedWork::Session));
        // A vote may have arrived since the last frame.
        let mut log = ui.vote_log.clone();
        log.follow(&ui.class.state());
        if !log.is_empty()
            && let table = log.to_csv()
            && table != self.votes
        {
            work.push(UnsavedWork::Votes(table));
        }
        work
    }
}

/// The result of a sitting. Its messages are printed once the terminal is restored.
#[derive(Debug)]
pub struct Ending {
    /// The exit status, or the error that has ended the sitting.
    pub status: io::Result<u8>,
    /// The result of saving each piece of [`UnsavedWork`].
    pub saves: Vec<Result<String, String>>,
    pub warning: Option<String>,
}

impl Ending {
    /// Tries to save `work`, however the sitting has ended.
    pub fn after_saving(
        status: io::Result<u8>,
        work: impl IntoIterator<Item = UnsavedWork>,
    ) -> Self {
        Self {
            status,
            saves: work.into_iter().map(UnsavedWork::save).collect(),
            warning: None,
        }
    }
}
