//! The application and the load balancer in front of SQL servers: which server gets an operation.
//!
//! A client with `route: fixed`, or a step that names a server, has a direct connection. Any other route goes through
//! the balancer: writes to the primary, reads to a standby. Without Patroni the balancer knows of a promotion as soon
//! as it is complete. With Patroni it asks each server every 3 s, as HAProxy does with Patroni's own template (Patroni
//! rule 2).

use super::health_check::HealthCheck;
use crate::{
    action::{ClientOperation, KeyOperation, NodeStatus, ReadPreference, RoutingPolicy},
    base::{ClientId, NodeId, RandomPurpose, SimDuration, SimTime},
    protocol::{
        EventKind, ProtocolMessage,
        primary::ReplicationEvent,
        sql::{ServerPool, SqlEvent, SqlRole, SqlServer, quiescence::MonitoredLag},
    },
    sim::{NetworkMessage, Simulation, simulation::ScheduledEvent},
};

/// HAProxy: `inter 3s`.
const CHECK_INTERVAL: SimDuration = SimDuration::secs(3);
/// HAProxy gives a silent server up after this time: `retries 2`, `timeout connect 4s` (Patroni rule 2).
const CONNECT_TIMEOUT: SimDuration = SimDuration::millis(12_500);
const POOLS: [ServerPool; 2] = [ServerPool::Primary, ServerPool::Replica];

impl Simulation {
    /// Under Patroni the balancer has checked all servers before the run begins.
    pub(in crate::sim) fn start_health_checks(&mut self) {
        if self
            .settings
            .sql()
            .is_some_and(|policy| policy.patroni.is_some())
        {
            let check = |passes: bool| HealthCheck::new(passes.then_some(self.now));
            self.health_checks = self
                .node_ids()
                .map(|node| self.health(node).map(check))
                .collect();
            let phase = self
                .seed
                .stream(RandomPurpose::HealthCheckPhase, [0, 0])
                .below(CHECK_INTERVAL.0);
            self.queue
                .push(self.now + SimDuration(phase), ScheduledEvent::HealthCheck);
        }
    }

    fn health(&self, node: NodeId) -> [bool; 2] {
        let server = self.sql_server(node).filter(|_| self.is_up(node));
        server
            .zip(self.settings.sql())
            .map_or([false; 2], |(server, policy)| server.health(policy))
    }

    pub(in crate::sim) fn check_health(&mut self) {
        self.queue
            .push(self.now + CHECK_INTERVAL, ScheduledEvent::HealthCheck);
        for node in self.node_ids() {
            for (pool, passes) in POOLS.into_iter().zip(self.health(node)) {
                if self.health_checks[node.index()][pool as usize].count(passes.then_some(self.now))
                {
                    let event = if passes {
                        SqlEvent::Offered(pool)
                    } else {
                        SqlEvent::Withdrawn(pool)
                    };
                    self.record(EventKind::Replication {
                        node,
                        news: ReplicationEvent::Sql(event),
                    });
                }
            }
        }
    }

    /// The servers to which the balancer sends writes (at most one) or reads. Empty under another protocol.
    pub fn offered(&self, pool: ServerPool) -> Vec<NodeId> {
        let servers = self
            .node_ids()
            .map_while(|node| Some((node, self.sql_server(node)?)));
        let is_checked = !self.health_checks.is_empty();
        let since = |node: NodeId| self.health_checks[node.index()][pool as usize].offered_since;
        if pool == ServerPool::Primary {
            let primary = if is_checked {
                self.node_ids()
                    .filter(|node| since(*node).is_some())
                    .min_by_key(|node| since(*node))
            } else {
                let primaries = servers.filter(|(_, server)| server.role() == SqlRole::Primary);
                primaries
                    .max_by_key(|(_, server)| server.promoted_at())
                    .map(|(node, _)| node)
            };
            return primary.into_iter().collect();
        }
        let is_standby = |(node, server): &(NodeId, &SqlServer)| {
            if is_checked {
                since(*node).is_some()
            } else {
                server.role() == SqlRole::Standby && server.is_running()
            }
        };
        servers
            .filter(is_standby)
            .map(|(node, _)| node)
            .filter(|node| self.seems_current(*node))
            .collect()
    }

    /// False if the monitored lag of a standby is above `max_lag`, or unknown.
    fn seems_current(&self, node: NodeId) -> bool {
        let max_lag = self
            .settings
            .sql()
            .and_then(|policy| policy.routing.max_lag);
        max_lag.is_none_or(|max_lag| match self.monitored_lag(node) {
            Some(MonitoredLag::Of(lag)) => lag <= max_lag,
            Some(MonitoredLag::Idle) => true,
            Some(MonitoredLag::Unknown) | None => false,
        })
    }

    /// True if the application sends this client's reads to the primary now.
    fn reads_from_primary(&self, client: ClientId) -> bool {
        self.settings.sql().is_some_and(|policy| {
            let is_recent =
                |(at, _): (SimTime, u64)| self.now.since(at) < policy.routing.primary_after_write;
            policy.reads_from == ReadPreference::Primary
                || self.clients[client.index()]
                    .last_commit
                    .is_some_and(is_recent)
        })
    }

    /// The SQL server for an operation; `None` if the balancer offers none.
    pub(super) fn balance(&mut self, request: &ClientOperation) -> Option<NodeId> {
        let client = request.client;
        let is_read = request.action == KeyOperation::Read;
        let state = &self.clients[client.index()];
        let route = state.policy.effective_route();
        let direct = request
            .node
            .or((route == RoutingPolicy::Fixed).then_some(state.node));
        let primary = || self.offered(ServerPool::Primary).first().copied();
        if is_read && self.reads_from_primary(client) {
            return primary();
        } else if direct.is_some() || !is_read {
            return direct.or_else(primary);
        }
        let standbys = self.offered(ServerPool::Replica);
        if standbys.is_empty() {
            // HAProxy's pool of replicas has no fallback; an application that looks at the lag has.
            let has_fallback = self.health_checks.is_empty()
                || self
                    .settings
                    .sql()
                    .is_some_and(|policy| policy.routing.max_lag.is_some());
            return primary().filter(|_| has_fallback);
        }
        Some(self.choose_standby(client, route, &standbys))
    }

    /// How long the balancer tries in vain to connect, if it has sent `request` to a host that is gone.
    pub(super) fn connect_timeout(
        &self,
        request: &ClientOperation,
        node: NodeId,
    ) -> Option<SimDuration> {
        let is_balanced = || {
            request.node.is_none()
                && self.clients[request.client.index()]
                    .policy
                    .effective_route()
                    != RoutingPolicy::Fixed
        };
        (self.is_host_gone(node) && is_balanced()).then_some(CONNECT_TIMEOUT)
    }

    /// Under Patroni a crash takes the whole host.
    fn is_host_gone(&self, node: NodeId) -> bool {
        !self.health_checks.is_empty() && self.status(node) == NodeStatus::Crashed
    }

    /// The SQL servers that the balancer does not offer for `action`. Empty under another protocol.
    pub(super) fn never_redirected_to(&self, action: &KeyOperation) -> Vec<NodeId> {
        if self.settings.sql().is_none() {
            return Vec::new();
        }
        let mut offered = self.offered(ServerPool::Primary);
        if *action == KeyOperation::Read {
            offered.extend(self.offered(ServerPool::Replica));
        }
        self.node_ids()
            .filter(|node| !offered.contains(node))
            .collect()
    }

    fn choose_standby(
        &mut self,
        client: ClientId,
        route: RoutingPolicy,
        standbys: &[NodeId],
    ) -> NodeId {
        let state = &mut self.clients[client.index()];
        let home = state.node;
        let turn = state.routing_turn;
        state.routing_turn += 1;
        let nth =
            |number: u64| standbys[usize::try_from(number % standbys.len() as u64).unwrap_or(0)];
        match route {
            RoutingPolicy::Sticky => {
                if !standbys.contains(&state.bound_to) {
                    state.bound_to = nth(client.0.into());
                }
                state.bound_to
            }
            RoutingPolicy::Random => {
                let mut stream = self
                    .seed
                    .stream(RandomPurpose::Routing, [u64::from(client.0), turn]);
                standbys[stream.index(standbys.len())]
            }
            RoutingPolicy::RoundRobin => {
                nth(turn + standbys.iter().position(|it| *it == home).unwrap_or(0) as u64)
            }
            RoutingPolicy::Fixed | RoutingPolicy::Nearest => {
                let distance =
                    |node: &NodeId| (*node != home).then(|| self.network.typical(home, *node));
                standbys
                    .iter()
                    .copied()
                    .min_by_key(distance)
                    .unwrap_or(home)
            }
        }
    }

    /// The log position that `node` must have applied before it answers a read of `client`. An application does not wait
    /// where it has chosen the primary on purpose.
    pub(super) fn min_position(&self, client: ClientId, node: NodeId) -> u64 {
        let state = &self.clients[client.index()];
        let Some((_, position)) = state.last_commit else {
            return 0;
        };
        let is_direct = state.policy.effective_route() == RoutingPolicy::Fixed
            && !self.reads_from_primary(client);
        let waits = self
            .settings
            .sql()
            .is_some_and(|policy| policy.routing.wait_for_own_write)
            && (is_direct || !self.sql_server(node).is_some_and(SqlServer::takes_writes));
        if waits { position } else { 0 }
    }

    /// The answer of a kernel whose SQL server does not run.
    pub(in crate::sim) fn send_kernel_reply(&mut self, message: &NetworkMessage) {
        let ProtocolMessage::Sql(body) = &message.body else {
            return;
        };
        if let Some(reply) = body
            .kernel_reply(self.status(message.to))
            .filter(|_| !self.is_host_gone(message.to))
        {
            self.send(
                message.to,
                message.from,
                Box::new(reply).into(),
                message.cause,
            );
        }
    }
}
