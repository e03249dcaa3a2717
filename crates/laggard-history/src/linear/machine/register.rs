//! One value: `read`, `write`, `cas`.

use super::{super::problem::EncodedAction, StateMachine};

#[derive(Debug)]
pub(in super::super) struct RegisterState {
    value: u32,
    undo_stack: Vec<u32>,
}

impl RegisterState {
    pub(in super::super) fn new(initial: u32) -> Self {
        Self {
            value: initial,
            undo_stack: Vec::new(),
        }
    }
}

impl StateMachine for RegisterState {
    fn looks_ahead(&self) -> bool {
        false
    }

    fn apply(&mut self, action: EncodedAction) -> bool {
        let next = match action {
            EncodedAction::Write(value) => value,
            EncodedAction::Cas(from, to) if from == self.value => to,
            _ => return false,
        };
        self.undo_stack.push(self.value);
        self.value = next;
        true
    }

    fn undo(&mut self) {
        if let Some(value) = self.undo_stack.pop() {
            self.value = value;
        }
    }

    fn state(&mut self) -> u64 {
        u64::from(self.value)
    }

    fn can_read(&self, value: u32) -> bool {
        self.value == value
    }

    fn helps(&self, action: EncodedAction, due: EncodedAction) -> bool {
        due.observed_value().is_some() && action.written_value() == due.observed_value()
    }

    fn may_reach(&self, due: EncodedAction, before: &[EncodedAction]) -> bool {
        due.observed_value().is_none_or(|value| value == self.value)
            || before.iter().any(|action| self.helps(*action, due))
    }

    fn can_erase(_: EncodedAction) -> bool {
        true
    }

    fn bytes(&self) -> usize {
        self.undo_stack.capacity() * size_of::<u32>()
    }
}
