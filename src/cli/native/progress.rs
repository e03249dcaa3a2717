//! A line that shows how many runs are done and how much time is left. It appears only if standard
//! error is a terminal.

use indicatif::{ProgressBar, ProgressFinish, ProgressStyle};

const TEMPLATE: &str = "[{bar:20}] {human_pos} of {human_len} runs, about {eta} left";

/// Returns a line that is erased when it is dropped. `resumed` is the number of runs that an
/// earlier process has already done.
pub(super) fn progress_line(resumed: u64, total: u64) -> ProgressBar {
    let style = ProgressStyle::with_template(TEMPLATE).expect("the template is valid");
    let line = ProgressBar::new(total)
        .with_style(style.progress_chars("#-"))
        .with_finish(ProgressFinish::AndClear)
        .with_position(resumed);
    // The resumed runs took no time here, so they must not count in the estimate.
    line.tick();
    line.reset_eta();
    line
}
