//! The state of the screen. The simulation does not depend on it, and nothing here judges a run.
//!
//! Each part of the state is a type in its own file. [`Ui`] holds them all, and the module `act`
//! changes them.
//!
//! ```text
//! selection        replica, client and key that keys act on
//! acting           who makes the next read or write
//! status_area      answer to the last key, warnings
//! watch_notice     mistakes of a watched preset
//! last_frame       positions in the last frame, for the mouse and the arrow keys
//! question         votes of the class
//! exercise         practice problems and homework
//! practice         a round of practice problems
//! explanation      the read that `e` explains, and how far the answer is scrolled
//! risks            what could go wrong with the same operations
//! command_plan     commands of a key, with their confirmation
//! network_plan     the same for sides and single links
//! member_plan      the same for the members of the cluster
//! overlay          a list, a prompt or help above the view: filter_list, list_entry, prompt, prompt_parser
//! list_contents    entries of the lists; also message_list, verdict_list, stop_list,
//!                  admin_list, cache_messages
//! topics           the index that help, the palette and the presets search
//! typed_setting    a setting and its value, typed into that search
//! setting_line     several settings, or one in everyday words
//! settings_state   rows of the settings panel
//! changed_settings the settings that the user has changed by hand
//! inactive_runs    names of the runs that undo returns to
//! view_states      state of each view and page
//! options          options of the screen, which stay when another preset opens
//! effect           work that an action leaves to the event loop
//! ```

mod acting;
mod admin_list;
mod cache_messages;
mod card_drag;
mod card_slide;
mod changed_settings;
mod command_plan;
mod effect;
mod exercise;
mod explanation;
mod filter_list;
mod footer_height;
mod inactive_runs;
mod last_frame;
mod list_contents;
mod list_entry;
mod member_plan;
mod message_list;
mod network_plan;
mod options;
mod overlay;
mod picture_throttle;
mod pictures;
mod practice;
mod program;
mod prompt;
mod prompt_parser;
mod question;
mod risks;
mod selection;
mod setting_entries;
mod setting_line;
mod settings_state;
mod status_area;
mod stop_list;
mod topics;
mod typed_setting;
mod value_colours;
mod verdict_list;
mod view_states;
mod vote_log;
mod watch_notice;

use std::{mem, sync::Arc};

pub use super::keys::View;
pub(super) use acting::Requester;
pub(super) use admin_list::admin_entries;
pub(super) use cache_messages::{cache_fault_entries, cache_message_words};
pub(super) use card_drag::CardDrag;
use card_slide::CardSlide;
pub(super) use changed_settings::{ChangedSetting, ChangedSettings};
pub(super) use command_plan::{CommandPlan, next_removal, next_write, operation_text};
pub use effect::Effect;
pub(super) use effect::{ActionResult, key_source, refusal, request_from_key};
pub use exercise::Assignment;
pub(super) use exercise::Exercise;
use explanation::ExplanationState;
pub(super) use filter_list::{FilterList, MAX_FILTER_LENGTH};
pub(super) use footer_height::{FooterHeight, FooterSpace};
use laggard_explain::diagnosis::DiagnosisSubject;
use laggard_session::{SessionRequest, class::participants::Classroom};
use laggard_sim::{
    NodeId,
    scenario::{Drawing, Scenario},
};
use laggard_term::theme::{Glyphs, Styles, Theme};
use laggard_view::{ClockState, KeyAtReplica, Snapshot, StepFocus, sentences::Refusal};

use inactive_runs::{InactiveRun, InactiveRuns};
pub use last_frame::LastFrame;
pub(super) use last_frame::{SettingsLayout, item_at};
pub(super) use list_contents::{
    branch_entries, help_entries, option_entries, palette_entries, preset_entries, with_heading,
};
pub(super) use list_entry::{ListChoice, ListEntry, Target, search};
pub(super) use message_list::{FAULT_KEYS, message_entries, message_fault_entries, message_words};
pub(super) use network_plan::PlannedSides;
pub use options::{Launch, Motion, Toggle, UiOptions};
pub(super) use overlay::{ListKind, Overlay};
use picture_throttle::PictureThrottle;
pub(super) use practice::{Practice, PracticeRecord, SavedPractice};
pub(crate) use program::{ProgramState, program_obstacle};
pub(super) use prompt::{Prompt, PromptKind};
pub(super) use prompt_parser::{Arguments, find_replica, parse_condition, parse_skew};
pub(super) use question::{QuestionPhase, QuestionResult, QuestionState, Votes, correct_choice};
pub(super) use risks::{ANY_RISK, ShownRisks, has_bad_run, risk_entry};
pub(super) use selection::{PickedLink, Selection};
pub(super) use setting_line::cannot_use;
pub(super) use settings_state::{
    RowChange, RowChoice, SettingRow, SettingsState, TARGETS, client_context, staleness_prediction,
};
pub(super) use status_area::{StatusArea, StatusLine};
pub(super) use stop_list::{anomaly_stop_entries, stop_entries, stop_request};
pub(super) use topics::{ACTION_ENTRIES, SearchIndex};
pub(crate) use value_colours::ColourAssignment;
pub(super) use verdict_list::{describe_tally, verdict_entries};
use view_states::ViewStates;
pub(super) use view_states::{DraggedAxis, EventsViewState};
pub(super) use vote_log::VoteLog;
pub(super) use watch_notice::WatchNotice;

use super::keys::{Action, KeymapLayer};
use crate::{course::lessons::LessonRule, link::RunLink};

/// Everything that the screen remembers between two frames.
#[derive(Debug, Default)]
pub struct Ui {
    pub(crate) selection: Selection,
    pub status: StatusArea,
    pub(crate) watch_notice: Option<WatchNotice>,
    pub(crate) frame: LastFrame,
    pub(crate) view: View,
    /// The picture of a lesson that the user has chosen for this run.
    pub(crate) picture: Option<Drawing>,
    pub(crate) views: ViewStates,
    pub(crate) overlay: Overlay,
    /// The action of the last key, unless the mouse has been used since. Some keys mean something
    /// else directly after another one.
    pub(crate) previous_action: Option<Action>,
    /// The replica that `p` has last moved across a wall, and the length of the log after that.
    pub(crate) last_crossing: Option<(NodeId, usize)>,
    /// The state to which the clock returns when the open panel or list closes.
    pub(crate) clock_before_panel: Option<ClockState>,
    pub(crate) program: ProgramState,
    /// The card on which the mouse button went down, until it is released.
    pub(crate) card_drag: Option<CardDrag>,
    pub(crate) side_panel: SidePanel,
    pub(crate) settings: SettingsState,
    pub(crate) explanation: ExplanationState,
    /// True if the last snapshot was of a run that the search for risks has found.
    pub(crate) shows_bad_run: bool,
    pub(crate) inactive_runs: InactiveRuns,
    pub(crate) question: QuestionState,
    /// The votes on all presets since the program started.
    pub(crate) vote_log: VoteLog,
    /// The participants with phones. This state is shared with the server.
    pub class: Arc<Classroom>,
    /// The name or path of the open preset, or `None` if it cannot be opened again by a name.
    pub(crate) preset: Option<String>,
    /// True if there is an earlier session that `:resume` can restore.
    pub(crate) has_last_session: bool,
    /// The focus of the last script step that the screen followed.
    pub(crate) step_focus: Option<StepFocus>,
    pub(crate) summary_page: SummaryPage,
    pub(crate) exercise: Exercise,
    pub(crate) practice_record: PracticeRecord,
    /// The index of the hint that is shown in place of the goal.
    pub(crate) hint: Option<usize>,
    pub(crate) theme: Theme,
    pub(crate) glyphs: &'static Glyphs,
    pub(crate) colours: ColourAssignment,
    pub(crate) picture_throttle: PictureThrottle,
    pub(crate) card_slide: CardSlide,
    pub(crate) options: UiOptions,
    /// True while a frame is drawn for a file or a web page. Such a frame has no key hints and no
    /// advice.
    pub(crate) is_export: bool,
}

/// The last page of a lesson, or of the course.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) enum SummaryPage {
    #[default]
    Hidden,
    /// The rule of the open lesson.
    Lesson,
    /// The name and the rule of each lesson.
    Course(Vec<LessonRule>),
    /// The closing words of the built-in course.
    Closing,
    /// The page after the last question of a homework.
    Homework,
}

/// The panel that the user has opened below the cards.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SidePanel {
    #[default]
    Closed,
    /// The explanation of an anomaly or of the selected replica.
    Explanation,
    /// Everything about the selected replica.
    Details,
    /// The settings of the cluster and of the selected client.
    Settings,
}

impl Ui {
    pub fn new(theme: Theme, glyphs: &'static Glyphs) -> Self {
        Self {
            theme,
            glyphs,
            ..Self::default()
        }
    }

    #[must_use]
    pub fn with_options(self, options: UiOptions) -> Self {
        Self { options, ..self }
    }

    #[must_use]
    pub fn with_preset(self, name: &str) -> Self {
        // The preset `-` was read from a pipe and cannot be read again. A link is too long to serve
        // as a name.
        let is_name = name != "-" && !RunLink::is_link(name);
        Self {
            preset: is_name.then(|| name.to_owned()),
            ..self
        }
    }

    /// Remembers what belongs to the run that is about to be left, because undo may return to it.
    pub(crate) fn remember_run(&mut self, snapshot: &Snapshot) {
        self.inactive_runs.add(InactiveRun {
            scenario: Arc::downgrade(&snapshot.scenario),
            preset: self.preset.clone(),
            results: self.question.results.clone(),
        });
    }

    /// Prepares the screen for another preset. Returns the request that opens it.
    pub(crate) fn open_preset(
        &mut self,
        name: String,
        scenario: Scenario,
        snapshot: &Snapshot,
    ) -> SessionRequest {
        // Outside its exercise, the run of a problem would give the answer away.
        let request = if self.exercise.is_active() {
            SessionRequest::Load
        } else {
            SessionRequest::Open
        };
        self.remember_run(snapshot);
        self.reset();
        self.class.finalize_votes_on(&scenario);
        self.preset = Some(name);
        let seed = scenario.seed;
        request(Arc::new(scenario), seed)
    }

    /// Returns true if the settings are open, and no page covers them.
    pub(crate) fn shows_settings(&self) -> bool {
        self.side_panel == SidePanel::Settings
            && !self.views.join.is_open
            && self.summary_page == SummaryPage::Hidden
    }

    /// Forgets what belonged to the last preset.
    pub(crate) fn reset(&mut self) {
        self.class.reset();
        self.reset_screen();
    }

    /// As [`Self::reset`], but the class stays as it is.
    pub(crate) fn reset_screen(&mut self) {
        let new = Self::new(self.theme, self.glyphs);
        let old = mem::replace(self, new);
        self.status = old.status;
        self.class = old.class;
        self.inactive_runs = old.inactive_runs;
        self.vote_log = old.vote_log;
        self.options = old.options;
        self.status.clear();
    }

    /// Forgets everything that refers to steps, messages or replicas of the run before a reload.
    /// The view and the selection stay.
    pub(crate) fn forget_old_run(&mut self) {
        self.class.reset();
        self.question = QuestionState::default();
        self.exercise = Exercise::None;
        self.selection.link = None;
        self.views.events = ViewStates::default().events;
        if !matches!(self.layer(), KeymapLayer::Help | KeymapLayer::Prompt) {
            self.overlay = Overlay::None;
        }
    }

    /// Gives colours to the values that the next frame shows.
    pub(crate) fn assign_colours(&mut self, snapshot: &Snapshot) {
        if self.picture_throttle.update(snapshot) {
            self.colours.update(snapshot, &snapshot.shown_keys());
        }
    }

    pub(crate) fn styles(&self) -> Styles<'_> {
        Styles {
            theme: self.theme,
            glyphs: self.glyphs,
            colours: &self.colours.colours,
        }
    }

    /// Returns the layer of the key map that receives keys now.
    pub fn layer(&self) -> KeymapLayer {
        match self.overlay {
            Overlay::None => self.base_layer(),
            Overlay::Choice(ListKind::Help, _) => KeymapLayer::Help,
            Overlay::Choice(..) => KeymapLayer::Choice,
            Overlay::Prompt(_) => KeymapLayer::Prompt,
            Overlay::Question if self.options.remote == Toggle::On => KeymapLayer::RemoteQuestion,
            Overlay::Question => KeymapLayer::Question,
        }
    }

    /// Returns the layer that receives keys when no overlay is open.
    pub(crate) fn base_layer(&self) -> KeymapLayer {
        match self.options.remote {
            _ if self.shows_settings() => KeymapLayer::Table,
            Toggle::On => KeymapLayer::Remote,
            Toggle::Off if self.view == View::Events => KeymapLayer::Table,
            Toggle::Off => KeymapLayer::Main,
        }
    }

    /// Returns a copy of `published` that is focused on the key that the screen shows. Drawing and
    /// actions need this copy.
    pub fn shown(&self, published: &Snapshot) -> Snapshot {
        let mut shown = published.with_focus(self.selection.key(published));
        shown.session.chosen_drawing = self
            .picture
            .filter(|drawing| pictures::suits(*drawing, &shown));
        shown
    }

    /// Returns what the explanation panel is about.
    pub(crate) fn explained(&self, snapshot: &Snapshot) -> KeyAtReplica {
        let view = &snapshot.view;
        let exists = |place: &KeyAtReplica| {
            place.node.index() < view.replicas.len() && place.key.index() < view.keys.len()
        };
        self.explanation
            .subject
            .filter(exists)
            .unwrap_or(KeyAtReplica {
                node: self.selection.replica,
                key: snapshot.focus.key,
            })
    }

    /// Returns the next request that makes the session's explanation match the screen, or `None` if
    /// it matches already. The risks come second, because the explanation tells if they are needed.
    pub(crate) fn explanation_request(&self, snapshot: &Snapshot) -> Option<SessionRequest> {
        self.subject_request(snapshot).or_else(|| {
            let asks = self.asks_risks(snapshot);
            (asks != snapshot.diagnosis.asks_risks).then_some(SessionRequest::AskRisks(asks))
        })
    }

    fn subject_request(&self, snapshot: &Snapshot) -> Option<SessionRequest> {
        let has_panel =
            self.side_panel == SidePanel::Explanation && !self.explanation.is_about_risks;
        // The list of comparisons begins with the fixes that the panel would show.
        let lists_fixes = || {
            matches!(self.overlay, Overlay::Choice(ListKind::Compare, _))
                && snapshot.shown_problem().is_some()
        };
        if !has_panel && !lists_fixes() {
            let is_explaining = snapshot.diagnosis.explained.is_some();
            return is_explaining.then_some(SessionRequest::Explain(None));
        }
        let selected = self.explained(snapshot);
        let follows_latest = self.explanation.follows_latest || !has_panel;
        if snapshot.diagnosis.explained == Some(selected)
            && snapshot.diagnosis.explains_latest == follows_latest
        {
            None
        } else if follows_latest {
            Some(SessionRequest::ExplainLatest(selected))
        } else {
            Some(SessionRequest::Explain(Some(selected)))
        }
    }

    /// Returns true if the panel shows the details of the selected replica. They also take the
    /// place of an explanation if nothing is wrong with that replica.
    pub(crate) fn shows_details(&self, snapshot: &Snapshot) -> bool {
        let explanation = &snapshot.diagnosis.explanation;
        match self.side_panel {
            SidePanel::Details => true,
            SidePanel::Explanation => {
                matches!(explanation.subject, Some(DiagnosisSubject::Replica(..)))
                    && self.explained(snapshot).node == self.selection.replica
                    && explanation.cause.is_none()
                    && explanation.read.is_none()
                    && explanation.calls.is_empty()
                    && explanation.choice_count() == 0
            }
            SidePanel::Closed | SidePanel::Settings => false,
        }
    }

    /// Returns true if a class may be watching, so that a question is put to the vote.
    pub(crate) fn has_audience(&self) -> bool {
        self.options.remote == Toggle::On
            || self.options.server.is_some()
            || self.question.has_had_votes()
            || self.class.state().present().next().is_some()
    }

    /// Returns true if an explanation is open and offers fixes to choose from.
    pub(crate) fn offers_fixes(&self, snapshot: &Snapshot) -> bool {
        self.side_panel == SidePanel::Explanation
            && snapshot.diagnosis.explanation.choice_count() > 0
    }

    /// Returns true if an explanation is open and lists calls of a program.
    pub(crate) fn offers_calls(&self, snapshot: &Snapshot) -> bool {
        self.side_panel == SidePanel::Explanation
            && !snapshot.diagnosis.explanation.calls.is_empty()
    }

    /// Selects a replica. An open explanation switches to it.
    pub(crate) fn select_replica(&mut self, index: usize) -> Vec<Effect> {
        self.explanation.restart();
        self.selection.replica = NodeId::at(index);
        self.selection.link = None;
        self.previous_action = None;
        Vec::new()
    }

    pub(crate) fn toggle_side_panel(&mut self, panel: SidePanel) -> Vec<Effect> {
        self.side_panel = if self.side_panel == panel {
            SidePanel::Closed
        } else {
            panel
        };
        Vec::new()
    }

    pub(crate) fn open_overlay(&mut self, overlay: Overlay) -> Vec<Effect> {
        self.overlay = overlay;
        Vec::new()
    }

    pub(crate) fn open_prompt(&mut self, kind: PromptKind, text: impl Into<String>) -> Vec<Effect> {
        self.open_overlay(Overlay::Prompt(Prompt::new(kind, text.into())))
    }

    /// Shows the confirmation of an action that has no effect outside the screen.
    pub(crate) fn confirm(&mut self, text: impl Into<String>) -> Vec<Effect> {
        self.status.show(text);
        Vec::new()
    }

    pub(crate) fn refuse_action(&mut self, why: impl Into<Refusal>) -> Vec<Effect> {
        self.status.refuse(why);
        Vec::new()
    }
}
