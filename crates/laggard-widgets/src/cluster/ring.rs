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

use laggard_live::Highlight;
use laggard_sim::{
    KeyId, NodeId, RingView, TransferKind,
    scenario::{MoveKind, ScriptStep, StepAction},
};
use laggard_support::text::{clip, join};
use laggard_term::{paint::cells, theme::ColourRole};
use ratatui::{buffer::Buffer, layout::Rect, text::Line};
use unicode_width::UnicodeWidthStr;

use super::{
    canvas::{Canvas, first_fitting, middle},
    placement::Placement,
    scene::Scene,
    strip::replica_cell,
};
use crate::spacing::split_top;
use crate::{clipping::clip_replica, spacing::row_if};

/// The rows of the ring with one key.
pub(super) const MIN_RING_HEIGHT: u16 = 2;
const MAX_KEYS: usize = 4;
const MAX_NAME_WIDTH: usize = 6;
const MAX_KEY_WIDTH: usize = 9;
/// The shortest arrow between two replicas, which has room for a key's mark before its tip.
const MIN_ARROW_WIDTH: u16 = 2;
/// The columns for the note at the end of a key's row, with the gap before it.
const NOTE_WIDTH: u16 = 14;
/// The number of positions on the ring.
const RING_SIZE: u64 = 1 << 32;

pub(super) struct KeyRing<'a> {
    scene: &'a Scene<'a>,
    ring: &'a RingView,
    title: String,
    /// The columns of each replica, in the order of the ring's tokens.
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
        Self::arrange(scene, area, NOTE_WIDTH).or_else(|| Self::arrange(scene, area, 0))
    }

    /// Arranges the ring so that `note_width` columns remain on its right.
    fn arrange(scene: &'a Scene<'a>, area: Rect, note_width: u16) -> Option<Self> {
        let ring = shown_ring(scene)?;
        let (_, first) = *ring.tokens.first()?;
        let title = match ring.zone {
            Some(_) => format!("{} ring", clip(scene.zone_name(first), 4, "…")),
            None => "ring".to_owned(),
        };
        let keys = scene.snapshot.view.keys.iter();
        let key_width = keys.map(|key| key.width()).max()?.min(MAX_KEY_WIDTH);
        let left = area.x + cells(key_width.max(title.width() + 1) + 1);

        let notes_x = area.right().checked_sub(note_width)?;
        let end = notes_x.checked_sub(stop_width(scene, first))?;
        let line = Rect::new(left, area.y, end.checked_sub(left)?, 1);
        Some(Self {
            scene,
            ring,
            title,
            stops: place_stops(scene, ring, line)?,
            end,
            notes: Rect::new(notes_x, area.y, note_width, 1),
        })
    }

    /// Returns the number of rows that the ring can fill.
    pub(super) fn height(&self) -> u16 {
        1 + cells(self.scene.snapshot.scenario.keys.len().clamp(1, MAX_KEYS))
    }

    /// Returns true if every replica is on this ring.
    pub(super) fn has_all_replicas(&self) -> bool {
        self.stops.len() == self.scene.replicas.len()
    }

    /// Draws the ring and its keys. Returns the area of each replica on it.
    ///
    /// With a row more than [`Self::height`], a line closes the ring. Otherwise the first replica is
    /// named again at the end.
    pub(super) fn draw(&self, area: Rect, buffer: &mut Buffer) -> Vec<Placement> {
        let whole = area;
        let [way_back, area] = split_top(whole, row_if(whole.height > self.height()));
        let places = self.draw_replicas(&mut Canvas::new(area, buffer));
        let mut canvas = Canvas::new(whole, buffer);
        if way_back.is_empty() {
            let again = stop_label(self.scene, places[0].node);
            canvas.put(
                self.end,
                area.y,
                self.scene.styles.span(again, ColourRole::Dim),
            );
        } else {
            self.draw_way_back(&mut canvas);
        }

        // The keys are divided into pages, and the page with the shown key is drawn.
        let rows = usize::from(area.height.saturating_sub(1)).max(1);
        let snapshot = self.scene.snapshot;
        let first = snapshot.focus.key.index() / rows * rows;
        let keys = (first..snapshot.view.keys.len()).map(KeyId::at);
        for (y, key) in (area.y + 1..area.bottom()).zip(keys) {
            self.draw_key(&mut canvas, key, y);
        }
        places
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

        let mut places = Vec::new();
        for (index, (stop, &(_, node))) in self.stops.iter().zip(&self.ring.tokens).enumerate() {
            let (_, style) = replica_cell(scene, node, stop.width);
            canvas.put(stop.x, y, Line::styled(stop_label(scene, node), style));
            let shaft = "─".repeat(usize::from(self.arrow_end(index) - stop.right() - 1));
            canvas.put(
                stop.right(),
                y,
                styles.span(shaft + "►", ColourRole::Border),
            );
            let area = Rect { y, ..*stop };
            if !scene.snapshot.view.is_up(node) {
                scene.report_items([Highlight::Outage(node)], stop_label(scene, node), area);
            }
            places.push(Placement { node, area });
        }
        places
    }

    /// Returns the index of the last replica before a position, and the column of the position on
    /// the arrow after that replica.
    fn locate(&self, position: u32) -> (usize, u16) {
        let tokens = &self.ring.tokens;
        let next = tokens.partition_point(|(token, _)| *token < position) % tokens.len();
        let previous = (next + tokens.len() - 1) % tokens.len();
        let (start, _) = tokens[previous];
        let (end, _) = tokens[next];
        let range = u64::from(end.wrapping_sub(start).wrapping_sub(1)) + 1;
        let covered = u64::from(position.wrapping_sub(start).wrapping_sub(1));
        let left = self.stops[previous].right();
        let width = self.arrow_end(previous) - left;
        (previous, left + share_of(width, covered, range))
    }

    fn draw_key(&self, canvas: &mut Canvas<'_>, key: KeyId, y: u16) {
        let snapshot = self.scene.snapshot;
        let styles = self.scene.styles;
        let (role, line_role) = if key == snapshot.focus.key {
            (ColourRole::Title, ColourRole::Text)
        } else {
            (ColourRole::Dim, ColourRole::Border)
        };
        let name = clip(snapshot.view.key_name(key), MAX_KEY_WIDTH, "…");
        canvas.put(canvas.area.x, y, styles.span(name, role));

        let (previous, mark) = self.locate(self.ring.keys[key.index()]);
        let mut holders = Vec::new();
        let mut signs = vec![(mark, "▲")];
        for step in 1..=self.stops.len() {
            let index = (previous + step) % self.stops.len();
            let (_, node) = self.ring.tokens[index];
            let replica = snapshot.view.replica(node);
            let sign = match (replica.owns[key.index()], replica.will_own[key.index()]) {
                (true, _) => "●",
                (false, true) => "○",
                (false, false) => continue,
            };
            holders.push(node);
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
        let room = self.notes.width.saturating_sub(1);
        if let Some(note) = first_fitting(self.note_forms(key, &holders, role), room) {
            canvas.put(self.notes.x + 1, y, note);
        }
    }

    /// Returns the forms of the note on a key: whether it moves, or else who owns it.
    fn note_forms(&self, key: KeyId, holders: &[NodeId], role: ColourRole) -> Vec<Line<'static>> {
        let snapshot = self.scene.snapshot;
        let line = |text: String, role| Line::from(self.scene.styles.span(text, role));
        let name = |node: &NodeId| snapshot.view.replica_name(*node);
        let owns = |node: &&NodeId| snapshot.view.replica(**node).owns[key.index()];
        let will_own = |node: &&NodeId| snapshot.view.replica(**node).will_own[key.index()];
        let old_owner = holders.iter().find(|node| !will_own(node));
        let new_owner = holders.iter().find(|node| !owns(node));
        if let Some(new_owner) = new_owner {
            let from = old_owner.map_or("", name);
            let forms = [format!("{from} → {}", name(new_owner)), "moves".to_owned()];
            return forms
                .map(|text| line(text.trim().to_owned(), ColourRole::Title))
                .into();
        }
        let transfer = snapshot.view.transfer.as_ref();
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
    let view = &snapshot.view;
    // A player who adds replicas must see where the key falls.
    let mut rules = snapshot
        .scenario
        .level
        .iter()
        .flat_map(|level| &level.rules);
    if rules.any(|rule| rule.kind == MoveKind::AddEmpty) {
        return view.rings.first();
    }
    // A script about a single key is not about its place on the ring, and needs the rows.
    let is_prompt =
        |step: &ScriptStep| matches!(step.action, StepAction::Say(_) | StepAction::Predict { .. });
    let is_narrated =
        snapshot.scenario.level.is_some() || snapshot.scenario.script.iter().any(is_prompt);
    if view.keys.len() < 2 && is_narrated {
        return None;
    }

    let changing = view.transfer.as_ref().map(|transfer| transfer.node);
    let preferred = changing.or(scene.selected);
    let has_preferred =
        |ring: &&RingView| ring.tokens.iter().any(|(_, node)| Some(*node) == preferred);
    let mut rings = view.rings.iter().filter(|ring| divides_keys(ring, scene));
    rings.clone().find(has_preferred).or_else(|| rings.next())
}

/// Returns true if some replica of the ring does not own every key, or soon will not.
fn divides_keys(ring: &RingView, scene: &Scene<'_>) -> bool {
    let mut replicas = ring
        .tokens
        .iter()
        .map(|(_, node)| scene.snapshot.view.replica(*node));
    replicas.any(|replica| replica.owns.contains(&false) || replica.will_own.contains(&false))
}

/// Returns a replica's name between two blanks. The first becomes `×` if the replica is not up.
fn stop_label(scene: &Scene<'_>, node: NodeId) -> String {
    let name = clip_replica(&scene.snapshot.view, node, MAX_NAME_WIDTH);
    if scene.snapshot.view.is_up(node) {
        format!(" {name} ")
    } else {
        format!("×{name} ")
    }
}

fn stop_width(scene: &Scene<'_>, node: NodeId) -> u16 {
    cells(stop_label(scene, node).width())
}

/// Places each replica in `line` at its token, and moves it only as far as the names need. A replica
/// therefore stays in its place when another one joins. Returns `None` if the names do not fit.
fn place_stops(scene: &Scene<'_>, ring: &RingView, line: Rect) -> Option<Vec<Rect>> {
    if ring.tokens.len() > usize::from(line.width) {
        return None;
    }
    let (origin, _) = *ring.tokens.first()?;
    let mut stops = Vec::new();
    let mut free_from = line.x;
    for &(token, node) in &ring.tokens {
        let offset = share_of(line.width, u64::from(token - origin), RING_SIZE);
        let x = free_from.max(line.x + offset);
        let stop = Rect::new(x, line.y, stop_width(scene, node), 1);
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

/// Returns `part / whole` of `width`, rounded down.
fn share_of(width: u16, part: u64, whole: u64) -> u16 {
    u16::try_from(u64::from(width) * part / whole).unwrap_or(width)
}
