//! Clusters with the defaults of real systems.

use laggard_sim::{
    SimDuration,
    action::{Command, PromotionMethod},
    net::LatencyDistribution,
    scenario::Scenario,
};

use super::{
    command::{any_fault, any_read, any_write},
    dice::{Dice, node},
    moves::{Move, any_pause},
    network,
};
use crate::scenarios::parse_once;

/// The lines `system` and `cluster` of a preset, for every system and for the protocols that no
/// system uses. Each cluster has the replicas a, b and c.
pub const SYSTEMS: [&str; 20] = [
    "system: cassandra\ncluster: {replicas: [a, b, c]}",
    "system: couchdb\ncluster: {replicas: [a, b, c]}",
    "system: dynamo\ncluster: {replicas: [a, b, c]}",
    "system: dynamodb\ncluster: {replicas: [a, b, c]}",
    "system: mariadb\ncluster: {replicas: [a, b, c]}",
    "system: mongodb\ncluster: {replicas: [a, b, c]}",
    "system: mysql\ncluster: {replicas: [a, b, c]}",
    "system: postgres\ncluster: {replicas: [a, b, c]}",
    "system: redis\ncluster: {replicas: [a, b, c]}",
    "system: riak\ncluster: {replicas: [a, b, c]}",
    "system: cosmos\ncluster: {replicas: [{name: a, zone: us}, {name: b, zone: us}, \
     {name: c, zone: us}, {name: d, zone: eu}, {name: e, zone: eu}, {name: f, zone: eu}]}",
    "system: dynamodb-global\ncluster: {replicas: [{name: a, zone: us}, {name: b, zone: us}, \
     {name: c, zone: us}, {name: d, zone: eu}, {name: e, zone: eu}, {name: f, zone: eu}]}",
    "system: postgres\ncluster: {replicas: [a, b, c], replication: {postgres: {failover: patroni}}}",
    "system: redis\ncluster: {replicas: [a, b, c], replication: {primary: {failover: off}}}",
    "system: cassandra\ncluster: {replicas: [a, b, c], \
     replication: {leaderless: {anti_entropy: {every: 2s}}}}",
    "system: cassandra\ncluster: {replicas: [a, b, c], \
     replication: {leaderless: {tombstones: {gc_grace: 7min, compact_every: 70s}}}}",
    "cluster: {replicas: 4, replication: {leaderless: {n: 3, write: quorum, read: quorum}}}",
    "cluster: {replicas: [a, b, c], replication: {chain: {}}}",
    "cluster: {replicas: [a, b, c], replication: {primary: {}}}",
    INDEXED_TABLE,
];

/// A DynamoDB table whose fourth replica is its index.
pub const INDEXED_TABLE: &str = "system: dynamodb\ncluster: {replicas: [a, b, c]}\nindex: {}";

pub(super) fn cluster(system: &str) -> Scenario {
    parse_once("case.yaml", &format!(
        "title: A real system
{system}
clients: [{{name: ann}}, {{name: ben, at: b}}, {{name: cat, at: c, on_timeout: {{retry_after: 100ms}}}}]
data: {{x: 0, y: 0}}
"
    ))
}

pub(super) fn any_links(dice: &mut Dice<'_>) -> Vec<Command> {
    let mean = SimDuration::millis(dice.pick(&[2, 40, 300]));
    let delay = dice.pick(&[
        LatencyDistribution::Fixed(mean),
        LatencyDistribution::Exponential { mean },
    ]);
    network::any_links(dice, delay)
}

/// Returns a pause, and a command that makes sense for most protocols.
pub(super) fn any_moves(dice: &mut Dice<'_>, scenario: &Scenario, number: i64) -> Vec<Move> {
    let pause = any_pause(dice);
    let node = node(dice, scenario);
    let command = match dice.below(20) {
        0..=2 => Command::Submit(any_read(dice, scenario, node)),
        3..=8 => Command::Submit(any_write(dice, scenario, node, number)),
        9 => Command::Promote(node, PromotionMethod::Hand),
        10 => Command::Skew {
            node,
            offset: dice.pick(&[-3_000_000_000, 7_000_000_000]),
        },
        _ => any_fault(dice, scenario),
    };
    vec![pause, Move::Apply(command)]
}
