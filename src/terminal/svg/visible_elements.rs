//! For how long each element of a sequence of pictures is visible. An element that stays the same is written once.

use std::collections::BTreeMap;

use super::elements::SvgElement;

/// Start and end; the end is excluded.
pub(super) type VisibleInterval = (u64, u64);

/// The elements of the last picture, each with the time of its first appearance.
#[derive(Debug, Default)]
pub(super) struct VisibleElements(BTreeMap<SvgElement, u64>);

impl VisibleElements {
    /// Takes the picture that appears at `at`. Returns the elements that are no longer there.
    pub(super) fn update(
        &mut self,
        at: u64,
        elements: Vec<SvgElement>,
    ) -> Vec<(VisibleInterval, SvgElement)> {
        let mut before = std::mem::take(&mut self.0);
        for element in elements {
            let since = before.remove(&element).unwrap_or(at);
            self.0.entry(element).or_insert(since);
        }
        let gone = before.into_iter().filter(|(_, since)| *since < at);
        gone.map(|(element, since)| ((since, at), element)).collect()
    }
}
