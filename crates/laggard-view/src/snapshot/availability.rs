//! Whether the clients on one side of a partition can still write and read, and at which replicas.
//!
//! The simulation tries both on a copy of itself, at most once for each snapshot. The result is not
//! carried over to later snapshots, because a failover changes it without any command.

use laggard_sim::{
    NodeId, OperationOutcome,
    action::{
        ConsistencyLevel, Membership, OperationKind, Protocol, ReadConsistency, ReadPreference,
        quorum,
    },
    protocol::ReplicaRole,
};

use crate::snapshot::MaskedSnapshot;

/// A probe performs at most this many steps, because the user waits for the next frame.
const MAX_PROBE_STEPS: usize = 4_000;
/// With more copies of a key, even a short probe would delay the frame.
const MAX_COPIES: usize = 128;
/// On a side of up to this many replicas, every replica is probed.
const MAX_FULLY_PROBED: usize = 5;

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

/// What a label says about a side, apart from what the side can do.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Basis {
    /// Both levels are a majority of all copies.
    Quorum(CopyCount),
    /// The levels count copies in another way.
    Copies(CopyCount),
    /// A primary waits for a majority, and not for all. The side has a primary, or lacks a majority.
    Majority(CopyCount),
    /// The side has a running primary.
    Primary,
    /// The side has no running primary.
    NoPrimary,
    /// The side has a majority, but has not elected a leader yet.
    NoLeader,
    /// A partition divides a chain.
    Chain,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct CopyCount {
    /// The running replicas of the key on this side.
    here: usize,
    total: usize,
}

impl CopyCount {
    fn is_majority(self) -> bool {
        self.here * 2 > self.total
    }
}

/// What a probe has found out about one replica, or about a whole side, from worst to best.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum ProbeResult {
    Failed,
    /// The probe ended before the answer came, or the replicas of a side gave different results.
    Uncertain,
    Served,
}

impl ProbeResult {
    fn of(answer: Option<&OperationOutcome>) -> Self {
        match answer {
            Some(outcome) if is_served(outcome) => Self::Served,
            Some(_) => Self::Failed,
            None => Self::Uncertain,
        }
    }
}

/// One side of the partitions, with the result of its probes.
#[derive(Debug)]
pub(crate) struct ProbedSide {
    replicas: Vec<NodeId>,
    /// The replicas that were probed.
    contacts: Vec<NodeId>,
    /// The result of a write at each of `contacts`.
    writes: Vec<ProbeResult>,
    /// The result of a read at each of `contacts`.
    reads: Vec<ProbeResult>,
}

impl SideAvailability {
    /// Returns labels for the side, from the longest to the shortest. A shorter label leaves out
    /// whole facts. What the side cannot do is in capitals.
    pub fn forms(&self) -> Vec<String> {
        let abilities: &[&str] = match (self.can_write, self.can_read) {
            (true, true) => &["available: can write and read", "available"],
            (true, false) => &["can write, NO READS", "NO READS"],
            (false, true) => &["can read, NO WRITES", "NO WRITES"],
            (false, false) => &["NO WRITES OR READS", "NO ACCESS"],
        };
        let counted = |count: CopyCount| format!("{} of {}", count.here, count.total);
        let (subject, abilities) = match self.basis {
            // A sloppy quorum works without a majority of the copies.
            Basis::Quorum(count) if count.is_majority() && self.can_write && self.can_read => {
                (Some(counted(count)), &["a quorum"][..])
            }
            Basis::Quorum(count) if !count.is_majority() && !self.can_read => {
                (Some(counted(count)), &["NO QUORUM"][..])
            }
            Basis::Majority(count) if count.is_majority() && self.can_write && self.can_read => (
                Some(counted(count)),
                &["a majority, available", "a majority"][..],
            ),
            Basis::Quorum(_) | Basis::Copies(_) | Basis::Majority(_)
                if self.can_write && self.can_read =>
            {
                (None, abilities)
            }
            Basis::Quorum(count) | Basis::Copies(count) | Basis::Majority(count) => {
                (Some(counted(count)), abilities)
            }
            Basis::Primary | Basis::Chain => (None, abilities),
            // A replica is about to take over, or accepts writes without leading.
            Basis::NoPrimary | Basis::NoLeader if self.can_write => (None, abilities),
            Basis::NoLeader => (Some("no leader".to_owned()), abilities),
            Basis::NoPrimary => (Some("no primary".to_owned()), abilities),
        };
        let longest = subject.map(|subject| format!("{subject}: {}", abilities[0]));
        let shorter = abilities.iter().map(ToString::to_string);
        longest.into_iter().chain(shorter).collect()
    }
}

impl MaskedSnapshot {
    /// Returns what a client on the side of `node` can do now. Returns `None` if that is uncertain,
    /// or if it could give away the answer to a question.
    pub fn side_availability(&self, node: NodeId) -> Option<SideAvailability> {
        // A cache answers some reads by itself, and the copies cannot be counted while the members
        // change.
        if self.script.has_question() || self.view.transfer.is_some() || self.has_cache() {
            return None;
        }
        let side = self.probed_side(node)?;
        let [write, read] = [&side.writes, &side.reads].map(|results| self.judge_side(results));
        if [write, read].contains(&ProbeResult::Uncertain) {
            return None;
        }
        Some(SideAvailability {
            can_write: write == ProbeResult::Served,
            can_read: read == ProbeResult::Served,
            basis: self.basis_of(&side.replicas),
        })
    }

    /// Returns the replicas of `side` that are the most likely to serve an operation on the focused
    /// key, in order. There is at least one. The probes behind [`Self::side_availability`] decide,
    /// so these replicas do what the side's label promises.
    pub fn best_contacts(&self, side: &[NodeId], kind: OperationKind) -> Vec<NodeId> {
        let mut candidates = self.possible_contacts(side);
        candidates.retain(|node| !self.view.settings.is_index(*node));
        if candidates.is_empty() {
            return side.to_vec();
        }

        let primary = self.view.settings.primary();
        let prefers_leader = kind == OperationKind::Write
            || primary.is_some_and(|policy| policy.reads_from == ReadPreference::Primary);
        let probed = self.probed_side(side[0]);
        let rank = |node: NodeId| {
            let result = probed.and_then(|probed| self.expected_result(probed, node, kind));
            let is_leader = self
                .view
                .replica(node)
                .role
                .is_some_and(ReplicaRole::is_leader);
            (
                result.unwrap_or(ProbeResult::Uncertain),
                prefers_leader && is_leader,
            )
        };
        let best = candidates.iter().copied().map(rank).max();
        candidates.retain(|node| Some(rank(*node)) == best);
        candidates
    }

    /// Returns the result of the probe at `node`, or else at the replica that stands for it.
    fn expected_result(
        &self,
        side: &ProbedSide,
        node: NodeId,
        kind: OperationKind,
    ) -> Option<ProbeResult> {
        let contacts = || side.contacts.iter();
        let index = contacts()
            .position(|contact| *contact == node)
            .or_else(|| contacts().position(|contact| self.are_alike(*contact, node)))?;
        Some(match kind {
            OperationKind::Write => side.writes[index],
            OperationKind::Read => side.reads[index],
        })
    }

    fn probed_side(&self, node: NodeId) -> Option<&ProbedSide> {
        let sides = self.focus.probed_sides.get_or_init(|| self.probe_sides());
        sides.iter().find(|side| side.replicas.contains(&node))
    }

    fn probe_sides(&self) -> Vec<ProbedSide> {
        let copies = usize::from(self.view.settings.copies);
        // A user's program must not run during a frame.
        if copies > MAX_COPIES || self.view.runs_program() {
            return Vec::new();
        }
        let sides = self
            .view
            .divide_by_walls(&self.node_ids().collect::<Vec<_>>());
        let contacts: Vec<_> = sides
            .iter()
            .map(|side| self.choose_contacts(side))
            .collect();
        // Each probe may send a message to every copy before its first step.
        let messages = contacts.iter().flatten().count() * copies;
        if messages > MAX_PROBE_STEPS {
            return Vec::new();
        }

        let writes = self.probe(&contacts, OperationKind::Write);
        // A side gets a label only if both results are certain, so the reads need no probe.
        if writes
            .iter()
            .all(|results| self.judge_side(results) == ProbeResult::Uncertain)
        {
            return Vec::new();
        }
        let reads = self.probe(&contacts, OperationKind::Read);
        let results = writes.into_iter().zip(reads);
        sides
            .into_iter()
            .zip(contacts)
            .zip(results)
            .map(|((replicas, contacts), (writes, reads))| ProbedSide {
                replicas,
                contacts,
                writes,
                reads,
            })
            .collect()
    }

    /// Returns the replicas of a side that a client would ask: the owners of the key, or any serving
    /// replicas if the side has no owner.
    fn possible_contacts(&self, side: &[NodeId]) -> Vec<NodeId> {
        let mut candidates = self.serving_owners(side);
        if candidates.is_empty() {
            candidates.extend(side.iter().filter(|node| self.serves_clients(**node)));
        }
        candidates
    }

    /// Returns the replicas of a side that a probe asks. On a large side, one replica stands for all
    /// that [are like it](Self::are_alike). A replica with a cut link is always asked, because its
    /// result may differ.
    fn choose_contacts(&self, side: &[NodeId]) -> Vec<NodeId> {
        let candidates = self.possible_contacts(side);
        if candidates.len() <= MAX_FULLY_PROBED {
            return candidates;
        }

        let cuts = self
            .view
            .partitions
            .iter()
            .filter_map(|cut| cut.shape.single_link());
        let cut_ends: Vec<NodeId> = cuts.flat_map(<[NodeId; 2]>::from).collect();
        let (cut, whole): (Vec<_>, Vec<_>) = candidates
            .into_iter()
            .partition(|node| cut_ends.contains(node));
        let mut contacts = Vec::new();
        for node in whole {
            if !contacts.iter().any(|other| self.are_alike(*other, node)) {
                contacts.push(node);
            }
        }
        contacts.extend(cut);
        contacts
    }

    /// Returns true if two replicas have the same zone and the same role.
    fn are_alike(&self, one: NodeId, other: NodeId) -> bool {
        let zone_and_role = |node| (self.view.zone_of(node), self.view.replica(node).role);
        zone_and_role(one) == zone_and_role(other)
    }

    /// Returns for each side whether each of its `contacts` serves an operation. The sides cannot
    /// affect each other, so they share one copy of the simulation.
    fn probe(&self, contacts: &[Vec<NodeId>], kind: OperationKind) -> Vec<Vec<ProbeResult>> {
        let simulation = self.run.simulation();
        // On a lossy network, only an answer that needs no message is certain.
        let is_lossy = simulation
            .network()
            .profiles()
            .iter()
            .any(|link| !link.loss.is_never());
        let max_steps = if is_lossy { 0 } else { MAX_PROBE_STEPS };
        let answers = simulation.probe(&contacts.concat(), self.focus.key, kind, max_steps);

        let mut results = answers
            .iter()
            .map(|answer| ProbeResult::of(answer.as_ref()));
        contacts
            .iter()
            .map(|side| results.by_ref().take(side.len()).collect())
            .collect()
    }

    /// Returns the result for a side from those of its replicas.
    fn judge_side(&self, results: &[ProbeResult]) -> ProbeResult {
        // Clients look for the leader, so one replica that serves them is enough. In a leaderless
        // cluster they may use any replica, so all must give the same result.
        let has_leader = !self.view.settings.protocol.has_no_leader();
        if has_leader && results.contains(&ProbeResult::Served) {
            ProbeResult::Served
        } else {
            unanimous(results)
        }
    }

    fn basis_of(&self, side: &[NodeId]) -> Basis {
        let settings = &self.view.settings;
        // An index is part of no quorum.
        let is_counted = |node: &NodeId| !settings.is_index(*node);
        let mut serving = self.serving_owners(side);
        serving.retain(is_counted);
        let has_leader = !self.view.leaders_among(&serving).is_empty();
        let owners = self.run.simulation().owners(self.focus.key);
        let count = CopyCount {
            here: serving.len(),
            total: owners.filter(is_counted).count(),
        };
        let is_majority = |level: ConsistencyLevel| {
            !level.needs_zones() && level.required(settings.copies) == quorum(settings.copies)
        };
        match &settings.protocol {
            Protocol::Leaderless(_)
                if is_majority(settings.write_level) && is_majority(settings.read_level) =>
            {
                Basis::Quorum(count)
            }
            Protocol::Leaderless(_) | Protocol::Program(_) => Basis::Copies(count),
            Protocol::Primary(policy) if policy.regions.is_some() => {
                let has_strong_reads =
                    settings.read_level.freshness() == Some(ReadConsistency::Strong);
                if count.is_majority() && !has_leader {
                    Basis::NoLeader
                } else if has_strong_reads && settings.has_consensus() {
                    Basis::Quorum(count)
                } else {
                    Basis::Copies(count)
                }
            }
            Protocol::Primary(_)
                if is_majority(settings.write_level)
                    && count.total > 2
                    && (has_leader || !count.is_majority()) =>
            {
                Basis::Majority(count)
            }
            Protocol::Primary(_) | Protocol::Sql(_) if has_leader => Basis::Primary,
            Protocol::Primary(_) | Protocol::Sql(_) => Basis::NoPrimary,
            Protocol::Chain(_) => Basis::Chain,
        }
    }

    /// Returns the replicas of `side` that hold the focused key and serve clients.
    fn serving_owners(&self, side: &[NodeId]) -> Vec<NodeId> {
        let simulation = self.run.simulation();
        let is_serving_owner = |node: &NodeId| {
            self.serves_clients(*node) && simulation.is_owner(*node, self.focus.key)
        };
        side.iter().copied().filter(is_serving_owner).collect()
    }

    fn serves_clients(&self, node: NodeId) -> bool {
        self.view.is_up(node) && self.view.replica(node).membership == Membership::Member
    }
}

/// Returns true if a probe was served. Its client has read nothing, so a store with revisions
/// rejects its write, but would accept one that names the current revision.
fn is_served(outcome: &OperationOutcome) -> bool {
    outcome.is_ok() || matches!(outcome, OperationOutcome::RevisionConflict)
}

/// Returns the result on which all agree, or else `Uncertain`.
fn unanimous(results: &[ProbeResult]) -> ProbeResult {
    match results {
        [first, others @ ..] if others.iter().all(|other| other == first) => *first,
        _ => ProbeResult::Uncertain,
    }
}
