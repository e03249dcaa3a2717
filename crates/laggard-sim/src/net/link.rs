//! Links and the fate of each message sent over them.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{LatencyDistribution, delay::DelayRange};
use crate::base::{NodeId, Probability, RandomPurpose, Seed, SimDuration, SimTime};

/// Whether a message may overtake earlier ones on the same link.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum DeliveryOrder {
    /// Messages arrive in the order in which they were sent.
    Fifo,
    /// Each message has its own delay, so it may overtake others.
    Unordered,
}

/// The behaviour of one directed link.
#[derive(Debug, Clone, PartialEq)]
pub struct LinkProfile {
    /// The distribution of the one-way delay.
    pub delay: LatencyDistribution,
    /// The probability that a message is lost.
    pub loss: Probability,
    /// The probability that a message arrives twice.
    pub duplicate: Probability,
    /// Whether messages may overtake each other.
    pub order: DeliveryOrder,
}

/// A change of one link property during a run. Affects messages that are sent afterwards.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum LinkChange {
    /// Sets [`LinkProfile::delay`].
    Delay(LatencyDistribution),
    /// Sets [`LinkProfile::loss`].
    Loss(Probability),
    /// Sets [`LinkProfile::duplicate`].
    Duplicate(Probability),
    /// Sets [`LinkProfile::order`].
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
    OneWay {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
    },
}

/// One direction of a TCP connection between two replicas.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Connection {
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The number that tells this connection from others between the same replicas.
    pub channel: u8,
}

/// The fate of a message, decided when it is sent. Partitions and crashes are checked when it
/// arrives.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DeliveryPlan {
    /// The time at which the message arrives.
    pub arrives: SimTime,
    /// True if the link loses the message. The loss is recorded at `arrives`.
    pub lost: bool,
    /// The arrival of a second copy.
    pub duplicate: Option<SimTime>,
}

/// The shortest retransmission timeout (Linux: `TCP_RTO_MIN`).
const MIN_RTO: SimDuration = SimDuration::millis(200);
/// The longest retransmission timeout (Linux: `TCP_RTO_MAX`).
const MAX_RTO: SimDuration = SimDuration::secs(120);
/// The number of retransmissions before TCP gives up (Linux: `tcp_retries2`).
const MAX_RETRANSMISSIONS: u32 = 15;

/// The directed links between all replicas of a cluster.
#[derive(Debug, Clone, PartialEq)]
pub struct Network {
    nodes: usize,
    profiles: Vec<LinkProfile>,
    /// For each link, an index into `profiles`, stored row-major by (from, to). The table is empty
    /// while all links are alike.
    table: Vec<u16>,
    /// The percentage by which every drawn delay is multiplied.
    pub latency_percent: u32,
    /// The last arrival on each link that keeps messages in order.
    last_arrival: BTreeMap<(NodeId, NodeId), SimTime>,
    /// The last arrival on each connection of a stream.
    last_stream_arrival: BTreeMap<Connection, SimTime>,
}

impl LinkProfile {
    /// Returns a link that only delays messages. It neither loses nor duplicates them, and they
    /// may overtake each other.
    pub fn plain(delay: LatencyDistribution) -> Self {
        Self {
            delay,
            loss: Probability::NEVER,
            duplicate: Probability::NEVER,
            order: DeliveryOrder::Unordered,
        }
    }

    /// Returns true if the link does not lose or duplicate messages, and does not keep them in
    /// order.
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
    /// Returns a network of `nodes` replicas in which every link has `profile`.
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

    /// Adds a node with the next id to the zone of `neighbours`. Its links are those of the first
    /// of them, and without neighbours they have the profile that links have by default.
    pub(crate) fn add_node(&mut self, neighbours: &[NodeId]) {
        let added = NodeId::at(self.nodes);
        if !self.table.is_empty() {
            let nodes = || (0..=self.nodes).map(NodeId::at);
            let links = nodes().flat_map(|from| nodes().map(move |to| (from, to)));
            // The link between the new node and its model is like that between two neighbours.
            let model = |node: NodeId, other: NodeId| {
                if node == added {
                    neighbours.iter().copied().find(|model| *model != other)
                } else {
                    Some(node)
                }
            };
            let profiles = links.map(|(from, to)| match (model(from, to), model(to, from)) {
                (Some(from), Some(to)) => self.table[self.cell(from, to)],
                _ => 0,
            });
            self.table = profiles.collect();
        }
        self.nodes += 1;
    }

    /// Returns the profile of the link from `from` to `to`.
    pub fn profile(&self, from: NodeId, to: NodeId) -> &LinkProfile {
        &self.profiles[self.profile_index(self.cell(from, to))]
    }

    fn cell(&self, from: NodeId, to: NodeId) -> usize {
        from.index() * self.nodes + to.index()
    }

    fn profile_index(&self, cell: usize) -> usize {
        self.table.get(cell).copied().map_or(0, usize::from)
    }

    /// Returns the distinct profiles of all links.
    pub fn profiles(&self) -> Vec<&LinkProfile> {
        if self.table.is_empty() {
            return self.profiles.iter().take(1).collect();
        }
        let mut used = vec![false; self.profiles.len()];
        for (cell, index) in self.table.iter().enumerate() {
            // A node has no link to itself.
            if cell / self.nodes != cell % self.nodes {
                used[usize::from(*index)] = true;
            }
        }
        self.profiles
            .iter()
            .zip(used)
            .filter(|(_, used)| *used)
            .map(|(profile, _)| profile)
            .collect()
    }

    /// Returns true if every link delays messages as in `other`. Messages in flight do not matter.
    pub fn has_same_delays(&self, other: &Self) -> bool {
        self.nodes == other.nodes
            && self.latency_percent == other.latency_percent
            && self.table == other.table
            && self.profiles == other.profiles
    }

    /// Changes one property of the links in `scope`.
    pub fn change(&mut self, scope: LinkSelector, change: &LinkChange) {
        match scope {
            LinkSelector::All => {
                for profile in &mut self.profiles {
                    profile.change(change);
                }
            }
            LinkSelector::Between(a, b) => {
                self.change_one(a, b, change);
                self.change_one(b, a, change);
            }
            LinkSelector::OneWay { from, to } => self.change_one(from, to, change),
        }
    }

    /// Removes all delays, and removes the loss from every link that can deliver a message at all.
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

    /// Stores `profile` in a slot that no link uses, else at the end. So there are never many more
    /// profiles than links, however long a run lasts.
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

    /// Decides the fate of a message that is sent at `now`. The draws depend only on the seed, the
    /// link and `name`, so changing one property of a link changes no other draw.
    #[expect(
        clippy::inline_always,
        reason = "inlining lets the processor compute the draws of several messages in parallel"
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
            return self.plan_with_faults(seed, from, to, identity, now);
        }
        let mut stream = seed.stream(RandomPurpose::MessageFate, identity);
        stream.skip(2); // The draws for a loss and for a duplicate.
        let delay = profile.delay.sample(&mut stream);
        DeliveryPlan {
            arrives: now + delay.scaled(self.latency_percent),
            lost: false,
            duplicate: None,
        }
    }

    #[inline(never)]
    fn plan_with_faults(
        &mut self,
        seed: Seed,
        from: NodeId,
        to: NodeId,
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

    /// As [`Self::plan_delivery`], but for a message on a TCP connection (`docs/model.md#tcp`). TCP
    /// retransmits a lost message, so it arrives late. No message arrives twice or overtakes an
    /// earlier one on the same connection.
    ///
    /// The retransmission timeout follows RFC 6298 and Linux. It starts at a round trip plus 200 ms
    /// and doubles after every loss, up to 120 s. The message is lost only if 15 retransmissions
    /// fail.
    pub fn plan_stream_delivery(
        &mut self,
        seed: Seed,
        connection: Connection,
        name: MessageSeedKey,
        now: SimTime,
    ) -> DeliveryPlan {
        let Connection { from, to, .. } = connection;
        let identity = name.identity(from, to);
        let mut stream = seed.stream(RandomPurpose::MessageFate, identity);
        let percent = self.latency_percent;
        let profile = self.profile(from, to);
        let mut lost = stream.hits(profile.loss);
        stream.skip(1); // The draw for a duplicate: a TCP receiver discards it.
        let delay = profile.delay.sample(&mut stream).scaled(percent);

        let mut retransmissions = seed.stream(RandomPurpose::Retransmission, identity);
        let mut timeout = delay * 2 + MIN_RTO;
        let mut waited = SimDuration::ZERO;
        let mut tries = 0;
        while lost && tries < MAX_RETRANSMISSIONS {
            waited = waited + timeout.min(MAX_RTO);
            timeout = timeout * 2;
            tries += 1;
            lost = retransmissions.hits(profile.loss);
        }
        let waited = if lost { SimDuration::ZERO } else { waited };

        let previous = self.last_stream_arrival.entry(connection).or_default();
        let arrives = (now + waited + delay).max(*previous);
        if !lost {
            *previous = arrives;
        }
        DeliveryPlan {
            arrives,
            lost,
            duplicate: None,
        }
    }

    /// Returns bounds for the delays on all links, with the current settings.
    pub(crate) fn delay_range(&self) -> DelayRange {
        let profiles = self.profiles();
        let ends = profiles.iter().flat_map(|link| link.delay.range().ends());
        DelayRange::of(ends.map(|delay| delay.scaled(self.latency_percent)))
    }

    /// Returns the typical one-way latency between two nodes, with the current settings.
    pub fn typical(&self, from: NodeId, to: NodeId) -> SimDuration {
        self.profile(from, to)
            .delay
            .typical()
            .scaled(self.latency_percent)
    }

    /// Returns the one-way latency that one message in a million exceeds, with the current
    /// settings.
    pub fn tail_latency(&self, from: NodeId, to: NodeId) -> SimDuration {
        self.profile(from, to)
            .delay
            .tail_latency()
            .scaled(self.latency_percent)
    }

    /// Returns a time that few round trips exceed. It stands for TCP's estimate, after which a
    /// sender takes a packet for lost.
    pub fn slow_round_trip(&self, sender: NodeId, receiver: NodeId) -> SimDuration {
        let one_way = |from, to| self.slow_delay(self.profile(from, to));
        one_way(sender, receiver) + one_way(receiver, sender)
    }

    /// Returns a time that no [slow round trip](Self::slow_round_trip) exceeds.
    pub fn slow_round_trip_bound(&self) -> SimDuration {
        let one_way = self.profiles.iter().map(|link| self.slow_delay(link));
        one_way.max().unwrap_or_default() * 2
    }

    fn slow_delay(&self, link: &LinkProfile) -> SimDuration {
        let scaled = |delay: SimDuration| delay.scaled(self.latency_percent);
        scaled(link.delay.tail_latency()).min(scaled(link.delay.typical()) * 4)
    }

    /// Returns the longest [slow round trip](Self::slow_round_trip) from `node` to any of `peers`.
    pub(crate) fn longest_round_trip(&self, node: NodeId, peers: &[NodeId]) -> SimDuration {
        let others = peers.iter().filter(|peer| **peer != node);
        others
            .map(|peer| self.slow_round_trip(node, *peer))
            .max()
            .unwrap_or_default()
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
    /// Returns the identity of a message for [`Seed::stream`].
    fn identity(self, from: NodeId, to: NodeId) -> [u64; 2] {
        [
            u64::from(from.0) << 48 | u64::from(to.0) << 32 | self.kind << 24 | self.attempt,
            self.cause,
        ]
    }
}
