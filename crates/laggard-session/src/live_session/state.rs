//! The state of a session, and the basic operations that all its modules share.

use std::{collections::VecDeque, sync::Arc};

use laggard_explain::story_check::StoryNotice;
use laggard_run::{
    Player, Timeline, TimelineRewrite,
    check::{AnomalyKind, ConsistencyChecker},
    script::{RunTarget, ScriptPosition, ScriptRunner, StepResult},
};
use laggard_sim::{
    KeyId, OperationId, RunPosition, Seed, SimTime,
    scenario::{PresetChange, Scenario},
};
use laggard_solver::RiskSearch;
use laggard_view::{
    BreakpointTarget, ClockState, ComparisonRun, Forecaster, GoalAttempt, Notification, PauseKind,
    ReloadReport, ScriptView, SnapshotCache, Speed, StageEnding, sentences::StatusMessage,
};
use serde::{Deserialize, Serialize};

use super::{diagnoses::ActiveDiagnoses, first_write::Landing};
use crate::{
    class::copy::ClassCopy, journal::saved_run::SavedRun, live_session::request::SessionRequest,
};

/// The operations that pause the clock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AutoPause {
    /// Like `Reads`, but the first write also pauses the clock for some seconds, so that
    /// there is time to make a stale read.
    FirstWriteAndReads,
    /// Each read that shows an anomaly.
    Reads,
    /// None of them.
    Never,
}

/// The initial settings of a [`LiveSession`].
#[derive(Debug, Clone, Copy)]
pub struct SessionOptions {
    /// The seed of the run.
    pub seed: Seed,
    /// The operations that pause the clock.
    pub auto_pause: AutoPause,
    /// Whether the clock runs at the start. A stopped clock counts as paused by the user.
    pub clock: ClockState,
}

/// An event, a condition or a time that the run is waiting for.
#[derive(Debug, Clone)]
pub(super) struct RunUntil {
    pub(super) target: RunTarget,
    pub(super) description: String,
    /// True if the script is waiting, and will perform its next step afterwards.
    pub(super) by_script: bool,
    pub(super) clock_after: ClockState,
}

/// Stops the clock at the next anomaly.
#[derive(Debug, Clone, Copy)]
pub(super) struct Breakpoint {
    /// The kind of anomaly, or `None` for any kind.
    pub(super) kind: Option<AnomalyKind>,
    /// The number of anomalies when the breakpoint was set.
    pub(super) count: u64,
}

impl Breakpoint {
    pub(super) fn target(self) -> BreakpointTarget {
        match self.kind {
            Some(kind) => BreakpointTarget::Kind(kind),
            None => BreakpointTarget::AnyAnomaly,
        }
    }
}

/// How far one request advances the script.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ScriptAdvance {
    Step,
    /// To the next sentence or question.
    Sentence,
    /// Until this step comes next.
    To(usize),
}

/// A step that the script has performed, with what is needed to show it again after a rewind.
#[derive(Debug, Clone)]
#[cfg_attr(
    target_family = "wasm",
    expect(dead_code, reason = "only a reload reads `began` and `has_failed`")
)]
pub(super) struct PerformedStep {
    pub(super) step: usize,
    /// See [`StepResult::began`].
    pub(super) began: RunPosition,
    pub(super) has_failed: bool,
    /// True if a user's program has passed this step of a stage, in a run that nobody had changed.
    pub(super) is_passed: bool,
    /// The playhead after the step.
    pub(super) position: RunPosition,
    /// The generation of the timeline to which `position` refers.
    pub(super) generation: u64,
    pub(super) view: ScriptView,
}

/// The ending of a stage, and where it is shown.
#[derive(Debug, Clone)]
pub(super) struct KnownEnding {
    pub(super) ending: StageEnding,
    pub(super) position: RunPosition,
    /// The number of performed steps before the playhead. Several steps may share one position.
    pub(super) steps_before: usize,
    /// The ending is valid while the timeline has this generation, and the script this next step.
    pub(super) generation: u64,
    pub(super) next_step: usize,
}

#[derive(Debug)]
pub(super) enum PendingReplay {
    Rewrite(Box<TimelineRewrite>),
    /// A fresh session replays a run, and then replaces the current one.
    Fresh(Box<LiveSession>, ReplaySource),
}

#[derive(Debug)]
pub(super) enum ReplaySource {
    /// The script of a saved session.
    Session {
        player: Box<Player>,
        old_run: OldRun,
    },
    Journal(JournalReplay),
    /// A replay of the current run with a changed preset.
    #[cfg(not(target_family = "wasm"))]
    Reload(Box<super::reload_plan::ReloadPlan>, OldRun),
}

#[derive(Debug)]
pub(super) struct JournalReplay {
    pub(super) saved: Arc<SavedRun>,
    pub(super) script: ScriptProgress,
    /// The number of script steps that have been repeated so far.
    pub(super) steps: usize,
}

/// What has become of the saved session or the journal that a run has replayed.
#[derive(Debug, Default)]
pub(super) struct StoredReplay {
    /// For each command of a journal so far, where it was given, or `None` if it was refused.
    pub(super) positions: Vec<Option<RunPosition>>,
    /// Describes each command that was refused.
    pub(super) refusals: Vec<String>,
    pub(super) notice: Option<StoryNotice>,
}

/// The progress of the script, as a journal records it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ScriptProgress {
    /// Each performed step, with the playhead after it.
    pub(crate) performed: Vec<(usize, RunPosition)>,
    pub(super) position: ScriptPosition,
    /// True if the user is trying to reach the goal of the lesson.
    pub(super) is_attempt: bool,
    /// If the user has gone back in the script, the number of steps of `performed` that are shown.
    #[serde(default)]
    pub(super) earlier_place: Option<usize>,
}

/// A run that can be controlled interactively: played, paused, rewound, undone and compared.
///
/// Send it requests with [`Self::handle`], let time pass with [`Self::advance`] or
/// [`Self::run_to_completion`], and read the result with [`Self::snapshot`].
///
/// # Design
///
/// A [`Timeline`] knows the run. The session adds what belongs to a session with a user, such as
/// the position in the script, the state of the clock, the diagnoses and the runs that a restart
/// has replaced.
///
/// It has no thread and never reads the wall clock. Its *driver* says how far virtual time
/// advances. The same code therefore serves the screen, where the network actor drives it in real
/// time, and the line mode and the tests, which do not wait.
///
/// One driver owns it, so it needs no lock, and readers get a [`Snapshot`](laggard_view::Snapshot) instead
/// of a reference. A long task would then delay every request. So under the network actor, replays
/// and diagnoses run in *slices*, and the actor takes requests between two slices.
///
/// # Limits
///
/// - Nothing happens unless the driver calls. After [`Self::handle`] has returned, a request that
///   needs virtual time has only begun.
/// - While a replay is in progress, time stands still. A request that changes the run is deferred,
///   so `handle` accepts it although it may be refused later.
/// - It keeps only the latest notification. If two arise between two snapshots, readers see only
///   the second.
/// - It compares the run with at most one other run.
#[derive(Debug)]
pub struct LiveSession {
    pub(super) scenario: Arc<Scenario>,
    pub(super) timeline: Timeline,
    /// Identifies the run. A run to which undo returns has its old number again.
    pub(crate) run_number: u64,
    /// The highest number that a run has had.
    pub(super) last_run_number: u64,
    /// The run that this one has replaced, if nothing of it is worth keeping.
    pub(crate) superseded_run: Option<u64>,
    /// The preset from which the settings have derived this run.
    pub(super) first_scenario: Option<Arc<Scenario>>,
    pub(super) visit: Option<Visit>,
    pub(super) goal_attempt: Option<GoalAttempt>,
    pub(super) class_copy: ClassCopy,
    pub(super) restarts: Restarts,
    /// True if the search for risks has found this run.
    pub(super) is_bad_run: bool,

    // The clock.
    /// The present pause, or `None` while the clock runs.
    pub(super) pause: Option<PauseKind>,
    pub(super) speed: Speed,
    /// True if the driver must map its wall clock to virtual time again.
    pub(super) clock_changed: bool,
    /// A time that the run advances to as fast as possible, even while the clock is stopped.
    pub(super) fast_forward_to: Option<SimTime>,
    pub(super) run_until: Option<RunUntil>,
    pub(super) stops: AutomaticStops,

    // The script.
    pub(super) runner: ScriptRunner,
    pub(super) script: ScriptView,
    pub(super) script_advance: ScriptAdvance,
    /// The steps that the script has performed on this branch.
    pub(super) performed_steps: Vec<PerformedStep>,
    pub(super) steps_before_playhead: usize,
    /// The position of the script's last prompt. The screen shows the prompt only there.
    pub(super) prompt_position: RunPosition,
    /// The result of the last step, until [`Self::take_step_result`] takes it.
    pub(super) step_result: Option<StepResult>,
    /// See [`Self::known_ending`].
    pub(super) ending: Option<KnownEnding>,
    /// The comparison that the script asked for.
    pub(super) lesson_comparison: Option<PresetChange>,

    // The contents of snapshots.
    /// The key that the script named last.
    pub(super) focus: KeyId,
    /// The number of times that `focus` has been set.
    pub(super) focus_changes: u64,
    pub(super) notification: Notification,
    pub(super) diagnoses: ActiveDiagnoses,
    pub(super) risks: RiskQuestion,
    pub(super) forecaster: Forecaster,
    pub(super) comparison: Option<ComparisonRun>,
    pub(super) checker: Arc<ConsistencyChecker>,
    /// The number of operations that the run had when `checker` last checked it.
    pub(super) checked_operations: u64,
    pub(super) cache: SnapshotCache,

    // Replays.
    /// The replay in progress. Until it is done, time stands still and requests are deferred.
    pub(super) replay: Option<PendingReplay>,
    pub(super) reload_report: Option<Arc<ReloadReport>>,
    pub(super) stored: StoredReplay,
    #[cfg(not(target_family = "wasm"))]
    pub(super) interrupted_reload: Option<super::reload_plan::InterruptedReload>,
    pub(super) deferred_requests: Vec<SessionRequest>,
    /// The number of steps in one slice of a replay. With `None`, replays run to their end at once.
    pub(super) slice: Option<usize>,
}

/// The user's question what could go wrong with the same operations.
#[derive(Debug, Default)]
pub(super) struct RiskQuestion {
    pub(super) is_asked: bool,
    pub(super) search: Option<RiskSearch>,
    pub(super) subject: SearchedRun,
}

/// The state of the run, up to its playhead, for which a search for risks has begun.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct SearchedRun {
    pub(super) generation: u64,
    pub(super) commands: usize,
    pub(super) anomalies: u64,
}

/// The reasons for which the session stops its clock without a request.
#[derive(Debug)]
pub(super) struct AutomaticStops {
    pub(super) breakpoint: Option<Breakpoint>,
    /// This choice also applies to the next scenario that is loaded.
    pub(super) auto_pause: AutoPause,
    /// The read that had ended last at the last check.
    pub(super) seen_read: Option<OperationId>,
    pub(super) first_write: Option<FirstWrite>,
}

/// The user's first write, while the clock may still wait for it.
#[derive(Debug, Clone, Copy)]
pub(super) struct FirstWrite {
    pub(super) op: OperationId,
    pub(super) submitted: SimTime,
    /// From its OK on: its landing, and the length of the log for which that was found.
    pub(super) landing: Option<(Landing, usize)>,
}

/// The runs before and after the present one.
#[derive(Debug, Default)]
pub(super) struct Restarts {
    /// The runs that undo returns to, the oldest first.
    pub(super) earlier: VecDeque<KeptRun>,
    /// The runs that redo returns to, the next one last.
    pub(super) later: Vec<KeptRun>,
}

/// A run that was replaced, and that undo or redo can bring back.
#[derive(Debug)]
pub(super) struct KeptRun {
    pub(super) live: LiveSession,
    /// The action that leads from one run to the other.
    pub(super) name: String,
    /// The number of commands that the current run had at the switch. Undo and redo return to the
    /// kept run when the current one is back at this number.
    pub(super) commands: usize,
    /// The number of commands that the kept run had before a visit to the settings, if that visit
    /// changed the run and then restarted it.
    pub(super) commands_before_visit: Option<usize>,
}

/// What the open visit to the settings has done so far.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Visit {
    /// It has given commands to this run.
    Changed { commands_before: usize },
    /// It has begun this run.
    Restarted,
}

/// Whether undo can return to the runs before a newly opened one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum OldRun {
    Keep,
    Forget,
}

/// The number of steps in one slice of a replay, which take a few hundredths of a second.
const REPLAY_SLICE: usize = 10_000;

impl LiveSession {
    /// Returns a session at the beginning of a run of `scenario`.
    pub fn new(scenario: Arc<Scenario>, start: SessionOptions) -> Self {
        let mut live = Self {
            timeline: Timeline::new(Arc::clone(&scenario), start.seed),
            run_number: 0,
            last_run_number: 0,
            superseded_run: None,
            first_scenario: None,
            visit: None,
            pause: (start.clock == ClockState::Stopped).then_some(PauseKind::Chosen),
            speed: Speed::NORMAL,
            clock_changed: true,
            focus: scenario.focus,
            focus_changes: 0,
            runner: ScriptRunner::new(Arc::clone(&scenario)),
            script: ScriptView::default(),
            script_advance: ScriptAdvance::Step,
            performed_steps: Vec::new(),
            steps_before_playhead: 0,
            prompt_position: RunPosition::default(),
            step_result: None,
            ending: None,
            run_until: None,
            forecaster: Forecaster::default(),
            goal_attempt: None,
            class_copy: ClassCopy::default(),
            restarts: Restarts::default(),
            is_bad_run: false,
            diagnoses: ActiveDiagnoses::default(),
            risks: RiskQuestion::default(),
            notification: Notification::default(),
            checker: Arc::default(),
            checked_operations: 0,
            stops: AutomaticStops {
                breakpoint: None,
                auto_pause: start.auto_pause,
                seen_read: None,
                first_write: None,
            },
            cache: SnapshotCache::default(),
            comparison: None,
            lesson_comparison: None,
            fast_forward_to: None,
            replay: None,
            reload_report: None,
            stored: StoredReplay {
                notice: StoryNotice::of_scenario(&scenario),
                ..StoredReplay::default()
            },
            #[cfg(not(target_family = "wasm"))]
            interrupted_reload: None,
            deferred_requests: Vec::new(),
            slice: None,
            scenario,
        };
        live.refresh_script_view();
        live
    }

    /// Like [`Self::new`], but a saved session is replayed first and then rewound, ready to be
    /// played.
    pub fn opened(scenario: Arc<Scenario>, start: SessionOptions) -> Self {
        Self::open(scenario, start, None)
    }

    /// Like [`Self::opened`], but long replays are done in slices.
    pub(crate) fn in_slices(scenario: Arc<Scenario>, start: SessionOptions) -> Self {
        Self::open(scenario, start, Some(REPLAY_SLICE))
    }

    fn open(scenario: Arc<Scenario>, start: SessionOptions, slice: Option<usize>) -> Self {
        let mut live = Self {
            slice,
            ..Self::new(Arc::clone(&scenario), start)
        };
        if scenario.is_saved_session() {
            live.load(scenario, start, OldRun::Forget);
        }
        live
    }

    /// Replaces the notification. Its new number tells callers that it is new, even if the message
    /// is the same.
    pub(super) fn notify(&mut self, message: impl Into<StatusMessage>) {
        self.notification.number += 1;
        self.notification.message = Some(message.into());
    }

    pub(super) fn withdraw_notification(&mut self) {
        self.notification.number += 1;
        self.notification.message = None;
    }

    /// Makes `key` the key that the screen shows.
    pub(super) fn set_focus(&mut self, key: KeyId) {
        self.focus = key;
        self.focus_changes += 1;
    }
}
