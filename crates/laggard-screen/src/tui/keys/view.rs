//! The four views, in the order of the tab bar.

use clap::{ValueEnum, builder::PossibleValue};
use laggard_sim::scenario::OpeningView;
use strum::{IntoStaticStr, VariantArray};

/// A tab of the screen.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, IntoStaticStr, VariantArray,
)]
#[strum(serialize_all = "kebab-case")]
pub enum View {
    #[default]
    Replicas,
    Timeline,
    Events,
    Metrics,
}

impl View {
    /// Returns the name on the command line.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Returns the other names that the book gives the view.
    pub(crate) fn synonyms(self) -> &'static [&'static str] {
        match self {
            Self::Replicas => &["grid", "cards"],
            Self::Timeline => &["diagram", "message diagram", "space-time diagram"],
            Self::Events => &["event log"],
            Self::Metrics => &["charts"],
        }
    }

    /// Returns the name in the tab bar.
    pub(crate) fn title(self) -> &'static str {
        match self {
            Self::Replicas => "Replicas",
            Self::Timeline => "Timeline",
            Self::Events => "Events",
            Self::Metrics => "Metrics",
        }
    }

    /// Returns the description in one line.
    pub fn doc(self) -> &'static str {
        match self {
            Self::Replicas => "The value of each replica, and messages in flight",
            Self::Timeline => "Who sent what to whom, as a message diagram",
            Self::Events => "Every read and write with its verdict, and the events between them",
            Self::Metrics => "Stale reads, lost writes, failures, latency and lag over time",
        }
    }
}

impl From<OpeningView> for View {
    fn from(view: OpeningView) -> Self {
        match view {
            OpeningView::Replicas => Self::Replicas,
            OpeningView::Timeline => Self::Timeline,
            OpeningView::Events => Self::Events,
            OpeningView::Metrics => Self::Metrics,
        }
    }
}

impl ValueEnum for View {
    fn value_variants<'a>() -> &'a [Self] {
        Self::VARIANTS
    }

    fn to_possible_value(&self) -> Option<PossibleValue> {
        Some(PossibleValue::new(self.name()).help(self.doc()))
    }
}
