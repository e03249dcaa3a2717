//! Replicas join and leave at random under every protocol, while clients work and faults come and
//! go.
//!
//! A replica that copies the data when it joins, or hands over its keys when it leaves, breaks no
//! guarantee. Quorums still overlap, reads from a chain stay fresh, and a replica set never loses a
//! write that has reached a majority. Quorums may stop overlapping if a replica joins without
//! bootstrapping, or if a leaderless replica is removed or replaced while it is down.

use std::sync::Arc;

use laggard_export::{ExportFormat, ExportedRun};
use laggard_run::{CommandSource, Timeline};
use laggard_session::encode_session;
use laggard_sim::{
    NodeId, NodeStatus, RandomPurpose, RandomStream, Seed, SimDuration, Simulation,
    action::{
        AntiEntropySchedule, Command, HealTarget, MemberChange, Membership, NewReplica, NodeFault,
        WorkloadSwitch,
    },
    net::PartitionShape,
    protocol::primary::MemberState,
};
use laggard_testkit::{UnlessHalted as _, expect_at_least, runs, seeds};

use crate::laws::quiet::assert_same_run;

const QUORUMS: &str =
    "cluster: {replicas: 4, replication: {leaderless: {n: 3, write: quorum, read: quorum}}}";
const CASSANDRA: &str = "system: cassandra
cluster: {replicas: 4, replication: {leaderless: {write: quorum, read: quorum}}}";
const CHAIN: &str = "cluster: {replication: {chain: {}}}";
const MONGODB: &str = "system: mongodb";

/// The protocols that promise nothing but convergence.
const OTHERS: [&str; 8] = [
    "cluster: {replicas: 4, replication: {leaderless: {n: 3, anti_entropy: after_fault}}}",
    "system: dynamo\ncluster: {replicas: 4}",
    "system: couchdb",
    "cluster: {replication: {primary: {}}}",
    "system: redis",
    "system: postgres",
    // Without a rewind, a former primary with writes of its own never follows the new one.
    "system: postgres
cluster: {replication: {postgres: {failover: patroni, patroni: {use_pg_rewind: true}}}}",
    "system: mariadb",
];

/// Returns a command that adds or removes a replica, or begins or ends a fault. In a leaderless
/// cluster only replicas that run are removed, because only they hand their keys over.
fn any_command(
    random: &mut RandomStream,
    simulation: &Simulation,
    bootstrap: bool,
) -> Option<Command> {
    let node = NodeId::at(random.index(simulation.replicas().len()));
    let is_ring = simulation.settings().protocol.has_no_leader();
    let has_left = simulation.membership(node) == Membership::Left;
    let change = match random.index(10) {
        0..=3 if has_left && simulation.status(node) == NodeStatus::Up => {
            MemberChange::Rejoin(node)
        }
        0 | 1 => MemberChange::Add(
            NewReplica {
                bootstrap,
                ..simulation.proposed_replica()
            }
            .into(),
        ),
        2 | 3 if is_ring && simulation.status(node) != NodeStatus::Up => return None,
        2 | 3 => MemberChange::Remove { node, force: false },
        4 => return Some(Command::Fault(NodeFault::Crash, node)),
        5 => return Some(Command::partition(PartitionShape::Isolate(node))),
        6 | 7 => return Some(Command::Heal(HealTarget::All)),
        _ => {
            return simulation
                .node_ids()
                .find_map(|node| simulation.recovery(node));
        }
    };
    Some(Command::Members(change))
}

/// Applies a command that may be refused.
fn attempt(timeline: &mut Timeline, command: Command) {
    drop(timeline.apply(command, CommandSource::Program));
}

fn wait(timeline: &mut Timeline, span: SimDuration) {
    timeline
        .advance_to(timeline.position().time + span)
        .unless_halted();
}

/// Plays random commands with pauses of up to `max_pause`, under a workload.
fn play(settings: &str, seed: u64, max_pause: SimDuration, bootstrap: bool) -> Timeline {
    let text = format!(
        "title: Members come and go
{settings}
network: {{latency: {{uniform: {{min: 5ms, max: 150ms}}}}}}
data: {{a1: 0, a2: 0, a3: 0, a4: 0, a5: 0, a6: 0}}
workload: {{rate: 4/s, reads: 75%}}
"
    );
    let scenario = laggard_testkit::scenario(&text);
    let mut timeline = Timeline::new(Arc::new(scenario), Seed(seed));
    let mut random = Seed(seed).stream(RandomPurpose::Workload, [u64::MAX, 0]);
    for _ in 0..24 {
        if let Some(command) = any_command(&mut random, timeline.simulation(), bootstrap) {
            attempt(&mut timeline, command);
        }
        wait(&mut timeline, SimDuration(random.below(max_pause.0)));
    }
    timeline
}

/// Ends the workload and all faults, and gives the cluster time to recover.
fn recover(timeline: &mut Timeline) {
    attempt(timeline, Command::Workload(WorkloadSwitch::Stop));
    attempt(timeline, Command::Heal(HealTarget::All));
    for node in timeline.simulation().node_ids() {
        if let Some(command) = timeline.simulation().recovery(node) {
            attempt(timeline, command);
        }
    }
    wait(timeline, SimDuration::secs(300));
    if timeline.simulation().settings().anti_entropy != AntiEntropySchedule::AfterFault {
        attempt(timeline, Command::Repair(None));
    }
    // A MongoDB member whose missing writes are in no oplog needs an initial sync.
    for (index, replica) in timeline.simulation().view().replicas.iter().enumerate() {
        if replica
            .member
            .as_ref()
            .is_some_and(|member| member.state == MemberState::TooStale)
        {
            for fault in [NodeFault::Destroy, NodeFault::Restart] {
                attempt(timeline, Command::Fault(fault, NodeId::at(index)));
            }
        }
    }
    wait(timeline, SimDuration::secs(30));
}

/// Checks `law` on random runs, each of which must recover in the end.
fn for_runs(settings: &str, cases: u32, mut law: impl FnMut(&Timeline) -> bool) {
    let max_pause = SimDuration::secs(if settings == CASSANDRA { 20 } else { 6 });
    let mut joined = 0;
    let mut left = 0;
    for seed in seeds(cases) {
        let mut timeline = play(settings, seed, max_pause, true);
        recover(&mut timeline);
        let simulation = timeline.simulation();
        let case = || encode_session(&timeline).expect("a session");
        assert!(law(&timeline), "{}", case());
        assert_eq!(simulation.transfer(), None, "{}", case());
        assert!(simulation.converged() && simulation.settled(), "{}", case());
        assert!(timeline.ledger().converged_since.is_some(), "{}", case());

        let founders = simulation.scenario().replicas.len();
        joined += simulation
            .member_ids()
            .filter(|node| node.index() >= founders)
            .count();
        left += simulation
            .node_ids()
            .filter(|node| simulation.membership(*node) == Membership::Left)
            .count();
    }
    expect_at_least(joined, 1, "replicas that join");
    expect_at_least(left, 1, "replicas that leave");
}

fn has_no_stale_read(timeline: &Timeline) -> bool {
    timeline.ledger().tally.stale_reads == 0
}

fn has_lost_nothing(timeline: &Timeline) -> bool {
    timeline.ledger().lost_writes(timeline.simulation()) == 0
}

#[test]
fn joining_and_leaving_keeps_the_overlap_of_quorums() {
    for_runs(QUORUMS, runs(10, 200), has_no_stale_read);
    for_runs(CASSANDRA, runs(4, 50), has_no_stale_read);
}

#[test]
fn joining_without_bootstrap_breaks_overlap() {
    let mut timelines = (0..40).map(|seed| play(QUORUMS, seed, SimDuration::secs(6), false));
    assert!(!timelines.all(|timeline| has_no_stale_read(&timeline)));
}

#[test]
fn joining_and_leaving_a_chain_loses_nothing_and_reads_nothing_stale() {
    for_runs(CHAIN, runs(8, 150), |timeline| {
        has_no_stale_read(timeline) && has_lost_nothing(timeline)
    });
}

#[test]
fn joining_and_leaving_a_replica_set_loses_no_write_of_a_majority() {
    for_runs(MONGODB, runs(6, 100), has_lost_nothing);
}

#[test]
fn joining_and_leaving_ends_in_convergence_under_every_protocol() {
    for settings in OTHERS {
        for_runs(settings, runs(4, 30), |_| true);
    }
}

#[test]
fn a_redis_replica_that_leaves_and_returns_converges() {
    let mut returns = 0;
    for_runs("system: redis", runs(6, 100), |timeline| {
        for logged in timeline.log() {
            if let Command::Members(MemberChange::Rejoin(_)) = logged.command {
                returns += 1;
            }
        }
        timeline.simulation().converged()
    });
    expect_at_least(returns, 1, "replicas that return");
}

#[test]
fn a_join_appears_in_the_exports() {
    for settings in [QUORUMS, CASSANDRA, CHAIN, MONGODB]
        .into_iter()
        .chain(OTHERS)
    {
        let scenario = Arc::new(laggard_testkit::scenario(&format!(
            "title: One replica comes and one goes
{settings}
data: {{x: 0}}
script: [add_replica: z, write: {{key: x, value: 1}}, pause: 2min, remove_replica: b]"
        )));
        for (format, words) in [
            (ExportFormat::Json, "joining"),
            (ExportFormat::Shiviz, "began to join"),
        ] {
            let export =
                ExportedRun::from_scenario(&scenario, scenario.seed, format).text(format, None);
            assert!(export.expect("an export").contains(words), "{settings}");
        }
    }
}

#[test]
fn passing_over_quiet_time_changes_nothing_about_a_join_or_a_leave() {
    for settings in [
        CASSANDRA,
        CHAIN,
        MONGODB,
        "system: redis",
        "system: postgres",
    ] {
        let text = format!(
            "title: Long pauses around changes of members
{settings}
data: {{x: 1}}
script:
  - add_replica: z
  - isolate: z
  - pause: 10min
  - heal: all
  - pause: 10min
  - remove_replica: b
  - pause: 20min
  - read: {{key: x, at: z}}
"
        );
        let scenario = Arc::new(laggard_testkit::scenario(&text));
        assert!(
            assert_same_run(&scenario, Seed(1), settings),
            "{settings}: no time was passed over"
        );
    }
}
