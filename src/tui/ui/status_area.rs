//! The line above the key hints: the answer to the last key, and warnings.

use std::fmt;

use crate::{
    lab::{Notification, Snapshot},
    sentences::Refusal,
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum StatusLine {
    Done(String),
    Refused(Refusal),
}

#[derive(Debug, Default)]
pub(crate) struct StatusArea {
    pub(crate) line: Option<StatusLine>,
    /// What went wrong outside the simulation, the oldest first. The user closes them one by one.
    pub(crate) warnings: Vec<String>,
    pending: Option<PendingStatus>,
    /// The number of the last notification of the actor.
    seen_notification: u64,
}

/// A sentence that becomes true when the actor executes a command.
#[derive(Debug)]
struct PendingStatus {
    text: String,
    /// The length of the command log before that.
    commands: (usize, usize),
}

impl StatusArea {
    /// Forgets the answer to the last key, but no warning.
    pub(crate) fn clear(&mut self) {
        (self.line, self.pending) = (None, None);
    }

    pub(crate) fn show(&mut self, text: impl Into<String>) {
        self.line = Some(StatusLine::Done(text.into()));
    }

    pub(crate) fn refuse(&mut self, why: impl Into<Refusal>) {
        self.line = Some(StatusLine::Refused(why.into()));
    }

    /// Shows a text as soon as the actor has executed the next command.
    pub(crate) fn show_when_done(&mut self, snapshot: &Snapshot, text: String) {
        self.pending = Some(PendingStatus {
            text,
            commands: snapshot.commands,
        });
    }

    pub(crate) fn warn(&mut self, text: String) {
        if !self.warnings.contains(&text) {
            self.warnings.push(text);
        }
    }

    /// Shows which file was written, or warns.
    pub(crate) fn show_file_result(&mut self, result: Result<String, String>) {
        match result {
            Ok(text) => self.show(text),
            Err(text) => self.warn(text),
        }
    }

    pub(crate) fn on_snapshot(&mut self, snapshot: &Snapshot) {
        let Notification { number, message } = &snapshot.notification;
        if *number != self.seen_notification {
            self.seen_notification = *number;
            self.line = message.as_ref().map(|message| {
                let text = message.to_string();
                if message.is_error() {
                    StatusLine::Refused(text.into())
                } else {
                    StatusLine::Done(text)
                }
            });
            self.pending = self.pending.take().filter(|_| message.is_none());
        }
        if let Some(done) = self
            .pending
            .take_if(|pending| pending.commands != snapshot.commands)
        {
            self.show(done.text);
        }
    }
}

impl fmt::Display for StatusLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Done(text) => f.write_str(text),
            Self::Refused(why) => why.fmt(f),
        }
    }
}
