//! Says in words what a grid or a stack of cards has no room to draw.
//!
//! Each line has a [`Topic`]. If rows are short, the least important lines are dropped, so the
//! latest operation and its verdict are the last to go. The banner of the latest anomaly stands above
//! them all.

mod curve;

use laggard_explain::sentences::short_duration;
use laggard_sim::{NodeId, NodeStatus, SharedSort};
use laggard_support::{text::clip, text_layout::cells};
use laggard_term::theme::ColourRole;
use laggard_view::{Highlight, Place};
use ratatui::{
    buffer::Buffer,
    layout::{Rect, Size},
    symbols::block,
    text::{Line, Span},
    widgets::{Paragraph, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::{
    anomaly_steps::AnomalySteps,
    banner::{Banner, Tone},
    clients::ClientLine,
    cuts,
    ink::without_fills,
    marks,
    printed::last_line,
    quorum::{NO_OVERLAP, Quorums, answer_count},
    scene::{Scene, is_grid},
    sides::SideLetters,
    transfer::Transfer,
    value_groups::{ValueGroup, ValueGroups},
};
use crate::{
    clipping::clip_replica, drawn::Statement, flow::wrap_spans, role_label::RoleLabel,
    spacing::split_top,
};
use curve::SpreadCurve;

/// From this height on, each entry has a row of its own, and the counts are bars.
const MIN_COLUMN_HEIGHT: u16 = 9;
const MAX_BANNER_HEIGHT: u16 = 8;
/// The blank rows of a column that matter more than its least important topic.
const PARAGRAPH_GAPS: usize = 3;
const MIN_CURVE_HEIGHT: u16 = 6;
const MAX_CURVE_HEIGHT: u16 = 16;
/// The counts of this many values are more important than a fork.
const MAIN_VALUES: usize = 3;
const MAX_NAME_WIDTH: usize = 12;
/// The ends of a bar, by their eighths of a column.
const BAR_ENDS: [&str; 8] = ["", "▏", "▎", "▍", "▌", "▋", "▊", "▉"];

/// The subject of an entry, the most important first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Topic {
    LatestOperation,
    Cuts,
    PickedLink,
    Primary,
    Sides,
    /// The operations that make the latest one an anomaly.
    EarlierSteps,
    Counts,
    /// The output of the selected replica's program.
    Printed,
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
            Self::EarlierSteps | Self::LatestOperation | Self::OlderOperations => 0,
            Self::Quorums => 1,
            Self::Cuts | Self::PickedLink | Self::Sides => 2,
            Self::Counts | Self::MoreCounts | Self::Outages => 3,
            Self::Primary | Self::Transfer | Self::Selection | Self::Printed => 4,
        }
    }
}

pub(super) struct Legend<'a> {
    scene: &'a Scene<'a>,
    /// The clients that are not drawn at their cards, the newest first.
    clients: &'a [&'a ClientLine],
    quorums: &'a Quorums<'a>,
    sides: &'a SideLetters,
    /// A stack needs no counts.
    counts: Option<GridCounts<'a>>,
    /// True if cards stand directly above the first row, which therefore has no chips.
    touches_cards: bool,
    /// The banner of the latest anomaly at a replica.
    verdict: Option<Banner>,
}

#[derive(Clone, Copy)]
struct GridCounts<'a> {
    value_groups: &'a ValueGroups,
    /// The number of replicas that share a cell.
    members: usize,
}

/// One fact of a legend. It is shown whole or not at all.
struct Entry {
    topic: Topic,
    rows: Vec<Line<'static>>,
    items: Vec<Highlight>,
}

/// The entries of a legend, each in the longest form that fits.
struct Entries {
    width: u16,
    list: Vec<Entry>,
}

impl Entries {
    /// Adds the first of `forms` that fits into one row, or else the last one in several rows.
    fn add(&mut self, topic: Topic, forms: Vec<Line<'static>>) {
        self.add_statement(topic, forms.into_iter().map(Statement::from).collect());
    }

    /// Works like [`Self::add`] for forms that tell items.
    fn add_statement(&mut self, topic: Topic, forms: Vec<Statement>) {
        let Some(shortest) = forms.last().cloned() else {
            return;
        };
        let Statement { line, items } =
            Statement::first_fitting(forms, self.width).unwrap_or(shortest);
        let rows = if line.width() <= self.width.into() {
            vec![line]
        } else {
            // Spans without a blank between them are one word, such as a name and its ending.
            let words = line.spans.split(|span| span.content == " ");
            let is_joined = |one: &Span<'_>, next: &Span<'_>| {
                one.style == next.style || matches!(&*next.content, "'s" | "r")
            };
            let words = words.flat_map(|word| word.chunk_by(is_joined));
            let spans = words.map(|parts| {
                let text: String = parts.iter().map(|part| &*part.content).collect();
                Span::styled(text, parts[0].style)
            });
            wrap_spans(spans.collect(), self.width, usize::MAX).lines
        };
        self.list.push(Entry { topic, rows, items });
    }
}

impl<'a> Legend<'a> {
    pub(super) fn new(
        scene: &'a Scene<'a>,
        clients: &'a [&'a ClientLine],
        quorums: &'a Quorums<'a>,
        sides: &'a SideLetters,
    ) -> Self {
        Self {
            scene,
            clients,
            quorums,
            sides,
            counts: None,
            touches_cards: false,
            verdict: None,
        }
    }

    /// Adds what a grid needs: how many replicas hold each value, and who they are.
    pub(super) fn with_counts(mut self, value_groups: &'a ValueGroups, members: usize) -> Self {
        self.counts = Some(GridCounts {
            value_groups,
            members,
        });
        self
    }

    pub(super) fn touching_cards(mut self, touches_cards: bool) -> Self {
        self.touches_cards = touches_cards;
        self
    }

    /// Adds the banner of the latest anomaly, if the cards are too small to announce it.
    pub(super) fn with_verdict(mut self, is_needed: bool) -> Self {
        if is_needed
            && let Some(newest) = self.scene.verdicts.first()
            && !matches!(newest.place, Place::Cache(_))
        {
            self.verdict = Some(newest.banner.standing_alone());
        }
        self
    }

    pub(super) fn draw(&self, area: Rect, buffer: &mut Buffer) {
        let is_column = area.height >= MIN_COLUMN_HEIGHT;
        // The only row of a legend goes to the operation, which names its verdict.
        let banner = match &self.verdict {
            Some(banner) if area.height > 1 => banner,
            _ => return self.draw_entries(area, is_column, self.touches_cards, buffer),
        };
        let styles = self.scene.styles;
        let room = Size::new(
            area.width,
            (area.height / 5 * 2).clamp(1, MAX_BANNER_HEIGHT),
        );
        let [top, rest] = split_top(area, banner.height(room, styles));
        self.scene.report(banner.draw(top, styles, buffer));
        self.draw_entries(rest, is_column, false, buffer);
    }

    fn draw_entries(&self, area: Rect, is_column: bool, touches_cards: bool, buffer: &mut Buffer) {
        if area.is_empty() {
            return;
        }
        let entries = self.entries(area.width, is_column);
        let height = usize::from(area.height);

        let main =
            &entries[..entries.partition_point(|entry| entry.topic < Topic::OlderOperations)];
        let main_rows = if is_column {
            main.iter().map(|entry| entry.rows.len()).sum::<usize>() + 1
        } else {
            packed(main, area.width, height).0.len()
        };
        let mut fork = Vec::new();
        if let Some(conflict) = &self.scene.fork {
            fork = conflict.lines_within(area.width, height.saturating_sub(main_rows));
        }

        let rows = height - fork.len();
        let (mut lines, told) = if is_column {
            column(&entries, rows - usize::from(!fork.is_empty()))
        } else {
            packed(&entries, area.width, rows)
        };
        for entry in told {
            self.scene
                .report_items(entry.items.iter().copied(), &entry.rows[0], area);
        }
        if !fork.is_empty() && !lines.is_empty() && lines.len() < rows {
            lines.push(Line::default());
        }
        lines.extend(fork);
        if touches_cards && let Some(first) = lines.first_mut() {
            *first = without_fills(first.clone(), self.scene.styles);
        }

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
    fn entries(&self, width: u16, is_column: bool) -> Vec<Entry> {
        let mut entries = Entries {
            width,
            list: Vec::new(),
        };
        self.add_operations(&mut entries, is_column);
        self.add_links(&mut entries);
        self.add_sides(&mut entries, is_column);
        self.add_quorums(&mut entries);
        self.add_printed_line(&mut entries);
        if let Some(GridCounts {
            value_groups,
            members,
        }) = self.counts
        {
            self.add_counts(value_groups, members, is_column, &mut entries);
            self.add_replicas(value_groups, &mut entries);
        }
        if let Some(transfer) = Transfer::of(self.scene)
            && is_grid(self.scene.snapshot)
        {
            entries.add(Topic::Transfer, transfer.forms());
        }
        entries.list.shared_sort_by_key(|entry| entry.topic);
        entries.list
    }

    fn span(&self, text: impl Into<String>, role: ColourRole) -> Span<'static> {
        self.scene.styles.span(text, role)
    }

    fn name(&self, node: NodeId) -> String {
        clip_replica(self.scene.snapshot, node, MAX_NAME_WIDTH)
    }

    /// Adds each client's line with the name of its replica. In a column, what does not fit gets the
    /// next row.
    fn add_operations(&self, entries: &mut Entries, is_column: bool) {
        let latest = self.scene.clients.first().and_then(|line| line.operation);
        let anomaly = AnomalySteps::of(self.scene).filter(AnomalySteps::is_long);
        let earlier = anomaly
            .iter()
            .flat_map(|anomaly| &anomaly.steps)
            .filter(|step| Some(step.operation) != latest);
        for step in earlier.clone() {
            entries.add(Topic::EarlierSteps, vec![step.line()]);
        }
        for client in self.clients {
            let topic = match client.operation {
                Some(operation) if earlier.clone().any(|step| step.operation == operation) => {
                    continue;
                }
                None if client.is_marked => Topic::OlderOperations,
                None => Topic::Selection,
                operation if operation == latest => Topic::LatestOperation,
                Some(_) => Topic::OlderOperations,
            };
            let place = self.span(format!("at {}", self.name(client.node)), ColourRole::Dim);
            let named = client.named_forms();
            let mut forms = vec![named[0].clone()];
            forms[0].line.extend([Span::raw(" "), place]);
            if !is_column {
                forms.extend(named);
            }
            entries.add_statement(topic, forms);
        }
    }

    /// Adds the status and the last printed line of the program at the selected replica.
    fn add_printed_line(&self, entries: &mut Entries) {
        let scene = self.scene;
        if let Some(node) = scene.selected.filter(|node| scene.replicas.contains(node)) {
            let name = self.name(node);
            let printed = scene.snapshot.program_output(node).and_then(last_line);
            let text = match (scene.snapshot.program_status(node), printed) {
                (Some(status), Some(printed)) => format!("{name}: {status} > {printed}"),
                (Some(status), None) => format!("{name}: {status}"),
                (None, Some(printed)) => format!("{name}> {printed}"),
                (None, None) => return,
            };
            let text = clip(&text, entries.width.into(), "…");
            entries.add(
                Topic::Printed,
                vec![self.span(text, ColourRole::Text).into()],
            );
        }
    }

    /// Counts the cut links, and names the link that the user has picked.
    fn add_links(&self, entries: &mut Entries) {
        let scene = self.scene;
        let mut cuts = cuts::summary(scene);
        if self.counts.is_some() {
            for form in &mut cuts {
                let lead = [self.span(marks::CUT, ColourRole::Trouble), Span::raw(" ")];
                form.line.spans.splice(..0, lead);
            }
        }
        entries.add_statement(Topic::Cuts, cuts);
        if let Some([from, to]) = scene.picked_link {
            let latency = scene.snapshot.network().typical(from, to);
            let latency = short_duration(latency);
            let texts = [
                format!("{} ↔ {} {latency}", self.name(from), self.name(to)),
                format!("↔ {latency}"),
            ];
            let forms = texts.map(|text| self.span(text, ColourRole::Accent).into());
            entries.add(Topic::PickedLink, forms.into());
        }
    }

    /// Adds a band for each side of a partition, with what its clients can do. If all sides can do
    /// the same, they share one.
    fn add_sides(&self, entries: &mut Entries, is_column: bool) {
        if !self.sides.has_wall() {
            return;
        }
        // A stack writes the word on its walls.
        if self.counts.is_some() {
            let topic = if is_column {
                Topic::Cuts
            } else {
                Topic::Quorums
            };
            let labels = self.scene.wall_labels().into_iter();
            let forms = labels.map(|label| Statement::new(label, [Highlight::Partition]));
            entries.add_statement(topic, forms.collect());
        }
        let (largest, others) = self.sides.groups.split_at(1);
        let firsts = others.iter().chain(largest).map(|side| side[0]);
        let banners: Vec<Banner> = firsts
            .clone()
            .map(|node| self.scene.side_banner(node))
            .collect();
        if banners
            .iter()
            .all(|banner| banner.forms == banners[0].forms)
        {
            return self.add_side("each side", &banners[0], entries, is_column);
        }
        for (node, banner) in firsts.zip(&banners) {
            // A stack has its sides between walls, so it has no letters.
            let name = match (self.counts, self.sides.letter_of(node)) {
                (Some(_), Some(letter)) => format!("side {letter}:"),
                (Some(_), None) => "the rest:".to_owned(),
                (None, _) => format!("{}'s side:", self.name(node)),
            };
            self.add_side(&name, banner, entries, is_column);
        }
    }

    /// Adds the band of one side. A column rather takes a second row than a shorter form.
    fn add_side(&self, name: &str, banner: &Banner, entries: &mut Entries, is_column: bool) {
        let width = usize::from(entries.width);
        let is_filled = is_column || banner.tone == Tone::Alarm;
        // A filled band keeps a blank at each end.
        let padding = if is_filled { 2 } else { 0 };
        let fits = |text: &String| text.width() + padding <= width;
        let tried = if is_column { 1 } else { banner.forms.len() };
        let mut named = banner
            .forms
            .iter()
            .take(tried)
            .map(|form| format!("{name} {form}"));
        let texts: Vec<String> = if let Some(text) = named.find(fits) {
            vec![text]
        } else {
            let second_row = banner.forms.iter().find(|form| fits(form)).cloned();
            std::iter::once(name.to_owned()).chain(second_row).collect()
        };
        let style = banner.style(self.scene.styles);
        let row = |text: String| {
            if is_filled {
                let margin = width.saturating_sub(text.width());
                let blanks = |count| " ".repeat(count);
                Line::from(Span::styled(
                    blanks(margin / 2) + &text + &blanks(margin.div_ceil(2)),
                    style,
                ))
            } else {
                Line::from(text)
            }
        };
        entries.list.push(Entry {
            topic: Topic::Sides,
            rows: texts.into_iter().map(row).collect(),
            items: vec![Highlight::Partition],
        });
    }

    /// Explains the marks of the quorums, and says whether the quorums overlap.
    fn add_quorums(&self, entries: &mut Entries) {
        let quorums = self.quorums;
        for (operation, mark, verb, noun) in [
            (quorums.write, marks::WRITE, "confirmed", "the write"),
            (quorums.read, marks::READ, "answered", "the read"),
        ] {
            let Some(operation) = operation else {
                continue;
            };
            let count = answer_count(operation);
            let texts = [format!("{count} {verb} {noun}"), format!("{count} {verb}")];
            let mark = self.span(format!("{mark} "), ColourRole::Title);
            let forms = texts.map(|text| mark.clone() + self.span(text, ColourRole::Text));
            entries.add(Topic::Quorums, forms.into());
        }
        let nodes = self.scene.replicas.iter();
        let shared = nodes.filter(|node| quorums.is_in_both(**node)).count();
        if shared > 0 {
            let mark = self.span(marks::BOTH, ColourRole::Selected);
            let text = self.span(format!(" {shared} in both"), ColourRole::Title);
            entries.add(Topic::Quorums, vec![mark + text]);
        } else if quorums.have_no_overlap(self.scene.snapshot) {
            entries.add(
                Topic::Quorums,
                vec![self.span(NO_OVERLAP, ColourRole::Text).into()],
            );
        }
    }

    /// Adds the number of replicas that hold each value, the newest value first.
    fn add_counts(
        &self,
        value_groups: &ValueGroups,
        members: usize,
        has_bars: bool,
        entries: &mut Entries,
    ) {
        let (valued, grey): (Vec<&ValueGroup>, Vec<&ValueGroup>) = value_groups
            .groups
            .iter()
            .partition(|group| group.value.is_some());
        let total = self.scene.replicas.len();
        let styles = self.scene.styles;
        let digits = total.to_string().len();
        let captions = value_groups
            .groups
            .iter()
            .map(|group| group.caption().width());
        let caption_width = captions.max().unwrap_or(0);
        let room = usize::from(entries.width).saturating_sub(caption_width + digits + 3);
        for (index, group) in valued.into_iter().rev().chain(grey).enumerate() {
            // The colour of one sibling would make it look like the winner.
            let colour = if group.siblings.is_empty() {
                group.value.as_deref()
            } else {
                None
            };
            let value = colour.unwrap_or_default();
            let caption = group.caption();
            let count = group.count;
            let line = if has_bars {
                let width = caption_width - caption.width() + digits + 1;
                Span::styled(caption + ":", styles.ink(value).bold())
                    + self.span(format!("{count:>width$} "), ColourRole::Title)
                    + Span::styled(bar(count, total, room), styles.bar(value))
            } else {
                let chip = match colour {
                    Some(value) => styles.chip(value, caption),
                    None => styles.grey_chip(caption),
                };
                chip + self.span(format!(" {count}"), ColourRole::Title)
            };
            let topic = if index < MAIN_VALUES {
                Topic::Counts
            } else {
                Topic::MoreCounts
            };
            entries.add(topic, vec![line]);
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
    fn add_replicas(&self, value_groups: &ValueGroups, entries: &mut Entries) {
        let scene = self.scene;
        for &node in &scene.replicas {
            let role = scene.snapshot.replica(node).role;
            if let Some(role) = role.filter(|role| role.is_leader() && role.is_running) {
                let role = RoleLabel::of(role).name;
                let mark = self.span(&role[..1], ColourRole::Selected);
                let name = self.span(self.name(node), ColourRole::Text);
                let role = self.span(role, ColourRole::Title);
                let spans = vec![mark, Span::raw(" "), role, Span::raw(" "), name];
                entries.add(Topic::Primary, vec![spans.into()]);
            }
        }
        for (status, sign, word) in [
            (NodeStatus::Crashed, '×', "down"),
            (NodeStatus::Frozen, 'z', "frozen"),
        ] {
            let nodes = scene.replicas.iter();
            let nodes = nodes.filter(|node| value_groups.statuses[node.index()] == status);
            let items: Vec<_> = nodes.copied().map(Highlight::Outage).collect();
            if !items.is_empty() {
                let text = format!("{sign} {} {word}", items.len());
                let count = Statement::new(self.span(text, ColourRole::Trouble), items);
                entries.add_statement(Topic::Outages, vec![count]);
            }
        }
        if let Some(node) = scene.selected.filter(|node| scene.replicas.contains(node)) {
            let name =
                self.span("► ", ColourRole::Accent) + self.span(self.name(node), ColourRole::Title);
            let content = format!(" has {}", value_groups.group_of(node).caption());
            let forms = vec![name.clone() + self.span(content, ColourRole::Dim), name];
            entries.add(Topic::Selection, forms);
        }
    }
}

/// Returns a bar that is to `width` columns as `count` is to `total`.
fn bar(count: usize, total: usize, width: usize) -> String {
    let eighths = (8 * width * count).div_ceil(total.max(1));
    block::FULL.repeat(eighths / 8) + BAR_ENDS[eighths % 8]
}

/// Fills at most `limit` rows with as many entries as fit. Returns the rows and their entries.
fn packed(entries: &[Entry], width: u16, limit: usize) -> (Vec<Line<'static>>, Vec<&Entry>) {
    let mut kept = Vec::new();
    let mut rows: Vec<Line<'static>> = Vec::new();
    for entry in entries {
        if let (Some(row), [line]) = (rows.last_mut(), &entry.rows[..])
            && row.width() + 3 + line.width() <= usize::from(width)
        {
            row.push_span("   ");
            row.extend(line.spans.iter().cloned());
        } else if rows.len() + entry.rows.len() <= limit {
            rows.extend_from_slice(&entry.rows);
        } else {
            break;
        }
        kept.push(entry);
    }
    (rows, kept)
}

/// Arranges the most important entries in paragraphs, with blank rows between them as far as `rows`
/// allows. Returns the rows and their entries.
fn column(entries: &[Entry], rows: usize) -> (Vec<Line<'static>>, Vec<&Entry>) {
    let mut blanks = rows;
    let mut kept = Vec::new();
    for entry in entries {
        let Some(rest) = blanks.checked_sub(entry.rows.len()) else {
            break;
        };
        if entry.topic == Topic::Selection && rest < PARAGRAPH_GAPS {
            break;
        }
        blanks = rest;
        kept.push(entry);
    }
    kept.shared_sort_by_key(|entry| (entry.topic.paragraph(), entry.topic != Topic::EarlierSteps));
    let mut lines = Vec::new();
    let mut paragraph = None;
    for entry in &kept {
        let previous = paragraph.replace(entry.topic.paragraph());
        if blanks > 0 && previous.is_some() && previous != paragraph {
            lines.push(Line::default());
            blanks -= 1;
        }
        lines.extend_from_slice(&entry.rows);
    }
    (lines, kept)
}
