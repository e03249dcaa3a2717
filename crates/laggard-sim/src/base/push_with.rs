//! Appends large items to lists without a copy.

pub trait PushWith<T> {
    /// Makes room first, so that the item is built in place. `push` builds it on the stack and then copies it.
    fn push_with(&mut self, item: impl FnOnce() -> T);
}

impl<T> PushWith<T> for Vec<T> {
    #[expect(
        clippy::inline_always,
        reason = "a call would pass the item's fields through the stack"
    )]
    #[inline(always)]
    fn push_with(&mut self, item: impl FnOnce() -> T) {
        self.extend(std::iter::once_with(item));
    }
}
