//! A snapshot is a copy of the run at one instant, together with the state of the session.
//! [`Snapshot`] explains the design.
//!
//! Each of the modules `focus`, `playhead`, `recent`, `findings`, `clock`, `script`, `diagnosis`
//! and `session` defines the part of that name, with the methods that read only that part. The
//! other modules compute what a part holds, or answer a question that needs the run or several
//! parts.

pub(crate) mod arrivals;
pub(crate) mod availability;
mod branch_end;
pub(crate) mod cache;
pub(crate) mod cached_key;
mod caches;
pub(crate) mod client_messages;
mod clock;
mod diagnosis;
mod diagram;
pub(crate) mod events;
mod faults;
mod findings;
mod focus;
pub(crate) mod freshness;
pub(crate) mod gossip_scaling;
pub(crate) mod highlight;
mod incident;
pub(crate) mod masked;
mod messages;
pub(crate) mod mitigation;
mod on_demand;
mod playhead;
mod program;
pub(crate) mod question_outcome;
mod recent;
pub(crate) mod related_keys;
mod relevance;
pub(crate) mod repairs;
pub(crate) mod replicas;
pub(crate) mod replies;
pub(crate) mod rest;
mod script;
pub(crate) mod servers;
mod session;
pub(crate) mod severed;
pub(crate) mod sides;
pub(crate) mod sql_status;
pub(crate) mod step_focus;
pub(crate) mod story;
pub(crate) mod suggested_values;
pub(crate) mod traffic;
pub(crate) mod verdict;
pub(crate) mod wait;
pub(crate) mod write_fate;
pub(crate) mod writes;

use std::{
    ops::{Deref, DerefMut},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use laggard_explain::{ReportedRead, ShownProblem, diagnosis::DiagnosisSubject};
use laggard_preset::settings;
use laggard_run::{
    CannotTravel, LoggedCommand, Timeline,
    check::{ConsistencyChecker, ForecastResult, run_history::RunHistory},
};
use laggard_sim::{
    ClientId, ClusterView, Flood, KeyId, LazyValue, NodeId, RunPosition, Seed, SimTime,
    action::{KeyOperation, RoutingPolicy},
    data::{Version, VersionVector},
    scenario::{Drawing, Scenario},
};

use self::{
    arrivals::Arrival,
    cache::{AnswerCache, SnapshotCache},
    findings::verdicts_on_demand,
    freshness::ReplicaFreshness,
    gossip_scaling::ClusterRounds,
    highlight::{Highlights, Memo},
    on_demand::on_demand,
    step_focus::answering_step,
};
pub use self::{
    clock::{BreakpointTarget, ClockState, ClockView, PauseKind},
    diagnosis::{DiagnosisView, KeyAtReplica},
    findings::FindingsView,
    focus::{ConvergenceStatus, FocusView},
    playhead::{Playhead, PlayheadCount, PlayheadView},
    recent::{DroppedMessage, RecentView, end_of_recent_drops},
    script::{ClaimResult, ScriptView, StageEnding},
    session::{RestartsView, SessionView},
};
use crate::{chart::KeyChart, forecast::Forecast, replayer::Detail};

/// The maximum number of steps that are replayed for the chart of one exported image.
const MAX_REPLAYED_STEPS: u64 = 100_000;

/// The state of a session at one instant.
///
/// # Design
///
/// The screen, the server and the exports read a run while it goes on. If they locked the
/// session, a slow reader would hold up the clock, and two readings could belong to different
/// instants. So they get a snapshot, which owns a copy of the run and is not affected by later
/// steps. The copy shares the keyframes and most of the facts with the original. While the clock
/// runs, each snapshot costs a clone of the simulation and its ledger.
///
/// A frame needs only some of the answers, so the expensive ones are of type [`LazyValue`]. They
/// are computed when the first reader dereferences them, on that reader's thread. The event lines
/// and the arrivals of writes are instead carried from one snapshot to the next, and so is the
/// state of the consistency checker. They cover what the run may forget, so they do not depend on
/// whether a reader has looked at the earlier snapshots.
///
/// A snapshot that is taken without a session, such as that of an exported picture, has a
/// stopped clock and no diagnosis.
///
/// Its own fields and methods may tell the answer to a question of the script. It dereferences to
/// a [`MaskedSnapshot`], which has the rest.
///
/// # Limits
///
/// - It cannot change the run. Send a request to the session instead, and
///   read a later snapshot.
/// - Its answers are about one key. [`Self::with_focus`] returns the same instant for another key,
///   and computes the answers in [`Self::focus`] again.
/// - It has only the recent past, because the lists of operations and events are bounded.
/// - Its ids belong to its own run. The other run of a comparison may number its keys differently,
///   so use [`Self::counterpart_of_key`].
/// - Successive snapshots share one cache for charts and forecasts, behind a lock. One reader can
///   therefore wait for another, but the session never does.
#[derive(Debug, Clone)]
pub struct Snapshot {
    masked: MaskedSnapshot,
    /// The replicas, clients, messages and partitions at the playhead.
    pub view: LazyValue<ClusterView>,
    /// The focused key, and how far the replicas agree on it.
    pub focus: FocusView,
    /// What has happened shortly before the playhead.
    pub recent: RecentView,
    /// What the checkers have found.
    pub findings: FindingsView,
    /// The user's question, and the answer to it.
    pub diagnosis: DiagnosisView,
    /// Another run at the same instant, if a request asked for it.
    pub comparison: Option<Arc<Comparison>>,
}

/// The part of a [`Snapshot`] that a widget gets.
///
/// While the script asks a question, its methods leave out what would answer it: the verdicts, the
/// future, and the value of [one replica](Self::hidden_replica) or [cache](Self::hidden_cache). So
/// a value comes as an `Option` or as a [`Maskable`](crate::Maskable):
///
/// ```
/// fn is_empty(snapshot: &laggard_view::MaskedSnapshot, node: laggard_sim::NodeId) -> Option<bool> {
///     Some(snapshot.replica(node).owns[0] && snapshot.held(node, snapshot.key())?.is_empty())
/// }
/// ```
///
/// There is no way around that, either through a replica or through the run:
///
/// ```compile_fail,E0609
/// fn peek(snapshot: &laggard_view::MaskedSnapshot, node: laggard_sim::NodeId) {
///     let _ = snapshot.replica(node).held;
/// }
/// ```
///
/// ```compile_fail,E0616
/// fn peek(snapshot: &laggard_view::MaskedSnapshot) {
///     let _ = &snapshot.view;
/// }
/// ```
///
/// ```compile_fail,E0599
/// fn peek(snapshot: &laggard_view::MaskedSnapshot) {
///     let _ = snapshot.run();
/// }
/// ```
#[derive(Debug, Clone)]
pub struct MaskedSnapshot {
    /// The scenario of the run.
    pub scenario: Arc<Scenario>,
    /// The seed of the run.
    pub seed: Seed,
    /// The newest operations and faults up to the playhead.
    pub operations: Arc<RunHistory>,
    /// Where the playhead is on its branch.
    pub playhead: PlayheadView,
    /// How virtual time passes.
    pub clock: ClockView,
    /// The state of the script.
    pub script: ScriptView,
    /// What belongs to the session, such as restarts and messages for the user.
    pub session: SessionView,

    // These hide nothing. `Snapshot` shares them, and makes them public.
    pub(crate) run: Arc<Timeline>,
    pub(crate) view: LazyValue<ClusterView>,
    pub(crate) focus: FocusView,
    pub(crate) recent: RecentView,
    pub(crate) findings: FindingsView,
    /// See [`DiagnosisView::reported_read`].
    reported_read: Option<ReportedRead>,
    /// True if the session has a second run.
    pub(crate) is_compared: bool,
    /// What will happen if nobody gives a command.
    pub(crate) forecast: Arc<Forecast>,
    /// The expensive answers that successive snapshots share.
    pub(crate) answers: Arc<Mutex<AnswerCache>>,
    /// See [`Self::highlights`].
    pub(crate) highlights: Memo<Highlights>,
}

impl Deref for Snapshot {
    type Target = MaskedSnapshot;

    fn deref(&self) -> &MaskedSnapshot {
        &self.masked
    }
}

impl DerefMut for Snapshot {
    fn deref_mut(&mut self) -> &mut MaskedSnapshot {
        &mut self.masked
    }
}

/// What a session adds to the snapshot of its run. Each field becomes the snapshot's field of the same
/// name, unless it says otherwise.
#[derive(Debug)]
#[expect(missing_docs, reason = "the snapshot describes these fields")]
pub struct SessionParts {
    /// See [`FocusView::changes`].
    pub focus_changes: u64,
    /// The checker that has followed the run. It gives the verdicts.
    pub checker: Arc<ConsistencyChecker>,
    pub clock: ClockView,
    pub script: ScriptView,
    pub diagnosis: DiagnosisView,
    pub session: SessionView,
    pub comparison: Option<Arc<Comparison>>,
    pub forecast: Arc<Forecast>,
}

/// A second run at the same instant as the main run.
#[derive(Debug, Clone)]
pub struct Comparison {
    /// The snapshot of the other run.
    pub other: Snapshot,
    /// How the other run differs.
    pub kind: ComparisonKind,
    /// The number of commands that the other run has yet to repeat, because its answers or awaited
    /// conditions come later.
    pub waiting: usize,
}

/// How the other run of a comparison differs from the main run.
#[derive(Debug, Clone, PartialEq)]
pub enum ComparisonKind {
    /// The other run is another branch of the timeline.
    Branch {
        /// The last position that both runs share.
        fork_point: RunPosition,
        /// The end of the branch. Beyond it, the branch continues without commands.
        branch_end: RunPosition,
    },
    /// The other run repeats the same commands with a changed preset.
    Changed {
        /// A description of the change.
        change: String,
        /// The commands before the playhead that the other run refused, each with the reason.
        refused: Vec<String>,
    },
}

impl Snapshot {
    /// Returns a copy of the run, with its playhead at this instant.
    pub fn run(&self) -> &Arc<Timeline> {
        &self.run
    }

    /// Returns what the table of settings needs to describe this run. The first client is selected.
    pub fn setting_context(&self) -> settings::Context<'_> {
        self.masked.setting_context()
    }

    /// Returns a snapshot with everything that follows from the timeline alone. The other fields
    /// are as if the clock were stopped and no request had been made.
    pub fn of(timeline: &Timeline, focus: KeyId, cache: &mut SnapshotCache) -> Self {
        let run = cache.copy_of(timeline);
        let focus = known_key(&run, focus);
        let masked = MaskedSnapshot {
            scenario: Arc::clone(run.simulation().scenario()),
            seed: run.seed(),
            view: on_demand(&run, |run| run.simulation().view()),
            operations: Arc::new(run.history().clone()),
            focus: FocusView::of(&run, focus),
            playhead: PlayheadView::of(&run),
            recent: RecentView::of(&run, cache),
            findings: FindingsView::of(&run),
            clock: ClockView::stopped_at(run.position().time),
            script: ScriptView::default(),
            reported_read: None,
            session: SessionView::default(),
            is_compared: false,
            forecast: Arc::default(),
            answers: Arc::clone(&cache.answers),
            highlights: Memo::default(),
            run,
        };
        Self::assemble(masked, DiagnosisView::default(), None)
    }

    fn assemble(
        masked: MaskedSnapshot,
        diagnosis: DiagnosisView,
        comparison: Option<Arc<Comparison>>,
    ) -> Self {
        Self {
            view: masked.view.clone(),
            focus: masked.focus.clone(),
            recent: masked.recent.clone(),
            findings: masked.findings.clone(),
            diagnosis,
            comparison,
            masked,
        }
    }

    /// Completes a snapshot that describes only the run.
    #[must_use]
    pub fn with_session(self, parts: SessionParts) -> Self {
        let masked = MaskedSnapshot {
            focus: FocusView {
                changes: parts.focus_changes,
                ..self.masked.focus
            },
            findings: FindingsView {
                verdicts: verdicts_on_demand(&self.masked.run, parts.checker),
                ..self.masked.findings
            },
            clock: parts.clock,
            script: parts.script,
            reported_read: parts.diagnosis.reported_read,
            session: parts.session,
            is_compared: parts.comparison.is_some(),
            forecast: parts.forecast,
            ..self.masked
        };
        Self::assemble(masked, parts.diagnosis, parts.comparison)
    }

    /// Returns the same instant, with answers about another key.
    #[must_use]
    pub fn with_focus(&self, key: KeyId) -> Self {
        let masked = self.masked.with_focus(key);
        let mut comparison = self.comparison.clone();
        if masked.focus.key != self.focus.key
            && let Some(comparison) = &mut comparison
        {
            // The same id can mean another key in the other run, or none.
            let name = &self.run.simulation().keys()[masked.focus.key.index()];
            *comparison = Arc::new(Comparison {
                other: comparison
                    .other
                    .with_focus(comparison.other.key_or_focus(name)),
                kind: comparison.kind.clone(),
                waiting: comparison.waiting,
            });
        }
        Self::assemble(masked, self.diagnosis.clone(), comparison)
    }

    /// Returns the id that a `key` of the `other` run has in this run, if it exists here.
    pub fn counterpart_of_key(&self, key: KeyId, other: &Self) -> Option<KeyId> {
        counterpart_of_key(key, &other.run, &self.run)
    }

    /// Returns the predicted staleness of reads of the focused key under the current settings, or
    /// the reason why there is no prediction.
    pub fn forecast(&self) -> Arc<ForecastResult> {
        self.lock_answers()
            .forecasts
            .get_or_compute(&self.run, self.focus.key)
    }

    /// Returns the number of anomalies on this branch.
    pub fn anomaly_counts(&self) -> PlayheadCount<u64> {
        PlayheadCount {
            so_far: self.run.ledger().anomalies().count(),
            total: self.run.known_anomalies().count(),
        }
    }

    /// Returns the commands before the playhead, for a replay from the beginning.
    ///
    /// # Errors
    ///
    /// Fails if the run has pruned its beginning.
    pub fn commands_so_far(&self) -> Result<&[LoggedCommand], CannotTravel> {
        commands_so_far(&self.run)
    }

    /// Returns the same instant as if the run ended at the playhead.
    #[must_use]
    pub fn without_future(mut self) -> Self {
        self.masked.playhead.place = Playhead::AtEnd;
        self.masked.playhead.branch_end = self.view.position;
        self.masked.highlights = Memo::default();
        self
    }

    /// Returns a replica's version vector for the focused key, which covers its value and all
    /// ancestors.
    pub fn vector(&self, node: NodeId) -> VersionVector {
        self.view.replicas[node.index()].held[self.focus.key.index()].history()
    }

    /// Returns how far the replicas agree, unless that would tell what a hidden one holds.
    pub fn shown_convergence(&self) -> Option<&ConvergenceStatus> {
        self.hidden_replica()
            .is_none()
            .then(|| &*self.focus.convergence)
    }

    /// Returns the chart of any key up to the end of the run.
    pub fn chart_of(&self, key: KeyId) -> Arc<KeyChart> {
        self.lock_answers().chart.of(&self.run, key, self.detail())
    }

    /// Returns what would be explained if the user asked "why?" now.
    pub fn shown_problem(&self) -> Option<ShownProblem> {
        self.masked.shown_problem()
    }
}

impl MaskedSnapshot {
    /// Returns the same instant, with answers about another key.
    #[must_use]
    pub fn with_focus(&self, key: KeyId) -> Self {
        let key = known_key(&self.run, key);
        let mut refocused = self.clone();
        if key != self.focus.key {
            refocused.focus = FocusView {
                changes: self.focus.changes,
                ..FocusView::of(&self.run, key)
            };
        }
        refocused
    }

    /// Describes the flood of messages at which the run has stopped, if it has.
    pub fn flood(&self) -> Option<Flood> {
        self.run.simulation().flood()
    }

    /// Returns the key called `name`, or the focused key if there is none.
    pub fn key_or_focus(&self, name: &str) -> KeyId {
        self.view
            .keys
            .iter()
            .position(|known| **known == *name)
            .map_or(self.focus.key, KeyId::at)
    }

    /// Returns when `node` will receive `version`. It is unknown with a user's program, which must not
    /// run while a frame is drawn.
    pub(crate) fn arrival_time(&self, version: &Version, node: NodeId) -> Option<SimTime> {
        if self.view.runs_program() {
            return None;
        }
        self.lock_answers().arrival.at(&self.run, version, node)
    }

    /// Returns true if a replica has ignored a copy, because a later write had overtaken it.
    pub(crate) fn is_overtaken(&self, copy: &Arrival) -> bool {
        if copy.is_stored || self.view.settings.is_crdt(copy.key) {
            return false;
        }
        let mut stored_before = self.recent.arrivals.iter().filter(|other| {
            other.is_stored
                && (other.node, other.key) == (copy.node, copy.key)
                && other.position < copy.position
        });
        let record = self.run.ledger().record(copy.key, copy.write);
        let reflected = record.and_then(|record| record.reflected(copy.node));
        reflected.is_some_and(|time| time <= copy.position.time)
            && stored_before
                .next()
                .is_some_and(|last| last.write > copy.write)
            && stored_before.all(|other| other.write != copy.write)
            && !self
                .run
                .simulation()
                .held(copy.node, copy.key)
                .contains_id(copy.write)
    }

    pub(crate) fn lock_answers(&self) -> MutexGuard<'_, AnswerCache> {
        self.answers.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the history of the focused key on this branch, up to [`Self::shown_end`].
    pub fn chart(&self) -> Arc<KeyChart> {
        let mut chart = self.whole_chart();
        if let Some(hidden) = self.hidden_ribbon() {
            Arc::make_mut(&mut chart).hide_values_of(hidden);
        }
        chart
    }

    /// Returns the replica or the cache of the chart whose value a question hides.
    pub fn hidden_ribbon(&self) -> Option<NodeId> {
        let cache = self.hidden_cache().map(KeyChart::cache_node);
        cache.or_else(|| self.hidden_replica())
    }

    fn whole_chart(&self) -> Arc<KeyChart> {
        // The chart draws a message only if later events show that it mattered. So if the future is
        // hidden, chart a run that ends at the playhead.
        let position = self.run.position();
        let hides_future = self.run.is_in_past() && !self.shows_future();
        if hides_future && position.step <= MAX_REPLAYED_STEPS && self.run.pruned().is_none() {
            let mut past = self.run.restarted();
            past.replay_to(&self.run, position);
            return AnswerCache::default()
                .chart
                .of(&past, self.focus.key, self.detail());
        }
        self.lock_answers()
            .chart
            .of(&self.run, self.focus.key, self.detail())
    }

    pub(crate) fn detail(&self) -> Detail {
        // `actual_speed` is set only while the machine cannot keep up, and samples are cheaper.
        match self.clock.actual_speed {
            Some(_) => Detail::Samples,
            None => Detail::EveryStep,
        }
    }

    /// Returns the drawing that the user or else the script asks for at this point.
    pub fn drawing(&self) -> Drawing {
        if let Some(chosen) = self.session.chosen_drawing {
            return chosen;
        }
        let focus = self.script.focus.as_ref();
        focus.map_or(Drawing::Replicas, |focus| focus.drawing)
    }

    /// Returns the rounds that gossip with the current settings needs in clusters of several sizes.
    /// The list is empty without anti-entropy, and if the links differ in their latency.
    pub fn gossip_scaling(&self) -> Vec<ClusterRounds> {
        match (
            self.view.settings.anti_entropy.periodic(),
            self.view.links.delay,
        ) {
            (Some(settings), Some(latency)) => self
                .lock_answers()
                .scaling
                .get_or_measure(settings, latency),
            _ => Vec::new(),
        }
    }

    /// Returns the number of lost writes for each key, including forgotten ones. A question hides them.
    pub fn lost_writes(&self) -> Vec<(KeyId, u64)> {
        if self.script.has_question() {
            return Vec::new();
        }
        self.run.ledger().lost_by_key(&self.findings.losses)
    }

    pub(crate) fn setting_context(&self) -> settings::Context<'_> {
        settings::Context {
            simulation: self.run.simulation(),
            view: &self.view,
            settings: &self.view.settings,
            opened: self
                .session
                .restarts
                .first_scenario
                .as_ref()
                .unwrap_or(&self.scenario),
            client: ClientId(0),
            key: self.focus.key,
        }
    }

    fn shown_problem(&self) -> Option<ShownProblem> {
        let shown = ShownProblem::of(&self.run, self.reported_read);
        let is_violation = shown
            .as_ref()
            .is_some_and(|problem| matches!(problem.subject, DiagnosisSubject::Violation(_)));
        let is_topic_of_script = self.reported_read.is_some_and(|read| read.is_judged);
        if is_violation || is_topic_of_script {
            return shown;
        }
        // The log of anomalies has no entry for an inversion, so it is looked up separately.
        self.shown_inversion().or(shown)
    }

    /// Returns the times at which other branches leave this one, in order.
    pub fn fork_points(&self) -> Vec<SimTime> {
        let mut times: Vec<_> = self
            .run
            .branches()
            .iter()
            .map(|branch| self.run.fork_point(&branch.log, branch.end).time)
            .collect();
        times.sort();
        times
    }

    /// Returns how a replica's value of the focused key compares with the acknowledged writes.
    pub fn freshness(&self, node: NodeId) -> ReplicaFreshness<'_> {
        if self.script.has_question() {
            return ReplicaFreshness::Hidden;
        }
        // Consensus has no conflicts, because only one of two rival entries can be committed.
        if self.focus.convergence.conflicts[node.index()] && !self.view.settings.has_consensus() {
            return ReplicaFreshness::InConflict;
        }
        match &self.focus.convergence.staleness[node.index()] {
            Some(stale) => ReplicaFreshness::Stale(stale),
            None if self
                .run
                .simulation()
                .silent_difference(node, self.focus.key)
                .is_some() =>
            {
                ReplicaFreshness::Differs
            }
            None => ReplicaFreshness::Fresh,
        }
    }

    /// Returns true if a replica hides its value of the focused key from readers, because that value
    /// is not committed. It is false during a question.
    pub fn hides_uncommitted(&self, node: NodeId) -> bool {
        !self.script.has_question() && self.committed_state(node, self.focus.key).is_some()
    }

    /// Returns the replica whose value would give away the answer to the current question. This is
    /// the only replica that the answering read asks, if that read is the next step. Otherwise the
    /// value is a premise of the question.
    pub fn hidden_replica(&self) -> Option<NodeId> {
        if !self.script.has_question() {
            return None;
        }
        if self.has_cache() {
            return self.replica_hidden_behind_cache();
        }

        let next = self.script.next;
        let answer = answering_step(&self.scenario.script, next)?;
        let read = answer.operation;
        let client = self.scenario.client(read.client)?;
        let settings = &self.view.settings;
        let level = read
            .level
            .or(client.read_level)
            .unwrap_or(settings.read_level);
        let node = read.node.unwrap_or(client.node);

        let asks_one = settings.protocol.read_targets().is_none()
            || settings.block_for(level, self.view.zone_of(node)).count <= 1;
        let reads_focus = read.action == KeyOperation::Read && read.key == self.focus.key;
        // Only a fixed route tells in advance which replica the read will contact.
        if client.policy.route != RoutingPolicy::Fixed || !reads_focus {
            return None;
        }
        (asks_one && answer.index == next).then_some(node)
    }
}

/// Returns the commands before the playhead.
///
/// # Errors
///
/// Fails if the run has pruned its beginning.
pub fn commands_so_far(run: &Timeline) -> Result<&[LoggedCommand], CannotTravel> {
    match run.pruned() {
        Some(pruned) => Err(pruned),
        None => Ok(&run.log()[..run.applied_commands()]),
    }
}

/// Returns `key`, or the preset's own key if the run has no such key at its playhead.
fn known_key(run: &Timeline, key: KeyId) -> KeyId {
    if key.index() < run.simulation().keys().len() {
        key
    } else {
        run.simulation().scenario().focus
    }
}

/// Finds a key of the run `from` in the run `to`, which may lack it or number its keys differently.
pub fn counterpart_of_key(key: KeyId, from: &Timeline, to: &Timeline) -> Option<KeyId> {
    let name = from.simulation().keys().get(key.index())?;
    to.simulation().key_named(name)
}
