//! The message that the user sees once after a request.

use crate::sentences::StatusMessage;

/// The latest message for the user.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Notification {
    /// A number that increases with each new notification.
    pub number: u64,
    /// The message, or `None` if the previous message has been withdrawn.
    pub message: Option<StatusMessage>,
}
