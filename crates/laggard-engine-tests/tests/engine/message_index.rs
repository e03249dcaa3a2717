//! When many messages are in flight, the simulation finds those of a write through an index. The
//! index must never miss one.

use std::collections::BTreeMap;

use laggard_sim::{EventKind, Seed, Simulation, protocol::MessageKind};
use laggard_testkit::{UnlessHalted as _, scenario};

/// With one key and last-write-wins, each message carries only the write that its view names.
const BUSY: &str = "
title: Hundreds of messages in flight
cluster: {replicas: 4, replication: {leaderless: {n: 4, anti_entropy: {every: 50ms}}}}
network: {latency: {exponential: {mean: 300ms}}}
workload: {rate: 333/s, reads: 30%, keys: [x]}
";

/// The simulation builds its index only for more events than this.
const MAX_SCANNED: usize = 256;

/// Phases with and without queries alternate, so the index is built, grows, is dropped and is built
/// again.
#[test]
fn every_message_that_brings_a_write_is_found_by_it() {
    let mut simulation = Simulation::new(scenario(BUSY).into(), Seed(5));
    let mut facts = Vec::new();
    let mut writes = BTreeMap::new();
    let mut found_in_index = 0;
    for step in 0..25_000 {
        simulation.step(&mut facts).unless_halted();
        for fact in facts.drain(..) {
            if let EventKind::Accepted { version, .. } = fact.kind {
                writes.insert(version.id, version);
            }
        }
        // A message stays in flight for hundreds of steps, so it still meets many queries.
        if step / 5_000 % 2 == 1 || step % 25 != 0 {
            continue;
        }

        let messages: Vec<_> = simulation.messages().collect();
        for message in &messages {
            // The receiver of a read's reply does not store its write.
            if let Some(write) = message.carries
                && message.kind != MessageKind::ReadReply
            {
                let is_found = simulation.message_carries(message.id, &writes[&write]);
                assert!(is_found, "{message:?} at step {step}");
                found_in_index += usize::from(messages.len() > MAX_SCANNED);
            }
        }
    }
    assert!(found_in_index > 10_000, "only {found_in_index} messages");
}
