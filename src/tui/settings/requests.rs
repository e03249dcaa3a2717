//! The settings that decide what a request waits for: the consistency levels, the number of copies
//! and the timeout.

use laggard_live::{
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
use laggard_widgets::{members::staying_replicas, scale::format_per_mille};

use super::{
    SettingParser, SettingResult, SettingState, ValueError,
    dial::{leaderless, parse_duration},
};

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

/// Parses a typed consistency level, and checks that this cluster can meet it.
pub(crate) fn parse_level(
    text: &str,
    operation: OperationKind,
    snapshot: &Snapshot,
) -> Result<ConsistencyLevel, ValueError> {
    let settings = &snapshot.view.settings;
    let Some(level) = ConsistencyLevel::parse(text) else {
        let known = level_names(settings).to_owned();
        return Err(ValueError::UnknownLevel { known });
    };
    if let Err(error) = settings.check_level(level, operation) {
        let reason = level_error_text(level, error);
        return Err(ValueError::ImpossibleLevel { reason });
    }
    Ok(level)
}

/// Returns every level that this cluster can meet.
fn possible_levels(settings: &ClusterSettings, operation: OperationKind) -> Vec<ConsistencyLevel> {
    let mut levels = ConsistencyLevel::NAMED.to_vec();
    levels.extend(ReadConsistency::ALL.map(ConsistencyLevel::Fresh));
    levels.retain(|level| settings.check_level(*level, operation).is_ok());
    // Without hints, ANY is the same as ONE.
    if settings.protocol.hints().is_none() {
        levels.retain(|level| *level != ConsistencyLevel::Any);
    }
    levels
}

/// Returns the levels that the arrow keys step through.
///
/// Of several levels that wait for the same responses, only one is offered: the present level, or
/// else the one with the clearest name.
fn available_levels(settings: &ClusterSettings, operation: OperationKind) -> Vec<ConsistencyLevel> {
    let now = if operation == OperationKind::Read {
        settings.read_level
    } else {
        settings.write_level
    };
    let mut possible = possible_levels(settings, operation);
    let mut by_preference = vec![
        now,
        ConsistencyLevel::One,
        ConsistencyLevel::All,
        ConsistencyLevel::Quorum,
    ];
    by_preference.retain(|level| possible.contains(level));
    by_preference.extend(&possible);

    let mut offered = Vec::new();
    let mut covered: Vec<RequiredResponses> = Vec::new();
    for level in by_preference {
        let responses = settings.block_for(level, None);
        if !covered.contains(&responses) || level.needs_zones() || level.freshness().is_some() {
            offered.push(level);
            covered.push(responses);
        }
    }
    possible.retain(|level| offered.contains(level));
    possible
}

pub(super) fn write_level(snapshot: &Snapshot) -> SettingResult {
    leaderless(snapshot)?;
    let settings = &snapshot.view.settings;
    let now = settings.write_level;
    let levels = available_levels(settings, OperationKind::Write);
    let set = |level| Command::Set(SettingChange::WriteLevel(level));
    Ok(SettingState::choices(
        |level| level_setting(level, snapshot),
        &levels,
        now,
        set,
    ))
}

pub(super) fn read_level(snapshot: &Snapshot) -> SettingResult {
    let settings = &snapshot.view.settings;
    let now = settings.read_level;
    if now.freshness().is_none() {
        leaderless(snapshot)?;
    }
    let levels = available_levels(settings, OperationKind::Read);
    let set = |level| Command::Set(SettingChange::ReadLevel(level));
    Ok(SettingState::choices(
        |level| level_setting(level, snapshot),
        &levels,
        now,
        set,
    ))
}

/// Describes a level by whether the quorums overlap, and by the predicted share of stale reads
/// right after a write.
fn level_setting(level: ConsistencyLevel, snapshot: &Snapshot) -> Setting {
    if let Some(freshness) = level.freshness() {
        return Setting::Freshness(freshness);
    }
    let overlap = overlap_text(&snapshot.view.settings, snapshot.zone_of(NodeId(0)));
    let forecast = snapshot.forecast();
    let stale = (*forecast)
        .as_ref()
        .ok()
        .map(|forecast| format_per_mille(forecast.stale_at(SimDuration::ZERO)));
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
    let count = u16::try_from(staying_replicas(snapshot).len()).unwrap_or(u16::MAX);
    let steps: Vec<u16> = (1..=count).collect();
    let set = |copies| set_copies(ReplicationFactor::InAll(copies));
    let setting = |copies| Setting::Copies(copies, count);
    Ok(SettingState::steps(setting, &steps, settings.copies, set))
}

/// Returns the state of N for a cluster with zones. An arrow key changes N by one in every zone.
fn copies_of_zones(snapshot: &Snapshot) -> SettingState {
    let topology = snapshot.scenario.topology();
    let names = topology.zones().iter().map(ToString::to_string);
    let now = &snapshot.view.settings.per_zone;
    let [fewer, more] = [-1, 1].map(|by| change_copies_of_zones(snapshot, by));
    let choices: Vec<_> = fewer.iter().chain([now]).chain(&more).collect();
    SettingState::choices(
        |copies: &Vec<u16>| Setting::CopiesByZone(names.clone().zip(copies.clone()).collect()),
        &choices,
        now,
        |copies| set_copies(ReplicationFactor::PerZone(copies.clone())),
    )
}

/// Returns N for each zone after adding `by` copies, or `None` if no zone would change.
///
/// A zone without copies is left unchanged. Every other zone keeps at least one copy, and at most
/// one copy per replica.
fn change_copies_of_zones(snapshot: &Snapshot, by: i16) -> Option<Vec<u16>> {
    let now = &snapshot.view.settings.per_zone;
    let mut next = now.clone();
    for (zone, copies) in next.iter_mut().enumerate() {
        if *copies > 0 {
            let replicas = zone_size(snapshot, zone).max(1);
            *copies = copies.saturating_add_signed(by).clamp(1, replicas);
        }
    }
    (next != *now).then_some(next)
}

fn set_copies(factor: ReplicationFactor) -> Command {
    Command::Set(SettingChange::Copies(factor))
}

/// Returns the number of replicas in a zone.
fn zone_size(snapshot: &Snapshot, zone: usize) -> u16 {
    let mut replicas = staying_replicas(snapshot);
    replicas.retain(|node| snapshot.zone_of(*node) == Some(ZoneId::at(zone)));
    u16::try_from(replicas.len()).unwrap_or(u16::MAX)
}

/// Parses a typed N: `3`, or `eu 2, us 3` for a cluster with zones.
fn parse_copies(text: &str, snapshot: &Snapshot) -> Result<Command, ValueError> {
    if !snapshot.view.settings.per_zone.is_empty() {
        let copies = parse_copies_of_zones(text, snapshot)?;
        return Ok(set_copies(ReplicationFactor::PerZone(copies)));
    }
    let replicas = u16::try_from(staying_replicas(snapshot).len()).unwrap_or(u16::MAX);
    match parse_copy_count(text.trim(), replicas)? {
        0 => Err(ValueError::NoCopies),
        copies => Ok(set_copies(ReplicationFactor::InAll(copies))),
    }
}

/// Returns N for each zone. A zone that `text` does not name keeps its N.
fn parse_copies_of_zones(text: &str, snapshot: &Snapshot) -> Result<Vec<u16>, ValueError> {
    let topology = snapshot.scenario.topology();
    let zones: Vec<String> = topology.zones().iter().map(ToString::to_string).collect();
    let mut copies = snapshot.view.settings.per_zone.clone();
    for part in text.split(',') {
        let Some((name, count)) = part.trim().rsplit_once(' ') else {
            return Err(ValueError::MissingZone {
                zone: zones[0].clone(),
                copies: copies[0],
            });
        };
        let Some(zone) = zones.iter().position(|zone| zone == name.trim()) else {
            let name = name.to_owned();
            return Err(ValueError::UnknownZone { name, zones });
        };
        copies[zone] = parse_copy_count(count, zone_size(snapshot, zone))?;
    }
    if copies.iter().all(|count| *count == 0) {
        return Err(ValueError::NoCopies);
    }
    Ok(copies)
}

fn parse_copy_count(text: &str, replicas: u16) -> Result<u16, ValueError> {
    match text.parse() {
        Ok(copies) if copies <= replicas => Ok(copies),
        Ok(copies) => Err(ValueError::TooManyCopies { copies, replicas }),
        Err(_) => Err(ValueError::NotANumber { text: text.into() }),
    }
}

pub(super) fn timeout(snapshot: &Snapshot) -> SettingState {
    let steps = [
        100, 200, 500, 1_000, 2_000, 5_000, 10_000, 30_000, 60_000, 600_000,
    ]
    .map(SimDuration::millis);
    let now = snapshot.view.settings.timeout;
    SettingState::steps(Setting::Timeout, &steps, now, |span| {
        Command::Set(SettingChange::Timeout(span))
    })
}
