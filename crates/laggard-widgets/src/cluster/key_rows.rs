//! Divides the cards into a row for each shown key.
//!
//! ```text
//! ░░░░░░ home = 3 ░░░░░░   ▒▒▒▒▒▒ home = 2 ▒▒▒▒▒▒
//! ░version 3░░░░░░░░░░░░   ▒version 2▒▒▒1 behind▒
//! ▒▒▒▒ visitors = 2 ▒▒▒▒   ▓▓▓▓ visitors = 1 ▓▓▓▓
//! ▒version 2▒▒▒▒▒▒▒▒▒▒▒▒   ▓version 1▓▓▓1 behind▓
//! ```

use laggard_sim::KeyId;
use laggard_support::text_layout::cells;
use laggard_term::theme::Styles;
use ratatui::{buffer::Buffer, layout::Rect};

use super::{
    card::{Card, CardKey, draw_cards},
    key_view::KeyView,
};
use crate::{drawn::Drawn, spacing::row_if};

/// The keys that have room in cards of one height.
pub(super) struct KeyRows<'a> {
    styles: Styles<'a>,
    /// The key to underline, because the user's next operation goes to it.
    marked: Option<KeyId>,
    /// The keys, from the top. The chosen key is always among them.
    pub(super) views: &'a [KeyView],
}

impl<'a> KeyRows<'a> {
    pub(super) fn new(
        views: &'a [KeyView],
        focus: KeyId,
        marked: Option<KeyId>,
        height: u16,
        styles: Styles<'a>,
    ) -> Self {
        let count = views.len().min(height.max(1).into());
        let chosen = views.iter().position(|view| view.key() == focus);
        let first = chosen.map_or(0, |index| (index + 1).saturating_sub(count));
        Self {
            styles,
            marked,
            views: &views[first..first + count],
        }
    }

    /// Draws a card in each of `areas`. `card_at` returns what the area with an index shows of a key.
    /// Block letters also suit a card of `least_width`.
    pub(super) fn draw(
        &self,
        areas: &[Rect],
        least_width: u16,
        card_at: impl Fn(&KeyView, usize) -> Card,
        buffer: &mut Buffer,
    ) -> Drawn {
        let mut drawn = Drawn::default();
        let has_several = self.views.len() > 1;
        let words: Vec<String> = self
            .views
            .iter()
            .flat_map(|view| view.labels.words(&view.snapshot))
            .collect();
        for (row, view) in (0..).zip(self.views) {
            let card = |(index, area): (usize, &Rect)| Card {
                key: has_several.then(|| CardKey {
                    name: view.snapshot.key_name(view.key()).to_owned(),
                    is_chosen: self.marked == Some(view.key()),
                    is_compact: area.height < 2 * cells(self.views.len()),
                    banner_rows: area.height / 2,
                }),
                ..card_at(view, index)
            };
            let cards: Vec<Card> = areas.iter().enumerate().map(card).collect();
            let rows: Vec<Rect> = areas.iter().map(|area| self.row_of(*area, row)).collect();
            // Without colours, each key has its own newest value in reverse video.
            let mut colours = self.styles.colours.clone();
            if has_several {
                colours.set_newest(view.newest_value());
            }
            let styles = Styles {
                colours: &colours,
                ..self.styles
            };
            drawn.merge(draw_cards(
                &cards,
                &rows,
                words.clone(),
                least_width,
                styles,
                buffer,
            ));
        }
        drawn
    }

    /// Returns the part of `card` for the key with this index. Blank rows separate the keys if that
    /// makes all parts equally high.
    fn row_of(&self, card: Rect, index: u16) -> Rect {
        let count = cells(self.views.len());
        let gap = row_if((card.height + 1).is_multiple_of(count) && card.height + 1 >= 3 * count);
        let top = |index: u16| index * (card.height + gap) / count;
        Rect {
            y: card.y + top(index),
            height: top(index + 1) - top(index) - gap,
            ..card
        }
    }
}
