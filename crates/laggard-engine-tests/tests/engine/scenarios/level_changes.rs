//! The change `levels=` sets the levels of the protocol that the preset runs.

use laggard_preset::{ChangeError, WithChanges as _};
use laggard_sim::{
    action::{ConsistencyLevel, SemiSyncMode},
    scenario::Scenario,
};
use laggard_testkit::scenario;

fn changed(preset: &str, change: &str) -> Result<Scenario, ChangeError> {
    scenario(&format!("title: Levels\n{preset}")).with_changes(&[change.to_owned()])
}

#[test]
fn levels_under_a_primary_set_its_write_concern() {
    let presets = [
        "system: mongodb",
        "system: redis",
        "cluster: {replication: {primary: {min_replicas: 1}}}",
    ];
    for preset in presets {
        for (change, copies) in [("levels=one", 1), ("levels=quorum", 2), ("levels=all", 3)] {
            let settings = changed(preset, change).expect(change).settings;
            assert!(settings.primary().is_some(), "{preset} with {change}");
            assert_eq!(settings.write_level.required(3), copies, "{change}");
            assert_eq!(settings.read_level, ConsistencyLevel::One, "{change}");
        }
        let settings = changed(preset, "levels=majority").expect("levels").settings;
        assert_eq!(settings.read_level, ConsistencyLevel::Majority);
    }
}

#[test]
fn levels_under_a_sql_database_set_what_a_commit_waits_for() {
    let postgres = "cluster: {replicas: 5, replication: {postgres: {apply: 1s}}}";
    for (change, standbys) in [("levels=one", 0), ("levels=quorum", 2), ("levels=all", 4)] {
        let settings = changed(postgres, change).expect(change).settings;
        let policy = settings.sql().expect("still PostgreSQL");
        assert_eq!(policy.synchronous_standbys(), standbys, "{change}");
    }
    let settings = changed("system: mariadb", "levels=quorum")
        .expect("levels")
        .settings;
    let policy = settings.sql().expect("still MariaDB");
    assert_eq!(policy.semi_sync, SemiSyncMode::AfterSync);
}

#[test]
fn writes_and_reads_can_get_different_levels() {
    let preset = "clients: [{name: ann, level: quorum}]";
    let scenario = changed(preset, "levels={write: all, read: one}").expect("levels");
    assert_eq!(scenario.settings.write_level, ConsistencyLevel::All);
    assert_eq!(scenario.settings.read_level, ConsistencyLevel::One);
    assert_eq!(scenario.clients[0].read_level, None);
}

#[test]
fn a_level_that_the_protocol_lacks_is_refused_and_does_not_replace_the_protocol() {
    for (preset, change, words) in [
        ("system: mariadb", "levels=all", "at most one replica"),
        ("system: redis", "levels=local_quorum", "with a primary"),
        ("system: dynamodb", "levels=all", "`strong`"),
        (
            "cluster: {replication: {chain: {}}}",
            "levels=all",
            "no levels",
        ),
        ("system: riak", "levels={write: all}", "read: one"),
    ] {
        let message = changed(preset, change).expect_err(change).to_string();
        assert!(message.contains(words), "{preset} with {change}: {message}");
    }
}
