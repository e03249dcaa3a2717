//! The state of a laboratory, and the changes of it that all its parts need.

use std::sync::Arc;

use laggard_run::{
    Timeline, TimelineRewrite,
    check::{AnomalyKind, ConsistencyChecker},
    script::{RunTarget, ScriptPosition, ScriptRunner, StepResult},
};
use laggard_sim::{
    KeyId, RunPosition, Seed, SimTime,
    scenario::{PresetChange, Scenario},
};
use serde::{Deserialize, Serialize};

use super::diagnoses::ActiveDiagnoses;
use crate::{
    ClockState, GoalAttempt, LaboratoryRequest, Notification, ReloadReport, SavedRun, ScriptView,
    Speed, StatusMessage, class::copy::ClassCopy, comparison::ComparisonRun,
    diagnosis::RecurrenceSurvey, laboratory::reload_plan::ReloadPlan,
    snapshot::cache::SnapshotCache,
};

/// What the first stale read does to the clock. Unless it is ignored, a lost write stops the clock too.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StaleReadAction {
    /// As `Pause`. The clock also waits after a first write by hand, so that the user has time for a stale read.
    Invite,
    Pause,
    Ignore,
}

#[derive(Debug, Clone, Copy)]
pub struct LaboratoryOptions {
    pub seed: Seed,
    pub first_stale_read: StaleReadAction,
    pub clock: ClockState,
}

/// An event, a condition or a time that the run goes on for.
#[derive(Debug, Clone)]
pub(super) struct RunUntil {
    pub(super) target: RunTarget,
    pub(super) description: String,
    /// The script awaits it, and performs its next step then.
    pub(super) by_script: bool,
    pub(super) clock_after: ClockState,
}

/// Stops the clock at the next anomaly.
#[derive(Debug, Clone, Copy)]
pub(super) struct Breakpoint {
    /// `None`: any anomaly.
    pub(super) kind: Option<AnomalyKind>,
    /// The number of anomalies before it.
    pub(super) count: u64,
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

#[derive(Debug, Clone)]
pub(super) struct PerformedStep {
    pub(super) step: usize,
    /// See [`StepResult::began`].
    pub(super) began: RunPosition,
    pub(super) has_failed: bool,
    /// The playhead after the step, and the number of its line.
    pub(super) at: RunPosition,
    pub(super) generation: u64,
    pub(super) view: ScriptView,
}

#[derive(Debug)]
pub(super) enum PendingReplay {
    Line(Box<TimelineRewrite>),
    /// A fresh laboratory replays a run, and then takes the place of the present one.
    Fresh(Box<Laboratory>, ReplaySource),
}

#[derive(Debug)]
pub(super) enum ReplaySource {
    /// The script of a saved session; with the first step that could not be repeated.
    Session(Option<String>),
    Journal(JournalReplay),
    /// The present run with a changed preset.
    Reload(Box<ReloadPlan>),
}

#[derive(Debug)]
pub(super) struct JournalReplay {
    pub(super) run: Arc<SavedRun>,
    pub(super) story: StoryProgress,
    /// The number of steps of the story that were repeated so far.
    pub(super) steps: usize,
}

/// How far the script has come, for a journal.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct StoryProgress {
    /// Each performed step, with the playhead after it.
    pub(crate) performed: Vec<(usize, RunPosition)>,
    pub(super) position: ScriptPosition,
    /// The user tries to reach the goal of the lesson.
    pub(super) is_attempt: bool,
}

#[derive(Debug)]
pub struct Laboratory {
    pub(super) scenario: Arc<Scenario>,
    pub(super) timeline: Timeline,
    /// Counts the presets that were opened, and the attempts at a goal.
    pub(crate) run_number: u64,
    pub(super) clock: ClockState,
    /// The last choice of the user. A stale read or the script can stop the clock without changing it.
    pub(super) chosen_clock: ClockState,
    pub(super) speed: Speed,
    /// The driver must map its clock to virtual time again.
    pub(super) clock_changed: bool,
    /// The key that the script named last, and how often it has named one.
    pub(super) focus: KeyId,
    pub(super) focus_changes: u64,
    pub(super) runner: ScriptRunner,
    pub(super) script: ScriptView,
    pub(super) script_advance: ScriptAdvance,
    /// The steps that the script has performed on this line.
    pub(super) performed_steps: Vec<PerformedStep>,
    pub(super) steps_before_playhead: usize,
    /// Where the script said its last sentence: the screen shows it only there.
    pub(super) said_at: RunPosition,
    /// The result of the last step, until [`Self::take_step_result`].
    pub(super) step_result: Option<StepResult>,
    pub(super) run_until: Option<RunUntil>,
    pub(super) breakpoint: Option<Breakpoint>,
    pub(super) goal_attempt: Option<GoalAttempt>,
    pub(super) class_copy: ClassCopy,
    pub(super) diagnoses: ActiveDiagnoses,
    pub(super) survey: Option<RecurrenceSurvey>,
    pub(super) notification: Notification,
    pub(super) judge: ConsistencyChecker,
    /// The number of operations that the run had when the judge last saw it.
    pub(super) judged_operations: u64,
    /// For this session and for the next one that is loaded.
    pub(super) first_stale_read: StaleReadAction,
    /// The same, until the first stale read has come.
    pub(super) stale_read_awaited: StaleReadAction,
    /// The number of lost writes when the laboratory last looked.
    pub(super) seen_losses: u64,
    /// The time at which the clock will wait for a stale read.
    pub(super) invitation_at: Option<SimTime>,
    pub(super) cache: SnapshotCache,
    pub(super) comparison: Option<ComparisonRun>,
    /// The comparison that the script asked for.
    pub(super) lesson_comparison: Option<PresetChange>,
    /// The clock stands, and the run goes to this time as fast as possible.
    pub(super) fast_forward_to: Option<SimTime>,
    /// Until it is done, time stands and requests wait.
    pub(super) replay: Option<PendingReplay>,
    pub(super) reload_report: Option<Arc<ReloadReport>>,
    pub(super) deferred_requests: Vec<LaboratoryRequest>,
    /// A replay of more steps than this is done in slices. `None`: everything is done at once.
    pub(super) slice: Option<usize>,
}

/// Takes a few hundredths of a second.
const REPLAY_SLICE: usize = 10_000;

impl Laboratory {
    pub fn new(scenario: Arc<Scenario>, start: LaboratoryOptions) -> Self {
        let mut laboratory = Self {
            timeline: Timeline::new(Arc::clone(&scenario), start.seed),
            run_number: 0,
            clock: start.clock,
            chosen_clock: ClockState::Running,
            speed: Speed::NORMAL,
            clock_changed: true,
            focus: scenario.focus,
            focus_changes: 0,
            runner: ScriptRunner::new(Arc::clone(&scenario)),
            script: ScriptView::default(),
            script_advance: ScriptAdvance::Step,
            performed_steps: Vec::new(),
            steps_before_playhead: 0,
            said_at: RunPosition::default(),
            step_result: None,
            run_until: None,
            breakpoint: None,
            goal_attempt: None,
            class_copy: ClassCopy::default(),
            diagnoses: ActiveDiagnoses::default(),
            survey: None,
            notification: Notification::default(),
            judge: ConsistencyChecker::default(),
            judged_operations: 0,
            first_stale_read: start.first_stale_read,
            stale_read_awaited: start.first_stale_read,
            seen_losses: 0,
            invitation_at: None,
            cache: SnapshotCache::default(),
            comparison: None,
            lesson_comparison: None,
            fast_forward_to: None,
            replay: None,
            reload_report: None,
            deferred_requests: Vec::new(),
            slice: None,
            scenario,
        };
        laboratory.refresh_script_view();
        laboratory
    }

    /// As [`Self::new`], but a saved session is replayed first. Then it happens again as time passes.
    pub fn opened(scenario: Arc<Scenario>, start: LaboratoryOptions) -> Self {
        Self::open(scenario, start, None)
    }

    /// As [`Self::opened`], but long replays are done in slices.
    pub(crate) fn in_slices(scenario: Arc<Scenario>, start: LaboratoryOptions) -> Self {
        Self::open(scenario, start, Some(REPLAY_SLICE))
    }

    fn open(scenario: Arc<Scenario>, start: LaboratoryOptions, slice: Option<usize>) -> Self {
        let mut laboratory = Self {
            slice,
            ..Self::new(Arc::clone(&scenario), start)
        };
        if scenario.is_saved_session() {
            laboratory.load(scenario, start);
        }
        laboratory
    }

    pub(super) fn notify(&mut self, message: impl Into<StatusMessage>) {
        self.notification.number += 1;
        self.notification.message = Some(message.into());
    }

    pub(super) fn set_clock(&mut self, clock: ClockState) {
        self.clock = clock;
        self.fast_forward_to = None;
        self.clock_changed = true;
    }

    pub(super) fn play(&mut self) {
        self.chosen_clock = ClockState::Running;
        self.set_clock(ClockState::Running);
    }

    /// As [`Self::stop`], and the awaited event will not start the clock again.
    pub(super) fn pause(&mut self) {
        self.chosen_clock = ClockState::Stopped;
        if let Some(run_until) = &mut self.run_until {
            run_until.clock_after = ClockState::Stopped;
        }
        self.stop();
    }

    pub(super) fn stop(&mut self) {
        self.set_clock(ClockState::Stopped);
    }
}
