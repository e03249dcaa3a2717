//! The arguments of `laggard play`.

use laggard_screen::tui::state::Motion;

use crate::cli::args::{AppearanceArgs, ServerArgs};

#[derive(Debug, clap::Args)]
pub(crate) struct PlayArgs {
    /// The level to begin with, by name (razorpay-2019) or number. If you give several levels or
    /// files, or a folder of them, you play them in that order [default: the list of all levels]
    pub(crate) levels: Vec<String>,

    #[command(flatten)]
    pub(in crate::cli) server: ServerArgs,

    /// Print every way to win these levels, and the effect of each fix
    #[arg(long, conflicts_with_all = ["serve", "linear"])]
    pub(crate) solve: bool,

    /// Use plain lines instead of a screen, for screen readers and pipes
    #[arg(long, conflicts_with = "serve")]
    pub(crate) linear: bool,

    /// How much animation to show [default: full]
    #[arg(long, value_enum)]
    pub(crate) motion: Option<Motion>,

    #[command(flatten)]
    pub(crate) appearance: AppearanceArgs,
}
