//! Two clients write on different sides of a partition. Both writes are acknowledged, and
//! last-write-wins discards one of them after the heal.
//!
//! Run it with `cargo run --example partition_and_heal`.

#![expect(clippy::print_stdout, reason = "the example prints its results")]

use laggard_sim::{
    CommandError, EventKind, Fact, KeyId, OperationOutcome, Seed, SimDuration, Simulation,
    action::{Command, HealTarget},
    data::{Value, Version},
    net::PartitionShape,
    scenario::ScenarioBuilder,
};

fn main() -> Result<(), CommandError> {
    // By default, one replica acknowledges a write, and the latest timestamp wins a conflict.
    let mut cluster = ScenarioBuilder::default();
    let oslo = cluster.replica("oslo");
    let lima = cluster.replica("lima");
    cluster.replica("pune");
    let ann = cluster.client("ann", oslo);
    let bob = cluster.client("bob", lima);
    let color = cluster.key("color");

    let steps = [
        (
            "Ann writes blue",
            Command::write(ann, color, Value::text("blue")),
        ),
        (
            "Oslo is cut off",
            Command::partition(PartitionShape::Isolate(oslo)),
        ),
        (
            "Ann writes green",
            Command::write(ann, color, Value::text("green")),
        ),
        (
            "Bob writes red",
            Command::write(bob, color, Value::text("red")),
        ),
        ("The partition heals", Command::Heal(HealTarget::All)),
        // Nothing sends the dropped messages again, so the replicas must compare their data.
        ("The replicas repair", Command::Repair(None)),
    ];

    let mut simulation = Simulation::new(cluster.build().into(), Seed(1));
    let mut facts = Vec::new();
    for (title, command) in steps {
        simulation.apply(&command, &mut facts)?;
        simulation
            .advance_by(SimDuration::secs(1), &mut facts)
            .expect("so few messages are no flood");
        println!("{title:<22}{}", describe_replicas(&simulation, color));
    }

    for write in acknowledged_writes(&facts) {
        if is_lost(&simulation, write) {
            let name = simulation.names().write(write);
            println!("\n{name} was acknowledged, but it is lost.");
        }
    }
    Ok(())
}

/// Returns the value of `key` at each replica, such as `oslo: green  lima: red`.
fn describe_replicas(simulation: &Simulation, key: KeyId) -> String {
    let names = simulation.names();
    let mut columns = Vec::new();
    for node in simulation.node_ids() {
        for version in simulation.held(node, key).versions() {
            let value = version.value.to_string();
            columns.push(format!("{}: {value:<5}", names.node(node)));
        }
    }
    columns.join("  ")
}

/// Returns the writes whose clients received an acknowledgement.
fn acknowledged_writes(facts: &[Fact]) -> Vec<&Version> {
    let mut accepted: Vec<&Version> = Vec::new();
    let mut acknowledged = Vec::new();
    for fact in facts {
        match &fact.kind {
            EventKind::Accepted { version, .. } => accepted.push(version),
            EventKind::Answered {
                outcome: OperationOutcome::Written(id),
                ..
            } => acknowledged.push(*id),
            _ => {}
        }
    }
    accepted.retain(|version| acknowledged.contains(&version.id));
    accepted
}

/// Returns true if no replica holds `write` or a version that was written on top of it.
fn is_lost(simulation: &Simulation, write: &Version) -> bool {
    simulation.node_ids().all(|node| {
        let held = simulation.held(node, write.key);
        !held.contains(write) && !held.covers(write)
    })
}
