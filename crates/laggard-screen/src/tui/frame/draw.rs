//! Divides one frame among the widgets.
//!
//! ```text
//! header            header            header
//!
//! body              cards             a page: help, a list,
//!                                     the join page or the
//! footer            panel             end of a lesson
//! key line          key line          key line
//! ```
//!
//! The body shows the current tab, and in a wide window the diagram beside the cards. Its area depends only on the size of the terminal, on the preset,
//! on a question, and on the panel that the user has opened. A panel replaces the footer. If it needs
//! more rows it shrinks the body, so that it never covers a card.

mod beside;
mod cards_above;
mod client_areas;
mod hidden_names;

use std::mem;

use laggard_sim::action::Command;
use laggard_support::{text::clip, text_layout::cells};
use laggard_term::theme::ColourRole;
use laggard_view::{Snapshot, diagram::Actor};
use laggard_widgets::{
    cluster::{ClusterPicture, NetworkLayout},
    diagram::{DiagramPicture, DiagramRoom, TimelineState},
    drawings::ScriptDrawing,
    events::EventTable,
    metrics::{Metrics, score_line},
    ribbons::{Ribbons, TimeRow},
    spacing::{TabHeights, row_if},
};
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Position, Rect, Size,
    },
    style::{Color, Style},
    widgets::{Clear, Paragraph, StatefulWidget, Widget, Wrap},
};

use super::{drag, footer::Footer, header::Header, invitation, key_line::KeyLine, notice::Notice};
use crate::tui::{
    keys::Action,
    panels,
    state::{
        FooterHeight, LastFrame, ListKind, Overlay, SidePanel, StatusLine, SummaryPage, Ui, View,
    },
    views::{self, ComparisonPicture},
};

/// The terminal must have at least one of these sizes: wide and low, or narrow and tall like a
/// phone.
const MIN_SIZES: [Size; 2] = [Size::new(60, 18), Size::new(40, 28)];
/// The margins grow from one column to three while the frame between them has this width.
const WIDE: u16 = 98;
const HEADER_HEIGHT: u16 = 2;
/// The heights from which there is a blank row below the header, above the footer or a panel, and
/// below the cards of another tab. Each takes the row that the window has gained, and no other.
const HEADER_BLANK_FROM: u16 = 22;
const FOOTER_BLANK_FROM: u16 = 23;
const CARDS_BLANK_FROM: u16 = 24;
/// The heights from which the cards keep a third and a fourth row beside a panel.
const THIRD_CARD_ROW_FROM: u16 = 21;
const FOURTH_CARD_ROW_FROM: u16 = 24;
/// The minimum height at which the ribbons may be drawn under the cards.
const MIN_HEIGHT_FOR_RIBBONS: u16 = 36;
/// A refusal or a warning below a panel or a page takes at most this many rows.
const MAX_NOTICE_ROWS: u16 = 4;
/// The rows that cards give up so that the ribbons or a question fit.
const SPARE_CARD_ROWS: u16 = 2;
/// The height of the smallest cards: a row of names and a row of values.
const MIN_CARD_HEIGHT: u16 = 2;
/// The rows that a diagram keeps for its growth before the cards get any.
const MIN_DIAGRAM_HEIGHT: u16 = 24;
/// The rows of the list of events.
const EVENT_HEIGHTS: TabHeights = TabHeights {
    least: 6,
    usual: 18,
};

/// Draws one frame. Returns the positions of its parts, which are needed to handle the mouse and
/// the keys.
pub fn draw(ui: &Ui, snapshot: &Snapshot, buffer: &mut Buffer) -> LastFrame {
    let frame = draw_with(0, ui, snapshot, buffer);
    if frame.missing_rows == 0 {
        return frame;
    }
    // What the footer needs depends on what the picture has drawn, so it is known only now.
    buffer.reset();
    draw_with(frame.missing_rows, ui, snapshot, buffer)
}

fn draw_with(extra_rows: u16, ui: &Ui, snapshot: &Snapshot, buffer: &mut Buffer) -> LastFrame {
    let frame = LastFrame {
        size: buffer.area.as_size(),
        ..LastFrame::default()
    };
    let mut canvas = Canvas {
        ui,
        snapshot,
        buffer,
        frame,
        lent_rows: 0,
        extra_rows,
        reserved_rows: ScriptDrawing::reserved_rows(snapshot),
        has_named_program: false,
    };
    canvas.draw();
    ui.styles().finish_frame(canvas.buffer);
    canvas.frame
}

/// Draws the tab `view` alone, for a figure.
pub(crate) fn draw_tab(ui: &Ui, snapshot: &Snapshot, view: View, size: Size) -> Buffer {
    let area = Rect::from((Position::ORIGIN, size));
    let mut buffer = Buffer::empty(area);
    let mut canvas = Canvas {
        ui,
        snapshot,
        buffer: &mut buffer,
        frame: LastFrame::default(),
        lent_rows: 0,
        extra_rows: 0,
        reserved_rows: 0,
        has_named_program: false,
    };
    canvas.draw_view(view, None, area);
    buffer
}

/// Draws the frame that the user sees, and keeps its positions. Returns the position of the cursor.
pub fn present(ui: &mut Ui, snapshot: &Snapshot, buffer: &mut Buffer) -> Option<Position> {
    ui.frame = draw(ui, snapshot, buffer);
    ui.frame.cursor
}

/// The panels that can replace the footer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Panel {
    Prompt,
    List,
    Settings,
    /// What could go wrong, above the explanation or the details of the selected replica.
    Risks,
    Explanation,
    Details,
}

/// A frame that is being drawn.
struct Canvas<'a> {
    ui: &'a Ui,
    snapshot: &'a Snapshot,
    buffer: &'a mut Buffer,
    /// Collects the positions that the mouse and the keys need.
    frame: LastFrame,
    /// The rows that the body lacks in this frame, because a question has them.
    lent_rows: u16,
    /// The rows that the footer gets beyond those of its text.
    extra_rows: u16,
    /// The rows that the cards leave free for a drawing that is still to come.
    reserved_rows: u16,
    /// True if the body has the name of the program.
    has_named_program: bool,
}

impl<'a> Canvas<'a> {
    fn draw(&mut self) {
        let Some(area) = area_within_margins(self.buffer) else {
            return;
        };
        let key_rows = row_if(!self.ui.is_export);
        let [page, key_line] = Layout::vertical([Fill(1), Length(key_rows)]).areas(area);

        if self.ui.summary_page != SummaryPage::Hidden {
            self.draw_summary_page(page);
        } else if self.ui.views.join.is_open {
            self.draw_join_page(page);
        } else {
            self.draw_session(page);
        }
        let is_over_page =
            self.ui.summary_page != SummaryPage::Hidden || self.ui.views.join.is_open;
        if matches!(self.ui.overlay, Overlay::Choice(kind, _) if kind.is_page() || is_over_page) {
            // The list covers the hints, so they must not react to clicks.
            self.frame.hints.clear();
            self.draw_list_page(page);
        }
        if !key_line.is_empty() {
            self.draw_key_line(key_line);
        }

        let class = self.ui.class.state();
        if hidden_names::has_names_to_hide(&class, self.snapshot) {
            hidden_names::hide_names(self.buffer, &class, "·");
        }
    }

    /// Returns one row if the window is at least `height` rows tall.
    fn row_from(&self, height: u16) -> u16 {
        row_if(self.buffer.area.height >= height)
    }

    /// Returns the number of blank rows above the footer or a panel.
    fn blank(&self) -> u16 {
        self.row_from(FOOTER_BLANK_FROM)
    }

    /// Returns the rows that the body keeps beside a panel or a question.
    fn min_body(&self) -> u16 {
        MIN_CARD_HEIGHT + self.row_from(THIRD_CARD_ROW_FROM) + self.row_from(FOURTH_CARD_ROW_FROM)
    }

    /// Draws the header. It comes after the body, because it counts the keys that the cards show.
    fn draw_header(&mut self, header: Rect) {
        let has_tabs =
            !self.ui.is_export && matches!(self.open_panel(), None | Some(Panel::Prompt));
        let names_program =
            !self.has_named_program && invitation::is_first_screen(self.ui, self.snapshot);
        let diagram = self.frame.diagram.as_ref();
        let change = diagram.and_then(|it| it.row_before_new_settings(self.snapshot));
        Header::new(self.ui, self.snapshot, has_tabs.then_some(self.ui.view))
            .naming_program(names_program)
            .with_first_settings(change.map(|row| self.snapshot.before_row(row)))
            .with_drawn_keys(self.frame.drawn_keys())
            .render(header, self.buffer, &mut self.frame);
    }

    /// Draws the header, the body, and below it either a panel or the footer.
    fn draw_session(&mut self, area: Rect) {
        let [header, area] = Layout::vertical([Length(HEADER_HEIGHT), Fill(1)])
            .spacing(self.row_from(HEADER_BLANK_FROM))
            .areas(area);
        let area = self.draw_time_row(area);
        let free_rows = self.row_from(HEADER_BLANK_FROM) * row_if(self.frame.time_row.is_none());
        let mut height = FooterHeight::of_preset(self.ui, self.snapshot, area.width, self.blank());
        if let Some(panel) = self.open_panel() {
            self.draw_body_and_panel(area, panel, height.rows());
        } else {
            let picture = ClusterPicture::preferred_height(area.as_size());
            let spare = area.height - picture.saturating_sub(SPARE_CARD_ROWS);
            let most = area.height.saturating_sub(self.min_body());
            let footer = Footer::new(self.ui, self.snapshot, &mut height, spare, most);
            self.lent_rows = footer.rows() - height.rows();
            let mut area = area;
            if footer.is_question() && footer.rows() > spare.max(height.rows()) {
                // The blank row below the header lets the cards keep their block letters.
                area = area.union(Rect {
                    y: area.y - free_rows,
                    ..area
                });
            }
            let below = self.draw_body_above(area, footer.rows() + self.extra_rows, None);
            footer.render(below, self.buffer, &mut self.frame);
            self.draw_diagram_footer(below);
        }
        self.frame.footer = Some(height);
        self.mark_chosen_message();
        drag::draw(self.ui, self.snapshot, &self.frame, self.buffer);
        self.draw_header(header);
    }

    /// Draws the last row of a brief diagram into the first row of `footer`, if that has stayed blank.
    fn draw_diagram_footer(&mut self, footer: Rect) {
        let brief = self.frame.diagram.as_ref().and_then(|it| it.brief.as_ref());
        if let Some(line) = brief.and_then(|brief| brief.footer.as_ref())
            && let Some(row) = footer.rows().next()
            && row
                .positions()
                .all(|at| self.buffer[at].symbol() == " " && self.buffer[at].bg == Color::Reset)
        {
            line.render(row, self.buffer);
        }
    }

    /// Marks the chip of the message that the open list is about.
    fn mark_chosen_message(&mut self) {
        let Overlay::Choice(_, list) = &self.ui.overlay else {
            return;
        };
        let chosen = list.selected_message();
        let mut chips = self.frame.network.chips.iter();
        if let Some((_, chip)) = chips.find(|(id, _)| Some(*id) == chosen) {
            let style = self.ui.styles().style(ColourRole::Selected);
            self.buffer
                .set_style(*chip, Style::reset().patch(style).underlined());
        }
    }

    /// After a rewind, draws the row of time into the blank row above `area`, or else into its first row.
    /// Returns the rest. The Timeline has its own axis, and a script must not give away what follows.
    fn draw_time_row(&mut self, area: Rect) -> Rect {
        let snapshot = self.snapshot;
        let is_in_script = snapshot.script.said.is_some() || snapshot.script.waits_for.is_some();
        if !snapshot.playhead.is_in_past()
            || is_in_script
            || self.ui.is_export
            || self.ui.view == View::Timeline
        {
            return area;
        }
        let blank = self.row_from(HEADER_BLANK_FROM);
        let with_blank = Rect {
            y: area.y - blank,
            height: area.height + blank,
            ..area
        };
        let [row, rest] = Layout::vertical([Length(1), Fill(1)]).areas(with_blank);
        let time_row = TimeRow {
            snapshot,
            styles: self.ui.styles(),
        };
        time_row.render(row, self.buffer, &mut self.frame.time_row);
        rest
    }

    /// Draws the body, and below it a panel that takes at least the rows of the footer.
    fn draw_body_and_panel(&mut self, area: Rect, panel: Panel, footer_rows: u16) {
        // A prompt shows a refusal itself.
        let status_rows = match panel {
            Panel::Prompt => row_if(!self.ui.is_export),
            _ => self.status_height(area.width),
        };
        let panel_rows = self.panel_height(panel, area.width);
        let mut wanted = panel_rows.saturating_add(self.blank() + status_rows);
        if panel == Panel::Settings {
            // The settings could fill any screen, so the cards keep a sixth of it.
            wanted = wanted.min(area.height - area.height / 6);
        }
        let below = self.draw_body_above(area, wanted.max(footer_rows), Some(panel));

        let [_, rest, status] =
            Layout::vertical([Length(self.blank()), Fill(1), Length(status_rows)]).areas(below);
        let [place] = Layout::vertical([Length(panel_rows)]).areas(rest);
        self.draw_panel(panel, place);
        if panel != Panel::Prompt {
            self.draw_status(status);
        }
    }

    /// Draws the body above the last `rows` rows of `area`. Returns these rows, of which there are
    /// fewer if the cards would not fit otherwise.
    fn draw_body_above(&mut self, area: Rect, rows: u16, panel: Option<Panel>) -> Rect {
        let rows = rows.min(area.height.saturating_sub(self.min_body()));
        let [body, below] = Layout::vertical([Fill(1), Length(rows)]).areas(area);
        let body = self.draw_watch_notice(body);
        self.draw_body(body, panel);
        below
    }

    /// Draws the current tab. While a panel other than a prompt is open, draws the Replicas tab
    /// instead.
    fn draw_body(&mut self, area: Rect, panel: Option<Panel>) {
        if self.ui.exercise.lacks_picture() {
            return;
        }
        let view = match panel {
            Some(
                Panel::Settings | Panel::Risks | Panel::Explanation | Panel::Details | Panel::List,
            ) => View::Replicas,
            Some(Panel::Prompt) | None => self.ui.view,
        };
        let mut area = area;
        let mut diagram = None;
        if view == View::Replicas {
            area = self.draw_diagram_beside(area);
        } else {
            area = self.draw_run_name(area);
            if view == View::Timeline {
                diagram = self.diagram(area);
            }
            let heights = diagram.as_ref().map(|it| {
                if it.is_folded() {
                    [area.height; 2]
                } else {
                    it.heights()
                }
            });
            area = self.draw_cards_above(view, heights, area);
        }
        self.frame.views.push((area, view));
        self.draw_view(view, diagram, area);
        if view == View::Replicas
            && panel.is_none()
            && invitation::is_first_screen(self.ui, self.snapshot)
        {
            self.has_named_program = invitation::draw(self.ui, self.snapshot, area, self.buffer);
        }
    }

    /// Draws the diagram into the right half of a wide `area`. Returns the area of the cards. This
    /// diagram only follows the run, and a click on it opens the Timeline.
    fn draw_diagram_beside(&mut self, area: Rect) -> Rect {
        if self.ui.is_export {
            return area;
        }
        let Some([cards, place]) = beside::divide(area, self.buffer.area.as_size(), self.snapshot)
        else {
            return area;
        };
        let snapshot = self.ui.picture_throttle.shown(self.snapshot);
        let room = DiagramRoom {
            size: place.as_size(),
            spare_rows: 0,
        };
        let picture = TimelineState::default().picture(
            snapshot,
            self.ui.styles(),
            self.marked_actors(),
            room,
        );
        if picture.draw(place, self.buffer).is_some() && !self.ui.overlay.is_open() {
            self.frame.hints.push((place, Action::Show(View::Timeline)));
        }
        cards
    }

    fn draw_view(&mut self, view: View, diagram: Option<DiagramPicture<'_>>, area: Rect) {
        match view {
            View::Replicas => self.draw_replicas_tab(area),
            View::Timeline => self.draw_timeline(diagram, area),
            View::Events => self.draw_events(area),
            View::Metrics => self.draw_metrics(area),
        }
    }

    /// Draws low cards above a tab, if it has room for them. Returns the area of the tab. `diagram`
    /// has the [heights](DiagramPicture::heights) of the Timeline's diagram.
    fn draw_cards_above(&mut self, view: View, diagram: Option<[u16; 2]>, area: Rect) -> Rect {
        let snapshot = self.ui.picture_throttle.shown(self.snapshot);
        let styles = self.ui.styles();
        let (heights, low) = match view {
            View::Replicas => return area,
            View::Timeline => match diagram {
                // A figure needs no cards, because the lifelines show the values.
                Some(_) if self.ui.is_export => return area,
                Some([compact, spaced]) => {
                    let least = compact.max(MIN_DIAGRAM_HEIGHT);
                    (
                        TabHeights {
                            least,
                            usual: spaced.max(least),
                        },
                        MIN_CARD_HEIGHT,
                    )
                }
                None => (Ribbons::heights(snapshot), MIN_CARD_HEIGHT),
            },
            View::Events => (EVENT_HEIGHTS, MIN_CARD_HEIGHT),
            View::Metrics => (
                Metrics { snapshot, styles }.heights(area.width),
                cards_above::HEIGHT_WITH_SIDES,
            ),
        };
        let [cards, tab] = cards_above::divide(area, heights, low, self.row_from(CARDS_BLANK_FROM));
        if !cards.is_empty() {
            let mut picture = ClusterPicture::new(snapshot, styles)
                .keys(self.ui.colours.in_rows(snapshot.shown_keys()));
            if !self.ui.is_export {
                picture = picture
                    .selected(self.ui.selection.replica)
                    .acting(self.ui.selection.acting_client(self.snapshot));
            }
            let network = picture.draw_low(cards, self.buffer, &mut self.frame.cards);
            self.keep_cluster(network, cards);
        }
        tab
    }

    /// During a comparison, names the run that a tab shows. Returns the rest of `area`.
    fn draw_run_name(&mut self, area: Rect) -> Rect {
        let Some(comparison) = &self.snapshot.comparison else {
            return area;
        };
        let [row, rest] = Layout::vertical([Length(1), Fill(1)]).areas(area);
        let name = clip(
            &ComparisonPicture::shown_run(self.snapshot, comparison),
            row.width.into(),
            "…",
        );
        self.ui
            .styles()
            .span(name, ColourRole::Title)
            .render(row, self.buffer);
        rest
    }

    fn draw_replicas_tab(&mut self, area: Rect) {
        if let Some(comparison) = &self.snapshot.comparison {
            let picture = ComparisonPicture::new(self.ui, self.snapshot, comparison);
            let drawn = picture.draw(area, self.buffer, &mut self.frame.cards);
            return self.frame.drawn.merge(drawn);
        }

        if self.ui.side_panel == SidePanel::Closed
            && let Some(drawing) = ScriptDrawing::of(self.snapshot, self.ui.styles(), area)
        {
            let cards = drawing.draw(area, self.buffer, &mut self.frame.drawn);
            return self.draw_cluster(cards);
        }

        let area = self.draw_score(area);
        let reserved = self.reserved_rows.saturating_sub(self.lent_rows);
        if reserved > 0 && self.ui.side_panel == SidePanel::Closed {
            return self.draw_cluster_above(reserved, area);
        }
        if ClusterPicture::is_grid(self.snapshot) {
            self.draw_cluster(area);
            if let Some(ribbons) = ClusterPicture::ribbons_beside_grid(self.snapshot, area) {
                self.draw_strip(ribbons);
            }
            return;
        }

        self.draw_cluster_above_ribbons(area);
    }

    /// Draws the cards, and below them the ribbons if the screen is tall enough for both, and if
    /// the ribbons have something to show.
    fn draw_cluster_above_ribbons(&mut self, area: Rect) {
        // Each ribbon needs one row and wants two. The rest is for the marks and the axis.
        let count = self.snapshot.view.replicas.len() + Ribbons::cache_count(self.snapshot);
        let needed = cells(count + 4);
        let usual_size = Size::new(area.width, area.height + self.lent_rows);
        let preferred = ClusterPicture::preferred_height(usual_size);
        let wanted = cells(2 * count + 2);
        let left_over = area.height.saturating_sub(wanted.saturating_add(1));
        let picture_height = left_over.clamp(preferred.saturating_sub(SPARE_CARD_ROWS), preferred);
        let [picture, ribbons] = Layout::vertical([Length(picture_height), Fill(1)])
            .spacing(1)
            .areas(area);
        let is_tall = self.buffer.area.height >= MIN_HEIGHT_FOR_RIBBONS;
        if !is_tall || ribbons.height < needed.min(wanted) {
            self.draw_cluster(area);
        } else if has_history(self.snapshot) {
            self.draw_cluster(picture);
            self.draw_strip(ribbons);
        } else {
            // The cards already stand where they will stay when the ribbons appear.
            self.draw_cluster_above(area.height - picture.height, area);
        }
    }

    /// Draws the score of a run with a workload in the last row of `area`. Returns the rows above it.
    fn draw_score(&mut self, area: Rect) -> Rect {
        let snapshot = self.ui.picture_throttle.shown(self.snapshot);
        if !snapshot.run().simulation().has_had_workload() || area.height <= MIN_CARD_HEIGHT {
            return area;
        }
        let [rest, row] = Layout::vertical([Fill(1), Length(1)]).areas(area);
        score_line(&snapshot.score(), row.width, self.ui.styles()).render(row, self.buffer);
        if !self.ui.overlay.is_open() {
            self.frame.hints.push((row, Action::Show(View::Metrics)));
        }
        rest
    }

    fn draw_cluster(&mut self, area: Rect) {
        self.draw_cluster_above(0, area);
    }

    /// Draws the cluster with cards that keep their size when the last `reserved` rows are taken.
    fn draw_cluster_above(&mut self, reserved: u16, area: Rect) {
        let snapshot = self.ui.picture_throttle.shown(self.snapshot);
        let mut picture = ClusterPicture::new(snapshot, self.ui.styles())
            .keys(self.ui.colours.in_rows(snapshot.shown_keys()))
            .reserving(reserved)
            .sliding(self.ui.card_slide.current().cloned());
        if !self.ui.is_export {
            picture = picture
                .selected(self.ui.selection.replica)
                .acting(self.ui.selection.acting_client(self.snapshot));
        }
        if !self.ui.is_export
            && let Some(link) = self.ui.selection.link
        {
            picture = picture.picked_link(link.from, link.to);
        }
        let network = picture.draw(area, self.buffer, &mut self.frame.cards);
        self.keep_cluster(network, area);
    }

    /// Keeps the places of what the picture of the cluster has drawn in `area`.
    fn keep_cluster(&mut self, mut network: NetworkLayout, area: Rect) {
        self.frame.drawn.merge(mem::take(&mut network.drawn));
        self.frame.network = network;
        if !self.ui.is_export {
            let areas = client_areas::client_areas(area, self.buffer, self.snapshot);
            self.frame.clients.extend(areas);
        }
    }

    fn draw_events(&mut self, area: Rect) {
        let view = &self.ui.views.events;
        let table = EventTable {
            snapshot: self.snapshot,
            styles: self.ui.styles(),
            state: &view.table,
            is_explaining: view.is_explaining,
            previous: &self.ui.frame.list,
        };
        let drawn = table.draw(area, self.buffer, &mut self.frame.list);
        self.frame.drawn.merge(drawn);
    }

    fn draw_metrics(&mut self, area: Rect) {
        let metrics = Metrics {
            snapshot: self.ui.picture_throttle.shown(self.snapshot),
            styles: self.ui.styles(),
        };
        metrics.render(area, self.buffer);
    }

    /// Draws the ribbons beside the cards. They show the same instant, and the key that the caption
    /// names.
    fn draw_strip(&mut self, area: Rect) {
        let shown = self.ui.picture_throttle.shown(self.snapshot);
        let snapshot = match shown.highlights().key {
            Some(key) if key != shown.focus.key => &shown.with_focus(key),
            _ => shown,
        };
        self.draw_ribbons(Ribbons::new(snapshot, self.ui.styles()), area);
    }

    fn draw_ribbons(&mut self, ribbons: Ribbons<'_>, area: Rect) {
        ribbons.render(area, self.buffer, &mut self.frame.ribbons);
        if let Some(layout) = &self.frame.ribbons {
            self.frame.drawn.merge(layout.drawn.clone());
        }
    }

    /// Draws the message diagram, or the ribbons if the run has no diagram. A stage that has failed
    /// shows the operations that prove it.
    fn draw_timeline(&mut self, picture: Option<DiagramPicture<'_>>, area: Rect) {
        if let Some(history) = ScriptDrawing::of_failure(self.snapshot, self.ui.styles(), area) {
            history.draw(area, self.buffer, &mut self.frame.drawn);
            return;
        }
        self.frame.diagram = picture.and_then(|picture| {
            // The brief form first gives up its last row, which the footer may have room for.
            let below = self.blank() * row_if(picture.is_brief());
            let is_short = picture.heights()[0] > area.height + below;
            let above = self.blank_above(area) * row_if(is_short);
            let area = area.union(Rect {
                y: area.y - above,
                ..area
            });
            if let Some((body, _)) = self.frame.views.last_mut() {
                *body = area;
            }
            picture.draw(area, self.buffer)
        });
        let Some(layout) = &self.frame.diagram else {
            let mut ribbons = Ribbons::new(
                self.ui.picture_throttle.shown(self.snapshot),
                self.ui.styles(),
            );
            if !self.ui.is_export {
                ribbons = ribbons.selected(self.ui.selection.replica);
            }
            return self.draw_ribbons(ribbons, area);
        };
        self.frame
            .drawn
            .merge(layout.drawn(self.snapshot, self.ui.styles()));
        for (actor, name, _) in &layout.lifelines {
            if let Actor::Client(client) = actor {
                self.frame.clients.push((*name, *client));
            }
        }
    }

    /// Returns 1 if the blank row below the header lies right above `area`, and else 0.
    fn blank_above(&self, area: Rect) -> u16 {
        row_if(area.y == self.buffer.area.y + HEADER_HEIGHT + 1) * self.row_from(HEADER_BLANK_FROM)
    }

    /// Returns the selected replica and the acting client, whose lifelines stand out.
    fn marked_actors(&self) -> Vec<Actor> {
        let Self { ui, snapshot, .. } = *self;
        let mut marked = Vec::new();
        if !ui.is_export {
            marked.push(Actor::Replica(ui.selection.replica));
            marked.extend(
                ui.selection
                    .acting_client(snapshot)
                    .map(|client| Actor::Client(client.id)),
            );
        }
        marked
    }

    fn diagram(&self, area: Rect) -> Option<DiagramPicture<'a>> {
        let Self { ui, snapshot, .. } = *self;
        let room = DiagramRoom {
            size: area.as_size(),
            spare_rows: self.blank_above(area) + self.blank(),
        };
        TimelineState::has_diagram(snapshot, area.width).then(|| {
            ui.views
                .timeline
                .diagram
                .picture(snapshot, ui.styles(), self.marked_actors(), room)
        })
    }

    /// Returns the rows of the notice below a panel or a page. A mere confirmation gets one.
    fn status_height(&self, width: u16) -> u16 {
        if self.ui.is_export {
            return 0;
        }
        match Notice::of(self.ui, self.snapshot) {
            Some(notice) if notice.must_be_read() => {
                cells(notice.lines(width, MAX_NOTICE_ROWS, self.ui.styles()).len())
            }
            _ => 1,
        }
    }

    fn draw_status(&mut self, area: Rect) {
        if let Some(notice) = Notice::of(self.ui, self.snapshot) {
            let lines = notice.lines(area.width, area.height, self.ui.styles());
            Paragraph::new(lines).render(area, self.buffer);
        }
    }

    fn draw_key_line(&mut self, area: Rect) {
        KeyLine::new(self.ui, self.snapshot, area.width).render(area, self.buffer, &mut self.frame);
    }

    /// Returns the panel that is shown. A prompt or a list comes first. A question that is being
    /// asked covers a side panel.
    fn open_panel(&self) -> Option<Panel> {
        if matches!(self.ui.overlay, Overlay::Prompt(_)) {
            return Some(Panel::Prompt);
        }
        if matches!(self.ui.overlay, Overlay::Choice(kind, _) if !kind.is_page()) {
            return Some(Panel::List);
        }
        match self.ui.side_panel {
            _ if matches!(self.ui.overlay, Overlay::Question) => None,
            SidePanel::Settings => Some(Panel::Settings),
            SidePanel::Explanation if self.risk_panel().is_some() => Some(Panel::Risks),
            SidePanel::Explanation | SidePanel::Details => Some(self.panel_of_replica()),
            SidePanel::Closed => None,
        }
    }

    fn panel_of_replica(&self) -> Panel {
        if self.ui.shows_details(self.snapshot) {
            Panel::Details
        } else {
            Panel::Explanation
        }
    }

    fn risk_panel(&self) -> Option<panels::RiskPanel<'a>> {
        Some(panels::RiskPanel {
            risks: self.ui.shown_risks(self.snapshot)?,
            styles: self.ui.styles(),
        })
    }

    fn panel_below_risks(&self) -> Option<Panel> {
        (!self.ui.explanation.is_about_risks).then(|| self.panel_of_replica())
    }

    fn risks_height(&self, width: u16) -> u16 {
        let below = self
            .panel_below_risks()
            .map_or(0, |panel| 1 + self.panel_height(panel, width));
        self.risk_panel().map_or(0, |risks| risks.height(width)) + below
    }

    /// Draws the risks, and the panel of the replica if its title and one more row fit below them.
    fn draw_risks(&mut self, area: Rect) {
        let Some(risks) = self.risk_panel() else {
            return;
        };
        let below = self.panel_below_risks();
        let gap = row_if(below.is_some() && area.height >= self.risks_height(area.width));
        let rows = [Length(risks.height(area.width)), Length(gap), Fill(1)];
        let [top, _, rest] = Layout::vertical(rows).areas(area);
        risks.render(top, self.buffer, &mut self.frame);
        if let Some(panel) = below
            && rest.height > 1
        {
            self.draw_panel(panel, rest);
        }
    }

    /// Returns the number of rows that a panel needs, including its title. It may get fewer, so
    /// that the cards stay visible.
    fn panel_height(&self, panel: Panel, width: u16) -> u16 {
        match panel {
            Panel::Prompt => self.prompt_height(width),
            Panel::List => self.list_height(width),
            Panel::Settings => panels::SettingsPanel::new(self.ui, self.snapshot).height(width),
            Panel::Risks => self.risks_height(width),
            Panel::Explanation => {
                panels::ExplanationPanel::new(self.ui, self.snapshot).height(width)
            }
            Panel::Details => panels::DetailsPanel::new(self.ui, self.snapshot).height(width),
        }
    }

    fn draw_panel(&mut self, panel: Panel, area: Rect) {
        match panel {
            Panel::Prompt => self.draw_prompt(area),
            Panel::List => self.draw_list(area),
            Panel::Settings => self.draw_settings(area),
            Panel::Risks => self.draw_risks(area),
            Panel::Explanation => self.draw_explanation(area),
            Panel::Details => self.draw_details(area),
        }
    }

    fn prompt_height(&self, width: u16) -> u16 {
        match &self.ui.overlay {
            Overlay::Prompt(prompt) => {
                panels::PromptPanel::new(prompt, self.ui, self.snapshot).height(width)
            }
            _ => 0,
        }
    }

    fn draw_prompt(&mut self, area: Rect) {
        if let Overlay::Prompt(prompt) = &self.ui.overlay {
            panels::PromptPanel::new(prompt, self.ui, self.snapshot).render(
                area,
                self.buffer,
                &mut self.frame,
            );
        }
    }

    fn draw_settings(&mut self, area: Rect) {
        panels::SettingsPanel::new(self.ui, self.snapshot).render(
            area,
            self.buffer,
            &mut self.frame.settings,
        );
    }

    fn draw_explanation(&mut self, area: Rect) {
        panels::ExplanationPanel::new(self.ui, self.snapshot).render(
            area,
            self.buffer,
            &mut self.frame,
        );
    }

    fn draw_details(&mut self, area: Rect) {
        panels::DetailsPanel::new(self.ui, self.snapshot).render(
            area,
            self.buffer,
            &mut self.frame,
        );
    }

    fn list_height(&self, width: u16) -> u16 {
        let Overlay::Choice(kind, list) = &self.ui.overlay else {
            return 0;
        };
        panels::ListPanel::new(*kind, list, self.ui, self.snapshot)
            .height(width, self.buffer.area.height)
    }

    /// Draws the open list, or the first page of help.
    fn draw_list(&mut self, area: Rect) {
        let Overlay::Choice(kind, list) = &self.ui.overlay else {
            return;
        };
        if *kind == ListKind::Compare
            && let Some(figures) = &self.snapshot.diagnosis.explanation.fixes.figures
        {
            let page = panels::FixesPage {
                list,
                figures,
                snapshot: self.snapshot,
                styles: self.ui.styles(),
            };
            page.render(area, self.buffer, &mut self.frame);
        } else if self.ui.overlay.shows_help_page() {
            let styles = self.ui.styles();
            panels::HelpPage { styles }.render(area, self.buffer);
        } else {
            let list = panels::ListPanel::new(*kind, list, self.ui, self.snapshot);
            list.render(area, self.buffer, &mut self.frame);
        }
    }

    /// Draws the open list over the whole page, with the reason for a refusal below it.
    fn draw_list_page(&mut self, area: Rect) {
        let is_refused = matches!(self.ui.status.line, Some(StatusLine::Refused(_)));
        let status_rows = if is_refused {
            self.status_height(area.width)
        } else {
            0
        };
        let [list, status] = Layout::vertical([Fill(1), Length(status_rows)]).areas(area);
        Clear.render(status, self.buffer);
        self.draw_list(list);
        self.draw_status(status);
    }

    fn draw_summary_page(&mut self, area: Rect) {
        let status_rows = self.status_height(area.width);
        let [area, status] = Layout::vertical([Fill(1), Length(status_rows)]).areas(area);
        let page = panels::SummaryWidget::new(self.ui, self.snapshot);
        if let Some(picture) = page.draw(area, self.buffer) {
            self.draw_replicas_tab(picture);
        }
        self.draw_status(status);
    }

    fn draw_join_page(&mut self, area: Rect) {
        let status_rows = self.status_height(area.width);
        let [area, status] = Layout::vertical([Fill(1), Length(status_rows)]).areas(area);
        let page = views::JoinPage {
            ui: self.ui,
            snapshot: self.snapshot,
        };
        page.render(area, self.buffer);
        self.draw_status(status);
    }

    /// Draws the errors of a watched preset at the bottom of the body. Returns the rest of the
    /// body.
    fn draw_watch_notice(&mut self, body: Rect) -> Rect {
        let Some(notice) = &self.ui.watch_notice else {
            return body;
        };
        if self.ui.is_export {
            return body;
        }
        let room = Size::new(body.width, body.height.saturating_sub(MIN_CARD_HEIGHT));
        let notice = panels::WatchNoticePanel::new(notice, room, self.ui.styles());
        let [rest, area] = Layout::vertical([Fill(1), Length(notice.height())]).areas(body);
        notice.render(area, self.buffer);
        rest
    }
}

/// Returns true if something has happened on this branch, other than changes of settings.
fn has_history(snapshot: &Snapshot) -> bool {
    let is_setting = |command: &Command| {
        matches!(
            command,
            Command::Set(_)
                | Command::SetLink { .. }
                | Command::SetClient { .. }
                | Command::Join(_)
        )
    };
    let mut log = snapshot.run().log().iter();
    !snapshot.operations.operations.is_empty()
        || snapshot.run().pruned().is_some()
        || log.any(|logged| !is_setting(&logged.command))
}

/// Returns the screen without its margins. If the screen is too small, draws a notice and returns
/// `None`.
pub(crate) fn area_within_margins(buffer: &mut Buffer) -> Option<Rect> {
    let screen = buffer.area;
    if !is_large_enough(screen.as_size()) {
        draw_size_notice(buffer);
        return None;
    }
    let width = inner_width(screen.width);
    let x = screen.x + (screen.width - width) / 2;
    Some(Rect { x, width, ..screen })
}

/// Returns the columns between the margins of a screen that is `width` columns wide, or of the
/// narrowest screen that shows anything.
pub(crate) fn inner_width(width: u16) -> u16 {
    let width = width.max(MIN_SIZES[1].width);
    // The margins give way so that the diagram fits beside the cards.
    let wanted = if width - 2 >= beside::MIN_WIDTH {
        beside::MIN_WIDTH
    } else {
        WIDE
    };
    wanted.clamp(width - 6, width - 2)
}

/// Returns true if a terminal of this size can show the session.
pub fn is_large_enough(screen: Size) -> bool {
    MIN_SIZES
        .iter()
        .any(|size| screen.width >= size.width && screen.height >= size.height)
}

fn draw_size_notice(buffer: &mut Buffer) {
    let area = buffer.area;
    let [wide, tall] = MIN_SIZES;
    let text = format!(
        "laggard needs {wide} or {tall}; this is {}\nEnlarge the window, or press q to quit.",
        area.as_size()
    );
    Paragraph::new(text)
        .wrap(Wrap { trim: true })
        .render(area, buffer);
}
