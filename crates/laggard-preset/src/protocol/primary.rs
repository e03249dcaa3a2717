//! The section `primary` of a preset.

use std::collections::BTreeMap;

use laggard_sim::{
    NodeId, SimDuration, action,
    action::{
        ClusterSettings, ConsistencyLevel, DisconnectedReads, Durability, ErrorText, FailoverMode,
        MonitorRules, NonPrimaryWrites, PrimaryAccess, PrimaryPolicy, Protocol, ReadConcern,
        ReadPreference,
    },
    scenario::PresetChange,
};
use serde::Deserialize;

use crate::{
    document::PathRef,
    file::{ByteSize, DurabilityConfig, ElectionConfig, OffKeyword, either::either},
    problem::quoted,
    resolve::{PresetResolver, ProtocolConfig},
};

pub(crate) mod multi_region;

pub(crate) use multi_region::MultiRegionConfig;

/// Sentinel: `down-after-milliseconds`, 30 s.
const DOWN_AFTER: SimDuration = SimDuration::secs(30);

/// A primary and its replicas.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct PrimaryConfig {
    /// The primary at the start. Default: the first replica.
    pub at: Option<String>,
    /// How many replicas must have acknowledged a write before the client gets its answer: a number, or
    /// `majority` (of all members, the primary counted). Default: 0.
    pub acks: Option<WriteConcern>,
    /// How much of the stream the primary can resend to a replica that lost its connection. Each write counts
    /// 100B. Default: 1MiB.
    pub backlog: Option<ByteSize>,
    /// How often a replica acknowledges its position, and the primary says that it is alive: 1ms or more.
    /// Default: 1s.
    pub ack_every: Option<SimDuration>,
    /// The primary refuses a write if fewer replicas than this are good. Default: 0.
    pub min_replicas: u64,
    /// A replica is good if the primary has heard from it within this time. Default: 10s.
    pub max_lag: Option<SimDuration>,
    /// Which replicas answer reads. Default: `any`.
    pub reads_from: Option<ReadPreference>,
    /// Which writes a read may return, unless it or its client has a `level`. Default: `local`.
    pub read_concern: Option<ReadConcern>,
    /// What a replica does with reads while it is not connected to its primary. Default: `answer`.
    pub cut_off: Option<DisconnectedReads>,
    /// How long the primary waits for more replicas before it sends its full data to those that need it.
    /// Default: 0s.
    pub sync_delay: Option<SimDuration>,
    /// How long a full resync takes once it has begun. The replica keeps its old data until the end.
    /// Default: 0s.
    pub sync_duration: Option<SimDuration>,
    /// What a replica does with a request that only the primary may serve. Default: `redirect`.
    pub writes_elsewhere: Option<NonPrimaryWrites>,
    /// Whether the primary accepts writes. Default: `read_write`.
    pub access: Option<PrimaryAccess>,
    /// By replica: the lowest number is promoted first, 0 never. Default: 100 each.
    pub priorities: BTreeMap<String, u64>,
    /// Monitors that promote another replica if the primary is down. Default: there are none.
    pub failover: Option<MonitorsOrOff>,
    /// The members elect their primary by majority themselves. Default: they do not.
    pub election: Option<ElectionConfig>,
    /// Which data outlives a crash. Default: `journal`.
    pub durability: Option<DurabilityConfig>,
    /// How long a client waits for its answer. After that it does not know whether its write was done.
    /// Default: 2s.
    pub timeout: Option<SimDuration>,
}

either! {
    /// How many replicas must have acknowledged a write: a number, or majority.
    #[derive(Debug, Clone, Copy, PartialEq, Eq)]
    pub enum WriteConcern {
        /// That many, the primary not counted.
        Number => Count(u64),
        /// As many as make a majority of all members, the primary counted.
        Text | List | Map => Named(NamedWriteConcern),
    }
}

/// The word `majority`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum NamedWriteConcern {
    /// More than half of all members, the primary counted.
    Majority,
}

either! {
    /// `off`, or monitors that promote another replica if the primary is down.
    #[derive(Debug, Clone, PartialEq, Eq)]
    pub enum MonitorsOrOff {
        /// By hand only.
        Number | Text => Off(OffKeyword),
        /// By monitors.
        List | Map => On(MonitorConfig),
    }
}

/// Monitors that promote another replica if the primary is down.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct MonitorConfig {
    /// A monitor believes a replica down after this time without an answer: 1ms or more. Default: 30s.
    pub after: Option<SimDuration>,
    /// How many monitors must agree that the primary is down. Default: more than half of them.
    pub quorum: Option<u64>,
    /// The replicas beside which a monitor runs. Default: all.
    pub monitors: Option<Vec<String>>,
}

impl ProtocolConfig for PrimaryConfig {
    fn apply_to(&self, resolver: &mut PresetResolver, at: PathRef) -> Option<ErrorText> {
        let copies = resolver.replica_count();
        resolver.settings.write_level = match self.acks {
            None | Some(WriteConcern::Count(0)) => ConsistencyLevel::One,
            Some(WriteConcern::Named(_)) => ConsistencyLevel::Quorum,
            Some(WriteConcern::Count(count)) => ConsistencyLevel::Exactly(
                resolver.count_up_to(count, copies - 1, "replicas", &at.key("acks")) + 1,
            ),
        };
        resolver.settings.read_level = match self.read_concern {
            None | Some(ReadConcern::Local) => ConsistencyLevel::One,
            Some(ReadConcern::Majority) => ConsistencyLevel::Majority,
        };
        resolver.settings.protocol = Protocol::Primary(Box::new(self.policy(resolver, at)));
        resolver.settings.timeout = resolver.timeout(self.timeout, at);
        let help = "remove it: the primary puts all writes in one order, so none conflict";
        Some(("under a primary nothing is concurrent", help))
    }

    fn changes(now: &ClusterSettings, replicas: usize, inside: &str) -> Option<Vec<PresetChange>> {
        let policy = now.primary().filter(|policy| policy.regions.is_none())?;
        let own = |set: &str, words: &str| PresetChange::new(format!("{inside}.{set}"), words);
        let replicas_answer = policy.reads_from == ReadPreference::Any;
        // One late acknowledgement must not stop the writes.
        let lag = SimDuration(policy.ack_every.0.saturating_mul(2));
        let all = format!("acks={}", replicas - 1);
        let time = duration_text(lag);
        let changes = [
            Some(own("acks=majority", "writes acknowledged by a majority")),
            (replicas > 2).then(|| own(&all, "writes acknowledged by every replica")),
            (policy.min_replicas == 0)
                .then(|| own("min_replicas=1", "writes only while a replica follows")),
            replicas_answer.then(|| own("reads_from=primary", "reads from the primary only")),
            (replicas_answer && policy.cut_off == DisconnectedReads::Answer).then(|| {
                own(
                    "cut_off=refuse",
                    "no reads from a replica without a primary",
                )
            }),
            (policy.durability != Durability::Journal)
                .then(|| own("durability=journal", "a journal on disk")),
            (policy.sync_delay.0 > 0).then(|| own("sync_delay=0s", "a full copy without delay")),
            (policy.min_replicas > 0 && lag < policy.max_lag).then(|| {
                own(
                    &format!("max_lag={time}"),
                    &format!("no writes after {time} without a replica"),
                )
            }),
        ];
        let failovers = failover_changes(&policy.failover)
            .into_iter()
            .map(|(set, words)| own(&set, &words));
        Some(changes.into_iter().flatten().chain(failovers).collect())
    }
}

/// An earlier and a later failover, each as a setting and in words.
fn failover_changes(mode: &FailoverMode) -> Vec<(String, String)> {
    const EARLY: SimDuration = SimDuration::secs(1);
    let (path, present) = match mode {
        FailoverMode::Manual => {
            return vec![(
                "failover={after: 1s}".into(),
                "monitors that fail over after 1s".into(),
            )];
        }
        FailoverMode::Monitors(monitors) => ("failover.after=TIME", monitors.down_after),
        FailoverMode::Members { timeout } => ("election={timeout: TIME}", *timeout),
    };
    let times = [
        (EARLY < present).then_some(EARLY),
        Some(SimDuration(present.0.saturating_mul(10))),
    ];
    let times = times.into_iter().flatten().map(duration_text);
    times
        .map(|time| {
            (
                path.replace("TIME", &time),
                format!("a failover after {time}"),
            )
        })
        .collect()
}

/// As a preset writes it, to the millisecond.
fn duration_text(span: SimDuration) -> String {
    let millis = span.0 / 1_000_000;
    if millis.is_multiple_of(1_000) {
        format!("{}s", millis / 1_000)
    } else {
        format!("{millis}ms")
    }
}

impl PrimaryConfig {
    fn policy(&self, resolver: &mut PresetResolver, at: PathRef) -> PrimaryPolicy {
        let others = resolver.replica_count() - 1;
        let mut usual = PrimaryPolicy::of(resolver.replicas.list().len());
        if let Some(name) = &self.at {
            usual.groups[0].initial_primary = resolver.node(name, &at.key("at"));
        }
        let ack_every = self.ack_every.unwrap_or(usual.ack_every);
        let sync_duration = self.sync_duration.unwrap_or(usual.sync_duration);
        PrimaryPolicy {
            backlog: self.backlog.map_or(usual.backlog, |size| size.0),
            ack_every: resolver.period(ack_every, "a period", &at.key("ack_every")),
            max_lag: resolver.period(
                self.max_lag.unwrap_or(usual.max_lag),
                "a lag",
                &at.key("max_lag"),
            ),
            min_replicas: resolver.count_up_to(
                self.min_replicas,
                others,
                "replicas",
                &at.key("min_replicas"),
            ),
            cut_off: self.cut_off.unwrap_or(usual.cut_off),
            sync_delay: resolver.span(
                self.sync_delay.unwrap_or(usual.sync_delay),
                &at.key("sync_delay"),
            ),
            sync_duration: resolver.span(sync_duration, &at.key("sync_duration")),
            reads_from: self.reads_from.unwrap_or(usual.reads_from),
            writes_elsewhere: self.writes_elsewhere.unwrap_or(usual.writes_elsewhere),
            access: self.access.unwrap_or(usual.access),
            priorities: self.priorities(resolver, usual.priorities, &at.key("priorities")),
            failover: match (&self.failover, self.election) {
                (Some(MonitorsOrOff::On(watch)), _) => {
                    FailoverMode::Monitors(watch.monitors(resolver, &at.key("failover")))
                }
                (_, Some(election)) => resolver.election(election, &at.key("election")),
                (_, None) => FailoverMode::Manual,
            },
            pre_vote: self.election.is_none_or(ElectionConfig::has_pre_vote),
            durability: resolver.durability(self.durability, &at.key("durability")),
            ..usual
        }
    }

    fn priorities(
        &self,
        resolver: &mut PresetResolver,
        mut usual: Vec<u16>,
        at: PathRef,
    ) -> Vec<u16> {
        for (name, priority) in &self.priorities {
            let at = at.key(name);
            let Some(node) = resolver.replicas.find(name) else {
                resolver
                    .report
                    .add_at_key(at.path(), format!("no replica is called {}", quoted(name)));
                continue;
            };
            usual[node] = u16::try_from(*priority).unwrap_or_else(|_| {
                resolver.add_error(
                    &at,
                    "this priority is too large",
                    format!("{} is the largest", u16::MAX),
                );
                u16::MAX
            });
        }
        usual
    }
}

impl MonitorConfig {
    fn monitors(&self, resolver: &mut PresetResolver, at: PathRef) -> MonitorRules {
        let down_after =
            resolver.period(self.after.unwrap_or(DOWN_AFTER), "a time", &at.key("after"));
        let nodes = match &self.monitors {
            None => (0..resolver.replicas.list().len())
                .map(NodeId::at)
                .collect(),
            Some(names) => places(names, resolver, &at.key("monitors")),
        };
        let quorum = self.quorum.unwrap_or(action::majority(nodes.len()) as u64);
        if quorum == 0 {
            let help = format!("write a number from 1 to {}", nodes.len());
            resolver.add_error(
                &at.key("quorum"),
                "a quorum of 0 finds everybody down",
                help,
            );
        }
        let max = u16::try_from(nodes.len()).unwrap_or(u16::MAX);
        let quorum = resolver
            .count_up_to(quorum, max, "monitors", &at.key("quorum"))
            .max(1);
        MonitorRules {
            down_after,
            quorum,
            nodes,
        }
    }
}

fn places(names: &[String], resolver: &mut PresetResolver, at: PathRef) -> Vec<NodeId> {
    let mut places: Vec<NodeId> = Vec::new();
    if names.is_empty() {
        resolver.add_error(
            at,
            "nobody watches",
            "name the replicas beside which a monitor stands",
        );
    }
    for (index, name) in names.iter().enumerate() {
        let at = at.index(index);
        let node = resolver.node(name, &at);
        if places.contains(&node) {
            let message = format!("a monitor stands at {} already", quoted(name));
            resolver.add_error(&at, message, "name each place once");
        } else {
            places.push(node);
        }
    }
    if places.is_empty() {
        vec![NodeId(0)]
    } else {
        places
    }
}
