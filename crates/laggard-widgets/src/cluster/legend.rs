//! Says in words what a grid or a stack of cards has no room to draw.
//!
//! Each line has a [`Topic`]. If rows are short, the least important lines are dropped, so the
//! latest operation and its verdict are the last to go.

mod curve;

use laggard_explain::sentences::short_duration;
use laggard_sim::{NodeId, NodeStatus, SharedSort};
use laggard_support::text::{clip, join};
use laggard_term::{paint::cells, theme::ColourRole};
use ratatui::{
    buffer::Buffer,
    layout::Rect,
    text::{Line, Span},
    widgets::{Paragraph, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::{
    ClusterPicture,
    canvas::first_fitting,
    census::{Census, Class},
    clients::ClientLine,
    cuts,
    fork::Fork,
    ink::without_fills,
    quorum::{NO_OVERLAP, Quorums},
    scene::Scene,
    sides::Sides,
    transfer::Transfer,
};
use crate::role_label::RoleLabel;
use curve::SpreadCurve;

/// From this height on, each entry has a row of its own, and the counts are bars.
const MIN_COLUMN_HEIGHT: u16 = 9;
const MIN_CURVE_HEIGHT: u16 = 6;
const MAX_CURVE_HEIGHT: u16 = 16;
/// The counts of this many values are more important than a fork.
const MAIN_VALUES: usize = 3;
/// From this width on, there is room for `the rest · 6 of 9: a quorum`.
const MIN_WIDTH_FOR_LONG_SIDES: u16 = 30;
const MAX_NAME_WIDTH: usize = 12;
/// The shortest bar holds a text such as `green v2`.
const MIN_BAR_WIDTH: usize = 8;
/// A side with at most this many replicas may be described by their names.
const MAX_NAMED_REPLICAS: usize = 3;

/// The subject of an entry, the most important first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Topic {
    LatestOperation,
    Cuts,
    PickedLink,
    Primary,
    Sides,
    Counts,
    Quorums,
    Transfer,
    /// This topic and the following ones give their rows to a fork.
    OlderOperations,
    Outages,
    MoreCounts,
    Selection,
}

impl Topic {
    /// Returns the place of the topic's paragraph in a column.
    fn paragraph(self) -> u8 {
        match self {
            Self::Counts | Self::MoreCounts | Self::Outages => 0,
            Self::Primary | Self::Transfer | Self::Selection => 1,
            Self::Cuts | Self::PickedLink | Self::Sides => 2,
            Self::Quorums => 3,
            Self::LatestOperation | Self::OlderOperations => 4,
        }
    }
}

pub(super) struct Legend<'a> {
    scene: &'a Scene<'a>,
    /// The clients that are not drawn at their cards, the newest first.
    clients: &'a [&'a ClientLine],
    quorums: &'a Quorums<'a>,
    sides: &'a Sides,
    /// A stack needs no counts.
    counts: Option<GridCounts<'a>>,
}

#[derive(Clone, Copy)]
struct GridCounts<'a> {
    census: &'a Census,
    /// The number of replicas that share a cell.
    members: usize,
}

/// The entries of a legend, each in the longest form that fits.
struct Entries {
    width: u16,
    lines: Vec<(Topic, Line<'static>)>,
}

impl Entries {
    /// Adds the first of `forms` that fits, or else the last one.
    fn add(&mut self, topic: Topic, forms: Vec<Line<'static>>) {
        let shortest = forms.last().cloned();
        let line = first_fitting(forms, self.width).or(shortest);
        self.lines.extend(line.map(|line| (topic, line)));
    }
}

impl<'a> Legend<'a> {
    pub(super) fn new(
        scene: &'a Scene<'a>,
        clients: &'a [&'a ClientLine],
        quorums: &'a Quorums<'a>,
        sides: &'a Sides,
    ) -> Self {
        Self {
            scene,
            clients,
            quorums,
            sides,
            counts: None,
        }
    }

    /// Adds what a grid needs: how many replicas hold each value, and who they are.
    pub(super) fn with_counts(mut self, census: &'a Census, members: usize) -> Self {
        self.counts = Some(GridCounts { census, members });
        self
    }

    pub(super) fn draw(&self, area: Rect, buffer: &mut Buffer) {
        if area.is_empty() {
            return;
        }
        let is_column = area.height >= MIN_COLUMN_HEIGHT;
        let entries = self.entries(area.width, is_column);
        let height = usize::from(area.height);

        let main_entries = entries.partition_point(|(topic, _)| *topic < Topic::OlderOperations);
        let main_rows = if is_column {
            main_entries + 1
        } else {
            self.packed(&entries[..main_entries], area.width).len()
        };
        let mut fork = Vec::new();
        if let Some(conflict) = &self.scene.fork {
            fork = conflict.lines_within(area.width, height.saturating_sub(main_rows));
        }

        if !is_column && fork.len() < Fork::MIN_HEIGHT.into() {
            // Such a low legend may touch the cards.
            let lines = fork.into_iter();
            fork = lines
                .map(|line| without_fills(line, self.scene.styles))
                .collect();
        }

        let rows = height - fork.len();
        let mut lines = if !is_column {
            self.packed(&entries, area.width)
        } else if fork.is_empty() {
            column(entries, rows)
        } else {
            column(entries, rows - 1)
        };
        lines.truncate(rows);
        if !fork.is_empty() && !lines.is_empty() && lines.len() < rows {
            lines.push(Line::default());
        }
        lines.extend(fork);

        let free = area.height.saturating_sub(cells(lines.len() + 1));
        Paragraph::new(lines).render(area, buffer);
        if self.counts.is_some()
            && free >= MIN_CURVE_HEIGHT
            && let Some(curve) = SpreadCurve::of(&self.scene.focus().snapshot, self.scene.styles)
        {
            let height = free.min(MAX_CURVE_HEIGHT).min(area.width / 2);
            let place = Rect::new(area.x, area.bottom() - height, area.width, height);
            curve.render(place, buffer);
        }
    }

    /// Returns all entries, the most important first.
    fn entries(&self, width: u16, is_column: bool) -> Vec<(Topic, Line<'static>)> {
        let mut entries = Entries {
            width,
            lines: Vec::new(),
        };
        self.add_operations(&mut entries, is_column);
        self.add_links(&mut entries);
        self.add_sides(&mut entries);
        self.add_quorums(&mut entries);
        if let Some(GridCounts { census, members }) = self.counts {
            self.add_counts(census, members, is_column, &mut entries);
            self.add_replicas(census, &mut entries);
        }
        if let Some(transfer) = Transfer::of(self.scene)
            && ClusterPicture::is_grid(self.scene.snapshot)
        {
            entries.add(Topic::Transfer, transfer.forms());
        }
        entries.lines.shared_sort_by_key(|(topic, _)| *topic);
        entries.lines
    }

    /// Fills each row with as many entries as fit. Such rows may touch a card, so they have no
    /// chips.
    fn packed(&self, entries: &[(Topic, Line<'static>)], width: u16) -> Vec<Line<'static>> {
        let mut rows: Vec<Line<'static>> = Vec::new();
        for (_, entry) in entries {
            let entry = without_fills(entry.clone(), self.scene.styles);
            match rows.last_mut() {
                Some(row) if row.width() + 3 + entry.width() <= usize::from(width) => {
                    row.push_span("   ");
                    row.extend(entry.spans);
                }
                _ => rows.push(entry),
            }
        }
        rows
    }

    fn span(&self, text: impl Into<String>, role: ColourRole) -> Span<'static> {
        self.scene.styles.span(text, role)
    }

    fn name(&self, node: NodeId) -> String {
        clip(self.scene.snapshot.replica_name(node), MAX_NAME_WIDTH, "…")
    }

    /// Adds each client's line with the name of its replica. In a column, a name that does not fit
    /// gets the next row.
    fn add_operations(&self, entries: &mut Entries, is_column: bool) {
        let latest = self.scene.clients.first().and_then(|line| line.operation);
        for client in self.clients {
            let topic = match client.operation {
                None => Topic::Selection,
                operation if operation == latest => Topic::LatestOperation,
                Some(_) => Topic::OlderOperations,
            };
            let place = self.span(format!(" at {}", self.name(client.node)), ColourRole::Dim);
            let forms = client.forms.iter().skip(1);
            let forms: Vec<_> = forms
                .map(|form| without_fills(form.clone(), self.scene.styles))
                .collect();
            let placed = forms.first().map(|form| form.clone() + place.clone());
            if let Some(line) = first_fitting(placed, entries.width) {
                entries.lines.push((topic, line));
                continue;
            }
            entries.add(topic, forms);
            if is_column {
                entries.lines.push((topic, place.into()));
            }
        }
    }

    /// Counts the cut links, and names the link that the user has picked.
    fn add_links(&self, entries: &mut Entries) {
        let scene = self.scene;
        entries.add(Topic::Cuts, cuts::summary(scene));
        if let Some([from, to]) = scene.picked_link {
            let latency = scene.snapshot.run.simulation().network().typical(from, to);
            let latency = short_duration(latency);
            let texts = [
                format!("{} ↔ {} {latency}", self.name(from), self.name(to)),
                format!("↔ {latency}"),
            ];
            let forms = texts.map(|text| self.span(text, ColourRole::Accent).into());
            entries.add(Topic::PickedLink, forms.into());
        }
        if self.sides.has_wall() && self.counts.is_some() {
            entries.add(Topic::Cuts, scene.wall_labels());
        }
    }

    /// Adds a line for each side of a partition, with what its clients can do. Sides that can do
    /// the same share a line.
    fn add_sides(&self, entries: &mut Entries) {
        if !self.sides.has_wall() {
            return;
        }
        let (largest, others) = self.sides.groups.split_at(1);
        let sides = others.iter().chain(largest);
        let abilities: Vec<_> = sides
            .clone()
            .map(|side| self.scene.availability(side[0]))
            .collect();
        if !abilities[0].is_empty() && abilities.iter().all(|forms| *forms == abilities[0]) {
            let lead = self.span("each side ", ColourRole::Title);
            return entries.add(Topic::Sides, with_lead(&lead, abilities[0].clone()));
        }
        let is_wide = entries.width >= MIN_WIDTH_FOR_LONG_SIDES;
        for (side, mut forms) in sides.zip(abilities) {
            // A stack has its sides between walls, so it has no letters and needs no list of them.
            let lead = match (self.counts, self.sides.letter_of(side[0])) {
                (Some(_), Some(letter)) if is_wide => format!("side {letter} · "),
                (Some(_), None) if is_wide => "the rest · ".to_owned(),
                (Some(_), letter) => format!("{} ", letter.unwrap_or("rest")),
                (None, _) if forms.is_empty() => continue,
                (None, _) => format!("{}'s side ", self.name(side[0])),
            };
            if forms.is_empty() {
                forms = self
                    .side_members(side)
                    .into_iter()
                    .map(Line::from)
                    .collect();
            }
            let lead = self.span(lead, ColourRole::Title);
            entries.add(Topic::Sides, with_lead(&lead, forms));
        }
    }

    /// Returns the forms of the replicas of a side: their names, or their number.
    fn side_members(&self, side: &[NodeId]) -> Vec<String> {
        let mut forms = Vec::new();
        if side.len() <= MAX_NAMED_REPLICAS {
            forms.push(join(side.iter().map(|node| self.name(*node)), ", "));
        }
        forms.push(format!("{} of {}", side.len(), self.scene.replicas.len()));
        forms
    }

    /// Explains the marks of the quorums, and says whether the quorums overlap.
    fn add_quorums(&self, entries: &mut Entries) {
        let quorums = self.quorums;
        for (operation, mark, verb, noun) in [
            (quorums.write, "W ", "acknowledged", "the write"),
            (quorums.read, "R ", "answered", "the read"),
        ] {
            let Some(operation) = operation else {
                continue;
            };
            let count = operation.answered.len();
            let texts = [format!("{count} {verb} {noun}"), format!("{count} {verb}")];
            let mark = self.span(mark, ColourRole::Title);
            let forms = texts.map(|text| mark.clone() + self.span(text, ColourRole::Text));
            entries.add(Topic::Quorums, forms.into());
        }
        let nodes = self.scene.replicas.iter();
        let shared = nodes.filter(|node| quorums.is_in_both(**node)).count();
        if shared > 0 {
            let text = format!("{shared} in both");
            entries.add(
                Topic::Quorums,
                vec![self.span(text, ColourRole::Title).into()],
            );
        } else if quorums.have_no_overlap() && !self.scene.snapshot.has_question() {
            entries.add(
                Topic::Quorums,
                vec![self.span(NO_OVERLAP, ColourRole::Text).into()],
            );
        }
    }

    /// Adds the number of replicas that hold each value, the newest value first.
    fn add_counts(&self, census: &Census, members: usize, has_bars: bool, entries: &mut Entries) {
        let (valued, grey): (Vec<&Class>, Vec<&Class>) = census
            .classes
            .iter()
            .partition(|class| class.value.is_some());
        let total = self.scene.replicas.len();
        let number_width = total.to_string().len() + 1;
        let room = usize::from(entries.width).saturating_sub(number_width + 2);
        for (index, class) in valued.into_iter().rev().chain(grey).enumerate() {
            let mut text = class.caption();
            if has_bars {
                // A bar begins with its text, and each replica makes it longer.
                let least = MIN_BAR_WIDTH.min(room);
                let length = least + (room - least) * class.count / total.max(1);
                text = clip(&text, room, "…");
                text += &" ".repeat(length.saturating_sub(text.width()));
            }
            let bar = match &class.value {
                Some(value) => self.scene.styles.chip(value, text),
                None => self.scene.styles.grey_chip(text),
            };
            let count = self.span(format!(" {}", class.count), ColourRole::Title);
            let topic = if index < MAIN_VALUES {
                Topic::Counts
            } else {
                Topic::MoreCounts
            };
            entries.add(topic, vec![bar + count]);
        }
        if members > 2 || (members == 2 && !self.scene.styles.has_half_blocks()) {
            let texts = [
                format!("a cell is the oldest of {members}"),
                format!("cell: oldest of {members}"),
            ];
            let forms = texts.map(|text| self.span(text, ColourRole::Dim).into());
            entries.add(Topic::Counts, forms.into());
        }
    }

    /// Names the primaries and the selected replica, and counts the replicas that are not up.
    fn add_replicas(&self, census: &Census, entries: &mut Entries) {
        let scene = self.scene;
        for &node in &scene.replicas {
            let role = scene.snapshot.replica(node).role;
            if let Some(role) = role.filter(|role| role.is_leader() && role.is_running) {
                let role = self.span(format!("{} ", RoleLabel::of(role).name), ColourRole::Title);
                let name = self.span(self.name(node), ColourRole::Text);
                entries.add(Topic::Primary, vec![role + name]);
            }
        }
        for (status, sign, word) in [
            (NodeStatus::Crashed, '×', "down"),
            (NodeStatus::Frozen, 'z', "frozen"),
        ] {
            let nodes = scene.replicas.iter();
            let count = nodes
                .filter(|node| census.statuses[node.index()] == status)
                .count();
            if count > 0 {
                let text = format!("{sign} {count} {word}");
                entries.add(
                    Topic::Outages,
                    vec![self.span(text, ColourRole::Trouble).into()],
                );
            }
        }
        if let Some(node) = scene.selected.filter(|node| scene.replicas.contains(node)) {
            let name =
                self.span("► ", ColourRole::Accent) + self.span(self.name(node), ColourRole::Title);
            let content = format!(" has {}", census.class_of(node).caption());
            let forms = vec![name.clone() + self.span(content, ColourRole::Dim), name];
            entries.add(Topic::Selection, forms);
        }
    }
}

fn with_lead(lead: &Span<'static>, mut forms: Vec<Line<'static>>) -> Vec<Line<'static>> {
    for form in &mut forms {
        form.spans.insert(0, lead.clone());
    }
    forms
}

/// Arranges the most important entries in paragraphs, with blank rows between them as far as `rows`
/// allows.
fn column(mut entries: Vec<(Topic, Line<'static>)>, rows: usize) -> Vec<Line<'static>> {
    entries.truncate(rows);
    entries.shared_sort_by_key(|(topic, _)| topic.paragraph());
    let mut blanks = rows - entries.len();
    let mut lines = Vec::new();
    let mut paragraph = None;
    for (topic, line) in entries {
        let previous = paragraph.replace(topic.paragraph());
        if blanks > 0 && previous.is_some() && previous != paragraph {
            lines.push(Line::default());
            blanks -= 1;
        }
        lines.push(line);
    }
    lines
}
