//! A list that usually has one item.

use std::{ops::Deref, sync::Arc};

/// A list that stores one item without allocating. Clones share longer lists.
#[derive(Debug, Clone, Default)]
pub enum ShortList<T> {
    /// No item.
    #[default]
    Empty,
    /// Exactly one item.
    One(T),
    /// Two or more items.
    Many(Arc<Vec<T>>),
}

impl<T> Deref for ShortList<T> {
    type Target = [T];

    #[inline]
    fn deref(&self) -> &[T] {
        match self {
            Self::Empty => &[],
            Self::One(item) => std::slice::from_ref(item),
            Self::Many(items) => items,
        }
    }
}

impl<T: Clone> ShortList<T> {
    /// Removes the items that `new` replaces, and appends `new`. If the list already has `limit`
    /// items, the oldest is dropped.
    #[inline]
    pub fn push_replacing(
        &mut self,
        new: T,
        mut is_replaced: impl FnMut(&T) -> bool,
        limit: usize,
    ) {
        *self = match std::mem::take(self) {
            Self::One(old) if !is_replaced(&old) => Self::Many(Arc::new(vec![old, new])),
            Self::Empty | Self::One(_) => Self::One(new),
            Self::Many(items) => Self::push_among_many(items, new, &mut is_replaced, limit),
        };
    }

    #[inline(never)]
    fn push_among_many(
        mut shared: Arc<Vec<T>>,
        new: T,
        is_replaced: &mut dyn FnMut(&T) -> bool,
        limit: usize,
    ) -> Self {
        let items = Arc::make_mut(&mut shared);
        items.retain(|old| !is_replaced(old));
        if items.is_empty() {
            return Self::One(new);
        }
        if items.len() == limit {
            items.remove(0);
        }
        items.push(new);
        Self::Many(shared)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_behaves_as_a_plain_list_and_leaves_its_clones_alone() {
        let mut list = ShortList::Empty;
        let mut plain = Vec::new();
        for new in [2, 4, 3, 5, 7, 11, 12, 4_620, 13] {
            let clone = list.clone();
            let before = plain.clone();
            list.push_replacing(new, |old| new % old == 0, 4);
            plain.retain(|old| new % old != 0);
            plain.push(new);
            plain.drain(..plain.len().saturating_sub(4));
            assert_eq!((&*list, &*clone), (&plain[..], &before[..]));
        }
    }
}
