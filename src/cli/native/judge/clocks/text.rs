//! The sentences of a report on clocks. A paragraph is a list of lines.

use laggard_practice::exercise::clocks::{Cut, EventDiagram, Message, Vectors};
use laggard_sim::data::CausalOrder;
use laggard_support::text::{join, pluralize};
use laggard_term::paint::{cells, wrap};
use unicode_width::UnicodeWidthStr as _;

use super::{
    picture::Omissions,
    words::{names, vector},
};

const MAX_WIDTH: usize = 80;
const MIN_TEXT_WIDTH: usize = 20;
/// A longer heading does not move the texts of the other rows.
const MAX_HEADING_WIDTH: usize = 30;

pub(super) fn summary(diagram: &EventDiagram) -> String {
    let count = |count: usize, noun| pluralize(count as u64, noun);
    format!(
        "{}, {}, {}.",
        count(diagram.events.len(), "event"),
        count(diagram.messages.len(), "message"),
        count(diagram.concurrent_pairs(), "concurrent pair")
    )
}

/// Lists the events that have this `relation` to `event`.
fn related(diagram: &EventDiagram, relation: CausalOrder, event: usize) -> String {
    let events = diagram.related(relation, event);
    if events.is_empty() {
        return "no event".to_owned();
    }
    names(diagram, &events)
}

pub(super) fn of_diagram(
    diagram: &EventDiagram,
    omissions: &Omissions,
    width: usize,
) -> Vec<Vec<String>> {
    let row = |words: &str, relation, event: usize| {
        let name = &diagram.events[event].name;
        (format!("{words} {name}"), related(diagram, relation, event))
    };
    let concurrent_row = |event| row("concurrent with", CausalOrder::Concurrent, event);
    let order = diagram.total_order();
    let mut concurrency = Vec::new();
    if omissions.concurrency {
        concurrency.extend(order.iter().map(|event| concurrent_row(*event)));
    }

    let mut answers = Vec::new();
    if !omissions.messages.is_empty() {
        answers.push((
            "not drawn".to_owned(),
            messages(diagram, &omissions.messages),
        ));
    }
    let unreceived = diagram.messages.iter().filter(|it| it.to.is_none());
    let sendings: Vec<usize> = unreceived.map(|it| it.from).collect();
    if !sendings.is_empty() {
        answers.push((
            "sent, but never received".to_owned(),
            names(diagram, &sendings),
        ));
    }
    for event in order.into_iter().filter(|it| diagram.events[*it].is_chosen) {
        answers.push(row("before", CausalOrder::Before, event));
        answers.push(row("after", CausalOrder::After, event));
        answers.push(concurrent_row(event));
    }
    for cut in &diagram.cuts {
        answers.push((
            format!("cut {}", names(diagram, &cut.frontier)),
            verdict(diagram, cut),
        ));
    }
    vec![
        table(&answers, width),
        table(&concurrency, width),
        paragraph(&conventions(diagram), width),
    ]
}

pub(super) fn of_vectors(vectors: &Vectors, width: usize) -> Vec<Vec<String>> {
    let sentences = vectors
        .relations()
        .into_iter()
        .map(|(one, relation, other)| match relation {
            CausalOrder::Before => format!("{one} is before {other}."),
            CausalOrder::After => format!("{other} is before {one}."),
            CausalOrder::Same => format!("{one} and {other} are equal."),
            CausalOrder::Concurrent => format!("{one} and {other} are concurrent."),
        });
    let mut rows: Vec<_> = vectors
        .vectors
        .iter()
        .map(|(name, counts)| (name.clone(), vector(counts)))
        .collect();
    rows.push(("maximum".to_owned(), vector(&vectors.maximum())));
    let mut rules = Vec::new();
    if !vectors.processes.is_empty() {
        rules.push(format!(
            "Vectors list {}, and a missing count is 0.",
            vectors.processes.join(" ")
        ));
    }
    rules.push(
        "One vector is before another if no count is higher and at least one is lower. The maximum \
         takes the highest of each count, and adds nothing for a receipt or a write."
            .to_owned(),
    );
    vec![
        sentences.collect(),
        table(&rows, width),
        paragraph(&rules.join(" "), width),
    ]
}

fn messages(diagram: &EventDiagram, messages: &[Message]) -> String {
    let name = |event: usize| &diagram.events[event].name;
    let text = |message: &Message| {
        let action = diagram.events[message.from].action.as_ref();
        let sending = action.unwrap_or(name(message.from));
        match message.to {
            Some(to) => format!("{sending} → {}", name(to)),
            None => sending.clone(),
        }
    };
    join(messages.iter().map(text), ", ")
}

fn verdict(diagram: &EventDiagram, cut: &Cut) -> String {
    let name = |event: usize| &diagram.events[event].name;
    let reasons = diagram
        .orphans(cut)
        .into_iter()
        .filter_map(|Message { from, to }| {
            Some(format!(
                "{} is inside, but its message is sent at {}, outside",
                name(to?),
                name(from)
            ))
        });
    let reasons = join(reasons, "; ");
    if !reasons.is_empty() {
        return format!("not consistent: {reasons}");
    }
    match &diagram.in_transit(cut)[..] {
        [] => "consistent, and no message is in transit".to_owned(),
        [one] => format!("consistent; {} is in transit", messages(diagram, &[*one])),
        several => format!("consistent; {} are in transit", messages(diagram, several)),
    }
}

/// States the rules on which books differ.
fn conventions(diagram: &EventDiagram) -> String {
    let start = if diagram.initial.iter().all(|value| *value == 0) {
        "Clocks start at 0".to_owned()
    } else {
        let values = diagram.processes.iter().zip(&diagram.initial);
        let values = join(
            values.map(|(process, value)| format!("{process}={value}")),
            ", ",
        );
        format!("Lamport clocks start at {values}. Vectors start at 0")
    };
    let cuts = if diagram.cuts.is_empty() {
        ""
    } else {
        " A cut includes the events that it names, and nothing of a process that it leaves out."
    };
    format!(
        "Vectors list {}. {start}, and every send, receipt or local event adds 1. Rows are in \
         Lamport's total order, and a tie goes to the process listed first.{cuts}",
        diagram.processes.join(" ")
    )
}

fn paragraph(text: &str, width: usize) -> Vec<String> {
    wrap(text, cells(width.min(MAX_WIDTH)))
}

/// Puts each text beside its heading.
fn table(rows: &[(String, String)], width: usize) -> Vec<String> {
    let widths = rows.iter().map(|(heading, _)| heading.width());
    let column = widths
        .filter(|it| *it <= MAX_HEADING_WIDTH)
        .max()
        .unwrap_or(0)
        + 2;
    let room = width
        .min(MAX_WIDTH)
        .saturating_sub(column)
        .max(MIN_TEXT_WIDTH);
    let lines = rows.iter().flat_map(|(heading, text)| {
        let headings = [heading.as_str()].into_iter().chain(std::iter::repeat(""));
        headings
            .zip(wrap(text, cells(room)))
            .map(|(heading, line)| {
                let gap = " ".repeat(column.saturating_sub(heading.width()).max(2));
                format!("{heading}{gap}{line}")
            })
    });
    lines.collect()
}
