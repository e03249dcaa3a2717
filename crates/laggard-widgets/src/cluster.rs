//! The picture of the cluster: clients above, a card for each replica, and messages below.
//!
//! A `scene` collects what there is to show. The first `arrangement` that fits then draws it: a
//! `stack` on a narrow screen, one `row` of cards, or a `grid` with a `legend`.
//! A `cache` stands above them. The row also draws the `network`. The row of commands and the row
//! of untold items share their `clauses`.
//!
//! These modules use the following terms:
//!
//! - A *card* is the block that shows one replica's value.
//! - A *chip* is a short label in the colour of a value, for example on a message in flight.
//! - A *banner* is a band of one colour with a few words, such as the verdict on a card.
//! - A *wall* is the line that a partition draws between its sides.
//! - The *forms* of a text are its versions from long to short. The first that fits is drawn.

mod acting_client;
mod anomaly_steps;
mod arrangement;
mod banner;
mod below_cards;
mod cache;
mod canvas;
mod capitals;
mod card;
mod chips;
mod clauses;
mod client_notes;
mod clients;
mod counter_sums;
mod cuts;
pub mod fork;
mod grid;
mod ink;
mod key_rows;
mod key_view;
mod labels;
mod large_text;
mod legend;
mod letters;
pub mod logs;
mod marks;
mod network;
mod overflow_row;
mod placement;
mod printed;
mod quorum;
mod remarks;
mod ring;
mod row;
mod scene;
mod sides;
mod slide;
mod stack;
mod story_row;
mod strip;
mod transfer;
mod value_groups;
mod verdict;
mod zones;

pub(crate) use key_view::colour_of;
pub(crate) use labels::ValueLabels;
use laggard_sim::{KeyId, MessageId, NodeId};
use laggard_term::theme::Styles;
use laggard_view::MaskedSnapshot;
use ratatui::{
    buffer::Buffer,
    layout::{Rect, Size},
    widgets::{StatefulWidget, Widget},
};

use crate::spacing::split_top;
pub use acting_client::ActingClient;
use arrangement::{MIN_ROW_SCREEN_WIDTH, draw_scene};
use cache::CacheAndStore;
pub(crate) use cache::cache_title;
use chips::MessageNote;

pub use large_text::LargeText;
pub use network::layout::{Layer, NetworkLayout};
pub use overflow_row::OverflowRow;
use scene::{Scene, SceneOptions, is_grid};
pub use slide::Slide;
pub use story_row::StoryRow;
use transfer::Transfer;

/// The minimum height at which the picture gives a row to the progress of a copy.
const MIN_HEIGHT_WITH_PROGRESS: u16 = 5;
/// The height of the picture with cards of the normal size.
const HEIGHT: u16 = 18;
/// The height of the picture with cards of twice the size.
const DOUBLED_HEIGHT: u16 = 26;
/// The minimum size of the body at which the cards are drawn at twice their size.
const DOUBLING_SIZE: Size = Size::new(174, 41);

/// The picture of the cluster. As a stateful widget, it reports the area of each replica.
pub struct ClusterPicture<'a> {
    snapshot: &'a MaskedSnapshot,
    styles: Styles<'a>,
    options: SceneOptions,
}

impl<'a> ClusterPicture<'a> {
    /// Creates the picture of `snapshot`, with nothing selected.
    pub fn new(snapshot: &'a MaskedSnapshot, styles: Styles<'a>) -> Self {
        Self {
            snapshot,
            styles,
            options: SceneOptions::default(),
        }
    }

    /// Returns the number of rows that the picture should get in a body of this size.
    pub fn preferred_height(size: Size) -> u16 {
        if size.width >= DOUBLING_SIZE.width && size.height >= DOUBLING_SIZE.height {
            DOUBLED_HEIGHT
        } else if size.width < MIN_ROW_SCREEN_WIDTH {
            size.height
        } else {
            size.height.min(HEIGHT)
        }
    }

    /// Returns true if the replicas stand in a grid at every size, because more than a row of them
    /// own each key.
    pub fn is_grid(snapshot: &MaskedSnapshot) -> bool {
        is_grid(snapshot)
    }

    /// Returns the part of `area` that a grid leaves free for the ribbons, if it leaves any.
    pub fn ribbons_beside_grid(snapshot: &MaskedSnapshot, area: Rect) -> Option<Rect> {
        if snapshot.has_cache() {
            return None;
        }
        grid::ribbons_area(area, snapshot.replicas().len())
    }

    /// Marks the selected replica, and shows the digit that selects each replica.
    #[must_use]
    pub fn selected(mut self, node: NodeId) -> Self {
        self.options.selected = Some(node);
        self
    }

    /// Marks the client that the next read or write will come from.
    #[must_use]
    pub fn acting(mut self, client: Option<ActingClient>) -> Self {
        self.options.acting = client;
        self
    }

    /// Arranges up to six cards as if the area lacked its last `rows`. The links below a row of cards
    /// may still use them.
    #[must_use]
    pub fn reserving(mut self, rows: u16) -> Self {
        self.options.reserved_rows = rows;
        self
    }

    /// Marks the link between two replicas as the one that the keys change.
    #[must_use]
    pub fn picked_link(mut self, from: NodeId, to: NodeId) -> Self {
        self.options.picked_link = Some([from, to]);
        self
    }

    /// Draws a row of cards on their way to their places.
    #[must_use]
    pub fn sliding(mut self, slide: Option<Slide>) -> Self {
        self.options.slide = slide;
        self
    }

    /// Gives each of these keys a row of each card, as far as they fit.
    #[must_use]
    pub fn keys(mut self, keys: Vec<KeyId>) -> Self {
        self.options.keys = keys;
        self
    }

    /// Writes a note beside the chip of a message.
    #[must_use]
    pub fn message_note(mut self, message: MessageId, text: String) -> Self {
        self.options.note = Some(MessageNote { message, text });
        self
    }

    /// Draws the picture, and stores the area of each replica in `cards`. Returns the places of the
    /// links and the messages.
    pub fn draw(self, area: Rect, buffer: &mut Buffer, cards: &mut Vec<Rect>) -> NetworkLayout {
        let mut layout = NetworkLayout::default();
        let area = area.intersection(buffer.area);
        *cards = vec![Rect::ZERO; self.snapshot.replicas().len()];
        if area.is_empty() {
            return layout;
        }
        let scene = Scene::new(self.snapshot, self.styles, self.options);
        let mut area = area;
        // A grid has the progress of a copy in its legend.
        if let Some(transfer) = Transfer::of(&scene)
            && !Self::is_grid(self.snapshot)
            && area.height >= MIN_HEIGHT_WITH_PROGRESS
        {
            let progress;
            [area, progress] = split_top(area, area.height - 1);
            transfer.render(progress, buffer);
        }
        let places = if scene.has_cache() {
            CacheAndStore::new(&scene).draw(area, buffer, &mut layout)
        } else {
            draw_scene(&scene, area, buffer, &mut layout)
        };
        for place in places {
            cards[place.node.index()] = place.area;
        }
        layout.keys = scene.drawn_keys.take();
        layout.drawn = scene.drawn.take();
        layout
    }
}

impl StatefulWidget for ClusterPicture<'_> {
    type State = Vec<Rect>;

    fn render(self, area: Rect, buffer: &mut Buffer, cards: &mut Vec<Rect>) {
        self.draw(area, buffer, cards);
    }
}

impl Widget for ClusterPicture<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        StatefulWidget::render(self, area, buffer, &mut Vec::new());
    }
}
