//! What a server remembers of one session: its settings, savepoints and uncommitted writes.

use std::{mem, sync::Arc};

use crate::{
    requests::Execution,
    results::ResultSummary,
    sql::{Assignment, SessionCommand},
};

const MAX_SETTINGS: usize = 32;
/// The most writes of one transaction that are remembered.
pub(crate) const MAX_WRITES: usize = 200;
const MAX_SAVEPOINTS: usize = 10_000;
/// The beginnings of settings that change no answer, and that a repetition must not send again.
const UNREPEATED: [&str; 4] = ["characteristics", "constraints", "laggard.", "transaction"];

/// The statements that have changed a session's settings, the oldest first.
#[derive(Debug, Clone, Default)]
pub(crate) struct Settings {
    changes: Arc<Vec<(Assignment, Execution)>>,
    /// Whether there were too many to remember.
    pub(crate) is_partial: bool,
}

impl Settings {
    pub(crate) fn statements(&self) -> impl Iterator<Item = &Execution> {
        self.changes.iter().map(|(_, execution)| execution)
    }

    /// Returns the value that the session has given to a setting.
    pub(crate) fn value(&self, name: &str) -> Option<&str> {
        let (latest, _) = self
            .changes
            .iter()
            .rfind(|(assignment, _)| assignment.name == name || assignment.name == "all")?;
        latest.value.as_deref()
    }

    fn set(&mut self, assignment: &Assignment, execution: &Execution) {
        if UNREPEATED
            .iter()
            .any(|start| assignment.name.starts_with(start))
        {
            return;
        }
        let changes = Arc::make_mut(&mut self.changes);
        let is_named_by_parameter = assignment.name.contains('$');
        if !is_named_by_parameter {
            changes.retain(|(old, _)| {
                old.name != assignment.name || old.is_local != assignment.is_local
            });
        }
        if changes.len() == MAX_SETTINGS {
            changes.remove(0);
            self.is_partial = true;
        }
        changes.push((assignment.clone(), execution.clone()));
    }
}

#[derive(Debug)]
struct Savepoint {
    name: String,
    settings: Settings,
    write_count: usize,
}

#[derive(Debug, Default)]
pub(crate) struct SessionState {
    pub(crate) settings: Settings,
    /// The settings to which a rollback returns.
    committed_settings: Settings,
    savepoints: Vec<Savepoint>,
    writes: Vec<Execution>,
}

impl SessionState {
    /// Returns the number of the client's open savepoints.
    pub(crate) fn depth(&self) -> usize {
        self.savepoints.len()
    }

    /// Returns the number of savepoints outside the one with this name.
    pub(crate) fn depth_outside(&self, name: &str) -> Option<usize> {
        self.savepoints
            .iter()
            .rposition(|savepoint| savepoint.name == name)
    }

    /// Returns the writes that have been neither taken nor rolled back, the oldest first.
    pub(crate) fn writes(&self) -> &[Execution] {
        &self.writes
    }

    pub(crate) fn take_writes(&mut self) -> Vec<Execution> {
        mem::take(&mut self.writes)
    }

    pub(crate) fn add_write(&mut self, write: Execution) {
        self.writes.truncate(MAX_WRITES - 1);
        self.writes.push(write);
    }

    /// Notes the effect of a statement that has ended.
    pub(crate) fn follow(&mut self, execution: &Execution, result: &ResultSummary) {
        if result.error.is_some() {
            return;
        }
        match &execution.statement.command {
            // The tag of a COMMIT is ROLLBACK if the transaction has failed.
            Some(SessionCommand::Commit | SessionCommand::Rollback) => {
                self.end_transaction(result.tag == "COMMIT");
            }
            Some(SessionCommand::Savepoint(name)) if self.depth() < MAX_SAVEPOINTS => {
                self.savepoints.push(Savepoint {
                    name: name.clone(),
                    settings: self.settings.clone(),
                    write_count: self.writes.len(),
                });
            }
            Some(SessionCommand::Release(name)) => {
                self.savepoints
                    .truncate(self.depth_outside(name).unwrap_or(0));
            }
            Some(SessionCommand::RollbackTo(name)) => self.roll_back_to(name),
            Some(SessionCommand::Set(assignment)) => self.settings.set(assignment, execution),
            Some(SessionCommand::DiscardAll) => self.settings = Settings::default(),
            // No name can be trusted after a command on savepoints that was not followed.
            _ if matches!(result.tag.as_str(), "SAVEPOINT" | "RELEASE" | "ROLLBACK") => {
                self.savepoints.clear();
            }
            _ => {}
        }
    }

    fn roll_back_to(&mut self, name: &str) {
        self.savepoints
            .truncate(self.depth_outside(name).map_or(0, |depth| depth + 1));
        if let Some(savepoint) = self.savepoints.last() {
            self.settings = savepoint.settings.clone();
            self.writes.truncate(savepoint.write_count);
        }
    }

    pub(crate) fn end_transaction(&mut self, is_committed: bool) {
        self.savepoints.clear();
        self.writes.clear();
        if !is_committed {
            self.settings = self.committed_settings.clone();
        } else if !Arc::ptr_eq(&self.settings.changes, &self.committed_settings.changes) {
            Arc::make_mut(&mut self.settings.changes)
                .retain(|(assignment, _)| !assignment.is_local);
            self.committed_settings = self.settings.clone();
        }
    }
}
