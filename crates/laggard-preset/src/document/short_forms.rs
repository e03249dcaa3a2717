//! Replaces a short form or an old spelling, so that later stages meet only today's long form.

use std::collections::BTreeMap;

use serde_yaml::Value;

use super::{DocumentNode, DocumentPath, DocumentTree, LocatedValue, NodeContent};
use crate::protocol::PROTOCOLS;

impl DocumentTree {
    /// Reads `clients: [ann]` as `clients: [{name: ann}]`, and `replication: primary` in `cluster`
    /// as `replication: {primary: {}}`. Each new map has the position of its word.
    pub(crate) fn expand_short_forms(&mut self) {
        if let Some(clients) = self.entry(self.root, "clients")
            && let NodeContent::List(items) = &self.nodes[clients.node].content
        {
            let mut items = items.clone();
            for item in &mut items {
                // As for any other text, a number or a boolean can be a name.
                if let NodeContent::Scalar(name) = &self.nodes[item.node].content
                    && !name.is_null()
                {
                    *item = self.add_map(*item, [("name".to_owned(), *item)].into());
                }
            }
            // An alias may share the list, so it is not changed in place.
            let list = self.add_node(clients, NodeContent::List(items));
            self.replace_entry(self.root, "clients", list);
        }
        if let Some(cluster) = self.entry(self.root, "cluster")
            && let Some(replication) = self.entry(cluster, "replication")
            && let Some(protocol) = self
                .word(replication)
                .map(str::to_lowercase)
                .filter(|word| PROTOCOLS.contains(&word.as_str()))
        {
            let defaults = self.add_map(replication, BTreeMap::new());
            let section = self.add_map(replication, [(protocol, defaults)].into());
            self.replace_entry(cluster, "replication", section);
        }
    }

    /// Sets `entries` in the map at `path`. Each gets the position of the value of `key`.
    pub(crate) fn replace_scalar<'a>(
        &mut self,
        path: &DocumentPath,
        key: &str,
        entries: impl IntoIterator<Item = (&'a str, Value)>,
    ) {
        if let Some(map) = self.find_exact(path)
            && let Some(place) = self.entry(map, key)
        {
            for (key, value) in entries {
                let value = self.add_node(place, NodeContent::Scalar(value));
                self.replace_entry(map, key, value);
            }
        }
    }

    /// Makes a scalar this text, also where an alias repeats it.
    pub(crate) fn set_text(&mut self, scalar: LocatedValue, text: String) {
        self.nodes[scalar.node].content = NodeContent::Scalar(Value::String(text));
    }

    fn entry(&self, map: LocatedValue, key: &str) -> Option<LocatedValue> {
        match &self.nodes[map.node].content {
            NodeContent::Map(entries) => entries.get(key).copied(),
            _ => None,
        }
    }

    fn replace_entry(&mut self, map: LocatedValue, key: &str, value: LocatedValue) {
        if let NodeContent::Map(entries) = &mut self.nodes[map.node].content {
            entries.insert(key.to_owned(), value);
        }
    }

    fn word(&self, value: LocatedValue) -> Option<&str> {
        match &self.nodes[value.node].content {
            NodeContent::Scalar(Value::String(word)) => Some(word),
            _ => None,
        }
    }

    fn add_map(
        &mut self,
        place: LocatedValue,
        entries: BTreeMap<String, LocatedValue>,
    ) -> LocatedValue {
        self.add_node(place, NodeContent::Map(entries))
    }

    fn add_node(&mut self, place: LocatedValue, content: NodeContent) -> LocatedValue {
        let DocumentNode {
            range, value_count, ..
        } = self.nodes[place.node];
        self.nodes.push(DocumentNode {
            content,
            range,
            value_count,
        });
        LocatedValue {
            node: self.nodes.len() - 1,
            ..place
        }
    }
}
