//! A change is judged by what the user wanted: the new value is read, or the write is kept.

use laggard_explain::fixes::FixOutcome;
use laggard_run::{QuietTime, Timeline, check::AnomalyKind};
use laggard_sim::action::SessionGuarantee;
use laggard_testkit::{built_in, play_scenario};

use crate::support::{run_with, runs, tested, try_everything};

const INVOICE: &str = "
title: The mailer misses the invoice
system: postgres
cluster: {replicas: [main, copy], replication: {postgres: {apply: 250ms}}}
network: {latency: 2ms}
clients: [{name: shop, at: main}, {name: mailer, route: round_robin}]
script:
  - write: {by: shop, key: invoice, value: due}
  - read: {by: mailer, key: invoice}
";

#[test]
fn a_commit_that_is_only_slower_does_not_prevent_another_clients_stale_read() {
    for mut timeline in runs(INVOICE) {
        let report = try_everything(AnomalyKind::StaleRead, &mut timeline);
        assert_eq!(tested(&report, "ANY 1 (").outcome, FixOutcome::NoEffect);
        assert_eq!(
            tested(&report, "remote_apply").outcome,
            FixOutcome::Prevents
        );
        let change = &tested(&report, "remote_apply").fix.change;
        assert!(
            change
                .set
                .contains(&"script.1.after_answer_to=[shop]".to_owned())
        );
        let fixed = run_with(&timeline, change);
        let read = fixed.history().operations.last().expect("a read");
        assert_eq!(read.versions().len(), 1, "{change:?}");
    }
}

#[test]
fn a_crash_stays_behind_the_acknowledgement_that_it_followed() {
    let preset = "
title: The primary fails right after a commit
cluster: {replicas: [a, b], replication: {primary: {}}}
network: {latency: 30ms}
script:
  - write: {key: order, value: paid}
  - isolate: a
  - destroy: a
  - promote: b
";
    for mut timeline in runs(preset) {
        let report = try_everything(AnomalyKind::LostWrite, &mut timeline);
        let majority = tested(&report, "acks=majority");
        assert_eq!(majority.rerun.new_failures(), 0);
        let fixed = run_with(&timeline, &majority.fix.change);
        assert_eq!(fixed.ledger().tally.writes, 1);
        assert_eq!(fixed.ledger().lost_writes(fixed.simulation()), 0);
    }
}

const LEASE: &str = "
title: A lease does not survive the failover
system: redis
script:
  - isolate: a
  - write: {key: lease, value: mine}
  - crash: a
  - pause: 50s
";

const RETURN: &str = "  - restart: a\n  - heal: all\n  - pause: 30s\n";

#[test]
fn a_change_that_only_postpones_a_loss_is_no_fix() {
    for preset in [&format!("{LEASE}{RETURN}"), LEASE] {
        for mut timeline in runs(preset).take(3) {
            let report = try_everything(AnomalyKind::LostWrite, &mut timeline);
            assert!(
                !tested(&report, "durability=journal")
                    .outcome
                    .removes_the_problem()
            );
        }
    }
}

#[test]
fn a_change_that_helps_under_some_seeds_only_is_no_fix() {
    let preset = "
title: The standby lags for longer than the client stays at the primary
system: postgres
cluster: {replicas: [main, copy], replication: {postgres: {apply: 5s, primary_after_write: 2s}}}
network: {latency: 1ms}
clients: [{name: app, route: round_robin}]
data: {avatar: cat}
script:
  - write: {key: avatar, value: dog}
  - {read: {key: avatar}, after: 3s}
";
    for mut timeline in runs(preset) {
        let report = try_everything(AnomalyKind::StaleRead, &mut timeline);
        assert!(!tested(&report, "max_lag=1s").outcome.removes_the_problem());
        assert_eq!(
            tested(&report, "reads_from=primary").outcome,
            FixOutcome::Prevents
        );
    }
}

#[test]
fn a_commit_that_is_only_slower_does_not_help_a_workload() {
    let preset = "
title: Random clients and a slow standby
system: postgres
cluster: {replicas: [main, copy], replication: {postgres: {apply: 2s}}}
network: {latency: 300ms}
clients: [{name: ann, route: round_robin}, {name: ben, route: round_robin}]
data: {x: 0}
workload: {rate: 5/s, stop: 3s}
";
    for mut timeline in runs(preset).take(5) {
        let report = try_everything(AnomalyKind::StaleRead, &mut timeline);
        assert!(!tested(&report, "ANY 1 (").outcome.removes_the_problem());
    }
}

#[test]
fn a_slower_commit_that_every_standby_has_applied_helps_a_read_of_the_workload() {
    let preset = "
title: Random clients and a standby that applies within the timeout
system: postgres
cluster: {replicas: [main, copy], replication: {postgres: {apply: 300ms}}}
network: {latency: 3ms}
clients: [{name: ann, route: round_robin}, {name: ben, route: round_robin}]
data: {x: 0}
workload: {rate: 5/s, stop: 3s}
";
    // With some seeds, no read of the workload is stale.
    let has_stale_read = |run: &Timeline| run.ledger().tally.stale_reads > 0;
    for mut timeline in runs(preset).filter(has_stale_read).take(5) {
        let report = try_everything(AnomalyKind::StaleRead, &mut timeline);
        assert_eq!(
            tested(&report, "remote_apply").outcome,
            FixOutcome::Prevents
        );
    }
}

#[test]
fn a_change_is_judged_although_the_run_has_many_quiet_hours() {
    let preset = format!("{LEASE}{RETURN}  - pause: 20h\n  - read: {{key: lease}}\n");
    let mut timeline = runs(&preset).next().expect("a run");
    // As on the screen, the hours are still to come, and the run itself performs every event.
    let loss = timeline.ledger().anomalies().of(AnomalyKind::LostWrite);
    let at = loss.expect("a loss").first.position;
    timeline.seek(at);
    timeline.truncate_future();
    timeline.set_quiet_time(QuietTime::Perform);
    let report = try_everything(AnomalyKind::LostWrite, &mut timeline);
    assert!(
        !tested(&report, "durability=journal")
            .outcome
            .removes_the_problem()
    );
    assert_eq!(
        tested(&report, "acks=majority").outcome,
        FixOutcome::Prevents
    );
}

#[test]
fn a_change_that_wins_a_race_in_a_built_in_preset_is_not_listed_as_sound() {
    let reordering = AnomalyKind::Broken(SessionGuarantee::WritesFollowReads);
    for (name, kind, settings) in [
        ("comments", reordering, &["writes_at"][..]),
        (
            "lesson-clocks",
            AnomalyKind::StaleRead,
            &["writes_at", "before.read"],
        ),
        ("lesson-conflicts", AnomalyKind::LostWrite, &["write: all"]),
        ("postgres-price", AnomalyKind::StaleRead, &["sticky"]),
        ("split-brain", AnomalyKind::LostWrite, &["write: all"]),
    ] {
        let report = try_everything(kind, &mut play_scenario(built_in(name)).timeline);
        for setting in settings {
            let outcome = tested(&report, setting).outcome;
            assert!(
                !outcome.removes_the_problem(),
                "{name}, {setting}: {outcome:?}"
            );
        }
    }
}
