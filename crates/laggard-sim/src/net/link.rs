//! Links and the fate of each message sent over them.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::LatencyDistribution;
use crate::base::{NodeId, Probability, RandomPurpose, Seed, SimDuration, SimTime};

/// Whether a message may overtake earlier ones on the same link.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum DeliveryOrder {
    Fifo,
    Unordered,
}

/// The behaviour of one directed link.
#[derive(Debug, Clone, PartialEq)]
pub struct LinkProfile {
    pub delay: LatencyDistribution,
    pub loss: Probability,
    pub duplicate: Probability,
    pub order: DeliveryOrder,
}

/// A change of one link property during a run. Affects messages that are sent afterwards.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum LinkChange {
    Delay(LatencyDistribution),
    Loss(Probability),
    Duplicate(Probability),
    Order(DeliveryOrder),
}

/// The links that a change affects.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum LinkSelector {
    /// Every link.
    All,
    /// Both directions between two nodes.
    Between(NodeId, NodeId),
    /// One direction only.
    OneWay { from: NodeId, to: NodeId },
}

/// The fate of a message, decided when it is sent. Partitions and crashes are checked when it arrives.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DeliveryPlan {
    pub arrives: SimTime,
    /// The link loses the message, at `arrives`.
    pub lost: bool,
    /// The arrival of a second copy.
    pub duplicate: Option<SimTime>,
}

/// Linux: `TCP_RTO_MIN`.
const MIN_RTO: SimDuration = SimDuration::millis(200);
/// Linux: `TCP_RTO_MAX`.
const MAX_RTO: SimDuration = SimDuration::secs(120);
/// Linux: `tcp_retries2`.
const MAX_RETRANSMISSIONS: u32 = 15;

/// All links between `nodes` nodes.
#[derive(Debug, Clone, PartialEq)]
pub struct Network {
    nodes: usize,
    profiles: Vec<LinkProfile>,
    /// Row-major by (from, to): an index into `profiles`; empty while all links are alike.
    table: Vec<u16>,
    /// Multiplies every drawn delay. The `-` and `=` keys change it.
    pub latency_percent: u32,
    /// The last arrival on each link that keeps messages in order.
    last_arrival: BTreeMap<(NodeId, NodeId), SimTime>,
    /// The last arrival on each connection of a stream.
    last_stream_arrival: BTreeMap<(NodeId, NodeId, u8), SimTime>,
}

impl LinkProfile {
    pub fn plain(delay: LatencyDistribution) -> Self {
        let loss = Probability::NEVER;
        let duplicate = Probability::NEVER;
        Self {
            delay,
            loss,
            duplicate,
            order: DeliveryOrder::Unordered,
        }
    }

    /// True if the link neither loses, duplicates nor orders messages.
    fn only_delays(&self) -> bool {
        self.loss.is_never() && self.duplicate.is_never() && self.order == DeliveryOrder::Unordered
    }

    fn change(&mut self, change: &LinkChange) {
        match change {
            LinkChange::Delay(delay) => self.delay = delay.clone(),
            LinkChange::Loss(loss) => self.loss = *loss,
            LinkChange::Duplicate(duplicate) => self.duplicate = *duplicate,
            LinkChange::Order(order) => self.order = *order,
        }
    }
}

impl Network {
    pub fn new(nodes: usize, profile: LinkProfile) -> Self {
        Self {
            nodes,
            profiles: vec![profile],
            table: Vec::new(),
            latency_percent: 100,
            last_arrival: BTreeMap::new(),
            last_stream_arrival: BTreeMap::new(),
        }
    }

    pub fn profile(&self, from: NodeId, to: NodeId) -> &LinkProfile {
        &self.profiles[self.profile_index(self.cell(from, to))]
    }

    fn cell(&self, from: NodeId, to: NodeId) -> usize {
        from.index() * self.nodes + to.index()
    }

    fn profile_index(&self, cell: usize) -> usize {
        self.table.get(cell).copied().map_or(0, usize::from)
    }

    /// The distinct profiles of all links.
    pub fn profiles(&self) -> Vec<&LinkProfile> {
        if self.table.is_empty() {
            return self.profiles.iter().take(1).collect();
        }
        let mut used = vec![false; self.profiles.len()];
        for (cell, index) in self.table.iter().enumerate() {
            // A node has no link to itself.
            used[usize::from(*index)] |= cell / self.nodes != cell % self.nodes;
        }
        self.profiles
            .iter()
            .zip(used)
            .filter(|(_, used)| *used)
            .map(|(profile, _)| profile)
            .collect()
    }

    /// True if every link delays messages as in `other`. Messages on their way do not matter.
    pub fn has_same_delays(&self, other: &Self) -> bool {
        self.nodes == other.nodes
            && self.latency_percent == other.latency_percent
            && self.table == other.table
            && self.profiles == other.profiles
    }

    pub fn change(&mut self, scope: LinkSelector, change: &LinkChange) {
        match scope {
            LinkSelector::All => self
                .profiles
                .iter_mut()
                .for_each(|profile| profile.change(change)),
            LinkSelector::Between(a, b) => {
                self.change_one(a, b, change);
                self.change_one(b, a, change);
            }
            LinkSelector::OneWay { from, to } => self.change_one(from, to, change),
        }
    }

    /// Every link that can deliver a message now delivers all of them, at once.
    pub(crate) fn remove_chance(&mut self) {
        self.latency_percent = 0;
        for profile in &mut self.profiles {
            if profile.loss != Probability::ALWAYS {
                profile.loss = Probability::NEVER;
            } else if profile.duplicate != Probability::NEVER {
                profile.duplicate = Probability::ALWAYS;
            }
        }
    }

    /// Changes many directed links at once, in time proportional to their number.
    pub fn change_links(
        &mut self,
        links: impl IntoIterator<Item = (NodeId, NodeId)>,
        changes: &[LinkChange],
    ) {
        if changes.is_empty() {
            return;
        }
        let mut new_profiles = BTreeMap::new();
        for (from, to) in links {
            let cell = self.cell(from, to);
            let before = self.profile_index(cell);
            if let Some(after) = new_profiles.get(&before) {
                self.table[cell] = *after;
            } else {
                for change in changes {
                    self.change_one(from, to, change);
                }
                new_profiles.insert(before, self.table[cell]);
            }
        }
    }

    fn change_one(&mut self, from: NodeId, to: NodeId, change: &LinkChange) {
        let mut profile = self.profile(from, to).clone();
        profile.change(change);
        let known = self.profiles.iter().position(|known| *known == profile);
        let index = known.unwrap_or_else(|| self.store_profile(profile));
        if self.table.is_empty() {
            self.table.resize(self.nodes * self.nodes, 0);
        }
        let cell = self.cell(from, to);
        self.table[cell] = u16::try_from(index).unwrap_or(0);
    }

    /// Stores `profile` in a slot that no link uses, else at the end. So there are never many more profiles
    /// than links, however long a run lasts.
    fn store_profile(&mut self, profile: LinkProfile) -> usize {
        let mut used = vec![false; self.profiles.len()];
        used[0] = true;
        for index in &self.table {
            used[usize::from(*index)] = true;
        }
        match used.iter().position(|used| !used) {
            Some(free) => {
                self.profiles[free] = profile;
                free
            }
            None if self.profiles.len() < usize::from(u16::MAX) => {
                self.profiles.push(profile);
                self.profiles.len() - 1
            }
            None => 0,
        }
    }

    /// The fate of a message that is sent at `now`: a pure function of the seed, its link and its name. So a
    /// change of one property changes no other draw.
    #[expect(
        clippy::inline_always,
        reason = "the draws of several messages then overlap"
    )]
    #[inline(always)]
    pub fn plan_delivery(
        &mut self,
        seed: Seed,
        from: NodeId,
        to: NodeId,
        name: MessageSeedKey,
        now: SimTime,
    ) -> DeliveryPlan {
        let identity = name.identity(from, to);
        let profile = self.profile(from, to);
        if !profile.only_delays() {
            return self.plan_with_faults(seed, (from, to), identity, now);
        }
        let mut stream = seed.stream(RandomPurpose::MessageFate, identity);
        stream.skip(2); // The draws for a loss and for a duplicate.
        let arrives = now
            + profile
                .delay
                .sample(&mut stream)
                .scaled(self.latency_percent);
        DeliveryPlan {
            arrives,
            lost: false,
            duplicate: None,
        }
    }

    #[inline(never)]
    fn plan_with_faults(
        &mut self,
        seed: Seed,
        (from, to): (NodeId, NodeId),
        identity: [u64; 2],
        now: SimTime,
    ) -> DeliveryPlan {
        let mut stream = seed.stream(RandomPurpose::MessageFate, identity);
        let percent = self.latency_percent;
        let profile = self.profile(from, to);
        let lost = stream.hits(profile.loss);
        let is_duplicated = stream.hits(profile.duplicate);
        let arrives = now + profile.delay.sample(&mut stream).scaled(percent);
        let duplicate = is_duplicated.then(|| {
            let mut stream = seed.stream(RandomPurpose::DuplicateFate, identity);
            now + profile.delay.sample(&mut stream).scaled(percent)
        });
        if profile.order == DeliveryOrder::Unordered {
            return DeliveryPlan {
                arrives,
                lost,
                duplicate,
            };
        }
        let previous = self.last_arrival.entry((from, to)).or_default();
        let arrives = arrives.max(*previous);
        let duplicate = duplicate.map(|copy| copy.max(arrives));
        *previous = duplicate.unwrap_or(arrives);
        DeliveryPlan {
            arrives,
            lost,
            duplicate,
        }
    }

    /// As [`Self::plan_delivery`], for the `connection`-th TCP connection from `from` to `to` (`docs/rules.md#tcp`).
    /// TCP sends lost messages again, so they are late; none arrives twice, and none overtakes an earlier one
    /// on the same connection, even if the link would let it.
    ///
    /// The retransmission timeout is that of RFC 6298 and Linux: a round trip and 200 ms, doubled after every
    /// loss, at most 120 s. After 15 retransmissions in vain (`tcp_retries2`) TCP gives the connection up;
    /// only then is the message lost.
    pub fn plan_stream_delivery(
        &mut self,
        seed: Seed,
        (from, to, connection): (NodeId, NodeId, u8),
        name: MessageSeedKey,
        now: SimTime,
    ) -> DeliveryPlan {
        let identity = name.identity(from, to);
        let mut stream = seed.stream(RandomPurpose::MessageFate, identity);
        let percent = self.latency_percent;
        let profile = self.profile(from, to);
        let mut lost = stream.hits(profile.loss);
        stream.skip(1); // The draw for a duplicate: a TCP receiver discards it.
        let delay = profile.delay.sample(&mut stream).scaled(percent);
        let mut retransmissions = seed.stream(RandomPurpose::Retransmission, identity);
        let mut timeout = SimDuration(delay.0.saturating_mul(2).saturating_add(MIN_RTO.0));
        let mut waited = SimDuration::ZERO;
        let mut tries = 0;
        while lost && tries < MAX_RETRANSMISSIONS {
            waited = SimDuration(waited.0.saturating_add(timeout.0.min(MAX_RTO.0)));
            timeout = SimDuration(timeout.0.saturating_mul(2));
            tries += 1;
            lost = retransmissions.hits(profile.loss);
        }
        let waited = if lost { SimDuration::ZERO } else { waited };
        let previous = self
            .last_stream_arrival
            .entry((from, to, connection))
            .or_default();
        let arrives = (now + waited + delay).max(*previous);
        *previous = if lost { *previous } else { arrives };
        DeliveryPlan {
            arrives,
            lost,
            duplicate: None,
        }
    }

    /// The typical one-way latency between two nodes, with the current settings.
    pub fn typical(&self, from: NodeId, to: NodeId) -> SimDuration {
        self.profile(from, to)
            .delay
            .typical()
            .scaled(self.latency_percent)
    }

    /// The one-way latency that one message in a million exceeds, with the current settings.
    pub fn tail_latency(&self, from: NodeId, to: NodeId) -> SimDuration {
        self.profile(from, to)
            .delay
            .tail_latency()
            .scaled(self.latency_percent)
    }
}

/// The identity of a message for its random draws, apart from its link.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MessageSeedKey {
    /// The kind of message, below 256.
    pub kind: u64,
    /// The operation or the round of gossip that caused it.
    pub cause: u64,
    /// The number of the attempt, below 2^24.
    pub attempt: u64,
}

impl MessageSeedKey {
    /// The identity of a message for [`Seed::stream`].
    fn identity(self, from: NodeId, to: NodeId) -> [u64; 2] {
        [
            u64::from(from.0) << 48 | u64::from(to.0) << 32 | self.kind << 24 | self.attempt,
            self.cause,
        ]
    }
}
