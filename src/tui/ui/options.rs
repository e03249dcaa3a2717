//! Options of the screen. They stay as they are when the user opens another preset.

use std::{sync::Arc, time::Duration};

use crate::{
    base::choices,
    lab::ServerInfo,
    terminal::{cast::AsciicastVersion, event_loop::FRAME_INTERVAL, guard::MouseCapture},
};

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct UiOptions {
    /// Large letters for projectors.
    pub big: Toggle,
    /// A presenter's remote: `PageUp` and `PageDown` lead through the preset.
    pub remote: Toggle,
    pub motion: Motion,
    pub mouse: MouseCapture,
    /// The format of recordings.
    pub cast: AsciicastVersion,

    /// Where phones and programs find the cluster, while it is served.
    pub server: Option<Arc<ServerInfo>>,
    /// The lessons in their order, as the command line names them.
    pub course: Arc<[String]>,
    /// The address of the web page that links open.
    pub page: String,
}

choices! {
    #[derive(Default, clap::ValueEnum)]
    pub enum Toggle {
        On "on",
        #[default]
        Off "off",
    }
}

choices! {
    /// How often a moving picture is drawn.
    #[derive(Default, clap::ValueEnum)]
    pub enum Motion {
        #[default]
        Full "full",
        Reduced "reduced",
        Off "off",
    }
}

impl Motion {
    pub fn doc(self) -> &'static str {
        match self {
            Self::Full => "30 frames a second while messages are in flight",
            Self::Reduced => "at most 4 frames a second, and one for each key",
            Self::Off => "a frame for each event and each key, none between",
        }
    }

    /// `None` draws only events and keys.
    pub(crate) fn frame_interval(self) -> Option<Duration> {
        match self {
            Self::Full => Some(FRAME_INTERVAL),
            Self::Reduced => Some(Duration::from_millis(250)),
            Self::Off => None,
        }
    }
}
