//! No two features make the screen panic when they meet.
//!
//! Each run aims at one pair of features, among other random actions. With `--nocapture`, the law
//! prints the number of runs in which each pair was active together and each action was reached.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use laggard_testkit::{expect_at_least, programs::Gossip, rng, runs, sample, scenario};
use rand::{RngExt as _, seq::IndexedRandom as _};
use strum::VariantArray;

use super::walk::{Feature, Gesture, RandomUser, Start, Walker};
use crate::tui::{keys::TABLE, state::Toggle};

type Pair = [Feature; 2];

const TURNS: usize = 10;

const PLAIN_CLUSTER: &str = "cluster: {replicas: 3}";
/// In these, a write at the level ALL takes longer than a usual one.
const ASYNCHRONOUS_CLUSTERS: [&str; 7] = [
    PLAIN_CLUSTER,
    "cluster: {replicas: 4, conflicts: siblings, replication: {leaderless: {anti_entropy: {every: 2s}}}}",
    "cluster: {replicas: 3, replication: {primary: {}}}",
    "system: cassandra\ncluster: {replicas: 4}",
    "system: postgres\ncluster: {replicas: 3}",
    "cache: {ttl: 2s}\ncluster: {replicas: 3}",
    "cache: {instances: [web1, web2], broadcast: 500ms}\ncluster: {replicas: 3}",
];
const OTHER_CLUSTERS: [&str; 5] = [
    "cluster: {replicas: 3, replication: {chain: {}}}",
    "system: mongodb\ncluster: {replicas: 3}",
    "system: mysql\ncluster: {replicas: 3}",
    "system: dynamodb\nindex: {name: by-color, lag: 2s}",
    "system: dynamodb-global\ncluster: {replicas: [{name: a, zone: us}, {name: b, zone: eu}]}",
];

/// A program has fixed members, and no level that could make the other run wait.
const IMPOSSIBLE_PAIRS: [Pair; 2] = [
    [Feature::NewMember, Feature::Program],
    [Feature::LaggingComparison, Feature::Program],
];

fn possible_pairs() -> Vec<Pair> {
    let mut pairs = Vec::new();
    for (index, first) in Feature::VARIANTS.iter().enumerate() {
        pairs.extend(
            Feature::VARIANTS[index + 1..]
                .iter()
                .map(|second| [*first, *second]),
        );
    }
    pairs.retain(|pair| !IMPOSSIBLE_PAIRS.contains(pair));
    pairs
}

fn clusters_for(aim: Pair) -> Vec<&'static str> {
    if aim.contains(&Feature::Program) {
        vec![PLAIN_CLUSTER]
    } else if aim.contains(&Feature::LaggingComparison) {
        ASYNCHRONOUS_CLUSTERS.to_vec()
    } else {
        [&ASYNCHRONOUS_CLUSTERS[..], &OTHER_CLUSTERS].concat()
    }
}

fn open(cluster: &str, aim: Pair) -> Start {
    let cache = if cluster.contains("instances") {
        ", cache: web2"
    } else {
        ""
    };
    let mut scenario = scenario(&format!(
        "title: Two features
{cluster}
network: {{latency: 400ms}}
clients: [{{name: ann, at: a}}, {{name: ben, at: b{cache}}}]
script:
  - {{predict: What does Ben read?, choices: {{a: green, b: ~}}}}
  - read: {{by: ben, key: color}}
  - write: {{by: ann, key: color, value: green}}"
    ));
    if aim.contains(&Feature::Program) {
        scenario = scenario
            .with_program(Arc::new(Gossip::default()))
            .expect("it suits a program");
    }
    Start::new(scenario)
}

/// Draws a frame after each turn. Returns the pairs that were active together in one of them.
fn play(user: &mut RandomUser<'_, '_>, aim: Pair) -> BTreeSet<Pair> {
    let mut active = BTreeSet::new();
    for _ in 0..TURNS {
        let gestures = match user.below(12) {
            0..4 => aim.map(Gesture::Use).to_vec(),
            4 => vec![Gesture::Use(aim[0])],
            5 => vec![Gesture::Use(aim[1])],
            6 => vec![Gesture::Use(user.pick(Feature::VARIANTS))],
            7 => vec![Gesture::Wait],
            _ => vec![Gesture::AnyAction; 2],
        };
        for gesture in gestures {
            user.make(gesture);
        }
        user.choose_usual_size();
        user.look();

        let snapshot = user.walker.driver.snapshot();
        let is_active = |pair: &Pair| pair.iter().all(|feature| feature.is_active(&snapshot));
        active.extend(possible_pairs().into_iter().filter(is_active));
    }
    active
}

#[test]
#[expect(
    clippy::print_stderr,
    reason = "the counts show what a long run has covered"
)]
#[ignore = "needs time"]
fn no_pair_of_features_panics() {
    let pairs = possible_pairs();
    let mut runs_by_pair: BTreeMap<Pair, u32> = pairs.iter().map(|pair| (*pair, 0)).collect();
    let mut runs_by_action: BTreeMap<&str, u32> =
        TABLE.iter().map(|entry| (entry.name, 0)).collect();

    let pair_count = u32::try_from(pairs.len()).expect("a small number");
    let mut rng = rng();
    for aim in sample(pairs, 1) {
        for _ in 0..runs(pair_count, 150).div_ceil(pair_count) {
            let mut start = open(clusters_for(aim).choose(&mut rng).expect("a cluster"), aim);
            if rng.random_ratio(1, 3) {
                start.remote = Toggle::On;
            }
            let walked = Walker::walk(&start, &[], |walker| {
                let mut user = RandomUser::new(walker, &mut rng);
                for pair in play(&mut user, aim) {
                    *runs_by_pair.entry(pair).or_default() += 1;
                }
                for name in user.actions {
                    *runs_by_action.entry(name).or_default() += 1;
                }
            });
            walked.unwrap_or_else(|report| panic!("{aim:?}: {report}"));
        }
    }

    eprintln!("Runs by pair: {runs_by_pair:?}\nRuns by action: {runs_by_action:?}");
    for (pair, count) in runs_by_pair {
        expect_at_least(count, 2, &format!("runs with {pair:?}"));
    }
    for (name, count) in runs_by_action {
        expect_at_least(count, 1, &format!("runs with the action {name}"));
    }
}
