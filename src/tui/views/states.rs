//! The state of each view and page.

use super::{
    compare::CompareViewState, join::JoinViewState, knobs::KnobsViewState,
    operations::OperationsViewState, space_time::SpaceTimeViewState,
};

#[derive(Debug, Default)]
pub(crate) struct ViewStates {
    pub(crate) space_time: SpaceTimeViewState,
    pub(crate) operations: OperationsViewState,
    pub(crate) knobs: KnobsViewState,
    pub(crate) join: JoinViewState,
    pub(crate) compare: CompareViewState,
}
