//! An operation that facts, requests and histories share. A read needs no allocation.

use std::{fmt, ops::Deref, sync::Arc};

use super::command::KeyOperation;

/// A [`KeyOperation`] that is cheap to clone. A read is stored as `None` and needs no allocation.
#[derive(Clone, PartialEq, Eq)]
pub struct SharedOperation(Option<Arc<KeyOperation>>);

impl SharedOperation {
    /// Returns true for a write or a delete, and false for a read or an update.
    pub fn writes_value(&self) -> bool {
        matches!(**self, KeyOperation::Write { .. })
    }

    /// Returns true for a read.
    #[inline]
    pub fn is_read(&self) -> bool {
        self.0.is_none()
    }
}

impl From<KeyOperation> for SharedOperation {
    fn from(operation: KeyOperation) -> Self {
        match operation {
            KeyOperation::Read => Self(None),
            write => Self(Some(Arc::new(write))),
        }
    }
}

impl Deref for SharedOperation {
    type Target = KeyOperation;

    fn deref(&self) -> &KeyOperation {
        self.0.as_deref().unwrap_or(&KeyOperation::Read)
    }
}

impl fmt::Debug for SharedOperation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        (**self).fmt(f)
    }
}
