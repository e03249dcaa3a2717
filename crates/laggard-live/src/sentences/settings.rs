//! Each setting of a running cluster: its value in a word, and what that value means.

use Setting::{
    AntiEntropy, Apply, CacheTtl, Copies, CopiesByZone, Detector, Digest, Disk, Duplication,
    FanOut, Freshness, Gossip, Hints, HintsAt, Latency, Level, Loss, MaxLag, MinReplicas, Order,
    OtherWrites, ReadsAsk, Retransmission, Rule, SloppyQuorum, StandbyNames, Timeout, Tombstones,
};
use laggard_explain::sentences::ratio;
use laggard_sim::{
    Probability, SimDuration, ZoneId,
    action::{
        AntiEntropyMode, ClusterSettings, ConsistencyLevel, CountedReplicas, DigestKind,
        Durability, HintHolder, LevelError, NonPrimaryWrites, ReadConsistency, ReadTargets,
        SpeculationDelay, TrafficLevel, WritePropagation,
    },
    cache::CacheStrategy,
    net::DeliveryOrder,
};
use laggard_support::text::join;

use super::traffic::traffic_meaning;

/// Why a cluster with a leader lacks the settings of a leaderless one.
pub const HAS_LEADER: &str = "one replica leads, and the others follow its log";
/// Why a leaderless cluster lacks the settings of a leader.
pub const NO_LEADER: &str = "any replica takes writes";
/// Why a cluster lacks the settings of a primary.
pub const NO_PRIMARY: &str = "no replica is primary here";
/// Why a cluster of regions lacks a setting for acknowledgements or reads.
pub const SET_BY_REGION: &str = "a majority of the region acknowledges, and reads use their level";
/// Marks a setting that the list of settings leaves out.
pub const NOT_IN_SYSTEM: &str = "this system has no such setting";
/// Why the settings of hints do not apply.
pub const HINTS_OFF: &str = "hints are off";
/// Why the settings of anti-entropy do not apply.
pub const ANTI_ENTROPY_OFF: &str = "anti-entropy is off";

/// A setting with its value. `None` means that the setting is off or, for a setting of links, that
/// the links differ.
#[derive(Debug, Clone)]
pub enum Setting {
    /// A setting whose value and meaning are already in words, in that order.
    Rule((&'static str, String)),
    /// The consistency level of reads or of writes.
    Level {
        /// The level.
        level: ConsistencyLevel,
        /// What the read level and the write level guarantee together.
        overlap: String,
        /// The predicted share of stale reads.
        stale: Option<String>,
    },
    /// How fresh a read must be in a cluster of regions.
    Freshness(ReadConsistency),
    /// The number of copies of each key, and the number of replicas.
    Copies(u16, u16),
    /// The name of each zone, with its number of copies.
    CopiesByZone(Vec<(String, u16)>),
    /// How long a client waits for an answer.
    Timeout(SimDuration),
    /// Which replicas a read asks, and when it asks one more.
    ReadsAsk(Option<ReadTargets>, Option<SpeculationDelay>),
    /// Whether other nodes stand in for replicas that are down.
    SloppyQuorum(bool),
    /// The time after which an unacknowledged write is sent again.
    Retransmission(Option<SimDuration>),
    /// The longest absence of a replica for which hints are stored.
    Hints(Option<SimDuration>),
    /// Which node stores a hint.
    HintsAt(HintHolder),
    /// How long an entry of the cache lives.
    CacheTtl(Option<SimDuration>),
    /// The time after which tombstones are purged.
    Tombstones(Option<SimDuration>),
    /// The silence after which a replica is believed to be down.
    Detector(Option<SimDuration>),
    /// The period of anti-entropy, and the number of peers in each round.
    AntiEntropy(Option<(SimDuration, u16)>),
    /// The direction in which anti-entropy sends data.
    Gossip(AntiEntropyMode),
    /// The number of peers in each round of anti-entropy.
    FanOut(u16),
    /// What replicas compare in anti-entropy.
    Digest(DigestKind),
    /// The number of good replicas that a primary needs to accept writes.
    MinReplicas(u16),
    /// The longest silence after which a replica still counts as good.
    MaxLag(SimDuration),
    /// What a replica that is not the primary does with a write.
    OtherWrites(NonPrimaryWrites),
    /// When data is saved to disk.
    Disk(Durability),
    /// The apply delay of standbys, or `None` if it is random or differs between them.
    Apply(Option<SimDuration>),
    /// The value of `synchronous_standby_names`, in PostgreSQL's syntax.
    StandbyNames(Option<String>),
    /// The latency as a percentage of the preset's, and the typical delay of a message.
    Latency(u32, Option<SimDuration>),
    /// The share of messages that links lose.
    Loss(Option<Probability>),
    /// The share of messages that arrive twice.
    Duplication(Option<Probability>),
    /// Whether links keep messages in order.
    Order(Option<DeliveryOrder>),
    /// The level of the traffic, or `None` while the preset's own workload runs.
    Traffic(Option<TrafficLevel>),
    /// The name of a client's own replica.
    Home(String),
}

impl Setting {
    /// Returns the value in a word or two.
    pub fn value(&self) -> String {
        match self {
            Rule((value, _)) => (*value).into(),
            Level { level, .. } => level.to_string(),
            Freshness(level) => level.name().replace('_', " "),
            Copies(count, _) | FanOut(count) | MinReplicas(count) => count.to_string(),
            CopiesByZone(zones) => join(
                zones
                    .iter()
                    .map(|(name, copies)| format!("{name} {copies}")),
                ", ",
            ),
            Timeout(span) | MaxLag(span) | Apply(Some(span)) | CacheTtl(Some(span)) => {
                span.to_string()
            }
            Apply(None) => "varies".into(),
            StandbyNames(names) => names.as_deref().unwrap_or("none").into(),
            ReadsAsk(None | Some(ReadTargets::All), _) => "all".into(),
            ReadsAsk(_, None) => "R".into(),
            ReadsAsk(_, Some(_)) => "R, +1".into(),
            SloppyQuorum(true) => "sloppy".into(),
            SloppyQuorum(false) => "strict".into(),
            Retransmission(Some(span)) | Detector(Some(span)) => format!("after {span}"),
            Hints(Some(span)) | Tombstones(Some(span)) => format!("for {span}"),
            Retransmission(None) => "never".into(),
            Detector(None) => "perfect".into(),
            Hints(None) | AntiEntropy(None) | CacheTtl(None) => "off".into(),
            Tombstones(None) => "kept".into(),
            HintsAt(HintHolder::Coordinator) => "coordinator".into(),
            HintsAt(HintHolder::Next) => "next node".into(),
            AntiEntropy(Some((every, _))) => format!("every {every}"),
            Gossip(AntiEntropyMode::Push) => "push".into(),
            Gossip(AntiEntropyMode::Pull) => "pull".into(),
            Gossip(AntiEntropyMode::PushPull) => "push-pull".into(),
            Digest(DigestKind::Full) => "contents".into(),
            Digest(DigestKind::Vector) => "names".into(),
            Digest(DigestKind::Merkle) => "merkle".into(),
            OtherWrites(NonPrimaryWrites::Refuse) => "refuse".into(),
            OtherWrites(NonPrimaryWrites::Redirect) => "redirect".into(),
            Disk(Durability::Journal) => "journal".into(),
            Disk(Durability::Snapshot { every }) => format!("saved every {every}"),
            Latency(percent, _) => format!("×{}", ratio(*percent)),
            Loss(None) | Duplication(None) | Order(None) => "differs".into(),
            Loss(Some(share)) | Duplication(Some(share)) => share.to_string(),
            Order(Some(DeliveryOrder::Fifo)) => "fifo".into(),
            Order(Some(DeliveryOrder::Unordered)) => "any".into(),
            Self::Home(name) => name.clone(),
            Self::Traffic(level) => level.map_or("preset", TrafficLevel::name).into(),
        }
    }
}

/// Returns one sentence on what the current value of a setting means.
#[expect(clippy::too_many_lines, reason = "one arm for each setting")]
pub fn setting_meaning(setting: Setting) -> String {
    let others = |count: u16| {
        if count == 1 {
            "one other".into()
        } else {
            format!("{count} others")
        }
    };
    match setting {
        Rule((_, meaning)) => meaning,
        CacheTtl(None) => "an entry stays until a write or an eviction removes it".into(),
        CacheTtl(Some(ttl)) => format!("an entry stored from now on expires after {ttl}"),
        Level {
            overlap,
            stale: None,
            ..
        } => overlap,
        Level {
            overlap,
            stale: Some(share),
            ..
        } => {
            format!("{overlap}; predicted {share} stale right after a write")
        }
        Freshness(ReadConsistency::Strong) => {
            "a read sees every write acknowledged before it".into()
        }
        Freshness(ReadConsistency::Bounded) => "a read may be behind, within a set bound".into(),
        Freshness(ReadConsistency::Session) => {
            "a client never sees data older than what it wrote or read".into()
        }
        Freshness(ReadConsistency::Prefix) => {
            "a read may be behind, but shows writes in order".into()
        }
        Freshness(ReadConsistency::Eventual) => {
            "a read may be stale, and even older than an earlier read".into()
        }
        Copies(copies, of) => {
            format!("{copies} of {of} replicas hold each key; a new owner starts empty")
        }
        CopiesByZone(_) => {
            "each zone holds a key on this many replicas; a new owner starts empty".into()
        }
        Timeout(span) => {
            format!("a client waits {span} for an answer; after that a write may still happen")
        }
        ReadsAsk(None | Some(ReadTargets::All), _) => {
            "a read asks every replica and takes the first answers (like Dynamo)".into()
        }
        ReadsAsk(_, None) => {
            "a read asks exactly as many as its level needs (like Cassandra)".into()
        }
        ReadsAsk(_, Some(SpeculationDelay::After(span))) => {
            format!("a read asks as many as its level needs, one more after {span}")
        }
        ReadsAsk(_, Some(SpeculationDelay::Percentile(share))) => {
            format!(
                "a read asks as many as its level needs, one more if slower than {share} in 100"
            )
        }
        SloppyQuorum(true) => "if a replica is away, the next healthy node stands in for it".into(),
        SloppyQuorum(false) => "only the replicas of a key count".into(),
        Retransmission(None) => "no replica resends a lost write".into(),
        Retransmission(Some(span)) => {
            format!("a replica resends a write every {span} until it gets an ack")
        }
        Hints(None) => "no replica keeps a write for another that misses it".into(),
        Hints(Some(span)) => {
            format!("another replica keeps a missed write, for at most {span} of absence")
        }
        HintsAt(HintHolder::Coordinator) => {
            "the coordinator keeps a missed write (like Cassandra)".into()
        }
        HintsAt(HintHolder::Next) => {
            "the next node on the preference list keeps it (like Dynamo)".into()
        }
        Tombstones(None) => "replicas remember deletes for ever".into(),
        Tombstones(Some(span)) => {
            format!("replicas forget a delete after {span}; then the value may return")
        }
        Detector(None) => {
            "replicas detect a crash at once, but never a partition or a freeze".into()
        }
        Detector(Some(span)) => {
            format!("a replica believes another is down after {span} of silence")
        }
        AntiEntropy(None) => "no background repair: a replica may miss a write for ever".into(),
        AntiEntropy(Some((every, count))) => {
            format!(
                "every {every} each replica compares what it holds with {}",
                others(count)
            )
        }
        Gossip(AntiEntropyMode::Push) => {
            "push: a replica sends what it holds; quick while few have it".into()
        }
        Gossip(AntiEntropyMode::Pull) => {
            "pull: a replica asks for what it lacks; quick if many have it".into()
        }
        Gossip(AntiEntropyMode::PushPull) => {
            "push-pull: both replicas send; this takes the fewest rounds".into()
        }
        FanOut(count) => format!(
            "in each round a replica contacts {}, chosen at random",
            others(count)
        ),
        Digest(DigestKind::Full) => "replicas send each other everything they hold".into(),
        Digest(DigestKind::Vector) => {
            "replicas compare the IDs of writes, then send what differs".into()
        }
        Digest(DigestKind::Merkle) => {
            "replicas compare a tree of hashes, then send what differs".into()
        }
        MinReplicas(0) => "the primary takes writes even if no replica gets them".into(),
        MinReplicas(1) => "without a good replica the primary refuses writes (NOREPLICAS)".into(),
        MinReplicas(count) => {
            format!("below {count} good replicas the primary refuses writes (NOREPLICAS)")
        }
        MaxLag(span) => format!("a replica is good if it has answered the primary within {span}"),
        OtherWrites(NonPrimaryWrites::Refuse) => "a replica refuses writes (READONLY)".into(),
        OtherWrites(NonPrimaryWrites::Redirect) => {
            "a replica passes writes to the primary it knows".into()
        }
        Disk(Durability::Journal) => "a crash loses nothing that a replica had".into(),
        Disk(Durability::Snapshot { every }) => format!("a crash loses up to {every} of writes"),
        Apply(Some(span)) => {
            format!("readers see a write {span} after their replica has received it")
        }
        Apply(None) => "the apply delay varies; changing this sets one delay for all".into(),
        StandbyNames(None) => {
            "synchronous_standby_names is empty: no commit waits for a standby".into()
        }
        StandbyNames(Some(names)) => {
            format!(
                "a commit waits for the standbys {names}, unless synchronous_commit is off or local"
            )
        }
        Latency(_, Some(typical)) => {
            format!("a message sent from now on typically takes {typical}")
        }
        Latency(percent, None) => format!(
            "links differ; now each takes ×{} its own time",
            ratio(percent)
        ),
        Loss(None) | Duplication(None) | Order(None) => {
            "links differ; changing this sets all of them".into()
        }
        Loss(Some(Probability::NEVER)) => {
            "links lose nothing, except in partitions and crashes".into()
        }
        Loss(Some(Probability::ALWAYS)) => {
            "links lose every message: no replica reaches another".into()
        }
        Loss(Some(share)) => format!("links lose {share} of the messages, at random"),
        Duplication(Some(Probability::NEVER)) => "no message arrives twice".into(),
        Duplication(Some(share)) => {
            format!("{share} of messages arrive twice; the second must do no harm")
        }
        Order(Some(DeliveryOrder::Fifo)) => {
            "on each link a message never overtakes an earlier one".into()
        }
        Order(Some(DeliveryOrder::Unordered)) => {
            "a message may overtake an earlier one on its link".into()
        }
        Setting::Traffic(Some(level)) => traffic_meaning(level),
        Setting::Home(name) => format!("the client is located at {name}"),
        Setting::Traffic(None) => "clients read and write at random, as the preset says".into(),
    }
}

/// Lists the consistency levels that a user can type.
pub fn level_names(settings: &ClusterSettings) -> &'static str {
    if settings.per_zone.is_empty() {
        "levels are one, two, three, quorum, all, any (to write), or a number"
    } else {
        "levels are one, two, three, quorum, all, local_one, local_quorum, each_quorum, any"
    }
}

/// Explains why this cluster cannot use `level`.
pub fn level_error_text(level: ConsistencyLevel, error: LevelError) -> String {
    match error {
        LevelError::TooHigh { asked, copies } => {
            format!("{level} needs {asked} replicas; N is {copies}")
        }
        _ => error.to_string(),
    }
}

/// Says whether the read and write quorums overlap, for coordinators in the zone `local`.
pub fn overlap_text(settings: &ClusterSettings, local: Option<ZoneId>) -> String {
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

/// Returns what a strategy does, as a clause for the settings panel.
pub fn cache_strategy_meaning(strategy: CacheStrategy) -> &'static str {
    match strategy {
        CacheStrategy::DeleteFirst => "a writer deletes the cached value before it commits",
        CacheStrategy::Delete | CacheStrategy::Ttl => {
            "a miss fills the cache, and a writer deletes the entry after its commit"
        }
        CacheStrategy::Set => "a writer stores its value in the cache after its commit",
        CacheStrategy::SetAndFillIfAbsent => {
            "a writer stores its value, and a reader's fill never replaces an entry"
        }
        CacheStrategy::SecondDelete => "a writer deletes the entry, and again 0.5 s later",
        CacheStrategy::SingleFlight => "readers that miss the same key share one load",
        CacheStrategy::Lease => "a fill is refused if a delete has come since its miss",
        CacheStrategy::LeaseAndPrimary => {
            "a fill needs a lease, and loads ask the primary for 0.5 s after a write"
        }
        CacheStrategy::Versioned => "writers and readers replace an entry only by a newer version",
        CacheStrategy::LeaseAndWatcher => {
            "a fill needs a lease, and a watcher deletes the keys that a replica changes"
        }
    }
}
