//! Puts the actors of a diagram into their order.
//!
//! The replicas stand in the middle, by their sides in the latest partition. Each cache stands at an
//! edge, and each client at an end of its side.

use std::{collections::BTreeMap, iter::once};

use laggard_explain::sentences::sides_text;
use laggard_sim::{ClientId, NodeId, SharedSort, Simulation};

use super::model::{Actor, Banner, Diagram, Lifeline, Sign};
use crate::sides::Sides;

/// From this many replicas on, they stand in the order in which a write reached them.
const MIN_REPLICAS_FOR_STAIRCASE: usize = 8;

/// Gives `diagram` its lifelines. A client with one of the `places` stands on that replica's side.
pub(super) fn add(
    diagram: &mut Diagram,
    places: &BTreeMap<ClientId, NodeId>,
    simulation: &Simulation,
) {
    let rows = diagram.rows.iter().rev().map(|row| &row.state);
    let mut states = once(&diagram.end).chain(rows).chain(once(&diagram.start));
    let latest = states.find(|state| state.sides.has_wall());
    let sides = latest.map_or_default(|state| state.sides.clone());
    let last_side = sides.groups().len().saturating_sub(1);

    let mut line = Vec::new();
    for node in replicas_in_order(diagram, &sides, simulation) {
        let side = sides.index_of(node).unwrap_or(last_side);
        line.push((Actor::Replica(node), side));
    }
    let holders = diagram.end.actors.keys();
    for (index, cache) in holders.filter(|it| is_cache(it)).enumerate() {
        if index % 2 == 0 {
            line.insert(0, (*cache, 0));
        } else {
            line.push((*cache, last_side));
        }
    }
    add_clients(&mut line, diagram, |client| {
        sides.index_of(*places.get(&client)?)
    });

    let names = simulation.names();
    let name = |actor| match actor {
        Actor::Client(client) => names.person(client),
        Actor::Cache(cache) => names.cache_name(cache).unwrap_or("cache").to_owned(),
        Actor::Replica(node) => names.node(node).to_owned(),
        // A run has no such actor.
        Actor::Process(index) => index.to_string(),
    };
    let lifeline = |&(actor, _): &(Actor, usize)| Lifeline {
        actor,
        name: name(actor),
    };
    diagram.lifelines = line.iter().map(lifeline).collect();
    diagram.sides = line.into_iter().collect();
    name_sides_without_walls(diagram, simulation);
}

/// Returns the replicas by their sides and numbers. Many replicas without a wall between them stand in
/// the order of their first new values, which makes gossip a staircase.
fn replicas_in_order(diagram: &Diagram, sides: &Sides, simulation: &Simulation) -> Vec<NodeId> {
    let mut nodes: Vec<NodeId> = simulation.node_ids().collect();
    if sides.has_wall() {
        sides.sort(&mut nodes);
    } else if nodes.len() >= MIN_REPLICAS_FOR_STAIRCASE {
        let changes = || diagram.rows.iter().flat_map(|row| &row.signs);
        nodes.shared_sort_by_key(|node| {
            let is_own = |(actor, sign): &(Actor, Sign)| {
                *actor == Actor::Replica(*node) && matches!(sign, Sign::Value(_))
            };
            changes().position(is_own).unwrap_or(usize::MAX)
        });
    }
    nodes
}

/// Adds the clients to `line`, which has each lifeline with its side. A client without a side stands
/// at the edge that is nearer to the first lifeline that it talks to, or else at the emptier edge.
fn add_clients(
    line: &mut Vec<(Actor, usize)>,
    diagram: &Diagram,
    side_of: impl Fn(ClientId) -> Option<usize>,
) {
    let middle: Vec<Actor> = line.iter().map(|(actor, _)| *actor).collect();
    let has_one_cache = middle.iter().filter(|it| is_cache(it)).count() == 1;
    let last_side = line.last().map_or(0, |(_, side)| *side);
    let mut edges = [0, 0];

    let arrows = diagram.arrows.iter();
    let ends = arrows.flat_map(|it| [(it.from, Some(it.to)), (it.to, Some(it.from))]);
    let signs = diagram.rows.iter().flat_map(|row| &row.signs);
    let signed = signs.map(|(actor, _)| (*actor, None));
    // The first message of a client may have been lost or forgotten.
    let others = diagram.operations.values();
    let others = others.map(|operation| (Actor::Client(operation.client), None));
    for (actor, partner) in ends.chain(signed).chain(others) {
        let Actor::Client(client) = actor else {
            continue;
        };
        if line.iter().any(|(known, _)| *known == actor) {
            continue;
        }
        // A writer first talks to the store, but belongs beside its cache.
        let own = diagram.arrows.iter().filter(|arrow| arrow.from == actor);
        let partner = own.map(|arrow| arrow.to).find(is_cache).or(partner);
        let place = middle.iter().position(|it| Some(*it) == partner);
        let place = place.unwrap_or(0);
        let side = side_of(client);
        let is_left = match side {
            Some(side) => side == 0,
            None if has_one_cache || 2 * place + 1 == middle.len() => edges[0] <= edges[1],
            None => 2 * place < middle.len(),
        };
        edges[usize::from(!is_left)] += 1;
        if is_left {
            line.insert(0, (actor, 0));
        } else {
            let side = side.unwrap_or(last_side);
            let end = line.partition_point(|(_, other)| *other <= side);
            line.insert(end, (actor, side));
        }
    }
}

/// Lets the row of each partition name its sides, if the order of the lifelines leaves it no walls.
fn name_sides_without_walls(diagram: &mut Diagram, simulation: &Simulation) {
    for index in 0..diagram.rows.len() {
        let row = &diagram.rows[index];
        let lead = match &row.banner {
            Some(Banner::Wall(_)) => "partition",
            Some(Banner::Healed(text)) => text,
            _ => continue,
        };
        if row.state.sides.has_wall() && diagram.walls(&row.state).is_empty() {
            let sides = sides_text(row.state.sides.groups(), &simulation.names());
            let words = format!("{lead}: {sides}");
            if let Some(Banner::Wall(text) | Banner::Healed(text)) = &mut diagram.rows[index].banner
            {
                *text = words;
            }
        }
    }
}

fn is_cache(actor: &Actor) -> bool {
    matches!(actor, Actor::Cache(_))
}
