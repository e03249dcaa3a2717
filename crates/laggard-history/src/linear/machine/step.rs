//! The interface between a search and the object whose operations it applies and undoes.

use super::super::problem::EncodedAction;

/// An object with one state. Each successful `apply` can be undone once, in reverse order.
pub(in crate::linear) trait StateMachine {
    /// True if an open read limits what may come before it, so that [`Self::may_still_read`] is worth asking.
    fn looks_ahead(&self) -> bool {
        true
    }

    /// Returns true if a change of unknown outcome matters only to an operation that is open when
    /// the change takes effect. Without such an operation, the change might as well come later, or
    /// never.
    fn defers(&self) -> bool {
        true
    }

    /// True if the changes that one open read needs may come in any order.
    fn commutes(&self) -> bool {
        false
    }

    /// Performs a change. Returns false if its recorded result is impossible in the current state.
    fn apply(&mut self, action: EncodedAction) -> bool;

    /// Undoes the last applied change.
    fn undo(&mut self);

    /// The state as a number: equal numbers mean equal states, if the same operations of known outcome took effect.
    fn state(&mut self) -> u64;

    /// True if a read returns `value` now.
    fn can_read(&self, value: u32) -> bool;

    /// True if `action` brings the object closer to what the operation `due` needs.
    fn helps(&self, action: EncodedAction, due: EncodedAction) -> bool;

    /// Returns false if `due` is certainly impossible when only the actions in `before` may precede
    /// it.
    fn may_reach(&self, due: EncodedAction, before: &[EncodedAction]) -> bool {
        !due.is_read() || before.iter().any(|action| self.helps(*action, due))
    }

    /// Returns false if no later read can return `value` unless something is erased first. When in
    /// doubt, returns true.
    fn may_still_read(&mut self, _value: u32) -> bool {
        true
    }

    /// Returns false if a change of unknown outcome that leads to this state is certainly useless.
    fn is_useful(&self) -> bool {
        true
    }

    /// Returns true if the action can remove the effect of earlier ones.
    fn can_erase(action: EncodedAction) -> bool
    where
        Self: Sized;

    /// Memory in use, in bytes.
    fn bytes(&self) -> usize;
}
