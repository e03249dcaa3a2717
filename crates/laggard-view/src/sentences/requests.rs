//! Why a request over HTTP has no answer, and what its sender can do.

use std::borrow::Cow;

use laggard_sim::{
    CommandError::{
        self, NoConditionalWrites, NoSuchKey, NotWritable, TooManyClients, TooManyJoined,
        TooManyKeys, UnsupportedUpdate,
    },
    Flood,
    action::OperationKind,
};
use thiserror::Error;

use laggard_explain::sentences::{command_error_text, unknown_outcome_advice};

/// The reason why a request from outside the simulation has no answer.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum CallError {
    /// The user has rewound the run, and a request would start a new branch.
    #[error("The cluster's screen is showing the past. Nothing was done.")]
    InPast,
    /// The clock is stopped.
    #[error("The cluster is paused. Nothing was done.")]
    ClockPaused,
    /// Messages have piled up, so the run cannot go on.
    #[error("A flood has stopped the cluster: {0}. Nothing was done.")]
    Flooded(Flood),
    /// The flood came while the operation was in progress.
    #[error("A flood stopped the cluster before the answer came: {0}.")]
    FloodedDuringCall(Flood),
    /// The session is being replayed, for example after an undo.
    #[error("The screen is replaying its session. Nothing was done.")]
    Replaying,
    /// A script or another preset has changed what phones may do since the request was sent.
    #[error("The screen has just changed what the class may do. Nothing was done.")]
    AccessChanged,
    /// The copy of the run that served the request stopped without an answer.
    #[error("The cluster gave no answer.")]
    NoAnswer,
    /// The clock stopped while the operation was in progress.
    #[error(
        "The cluster was paused before the answer came. The operation continues when the clock runs again."
    )]
    PausedDuringCall,
    /// The request was removed by a step back, an undo or a change of preset.
    #[error("A user rewound the run to before this request.")]
    Reverted,
    /// The operation has dropped out of the run's history.
    #[error("The cluster no longer remembers this operation: too many came after it.")]
    Forgotten,
    /// A key, a value or a name cannot be shown on the screen.
    #[error(
        "A key, a value or a name is blank, too long, or has an invisible character. Nothing was done."
    )]
    InvalidText,
    /// The journal cannot be written, for this reason.
    #[error("The session's journal cannot keep this write: {0}. Nothing was done.")]
    DiskFull(String),
    /// Writing the journal failed, although the disk had room.
    #[error("The session's journal could not keep this write.")]
    NotKept,
    /// The simulation refused the command.
    #[error("{}", refusal_text(.0))]
    Refused(#[from] CommandError),
    /// The session has ended.
    #[error("The cluster is shutting down.")]
    Closed,
}

fn refusal_text(refused: &CommandError) -> String {
    let reason = command_error_text(refused);
    match refused {
        NoSuchKey => "No client has written that yet.".into(),
        TooManyKeys(_) => format!("There is no room for a new key: {reason}. Nothing was done."),
        TooManyClients | TooManyJoined => {
            format!("There is no room for another client: {reason}. Nothing was done.")
        }
        _ => format!("The cluster refused: {reason}."),
    }
}

impl CallError {
    /// Returns a sentence that tells the sender what to do next.
    pub fn advice(&self) -> Cow<'static, str> {
        let advice = match self {
            Self::Flooded(flood) | Self::FloodedDuringCall(flood) => {
                let remedy = flood.remedy();
                return format!("In the preset, {remedy}, and start the cluster again.").into();
            }
            Self::InPast => {
                "Retry when the cluster is back in the present (press End on its screen)."
            }
            Self::ClockPaused => {
                "Resume the cluster (press Space on its screen) and retry, or send the header \
                 Prefer: wait=60 to wait for it."
            }
            Self::Replaying | Self::AccessChanged => "Try again in a moment.",
            Self::InvalidText => {
                "Use visible text on one line. Pasted text may hide U+FEFF or U+2028."
            }
            Self::DiskFull(_) => "Free some space on the server's disk, then try again.",
            Self::PausedDuringCall | Self::Forgotten | Self::NoAnswer | Self::NotKept => {
                unknown_outcome_advice(OperationKind::Write)
            }
            Self::Reverted => "Send the request again, so that it becomes part of the current run.",
            Self::Closed => "Start it again.",
            Self::Refused(refused) => match refused {
                NoSuchKey => "Write it with PUT.",
                TooManyKeys(_) => "Write to an existing key; GET /state lists the keys.",
                TooManyClients | TooManyJoined => {
                    "Use an existing client (?client=NAME), or remove one with POST /leave."
                }
                CommandError::NoExpiry => {
                    "Leave out ttl, or serve a Redis preset such as redis-failover."
                }
                CommandError::InvalidTtl => "Send a value with PUT and a time such as ttl=30s.",
                NoConditionalWrites => {
                    "Leave out If-Match and If-None-Match, or serve a preset with a leader, such \
                     as dynamodb-global."
                }
                NotWritable(_) | UnsupportedUpdate(_) => {
                    r#"Values take PUT and DELETE; a counter takes PATCH with {"increment": 1}, a set with {"add": "jam"}."#
                }
                _ => "Try a different request.",
            },
        };
        advice.into()
    }
}
