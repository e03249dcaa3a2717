//! Laws of the operations, cuts and messages in the picture of the cluster.
//!
//! What the picture must show is worked out from the simulation, and not by the code that draws it.

use std::{collections::BTreeSet, sync::Arc};

use laggard_live::Snapshot;
use laggard_run::{
    CommandSource, LoggedCommand,
    check::{
        AnomalyKind,
        run_history::{FaultKind, RunOperation},
    },
};
use laggard_sim::{
    MessageView, NodeId, OperationOutcome,
    action::{Command, Membership, RoutingPolicy},
    data::Verb,
    net::PartitionShape,
};
use laggard_term::theme::ColourRole;
use laggard_widgets::cluster::Layer;
use ratatui::{
    layout::{Position, Rect},
    style::Color,
};

use super::walk::{
    Extra, Input, KnownFault, Law, Moment, SYSTEMS, Start, Verdict, assert_laws_hold, improvised,
    require,
};

pub(super) const LAWS: &[Law] = &[
    Law::when(
        "the picture shows the latest operation",
        |it| it.has_room() && !it.hides_verdicts() && it.latest_operation().is_some(),
        Moment::shows_the_latest_operation,
    ),
    Law::when(
        "the picture shows exactly the cuts",
        Moment::has_room,
        Moment::shows_exactly_the_cuts,
    ),
    Law::when(
        "no message passes a cut",
        |it| it.shows_cluster() && !it.frame.network.chips.is_empty(),
        Moment::shows_no_message_past_a_cut,
    ),
    Law::when(
        "no chip touches a card of its colour",
        Moment::has_room,
        Moment::has_no_chip_at_a_card_of_its_colour,
    ),
    Law::when(
        "the layers of a row stay apart",
        Moment::shows_row,
        Moment::keeps_the_layers_apart,
    ),
    Law::when(
        "a new anomaly gets a band",
        |it| {
            it.has_room()
                && it.has_room_for_band()
                && !it.hides_verdicts()
                && it.has_new_anomaly()
                && !it.may_lack_band_of_loss()
        },
        Moment::has_an_amber_band,
    )
    .at_least(5),
    Law::when(
        "no client crosses a wall",
        |it| it.crossing().is_some(),
        Moment::keeps_the_client_on_its_side,
    ),
    Law::when(
        "a card moves only with the sides or the owners",
        Moment::keeps_the_seating,
        |it| {
            require(it.frame.cards == it.before().frame.cards, || {
                "a card has moved".to_owned()
            })
        },
    ),
];

impl Moment {
    /// Returns true if the cluster is shown in a window of at least the usual size.
    fn has_room(&self) -> bool {
        self.shows_cluster() && self.is_at_least(80, 24)
    }

    fn expect(&self, text: &str) -> Verdict {
        require(self.body_says(text), || format!("no {text:?}"))
    }

    /// Returns the latest operation with its replica, if the picture must show it.
    fn latest_operation(&self) -> Option<(&RunOperation, NodeId)> {
        let latest = self.snapshot.operations.operations.last()?;
        // After a step back or an undo, the picture stays at its key.
        let is_new = self.typed_commands().any(|logged| logged.op == latest.op);
        let is_due = !latest.by_workload && (latest.key == self.snapshot.focus.key || is_new);
        let node = *latest.contacts.last()?;
        is_due.then_some((latest, node))
    }

    fn shows_the_latest_operation(&self) -> Verdict {
        let snapshot = &self.snapshot;
        let (latest, node) = self.latest_operation().ok_or("no operation")?;
        let name = snapshot.client_name(latest.client);
        if !self.frame.network.regions.is_present(latest.op) {
            // A refusal takes the place of the story, and a script tells its own.
            let is_told = self.is_scripted(latest.op)
                || snapshot.script.said.is_some()
                || self.shows_question;
            let shows_past = self.frame.story.is_some()
                || self.frame.ribbons.is_some()
                || self.has_refusal
                || is_told;
            // An open operation stands above its replica, unless that has left and has no card.
            let has_left = snapshot.run.simulation().topology().has_left(node);
            return require(shows_past && (latest.answer.is_some() || has_left), || {
                format!("{name}'s operation is neither present nor past")
            });
        }
        self.expect(&name)?;
        let mut losses = snapshot.findings.losses.iter();
        let held = snapshot.run.simulation().held(node, latest.key);
        match &latest.answer {
            _ if losses.any(|loss| Some(loss.write) == latest.write()) => self.expect("LOST"),
            Some(OperationOutcome::Written(_)) => {
                // The shortest form of an update has only its argument, such as `+1`.
                let argument = latest
                    .act
                    .argument()
                    .map(|it| it.to_string())
                    .unwrap_or_default();
                self.expect("OK")
                    .or_else(|_| self.expect(latest.act.verb_forms().past))
                    .or_else(|why| {
                        require(
                            latest.act.verb_forms() != Verb::WRITE && self.body_says(&argument),
                            || why,
                        )
                    })
            }
            Some(OperationOutcome::TimedOut { .. }) => self.expect("TIMEOUT"),
            Some(outcome) if outcome.last_answer().is_refusal() => self.expect("REFUSED"),
            // The verdict of a read fades once its replica has something newer.
            Some(OperationOutcome::Found(found)) if latest.staleness.is_some() && found == held => {
                let incident = snapshot.incident_of(latest).ok_or("no incident")?;
                self.expect(incident.word())
            }
            _ => Ok(()),
        }
    }

    /// Where links are drawn, each pair of replicas has a wall or a mark between them exactly if
    /// their link is cut. Elsewhere the cuts are counted.
    fn shows_exactly_the_cuts(&self) -> Verdict {
        let sides = sides(&self.snapshot);
        let topology = self.snapshot.run.simulation().topology();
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
        // An exception: a cache above a ring can take all rows that would name a cut.
        let lacks_room = self.snapshot.has_cache() && self.layer(Layer::Wires).is_none();
        require(is_announced == has_wall || (has_wall && lacks_room), || {
            "the partition is announced wrongly".to_owned()
        })?;

        let mut marked = BTreeSet::new();
        for (ends @ [one, other], mark) in &self.frame.network.cuts {
            let is_amber = |at| self.buffer[at].fg == self.ink(ColourRole::Trouble);
            let text = self.text_of(*mark);
            let is_both_ways = self.is_cut(*one, *other) && self.is_cut(*other, *one);
            let is_right = mark.positions().all(is_amber) && text.contains('×') == is_both_ways;
            require(is_right && cuts.contains(ends), || {
                format!("the mark {text:?} is wrong")
            })?;
            marked.insert(*ends);
        }
        let is_counted = self.body_says(" link cut") || self.body_says(" links cut");
        if (marked == cuts || lacks_room) && !is_counted {
            return Ok(());
        }
        let noun = if cuts.len() == 1 { "link" } else { "links" };
        self.expect(&format!("{} {noun} cut", cuts.len()))
    }

    fn shows_no_message_past_a_cut(&self) -> Verdict {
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

    fn has_no_chip_at_a_card_of_its_colour(&self) -> Verdict {
        let grey = self.styles().fill("").bg;
        for card in &self.frame.cards {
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
                let is_value = fill != Color::Reset && Some(fill) != grey && fill != self.alarm();
                let is_card = |card: &Rect| card.contains(Position::from(outside));
                let touches = self
                    .buffer
                    .cell(outside)
                    .is_some_and(|cell| cell.bg == fill);
                if is_value && touches && !self.frame.cards.iter().any(is_card) {
                    return Err(format!("a chip touches a card at {outside:?}"));
                }
            }
        }
        Ok(())
    }

    /// The layers of a row of cards share no row, and each holds only what belongs to it.
    fn keeps_the_layers_apart(&self) -> Verdict {
        let layers = &self.frame.network.layers;
        let are_in_order = layers.is_sorted_by(|(_, upper), (_, lower)| upper.bottom() <= lower.y);
        require(are_in_order, || format!("layers overlap: {layers:?}"))?;
        let is_on_wires = |at: Position| {
            let mut wires = layers.iter().filter(|(layer, _)| *layer == Layer::Wires);
            wires.any(|(_, area)| area.contains(at))
        };
        let chips = self.frame.network.chips.iter().map(|(_, chip)| chip);
        let marks = self.frame.network.cuts.iter().map(|(_, mark)| mark);
        let lines = self
            .frame
            .network
            .links
            .iter()
            .flat_map(|(_, cells)| cells)
            .copied();
        let mut network = chips
            .chain(marks)
            .flat_map(|area| area.positions())
            .chain(lines);
        if let Some(at) = network.find(|at| !is_on_wires(*at)) {
            return Err(format!("the network leaves its layer at {at}"));
        }
        for (layer, area) in layers {
            let foreign = match layer {
                Layer::Wires => continue,
                Layer::Fork => "┃┬┴┼",
                Layer::Remarks | Layer::Verdict => "┃─│",
                Layer::Details => "►◄┬┴┼",
                Layer::Clients | Layer::Names | Layer::Sides => "─┬┴┼◄",
                Layer::Cards => "┬┴┼►◄▲",
            };
            let is_foreign = |at: &Position| foreign.contains(self.buffer[*at].symbol());
            if let Some(at) = area.positions().find(is_foreign) {
                return Err(format!("{layer:?} has a foreign sign at {at}"));
            }
        }
        Ok(())
    }

    /// Returns true if the replica that accepted the latest lost write has left with the last gesture.
    fn may_lack_band_of_loss(&self) -> bool {
        let run = &self.snapshot.run;
        let loss = self.snapshot.findings.losses.last();
        let record = loss.and_then(|loss| run.ledger().find(loss.write));
        let has_just_left = |node: NodeId| {
            let earlier = self.before().snapshot.run.simulation();
            run.simulation().topology().has_left(node)
                && earlier.node_ids().any(|it| it == node)
                && !earlier.topology().has_left(node)
        };
        self.tolerates(KnownFault::LossAtRemovedReplicaHasNoBand)
            && record.is_some_and(|record| has_just_left(record.coordinator))
    }

    /// Returns true if the last gesture has brought about a stale read, a failure or a loss.
    fn has_new_anomaly(&self) -> bool {
        if !self.continues_the_run() {
            return false;
        }
        let [before, snapshot] = [&self.before().snapshot, &self.snapshot];
        let is_new_here = |operation: &&RunOperation| {
            let was_open = before
                .operations
                .operation(operation.op)
                .is_none_or(|then| then.answer.is_none());
            // A later fault ends the band.
            let last_fault = snapshot
                .operations
                .faults
                .last()
                .map(|fault| fault.position);
            was_open
                && operation.key == snapshot.focus.key
                && !operation.by_workload
                && operation.returned >= last_fault
        };
        let latest = snapshot.operations.operations.last().filter(is_new_here);
        let has_gone_wrong = |operation: &RunOperation| match &operation.answer {
            Some(OperationOutcome::Found(found)) => {
                let held = |node: &NodeId| snapshot.run.simulation().held(*node, operation.key);
                let is_current = operation.contacted().last().map(held) == Some(found);
                operation.staleness.is_some() && is_current
            }
            Some(answer) => !answer.is_ok(),
            None => false,
        };
        let losses = |snapshot: &Snapshot| {
            let losses = snapshot.findings.losses.iter();
            losses
                .filter(|loss| loss.key == self.snapshot.focus.key)
                .count()
        };
        // The losses of a workload are only counted.
        let is_loss_new =
            losses(snapshot) > losses(before) && !snapshot.run.simulation().has_had_workload();
        // The next write of the key ends the band of a loss, and one press can bring about both.
        let ledger = snapshot.run.ledger();
        let mut anomalies = ledger.anomalies().iter().rev();
        let loss =
            anomalies.find(|it| it.kind == AnomalyKind::LostWrite && it.key == snapshot.focus.key);
        let is_written_again = loss
            .zip(ledger.records(snapshot.focus.key).last())
            .is_some_and(|(loss, write)| write.accepted.step > loss.position.step);
        latest.is_some_and(has_gone_wrong) || (is_loss_new && !is_written_again)
    }

    fn has_an_amber_band(&self) -> Verdict {
        let sides = self.layer(Layer::Sides).unwrap_or_default();
        let amber_cells = self
            .body()
            .positions()
            .filter(|at| self.buffer[*at].bg == self.alarm() && !sides.contains(*at));
        require(amber_cells.count() >= self.smallest_band(), || {
            "the latest anomaly has no band".to_owned()
        })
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
        let (_, earlier_node) = request_of(snapshot.run.logged_op(earlier.op)?)?;
        // A prompt may name any client at any replica.
        let has_prompt = self
            .gesture
            .iter()
            .any(|input| matches!(input, Input::Text(_)));
        // The client called "you" stands for the keyboard, which reaches every side.
        let is_free = has_prompt || snapshot.run.simulation().is_keyboard(client);
        let log = snapshot.run.log().iter();
        let mut since = log.filter(|logged| logged.position >= earlier.invoked.position);
        let is_sent_home = self.tolerates(KnownFault::TrafficMovesClientAcrossWall)
            && since.any(|logged| matches!(logged.command, Command::Traffic(_)));
        (!is_free && !is_sent_home).then_some([earlier_node, node])
    }

    fn keeps_the_client_on_its_side(&self) -> Verdict {
        let [from, to] = self.crossing().ok_or("no operation")?;
        let sides = sides(&self.newest);
        require(sides[from.index()] == sides[to.index()], || {
            format!("a client has crossed from {from} to {to}")
        })
    }

    /// Returns true if nothing has changed on which the places of the cards may depend.
    fn keeps_the_seating(&self) -> bool {
        let before = self.before();
        let has_only_full_members = |moment: &Self| {
            let mut replicas = moment.snapshot.view.replicas.iter();
            replicas.all(|replica| replica.membership == Membership::Member)
        };
        // Each of these takes rows from the cards.
        let design = |moment: &Self| {
            let snapshot = &moment.snapshot;
            let simulation = snapshot.run.simulation();
            let routes = snapshot
                .view
                .clients
                .iter()
                .map(|client| client.policy.route);
            let routes: Vec<_> = routes
                .filter(|route| *route != RoutingPolicy::Fixed)
                .collect();
            let owners: BTreeSet<_> = simulation.owners(snapshot.focus.key).collect();
            let has_scores = simulation.has_had_workload();
            (snapshot.has_cache(), has_scores, routes, owners)
        };
        // The story and a caption of two rows leave the cards in place. A longer text may not.
        let has_usual_footer = |moment: &Self| {
            let rows = moment.frame.footer_text.map_or(0, |text| text.height);
            rows <= 3 && !moment.shows_question && moment.newest.script.said.is_none()
        };
        self.has_room()
            && before.has_room()
            && self.frame.size == before.frame.size
            && (self.body() == before.body()
                || (has_usual_footer(self) && has_usual_footer(before)))
            && Arc::ptr_eq(&self.snapshot.scenario, &before.snapshot.scenario)
            && design(self) == design(before)
            && has_only_full_members(self)
            && has_only_full_members(before)
            && self.frame.cards.len() == before.frame.cards.len()
            && sides(&self.snapshot) == sides(&before.snapshot)
            && !has_other_owners(&before.snapshot, &self.snapshot)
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
        self.snapshot.run.simulation().partitions().blocks(from, to)
    }

    fn has_wall_between(&self, one: u16, other: u16) -> bool {
        let is_drawn = |wall: &&Rect| wall.positions().any(|at| self.buffer[at].symbol() == "┃");
        let mut walls = self.frame.network.walls.iter().filter(is_drawn);
        walls.any(|wall| (one.min(other)..=one.max(other)).contains(&wall.x))
    }
}

/// Returns for each replica the lowest id on its side. The cut of a single link makes no sides.
fn sides(snapshot: &Snapshot) -> Vec<NodeId> {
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

/// Returns true if the replicas divide the keys among them, and the keys or the shown one have
/// changed. The picture then shows the ring and other owners.
fn has_other_owners(before: &Snapshot, after: &Snapshot) -> bool {
    let keys = |snapshot: &Snapshot| {
        (
            snapshot.view.keys.len(),
            snapshot.focus.key,
            snapshot.shown_keys(),
        )
    };
    let copies = usize::from(after.view.settings.copies);
    copies < after.view.replicas.len() && keys(before) != keys(after)
}

#[test]
fn the_cards_below_a_cache_stay_when_the_ribbons_appear() {
    for replicas in 1..=3 {
        let cluster = improvised(replicas, SYSTEMS[1], Extra::Cache("latency: 500ms"));
        assert_laws_hold(&Start::new(cluster), "(resize 120x36); w;");
    }
}

#[test]
fn the_story_tells_an_operation_whose_replica_has_left() {
    assert_laws_hold(
        &Start::built_in("favorite-color"),
        r#"r : "remove-replica" Enter (20 s) (20 s);"#,
    );
    let chain = improvised(8, "chain: {}", Extra::Cache("latency: 300ms"));
    assert_laws_hold(&Start::new(chain), r#"r : "remove-replica" Enter;"#);
}
