//! Why a request over HTTP has no answer, and what its sender can do.

use laggard_sim::{
    CommandError::{
        self, NoConditionalWrites, NoSuchKey, NotWritable, TooManyClients, TooManyJoined,
        TooManyKeys, UnsupportedUpdate,
    },
    action::OperationKind,
};
use thiserror::Error;

use super::{outcomes::unknown_outcome_advice, refusals::command_error_text};

/// Why a call from outside has no answer.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum CallError {
    /// A call would leave the future behind that people came from.
    #[error("The screen of the cluster shows the past. Nothing was done.")]
    InPast,
    #[error("The cluster is paused. Nothing was done.")]
    ClockPaused,
    /// After an undo, for instance.
    #[error("The screen plays its session again. Nothing was done.")]
    Replaying,
    /// The request was meant for the run before the story.
    #[error("A story has just begun on the screen. Nothing was done.")]
    StoryBegan,
    /// A copy of the run gave up.
    #[error("The cluster gave no answer.")]
    NoAnswer,
    /// The operation goes on when the clock does.
    #[error(
        "The cluster was paused before the answer came. The operation goes on when the clock does."
    )]
    PausedDuringCall,
    /// By a step back, by an undo, or by another preset.
    #[error("A user took the run back to before this request.")]
    Reverted,
    #[error("The cluster no longer remembers this operation: too many came after it.")]
    Forgotten,
    #[error(
        "A key, a value or a name is blank, too long, or has an invisible character. Nothing was done."
    )]
    InvalidText,
    /// With the reason why the disk takes no more.
    #[error("The session's journal cannot keep this write: {0}. Nothing was done.")]
    DiskFull(String),
    /// The disk has failed although it had room.
    #[error("The session's journal could not keep this write.")]
    NotKept,
    #[error("{}", refusal_text(.0))]
    Refused(#[from] CommandError),
    /// The laboratory has ended.
    #[error("The cluster is shutting down.")]
    Closed,
}

fn refusal_text(refused: &CommandError) -> String {
    let reason = command_error_text(refused);
    match refused {
        NoSuchKey => "No client has written that yet.".into(),
        TooManyKeys(_) => format!("There is no room for a new key: {reason}. Nothing was done."),
        TooManyClients | TooManyJoined => {
            format!("There is no place for one more client: {reason}. Nothing was done.")
        }
        _ => format!("The cluster refused: {reason}."),
    }
}

impl CallError {
    pub fn advice(&self) -> &'static str {
        match self {
            Self::InPast => "Ask again when it is back in the present (End on its screen).",
            Self::ClockPaused => {
                "Let it run (the space bar on its screen), then ask again; or wait for it, with the header Prefer: wait=60."
            }
            Self::Replaying | Self::StoryBegan => "Ask again in a moment.",
            Self::InvalidText => {
                "Use visible text on one line. Pasted text may hide U+FEFF or U+2028."
            }
            Self::DiskFull(_) => "Free some space on the disk of the server, then ask again.",
            Self::PausedDuringCall | Self::Forgotten | Self::NoAnswer | Self::NotKept => {
                unknown_outcome_advice(OperationKind::Write)
            }
            Self::Reverted => "Ask again: the request then belongs to the present run.",
            Self::Closed => "Start it again.",
            Self::Refused(refused) => match refused {
                NoSuchKey => "Write it with PUT.",
                TooManyKeys(_) => "Write to a key that exists; GET /state names them.",
                TooManyClients | TooManyJoined => {
                    "Ask as a client that is there (?client=NAME), or let one leave: POST /leave."
                }
                NoConditionalWrites => {
                    "Leave out If-Match and If-None-Match, or serve a preset with a leader: dynamodb-global."
                }
                NotWritable(_) | UnsupportedUpdate(_) => {
                    r#"Values take PUT and DELETE; a counter takes PATCH with {"increment": 1}, a set with {"add": "jam"}."#
                }
                _ => "Ask for something else.",
            },
        }
    }
}
