//! The rules of a protocol that a running simulation cannot change, and their keys in a preset.

use laggard_live::sentences::{Setting, clock_setting};
use laggard_sim::{
    SimDuration,
    action::{
        ClusterSettings, Durability, NonPrimaryWrites, ReadTargets, SpeculationDelay,
        WritePropagation,
    },
    data::ClockKind,
    units::write_duration,
};
use serde_json::json;
use serde_yaml::{Value, to_value};
use strum::{EnumDiscriminants, VariantArray};

/// A rule with its value. `None` means that the feature is off.
#[derive(Debug, Clone, Copy, PartialEq, Eq, EnumDiscriminants)]
#[strum_discriminants(name(RuleKind), derive(VariantArray))]
pub(crate) enum Rule {
    Propagation(WritePropagation),
    SloppyQuorum(bool),
    ReadTargets(ReadTargets, Option<SpeculationDelay>),
    FollowerWrites(NonPrimaryWrites),
    Durability(Durability),
    Retransmission(Option<SimDuration>),
    Tombstones(Option<SimDuration>),
    Detector(Option<SimDuration>),
    Clocks(ClockKind),
}

impl RuleKind {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Propagation => "propagation",
            Self::SloppyQuorum => "quorums",
            Self::ReadTargets => "reads ask",
            Self::FollowerWrites => "follower writes",
            Self::Durability => "durability",
            Self::Retransmission => "retransmission",
            Self::Tombstones => "tombstones",
            Self::Detector => "failure detector",
            Self::Clocks => "clocks",
        }
    }

    /// Returns the value in a cluster, or `None` if the rule has no meaning there.
    pub(crate) fn of(self, settings: &ClusterSettings) -> Option<Rule> {
        let protocol = &settings.protocol;
        let primary = settings.primary().filter(|policy| policy.regions.is_none());
        let is_leaderless = settings.leaderless().is_some();
        Some(match self {
            Self::FollowerWrites => Rule::FollowerWrites(primary?.writes_elsewhere),
            Self::Durability if is_leaderless || primary.is_some() => {
                Rule::Durability(protocol.durability())
            }
            Self::Durability => return None,
            _ if !is_leaderless => return None,
            Self::SloppyQuorum | Self::ReadTargets if settings.has_separate_databases() => {
                return None;
            }
            Self::Propagation => Rule::Propagation(settings.propagation),
            Self::SloppyQuorum => Rule::SloppyQuorum(protocol.has_sloppy_quorum()),
            Self::ReadTargets => {
                Rule::ReadTargets(protocol.read_targets()?, protocol.speculative())
            }
            Self::Retransmission => Rule::Retransmission(protocol.retransmit()),
            Self::Tombstones => Rule::Tombstones(protocol.tombstones().map(|rules| rules.gc_grace)),
            Self::Detector => {
                Rule::Detector(protocol.failure_detector().map(|rules| rules.timeout))
            }
            Self::Clocks => Rule::Clocks(settings.clocks),
        })
    }

    /// Returns the value in a cluster, or else the default of presets.
    pub(super) fn or_default(self, settings: &ClusterSettings) -> Rule {
        self.of(settings).unwrap_or_else(|| self.usual_values()[0])
    }

    /// Returns the usual values, and the one that the opened `preset` has.
    pub(super) fn choices(self, preset: &ClusterSettings) -> Vec<Rule> {
        let mut rules = self.usual_values();
        let own = self.or_default(preset);
        match rules.iter_mut().find(|rule| rule.label() == own.label()) {
            Some(rule) => *rule = own,
            None => rules.push(own),
        }
        rules.sort_by_key(|rule| rule.duration());
        rules
    }

    /// Returns the values that every cluster offers, the default first.
    fn usual_values(self) -> Vec<Rule> {
        let off_or =
            |short, long| [None, Some(short), Some(long)].map(|secs| secs.map(SimDuration::secs));
        let durability = |period: Option<_>| {
            period.map_or(Durability::Journal, |every| Durability::Snapshot { every })
        };
        match self {
            Self::Propagation => [WritePropagation::Direct, WritePropagation::Gossip]
                .map(Rule::Propagation)
                .into(),
            Self::SloppyQuorum => [false, true].map(Rule::SloppyQuorum).into(),
            Self::ReadTargets => [ReadTargets::All, ReadTargets::Exactly]
                .map(|targets| Rule::ReadTargets(targets, None))
                .into(),
            Self::FollowerWrites => [NonPrimaryWrites::Redirect, NonPrimaryWrites::Refuse]
                .map(Rule::FollowerWrites)
                .into(),
            Self::Durability => off_or(10, 60).map(durability).map(Rule::Durability).into(),
            Self::Retransmission => off_or(1, 10).map(Rule::Retransmission).into(),
            Self::Tombstones => off_or(10, 60).map(Rule::Tombstones).into(),
            Self::Detector => off_or(10, 30).map(Rule::Detector).into(),
            Self::Clocks => [ClockKind::Physical, ClockKind::Hlc, ClockKind::Lamport]
                .map(Rule::Clocks)
                .into(),
        }
    }
}

impl Rule {
    pub(super) fn label(self) -> String {
        self.words().value()
    }

    pub(super) fn words(self) -> Setting {
        match self {
            Self::Propagation(WritePropagation::Direct) => Setting::Rule((
                "direct",
                "the coordinator sends a write to every replica of its key".into(),
            )),
            Self::Propagation(WritePropagation::Gossip) => Setting::Rule((
                "gossip",
                "a write spreads only by anti-entropy, so it cannot wait for other replicas".into(),
            )),
            Self::SloppyQuorum(is_sloppy) => Setting::SloppyQuorum(is_sloppy),
            Self::ReadTargets(targets, delay) => Setting::ReadsAsk(Some(targets), delay),
            Self::FollowerWrites(rule) => Setting::OtherWrites(rule),
            Self::Durability(durability) => Setting::Disk(durability),
            Self::Retransmission(delay) => Setting::Retransmission(delay),
            Self::Tombstones(grace) => Setting::Tombstones(grace),
            Self::Detector(timeout) => Setting::Detector(timeout),
            Self::Clocks(kind) => clock_setting(kind),
        }
    }

    fn duration(self) -> Option<SimDuration> {
        match self {
            Self::Durability(Durability::Snapshot { every }) => Some(every),
            Self::Retransmission(span) | Self::Tombstones(span) | Self::Detector(span) => span,
            _ => None,
        }
    }

    /// Writes the rule into the section `cluster` of a preset, whose replication is named `protocol`
    /// and which had the settings `old`.
    pub(super) fn write_to(
        self,
        cluster: &mut Value,
        protocol: &str,
        old: &ClusterSettings,
    ) -> serde_yaml::Result<()> {
        let span = self
            .duration()
            .map_or("off".into(), |span| write_duration(span.as_nanos()));
        let keys = match self {
            Self::Clocks(kind) => {
                cluster["clocks"] = match kind {
                    ClockKind::Physical => "physical",
                    ClockKind::Hlc | ClockKind::BoundedHlc { .. } => "hlc",
                    ClockKind::Lamport => "lamport",
                }
                .into();
                return Ok(());
            }
            Self::Propagation(WritePropagation::Gossip) if old.anti_entropy.is_none() => {
                json!({"replicate": "gossip", "write": "one", "anti_entropy": {"every": "5s"}})
            }
            Self::Propagation(WritePropagation::Gossip) => {
                json!({"replicate": "gossip", "write": "one"})
            }
            Self::Propagation(WritePropagation::Direct) => json!({"replicate": "direct"}),
            Self::SloppyQuorum(is_sloppy) => json!({"sloppy": is_sloppy}),
            Self::ReadTargets(ReadTargets::All, _) => json!({"asks": "all", "speculative": "off"}),
            Self::ReadTargets(..) => json!({"asks": "exactly", "speculative": "off"}),
            Self::FollowerWrites(_) => json!({"writes_elsewhere": self.label()}),
            Self::Durability(Durability::Journal) => json!({"durability": "journal"}),
            Self::Durability(_) => json!({"durability": {"snapshot": span}}),
            Self::Retransmission(_) => json!({"retransmit": span}),
            Self::Tombstones(None) => json!({"tombstones": "off"}),
            Self::Tombstones(_) => json!({"tombstones": {"gc_grace": span, "compact_every": "1s"}}),
            Self::Detector(None) => json!({"failure_detector": "off"}),
            Self::Detector(_) => {
                json!({"failure_detector": {"timeout": span, "gossip_every": "1s"}})
            }
        };
        for (key, value) in keys.as_object().into_iter().flatten() {
            cluster["replication"][protocol][key] = to_value(value)?;
        }
        Ok(())
    }
}
