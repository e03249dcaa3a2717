//! Merging is commutative, associative and idempotent on states that occur in random runs.
//! Last-write-wins has the same result in every order of arrival.

use std::{
    cmp::Ordering,
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use laggard_sim::{
    EventKind, KeyId, NodeId, WriteId,
    action::WritePropagation,
    data::{
        CausalOrder, ConflictResolution, Dot, KeyState, MergeOutcome, RevisionPath, Timestamp,
        Value, Version, VersionVector,
    },
    protocol::ActorIds,
};
use laggard_testkit::{
    expect_at_least, for_draws,
    generate::{Dice, Family, Plan, any_value, for_plans, run},
    sampled,
};
use proptest::prelude::*;

use crate::laws::assumptions::fully_replicated;

fn merged(a: &KeyState, b: &KeyState, conflicts: ConflictResolution) -> KeyState {
    let mut a = a.clone();
    a.merge(b, conflicts);
    a
}

/// Plays the plan, and returns the distinct states and all versions that occur, each indexed by
/// key.
fn histories(plan: &Plan) -> (Vec<Vec<KeyState>>, Vec<Vec<Arc<Version>>>) {
    let mut holdings = vec![Vec::new(); 12];
    let mut versions = vec![Vec::new(); 12];
    run(plan, |simulation, new| {
        for fact in new {
            if let EventKind::Accepted { version, .. } = &fact.kind {
                versions[version.key.index()].push(Arc::clone(version));
                holdings[version.key.index()].push(KeyState::One(Arc::clone(version)));
            }
            if let EventKind::Stored { node, key, .. } = &fact.kind {
                let held = simulation.held(*node, *key);
                if !holdings[key.index()].contains(held) {
                    holdings[key.index()].push(held.clone());
                }
            }
        }
    });
    (holdings, versions)
}

/// Returns the plan with plain values on every replica, merged by `conflicts`.
fn conflicting(plan: Plan, conflicts: ConflictResolution) -> Plan {
    let mut plan = fully_replicated(plan);
    plan.scenario.settings.conflicts = conflicts;
    plan.scenario.settings.propagation = WritePropagation::Direct;
    plan.scenario.initial.clear();
    plan.scenario.settings.kinds = [].into();
    plan.scenario.settings.truncate_at = None;
    plan
}

fn check_merge_laws(conflicts: ConflictResolution) {
    for_plans(Family::Leaderless, sampled(60), 0..=60, |plan| {
        let (holdings, _) = histories(&conflicting(plan, conflicts));
        for held in holdings.iter().map(|all| &all[..all.len().min(24)]) {
            for a in held {
                prop_assert_eq!(&merged(a, a, conflicts), a);
                let mut again = a.clone();
                prop_assert_eq!(again.merge(a, conflicts), MergeOutcome::Unchanged);
                prop_assert_eq!(&merged(&KeyState::Empty, a, conflicts), a);
                for b in held {
                    let ab = merged(a, b, conflicts);
                    prop_assert_eq!(&ab, &merged(b, a, conflicts), "{:?} and {:?}", a, b);
                    prop_assert_eq!(&merged(&ab, b, conflicts), &ab);
                    let stored =
                        matches!(a.clone().merge(b, conflicts), MergeOutcome::Stored { .. });
                    prop_assert_eq!(stored, ab != *a, "a change is what is called stored");
                    prop_assert_eq!(
                        ab.digest() == a.digest(),
                        ab == *a,
                        "digests are equal exactly if the states are"
                    );
                    for c in held.iter().step_by(3) {
                        let left = merged(&ab, c, conflicts);
                        let right = merged(a, &merged(b, c, conflicts), conflicts);
                        prop_assert_eq!(left, right, "{:?}, {:?} and {:?}", a, b, c);
                    }
                }
            }
        }
        Ok(())
    });
}

#[test]
fn merging_siblings_is_commutative_associative_and_idempotent() {
    check_merge_laws(ConflictResolution::Siblings);
}

#[test]
fn merging_by_last_write_wins_is_commutative_associative_and_idempotent() {
    check_merge_laws(ConflictResolution::LastWriteWins);
}

#[test]
fn merging_winners_is_commutative_associative_and_idempotent() {
    check_merge_laws(ConflictResolution::Winner);
}

/// A write, with the values of its ancestors and its own value. Equal paths are one revision.
struct Revision {
    version: Arc<Version>,
    path: Vec<Value>,
}

/// Plays the plan, and returns its writes. The parent of a write is the version that its
/// coordinator showed at the time.
fn revisions(plan: &Plan) -> BTreeMap<WriteId, Revision> {
    let mut shown: BTreeMap<(NodeId, KeyId), WriteId> = BTreeMap::new();
    let mut tree: BTreeMap<WriteId, Revision> = BTreeMap::new();
    run(plan, |simulation, new| {
        let mut changed = BTreeSet::new();
        for fact in new {
            if let EventKind::Stored { node, key, .. } = fact.kind {
                changed.insert((node, key));
            }
            let EventKind::Accepted { node, version, .. } = &fact.kind else {
                continue;
            };
            // A replica that thaws does many things in one step, and this model looks only between
            // steps. The write's own context then says what the replica showed.
            let parent = if changed.contains(&(*node, version.key)) {
                let of_key = tree.values().filter(|old| old.version.key == version.key);
                let ancestors = of_key.filter(|old| version.context.covers(old.version.dot));
                ancestors.max_by_key(|ancestor| ancestor.path.len())
            } else {
                shown.get(&(*node, version.key)).map(|parent| &tree[parent])
            };
            let mut path = parent.map_or_else(Vec::new, |parent| parent.path.clone());
            path.push(version.value.clone());
            let version = Arc::clone(version);
            tree.insert(version.id, Revision { version, path });
        }
        for node in simulation.node_ids() {
            for key in simulation.key_ids() {
                match simulation.held(node, key).versions().first() {
                    Some(version) => shown.insert((node, key), version.id),
                    None => shown.remove(&(node, key)),
                };
            }
        }
    });
    tree
}

/// Every leaf of the tree of revisions must be kept. An edit wins against a delete, and otherwise
/// the deeper leaf wins.
#[test]
fn a_loser_is_kept_until_something_is_written_on_top_of_it() {
    let mut losers = 0;
    for_plans(Family::Leaderless, sampled(80), 0..=60, |plan| {
        let tree = revisions(&conflicting(plan, ConflictResolution::Winner));
        let path_of = |version: &Arc<Version>| &tree[&version.id].path[..];
        for key in (0..12).map(KeyId) {
            let mut leaves = BTreeSet::new();
            let mut parents = BTreeSet::new();
            let mut held = KeyState::Empty;
            for Revision { version, path } in tree.values().filter(|new| new.version.key == key) {
                leaves.insert(&path[..]);
                parents.insert(&path[..path.len() - 1]);
                held.merge(
                    &KeyState::One(Arc::clone(version)),
                    ConflictResolution::Winner,
                );
            }
            let kept: BTreeSet<_> = held.all_versions().iter().map(path_of).collect();
            prop_assert_eq!(kept, &leaves - &parents);

            let rank =
                |version: &Arc<Version>| (!version.value.is_tombstone(), path_of(version).len());
            let best = held.all_versions().iter().map(rank).max();
            prop_assert_eq!(held.versions().first().map(rank), best);
            prop_assert!(held.versions().len() <= 1);
            losers += held.all_versions().len().saturating_sub(1);
        }
        Ok(())
    });
    expect_at_least(losers, 100, "losing revisions");
}

#[test]
fn no_sibling_descends_from_another() {
    for_plans(Family::Leaderless, sampled(60), 0..=60, |plan| {
        let (holdings, _) = histories(&conflicting(plan, ConflictResolution::Siblings));
        for held in holdings.iter().flatten() {
            for a in held.versions() {
                for b in held.versions().iter().filter(|b| b.id != a.id) {
                    prop_assert_eq!(a.relation(b), CausalOrder::Concurrent);
                }
            }
        }
        Ok(())
    });
}

#[test]
fn last_write_wins_in_whatever_order_the_versions_arrive() {
    for_plans(Family::Leaderless, sampled(60), 0..=60, |plan| {
        let (_, versions) = histories(&conflicting(plan, ConflictResolution::LastWriteWins));
        for all in versions.iter().filter(|all| !all.is_empty()) {
            let fold = |order: &mut dyn Iterator<Item = &Arc<Version>>| {
                order.fold(KeyState::Empty, |held, version| {
                    merged(
                        &held,
                        &KeyState::One(Arc::clone(version)),
                        ConflictResolution::LastWriteWins,
                    )
                })
            };

            let forward = fold(&mut all.iter());
            prop_assert_eq!(&fold(&mut all.iter().rev()), &forward);
            for stride in [3, 5, 7] {
                let mut strided =
                    (0..stride).flat_map(|start| all.iter().skip(start).step_by(stride));
                prop_assert_eq!(&fold(&mut strided), &forward);
            }

            let newest = all
                .iter()
                .map(|version| version.stamp)
                .max()
                .expect("not empty");
            prop_assert_eq!(
                forward.versions()[0].stamp,
                newest,
                "the largest stamp wins"
            );
        }
        Ok(())
    });
}

/// Returns a version whose timestamp equals that of every other version from this function.
fn tied(id: u16, value: Value) -> Arc<Version> {
    Arc::new(Version {
        id: WriteId(u32::from(id)),
        number: u32::from(id) + 1,
        key: KeyId(0),
        value,
        stamp: Timestamp::at(7),
        dot: Dot {
            actor: ActorIds::new(1).actor(NodeId(0), id),
            counter: 1,
        },
        context: VersionVector::EMPTY,
        revisions: RevisionPath::NONE,
        dependencies: None,
        expires: None,
    })
}

#[test]
fn equal_stamps_are_decided_by_a_total_order_of_values() {
    for_draws(
        sampled(3_000),
        &prop::collection::vec(any::<u16>(), 6),
        |draws| {
            let mut dice = Dice::new(&draws);
            let [a, b, c] = [0, 1, 2].map(|id| tied(id, any_value(&mut dice)));
            prop_assert_eq!(a.last_write_order(&b), b.last_write_order(&a).reverse());
            prop_assert_ne!(
                a.last_write_order(&b),
                Ordering::Equal,
                "two writes are never equal"
            );
            if a.last_write_order(&b).is_lt() && b.last_write_order(&c).is_lt() {
                prop_assert!(
                    a.last_write_order(&c).is_lt(),
                    "{} < {} < {}",
                    a.value,
                    b.value,
                    c.value
                );
            }
            Ok(())
        },
    );
}

#[test]
fn of_equal_stamps_a_tombstone_wins_then_the_larger_value() {
    let check = |loser: Value, winner: Value| {
        let a = KeyState::One(tied(1, loser.clone()));
        let b = KeyState::One(tied(0, winner.clone()));
        for held in [
            merged(&a, &b, ConflictResolution::LastWriteWins),
            merged(&b, &a, ConflictResolution::LastWriteWins),
        ] {
            assert_eq!(held.versions()[0].value, winner, "{winner} beats {loser}");
        }
    };
    check(Value::text("apple"), Value::text("banana"));
    check(Value::text("zebra"), Value::Tombstone);
    check(Value::Number(9_000), Value::Tombstone);
    check(Value::text("app"), Value::text("apple"));
    check(Value::Number(9), Value::Number(10));
}
