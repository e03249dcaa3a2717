//! Puts the events of a trace into rows.
//!
//! An arrow is straight, in the row of its arrival, unless something happens during its flight that
//! would then seem to precede its sending. Otherwise its sending gets a row, and the arrow bends.

use std::{collections::BTreeMap, sync::Arc};

use laggard_sim::{KeyId, SimTime, Simulation};

use super::{
    Selection, lifelines,
    model::{Actor, Arrow, Diagram, Fate, Row, Sign, State},
    trace::{Event, EventRole, Message, Trace},
};

/// Stands for a row of an arrow until its end is reached.
const UNKNOWN: usize = usize::MAX;

pub(super) fn arrange(
    trace: &Trace,
    end: &Arc<State>,
    keys: &[KeyId],
    selection: Selection,
    simulation: &Simulation,
) -> Diagram {
    let Arranger { rows, arrows, .. } = Arranger::of(trace, selection);
    let mut arrows: Vec<Arrow> = arrows.into_values().collect();
    for arrow in arrows.iter_mut().filter(|arrow| arrow.fate.is_open()) {
        arrow.enters = rows.len();
    }
    let name = |key: &KeyId| {
        (
            *key,
            simulation
                .keys()
                .get(key.index())
                .cloned()
                .unwrap_or_default(),
        )
    };
    let mut diagram = Diagram {
        lifelines: Vec::new(),
        sides: BTreeMap::new(),
        keys: keys.iter().map(name).collect(),
        selection,
        start: Arc::clone(&trace.start),
        end: Arc::clone(end),
        rows,
        arrows,
        operations: trace.operations.clone(),
    };
    lifelines::add(&mut diagram, &trace.places, simulation);
    diagram
}

struct Arranger<'a> {
    trace: &'a Trace,
    selection: Selection,
    rows: Vec<Row>,
    /// The arrows by the ids of their messages. A straight one has no rows until it ends.
    arrows: BTreeMap<u64, Arrow>,
    /// The row in which the arrows that end in the last row have left, if they are bent.
    last_broadcast: Option<usize>,
}

impl<'a> Arranger<'a> {
    fn of(trace: &'a Trace, selection: Selection) -> Self {
        let mut arranger = Self {
            trace,
            selection,
            rows: Vec::new(),
            arrows: BTreeMap::new(),
            last_broadcast: None,
        };
        for event in trace.events.values() {
            arranger.add(event);
        }
        arranger
    }

    fn add(&mut self, event: &Event) {
        match event.kind {
            EventRole::Mark => self.add_mark(&event.row),
            EventRole::Send if self.arrows.contains_key(&event.row.id) => {}
            EventRole::Send => self.add_sending(&event.row),
            EventRole::End(id) => self.add_end(id, &event.row),
        }
    }

    fn push(&mut self, row: Row) {
        self.last_broadcast = None;
        self.rows.push(row);
    }

    /// Programs announce their first statuses as they start, and these share a row.
    fn add_mark(&mut self, mark: &Row) {
        let is_start = |row: &Row| {
            let is_status = |(actor, sign): &(Actor, Sign)| {
                let state = row.state.actors.get(actor);
                matches!(sign, Sign::Status(_)) && state.is_some_and(|state| state.status.is_some())
            };
            row.position.time == SimTime::ZERO
                && row.request.is_none()
                && !row.signs.is_empty()
                && row.signs.iter().all(is_status)
        };
        match self.rows.last_mut() {
            Some(last) if is_start(last) && is_start(mark) => share_row(last, mark),
            _ => self.push(mark.clone()),
        }
    }

    /// Adds the message that leaves in `sending`, and those that belong to the same broadcast.
    fn add_sending(&mut self, sending: &Row) {
        let broadcast = self.broadcast_of(sending);
        let mut crossing = broadcast
            .iter()
            .filter(|(_, message)| crosses_wall(message, sending));
        let ends_at_wall = crossing.clone().next().is_some()
            && crossing.all(|(_, message)| message.fate == Fate::Blocked);
        let is_bent = match broadcast[..] {
            [(id, message)] => ends_at_wall || self.bends(id, message),
            _ => true,
        };
        if is_bent {
            self.push(sending.clone());
        }
        for (id, message) in broadcast {
            let arrow = Arrow {
                from: message.from,
                to: message.to,
                label: message.label.clone(),
                fate: message.fate,
                leaves: if is_bent {
                    self.rows.len() - 1
                } else {
                    UNKNOWN
                },
                enters: if ends_at_wall && crosses_wall(message, sending) {
                    self.rows.len() - 1
                } else {
                    UNKNOWN
                },
                rows_until_sent: self.rows.len(),
            };
            self.arrows.insert(id, arrow);
        }
    }

    /// Returns the equal messages that one sender sends to different receivers at once.
    fn broadcast_of(&self, sending: &Row) -> Vec<(u64, &'a Message)> {
        let trace = self.trace;
        let mut broadcast: Vec<(u64, &Message)> = Vec::new();
        let step = trace.events.range(sending.id..).take_while(|(_, event)| {
            event.kind == EventRole::Send && event.row.position.time == sending.position.time
        });
        for (id, _) in step.filter(|(id, _)| !self.arrows.contains_key(id)) {
            let message = &trace.messages[id];
            let belongs = |(_, other): &(u64, &Message)| {
                other.from == message.from && other.label == message.label && other.to != message.to
            };
            if broadcast.iter().all(belongs) {
                broadcast.push((*id, message));
            }
        }
        broadcast
    }

    fn bends(&self, id: u64, message: &Message) -> bool {
        if self.selection == Selection::Copies {
            return true;
        }
        let Some(end) = message.end else {
            return true;
        };
        let mut during = self.trace.events.range(id + 1..end).map(|(_, event)| event);
        during.any(|event| {
            let row = &event.row;
            let is_fault = |sign: &Sign| {
                matches!(sign, Sign::Fault(_) | Sign::Alarm(..) | Sign::Status(_))
                    && event.kind == EventRole::Mark
            };
            let concerns = |(actor, sign): &(Actor, Sign)| {
                *actor == message.from
                    || is_fault(sign)
                    || (*actor == message.to && matches!(sign, Sign::Value(_)))
            };
            let other = match event.kind {
                EventRole::End(other) => self.trace.messages.get(&other),
                EventRole::Send | EventRole::Mark => None,
            };
            row.banner.is_some()
                || row.request.is_some()
                || row.signs.iter().any(concerns)
                || other.is_some_and(|other| [other.from, other.to].contains(&message.from))
        })
    }

    fn add_end(&mut self, id: u64, end: &Row) {
        let Some(mut arrow) = self.arrows.remove(&id) else {
            return self.push(end.clone());
        };
        if arrow.enters == UNKNOWN {
            let leaves = Some(arrow.leaves).filter(|row| *row != UNKNOWN);
            self.add_row_of_end(leaves, end);
            arrow.enters = self.rows.len() - 1;
            arrow.leaves = leaves.unwrap_or(arrow.enters);
        }
        self.arrows.insert(id, arrow);
    }

    /// The simultaneous arrivals of a broadcast share a row, unless each needs its own clock.
    fn add_row_of_end(&mut self, leaves: Option<usize>, end: &Row) {
        let may_share = leaves.is_some()
            && leaves == self.last_broadcast
            && self.selection != Selection::Copies;
        match self.rows.last_mut() {
            Some(last) if may_share && last.position.time == end.position.time => {
                share_row(last, end);
            }
            _ => self.push(end.clone()),
        }
        self.last_broadcast = leaves;
    }
}

fn share_row(row: &mut Row, later: &Row) {
    row.position = later.position;
    row.state = Arc::clone(&later.state);
    row.signs.extend(later.signs.iter().cloned());
}

/// Returns true if a wall stood between two replicas when one sent `message` to the other. If the wall
/// has dropped all such messages of a broadcast, they end in the row of their sending.
fn crosses_wall(message: &Message, sending: &Row) -> bool {
    sending.state.separates(message.from, message.to)
}
