//! Laws of a row of cards: the colours of their values, and the mark of the acting client.

use std::collections::BTreeMap;

use laggard_run::check::run_history::RunOperation;
use laggard_sim::{KeyId, NodeId, WriteId, action::Command, data::Value};
use laggard_term::{platform::events::KeyCode, theme::ColourRole};
use laggard_widgets::cluster::Layer;
use ratatui::{buffer::Cell, layout::Rect, style::Color};

use super::{
    driver::Driver,
    traffic::MORE_TRAFFIC,
    walk::{Input, Law, LawResult, Moment, require, value_word},
};
use crate::tui::keys::KeyChord;

pub(super) const LAWS: &[Law] = &[
    Law::when(
        "a value keeps its colour",
        |it| it.continues_the_row() && it.frame.network.keys.len() > 1,
        Moment::keeps_the_colours,
    )
    .at_least(5),
    Law::when(
        "the marked client acts",
        |it| {
            it.before().shows_row() && it.is_at_least(80, 24) && it.operation_of_one_key().is_some()
        },
        Moment::has_marked_the_client_that_acts,
    ),
];

impl Moment {
    fn continues_the_row(&self) -> bool {
        let before = self.before();
        self.shows_row()
            && before.shows_row()
            && self.frame.size == before.frame.size
            && self.styles().theme == before.styles().theme
            && self.continues_the_run()
    }

    /// Returns the part of a card below its name.
    fn face(&self, node: NodeId) -> Rect {
        let cards = self.layer(Layer::Cards).unwrap_or_default();
        self.frame.cards[node.index()].intersection(cards)
    }

    /// Returns the row of a card that names a key.
    fn row_of(&self, node: NodeId, key: KeyId) -> Option<Rect> {
        let name = self.snapshot.view.key_name(key);
        // The name of a key may be a part of a value, or of the name of another key.
        let names = self.snapshot.view.keys.iter();
        let longer = names.filter(|other| other.len() > name.len() && other.contains(name));
        let rows = self.face(node).rows().filter(|row| {
            let text = self.text_of(*row);
            let is_word = |(start, _): (usize, &str)| {
                text[..start].ends_with([' ', '['])
                    && !text[..start].ends_with("= ")
                    && text[start + name.len()..].starts_with([' ', '='])
            };
            text.match_indices(name).any(is_word)
                && !longer.clone().any(|other| text.contains(&**other))
        });
        // A verdict may name a value that is also the name of a key.
        rows.min_by_key(|row| !self.text_of(*row).contains('='))
    }

    /// Returns the fill of each write that a running owner shows beside its key.
    fn fills(&self) -> BTreeMap<(WriteId, Value), Color> {
        let simulation = self.snapshot.run().simulation();
        let mut fills = BTreeMap::new();
        for &key in &self.frame.network.keys {
            for node in simulation
                .owners(key)
                .filter(|node| self.snapshot.view.is_up(*node))
            {
                if let ([version], Some(row)) = (
                    self.shown_state(node, key).versions(),
                    self.row_of(node, key),
                ) && self.text_of(row).contains('=')
                    // A question hides the value, and with it its colour.
                    && !self.text_of(row).contains("= ?")
                    // The card of a replica that is joining has only an outline.
                    && self.buffer[row.as_position()].bg != Color::Reset
                {
                    fills.insert(
                        (version.id, version.value.clone()),
                        self.buffer[row.as_position()].bg,
                    );
                }
            }
        }
        fills
    }

    /// Only a word that names a colour takes that colour from another value.
    fn keeps_the_colours(&self) -> LawResult {
        let before = self.before();
        let fills = self.fills();
        // A JSON object that holds such a word counts too.
        let written = self
            .snapshot
            .operations
            .operations
            .iter()
            .flat_map(RunOperation::versions);
        let words = ["", "blue", "green", "red", "lilac", "plum"];
        let objects = written
            .filter(|version| words.contains(&&*value_word(&version.value)))
            .map(|version| version.value.to_string());
        let colour_words: Vec<_> = words
            .map(String::from)
            .into_iter()
            .chain(objects)
            .map(|word| self.styles().fill(&word).bg)
            .collect();
        for (write, old) in before.fills() {
            let may_change = colour_words.contains(&Some(old));
            let has_changed = fills.get(&write).is_some_and(|new| *new != old);
            require(may_change || !has_changed, || {
                format!("{write:?} has changed its colour")
            })?;
        }
        Ok(())
    }

    /// Returns the operation that the gesture has begun, if it was a single key.
    fn operation_of_one_key(&self) -> Option<&RunOperation> {
        let [Input::Key(KeyChord::Key(KeyCode::Char(_)))] = self.gesture[..] else {
            return None;
        };
        let logged = self.typed_commands().last()?;
        let Command::Submit(_) = logged.command else {
            return None;
        };
        self.newest.operations.operation(logged.op)
    }

    fn has_marked_the_client_that_acts(&self) -> LawResult {
        let own = self.operation_of_one_key().ok_or("no operation")?;
        let name = self.newest.client_name(own.client);
        let before = self.before();
        let clients = before.layer(Layer::Clients).unwrap_or_default();
        let names = before.layer(Layer::Names).unwrap_or_default();
        let height = names.y.saturating_sub(clients.y);
        let accent = before.ink(ColourRole::Accent);
        let cells = Rect { height, ..clients }
            .positions()
            .map(|at| &before.buffer[at]);
        let marked: String = cells
            .filter(|cell| cell.fg == accent)
            .map(Cell::symbol)
            .collect();
        // A client that has no room above the cards is named only by the key line.
        let mut others = self
            .newest
            .view
            .active_clients()
            .filter(|(other, _)| *other != own.client);
        let is_right = others.all(|(other, _)| !marked.contains(&self.newest.client_name(other)));
        let key_line = before.rows().last().ok_or("no key line")?;
        let is_announced = key_line.split_once(" w ").is_none_or(|(_, label)| {
            let shown = label.split([' ', '…']).next().unwrap_or_default();
            name.starts_with(shown)
        });
        require(is_right && is_announced, || {
            format!("{name} has acted after {marked:?} and {key_line:?}")
        })
    }
}

#[test]
fn gossip_is_drawn_only_if_it_will_change_a_replica() {
    let shows_gossip = |keys| {
        let mut driver = Driver::after(3, keys);
        (0..16).any(|_| {
            driver.wait(500);
            driver.frame();
            driver.text(80, 24).contains("anti-entropy v2")
        })
    };
    assert!(!shows_gossip("||w") && !shows_gossip("pw"));
    assert!(shows_gossip("pw|||P"));
}

#[test]
fn the_users_own_stale_read_stays_in_view_under_traffic() {
    for level in 1..=2 {
        let mut driver = Driver::launched("favorite-color");
        driver.keys(&MORE_TRAFFIC.repeat(level));
        driver.keys("1wi3r");
        if !driver.snapshot().clock.is_running() {
            driver.keys(" ");
        }
        driver.keys("||||·");
        let buffer = driver.buffer(80, 24);
        let card = driver.ui.frame.cards[2];
        assert_eq!(
            Some(buffer[(card.x, card.y + 2)].bg),
            driver.ui.styles().alarm().bg
        );
        driver.assert_shows(&["Ben read  blue  STALE"]);
    }
}
