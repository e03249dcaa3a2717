//! An operation that facts, requests and histories share. The operations of a workload need no allocation.

use std::{
    fmt,
    ops::Deref,
    sync::{Arc, OnceLock},
};

use super::command::{CausalContext, KeyOperation};
use crate::data::Value;

#[derive(Clone)]
pub struct SharedOperation(OperationForm);

enum OperationForm {
    Read,
    /// A plain write of this number. The operation is built when somebody looks at it.
    Number(u32, OnceLock<Box<KeyOperation>>),
    Other(Arc<KeyOperation>),
}

impl SharedOperation {
    pub(crate) fn read() -> Self {
        Self(OperationForm::Read)
    }

    /// For an operation that is only recorded: nothing looks at it again.
    #[inline]
    pub(crate) fn compact(operation: &KeyOperation) -> Self {
        if let KeyOperation::Write { value: Value::Number(number), context: CausalContext::Last, stamp: None } =
            operation
            && let Ok(number) = u32::try_from(*number)
        {
            return Self(OperationForm::Number(number, OnceLock::new()));
        }
        operation.clone().into()
    }

    /// False also for an update of a counter or a set.
    pub fn writes_value(&self) -> bool {
        matches!(self.0, OperationForm::Number(..)) || matches!(**self, KeyOperation::Write { .. })
    }

    #[inline]
    pub fn is_read(&self) -> bool {
        matches!(self.0, OperationForm::Read)
    }
}

impl Clone for OperationForm {
    #[inline]
    fn clone(&self) -> Self {
        match self {
            Self::Read => Self::Read,
            Self::Number(number, _) => Self::Number(*number, OnceLock::new()),
            Self::Other(operation) => Self::Other(Arc::clone(operation)),
        }
    }
}

impl From<KeyOperation> for SharedOperation {
    fn from(operation: KeyOperation) -> Self {
        if operation == KeyOperation::Read {
            Self::read()
        } else {
            Self(OperationForm::Other(Arc::new(operation)))
        }
    }
}

impl Deref for SharedOperation {
    type Target = KeyOperation;

    fn deref(&self) -> &KeyOperation {
        match &self.0 {
            OperationForm::Read => &KeyOperation::Read,
            OperationForm::Number(number, built) => built.get_or_init(|| {
                let value = Value::Number(i64::from(*number));
                Box::new(KeyOperation::Write { value, context: CausalContext::Last, stamp: None })
            }),
            OperationForm::Other(operation) => operation,
        }
    }
}

impl PartialEq for SharedOperation {
    fn eq(&self, other: &Self) -> bool {
        **self == **other
    }
}

impl fmt::Debug for SharedOperation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        (**self).fmt(f)
    }
}
