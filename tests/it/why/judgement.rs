//! A change is judged by what the user wanted: the new value is read, or the write is kept.

use laggard_explain::{diagnosis::WriteHistory, fixes::FixOutcome, sentences::WriteFinding};
use laggard_run::{QuietTime, check::AnomalyKind};
use laggard_sim::{NodeId, WriteId};

use crate::why::support::{run_with, runs, tested, try_everything};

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
        assert_eq!(tested(&report, "ANY 1 (*)").outcome, FixOutcome::NoEffect);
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
        assert_eq!(majority.price.failures, 0);
        let fixed = run_with(&timeline, &majority.fix.change);
        assert_eq!(fixed.ledger().tally.writes, 1);
        assert_eq!(fixed.ledger().lost_writes(fixed.simulation()), 0);
    }
}

const CUT_OFF_REPLICA: &str = "
title: The report reads an old rate
system: mariadb
cluster: {replicas: [source, report]}
network: {latency: 2ms}
data: {rate: 3}
script:
  - isolate: report
  - write: {key: rate, value: 4}
  - pause: 15s
  - read: {key: rate, at: report}
";

#[test]
fn a_change_that_fails_the_missed_write_fixes_no_stale_read() {
    for mut timeline in runs(CUT_OFF_REPLICA) {
        let report = try_everything(AnomalyKind::StaleRead, &mut timeline);
        assert_eq!(
            tested(&report, "semi_sync=after_sync").outcome,
            FixOutcome::ErrorInstead
        );
        assert!(
            report
                .named
                .iter()
                .all(|it| !it.fix.change.set[0].contains("semi_sync"))
        );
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
fn a_write_is_not_called_visible_at_a_server_that_is_down() {
    let preset = format!("{LEASE}cluster: {{replication: {{primary: {{durability: journal}}}}}}");
    let timeline = runs(&preset).next().expect("a run");
    let history = WriteHistory::of(&timeline, WriteId(0)).expect("a write");
    let is_shown = |finding: &WriteFinding| matches!(finding, WriteFinding::Shown(_));
    assert!(!history.findings.iter().any(is_shown));
    let stored = WriteFinding::Unreadable(vec![NodeId(0)]);
    assert_eq!(history.findings.last(), Some(&stored));
}

#[test]
fn refusing_a_write_that_would_be_lost_is_a_fix_with_the_error_as_its_price() {
    let preset = "
title: The old primary takes an order
cluster: {replicas: [a, b, c], replication: {primary: {}}}
network: {latency: 5ms}
script:
  - isolate: a
  - write: {key: order, value: paid}
  - pause: 10s
  - destroy: a
  - promote: b
  - heal: all
  - restart: a
";
    for mut timeline in runs(preset) {
        let report = try_everything(AnomalyKind::LostWrite, &mut timeline);
        assert_eq!(
            tested(&report, "acks=majority").outcome,
            FixOutcome::Prevents
        );
        assert_eq!(tested(&report, "acks=majority").price.failures, 1);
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
        assert!(!tested(&report, "ANY 1 (*)").outcome.removes_the_problem());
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
    for mut timeline in runs(preset).take(5) {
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

/// At QUORUM the write of the meal no longer fails, but the read at the isolated replica does.
#[test]
fn the_price_names_a_new_error_behind_an_old_one() {
    let preset = "
title: A fix that moves an error
network: {latency: 20ms}
script:
  - write: {key: seat, value: taken, at: a}
  - read: {key: seat, at: b}
  - pause: 1s
  - isolate: a
  - write: {key: meal, value: fish, at: b, level: all}
  - read: {key: seat, at: a}
";
    for mut timeline in runs(preset) {
        let report = try_everything(AnomalyKind::StaleRead, &mut timeline);
        assert_eq!(tested(&report, "levels=quorum").price.failures, 1);
    }
}
