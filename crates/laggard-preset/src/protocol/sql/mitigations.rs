//! The changes that people make against stale reads and lost writes, in the words of their database.

use laggard_sim::{
    SimDuration,
    action::ReadPreference,
    protocol::sql::policy::{
        PatroniRules, PatroniSyncMode, SemiSyncMode, SqlPolicy, SynchronousCommit,
    },
    scenario::PresetChange,
};

/// A change whose settings are `KEY=VALUE` within the section.
fn cure(set: &[&str], words: &str) -> PresetChange {
    PresetChange {
        set: set.iter().map(|it| (*it).to_owned()).collect(),
        description: words.to_owned(),
    }
}

/// The likeliest first. `inside` is the path of the section.
pub(super) fn of(policy: &SqlPolicy, inside: &str) -> Vec<PresetChange> {
    let own = match policy.patroni {
        _ if !policy.is_postgres() => mariadb_cures(policy),
        Some(rules) => patroni_cures(&rules),
        None => postgres_cures(policy),
    };
    let mut cures: Vec<PresetChange> = routing_cures(policy)
        .into_iter()
        .chain(own)
        .flatten()
        .collect();
    for setting in cures.iter_mut().flat_map(|cure| &mut cure.set) {
        *setting = format!("{inside}.{setting}");
    }
    cures
}

fn routing_cures(policy: &SqlPolicy) -> Vec<Option<PresetChange>> {
    if policy.reads_from == ReadPreference::Primary {
        return Vec::new();
    }
    let routing = policy.routing;
    // Twice the slowest standby's usual delay, in whole seconds.
    let slowest = policy
        .apply
        .iter()
        .map(|delay| delay.typical().0)
        .max()
        .unwrap_or(0);
    let window = (slowest.saturating_mul(2).div_ceil(SimDuration::secs(1).0)).max(2);
    let (wait, skip) = if policy.is_postgres() {
        (
            "reads that wait for the LSN of the client's last write",
            "only standbys with replay_lag up to 1s",
        )
    } else {
        (
            "MASTER_GTID_WAIT for the client's last write",
            "only replicas with Seconds_Behind_Master up to 1",
        )
    };
    vec![
        Some(cure(&["reads_from=primary"], "reads from the primary only")),
        (routing.primary_after_write < SimDuration::secs(window)).then(|| {
            let words = format!("reads from the primary for {window}s after a write");
            cure(&[&format!("primary_after_write={window}s")], &words)
        }),
        (!routing.wait_for_own_write).then(|| cure(&["wait_for_own_write=true"], wait)),
        routing
            .max_lag
            .is_none_or(|lag| lag > SimDuration::secs(1))
            .then(|| cure(&["max_lag=1s"], skip)),
    ]
}

fn postgres_cures(policy: &SqlPolicy) -> Vec<Option<PresetChange>> {
    let rules = &policy.postgres;
    let standbys = policy.servers.members.len() - 1;
    let names = |count| format!("synchronous_standby_names=ANY {count} (*)");
    let wait_for = |count| {
        let words = format!("synchronous_standby_names = 'ANY {count} (*)'");
        cure(&[&names(count), "synchronous_commit=on"], &words)
    };
    let waits_for_all = usize::from(policy.synchronous_standbys()) == standbys;
    let level = policy.synchronous_commit;
    vec![
        (level == SynchronousCommit::Off)
            .then(|| cure(&["synchronous_commit=local"], "synchronous_commit = local")),
        (standbys > 0 && policy.synchronous_standbys() == 0).then(|| wait_for(1)),
        (standbys > 1 && !waits_for_all).then(|| wait_for(standbys)),
        (standbys > 0 && !(waits_for_all && level == SynchronousCommit::RemoteApply)).then(|| {
            let words = "synchronous_commit = remote_apply on every standby";
            cure(
                &["synchronous_commit=remote_apply", &names(standbys)],
                words,
            )
        }),
        (!rules.hot_standby_feedback)
            .then(|| cure(&["hot_standby_feedback=true"], "hot_standby_feedback = on")),
        rules
            .max_wal_size
            .is_some()
            .then(|| cure(&["slots=true"], "replication slots")),
    ]
}

fn patroni_cures(rules: &PatroniRules) -> Vec<Option<PresetChange>> {
    let mode = rules.synchronous_mode;
    vec![
        (mode == PatroniSyncMode::Off).then(|| {
            cure(
                &["patroni.synchronous_mode=on"],
                "Patroni's synchronous_mode",
            )
        }),
        (mode == PatroniSyncMode::On).then(|| {
            cure(
                &["patroni.synchronous_mode=strict"],
                "Patroni's synchronous_mode_strict",
            )
        }),
        (mode == PatroniSyncMode::On).then(|| {
            cure(
                &["patroni.synchronous_mode=quorum"],
                "Patroni's synchronous_mode with a quorum",
            )
        }),
        (!rules.failsafe_mode)
            .then(|| cure(&["patroni.failsafe_mode=true"], "Patroni's failsafe_mode")),
        rules
            .rewind_time
            .is_none()
            .then(|| cure(&["patroni.use_pg_rewind=true"], "Patroni's use_pg_rewind")),
        rules
            .replica_lag
            .is_none()
            .then(|| cure(&["patroni.replica_lag=1MB"], "the check /replica?lag=1MB")),
    ]
}

fn mariadb_cures(policy: &SqlPolicy) -> Vec<Option<PresetChange>> {
    let mode = policy.semi_sync;
    let rules = policy.mariadb;
    vec![
        (mode != SemiSyncMode::AfterSync).then(|| {
            cure(
                &["semi_sync=after_sync"],
                "semi-synchronous commits, AFTER_SYNC",
            )
        }),
        (mode != SemiSyncMode::Off && rules.semi_sync_timeout < SimDuration::secs(86_400)).then(
            || {
                cure(
                    &["rpl_semi_sync_master_timeout=1d"],
                    "an rpl_semi_sync_master_timeout of a day",
                )
            },
        ),
        (!rules.read_only).then(|| cure(&["read_only=true"], "read_only = ON on the replicas")),
        (policy.connect_retry > SimDuration::secs(1))
            .then(|| cure(&["master_connect_retry=1s"], "MASTER_CONNECT_RETRY = 1")),
    ]
}
