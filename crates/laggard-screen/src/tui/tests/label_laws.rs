//! Laws of the cards: their values and their labels are true.

use laggard_sim::{NodeId, data::Value};
use laggard_widgets::drawn::WordKind;
use ratatui::layout::{Position, Rect};

use super::{
    driver::Driver,
    walk::{Extra, Law, LawResult, Moment, improvised, require, value_word},
};

pub(super) const LAWS: &[Law] = &[
    Law::when(
        "a card in both quorums has answered the write and the read",
        |it| it.shows_cluster() && it.body_says(OVERLAP),
        Moment::overlap_has_two_quorums,
    )
    .at_least(2),
    Law::when(
        "a card shows its value",
        |it| it.shows_faces() && !it.hides_verdicts(),
        |it| {
            it.card_faces()
                .into_iter()
                .try_for_each(|(node, face)| it.value_is_shown(node, face))
        },
    ),
];

const OVERLAP: &str = "IN BOTH";

impl Moment {
    fn shows_faces(&self) -> bool {
        self.shows_cluster() && self.is_at_least(80, 24) && !self.frame.network.keys.is_empty()
    }

    fn overlap_has_two_quorums(&self) -> LawResult {
        let snapshot = &self.snapshot;
        for (node, card) in snapshot.node_ids().zip(&self.frame.cards) {
            let is_in_quorum = |is_read: bool| {
                let mut operations = snapshot.operations.operations.iter();
                operations
                    .rfind(|last| last.key == snapshot.focus.key && last.act.is_read() == is_read)
                    .is_some_and(|last| {
                        last.answered.contains(&node) && last.answered.len() >= last.required.into()
                    })
            };
            if self.text_of(*card).contains(OVERLAP) {
                require(is_in_quorum(true) && is_in_quorum(false), || {
                    format!("{node} is not in two quorums")
                })?;
            }
        }
        Ok(())
    }

    /// Returns the value in block letters that `card` has for the key with this index. The keys
    /// divide the rows of a card evenly.
    fn large_value(&self, card: Rect, index: usize) -> Option<&str> {
        let keys = self.frame.network.keys.len();
        let word = self.large_words(WordKind::Value).find(|word| {
            let middle = word.area.y + word.area.height / 2;
            card.contains(Position::new(word.area.x, middle))
                && usize::from(middle - card.y) * keys / usize::from(card.height) == index
        })?;
        Some(&word.text)
    }

    /// Each value stands on the card in block letters, in full, or as its beginning with an ellipsis.
    fn value_is_shown(&self, node: NodeId, card: Rect) -> LawResult {
        let simulation = self.snapshot.run().simulation();
        let text = self.text_of(card);
        for (index, &key) in self.frame.network.keys.iter().enumerate() {
            if !simulation.is_owner(node, key) {
                continue;
            }
            let state = self.shown_state(node, key);
            if let Some(large) = self.large_value(card, index) {
                let versions = state.versions().iter();
                let values: Vec<String> = versions.map(|it| value_word(&it.value)).collect();
                require(values == [large], || {
                    format!("{node} shows {large} in block letters for {values:?}")
                })?;
                continue;
            }
            // Siblings without a row of their own are counted. A hint may cover that count.
            let has_count =
                (1..=state.versions().len()).any(|more| text.contains(&format!("+{more}")));
            if state.versions().len() > 1 && (has_count || text.contains("hint")) {
                continue;
            }
            for version in state.versions() {
                // A card that is too low for the elements of a set has their beginning.
                let value = match &version.value {
                    Value::Set(elements) => elements.iter().next().map_or_default(value_word),
                    value => value_word(value),
                };
                let mut beginnings = value
                    .char_indices()
                    .skip(1)
                    .map(|(end, _)| format!("{}…", &value[..end]));
                let unwrapped = |text: &str| text.split_whitespace().collect::<String>();
                let is_written = unwrapped(&text).contains(&unwrapped(&value))
                    || beginnings.any(|start| text.contains(&start));
                require(is_written, || format!("{node} does not show {value}"))?;
            }
        }
        Ok(())
    }
}

/// Presses `keys`, and returns the text of the screen.
fn play(replicas: usize, system: &str, keys: &str) -> String {
    Driver::played(improvised(replicas, system, Extra::Nothing), keys).text(80, 24)
}

#[test]
fn a_copy_from_a_crashed_primary_travels_on_only_if_it_will_be_accepted() {
    let mut fates = Vec::new();
    for delay in (0..1_000).step_by(100) {
        let mut driver = Driver::played(improvised(3, "primary: {}", Extra::Nothing), "w");
        driver.wait(delay / 2);
        driver.keys("w");
        driver.wait(delay / 2);
        driver.keys("c");
        let text = driver.text(80, 24);
        driver.keys("||·");
        let values = driver.values();
        let has_arrived = values.iter().all(|value| *value == values[0]);
        assert_eq!(text.contains('×'), !has_arrived, "{text}");
        fates.push(has_arrived);
    }
    assert!(fates.contains(&false));
}

#[test]
fn a_stand_in_shows_the_write_that_it_keeps() {
    let system = "leaderless: {n: 3, write: quorum, sloppy: true}";
    let driver = Driver::new(improvised(5, system, Extra::Nothing));
    let snapshot = driver.snapshot();
    let owners = snapshot.run().simulation().owners(snapshot.focus.key);
    let digits: Vec<usize> = owners.map(|node| node.index() + 1).collect();
    let text = play(5, system, &format!("{}c{}w|||·", digits[0], digits[1]));
    assert!(
        text.contains("green v2") && text.contains("hint for"),
        "{text}"
    );
}

#[test]
fn a_verdict_ends_when_its_replica_crashes() {
    let has_band = |keys| {
        let mut driver = Driver::after(3, keys);
        let buffer = driver.buffer(80, 24);
        let mut card = driver.ui.frame.cards[1].positions();
        card.any(|at| Some(buffer[at].bg) == driver.ui.styles().alarm().bg)
    };
    assert!(has_band("w2r3c") && !has_band("w2rc"));
}
