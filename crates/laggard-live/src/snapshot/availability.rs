//! Whether the clients on one side of a partition can still write and read.
//!
//! The answers follow from the settings and the network alone, because every frame asks for them.
//! Where the outcome depends on chance, on timing or on a replica's beliefs, there is no answer.

use laggard_run::check::run_history::FaultKind;
use laggard_sim::{
    NodeId, ReplicaView, SimDuration,
    action::{
        ConsistencyLevel, CountedReplicas, DisconnectedReads, Membership, OperationKind,
        PrimaryAccess, PrimaryPolicy, Protocol, ReadConsistency, ReadPreference, ReadTargets,
        SemiSyncMode, SqlDialect, SqlPolicy, SynchronousCommit, WritePropagation, quorum,
    },
    protocol::{
        ReplicaRole,
        primary::{ConnectionState, MemberState},
        sql::{ProcessState, ReceiverState, SqlRole, policy::PatroniSyncMode},
    },
};

use crate::snapshot::Snapshot;

/// The work grows with the square of the number of copies, so larger clusters get no answer.
const MAX_COPIES: usize = 128;
/// A connection has recovered from a partition after this time, which is TCP's longest wait before
/// it sends again.
const RECOVERY_TIME: SimDuration = SimDuration::secs(120);

/// What the clients on one side of a partition can do with the focused key, at the levels that are
/// set.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SideAvailability {
    /// True if a write is acknowledged. In a cluster with a primary, it must go to the primary.
    pub can_write: bool,
    /// True if a read is answered.
    pub can_read: bool,
    basis: Basis,
}

/// The fact that decides what a side can do.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Basis {
    /// Both levels are a majority of all copies.
    Quorum(CopyCount),
    /// The levels count copies in another way.
    Copies(CopyCount),
    /// The side has a running primary.
    Primary,
    /// The side has no running primary.
    NoPrimary,
    /// A partition divides a chain.
    Chain,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct CopyCount {
    /// The running replicas of the key on this side.
    here: usize,
    total: usize,
}

/// Whether the answer of one replica gets back to another before the client gives up.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Reach {
    Never,
    Perhaps,
    Surely,
}

impl SideAvailability {
    /// Returns labels for the side, from the longest to the shortest. A shorter label leaves out
    /// whole facts. What the side cannot do is in capitals.
    pub fn forms(&self) -> Vec<String> {
        let abilities: &[&str] = match (self.can_write, self.can_read) {
            (true, true) => &["available: can write and read", "available"],
            (true, false) => &["can write, NO READS", "NO READS"],
            (false, true) => &["can read, NO WRITES", "NO WRITES"],
            (false, false) => &["NO WRITES OR READS", "NO WRITES"],
        };
        let counted = |count: CopyCount| format!("{} of {}", count.here, count.total);
        let (subject, abilities) = match self.basis {
            Basis::Quorum(count) if self.can_write && self.can_read => {
                (Some(counted(count)), &["a quorum"][..])
            }
            Basis::Quorum(count) if count.here * 2 <= count.total && !self.can_read => {
                (Some(counted(count)), &["NO QUORUM"][..])
            }
            Basis::Quorum(_) | Basis::Copies(_) if self.can_write && self.can_read => {
                (None, abilities)
            }
            Basis::Quorum(count) | Basis::Copies(count) => (Some(counted(count)), abilities),
            Basis::Primary | Basis::Chain => (None, abilities),
            Basis::NoPrimary => (Some("no primary".to_owned()), abilities),
        };
        let longest = subject.map(|subject| format!("{subject}: {}", abilities[0]));
        let shorter = abilities.iter().map(ToString::to_string);
        longest.into_iter().chain(shorter).collect()
    }
}

impl Snapshot {
    /// Returns what a client on `side` can do now. Returns `None` if that is uncertain, if it
    /// differs between the replicas of the side, or if it could give away the answer to a question.
    pub fn side_availability(&self, side: &[NodeId]) -> Option<SideAvailability> {
        let settings = &self.view.settings;
        let is_changing = self.view.transfer.is_some();
        if self.has_question() || self.has_cache() || is_changing {
            return None;
        }
        let serves = |node: &NodeId| {
            self.is_up(*node) && self.replica(*node).membership == Membership::Member
        };
        let running: Vec<NodeId> = side.iter().copied().filter(serves).collect();
        if running.is_empty() {
            return None;
        }
        match &settings.protocol {
            Protocol::Leaderless(_) => self.leaderless_availability(&running),
            Protocol::Primary(policy) => self.replica_set_availability(policy, &running),
            Protocol::Sql(policy) => self.sql_availability(policy, &running),
            Protocol::Chain(_) => self.chain_availability(&running),
            // Only the program knows when it answers.
            Protocol::Program(_) => None,
        }
    }

    fn leaderless_availability(&self, running: &[NodeId]) -> Option<SideAvailability> {
        let settings = &self.view.settings;
        let owners: Vec<NodeId> = self.run.simulation().owners(self.focus).collect();
        if owners.len() > MAX_COPIES {
            return None;
        }
        let mut here = running.to_vec();
        here.retain(|node| owners.contains(node));
        let coordinators = if here.is_empty() { running } else { &here };
        let can = |kind| {
            let verdicts = coordinators.iter();
            unanimous(verdicts.map(|node| self.meets_level(*node, kind, &owners)))
        };

        let count = CopyCount {
            here: here.len(),
            total: owners.len(),
        };
        let is_majority = |level: ConsistencyLevel| {
            !level.needs_zones() && level.required(settings.copies) == quorum(settings.copies)
        };
        let has_quorums = is_majority(settings.write_level) && is_majority(settings.read_level);
        Some(SideAvailability {
            can_write: can(OperationKind::Write)?,
            can_read: can(OperationKind::Read)?,
            basis: if has_quorums {
                Basis::Quorum(count)
            } else {
                Basis::Copies(count)
            },
        })
    }

    /// Returns whether an operation that `node` coordinates gets the answers that its level needs.
    fn meets_level(&self, node: NodeId, kind: OperationKind, owners: &[NodeId]) -> Option<bool> {
        let settings = &self.view.settings;
        let protocol = &settings.protocol;
        let is_read = kind == OperationKind::Read;
        let level = if is_read {
            settings.read_level
        } else {
            settings.write_level
        };
        let required = settings.block_for(level, self.zone_of(node));
        let asks_few = is_read && protocol.read_targets() == Some(ReadTargets::Exactly);
        let repairs = is_read && protocol.has_read_repair();
        let round_trips = 1 + u64::from(asks_few) + u64::from(repairs);

        let is_met = |least: Reach| {
            let answering = owners.iter().copied();
            let answering =
                answering.filter(|owner| self.reach(node, *owner, round_trips) >= least);
            self.are_enough(answering, required.counted, required.count.into())
        };
        if !is_met(Reach::Perhaps) {
            let others_count =
                protocol.has_sloppy_quorum() || required.counted == CountedReplicas::AllAndHints;
            return (!others_count).then_some(false);
        }

        if !owners.contains(&node) {
            return None;
        }
        if required.count > 1 {
            let is_gossiped = !is_read && settings.propagation == WritePropagation::Gossip;
            // A read that asks only as many replicas as it needs may choose one that cannot answer.
            let mut candidates = owners.to_vec();
            if let CountedReplicas::Zone(zone) = required.counted {
                candidates.retain(|owner| self.zone_of(*owner) == Some(zone));
            }
            let may_ask_in_vain =
                asks_few && self.trusts_doubtful_replica(node, &candidates, round_trips);
            if is_gossiped || may_ask_in_vain {
                return None;
            }
        }
        is_met(Reach::Surely).then_some(true)
    }

    /// Returns true if `answering` includes `count` of the replicas that a level counts.
    fn are_enough(
        &self,
        answering: impl Iterator<Item = NodeId> + Clone,
        counted: CountedReplicas,
        count: usize,
    ) -> bool {
        let in_zone = |zone: usize| {
            let zones = answering.clone().filter_map(|node| self.zone_of(node));
            zones.filter(|id| id.index() == zone).count()
        };
        match counted {
            CountedReplicas::All | CountedReplicas::AllAndHints => {
                answering.take(count).count() == count
            }
            CountedReplicas::Zone(zone) => in_zone(zone.index()) >= count,
            CountedReplicas::EachZone => {
                let mut zones = self.view.settings.per_zone.iter().enumerate();
                zones.all(|(zone, copies)| *copies == 0 || in_zone(zone) >= quorum(*copies).into())
            }
        }
    }

    /// Returns true if `asker` believes one of `owners` to be up that may not answer in time.
    fn trusts_doubtful_replica(&self, asker: NodeId, owners: &[NodeId], round_trips: u64) -> bool {
        owners.iter().any(|owner| {
            self.run.simulation().believes_up(asker, *owner)
                && self.reach(asker, *owner, round_trips) != Reach::Surely
        })
    }

    fn replica_set_availability(
        &self,
        policy: &PrimaryPolicy,
        running: &[NodeId],
    ) -> Option<SideAvailability> {
        let has_plain_reads = self.view.settings.read_level.required(u16::MAX) == 1;
        if policy.groups.len() > 1 {
            return None;
        }
        if policy.regions.is_some() {
            return self.region_availability(policy, running);
        }
        if !has_plain_reads {
            return None;
        }
        let primaries = self.leaders_among(running);
        if !primaries.is_empty() {
            let verdicts = primaries.iter();
            return Some(SideAvailability {
                can_write: unanimous(verdicts.map(|node| self.primary_commits(*node, policy)))?,
                can_read: true,
                basis: Basis::Primary,
            });
        }

        let has_data = |node: &NodeId| has_loaded_data(self.replica(*node), policy);
        let can_read = match (policy.reads_from, policy.cut_off) {
            (ReadPreference::Primary, _) => false,
            (ReadPreference::Any, DisconnectedReads::Answer) if running.iter().any(has_data) => {
                true
            }
            (ReadPreference::Any, _) => return None,
        };
        Some(SideAvailability {
            can_write: false,
            can_read,
            basis: Basis::NoPrimary,
        })
    }

    /// In a single region, a write needs a leader with a majority, and so does a strong
    /// read. A majority that has no leader yet gets no answer, because it may elect one in time.
    fn region_availability(
        &self,
        policy: &PrimaryPolicy,
        running: &[NodeId],
    ) -> Option<SideAvailability> {
        let has_plain_reads = match self.view.settings.read_level.freshness()? {
            ReadConsistency::Eventual => true,
            ReadConsistency::Strong => false,
            _ => return None,
        };
        let count = CopyCount {
            here: running.len(),
            total: self.view.replicas.len(),
        };
        let has_data = |node: &NodeId| has_loaded_data(self.replica(*node), policy);
        let is_sure_follower = |leader: NodeId, node: NodeId| {
            self.is_in_sync(node) && self.reach(leader, node, 2) == Reach::Surely
        };
        let is_followed = |leader: &NodeId| {
            let followers = running
                .iter()
                .filter(|node| *node != leader && is_sure_follower(*leader, **node));
            (1 + followers.count()) * 2 > count.total
        };
        let is_minority = count.here * 2 <= count.total;
        let can_write = self.leaders_among(running).iter().any(is_followed);
        if can_write && policy.min_replicas > 0 {
            return None;
        }
        (running.iter().all(has_data) && (can_write || is_minority)).then_some(SideAvailability {
            can_write,
            can_read: can_write || has_plain_reads,
            basis: if has_plain_reads {
                Basis::Copies(count)
            } else {
                Basis::Quorum(count)
            },
        })
    }

    /// Returns whether a write at the primary of a replica set is acknowledged.
    fn primary_commits(&self, primary: NodeId, policy: &PrimaryPolicy) -> Option<bool> {
        let settings = &self.view.settings;
        let online = &self.replica(primary).member.as_ref()?.connected.online;
        // The lag of a member that follows another primary says nothing about this one.
        let lag = |node: NodeId| {
            let member = self.replica(node).member.as_ref()?;
            if member.source != Some(primary) {
                return None;
            }
            member.lag
        };
        let is_good = |node: &&NodeId| {
            self.is_up(**node) && lag(**node).is_some_and(|lag| lag <= policy.max_lag)
        };
        let may_be_good =
            |node: &NodeId| *node != primary && lag(*node).is_none_or(|lag| lag <= policy.max_lag);
        let min_replicas = usize::from(policy.min_replicas);
        if policy.access == PrimaryAccess::ReadOnly
            || self.node_ids().filter(may_be_good).count() < min_replicas
        {
            return Some(false);
        }

        let needed = usize::from(settings.block_for(settings.write_level, None).count);
        let may_acknowledge = |node: &NodeId| {
            !settings.arbiters().contains(node) && self.reach(primary, *node, 1) > Reach::Never
        };
        let has_cut_links = self.view.partitions.len() > self.walls().count();
        if self.node_ids().filter(may_acknowledge).count() < needed {
            // Members may pass the log on around a cut link.
            return (!has_cut_links).then_some(false);
        }
        let acknowledges = |node: &&NodeId| {
            self.is_in_sync(**node)
                && may_acknowledge(node)
                && self.reach(primary, **node, 2) == Reach::Surely
        };
        let is_sure = online.iter().filter(is_good).count() >= min_replicas
            && 1 + online.iter().filter(acknowledges).count() >= needed;
        is_sure.then_some(true)
    }

    /// A write must pass the whole chain, and a read must reach its tail. The master removes no
    /// replica for a partition, so a chain whose members all run stays as it is.
    fn chain_availability(&self, running: &[NodeId]) -> Option<SideAvailability> {
        let chain = self.run.simulation().chain();
        let is_intact = self
            .node_ids()
            .all(|node| chain.contains(&node) && self.is_up(node));
        let is_divided = chain.windows(2).any(|pair| self.has_wall(pair[0], pair[1]));
        (is_intact && is_divided).then(|| SideAvailability {
            can_write: false,
            can_read: chain.last().is_some_and(|tail| running.contains(tail)),
            basis: Basis::Chain,
        })
    }

    fn sql_availability(&self, policy: &SqlPolicy, running: &[NodeId]) -> Option<SideAvailability> {
        let is_running = |node: &NodeId| is_database_running(self.replica(*node));
        let is_standby = |node: &NodeId| is_sql_standby(self.replica(*node));
        // The application would send these reads to a server on another side.
        let reads_elsewhere = policy.reads_from == ReadPreference::Primary;
        if reads_elsewhere || !running.iter().all(is_running) {
            return None;
        }
        let primaries = self.leaders_among(running);
        if primaries.is_empty() {
            let refuse_writes = policy.dialect == SqlDialect::Postgres || policy.mariadb.read_only;
            return (refuse_writes && running.iter().all(is_standby)).then_some(SideAvailability {
                can_write: false,
                can_read: true,
                basis: Basis::NoPrimary,
            });
        }
        let verdicts = primaries.iter();
        Some(SideAvailability {
            can_write: unanimous(verdicts.map(|node| self.sql_commits(*node, policy)))?,
            can_read: true,
            basis: Basis::Primary,
        })
    }

    /// Returns whether a commit at a SQL primary is acknowledged.
    fn sql_commits(&self, primary: NodeId, policy: &SqlPolicy) -> Option<bool> {
        let server = self.replica(primary).sql.as_ref()?;
        if !policy.is_postgres() {
            return (policy.semi_sync == SemiSyncMode::Off).then_some(true);
        }
        let names = &policy.postgres.standby_names;
        let is_local = matches!(
            policy.synchronous_commit,
            SynchronousCommit::Off | SynchronousCommit::Local
        );
        let has_no_standbys = names.count == 0 && server.synchronous.is_empty();
        if let Some(patroni) = policy.patroni {
            // Patroni changes the synchronous standbys by itself.
            let is_asynchronous =
                patroni.synchronous_mode == PatroniSyncMode::Off && has_no_standbys;
            return (is_local || is_asynchronous).then_some(true);
        }
        if is_local || has_no_standbys {
            return Some(true);
        }

        let may_acknowledge = |node: &NodeId| {
            *node != primary
                && names.rank(*node).is_some()
                && self.reach(primary, *node, 1) > Reach::Never
        };
        let needed = usize::from(names.count);
        if self.node_ids().filter(may_acknowledge).count() < needed {
            return Some(false);
        }
        let acknowledges = |node: &&NodeId| {
            is_streaming(self.replica(**node)) && self.reach(primary, **node, 2) == Reach::Surely
        };
        let waits_for_apply = policy.synchronous_commit == SynchronousCommit::RemoteApply;
        let is_sure = !waits_for_apply
            && server.waiting_commits == 0
            && !self.has_healed_lately()
            && server.synchronous.iter().filter(acknowledges).count() >= needed;
        is_sure.then_some(true)
    }

    /// Returns true if a member of a replica set has the whole log, on a connection that surely works.
    fn is_in_sync(&self, node: NodeId) -> bool {
        is_caught_up(self.replica(node)) && !self.has_healed_lately()
    }

    /// Returns true if a connection may look sound although it still waits to send again what a
    /// partition has stopped.
    fn has_healed_lately(&self) -> bool {
        let now = self.view.position.time;
        let faults = self.operations.faults.iter().rev();
        let mut recent =
            faults.take_while(|fault| now.since(fault.position.time()) < RECOVERY_TIME);
        recent.any(|fault| matches!(fault.kind, FaultKind::Healed { .. }))
    }

    /// Returns the running replicas that each believe to be the primary of the same replicas, which
    /// is called split brain. The list is empty, or has at least two entries.
    pub fn rival_primaries(&self) -> Vec<NodeId> {
        let protocol = &self.view.settings.protocol;
        let is_member = |node: &NodeId| self.replica(*node).membership == Membership::Member;
        let are_rivals = |one: NodeId, other: NodeId| match protocol {
            Protocol::Primary(policy) => policy.group_of(one) == policy.group_of(other),
            Protocol::Sql(_) => true,
            Protocol::Leaderless(_) | Protocol::Chain(_) | Protocol::Program(_) => false,
        };
        if protocol.has_no_leader() {
            return Vec::new();
        }
        let members: Vec<NodeId> = self.node_ids().filter(is_member).collect();
        let leaders = self.leaders_among(&members);
        let has_rival = |one: &NodeId| {
            let mut others = leaders.iter().filter(|other| *other != one);
            others.any(|other| are_rivals(*one, *other))
        };
        leaders.iter().copied().filter(has_rival).collect()
    }

    fn leaders_among(&self, nodes: &[NodeId]) -> Vec<NodeId> {
        let leads = |node: &NodeId| self.replica(*node).role.is_some_and(ReplicaRole::is_leader);
        nodes.iter().copied().filter(leads).collect()
    }

    /// Returns whether `asker` gets an answer from `other` that takes `round_trips`.
    fn reach(&self, asker: NodeId, other: NodeId, round_trips: u64) -> Reach {
        let simulation = self.run.simulation();
        if asker == other {
            return Reach::Surely;
        }
        if !simulation.can_reach(asker, other) || !simulation.can_reach(other, asker) {
            return Reach::Never;
        }
        let network = simulation.network();
        let links = [network.profile(asker, other), network.profile(other, asker)];
        let [out, back] =
            links.map(|link| link.delay.tail_latency().scaled(network.latency_percent));
        let longest_wait = (out + back) * round_trips;
        let is_sure = links.iter().all(|link| link.loss.is_never())
            && longest_wait < self.view.settings.timeout
            && simulation.believes_up(asker, other);
        if is_sure {
            Reach::Surely
        } else {
            Reach::Perhaps
        }
    }
}

/// Returns true if a member of a replica set is ready, and cannot be loading a full copy.
fn has_loaded_data(replica: &ReplicaView, policy: &PrimaryPolicy) -> bool {
    replica.member.as_ref().is_some_and(|member| {
        let may_be_loading = matches!(member.link, ConnectionState::Connecting { .. })
            && policy.sync_duration > SimDuration::ZERO;
        member.state == MemberState::Ready && !may_be_loading
    })
}

/// Returns true if a member of a replica set is connected to its primary, and has its whole log.
fn is_caught_up(replica: &ReplicaView) -> bool {
    replica.member.as_ref().is_some_and(|member| {
        member.behind == Some(0) && matches!(member.link, ConnectionState::Up { .. })
    })
}

fn is_database_running(replica: &ReplicaView) -> bool {
    let server = replica.sql.as_ref();
    server.is_some_and(|server| server.process == ProcessState::Running)
}

fn is_sql_standby(replica: &ReplicaView) -> bool {
    let server = replica.sql.as_ref();
    server.is_some_and(|server| server.role == SqlRole::Standby)
}

fn is_streaming(replica: &ReplicaView) -> bool {
    replica
        .sql
        .as_ref()
        .is_some_and(|server| server.receiver == ReceiverState::Streaming && server.fault.is_none())
}

/// Returns the verdict on which all agree, unless one of them is uncertain.
fn unanimous(mut verdicts: impl Iterator<Item = Option<bool>>) -> Option<bool> {
    let first = verdicts.next()??;
    verdicts
        .all(|verdict| verdict == Some(first))
        .then_some(first)
}
