//! The state of each view and page.

use super::{
    compare::CompareViewState, join::JoinViewState, operations::OperationsViewState,
    space_time::SpaceTimeViewState,
};

#[derive(Debug, Default)]
pub(crate) struct ViewStates {
    pub(crate) space_time: SpaceTimeViewState,
    pub(crate) operations: OperationsViewState,
    pub(crate) join: JoinViewState,
    pub(crate) compare: CompareViewState,
}
