//! Draws the operations of clients, lost writes, freezes and promotions as marks beside the ribbons.

use std::cmp::Reverse;

use laggard_explain::sentences::{possessive, times_label};
use laggard_run::check::{Anomalies, AnomalyKind};
use laggard_sim::{
    NodeId, OperationId, RunPosition, SharedSort,
    action::{NodeStatus, OperationKind},
    data::{Value, Verb},
};
use laggard_support::{text::clip, text_layout::cells};
use laggard_term::theme::ColourRole;
use laggard_view::{
    Alarm, Highlight, IncidentKind,
    chart::{MarkKind, OperationMark},
};
use ratatui::text::{Line, Span};

use super::{
    commands::Named,
    grid::{Content, Grid, padded},
    scene::Scene,
};
use crate::lanes::bar::value_text;

/// A longer name is clipped.
const MAX_WORD_WIDTH: usize = 12;
/// What happened may take a third of the axis, and at least this many columns.
const MIN_PHRASE_WIDTH: u16 = 25;

struct RibbonMark {
    op: Option<OperationId>,
    position: RunPosition,
    node: NodeId,
    /// The name of the client. It is empty for a mark without a client.
    who: String,
    /// What happened, such as `read green`.
    what: String,
    /// The form of `what` for a narrow place, such as `read`. A mark of trouble does not use it.
    verb: &'static str,
    /// The word for what went wrong, such as `STALE`.
    trouble: Option<&'static str>,
    /// The item that this word tells.
    item: Option<Highlight>,
}

/// How much of a mark has found room.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Placed {
    Nothing,
    Arrow,
    /// Only the word of trouble, on the ribbon.
    Word,
    Text,
}

/// Draws each mark with the longest text that fits. Marks of trouble get their room first, then the
/// newest marks. Returns what they have named.
pub(super) fn draw(scene: Scene<'_>, grid: &mut Grid<'_>) -> Named {
    let operations = &scene.chart.marks;
    let mut marks: Vec<RibbonMark> = Vec::new();
    for (index, mark) in operations.iter().enumerate() {
        if !scene.shows(mark.position) || !scene.snapshot.is_commanded(mark.op) {
            continue;
        }
        // An attempt that is accepted at once has one mark, which gives its number.
        let is_repetition = |earlier: &OperationMark| {
            earlier.position == mark.position && matches!(earlier.kind, MarkKind::Repeated(_))
        };
        if !matches!(mark.kind, MarkKind::Wrote(_))
            || !operations[..index].last().is_some_and(is_repetition)
        {
            marks.push(operation(scene, mark));
        }
    }
    marks.extend(losses(scene));
    marks.extend(freezes(scene));
    marks.extend(scene.snapshot.promotions().map(|promotion| RibbonMark {
        op: None,
        position: promotion.position,
        node: promotion.node,
        who: String::new(),
        what: "promoted".to_owned(),
        verb: "promoted",
        trouble: None,
        item: None,
    }));
    marks.retain(|mark| scene.shows(mark.position));
    marks.shared_sort_by_key(|mark| (mark.trouble.is_none(), Reverse(mark.position.step)));
    marks.truncate(scene.capacity());
    let mut named = Named::default();
    for (index, mark) in marks.iter().enumerate() {
        let placed = place(scene, mark, &marks[index + 1..], grid);
        if matches!(placed, Placed::Arrow | Placed::Text) {
            named.operations.extend(mark.op);
        }
        let (text, area) = &grid.last_text;
        if matches!(placed, Placed::Word | Placed::Text) {
            named.drawn.add(mark.item, text, *area);
        }
        if placed == Placed::Text {
            named
                .drawn
                .add(mark.op.map(Highlight::Operation), text, *area);
        }
    }
    named
}

fn operation(scene: Scene<'_>, mark: &OperationMark) -> RibbonMark {
    let mut who = clip(
        &scene.snapshot.client_name(mark.client),
        MAX_WORD_WIDTH,
        "…",
    );
    let snapshot = scene.snapshot;
    let known = snapshot.operations.operation(mark.op);
    let verdict = known.and_then(|operation| snapshot.verdict_on(operation));
    let verdict = verdict.filter(|verdict| verdict.kind.is_trouble());
    let word = verdict.map(|verdict| verdict.kind.word());
    let (verb, trouble) = match &mark.kind {
        MarkKind::Wrote(value) => (Verb::for_writing(value).past, None),
        MarkKind::Repeated(_) => ("attempt", times_counted(scene, mark).map(times_label)),
        MarkKind::Read if known.is_some_and(|read| read.answer.is_some()) => {
            (Verb::READ.past, word)
        }
        MarkKind::Read => {
            let stale = IncidentKind::StaleRead.word();
            (Verb::READ.past, is_stale(scene, mark).then_some(stale))
        }
        MarkKind::Invalidated => (Verb::DELETE.past, None),
        MarkKind::Failed(OperationKind::Read, failure) => (Verb::READ.noun, Some(failure.word())),
        MarkKind::Failed(OperationKind::Write, failure) => (Verb::WRITE.noun, Some(failure.word())),
    };
    let mut what = match &mark.kind {
        MarkKind::Wrote(Value::Update(update)) => {
            format!("{verb} {}", update.words().short_object())
        }
        MarkKind::Repeated(attempt) => format!("{verb} {attempt}"),
        _ => verb.to_owned(),
    };
    // The mark of an answer has the words that the operation has in a history.
    if let Some(operation) = known
        && operation
            .returned
            .is_some_and(|end| end.position == mark.position)
        && mark.kind == MarkKind::Read
        && snapshot.status_of(operation).is_some()
    {
        what = format!("{verb} {}", value_text(operation));
    }
    if matches!(mark.kind, MarkKind::Failed(..) | MarkKind::Repeated(_)) {
        who = possessive(&who);
    }
    RibbonMark {
        op: Some(mark.op),
        position: mark.position,
        node: mark.node,
        who,
        what,
        verb,
        trouble,
        item: (word.is_some() && word == trouble).then_some(Highlight::Verdict(mark.op)),
    }
}

/// Returns true if a read was stale that lies after the playhead, or that the history has forgotten.
fn is_stale(scene: Scene<'_>, read: &OperationMark) -> bool {
    let anomalies = scene.snapshot.shown_anomalies().into_iter();
    let mut in_step = anomalies.flat_map(|all| all.in_step(read.position.step));
    in_step.any(|anomaly| anomaly.kind == AnomalyKind::StaleRead && anomaly.op == Some(read.op))
}

/// Returns the count of a double count that appeared as soon as this attempt was sent.
fn times_counted(scene: Scene<'_>, attempt: &OperationMark) -> Option<usize> {
    let anomalies = scene.snapshot.shown_anomalies()?;
    let mut in_step = anomalies.in_step(attempt.position.step);
    in_step.find_map(|anomaly| anomaly.times_counted())
}

fn losses(scene: Scene<'_>) -> Vec<RibbonMark> {
    let snapshot = scene.snapshot;
    let has_losses = |all: &&Anomalies| all.of(AnomalyKind::LostWrite).is_some();
    let anomalies = snapshot.shown_anomalies().filter(has_losses);
    let (Some(anomalies), false) = (anomalies, scene.chart.is_thinned) else {
        return Vec::new();
    };
    let mut marks = Vec::new();
    for anomaly in anomalies.iter() {
        if anomaly.kind == AnomalyKind::LostWrite
            && anomaly.key == snapshot.key()
            && !snapshot.is_by_workload(anomaly)
        {
            let write = anomaly.write.and_then(|write| snapshot.write(write));
            let what = match write.map(|write| &write.version.value) {
                None | Some(Value::Tombstone) => "a write".to_owned(),
                Some(value) => value.to_string(),
            };
            let writer = write.and_then(|write| snapshot.operations.operation(write.op));
            let item = match writer {
                Some(write) => Some(Highlight::Verdict(write.op)),
                None => anomaly.write.map(|it| Highlight::Alarm(Alarm::Lost(it))),
            };
            marks.push(RibbonMark {
                item,
                op: None,
                position: anomaly.position,
                node: anomaly.node,
                who: String::new(),
                what,
                verb: "",
                trouble: Some(IncidentKind::LostWrite.word()),
            });
        }
    }
    marks
}

fn freezes(scene: Scene<'_>) -> Vec<RibbonMark> {
    let mut marks = Vec::new();
    for lane in &scene.layout.rows.lanes {
        let node = lane.nodes[0];
        for pair in scene.chart.holdings_of(node).windows(2) {
            if pair[1].status == NodeStatus::Frozen && pair[0].status != NodeStatus::Frozen {
                marks.push(RibbonMark {
                    op: None,
                    position: pair[1].from,
                    node,
                    who: String::new(),
                    what: String::new(),
                    verb: "",
                    trouble: Some("frozen"),
                    item: None,
                });
            }
        }
    }
    marks
}

/// Returns the texts of a mark, the longest first.
fn texts(scene: Scene<'_>, mark: &RibbonMark) -> [Vec<Span<'static>>; 3] {
    let is_faded = scene.is_faded(mark.position);
    let span = |text: &str, role| {
        let role = if is_faded { ColourRole::Dim } else { role };
        scene.styles.span(text, role)
    };
    let width = (scene.layout.axis.width() / 3).max(MIN_PHRASE_WIDTH);
    let what = span(&clip(&mark.what, width.into(), "…"), ColourRole::Text);
    let mut full = Vec::new();
    if !mark.who.is_empty() {
        full.push(span(&format!("{} ", mark.who), ColourRole::Title));
    }
    full.push(what.clone());
    let Some(trouble) = mark.trouble else {
        return [full, vec![what], vec![span(mark.verb, ColourRole::Text)]];
    };
    if !mark.what.is_empty() {
        full.push(span(" ", ColourRole::Text));
    }
    let trouble = span(trouble, ColourRole::Trouble);
    full.push(trouble.clone());
    let without_client = full[usize::from(!mark.who.is_empty())..].to_vec();
    [full, without_client, vec![trouble]]
}

/// Draws a mark above or below its ribbon. Each further attempt uses a shorter text, or may cover
/// a wall. A text leaves room for the arrows of the marks that are still `waiting`.
fn place(
    scene: Scene<'_>,
    mark: &RibbonMark,
    waiting: &[RibbonMark],
    grid: &mut Grid<'_>,
) -> Placed {
    let rows = &scene.layout.rows;
    let Some(lane) = rows.lane_of(mark.node) else {
        return Placed::Nothing;
    };
    let ribbon = &rows.lanes[lane].rows;
    let x = scene.layout.x_at(mark.position);
    // Ribbons that touch have no row for marks, so only the words of trouble are drawn.
    if rows.gap == 0 {
        return place_on_ribbon(scene, x, ribbon.start, mark, grid);
    }
    let mut sides = vec![(ribbon.start - 1, "▼")];
    // In a narrow gap, a text below a ribbon would seem to belong to the next one.
    if rows.gap > 1 || lane + 1 == rows.lanes.len() {
        sides.push((ribbon.end, "▲"));
    }
    let [full, medium, short] = texts(scene, mark);
    let none = Vec::new();
    let role = match mark.trouble {
        _ if scene.is_faded(mark.position) => ColourRole::Dim,
        Some(_) => ColourRole::Trouble,
        None => ColourRole::Text,
    };

    // If the ribbon has a second side, the waiting marks can go there.
    let reserved: Vec<u16> = waiting
        .iter()
        .filter(|other| sides.len() == 1 && rows.lane_of(other.node) == Some(lane))
        .map(|other| scene.layout.x_at(other.position))
        .filter(|column| *column != x)
        .collect();

    // The text turns away from the nearest of them, which needs room for its own.
    let nearest = reserved.iter().min_by_key(|column| column.abs_diff(x));
    let prefers_left = nearest.is_some_and(|column| *column > x);

    // Each attempt is a text, a test for the cells that it may cover, and the columns to avoid.
    let is_free: fn(Content) -> bool = |content| content == Content::Free;
    let is_not_solid: fn(Content) -> bool = |content| content != Content::Solid;
    let mut attempts = vec![
        (&full, is_free, &reserved[..]),
        (&medium, is_free, &reserved[..]),
        (&short, is_free, &reserved[..]),
    ];
    match mark.trouble {
        Some(_) => attempts.extend([
            (&short, is_not_solid, &reserved[..]),
            (&short, is_not_solid, &[]),
        ]),
        None => attempts.push((&short, is_not_solid, &reserved[..])),
    }
    attempts.push((&none, is_not_solid, &[]));

    for (text, has_room, avoided) in attempts {
        // Another mark may occupy the arrow's column. Before dropping the
        // text, try to place the text without an arrow.
        if text.is_empty() && mark.trouble.is_some() {
            let above = ribbon.start - 1;
            if place_beside(x, above, &full, grid) || place_beside(x, above, &short, grid) {
                return Placed::Text;
            }
        }
        for (y, arrow) in sides.iter().copied() {
            let arrow = match mark.trouble {
                Some(_) if text.is_empty() => scene.styles.span("×", role),
                _ => scene.styles.span(arrow, role),
            };
            let mut arrangements = arrangements(x, arrow, text);
            if prefers_left {
                arrangements.reverse();
            }
            for (start, line) in arrangements {
                let columns = start..start + cells(line.width());
                let covers_mark = avoided.iter().any(|column| columns.contains(column));
                if !covers_mark && grid.all(columns, y, has_room) {
                    grid.text(start, y, &line);
                    return if text.is_empty() {
                        Placed::Arrow
                    } else {
                        Placed::Text
                    };
                }
            }
        }
    }
    place_on_ribbon(scene, x, ribbon.start, mark, grid)
}

/// Draws a word of trouble on a ribbon that has no free row beside it.
fn place_on_ribbon(
    scene: Scene<'_>,
    x: u16,
    y: u16,
    mark: &RibbonMark,
    grid: &mut Grid<'_>,
) -> Placed {
    let Some(word) = mark.trouble else {
        return Placed::Nothing;
    };
    // Without the operation, the word would seem to judge the ribbon's value.
    let text = match mark.op {
        Some(_) => format!(" {} {word} ", mark.verb),
        None => format!(" {word} "),
    };
    let line = Line::from(Span::styled(text, scene.styles.alarm()));
    let width = cells(line.width());
    // The name of a value may stand at the mark's column.
    let behind_value = x + 2..=x + 2 * cells(MAX_WORD_WIDTH);
    let mut starts = [x, x + 1, x.saturating_sub(width)]
        .into_iter()
        .chain(behind_value);
    let Some(start) = starts.find(|start| grid.is_blank(*start..start + width, y)) else {
        return Placed::Nothing;
    };
    grid.text(start, y, &line);
    Placed::Word
}

/// Draws a text next to column `x`. Returns false if neither side has room.
fn place_beside(x: u16, y: u16, text: &[Span<'static>], grid: &mut Grid<'_>) -> bool {
    let line = padded(text.iter().cloned());
    let width = cells(line.width());
    let has_room = |start: &u16| {
        grid.all(*start..start + width, y, |content| {
            content != Content::Solid
        })
    };
    let start = [x + 1, x.saturating_sub(width)].into_iter().find(has_room);
    if let Some(start) = start {
        grid.text(start, y, &line);
    }
    start.is_some()
}

/// Returns the ways to put a text beside an arrow in column `x`: to its right, or to its left. Each
/// comes with its first column.
fn arrangements(x: u16, arrow: Span<'static>, text: &[Span<'static>]) -> Vec<(u16, Line<'static>)> {
    if text.is_empty() {
        return vec![(x, Line::from(arrow))];
    }
    let mut right = Line::from(arrow.clone());
    right.extend(padded(text.iter().cloned()));
    let mut left = padded(text.iter().cloned());
    let left_start = x.checked_sub(cells(left.width()));
    left.push_span(arrow);
    let mut arrangements = vec![(x, right)];
    if let Some(start) = left_start {
        arrangements.push((start, left));
    }
    arrangements
}
