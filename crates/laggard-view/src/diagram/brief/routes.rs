//! Decides where each arrow leaves.
//!
//! An arrow is straight, in the line of its arrival, if it could have been sent there. Otherwise it
//! leaves in the line of its sending, and waits beside its sender. An arrow that would be untrue in
//! both ways is left out.

use std::collections::BTreeSet;

use super::{Brief, Departure, LineArrow, LineKind};
use crate::diagram::{Arrow, Diagram, Fate, State};

pub(super) fn find_departures(brief: &mut Brief, diagram: &Diagram) {
    // One acknowledgement may commit a write, and count for several answers.
    let mut drawn = BTreeSet::new();
    for index in 0..brief.lines.len() {
        let mut arrows = std::mem::take(&mut brief.lines[index].arrows);
        let is_alone = arrows.len() == 1;
        arrows.retain(|own| drawn.insert(own.index));
        let routed = arrows.into_iter().filter_map(|own| {
            let departure = departure_of(&diagram.arrows[own.index], index, brief, diagram)?;
            // Several replies that wait would be a mesh.
            (is_alone || departure == Departure::Straight).then_some(LineArrow { departure, ..own })
        });
        brief.lines[index].arrows = routed.collect();
    }
}

/// Returns where an arrow leaves that ends in the line with the index `end`.
fn departure_of(arrow: &Arrow, end: usize, brief: &Brief, diagram: &Diagram) -> Option<Departure> {
    let line = &brief.lines[end];
    let is_cut = line.state.separates(arrow.from, arrow.to);
    // A replica that thaws takes messages from its inbox, whatever the network is like by then.
    if is_cut && arrow.fate == Fate::Arrived {
        return None;
    }
    let sending = diagram.state_before(arrow.rows_until_sent);
    let could_send = |state: &State| {
        let key = arrow.label.content.as_ref().map(|content| content.key);
        let held = |state: &State| Some(state.content(arrow.from, key?)?.held().to_vec());
        arrow.from.is_client() || (state.is_up(arrow.from) && held(state) == held(sending))
    };
    // The row of the sending may have a line for the copies that a wall has dropped.
    let rows = arrow.rows_until_sent.min(arrow.leaves);
    let sent = brief.lines[..end].partition_point(|line| line.begins_before(rows));
    let tail = brief.state_before(sent);
    let flight = &brief.lines[sent..=end];
    let stays_true = flight.iter().all(|line| {
        could_send(&line.state)
            && line.state.separates(arrow.from, arrow.to) == sending.separates(arrow.from, arrow.to)
    });
    let is_copy = arrow.label.is_plain_copy || arrow.from.is_client();
    let is_overtaken = is_copy
        && arrow.fate == Fate::Arrived
        && flight[..flight.len() - 1]
            .iter()
            .any(|line| line.kind >= LineKind::Request);
    if stays_true && !is_overtaken && !arrow.fate.is_open() {
        return Some(Departure::Straight);
    }
    let is_from_shown_act = arrow.rows_until_sent >= brief.rows.start;
    (could_send(tail) && (is_from_shown_act || !arrow.from.is_client()))
        .then_some(Departure::Earlier(sent.checked_sub(1)))
}
