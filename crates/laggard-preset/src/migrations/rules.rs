//! Lists the rules of the simulation that have changed, for the stored runs that have no result
//! with which today's could be compared.

use laggard_sim::{
    action::{
        AntiEntropySchedule, ClusterSettings, Command, NodeFault, PromotionMethod, SettingChange,
        SqlDialect,
    },
    data::ValueKind,
    scenario::Scenario,
};

use super::StoredVersion;

struct RuleChange {
    /// The last version that may have had the earlier rules.
    until: StoredVersion,
    /// Completes the words "the rules of".
    subject: &'static str,
    /// Returns false if the change cannot affect a run with these settings and commands.
    concerns: fn(&ClusterSettings, &[&Command]) -> bool,
}

/// Each row has an entry in `CHANGELOG.md`.
const CHANGES: &[RuleChange] = &[
    RuleChange {
        until: StoredVersion::V0_1,
        subject: "MariaDB",
        concerns: |settings, _| has_dialect(settings, SqlDialect::Mariadb),
    },
    RuleChange {
        until: StoredVersion::V0_1,
        subject: "MySQL",
        concerns: |settings, _| has_dialect(settings, SqlDialect::Mysql),
    },
    RuleChange {
        until: StoredVersion::V0_1,
        subject: "Patroni",
        concerns: |settings, _| settings.sql().is_some_and(|sql| sql.patroni.is_some()),
    },
    RuleChange {
        until: StoredVersion::V0_1,
        subject: "a planned failover",
        concerns: hands_over,
    },
    RuleChange {
        until: StoredVersion::V0_1,
        subject: "a primary's restart",
        concerns: restarts_a_member,
    },
    RuleChange {
        until: StoredVersion::V0_1,
        subject: "anti-entropy for siblings",
        concerns: repairs_siblings_after_a_fault,
    },
    RuleChange {
        until: StoredVersion::new(0, 2, 0),
        subject: "truncated revisions",
        concerns: |settings, _| truncates_revisions(settings),
    },
];

/// Names rules that have changed since `version` and that may affect a run, as in "the rules of
/// MariaDB". The run gives these `commands` to `scenario`.
pub fn changed_rules(
    version: StoredVersion,
    scenario: &Scenario,
    commands: &[&Command],
) -> Option<&'static str> {
    let mut later = CHANGES.iter().filter(|change| version <= change.until);
    let change = later.find(|change| (change.concerns)(&scenario.settings, commands))?;
    Some(change.subject)
}

fn has_dialect(settings: &ClusterSettings, dialect: SqlDialect) -> bool {
    settings.sql().is_some_and(|sql| sql.dialect == dialect)
}

fn truncates_revisions(settings: &ClusterSettings) -> bool {
    let has_revisions =
        |kind: &ValueKind| matches!(kind, ValueKind::Register(rule) if rule.keeps_revisions());
    settings.truncate_at.is_some()
        && (settings.conflicts.keeps_revisions() || settings.kinds.iter().any(has_revisions))
}

fn hands_over(settings: &ClusterSettings, commands: &[&Command]) -> bool {
    settings.primary().is_some()
        && commands
            .iter()
            .any(|command| matches!(command, Command::Promote(_, PromotionMethod::Failover)))
}

fn restarts_a_member(settings: &ClusterSettings, commands: &[&Command]) -> bool {
    settings.primary().is_some()
        && commands
            .iter()
            .any(|command| matches!(command, Command::Fault(NodeFault::Restart, _)))
}

fn repairs_siblings_after_a_fault(settings: &ClusterSettings, commands: &[&Command]) -> bool {
    let is_switched_on = commands
        .iter()
        .any(|command| matches!(command, Command::Set(SettingChange::AntiEntropyAfterFault)));
    settings.conflicts.keeps_siblings()
        && (settings.anti_entropy == AntiEntropySchedule::AfterFault || is_switched_on)
}
