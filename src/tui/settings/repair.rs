//! How replicas that differ come together again, and the rules of a primary and its replicas.

use std::cmp::Reverse;

use laggard_lab::{
    Snapshot,
    sentences::{
        ANTI_ENTROPY_OFF, HINTS_OFF, NO_LEADER, NO_PRIMARY, NOT_IN_SYSTEM, SET_BY_REGION, Setting,
    },
};
use laggard_sim::{
    SimDuration,
    action::{
        AntiEntropy, AntiEntropyMode, Command, DigestKind, EnumOption, HintHolder, HintRules,
        PrimaryPolicy, SettingChange, WritePropagation,
    },
};

use super::{
    SettingParser, SettingResult, SettingState,
    dial::{fixed, leaderless, parse_duration, parse_duration_or_off, rule_state},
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
    usage: "how long ago a good replica was heard at most: 10s",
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

/// If it is off: as in the preset, else a push-pull with one other replica every three seconds.
fn default_anti_entropy(snapshot: &Snapshot) -> AntiEntropy {
    let every = SimDuration::secs(3);
    let plain = AntiEntropy {
        every,
        style: AntiEntropyMode::PushPull,
        fan_out: 1,
        digest: DigestKind::Full,
    };
    snapshot
        .view
        .settings
        .anti_entropy
        .or(snapshot.scenario.settings.anti_entropy)
        .unwrap_or(plain)
}

/// If they are off: as in the preset, else as in Cassandra, except that holders look more often.
fn default_hints(snapshot: &Snapshot) -> HintRules {
    let [now, before] =
        [&snapshot.view.settings, &snapshot.scenario.settings].map(|it| it.protocol.hints());
    now.or(before).unwrap_or(HintRules {
        replay_every: SimDuration::secs(3),
        ..HintRules::default()
    })
}

/// Shortest window first; off is the leftmost.
pub(super) fn hints(snapshot: &Snapshot) -> SettingResult {
    let steps = [0, 10, 60, 600, 3_600, 3 * 3_600, 24 * 3_600].map(SimDuration::secs);
    let window = leaderless(snapshot)?.hints().map(|rules| rules.window);
    let now = window.map_or(SimDuration::ZERO, |window| window.max(SimDuration(1)));
    SettingState::steps(Setting::Hints(window), &steps, now, |window| {
        set_hints((window != SimDuration::ZERO).then(|| HintRules {
            window,
            ..default_hints(snapshot)
        }))
    })
}

pub(super) fn hint_holder(snapshot: &Snapshot) -> SettingResult {
    let rules = leaderless(snapshot)?.hints().ok_or(HINTS_OFF)?;
    let choices = [HintHolder::Coordinator, HintHolder::Next];
    SettingState::choices(
        Setting::HintsAt(rules.holder),
        &choices,
        rules.holder,
        |holder| set_hints(Some(HintRules { holder, ..rules })),
    )
}

/// Rarest first; off is the leftmost.
pub(super) fn anti_entropy(snapshot: &Snapshot) -> SettingResult {
    leaderless(snapshot)?;
    let settings = &snapshot.view.settings;
    // A shorter period is further right.
    let never = Reverse(SimDuration(u64::MAX));
    let periods = [60_000, 10_000, 5_000, 3_000, 2_000, 1_000, 500, 200, 100];
    // Under gossip writes travel by it alone: it has no off.
    let off = (settings.propagation == WritePropagation::Direct).then_some(never);
    let steps: Vec<_> = off
        .into_iter()
        .chain(periods.map(|period| Reverse(SimDuration::millis(period))))
        .collect();
    let now = settings
        .anti_entropy
        .map_or(never, |gossip| Reverse(gossip.every));
    let setting = Setting::AntiEntropy(
        settings
            .anti_entropy
            .map(|gossip| (gossip.every, gossip.fan_out)),
    );
    SettingState::steps(setting, &steps, now, |step| {
        let rules = || AntiEntropy {
            every: step.0,
            ..default_anti_entropy(snapshot)
        };
        set_anti_entropy((step != never).then(rules))
    })
}

pub(super) fn style(snapshot: &Snapshot) -> SettingResult {
    let gossip = snapshot
        .view
        .settings
        .anti_entropy
        .ok_or(ANTI_ENTROPY_OFF)?;
    let choices = [
        AntiEntropyMode::Push,
        AntiEntropyMode::Pull,
        AntiEntropyMode::PushPull,
    ];
    SettingState::choices(
        Setting::Gossip(gossip.style),
        &choices,
        gossip.style,
        |style| set_anti_entropy(Some(AntiEntropy { style, ..gossip })),
    )
}

pub(super) fn fan_out(snapshot: &Snapshot) -> SettingResult {
    let gossip = snapshot
        .view
        .settings
        .anti_entropy
        .ok_or(ANTI_ENTROPY_OFF)?;
    let others = u16::try_from(snapshot.view.replicas.len().saturating_sub(1)).unwrap_or(u16::MAX);
    let steps: Vec<u16> = (1..=others.min(8)).collect();
    SettingState::steps(
        Setting::FanOut(gossip.fan_out),
        &steps,
        gossip.fan_out,
        |fan_out| set_anti_entropy(Some(AntiEntropy { fan_out, ..gossip })),
    )
}

pub(super) fn digest(snapshot: &Snapshot) -> SettingResult {
    let gossip = snapshot
        .view
        .settings
        .anti_entropy
        .ok_or(ANTI_ENTROPY_OFF)?;
    let choices = [DigestKind::Full, DigestKind::Vector, DigestKind::Merkle];
    SettingState::choices(
        Setting::Digest(gossip.digest),
        &choices,
        gossip.digest,
        |digest| set_anti_entropy(Some(AntiEntropy { digest, ..gossip })),
    )
}

/// The rules of the one primary that serves the whole cluster.
pub(super) fn single_primary(snapshot: &Snapshot) -> Result<&PrimaryPolicy, &'static str> {
    let settings = &snapshot.view.settings;
    let why = match settings.sql() {
        Some(_) => NOT_IN_SYSTEM,
        None if settings.protocol.has_no_leader() => NO_LEADER,
        None => NO_PRIMARY,
    };
    let policy = settings.primary().ok_or(why)?;
    if policy.regions.is_some() {
        Err(SET_BY_REGION)
    } else {
        Ok(policy)
    }
}

pub(super) fn min_replicas(snapshot: &Snapshot) -> SettingResult {
    let policy = single_primary(snapshot)?;
    let max = policy
        .groups
        .iter()
        .map(|group| group.members.len())
        .max()
        .unwrap_or(1)
        .saturating_sub(1);
    let steps: Vec<u16> = (0..=u16::try_from(max).unwrap_or(u16::MAX).min(32)).collect();
    SettingState::steps(
        Setting::MinReplicas(policy.min_replicas),
        &steps,
        policy.min_replicas,
        |count| Command::Set(SettingChange::MinReplicas(count)),
    )
}

pub(super) fn max_lag(snapshot: &Snapshot) -> SettingResult {
    let now = single_primary(snapshot)?.max_lag;
    let steps = [1, 2, 5, 10, 30, 60].map(SimDuration::secs);
    SettingState::steps(Setting::MaxLag(now), &steps, now, |lag| {
        Command::Set(SettingChange::MaxLag(lag))
    })
}

pub(super) fn primary_rule<R: EnumOption>(snapshot: &Snapshot) -> SettingResult {
    single_primary(snapshot)?;
    rule_state::<R>(snapshot)
}

/// In a SQL database the settings of a commit say what a crash loses.
pub(super) fn durability(snapshot: &Snapshot) -> SettingResult {
    let settings = &snapshot.view.settings;
    if settings.sql().is_some() {
        Err(NOT_IN_SYSTEM)
    } else {
        fixed(Setting::Disk(settings.protocol.durability()))
    }
}
