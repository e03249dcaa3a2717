//! The object that a search runs forward and back: its state, which actions it allows, and which ones help next.

mod counter;
mod register;
mod set;
mod step;
mod text;

pub(super) use counter::CounterState;
pub(super) use register::RegisterState;
pub(super) use set::SetState;
pub(super) use step::StateMachine;
pub(super) use text::TextState;
