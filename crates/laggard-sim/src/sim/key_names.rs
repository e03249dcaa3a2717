//! The names of a run's keys, in which a name is found without reading all others.

use std::{ops::Deref, sync::Arc};

use crate::base::{KeyId, SharedSort};

/// Dereferences to the names, indexed by [`KeyId`].
#[derive(Debug, Clone)]
pub(super) struct KeyNames {
    names: Vec<Arc<str>>,
    /// All keys, in the order of their names.
    by_name: Vec<KeyId>,
}

impl KeyNames {
    pub(super) fn new(names: Vec<Arc<str>>) -> Self {
        let mut by_name: Vec<KeyId> = (0..names.len()).map(KeyId::at).collect();
        by_name.shared_sort_by_key(|key| &names[key.index()]);
        Self { names, by_name }
    }

    pub(super) fn find(&self, name: &str) -> Option<KeyId> {
        let key = *self.by_name.get(self.count_before(name))?;
        (*self.names[key.index()] == *name).then_some(key)
    }

    pub(super) fn push(&mut self, name: &Arc<str>) {
        let key = KeyId::at(self.names.len());
        self.by_name.insert(self.count_before(name), key);
        self.names.push(Arc::clone(name));
    }

    fn count_before(&self, name: &str) -> usize {
        self.by_name
            .partition_point(|key| *self.names[key.index()] < *name)
    }
}

impl Deref for KeyNames {
    type Target = [Arc<str>];

    fn deref(&self) -> &Self::Target {
        &self.names
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::mix;

    #[test]
    fn a_name_is_found_where_the_list_has_it() {
        let name = |number: u64| Arc::<str>::from(format!("k{}", mix(number)));
        let mut keys = KeyNames::new((0..20).map(name).collect());
        for added in 20..40 {
            keys.push(&name(added));
            for wanted in (0..50).map(name) {
                let index = keys.iter().position(|known| *known == wanted);
                assert_eq!(keys.find(&wanted), index.map(KeyId::at));
            }
        }
    }
}
