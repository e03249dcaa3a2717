//! Marks the lines that are folded last: those that the caption, the list of the frame or the cause
//! of the current problem names, and those without which they make no sense.
//!
//! These lines are pinned:
//!
//! - the events that the cause names, and the chosen line;
//! - the newest request, and the operations of the current verdicts;
//! - for each such read, the write that it returned and the last one that it missed;
//! - the faults that stand, the end of each pinned fault, a wrong clock, and the latest promotion.
//!
//! The tab scrolls only if the pinned lines of one act do not fit.

use laggard_sim::{KeyId, NodeId, OperationId, RunPosition};

use super::{Line, LineKind, Word};
use crate::diagram::{Actor, Banner, Diagram, Fate, Presence, Sign};

/// What matters at the playhead.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Pins {
    /// The number of rows that have happened.
    pub(crate) past: usize,
    /// The row that the user has chosen.
    pub(crate) chosen: Option<usize>,
    /// The key that the caption or the problem is about.
    pub(crate) key: Option<KeyId>,
    /// The operations in the list of the frame.
    pub(crate) listed: Vec<OperationId>,
    /// The operations that the cause names.
    pub(crate) named: Vec<OperationId>,
    /// The events that the cause names. One that happens to a message has its receiver.
    pub(crate) events: Vec<(RunPosition, Option<NodeId>)>,
}

impl Pins {
    pub(super) fn mark(&self, lines: &mut [Line], diagram: &Diagram) {
        let past = lines.partition_point(|line| line.begins_before(self.past));
        let newest = lines[..past].iter().rfind(|line| line.tally.requests() > 0);
        let newest = newest.and_then(|line| line.operations.first().copied());
        let operations = self.listed.iter().chain(&self.named).copied().chain(newest);
        let operations = with_related(operations, diagram);
        for line in lines.iter_mut() {
            line.is_pinned = self.is_in_cause(line, diagram)
                || line.operations.iter().any(|op| operations.contains(op))
                || matches!(
                    banner_of(line, diagram),
                    Some(Banner::Clock(_) | Banner::Remark(_))
                );
        }
        if let Some(line) = self
            .chosen
            .and_then(|row| lines.iter_mut().rfind(|it| it.rows.contains(&row)))
        {
            line.is_pinned = true;
        }
        self.pin_first_losses(lines, diagram);
        pin_standing_faults(&mut lines[..past], diagram);
        pin_flights(lines, diagram);
        pin_ends_of_faults(lines, diagram);
    }

    pub(super) fn is_in_cause(&self, line: &Line, diagram: &Diagram) -> bool {
        // The simultaneous arrivals of a broadcast share a row, and are told apart by their receivers.
        let message = line.arrows.iter().find(|arrow| !arrow.is_reply);
        let receiver = message.map(|arrow| diagram.arrows[arrow.index].to);
        line.rows.iter().any(|&row| {
            let here = diagram.rows[row].position;
            let above = row
                .checked_sub(1)
                .map_or(0, |it| diagram.rows[it].position.step);
            let steps = here.step.min(above + 1)..=here.step;
            self.events.iter().any(|(position, node)| match receiver {
                Some(Actor::Replica(own)) => {
                    (position.time, *node) == (here.time, Some(own))
                        && steps.contains(&position.step)
                }
                _ => position.step == here.step,
            })
        })
    }

    /// Pins the first lost copy of each write that the cause names.
    fn pin_first_losses(&self, lines: &mut [Line], diagram: &Diagram) {
        for op in &self.named {
            let Some(write) = diagram.operations.get(op).filter(|it| !it.is_read) else {
                continue;
            };
            let is_loss = |line: &&mut Line| {
                let mut arrows = line.arrows.iter().map(|it| &diagram.arrows[it.index]);
                arrows.any(|arrow| {
                    matches!(arrow.fate, Fate::Blocked | Fate::Lost)
                        && write.content.is_some()
                        && arrow.label.content == write.content
                })
            };
            let mut later = lines
                .iter_mut()
                .skip_while(|line| !line.operations.contains(op));
            if let Some(line) = later.find(is_loss) {
                line.is_pinned = true;
            }
        }
    }
}

/// Returns `operations` and those that they refer to.
pub(super) fn with_related(
    operations: impl Iterator<Item = OperationId>,
    diagram: &Diagram,
) -> Vec<OperationId> {
    let mut all = Vec::new();
    for op in operations {
        all.push(op);
        all.extend(
            diagram
                .operations
                .get(&op)
                .iter()
                .flat_map(|it| &it.related),
        );
    }
    all
}

fn banner_of<'a>(line: &Line, diagram: &'a Diagram) -> Option<&'a Banner> {
    diagram.rows[*line.rows.first()?].banner.as_ref()
}

/// Returns true if the network is cut after `line`, and `None` if the line does not change it.
fn leaves_cut(line: &Line, diagram: &Diagram) -> Option<bool> {
    match banner_of(line, diagram)? {
        Banner::Wall(_) | Banner::Cut(_) => Some(true),
        Banner::Healed(_) => Some(false),
        _ => None,
    }
}

fn is_down(line: &Line, actor: Actor) -> bool {
    let state = line.state.actors.get(&actor);
    state.is_some_and(|state| state.presence == Presence::Down)
}

/// Pins the beginning of each fault that stands after `past`, and the latest promotion.
fn pin_standing_faults(past: &mut [Line], diagram: &Diagram) {
    let Some(last) = past.last() else {
        return;
    };
    let has_wall = last.state.sides.has_wall();
    let actors = last.state.actors.keys().copied();
    let down: Vec<Actor> = actors.filter(|actor| is_down(last, *actor)).collect();
    let mut pin_last = |is_wanted: &dyn Fn(&Line) -> Option<bool>| {
        let mut newest_first = past.iter_mut().rev();
        if let Some((true, line)) = newest_first.find_map(|line| Some((is_wanted(line)?, line))) {
            line.is_pinned = true;
        }
    };
    let has_sign = |line: &Line, is_it: &dyn Fn(Actor, &Sign) -> bool| {
        let mut signs = line.signs.iter();
        signs
            .any(|(actor, sign)| is_it(*actor, sign))
            .then_some(true)
    };
    pin_last(&|line| leaves_cut(line, diagram));
    if has_wall {
        pin_last(&|line| matches!(banner_of(line, diagram)?, Banner::Wall(_)).then_some(true));
    }
    pin_last(&|line| {
        has_sign(
            line,
            &|_, sign| matches!(sign, Sign::Role(role) if role.kind.takes_writes()),
        )
    });
    for down in down {
        pin_last(&|line| {
            has_sign(line, &|actor, sign| {
                actor == down && matches!(sign, Sign::Fault(_))
            })
        });
    }
}

/// Pins the messages that are held, and those in flight to where a pinned read has gone wrong.
fn pin_flights(lines: &mut [Line], diagram: &Diagram) {
    let has_verdict = |line: &&Line| {
        line.is_pinned
            && line
                .words
                .iter()
                .any(|word| matches!(word, Word::Badge(..)))
    };
    let wrong = lines
        .iter()
        .rfind(has_verdict)
        .map(|line| (line.visited, line.key));
    for line in lines
        .iter_mut()
        .filter(|line| line.kind == LineKind::Flight)
    {
        let mut arrows = line.arrows.iter().map(|it| &diagram.arrows[it.index]);
        let key = line.key;
        line.is_pinned |=
            arrows.any(|it| it.fate == Fate::Held || wrong == Some((Some(it.to), key)));
    }
}

/// Pins the end of each pinned partition and outage.
fn pin_ends_of_faults(lines: &mut [Line], diagram: &Diagram) {
    let mut is_cut = false;
    let mut down: Vec<Actor> = Vec::new();
    for line in lines {
        let count = down.len();
        down.retain(|actor| is_down(line, *actor));
        line.is_pinned |= down.len() < count;
        match leaves_cut(line, diagram) {
            Some(true) => is_cut |= line.is_pinned,
            Some(false) => line.is_pinned |= std::mem::take(&mut is_cut),
            None => {}
        }
        if line.is_pinned {
            let faults = line
                .signs
                .iter()
                .filter(|(_, sign)| matches!(sign, Sign::Fault(_)));
            down.extend(
                faults
                    .map(|(actor, _)| *actor)
                    .filter(|actor| is_down(line, *actor)),
            );
        }
    }
}
