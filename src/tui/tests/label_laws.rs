//! Laws of the labels on the main view: they are true, and they can be read from the last row.

use laggard_preset::settings::requests::{COPIES, READ_LEVEL, WRITE_LEVEL};
use laggard_sim::{
    NodeId,
    action::{ConsistencyLevel, OperationKind},
    data::Value,
};
use laggard_widgets::{cluster::Layer, drawn::WordKind, members::staying_replicas};
use ratatui::layout::{Margin, Position, Rect};

use super::{
    driver::Driver,
    walk::{Extra, Law, Moment, Verdict, improvised, require, value_word},
};

pub(super) const LAWS: &[Law] = &[
    Law::when(
        "equal sides have equal labels",
        |it| it.shows_cluster() && it.layer(Layer::Sides).is_some(),
        Moment::equal_sides_have_equal_labels,
    ),
    Law::when(
        "the header follows from the settings",
        |it| {
            // Above a diagram in which they change, it has the first settings.
            let mut diagram = it.frame.diagram.iter();
            it.tab.is_some()
                && !it.frame.stated_settings.is_empty()
                && diagram.all(|layout| layout.first_change_of_settings(&it.newest).is_none())
        },
        Moment::header_follows_from_the_settings,
    ),
    Law::when(
        "a card in both quorums has answered the write and the read",
        |it| it.shows_cluster() && it.body_says(OVERLAP),
        Moment::overlap_has_two_quorums,
    )
    .at_least(2),
    Law::when(
        "all cuts have wires, or none",
        |it| {
            it.shows_row() && it.selection.link.is_none() && !it.snapshot.view.partitions.is_empty()
        },
        Moment::all_cuts_have_wires_or_none,
    ),
    Law::when(
        "the text on a card touches nothing",
        Moment::shows_faces,
        |it| {
            it.card_faces()
                .into_iter()
                .try_for_each(|(_, face)| it.text_touches_nothing(face))
        },
    ),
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

    fn equal_sides_have_equal_labels(&self) -> Verdict {
        let row = self.layer(Layer::Sides).ok_or("no sides")?;
        let nodes: Vec<NodeId> = self
            .card_faces()
            .into_iter()
            .map(|(node, _)| node)
            .collect();
        let mut seen = Vec::new();
        for side in self.snapshot.view.divide_by_walls(&nodes) {
            let Some(state) = self.snapshot.side_availability(side[0]) else {
                continue;
            };
            let cards = side.iter().map(|node| self.frame.cards[node.index()]);
            let Rect { x, width, .. } = cards.reduce(Rect::union).unwrap_or_default();
            seen.push((state, self.text_of(Rect { x, width, ..row })));
        }
        for (one, label) in &seen {
            for (other, other_label) in &seen {
                let is_right = if label.trim() == other_label.trim() {
                    (one.can_write, one.can_read) == (other.can_write, other.can_read)
                } else {
                    one.forms() != other.forms()
                };
                require(is_right, || {
                    format!("the sides {label:?} and {other_label:?} mislead")
                })?;
            }
        }
        Ok(())
    }

    fn header_follows_from_the_settings(&self) -> Verdict {
        let snapshot = &self.newest;
        let settings = &snapshot.view.settings;
        let owners: Vec<NodeId> = snapshot
            .run
            .simulation()
            .owners(snapshot.focus.key)
            .collect();
        let required = |level: ConsistencyLevel, kind: OperationKind| {
            let mut counts = vec![usize::from(level.required(settings.copies))];
            if level.needs_zones() {
                // A local level counts the copies in the zone of whichever replica is asked.
                let zone = |node: &NodeId| snapshot.view.zones[node.index()];
                let local = |one| {
                    owners
                        .iter()
                        .filter(|other| zone(other) == zone(&one))
                        .count()
                };
                counts = snapshot
                    .node_ids()
                    .map(|one| u16::try_from(local(one)).expect("few copies"))
                    .map(|copies| level.required(copies).into())
                    .collect();
            }
            // The header states the level of the latest operation, if that has one of its own.
            let mut operations = snapshot.operations.operations.iter();
            let latest = operations.rfind(|it| it.act.kind() == kind && !it.by_workload);
            counts.extend(
                latest
                    .filter(|it| it.level != level)
                    .into_iter()
                    .flat_map(|it| [it.required, it.level.required(settings.copies)])
                    .map(usize::from),
            );
            counts
        };
        for (area, setting) in &self.frame.stated_settings {
            let text = self.text_of(*area);
            let mut figures = text
                .split(' ')
                .filter_map(|word| word.parse::<usize>().ok());
            let (expected, stated) = if *setting == &COPIES {
                // Cassandra keeps its replication factor when too few members remain for it.
                let members = staying_replicas(snapshot).len();
                let factor = usize::from(settings.copies);
                (
                    vec![
                        if members < factor {
                            factor
                        } else {
                            owners.len()
                        },
                        owners.len(),
                    ],
                    Some(figures.sum()),
                )
            } else if *setting == &WRITE_LEVEL {
                // A second figure counts the replicas that are joining.
                (
                    required(settings.write_level, OperationKind::Write),
                    figures.next(),
                )
            } else if *setting == &READ_LEVEL {
                (
                    required(settings.read_level, OperationKind::Read),
                    figures.next(),
                )
            } else {
                continue;
            };
            // With a leader, or with a quorum in each zone, a level has a name and no figure.
            let has_name = !settings.protocol.has_no_leader()
                || [settings.write_level, settings.read_level]
                    .contains(&ConsistencyLevel::EachQuorum);
            let is_true = stated.map_or(has_name, |it| expected.contains(&it));
            require(is_true, || {
                format!("the header says {text:?} for {expected:?}")
            })?;
        }
        Ok(())
    }

    fn overlap_has_two_quorums(&self) -> Verdict {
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

    fn all_cuts_have_wires_or_none(&self) -> Verdict {
        let is_cut = |[one, other]: &[NodeId; 2]| {
            one < other
                && self
                    .snapshot
                    .view
                    .cuts_of_link(*one, *other)
                    .next()
                    .is_some()
        };
        let cards = self.card_faces();
        let pairs = cards
            .iter()
            .flat_map(|(one, _)| cards.iter().map(|(other, _)| [*one, *other]));
        let wires = self.frame.network.links.iter();
        let drawn = wires.filter(|(ends, _)| is_cut(ends)).count();
        require(drawn == 0 || drawn == pairs.filter(is_cut).count(), || {
            format!("only {drawn} of the cuts are drawn")
        })
    }

    /// Only a verdict in capitals that is nearly as wide as its card may reach the edge.
    fn text_touches_nothing(&self, card: Rect) -> Verdict {
        let is_text = |at: &Position| self.buffer[*at].symbol().contains(char::is_alphanumeric);
        for at in card.positions().filter(is_text) {
            let around = Rect::new(at.x, at.y, 1, 1).outer(Margin::new(1, 1));
            let mut neighbours = around.intersection(card).positions();
            // An upper half block leaves half a row free above the text.
            let has_gap = |near: Position| near.y < at.y && self.buffer[near].symbol() == "▀";
            require(
                neighbours.all(|near| !self.is_block_letter(near) || has_gap(near)),
                || format!("text touches a block letter at {at}"),
            )?;
            if at.x == card.left() || at.x + 1 == card.right() {
                let row = self.text_of(Rect::new(card.x, at.y, card.width, 1));
                let is_long_verdict =
                    row.trim().len() + 2 > card.width.into() && !row.contains(char::is_lowercase);
                require(is_long_verdict, || format!("{row:?} touches an edge"))?;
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
    fn value_is_shown(&self, node: NodeId, card: Rect) -> Verdict {
        let simulation = self.snapshot.run.simulation();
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
                    Value::Set(elements) => elements.first().map_or_default(value_word),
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
fn a_write_that_the_new_primary_lacks_is_not_shown_as_lag() {
    let text = play(3, "primary: {}", "pwc2:promote⏎|||·");
    assert!(
        text.contains("AT RISK") && text.contains("lacks v2"),
        "{text}"
    );
    assert!(!text.contains("1 behind"), "{text}");
}

#[test]
fn a_stand_in_shows_the_write_that_it_keeps() {
    let system = "leaderless: {n: 3, write: quorum, sloppy: true}";
    let driver = Driver::new(improvised(5, system, Extra::Nothing));
    let snapshot = driver.snapshot();
    let owners = snapshot.run.simulation().owners(snapshot.focus.key);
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
