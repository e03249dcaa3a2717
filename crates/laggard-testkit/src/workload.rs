//! The workload W1 of `docs/performance.md`. A benchmark measures its time, and a test counts its
//! allocations.

use std::time::Duration;

/// The number of keys that W1 writes.
pub const W1_KEYS: usize = 100;

/// Returns W1 as the text of a preset.
///
/// One client makes 1,000 writes a second, at Poisson-distributed times and to random keys. Each
/// write causes one message to every other replica, and one acknowledgement from each. The delays
/// of the messages are exponential with the mean `mean_delay`.
pub fn w1_preset(replicas: usize, mean_delay: Duration) -> String {
    let replica_names = numbered_names("n", 1..=replicas);
    let key_names = numbered_names("k", 0..W1_KEYS);
    let mean_micros = mean_delay.as_micros();
    format!(
        "title: W1
seed: 42
cluster:
  replicas: [{replica_names}]
  replication: {{leaderless: {{n: {replicas}, write: one, read: one}}}}
network:
  latency: {{exponential: {{mean: {mean_micros}us}}}}
  reorder: true
workload: {{rate: 1000/s, reads: 0%, keys: [{key_names}]}}
"
    )
}

/// Returns a list such as `k0, k1, k2`.
fn numbered_names(prefix: &str, numbers: impl Iterator<Item = usize>) -> String {
    let names: Vec<String> = numbers.map(|number| format!("{prefix}{number}")).collect();
    names.join(", ")
}
