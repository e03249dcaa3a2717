//! The values with which the real servers turn a time limit off.

use laggard_sim::action::{AdminOrder, AdminTask};
use laggard_testkit::{scenario, seeds};

use super::support::{SqlCluster, duration};

#[test]
fn a_statement_limit_of_zero_is_the_default() {
    let settings = |system: &str, rules: &str| {
        let preset = format!("title: Limits\ncluster: {{replication: {{{system}: {{{rules}}}}}}}");
        let scenario = scenario(&preset);
        scenario.settings.sql().cloned()
    };
    for (system, rules) in [
        ("postgres", "statement_timeout: 0"),
        ("postgres", "lock_timeout: 0ms"),
        ("mariadb", "max_statement_time: 0s"),
    ] {
        assert_eq!(settings(system, rules), settings(system, ""), "{rules}");
    }
}

#[test]
fn a_side_without_a_timeout_keeps_a_silent_connection() {
    for (settings, gives_up) in [
        ("wal_sender_timeout: 0", [false, true]),
        ("wal_receiver_timeout: 0", [true, false]),
        (
            "wal_sender_timeout: 0, wal_receiver_timeout: 0",
            [false, false],
        ),
    ] {
        for seed in seeds(20) {
            let mut cluster = SqlCluster::new("postgres", settings, seed);
            cluster.wait_secs(200.0);
            cluster.isolate("db2");
            let write = cluster.insert("db1");
            cluster.wait_secs(200.0);
            let primary = !cluster.times_of("db1", "dropped_standby").is_empty();
            let standby = !cluster.times_of("db2", "timed_out").is_empty();
            assert_eq!([primary, standby], gives_up, "{settings}");

            cluster.heal();
            cluster.wait_secs(130.0);
            assert!(cluster.shows("db2", write), "{settings}");
        }
    }
}

#[test]
fn a_standby_delay_of_minus_one_lets_a_query_finish() {
    let mut cluster = SqlCluster::new("postgres", "max_standby_streaming_delay: -1", 1);
    let row = cluster.new_row();
    cluster.write_row("db1", row);
    cluster.wait_secs(1.0);
    let query = AdminOrder {
        duration: Some(duration(100.0)),
        ..AdminTask::LongQuery.into()
    };
    cluster.admin("db2", query);
    cluster.admin("db1", AdminTask::Vacuum);
    let write = cluster.write_row("db1", row);
    cluster.wait_secs(99.0);
    assert!(!cluster.shows("db2", write));
    cluster.wait_secs(2.0);
    assert!(cluster.shows("db2", write));
    assert!(cluster.times_of("db2", "query_cancelled").is_empty());
}
