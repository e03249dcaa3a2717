//! The settings that make up the design of a cluster. A running simulation cannot change them, so
//! another value begins a new run.

use laggard_live::{Snapshot, sentences::setting_meaning};
use laggard_sim::{
    action::{FailoverMode, Protocol},
    data::{ConflictResolution, ValueKind},
    protocol::program::NotForPrograms,
    scenario::Scenario,
};
use laggard_support::text::{capitalize, pluralize};
use thiserror::Error;

use super::{
    ValueError,
    rules::{Rule, RuleKind},
};

/// The largest number of replicas that the settings panel offers.
pub(crate) const MAX_REPLICAS: usize = 1_000;
const MAX_ZONES: usize = 3;

/// A setting that only a new run can change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum DesignSetting {
    Replicas,
    Replication,
    Conflicts,
    Zones,
    Failover,
    Rule(RuleKind),
}

/// A value of a [`DesignSetting`], with which a new run can begin.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Restart {
    Replicas(usize),
    Replication(Replication),
    Conflicts(ConflictRule),
    /// A cluster whose preset names no zones has one.
    Zones(usize),
    Failover(Failover),
    Rule(Rule),
}

/// Who replaces a primary that has failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Failover {
    ByHand,
    Automatic,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Replication {
    Leaderless,
    Primary,
    Chain,
}

/// What becomes of concurrent writes to the key that the preset shows first.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ConflictRule {
    LastWriteWins,
    Siblings,
    Winner,
    /// The only rule for a plain value in a cluster with a leader.
    LogOrder,
    Counter,
    Set,
}

/// The values of all design settings.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Design {
    pub(super) replicas: usize,
    pub(super) replication: Replication,
    pub(super) conflicts: ConflictRule,
    pub(super) zones: usize,
    pub(super) failover: Failover,
}

/// The reason why a run allows no other value of a [`DesignSetting`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub(crate) enum RestartObstacle {
    #[error("the lesson's script depends on this setting")]
    Lesson,
    #[error("this run has no preset to change")]
    NoPreset,
    #[error("the preset puts each replica into a zone, so change it in the file")]
    Zones,
    #[error("it is part of the system that this preset shows")]
    System,
    #[error("the preset gives the shown key a rule of its own")]
    OtherKey,
    #[error("only a primary fails over; :primary begins a run with one")]
    NoPrimary,
    #[error("this kind of replication has no such setting")]
    OtherReplication,
    #[error(transparent)]
    Program(NotForPrograms),
}

impl Design {
    pub(super) fn of(scenario: &Scenario) -> Self {
        let settings = &scenario.settings;
        let replication = match &settings.protocol {
            Protocol::Chain(_) => Replication::Chain,
            protocol if protocol.leader_role().is_none() => Replication::Leaderless,
            _ => Replication::Primary,
        };
        let conflicts = match settings.kind(scenario.focus) {
            ValueKind::Counter | ValueKind::GrowCounter => ConflictRule::Counter,
            ValueKind::Set => ConflictRule::Set,
            ValueKind::Register(rule) if replication == Replication::Leaderless => rule.into(),
            ValueKind::Register(_) | ValueKind::Value => settings.conflicts.into(),
        };
        Self {
            replicas: scenario.replicas.len(),
            replication,
            conflicts,
            zones: scenario.topology().zones().len().max(1),
            failover: match settings.primary() {
                Some(policy) if policy.failover != FailoverMode::Manual => Failover::Automatic,
                _ => Failover::ByHand,
            },
        }
    }

    /// Returns the design after a change. A conflict rule that the new replication lacks gives way
    /// to its first one.
    pub(super) fn with(mut self, change: Restart) -> Self {
        match change {
            Restart::Replicas(count) => self.replicas = count,
            Restart::Replication(replication) => self.replication = replication,
            Restart::Conflicts(rule) => self.conflicts = rule,
            Restart::Zones(count) => self.zones = count,
            Restart::Failover(failover) => self.failover = failover,
            Restart::Rule(_) => {}
        }
        let rules = self.replication.conflict_rules();
        if !rules.contains(&self.conflicts) {
            self.conflicts = rules[0];
        }
        self
    }
}

/// Returns the preset that the user opened, before any new run.
pub(super) fn opened_preset(snapshot: &Snapshot) -> &Scenario {
    let first = snapshot.restarts.first_scenario.as_ref();
    first.unwrap_or(&snapshot.scenario)
}

impl DesignSetting {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Replicas => "replicas",
            Self::Replication => "replication",
            Self::Conflicts => "conflict rule",
            Self::Zones => "zones",
            Self::Failover => "failover",
            Self::Rule(kind) => kind.name(),
        }
    }

    pub(crate) fn current(self, snapshot: &Snapshot) -> Restart {
        let design = Design::of(&snapshot.scenario);
        match self {
            Self::Replicas => Restart::Replicas(design.replicas),
            Self::Replication => Restart::Replication(design.replication),
            Self::Conflicts => Restart::Conflicts(design.conflicts),
            Self::Zones => Restart::Zones(design.zones),
            Self::Failover => Restart::Failover(design.failover),
            Self::Rule(kind) => Restart::Rule(kind.or_default(&snapshot.scenario.settings)),
        }
    }

    /// Returns the values from left to right.
    pub(crate) fn choices(self, snapshot: &Snapshot) -> Vec<Restart> {
        use Replication::{Chain, Leaderless, Primary};
        match self {
            Self::Replicas => (1..=MAX_REPLICAS).map(Restart::Replicas).collect(),
            Self::Replication => [Leaderless, Primary, Chain]
                .map(Restart::Replication)
                .into(),
            Self::Conflicts => {
                let rules = Design::of(&snapshot.scenario).replication.conflict_rules();
                rules.iter().copied().map(Restart::Conflicts).collect()
            }
            Self::Zones => {
                let most = MAX_ZONES.min(snapshot.scenario.replicas.len());
                (1..=most).map(Restart::Zones).collect()
            }
            Self::Rule(kind) => {
                let rules = kind.choices(&opened_preset(snapshot).settings);
                rules.into_iter().map(Restart::Rule).collect()
            }
            Self::Failover => [Failover::ByHand, Failover::Automatic]
                .map(Restart::Failover)
                .into(),
        }
    }

    /// Parses the label of a value.
    pub(crate) fn parse(self, text: &str, snapshot: &Snapshot) -> Result<Restart, ValueError> {
        let choices = self.choices(snapshot);
        match choices.iter().find(|value| value.label() == text.trim()) {
            Some(value) => Ok(*value),
            None if self == Self::Replicas => Err(ValueError::ReplicaCount),
            None => Err(ValueError::UnknownChoice {
                known: choices.into_iter().map(Restart::label).collect(),
            }),
        }
    }

    /// Returns the reason why a run with a program lacks the setting, or `None` if it has it.
    fn program_obstacle(self) -> Option<NotForPrograms> {
        match self {
            Self::Replicas => None,
            Self::Replication => Some(NotForPrograms::OtherProtocol),
            Self::Failover | Self::Conflicts | Self::Zones | Self::Rule(_) => {
                Some(NotForPrograms::Setting)
            }
        }
    }

    pub(crate) fn obstacle(self, snapshot: &Snapshot) -> Option<RestartObstacle> {
        if snapshot.runs_program()
            && let Some(why) = self.program_obstacle()
        {
            return Some(RestartObstacle::Program(why));
        }
        let preset = opened_preset(snapshot);
        if preset.lesson.is_some() || preset.goal.is_some() {
            return Some(RestartObstacle::Lesson);
        }
        if preset.text.is_empty() {
            return Some(RestartObstacle::NoPreset);
        }
        let has_zones = preset.replicas.iter().any(|spec| spec.zone.is_some());
        let has_regions = preset.settings.regions().is_some();
        let is_system = preset.system.is_some() || preset.settings.sql().is_some() || has_regions;
        let settings = &snapshot.view.settings;
        let shows_other_kind =
            settings.kind(snapshot.focus) != settings.kind(snapshot.scenario.focus);
        match self {
            Self::Replicas | Self::Zones if has_zones => Some(RestartObstacle::Zones),
            Self::Zones if has_regions => Some(RestartObstacle::System),
            Self::Failover if has_regions || settings.sql().is_some() || settings.is_mongodb() => {
                Some(RestartObstacle::System)
            }
            Self::Failover if settings.primary().is_none() => Some(RestartObstacle::NoPrimary),
            Self::Replication if is_system => Some(RestartObstacle::System),
            Self::Conflicts if is_system && !settings.protocol.has_no_leader() => {
                Some(RestartObstacle::System)
            }
            Self::Conflicts if shows_other_kind => Some(RestartObstacle::OtherKey),
            Self::Rule(kind) if kind.of(settings).is_none() => {
                Some(RestartObstacle::OtherReplication)
            }
            _ => None,
        }
    }
}

impl Restart {
    pub(crate) fn setting(self) -> DesignSetting {
        match self {
            Self::Replicas(_) => DesignSetting::Replicas,
            Self::Replication(_) => DesignSetting::Replication,
            Self::Conflicts(_) => DesignSetting::Conflicts,
            Self::Zones(_) => DesignSetting::Zones,
            Self::Failover(_) => DesignSetting::Failover,
            Self::Rule(rule) => DesignSetting::Rule(rule.into()),
        }
    }

    /// Returns true if this run can begin again with the value.
    pub(crate) fn is_offered(self, snapshot: &Snapshot) -> bool {
        let setting = self.setting();
        setting.obstacle(snapshot).is_none() && setting.choices(snapshot).contains(&self)
    }

    /// Returns the value as its row shows it.
    pub(crate) fn label(self) -> String {
        match self {
            Self::Replicas(count) | Self::Zones(count) => count.to_string(),
            Self::Replication(Replication::Leaderless) => "leaderless".into(),
            Self::Replication(Replication::Primary) => "primary".into(),
            Self::Replication(Replication::Chain) => "chain".into(),
            Self::Conflicts(rule) => rule.name().into(),
            Self::Failover(Failover::ByHand) => "by hand".into(),
            Self::Failover(Failover::Automatic) => "automatic".into(),
            Self::Rule(rule) => rule.label(),
        }
    }

    /// Returns the words that complete "a new run with", such as `4 replicas` or `a primary`.
    pub(crate) fn describe(self) -> String {
        match self {
            Self::Replicas(count) => pluralize(count as u64, "replica"),
            Self::Zones(count) => pluralize(count as u64, "zone"),
            Self::Replication(Replication::Leaderless) => "no leader".into(),
            Self::Failover(Failover::ByHand) => "failover by hand".into(),
            Self::Failover(Failover::Automatic) => "automatic failover".into(),
            Self::Rule(rule) => format!("\"{}: {}\"", self.setting().name(), rule.label()),
            Self::Replication(_) | Self::Conflicts(ConflictRule::Counter | ConflictRule::Set) => {
                format!("a {}", self.label())
            }
            Self::Conflicts(rule) => format!("the rule \"{}\"", rule.name()),
        }
    }

    /// Returns one sentence on what the value means.
    pub(crate) fn meaning(self) -> String {
        let sentence = match self {
            Self::Rule(rule) => return capitalize(&setting_meaning(rule.words())) + ".",
            Self::Replicas(_) => "A replica is a machine that can hold a copy of the data.",
            Self::Zones(1) => "All replicas are in one zone, which is a data centre.",
            Self::Zones(_) => "Links within a zone are fast, and links between zones are slow.",
            Self::Replication(Replication::Leaderless) => {
                "Any replica takes a write, and sends it to the others."
            }
            Self::Replication(Replication::Primary) => {
                "One replica takes all writes, and the others follow its log."
            }
            Self::Replication(Replication::Chain) => {
                "A write passes through all replicas in order, and the last one answers."
            }
            Self::Conflicts(rule) => rule.meaning(),
            Self::Failover(Failover::ByHand) => {
                "If the primary fails, select a follower and type :promote."
            }
            Self::Failover(Failover::Automatic) => {
                "If the primary falls silent, a vote replaces it. That needs a majority."
            }
        };
        sentence.to_owned()
    }
}

impl Replication {
    fn conflict_rules(self) -> &'static [ConflictRule] {
        use ConflictRule::{Counter, LastWriteWins, LogOrder, Set, Siblings, Winner};
        match self {
            Self::Leaderless => &[LastWriteWins, Siblings, Counter, Set, Winner],
            Self::Primary | Self::Chain => &[LogOrder, Counter, Set],
        }
    }
}

impl ConflictRule {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::LastWriteWins => "last write wins",
            Self::Siblings => "siblings",
            Self::Winner => "winner",
            Self::LogOrder => "log order",
            Self::Counter => "counter",
            Self::Set => "set",
        }
    }

    pub(super) fn is_crdt(self) -> bool {
        matches!(self, Self::Counter | Self::Set)
    }

    fn meaning(self) -> &'static str {
        match self {
            Self::LastWriteWins => {
                "When writes are concurrent, the later timestamp wins and the other is lost."
            }
            Self::Siblings => "Replicas keep concurrent writes until a later write replaces them.",
            Self::Winner => {
                "Replicas keep concurrent writes; all show the same one (as in CouchDB)."
            }
            Self::LogOrder => "One replica puts all writes in order, and the last write wins.",
            Self::Counter => "The key is a counter, a CRDT: w adds one, and increments add up.",
            Self::Set => "The key is a set, a CRDT: w adds an element, and additions merge.",
        }
    }
}

impl From<ConflictResolution> for ConflictRule {
    fn from(rule: ConflictResolution) -> Self {
        match rule {
            ConflictResolution::LastWriteWins | ConflictResolution::Opaque => Self::LastWriteWins,
            ConflictResolution::Siblings | ConflictResolution::VectorSiblings => Self::Siblings,
            ConflictResolution::Winner => Self::Winner,
            ConflictResolution::LogOrder => Self::LogOrder,
        }
    }
}
