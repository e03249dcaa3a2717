//! The words that both the picture and the sentences of a report on clocks use.

use laggard_practice::exercise::clocks::{Cut, EventDiagram, Message};
use laggard_support::text::join;

pub(super) fn vector(counts: &[u32]) -> String {
    format!("[{}]", join(counts, " "))
}

pub(super) fn names(diagram: &EventDiagram, events: &[usize]) -> String {
    join(events.iter().map(|event| &diagram.events[*event].name), " ")
}

/// Returns a text such as `cut b d g`.
pub(super) fn cut_name(diagram: &EventDiagram, cut: &Cut) -> String {
    format!("cut {}", names(diagram, &cut.frontier))
}

/// Returns the messages that cross any cut backwards.
pub(super) fn backward_messages(diagram: &EventDiagram) -> Vec<Message> {
    let cuts = diagram.cuts.iter();
    cuts.flat_map(|cut| diagram.orphans(cut)).collect()
}
