//! The settings of requests: their consistency levels, the number of copies, the timeout and the
//! traffic.

use laggard_sim::{
    NodeId, SimDuration, ZoneId,
    action::{
        ClusterSettings, Command, ConsistencyLevel, CountedReplicas, OperationKind, Protocol,
        ReadConsistency, ReplicationFactor, RequiredResponses, SettingChange, Traffic,
        TrafficLevel, WorkloadSwitch, WritePropagation,
    },
    protocol::program::NotForPrograms,
    scenario::DataFeature,
    units::spaced_duration,
};
use laggard_support::text::{join, pluralize};

use crate::span_rule::SpanRule;

use super::{
    context::Context,
    error::ValueError,
    keys::{self, PresetKey, Section},
    parser::{parse_span, set},
    row::{Choice, Choices, LIVE, Parser, Setting},
    values::duration_name,
};
use crate::file::to_inline_yaml;

const LEVEL_USAGE: &str =
    "one, two, three, quorum, all, a number of replicas; local_quorum, each_quorum";

/// How many replicas must store a write.
pub static WRITE_LEVEL: Setting = Setting {
    label: "write level",
    symbol: Some('W'),
    noun: Some("the write level"),
    synonyms: "consistency levels quorums",
    key: "write",
    program_refusal: Some(NotForPrograms::Levels),
    values: |context| {
        context.leaderless()?;
        let mut levels = available_levels(context.settings, OperationKind::Write);
        let kinds = &context.settings.kinds;
        levels.retain(|level| context.allows(DataFeature::of_write_level(*level, kinds)));
        Ok(Choices::list(
            levels,
            context.settings.write_level,
            move |level| {
                let settings = ClusterSettings {
                    write_level: level,
                    ..context.settings.clone()
                };
                level_choice(level, &settings, context).by_setting(SettingChange::WriteLevel(level))
            },
        ))
    },
    parser: Some(Parser {
        usage: LEVEL_USAGE,
        parse: |text, context| {
            let level = parse_level(text, OperationKind::Write, context.settings)?;
            Ok(set(SettingChange::WriteLevel(level)))
        },
    }),
    ..LIVE
};

/// How many replicas must answer a read, or how fresh it must be in a cluster of regions.
pub static READ_LEVEL: Setting = Setting {
    label: "read level",
    symbol: Some('R'),
    noun: Some("the read level"),
    synonyms: "consistency levels quorums",
    key: "read",
    program_refusal: Some(NotForPrograms::Levels),
    values: |context| {
        let now = context.settings.read_level;
        if now.freshness().is_none() {
            context.leaderless()?;
        }
        let levels = available_levels(context.settings, OperationKind::Read);
        Ok(Choices::list(levels, now, move |level| {
            let settings = ClusterSettings {
                read_level: level,
                ..context.settings.clone()
            };
            level_choice(level, &settings, context).by_setting(SettingChange::ReadLevel(level))
        }))
    },
    parser: Some(Parser {
        usage: LEVEL_USAGE,
        parse: |text, context| {
            let level = parse_level(text, OperationKind::Read, context.settings)?;
            Ok(set(SettingChange::ReadLevel(level)))
        },
    }),
    ..LIVE
};

/// How many replicas hold each key.
pub static COPIES: Setting = Setting {
    label: "copies",
    symbol: Some('N'),
    noun: Some("the replication factor"),
    synonyms: "replication factor rf hash ring",
    key: "n",
    program_refusal: Some(NotForPrograms::Copies),
    values: |context| {
        context.leaderless()?;
        if !context.settings.per_zone.is_empty() {
            return Ok(copies_of_zones(context));
        }
        let replicas = context.replica_count();
        let counts: Vec<u16> = (1..=replicas).collect();
        Ok(Choices::scale(
            counts,
            context.settings.copies,
            move |copies| {
                let holders = copies.min(replicas);
                let meaning = format!(
                    "each key belongs to {holders} of {replicas} replicas; a new owner starts empty"
                );
                Choice::of(copies, meaning)
                    .by_setting(SettingChange::Copies(ReplicationFactor::InAll(copies)))
            },
        ))
    },
    parser: Some(Parser {
        usage: "how many replicas hold each key: a number; by zone: eu 2, us 3",
        parse: |text, context| Ok(set(SettingChange::Copies(parse_copies(text, context)?))),
    }),
    ..LIVE
};

/// How long a client waits for its answer.
pub static TIMEOUT: Setting = Setting {
    label: "timeout",
    noun: Some("the timeout"),
    synonyms: "time out deadline",
    key: "timeout",
    program_refusal: None,
    values: |context| {
        let steps = [
            100, 200, 500, 1_000, 2_000, 5_000, 10_000, 30_000, 60_000, 600_000,
        ]
        .map(SimDuration::millis);
        let key = timeout_key(&context.settings.protocol);
        let now = context.settings.timeout;
        let of_reads = context.settings.read_timeout;
        let has_read_timeout = context.opened.settings.read_timeout.is_some();
        let describe = move |timeout| {
            // Any other value of this row applies to reads too.
            let of_reads = if timeout == now { of_reads } else { None };
            let meaning = match of_reads {
                Some(of_reads) => {
                    format!("a client waits {timeout} for a write, and {of_reads} for a read")
                }
                None => format!(
                    "a client waits {timeout} for an answer; after that a write may still happen"
                ),
            };
            let mut choice = Choice::new(duration_name(timeout), meaning)
                .written(key.path, duration_name(timeout));
            if has_read_timeout {
                choice = choice.written(
                    keys::READ_TIMEOUT.path,
                    duration_name(of_reads.unwrap_or(timeout)),
                );
            }
            choice.by_setting(SettingChange::Timeout(timeout))
        };
        Ok(Choices::scale(steps, now, describe))
    },
    parser: Some(Parser {
        usage: "how long a client waits: 500ms, 2s, 1min",
        parse: |text, _| {
            Ok(set(SettingChange::Timeout(parse_span(
                text,
                SpanRule::NonZero,
                "2s",
            )?)))
        },
    }),
    ..LIVE
};

/// Whether clients read and write by themselves. A preset says so in a step of its script.
pub static TRAFFIC: Setting = Setting {
    label: "traffic",
    synonyms: "workload load busy",
    is_switch: true,
    section: Section::Root,
    key: "script",
    program_refusal: None,
    values: |context| {
        let now = match context.simulation.traffic() {
            Some(traffic) => Load::Traffic(traffic.level),
            None if context.simulation.workload_running() => Load::Workload,
            None => Load::Traffic(TrafficLevel::Off),
        };
        let mut loads = TrafficLevel::ALL.map(Load::Traffic).to_vec();
        if context.scenario().workload.is_some() {
            loads.push(Load::Workload);
        }
        Ok(Choices::list(loads, now, load_choice))
    },
    ..LIVE
};

/// What makes clients act by themselves.
#[derive(Clone, Copy, PartialEq)]
enum Load {
    Traffic(TrafficLevel),
    /// The section `workload` of the preset.
    Workload,
}

fn load_choice(load: Load) -> Choice {
    match load {
        Load::Traffic(level) => Choice::of(level, traffic_meaning(level))
            .written("script", format!("[{{traffic: {}}}]", level.name()))
            .by_command(Command::Traffic(Traffic::from(level).into())),
        Load::Workload => Choice::new(
            "workload",
            "clients read and write at random, as the preset says",
        )
        .written("script", "[{workload: start}]")
        .by_command(Command::Workload(WorkloadSwitch::Start)),
    }
}

/// Returns the rates of a level of traffic, as a clause.
pub fn traffic_meaning(level: TrafficLevel) -> String {
    let Some(pace) = level.pace() else {
        return "with traffic, clients read and write by themselves".to_owned();
    };
    format!(
        "clients make {} a second, with a write about every {}",
        pluralize(SimDuration::secs(1).whole(pace.interval), "operation"),
        spaced_duration(pace.write_interval)
    )
}

/// Returns the key of the clients' timeout in the section of `protocol`.
pub fn timeout_key(protocol: &Protocol) -> PresetKey {
    match protocol {
        // The key `timeout` of a chain belongs to its master.
        Protocol::Chain(_) => keys::CHAIN_CLIENT_TIMEOUT,
        Protocol::Leaderless(_)
        | Protocol::Primary(_)
        | Protocol::Sql(_)
        | Protocol::Program(_) => PresetKey::from(&TIMEOUT),
    }
}

/// Parses a typed consistency level.
///
/// # Errors
/// Fails if there is no such level, or if the cluster cannot meet it.
pub fn parse_level(
    text: &str,
    operation: OperationKind,
    settings: &ClusterSettings,
) -> Result<ConsistencyLevel, ValueError> {
    let known = if settings.per_zone.is_empty() {
        "one, two, three, quorum, all, any (to write), or a number"
    } else {
        "one, two, three, quorum, all, local_one, local_quorum, each_quorum, any"
    };
    let level = ConsistencyLevel::parse(text).ok_or(ValueError::UnknownLevel { known })?;
    match settings.check_level(level, operation) {
        Ok(()) => Ok(level),
        Err(error) => Err(ValueError::ImpossibleLevel { level, error }),
    }
}

/// Says whether the read and write quorums overlap, for coordinators in the zone `local`.
fn overlap_text(settings: &ClusterSettings, local: Option<ZoneId>) -> String {
    let copies = settings.copies;
    let write = settings.block_for(settings.write_level, local);
    let read = settings.block_for(settings.read_level, local);
    let sum = format!("W{} + R{}", write.count, read.count);
    if settings.propagation == WritePropagation::Gossip {
        return format!(
            "{sum}, N{copies}: writes travel by anti-entropy alone, and reads may miss them"
        );
    }
    if write.counted == CountedReplicas::AllAndHints {
        return "a hint is enough for a write: a read may miss it".into();
    }
    let has_zones = settings.write_level.needs_zones() || settings.read_level.needs_zones();
    match (settings.quorums_overlap(write, read), has_zones) {
        (true, false) if settings.protocol.has_sloppy_quorum() => {
            format!("{sum} > N{copies}, but stand-ins count: a read may miss a write")
        }
        (true, false) => format!("{sum} > N{copies}: read and write sets overlap"),
        (false, false) => format!("{sum} <= N{copies}: a read may miss the latest write"),
        (true, true) if settings.write_level == ConsistencyLevel::EachQuorum => {
            "read and write sets overlap in every zone".into()
        }
        (true, true) => "read and write sets overlap within one zone, not between two".into(),
        (false, true) => {
            "read and write sets need not overlap: a read may miss the latest write".into()
        }
    }
}

/// Returns every level that this cluster can meet.
fn possible_levels(settings: &ClusterSettings, operation: OperationKind) -> Vec<ConsistencyLevel> {
    let mut levels = ConsistencyLevel::NAMED.to_vec();
    levels.extend(ReadConsistency::ALL.map(ConsistencyLevel::Fresh));
    levels.retain(|level| settings.check_level(*level, operation).is_ok());
    // Under gossip, only the coordinator has a write when it answers.
    if operation == OperationKind::Write && settings.propagation == WritePropagation::Gossip {
        levels.retain(|level| level.required(settings.copies) <= 1);
    }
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

/// Describes `level`, with which the cluster would have `settings`.
fn level_choice(
    level: ConsistencyLevel,
    settings: &ClusterSettings,
    context: Context<'_>,
) -> Choice {
    let Some(freshness) = level.freshness() else {
        let zone = context.simulation.topology().zone_of(NodeId(0));
        return Choice::of(level, overlap_text(settings, zone));
    };
    let meaning = match freshness {
        ReadConsistency::Strong => "a read sees every write acknowledged before it",
        ReadConsistency::Bounded => "a read may be behind, within a set bound",
        ReadConsistency::Session => "a client never sees data older than what it wrote or read",
        ReadConsistency::Prefix => "a read may be behind, but shows writes in order",
        ReadConsistency::Eventual => "a read may be stale, and even older than an earlier read",
    };
    Choice::of(level, meaning)
}

/// Returns the values of N for a cluster with zones. Neighbours differ by one in every zone.
fn copies_of_zones(context: Context<'_>) -> Choices<'_> {
    let now = context.settings.per_zone.clone();
    let [fewer, more] = [-1, 1].map(|by| change_copies_of_zones(context, by));
    let values: Vec<Vec<u16>> = fewer.into_iter().chain([now.clone()]).chain(more).collect();
    Choices::list(values, now, move |copies| {
        let zones = context.simulation.topology().zones().iter().zip(&copies);
        let name = join(
            zones.map(|(zone, count)| format!("{}: {count}", to_inline_yaml(zone))),
            ", ",
        );
        let meaning = "each zone holds a key on this many replicas; a new owner starts empty";
        Choice::new(&name, meaning)
            .written("n", format!("{{{name}}}"))
            .by_setting(SettingChange::Copies(ReplicationFactor::PerZone(copies)))
    })
}

/// Returns N for each zone after adding `by` copies, or `None` if no zone would change.
///
/// A zone without copies is left unchanged. Every other zone keeps at least one copy, and at most
/// one copy per replica.
fn change_copies_of_zones(context: Context<'_>, by: i16) -> Option<Vec<u16>> {
    let now = &context.settings.per_zone;
    let mut next = now.clone();
    for (zone, copies) in next.iter_mut().enumerate() {
        if *copies > 0 {
            let replicas = zone_size(context, zone).max(1);
            *copies = copies.saturating_add_signed(by).clamp(1, replicas);
        }
    }
    (next != *now).then_some(next)
}

/// Returns the number of replicas in a zone.
fn zone_size(context: Context<'_>, zone: usize) -> u16 {
    let is_in_zone = |node: &NodeId| context.view.zones[node.index()] == Some(ZoneId::at(zone));
    u16::try_from(context.replicas().filter(is_in_zone).count()).unwrap_or(u16::MAX)
}

/// Parses a typed N: `3`, or `eu 2, us 3` for a cluster with zones.
fn parse_copies(text: &str, context: Context<'_>) -> Result<ReplicationFactor, ValueError> {
    if !context.settings.per_zone.is_empty() {
        let copies = parse_copies_of_zones(text, context)?;
        return Ok(ReplicationFactor::PerZone(copies));
    }
    let replicas = context.replica_count();
    match parse_copy_count(text.trim(), replicas)? {
        0 => Err(ValueError::NoCopies),
        copies => Ok(ReplicationFactor::InAll(copies)),
    }
}

/// Returns N for each zone. A zone that `text` does not name keeps its N.
fn parse_copies_of_zones(text: &str, context: Context<'_>) -> Result<Vec<u16>, ValueError> {
    let topology = context.scenario().topology();
    let zones: Vec<String> = topology.zones().iter().map(ToString::to_string).collect();
    let mut copies = context.settings.per_zone.clone();
    for part in text.split(',') {
        let Some((name, count)) = part.trim().rsplit_once(' ') else {
            return Err(ValueError::MissingZone {
                zone: zones[0].clone(),
                copies: copies[0],
            });
        };
        let Some(zone) = zones
            .iter()
            .position(|zone| zone == name.trim_matches([' ', ':']))
        else {
            let name = name.to_owned();
            return Err(ValueError::UnknownZone { name, zones });
        };
        copies[zone] = parse_copy_count(count, zone_size(context, zone))?;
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
