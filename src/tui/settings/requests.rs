//! What a request waits for: the levels, the copies of a key, and the timeout.

use laggard_lab::{
    Snapshot,
    sentences::{Setting, level_error_text, level_names, overlap_text},
};
use laggard_sim::{
    NodeId, SimDuration, ZoneId,
    action::{
        ClusterSettings, Command, ConsistencyLevel, OperationKind, ReadConsistency,
        ReplicationFactor, RequiredResponses, SettingChange,
    },
};

use super::{
    SettingParser, SettingResult, SettingState,
    dial::{leaderless, parse_duration},
};
use crate::tui::scale::format_per_mille;

const LEVEL_USAGE: &str =
    "one, two, three, quorum, all, a number of replicas; local_quorum, each_quorum";

pub(super) const WRITE_LEVEL: SettingParser = SettingParser {
    usage: LEVEL_USAGE,
    parse: |text, snapshot| {
        parse_level(text, OperationKind::Write, snapshot)
            .map(SettingChange::WriteLevel)
            .map(Command::Set)
    },
};

pub(super) const READ_LEVEL: SettingParser = SettingParser {
    usage: LEVEL_USAGE,
    parse: |text, snapshot| {
        parse_level(text, OperationKind::Read, snapshot)
            .map(SettingChange::ReadLevel)
            .map(Command::Set)
    },
};

pub(super) const COPIES: SettingParser = SettingParser {
    usage: "how many replicas hold each key: a number; by zone: eu 2, us 3",
    parse: parse_copies,
};

pub(super) const TIMEOUT: SettingParser = SettingParser {
    usage: "how long a client waits: 500ms, 2s, 1min",
    parse: |text, _| {
        Ok(Command::Set(SettingChange::Timeout(parse_duration(
            text, "2s",
        )?)))
    },
};

/// A level as a user types it.
pub(crate) fn parse_level(
    text: &str,
    operation: OperationKind,
    snapshot: &Snapshot,
) -> Result<ConsistencyLevel, String> {
    let settings = &snapshot.view.settings;
    let level = ConsistencyLevel::parse(text).ok_or_else(|| level_names(settings))?;
    settings
        .check_level(level, operation)
        .map_err(|unfit| level_error_text(level, unfit))?;
    Ok(level)
}

/// The levels that can be met, as the keys go through them. Of levels that wait for the same number, only the one that is
/// set, or else the one with the clearest name.
fn available_levels(settings: &ClusterSettings, operation: OperationKind) -> Vec<ConsistencyLevel> {
    let now = if operation == OperationKind::Read {
        settings.read_level
    } else {
        settings.write_level
    };
    // Without hints ANY means ONE.
    let hints = settings.protocol.hints().is_some();
    let makes_sense = |level: &ConsistencyLevel| {
        settings.check_level(*level, operation).is_ok()
            && (hints || *level != ConsistencyLevel::Any)
    };
    let all = ConsistencyLevel::NAMED
        .into_iter()
        .chain(ReadConsistency::ALL.map(ConsistencyLevel::Fresh));
    let possible: Vec<ConsistencyLevel> = all.filter(makes_sense).collect();
    let telling = [
        now,
        ConsistencyLevel::One,
        ConsistencyLevel::All,
        ConsistencyLevel::Quorum,
    ];
    let mut kept: Vec<(ConsistencyLevel, RequiredResponses)> = Vec::new();
    for level in telling
        .iter()
        .filter(|level| possible.contains(level))
        .chain(&possible)
    {
        let waits_for = settings.block_for(*level, None);
        let is_new = kept
            .iter()
            .all(|(other, same)| other != level && *same != waits_for);
        if is_new || level.needs_zones() || level.freshness().is_some() {
            kept.push((*level, waits_for));
        }
    }
    possible
        .into_iter()
        .filter(|level| kept.iter().any(|(kept, _)| kept == level))
        .collect()
}

pub(super) fn write_level(snapshot: &Snapshot) -> SettingResult {
    leaderless(snapshot)?;
    let settings = &snapshot.view.settings;
    let now = settings.write_level;
    let levels = available_levels(settings, OperationKind::Write);
    let set = |level| Command::Set(SettingChange::WriteLevel(level));
    let state = SettingState::choices(level_setting(now, snapshot), &levels, now, set)?;
    Ok(state.with_choices(levels.into_iter().map(level_name)))
}

pub(super) fn read_level(snapshot: &Snapshot) -> SettingResult {
    let settings = &snapshot.view.settings;
    let now = settings.read_level;
    let setting = if let Some(level) = now.freshness() {
        Setting::Freshness(level)
    } else {
        leaderless(snapshot)?;
        level_setting(now, snapshot)
    };
    let levels = available_levels(settings, OperationKind::Read);
    let set = |level| Command::Set(SettingChange::ReadLevel(level));
    let state = SettingState::choices(setting, &levels, now, set)?;
    Ok(state.with_choices(levels.into_iter().map(level_name)))
}

fn level_name(level: ConsistencyLevel) -> String {
    match level.freshness() {
        Some(freshness) => Setting::Freshness(freshness).value(),
        None => level.to_string(),
    }
}

/// A level with what both promise, and how stale a read right after a write is expected to be.
fn level_setting(level: ConsistencyLevel, snapshot: &Snapshot) -> Setting {
    let overlap = overlap_text(&snapshot.view.settings, snapshot.zone_of(NodeId(0)));
    let forecast = snapshot.forecast();
    let stale = (*forecast)
        .as_ref()
        .ok()
        .map(|it| format_per_mille(it.stale_at(SimDuration::ZERO)));
    Setting::Level {
        level,
        overlap,
        stale,
    }
}

pub(super) fn copies(snapshot: &Snapshot) -> SettingResult {
    let settings = &snapshot.view.settings;
    if !settings.per_zone.is_empty() {
        return Ok(copies_of_zones(snapshot));
    }
    leaderless(snapshot)?;
    let count = u16::try_from(snapshot.view.replicas.len()).unwrap_or(u16::MAX);
    let steps: Vec<u16> = (1..=count).collect();
    let set = |copies| Command::Set(SettingChange::Copies(ReplicationFactor::InAll(copies)));
    let setting = Setting::Copies(settings.copies, count);
    let state = SettingState::steps(setting, &steps, settings.copies, set)?;
    Ok(state.with_choices(steps.iter().map(u16::to_string)))
}

/// N of each zone: turned, every zone has one copy more, or one less; typed, each has its own.
fn copies_of_zones(snapshot: &Snapshot) -> SettingState {
    let now = &snapshot.view.settings.per_zone;
    let sizes: Vec<u16> = (0..now.len())
        .map(|zone| zone_size(snapshot, zone))
        .collect();
    let turned = |by: i32| -> Option<Command> {
        // A zone without a copy stays without, and at one the others stop.
        let turn = |(copies, size): (&u16, &u16)| match *copies {
            0 => 0,
            some => u16::try_from((i32::from(some) + by).clamp(1, i32::from(*size).max(1)))
                .unwrap_or(some),
        };
        let next: Vec<u16> = now.iter().zip(&sizes).map(turn).collect();
        (next != *now).then_some(Command::Set(SettingChange::Copies(
            ReplicationFactor::PerZone(next),
        )))
    };
    let topology = snapshot.scenario.topology();
    let names = topology.zones().iter().map(ToString::to_string);
    SettingState::turning(
        Setting::CopiesByZone(names.zip(now.iter().copied()).collect()),
        turned(-1),
        turned(1),
    )
}

/// The number of replicas in a zone.
fn zone_size(snapshot: &Snapshot, zone: usize) -> u16 {
    u16::try_from(snapshot.scenario.topology().members(ZoneId::at(zone)).len()).unwrap_or(u16::MAX)
}

/// `3`, or `eu 2, us 3`.
fn parse_copies(text: &str, snapshot: &Snapshot) -> Result<Command, String> {
    let settings = &snapshot.view.settings;
    let number = |text: &str, most: u16| match text.parse::<u16>() {
        Ok(count) if count <= most => Ok(count),
        Ok(count) => Err(format!(
            "{count} copies are more than there are replicas: {most}"
        )),
        Err(_) => Err(format!("{text} is no number of copies")),
    };
    let nothing = "a key needs one copy at least";
    if settings.per_zone.is_empty() {
        let most = u16::try_from(snapshot.view.replicas.len()).unwrap_or(u16::MAX);
        let count = Some(number(text.trim(), most)?)
            .filter(|count| *count > 0)
            .ok_or(nothing)?;
        return Ok(Command::Set(SettingChange::Copies(
            ReplicationFactor::InAll(count),
        )));
    }
    let topology = snapshot.scenario.topology();
    let names = topology.zones();
    let mut copies = settings.per_zone.clone();
    for part in text.split(',') {
        let example = || format!("name the zone and its copies: {} {}", names[0], copies[0]);
        let (name, count) = part.trim().rsplit_once(' ').ok_or_else(example)?;
        let zone = names.iter().position(|known| **known == *name.trim());
        let zone = zone
            .ok_or_else(|| format!("no zone is called {name}: there are {}", names.join(", ")))?;
        copies[zone] = number(count, zone_size(snapshot, zone))?;
    }
    if copies.iter().all(|count| *count == 0) {
        return Err(nothing.into());
    }
    Ok(Command::Set(SettingChange::Copies(
        ReplicationFactor::PerZone(copies),
    )))
}

pub(super) fn timeout(snapshot: &Snapshot) -> SettingResult {
    let steps = [
        100, 200, 500, 1_000, 2_000, 5_000, 10_000, 30_000, 60_000, 600_000,
    ]
    .map(SimDuration::millis);
    let now = snapshot.view.settings.timeout;
    SettingState::steps(Setting::Timeout(now), &steps, now, |span| {
        Command::Set(SettingChange::Timeout(span))
    })
}
