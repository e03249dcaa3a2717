//! Fog of war: the cluster as one replica or one client knows it. A card shows what its replica said last, or `?`. Partitions,
//! messages, staleness and events are not drawn.
//!
//! ```text
//!  FOG  ams holds ▲ green, heard of 1 of 2 others, believes lon down
//!  ╔ 1 ams ═════════╗   ╭ 2 lon ─────────╮   ╭ 3 nyc ─────────╮
//!  ║ ▲ green        ║   │ ● blue         │   │ ?              │
//!  ║ itself         ║   │ said 4.1s ago  │   │ never heard of │
//!  ╚════════════════╝   ╰────────────────╯   ╰────────────────╯
//! ```

use crate::{
    base::{ClientId, NodeId},
    data::KeyState,
    lab::{LastKnownState, Observer, ObserverKnowledge, ReportKind, Snapshot},
    sim::NodeStatus,
    terminal::paint::{
        ColourRole, Line, Painter, Rect, RemainingArea, Span, bold, inside, join, narrowed,
    },
};

use super::{
    cluster::{self, CardContext, CardLayout},
    panels,
    ui::{Ui, observer_name},
};

/// Draws between the header and the hints.
pub(super) fn draw(paint: &mut Painter<'_>, area: Rect, ui: &mut Ui, snapshot: &Snapshot) {
    let Some(observer) = ui.fog.observer(&ui.selection) else {
        return;
    };
    let mut rest = RemainingArea(area);
    let name = observer_name(observer, snapshot);
    let source = match observer {
        Observer::Replica(_) => "what it was told",
        Observer::Client(_) => "the answers it had",
    };
    let next = ui.fog.next_hint(&ui.selection, snapshot);
    let text = format!(" fog of war: only what {name} can know, from {source} ({next})");
    paint.text(rest.take_top(1), 0, text, ColourRole::Advice);
    let status = rest.take_bottom(1);
    if let Some(line) = &ui.status.line {
        paint.line(status, 0, &panels::status_text(paint, line));
    }
    let ObserverKnowledge {
        replicas: known,
        is_complete,
    } = match snapshot.knowledge(observer) {
        Ok(known) => known,
        Err(why) => {
            let text = format!("there is no fog here: {why}");
            return paint.paragraph(rest.0, 1, 1, &text, ColourRole::Text);
        }
    };
    let fog = Fog {
        observer,
        known: &known,
        is_complete,
        ui,
        snapshot,
    };
    let line = match observer {
        Observer::Client(client) => fog.client_headline(paint, client),
        Observer::Replica(node)
            if snapshot.view.replicas[node.index()].status == NodeStatus::Up =>
        {
            fog.replica_headline(paint)
        }
        Observer::Replica(_) => paint.span_line(
            format!(" {name} does not run: it knows nothing"),
            ColourRole::Text,
        ),
    };
    paint.line(rest.take_top(1), 0, &line);
    let layout = CardLayout::new(snapshot.view.replicas.len(), rest.0);
    for (index, area) in layout.cards.iter().enumerate() {
        let (node, width) = (NodeId::at(index), usize::from(area.width).saturating_sub(4));
        let lines = fog.card_lines(paint, node, width);
        if layout.size.has_frame() {
            cluster::draw_frame(paint, *area, CardContext { ui, snapshot, node });
            paint.lines(narrowed(inside(*area)), &lines);
        } else {
            draw_tile(paint, *area, CardContext { ui, snapshot, node }, lines);
        }
    }
    ui.frame.cards = layout.cards;
}

/// The knowledge of the observer, by replica, beside the truth.
struct Fog<'a> {
    observer: Observer,
    known: &'a [LastKnownState],
    is_complete: bool,
    ui: &'a Ui,
    snapshot: &'a Snapshot,
}

impl Fog<'_> {
    fn count_heard(&self) -> usize {
        self.known
            .iter()
            .filter(|replica| replica.last_message_at.is_some())
            .count()
    }

    /// What a replica holds, from how many others it has heard, and which ones it believes down.
    fn replica_headline(&self, paint: &Painter<'_>) -> Line<'static> {
        const MAX_NAMES: usize = 4;
        let Self {
            known,
            ui,
            snapshot,
            ..
        } = *self;
        let node = ui.selection.replica;
        let mut spans = vec![Span::raw(format!(" {}: ", snapshot.replica_name(node)))];
        spans.extend(cluster::value_spans(
            paint,
            CardContext::selected(ui, snapshot),
            24,
        ));
        spans.push(Span::raw(format!(
            "   heard of {} of {} others",
            self.count_heard(),
            known.len() - 1
        )));
        let down = &snapshot.view.replicas[node.index()].believes_down;
        if !down.is_empty() {
            let names = join(
                down.iter()
                    .take(MAX_NAMES)
                    .map(|node| snapshot.replica_name(*node)),
                " ",
            );
            let more = if down.len() > MAX_NAMES {
                " and others"
            } else {
                ""
            };
            spans.push(paint.span(format!("   believes down: {names}{more}"), ColourRole::Text));
        }
        self.headline(paint, spans)
    }

    /// How many replicas answered a client, what it waits for, and which writes its session has.
    fn client_headline(&self, paint: &Painter<'_>, client: ClientId) -> Line<'static> {
        let Self {
            known, snapshot, ..
        } = *self;
        let name = observer_name(Observer::Client(client), snapshot);
        let mut parts = vec![format!(
            " {name}: answers of {} of {} replicas",
            self.count_heard(),
            known.len()
        )];
        let operations = &snapshot.operations.operations;
        let waiting = operations
            .iter()
            .filter(|it| it.client == client && it.returned.is_none())
            .count();
        if waiting > 0 {
            parts.push(format!("waits for {waiting}"));
        }
        let view = snapshot.view.clients.get(client.index());
        let session = view.and_then(|view| {
            view.required_versions
                .iter()
                .find(|(key, _)| *key == snapshot.focus)
        });
        if let Some((_, writes)) = session.filter(|(_, writes)| !writes.is_empty()) {
            parts.push(format!(
                "its session has {}",
                join(writes.iter().take(3), " ")
            ));
        }
        self.headline(paint, vec![Span::raw(parts.join("   "))])
    }

    fn headline(&self, paint: &Painter<'_>, rest: Vec<Span<'static>>) -> Line<'static> {
        let label = Span::styled(" FOG ", bold(paint.style(ColourRole::Selected)));
        let forgotten = (!self.is_complete).then(|| Span::raw("   long ago is forgotten"));
        [Span::raw(" "), label]
            .into_iter()
            .chain(rest)
            .chain(forgotten)
            .collect()
    }

    /// The most important line first: small cards have no room for more.
    fn card_lines(&self, paint: &Painter<'_>, node: NodeId, width: usize) -> Vec<Line<'static>> {
        let Self {
            observer,
            known,
            ui,
            snapshot,
            ..
        } = *self;
        let dim = |text: &str| paint.span_line(text, ColourRole::Dim);
        let (ctx, mut lines) = (
            CardContext { ui, snapshot, node },
            self.last_report_lines(paint, node, width),
        );
        if let Observer::Client(client) = observer {
            let is_home = snapshot
                .view
                .clients
                .get(client.index())
                .is_some_and(|client| client.node == node);
            lines.extend(is_home.then(|| dim("its place")));
            return lines;
        }
        let observer = &snapshot.view.replicas[ui.selection.replica.index()];
        let runs = observer.status == NodeStatus::Up;
        if ctx.is_selected() {
            return if runs {
                vec![
                    Line::from(cluster::value_spans(paint, ctx, width)),
                    dim("itself"),
                ]
            } else {
                vec![dim("?"), dim("does not run")]
            };
        }
        if !ctx.owns_key() {
            let report = if known[node.index()].report.is_some() {
                2
            } else {
                1
            };
            lines.splice(..report, [dim("holds no copy")]);
        }
        if runs && observer.believes_down.contains(&node) {
            lines.push(paint.span_line("believed down", ColourRole::Text));
        }
        lines
    }

    /// What a replica said last and how long ago, and a later message if there was one.
    fn last_report_lines(
        &self,
        paint: &Painter<'_>,
        node: NodeId,
        width: usize,
    ) -> Vec<Line<'static>> {
        let LastKnownState {
            last_message_at,
            report,
        } = &self.known[node.index()];
        let wrote = report
            .as_ref()
            .is_some_and(|report| report.kind == ReportKind::Acknowledges);
        let (says, hears, never) = match self.observer {
            Observer::Replica(_) if self.is_complete => ("said", "heard", "never heard of"),
            Observer::Replica(_) => ("said", "heard", "silent lately"),
            Observer::Client(_) => (
                if wrote { "took it" } else { "read" },
                "answered",
                "no answer from it",
            ),
        };
        let dim = |text: &str| paint.span_line(text, ColourRole::Dim);
        let ago = |what: &str, at| {
            dim(&format!(
                "{what} {} ago",
                self.snapshot.view.position.at.since(at)
            ))
        };
        let mut lines = match report {
            Some(report) => vec![
                Line::from(value_spans(paint, &report.held, width)),
                ago(says, report.at),
            ],
            None => vec![dim("?")],
        };
        match *last_message_at {
            None => lines.push(dim(never)),
            Some(at) if report.as_ref().is_none_or(|report| report.at < at) => {
                lines.push(ago(hears, at));
            }
            Some(_) => {}
        }
        lines
    }
}

/// A card without a frame: the number, if there is room, and the first line.
fn draw_tile(paint: &mut Painter<'_>, area: Rect, ctx: CardContext<'_>, lines: Vec<Line<'static>>) {
    let role = if ctx.is_selected() {
        ColourRole::Selected
    } else {
        ColourRole::Dim
    };
    let number = (ctx.node.index() + 1).to_string();
    let mut spans = Vec::new();
    if usize::from(area.width) > number.len() + 2 {
        spans.extend([paint.span(format!("{number:>2}"), role), Span::raw(" ")]);
    }
    spans.extend(lines.into_iter().take(1).flatten());
    paint.line(area, 0, &Line::from(spans));
}

fn value_spans(paint: &Painter<'_>, held: &KeyState, width: usize) -> Vec<Span<'static>> {
    let versions = held.versions();
    if versions.is_empty() {
        return vec![paint.span("nothing", ColourRole::Dim)];
    }
    let width = (width / versions.len()).saturating_sub(3).max(1);
    let span = |text: String| {
        let clipped = format!("{} {} ", paint.shape(&text), paint.clip(&text, width));
        Span::styled(clipped, paint.theme.value(&text))
    };
    versions
        .iter()
        .map(|version| span(version.value.to_string()))
        .collect()
}
