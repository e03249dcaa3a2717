//! The state of the cluster in a few lines. The headline says whether the replicas agree; it is readable from the back row.
//! Others name partitions and lost writes, the state for views without the cluster, and the next message.

use unicode_width::UnicodeWidthStr;

use crate::{
    base::{KeyId, NodeId, SimDuration},
    check::Loss,
    data::KeyState,
    lab::{ReplicaFreshness, Snapshot},
    net::PartitionShape,
    sentences::partition_side,
    sim::{BlockedBy, MessageView, NodeStatus},
    terminal::paint::{ColourRole, Line, Painter, Rect, Span, join},
    tui::{coach, outage_label::OutageLabel, sql_status::SqlStatus, ui::Ui},
};

/// `next: w1 → lima in 0.98s`: the first message to arrive. Held messages come last.
fn describe_next_message(snapshot: &Snapshot) -> String {
    let first = |held: bool| {
        let messages = snapshot
            .view
            .messages
            .iter()
            .filter(|message| message.held_since().is_some() == held);
        messages.min_by_key(|message| (message.arrives, message.id))
    };
    let gossip = snapshot
        .view
        .settings
        .anti_entropy
        .filter(|_| !snapshot.convergence.converged());
    let message = match (first(false), gossip) {
        (None, Some(gossip)) => {
            let partitioned = if snapshot.view.partitions.is_empty() {
                ""
            } else {
                ", not through the partition"
            };
            return format!("next: gossip, every {}{partitioned}", gossip.every);
        }
        (moving, _) => moving.or_else(|| first(true)),
    };
    let Some(message) = message else {
        return describe_next_apply(snapshot)
            .unwrap_or_else(|| "next: nothing is on its way".into());
    };
    let what = message
        .carries
        .map_or_else(|| message.kind.name().to_owned(), |write| write.to_string());
    format!(
        "next: {what} → {}{}",
        snapshot.replica_name(message.to),
        describe_delivery(message, snapshot)
    )
}

/// `next: db2 and 1 more apply w1`: the oldest write that a SQL standby has received, and will apply.
fn describe_next_apply(snapshot: &Snapshot) -> Option<String> {
    let applying = SqlStatus::all(snapshot).filter(|server| server.is_applying());
    let next: Vec<_> = applying
        .filter_map(|server| Some((server.view.hidden.first()?.1, server.node)))
        .collect();
    let (write, node) = *next.iter().min()?;
    let name = snapshot.replica_name(node);
    Some(
        match next.iter().filter(|(other, _)| *other == write).count() - 1 {
            0 => format!("next: {name} applies {write}"),
            more => format!("next: {name} and {more} more apply {write}"),
        },
    )
}

/// The time of arrival, or the message's fate.
fn describe_delivery(message: &MessageView, snapshot: &Snapshot) -> String {
    let status = snapshot
        .view
        .replicas
        .get(message.to.index())
        .map(|replica| replica.status);
    let arrival = match message.arrives.since(snapshot.view.position.at) {
        SimDuration::ZERO => " now".into(),
        left => format!(" in {left}"),
    };
    match (message.blocked_by, status) {
        (Some(BlockedBy::Held(_)), _) => ", held by hand".into(),
        (Some(BlockedBy::Partition), _) => ", dies at the partition".into(),
        (Some(BlockedBy::AwaitingRetry), _) => format!(", tried again{arrival}"),
        (Some(BlockedBy::Loss), _) => ", gets lost".into(),
        (None, Some(NodeStatus::Crashed)) => ", which is down".into(),
        (None, status) => match status.and_then(OutageLabel::of) {
            Some(away) => format!("{arrival}, to wait there: {}", away.word),
            None => arrival,
        },
    }
}

/// `None` in an exported picture, which shows only the present.
fn next_message(ui: &Ui, snapshot: &Snapshot) -> Option<String> {
    ui.export.is_none().then(|| describe_next_message(snapshot))
}

/// The next message, at the right end of a rule with a title.
pub(crate) fn draw_next_on_rule(
    paint: &mut Painter<'_>,
    area: Rect,
    title: &str,
    ui: &Ui,
    snapshot: &Snapshot,
) {
    let fits = |text: &String| usize::from(area.width) >= title.width() + text.width() + 8;
    let next = next_message(ui, snapshot);
    // A partition has a line of its own.
    let whole = snapshot
        .view
        .partitions
        .is_empty()
        .then_some("no partition");
    let both = join(whole.into_iter().chain(next.as_deref()), "  ");
    let texts = [Some(both).filter(|text| !text.is_empty()), next]
        .into_iter()
        .flatten();
    if let Some(text) = texts.map(|text| format!(" {text} ")).find(fits) {
        paint.text_right(
            Rect {
                width: area.width - 1,
                ..area
            },
            0,
            &text,
            ColourRole::Title,
        );
    }
}

/// Stale, conflicting, down and frozen replicas, the partition, the next message.
pub(crate) fn draw_situation(paint: &mut Painter<'_>, area: Rect, ui: &Ui, snapshot: &Snapshot) {
    let names = |word: &str, is_such: &dyn Fn(NodeId) -> bool| {
        let nodes = snapshot.node_ids().filter(|node| is_such(*node));
        let names: Vec<String> = nodes
            .map(|node| paint.clip(snapshot.replica_name(node), 8))
            .collect();
        match names.len() {
            0 => None,
            1..=3 => Some(format!("{word} {}", names.join(" "))),
            count => Some(format!("{word} {count}")),
        }
    };
    let stale = names("stale", &|node| {
        matches!(snapshot.freshness(node), ReplicaFreshness::Stale(_))
    });
    let conflict = names("in conflict", &|node| {
        matches!(snapshot.freshness(node), ReplicaFreshness::InConflict)
    });

    let away = NodeStatus::ALL
        .into_iter()
        .filter(|status| *status != NodeStatus::Up);
    let away = away.filter_map(|away| {
        names(away.labels().0, &|node| {
            snapshot.replica(node).status == away
        })
    });
    let has_no_database = |node: NodeId| {
        snapshot.is_up(node) && SqlStatus::of(node, snapshot).is_some_and(|it| !it.is_running())
    };
    let away = away.chain(names("database away", &has_no_database));
    let partition = match snapshot.view.partitions.as_slice() {
        [] => "no partition".to_owned(),
        [one] => format!(
            "partition {}",
            paint.clip(&describe_partition(snapshot, &one.shape), 24)
        ),
        many => format!("{} partitions", many.len()),
    };
    // A question hides which replicas are stale.
    let stale = stale.or_else(|| (!snapshot.has_question()).then(|| "none stale".to_owned()));
    let parts = stale
        .into_iter()
        .chain(conflict)
        .chain(away)
        .chain([partition]);
    let text = join(parts.chain(next_message(ui, snapshot)), "  ");
    paint.text(area, 0, format!(" {text}"), ColourRole::Text);
}

/// Every partition: its sides, its duration, the messages dropped at it. The names of the sides are shortened if needed.
pub(crate) fn draw_partitions(paint: &mut Painter<'_>, area: Rect, ui: &Ui, snapshot: &Snapshot) {
    let now = snapshot.view.position.at;
    let mark = paint.bullet(ColourRole::Partition);
    let partitions = &snapshot.view.partitions;
    let heal = if ui.export.is_some() { "" } else { "  P heals" };
    for (row, partition) in (0..area.height).zip(partitions) {
        let hidden = partitions.len().saturating_sub(usize::from(area.height));
        let more = if row + 1 == area.height && hidden > 0 {
            format!("  and {hidden} more")
        } else {
            String::new()
        };
        let tail = format!(
            "  for {}  {} died at it{more}{heal}",
            now.since(partition.since),
            partition.dropped
        );
        let room = usize::from(area.width).saturating_sub(3 + tail.width());
        let sides = paint.clip(&describe_partition(snapshot, &partition.shape), room);
        let text = paint.span(format!("{sides}{tail}"), ColourRole::Text);
        paint.line(area, row, &Line::from(vec![mark.clone(), text]));
    }
}

fn describe_partition(snapshot: &Snapshot, shape: &PartitionShape) -> String {
    let name = |node: &NodeId| snapshot.replica_name(*node);
    match shape {
        PartitionShape::Groups(groups) => join(
            groups
                .iter()
                .map(|group| partition_side(&snapshot.scenario, group)),
            " | ",
        ),
        PartitionShape::Isolate(node) => format!("{} | all others", name(node)),
        PartitionShape::Link(a, b) => format!("link {}–{}", name(a), name(b)),
        PartitionShape::OneWay { from, to } => format!("one way {}→{}", name(from), name(to)),
    }
}

/// Lost acknowledged writes with the reason. Those of the focused key come first, and newer ones before older ones.
pub(crate) fn draw_lost_writes(paint: &mut Painter<'_>, area: Rect, snapshot: &Snapshot) {
    let mark = paint.glyphs.mark(ColourRole::Lost);
    let (here, elsewhere): (Vec<&Loss>, Vec<&Loss>) = snapshot
        .losses
        .iter()
        .rev()
        .partition(|loss| loss.key == snapshot.focus);
    let shown = here
        .into_iter()
        .chain(elsewhere)
        .filter(|_| !snapshot.has_question());
    for (row, loss) in (0..area.height).zip(shown) {
        let room = usize::from(area.width).saturating_sub(3);
        let text = format!(
            " {mark} {}",
            coach::describe_lost_write(snapshot, loss, room)
        );
        paint.text(area, row, text, ColourRole::Lost);
    }
}

/// Below this width, as on half a screen, the headline is shorter.
const NARROW: u16 = 60;

/// The forms of a value in the headline.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum DetailLevel {
    Full,
    Short,
    ValuesOnly,
    Shapes,
}

/// Agreement on the left; lost writes, messages in flight and the stalest replica on the right. The left part takes shorter
/// forms until both fit.
pub(crate) fn draw_headline(paint: &mut Painter<'_>, area: Rect, snapshot: &Snapshot) {
    let left = agreement_line(
        paint,
        snapshot,
        (DetailLevel::Full, snapshot.convergence.groups.len()),
    )
    .width();
    let fits = |line: &Line<'_>| left + line.width() < usize::from(area.width);
    let mut losses = snapshot.lost_writes();
    let mut right = replication_line(paint, area.width, snapshot, &losses);
    if !fits(&right) {
        losses.retain(|(key, _)| *key == snapshot.focus);
        right = replication_line(paint, area.width, snapshot, &losses);
    }
    let room = paint.line_right(area, 0, &right).saturating_sub(1);
    let fitting = summary_variants(paint, snapshot).find(|line| line.width() <= usize::from(room));
    let line = fitting
        .or_else(|| summary_variants(paint, snapshot).last())
        .unwrap_or_default();
    paint.line(
        Rect {
            width: room,
            ..area
        },
        0,
        &line,
    );
}

/// Two lines for the big mode: the values, and the right part of the headline.
pub(crate) fn headline_lines(
    paint: &Painter<'_>,
    width: u16,
    snapshot: &Snapshot,
) -> [Line<'static>; 2] {
    // Without the first three spans, because the big mode draws that word large.
    let lines = summary_variants(paint, snapshot)
        .map(|line| line.spans.into_iter().skip(3).collect::<Line<'_>>());
    let mut fits = lines.filter(|line| line.width() <= usize::from(width));
    [
        fits.next().unwrap_or_default(),
        replication_line(paint, width, snapshot, &snapshot.lost_writes()),
    ]
}

/// The left part in shorter and shorter forms, then with fewer and fewer values.
fn summary_variants(
    paint: &Painter<'_>,
    snapshot: &Snapshot,
) -> impl Iterator<Item = Line<'static>> {
    let max = snapshot.convergence.groups.len().min(12);
    let all = [
        DetailLevel::Full,
        DetailLevel::Short,
        DetailLevel::ValuesOnly,
        DetailLevel::Shapes,
    ];
    let fewer = (1..max).rev().map(|count| (DetailLevel::Shapes, count));
    all.map(|detail| (detail, max))
        .into_iter()
        .chain(fewer)
        .map(|form| agreement_line(paint, snapshot, form))
}

fn agreement_line(
    paint: &Painter<'_>,
    snapshot: &Snapshot,
    (detail, count): (DetailLevel, usize),
) -> Line<'static> {
    if snapshot.hidden_replica().is_some() {
        return paint.span_line(" One replica is covered for the question.", ColourRole::Dim);
    }
    let agreement = &snapshot.convergence;
    let converged = agreement.converged();
    let role = if converged {
        ColourRole::Converged
    } else {
        ColourRole::Diverged
    };
    let banner = format!(" {} {} ", paint.glyphs.mark(role), agreement.word());
    let mut spans = vec![Span::raw(" "), paint.span(banner, role), Span::raw(" ")];
    let (copies, groups) = (agreement.copies, agreement.groups.len());
    let siblings = agreement
        .groups
        .iter()
        .any(|(held, _)| held.versions().len() > 1);
    let different = if siblings { "contents" } else { "values" };
    spans.push(Span::raw(match (converged, detail) {
        (true, DetailLevel::Full) if copies == 1 => "the replica holds ".into(),
        (true, DetailLevel::Full) => format!("all {copies} replicas hold "),
        (true, _) => format!("{copies} hold "),
        (false, DetailLevel::Full) => format!("{groups} {different}: "),
        (false, DetailLevel::Short) => format!("{groups} {different} "),
        (false, DetailLevel::ValuesOnly | DetailLevel::Shapes) => String::new(),
    }));
    for (index, (held, nodes)) in agreement.groups.iter().take(count).enumerate() {
        if index > 0 {
            spans.push(Span::raw(if detail == DetailLevel::Full {
                "  "
            } else {
                " "
            }));
        }
        spans.extend(group_spans(paint, held, detail));
        if !converged {
            let gap = if detail == DetailLevel::Full { " " } else { "" };
            spans.push(Span::raw(format!("{gap}×{}", nodes.len())));
        }
    }
    if count < groups {
        spans.push(Span::raw(format!(" +{} {different}", groups - count)));
    }
    Line::from(spans)
}

/// The values of one group of agreeing replicas.
fn group_spans(paint: &Painter<'_>, held: &KeyState, detail: DetailLevel) -> Vec<Span<'static>> {
    if held.is_empty() {
        return vec![paint.span("nothing", ColourRole::Dim)];
    }
    let mut spans = Vec::new();
    for (index, version) in held.versions().iter().take(6).enumerate() {
        let text = version.value.to_string();
        if index > 0 {
            spans.push(Span::raw("+"));
        }
        spans.push(match detail {
            DetailLevel::Full => paint.short_value(&text, 16),
            DetailLevel::Short | DetailLevel::ValuesOnly => paint.short_value(&text, 9),
            DetailLevel::Shapes => Span::styled(paint.shape(&text), paint.theme.value(&text)),
        });
    }
    spans
}

/// The right part of the headline, with these numbers of lost writes.
fn replication_line(
    paint: &Painter<'_>,
    width: u16,
    snapshot: &Snapshot,
    losses: &[(KeyId, u64)],
) -> Line<'static> {
    let mut spans = Vec::new();
    let gap = if width < 80 { " " } else { "  " };
    // More than these would not fit.
    for (key, lost) in losses
        .iter()
        .take(usize::from(width) / 8 + 1)
        .filter(|_| !snapshot.has_question())
    {
        let name = paint.clip(snapshot.key_name(*key), 12);
        let of = if *key == snapshot.focus {
            String::new()
        } else {
            format!("of {name} ")
        };
        let writes = match lost {
            _ if width < 80 => "",
            1 => "write ",
            _ => "writes ",
        };
        let mark = paint.glyphs.mark(ColourRole::Lost);
        let text = format!("{mark} {lost} {writes}{of}LOST");
        spans.extend([paint.span(text, ColourRole::Lost), Span::raw(gap)]);
    }
    if width >= NARROW {
        spans.push(Span::raw(format!(
            "in flight {}",
            snapshot.view.messages.len()
        )));
    }
    let mut nodes = snapshot.node_ids();
    let other_keys = snapshot.convergence.other_keys_diverged;
    let state =
        if nodes.any(|node| matches!(snapshot.freshness(node), ReplicaFreshness::InConflict)) {
            Some((" IN CONFLICT ".to_owned(), ColourRole::Diverged))
        } else if let Some((node, stale)) = snapshot.stalest() {
            let behind = snapshot.view.position.at.since(stale.since);
            let name = format!("{} ", paint.clip(snapshot.replica_name(*node), 8));
            let name = if width >= NARROW { &*name } else { "" };
            Some((format!("stalest {name}{behind}"), ColourRole::Stale))
        } else {
            let other = if other_keys == 1 {
                "key differs"
            } else {
                "keys differ"
            };
            (other_keys > 0).then(|| (format!("{other_keys} other {other}"), ColourRole::Stale))
        };
    spans.extend(
        state
            .into_iter()
            .flat_map(|(text, role)| [Span::raw(gap), paint.span(text, role)]),
    );
    spans.push(Span::raw(" "));
    Line::from(spans)
}
