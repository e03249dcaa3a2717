//! The cluster of a level: a row of cards with all keys, and below them a lane for each message on its way.
//!
//! ```text
//! ╭─ oslo ───────────╮      ╭─ lima ───────────╮
//! │ color ▲ green    │      │ color ● blue     │
//! ╰───────────── ann ╯      ╰───────────── ben ╯
//!          ·············· copy ▲ green ▸
//! ```

use unicode_width::UnicodeWidthStr;

use crate::{
    action::NodeStatus,
    base::{NodeId, describe_skew},
    lab::{Timeline, game::message_cargo},
    protocol::MessageKind,
    scenario::file::TurnKind,
    sentences::values_text,
    sim::{BlockedBy, ClusterView, MessageView},
    terminal::paint::{
        ColourRole, Line, Painter, Rect, RemainingArea, Span, cells, join, narrowed,
    },
};

const MAX_CARD_WIDTH: u16 = 34;

/// The rows of the cards: a frame, each key, and a line for the role and the faults.
pub(super) fn card_height(timeline: &Timeline) -> u16 {
    cells(timeline.simulation().keys().len()) + 3
}

/// The messages on their way, the next arrival first. Receipts only in a level that has turns for them.
pub(super) fn shown_messages(timeline: &Timeline) -> Vec<MessageView> {
    let level = timeline.simulation().scenario().level.as_ref();
    let has_receipts = level.is_some_and(|level| level.turns.contains(&TurnKind::Messages));
    let is_shown = |it: &MessageView| {
        has_receipts || !matches!(it.kind, MessageKind::WriteAck | MessageKind::StreamAck)
    };
    let mut messages: Vec<MessageView> =
        timeline.simulation().messages().filter(is_shown).collect();
    messages.sort_by_key(|message| (message.blocked_by.is_some(), message.arrives, message.id));
    messages
}

pub(super) fn draw(paint: &mut Painter<'_>, area: Rect, timeline: &Timeline) {
    let view = timeline.simulation().view();
    let mut rows = RemainingArea(area);
    let top = rows.take_top(card_height(timeline));
    let pitch = area.width / cells(view.replicas.len()).max(1);
    let width = pitch
        .saturating_sub(u16::from(pitch > 20) * 2)
        .min(MAX_CARD_WIDTH);
    let card = |node: NodeId| Rect {
        x: top.x + pitch * node.0 + (pitch - width) / 2,
        width,
        ..top
    };
    for node in timeline.simulation().node_ids() {
        draw_card(paint, card(node), node, &view);
    }
    let messages = shown_messages(timeline);
    let lanes = usize::from(rows.0.height);
    for (index, message) in messages.iter().enumerate().take(lanes) {
        let lane = rows.take_top(1);
        let ends = [message.from, message.to].map(|node| card(node).x + width / 2);
        draw_message(paint, (lane, ends), message, timeline);
        if index + 1 == lanes && messages.len() > lanes {
            paint.text(
                lane,
                0,
                format!(" {} more", messages.len() - lanes),
                ColourRole::Dim,
            );
        }
    }
}

fn draw_card(paint: &mut Painter<'_>, area: Rect, node: NodeId, view: &ClusterView) {
    let replica = &view.replicas[node.index()];
    let inner = paint.frame(area, &replica.name);
    let inner = Rect {
        x: inner.x + 1,
        width: inner.width.saturating_sub(1),
        ..inner
    };
    let key_width = view.keys.iter().map(|key| key.width()).max().unwrap_or(0);
    let mut lines: Vec<Line<'static>> = Vec::new();
    for (index, key) in view.keys.iter().enumerate() {
        let (held, blanks) = (
            &replica.held[index],
            " ".repeat(key_width + 1 - key.width()),
        );
        let value = match held.versions() {
            [] if !replica.owns[index] => vec![paint.span("no copy here", ColourRole::Dim)],
            [one] if !one.value.is_tombstone() => paint.value(&one.value.to_string()),
            _ => vec![Span::raw(values_text(held))],
        };
        // Where room is short, the value comes before its key, and its shape is left out.
        let label = paint.span(format!("{key}{blanks}"), ColourRole::Dim);
        lines.push(if usize::from(inner.width) > key_width + 10 {
            [label].into_iter().chain(value).collect()
        } else {
            value
                .into_iter()
                .next_back()
                .into_iter()
                .chain([Span::raw(" "), label])
                .collect()
        });
    }
    lines.push(Line::from(state_spans(paint, node, view)));
    paint.lines(inner, &lines);
    let clients = view
        .active_clients()
        .filter(|(_, client)| client.node == node);
    let names = join(clients.map(|(_, client)| &client.name), ", ");
    if !names.is_empty() && area.height > 1 {
        let edge = narrowed(area);
        let lead = if names.width() + 10 < usize::from(edge.width) {
            " used by"
        } else {
            ""
        };
        let line = paint.mixed_line(&[
            (lead, ColourRole::Dim),
            (&format!(" {names} "), ColourRole::Title),
        ]);
        paint.line_right(edge, area.height - 1, &line);
    }
}

/// The faults of a replica, then its role.
fn state_spans(paint: &Painter<'_>, node: NodeId, view: &ClusterView) -> Vec<Span<'static>> {
    let replica = &view.replicas[node.index()];
    let others = || {
        (0..view.replicas.len())
            .map(NodeId::at)
            .filter(|other| *other != node)
    };
    let is_blocked = |other: &NodeId| {
        view.partitions
            .iter()
            .any(|it| it.shape.blocks(node, *other))
    };
    let unreached: Vec<NodeId> = others().filter(is_blocked).collect();
    let cut = match unreached.len() {
        0 => None,
        all if all == others().count() => Some("CUT OFF".to_owned()),
        _ => Some(format!(
            "{}{}",
            paint.glyphs.mark(ColourRole::Lost),
            view.names.nodes(&unreached).join(",")
        )),
    };
    let status = if replica.status == NodeStatus::Crashed {
        ColourRole::Crashed
    } else {
        ColourRole::Halted
    };
    let leader = replica.role_label.as_ref().filter(|role| role.is_leader);
    let parts = [
        (
            (replica.status != NodeStatus::Up).then(|| replica.status.labels().1.to_owned()),
            status,
        ),
        (
            (replica.skew != 0).then(|| format!("clock {}", describe_skew(replica.skew))),
            ColourRole::Advice,
        ),
        (leader.map(|role| role.name.to_string()), ColourRole::Title),
        (cut, ColourRole::Partition),
    ];
    let parts = parts
        .into_iter()
        .filter_map(|(text, role)| Some(paint.span(text?, role)));
    parts.flat_map(|span| [span, Span::raw(" ")]).collect()
}

/// A dotted line between the columns of sender and receiver, with the message as far along as it has come.
fn draw_message(
    paint: &mut Painter<'_>,
    (lane, [from, to]): (Rect, [u16; 2]),
    message: &MessageView,
    timeline: &Timeline,
) {
    let (left, right) = (from.min(to), from.max(to));
    paint.fill_row(
        left..=right,
        lane.y,
        paint.glyphs.dot,
        paint.style(ColourRole::Border),
    );
    let (name, value) = message_cargo(message.kind, message.carries, timeline);
    let mut spans = vec![paint.span(format!(" {name} "), ColourRole::Message)];
    spans.extend(
        value
            .into_iter()
            .flat_map(|value| [paint.short_value(&value, 16), Span::raw(" ")]),
    );
    // A message that passes another card says whom it is for.
    if message.from.0.abs_diff(message.to.0) > 1 {
        let receiver = &timeline.simulation().scenario().replicas[message.to.index()].name;
        spans.push(paint.span(format!("for {receiver} "), ColourRole::Message));
    }
    let fate = match message.blocked_by {
        None => None,
        Some(BlockedBy::Held(_)) => Some("(held) "),
        Some(BlockedBy::Loss) => Some("(lost) "),
        Some(BlockedBy::Partition | BlockedBy::AwaitingRetry) => Some("(blocked) "),
    };
    spans.extend(fate.map(|fate| paint.span(fate, ColourRole::Lost)));
    let arrow = paint.span(
        paint.glyphs.arrows[usize::from(to > from)],
        ColourRole::Message,
    );
    spans.insert(if to > from { spans.len() } else { 0 }, arrow);
    let label = Line::from(spans);
    let room = (right - left + 1).saturating_sub(cells(label.width()));
    let total = message.arrives.since(message.sent).0.max(1);
    let passed = timeline.position().at.since(message.sent).0.min(total);
    let along =
        u16::try_from(u128::from(room) * u128::from(passed) / u128::from(total)).unwrap_or(room);
    let x = left + if to > from { along } else { room - along };
    paint.line(
        Rect {
            x,
            width: lane.right().saturating_sub(x),
            ..lane
        },
        0,
        &label,
    );
}
