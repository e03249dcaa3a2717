//! The arguments of `laggard play`.

use std::net::SocketAddr;

use crate::{
    cli::{args::AppearanceArgs, edition},
    tui::state::Motion,
};

#[derive(Debug, clap::Args)]
pub(crate) struct PlayArgs {
    /// The level to begin with, by name (razorpay-2019) or number. If you give several levels or
    /// files, or a folder of them, you play them in that order [default: the list of all levels]
    pub(crate) levels: Vec<String>,

    /// Let phones vote on each move; takes an address, as for `laggard serve` [default: lan]
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "lan", value_name = "ADDR", value_parser = edition::parse_address)]
    pub(crate) class: Option<SocketAddr>,

    /// The access code that a class uses to join [default: a new one each time]
    #[arg(long, requires = "class", value_name = "WORD", value_parser = edition::parse_join_code)]
    pub(crate) code: Option<String>,

    /// Print every way to win these levels, and the effect of each fix
    #[arg(long, conflicts_with_all = ["class", "linear"])]
    pub(crate) solve: bool,

    /// Print plain lines instead of drawing a screen, for screen readers and pipes
    #[arg(long, conflicts_with = "class")]
    pub(crate) linear: bool,

    /// How much animation to show [default: full]
    #[arg(long, value_enum)]
    pub(crate) motion: Option<Motion>,

    #[command(flatten)]
    pub(crate) appearance: AppearanceArgs,
}
