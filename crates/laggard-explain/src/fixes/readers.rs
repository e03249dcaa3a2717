//! The replicas at which the clients of a run can read.

use laggard_sim::{
    NodeId, Simulation,
    action::{ClientOperation, Command, KeyOperation, RoutingPolicy},
    protocol::sql::ServerPool,
};

/// Returns true if a client's read can arrive at `node`, in a run that has these `commands`.
///
/// Where an operator must repoint each server after a failover, one that no client reads may stay
/// behind for ever without harm. Everywhere else, each replica counts.
pub(super) fn can_receive_reads<'a>(
    simulation: &Simulation,
    commands: impl IntoIterator<Item = &'a Command>,
    node: NodeId,
) -> bool {
    let settings = simulation.settings();
    let is_sql = settings.sql().is_some();
    if !is_sql && !settings.needs_replicaof() {
        return true;
    }
    let is_offered = !is_sql || simulation.offered(ServerPool::Replica).contains(&node);
    let is_on_route = |index: usize| {
        let client = &simulation.clients()[index];
        match client.policy.route {
            RoutingPolicy::Fixed => client.node == node,
            _ => is_offered,
        }
    };
    let may_arrive = |read: &ClientOperation| match read.node {
        Some(named) => named == node,
        None => is_on_route(read.client.index()),
    };
    let is_spread = |index: usize| {
        let route = simulation.clients()[index].policy.route;
        matches!(route, RoutingPolicy::RoundRobin | RoutingPolicy::Random)
    };
    // Reads arrive at the primary, along the route of a client that runs the workload or spreads
    // its requests, and wherever a command sends one.
    let has_workload = simulation.has_had_workload();
    simulation.newest_primary() == Some(node)
        || (0..simulation.clients().len())
            .any(|index| is_on_route(index) && (has_workload || is_spread(index)))
        || commands.into_iter().any(|command| {
            matches!(command, Command::Submit(it) if it.action == KeyOperation::Read && may_arrive(it))
        })
}
