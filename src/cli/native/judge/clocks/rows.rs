//! Gives each event, and each level part of a cut, a row of the picture.

use std::{iter, ops::RangeInclusive, sync::Arc};

use laggard_practice::exercise::clocks::{Cut, EventDiagram, Message};
use laggard_sim::RunPosition;
use laggard_view::diagram::{Actor, Arrow, Diagram, Fate, Label, Lifeline, Row, Sign};

/// What a row shows, as an index into the typed diagram.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum RowContent {
    Event(usize),
    Cut(usize),
}

/// A typed diagram in the renderer's terms.
pub(super) struct Rows<'a> {
    pub(super) typed: &'a EventDiagram,
    pub(super) diagram: Arc<Diagram>,
    /// The content of each row. An event that passes a message on may have a second row.
    pub(super) contents: Vec<RowContent>,
    /// The message of each arrow.
    pub(super) messages: Vec<Message>,
    /// For each cut, the row in which it crosses each lifeline.
    pub(super) frontiers: Vec<Vec<usize>>,
}

impl<'a> Rows<'a> {
    pub(super) fn new(typed: &'a EventDiagram) -> Self {
        let process = |event: usize| typed.events[event].process;
        // The renderer has no arrow from a lifeline to itself.
        let ends = |message: &Message| {
            let to = message.to?;
            (process(to) != process(message.from)).then_some((message.from, to))
        };
        let links: Vec<_> = typed.messages.iter().filter_map(ends).collect();
        // In one row, the line that leaves would run through the head of the one that arrives.
        let is_crowded = |event: usize| {
            let side = |other: usize| process(other) < process(event);
            let mut arrivals = links.iter().filter(|(_, to)| *to == event);
            arrivals.any(|(sender, _)| {
                let mut departures = links.iter().filter(|(from, _)| *from == event);
                departures.any(|(_, to)| side(*to) == side(*sender))
            })
        };

        let order = typed.total_order();
        let levels = typed.cuts.iter().map(|cut| cut_levels(typed, &order, cut));
        let levels: Vec<_> = levels.collect();
        let mut frontiers = vec![vec![0; typed.processes.len()]; levels.len()];
        let mut contents = Vec::new();
        for place in 0..=order.len() {
            for (cut, levels) in levels.iter().enumerate() {
                for (row, level) in frontiers[cut].iter_mut().zip(levels) {
                    if *level == place {
                        *row = contents.len();
                    }
                }
                if levels.contains(&place) {
                    contents.push(RowContent::Cut(cut));
                }
            }
            if let Some(&event) = order.get(place) {
                let count = 1 + usize::from(is_crowded(event));
                contents.extend(iter::repeat_n(RowContent::Event(event), count));
            }
        }
        let messages = links
            .iter()
            .map(|&(from, to)| Message { from, to: Some(to) });
        Self {
            typed,
            diagram: Arc::new(build_diagram(typed, &contents, &links)),
            contents,
            messages: messages.collect(),
            frontiers,
        }
    }
}

/// Returns, for each process, how many events of `order` are above the line of `cut`. Neighbours
/// share a level where they can, so that the line has few steps.
fn cut_levels(typed: &EventDiagram, order: &[usize], cut: &Cut) -> Vec<usize> {
    let allowed = |process: usize| {
        let is_own = |event: &usize| typed.events[*event].process == process;
        let last = order
            .iter()
            .position(|event| is_own(event) && cut.frontier.contains(event));
        let first = last.map_or(0, |place| place + 1);
        let next = order[first..].iter().position(is_own);
        first..=next.map_or(order.len(), |distance| first + distance)
    };
    // Each step has the levels that suit all its processes, and the number of these processes.
    let mut steps: Vec<(RangeInclusive<usize>, usize)> = Vec::new();
    for own in (0..typed.processes.len()).map(allowed) {
        match steps.last_mut() {
            Some((shared, count)) if own.start() <= shared.end() && shared.start() <= own.end() => {
                *shared = *own.start().max(shared.start())..=*own.end().min(shared.end());
                *count += 1;
            }
            _ => steps.push((own, 1)),
        }
    }
    steps
        .into_iter()
        .flat_map(|(shared, count)| iter::repeat_n(*shared.start(), count))
        .collect()
}

/// Returns a diagram whose lifelines have no names, with an arrow for each pair of events in `links`.
fn build_diagram(
    typed: &EventDiagram,
    contents: &[RowContent],
    links: &[(usize, usize)],
) -> Diagram {
    let actor = |event: usize| Actor::Process(typed.events[event].process);
    let row = |(id, content): (u64, &RowContent)| Row {
        id,
        position: RunPosition::default(),
        state: Arc::default(),
        signs: match content {
            RowContent::Event(event) => vec![(actor(*event), Sign::Event)],
            RowContent::Cut(_) => Vec::new(),
        },
        banner: None,
        request: None,
        outcome_of: None,
    };
    let arrow = |&(from, to): &(usize, usize)| {
        let [sending, receipt] = [from, to].map(RowContent::Event);
        let leaves = contents.iter().rposition(|it| *it == sending)?;
        Some(Arrow {
            from: actor(from),
            to: actor(to),
            label: Label::default(),
            fate: Fate::Arrived,
            leaves,
            enters: contents.iter().position(|it| *it == receipt)?,
            rows_until_sent: leaves + 1,
        })
    };
    let lifeline = |index| Lifeline {
        actor: Actor::Process(index),
        name: String::new(),
    };
    Diagram {
        lifelines: (0..typed.processes.len()).map(lifeline).collect(),
        rows: (0..).zip(contents).map(row).collect(),
        arrows: links.iter().filter_map(arrow).collect(),
        ..Diagram::default()
    }
}
