//! The lanes of the clients. They stand above the ribbons, except for clients that a wall has
//! separated from the first ribbon.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

use laggard_explain::{
    sentences::{guarantee_text, possessive},
    stage::Requirement,
};
use laggard_live::{
    Incident, MitigationKind, Snapshot,
    chart::{Cut, KeyChart},
};
use laggard_run::check::run_history::RunOperation;
use laggard_sim::{ClientId, NodeId, OperationId, SharedSort};
use laggard_support::text::{clip, pluralize};
use laggard_term::{
    paint::cells,
    theme::{ColourRole, Styles},
};
use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    text::Line,
};
use unicode_width::UnicodeWidthStr;

use super::{
    chosen_bars::{ChosenBars, Room},
    grid::{Content, Grid},
    rows::Rows,
    scene::{Scene, shown_failure},
    walls,
};
use crate::lanes::{
    bar::{self, Form},
    lane::Lane,
    verdict::Verdict,
};

const ACTING_MARK: &str = "► ";
/// The clients get this many rows even if the ribbons lose their gaps for it.
const MIN_ROWS: usize = 3;
/// The rows that the ribbons keep in any case, with the free rows above and below them.
const MIN_RIBBON_ROWS: usize = 5;

pub(super) struct Clients<'a> {
    /// The snapshot from which the operations are taken. After a rewind, it may lie in the future.
    pub(super) source: &'a Snapshot,
    pub(super) chosen_bars: ChosenBars<'a>,
    incident: Option<Incident>,
    acting: Option<ClientId>,
    /// The number of clients that have operations but no lane.
    hidden: usize,
    /// The row of the bars of each lane.
    rows: Vec<u16>,
}

/// Returns the columns that the longest name of a client needs.
pub(super) fn name_width(source: &Snapshot) -> usize {
    let clients = (0..source.view.clients.len()).map(ClientId::at);
    let longest = clients
        .map(|client| Lane::empty(source, client).name.width())
        .max();
    longest.unwrap_or(0) + ACTING_MARK.width()
}

impl<'a> Clients<'a> {
    /// Chooses the lanes that share `area` with this many ribbons. Returns `None` if none fits.
    pub(super) fn new(
        snapshot: &Snapshot,
        source: &'a Snapshot,
        acting: Option<ClientId>,
        ribbons: usize,
        area: Rect,
    ) -> Option<Self> {
        // The first row is for the name of the anomaly and for the note.
        let height = usize::from(area.height) - 1;
        let max_rows = height
            .checked_sub(MIN_RIBBON_ROWS)
            .filter(|rows| *rows > 0)?;
        let rows = height
            .saturating_sub(2 * ribbons + 1)
            .max(MIN_ROWS)
            .min(max_rows);
        let room = Room {
            width: area.width.into(),
            rows,
            max_rows,
        };
        if let Some(failure) = shown_failure(snapshot) {
            return Some(Self {
                source,
                chosen_bars: ChosenBars::of_failure(source, failure, room),
                incident: None,
                acting: None,
                hidden: 0,
                rows: Vec::new(),
            });
        }
        let incident = if snapshot.has_question() {
            None
        } else {
            snapshot.latest_incident()
        };
        let mut chosen_bars = ChosenBars::choose(snapshot, source, incident.as_ref(), room);

        let mut add = |client: ClientId, limit: usize| {
            if chosen_bars.rows() < limit
                && chosen_bars.lanes.iter().all(|lane| lane.client != client)
            {
                chosen_bars.lanes.push(Lane::empty(source, client));
            }
        };
        if let Some(client) = acting {
            add(client, max_rows);
        }
        let mut users = BTreeSet::new();
        users.extend(
            source
                .operations
                .operations
                .iter()
                .map(|operation| operation.client),
        );
        for client in &users {
            add(*client, rows);
        }
        for (client, _) in source.view.active_clients() {
            add(
                client,
                height.saturating_sub(Rows::full_height(ribbons) + 1),
            );
        }
        chosen_bars.lanes.shared_sort_by_key(|lane| lane.client);
        users.retain(|client| chosen_bars.lanes.iter().all(|lane| lane.client != *client));
        Some(Self {
            source,
            chosen_bars,
            incident,
            acting,
            hidden: users.len(),
            rows: Vec::new(),
        })
    }

    /// Gives each lane its row in `room`, and returns the rows of the ribbons between them. `wall` is
    /// the latest one, and `ribbons_in` arranges the ribbons of `nodes`.
    pub(super) fn arrange(
        &mut self,
        room: Range<u16>,
        nodes: &[NodeId],
        wall: Option<&Cut>,
        ribbons_in: impl Fn(Range<u16>) -> Rows,
    ) -> Rows {
        let lanes = &self.chosen_bars.lanes;
        let has_blank_rows = self.chosen_bars.form != Form::Brief
            && 2 * lanes.len() + Rows::full_height(nodes.len()) <= room.len();
        let (below, above): (Vec<usize>, Vec<usize>) = (0..lanes.len()).partition(|lane| {
            wall.is_some_and(|wall| self.is_beyond(lanes[*lane].client, wall, nodes))
        });

        let mut rows = vec![0; lanes.len()];
        let mut stack = |group: &[usize], mut y: u16| {
            for (place, &lane) in group.iter().enumerate() {
                y += u16::from(
                    self.chosen_bars.has_captions(&lanes[lane]) || (has_blank_rows && place > 0),
                );
                rows[lane] = y;
                y += 1;
            }
            y
        };
        let top = stack(&above, room.start + 1);
        let gap = u16::from(!below.is_empty());
        let mut ribbons = ribbons_in(top..room.end - stack(&below, gap));
        let bottom = ribbons.lanes.last().map_or(top, |lane| lane.rows.end);
        ribbons.all = room.start..stack(&below, bottom + gap).max(ribbons.all.end);
        self.rows = rows;
        ribbons
    }

    /// Returns true if `wall` has stood between a client and the first of `nodes`.
    fn is_beyond(&self, client: ClientId, wall: &Cut, nodes: &[NodeId]) -> bool {
        let latest = self.source.operations.operations.iter().rfind(|operation| {
            let began = operation.invoked.position;
            operation.client == client
                && !operation.by_workload
                && began > wall.from
                && wall.to.is_none_or(|end| began < end)
        });
        let place = match latest {
            Some(operation) => self.source.replica_of_operation(operation),
            None => self.source.replica_of_client(client),
        };
        let first = nodes.iter().find(|node| **node != KeyChart::CACHE);
        first
            .zip(place)
            .is_some_and(|(first, place)| wall.shape.blocks(*first, place))
    }

    /// Returns the area of each bar, given their columns from `left` on.
    pub(super) fn areas(&self, columns: &[Range<usize>], left: u16) -> BTreeMap<OperationId, Rect> {
        let mut areas = BTreeMap::new();
        for (lane, y) in self.chosen_bars.lanes.iter().zip(&self.rows) {
            for &index in &lane.bars {
                let area = Rect::new(
                    left + cells(columns[index].start),
                    *y,
                    cells(columns[index].len()),
                    1,
                );
                areas.insert(self.chosen_bars.bars[index].operation.op, area);
            }
        }
        areas
    }

    /// Fades the bars that begin after the playhead, or outside the highlighted causal past.
    pub(super) fn fade(&mut self, scene: Scene<'_>) {
        for bar in &mut self.chosen_bars.bars {
            let mut contacts = bar.operation.contacts.iter();
            bar.is_faded =
                contacts.all(|node| scene.is_faded(*node, bar.operation.invoked.position));
        }
    }

    pub(super) fn draw_names(&self, styles: Styles<'_>, area: Rect, buffer: &mut Buffer) {
        for (lane, y) in self.chosen_bars.lanes.iter().zip(&self.rows) {
            let (mark, role) = if self.acting == Some(lane.client) {
                (ACTING_MARK, ColourRole::Accent)
            } else {
                ("", ColourRole::Title)
            };
            let name = clip(
                &format!("{mark}{}", lane.name),
                usize::from(area.width) - 1,
                "…",
            );
            buffer.set_string(area.x, *y, name, styles.style(role));
        }
    }

    pub(super) fn draw(&self, scene: Scene<'_>, grid: &mut Grid<'_>) {
        let Scene { layout, styles, .. } = scene;
        let mut first_rows = BTreeMap::new();
        for (lane, &y) in self.chosen_bars.lanes.iter().zip(&self.rows) {
            first_rows.entry(lane.client).or_insert(y);
            for x in layout.area.x..=layout.x(scene.end.time) {
                grid.put(
                    Position::new(x, y),
                    "·",
                    styles.style(ColourRole::Border),
                    Content::Free,
                );
            }
            for bar in lane.bars.iter().map(|index| &self.chosen_bars.bars[*index]) {
                let area = layout.bars[&bar.operation.op];
                grid.text(area.x, y, &bar.body(area.width.into(), styles));
                grid.text(
                    area.x,
                    y - 1,
                    &bar.caption(bar.verdict.as_ref(), bar.caption_width(), styles),
                );
            }
        }
        if shown_failure(scene.snapshot).is_none() {
            self.draw_letters(scene, &first_rows, grid);
        }
        for (client, y) in first_rows {
            walls::draw_client_cuts(scene, client, y, grid);
        }
        if let Some(heading) = self.heading(scene) {
            grid.text(
                layout.area.x,
                layout.area.y,
                &Line::from(styles.span(heading, ColourRole::Trouble)),
            );
        } else if let Some(heading) = self.mitigation_heading(scene) {
            grid.text(
                layout.area.x,
                layout.area.y,
                &Line::from(styles.span(heading, ColourRole::Accent)),
            );
        }
    }

    /// Returns the guarantee for which the latest operation with a bar was redirected or had to wait.
    fn mitigation_heading(&self, scene: Scene<'_>) -> Option<String> {
        let snapshot = scene.snapshot;
        let latest = snapshot.operations.operation(
            self.chosen_bars
                .operations()
                .map(|operation| operation.op)
                .max()?,
        )?;
        let (MitigationKind::Redirected(guarantee) | MitigationKind::Waited(guarantee)) =
            snapshot.mitigation_of(latest)?.kind
        else {
            return None;
        };
        let owner = possessive(&snapshot.client_name(latest.client));
        let text = format!(
            "{owner} {} keeps \"{}\"",
            latest.act.verb(),
            guarantee_text(guarantee)
        );
        (!snapshot.has_question() && cells(text.width()) <= scene.layout.area.width).then_some(text)
    }

    /// Draws each operation without a bar as one letter, at the time of its request. Of several in one
    /// cell, one that went wrong is preferred, and then a write.
    fn draw_letters(&self, scene: Scene<'_>, rows: &BTreeMap<ClientId, u16>, grid: &mut Grid<'_>) {
        let rank =
            |operation: &RunOperation| (self.went_wrong(operation), !operation.act.is_read());
        let mut letters = BTreeMap::new();
        for operation in self.source.operations.operations.iter() {
            if let Some(y) = rows.get(&operation.client) {
                let at = Position::new(scene.layout.x_at(operation.invoked.position), *y);
                let shown = letters.entry(at).or_insert(operation);
                if rank(operation) > rank(shown) {
                    *shown = operation;
                }
            }
        }
        letters.retain(|_, operation| !scene.layout.bars.contains_key(&operation.op));
        for (at, operation) in letters {
            let letter = if operation.act.is_read() { "r" } else { "w" };
            let (symbol, style) = if operation.invoked.position > scene.playhead() {
                (letter, scene.styles.style(ColourRole::Dim))
            } else if self.went_wrong(operation) {
                ("!", scene.styles.alarm())
            } else {
                (letter, scene.styles.fill(&bar::colour(operation)))
            };
            grid.put(at, symbol, style, Content::Solid);
        }
    }

    fn went_wrong(&self, operation: &RunOperation) -> bool {
        operation
            .answer
            .as_ref()
            .is_some_and(|answer| !answer.is_ok())
            || (operation.staleness.is_some() && !self.source.has_question())
            || Verdict::of_loss(self.source, operation).is_some()
    }

    /// Returns the guarantee that the latest anomaly breaks, and the number of its operations that
    /// have no bar.
    fn heading(&self, scene: Scene<'_>) -> Option<String> {
        let first_fitting = |forms: [String; 2]| {
            forms
                .into_iter()
                .find(|text| cells(text.width()) <= scene.layout.area.width)
        };
        if let Some(failure) = shown_failure(scene.snapshot) {
            let forms = match (
                failure.operations.len() - self.chosen_bars.bars.len(),
                failure.kind,
            ) {
                (0, Requirement::History(model)) => [
                    format!(
                        "These {} operations are not {}",
                        self.chosen_bars.bars.len(),
                        model.name()
                    ),
                    format!("not {}", model.name()),
                ],
                (0, _) => return None,
                (missing, _) => [
                    format!("No room for {missing} of the operations"),
                    format!("{missing} not shown"),
                ],
            };
            return first_fitting(forms);
        }
        let incident = self.incident.as_ref()?;
        let word = incident.kind.word();
        let missing = incident
            .operations
            .iter()
            .filter(|op| !scene.layout.bars.contains_key(op))
            .count();
        let forms = if missing > 0 {
            [
                format!("{word}: no room for {missing} of its operations"),
                format!("{missing} not shown"),
            ]
        } else {
            let guarantee = incident.kind.guarantee()?;
            let witness = self.source.operations.operation(incident.witness)?;
            let owner = possessive(&self.source.client_name(witness.client));
            [
                format!("{owner} {} breaks \"{guarantee}\"", witness.act.verb()),
                format!("breaks {guarantee}"),
            ]
        };
        first_fitting(forms)
    }

    /// Returns the notes on what has no bar or no lane, the most complete first.
    pub(super) fn notes(&self) -> Vec<String> {
        let legend = match shown_failure(self.source) {
            Some(_) => "other operations hidden",
            None => "r read · w write · ! went wrong",
        };
        if self.hidden > 0 {
            let hidden = format!("{} not shown", pluralize(self.hidden as u64, "client"));
            vec![format!("{legend} · {hidden}"), hidden]
        } else if self.source.operations.operations.len() > self.chosen_bars.bars.len() {
            vec![legend.to_owned()]
        } else {
            Vec::new()
        }
    }
}
