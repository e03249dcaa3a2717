//! The books themselves, and how a fact comes into them.

use std::{
    collections::{BTreeSet, VecDeque},
    sync::Arc,
};

use crate::{
    action::{Command, KeyOperation, NodeFault, NodeStatus, SettingChange},
    base::{
        ClientId, KeyId, NodeId, OperationId, OperationTable, RunPosition, SimDuration, SimTime, WriteId,
    },
    data::{CausalOrder, KeyState, Version},
    protocol::primary::DiscardReason,
    session::{Session, SessionToken},
    sim::{DisplayNames, DropReason, EventKind, Fact, Simulation},
};

use super::{
    super::{
        Anomalies, Staleness,
        key_ledger::{Asking, KeyLedger},
        order::{Before, Order},
        reached::Reached,
        run_history::Shelf,
        sides::{SideAvailability, side_index},
    },
    watch::{Look, Promises, Step, Ties, Watch},
};

#[derive(Debug, Clone)]
pub struct Ledger {
    pub(super) keys: Vec<KeyLedger>,
    pub(super) diverged_keys: usize,
    /// Whether replicas are equals: who follows a log may give up what it had.
    pub(super) equals: bool,
    pub(super) open: OperationTable<Asked>,
    pub(super) answered: Shelf<Answered>,
    /// The keys of recent writes, in their order.
    written: Shelf<KeyId, 256>,
    newest_written: WriteId,
    pub(super) sessions: Vec<Session>,
    pub(super) promises: Promises,
    pub(super) order: Order,
    pub(super) reached: Reached,
    /// What things are called in them, until more are named.
    pub(super) names: Option<Arc<DisplayNames>>,
    /// By client: what it did of late.
    pub(super) steps: Vec<VecDeque<Step>>,
    pub(super) anomalies: Anomalies,
    pub(super) watch: Watch,
    /// The nodes that ever lost their disk.
    pub(super) disks_lost: BTreeSet<NodeId>,
    pub(super) times_to_consistency: Shelf<SimDuration, 256>,
    /// The stalest read by versions, and the stalest by time: how far behind, and where it was answered.
    pub stalest_read: (Option<Worst>, Option<Worst>),
    pub tally: Tally,
    pub(in crate::check) sides: Vec<SideAvailability>,
    pub last_read: Option<ReadRecord>,
    /// The last end of a fault, or the last write: what convergence is timed from.
    pub disturbed: SimTime,
    /// Since when all replicas of every key hold the same.
    pub converged_since: Option<SimTime>,
}

/// Running counts.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Tally {
    pub sent: u64,
    pub delivered: u64,
    /// Lost by a link.
    pub lost: u64,
    /// Died at a partition.
    pub partition: u64,
    /// Died at a replica that was down, or frozen with a full queue.
    pub down: u64,
    pub reads: u64,
    pub stale_reads: u64,
    pub writes: u64,
    /// Operations that failed and certainly did nothing.
    pub refused: u64,
    /// Operations with an outcome that stayed unknown.
    pub timed_out: u64,
}

/// A read that was as stale as none before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Worst {
    pub versions: u64,
    /// Since the first write that it missed was acknowledged, until the read began.
    pub behind: SimDuration,
    pub at: RunPosition,
}

/// The newest finished read.
#[derive(Debug, Clone)]
pub struct ReadRecord {
    pub op: OperationId,
    pub client: ClientId,
    pub node: NodeId,
    pub key: KeyId,
    pub found: KeyState,
    pub staleness: Option<Arc<Staleness>>,
    pub at: RunPosition,
}

/// A recent finished operation.
#[derive(Debug, Clone)]
pub struct Answered {
    pub op: OperationId,
    pub client: ClientId,
    pub node: NodeId,
    pub key: KeyId,
    pub act: Arc<KeyOperation>,
    pub at: SimTime,
    pub answered: SimTime,
    /// How stale a read was.
    pub staleness: Option<Arc<Staleness>>,
}

#[derive(Debug, Clone)]
pub(super) struct Asked {
    pub(super) client: ClientId,
    pub(super) node: NodeId,
    pub(super) key: KeyId,
    pub(super) act: Arc<KeyOperation>,
    pub(super) at: RunPosition,
    /// The side of a partition that it was asked on.
    pub(super) side: Option<usize>,
    /// Writes of the key that had been acknowledged when it began.
    pub(super) acks: u64,
    /// What the answer must reflect for the client's guarantees to hold.
    pub(super) owed: Option<SessionToken>,
    /// What a write must not be seen without.
    pub(super) before: Before,
    pub(super) version: Option<Arc<Version>>,
}

/// The newest times to consistency are kept up to here.
pub(super) const MAX_TIMES: usize = 4_096;
/// The limit for remembered finished operations.
pub(super) const MAX_ANSWERED: usize = 256;
/// The limit for recent writes with a remembered key.
pub(super) const MAX_WRITTEN: usize = 16_384;

impl Ledger {
    pub fn new(simulation: &Simulation) -> Self {
        let mut ledger = Self {
            keys: Vec::new(),
            diverged_keys: 0,
            equals: simulation.settings().protocol.has_no_leader(),
            open: OperationTable::default(),
            answered: Shelf::of_newest(MAX_ANSWERED),
            written: Shelf::of_newest(MAX_WRITTEN),
            newest_written: WriteId(0),
            sessions: Vec::new(),
            promises: Promises::default(),
            order: Order::default(),
            reached: Reached::default(),
            names: None,
            steps: Vec::new(),
            anomalies: Anomalies::default(),
            watch: Watch::default(),
            disks_lost: BTreeSet::new(),
            times_to_consistency: Shelf::of_newest(MAX_TIMES),
            stalest_read: (None, None),
            tally: Tally::default(),
            sides: Vec::new(),
            last_read: None,
            disturbed: SimTime::ZERO,
            converged_since: Some(SimTime::ZERO),
        };
        ledger.learn_keys(simulation);
        ledger.learn_clients(simulation);
        ledger
    }

    fn learn_clients(&mut self, simulation: &Simulation) {
        let count = simulation.clients().len();
        self.sessions.resize_with(count, Session::default);
        self.steps.resize_with(count, VecDeque::new);
        self.order.learn_clients(count);
    }

    fn learn_keys(&mut self, simulation: &Simulation) {
        let nodes = simulation.scenario().replicas.len();
        for index in self.keys.len()..simulation.keys().len() {
            let key = KeyId::at(index);
            let owners: Vec<NodeId> = simulation.owners(key).collect();
            // A key enters the ledger before anything is written to it: all its replicas hold the same.
            let held = owners.first().map_or(&KeyState::Empty, |node| simulation.held(*node, key));
            self.keys.push(KeyLedger::new(key, nodes, owners, held));
        }
    }

    /// How much a clone copies, in things of about fifty bytes.
    pub fn weight(&self) -> u64 {
        let keys: usize = self.keys.iter().map(KeyLedger::weight).sum();
        let sessions: usize = self.sessions.iter().map(Session::weight).sum();
        let steps: usize = self.steps.iter().map(VecDeque::len).sum();
        (keys + sessions + steps + self.promises.weight() + self.order.weight()) as u64
    }

    /// Follows the facts of one step. `simulation` stands right after it.
    pub fn observe_all(&mut self, facts: &[Fact], simulation: &Simulation) {
        for fact in facts {
            self.observe(fact, simulation);
        }
        self.end_step(facts, simulation);
    }

    /// Ends a step: looks for the writes that it lost.
    #[inline]
    pub fn end_step(&mut self, facts: &[Fact], simulation: &Simulation) {
        if facts.is_empty() {
            // Something happened all the same that nobody tells.
            self.anything_changed();
        }
        self.watch_losses(simulation);
    }

    /// Follows one fact. `simulation` stands right after the step that the fact is of.
    #[inline]
    pub fn observe(&mut self, fact: &Fact, simulation: &Simulation) {
        // Most facts are of three kinds, and what sets out changes nothing yet.
        match &fact.kind {
            EventKind::Sent { .. } => self.tally.sent += 1,
            EventKind::Delivered { .. } => {
                self.tally.delivered += 1;
                if self.watch.suspects.astray {
                    self.note_change(&fact.kind, simulation);
                }
            }
            EventKind::Stored { node, key, write, content, over } => {
                self.watch.suspects.wake(|suspect| suspect.key == *key);
                self.follow_newcomer((*node, *key, *content), (*write, *over), fact.at, simulation);
            }
            what => {
                if !self.watch.suspects.all.is_empty() {
                    self.note_change(what, simulation);
                }
                self.follow(fact, simulation);
            }
        }
    }

    #[expect(clippy::too_many_lines, reason = "one arm for each kind of fact")]
    fn follow(&mut self, fact: &Fact, simulation: &Simulation) {
        let at = fact.at;
        match &fact.kind {
            EventKind::Dropped { to, carries, reason: death, .. } => {
                self.follow_death(*to, *carries, *death, at);
            }
            EventKind::Rejected { key, write, winner, relation, .. } => {
                self.keys[key.index()].dropped(*write, *winner, reversed(*relation), at);
                self.suspect_beaten(*key, *write, reversed(*relation));
                self.follow_kept(fact, simulation);
            }
            EventKind::Asked { op, client, node, key, action: act, .. } => {
                let acks = self.keys[key.index()].acks();
                let mut owed = None;
                let mut before = Before::default();
                match **act {
                    KeyOperation::Read => {
                        owed = self.sessions[usize::from(client.0)].read_token(*key);
                        self.keys[key.index()].read_began();
                    }
                    KeyOperation::Write { .. } | KeyOperation::Update(_) => {
                        before = self.order.asked(*client);
                    }
                }
                let side = side_index(*node, &mut self.sides, simulation);
                let (client, node, key, act) = (*client, *node, *key, Arc::clone(act));
                let asked = Asked { client, node, key, act, at, side, acks, owed, before, version: None };
                self.open.insert(*op, asked);
            }
            EventKind::Accepted { op, node, version } => {
                self.disturbed = at.at;
                if version.dependencies.is_some() {
                    self.watch.ties = Ties::Once;
                    self.watch.suspects.look = Look::Due;
                }
                self.written.push(version.key);
                self.newest_written = version.id;
                let asked = self.open.get(*op).map(|asked| Asking {
                    client: asked.client,
                    only_at: simulation.is_keyboard(asked.client).then_some(asked.node),
                    at: asked.at.at,
                    acks: asked.acks,
                });
                let everywhere =
                    self.keys[version.key.index()].accepted(version, (*node, asked), at, simulation);
                let nodes = simulation.scenario().replicas.len();
                self.reached.begin(version.id, nodes);
                if everywhere {
                    self.reached.now_everywhere(version.id);
                    self.times_to_consistency.push(SimDuration::ZERO);
                    // Beaten everywhere before it came anywhere.
                    self.suspect(version.key, version.id);
                }
                match self.open.get_mut(*op) {
                    Some(asked) => {
                        asked.version = Some(Arc::clone(version));
                        self.order.accepted(asked.client, version.id, asked.before);
                        for guarantee in asked.before.bears() {
                            self.promises.of(asked.client, guarantee).times += 1;
                        }
                    }
                    // Its request came so late that nobody waits for the answer any more.
                    None => self.keys[version.key.index()].answered(version.id),
                }
                self.watch_primaries(*op, *node, version, at, simulation);
            }
            EventKind::Redirected { op, to, .. } => {
                if let Some(asked) = self.open.get_mut(*op) {
                    asked.node = *to;
                }
            }
            EventKind::Discarded { node, key, write, why, content, .. } => {
                self.disturbed = at.at;
                self.reached.forget();
                match why {
                    DiscardReason::Resynced | DiscardReason::RolledBack => {
                        self.keys[key.index()].discarded(*write);
                    }
                    DiscardReason::Crashed => {}
                }
                self.suspect(*key, *write);
                if simulation.settings().protocol.has_no_leader() {
                    // It fell back to the content of its disk, and reflects the same writes as that.
                    self.keys[key.index()].wiped(*node);
                    self.suspect_all();
                }
                self.follow_stored((*node, *key, *content), at, simulation);
            }
            EventKind::Answered { op, outcome } => self.follow_answer(*op, outcome, at, simulation),
            EventKind::PartitionHealed { .. } => self.disturbed = at.at,
            EventKind::Purged { node, key, write } => {
                self.keys[key.index()].purged(*write);
                if simulation.owners(*key).any(|owner| owner == *node) {
                    self.follow_stored((*node, *key, 0), at, simulation);
                }
            }
            EventKind::ConfigChanged(command) => {
                self.learn_keys(simulation);
                self.learn_clients(simulation);
                self.names = None;
                if let Command::Set(SettingChange::Copies(_)) = &**command {
                    self.follow_owners(at, simulation);
                }
            }
            EventKind::HintStored { key, write, over: Some((loser, relation)), .. } => {
                self.keys[key.index()].dropped(*loser, *write, *relation, at);
                self.suspect_beaten(*key, *loser, *relation);
            }
            EventKind::NodeFault { node, fault, count } => {
                if *fault == NodeFault::Crash && *count > 0 {
                    self.suspect_all();
                }
                if fault.info().status_after == NodeStatus::Up {
                    self.disturbed = at.at;
                }
                if fault.destroys_disk() {
                    self.disks_lost.insert(*node);
                    self.follow_loss_of_disk(*node, at, simulation);
                    self.suspect_all();
                }
            }
            // It may have been the last of what it was.
            EventKind::HintExpired { .. } => self.suspect_all(),
            _ => {}
        }
    }

    /// The key of a recent write.
    pub(super) fn key_of(&self, write: WriteId) -> Option<KeyId> {
        let younger = self.newest_written.0.checked_sub(write.0)? as usize;
        let place = self.written.len().checked_sub(younger + 1)?;
        self.written.get(place).copied().filter(|_| younger < MAX_WRITTEN)
    }

    fn follow_death(&mut self, to: NodeId, write: Option<WriteId>, death: DropReason, at: RunPosition) {
        match death {
            DropReason::Lost => self.tally.lost += 1,
            DropReason::Partition(_) => self.tally.partition += 1,
            DropReason::Down | DropReason::InboxFull | DropReason::Expired => self.tally.down += 1,
        }
        if let Some((write, key)) = write.and_then(|write| Some((write, self.key_of(write)?))) {
            self.keys[key.index()].died(write, to, death, at.at);
        }
    }
}

pub(super) fn reversed(relation: CausalOrder) -> CausalOrder {
    match relation {
        CausalOrder::After => CausalOrder::Before,
        CausalOrder::Before => CausalOrder::After,
        same @ (CausalOrder::Same | CausalOrder::Concurrent) => same,
    }
}
