//! The settings of PostgreSQL, MariaDB and MySQL that can change during a run.

use laggard_live::{Snapshot, sentences::Setting};
use laggard_sim::{
    NodeId, SimDuration,
    action::{Command, EnumOption, ReadPreference, SettingChange, SqlPolicy, StandbyNames},
    net::LatencyDistribution,
    protocol::sql::policy::StandbySelection,
};
use laggard_support::distinct;
use laggard_widgets::members::staying_replicas;

use super::{
    MissingSetting, SettingParser, SettingResult, SettingState, ValueError,
    dial::{parse_duration, rule_state},
};

pub(super) const APPLY: SettingParser = SettingParser {
    usage: "from receipt to readable, for all servers or for one: 400ms, db3 3s",
    parse: |text, snapshot| {
        let named = text
            .split_once(' ')
            .filter(|(name, _)| name.parse::<f64>().is_err());
        let Some((name, delay)) = named else {
            return Ok(set_apply(None, parse_duration(text, "400ms")?));
        };
        let node = snapshot.view.names.node_named(name);
        let node = node.ok_or_else(|| ValueError::UnknownReplica { name: name.into() })?;
        Ok(set_apply(
            Some(node),
            parse_duration(delay.trim(), "400ms")?,
        ))
    },
};

fn set_apply(standby: Option<NodeId>, delay: SimDuration) -> Command {
    Command::Set(SettingChange::Apply {
        standby,
        delay: LatencyDistribution::Fixed(delay),
    })
}

fn policy(snapshot: &Snapshot) -> Result<&SqlPolicy, MissingSetting> {
    snapshot
        .view
        .settings
        .sql()
        .ok_or(MissingSetting::NotInSystem)
}

/// Returns the state of the apply delay. If the servers have different delays, the arrow keys start
/// from the longest.
pub(super) fn apply(snapshot: &Snapshot) -> SettingResult {
    let delays = &policy(snapshot)?.apply;
    let now = delays
        .iter()
        .map(LatencyDistribution::typical)
        .max()
        .unwrap_or_default();
    let is_uniform = delays
        .iter()
        .all(|delay| *delay == LatencyDistribution::Fixed(now));
    let steps = [0, 1, 10, 50, 100, 400, 1_000, 3_000, 10_000, 60_000].map(SimDuration::millis);
    let setting = |delay| Setting::Apply(Some(delay));
    let set = |delay| set_apply(None, delay);
    let state = SettingState::steps(setting, &steps, now, set);
    Ok(if is_uniform {
        state
    } else {
        state.mixed(Setting::Apply(None), set(now))
    })
}

/// Returns the state of an option that only one of the two databases has. Its explanation begins
/// with the option's key in presets.
pub(super) fn rule<R: EnumOption>(snapshot: &Snapshot) -> SettingResult {
    let key = R::of(&snapshot.view.settings.protocol)
        .ok_or(MissingSetting::NotInSystem)?
        .into()
        .key();
    let mut state = rule_state::<R>(snapshot)?;
    state.meaning = format!("{key}: {}", state.meaning);
    Ok(state)
}

/// Returns the state of `synchronous_standby_names`. The choices are no standby, the preset's list,
/// a few common lists of all standbys, and the present list.
pub(super) fn standby_names(snapshot: &Snapshot) -> SettingResult {
    let now = &policy(snapshot)?.postgres.standby_names;
    let protocol = &snapshot.view.settings.protocol;
    if !protocol.has_key("synchronous_standby_names") {
        return Err(MissingSetting::NotInSystem);
    }

    let mut lists = vec![StandbyNames::default()];
    if let Some(preset) = snapshot.scenario.settings.sql() {
        lists.push(preset.postgres.standby_names.clone());
    }
    let standbys =
        u16::try_from(staying_replicas(snapshot).len().saturating_sub(1)).unwrap_or(u16::MAX);
    if standbys > 0 {
        let of_all = |selection, count| StandbyNames {
            selection,
            count,
            standbys: None,
        };
        lists.push(of_all(StandbySelection::Any, 1));
        lists.push(of_all(StandbySelection::First, 1));
        lists.push(of_all(StandbySelection::Any, standbys));
    }
    lists.push(now.clone());
    let choices = distinct(lists.iter());

    let text = |names: &StandbyNames| {
        (names.count > 0).then(|| names.text(|node| snapshot.replica_name(node)))
    };
    let set = |names: &StandbyNames| Command::Set(SettingChange::StandbyNames(names.clone()));
    Ok(SettingState::choices(
        |names| Setting::StandbyNames(text(names)),
        &choices,
        now,
        set,
    ))
}

/// Returns the state of the read preference. In a SQL database the application chooses the server,
/// and a standby never refuses a read.
pub(super) fn reads_from(snapshot: &Snapshot) -> SettingResult {
    let mut state = rule_state::<ReadPreference>(snapshot)?;
    state.meaning = match policy(snapshot)?.reads_from {
        ReadPreference::Primary => {
            "the application sends every read to the primary, whatever is selected"
        }
        ReadPreference::Any => {
            "the application may read from any server, also from one that is behind"
        }
    }
    .into();
    Ok(state)
}
