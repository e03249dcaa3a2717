//! A line of a list, and what choosing it means.

use laggard_live::{CompareWith, sentences::Refusal};
use laggard_preset::terms::GlossaryTerm;
use laggard_run::{check::AnomalyKind, script::AwaitedEvent};
use laggard_sim::scenario::Drawing;
use laggard_sim::{
    MessageId, NodeId, RunPosition,
    action::{AdminOrder, Command, Condition, PromotionMethod},
    cache::CacheMessage,
};
use laggard_term::{guard::MouseCapture, theme::ThemeKind};

use super::{CommandPlan, Motion, SettingRow, Toggle};
use crate::{
    course::lessons::lesson_name,
    tui::{
        keys::{self, Action, View},
        settings::{Restart, SettingId},
        word_search::{MatchRank, PRESETS, match_rank},
    },
};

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
    /// True if the entry is listed only when a search finds it.
    pub(crate) is_rare: bool,
    /// Words that a search finds, and that the list does not show.
    pub(crate) synonyms: &'static str,
    /// The term of the glossary that the entry defines.
    pub(crate) term: Option<&'static GlossaryTerm>,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum ListChoice {
    Action(Action),
    Branch(usize),
    /// An entry that cannot be used. Choosing it shows the reason, and the list stays open.
    Refused(Refusal),
    /// The name of a preset to open.
    Name(String),
    /// A moment to go to, and the replica to select there.
    Moment(RunPosition, NodeId),
    /// The condition that stops the clock. `None` removes the stop at anomalies.
    Until(Option<StopCondition>),
    /// Opens a prompt for a value. The clock stops once a replica holds that value.
    UntilTyped,
    /// The number of a marked moment.
    Mark(u8),
    /// A lesson, and the next step of its script when the user left it.
    ResumeLesson(String, usize),
    Message(MessageId),
    CacheMessage(CacheMessage),
    /// Commands to execute as if the user had pressed the key of this action.
    Plan(Action, CommandPlan),
    Promotion(PromotionMethod),
    Admin(AdminOrder),
    View(View),
    Picture(Drawing),
    Theme(ThemeKind),
    Motion(Motion),
    Remote(Toggle),
    Mouse(MouseCapture),
    /// A run to compare with, and the setting in which the two runs differ, if they differ in a
    /// setting.
    Compare(CompareWith, Option<SettingId>),
    /// A description of what is copied, and the text for the clipboard.
    Copy(&'static str, String),
    /// A built-in preset to open. Unlike [`Self::Name`], a search looks only at its entry.
    Preset(&'static str),
    /// A row of the settings panel to go to, and a command that changes its setting.
    Setting(SettingRow, Option<Command>),
    Restart(Restart),
    /// A heading, which cannot be selected.
    Heading,
}

impl ListChoice {
    pub(crate) fn keeps_list_open(&self) -> bool {
        use ListChoice::{Heading, Refused};
        matches!(self, Refused(_) | Heading)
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
            is_rare: false,
            synonyms: "",
            term: None,
        }
    }

    pub(crate) fn heading(text: &str) -> Self {
        Self::new(ListChoice::Heading, text, "")
    }

    /// Returns the word by which a typed line names the entry: its label, or else the short name of
    /// its preset.
    pub(crate) fn name(&self) -> &str {
        match &self.choice {
            ListChoice::Name(preset) if self.label.is_empty() => lesson_name(preset),
            _ => &self.label,
        }
    }

    pub(crate) fn is_heading(&self) -> bool {
        self.choice == ListChoice::Heading
    }

    /// Returns true if `wanted` is the name of the entry's term, setting or value. The last word is
    /// enough for a setting, as in "loss".
    fn is_topic_named(&self, wanted: &str) -> bool {
        match self.choice {
            _ if self.term.is_some() => self.label == wanted,
            ListChoice::Setting(..) if self.label.rsplit(' ').next() == Some(wanted) => true,
            ListChoice::Setting(..) | ListChoice::Restart(_) => self.label == wanted,
            _ => false,
        }
    }

    /// Returns how well the entry matches a filter. Actions and presets also match words that the
    /// list does not show.
    pub(crate) fn match_rank(&self, wanted: &str) -> Option<MatchRank> {
        let text = format!("{} {}", self.label, self.text);
        match &self.choice {
            _ if self.is_topic_named(wanted.trim()) => Some(MatchRank::Exact),
            // `N3` and `ryw` are other spellings of terms.
            _ if self.term.is_some_and(|term| term.is_spelled(wanted)) => Some(MatchRank::Name),
            ListChoice::Action(action) if self.term.is_none() => {
                let entry = keys::entry(*action)?;
                if wanted.trim().trim_start_matches(':') == entry.name {
                    return Some(MatchRank::Exact);
                }
                let name = format!("{} {}", entry.name, entry.label);
                match_rank(wanted, &name, &format!("{text} {}", entry.also))
            }
            ListChoice::Name(name) => {
                if let Some(rank) = match_rank(wanted, name, "") {
                    return Some(rank);
                }
                let preset = PRESETS.iter().find(|preset| preset.name == name);
                match preset.and_then(|preset| preset.match_rank(wanted)) {
                    Some(rank) => Some(rank.max(MatchRank::Phrase)),
                    None => match_rank(wanted, name, &text),
                }
            }
            // Opening a preset ends the run, so a preset never comes before a setting.
            ListChoice::Preset(_) => match_rank(wanted, "", &text).map(|_| MatchRank::Sentences),
            _ => match_rank(wanted, &self.label, &format!("{text} {}", self.synonyms)),
        }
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
