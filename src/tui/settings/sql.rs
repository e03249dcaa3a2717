//! The settings of PostgreSQL and MariaDB that can change during a run.

use laggard_lab::{
    Snapshot, distinct,
    sentences::{NOT_IN_SYSTEM, Setting},
};
use laggard_preset::problem::quoted;
use laggard_sim::{
    NodeId, SimDuration,
    action::{Command, EnumOption, ReadPreference, SettingChange, SqlPolicy, StandbyNames},
    net::LatencyDistribution,
    protocol::sql::policy::StandbySelection,
};

use super::{
    SettingParser, SettingResult, SettingState,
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
        let node = snapshot.scenario.node_named(name);
        let node = node.ok_or_else(|| format!("no replica is called {}", quoted(name)))?;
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

fn policy(snapshot: &Snapshot) -> Result<&SqlPolicy, &'static str> {
    snapshot.view.settings.sql().ok_or(NOT_IN_SYSTEM)
}

/// Where the delays differ, the setting turns from the longest.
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
    SettingState::steps(
        Setting::Apply(is_uniform.then_some(now)),
        &steps,
        now,
        |delay| set_apply(None, delay),
    )
}

/// A rule that only one of the two databases has. Its meaning begins with its key in presets.
pub(super) fn rule<R: EnumOption>(snapshot: &Snapshot) -> SettingResult {
    let key = R::of(&snapshot.view.settings.protocol)
        .ok_or(NOT_IN_SYSTEM)?
        .into()
        .key();
    let mut state = rule_state::<R>(snapshot)?;
    state.meaning = format!("{key}: {}", state.meaning);
    Ok(state)
}

/// None, the preset's list, and a few lists of all standbys.
pub(super) fn standby_names(snapshot: &Snapshot) -> SettingResult {
    let policy = policy(snapshot)?;
    if !snapshot
        .view
        .settings
        .protocol
        .has_key("synchronous_standby_names")
    {
        return Err(NOT_IN_SYSTEM);
    }
    let standbys =
        u16::try_from(snapshot.view.replicas.len().saturating_sub(1)).unwrap_or(u16::MAX);
    let usual = [
        (StandbySelection::Any, 1),
        (StandbySelection::First, 1),
        (StandbySelection::Any, standbys),
    ];
    let usual = usual.map(|(selection, count)| StandbyNames {
        selection,
        count,
        standbys: None,
    });
    let usual = usual.iter().filter(|_| standbys > 0);
    let none = StandbyNames::default();
    let now = &policy.postgres.standby_names;
    let preset = snapshot
        .scenario
        .settings
        .sql()
        .map(|policy| &policy.postgres.standby_names);
    let choices = distinct([&none].into_iter().chain(preset).chain(usual).chain([now]));
    let text = (now.count > 0).then(|| now.text(|node| snapshot.replica_name(node)));
    SettingState::choices(Setting::StandbyNames(text), &choices, now, |names| {
        Command::Set(SettingChange::StandbyNames(names.clone()))
    })
}

/// The application chooses the server. The standbys refuse no read.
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
