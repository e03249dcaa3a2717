//! The settings that administrators change against stale reads and lost writes, described in the
//! terms of their database.

use laggard_sim::{
    SimDuration,
    action::ReadPreference,
    protocol::sql::policy::{
        PatroniRules, PatroniSyncMode, SemiSyncMode, SqlPolicy, SynchronousCommit,
    },
    scenario::PresetChange,
};

/// Returns the changes to a SQL cluster that might prevent an anomaly, the most promising first.
pub(crate) fn mitigations(policy: &SqlPolicy) -> Vec<PresetChange> {
    let mut list = ChangeList {
        section: if policy.is_postgres() {
            "postgres"
        } else {
            "mariadb"
        },
        changes: Vec::new(),
    };

    if policy.reads_from != ReadPreference::Primary {
        add_routing_changes(&mut list, policy);
    }
    if !policy.is_postgres() {
        add_mariadb_changes(&mut list, policy);
    } else if let Some(rules) = &policy.patroni {
        add_patroni_changes(&mut list, rules);
    } else {
        add_postgres_changes(&mut list, policy);
    }
    list.changes
}

/// Collects changes to one section of `cluster.replication`.
struct ChangeList {
    section: &'static str,
    changes: Vec<PresetChange>,
}

impl ChangeList {
    /// Adds one change that consists of all the `settings`, each of the form `KEY=VALUE`.
    fn add(&mut self, settings: &[&str], description: &str) {
        let set = settings
            .iter()
            .map(|setting| format!("cluster.replication.{}.{setting}", self.section))
            .collect();
        self.changes.push(PresetChange {
            set,
            description: description.to_owned(),
        });
    }
}

/// Adds the changes that keep reads away from standbys that are behind.
fn add_routing_changes(list: &mut ChangeList, policy: &SqlPolicy) {
    let routing = policy.routing;
    list.add(&["reads_from=primary"], "reads from the primary only");

    // The window is twice the typical delay of the slowest standby, and at least two seconds.
    let delays = policy.apply.iter().map(|delay| delay.typical().0);
    let slowest = delays.max().unwrap_or(0);
    let seconds = slowest
        .saturating_mul(2)
        .div_ceil(SimDuration::secs(1).0)
        .max(2);
    if routing.primary_after_write < SimDuration::secs(seconds) {
        let description = format!("reads from the primary for {seconds}s after a write");
        list.add(&[&format!("primary_after_write={seconds}s")], &description);
    }

    if !routing.wait_for_own_write {
        let description = if policy.is_postgres() {
            "reads that wait for the LSN of the client's last write"
        } else {
            "MASTER_GTID_WAIT for the client's last write"
        };
        list.add(&["wait_for_own_write=true"], description);
    }

    if routing.max_lag.is_none_or(|lag| lag > SimDuration::secs(1)) {
        let description = if policy.is_postgres() {
            "only standbys with replay_lag up to 1s"
        } else {
            "only replicas with Seconds_Behind_Master up to 1"
        };
        list.add(&["max_lag=1s"], description);
    }
}

fn add_postgres_changes(list: &mut ChangeList, policy: &SqlPolicy) {
    let standbys = policy.servers.members.len() - 1;
    let synchronous = usize::from(policy.synchronous_standbys());
    let level = policy.synchronous_commit;
    let names = |count: usize| format!("synchronous_standby_names=ANY {count} (*)");
    let add_wait_for = |list: &mut ChangeList, count: usize| {
        let description = format!("synchronous_standby_names = 'ANY {count} (*)'");
        list.add(&[&names(count), "synchronous_commit=on"], &description);
    };

    if level == SynchronousCommit::Off {
        list.add(&["synchronous_commit=local"], "synchronous_commit = local");
    }
    if standbys > 0 && synchronous == 0 {
        add_wait_for(list, 1);
    }
    if standbys > 1 && synchronous != standbys {
        add_wait_for(list, standbys);
    }
    let waits_until_all_apply = synchronous == standbys && level == SynchronousCommit::RemoteApply;
    if standbys > 0 && !waits_until_all_apply {
        list.add(
            &["synchronous_commit=remote_apply", &names(standbys)],
            "synchronous_commit = remote_apply on every standby",
        );
    }
    if !policy.postgres.hot_standby_feedback {
        list.add(&["hot_standby_feedback=true"], "hot_standby_feedback = on");
    }
    if policy.postgres.max_wal_size.is_some() {
        list.add(&["slots=true"], "replication slots");
    }
}

fn add_patroni_changes(list: &mut ChangeList, rules: &PatroniRules) {
    match rules.synchronous_mode {
        PatroniSyncMode::Off => {
            list.add(
                &["patroni.synchronous_mode=on"],
                "Patroni's synchronous_mode",
            );
        }
        PatroniSyncMode::On => {
            list.add(
                &["patroni.synchronous_mode=strict"],
                "Patroni's synchronous_mode_strict",
            );
            list.add(
                &["patroni.synchronous_mode=quorum"],
                "Patroni's synchronous_mode with a quorum",
            );
        }
        PatroniSyncMode::Strict | PatroniSyncMode::Quorum => {}
    }
    if !rules.failsafe_mode {
        list.add(&["patroni.failsafe_mode=true"], "Patroni's failsafe_mode");
    }
    if rules.rewind_time.is_none() {
        list.add(&["patroni.use_pg_rewind=true"], "Patroni's use_pg_rewind");
    }
    if rules.replica_lag.is_none() {
        list.add(&["patroni.replica_lag=1MB"], "the check /replica?lag=1MB");
    }
}

fn add_mariadb_changes(list: &mut ChangeList, policy: &SqlPolicy) {
    const DAY: SimDuration = SimDuration::secs(86_400);
    let rules = policy.mariadb;
    if policy.semi_sync != SemiSyncMode::AfterSync {
        list.add(
            &["semi_sync=after_sync"],
            "semi-synchronous commits, AFTER_SYNC",
        );
    }
    if policy.semi_sync != SemiSyncMode::Off && rules.semi_sync_timeout < DAY {
        list.add(
            &["rpl_semi_sync_master_timeout=1d"],
            "an rpl_semi_sync_master_timeout of a day",
        );
    }
    if !rules.read_only {
        list.add(&["read_only=true"], "read_only = ON on the replicas");
    }
    if policy.connect_retry > SimDuration::secs(1) {
        list.add(&["master_connect_retry=1s"], "MASTER_CONNECT_RETRY = 1");
    }
}
