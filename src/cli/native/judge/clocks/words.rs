//! The words that both the picture and the sentences of a report on clocks use.

use laggard_practice::exercise::clocks::EventDiagram;
use laggard_support::text::join;

pub(super) fn vector(counts: &[u32]) -> String {
    format!("[{}]", join(counts, " "))
}

pub(super) fn names(diagram: &EventDiagram, events: &[usize]) -> String {
    join(events.iter().map(|event| &diagram.events[*event].name), " ")
}
