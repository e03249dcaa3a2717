//! The low form of the row, which stands above the other tabs. It has no network.
//!
//! ```text
//! Ann read TIMEOUT  ┃  Ben read 790                 clients
//! 1 oslo            ┃  2 lima        3 tokyo        names
//! ░░░░░░ 516 ░░░░░  ┃  ▒▒▒ 790 ▒▒▒   ▒▒▒ 790 ▒▒▒    cards
//! 1 of 3: NO QUORUM ┃       2 of 3: a quorum        sides
//! ```

use laggard_term::theme::ColourRole;
use laggard_view::Highlight;
use ratatui::{buffer::Buffer, layout::Rect};

use super::{CardRow, Heights, draw_clients};
use crate::{
    cluster::{
        ClusterPicture, NetworkLayout,
        canvas::Canvas,
        network::walls::Walls,
        scene::{MAX_OWNER_CARDS, Scene},
    },
    spacing::{RowBudget, row_if, split_top},
};

impl ClusterPicture<'_> {
    /// Works like [`Self::draw`], but gives the rows of the network to the cards and to the labels of a
    /// partition's sides. A cache stands beside the cards. A cluster that does not fit one row is drawn
    /// as usual.
    pub fn draw_low(
        mut self,
        area: Rect,
        buffer: &mut Buffer,
        cards: &mut Vec<Rect>,
    ) -> NetworkLayout {
        self.options.is_low = true;
        let count = self.snapshot.replicas().len();
        if self.snapshot.has_cache() || count > MAX_OWNER_CARDS {
            return self.draw(area, buffer, cards);
        }
        let scene = Scene::new(self.snapshot, self.styles, self.options.clone());
        let Some(row) = CardRow::new(&scene, &scene.replicas, area) else {
            return self.draw(area, buffer, cards);
        };
        *cards = vec![Rect::ZERO; count];
        row.draw_low(buffer, cards);
        NetworkLayout {
            keys: scene.drawn_keys.take(),
            drawn: scene.drawn.take(),
            ..NetworkLayout::default()
        }
    }
}

impl CardRow<'_> {
    fn draw_low(&self, buffer: &mut Buffer, cards: &mut [Rect]) {
        let scene = self.scene;
        let mut budget = RowBudget {
            left: self.area.height,
        };
        let mut heights = Heights {
            cards: budget.take(1),
            names: budget.take(1),
            ..Heights::default()
        };
        // The row of the sides is free without a wall, so that the cards hold still.
        budget.take(1);
        heights.cards += budget.take_up_to(2);
        heights.clients = budget.take(1);
        heights.cards += budget.left;
        let areas = heights.divide(self.area);

        let walls = Walls {
            columns: self.walls.clone(),
            area: self.area,
        };
        if !areas.clients.is_empty() {
            let (_, drawn) = draw_clients(scene, &self.columns, &walls, areas.clients, buffer);
            scene.report(drawn);
        }
        for place in self.in_rows(areas.names) {
            scene.draw_name(place, Vec::new(), buffer);
        }
        // A label would hide the value of a card that has only one row.
        let mut labels = self.card_labels(None);
        labels.retain(|_, _| heights.cards > 1);
        scene.draw_labelled_cards(
            &self.in_rows(areas.cards),
            &labels,
            self.least_width,
            buffer,
        );
        let [sides, _] = split_top(areas.below, row_if(scene.has_walls()));
        if !sides.is_empty() {
            self.draw_sides(sides.y, buffer);
        }
        let mut canvas = Canvas::new(self.area, buffer);
        for &x in &self.walls {
            let wall = Rect {
                x,
                width: 1,
                ..self.area
            };
            scene.report_items([Highlight::Partition], "┃", wall);
            for y in self.area.top()..self.area.bottom() {
                canvas.put_behind_text(x, y, scene.styles.span("┃", ColourRole::Trouble));
            }
        }
        for place in self.in_rows(areas.names.union(areas.cards)) {
            cards[place.node.index()] = place.area;
        }
    }
}
