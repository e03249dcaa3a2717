//! A line of a list, and what choosing it means.

use std::sync::Arc;

use laggard_preset::{
    settings::{Restart, Setting, SettingKind},
    terms::GlossaryTerm,
};
use laggard_run::{check::AnomalyKind, script::AwaitedEvent};
use laggard_sim::{
    ClientId, KeyId, MessageId, NodeId, RunPosition, SimDuration,
    action::{AdminOrder, Command, Condition, PromotionMethod},
    cache::CacheMessage,
    scenario::Drawing,
    units::normalized,
};
use laggard_solver::Risk;
use laggard_support::distinct;
use laggard_term::{guard::MouseCapture, theme::ThemeKind};
use laggard_view::{CompareWith, sentences::Refusal};

use super::{CommandPlan, Motion, PickedLink, SettingRow, Toggle};
use crate::tui::{
    keys::{Action, View},
    preset_index::SearchablePreset,
    word_search::{MatchRank, Query, SearchWords, ranked_matches},
};

/// A search that has this many consecutive words of a description asks for its entry.
const MIN_QUOTED_WORDS: usize = 3;

#[derive(Debug, Clone)]
pub(crate) struct ListEntry {
    pub(crate) choice: ListChoice,
    /// A word or a key before the text.
    pub(crate) label: String,
    pub(crate) text: String,
    /// Short forms of `text` for a narrow row, the shortest first.
    pub(crate) short_texts: Vec<String>,
    /// The paragraphs that stand below the list while the entry is chosen. If there are none, a
    /// text that is too long for its row stands there.
    pub(crate) preview: Vec<String>,
    /// The words that find the entry, if they are more than its label and its text.
    pub(crate) words: Option<Arc<SearchWords>>,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum ListChoice {
    Action(Action),
    /// An action that does not apply now. Help still lists its key. A search finds it only by its
    /// name or an alias, and shows the reason, so that Enter does not run another action instead.
    Unavailable(Action),
    Branch(usize),
    /// An entry that cannot be used. Choosing it shows the reason, and the list stays open.
    Refused(Refusal),
    /// The name or the path of a lesson to open.
    Lesson(String),
    /// A moment to go to, and the replica to select there.
    Moment(RunPosition, NodeId),
    /// The condition that stops the clock. `None` removes the stop at anomalies.
    Until(Option<StopCondition>),
    /// A lesson that the user has left before the end of its script.
    ResumeLesson {
        lesson: String,
        next_step: usize,
    },
    Message(MessageId),
    CacheMessage(CacheMessage),
    /// Commands to execute as if the user had pressed the key of this action.
    Plan(Action, CommandPlan),
    Promotion(PromotionMethod),
    Admin(AdminOrder),
    View(View),
    /// The list of verdicts and anomalies.
    Verdicts,
    /// The question whether this, or anything, could go wrong with the same operations.
    Risks(Option<Risk>),
    /// Plays the present run again from its start.
    Replay,
    /// A term of the glossary. Choosing it shows its definition, and changes nothing.
    Term(&'static GlossaryTerm),
    /// A name and a sentence about it, such as a gesture of the mouse. Choosing it only shows both.
    Note(&'static str, &'static str),
    Game,
    Picture(Drawing),
    Theme(ThemeKind),
    Motion(Motion),
    Remote(Toggle),
    Mouse(MouseCapture),
    /// A run to compare with, and the setting in which the two runs differ, if they differ in a
    /// setting.
    Compare(CompareWith),
    /// A text for the clipboard. `what` names it in the confirmation.
    Copy {
        what: &'static str,
        text: String,
    },
    /// A built-in preset to open.
    Preset(&'static str),
    /// The group of presets that begins with this one.
    Group(&'static str),
    /// What to select, and what to do there.
    At(Target, Option<Box<Self>>),
    /// A link to pick, and the action for it.
    Link(PickedLink, Action),
    /// The commands of a read or a write.
    Submit(Action, Vec<Command>),
    Wait(SimDuration),
    RunUntil(Condition, KeyId),
    /// Whether reads and writes follow the route of their client.
    Routed(bool),
    /// A new run, and the settings that it begins with.
    NewRun(Restart, Vec<Command>),
    /// The same, after the user has agreed to lose the steps that are not valid in it.
    RunWithoutSteps(Restart, Vec<Command>),
    /// The same, after the user has agreed to lose the script.
    RunWithoutScript(Restart, Vec<Command>),
    /// A row of the settings panel to go to.
    Setting(SettingRow),
    /// A setting, and the listed or typed value that it gets at once.
    Value(&'static Setting, String),
    /// A heading, which cannot be selected.
    Heading,
}

/// The replica, the key and the client that a typed line names.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Target {
    pub(crate) replica: Option<NodeId>,
    pub(crate) key: Option<KeyId>,
    pub(crate) client: Option<ClientId>,
}

impl From<NodeId> for Target {
    fn from(node: NodeId) -> Self {
        Self {
            replica: Some(node),
            ..Self::default()
        }
    }
}

impl ListChoice {
    pub(crate) fn at(self, target: Target) -> Self {
        Self::At(target, Some(Box::new(self)))
    }

    /// Returns the action whose key does the same, once the choice has selected what it names.
    pub(crate) fn action(&self) -> Option<Action> {
        match self {
            Self::Action(action) | Self::Unavailable(action) | Self::Link(_, action) => {
                Some(*action)
            }
            Self::At(_, Some(choice)) => choice.action(),
            Self::At(Target { replica, .. }, None) => replica.map(|_| Action::Pick(1)),
            _ => None,
        }
    }

    pub(crate) fn keeps_list_open(&self) -> bool {
        use ListChoice::{Heading, Refused};
        matches!(self, Refused(_) | Heading)
    }

    /// Returns true if the choice ends the present run, or puts another one in its place.
    pub(crate) fn leaves_run(&self) -> bool {
        match self {
            Self::Action(action) => {
                matches!(
                    action,
                    Action::StartOver | Action::Reload | Action::Resume | Action::Quit
                )
            }
            Self::Value(setting, _) => setting.kind != SettingKind::Live,
            Self::Preset(_)
            | Self::Lesson(_)
            | Self::ResumeLesson { .. }
            | Self::NewRun(..)
            | Self::RunWithoutSteps(..)
            | Self::RunWithoutScript(..) => true,
            _ => false,
        }
    }
}

impl ListEntry {
    pub(crate) fn new(
        choice: ListChoice,
        label: impl Into<String>,
        text: impl Into<String>,
    ) -> Self {
        Self {
            choice,
            label: label.into(),
            text: text.into(),
            short_texts: Vec::new(),
            preview: Vec::new(),
            words: None,
        }
    }

    pub(crate) fn heading(text: &str) -> Self {
        Self::new(ListChoice::Heading, text, "")
    }

    /// Returns the word by which a typed line names the entry: its label, or else the name of
    /// its preset.
    pub(crate) fn name(&self) -> &str {
        match &self.choice {
            ListChoice::Preset(preset) if self.label.is_empty() => preset,
            _ => &self.label,
        }
    }

    /// Returns the term of the glossary that the entry defines.
    pub(crate) fn term(&self) -> Option<&'static GlossaryTerm> {
        match self.choice {
            ListChoice::Term(term) => Some(term),
            _ => None,
        }
    }

    pub(crate) fn is_heading(&self) -> bool {
        self.choice == ListChoice::Heading
    }

    pub(crate) fn is_refused(&self) -> bool {
        matches!(
            self.choice,
            ListChoice::Refused(_) | ListChoice::Unavailable(_)
        )
    }

    pub(crate) fn can_be_chosen(&self) -> bool {
        !matches!(
            self.choice,
            ListChoice::Heading | ListChoice::Unavailable(_)
        )
    }

    /// Returns the built-in preset that the entry opens.
    pub(crate) fn preset(&self) -> Option<&'static SearchablePreset> {
        match &self.choice {
            ListChoice::Preset(name) => SearchablePreset::named(name),
            ListChoice::Lesson(name) => SearchablePreset::named(name),
            _ => None,
        }
    }

    /// Returns the entry's own preview, and then the description of its preset.
    pub(crate) fn paragraphs(&self) -> Vec<String> {
        let mut paragraphs = self.preview.clone();
        if let (ListChoice::Preset(_), Some(preset)) = (&self.choice, self.preset()) {
            paragraphs.extend(preset.description());
        }
        paragraphs
    }

    /// Returns true if a `query` that finds the entry with this `rank` surely asks for it. The more
    /// a mistake would cost, the better the match must be.
    pub(crate) fn is_meant_by(&self, query: &Query, rank: MatchRank) -> bool {
        use ListChoice::{Motion, Mouse, Preset, Remote, Term, Theme, View};
        match &self.choice {
            // The title does not count, because many titles are everyday phrases.
            Preset(name) => normalized(name).starts_with(&normalized(query.text())),
            choice if choice.leaves_run() => rank <= MatchRank::StartOfName,
            // The text of an option is its value.
            Motion(_) | Mouse(_) | Remote(_) | Theme(_) | View(_) if rank <= MatchRank::Words => {
                true
            }
            _ if rank == MatchRank::Phrase => query.text().split(' ').count() >= MIN_QUOTED_WORDS,
            Term(_) if rank == MatchRank::Broader => true,
            _ => rank <= MatchRank::PartOfSynonym || rank == MatchRank::MisspeltName,
        }
    }

    pub(crate) fn match_rank(&self, query: &Query) -> Option<MatchRank> {
        let by_row = || {
            let row = format!("{} {}", self.label, self.text);
            SearchWords::new([&*self.label], &row).rank(query)
        };
        let ranks = match (&self.choice, &self.words) {
            (ListChoice::Heading, _) => return None,
            // A single character would match the action's key.
            (ListChoice::Unavailable(_), Some(words))
                if !self.label.eq_ignore_ascii_case(query.text())
                    && query.text().len() > 1
                    && words
                        .rank(query)
                        .is_some_and(|rank| rank <= MatchRank::WithoutFillers) =>
            {
                return Some(MatchRank::Synonym);
            }
            (ListChoice::Unavailable(_), _) => {
                let is_named = self.label.eq_ignore_ascii_case(query.text());
                return is_named.then_some(MatchRank::Literal);
            }
            (_, Some(words)) => {
                // `N3` is a spelling of the term N.
                let is_spelled = self
                    .term()
                    .is_some_and(|term| term.is_spelled(query.text()));
                [words.rank(query), is_spelled.then_some(MatchRank::Synonym)]
            }
            (ListChoice::Preset(_), None) => return self.preset()?.match_rank(query),
            (_, None) => [
                by_row(),
                self.preset().and_then(|preset| preset.match_rank(query)),
            ],
        };
        ranks.into_iter().flatten().min()
    }
}

/// Returns the indices of the entries that match `text`, the best first.
pub(crate) fn search(entries: &[ListEntry], text: &str) -> Vec<usize> {
    let mut found = ranked_matches(0..entries.len(), text, |at, query| {
        entries[*at].match_rank(query)
    });
    let query = Query::new(text);
    prefer_present_run(&mut found, entries, &query);
    prefer_named_change(&mut found, entries, &query);
    if let Some(term) = found.iter().find_map(|at| entries[*at].term()) {
        found.extend(places_that_show(term, entries));
    }
    distinct(found)
}

/// Lets a setting, a value or an action come before a term, if the search is one of its names. Any
/// other word of the glossary only explains.
fn prefer_named_change(found: &mut [usize], entries: &[ListEntry], query: &Query) {
    let rank = |at: usize| entries[at].match_rank(query);
    let is_named = |at: &usize, worst| rank(*at).is_some_and(|rank| rank <= worst);
    let is_change = |at: &usize| {
        use ListChoice::{Action, Plan, Setting, Value};
        matches!(
            entries[*at].choice,
            Action(_) | Plan(..) | Setting(_) | Value(..)
        )
    };
    let is_term = |at: &usize| entries[*at].term().is_some();
    if !found.first().is_some_and(|at| is_term(at) || is_change(at)) {
        return;
    }
    let by_name = |at: &usize| is_change(at) && is_named(at, MatchRank::WithoutFillers);
    let by_term = |at: &usize| is_term(at) && is_named(at, MatchRank::WithoutFillers);
    let best = found.iter().position(by_name);
    if let Some(place) = best.or_else(|| found.iter().position(by_term)) {
        found[..=place].rotate_right(1);
    }
}

/// Returns the indices of the settings, the preset and the action that the glossary names for `term`.
fn places_that_show(term: &GlossaryTerm, entries: &[ListEntry]) -> Vec<usize> {
    let names = term.settings.iter().chain(&term.preset).chain(&term.action);
    let place_of = |name: &&str| {
        let is_named = |entry: &ListEntry| entry.label.replace('_', " ") == **name;
        entries
            .iter()
            .position(|entry| entry.term().is_none() && is_named(entry))
    };
    names.filter_map(place_of).collect()
}

/// Moves the best result that opens no preset to the front, if it matches about as well as the first.
fn prefer_present_run(found: &mut [usize], entries: &[ListEntry], query: &Query) {
    let kind = |at: usize| {
        entries[at]
            .match_rank(query)
            .map(MatchRank::worst_of_its_kind)
    };
    let stays = |at: &usize| {
        !matches!(
            entries[*at].choice,
            ListChoice::Preset(_)
                | ListChoice::Group(_)
                | ListChoice::Lesson(_)
                | ListChoice::ResumeLesson { .. }
        )
    };
    if let Some(place) = found.iter().position(stays)
        && kind(found[place]) == kind(found[0])
    {
        found[..=place].rotate_right(1);
    }
}

/// A condition at which the clock stops.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum StopCondition {
    State(Condition),
    Event(AwaitedEvent),
    /// An anomaly of this kind, or of any.
    Anomaly(Option<AnomalyKind>),
}
