//! The message that the user sees once after a request.

pub use crate::sentences::StatusMessage;

/// The latest message for the user.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Notification {
    /// A number that increases with each new notification.
    pub number: u64,
    /// The message, or `None` if the previous message has been withdrawn.
    pub message: Option<StatusMessage>,
}

impl StatusMessage {
    /// Returns true if the message says why a request was not carried out.
    pub fn is_error(&self) -> bool {
        !matches!(
            self,
            Self::NewBranch
                | Self::StoryRestarted
                | Self::SavedSession
                | Self::Resumed(_)
                | Self::Reloaded(_)
                | Self::Undone(_)
                | Self::UndoneInThePast(_)
                | Self::DoneAgain(_)
                | Self::ReplayCancelled
                | Self::Anomaly(_)
                | Self::BreakpointSet(_)
                | Self::BreakpointCleared
                | Self::Already(_)
                | Self::AlreadyHappened(_)
                | Self::Reached(_)
                | Self::RunsDiffer(_)
                | Self::StaleRead
                | Self::StaleReadReached(_)
                | Self::LostWrite
        )
    }
}
