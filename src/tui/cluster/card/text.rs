//! The texts of a card, in forms that fit into the given width. Under a protocol with a leader they also name a replica's role
//! and how far it is behind.

use std::sync::Arc;

use unicode_width::UnicodeWidthStr;

use crate::{
    base::{NodeId, describe_skew},
    data::Version,
    lab::{ReplicaFreshness, Snapshot},
    protocol::{
        primary::{ConnectionState, MemberRole},
        sql::SqlRole,
    },
    sim::NodeStatus,
    terminal::paint::{ColourRole, Line, Painter, Span, spans_width},
    tui::{
        cluster::CardSize,
        outage_label::{OutageLabel, describe_messages},
    },
};

use super::{
    badges::{badges, clients_line, fit_badges, fit_names},
    context::CardContext,
};

/// `w3`, or `w3?` if its client got an error. Empty for siblings, which have a badge.
pub(super) fn version(ctx: CardContext<'_>) -> String {
    match ctx.versions() {
        [one] if unconfirmed(ctx).is_some() => format!("{}?", one.id),
        [one] => one.id.to_string(),
        _ => String::new(),
    }
}

/// `w3 unconfirmed`: the replica holds this write although the client got an error.
pub(super) fn unconfirmed(ctx: CardContext<'_>) -> Option<String> {
    let version = ctx
        .versions()
        .iter()
        .find(|version| ctx.snapshot.convergence.unconfirmed.contains(&version.id))?;
    Some(format!("{} unconfirmed", version.id))
}

/// The focused key's value on a replica, in `width` columns.
pub(crate) fn value_spans(
    paint: &Painter<'_>,
    ctx: CardContext<'_>,
    width: usize,
) -> Vec<Span<'static>> {
    let held = &ctx.replica().held[ctx.snapshot.focus.index()];
    match ctx.versions() {
        _ if !ctx.owns_key() => vec![paint.span("holds no copy", ColourRole::Dim)],
        [] if ctx.is_hidden() => vec![paint.span("?", ColourRole::Advice)],
        [] => vec![paint.span("nothing", ColourRole::Dim)],
        shown => {
            // A deletion that lost against a value is not counted.
            let live = |versions: &[Arc<Version>]| {
                versions.iter().filter(|v| !v.value.is_tombstone()).count()
            };
            values(paint, shown, live(held.all_versions()) - live(shown), width)
        }
    }
}

/// Siblings share the width. Those without room are only counted, together with the `hidden` ones.
fn values(
    paint: &Painter<'_>,
    held: &[Arc<Version>],
    hidden: usize,
    width: usize,
) -> Vec<Span<'static>> {
    // A shape, a space, three letters, a space.
    let shown = held.len().min((width + 1) / 6).max(1);
    let more = held.len() - shown + hidden;
    let more = if more > 0 {
        format!(" +{more}")
    } else {
        String::new()
    };
    let mut left = (width + 1).saturating_sub(more.width());
    let mut spans = Vec::new();
    for (index, version) in held.iter().take(shown).enumerate() {
        let share = (left / (shown - index)).saturating_sub(3);
        let value = paint.short_value(&version.value.to_string(), share);
        left = left.saturating_sub(value.width() + 1);
        if index > 0 {
            spans.push(Span::raw(" "));
        }
        spans.push(value);
    }
    if !more.is_empty() {
        spans.push(paint.span(more, ColourRole::Dim));
    }
    spans
}

/// What is wrong with a replica, in one word. `None` for a fresh one, and while a question hides its freshness.
pub(crate) fn status_word(snapshot: &Snapshot, node: NodeId) -> Option<(ColourRole, &'static str)> {
    match (
        OutageLabel::of_replica(snapshot.replica(node)),
        snapshot.freshness(node),
    ) {
        (Some(away), _) => Some((away.role, away.large)),
        (None, ReplicaFreshness::Fresh | ReplicaFreshness::Hidden) => None,
        (None, ReplicaFreshness::Stale(_)) => Some((ColourRole::Stale, "STALE")),
        (None, ReplicaFreshness::InConflict) => Some((ColourRole::Diverged, "CONFLICT")),
    }
}

/// Down, frozen, in conflict, fresh, or stale and by how much. In the long form if that fits into `width`, else in the short one.
pub(super) fn state(paint: &Painter<'_>, ctx: CardContext<'_>, width: usize) -> Vec<Span<'static>> {
    let (role, long, short) = match (OutageLabel::of_replica(ctx.replica()), ctx.freshness()) {
        (Some(OutageLabel { role, large, .. }), freshness) => {
            let behind = match freshness {
                ReplicaFreshness::Fresh | ReplicaFreshness::Hidden => String::new(),
                ReplicaFreshness::Stale(stale) => format!(" STALE -{}", stale.versions),
                ReplicaFreshness::InConflict => " CONFLICT".into(),
            };
            (
                role,
                format!("{large}{}{behind}", describe_messages(ctx.replica()).0),
                large.into(),
            )
        }
        (None, ReplicaFreshness::Hidden) => return Vec::new(),
        _ if !ctx.owns_key() => return Vec::new(),
        (None, ReplicaFreshness::Fresh) => (ColourRole::Fresh, "fresh".into(), "fresh".into()),
        (None, ReplicaFreshness::InConflict) => (
            ColourRole::Diverged,
            "IN CONFLICT".into(),
            "CONFLICT".into(),
        ),
        (None, ReplicaFreshness::Stale(stale)) => {
            let short = format!("STALE -{}", stale.versions);
            (
                ColourRole::Stale,
                format!(
                    "{short} {}",
                    ctx.snapshot.view.position.at.since(stale.since)
                ),
                short,
            )
        }
    };
    // The mark and a blank take two columns.
    let text = if long.width() + 2 <= width {
        long
    } else {
        short
    };
    vec![paint.span(format!("{} {text}", paint.glyphs.mark(role)), role)]
}

/// `[ams:3 lon:1]`: the version vector, the number of writes seen from each coordinator.
pub(super) fn vector(paint: &Painter<'_>, ctx: CardContext<'_>, width: usize) -> Line<'static> {
    if ctx.is_hidden() {
        return Line::default();
    }
    let vector = ctx.snapshot.vector(ctx.node);
    let entry = |(node, counter)| {
        format!(
            "{}:{counter}",
            paint.clip(&ctx.snapshot.actor_name(node), 6)
        )
    };
    let entries = fit_names(
        &vector.entries().map(entry).collect::<Vec<_>>(),
        width.saturating_sub(2),
    );
    paint.span_line(
        entries.map_or_else(String::new, |entries| format!("[{entries}]")),
        ColourRole::Dim,
    )
}

/// `None`: the clock is right.
pub(super) fn clock(paint: &Painter<'_>, ctx: CardContext<'_>) -> Option<Line<'static>> {
    let skew = Some(ctx.replica().skew).filter(|skew| *skew != 0)?;
    Some(paint.span_line(format!("clock {}", describe_skew(skew)), ColourRole::Advice))
}

/// Messages to and from the replica, and clients that wait for it.
pub(super) fn traffic(paint: &Painter<'_>, ctx: CardContext<'_>, width: usize) -> Line<'static> {
    let view = &ctx.snapshot.view;
    let to = view
        .messages
        .iter()
        .filter(|message| message.to == ctx.node)
        .count();
    let from = view
        .messages
        .iter()
        .filter(|message| message.from == ctx.node)
        .count();
    let waiting = view
        .open
        .iter()
        .filter(|(_, node)| *node == ctx.node)
        .count();
    let waits = if waiting > 0 {
        format!("  client waits {waiting}")
    } else {
        String::new()
    };
    let text = format!("in {to}  out {from}{waits}");
    let text = if text.width() <= width {
        text
    } else {
        format!("in {to}  out {from}  waits {waiting}")
    };
    paint.span_line(text, ColourRole::Dim)
}

/// The mark of a partition between this replica and the selected one, else a space.
pub(super) fn partition(paint: &Painter<'_>, ctx: CardContext<'_>) -> Span<'static> {
    let mut sides = ctx.snapshot.view.sides.iter();
    let side = sides.find(|side| side.contains(&ctx.ui.selection.replica));
    let is_apart = side.is_some_and(|side| !side.contains(&ctx.node));
    if is_apart {
        paint.mark(ColourRole::Partition)
    } else {
        Span::raw(" ")
    }
}

/// A replica in five lines, the most important first: name and write, state, clients and the last answer, traffic, badges.
pub(crate) fn summary_lines(
    paint: &Painter<'_>,
    ctx: CardContext<'_>,
    width: u16,
) -> [Line<'static>; 5] {
    let room = usize::from(width).saturating_sub(2);
    let role = if ctx.is_selected() {
        ColourRole::Selected
    } else {
        ColourRole::Title
    };
    let mark = Span::raw(format!("{} ", paint.glyphs.mark(role)));
    let mut held = vec![Span::raw("  ")];
    for version in ctx.versions().iter().take(3) {
        let text = version.value.to_string();
        held.extend([
            Span::styled(paint.shape(&text), paint.theme.value(&text)),
            Span::raw(" "),
        ]);
    }
    held.push(paint.span(version(ctx), ColourRole::Dim));
    let indented = |spans: Vec<Span<'static>>| [Span::raw("  ")].into_iter().chain(spans).collect();
    let badges = fit_badges(&badges(ctx, CardSize::Medium), room);
    let name = paint.span(
        paint.clip(
            &ctx.numbered_name(),
            room.saturating_sub(spans_width(&held)),
        ),
        role,
    );
    [
        [mark, name].into_iter().chain(held).collect(),
        indented(state(paint, ctx, room)),
        indented(clients_line(paint, ctx, room)),
        indented(traffic(paint, ctx, room).spans),
        indented(vec![paint.span(badges, ColourRole::Advice)]),
    ]
}

/// A replica in one line.
pub(crate) fn summary_line(paint: &Painter<'_>, ctx: CardContext<'_>, width: u16) -> Line<'static> {
    let (name, width) = (paint.pad(&ctx.replica().name, 12), usize::from(width));
    let role = if ctx.is_selected() {
        ColourRole::Selected
    } else {
        ColourRole::Text
    };
    let name = format!(
        "{} {:>2} {name} ",
        paint.glyphs.mark(role),
        ctx.node.index() + 1
    );
    let mut spans = vec![paint.span(name, role)];
    if ctx.snapshot.view.sides.len() > 1 {
        spans.extend([partition(paint, ctx), Span::raw(" ")]);
    }
    let mut tail = vec![
        paint.span(format!("  {}", version(ctx)), ColourRole::Dim),
        Span::raw("  "),
    ];
    tail.extend(state(paint, ctx, usize::MAX));
    // Badges take the room that the value leaves.
    let used =
        spans_width(&spans) + spans_width(&tail) + spans_width(&value_spans(paint, ctx, width));
    let badges = fit_badges(&badges(ctx, CardSize::Cell), width.saturating_sub(used + 2));
    if !badges.is_empty() {
        tail.push(paint.span(format!("  {badges}"), ColourRole::Advice));
    }
    let used = spans_width(&spans) + spans_width(&tail);
    spans.extend(value_spans(paint, ctx, width.saturating_sub(used).max(8)));
    spans.extend(tail);
    Line::from(spans)
}

pub(super) fn first_fitting(forms: Vec<String>, width: usize) -> Option<String> {
    forms.into_iter().find(|text| text.width() <= width)
}

/// `PRIMARY @240` or `replica @200 -40`: the role, the offset in the stream, and the missing bytes. A SQL standby has
/// `received 7, applied 5`.
pub(super) fn member_line(
    paint: &Painter<'_>,
    ctx: CardContext<'_>,
    width: usize,
) -> Option<Line<'static>> {
    let name = &ctx.replica().role_label.as_ref()?.name;
    let Some(member) = &ctx.replica().member else {
        let progress = ctx
            .sql()
            .and_then(|sql| first_fitting(sql.progress_forms(), width));
        let is_standby = progress.is_some()
            && ctx
                .sql()
                .is_some_and(|sql| sql.view.role != SqlRole::Primary);
        let role = if is_standby {
            ColourRole::Text
        } else {
            ColourRole::Title
        };
        return Some(paint.span_line(progress.unwrap_or_else(|| name.to_string()), role));
    };
    let is_primary = member.role == MemberRole::Primary;
    let behind = match member.behind {
        Some(0) => String::new(),
        Some(bytes) => format!(" -{bytes}"),
        None if is_primary => String::new(),
        None => " apart".into(),
    };
    let text = format!("{name} @{}{behind}", member.offset);
    // The missing bytes matter more than the offset.
    let text = if text.width() <= width {
        text
    } else {
        format!("{name}{behind}")
    };
    Some(paint.span_line(
        text,
        if is_primary {
            ColourRole::Title
        } else {
            ColourRole::Dim
        },
    ))
}

/// `of ams, heard 1s ago`: the replica that it follows, and when that one last got a report from it. A SQL standby has its
/// monitored lag, and its primary the standbys that confirm commits.
pub(super) fn describe_upstream(
    paint: &Painter<'_>,
    ctx: CardContext<'_>,
    width: usize,
) -> Option<String> {
    if let Some(sql) = ctx.sql() {
        let text = first_fitting(sql.lag_forms(), width).or_else(|| sql.commit_rule())?;
        return Some(paint.clip(&text, width));
    }
    let member = ctx.replica().member.as_ref()?;
    Some(match member.role {
        MemberRole::Primary => format!("term {}", member.term),
        MemberRole::Replica { of: None } => format!("follows nobody, term {}", member.term),
        MemberRole::Replica { of: Some(of) } => {
            let state = match (ctx.replica().status, member.link) {
                (NodeStatus::Crashed, _) | (_, ConnectionState::Down) => ", no link".into(),
                // A frozen replica keeps its connection, and the stream waits in it.
                (_, ConnectionState::Up { .. }) => member
                    .lag
                    .map_or_else(String::new, |lag| format!(", heard {lag} ago")),
                (_, ConnectionState::Connecting { .. }) => ", connecting".into(),
            };
            let of = format!("of {}", paint.clip(ctx.snapshot.replica_name(of), 9));
            if of.width() + state.width() <= width {
                of + &state
            } else {
                of
            }
        }
    })
}
