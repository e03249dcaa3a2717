//! The changes that people make against stale reads and lost writes, in the words of their database.

use crate::{
    action::ReadPreference,
    base::SimDuration,
    protocol::sql::policy::{PatroniRules, PatroniSyncMode, SemiSyncMode, SqlPolicy, SynchronousCommit},
    scenario::PresetChange,
};

/// Whether the change applies; its settings as `KEY=VALUE`; the same in words.
type Cure = (bool, Vec<String>, String);

#[expect(clippy::fn_params_excessive_bools, reason = "a row of a table")]
fn cure(applies: bool, set: &[&str], words: &str) -> Cure {
    (applies, set.iter().map(|it| (*it).to_owned()).collect(), words.to_owned())
}

/// The likeliest first. `inside` is the path of the section.
pub(super) fn of(policy: &SqlPolicy, inside: &str) -> Vec<PresetChange> {
    let own = match policy.patroni {
        _ if !policy.is_postgres() => mariadb_cures(policy),
        Some(rules) => patroni_cures(&rules),
        None => postgres_cures(policy),
    };
    let applicable = routing_cures(policy).into_iter().chain(own).filter(|(applies, ..)| *applies);
    let change = |(_, set, description): Cure| PresetChange {
        set: set.iter().map(|setting| format!("{inside}.{setting}")).collect(),
        description,
    };
    applicable.map(change).collect()
}

fn routing_cures(policy: &SqlPolicy) -> Vec<Cure> {
    if policy.reads_from == ReadPreference::Primary {
        return Vec::new();
    }
    let routing = policy.routing;
    // Twice the slowest standby's usual delay, in whole seconds.
    let slowest = policy.apply.iter().map(|delay| delay.typical().0).max().unwrap_or(0);
    let window = (slowest.saturating_mul(2).div_ceil(SimDuration::secs(1).0)).max(2);
    let (wait, skip) = if policy.is_postgres() {
        ("reads that wait for the LSN of the client's last write", "only standbys with replay_lag up to 1s")
    } else {
        ("MASTER_GTID_WAIT for the client's last write", "only replicas with Seconds_Behind_Master up to 1")
    };
    vec![
        cure(true, &["reads_from=primary"], "reads from the primary only"),
        cure(
            routing.primary_after_write < SimDuration::secs(window),
            &[&format!("primary_after_write={window}s")],
            &format!("reads from the primary for {window}s after a write"),
        ),
        cure(!routing.wait_for_own_write, &["wait_for_own_write=true"], wait),
        cure(routing.max_lag.is_none_or(|lag| lag > SimDuration::secs(1)), &["max_lag=1s"], skip),
    ]
}

fn postgres_cures(policy: &SqlPolicy) -> Vec<Cure> {
    let (rules, standbys) = (&policy.postgres, policy.servers.members.len() - 1);
    let all = format!("synchronous_standby_names=ANY {standbys} (*)");
    let waits_for_all = usize::from(policy.synchronous_standbys()) == standbys;
    let level = policy.synchronous_commit;
    vec![
        cure(level == SynchronousCommit::Off, &["synchronous_commit=local"], "synchronous_commit = local"),
        cure(
            standbys > 0 && policy.synchronous_standbys() == 0,
            &["synchronous_standby_names=ANY 1 (*)", "synchronous_commit=on"],
            "synchronous_standby_names = 'ANY 1 (*)'",
        ),
        cure(
            standbys > 1 && !waits_for_all,
            &[&all, "synchronous_commit=on"],
            &format!("synchronous_standby_names = 'ANY {standbys} (*)'"),
        ),
        cure(
            standbys > 0 && !(waits_for_all && level == SynchronousCommit::RemoteApply),
            &["synchronous_commit=remote_apply", &all],
            "synchronous_commit = remote_apply on every standby",
        ),
        cure(!rules.hot_standby_feedback, &["hot_standby_feedback=true"], "hot_standby_feedback = on"),
        cure(rules.max_wal_size.is_some(), &["slots=true"], "replication slots"),
    ]
}

fn patroni_cures(rules: &PatroniRules) -> Vec<Cure> {
    let mode = rules.synchronous_mode;
    vec![
        cure(mode == PatroniSyncMode::Off, &["patroni.synchronous_mode=on"], "Patroni's synchronous_mode"),
        cure(
            mode == PatroniSyncMode::On,
            &["patroni.synchronous_mode=strict"],
            "Patroni's synchronous_mode_strict",
        ),
        cure(
            mode == PatroniSyncMode::On,
            &["patroni.synchronous_mode=quorum"],
            "Patroni's synchronous_mode with a quorum",
        ),
        cure(!rules.failsafe_mode, &["patroni.failsafe_mode=true"], "Patroni's failsafe_mode"),
        cure(rules.rewind_time.is_none(), &["patroni.use_pg_rewind=true"], "Patroni's use_pg_rewind"),
        cure(rules.replica_lag.is_none(), &["patroni.replica_lag=1MB"], "the check /replica?lag=1MB"),
    ]
}

fn mariadb_cures(policy: &SqlPolicy) -> Vec<Cure> {
    let (mode, rules) = (policy.semi_sync, policy.mariadb);
    vec![
        cure(
            mode != SemiSyncMode::AfterSync,
            &["semi_sync=after_sync"],
            "semi-synchronous commits, AFTER_SYNC",
        ),
        cure(
            mode != SemiSyncMode::Off && rules.semi_sync_timeout < SimDuration::secs(86_400),
            &["rpl_semi_sync_master_timeout=1d"],
            "an rpl_semi_sync_master_timeout of a day",
        ),
        cure(!rules.read_only, &["read_only=true"], "read_only = ON on the replicas"),
        cure(
            policy.connect_retry > SimDuration::secs(1),
            &["master_connect_retry=1s"],
            "MASTER_CONNECT_RETRY = 1",
        ),
    ]
}
