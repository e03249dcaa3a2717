//! The main setting of a primary: how many followers a write waits for. Each kind of primary has its
//! own way to say that.

use laggard_live::{Snapshot, sentences::Setting};
use laggard_sim::{
    action::{
        ClusterSettings, Command, ConsistencyLevel, SemiSyncMode, SettingChange, SqlPolicy,
        StandbyNames, SynchronousCommit,
    },
    protocol::sql::policy::StandbySelection,
};
use laggard_widgets::members::staying_replicas;

use super::{MissingSetting, SettingResult, SettingState};

/// The followers that a write waits for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Awaited {
    Nobody,
    One,
    Majority,
    All,
    /// Another number, which only a preset or a script sets.
    Several,
}

const CHOICES: [Awaited; 4] = [
    Awaited::Nobody,
    Awaited::One,
    Awaited::Majority,
    Awaited::All,
];

impl Awaited {
    fn label(self) -> &'static str {
        match self {
            Self::Nobody => "no follower",
            Self::One => "one",
            Self::Majority => "a majority",
            Self::All => "all",
            Self::Several => "several",
        }
    }

    fn meaning(self) -> &'static str {
        match self {
            Self::Nobody => {
                "asynchronous: writes are fast, but a failover can lose acknowledged ones"
            }
            Self::One => "semi-synchronous: a write waits until one follower has it too",
            Self::Majority => "a write waits until most replicas have it, counting the primary",
            Self::All => "synchronous: a write waits for every follower, so one fault blocks it",
            Self::Several => "a write waits until several followers have it too",
        }
    }

    fn level(self) -> ConsistencyLevel {
        match self {
            Self::Nobody => ConsistencyLevel::One,
            Self::One => ConsistencyLevel::Two,
            Self::Majority | Self::Several => ConsistencyLevel::Quorum,
            Self::All => ConsistencyLevel::All,
        }
    }

    fn state(self, choices: &[Self], set: impl Fn(Self) -> SettingChange) -> SettingState {
        let setting = |choice: Self| Setting::Rule((choice.label(), choice.meaning().into()));
        SettingState::choices(setting, choices, self, |choice| Command::Set(set(choice)))
    }
}

pub(super) fn awaited(snapshot: &Snapshot) -> SettingResult {
    let settings = &snapshot.view.settings;
    let replicas = u16::try_from(staying_replicas(snapshot).len()).unwrap_or(u16::MAX);
    if settings.regions().is_some() {
        Err(MissingSetting::SetByRegion)
    } else if settings.sql().is_none() && settings.primary().is_none() {
        Err(MissingSetting::NoPrimary)
    } else if replicas.min(settings.copies) < 2 {
        Err(MissingSetting::NoFollower)
    } else if let Some(policy) = settings.sql() {
        awaited_standbys(policy, replicas)
    } else {
        Ok(awaited_by_level(settings))
    }
}

fn awaited_by_level(settings: &ClusterSettings) -> SettingState {
    let now = match settings.write_level {
        ConsistencyLevel::Quorum | ConsistencyLevel::Majority => Awaited::Majority,
        ConsistencyLevel::All => Awaited::All,
        level => match level.required(settings.copies) {
            0 | 1 => Awaited::Nobody,
            2 => Awaited::One,
            count if count == settings.copies => Awaited::All,
            _ => Awaited::Several,
        },
    };
    now.state(&CHOICES, |choice| SettingChange::WriteLevel(choice.level()))
}

fn awaited_standbys(policy: &SqlPolicy, servers: u16) -> SettingResult {
    let count = |choice: Awaited| choice.level().required(servers) - 1;
    let mut choices = CHOICES.to_vec();
    choices.dedup_by_key(|choice| count(*choice));
    let now = choices
        .iter()
        .find(|choice| count(**choice) == policy.synchronous_standbys());
    let now = now.copied().unwrap_or(Awaited::Several);
    if !policy.is_postgres() {
        return Ok(now.state(&[Awaited::Nobody, Awaited::One], |choice| {
            SettingChange::Protocol(match choice {
                Awaited::Nobody => SemiSyncMode::Off.into(),
                _ => SemiSyncMode::AfterSync.into(),
            })
        }));
    }
    if policy.patroni.is_some() {
        return Err(MissingSetting::SetByPatroni);
    }
    if matches!(
        policy.synchronous_commit,
        SynchronousCommit::Off | SynchronousCommit::Local
    ) {
        return Err(MissingSetting::LocalCommits);
    }
    Ok(now.state(&choices, |choice| {
        SettingChange::StandbyNames(match count(choice) {
            0 => StandbyNames::default(),
            count => StandbyNames {
                selection: StandbySelection::Any,
                count,
                standbys: None,
            },
        })
    }))
}
