//! Notes partitions and cut links, and on which side each client stands.

use std::sync::Arc;

use laggard_explain::sentences::CommandLabel;
use laggard_run::CommandSource;
use laggard_sim::{
    ClientId, DisplayNames, EventKind, NodeId, OperationId, action::Command, net::PartitionShape,
};
use laggard_support::text::join;

use super::{Recorder, Step};
use crate::{
    diagram::{model::Banner, trace::EventRole},
    sides::{Sides, named_replica, replica_on_side},
};

impl Recorder {
    /// Takes over the sides of the replicas and of the clients.
    pub(super) fn update_sides(&mut self) {
        let view = self.simulation().view();
        let sides = Sides::of(&view);
        if sides.has_wall() {
            for (client, own) in view.active_clients() {
                let home = (own.node, own.has_home.then_some(own.node));
                let (asked, place) = self
                    .last_asked
                    .get(&client)
                    .map_or(home, |&(_, asked, place)| (asked, place));
                let node = replica_on_side(&view, client, asked, place);
                self.trace.places.insert(client, node);
            }
            self.outdate();
        }
        if sides != self.state.sides {
            Arc::make_mut(&mut self.state).sides = sides;
        }
    }

    /// Notes that `client` sends `op` to `node`, which may take it to another side.
    pub(super) fn follow_client(
        &mut self,
        client: ClientId,
        op: OperationId,
        node: NodeId,
        step: Step<'_>,
    ) {
        // As on the cards, a client stands where its newest operation went, even if an older one is retried.
        if self
            .last_asked
            .get(&client)
            .is_some_and(|(newest, ..)| *newest > op)
        {
            return;
        }
        let named = step.judged.logged_op(op).and_then(named_replica);
        let place = self.simulation().client_place(client, named);
        self.last_asked.insert(client, (op, node, place));
        if self.state.sides.has_wall() {
            self.update_sides();
        }
    }

    pub(super) fn record_network(&mut self, step: Step<'_>) {
        // A replica changes sides by a heal and a new partition, which are one action.
        let next = step.judged.logged_at(self.position().step + 1);
        if next.is_some_and(|it| {
            it.continues_action && matches!(it.command, Command::Partition { .. })
        }) {
            return;
        }
        self.update_sides();
        let banner = self.network_banner(step);
        let logged = step.judged.logged_at(self.position().step);
        let by_key = logged.filter(|it| {
            matches!(it.cause, CommandSource::Key(_)) && matches!(banner, Banner::Wall(_))
        });
        if let Some(earlier) = self.open_partition.take()
            && by_key.is_some_and(|it| it.continues_action)
            && self.has_only_spread_since(earlier)
        {
            self.trace.events.remove(&earlier);
        }
        self.flights.allow_repeats();
        self.add_banner(banner);
        self.open_partition = by_key.map(|_| self.next_id);
    }

    fn network_banner(&self, step: Step<'_>) -> Banner {
        let names = self.simulation().names();
        let active = self.simulation().partitions().active();
        let sides = &self.state.sides;
        let is_drawn = |shape: &PartitionShape| shape.is_wall() && sides.has_wall();
        let shapes = active.iter().map(|cut| &cut.shape);
        let cuts = shapes.filter(|shape| !is_drawn(shape));
        let cuts = join(cuts.map(|shape| cut_text(shape, &names)), "; ");
        let mut facts = step.facts.iter();
        let has_begun = facts.any(|it| matches!(it.kind, EventKind::PartitionStarted { .. }));
        match active.last() {
            None => Banner::Healed("healed".to_owned()),
            Some(newest) if has_begun && is_drawn(&newest.shape) => {
                Banner::Wall(match sides.groups() {
                    two @ [_, _] => CommandLabel::of_sides(two, &names).to_string(),
                    more => format!("partition into {} sides", more.len()),
                })
            }
            Some(_) if has_begun => Banner::Cut(cuts),
            Some(_) if cuts.is_empty() => Banner::Healed("healed in part".to_owned()),
            Some(_) if sides.has_wall() => Banner::Healed(format!("healed in part; {cuts}")),
            Some(_) => Banner::Healed(format!("healed, except {cuts}")),
        }
    }

    /// Returns true if nothing but messages between replicas has been drawn since the row `id`.
    fn has_only_spread_since(&self, id: u64) -> bool {
        let mut later = self.trace.events.range(id + 1..).map(|(_, event)| event);
        later.all(|event| event.kind != EventRole::Mark && event.row.request.is_none())
    }
}

/// Names a partition that puts no wall between replicas.
fn cut_text(shape: &PartitionShape, names: &DisplayNames) -> String {
    match *shape {
        PartitionShape::Link(from, to) => format!("cut {} ↔ {}", names.node(from), names.node(to)),
        PartitionShape::OneWay { from, to } => {
            format!("cut {} → {}", names.node(from), names.node(to))
        }
        PartitionShape::Clients(_) => "a client's link is cut".to_owned(),
        PartitionShape::Isolate(node) => format!("{} cut off", names.node(node)),
        PartitionShape::Groups(_) | PartitionShape::GroupsWithClients { .. } => {
            "clients cut off".to_owned()
        }
    }
}
