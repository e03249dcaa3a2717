//! The section `leaderless` of a preset.

use laggard_sim::{
    SimDuration,
    action::{
        ClusterSettings, ConsistencyLevel, CoordinatorRule, ErrorText, FailureDetectorRules,
        HintHolder, HintRules, LateRequests, LeaderlessPolicy, LevelUsage, Protocol, Quorum,
        ReadRepair, ReadTargets, SpeculationDelay, TombstoneRules, WritePropagation,
    },
    data::ClockKind,
    scenario::PresetChange,
};
use serde::{Deserialize, Serialize};

use crate::{
    document::PathRef,
    file::{
        AntiEntropyConfig, ConsistencyLevelConfig, DurabilityConfig, DurationOrOff, HintsConfig,
        OffKeyword, ReplicationFactorConfig, SpeculativeRetry, either::either, settings::or_off,
    },
    resolve::{PresetResolver, ProtocolConfig},
};

/// Leaderless replication.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct LeaderlessConfig {
    /// How many replicas hold each key: a number, `all`, or a number for each zone. Default: 3, or all if
    /// there are fewer.
    pub n: Option<ReplicationFactorConfig>,
    /// How many replicas must store a write before it is acknowledged: a name or a number up to n. Default:
    /// `one`.
    pub write: Option<ConsistencyLevelConfig>,
    /// How many replicas must answer before a read returns: a name or a number up to n. Default: `one`.
    pub read: Option<ConsistencyLevelConfig>,
    /// How a write reaches the other replicas. Default: `direct`.
    pub replicate: WritePropagation,
    /// How long a client waits for its answer. After that it does not know whether its write was done.
    /// Default: 2s.
    pub timeout: Option<SimDuration>,
    /// Whether replicas compare and exchange their data from time to time. Default: `off`.
    pub anti_entropy: Option<AntiEntropyConfig>,
    /// How long a coordinator waits before it repeats a write to replicas that have not acknowledged it,
    /// until all have. Default: `off`.
    pub retransmit: Option<DurationOrOff>,
    /// Whether replicas keep writes for others that cannot take them, and send them later. Default: `off`.
    pub hints: Option<HintsConfig>,
    /// Whether each replica finds out for itself which others are up. It can be wrong. Default: `off`, all
    /// learn of a crash and of a restart at once.
    pub failure_detector: Option<FailureDetectorOrOff>,
    /// Whether replicas purge old tombstones. Default: `off`, they keep them for ever.
    pub tombstones: Option<TombstonesOrOff>,
    /// Which data outlives a crash. Default: `journal`.
    pub durability: Option<DurabilityConfig>,
    /// Which replicas a read asks. Default: `all`.
    pub asks: ReadTargets,
    /// If a read asks exactly as many replicas as its level says: how long it waits before it asks one more.
    /// Either a time such as 50ms, or 99p: the time within which 99 of 100 reads were answered so far.
    /// Default: `off`.
    pub speculative: Option<SpeculativeRetry>,
    /// What a frozen replica later does with requests that waited for longer than the time-out. Default:
    /// `take`.
    pub late: LateRequests,
    /// Whether a read updates the replicas that turn out to be behind. Default: `off`.
    pub read_repair: ReadRepair,
    /// Which replicas may coordinate a request. Default: `any`.
    pub coordinator: CoordinatorRule,
    /// Whether the next healthy replicas of the ring stand in for those of a key that are believed down. They
    /// count towards levels, and keep hints. Default: false.
    pub sloppy: bool,
}

or_off!(
    FailureDetectorOrOff(FailureDetectorRules),
    "`off`, or how replicas find out by heartbeats which others are up."
);

or_off!(
    TombstonesOrOff(TombstoneRules),
    "`off` to keep tombstones for ever, or when replicas purge them."
);

impl ProtocolConfig for LeaderlessConfig {
    fn apply_to(&self, resolver: &mut PresetResolver, at: PathRef) -> Option<ErrorText> {
        let copies = resolver.replication_factor(self.n.as_ref(), &at.key("n"));
        resolver.settings.set_copies(&copies);
        let anti_entropy = self
            .anti_entropy
            .as_ref()
            .and_then(|a| resolver.anti_entropy(a, &at.key("anti_entropy")));
        resolver.settings.propagation = self.replicate;
        if self.replicate == WritePropagation::Gossip && anti_entropy.is_none() {
            let message = "nothing would carry a write on: gossip needs anti-entropy";
            resolver.add_error(
                &at.key("replicate"),
                message,
                "add `anti_entropy: {every: 1s}` beside it",
            );
        }
        resolver.settings.anti_entropy = anti_entropy;
        resolver.settings.protocol = Protocol::Leaderless(self.policy(resolver, at));
        resolver.settings.truncate_at = resolver.vector_limit();
        let mut level = |level: Option<ConsistencyLevelConfig>, used, key| match level {
            None | Some(ConsistencyLevelConfig::Count(1)) => ConsistencyLevel::One,
            Some(level) => resolver.level(level, used, &at.key(key)),
        };
        let write = level(self.write, LevelUsage::Write, "write");
        let read = level(self.read, LevelUsage::Read, "read");
        resolver.settings.write_level = write;
        resolver.settings.read_level = read;
        resolver.settings.timeout = resolver.timeout(self.timeout, at);
        None
    }

    fn changes(now: &ClusterSettings, replicas: usize, inside: &str) -> Option<Vec<PresetChange>> {
        let rules = now.leaderless()?;
        let own = |set: &str, words: &str| PresetChange::new(format!("{inside}.{set}"), words);
        let cluster = |set: &str, words: &str| PresetChange::new(format!("cluster.{set}"), words);
        let fewer = usize::from(now.copies) < replicas && now.per_zone.is_empty();
        let changes = [
            Some(PresetChange::new(
                "levels=quorum",
                "reads and writes at QUORUM",
            )),
            Some(PresetChange::new("levels=all", "reads and writes at ALL")),
            (now.clocks == ClockKind::Physical)
                .then(|| cluster("clocks=hlc", "hybrid logical clocks")),
            now.conflicts
                .uses_timestamps()
                .then(|| cluster("conflicts=siblings", "siblings instead of last write wins")),
            (rules.read_repair == ReadRepair::Off)
                .then(|| own("read_repair=blocking", "read repair")),
            rules.hints.is_none().then(|| {
                own(
                    "hints={replay_every: 1s}",
                    "hinted handoff (looked after every second)",
                )
            }),
            now.anti_entropy
                .is_none()
                .then(|| own("anti_entropy={every: 1s}", "anti-entropy every second")),
            (rules.quorum == Quorum::Sloppy).then(|| own("sloppy=false", "strict quorums")),
            rules.tombstones.map(|_| {
                own(
                    "tombstones.gc_grace=10d",
                    "a grace for tombstones of ten days",
                )
            }),
            fewer.then(|| own(&format!("n={replicas}"), "a copy on every replica")),
            repair_in_time(now, rules).map(|every| {
                let set = format!("anti_entropy={{every: {}ms}}", every.0 / 1_000_000);
                own(
                    &set,
                    &format!("a repair within the grace of tombstones, every {every}"),
                )
            }),
        ];
        Some(changes.into_iter().flatten().collect())
    }
}

/// How often replicas must compare their data so that no tombstone is purged too early; `None` if they do
/// already.
fn repair_in_time(now: &ClusterSettings, rules: &LeaderlessPolicy) -> Option<SimDuration> {
    // Twice within the grace, as a replica may be isolated during one round.
    let every = SimDuration(rules.tombstones?.gc_grace.0 / 2);
    let is_so = now.anti_entropy.is_some_and(|gossip| gossip.every <= every);
    (every >= SimDuration::millis(1) && !is_so).then_some(every)
}

impl LeaderlessConfig {
    fn policy(&self, resolver: &mut PresetResolver, at: PathRef) -> LeaderlessPolicy {
        let mut pause = |pause: SimDuration, key| resolver.period(pause, "a period", &at.key(key));
        let retransmit = self
            .retransmit
            .and_then(|it| it.0)
            .map(|after| pause(after, "retransmit"));
        let speculative = self.speculative.and_then(|it| it.0).map(|it| match it {
            SpeculationDelay::After(after) => SpeculationDelay::After(pause(after, "speculative")),
            SpeculationDelay::Percentile(_) => it,
        });
        // A percentile comes from the profile of a system, and is ignored in this case.
        if matches!(speculative, Some(SpeculationDelay::After(_))) && self.asks == ReadTargets::All
        {
            let help = "write `asks: exactly` beside it, or leave it out";
            resolver.add_error(
                &at.key("speculative"),
                "a read that asks all has nobody more to ask",
                help,
            );
        }
        // A stand-in keeps a hint. If the preset turns hints off explicitly, there are no stand-ins.
        let stand_in = self.sloppy.then(|| HintRules {
            holder: HintHolder::Next,
            ..HintRules::default()
        });
        LeaderlessPolicy {
            asks: self.asks,
            speculative,
            late: self.late,
            read_repair: self.read_repair,
            coordinator: self.coordinator,
            quorum: if self.sloppy {
                Quorum::Sloppy
            } else {
                Quorum::Strict
            },
            retransmit,
            hints: self
                .hints
                .map_or(stand_in, |hints| resolver.hints(hints, &at.key("hints"))),
            failure_detector: self.failure_detector(resolver, &at.key("failure_detector")),
            tombstones: self.tombstones(resolver, &at.key("tombstones")),
            durability: resolver.durability(self.durability, &at.key("durability")),
        }
    }

    fn failure_detector(
        &self,
        resolver: &mut PresetResolver,
        at: PathRef,
    ) -> Option<FailureDetectorRules> {
        let Some(FailureDetectorOrOff::On(detector)) = self.failure_detector else {
            return None;
        };
        let gossip_every =
            resolver.period(detector.gossip_every, "a period", &at.key("gossip_every"));
        let at = at.key("timeout");
        let timeout = resolver.nonzero_span(detector.timeout, "a timeout", &at);
        if timeout <= gossip_every {
            let message = format!("a timeout of {timeout} is over before the next heartbeat");
            resolver.add_error(&at, message, format!("write several times {gossip_every}"));
        }
        Some(detector)
    }

    fn tombstones(&self, resolver: &mut PresetResolver, at: PathRef) -> Option<TombstoneRules> {
        let Some(TombstonesOrOff::On(rules)) = self.tombstones else {
            return None;
        };
        resolver.span(rules.gc_grace, &at.key("gc_grace"));
        resolver.period(rules.compact_every, "a period", &at.key("compact_every"));
        Some(rules)
    }
}
