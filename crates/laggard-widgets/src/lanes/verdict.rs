//! The large word on a bar: a failure, an anomaly or a mitigation.

use laggard_explain::sentences::Failure;
use laggard_run::check::run_history::RunOperation;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{MaskedSnapshot, MitigationKind, VerdictKind};
use ratatui::text::Span;

#[derive(Clone)]
pub(crate) struct LaneVerdict {
    pub(crate) word: String,
    pub(crate) tone: Tone,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Tone {
    Alarm,
    Mitigation,
}

impl LaneVerdict {
    pub(crate) fn of(snapshot: &MaskedSnapshot, operation: &RunOperation) -> Option<Self> {
        Some(Self::new(&snapshot.verdict_on(operation)?.kind, snapshot))
    }

    /// A repair of one replica names it.
    pub(crate) fn new(kind: &VerdictKind, snapshot: &MaskedSnapshot) -> Self {
        let VerdictKind::Mitigation(mitigation) = kind else {
            return Self::alarm(kind.word());
        };
        let word = match (mitigation.kind, &mitigation.nodes[..]) {
            (MitigationKind::Repaired, [node]) => {
                format!("{} {}", kind.word(), snapshot.replica_name(*node))
            }
            _ => kind.word().to_owned(),
        };
        Self {
            word,
            tone: Tone::Mitigation,
        }
    }

    pub(crate) fn alarm(word: &str) -> Self {
        Self {
            word: word.to_owned(),
            tone: Tone::Alarm,
        }
    }

    /// Returns the word without a background.
    pub(crate) fn plain_span(&self, styles: Styles<'_>) -> Span<'static> {
        let role = match self.tone {
            Tone::Alarm => ColourRole::Trouble,
            Tone::Mitigation => ColourRole::Title,
        };
        styles.span(&self.word, role)
    }

    /// Returns the word on its background, with `padding` on both sides.
    pub(crate) fn span(&self, padding: &str, styles: Styles<'_>) -> Span<'static> {
        let style = match self.tone {
            Tone::Alarm => styles.alarm(),
            Tone::Mitigation => styles.style(ColourRole::Selected),
        };
        Span::styled([padding, &self.word, padding].concat(), style)
    }
}

/// Returns the word for an answer that is not a success.
pub(crate) fn failure_word(operation: &RunOperation) -> Option<&'static str> {
    Failure::of(operation.answer.as_ref()?).map(Failure::word)
}
