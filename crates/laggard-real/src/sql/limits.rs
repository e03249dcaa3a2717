//! The parts of a preset that real SQL servers cannot be told. The tool refuses such a preset at once.

use laggard_sim::{
    SimDuration,
    action::{Command, SettingChange},
    protocol::sql::policy::{AdminTask, PostgresRules, SqlPolicy},
    scenario::{Scenario, StepAction},
};

use super::{
    client::SqlRequest,
    database::{SqlDatabase, fixed_delay},
};
use crate::servers::StepError;

const ONLY_FIXED_DELAYS: &str =
    "a real standby can be told a fixed `apply` delay, but no distribution";

pub(super) fn check(
    scenario: &Scenario,
    policy: &SqlPolicy,
    database: &dyn SqlDatabase,
) -> Result<(), String> {
    if let Some(why) = settings_error(scenario, policy) {
        return Err(why.to_owned());
    }
    for step in &scenario.script {
        if let StepAction::Do(command) | StepAction::Request { command, .. } = &step.action
            && let Some(why) = command_error(command, scenario, database)
        {
            return Err(format!("line {}: {why}", step.line));
        }
    }
    Ok(())
}

fn settings_error(scenario: &Scenario, policy: &SqlPolicy) -> Option<&'static str> {
    let rules = &policy.postgres;
    let usual = PostgresRules::default();
    let has_small_log = rules
        .max_wal_size
        .is_some_and(|size| Some(size) < usual.max_wal_size);
    let has_fraction = |span: SimDuration| !span.0.is_multiple_of(SimDuration::secs(1).0);
    let found = [
        (
            scenario.workload.is_some(),
            "it has a workload, and this tool plays only scripts",
        ),
        (
            policy
                .apply
                .iter()
                .any(|delay| fixed_delay(delay).is_none()),
            ONLY_FIXED_DELAYS,
        ),
        (
            policy.no_route_to_host,
            "it has `no_route_to_host`, and the proxy only drops packets silently",
        ),
        (
            rules.show_after.is_some(),
            "it has `show_after`, and no setting delays a real writer's process",
        ),
        (
            has_small_log || rules.write_size != usual.write_size,
            "it sets `write_size` or a small `max_wal_size`, and this tool writes too little to fill a log",
        ),
        (
            !policy.is_postgres()
                && (has_fraction(policy.receiver_timeout) || has_fraction(policy.connect_retry)),
            "MariaDB has `slave_net_timeout` and `master_connect_retry` in whole seconds only",
        ),
    ];
    found.into_iter().find_map(|(is, why)| is.then_some(why))
}

fn command_error(
    command: &Command,
    scenario: &Scenario,
    database: &dyn SqlDatabase,
) -> Option<String> {
    use AdminTask as Task;
    let is_possible = match command {
        Command::Submit(operation) => {
            let Err(StepError::Unsupported(why)) = SqlRequest::new(operation, scenario) else {
                return None;
            };
            return Some(why.to_owned());
        }
        _ if scenario
            .settings
            .sql()
            .is_some_and(|policy| policy.patroni.is_some()) =>
        {
            let is_possible = match command {
                Command::Admin(_, order) => matches!(order.task, Task::CutEtcd | Task::HealEtcd),
                _ => matches!(
                    command,
                    Command::Join(_) | Command::Leave(_) | Command::SetClient { .. }
                ),
            };
            return (!is_possible).then(|| {
                "under Patroni this tool only cuts and heals the link to etcd".to_owned()
            });
        }
        Command::Set(SettingChange::Apply { delay, .. }) if fixed_delay(delay).is_none() => {
            return Some(ONLY_FIXED_DELAYS.to_owned());
        }
        Command::Admin(_, order) => {
            order.task.needs_primary()
                || matches!(
                    order.task,
                    Task::StopDatabase | Task::KillDatabase | Task::StartDatabase
                )
                || database.task_statements(order.task).is_some()
        }
        Command::Skew { .. }
        | Command::Workload(_)
        | Command::Repair(_)
        | Command::Message { .. } => false,
        _ => true,
    };
    (!is_possible).then(|| format!("this tool cannot do `{}` on these servers", command.name()))
}
