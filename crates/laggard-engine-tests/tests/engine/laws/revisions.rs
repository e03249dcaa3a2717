//! Compares `system: couchdb` with explicit revision trees, in which a revision is the list of the
//! edits that led to it.

use std::{collections::BTreeSet, sync::Arc};

use laggard_sim::{KeyId, NodeId, Seed};
use laggard_testkit::{for_draws, sampled};
use proptest::prelude::*;

const DELETED: &str = "(deleted)";

type RevisionTree = BTreeSet<Vec<&'static str>>;

fn leaves(tree: &RevisionTree) -> impl Iterator<Item = &Vec<&'static str>> {
    tree.iter().filter(|leaf| {
        !tree
            .iter()
            .any(|other| other.len() > leaf.len() && other.starts_with(leaf))
    })
}

/// Returns the leaves that may win. An edit beats a delete, and then the longer history wins.
fn best_leaves(tree: &RevisionTree) -> Vec<Vec<&'static str>> {
    let rank = |leaf: &Vec<&str>| (leaf.last() != Some(&DELETED), leaf.len());
    let best = leaves(tree).map(rank).max();
    leaves(tree)
        .filter(|leaf| Some(rank(leaf)) == best)
        .cloned()
        .collect()
}

/// A replication that has broken off several times waits for minutes before its next try.
const CONVERGE: &str = "heal: all, {until: converged, within: 12h}";

#[test]
fn databases_keep_the_leaves_of_the_tree_of_revisions_and_show_the_best() {
    for_draws(
        sampled(400),
        &prop::collection::vec((0..2_usize, 0..12_u8), 1..12),
        |draws| {
            let mut trees: [RevisionTree; 2] = [0, 1].map(|_| [vec!["milk"]].into());
            let mut script = vec!["isolate: a".to_owned()];
            let mut has_lost_a_disk = false;
            for (node, kind) in draws {
                let at = ["a", "b"][node];
                let best = best_leaves(&trees[node]);
                let mut revision = best.first().cloned().unwrap_or_default();
                let edit = ["milk", "tea", DELETED][usize::from(kind % 3)];
                if kind == 11 {
                    script.push(format!("destroy: {at}, restart: {at}"));
                    trees[node].clear();
                    has_lost_a_disk = true;
                } else if kind >= 9 {
                    script.push(format!("{CONVERGE}, pause: 1s, isolate: a"));
                    let merged = &trees[0] | &trees[1];
                    trees = [merged.clone(), merged];
                } else if best.len() <= 1 && edit != DELETED {
                    script.push(format!("write: {{key: x, at: {at}, value: {edit}}}"));
                    revision.push(edit);
                    trees[node].insert(revision);
                } else if best.len() <= 1 {
                    script.push(format!("delete: {{key: x, at: {at}}}"));
                    if revision.last().is_some_and(|last| *last != DELETED) {
                        revision.push(DELETED);
                        trees[node].insert(revision);
                    }
                }
                // Wait until the partition has dropped the messages in flight.
                script.push("pause: 1s".to_owned());
            }

            let yaml = format!(
                "title: T\nsystem: couchdb\ncluster: {{replicas: [a, b]}}\ndata: {{x: milk}}\n\
             script: [{}, {CONVERGE}]",
                script.join(", ")
            );
            let scenario = laggard_testkit::scenario(&yaml);
            let run = laggard_explain::run(&Arc::new(scenario), Seed(1), |_, _| {}).timeline;
            let tree = &trees[0] | &trees[1];
            let held = run.simulation().held(NodeId(0), KeyId(0));
            let mut kept: Vec<String> = held
                .all_versions()
                .iter()
                .map(|version| version.value.to_string())
                .collect();
            let mut expected: Vec<&str> = leaves(&tree)
                .filter_map(|leaf| leaf.last().copied())
                .collect();
            kept.sort_unstable();
            expected.sort_unstable();
            prop_assert_eq!(kept, expected, "{}", yaml);
            for shown in held
                .versions()
                .iter()
                .map(|version| version.value.to_string())
            {
                prop_assert!(
                    best_leaves(&tree)
                        .iter()
                        .any(|leaf| leaf.last() == Some(&&*shown)),
                    "{}",
                    yaml
                );
            }

            prop_assert!(
                has_lost_a_disk || run.ledger().lost_writes(run.simulation()) == 0,
                "{}",
                yaml
            );
            prop_assert!(
                run.ledger()
                    .staleness(KeyId(0), held, run.simulation())
                    .is_none(),
                "{}",
                yaml
            );
            Ok(())
        },
    );
}
