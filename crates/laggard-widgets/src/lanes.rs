//! Operations as bars from request to answer, in a lane for each client. The timeline, a lesson's
//! drawing of a history and the comparison of two runs all use these bars.
//!
//! ```text
//! Ann ··[          write green           ►]
//! Ben ······[read green]···[read blue] WENT BACK
//! ```

pub(crate) mod bar;
pub(crate) mod columns;
pub mod history;
pub(crate) mod lane;
pub(crate) mod verdict;

use laggard_run::check::run_history::RunOperation;
use laggard_term::theme::Styles;
use laggard_view::MaskedSnapshot;
use ratatui::text::Line;

use bar::{Bar, Form};
use verdict::LaneVerdict;

/// Returns the bar of one of the `shown` operations with its verdict, without any axis of time. It
/// is abbreviated if it would be wider than `width`.
pub fn single_bar(
    snapshot: &MaskedSnapshot,
    operation: &RunOperation,
    shown: &[&RunOperation],
    width: usize,
    styles: Styles<'_>,
) -> Line<'static> {
    let verdict = LaneVerdict::of(snapshot, operation);
    let [inline, flat] = [Form::Inline, Form::Flat].map(|form| {
        let mut bar = Bar::new(snapshot, operation, shown, form);
        bar.verdict.clone_from(&verdict);
        bar.body(bar.body_width(), None, styles)
    });
    if inline.width() <= width {
        inline
    } else {
        flat
    }
}
