//! A snapshot: everything that the screen, the server and the exports show of one instant. It is plain data, so drawing
//! never asks the simulation.

use std::collections::BTreeMap;
use std::{cmp::Reverse, sync::Arc};

use crate::{
    action::{Command, KeyOperation, RoutingPolicy},
    base::{ClientId, KeyId, NodeId, OperationId, RunPosition, Seed, SimDuration, SimTime, WriteId, ZoneId},
    check::{
        Anomalies, Anomaly, AnomalyKind, ForecastResult, GuaranteeTally, Loss, Meters, PropertyVerdict,
        Staleness, StalenessExplanation, Tally, WriteOutcome,
        run_history::{RunHistory, RunOperation},
    },
    data::{KeyState, VersionVector},
    protocol::MessageKind,
    scenario::{Scenario, StepAction, file::PhoneAccess},
    sim::{ClusterView, DropReason, EventKind, Fact},
};

use super::{
    Branch, EventLine, Explanation, GoalAttempt, LessonPrompt, Notification, ObserverKnowledge,
    ReplicaFreshness, SharedCommandLog, Speed, StepFocus, TimePrecision, Timeline, TimelineMarkers, ToldRead,
    chart::SpaceTimeDiagram,
    diagnosis::{DeliveryPreviews, RepairPlan},
    events::SnapshotCache,
    freshness::{find_conflicts, staleness, unconfirmed},
};

#[derive(Debug, Clone)]
pub struct Snapshot {
    pub scenario: Arc<Scenario>,
    pub seed: Seed,
    pub view: ClusterView,
    /// The key that people look at.
    pub focus: KeyId,
    pub convergence: ConvergenceStatus,
    /// For each ring, all replicas in the order of preference for the focused key, and whether each holds it. Empty if
    /// no ring places keys.
    pub preference: Vec<Vec<(NodeId, bool)>>,
    /// By replica: how far it is behind on the focused key.
    pub staleness: Vec<Option<Staleness>>,
    /// By replica: whether another replica holds a concurrent write of the focused key.
    pub(super) conflicts: Vec<bool>,
    /// Writes of the focused key that some replica took although their clients received an error.
    pub unconfirmed: Vec<WriteId>,
    /// The knowledge of one observer, if a request asked for it.
    pub fog: Option<ObserverKnowledge>,
    /// For the replica that a request asked about.
    pub staleness_explanation: Option<StalenessExplanation>,
    /// Silently lost writes of all keys that are still remembered.
    pub losses: Vec<Loss>,
    /// The number of lost writes by key, forgotten ones included.
    pub lost_writes: Vec<(KeyId, u64)>,
    pub tally: Tally,
    /// The newest operations and faults up to the playhead.
    pub operations: Arc<RunHistory>,
    /// The outcomes of the newest acknowledged writes, as many as a request asked for.
    pub write_outcomes: BTreeMap<OperationId, WriteOutcome>,
    /// The remembered anomalies up to the playhead.
    pub anomaly_log: Anomalies,
    /// For the replica that a request asked about, in sentences.
    pub explanation: Explanation,
    /// The read that the script just judged, or that just ended.
    pub told_read: Option<ToldRead>,
    /// The commands that make all replicas agree, as far as the diagnosis has found them.
    pub convergence_plan: Option<RepairPlan>,
    /// The effects of messages if they arrived now. Empty unless a request asked at this moment.
    pub delivery_previews: DeliveryPreviews,
    /// Messages dropped in the last moments, newest first.
    pub dropped_messages: Vec<DroppedMessage>,
    /// Newest first.
    pub events: Arc<[EventLine]>,
    pub recent_times_to_consistency: Vec<SimDuration>,
    pub meters: Meters,
    /// The predicted staleness of reads of the focused key with the present settings, or why there is no prediction.
    pub forecast: Arc<ForecastResult>,
    pub clock: ClockState,
    pub speed: Speed,
    /// Virtual time per wall time, if the machine is too slow for `speed`.
    pub actual_speed: Option<f64>,
    pub playhead: Playhead,
    /// The furthest position of this line.
    pub end: RunPosition,
    /// The number of commands before the playhead, and in the whole log.
    pub commands: (usize, usize),
    pub can_redo: bool,
    pub branches: Vec<BranchView>,
    pub markers: Arc<TimelineMarkers>,
    pub script: ScriptView,
    /// The goal of the lesson, if the user tries to reach it.
    pub goal_attempt: Option<GoalAttempt>,
    /// The awaited event or condition, in words.
    pub run_until: Option<String>,
    /// The replay that everything else waits for, with its progress.
    pub replay_status: Option<String>,
    /// A warning while a kill would lose something.
    pub journal_failure: Option<Arc<str>>,
    /// The anomaly that will stop the clock; the inner `None` stands for any.
    pub breakpoint: Option<Option<AnomalyKind>>,
    pub verdicts: Vec<PropertyVerdict>,
    /// By client, in the order of the guarantees.
    pub badges: Vec<[GuaranteeTally; 4]>,
    /// The newest anomalies of this line, also after the playhead; oldest first.
    pub anomalies: Vec<Arc<Anomaly>>,
    /// The number of anomalies up to the playhead, and on the whole line.
    pub anomaly_counts: (u64, u64),
    pub notification: Notification,
    /// All commands of this line, also after the playhead.
    pub command_log: SharedCommandLog,
    /// The space-time diagram around the playhead, if a request asked for it.
    pub chart: Option<Arc<SpaceTimeDiagram>>,
    /// Another run at the same instant, if a request asked for it.
    pub comparison: Option<Arc<Comparison>>,
}

#[derive(Debug, Clone)]
pub struct Comparison {
    pub other: Snapshot,
    pub kind: ComparisonKind,
    /// The commands of the line that the other run has yet to give, because answers or awaited conditions come later there.
    pub waiting: usize,
}

#[derive(Debug, Clone, PartialEq)]
pub enum ComparisonKind {
    Branch {
        /// The last position that both runs share.
        fork_point: RunPosition,
        /// Beyond its end the branch runs on without commands.
        branch_end: RunPosition,
    },
    Changed {
        /// In words; `None` for a setting, because the screen reads it from each side.
        change: Option<String>,
        /// Commands of the line, before the playhead, that the other run refused, each with the reason.
        refused: Vec<String>,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DroppedMessage {
    pub from: NodeId,
    pub to: NodeId,
    pub kind: MessageKind,
    pub at: SimTime,
    pub reason: DropReason,
}

/// Whether virtual time passes by itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ClockState {
    Running,
    Stopped,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Playhead {
    AtEnd,
    InThePast,
}

/// How far the replicas of the focused key agree.
#[derive(Debug, Clone)]
pub struct ConvergenceStatus {
    /// The different states with their replicas; the state with most replicas first.
    pub groups: Vec<(KeyState, Vec<NodeId>)>,
    /// The number of replicas that hold the key.
    pub copies: usize,
    /// The replica that has been stale for the longest time.
    pub stalest: Option<(NodeId, Staleness)>,
    /// The number of other keys on which replicas differ.
    pub other_keys_diverged: usize,
}

#[derive(Debug, Clone)]
pub struct BranchView {
    pub commands: usize,
    pub end: RunPosition,
    pub fork_point: RunPosition,
    /// The last command, in words.
    pub last: String,
}

/// The state of the preset's script.
#[derive(Debug, Clone, Default)]
pub struct ScriptView {
    pub steps: usize,
    /// The next step, from 0; equal to `steps` at the end.
    pub next: usize,
    /// The number of steps performed on this line, also those after the playhead.
    pub performed: usize,
    /// The number of sentences and questions so far, and in the whole script.
    pub prompt_counts: (usize, usize),
    /// The next step in words.
    pub upcoming: Option<String>,
    /// The key, client and replica of the step that began last.
    pub focus: Option<StepFocus>,
    /// The event that the script awaits before its next sentence.
    pub waits_for: Option<String>,
    /// The last sentence or question, while the playhead stands where the script said it.
    pub said: Option<LessonPrompt>,
    /// The last `judge` step, and the choice with which it has answered.
    pub judged: Option<(usize, Arc<str>)>,
    /// The last claim, and whether it held.
    pub claim_result: Option<(String, bool)>,
    /// The user has changed this run, so the sentences of the script may be wrong for it.
    pub changed_by_user: bool,
    /// What phones may change at this moment.
    pub phones: PhoneAccess,
}

const DROP_VISIBLE_TIME: SimDuration = SimDuration::millis(800);
pub const MAX_WRITE_OUTCOMES: usize = 256;
const MAX_ANOMALIES: usize = 40;

impl ConvergenceStatus {
    fn of(timeline: &Timeline, focus: KeyId, staleness: &[Option<Staleness>], conflicts: &[bool]) -> Self {
        let simulation = timeline.simulation();
        let mut owners: Vec<NodeId> = simulation.owners(focus).collect();
        owners.sort();
        let mut groups: Vec<(KeyState, Vec<NodeId>)> = Vec::new();
        for node in &owners {
            let held = simulation.held(*node, focus);
            match groups.iter_mut().find(|(state, _)| state == held) {
                Some((_, nodes)) => nodes.push(*node),
                None => groups.push((held.clone(), vec![*node])),
            }
        }
        groups.sort_by_key(|(_, nodes)| Reverse(nodes.len()));
        let stale = owners.iter().filter(|node| !conflicts[node.index()]);
        let stale = stale.filter_map(|node| Some((*node, staleness[node.index()].clone()?)));
        let stalest = stale.min_by_key(|(node, stale)| (stale.since, *node));
        let others = simulation.key_ids().filter(|key| *key != focus);
        let other_keys_diverged = others.filter(|key| timeline.ledger().differs(*key)).count();
        Self { copies: owners.len(), groups, stalest, other_keys_diverged }
    }

    pub fn converged(&self) -> bool {
        self.groups.len() <= 1
    }

    pub fn word(&self) -> &'static str {
        if self.converged() { "CONVERGED" } else { "DIVERGED" }
    }
}

impl Snapshot {
    /// Everything that follows from the timeline alone. The rest is as if the clock stood and no request had been made.
    pub(super) fn of(timeline: &Timeline, focus: KeyId, cache: &mut SnapshotCache) -> Self {
        let (simulation, ledger) = (timeline.simulation(), timeline.ledger());
        let staleness = staleness(timeline, focus);
        let conflicts: Vec<bool> = find_conflicts(timeline, focus).iter().map(Option::is_some).collect();
        let losses = ledger.losses(simulation);
        let clients = (0..simulation.clients().len()).map(ClientId::at);
        let mut anomalies: Vec<Arc<Anomaly>> =
            timeline.known_anomalies().iter().rev().take(MAX_ANOMALIES).cloned().collect();
        anomalies.reverse();
        Self {
            scenario: Arc::clone(simulation.scenario()),
            seed: timeline.seed(),
            view: simulation.view(),
            focus,
            convergence: ConvergenceStatus::of(timeline, focus, &staleness, &conflicts),
            preference: simulation.preference_list(focus),
            staleness,
            conflicts,
            unconfirmed: unconfirmed(timeline, focus),
            fog: None,
            staleness_explanation: None,
            lost_writes: ledger.lost_by_key(&losses),
            losses,
            tally: ledger.tally,
            operations: Arc::new(timeline.history().clone()),
            write_outcomes: BTreeMap::new(),
            anomaly_log: ledger.anomalies().clone(),
            explanation: Explanation::default(),
            told_read: None,
            convergence_plan: None,
            delivery_previews: DeliveryPreviews::default(),
            dropped_messages: recent_drops(timeline),
            events: cache.events.of(timeline),
            recent_times_to_consistency: ledger.times_to_consistency().collect(),
            meters: timeline.meters().clone(),
            forecast: cache.forecasts.of(timeline, focus),
            clock: ClockState::Stopped,
            speed: Speed::NORMAL,
            actual_speed: None,
            playhead: if timeline.is_in_past() { Playhead::InThePast } else { Playhead::AtEnd },
            end: timeline.end(),
            commands: (timeline.applied_commands(), timeline.log().len()),
            can_redo: timeline.can_redo(),
            branches: timeline.branches().iter().map(BranchView::from).collect(),
            markers: cache.markers.of(timeline),
            script: ScriptView::default(),
            goal_attempt: None,
            run_until: None,
            replay_status: None,
            journal_failure: None,
            breakpoint: None,
            verdicts: Vec::new(),
            badges: clients.map(|client| ledger.guarantee_tallies(client)).collect(),
            anomalies,
            anomaly_counts: (ledger.anomalies().count(), timeline.known_anomalies().count()),
            notification: Notification::default(),
            command_log: SharedCommandLog::default(),
            chart: cache.diagrams.of(timeline, focus),
            comparison: None,
        }
    }

    pub fn zone_of(&self, node: NodeId) -> Option<ZoneId> {
        self.view.zones.get(node.index()).copied().flatten()
    }

    pub fn freshness(&self, node: NodeId) -> ReplicaFreshness<'_> {
        match &self.staleness[node.index()] {
            _ if self.has_question() => ReplicaFreshness::Hidden,
            _ if self.conflicts[node.index()] => ReplicaFreshness::InConflict,
            Some(stale) => ReplicaFreshness::Stale(stale),
            None => ReplicaFreshness::Fresh,
        }
    }

    /// True while the class has a question to answer.
    pub fn has_question(&self) -> bool {
        matches!(self.script.said, Some(LessonPrompt::Question { .. }))
    }

    /// The replica that holds the answer to the question: a later read asks it, or the next one asks it alone.
    pub fn hidden_replica(&self) -> Option<NodeId> {
        let steps = self.scenario.script.get(self.script.next..).filter(|_| self.has_question())?;
        let steps = steps.iter().take_while(|step| !matches!(step.action, StepAction::Predict { .. }));
        let requests = steps.enumerate().filter_map(|(later, step)| match &step.action {
            StepAction::Request { command: Command::Submit(read), returns } => {
                Some((later, read, returns.is_some()))
            }
            _ => None,
        });
        let (later, read, _) = requests
            .clone()
            .find(|(.., answers)| *answers)
            .or_else(|| requests.clone().find(|(later, ..)| *later == 0))?;
        let client = self.scenario.client(read.client)?;
        let settings = &self.view.settings;
        let level = read.level.or(client.read_level).unwrap_or(settings.read_level);
        let node = read.node.unwrap_or(client.node);
        let asks_one = settings.protocol.read_targets().is_none()
            || settings.block_for(level, self.zone_of(node)).count <= 1;
        let reads_focus = read.action == KeyOperation::Read && read.key == self.focus;
        (client.policy.route == RoutingPolicy::Fixed && (asks_one || later > 0) && reads_focus)
            .then_some(node)
    }

    /// The replica that has been stale for the longest time, unless a question hides it.
    pub fn stalest(&self) -> Option<&(NodeId, Staleness)> {
        self.convergence.stalest.as_ref().filter(|_| !self.has_question())
    }

    /// The same instant as if the run had come no further.
    #[must_use]
    pub fn without_future(mut self) -> Self {
        let here = self.view.position;
        (self.end, self.playhead) = (here, Playhead::AtEnd);
        self.anomalies.retain(|anomaly| anomaly.at <= here);
        if let Some(chart) = &mut self.chart {
            *chart = Arc::new(SpaceTimeDiagram::clone(chart).until(here.at, &self.view.messages));
        }
        self
    }

    /// The replica's vector of the focused key: every write that its value descends from, and the value's own.
    pub fn vector(&self, node: NodeId) -> VersionVector {
        self.view.replicas[node.index()].held[self.focus.index()].history()
    }

    /// The precision in which lists show the times of events.
    pub fn time_precision(&self) -> TimePrecision {
        TimePrecision::of(self.events.iter().map(|event| event.at.at))
    }

    pub fn is_running(&self) -> bool {
        self.clock == ClockState::Running
    }

    pub fn speed_text(&self) -> String {
        match self.actual_speed {
            Some(actual) if actual < 10.0 => format!("×{actual:.2} of {}", self.speed),
            Some(actual) => format!("×{actual:.0} of {}", self.speed),
            None => self.speed.to_string(),
        }
    }

    pub fn is_in_past(&self) -> bool {
        self.playhead == Playhead::InThePast
    }

    pub fn replica_name(&self, node: NodeId) -> &str {
        // In vectors, a replica has another id for each of its disks.
        &self.view.replicas[node.index() % self.view.replicas.len()].name
    }

    pub fn key_name(&self, key: KeyId) -> &str {
        self.view.keys.get(key.index()).map_or("?", |name| name)
    }

    pub fn actor_name(&self, actor: NodeId) -> String {
        self.scenario.actor_name(actor)
    }
}

/// The outcomes of all writes among the `newest` newest operations.
pub(super) fn write_outcomes(timeline: &Timeline, newest: usize) -> BTreeMap<OperationId, WriteOutcome> {
    let recent = timeline.history().operations.iter().rev().take(newest);
    let outcome = |operation: &RunOperation| {
        let write = operation.write()?;
        let outcome = timeline.ledger().write_outcome(operation.key, write, timeline.simulation())?;
        Some((operation.op, outcome))
    };
    recent.filter_map(outcome).collect()
}

fn recent_drops(timeline: &Timeline) -> Vec<DroppedMessage> {
    let now = timeline.position().at;
    let facts = timeline.journal().facts().rev();
    let recent = facts.take_while(|fact| now.since(fact.at.at) <= DROP_VISIBLE_TIME);
    let dropped = |fact: &Fact| match fact.kind {
        EventKind::Dropped { from, to, kind, carries, reason, .. }
            if !kind.is_gossip() || carries.is_some() =>
        {
            Some(DroppedMessage { from, to, kind, at: fact.at.at, reason })
        }
        _ => None,
    };
    recent.filter_map(dropped).take(64).collect()
}

impl From<&Branch> for BranchView {
    fn from(Branch { log, end, fork_point }: &Branch) -> Self {
        let last = log.last().map_or("no command", |logged| logged.command.name()).into();
        Self { commands: log.len(), end: *end, fork_point: *fork_point, last }
    }
}
