//! `laggard find`: it reaches each anomaly with a short script, and the saved preset really shows it.

use std::{num::NonZeroUsize, sync::Arc};

use laggard_run::{Outcome, check::AnomalyKind};
use laggard_search::find::{FaultKind, ScriptSearch, SearchOptions, SearchOutcome};
use laggard_sim::{
    Seed,
    action::{Command, SessionGuarantee},
    scenario::{Scenario, StepAction},
};
use laggard_testkit::{runs, sample, scenario};
use strum::VariantArray;

const QUORUM: &str =
    "system: cassandra\ncluster: {replication: {leaderless: {write: quorum, read: quorum}}}";

fn search(goal: &str, preset: &str, faults: &[FaultKind], runs: u64) -> SearchOutcome {
    let threads = NonZeroUsize::new(2).expect("not zero");
    let options = SearchOptions {
        runs,
        seed: Seed(0),
        faults: faults.to_vec(),
        threads,
    };
    let search = ScriptSearch::new(
        goal,
        &Arc::new(scenario(&format!("title: Test\n{preset}\n"))),
        options,
    );
    search
        .and_then(|search| search.run(&|_| ()))
        .unwrap_or_else(|why| panic!("{goal} in {preset}: {why}"))
}

/// Searches for `goal`, parses the resulting preset, and asserts that it passes `check`.
fn found(goal: &str, preset: &str, faults: &[FaultKind]) -> Arc<Scenario> {
    // A longer search starts with the same runs. The slow test needs the larger number.
    let budget = u64::from(runs(600, 4_000));
    let SearchOutcome::Found { preset: saved, .. } = search(goal, preset, faults, budget) else {
        panic!("{goal} is not found in {preset}")
    };
    let scenario = Arc::new(scenario(&saved.text));
    let report = laggard_explain::run(&scenario, scenario.seed, |_, _| ());
    assert!(
        report.outcome() == Outcome::Holds && !report.findings.is_empty(),
        "{}",
        saved.text
    );
    assert_eq!(saved.commands, commands(&scenario).len());
    scenario
}

fn commands(scenario: &Scenario) -> Vec<&Command> {
    let commands = scenario
        .script
        .iter()
        .filter_map(|step| match &step.action {
            StepAction::Do(command) | StepAction::Request { command, .. } => Some(command),
            _ => None,
        });
    commands.collect()
}

fn faults(scenario: &Scenario) -> Vec<&'static str> {
    let faults = commands(scenario)
        .into_iter()
        .filter(|command| !matches!(command, Command::Submit(_)));
    faults.map(Command::name).collect()
}

fn shows(scenario: &Arc<Scenario>, kind: AnomalyKind) -> bool {
    laggard_explain::run(scenario, scenario.seed, |_, _| ())
        .timeline
        .ledger()
        .anomalies()
        .of(kind)
        .is_some()
}

/// Returns systems that can show the anomaly, each with the maximum number of commands that its
/// script may have.
fn systems(kind: AnomalyKind) -> &'static [(&'static str, usize)] {
    match kind {
        AnomalyKind::StaleRead => &[("cassandra", 2), ("postgres", 2), ("dynamodb", 3)],
        AnomalyKind::Broken(SessionGuarantee::ReadYourWrites) => {
            &[("cassandra", 2), ("mariadb", 2)]
        }
        AnomalyKind::Broken(SessionGuarantee::MonotonicReads) => {
            &[("cassandra", 3), ("postgres", 3)]
        }
        AnomalyKind::Broken(SessionGuarantee::MonotonicWrites) => {
            &[("cassandra", 2), ("couchdb", 2)]
        }
        AnomalyKind::Broken(SessionGuarantee::WritesFollowReads) => {
            &[("cassandra", 3), ("couchdb", 3)]
        }
        AnomalyKind::LostWrite => &[("cassandra", 2), ("redis", 3)],
        AnomalyKind::LostUpdate => &[("dynamodb", 3), ("postgres", 3)],
        AnomalyKind::SplitBrain => &[("postgres", 3)],
        // No search has this goal.
        AnomalyKind::CountedTwice => &[],
        AnomalyKind::Unavailable => &[("mongodb", 2), ("riak", 2)],
    }
}

#[test]
#[ignore = "slow"]
fn each_anomaly_is_found_in_real_systems_with_at_most_five_commands() {
    for kind in AnomalyKind::ALL {
        for (system, shortest) in systems(kind) {
            let scenario = found(
                kind.name(),
                &format!("system: {system}"),
                FaultKind::VARIANTS,
            );
            assert!(shows(&scenario, kind), "{}", scenario.text);
            assert!(
                commands(&scenario).len() <= *shortest.min(&5),
                "{}",
                scenario.text
            );
        }
    }
}

#[test]
fn the_mildest_cause_wins_and_only_allowed_faults_are_used() {
    let all = FaultKind::VARIANTS;
    assert_eq!(
        faults(&found(
            "violated: monotonic_reads",
            "system: cassandra",
            all
        )),
        [""; 0]
    );
    let quorum = faults(&found(
        "read your writes",
        QUORUM,
        &[FaultKind::Skew, FaultKind::Destroy],
    ));
    assert_eq!(quorum, ["clock skew"]);
    let failover = found("split brain", "system: redis", &[FaultKind::Partition]);
    assert_eq!(
        (faults(&failover), commands(&failover).len()),
        (vec!["partition"], 3)
    );
    assert!(shows(&failover, AnomalyKind::SplitBrain));
}

#[test]
fn quorums_have_no_stale_read_without_faults() {
    assert!(matches!(
        search("stale read", QUORUM, &[], 3_000),
        SearchOutcome::NotFound { cut_off: 0 }
    ));
}

#[test]
fn clients_keep_their_routes_and_the_added_one_has_the_guarantees_of_the_first() {
    let token = "clients: [{name: ann, guarantees: [read_your_writes]}]";
    let sticky = "clients: [{name: ann, route: sticky}]";
    for preset in [token, sticky] {
        let outcome = search("read your writes", preset, &[], 1_000);
        assert!(
            matches!(outcome, SearchOutcome::NotFound { .. }),
            "{outcome:?}"
        );
    }
}

#[test]
fn a_client_or_key_is_added_only_if_the_script_needs_it() {
    let sizes = |goal| {
        let scenario = found(
            goal,
            "system: cassandra\nclients: [{name: ann}]\ndata: {cart: old}",
            &[],
        );
        (scenario.clients.len(), scenario.keys.len())
    };
    assert_eq!([sizes("stale read"), sizes("lost write")], [(1, 1), (2, 1)]);
}

#[test]
fn a_goal_may_name_keys_and_values_and_may_hold_only_for_a_moment() {
    let goal = "all: [{replica: b, key: z, holds: tea}, {replica: a, key: z, holds: null}]";
    let scenario = found(goal, "keys: [x, y, z]", &[]);
    assert_eq!((commands(&scenario).len(), scenario.expect.len()), (1, 0));
    assert_eq!(
        found("not linearizable", "system: cassandra", &[])
            .expect
            .len(),
        1
    );
}

#[test]
fn quorums_that_need_not_overlap_give_a_stale_read_without_a_wrong_clock() {
    let sizes =
        (2..=12).flat_map(|n| (1..n).flat_map(move |w| (1..=n - w).map(move |r| (n, w, r))));
    for (index, (n, w, r)) in sample(sizes, 47).enumerate() {
        // In every other cluster, some replicas do not own the key.
        let replicas = n + index % 2 * 2;
        let preset = format!(
            "cluster: {{replicas: {replicas}, replication: {{leaderless: {{n: {n}, write: {w}, read: {r}}}}}}}"
        );
        let SearchOutcome::Found { preset: saved, .. } =
            search("stale read", &preset, FaultKind::VARIANTS, 100)
        else {
            panic!("nothing is found in {preset}")
        };
        let script = scenario(&saved.text);
        let has_skew = commands(&script)
            .iter()
            .any(|it| matches!(it, Command::Skew { .. }));
        assert!(!has_skew && saved.commands <= 5, "{}", saved.text);
    }
}
