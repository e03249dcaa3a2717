//! Draws the hash ring as a flat loop, and below it a row for each of several keys.
//!
//! ```text
//!       ╭────────────────────────◄─────────────────────────╮
//! ring  ╰ ams ─────────► ber ─────────► par ───► rom ───►──╯
//! cart              ▲─────●──────────────●                      stays
//! price  ──●                      ▲──────●────────○─────        ams → rom
//! ```
//!
//! A key falls on the ring at `▲`. From there its line leads to its owners `●`, and to a replica
//! that is about to own it, `○`.
//!
//! A token map has its numbers in place of the line that closes the loop. A token is skipped, `·`,
//! if its replica holds the key already.
//!
//! ```text
//! tokens    10     25     35      55      70        10   0 to 99
//! ring      ams ─► ber ─► ber ──► ams ──► par ────► ams
//! cart  18      ▲───●──────·───────●                     on ber, ams
//! ```

use std::collections::BTreeSet;

use laggard_sim::{
    KeyId, NodeId, RingView, TransferKind,
    scenario::{MoveKind, RingRange, ScriptStep, StepAction},
};
use laggard_support::{
    text::{clip, join, pluralize},
    text_layout::cells,
};
use laggard_term::theme::ColourRole;
use laggard_view::Highlight;
use ratatui::{buffer::Buffer, layout::Rect, text::Line};
use unicode_width::UnicodeWidthStr;

use super::{
    canvas::{Canvas, first_fitting, middle},
    placement::Placement,
    scene::Scene,
    strip::replica_cell,
};
use crate::{
    clipping::clip_replica,
    spacing::{row_if, split_top},
};

/// The rows of the ring with one key.
pub(super) const MIN_RING_HEIGHT: u16 = 2;
const MAX_KEYS: usize = 4;
const MAX_NAME_WIDTH: usize = 6;
const MAX_KEY_WIDTH: usize = 9;
/// The shortest arrow between two replicas, which has room for a key's mark before its tip.
const MIN_ARROW_WIDTH: u16 = 2;
/// The columns for the note at the end of a key's row, with the gap before it.
const NOTE_WIDTH: u16 = 14;
/// The columns for the shortest forms of the notes, with the gap before them.
const SHORT_NOTE_WIDTH: u16 = 6;
const NUMBERS_TITLE: &str = "tokens";

/// Whether a blank separates each name from the arrow after it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Spacing {
    Wide,
    Tight,
}

pub(super) struct KeyRing<'a> {
    scene: &'a Scene<'a>,
    ring: &'a RingView,
    title: String,
    spacing: Spacing,
    /// The columns of each token, in ascending order.
    stops: Vec<Rect>,
    /// The column at which the ring returns to its first replica.
    end: u16,
    /// The columns of the notes. It is empty if there is no room for them.
    notes: Rect,
}

impl<'a> KeyRing<'a> {
    /// Arranges the ring in the columns of `area`. Returns `None` if the ring would tell nothing
    /// that the cards do not, or if it does not fit.
    pub(super) fn new(scene: &'a Scene<'a>, area: Rect) -> Option<Self> {
        let ring = shown_ring(scene)?;
        let mut note_widths = vec![NOTE_WIDTH, 0];
        if ring.keys.len() > MAX_KEYS {
            // The count of the keys without a row needs some columns.
            note_widths.insert(1, SHORT_NOTE_WIDTH);
        }
        // A token map is the subject of its preset. Another ring is not worth being crowded.
        let spacings: &[Spacing] = match ring.range {
            Some(_) => &[Spacing::Wide, Spacing::Tight],
            None => &[Spacing::Wide],
        };
        note_widths.into_iter().find_map(|note_width| {
            let mut spacings = spacings.iter();
            spacings.find_map(|spacing| Self::arrange(scene, ring, area, note_width, *spacing))
        })
    }

    /// Arranges the ring so that `note_width` columns remain on its right.
    fn arrange(
        scene: &'a Scene<'a>,
        ring: &'a RingView,
        area: Rect,
        note_width: u16,
        spacing: Spacing,
    ) -> Option<Self> {
        let (_, first) = *ring.tokens.first()?;
        let title = match ring.zone {
            Some(_) => format!("{} ring", clip(scene.zone_name(first), 4, "…")),
            None => "ring".to_owned(),
        };
        let mut label_width = key_width(scene);
        if let Some(range) = ring.range {
            label_width = NUMBERS_TITLE
                .len()
                .max(label_width + 1 + number_width(range));
        }
        let left = area.x + cells(label_width.max(title.width() + 1) + 1);

        let notes_x = area.right().checked_sub(note_width)?;
        let mut arranged = Self {
            scene,
            ring,
            title,
            spacing,
            stops: Vec::new(),
            end: 0,
            notes: Rect::new(notes_x, area.y, note_width, 1),
        };
        arranged.end = notes_x.checked_sub(cells(arranged.stop_label(0).width()))?;
        let line = Rect::new(left, area.y, arranged.end.checked_sub(left)?, 1);
        arranged.stops = arranged.place_stops(line)?;
        Some(arranged)
    }

    /// Returns the number of rows that the ring can fill, without the line that closes it.
    pub(super) fn height(&self) -> u16 {
        let scenario = &self.scene.snapshot.scenario;
        let placed = scenario.token_map.iter().flat_map(|map| map.keys.keys());
        // The keys that the script creates have their rows from the start, so that no card moves.
        let later = placed
            .take(MAX_KEYS)
            .filter(|key| !scenario.keys.contains(key));
        let keys = scenario.keys.len() + later.count();
        1 + row_if(self.has_numbers()) + cells(keys.clamp(1, MAX_KEYS))
    }

    /// Returns true if the ring shows the numbers of a token map, and no line closes it.
    pub(super) fn has_numbers(&self) -> bool {
        self.ring.range.is_some()
    }

    /// Returns true if every replica is on this ring.
    pub(super) fn has_all_replicas(&self) -> bool {
        let tokens = self.ring.tokens.iter();
        let nodes: BTreeSet<NodeId> = tokens.map(|(_, node)| *node).collect();
        nodes.len() == self.scene.replicas.len()
    }

    /// Draws the ring and its keys. Returns the area of each replica's smallest token.
    ///
    /// With a row more than [`Self::height`], a line closes the ring. Otherwise the first replica is
    /// named again at the end.
    pub(super) fn draw(&self, area: Rect, buffer: &mut Buffer) -> Vec<Placement> {
        let whole = area;
        let rows_without_top = if self.has_numbers() {
            MIN_RING_HEIGHT
        } else {
            self.height()
        };
        let [top, area] = split_top(whole, row_if(whole.height > rows_without_top));
        let places = self.draw_replicas(&mut Canvas::new(area, buffer));
        let mut canvas = Canvas::new(whole, buffer);
        if top.is_empty() || self.has_numbers() {
            let again = self.scene.styles.span(self.stop_label(0), ColourRole::Dim);
            canvas.put(self.end, area.y, again);
        }
        match self.ring.range {
            _ if top.is_empty() => {}
            Some(range) => self.draw_numbers(&mut canvas, range),
            None => self.draw_way_back(&mut canvas),
        }

        let all = (0..self.ring.keys.len()).map(KeyId::at);
        let (moving, staying): (Vec<KeyId>, Vec<KeyId>) = all.partition(|key| self.is_moving(*key));
        let rows = usize::from(area.height.saturating_sub(1)).max(1);
        let keys = choose_keys(&moving, &staying, self.scene.snapshot.key(), rows);
        for (y, key) in (area.y + 1..area.bottom()).zip(&keys) {
            self.draw_key(&mut canvas, *key, y);
        }
        let left_out = self.ring.keys.len() - keys.len();
        if left_out > 0 {
            let also_moving = moving.iter().filter(|key| !keys.contains(key)).count();
            self.draw_note(&mut canvas, self.count_forms(left_out, also_moving), area.y);
        }
        places
    }

    /// Returns true if a replica of this ring is about to own `key`.
    fn is_moving(&self, key: KeyId) -> bool {
        let snapshot = self.scene.snapshot;
        let mut replicas = self
            .ring
            .tokens
            .iter()
            .map(|(_, node)| snapshot.replica(*node));
        snapshot.transfer().is_some()
            && replicas.any(|replica| replica.will_own[key.index()] && !replica.owns[key.index()])
    }

    /// Returns the forms of the note on the keys that have no row, of which `moving` move.
    fn count_forms(&self, left_out: usize, moving: usize) -> Vec<Line<'static>> {
        let mut forms = vec![
            format!("+{}", pluralize(left_out as u64, "key")),
            format!("+{left_out}"),
        ];
        if moving > 0 {
            forms.insert(0, format!("+{left_out}, {moving} moving"));
        }
        let forms = forms.into_iter();
        forms
            .map(|text| self.scene.styles.span(text, ColourRole::Dim).into())
            .collect()
    }

    /// Draws the first of `forms` that fits at the end of a row.
    fn draw_note(&self, canvas: &mut Canvas<'_>, forms: Vec<Line<'static>>, y: u16) {
        if let Some(note) = first_fitting(forms, self.notes.width.saturating_sub(1)) {
            canvas.put(self.notes.x + 1, y, note);
        }
    }

    /// Draws the number of each token above its replica, in the first row.
    fn draw_numbers(&self, canvas: &mut Canvas<'_>, range: RingRange) {
        let styles = self.scene.styles;
        let Rect { x, y, .. } = canvas.area;
        canvas.put(x, y, styles.span(NUMBERS_TITLE, ColourRole::Dim));
        for (index, stop) in self.stops.iter().enumerate() {
            canvas.put(
                stop.x + 1,
                y,
                styles.span(self.number(index), ColourRole::Text),
            );
        }
        canvas.put(
            self.end + 1,
            y,
            styles.span(self.number(0), ColourRole::Dim),
        );
        let ends = styles.span(format!("{} to {}", range.from, range.to), ColourRole::Dim);
        self.draw_note(canvas, vec![ends.into()], y);
    }

    /// Returns the number of the token with this index, or an empty text without a token map.
    fn number(&self, index: usize) -> String {
        let (token, _) = self.ring.tokens[index];
        let number = self
            .ring
            .range
            .map(|range| range.number_at(token).to_string());
        number.unwrap_or_default()
    }

    /// Returns the name of a token's replica, at least as wide as the token's number. A blank comes
    /// before it, or `×` if the replica is not up.
    fn stop_label(&self, index: usize) -> String {
        let snapshot = self.scene.snapshot;
        let (_, node) = self.ring.tokens[index];
        let name = clip_replica(snapshot, node, MAX_NAME_WIDTH);
        let padding = self.number(index).len().saturating_sub(name.width());
        let blanks = padding + usize::from(self.spacing == Spacing::Wide);
        let sign = if snapshot.is_up(node) { ' ' } else { '×' };
        format!("{sign}{name}{:blanks$}", "")
    }

    /// Places each token in `line` at its position, and moves it only as far as the names need. A
    /// replica therefore stays in its place when another one joins. Returns `None` if the names do
    /// not fit.
    fn place_stops(&self, line: Rect) -> Option<Vec<Rect>> {
        let ring = self.ring;
        if ring.tokens.len() > usize::from(line.width) {
            return None;
        }
        let (origin, _) = *ring.tokens.first()?;
        let mut stops = Vec::new();
        let mut free_from = line.x;
        for (index, &(token, _)) in ring.tokens.iter().enumerate() {
            let offset = share_of(line.width, u64::from(token - origin), ring.size());
            let x = free_from.max(line.x + offset);
            let stop = Rect::new(x, line.y, cells(self.stop_label(index).width()), 1);
            free_from = stop.right().saturating_add(MIN_ARROW_WIDTH);
            stops.push(stop);
        }
        let mut free_until = line.right();
        for stop in stops.iter_mut().rev() {
            let latest = free_until.checked_sub(stop.width + MIN_ARROW_WIDTH)?;
            stop.x = stop.x.min(latest);
            free_until = stop.x;
        }
        (free_until >= line.x).then_some(stops)
    }

    /// Draws the line from the last arrow back to the first replica, in the first two rows.
    fn draw_way_back(&self, canvas: &mut Canvas<'_>) {
        let wire = |text: &str| self.scene.styles.span(text, ColourRole::Border);
        let left = self.stops[0].x - 1;
        let y = canvas.area.y;
        let length = usize::from(self.end + 1 - left);
        canvas.put(left, y, wire(&format!("╭{:─^length$}╮", "◄")));
        canvas.put(left, y + 1, wire("╰"));
        canvas.put(self.end, y + 1, wire("──╯"));
    }

    /// Returns the column at which the arrow after a replica ends.
    fn arrow_end(&self, index: usize) -> u16 {
        self.stops.get(index + 1).map_or(self.end, |next| next.x)
    }

    fn draw_replicas(&self, canvas: &mut Canvas<'_>) -> Vec<Placement> {
        let scene = self.scene;
        let styles = scene.styles;
        let Rect { x, y, .. } = canvas.area;
        canvas.put(x, y, styles.span(&self.title, ColourRole::Dim));

        let mut places: Vec<Placement> = Vec::new();
        for (index, (stop, &(_, node))) in self.stops.iter().zip(&self.ring.tokens).enumerate() {
            let (_, style) = replica_cell(scene, node, stop.width);
            canvas.put(stop.x, y, Line::styled(self.stop_label(index), style));
            let shaft = "─".repeat(usize::from(self.arrow_end(index) - stop.right() - 1));
            canvas.put(
                stop.right(),
                y,
                styles.span(shaft + "►", ColourRole::Border),
            );
            if places.iter().any(|place| place.node == node) {
                continue;
            }
            let area = Rect { y, ..*stop };
            if !scene.snapshot.is_up(node) {
                scene.report_items([Highlight::Outage(node)], self.stop_label(index), area);
            }
            places.push(Placement { node, area });
        }
        places
    }

    /// Returns the index of the last token before a position, and the column of the position on the
    /// arrow after that token.
    fn locate(&self, position: u32) -> (usize, u16) {
        let tokens = &self.ring.tokens;
        let next = tokens.partition_point(|(token, _)| *token < position) % tokens.len();
        let previous = (next + tokens.len() - 1) % tokens.len();
        let (start, _) = tokens[previous];
        let (end, _) = tokens[next];
        let size = self.ring.size();
        let [covered, last] =
            [position, end].map(|to| (u64::from(to) + size - u64::from(start) - 1) % size);
        let left = self.stops[previous].right();
        let width = self.arrow_end(previous) - left;
        (previous, left + share_of(width, covered, last + 1))
    }

    fn draw_key(&self, canvas: &mut Canvas<'_>, key: KeyId, y: u16) {
        let snapshot = self.scene.snapshot;
        let styles = self.scene.styles;
        let (role, line_role) = if key == snapshot.key() {
            (ColourRole::Title, ColourRole::Text)
        } else {
            (ColourRole::Dim, ColourRole::Border)
        };
        let name = clip(snapshot.key_name(key), MAX_KEY_WIDTH, "…");
        canvas.put(canvas.area.x, y, styles.span(name, role));

        let position = self.ring.keys[key.index()];
        if let Some(range) = self.ring.range {
            let width = number_width(range);
            let number = format!("{:width$}", range.number_at(position));
            let x = canvas.area.x + cells(key_width(self.scene) + 1);
            canvas.put(x, y, styles.span(number, role));
        }

        let (previous, mark) = self.locate(position);
        let mut holders = Vec::new();
        let mut signs = vec![(mark, "▲")];
        // The line ends at the last holder, so a skipped token gets a sign only if one follows.
        let mut skipped = Vec::new();
        for step in 1..=self.stops.len() {
            let index = (previous + step) % self.stops.len();
            let (_, node) = self.ring.tokens[index];
            if holders.contains(&node) {
                skipped.push((middle(self.stops[index]), "·"));
                continue;
            }
            let replica = snapshot.replica(node);
            let sign = match (replica.owns[key.index()], replica.will_own[key.index()]) {
                (true, _) => "●",
                (false, true) => "○",
                (false, false) => continue,
            };
            holders.push(node);
            signs.append(&mut skipped);
            signs.push((middle(self.stops[index]), sign));
        }

        let (last, _) = signs[signs.len() - 1];
        let mut draw_line = |from: u16, to: u16| {
            let line = "─".repeat(usize::from(to - from));
            canvas.put(from, y, styles.span(line, line_role));
        };
        if last >= mark {
            draw_line(mark, last);
        } else {
            draw_line(mark, self.end + 1);
            draw_line(self.stops[0].x, last);
        }
        for (x, sign) in signs {
            canvas.put(x, y, styles.span(sign, role));
        }
        self.draw_note(canvas, self.note_forms(key, &holders, role), y);
    }

    /// Returns the forms of the note on a key: whether it moves, or else who owns it.
    fn note_forms(&self, key: KeyId, holders: &[NodeId], role: ColourRole) -> Vec<Line<'static>> {
        let snapshot = self.scene.snapshot;
        let line = |text: String, role| Line::from(self.scene.styles.span(text, role));
        let name = |node: &NodeId| snapshot.replica_name(*node);
        let owns = |node: &&NodeId| snapshot.replica(**node).owns[key.index()];
        let will_own = |node: &&NodeId| snapshot.replica(**node).will_own[key.index()];
        let old_owner = holders.iter().find(|node| !will_own(node));
        let new_owner = holders.iter().find(|node| !owns(node));
        if let Some(new_owner) = new_owner {
            let from = old_owner.map_or("", name);
            let forms = [format!("{from} → {}", name(new_owner)), "moves".to_owned()];
            return forms
                .map(|text| line(text.trim().to_owned(), ColourRole::Title))
                .into();
        }
        let transfer = snapshot.transfer();
        let is_ring_changing =
            transfer.is_some_and(|transfer| transfer.kind != TransferKind::Replacement);
        if is_ring_changing && old_owner.is_none() {
            return vec![line("stays".to_owned(), ColourRole::Dim)];
        }
        let names = || holders.iter().map(name);
        let forms = [
            format!("on {}", join(names(), ", ")),
            join(names(), ", "),
            format!("{} owners", holders.len()),
        ];
        forms.map(|text| line(text, role)).into()
    }
}

/// Returns the ring that is worth drawing. With a ring for each zone, this is the ring whose members
/// are changing, or else that of the selected replica, or else the first.
fn shown_ring<'a>(scene: &Scene<'a>) -> Option<&'a RingView> {
    let snapshot = scene.snapshot;
    // A player who adds replicas must see where the key falls.
    let mut rules = snapshot
        .scenario
        .level
        .iter()
        .flat_map(|level| &level.rules);
    if rules.any(|rule| rule.kind == MoveKind::AddEmpty) {
        return snapshot.rings().first();
    }
    // A script about a single key is not about its place on the ring, and needs the rows.
    let is_prompt =
        |step: &ScriptStep| matches!(step.action, StepAction::Say(_) | StepAction::Predict { .. });
    let is_narrated =
        snapshot.scenario.level.is_some() || snapshot.scenario.script.iter().any(is_prompt);
    let has_map = snapshot.scenario.token_map.is_some();
    if snapshot.keys().len() < 2 && is_narrated && !has_map {
        return None;
    }

    let changing = snapshot.transfer().map(|transfer| transfer.node);
    let preferred = changing.or(scene.selected);
    let has_preferred =
        |ring: &&RingView| ring.tokens.iter().any(|(_, node)| Some(*node) == preferred);
    let mut rings = snapshot
        .rings()
        .iter()
        .filter(|ring| has_map || divides_keys(ring, scene));
    rings.clone().find(has_preferred).or_else(|| rings.next())
}

/// Returns true if some replica of the ring does not own every key, or soon will not.
fn divides_keys(ring: &RingView, scene: &Scene<'_>) -> bool {
    let mut replicas = ring
        .tokens
        .iter()
        .map(|(_, node)| scene.snapshot.replica(*node));
    replicas.any(|replica| replica.owns.contains(&false) || replica.will_own.contains(&false))
}

/// Returns the keys for `rows` rows. Those that move come first, and one row is left for `focus`.
/// The other keys are divided into pages, and the page with `focus` fills the remaining rows.
fn choose_keys(moving: &[KeyId], staying: &[KeyId], focus: KeyId, rows: usize) -> Vec<KeyId> {
    let order = [moving, staying].concat();
    let pinned = if moving.contains(&focus) {
        0
    } else {
        moving.len().min(rows - 1)
    };
    let (first, rest) = order.split_at(pinned);
    let page = rest
        .chunks(rows - pinned)
        .find(|page| page.contains(&focus));
    [first, page.unwrap_or_default()].concat()
}

/// Returns the columns for the names of the keys.
fn key_width(scene: &Scene<'_>) -> usize {
    let widths = scene.snapshot.keys().iter().map(|key| key.width());
    widths.max().unwrap_or(0).min(MAX_KEY_WIDTH)
}

/// Returns the columns of the longest number in `range`.
fn number_width(range: RingRange) -> usize {
    range.from.to_string().len().max(range.to.to_string().len())
}

/// Returns `part / whole` of `width`, rounded down.
fn share_of(width: u16, part: u64, whole: u64) -> u16 {
    u16::try_from(u64::from(width) * part / whole).unwrap_or(width)
}
