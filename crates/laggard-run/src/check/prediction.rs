//! Predicts how stale a read will be, by the time since a write: probabilistically bounded staleness, by Monte Carlo
//! simulation over the present delays of the links.
//!
//! The model is WARS of Bailis, Venkataraman, Franklin, Hellerstein and Stoica, "Probabilistically Bounded Staleness for
//! Practical Partial Quorums", VLDB 2012, §5. For each replica it draws four delays: of the write to the replica (W), its
//! acknowledgement (A), a read to the replica (R), and the answer (S). The write is acknowledged once enough W + A have
//! passed for its level. A later read misses it if the write had reached none of the replicas that answer first.
//!
//! Unlike the paper, writer and reader each coordinate from a random replica, and messages from a replica to itself take no
//! time. With a workload the coordinator is any replica of the cluster, otherwise one that holds the key. Delays and levels
//! are those of the moment. The model leaves out other writes, loss, partitions, crashes, repair, hints, gossip, sessions, and
//! the order of a link.

use laggard_sim::{
    KeyId, NodeId, RandomPurpose, RandomStream, Seed, SharedSort, SimDuration, Simulation,
    action::{CountedReplicas, OperationKind, ReadTargets, RequiredResponses, WritePropagation},
    net::Network,
    protocol::{Placement, is_met, minimal_quorum, needs_replica_coordinator, owners},
};

/// The probability that a read is stale, by the time since the write.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StalenessForecast {
    /// For each trial, sorted: how long after the acknowledgement a read must begin to see the write.
    visible: Vec<SimDuration>,
}

/// A forecast, or the reason why the model does not apply.
pub type ForecastResult = Result<StalenessForecast, ForecastError>;

/// Why the staleness of reads cannot be predicted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ForecastError {
    /// The protocol has a leader.
    #[error("replicas follow a leader here, and the model is of quorums")]
    HasLeader,
    /// Reads go through a cache.
    #[error("reads go through a cache here, and the model is of quorums")]
    HasCache,
    /// Writes spread by gossip only.
    #[error("writes spread only by anti-entropy here, and the model sends them to all replicas")]
    OnlyGossip,
    /// The key holds a CRDT.
    #[error("this key's values merge, so a read is not simply old or new")]
    MergingValue,
    /// The key has more than 128 replicas, or none.
    #[error("too many copies to predict")]
    TooManyCopies,
    /// A hint counts towards the write level.
    #[error("a hint is enough for a write here, and reads do not see hints")]
    HintSuffices,
    /// The read or write level cannot be met.
    #[error("the levels ask for more replicas than hold the key")]
    LevelTooHigh,
}

/// The limits for the number of trials, and about how many delays are drawn in all.
const MAX_TRIALS: usize = 4_000;
const MIN_TRIALS: usize = 500;
const MAX_DRAWS: usize = 400_000;
/// Keys with more copies are not predicted: it would take too long.
const MAX_COPIES: usize = 128;

/// The delays of one replica in one trial.
#[derive(Debug, Clone, Copy)]
struct WarsDelays {
    write: SimDuration,
    acknowledgement: SimDuration,
    read: SimDuration,
    answer: SimDuration,
}

/// The model for one key of a run: its replicas, its possible coordinators, and the responses that they wait for.
#[derive(Debug)]
pub struct CoordinatorModel<'a> {
    simulation: &'a Simulation,
    replicas: Vec<NodeId>,
    quorums: Vec<CoordinatorQuorums>,
    writers: Vec<NodeId>,
    readers: Vec<NodeId>,
}

/// One write and one read of the model.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TrialResult {
    /// How long after the acknowledgement the read must begin to see the write.
    pub visible_after: SimDuration,
    /// How long the read took.
    pub read_latency: SimDuration,
    /// How long the write took.
    pub write_latency: SimDuration,
}

impl<'a> CoordinatorModel<'a> {
    /// The model for `key` with the present settings.
    ///
    /// # Errors
    /// Fails with the reason if the model does not apply.
    pub fn of(simulation: &'a Simulation, key: KeyId) -> Result<Self, ForecastError> {
        let settings = simulation.settings();
        let asks = settings
            .protocol
            .read_targets()
            .ok_or(ForecastError::HasLeader)?;
        if settings.cache.is_some() {
            return Err(ForecastError::HasCache);
        }
        if settings.propagation == WritePropagation::Gossip {
            return Err(ForecastError::OnlyGossip);
        }
        if settings.is_crdt(key) {
            return Err(ForecastError::MergingValue);
        }

        let placement = Placement::new(simulation.topology(), settings);
        let replicas: Vec<NodeId> = owners(placement, key).collect();
        if replicas.is_empty() || replicas.len() > MAX_COPIES {
            return Err(ForecastError::TooManyCopies);
        }
        let quorums = quorums_by_coordinator(simulation, &replicas, asks, placement);
        if quorums
            .iter()
            .any(|quorum| quorum.write.counted == CountedReplicas::AllAndHints)
        {
            return Err(ForecastError::HintSuffices);
        }

        let writers = coordinators(simulation, &replicas, key, OperationKind::Write);
        let readers = coordinators(simulation, &replicas, key, OperationKind::Read);
        Ok(Self {
            simulation,
            replicas,
            quorums,
            writers,
            readers,
        })
    }

    /// Returns N, the number of replicas of the key.
    pub fn copies(&self) -> usize {
        self.replicas.len()
    }

    /// The coordinators of the write and of the read in a trial.
    pub fn coordinators(&self, seed: Seed, trial: u64) -> (NodeId, NodeId) {
        let mut rng = seed.stream(RandomPurpose::Prediction, [trial, 0]);
        (
            self.writers[rng.index(self.writers.len())],
            self.readers[rng.index(self.readers.len())],
        )
    }

    /// Draws the trial with this number.
    ///
    /// # Errors
    /// Fails if a consistency level cannot be met.
    pub fn trial(&self, seed: Seed, trial: u64) -> Result<TrialResult, ForecastError> {
        let network = self.simulation.network();
        let placement = Placement::new(self.simulation.topology(), self.simulation.settings());
        let (writer, reader) = self.coordinators(seed, trial);
        let from = &self.quorums[writer.index()];
        let by = &self.quorums[reader.index()];
        let delays: Vec<(NodeId, WarsDelays)> = self
            .replicas
            .iter()
            .map(|&node| {
                let mut stream =
                    seed.stream(RandomPurpose::Prediction, [trial, u64::from(node.0) + 1]);
                (
                    node,
                    draw_delays(network, writer, reader, node, &mut stream),
                )
            })
            .collect();
        let written = |nodes: &[NodeId]| is_met(from.write, nodes.iter().copied(), placement);
        let answered = |nodes: &[NodeId]| is_met(by.read, nodes.iter().copied(), placement);
        trial_result(&delays, &by.read_targets, written, answered)
            .ok_or(ForecastError::LevelTooHigh)
    }
}

impl StalenessForecast {
    /// Predicts reads of `key` with the present settings.
    ///
    /// # Errors
    /// Fails if the model does not apply.
    pub fn of(simulation: &Simulation, key: KeyId, seed: Seed) -> ForecastResult {
        let model = CoordinatorModel::of(simulation, key)?;
        let trials = (MAX_DRAWS / (4 * model.copies())).clamp(MIN_TRIALS, MAX_TRIALS);
        let visible = (0..trials as u64).map(|trial| Ok(model.trial(seed, trial)?.visible_after));
        let mut visible = visible.collect::<Result<Vec<SimDuration>, ForecastError>>()?;
        visible.sort_unstable();
        Ok(Self { visible })
    }

    /// Returns how many of a thousand reads miss a write if they begin `age` after its
    /// acknowledgement.
    pub fn stale_at(&self, age: SimDuration) -> u64 {
        let fresh = self.visible.partition_point(|after| *after <= age);
        per_mille(
            (self.visible.len() - fresh) as u128,
            self.visible.len() as u128,
        )
    }

    /// Returns how many of a thousand reads miss a write if they begin at a uniformly random age
    /// between `from` and `to`.
    pub fn stale_between(&self, from: SimDuration, to: SimDuration) -> u64 {
        let width = to.saturating_sub(from).as_nanos();
        if width == 0 {
            return self.stale_at(from);
        }
        let missed = |after: &SimDuration| {
            u128::from((*after).clamp(from, to).saturating_sub(from).as_nanos())
        };
        let missed: u128 = self.visible.iter().map(missed).sum();
        per_mille(missed, u128::from(width) * self.visible.len() as u128)
    }
}

/// Draws the delays between `replica` and the coordinators of a write and of a read.
fn draw_delays(
    network: &Network,
    writer: NodeId,
    reader: NodeId,
    replica: NodeId,
    stream: &mut RandomStream,
) -> WarsDelays {
    let mut delay = |from, to| draw_delay(network, from, to, stream);
    WarsDelays {
        write: delay(writer, replica),
        acknowledgement: delay(replica, writer),
        read: delay(reader, replica),
        answer: delay(replica, reader),
    }
}

fn draw_delay(
    network: &Network,
    from: NodeId,
    to: NodeId,
    stream: &mut RandomStream,
) -> SimDuration {
    let drawn = network.profile(from, to).delay.sample(stream);
    // Messages from a node to itself take no time.
    if from == to {
        SimDuration::ZERO
    } else {
        drawn.scaled(network.latency_percent)
    }
}

/// The responses that a replica waits for as a coordinator.
#[derive(Debug)]
struct CoordinatorQuorums {
    write: RequiredResponses,
    read: RequiredResponses,
    /// The replicas that it asks for a read.
    read_targets: Vec<NodeId>,
}

/// All possible coordinators, each equally likely.
fn coordinators(
    simulation: &Simulation,
    replicas: &[NodeId],
    key: KeyId,
    operation: OperationKind,
) -> Vec<NodeId> {
    let scenario = simulation.scenario();
    if scenario.workload.is_none() {
        return replicas.to_vec();
    }
    let members = simulation.member_ids();
    if !needs_replica_coordinator(simulation.settings(), key, operation) {
        return members.collect();
    }
    members
        .map(|asked| nearest_replica(asked, replicas, simulation))
        .collect()
}

/// Returns the replica to which `asked` forwards a request: itself, or else one in its zone, or
/// else the first.
fn nearest_replica(asked: NodeId, replicas: &[NodeId], simulation: &Simulation) -> NodeId {
    if replicas.contains(&asked) {
        return asked;
    }
    let zone = |node: NodeId| simulation.topology().zone_of(node);
    let nearest = replicas
        .iter()
        .copied()
        .min_by_key(|node| zone(*node) != zone(asked));
    nearest.unwrap_or(asked)
}

/// Returns the quorums for each replica of the cluster in the role of coordinator.
fn quorums_by_coordinator(
    simulation: &Simulation,
    replicas: &[NodeId],
    asks: ReadTargets,
    placement: Placement<'_>,
) -> Vec<CoordinatorQuorums> {
    (0..simulation.replicas().len())
        .map(|index| quorums_at(NodeId::at(index), simulation, replicas, asks, placement))
        .collect()
}

fn quorums_at(
    here: NodeId,
    simulation: &Simulation,
    replicas: &[NodeId],
    asks: ReadTargets,
    placement: Placement<'_>,
) -> CoordinatorQuorums {
    let settings = simulation.settings();
    let zone = |node: NodeId| simulation.topology().zone_of(node);
    let read = settings.block_for(settings.read_level, zone(here));
    let mut near = replicas.to_vec();
    near.shared_sort_by_key(|node| (*node != here, zone(*node) != zone(here)));
    let read_targets = match asks {
        ReadTargets::All => near,
        ReadTargets::Exactly => minimal_quorum(read, &near, placement),
    };
    CoordinatorQuorums {
        write: settings.block_for(settings.write_level, zone(here)),
        read,
        read_targets,
    }
}

/// Returns `part` as thousandths of `all`. The result is rounded, but is at least 1 if `part` is
/// not zero.
fn per_mille(part: u128, all: u128) -> u64 {
    let share = (part * 1_000 + all / 2).checked_div(all).unwrap_or(0);
    u64::try_from(share)
        .unwrap_or(1_000)
        .max(u64::from(part > 0))
}

/// A read sees the write if one of the replicas that answer in time gets the write before the read. `None` if a level
/// cannot be met.
fn trial_result(
    delays: &[(NodeId, WarsDelays)],
    asked: &[NodeId],
    written: impl Fn(&[NodeId]) -> bool,
    answered: impl Fn(&[NodeId]) -> bool,
) -> Option<TrialResult> {
    let by_time = |mut of: Vec<(SimDuration, NodeId)>| {
        of.sort_unstable();
        of.into_iter()
            .unzip::<SimDuration, NodeId, Vec<SimDuration>, Vec<NodeId>>()
    };
    // The smallest number of responses that meets a level. More responses never hurt, so a binary
    // search finds it.
    let count_needed = |nodes: &[NodeId], met: &dyn Fn(&[NodeId]) -> bool| {
        met(nodes).then(|| {
            let counts: Vec<usize> = (0..=nodes.len()).collect();
            counts.partition_point(|count| !met(&nodes[..*count]))
        })
    };
    let round = |legs: &WarsDelays| legs.write + legs.acknowledgement;
    let (times, nodes) = by_time(
        delays
            .iter()
            .map(|(node, legs)| (round(legs), *node))
            .collect(),
    );
    let count = count_needed(&nodes, &written)?;
    let acknowledged = count
        .checked_sub(1)
        .map_or(SimDuration::ZERO, |last| times[last]);
    let reply = |legs: &WarsDelays| legs.read + legs.answer;
    let replies = delays.iter().filter(|(node, _)| asked.contains(node));
    let (times, nodes) = by_time(replies.map(|(node, legs)| (reply(legs), *node)).collect());
    let count = count_needed(&nodes, &answered)?;
    let responders = delays
        .iter()
        .filter(|(node, _)| nodes[..count].contains(node));
    let lag = |legs: &WarsDelays| {
        legs.write
            .saturating_sub(legs.read)
            .saturating_sub(acknowledged)
    };
    let visible_after = responders.map(|(_, legs)| lag(legs)).min()?;
    Some(TrialResult {
        visible_after,
        read_latency: times[count - 1],
        write_latency: acknowledged,
    })
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use laggard_sim::{
        Probability,
        action::{
            ConsistencyLevel,
            ConsistencyLevel::{All, One, Quorum, Two},
            ReplicationFactor,
        },
        net::{LatencyDistribution, LinkChange, LinkProfile, LinkSelector},
        scenario::{Scenario, WorkloadSpec},
    };

    use super::*;

    fn predicted(
        replicas: usize,
        levels: (ConsistencyLevel, ConsistencyLevel),
        delay: LatencyDistribution,
    ) -> StalenessForecast {
        let mut scenario = Scenario::with_replicas(replicas);
        scenario.network = Network::new(replicas, LinkProfile::plain(delay));
        (scenario.settings.write_level, scenario.settings.read_level) = levels;
        let simulation = Simulation::new(Arc::new(scenario), Seed(1));
        StalenessForecast::of(&simulation, KeyId(0), Seed(1)).expect("quorums")
    }

    #[test]
    fn a_fixed_delay_leaves_the_reader_at_another_replica_stale_until_it_is_over() {
        let delay = || LatencyDistribution::Fixed(SimDuration::millis(200));
        let one = predicted(3, (One, One), delay());
        // Two of three readers are at another replica than the writer. The tolerance is three
        // standard deviations, or 22 in a thousand.
        assert!(
            one.stale_at(SimDuration::ZERO).abs_diff(667) < 23,
            "{}",
            one.stale_at(SimDuration::ZERO)
        );
        assert_eq!(
            one.stale_at(SimDuration::millis(199)),
            one.stale_at(SimDuration::ZERO)
        );
        assert_eq!(one.stale_at(SimDuration::millis(200)), 0);
        let half = one.stale_between(SimDuration::ZERO, SimDuration::millis(400));
        assert!(
            half.abs_diff(one.stale_at(SimDuration::ZERO) / 2) <= 1,
            "{half}"
        );
        // The acknowledgement from a second replica takes longer than the write needs to reach the
        // third replica.
        assert_eq!(
            predicted(3, (Two, One), delay()).stale_at(SimDuration::ZERO),
            0
        );
    }

    /// One of the four replicas holds no copy, and only its links are slow. A workload uses it as a
    /// coordinator as often as the others.
    #[test]
    fn whoever_a_workload_asks_coordinates_though_it_holds_no_copy() {
        let mut scenario = Scenario::with_replicas(4);
        scenario.network = Network::new(
            4,
            LinkProfile::plain(LatencyDistribution::Fixed(SimDuration::millis(1))),
        );
        scenario.settings.set_copies(&ReplicationFactor::InAll(3));
        scenario.settings.write_level = One;
        scenario.settings.read_level = One;
        let copies: Vec<NodeId> = Simulation::new(Arc::new(scenario.clone()), Seed(1))
            .owners(KeyId(0))
            .collect();
        let other = (0..4)
            .map(NodeId)
            .find(|node| !copies.contains(node))
            .expect("three of four");
        for to in copies {
            let slow = LinkChange::Delay(LatencyDistribution::Exponential {
                mean: SimDuration::secs(1),
            });
            scenario
                .network
                .change(LinkSelector::OneWay { from: other, to }, &slow);
        }
        let stale = |scenario: &Scenario| {
            let simulation = Simulation::new(Arc::new(scenario.clone()), Seed(1));
            StalenessForecast::of(&simulation, KeyId(0), Seed(1))
                .expect("quorums")
                .stale_at(SimDuration::millis(100))
        };
        assert_eq!(stale(&scenario), 0, "by hand at the copies");
        scenario.workload = Some(WorkloadSpec {
            mean_interval: SimDuration::secs(1),
            reads: Probability::NEVER,
            keys: vec![KeyId(0)],
            skew: 0.0,
            stop_at: None,
            max_operations: None,
        });
        assert!(stale(&scenario) > 50, "{}", stale(&scenario));
    }

    #[test]
    fn overlapping_quorums_are_never_stale() {
        let delay = || LatencyDistribution::Exponential {
            mean: SimDuration::millis(50),
        };
        for levels in [(Quorum, Quorum), (One, All), (All, One)] {
            assert_eq!(
                predicted(5, levels, delay()).stale_at(SimDuration::ZERO),
                0,
                "{levels:?}"
            );
        }
        let partial = predicted(5, (One, One), delay());
        assert!(
            partial.stale_at(SimDuration::ZERO) > 300,
            "{}",
            partial.stale_at(SimDuration::ZERO)
        );
    }

    /// Uses the paper's LNKD-SSD latencies with N = 3, R = W = 1 and only remote replicas.
    /// According to the paper, 99.9 % of reads are fresh after 1.85 ms. An unbiased recomputation
    /// with sixteen million trials gives 1.97 ms (Bailis et al., VLDB 2012, §5;
    /// `docs/staleness.md#the-model`).
    #[test]
    fn the_time_to_visibility_of_the_paper_comes_out() {
        let share = |millionths| Probability::new(millionths).expect("a share");
        let parts = [
            (
                share(912_200),
                LatencyDistribution::Pareto {
                    scale: SimDuration(235_000),
                    shape: 10.0,
                },
            ),
            (
                share(87_800),
                LatencyDistribution::Exponential {
                    mean: SimDuration(602_410),
                },
            ),
        ];
        let delay = LatencyDistribution::Mixture(parts.into());
        let replicas: Vec<NodeId> = (0..3).map(NodeId).collect();
        let one = |nodes: &[NodeId]| !nodes.is_empty();
        let trials = 200_000_u64;
        let mut visible: Vec<SimDuration> = (0..trials)
            .map(|trial| {
                let legs = replicas.iter().map(|node| {
                    let stream =
                        &mut Seed(7).stream(RandomPurpose::Prediction, [trial, u64::from(node.0)]);
                    let mut draw = || delay.sample(stream);
                    let write = draw();
                    let acknowledgement = draw();
                    let read = draw();
                    let answer = draw();
                    (
                        *node,
                        WarsDelays {
                            write,
                            acknowledgement,
                            read,
                            answer,
                        },
                    )
                });
                trial_result(&legs.collect::<Vec<_>>(), &replicas, one, one)
                    .expect("met")
                    .visible_after
            })
            .collect();
        visible.sort_unstable();
        let micros = visible[visible.len() * 999 / 1_000].0 / 1_000;
        assert!(micros.abs_diff(1_970) < 200, "{micros} µs");
    }

    #[test]
    fn where_the_model_does_not_apply_it_says_why() {
        let mut scenario = Scenario::with_replicas(3);
        scenario.settings.propagation = WritePropagation::Gossip;
        let simulation = Simulation::new(Arc::new(scenario), Seed(1));
        assert!(
            StalenessForecast::of(&simulation, KeyId(0), Seed(1))
                .is_err_and(|why| why.to_string().contains("anti-entropy"))
        );
    }
}
