//! Laws of the picture while a teacher improvises: random keys, on clusters of 1 to 64 replicas.
//!
//! What the picture must show is worked out from the simulation, and not by the code that draws it.
//! A failure prints the shortest key sequence that was found, and the frame.

use std::collections::BTreeSet;

use laggard_lab::Snapshot;
use laggard_run::check::run_history::RunOperation;
use laggard_sim::{MessageView, NodeId, OperationOutcome, net::PartitionShape, scenario::Scenario};
use laggard_term::theme::{ColourDepth, ColourRole, ThemeKind};
use laggard_widgets::cluster::NetworkLayout;
use proptest::prelude::*;
use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    style::Color,
};

use super::stage::{Stage, rows};

const SIZES: [(u16, u16); 3] = [(80, 24), (120, 36), (200, 55)];
/// The settings of `replication`. `N` stands for the number of replicas, and `M` for at most three.
const SYSTEMS: [&str; 5] = [
    "leaderless: {n: M, write: quorum, read: one, timeout: 8s}",
    "leaderless: {n: N, write: one, read: one, timeout: 8s, anti_entropy: {every: 5s}}",
    "leaderless: {n: N, write: quorum, read: quorum, timeout: 8s}",
    "primary: {}",
    "postgres: {}",
];

type Verdict = Result<(), String>;

fn scenario(replicas: usize, system: &str) -> Scenario {
    let replication = system
        .replace('N', &replicas.to_string())
        .replace('M', &replicas.min(3).to_string());
    let names: Vec<String> = (1..=replicas).map(|number| format!("r{number}")).collect();
    let text = format!(
        "title: Improvised\n\
         cluster: {{replicas: [{}], replication: {{{replication}}}}}\n\
         network: {{latency: 900ms}}\n\
         clients: [{{name: ann, at: r1}}, {{name: ben, at: r{replicas}}}]\n\
         data: {{color: blue}}\n",
        names.join(", ")
    );
    laggard_preset::parse("improvised", text.as_bytes()).expect("a valid preset")
}

/// Returns a few keys that belong together. `|` waits for a second, and `·` draws a frame.
fn phrase() -> impl Strategy<Value = String> {
    let digit = || prop_oneof![4 => 1..=5_u8, 1 => 6..=9_u8];
    let one_of = |keys: &[&'static str]| prop::sample::select(keys.to_vec());
    prop_oneof![
        6 => (digit(), one_of(&["w", "w", "r", "r", "p", "p", "pp"]))
            .prop_map(|(digit, keys)| format!("{digit}{keys}")),
        3 => (digit(), digit(), one_of(&["x", "o", "oo", "+", "x⎋", "o⎋", "++⎋"]))
            .prop_map(|(from, to, keys)| format!("{from}l{to}{keys}")),
        2 => one_of(&["w", "r", "P", "P", "c", "C", "z", "Z", "u", "▼▼►w", "▼►►r", " ", ".", ","])
            .prop_map(str::to_owned),
        1 => one_of(&["W7 key=size⏎", "Wred key=color⏎"]).prop_map(str::to_owned),
        4 => one_of(&["|·", "|·", "||·", "|||||·"]).prop_map(str::to_owned),
    ]
}

/// One frame, with the truth that it must show.
struct Frame<'a> {
    snapshot: &'a Snapshot,
    buffer: Buffer,
    /// The text of the picture, without the header and the caption.
    picture: String,
    cards: Vec<Rect>,
    network: NetworkLayout,
    amber: Option<Color>,
    grey: Option<Color>,
}

impl<'a> Frame<'a> {
    fn draw(stage: &mut Stage, snapshot: &'a Snapshot, (width, height): (u16, u16)) -> Self {
        let buffer = stage.buffer(width, height);
        let (body, _) = stage.ui.frame.views[0];
        let lines = &rows(&buffer)[body.top().into()..body.bottom().into()];
        let styles = stage.ui.styles();
        Self {
            snapshot,
            picture: lines.join("\n"),
            buffer,
            cards: stage.ui.frame.cards.clone(),
            network: stage.ui.frame.network.clone(),
            amber: styles.style(ColourRole::Trouble).fg,
            grey: styles.fill("").bg,
        }
    }

    fn expect(&self, text: &str) -> Verdict {
        require(self.picture.contains(text), || format!("no {text:?}"))
    }

    fn shows_the_latest_operation(&self, before: &Snapshot) -> Verdict {
        let snapshot = self.snapshot;
        let Some(latest) = snapshot.operations.operations.last() else {
            return Ok(());
        };
        let Some(&node) = latest.contacts.last() else {
            return Ok(());
        };
        // After a step back or an undo, the picture stays at its key.
        let is_new = before.operations.operation(latest.op).is_none();
        if latest.key != snapshot.focus && !(is_new && before.end == before.view.position) {
            return Ok(());
        }
        self.expect(&snapshot.client_name(latest.client))?;
        let mut losses = snapshot.losses.iter();
        let held = snapshot.run.simulation().held(node, latest.key);
        match &latest.answer {
            _ if losses.any(|loss| Some(loss.write) == latest.write()) => self.expect("LOST"),
            Some(OperationOutcome::Written(_)) => self.expect("OK"),
            Some(OperationOutcome::TimedOut { .. }) => self.expect("TIMEOUT"),
            Some(outcome) if outcome.is_refusal() => self.expect("REFUSED"),
            // The verdict of a read fades once its replica has something newer.
            Some(OperationOutcome::Found(found)) if latest.staleness.is_some() && found == held => {
                self.expect("STALE")
            }
            _ => Ok(()),
        }
    }

    /// Where links are drawn, each pair of replicas has a wall or a mark between them exactly if
    /// their link is cut. Elsewhere the cuts are counted.
    fn shows_exactly_the_cuts(&self) -> Verdict {
        let sides = sides(self.snapshot);
        let mut cuts = BTreeSet::new();
        for one in self.snapshot.node_ids() {
            for other in self.snapshot.node_ids().filter(|other| *other > one) {
                let is_walled = sides[one.index()] != sides[other.index()];
                let is_drawn = self.has_wire(one) && self.has_wire(other);
                let [from, to] = [one, other].map(|node| self.cards[node.index()].x);
                if is_drawn && self.has_wall_between(from, to) != is_walled {
                    return Err(format!("the wall between {one} and {other} is wrong"));
                }
                if !is_walled && (self.blocks(one, other) || self.blocks(other, one)) {
                    cuts.insert([one, other]);
                }
            }
        }
        let has_wall = sides.iter().any(|side| *side != sides[0]);
        require(self.picture.contains("PARTITION") == has_wall, || {
            "the word PARTITION is wrong".to_owned()
        })?;

        let mut marked = BTreeSet::new();
        for (ends @ [one, other], mark) in &self.network.cuts {
            let is_amber = |at| Some(self.buffer[at].fg) == self.amber;
            let text: String = mark
                .positions()
                .map(|at| self.buffer[at].symbol())
                .collect();
            let is_both_ways = self.blocks(*one, *other) && self.blocks(*other, *one);
            let is_right = mark.positions().all(is_amber) && text.contains('×') == is_both_ways;
            require(is_right && cuts.contains(ends), || {
                format!("the mark {text:?} is wrong")
            })?;
            marked.insert(*ends);
        }
        let is_counted = self.picture.contains(" link cut") || self.picture.contains(" links cut");
        if marked == cuts && !is_counted {
            return Ok(());
        }
        let noun = if cuts.len() == 1 { "link" } else { "links" };
        self.expect(&format!("{} {noun} cut", cuts.len()))
    }

    fn shows_no_message_past_a_cut(&self) -> Verdict {
        for (id, chip) in &self.network.chips {
            let messages = &self.snapshot.view.messages;
            let Some(&MessageView { from, to, .. }) =
                messages.iter().find(|message| message.id == *id)
            else {
                return Err(format!("the message {id:?} does not exist"));
            };
            let sender = self.cards[from.index()].x;
            let is_past_wall = [chip.left(), chip.right() - 1]
                .into_iter()
                .any(|x| self.has_wall_between(sender, x));
            let is_past_mark = self.blocks(from, to) && self.is_past_mark(from, to, *chip);
            require(!is_past_wall && !is_past_mark, || {
                format!("the message from {from} to {to} has passed a cut")
            })?;
        }
        Ok(())
    }

    fn is_past_mark(&self, from: NodeId, to: NodeId, chip: Rect) -> bool {
        let ends = [from.min(to), from.max(to)];
        let wire = self.network.links.iter().find(|(link, _)| *link == ends);
        let mark = self.network.cuts.iter().find(|(link, _)| *link == ends);
        let (Some((_, cells)), Some((_, mark))) = (wire, mark) else {
            return false;
        };
        let mut cells = cells.clone();
        if from > to {
            cells.reverse();
        }
        let index_of = |area: Rect| cells.iter().position(|cell| area.contains(*cell));
        index_of(chip) > index_of(*mark)
    }

    fn has_no_chip_at_a_card_of_its_colour(&self) -> Verdict {
        for card in &self.cards {
            let sideways = card.rows().flat_map(|Rect { y, .. }| {
                [
                    ((card.left(), y), (card.left().wrapping_sub(1), y)),
                    ((card.right() - 1, y), (card.right(), y)),
                ]
            });
            let upright = card.columns().flat_map(|Rect { x, .. }| {
                [
                    ((x, card.top()), (x, card.top().wrapping_sub(1))),
                    ((x, card.bottom() - 1), (x, card.bottom())),
                ]
            });
            for (inside, outside) in sideways.chain(upright) {
                let fill = self.buffer[inside].bg;
                let is_value = fill != Color::Reset && Some(fill) != self.grey;
                let is_card = |card: &Rect| card.contains(Position::from(outside));
                let touches = self
                    .buffer
                    .cell(outside)
                    .is_some_and(|cell| cell.bg == fill);
                if is_value && touches && !self.cards.iter().any(is_card) {
                    return Err(format!("a chip touches a card at {outside:?}"));
                }
            }
        }
        Ok(())
    }

    fn has_wire(&self, node: NodeId) -> bool {
        self.network
            .links
            .iter()
            .any(|(ends, _)| ends.contains(&node))
    }

    fn blocks(&self, from: NodeId, to: NodeId) -> bool {
        self.snapshot.run.simulation().partitions().blocks(from, to)
    }

    fn has_wall_between(&self, one: u16, other: u16) -> bool {
        let is_drawn = |wall: &&Rect| wall.positions().any(|at| self.buffer[at].symbol() == "┃");
        let mut walls = self.network.walls.iter().filter(is_drawn);
        walls.any(|wall| (one.min(other)..=one.max(other)).contains(&wall.x))
    }
}

fn require(holds: bool, why: impl FnOnce() -> String) -> Verdict {
    if holds { Ok(()) } else { Err(why()) }
}

/// Returns for each replica the lowest id on its side. The cut of a single link makes no sides.
fn sides(snapshot: &Snapshot) -> Vec<NodeId> {
    let shapes = snapshot
        .view
        .partitions
        .iter()
        .map(|partition| &partition.shape);
    let walls: Vec<&PartitionShape> = shapes
        .filter(|shape| {
            matches!(
                shape,
                PartitionShape::Groups(_) | PartitionShape::Isolate(_)
            )
        })
        .collect();
    let lowest = |node| {
        let is_beside = |other: &NodeId| walls.iter().all(|wall| !wall.blocks(node, *other));
        snapshot.node_ids().find(is_beside).unwrap_or(node)
    };
    snapshot.node_ids().map(lowest).collect()
}

/// Returns true if the replicas divide the keys among them, and the keys or the shown one have
/// changed. The picture then shows the ring and other owners.
fn has_other_owners(before: &Snapshot, after: &Snapshot) -> bool {
    let keys = |snapshot: &Snapshot| (snapshot.view.keys.len(), snapshot.shown_keys());
    let copies = usize::from(after.view.settings.copies);
    copies < after.view.replicas.len() && keys(before) != keys(after)
}

/// Checks that the operation of the last key began on the side on which its client was.
fn no_client_has_crossed(before: &Snapshot, after: &Snapshot) -> Verdict {
    let latest = |snapshot: &Snapshot| {
        snapshot
            .operations
            .operations
            .last()
            .map(|operation| operation.op)
    };
    let has_new_command = after.commands.so_far > before.commands.so_far;
    let Some(operation) = after.operations.operations.last() else {
        return Ok(());
    };
    if !has_new_command || latest(before) >= latest(after) {
        return Ok(());
    }
    let is_own = |earlier: &&RunOperation| earlier.client == operation.client;
    let earlier = before.operations.operations.iter().rfind(is_own);
    let home = before.view.clients.get(operation.client.index());
    let place = earlier
        .and_then(|operation| operation.contacts.last())
        .or(home.map(|home| &home.node));
    let sides = sides(after);
    let (Some(from), Some(to)) = (place, operation.contacts.first()) else {
        return Ok(());
    };
    require(sides[from.index()] == sides[to.index()], || {
        format!("a client has crossed from {from} to {to}")
    })
}

/// Presses `keys`, and checks every law after each of them.
fn check(replicas: usize, system: &str, size: (u16, u16), keys: &str) -> Verdict {
    let mut stage = Stage::new(scenario(replicas, system));
    stage.theme(ThemeKind::Dark, ColourDepth::True);
    let mut before = stage.snapshot();
    stage.buffer(size.0, size.1);
    let mut cards = stage.ui.frame.cards.clone();
    for (index, key) in keys.char_indices() {
        stage.keys(&key.to_string());
        // A digit only selects, the frame after a wait follows at once, and a prompt is a panel.
        if key.is_ascii_digit() || key == '|' || stage.ui.overlay.is_open() {
            before = stage.snapshot();
            continue;
        }
        let snapshot = stage.snapshot();
        let frame = Frame::draw(&mut stage, &snapshot, size);
        let may_move = sides(&before) != sides(&snapshot) || has_other_owners(&before, &snapshot);
        let verdicts = [
            frame.shows_the_latest_operation(&before),
            frame.shows_exactly_the_cuts(),
            frame.shows_no_message_past_a_cut(),
            frame.has_no_chip_at_a_card_of_its_colour(),
            no_client_has_crossed(&before, &snapshot),
            require(may_move || frame.cards == cards, || {
                "a card has moved".to_owned()
            }),
        ];
        if let Some(why) = verdicts.into_iter().find_map(Result::err) {
            let pressed = &keys[..index + key.len_utf8()];
            let screen = rows(&frame.buffer).join("\n");
            return Err(format!("after {pressed:?}: {why}\n{screen}\n"));
        }
        cards = frame.cards;
        before = snapshot;
    }
    Ok(())
}

/// The few random sequences of a quick run seldom reach a fork or four sides.
#[test]
fn the_laws_hold_around_a_fork_and_between_many_walls() {
    let [_, one, quorum, ..] = SYSTEMS;
    for (replicas, system, keys) in [
        (3, one, "1w3w|·2p|·P||||||·"),
        (4, quorum, "1w1w▼▼►w|·1p"),
        (6, quorum, "1p3pp2ppw"),
    ] {
        if let Err(why) = check(replicas, system, SIZES[0], keys) {
            panic!("{why}");
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: laggard_testkit::runs(12, 300),
        rng_seed: proptest::test_runner::RngSeed::Fixed(65),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn the_picture_is_true_and_still_whatever_is_pressed(
        replicas in prop_oneof![6 => 1..=6_usize, 3 => 7..=16_usize, 1 => 17..=64_usize],
        system in prop::sample::select(&SYSTEMS[..]),
        size in prop_oneof![3 => Just(SIZES[0]), 1 => Just(SIZES[1]), 1 => Just(SIZES[2])],
        phrases in prop::collection::vec(phrase(), 0..16),
    ) {
        check(replicas, system, size, &phrases.concat()).map_err(TestCaseError::fail)?;
    }
}
