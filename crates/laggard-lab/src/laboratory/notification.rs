//! The message that people see once after a request.

pub use crate::sentences::StatusMessage;

/// A new one has a larger number.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Notification {
    pub number: u64,
    /// `None`: the earlier message no longer holds.
    pub message: Option<StatusMessage>,
}

impl StatusMessage {
    /// True if it says why the laboratory did not do as it was asked.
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
                | Self::WaitsForRead
                | Self::RunsDiffer(_)
                | Self::StaleRead
                | Self::StaleReadReached(_)
                | Self::LostWrite
        )
    }
}
