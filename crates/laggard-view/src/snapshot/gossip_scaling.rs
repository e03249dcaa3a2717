//! Measures how many rounds the gossip of a run would need in clusters of other sizes.

use std::sync::Arc;

use laggard_sim::{
    ClientId, EventKind, Fact, KeyId, Seed, SimDuration, Simulation,
    action::{
        AntiEntropy, AntiEntropySchedule, ClientOperation, Command, DigestKind, KeyOperation,
        WritePropagation,
    },
    data::Value,
    net::{LatencyDistribution, LinkProfile, Network},
    scenario::Scenario,
};

/// The sizes of the clusters that are tried. Each is four times the one before it.
const SIZES: [usize; 4] = [4, 16, 64, 256];
/// The number of runs of each size.
const SCALING_RUNS: u32 = 10;
/// The number of rounds after which a write is no longer followed.
pub(crate) const MAX_ROUNDS: u64 = 40;

/// The rounds that a write needs to reach a whole cluster.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct ClusterRounds {
    /// The size of the cluster.
    pub replicas: usize,
    /// The mean number of rounds over ten runs.
    pub rounds: f64,
}

/// The settings that the other clusters take from the run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Gossip {
    settings: AntiEntropy,
    latency: SimDuration,
}

/// The rounds of all sizes, for the settings that were asked about last.
#[derive(Debug, Default)]
pub(crate) struct ScalingCache(Option<(Gossip, Vec<ClusterRounds>)>);

impl ScalingCache {
    /// Returns the rounds for each size at which every run has reached all replicas.
    pub(crate) fn get_or_measure(
        &mut self,
        settings: AntiEntropy,
        latency: SimDuration,
    ) -> Vec<ClusterRounds> {
        let gossip = Gossip { settings, latency };
        self.0.take_if(|(known, _)| *known != gossip);
        let (_, rounds) = self.0.get_or_insert_with(|| {
            let measured = SIZES.iter().filter_map(|size| gossip.measure(*size));
            (gossip, measured.collect())
        });
        rounds.clone()
    }
}

impl Gossip {
    /// Returns the mean rounds in a cluster of this size, or `None` if a run misses a replica.
    fn measure(self, replicas: usize) -> Option<ClusterRounds> {
        let scenario = Arc::new(self.scenario(replicas));
        let mut total = 0;
        for seed in 0..SCALING_RUNS {
            let simulation = Simulation::new(Arc::clone(&scenario), Seed(seed.into()));
            total += self.rounds(simulation, replicas)?;
        }
        Some(ClusterRounds {
            replicas,
            rounds: f64::from(total) / f64::from(SCALING_RUNS),
        })
    }

    /// Returns a cluster without faults in which only gossip spreads a write.
    fn scenario(self, replicas: usize) -> Scenario {
        let mut scenario = Scenario::with_replicas(replicas);
        let link = LinkProfile::plain(LatencyDistribution::Fixed(self.latency));
        scenario.network = Network::new(replicas, link);
        scenario.initial = vec![(KeyId(0), Value::Number(0))];
        let peers = scenario.settings.copies - 1;
        scenario.settings.propagation = WritePropagation::Gossip;
        scenario.settings.anti_entropy = AntiEntropySchedule::Periodic(AntiEntropy {
            fan_out: self.settings.fan_out.min(peers),
            digest: DigestKind::Full,
            ..self.settings
        });
        scenario
    }

    /// Writes once, and returns the round in which the last replica stores the write.
    fn rounds(self, mut simulation: Simulation, replicas: usize) -> Option<u32> {
        let mut facts = Vec::new();
        let write =
            ClientOperation::new(ClientId(0), KeyId(0), KeyOperation::write(Value::Number(1)));
        simulation.apply(&Command::Submit(write), &mut facts).ok()?;
        let mut reached = 0;
        loop {
            let is_stored = |fact: &Fact| matches!(fact.kind, EventKind::Stored { .. });
            reached += facts.drain(..).filter(is_stored).count();
            let round = simulation
                .position()
                .time
                .as_nanos()
                .div_ceil(self.settings.every.as_nanos());
            if reached >= replicas {
                return u32::try_from(round).ok();
            }
            if round > MAX_ROUNDS || !simulation.step(&mut facts).ok()? {
                return None;
            }
        }
    }
}
