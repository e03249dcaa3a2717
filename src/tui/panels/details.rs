//! The details of the selected replica: an explanation of its state, or the inspector with all its fields. As a drawing, and as
//! text that `y` copies.

use std::collections::BTreeMap;

use unicode_width::UnicodeWidthStr;

use crate::{
    action::SessionMechanism,
    base::{KeyId, NodeId, SimDuration, WriteId, describe_skew},
    data::{ClockKind, Timestamp},
    lab::{ReplicaFreshness, Snapshot},
    protocol::primary::{ConnectionState, MemberRole},
    sentences::{LUCK_OFFER, guarantee_text},
    sim::{NodeStatus, RegionView, ReplicaView, UpstreamView},
    terminal::paint::{
        Buffer, ColourRole, Line, Painter, Rect, Span, join, spans_width, wrap, wrap_words,
    },
    tui::{
        outage_label::{OutageLabel, describe_messages},
        sql_status::SqlStatus,
        ui::{SidePanel, Ui, badges},
    },
};

/// Columns of a field's name, with a blank on each side.
const FIELD_NAME_WIDTH: u16 = 10;

struct FieldWriter<'p, 'b> {
    paint: &'p Painter<'b>,
    width: u16,
    lines: Vec<Line<'static>>,
}

impl FieldWriter<'_, '_> {
    fn name(&self, name: &str) -> Span<'static> {
        self.paint.span(
            format!(" {name:<0$}", usize::from(FIELD_NAME_WIDTH) - 1),
            ColourRole::Dim,
        )
    }

    fn add(&mut self, name: &str, text: &str) {
        self.add_coloured(name, text, ColourRole::Text);
    }

    fn add_coloured(&mut self, name: &str, text: &str, role: ColourRole) {
        let text = wrap(text, self.width.saturating_sub(FIELD_NAME_WIDTH + 1));
        self.lines
            .extend(self.paint.hanging_lines(&self.name(name), text, role));
    }
}

fn inspector_lines(
    paint: &Painter<'_>,
    width: u16,
    ui: &Ui,
    snapshot: &Snapshot,
) -> Vec<Line<'static>> {
    let node = ui.selection.replica;
    let view = snapshot.replica(node);
    let mut fields = FieldWriter {
        paint,
        width,
        lines: Vec::new(),
    };
    let status = OutageLabel::of_replica(view).map_or_else(
        || "up".into(),
        |away| format!("{}; {}", away.large, describe_messages(view).1),
    );
    fields.add("replica", &format!("{} ({status})", view.name));
    add_contents(&mut fields, node, snapshot);
    add_freshness(&mut fields, node, snapshot);
    fields.add("clock", &describe_skew(view.skew));
    match SqlStatus::of(node, snapshot) {
        Some(sql) => sql
            .fields()
            .iter()
            .for_each(|(name, text)| fields.add(name, text)),
        None => add_member(&mut fields, view, snapshot),
    }
    add_beliefs(&mut fields, node, snapshot);
    add_hints(&mut fields, view, snapshot);
    add_waiting_writes(&mut fields, view);
    add_session(&mut fields, ui, snapshot);
    let side = snapshot.view.sides.iter().find(|side| side.contains(&node));
    if let Some(side) = side.filter(|_| snapshot.view.sides.len() > 1) {
        fields.add(
            "reaches",
            &join(side.iter().map(|node| snapshot.replica_name(*node)), " "),
        );
    }
    let mut lines = fields.lines;
    lines.push(Line::default());
    let events = snapshot
        .events
        .iter()
        .filter(|event| event.text.contains(&*view.name));
    let room = width.saturating_sub(10);
    for event in events.take(8) {
        let time = paint.span(
            format!(" {:>8} ", snapshot.time_precision().format(event.at.at)),
            ColourRole::Dim,
        );
        let text = wrap_words(&event.text, (room, room), 4, paint.glyphs.ellipsis);
        lines.extend(paint.hanging_lines(&time, text, ColourRole::Dim));
    }
    lines
}

/// Each version with its dot, and the version vector.
fn add_contents(fields: &mut FieldWriter<'_, '_>, node: NodeId, snapshot: &Snapshot) {
    if snapshot.hidden_replica() == Some(node) {
        return fields.add_coloured("value", "?", ColourRole::Advice);
    }
    let held = &snapshot.replica(node).held[snapshot.focus.index()];
    let paint = fields.paint;
    for version in held.all_versions() {
        let name = if held.all_versions().len() > 1 {
            "sibling"
        } else {
            "value"
        };
        let mut spans = vec![fields.name(name)];
        spans.extend(paint.value(&version.value.to_string()));
        let dot = &version.dot;
        let origin = match dot.counter {
            0 => format!("  {}, the initial value", version.id),
            counter => format!(
                "  {}, dot {}·{counter}",
                version.id,
                snapshot.actor_name(dot.node)
            ),
        };
        if spans_width(&spans) + origin.width() <= usize::from(fields.width) {
            spans.push(paint.span(origin, ColourRole::Text));
            fields.lines.push(Line::from(spans));
        } else {
            fields.lines.push(Line::from(spans));
            fields.add("", origin.trim_start());
        }
        if version.value.is_tombstone() {
            add_tombstone(fields, node, version.stamp, snapshot);
        }
    }
    if held.is_empty() {
        fields.add("value", "nothing");
    }
    let vector = snapshot.vector(node);
    let entry = |(actor, counter)| format!("{} {counter}", snapshot.actor_name(actor));
    let entries = join(vector.entries().map(entry), " │ ");
    fields.lines.push(Line::from(vec![
        fields.name("vector"),
        Span::raw(format!("[{entries}]")),
    ]));
}

fn add_freshness(fields: &mut FieldWriter<'_, '_>, node: NodeId, snapshot: &Snapshot) {
    let text = match snapshot.freshness(node) {
        ReplicaFreshness::Fresh => "fresh: no acknowledged write is newer".to_owned(),
        ReplicaFreshness::Hidden => "the class is asked".to_owned(),
        ReplicaFreshness::InConflict => {
            "IN CONFLICT: it and another hold writes of which neither saw the other".to_owned()
        }
        ReplicaFreshness::Stale(stale) => {
            let behind = snapshot.view.position.at.since(stale.since);
            format!(
                "STALE: {} behind for {behind}; misses {}",
                stale.versions,
                join(&stale.missing, " ")
            )
        }
    };
    fields.add("state", &text);
}

/// The replicas that it believes down, and its wrong beliefs.
fn add_beliefs(fields: &mut FieldWriter<'_, '_>, node: NodeId, snapshot: &Snapshot) {
    let view = snapshot.replica(node);
    if view.status != NodeStatus::Up || !snapshot.view.settings.protocol.has_no_leader() {
        return;
    }
    let belief = |(index, other): (usize, &ReplicaView)| {
        let believes_down = view.believes_down.contains(&NodeId::at(index));
        let text = match (believes_down, OutageLabel::of(other.status)) {
            _ if index == node.index() => return None,
            (false, None) => return None,
            (true, None) => "down, yet it is up".to_owned(),
            (true, Some(_)) if other.status == NodeStatus::Crashed => "down".to_owned(),
            (true, Some(away)) => format!("down; it is {}", away.word),
            (false, Some(away)) => format!("up, yet it is {}", away.word),
        };
        Some(format!("{} {text}", other.name))
    };
    let beliefs = join(
        snapshot.view.replicas.iter().enumerate().filter_map(belief),
        "; ",
    );
    if !beliefs.is_empty() {
        fields.add("believes", &beliefs);
    }
}

/// How long the replica keeps a tombstone.
fn add_tombstone(
    fields: &mut FieldWriter<'_, '_>,
    node: NodeId,
    stamp: Timestamp,
    snapshot: &Snapshot,
) {
    let settings = &snapshot.view.settings;
    if !settings.protocol.has_no_leader() {
        return;
    }
    let Some(rules) = settings.protocol.tombstones() else {
        return fields.add("", "deleted; that is remembered for ever");
    };
    if settings.clocks == ClockKind::Lamport {
        return;
    }
    let now = i128::from(snapshot.view.position.at.0) + i128::from(snapshot.replica(node).skew);
    let left = i128::from(stamp.time) + i128::from(rules.gc_grace.0) - now;
    if let Ok(left @ 1..) = u64::try_from(left) {
        fields.add(
            "",
            &format!(
                "deleted; remembered for {} more at least",
                SimDuration(left)
            ),
        );
    } else {
        let text = "deleted; its grace is over: it may be forgotten any time";
        fields.add_coloured("", text, ColourRole::Stale);
    }
}

/// Its role in a replica set: term, data set, offset, lag.
fn add_member(fields: &mut FieldWriter<'_, '_>, view: &ReplicaView, snapshot: &Snapshot) {
    use MemberRole::{Primary, Replica};
    let Some(member) = &view.member else {
        return view
            .role_label
            .iter()
            .for_each(|label| fields.add("role", &label.name));
    };
    let title = snapshot
        .view
        .settings
        .protocol
        .leader_role()
        .unwrap_or("primary");
    let role = match member.role {
        Primary if view.status == NodeStatus::Crashed => format!("was {title}"),
        Primary => title.to_owned(),
        Replica { of: Some(of) } => format!("replica of {}", snapshot.replica_name(of)),
        Replica { of: None } => "replica of nobody".to_owned(),
    };
    fields.add(
        "role",
        &format!("{role}, term {}, data set {}", member.term, member.replid),
    );
    let behind = match (member.role, member.behind) {
        (Primary, _) | (_, Some(0)) => String::new(),
        (Replica { of: None }, None) => ", nobody to compare with".into(),
        (Replica { .. }, Some(bytes)) => format!(", {bytes} bytes behind its {title}"),
        (Replica { of: Some(_) }, None) => format!(", its log and its {title}'s have parted"),
    };
    fields.add("offset", &format!("{}{behind}", member.offset));
    if let Replica { of: Some(of) } = member.role {
        let of = snapshot.replica_name(of);
        let heard = member.lag.map_or_else(
            || format!("{of} does not know how far it is"),
            |lag| format!("{of} heard its offset {lag} ago"),
        );
        let link = match member.link {
            ConnectionState::Up { .. } => "up",
            ConnectionState::Connecting { .. } => "connecting",
            ConnectionState::Down => "down",
        };
        fields.add("link", &format!("{link}; {heard}"));
    }
    if let Some(view) = &member.region {
        add_region(fields, view, member.role, snapshot);
    }
    if let (count @ 1.., writes) = &member.rolled_back {
        fields.add(
            "undone",
            &format!("{count} rolled back: {}", join(writes, " ")),
        );
    }
    if let Some(saved) = member.saved {
        fields.add(
            "on disk",
            &format!("up to offset {saved}: a crash loses what came after"),
        );
    }
}

/// How its region takes writes. A leader also shows how far it has applied the logs of other regions.
fn add_region(
    fields: &mut FieldWriter<'_, '_>,
    view: &RegionView,
    role: MemberRole,
    snapshot: &Snapshot,
) {
    let Some(regions) = snapshot.view.settings.regions() else {
        return;
    };
    let takes = match regions.one_log {
        None => "takes writes and ships them to the others; the last writer wins".to_owned(),
        Some(log) if *view.name == *regions.names[log.write_region] => {
            "takes all writes; the others apply its log".to_owned()
        }
        Some(log) => {
            format!(
                "applies the log of {}, which takes all writes",
                regions.names[log.write_region]
            )
        }
    };
    fields.add("region", &format!("{}: {takes}", view.name));
    if role == MemberRole::Primary {
        view.upstreams
            .iter()
            .for_each(|upstream| fields.add("", &describe_upstream(upstream)));
    }
}

fn describe_upstream(upstream: &UpstreamView) -> String {
    let link = match upstream.link {
        ConnectionState::Up { .. } => "connected",
        ConnectionState::Connecting { .. } => "connecting",
        ConnectionState::Down => "no link",
    };
    let behind = match upstream.behind {
        None => "how far behind is not known".to_owned(),
        Some(0) => "has all of its log".to_owned(),
        Some(bytes) => format!("{bytes} bytes of its log are yet to come"),
    };
    format!("from {}: {link}; {behind}", upstream.from)
}

/// `hints  2 for nyc: w4 w5`.
fn add_hints(fields: &mut FieldWriter<'_, '_>, view: &ReplicaView, snapshot: &Snapshot) {
    let mut targets: BTreeMap<NodeId, Vec<WriteId>> = BTreeMap::new();
    for hint in &view.hints {
        targets.entry(hint.target).or_default().push(hint.write);
    }
    for (index, (target, writes)) in targets.iter().enumerate() {
        let name = if index == 0 { "hints" } else { "" };
        let (count, target) = (writes.len(), snapshot.replica_name(*target));
        fields.add(
            name,
            &format!("{count} for {target}: {}", join(writes, " ")),
        );
    }
}

/// Writes that wait for others on which they depend.
fn add_waiting_writes(fields: &mut FieldWriter<'_, '_>, view: &ReplicaView) {
    for (index, waiting) in view.held_back.iter().enumerate() {
        let name = if index == 0 { "waiting" } else { "" };
        let missing = join(waiting.waits_for.iter().map(|(_, write)| write), " ");
        let text = format!("{} is held back until {missing} is here", waiting.write);
        fields.add_coloured(name, &text, ColourRole::Stale);
    }
}

/// The selected client's verdicts, its session guarantees and its token.
fn add_session(fields: &mut FieldWriter<'_, '_>, ui: &Ui, snapshot: &Snapshot) {
    let Some(client) = snapshot.view.clients.get(ui.selection.client.index()) else {
        return;
    };
    let policy = &client.policy;
    let checks = snapshot.run.ledger().guarantee_tallies(ui.selection.client);
    if checks.iter().any(|badge| badge.checks > 0) {
        let badges = badges(ui.selection.client, ui.glyphs, snapshot);
        fields.add("verdicts", &format!("{}: {badges}", client.name));
    }
    if policy.guarantees.is_empty() {
        return;
    }
    let promised = join(
        policy
            .guarantees
            .iter()
            .map(|guarantee| guarantee_text(*guarantee)),
        ", ",
    );
    fields.add(
        "client",
        &format!(
            "{} is promised {promised}, by {}",
            client.name,
            policy.mechanism.name()
        ),
    );
    if policy.mechanism == SessionMechanism::Token {
        let entries = client
            .required_versions
            .iter()
            .filter(|(_, writes)| !writes.is_empty());
        let entry = |(key, writes): &(KeyId, Vec<WriteId>)| {
            format!("{} {}", snapshot.key_name(*key), join(writes, " "))
        };
        let token = join(entries.map(entry), ", ");
        fields.add(
            "token",
            if token.is_empty() {
                "empty: any replica may serve it"
            } else {
                &token
            },
        );
    }
}

/// Draws the explanation or the inspector, depending on the side panel.
pub(crate) fn draw_details(paint: &mut Painter<'_>, area: Rect, ui: &mut Ui, snapshot: &Snapshot) {
    let lines = detail_lines(paint, area.width, ui, snapshot);
    let scrolls = ui.side_panel == SidePanel::Explanation && ui.export.is_none() && area.height > 1;
    if !scrolls || lines.len() <= usize::from(area.height) {
        return paint.lines(area, &lines);
    }
    let shown = usize::from(area.height - 1);
    ui.frame.hidden_explanation_lines = lines.len() - shown;
    let first = ui.explanation.scroll.min(lines.len() - shown);
    paint.lines(area, &lines[first..first + shown]);
    let position = format!(
        "   lines {}-{} of {}: Down and Up scroll",
        first + 1,
        first + shown,
        lines.len()
    );
    paint.text(area, area.height - 1, position, ColourRole::Advice);
}

/// With a title above.
pub(crate) fn draw_details_panel(
    paint: &mut Painter<'_>,
    (rule, below): (Rect, Rect),
    ui: &mut Ui,
    snapshot: &Snapshot,
) {
    let explains = ui.side_panel == SidePanel::Explanation;
    let title = if explains { "why?" } else { "inspector" };
    let title = format!("{title} {}", snapshot.replica_name(ui.selection.replica));
    let cures = if ui.offers_cures(snapshot) {
        "Enter: cures and prices, "
    } else {
        ""
    };
    let luck = if explains && snapshot.explanation.is_about_anomaly {
        ":luck-curve, "
    } else {
        ""
    };
    paint.rule(
        rule,
        &ui.title_with_keys(&title, &format!("{cures}{luck}Esc closes")),
    );
    draw_details(paint, below, ui, snapshot);
}

/// The lines of the explanation or of the inspector.
pub(crate) fn detail_lines(
    paint: &Painter<'_>,
    width: u16,
    ui: &Ui,
    snapshot: &Snapshot,
) -> Vec<Line<'static>> {
    let is_explained =
        ui.side_panel == SidePanel::Explanation && !snapshot.explanation.lines.is_empty();
    if !is_explained {
        return inspector_lines(paint, width, ui, snapshot);
    }
    let is_stale = snapshot.is_stale(ui.selection.replica);
    let role = |index| match index {
        _ if !is_stale => ColourRole::Fresh,
        0 => ColourRole::Stale,
        _ => ColourRole::Text,
    };
    let lines = snapshot.explanation.lines.iter().enumerate();
    let mut lines: Vec<(String, ColourRole)> = lines
        .map(|(index, text)| (text.clone(), role(index)))
        .collect();
    if !snapshot.explanation.preventions.is_empty() {
        lines.push((
            "Enter: what each cure costs, and both runs".into(),
            ColourRole::Advice,
        ));
    }
    // In big mode the row is worth more to the large letters, and the title has the key.
    if snapshot.explanation.is_about_anomaly && !ui.is_big() {
        lines.push((LUCK_OFFER.into(), ColourRole::Advice));
    }
    paint.bullet_lines(width, &lines)
}

/// The columns of copied text: more than any screen has.
const COPY_WIDTH: u16 = 400;

/// The selected replica in one line, or the whole inspector if it is open.
pub(crate) fn selected_replica_summary(ui: &Ui, snapshot: &Snapshot) -> (String, String) {
    if ui.side_panel == SidePanel::Inspector {
        return selected_replica_details(ui, snapshot);
    }
    let line = selected_replica_details(ui, snapshot).1;
    (
        format!(
            "the line of {}",
            snapshot.replica_name(ui.selection.replica)
        ),
        line,
    )
}

/// The text of the details panel.
pub(crate) fn selected_replica_details(ui: &Ui, snapshot: &Snapshot) -> (String, String) {
    let name = snapshot.replica_name(ui.selection.replica);
    let lines = lines_to_text(ui, |paint| detail_lines(paint, COPY_WIDTH, ui, snapshot));
    (format!("all about {name}"), lines)
}

/// Converts drawn lines to text.
fn lines_to_text(ui: &Ui, lines: impl FnOnce(&Painter<'_>) -> Vec<Line<'static>>) -> String {
    let mut buffer = Buffer::empty(Rect::ZERO);
    let theme = ui.theme;
    let paint = Painter {
        buffer: &mut buffer,
        theme: &theme,
        glyphs: ui.glyphs,
        shapes: &ui.shapes,
    };
    join(
        lines(&paint)
            .iter()
            .map(|line| line.to_string().trim().to_owned()),
        "\n",
    )
    .trim()
    .to_owned()
}
