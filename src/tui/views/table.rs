//! The five views, in the order of the tab bar.

use crate::base::choices;

choices! {
    /// A tab of the screen.
    #[derive(Default)]
    pub enum View {
        #[default]
        Replicas "replicas",
        Timeline "timeline",
        Events "events",
        Operations "operations",
        Metrics "metrics",
    }
}

impl View {
    /// Returns the name in the tab bar.
    pub(crate) fn title(self) -> &'static str {
        match self {
            Self::Replicas => "Replicas",
            Self::Timeline => "Timeline",
            Self::Events => "Events",
            Self::Operations => "Operations",
            Self::Metrics => "Metrics",
        }
    }

    /// Returns the description in one line.
    pub fn doc(self) -> &'static str {
        match self {
            Self::Replicas => "The value of each replica, and messages in flight",
            Self::Timeline => "Which value each replica held when, with the messages between them",
            Self::Events => "What happened, in order",
            Self::Operations => "Every read and write",
            Self::Metrics => "Plots: how long it took, how stale it was",
        }
    }
}
