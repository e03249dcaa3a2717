//! Describes a partition by its number, its name and its sides.

use laggard_sim::{
    ClientId, DisplayNames, NodeId, PartitionId,
    net::{ClientCut, ClientMessage, PartitionShape},
    scenario::ReplicaSpec,
};

use super::write_words::{MAX_LISTED_NAMES, name_list};

/// Returns `partition 1` for the first partition of a run.
pub fn partition_name(id: PartitionId) -> String {
    format!("partition {}", id.0 + 1)
}

/// Describes a partition, as in `partition 1 (atlantic): {ams lon} | {nyc}`.
pub fn partition_text(
    id: PartitionId,
    name: Option<&str>,
    shape: &PartitionShape,
    has_unnamed_side: bool,
    names: &DisplayNames,
) -> String {
    let name = name.map_or_else(String::new, |name| format!(" ({name})"));
    let others = has_unnamed_side.then(|| "all others".to_owned());

    let sides = match shape {
        PartitionShape::Groups(groups) => {
            let mut sides: Vec<String> = groups
                .iter()
                .map(|group| partition_side(names, group))
                .collect();
            sides.extend(others);
            sides.join(" | ")
        }
        PartitionShape::GroupsWithClients { groups, clients } => {
            let sides = groups.iter().zip(clients);
            let mut sides: Vec<String> = sides
                .map(|(nodes, clients)| side_with_clients(names, nodes, clients))
                .collect();
            sides.extend(others);
            sides.join(" | ")
        }
        PartitionShape::Clients(cut) => client_cut_text(names, cut),
        PartitionShape::Isolate(node) => format!("{} | all others", names.node(*node)),
        PartitionShape::Link(a, b) => format!("the link {}–{}", names.node(*a), names.node(*b)),
        PartitionShape::OneWay { from, to } => {
            format!("the direction {}→{}", names.node(*from), names.node(*to))
        }
    };
    format!("{}{name}: {sides}", partition_name(id))
}

fn side_with_clients(names: &DisplayNames, nodes: &[NodeId], clients: &[ClientId]) -> String {
    if clients.is_empty() {
        return partition_side(names, nodes);
    }
    let mut members: Vec<&str> = nodes.iter().map(|node| names.node(*node)).collect();
    members.extend(clients.iter().map(|client| names.client(*client)));
    format!("{{{}}}", members.join(" "))
}

fn client_cut_text(names: &DisplayNames, cut: &ClientCut) -> String {
    let (client, node, only) = match cut {
        ClientCut::Isolate(clients) => {
            return format!("{} | all replicas", side_with_clients(names, &[], clients));
        }
        ClientCut::Link { client, node, only } => (names.client(*client), names.node(*node), only),
    };
    match only {
        None => format!("the link {client}–{node}"),
        Some(ClientMessage::Request) => format!("the direction {client}→{node}"),
        Some(ClientMessage::Answer) => format!("the direction {node}→{client}"),
    }
}

/// Returns `Ann, Ben and Cid`, or the number of the clients if there are more.
pub(crate) fn client_list(names: &DisplayNames, clients: &[ClientId]) -> String {
    if clients.len() > MAX_LISTED_NAMES {
        return format!("{} clients", clients.len());
    }
    let all = clients.iter().map(|client| names.person(*client));
    name_list(&all.collect::<Vec<_>>())
}

/// Says what `cut` has done, as in `the link from oslo to Ann was cut`.
pub fn client_cut_clause(names: &DisplayNames, cut: &ClientCut) -> String {
    let client = client_list(names, cut.clients());
    let ClientCut::Link { node, only, .. } = cut else {
        return format!("a partition separated {client} from all replicas");
    };
    let node = names.replica(*node);
    match only {
        None => format!("the link between {client} and {node} was cut"),
        Some(ClientMessage::Request) => format!("the link from {client} to {node} was cut"),
        Some(ClientMessage::Answer) => format!("the link from {node} to {client} was cut"),
    }
}

/// Names one side of a partition: by its zone if it is exactly one zone, and otherwise as `{ams
/// lon}`.
fn partition_side(names: &DisplayNames, nodes: &[NodeId]) -> String {
    match whole_zone(names.replicas(), nodes) {
        Some(zone) => zone.to_owned(),
        None => format!("{{{}}}", names.nodes(nodes).join(" ")),
    }
}

/// Returns the name of the zone that consists of exactly `nodes`, if there is one.
pub(crate) fn whole_zone<'a>(replicas: &'a [ReplicaSpec], nodes: &[NodeId]) -> Option<&'a str> {
    let zone_of = |node: &NodeId| replicas.get(node.index())?.zone.as_deref();
    let zone = zone_of(nodes.first()?)?;
    let members = replicas
        .iter()
        .filter(|replica| replica.zone.as_deref() == Some(zone));
    let is_whole =
        members.count() == nodes.len() && nodes.iter().all(|node| zone_of(node) == Some(zone));
    is_whole.then_some(zone)
}
