//! Finds out what clients get in the end. It ends the outages on a fork of a finished run, lets
//! that fork settle, and makes real reads.

use laggard_run::{
    CommandSource, Timeline, approach,
    check::run_history::RunOperation,
    script::{DEFAULT_LIMIT, RunTarget},
};
use laggard_sim::{
    ClientId, KeyId, NodeId, SimDuration,
    action::{
        ClientOperation, ClientSpec, Command, HealTarget, KeyOperation, NodeFault, NodeStatus,
    },
    cache::CacheCommand,
    data::Version,
    net::ClientRoute,
};

use super::readers::is_read;
use crate::{
    client_network::{is_blocked, was_dropped_on_order},
    rerun::{Count, RunEnd},
};

/// The most steps that a fork takes towards one target.
const MAX_STEPS: usize = 20_000;
/// In a larger cluster, only this many replicas are read.
const MAX_REPLICAS: usize = 8;
/// The counts that make up [`Damage::writes`].
const DAMAGED_WRITES: [Count; 4] = [
    Count::LostWrites,
    Count::StrandedWrites,
    Count::LostUpdates,
    Count::DoubleCounts,
];

/// A fork of a run, on which reads can be made.
#[derive(Debug)]
pub(super) struct Probe {
    pub(super) run: Timeline,
}

/// The lasting damage of a run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Damage {
    /// The number of acknowledged writes that are lost, stranded, overwritten unread or doubled.
    writes: u64,
    /// The keys whose entries in the cache are outdated.
    pub(super) outdated: Vec<KeyId>,
}

impl Damage {
    pub(super) fn exceeds(&self, other: &Self) -> bool {
        self.writes > other.writes
            || self
                .outdated
                .iter()
                .any(|key| !other.outdated.contains(key))
    }
}

impl Probe {
    /// Returns a probe of `run` as it is at its playhead.
    pub(super) fn now(run: &Timeline) -> Self {
        Self { run: run.fork() }
    }

    /// Heals all partitions, thaws all replicas, and waits until the run has settled and `timer` has
    /// passed. A write of `kept` may be left only on replicas that are down. They are restarted,
    /// because a former primary discards such a write when it returns.
    pub(super) fn after_recovery(ended: &Timeline, kept: &[&Version], timer: SimDuration) -> Self {
        let simulation = ended.simulation();
        let holds = |node: NodeId, write: &Version| {
            let rule = simulation.settings().conflict_resolution(write.key);
            simulation.held(node, write.key).reflects(write, rule)
        };
        let is_down = |node: NodeId| simulation.status(node) == NodeStatus::Crashed;
        let is_out_of_reach = |write: &Version| {
            let mut running = simulation.node_ids().filter(|node| !is_down(*node));
            !running.any(|node| holds(node, write))
        };

        let mut probe = Self::now(ended);
        probe.command(Command::Heal(HealTarget::All));
        if simulation.is_cache_down() {
            probe.command(Command::Cache(CacheCommand::Restart));
        }
        for node in simulation.node_ids() {
            let mut last_copies = kept.iter().filter(|write| holds(node, write));
            if simulation.status(node) == NodeStatus::Frozen {
                probe.command(Command::Fault(NodeFault::Thaw, node));
            } else if is_down(node) && last_copies.any(|write| is_out_of_reach(write)) {
                probe.command(Command::Fault(NodeFault::Restart, node));
            }
        }
        probe.reach(&RunTarget::rest(&probe.run));
        probe.reach(&RunTarget::Time(probe.run.position().time + timer));
        probe
    }

    pub(super) fn damage(&self) -> Damage {
        let ledger = self.run.ledger();
        let simulation = self.run.simulation();
        let end = RunEnd::from(&self.run);
        let outdated = ledger.outdated_cache_entries(simulation);
        Damage {
            writes: DAMAGED_WRITES.iter().map(|count| end.count(*count)).sum(),
            outdated: outdated.into_iter().map(|entry| entry.key).collect(),
        }
    }

    /// Returns a read of `key` by a client that is free, preferably by `client` or else by one that
    /// is connected to `node`.
    pub(super) fn plain_read(
        &self,
        client: Option<ClientId>,
        node: NodeId,
        key: KeyId,
    ) -> Option<ClientOperation> {
        let simulation = self.run.simulation();
        let clients = simulation.clients();
        let client = (0..clients.len())
            .map(ClientId::at)
            .filter(|id| simulation.has_client(*id) && !simulation.is_waiting(*id))
            .min_by_key(|id| (Some(*id) != client, clients[id.index()].node != node))?;
        Some(ClientOperation {
            client,
            node: None,
            key,
            action: KeyOperation::Read,
            level: None,
            wait: None,
        })
    }

    /// Returns a client that can ask `node`. That is `client`, unless a partition names it and keeps
    /// it from there. A client with the same settings then joins beside `node`.
    pub(super) fn client_beside(&mut self, client: ClientId, node: NodeId) -> ClientId {
        let route = ClientRoute {
            client,
            place: None,
            node,
        };
        if !is_blocked(&self.run, route, self.run.position()) {
            return client;
        }
        let clients = self.run.simulation().clients();
        let newcomer = ClientId::at(clients.len());
        let spec = ClientSpec {
            name: format!("reader{}", clients.len()).into(),
            node,
            has_home: true,
            ..clients[client.index()].clone()
        };
        self.command(Command::Join(spec));
        newcomer
    }

    /// Makes a read, and returns it with its answer. If the run has left an order to drop one of
    /// the client's messages, the read is repeated, because a timeout shows nothing about the data.
    pub(super) fn read(&mut self, read: &ClientOperation) -> Option<RunOperation> {
        loop {
            let made = self.read_once(read.clone())?;
            if !was_dropped_on_order(&self.run, &made) {
                return Some(made);
            }
        }
    }

    fn read_once(&mut self, read: ClientOperation) -> Option<RunOperation> {
        let op = self.run.simulation().next_op();
        let deadline = self.run.position().time + DEFAULT_LIMIT;
        self.run
            .apply(Command::Submit(read), CommandSource::Program)
            .ok()?;
        self.reach(&RunTarget::Operation { op, deadline });
        self.run.history().operation(op).cloned()
    }

    /// Repeats `read` past the cache, at `first` and then at each other running replica of its key
    /// that a client reads in `played`. The fork itself has none of the earlier commands.
    pub(super) fn read_everywhere(
        &mut self,
        read: &ClientOperation,
        first: NodeId,
        played: &Timeline,
    ) -> Vec<RunOperation> {
        let simulation = self.run.simulation();
        let commands = || played.log().iter().map(|logged| &logged.command);
        let mut nodes: Vec<NodeId> = simulation
            .owners(read.key)
            .filter(|node| simulation.status(*node) == NodeStatus::Up)
            .filter(|node| *node == first || is_read(simulation, commands(), *node))
            .collect();
        nodes.sort_by_key(|node| *node != first);
        nodes.truncate(MAX_REPLICAS);

        let mut reads = Vec::new();
        for node in nodes {
            // A fill that arrived after the eviction would answer in place of the replica.
            if self.run.simulation().settings().cache.is_some() {
                self.reach(&RunTarget::rest(&self.run));
            }
            self.command(Command::Cache(CacheCommand::Evict(read.key)));
            reads.extend(self.read(&ClientOperation {
                node: Some(node),
                ..read.clone()
            }));
        }
        reads
    }

    /// A refused command, such as a heal without a partition, changes nothing.
    fn command(&mut self, command: Command) {
        drop(self.run.apply(command, CommandSource::Program));
    }

    fn reach(&mut self, target: &RunTarget) {
        for _ in 0..MAX_STEPS {
            if target.state(&self.run).is_decided() {
                return;
            }
            approach(target, &mut self.run, 1);
        }
    }
}
