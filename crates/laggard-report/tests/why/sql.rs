//! Explanations for PostgreSQL and MariaDB: the fixes in the database's own terms, their costs, and
//! the administrator's orders that repair a standby.

use std::sync::Arc;

use laggard_explain::{
    diagnosis::{Diagnosis, DiagnosisSubject, RepairPlan},
    fixes::FixOutcome,
};
use laggard_run::{
    Timeline,
    check::{AnomalyKind, LossReason, explain},
};
use laggard_sim::{
    KeyId, NodeId, SimDuration,
    action::{AdminTask, Command, OperationKind},
};
use laggard_testkit::scenario;

use crate::support::{runs, tested, try_everything};

fn saved_profile(system: &str) -> String {
    format!(
        "
title: Saved, and the next page shows the old profile
system: {system}
cluster: {{replicas: [db1, db2], replication: {{{system}: {{apply: 400ms}}}}}}
network: {{latency: 1ms}}
clients: [{{name: web, route: round_robin}}]
data: {{profile: old}}
script:
  - write: {{key: profile, value: new}}
  - {{read: {{key: profile}}, after: 120ms}}
"
    )
}

#[test]
fn each_fix_of_the_saved_profile_has_its_own_price() {
    let about = |took: Option<SimDuration>, millis| {
        took.is_some_and(|took| (millis..millis + 5).contains(&(took.0 / 1_000_000)))
    };
    for system in ["postgres", "mariadb"] {
        for mut timeline in runs(&saved_profile(system)).take(3) {
            let report = try_everything(AnomalyKind::StaleRead, &mut timeline);
            let price = |setting| &tested(&report, setting).rerun;
            assert_eq!(price("reads_from=primary").new_failures(), 0);
            assert_eq!(
                price("primary_after_write=2s").slower(OperationKind::Write),
                None
            );
            let token = price("wait_for_own_write=true");
            assert!(
                about(token.slower(OperationKind::Read), 280)
                    && token.slower(OperationKind::Write).is_none(),
                "{token:?}"
            );
            assert_eq!(tested(&report, "max_lag=1s").outcome, FixOutcome::NoEffect);
            if system == "postgres" {
                assert!(about(
                    price("remote_apply").slower(OperationKind::Write),
                    400
                ));
            } else {
                assert_eq!(
                    tested(&report, "semi_sync=after_sync").outcome,
                    FixOutcome::NoEffect
                );
            }
        }
    }
}

#[test]
fn a_received_write_waits_to_be_applied_and_is_not_in_flight() {
    let mut timeline = runs(&saved_profile("postgres")).next().expect("a run");
    timeline.seek(
        timeline
            .ledger()
            .last_read
            .as_ref()
            .expect("a read")
            .position,
    );
    let trace = explain(
        NodeId(1),
        KeyId(0),
        timeline.simulation(),
        timeline.ledger(),
    )
    .traces
    .remove(0);
    assert!(
        trace.in_flight.is_empty() && trace.waits_for.is_some(),
        "{trace:?}"
    );
}

#[test]
fn one_standby_for_each_user_keeps_a_price_from_going_back() {
    let preset = "
title: Back and forth
system: postgres
cluster: {replicas: [db1, db2, db3], replication: {postgres: {apply_at: {db3: 3s}}}}
network: {latency: 1ms}
clients: [{name: shop}, {name: ann, route: round_robin}]
data: {price: 10}
script:
  - write: {by: shop, key: price, value: 12}
  - {read: {by: ann, key: price}, after: 100ms}
  - read: {by: ann, key: price}
";
    let mut timeline = runs(preset).next().expect("a run");
    let kind = AnomalyKind::Broken(laggard_sim::action::SessionGuarantee::MonotonicReads);
    let report = try_everything(kind, &mut timeline);
    assert_eq!(
        tested(&report, "route=sticky").outcome,
        FixOutcome::Prevents
    );
}

#[test]
fn the_mildest_order_that_helps_a_standby_is_found() {
    let cases = [
        ("", "{promote: db2}, {pause: 1s}", AdminTask::Follow),
        (
            "",
            "{promote: db2}, {pause: 1s}, {write: {at: db1, key: y, value: 1}}",
            AdminTask::Rewind,
        ),
        (
            "",
            "{admin: {at: db3, do: pause_apply}}",
            AdminTask::ResumeApply,
        ),
        (
            "mariadb",
            "{write: {at: db3, key: y, value: 1}}, {write: {key: y, value: 2}}",
            AdminTask::Copy,
        ),
    ];
    for (system, steps, task) in cases {
        let preset = format!(
            "{{title: T, system: {}, network: {{latency: 1ms}}, cluster: {{replicas: [db1, db2, db3]}}, data: {{x: 0}},
              clients: [{{name: web, route: random}}], script: [{steps}, {{write: {{key: x, value: 1}}}}, {{pause: 1s}}]}}",
            if system.is_empty() { "postgres" } else { system }
        );
        let timeline = runs(&preset).next().expect("a run");
        let repair = Diagnosis::new(&timeline, &DiagnosisSubject::Replica(NodeId(2), KeyId(0)))
            .finish()
            .repair;
        let Some(RepairPlan::Commands(commands, _)) = &repair else {
            panic!("{steps}: {repair:?}")
        };
        assert!(
            matches!(commands[..], [Command::Admin(NodeId(2), order)] if order.task == task),
            "{commands:?}"
        );
    }
}

#[test]
fn postgresql_is_another_name_for_postgres() {
    let read = |system| Arc::new(scenario(&format!("{{title: T, system: {system}}}")));
    assert_eq!(read("postgresql").settings, read("postgres").settings);
}

#[test]
fn a_setting_of_the_system_at_the_top_is_sent_to_its_section() {
    for setting in ["apply: 400ms", "failover: patroni"] {
        let text = format!("title: T\nsystem: postgresql\n{setting}\n");
        let problem = laggard_preset::parse("case.yaml", text.as_bytes())
            .expect_err("misplaced")
            .to_string();
        assert!(
            problem.contains(&format!("{{postgres: {{{setting}}}}}")),
            "{problem}"
        );
    }
}

#[test]
fn a_write_that_a_failover_left_behind_is_stranded_and_a_rewind_is_no_fix() {
    let preset = "
title: What a failover loses
system: postgres
cluster: {replicas: [db1, db2, db3], replication: {postgres: {failover: patroni}}}
network: {latency: 1ms}
data: {x: old}
script:
  - isolate: db1
  - write: {at: db1, key: x, value: new}
  - {heal: all, after: 90s}
  - {read: {at: db2, key: x}, after: 60s}
";
    for mut timeline in runs(preset).take(3) {
        assert_eq!(
            timeline
                .ledger()
                .stranded_writes(timeline.simulation())
                .len(),
            1
        );
        let report = try_everything(AnomalyKind::StaleRead, &mut timeline);
        assert!(
            !tested(&report, "use_pg_rewind=true")
                .outcome
                .removes_the_problem()
        );
    }
    let timeline = runs(&saved_profile("postgres")).next().expect("a run");
    assert!(
        timeline
            .ledger()
            .stranded_writes(timeline.simulation())
            .is_empty()
    );
}

fn run_of(system: &str, section: &str, rest: &str) -> Timeline {
    let cluster =
        format!("{{replicas: [db1, db2, db3], replication: {{{system}: {{{section}}}}}}}");
    let preset = format!(
        "{{title: T, cluster: {cluster}, network: {{latency: 1ms}}, data: {{x: 0}}, {rest}}}"
    );
    runs(&preset).next().expect("a run")
}

#[test]
fn every_write_that_a_primary_takes_away_is_rolled_back() {
    let writes = "{write: {at: db2, key: x, value: 1}}, {write: {at: db2, key: x, value: 2}}";
    let rewound = format!(
        "{{promote: db2}}, {{pause: 1s}}, {writes}, {{admin: {{at: db2, do: rewind, primary: db1}}}}"
    );
    let overwritten = format!("{writes}, {{write: {{at: db1, key: x, value: 3}}}}");
    for (system, steps) in [("postgres", rewound), ("mariadb", overwritten)] {
        let timeline = run_of(system, "", &format!("script: [{steps}, {{pause: 5s}}]"));
        let reasons: Vec<_> = timeline
            .ledger()
            .losses(timeline.simulation())
            .iter()
            .map(|loss| loss.reason)
            .collect();
        assert_eq!(reasons, [LossReason::RolledBack; 2], "{system}");
    }
}

#[test]
fn a_switchover_to_a_standby_that_lacks_a_write_does_not_happen() {
    for mode in ["off", "on", "quorum"] {
        let section = format!("failover: patroni, patroni: {{synchronous_mode: {mode}}}");
        let steps = "{partition: {from: db1, to: db3}}, {write: {key: x, value: 1}}, {promote: db3}, {pause: 200s}";
        let timeline = run_of("postgres", &section, &format!("script: [{steps}]"));
        assert!(timeline.simulation().newest_primary().is_some(), "{mode}");
        assert!(
            timeline
                .ledger()
                .stranded_writes(timeline.simulation())
                .is_empty(),
            "{mode}"
        );
    }
}
