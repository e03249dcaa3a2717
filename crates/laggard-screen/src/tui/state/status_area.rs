//! The response to the last key press, and warnings.

use std::{
    fmt::{self, Display},
    time::Duration,
};

use laggard_sim::{RunPosition, SimDuration, action::Command};
use laggard_view::{
    Notification, PlayheadCount, Snapshot, StatusMessage,
    sentences::{Headline, Refusal},
};

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum StatusLine {
    /// A confirmation by the screen itself.
    Done(String),
    /// The confirmation of a command, which the caption of the run names too.
    Executed(String),
    /// The reason why the last operation did not come from the chosen client.
    StandIn(String),
    /// A message of the session that is no error.
    Reported(StatusMessage),
    /// A term from the search, with its meaning. It stays until the next key.
    Definition(Headline),
    Refused(Refusal),
}

#[derive(Debug, Default)]
pub struct StatusArea {
    pub(crate) line: Option<StatusLine>,
    /// What went wrong outside the simulation, in the order in which the user closes it.
    pub(crate) warnings: Vec<String>,
    /// True if `line` confirms a save, and no warning has come since.
    confirms_save: bool,
    pending: Option<PendingStatus>,
    /// The warnings about the stored run that was opened last, which are given only once.
    replay_warnings: Vec<String>,
    /// The number of the last notification of the network actor.
    seen_notification: u64,
    /// The position of the last snapshot.
    position: RunPosition,
    /// The position of the run when the last key was pressed.
    asked_at: RunPosition,
    /// The position of the run when `line` appeared, or `None` until the next snapshot. The key
    /// may have waited for a slow disk while the run went on.
    shown_at: Option<RunPosition>,
}

/// While the clock runs, the response to a key press stays on the screen for this much wall time.
const ANSWER_TIME: Duration = Duration::from_secs(4);
/// A stand-in is named for a shorter time, because the result of its operation needs the same row.
const STAND_IN_TIME: Duration = Duration::from_secs(3);

/// A confirmation that is shown once the network actor has executed a command.
#[derive(Debug)]
struct PendingStatus {
    line: StatusLine,
    /// [`PlayheadView::commands`](laggard_view::PlayheadView::commands) before the command was
    /// sent.
    commands: PlayheadCount<usize>,
}

impl StatusArea {
    /// Clears the response to the last key press, but keeps the warnings.
    pub(crate) fn clear(&mut self) {
        self.line = None;
        self.pending = None;
        self.confirms_save = false;
        self.asked_at = self.position;
    }

    /// Returns true if the answer has been on the screen for long enough.
    pub(crate) fn is_outdated(&self, snapshot: &Snapshot) -> bool {
        let Some(shown_at) = self.shown_at else {
            return false;
        };
        let age = snapshot.clock.shown_time.since(shown_at.time);
        if matches!(self.line, Some(StatusLine::StandIn(_))) {
            let has_come_to_rest = snapshot.clock.is_idle && age > SimDuration::ZERO;
            return has_come_to_rest || age >= snapshot.clock.speed.virtual_span(STAND_IN_TIME);
        }
        age > snapshot.clock.speed.virtual_span(ANSWER_TIME)
    }

    /// Returns true if something notable has happened since the last key. A busy run does not
    /// count, because something always happens in it.
    pub(crate) fn has_newer_event(&self, snapshot: &Snapshot) -> bool {
        let has_moved_on = snapshot.captions().caption_step() > self.asked_at.step;
        has_moved_on && !snapshot.is_busy()
    }

    /// Returns true if the last key gave a command other than a read or a write, and nothing notable has
    /// happened since.
    pub(crate) fn confirms_latest_event(&self, snapshot: &Snapshot) -> bool {
        let Some(latest) = snapshot.run().log().last() else {
            return false;
        };
        matches!(self.line, Some(StatusLine::Executed(_)))
            && !matches!(latest.command, Command::Submit(_))
            && snapshot.captions().caption_step() <= latest.position.step + 1
    }

    pub fn show(&mut self, text: impl Into<String>) {
        self.line = Some(StatusLine::Done(text.into()));
        self.confirms_save = false;
        self.shown_at = None;
    }

    pub(crate) fn refuse(&mut self, why: impl Into<Refusal>) {
        self.line = Some(StatusLine::Refused(why.into()));
    }

    /// Shows a text as soon as the network actor has executed the next command.
    pub(crate) fn show_when_done(&mut self, snapshot: &Snapshot, text: String) {
        self.pending = Some(PendingStatus {
            line: StatusLine::Executed(text),
            commands: snapshot.playhead.commands,
        });
    }

    /// Names a stand-in as soon as the network actor has executed its operation.
    pub(crate) fn show_stand_in(&mut self, snapshot: &Snapshot, text: String) {
        self.pending = Some(PendingStatus {
            line: StatusLine::StandIn(text),
            commands: snapshot.playhead.commands,
        });
    }

    /// Adds a warning behind those that are waiting.
    pub(crate) fn warn(&mut self, text: String) {
        if !self.warnings.contains(&text) {
            self.warnings.push(text);
            self.confirms_save = false;
        }
    }

    /// Shows a warning at once, because it is about something that the user has asked for.
    pub(crate) fn warn_first(&mut self, text: String) {
        self.warnings.retain(|warning| *warning != text);
        self.warnings.insert(0, text);
        self.confirms_save = false;
    }

    /// Shows the confirmation that a file was written, or the error. Either comes before all
    /// earlier warnings.
    pub(crate) fn show_file_result(&mut self, result: Result<String, impl Display>) {
        match result {
            Ok(text) => {
                self.show(text);
                self.confirms_save = true;
            }
            Err(error) => self.warn_first(error.to_string()),
        }
    }

    /// Returns true if `line` must be shown in place of the warnings.
    pub(crate) fn confirms_save(&self) -> bool {
        self.confirms_save && matches!(self.line, Some(StatusLine::Done(_)))
    }

    pub(crate) fn on_snapshot(&mut self, snapshot: &Snapshot) {
        self.position = snapshot.run().position();
        if self.replay_warnings != snapshot.session.replay_warnings {
            let new = snapshot.session.replay_warnings.clone();
            let old = std::mem::replace(&mut self.replay_warnings, new);
            self.warnings.retain(|warning| !old.contains(warning));
            self.warnings.extend_from_slice(&self.replay_warnings);
        }
        let Notification { number, message } = &snapshot.session.notification;
        if *number != self.seen_notification {
            self.seen_notification = *number;
            self.shown_at = None;
            self.line = match message {
                // The caption tells of a flood for as long as it lasts.
                None | Some(StatusMessage::Flooded(_)) => None,
                Some(error) if error.is_error() => {
                    Some(StatusLine::Refused(Refusal::Other(error.to_string())))
                }
                Some(report) => Some(StatusLine::Reported(report.clone())),
            };
            // The actor's own message replaces the confirmation.
            if message.is_some() {
                self.pending = None;
            }
        }
        if let Some(done) = self
            .pending
            .take_if(|pending| pending.commands != snapshot.playhead.commands)
        {
            self.line = Some(done.line);
            self.shown_at = None;
        }
        self.shown_at.get_or_insert(self.position);
    }
}

impl Display for StatusLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Done(text) | Self::Executed(text) | Self::StandIn(text) => f.write_str(text),
            Self::Reported(message) => message.fmt(f),
            Self::Definition(Headline { lead, rest }) => write!(f, "{lead} {rest}"),
            Self::Refused(why) => why.fmt(f),
        }
    }
}
