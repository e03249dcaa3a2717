//! The random choices of a story, and the ways in which they can be made smaller.

use std::slice;

use laggard_sim::{
    RandomPurpose, RandomStream, Seed, SimDuration,
    scenario::{EpisodeKind, StoryRules},
};
use serde_json::Value;

use super::{
    name::{AimedStory, Plot, StoryId},
    script::ScriptWriter,
};

/// The values of all writes, which the screen paints in their own colours.
pub(super) const COLORS: [&str; 24] = [
    "green", "red", "blue", "yellow", "purple", "white", "orange", "cyan", "pink", "brown", "gray",
    "olive", "teal", "magenta", "gold", "lime", "navy", "black", "maroon", "silver", "violet",
    "indigo", "coral", "salmon",
];
/// This many of the first colours are easy to tell apart, so every story begins with them.
const DISTINCT_COLORS: usize = 8;
/// The last count takes a counter from one digit to two.
const COUNTS: [usize; 4] = [1, 2, 3, 12];
const WAITS: [SimDuration; 5] = [
    SimDuration::secs(3),
    SimDuration::secs(12),
    SimDuration::secs(40),
    SimDuration::secs(90),
    SimDuration::secs(400),
];
/// The counts and waits that an aimed episode takes in turn.
const AIMED_EXTENTS: [(usize, SimDuration); 3] = [
    (COUNTS[0], WAITS[2]),
    (COUNTS[1], WAITS[1]),
    (COUNTS[3], WAITS[0]),
];

#[derive(Debug, Clone)]
pub(super) struct StoryPlan {
    pub(super) id: StoryId,
    /// The seed of the run.
    pub(super) seed: Seed,
    pub(super) replicas: usize,
    /// The index among the stage's networks.
    pub(super) network: usize,
    /// The values in the order of their use, which no comparison of values can predict.
    pub(super) colors: Vec<&'static str>,
    pub(super) episodes: Vec<Episode>,
}

#[derive(Debug, Clone)]
pub(super) struct Episode {
    pub(super) kind: EpisodeKind,
    /// How much happens, such as the number of writes or of rounds. It is at least 1.
    pub(super) count: usize,
    /// How long a partition or a quiet period lasts.
    pub(super) wait: SimDuration,
    /// False if the reads that only confirm what the cards show are left out.
    pub(super) has_reads: bool,
    /// The index of the replica that has the first role, or `None` if the roles are drawn.
    pub(super) turn: Option<usize>,
    /// The source of all other choices.
    pub(super) random: RandomStream,
}

impl StoryPlan {
    pub(super) fn draw(rules: &StoryRules, networks: usize, number: u64) -> Self {
        let stream =
            |index: usize| Seed(number).stream(RandomPurpose::Prediction, [0, index as u64]);
        let mut random = stream(0);
        let sizes = rules.replicas.len();
        let turn = usize::try_from(number % (sizes * networks) as u64).unwrap_or_default();
        let replicas = rules.replicas[turn % sizes];
        // A long wait costs many calls, so only every second story of a small cluster has the longest.
        let waits = match replicas {
            ..=3 if (number / sizes as u64).is_multiple_of(2) => &WAITS[4..],
            ..=3 => &WAITS[..4],
            _ => &WAITS[..3],
        };

        let mut episodes = Vec::new();
        for (index, &kind) in rules.episodes.iter().enumerate() {
            if kind.min_replicas() <= replicas {
                episodes.push(Episode {
                    kind,
                    count: COUNTS[random.index(COUNTS.len())],
                    wait: waits[random.index(waits.len())],
                    has_reads: true,
                    turn: None,
                    random: stream(index + 1),
                });
            }
        }
        Self {
            id: StoryId::Random(number),
            seed: Seed(random.below(1_000_000)),
            replicas,
            network: turn / sizes,
            colors: draw_colors(&mut random),
            episodes: shuffled(episodes, &mut random),
        }
    }

    /// Returns the plan that has only one episode of `kind`, at the replica with the index `turn`.
    /// Counts, waits and networks change from turn to turn.
    pub(super) fn aim(kind: EpisodeKind, turn: usize, replicas: usize, networks: usize) -> Self {
        let seed = Seed(turn as u64);
        let mut random = seed.stream(RandomPurpose::Prediction, [1, 0]);
        let colors = draw_colors(&mut random);
        let (count, wait) = AIMED_EXTENTS[turn % AIMED_EXTENTS.len()];
        Self {
            id: StoryId::Aimed(AimedStory {
                plot: Plot::Episode(kind),
                turn,
            }),
            seed,
            replicas,
            network: turn % networks,
            colors,
            episodes: vec![Episode {
                kind,
                count,
                wait,
                has_reads: true,
                turn: Some(turn),
                random,
            }],
        }
    }

    pub(super) fn with_episodes(&self, episodes: &[Episode]) -> Self {
        Self {
            episodes: episodes.to_vec(),
            ..self.clone()
        }
    }

    /// Returns the same story with other delays. Variant 0 is the story itself.
    pub(super) fn reseeded(&self, variant: u64) -> Self {
        Self {
            seed: Seed(self.seed.0 ^ variant),
            ..self.clone()
        }
    }

    /// Returns the index of the episode that has this step of the script. `None` is the end of the run.
    pub(super) fn episode_of_step(&self, step: Option<usize>) -> usize {
        let mut script = ScriptWriter::new(self.replicas, self.colors.clone(), Value::Null);
        for (index, episode) in self.episodes.iter().enumerate() {
            episode.write(&mut script);
            if step.is_some_and(|step| step < script.steps().len()) {
                return index;
            }
        }
        self.episodes.len() - 1
    }

    /// Returns the plans that are smaller in one respect, with the largest savings first.
    pub(super) fn smaller_plans(&self, rules: &StoryRules) -> Vec<Self> {
        let mut plans = Vec::new();
        if self.episodes.len() > 1 {
            for episode in &self.episodes {
                plans.push(self.with_episodes(slice::from_ref(episode)));
            }
        }
        if self.episodes.len() > 2 {
            for index in (0..self.episodes.len()).rev() {
                let mut episodes = self.episodes.clone();
                episodes.remove(index);
                plans.push(self.with_episodes(&episodes));
            }
        }
        for &replicas in &rules.replicas {
            let fits = |episode: &Episode| episode.kind.min_replicas() <= replicas;
            if replicas < self.replicas && self.episodes.iter().all(fits) {
                plans.push(Self {
                    replicas,
                    ..self.clone()
                });
            }
        }
        plans.extend((0..self.network).map(|network| Self {
            network,
            ..self.clone()
        }));
        for (index, episode) in self.episodes.iter().enumerate() {
            for smaller in episode.smaller_episodes() {
                let mut episodes = self.episodes.clone();
                episodes[index] = smaller;
                plans.push(self.with_episodes(&episodes));
            }
        }
        plans
    }
}

impl Episode {
    fn smaller_episodes(&self) -> Vec<Self> {
        let mut episodes = Vec::new();
        for wait in WAITS.into_iter().filter(|wait| *wait < self.wait) {
            episodes.push(Self {
                wait,
                ..self.clone()
            });
        }
        for count in COUNTS.into_iter().filter(|count| *count < self.count) {
            episodes.push(Self {
                count,
                ..self.clone()
            });
        }
        if self.has_reads {
            episodes.push(Self {
                has_reads: false,
                ..self.clone()
            });
        }
        episodes
    }
}

fn draw_colors(random: &mut RandomStream) -> Vec<&'static str> {
    let mut colors = shuffled(COLORS, random);
    colors.sort_by_key(|color| !COLORS[..DISTINCT_COLORS].contains(color));
    colors
}

/// Returns `items` in a random order, which no update of a library can change.
pub(super) fn shuffled<T>(items: impl IntoIterator<Item = T>, random: &mut RandomStream) -> Vec<T> {
    let mut result = Vec::new();
    for item in items {
        result.insert(random.index(result.len() + 1), item);
    }
    result
}
