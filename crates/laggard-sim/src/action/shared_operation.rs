//! An operation that facts, requests and histories share. A read needs no allocation.

use std::{fmt, ops::Deref, sync::Arc};

use super::command::KeyOperation;

/// `None` for a read.
#[derive(Clone, PartialEq)]
pub struct SharedOperation(Option<Arc<KeyOperation>>);

impl SharedOperation {
    /// False also for an update of a counter or a set.
    pub fn writes_value(&self) -> bool {
        matches!(**self, KeyOperation::Write { .. })
    }

    #[inline]
    pub fn is_read(&self) -> bool {
        self.0.is_none()
    }
}

impl From<KeyOperation> for SharedOperation {
    fn from(operation: KeyOperation) -> Self {
        Self((!matches!(operation, KeyOperation::Read)).then(|| Arc::new(operation)))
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
