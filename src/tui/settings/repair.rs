//! The settings of hinted handoff and anti-entropy, and those of a primary with its replicas.

use std::cmp::Reverse;

use laggard_live::{Snapshot, sentences::Setting};
use laggard_sim::{
    SimDuration,
    action::{
        AntiEntropy, AntiEntropyMode, Command, DigestKind, EnumOption, HintHolder, HintRules,
        PrimaryPolicy, SettingChange, WritePropagation,
    },
};
use laggard_widgets::members::staying_replicas;

use super::{
    MissingSetting, SettingParser, SettingResult, SettingState,
    dial::{leaderless, parse_duration, parse_duration_or_off, rule_state},
};

pub(super) const HINTS: SettingParser = SettingParser {
    usage: "off, or for how long an absence they are stored: 1min, 3h",
    parse: |text, snapshot| {
        let window = parse_duration_or_off(text, "3h")?;
        Ok(set_hints(window.map(|window| HintRules {
            window,
            ..default_hints(snapshot)
        })))
    },
};

pub(super) const ANTI_ENTROPY: SettingParser = SettingParser {
    usage: "off, or how often: 500ms, 3s",
    parse: |text, snapshot| {
        let every = parse_duration_or_off(text, "3s")?;
        Ok(set_anti_entropy(every.map(|every| AntiEntropy {
            every,
            ..default_anti_entropy(snapshot)
        })))
    },
};

pub(super) const MAX_LAG: SettingParser = SettingParser {
    usage: "the longest silence of a good replica: 10s",
    parse: |text, _| {
        Ok(Command::Set(SettingChange::MaxLag(parse_duration(
            text, "10s",
        )?)))
    },
};

fn set_anti_entropy(anti_entropy: Option<AntiEntropy>) -> Command {
    Command::Set(SettingChange::AntiEntropy(anti_entropy))
}

fn set_hints(hints: Option<HintRules>) -> Command {
    Command::Set(SettingChange::Hints(hints))
}

/// Returns the present rules of anti-entropy. If it is off, returns those of the preset, or else a
/// push-pull exchange with one replica every 3 s.
fn default_anti_entropy(snapshot: &Snapshot) -> AntiEntropy {
    let current = snapshot.view.settings.anti_entropy;
    let of_preset = snapshot.scenario.settings.anti_entropy;
    current.or(of_preset).unwrap_or(AntiEntropy {
        every: SimDuration::secs(3),
        style: AntiEntropyMode::PushPull,
        fan_out: 1,
        digest: DigestKind::Full,
    })
}

/// Returns the present rules of hints. If hints are off, returns those of the preset, or else
/// Cassandra's defaults with a shorter interval between replays.
fn default_hints(snapshot: &Snapshot) -> HintRules {
    let current = snapshot.view.settings.protocol.hints();
    let of_preset = snapshot.scenario.settings.protocol.hints();
    current.or(of_preset).unwrap_or(HintRules {
        replay_every: SimDuration::secs(3),
        ..HintRules::default()
    })
}

/// Returns the state of the hint window. Its scale begins with zero, which stands for "off".
pub(super) fn hints(snapshot: &Snapshot) -> SettingResult {
    let steps = [0, 10, 60, 600, 3_600, 3 * 3_600, 24 * 3_600].map(SimDuration::secs);
    let window = leaderless(snapshot)?.hints().map(|rules| rules.window);
    let now = window.map_or(SimDuration::ZERO, |window| window.max(SimDuration(1)));
    let set = |window| set_hint_window(window, snapshot);
    Ok(SettingState::steps(
        |window| Setting::Hints((window != SimDuration::ZERO).then_some(window)),
        &steps,
        now,
        set,
    ))
}

/// Returns the command that sets the hint window. A window of zero switches hints off.
fn set_hint_window(window: SimDuration, snapshot: &Snapshot) -> Command {
    if window == SimDuration::ZERO {
        return set_hints(None);
    }
    set_hints(Some(HintRules {
        window,
        ..default_hints(snapshot)
    }))
}

pub(super) fn hint_holder(snapshot: &Snapshot) -> SettingResult {
    let rules = leaderless(snapshot)?
        .hints()
        .ok_or(MissingSetting::HintsOff)?;
    let choices = [HintHolder::Coordinator, HintHolder::Next];
    let set = |holder| set_hints(Some(HintRules { holder, ..rules }));
    Ok(SettingState::choices(
        Setting::HintsAt,
        &choices,
        rules.holder,
        set,
    ))
}

/// Returns the state of the anti-entropy period. Its scale goes from "off" to the shortest period.
pub(super) fn anti_entropy(snapshot: &Snapshot) -> SettingResult {
    const PERIODS_MS: [u64; 9] = [60_000, 10_000, 5_000, 3_000, 2_000, 1_000, 500, 200, 100];

    leaderless(snapshot)?;
    let settings = &snapshot.view.settings;
    let mut steps = Vec::new();
    // `None` stands for "off", and sorts before every period.
    // Where writes spread only by gossip, anti-entropy cannot be switched off.
    if settings.propagation == WritePropagation::Direct {
        steps.push(None);
    }
    steps.extend(PERIODS_MS.map(|period| Some(Reverse(SimDuration::millis(period)))));

    let rules = settings.anti_entropy;
    let now = rules.map(|rules| Reverse(rules.every));
    let fan_out = default_anti_entropy(snapshot).fan_out;
    let setting =
        |step: Option<_>| Setting::AntiEntropy(step.map(|Reverse(every)| (every, fan_out)));
    let set = |step: Option<Reverse<SimDuration>>| {
        set_anti_entropy(step.map(|Reverse(every)| AntiEntropy {
            every,
            ..default_anti_entropy(snapshot)
        }))
    };
    Ok(SettingState::steps(setting, &steps, now, set))
}

fn anti_entropy_rules(snapshot: &Snapshot) -> Result<AntiEntropy, MissingSetting> {
    let rules = snapshot.view.settings.anti_entropy;
    rules.ok_or(MissingSetting::AntiEntropyOff)
}

pub(super) fn style(snapshot: &Snapshot) -> SettingResult {
    let rules = anti_entropy_rules(snapshot)?;
    let choices = [
        AntiEntropyMode::Push,
        AntiEntropyMode::Pull,
        AntiEntropyMode::PushPull,
    ];
    let set = |style| set_anti_entropy(Some(AntiEntropy { style, ..rules }));
    Ok(SettingState::choices(
        Setting::Gossip,
        &choices,
        rules.style,
        set,
    ))
}

pub(super) fn fan_out(snapshot: &Snapshot) -> SettingResult {
    let rules = anti_entropy_rules(snapshot)?;
    let others =
        u16::try_from(staying_replicas(snapshot).len().saturating_sub(1)).unwrap_or(u16::MAX);
    let steps: Vec<u16> = (1..=others.min(8)).collect();
    let set = |fan_out| set_anti_entropy(Some(AntiEntropy { fan_out, ..rules }));
    Ok(SettingState::steps(
        Setting::FanOut,
        &steps,
        rules.fan_out,
        set,
    ))
}

pub(super) fn digest(snapshot: &Snapshot) -> SettingResult {
    let rules = anti_entropy_rules(snapshot)?;
    let choices = [DigestKind::Full, DigestKind::Vector, DigestKind::Merkle];
    let set = |digest| set_anti_entropy(Some(AntiEntropy { digest, ..rules }));
    Ok(SettingState::choices(
        Setting::Digest,
        &choices,
        rules.digest,
        set,
    ))
}

/// Returns the policy of the primary, if the cluster has primaries and no regions.
fn single_primary(snapshot: &Snapshot) -> Result<&PrimaryPolicy, MissingSetting> {
    let settings = &snapshot.view.settings;
    match settings.primary() {
        Some(policy) if policy.regions.is_some() => Err(MissingSetting::SetByRegion),
        Some(policy) => Ok(policy),
        None if settings.sql().is_some() => Err(MissingSetting::NotInSystem),
        None if settings.protocol.has_no_leader() => Err(MissingSetting::NoLeader),
        None => Err(MissingSetting::NoPrimary),
    }
}

pub(super) fn min_replicas(snapshot: &Snapshot) -> SettingResult {
    let policy = single_primary(snapshot)?;
    let group_sizes = policy.groups.iter().map(|group| group.members.len());
    let followers = group_sizes.max().unwrap_or(1).saturating_sub(1);
    let highest = u16::try_from(followers).unwrap_or(u16::MAX).min(32);
    let steps: Vec<u16> = (0..=highest).collect();

    let now = policy.min_replicas;
    let set = |count| Command::Set(SettingChange::MinReplicas(count));
    Ok(SettingState::steps(Setting::MinReplicas, &steps, now, set))
}

pub(super) fn max_lag(snapshot: &Snapshot) -> SettingResult {
    let now = single_primary(snapshot)?.max_lag;
    let steps = [1, 2, 5, 10, 30, 60].map(SimDuration::secs);
    let set = |lag| Command::Set(SettingChange::MaxLag(lag));
    Ok(SettingState::steps(Setting::MaxLag, &steps, now, set))
}

/// Returns the state of a protocol option that only a cluster with a primary has.
pub(super) fn primary_rule<R: EnumOption>(snapshot: &Snapshot) -> SettingResult {
    single_primary(snapshot)?;
    rule_state::<R>(snapshot)
}
