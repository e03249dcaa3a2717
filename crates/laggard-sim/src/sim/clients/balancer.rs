//! The application and the load balancer in front of SQL servers: which server gets an operation.
//!
//! A client with `route: fixed`, or a step that names a server, has a direct connection. Any other
//! route goes through the balancer, which sends writes to the primary and reads to a standby.
//! Without Patroni, the balancer learns of a promotion as soon as it is complete. With Patroni, it
//! checks each server every 3 s, as HAProxy does with Patroni's own template.

use super::health_check::HealthCheck;
use crate::{
    action::{ClientOperation, KeyOperation, NodeStatus, ReadPreference, RoutingPolicy, SqlPolicy},
    base::{ClientId, NodeId, RandomPurpose, SimDuration},
    protocol::{
        EventKind,
        primary::ReplicationEvent,
        sql::{CommitToken, ServerPool, SqlEvent, SqlRole, SqlServer},
    },
    sim::{MonitoredLag, Simulation, simulation::ScheduledEvent},
};

/// The time between two health checks (HAProxy: `inter 3s`).
pub(in crate::sim) const CHECK_INTERVAL: SimDuration = SimDuration::secs(3);
/// The time after which HAProxy gives up on a silent server (`retries 2`, `timeout connect 4s`).
const CONNECT_TIMEOUT: SimDuration = SimDuration::millis(12_500);
const POOLS: [ServerPool; 2] = [ServerPool::Primary, ServerPool::Replica];

/// The load balancer's view of a simulation of SQL servers.
#[derive(Clone, Copy)]
pub(in crate::sim) struct Balancer<'a> {
    simulation: &'a Simulation,
    policy: &'a SqlPolicy,
}

impl<'a> Balancer<'a> {
    /// Returns the balancer, or `None` if the cluster is not a SQL database.
    #[inline]
    pub(in crate::sim) fn of(simulation: &'a Simulation) -> Option<Self> {
        let policy = simulation.settings.sql()?;
        Some(Self { simulation, policy })
    }

    /// Returns the servers in `pool`. The pool for writes has at most one.
    pub(in crate::sim) fn offered(self, pool: ServerPool) -> Vec<NodeId> {
        match pool {
            ServerPool::Primary => self.primary().into_iter().collect(),
            ServerPool::Replica => self.standbys(),
        }
    }

    /// Returns true if the machine of `node` is gone. Under Patroni, a crash takes the whole host.
    pub(in crate::sim) fn is_host_gone(self, node: NodeId) -> bool {
        self.checks_health() && self.simulation.status(node) == NodeStatus::Crashed
    }

    /// Returns how long the balancer tries to connect, if it sends `request` to a host that is
    /// gone.
    pub(super) fn connect_timeout(
        self,
        request: &ClientOperation,
        node: NodeId,
    ) -> Option<SimDuration> {
        let is_balanced = request.node.is_none() && !self.has_fixed_route(request.client);
        (is_balanced && self.is_host_gone(node)).then_some(CONNECT_TIMEOUT)
    }

    /// Returns the servers that the balancer does not offer for `action`.
    pub(super) fn withheld_servers(self, action: &KeyOperation) -> Vec<NodeId> {
        let mut offered = self.offered(ServerPool::Primary);
        if *action == KeyOperation::Read {
            offered.extend(self.standbys());
        }
        let nodes = self.simulation.node_ids();
        nodes.filter(|node| !offered.contains(node)).collect()
    }

    /// Returns the log position that `node` must have applied before it answers a read of `client`.
    /// The read waits for no position if the application has sent it to the primary on purpose.
    pub(super) fn awaited_commit(self, client: ClientId, node: NodeId) -> Option<Box<CommitToken>> {
        let commit = self.simulation.clients[client.index()].last_commit?;
        let is_direct = self.has_fixed_route(client) && !self.reads_from_primary(client);
        let is_primary = self
            .simulation
            .sql_server(node)
            .is_some_and(SqlServer::takes_writes);
        let waits = self.policy.routing.wait_for_own_write && (is_direct || !is_primary);
        waits.then(|| Box::new(commit.token))
    }

    fn checks_health(self) -> bool {
        !self.simulation.health_checks.is_empty()
    }

    fn health_check(self, node: NodeId, pool: ServerPool) -> HealthCheck {
        self.simulation.health_checks[node.index()][pool as usize]
    }

    fn has_fixed_route(self, client: ClientId) -> bool {
        self.simulation.clients[client.index()]
            .policy
            .effective_route()
            == RoutingPolicy::Fixed
    }

    fn servers(self) -> impl Iterator<Item = (NodeId, &'a SqlServer)> {
        let simulation = self.simulation;
        simulation
            .node_ids()
            .map_while(move |node| Some((node, simulation.sql_server(node)?)))
    }

    /// Returns the server that gets writes. With health checks, this is the server that has passed
    /// them for the longest time. Without health checks, it is the newest primary.
    fn primary(self) -> Option<NodeId> {
        if self.checks_health() {
            let offered_since =
                |node: &NodeId| self.health_check(*node, ServerPool::Primary).offered_since;
            let nodes = self.simulation.node_ids();
            return nodes
                .filter(|node| offered_since(node).is_some())
                .min_by_key(offered_since);
        }
        self.servers()
            .filter(|(_, server)| server.role() == SqlRole::Primary)
            .max_by_key(|(_, server)| server.promoted_at())
            .map(|(node, _)| node)
    }

    /// Returns the servers that get reads.
    fn standbys(self) -> Vec<NodeId> {
        self.servers()
            .filter(|(node, server)| self.is_standby(*node, server) && self.seems_current(*node))
            .map(|(node, _)| node)
            .collect()
    }

    fn is_standby(self, node: NodeId, server: &SqlServer) -> bool {
        if self.checks_health() {
            self.health_check(node, ServerPool::Replica)
                .offered_since
                .is_some()
        } else {
            server.role() == SqlRole::Standby && server.is_running()
        }
    }

    /// Returns false if the application has a `max_lag` and the standby's monitored lag is larger
    /// or unknown.
    fn seems_current(self, node: NodeId) -> bool {
        let Some(max_lag) = self.policy.routing.max_lag else {
            return true;
        };
        match self.simulation.monitored_lag(node) {
            Some(MonitoredLag::Of(lag)) => lag <= max_lag,
            Some(MonitoredLag::Idle) => true,
            Some(MonitoredLag::Unknown) | None => false,
        }
    }

    /// Returns true if the application now sends the reads of `client` to the primary.
    fn reads_from_primary(self, client: ClientId) -> bool {
        let last_commit = self.simulation.clients[client.index()].last_commit;
        let wrote_recently = last_commit.is_some_and(|commit| {
            self.simulation.now.since(commit.at) < self.policy.routing.primary_after_write
        });
        self.policy.reads_from == ReadPreference::Primary || wrote_recently
    }
}

/// Returns the SQL server for an operation, or `None` if the balancer offers none.
pub(super) fn choose_server(
    simulation: &mut Simulation,
    request: &ClientOperation,
) -> Option<NodeId> {
    let balancer = Balancer::of(simulation)?;
    let client = request.client;
    let is_read = request.action == KeyOperation::Read;
    if is_read && balancer.reads_from_primary(client) {
        return balancer.primary();
    }
    if request.node.is_some() {
        return request.node;
    }
    if balancer.has_fixed_route(client) {
        return Some(simulation.clients[client.index()].node);
    }
    if !is_read {
        return balancer.primary();
    }

    let standbys = balancer.standbys();
    if !standbys.is_empty() {
        return Some(choose_standby(simulation, client, &standbys));
    }
    // HAProxy does not fall back on the primary, but an application that watches the lag does.
    let has_fallback = !balancer.checks_health() || balancer.policy.routing.max_lag.is_some();
    if has_fallback {
        balancer.primary()
    } else {
        None
    }
}

/// Chooses one of `standbys`, which must not be empty, by the route of `client`.
fn choose_standby(simulation: &mut Simulation, client: ClientId, standbys: &[NodeId]) -> NodeId {
    let state = &mut simulation.clients[client.index()];
    let home = state.node;
    let turn = state.routing_turn;
    state.routing_turn += 1;

    let nth = |number: u64| standbys[usize::try_from(number % standbys.len() as u64).unwrap_or(0)];
    match state.policy.effective_route() {
        RoutingPolicy::Sticky => {
            if !standbys.contains(&state.bound_to) {
                state.bound_to = nth(client.0.into());
            }
            state.bound_to
        }
        RoutingPolicy::Random => {
            let identity = [u64::from(client.0), turn];
            let mut stream = simulation.seed.stream(RandomPurpose::Routing, identity);
            standbys[stream.index(standbys.len())]
        }
        RoutingPolicy::RoundRobin => {
            let first = standbys.iter().position(|node| *node == home).unwrap_or(0);
            nth(turn + first as u64)
        }
        RoutingPolicy::Fixed | RoutingPolicy::Nearest => {
            // The client's own server has no latency, and `None` sorts first.
            let latency =
                |node: &NodeId| (*node != home).then(|| simulation.network.typical(home, *node));
            standbys.iter().copied().min_by_key(latency).unwrap_or(home)
        }
    }
}

impl Simulation {
    /// Starts the health checks under Patroni. The balancer has checked every server before the run.
    pub(in crate::sim) fn start_health_checks(&mut self) {
        let has_patroni = self
            .settings
            .sql()
            .is_some_and(|policy| policy.patroni.is_some());
        if !has_patroni {
            return;
        }
        let now = self.now;
        for node in self.node_ids() {
            let checks = health(self, node).map(|passes| HealthCheck::new(passes.then_some(now)));
            self.health_checks.push(checks);
        }

        let mut stream = self.seed.stream(RandomPurpose::HealthCheckPhase, [0, 0]);
        let phase = stream.duration_below(CHECK_INTERVAL);
        self.queue.push(now + phase, ScheduledEvent::HealthCheck);
    }

    /// Checks every server once, and schedules the next check.
    pub(in crate::sim) fn check_health(&mut self) {
        let now = self.now;
        self.queue
            .push(now + CHECK_INTERVAL, ScheduledEvent::HealthCheck);
        for node in self.node_ids() {
            for (pool, passes) in POOLS.into_iter().zip(health(self, node)) {
                let check = &mut self.health_checks[node.index()][pool as usize];
                let has_changed = check.count(passes.then_some(now));
                if !has_changed {
                    continue;
                }
                let event = if passes {
                    SqlEvent::Offered(pool)
                } else {
                    SqlEvent::Withdrawn(pool)
                };
                self.record(EventKind::Replication {
                    node,
                    event: ReplicationEvent::Sql(event),
                });
            }
        }
    }
}

/// Returns for each of the [`POOLS`] whether `node` passes its check now.
fn health(simulation: &Simulation, node: NodeId) -> [bool; 2] {
    match (simulation.sql_server(node), simulation.settings.sql()) {
        (Some(server), Some(policy)) if simulation.is_up(node) => server.health(policy),
        _ => [false; 2],
    }
}
