//! Laws of the cuts and messages in the picture of the cluster.
//!
//! What the picture must show is worked out from the simulation, and not by the code that draws it.

use std::collections::BTreeSet;

use laggard_run::{CommandSource, LoggedCommand, check::run_history::FaultKind};
use laggard_sim::{MessageView, NodeId, action::Command, net::PartitionShape};
use laggard_term::theme::ColourRole;
use laggard_testkit::scenario;
use laggard_view::Snapshot;
use laggard_widgets::cluster::Layer;
use ratatui::layout::Rect;

use super::walk::{
    Extra, Input, Law, LawResult, Moment, Start, assert_laws_hold, improvised, require,
};

pub(super) const LAWS: &[Law] = &[
    Law::when(
        "the picture shows no cut but the true ones",
        Moment::has_room,
        Moment::shows_only_true_cuts,
    ),
    Law::when(
        "no message passes a cut",
        |it| it.shows_cluster() && !it.frame.network.chips.is_empty(),
        Moment::shows_no_message_past_a_cut,
    ),
    Law::when(
        "no client crosses a wall",
        |it| it.crossing().is_some(),
        Moment::keeps_the_client_on_its_side,
    ),
];

impl Moment {
    /// Returns true if the cluster is shown in a window of at least the usual size.
    fn has_room(&self) -> bool {
        self.shows_cluster() && self.is_at_least(80, 24)
    }

    fn expect(&self, text: &str) -> LawResult {
        require(self.body_says(text), || format!("no {text:?}"))
    }

    /// Where links are drawn, each pair of replicas has a wall or a mark between them exactly if
    /// their link is cut. A count of the cuts includes all of them.
    fn shows_only_true_cuts(&self) -> LawResult {
        let sides = sides(&self.snapshot);
        let topology = self.snapshot.run().simulation().topology();
        let is_seen =
            |node: &NodeId| !topology.has_left(*node) || !self.frame.cards[node.index()].is_empty();
        let nodes = || self.snapshot.node_ids().filter(is_seen);
        let mut cuts = BTreeSet::new();
        for one in nodes() {
            for other in nodes().filter(|other| *other > one) {
                let is_walled = sides[one.index()] != sides[other.index()];
                let is_drawn = self.has_wire(one) && self.has_wire(other);
                let [from, to] = [one, other].map(|node| self.frame.cards[node.index()].x);
                if is_drawn && self.has_wall_between(from, to) != is_walled {
                    return Err(format!("the wall between {one} and {other} is wrong"));
                }
                if self.is_cut(one, other) || self.is_cut(other, one) {
                    cuts.insert([one, other]);
                }
            }
        }
        let seen: BTreeSet<_> = nodes().map(|node| sides[node.index()]).collect();
        let has_wall = seen.len() > 1;
        let has_sides = self.layer(Layer::Sides).is_some();
        let is_announced = has_sides || self.body_says("PARTITION") || self.body_says("side A");
        require(has_wall || !is_announced, || {
            "the partition is announced wrongly".to_owned()
        })?;

        for (ends @ [one, other], mark) in &self.frame.network.cuts {
            let is_amber = |at| self.buffer[at].fg == self.ink(ColourRole::Trouble);
            let text = self.text_of(*mark);
            let is_both_ways = self.is_cut(*one, *other) && self.is_cut(*other, *one);
            let is_right = mark.positions().all(is_amber) && text.contains('×') == is_both_ways;
            require(is_right && cuts.contains(ends), || {
                format!("the mark {text:?} is wrong")
            })?;
        }
        let is_counted = self.body_says(" link cut") || self.body_says(" links cut");
        if !is_counted {
            return Ok(());
        }
        let noun = if cuts.len() == 1 { "link" } else { "links" };
        self.expect(&format!("{} {noun} cut", cuts.len()))
    }

    fn shows_no_message_past_a_cut(&self) -> LawResult {
        for (id, chip) in &self.frame.network.chips {
            let messages = &self.snapshot.view.messages;
            let Some(&MessageView { from, to, .. }) =
                messages.iter().find(|message| message.id == *id)
            else {
                return Err(format!("the message {id:?} does not exist"));
            };
            let sender = self.frame.cards[from.index()].x;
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
        let wire = self
            .frame
            .network
            .links
            .iter()
            .find(|(link, _)| *link == ends);
        let mark = self
            .frame
            .network
            .cuts
            .iter()
            .find(|(link, _)| *link == ends);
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

    /// Returns the replicas at which the client of a newly typed operation has acted before and now,
    /// if it has acted since the newest wall was set.
    fn crossing(&self) -> Option<[NodeId; 2]> {
        let snapshot = &self.newest;
        let request_of = |logged: &LoggedCommand| match (&logged.command, &logged.cause) {
            (Command::Submit(request), CommandSource::Key(_)) => {
                Some((request.client, request.node?))
            }
            _ => None,
        };
        let typed = self.typed_commands().last()?;
        let (client, node) = request_of(typed)?;
        let mut faults = snapshot.operations.faults.iter();
        let wall = faults.rfind(
            |fault| matches!(&fault.kind, FaultKind::Partition { shape, .. } if shape.is_wall()),
        )?;
        let earlier = self
            .before()
            .newest
            .operations
            .operations
            .iter()
            .rfind(|it| it.client == client);
        let earlier = earlier.filter(|it| it.invoked > wall.position)?;
        let (_, earlier_node) = request_of(snapshot.run().logged_op(earlier.op)?)?;
        // A prompt may name any client at any replica.
        let has_prompt = self.history().any(|moment| {
            let mut inputs = moment.gesture.iter();
            inputs.any(|input| matches!(input, Input::Text(text) if text.contains("by=")))
        }) || self
            .gesture
            .iter()
            .any(|input| matches!(input, Input::Text(_)));
        // The client called "you" stands for the keyboard, which reaches every side.
        let is_free = has_prompt || snapshot.run().simulation().is_keyboard(client);
        let log = snapshot.run().log().iter();
        let mut since = log.filter(|logged| logged.position >= earlier.invoked.position);
        // A script names the clients of its traffic itself, as a prompt does.
        let is_sent_home = since.any(|logged| {
            matches!(
                (&logged.command, &logged.cause),
                (Command::Traffic(_), CommandSource::Script(_))
            )
        });
        (!is_free && !is_sent_home).then_some([earlier_node, node])
    }

    fn keeps_the_client_on_its_side(&self) -> LawResult {
        let [from, to] = self.crossing().ok_or("no operation")?;
        let sides = sides(&self.newest);
        require(sides[from.index()] == sides[to.index()], || {
            format!("a client has crossed from {from} to {to}")
        })
    }

    /// Returns true if the single link is cut in this direction, whatever the walls do.
    fn is_cut(&self, from: NodeId, to: NodeId) -> bool {
        self.snapshot.view.partitions.iter().any(|partition| {
            let shape = &partition.shape;
            matches!(
                shape,
                PartitionShape::Link(..) | PartitionShape::OneWay { .. }
            ) && shape.blocks(from, to)
        })
    }

    fn has_wire(&self, node: NodeId) -> bool {
        self.frame
            .network
            .links
            .iter()
            .any(|(ends, _)| ends.contains(&node))
    }

    fn blocks(&self, from: NodeId, to: NodeId) -> bool {
        self.snapshot
            .run()
            .simulation()
            .partitions()
            .blocks(from, to)
    }

    fn has_wall_between(&self, one: u16, other: u16) -> bool {
        let is_drawn = |wall: &&Rect| wall.positions().any(|at| self.buffer[at].symbol() == "┃");
        let mut walls = self.frame.network.walls.iter().filter(is_drawn);
        walls.any(|wall| (one.min(other)..=one.max(other)).contains(&wall.x))
    }
}

/// Returns for each replica the lowest id on its side. The cut of a single link makes no sides.
pub(super) fn sides(snapshot: &Snapshot) -> Vec<NodeId> {
    let shapes = snapshot
        .view
        .partitions
        .iter()
        .map(|partition| &partition.shape);
    let walls: Vec<&PartitionShape> = shapes.filter(|shape| shape.is_wall()).collect();
    let lowest = |node| {
        let is_beside = |other: &NodeId| walls.iter().all(|wall| !wall.blocks(node, *other));
        snapshot.node_ids().find(is_beside).unwrap_or(node)
    };
    snapshot.node_ids().map(lowest).collect()
}

#[test]
fn traffic_takes_no_client_across_a_wall() {
    assert_laws_hold(
        &Start::built_in("favorite-color"),
        r#"3 p w : "traffic light" Enter; 1 r;"#,
    );
}

#[test]
fn the_screen_tells_an_operation_whose_replica_has_left() {
    assert_laws_hold(
        &Start::built_in("favorite-color"),
        r#"r : "remove-replica" Enter (20 s) (20 s);"#,
    );
    assert_laws_hold(
        &Start::new(scenario(
            "{system: mysql, cluster: {replicas: 3}, data: {x: 0}}",
        )),
        r#"3 w; 3 r; : "remove-replica" Enter;"#,
    );
    let chain = improvised(8, "chain: {}", Extra::Cache("latency: 300ms"));
    assert_laws_hold(&Start::new(chain), r#"r : "remove-replica" Enter;"#);
}
