//! PostgreSQL, Patroni, MariaDB and MySQL under random faults and administrative tasks.
//!
//! Each write adds a unique element to a set. A value therefore shows which writes it contains,
//! independently of the ledger and the version vectors.

use std::{collections::BTreeSet, sync::Arc};

use laggard_live::encode_session;
use laggard_run::{CommandSource, Timeline, check::run_history::RunOperation};
use laggard_sim::{
    ClientId, KeyId, NodeId, OperationOutcome, Seed, SimDuration, Simulation,
    action::{
        AdminOrder, AdminTask as Task, ClientOperation, Command, HealTarget, KeyOperation,
        NodeFault, PromotionMethod, SettingChange, SynchronousCommit,
    },
    data::{CrdtUpdate, KeyState, Value},
    net::{LatencyDistribution, PartitionShape},
    scenario::Scenario,
};
use laggard_testkit::runs;
use proptest::{prelude::*, test_runner::TestCaseError};

use crate::laws::{
    generate::{Dice, Move, coverage, for_draws, play, play_move, run_moves},
    schedule::wait_ms,
};

const SERVERS: u16 = 3;
const KEYS: u32 = 2;

/// Administrative tasks that can lose an acknowledged write, and whose effects outlast a recovery.
const RISKY_TASKS: &[Task] = &[
    Task::Follow,
    Task::Rewind,
    Task::Copy,
    Task::MoveAddress,
    Task::Cancel,
    Task::PurgeLogs,
];
const SAFE_TASKS: &[Task] = &[
    Task::Terminate,
    Task::LongQuery,
    Task::Vacuum,
    Task::VacuumTruncate,
    Task::PauseApply,
    Task::ResumeApply,
    Task::PauseReceive,
    Task::ResumeReceive,
    Task::StopDatabase,
    Task::KillDatabase,
    Task::StartDatabase,
    Task::KillPatroni,
    Task::StartPatroni,
    Task::CutEtcd,
    Task::HealEtcd,
];

const ANY_CLUSTER: &[&str] = &[
    "postgres: {apply: {exponential: {mean: 200ms}}}",
    "postgres: {synchronous_commit: off, max_wal_size: 500B, no_route_to_host: true}",
    "postgres: {synchronous_standby_names: 'FIRST 1 (b, c)', show_after: 5ms, lock_timeout: 1s}",
    "postgres: {synchronous_standby_names: 'ANY 1 (*)', synchronous_commit: remote_apply, wait_for_own_write: true}",
    "postgres: {failover: patroni, primary_after_write: 1s}",
    "postgres: {failover: patroni, patroni: {use_pg_rewind: true, failsafe_mode: true, synchronous_mode: on}}",
    "mariadb: {apply: 300ms, max_lag: 1s, binlog_format: row}",
    "mariadb: {semi_sync: after_commit, rejoin: gtid_strict_mode}",
    "mariadb: {semi_sync: after_sync, rejoin: current_pos, wait_for_own_write: true, max_statement_time: 1s}",
    "mariadb: {read_only: true}",
    "mysql: {apply: 300ms, source_retry_count: 2, source_connect_retry: 5s}",
    "mysql: {semi_sync: after_sync, wait_for_own_write: true, innodb_lock_wait_timeout: 1s}",
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum FaultSet {
    /// Crashes, freezes, partitions and the safe tasks.
    Safe,
    /// The safe faults, and also promotions, lost disks, the risky tasks and changed settings.
    All,
}

fn cluster(section: &str) -> Arc<Scenario> {
    let text = format!(
        "title: T\ncluster: {{replicas: [a, b, c], replication: {{{section}}}}}\n\
         network: {{latency: {{exponential: {{mean: 5ms}}}}, loss: 2%}}\n\
         clients: [{{name: web, route: random}}, {{name: ann, route: sticky}}]\ndata: {{x: {{set: []}}, y: {{set: []}}}}\n"
    );
    Arc::new(
        laggard_preset::parse("law.yaml", text.as_bytes())
            .unwrap_or_else(|problems| panic!("{problems}")),
    )
}

fn nodes() -> impl Iterator<Item = NodeId> {
    (0..SERVERS).map(NodeId)
}

fn admin_command(node: NodeId, task: Task, primary: NodeId) -> Command {
    let duration = (task == Task::LongQuery).then_some(SimDuration::secs(40));
    Command::Admin(
        node,
        AdminOrder {
            task,
            primary: task.needs_primary().then_some(primary),
            duration,
        },
    )
}

fn submit(client: usize, node: Option<NodeId>, key: usize, action: KeyOperation) -> Command {
    Command::Submit(ClientOperation {
        client: ClientId::at(client),
        node,
        key: KeyId::at(key),
        action,
        level: None,
        wait: None,
    })
}

fn add(element: usize) -> KeyOperation {
    KeyOperation::Update(CrdtUpdate::Add(Value::Number(
        i64::try_from(element).expect("a small number"),
    )))
}

/// Returns commands that end every fault of the hosts, the network and etcd, and resume
/// replication.
fn recovery() -> Vec<Command> {
    let tasks = [
        Task::HealEtcd,
        Task::StartPatroni,
        Task::StartDatabase,
        Task::ResumeApply,
        Task::ResumeReceive,
    ];
    let faults = nodes().flat_map(|node| {
        [NodeFault::Restart, NodeFault::Thaw].map(|fault| Command::Fault(fault, node))
    });
    let orders = nodes().flat_map(|node| tasks.map(|task| admin_command(node, task, node)));
    [Command::Heal(HealTarget::All)]
        .into_iter()
        .chain(faults)
        .chain(orders)
        .collect()
}

fn schedule(draws: &[Vec<u16>], faults: FaultSet) -> Vec<Move> {
    let mut moves = Vec::new();
    for (number, draws) in draws.iter().enumerate() {
        let mut dice = Dice::new(draws);
        let scale = [1, 20, 300, 2_500][dice.below(4)];
        moves.push(wait_ms(scale * dice.below(16) as u64));
        let node = NodeId::at(dice.below(SERVERS.into()));
        let distance = if dice.below(2) == 0 { 2 } else { 1 };
        let other = NodeId((node.0 + distance) % SERVERS);
        let client = dice.below(2);
        let key = dice.below(2);
        let direct = (dice.below(3) == 0).then_some(node);
        let fault = |fault| vec![Command::Fault(fault, node)];
        let partition = |shape| vec![Command::Partition { name: None, shape }];
        let commands = match dice.below(if faults == FaultSet::All { 34 } else { 26 }) {
            0..=8 => vec![submit(client, direct, key, add(number))],
            9..=13 => vec![submit(client, direct, key, KeyOperation::Read)],
            14 | 15 => partition(PartitionShape::Isolate(node)),
            16 => partition(PartitionShape::OneWay {
                from: node,
                to: other,
            }),
            17 => fault(NodeFault::Crash),
            18 => fault(NodeFault::Stop),
            19 => fault(NodeFault::Freeze),
            20..=22 => recovery(),
            23..=25 => vec![admin_command(
                node,
                SAFE_TASKS[dice.below(SAFE_TASKS.len())],
                other,
            )],
            26 | 27 => vec![Command::Promote(node, PromotionMethod::Hand)],
            28 => fault(NodeFault::Destroy),
            29 => {
                let delay =
                    LatencyDistribution::Fixed(SimDuration::millis(700 * dice.below(8) as u64));
                let level = [SynchronousCommit::Off, SynchronousCommit::On][dice.below(2)];
                vec![
                    Command::Set(SettingChange::Apply {
                        standby: direct,
                        delay,
                    }),
                    Command::Set(level.into()),
                ]
            }
            _ => vec![admin_command(
                node,
                RISKY_TASKS[dice.below(RISKY_TASKS.len())],
                other,
            )],
        };
        moves.extend(commands.into_iter().map(Move::Apply));
    }
    moves
}

/// Plays `cases` random schedules, each on a cluster with one of these replication sections, and
/// checks `law`. A failure prints the run as a preset.
fn for_runs(
    cases: u32,
    seed: u64,
    sections: &[&str],
    faults: FaultSet,
    mut law: impl FnMut(Timeline) -> Result<(), TestCaseError>,
) {
    let clusters: Vec<_> = sections.iter().map(|section| cluster(section)).collect();
    let draws = prop::collection::vec(prop::collection::vec(any::<u16>(), 12), 0..=50);

    for_draws(
        cases,
        seed,
        &(0..clusters.len(), any::<u16>(), draws),
        |(index, seed, draws)| {
            let mut timeline = Timeline::new(Arc::clone(&clusters[index]), Seed(seed.into()));
            play(&mut timeline, &schedule(&draws, faults));
            let log = timeline.log().to_vec();
            let end = timeline.position();
            law(timeline).map_err(|error| {
                let preset = encode_session(&clusters[index], Seed(seed.into()), &log, end);
                TestCaseError::fail(format!("{error}\n{}", preset.unwrap_or_default()))
            })
        },
    );
}

fn recover(timeline: &mut Timeline) {
    // Recover twice, because a database that is still stopping cannot be started in the first
    // round.
    for _ in 0..2 {
        play(
            timeline,
            &recovery().into_iter().map(Move::Apply).collect::<Vec<_>>(),
        );
        play_move(timeline, &wait_ms(300_000));
    }
}

fn elements(held: &KeyState) -> BTreeSet<String> {
    match held.versions().first().map(|version| &version.value) {
        Some(Value::Set(elements)) => elements.iter().map(ToString::to_string).collect(),
        _ => BTreeSet::new(),
    }
}

fn acknowledged(timeline: &Timeline) -> impl Iterator<Item = (&RunOperation, String)> {
    let is_written =
        |operation: &&RunOperation| matches!(operation.answer, Some(OperationOutcome::Written(_)));
    timeline
        .history()
        .operations
        .iter()
        .filter(is_written)
        .filter_map(|operation| Some((operation, operation.act.argument()?.to_string())))
}

/// Returns the number of acknowledged writes that no server shows.
fn lost_count(timeline: &Timeline) -> u64 {
    let is_held = |key, element: &String| {
        nodes().any(|node| elements(timeline.simulation().held(node, key)).contains(element))
    };
    acknowledged(timeline)
        .filter(|(write, element)| !is_held(write.key, element))
        .count() as u64
}

fn describe(simulation: &Simulation) -> String {
    format!(
        "{:#?}",
        nodes()
            .map(|node| simulation.sql_view(node))
            .collect::<Vec<_>>()
    )
}

#[test]
fn new_copies_make_any_cluster_agree_and_the_ledger_counts_the_writes_that_are_gone() {
    let mut lost = 0;
    let mut judged = 0;

    for_runs(
        runs(40, 1_000),
        71,
        ANY_CLUSTER,
        FaultSet::All,
        |mut timeline| {
            recover(&mut timeline);
            if timeline.simulation().primaries().next().is_none() {
                for node in nodes() {
                    let promote = Command::Promote(node, PromotionMethod::Hand);
                    if timeline.apply(promote, CommandSource::Program).is_ok() {
                        break;
                    }
                }
                play_move(&mut timeline, &wait_ms(100_000));
            }

            // No server could be promoted, so there is no data to copy.
            let Some(primary) = timeline.simulation().primaries().last() else {
                return Ok(());
            };
            for node in nodes() {
                play_move(
                    &mut timeline,
                    &Move::Apply(admin_command(node, Task::Copy, primary)),
                );
            }

            play_move(&mut timeline, &wait_ms(200_000));
            let simulation = timeline.simulation();
            prop_assert!(
                simulation.converged() && simulation.settled(),
                "{}",
                describe(simulation)
            );
            prop_assert_eq!(
                timeline.ledger().lost_writes(simulation),
                lost_count(&timeline)
            );
            lost += lost_count(&timeline);
            judged += 1;
            Ok(())
        },
    );

    assert!(
        lost > coverage(20) && judged > coverage(150),
        "{lost:?} lost in {judged:?} runs"
    );
}

#[test]
fn a_settled_cluster_stays_as_it_is() {
    let mut settled = 0;
    let mut unsettled = 0;

    for_runs(
        runs(40, 1_000),
        72,
        ANY_CLUSTER,
        FaultSet::All,
        |timeline| {
            let is_settled = timeline.simulation().settled();
            let mut changes = false;
            let mut future = timeline.simulation().clone();
            run_moves(&mut future, &[wait_ms(2_000_000)], |_, facts| {
                changes |= facts.iter().any(|fact| fact.kind.changes_data());
            });
            prop_assert!(!(is_settled && changes), "data changed after `settled`");
            prop_assert!(future.settled(), "never settles: {}", describe(&future));
            let steps = future.position().step - timeline.position().step;
            prop_assert!(steps < 20_000, "{steps} steps in an idle cluster");
            if is_settled {
                settled += 1;
            } else {
                unsettled += 1;
            }
            Ok(())
        },
    );

    assert!(
        settled >= coverage(11) && unsettled >= coverage(11),
        "{settled} settled, {unsettled} unsettled"
    );
}

#[test]
fn patroni_with_rewind_ends_with_one_primary_and_its_synchronous_modes_lose_nothing() {
    let sections = ["off", "on", "strict", "quorum"].map(|mode| {
        format!("postgres: {{failover: patroni, patroni: {{use_pg_rewind: true, synchronous_mode: {mode}}}}}")
    });
    let mut lost = 0;
    let mut failovers = 0;

    for_runs(
        runs(300, 1_500),
        73,
        &sections.each_ref().map(String::as_str),
        FaultSet::Safe,
        |mut timeline| {
            recover(&mut timeline);
            for key in 0..KEYS as usize {
                let write = submit(0, None, key, add(100 + key));
                play_move(&mut timeline, &Move::Apply(write));
            }
            play_move(&mut timeline, &wait_ms(5_000));
            let simulation = timeline.simulation();
            prop_assert!(
                simulation.primaries().count() == 1 && simulation.converged(),
                "{}",
                describe(simulation)
            );
            prop_assert!(
                elements(simulation.held(NodeId(0), KeyId(0))).contains("100"),
                "{}",
                describe(simulation)
            );
            let is_synchronous = simulation
                .settings()
                .sql()
                .is_some_and(|policy| policy.synchronous_standbys() > 0);
            prop_assert!(
                !is_synchronous || lost_count(&timeline) == 0,
                "a synchronous mode lost a write"
            );
            lost += lost_count(&timeline);
            if is_synchronous && simulation.primaries().any(|primary| primary != NodeId(0)) {
                failovers += 1;
            }
            Ok(())
        },
    );

    assert!(
        lost > 0 && failovers > 10,
        "{lost:?} lost, {failovers:?} failovers"
    );
}

/// Counts the reads that miss a write which was acknowledged before they began. Only pairs for
/// which `counts(write, read)` is true are considered.
fn stale_reads(
    timeline: &Timeline,
    counts: impl Fn(&RunOperation, &RunOperation) -> bool,
) -> usize {
    let misses = |read: &&RunOperation| {
        let Some(OperationOutcome::Found(held)) = &read.answer else {
            return false;
        };
        acknowledged(timeline).any(|(write, element)| {
            let is_earlier = write
                .returned
                .is_some_and(|returned| returned.order < read.invoked.order);
            write.key == read.key
                && is_earlier
                && counts(write, read)
                && !elements(held).contains(&element)
        })
    };
    timeline.history().operations.iter().filter(misses).count()
}

#[test]
fn without_a_failover_each_fix_prevents_the_stale_reads_that_occur_without_it() {
    let any_client: fn(&RunOperation, &RunOperation) -> bool = |_, _| true;
    let own_client: fn(&RunOperation, &RunOperation) -> bool =
        |write, read| write.client == read.client;
    let fixes = [
        ("postgres: {apply: 1s, reads_from: primary}", any_client),
        (
            "postgres: {apply: 1s, synchronous_commit: remote_apply, synchronous_standby_names: 'ANY 2 (*)'}",
            any_client,
        ),
        (
            "postgres: {apply: 1s, wait_for_own_write: true}",
            own_client,
        ),
        (
            "mariadb: {apply: 1s, read_only: true, wait_for_own_write: true}",
            own_client,
        ),
        (
            "mysql: {apply: 1s, read_only: true, wait_for_own_write: true}",
            own_client,
        ),
    ];
    for (section, counts) in fixes {
        for_runs(runs(30, 300), 74, &[section], FaultSet::Safe, |timeline| {
            prop_assert_eq!(stale_reads(&timeline, counts), 0);
            Ok(())
        });
    }

    let mut stale = 0;
    for_runs(
        runs(30, 300),
        74,
        &["postgres: {apply: 1s}"],
        FaultSet::Safe,
        |timeline| {
            prop_assert_eq!(
                timeline.ledger().tally.stale_reads,
                stale_reads(&timeline, any_client) as u64
            );
            stale += stale_reads(&timeline, own_client);
            Ok(())
        },
    );
    assert!(stale > 5, "{stale:?}");
}

#[test]
fn a_saved_session_is_the_same_run() {
    for_runs(runs(8, 150), 75, ANY_CLUSTER, FaultSet::All, |timeline| {
        let scenario = timeline.simulation().scenario();
        let text = encode_session(
            scenario,
            timeline.seed(),
            timeline.log(),
            timeline.position(),
        );
        let text = text.map_err(|error| TestCaseError::fail(error.to_string()))?;
        let saved = laggard_preset::parse("saved.yaml", text.as_bytes());
        let saved = Arc::new(saved.map_err(|problems| TestCaseError::fail(problems.to_string()))?);
        let again = laggard_explain::run(&saved, timeline.seed(), |_, _| {}).timeline;
        let end = timeline.position().step;
        let facts = |timeline: &Timeline| {
            timeline
                .fact_log()
                .facts()
                .filter(|fact| fact.position.step <= end)
                .cloned()
                .collect::<Vec<_>>()
        };

        prop_assert!(facts(&again) == facts(&timeline));
        Ok(())
    });
}
