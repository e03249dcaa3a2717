//! A script keeps its times while a workload uses the same clients.

use std::sync::Arc;

use laggard_sim::{Seed, SimDuration, SimTime};
use laggard_testkit::scenario;

use crate::scenarios::support::play_with_many_seeds;

#[test]
fn a_fault_lasts_as_long_as_the_script_says() {
    let clusters = [
        (
            "cluster: {replication: {leaderless: {write: all}}}",
            "isolate: b",
            "heal: all",
        ),
        (
            "system: postgres\ncluster: {replication: {postgres: {synchronous_standby_names: c}}}",
            "freeze: c",
            "thaw: c",
        ),
    ];
    for (cluster, fault, recovery) in clusters {
        let preset = format!(
            "title: A short fault under load
{cluster}
data: {{stock: 7}}
workload: {{rate: 20/s, reads: 50%, stop: 8s}}
script:
  - {fault}
  - pause: 1500ms
  - read: {{key: stock}}
  - {recovery}
"
        );
        for report in play_with_many_seeds(&preset) {
            let recovered = report.step_positions[3].time;
            assert_eq!(
                recovered,
                SimTime::ZERO + SimDuration::millis(1_500),
                "{preset}"
            );
        }
    }
}

#[test]
fn a_step_gives_up_on_an_endless_wait_although_the_workload_goes_on() {
    let preset = "title: WAIT without a limit under load
system: redis
cluster: {replication: {primary: {writes_elsewhere: redirect}}}
clients: [{name: ann, at: a}, {name: bob, at: b}]
workload: {rate: 100/s, reads: 0%, stop: 90s}
script:
  - isolate: b
  - write: {by: ann, key: stock, value: 1, wait: {replicas: 2, timeout: 0}}
  - read: {by: ann, key: stock}
";
    let report = laggard_explain::run(&Arc::new(scenario(preset)), Seed(1), |_, _| {});
    assert_eq!(report.failed_steps, 1);
    assert!(report.step_positions[2].time < SimTime::ZERO + SimDuration::secs(62));
}
