//! For how long each element of a sequence of pictures is visible. An element that stays the same is written once.

use std::collections::BTreeMap;

use super::elements::{SvgElement, SvgGroups};

/// Start and end; the end is excluded.
type VisibleInterval = (u64, u64);

#[derive(Debug, Default)]
pub(super) struct VisibleElements {
    /// The elements of the last picture, each with the time of its first appearance.
    shown: BTreeMap<SvgElement, u64>,
    /// The elements that are no longer there.
    pub(super) ended: BTreeMap<VisibleInterval, SvgGroups>,
}

impl VisibleElements {
    /// Takes the picture that appears at `at`.
    pub(super) fn update(&mut self, at: u64, elements: Vec<SvgElement>) {
        let mut before = std::mem::take(&mut self.shown);
        for element in elements {
            let since = before.remove(&element).unwrap_or(at);
            self.shown.entry(element).or_insert(since);
        }
        for (element, since) in before.into_iter().filter(|(_, since)| *since < at) {
            self.ended.entry((since, at)).or_default().add(&element);
        }
    }
}
