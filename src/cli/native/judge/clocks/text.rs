//! The sentences of a report on clocks. A paragraph is a list of lines.

use laggard_practice::exercise::clocks::{Cut, EventDiagram, Message, Vectors};
use laggard_sim::data::CausalOrder;
use laggard_support::{
    text::{join, pluralize},
    text_layout::{cells, wrap},
};
use unicode_width::UnicodeWidthStr as _;

use super::{
    picture::Omissions,
    words::{backward_messages, cut_name, names, vector},
};

const MAX_WIDTH: usize = 80;
const MIN_TEXT_WIDTH: usize = 12;
/// A longer heading does not move the texts of the other rows.
const MAX_HEADING_WIDTH: usize = 30;

pub(super) fn summary(diagram: &EventDiagram, has_answers: bool) -> String {
    let count = |count: usize, noun| pluralize(count as u64, noun);
    let mut counts = vec![
        count(diagram.events.len(), "event"),
        count(diagram.messages.len(), "message"),
    ];
    if has_answers {
        counts.push(count(diagram.concurrent_pairs(), "concurrent pair"));
    }
    counts.join(", ") + "."
}

/// Lists the events that have this `relation` to `event`.
pub(super) fn related(diagram: &EventDiagram, relation: CausalOrder, event: usize) -> String {
    let events = diagram.related(relation, event);
    if events.is_empty() {
        return "no event".to_owned();
    }
    names(diagram, &events)
}

/// Returns the paragraph of the answers, and that of the concurrent events which had no column.
pub(super) fn of_diagram(
    diagram: &EventDiagram,
    omissions: &Omissions,
    has_answers: bool,
    width: usize,
) -> [Vec<String>; 2] {
    if !has_answers {
        return [of_undrawn(diagram, omissions, width), Vec::new()];
    }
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

    let mut answers = Vec::from_iter(undrawn_row(diagram, omissions));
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
        answers.push((cut_name(diagram, cut), verdict(diagram, cut)));
    }
    let backward = backward_messages(diagram);
    if backward.iter().any(|it| !omissions.messages.contains(it)) {
        let meaning = "a message that crosses a cut backwards";
        answers.push(("━━►".to_owned(), meaning.to_owned()));
    }
    [table(&answers, width), table(&concurrency, width)]
}

/// Lists the messages that have no arrow.
pub(super) fn of_undrawn(
    diagram: &EventDiagram,
    omissions: &Omissions,
    width: usize,
) -> Vec<String> {
    table(undrawn_row(diagram, omissions).as_slice(), width)
}

fn undrawn_row(diagram: &EventDiagram, omissions: &Omissions) -> Option<(String, String)> {
    let undrawn = &omissions.messages;
    (!undrawn.is_empty()).then(|| ("not drawn".to_owned(), messages(diagram, undrawn)))
}

/// Returns the relations of the vectors, their table, and the rules.
pub(super) fn of_vectors(vectors: &Vectors, has_answers: bool, width: usize) -> [Vec<String>; 3] {
    let mut rows: Vec<_> = vectors
        .vectors
        .iter()
        .map(|(name, counts)| (name.clone(), vector(counts)))
        .collect();
    let mut sentences = Vec::new();
    let mut rules = Vec::from_iter(entries(vectors));
    if has_answers {
        sentences.extend(relations(vectors).flat_map(|it| paragraph(&it, width)));
        rows.push(("maximum".to_owned(), vector(&vectors.maximum())));
        rules.push(
            "One vector is before another if no count is higher and at least one is lower. The \
             maximum takes the highest of each count, and adds nothing for a receipt or a write."
                .to_owned(),
        );
    }
    [
        sentences,
        table(&rows, width),
        paragraph(&rules.join(" "), width),
    ]
}

/// Returns a sentence for each pair of vectors.
pub(super) fn relations(vectors: &Vectors) -> impl Iterator<Item = String> {
    let pairs = vectors.relations().into_iter();
    pairs.map(|(one, relation, other)| match relation {
        CausalOrder::Before => format!("{one} is before {other}."),
        CausalOrder::After => format!("{other} is before {one}."),
        CausalOrder::Same => format!("{one} and {other} are equal."),
        CausalOrder::Concurrent => format!("{one} and {other} are concurrent."),
    })
}

/// Says what the entries of the vectors count, if the exercise names them.
pub(super) fn entries(vectors: &Vectors) -> Option<String> {
    let processes = vectors.processes.join(" ");
    (!processes.is_empty()).then(|| format!("Vectors list {processes}, and a missing count is 0."))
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

pub(super) fn verdict(diagram: &EventDiagram, cut: &Cut) -> String {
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

/// Says what the entries of the vectors count, and where the clocks start.
pub(super) fn starting_values(diagram: &EventDiagram) -> String {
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
    format!("Vectors list {}. {start}.", diagram.processes.join(" "))
}

/// States the rules on which books differ.
pub(super) fn conventions(diagram: &EventDiagram, has_answers: bool) -> String {
    let mut text =
        starting_values(diagram) + " Every send, receipt or local event adds 1 to the clock.";
    if has_answers {
        text += " Rows are in Lamport's total order, and a tie goes to the process listed first.";
    }
    if !diagram.cuts.is_empty() {
        text += " A cut includes the events above its dashed line.";
    }
    text
}

pub(super) fn paragraph(text: &str, width: usize) -> Vec<String> {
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
