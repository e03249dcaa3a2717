//! Lines that show how much of a long task is done. They appear only if standard error is a terminal.

use indicatif::{ProgressBar, ProgressFinish, ProgressStyle};

const TEMPLATE: &str = "[{bar:20}] {human_pos} of {human_len} runs, about {eta} left";

/// Returns a line for a `task` that may end before it reaches 100 %. It is erased when it is dropped.
pub(super) fn percent_line(task: String) -> ProgressBar {
    let line = new_line("{msg} [{bar:20}] {pos} %", 100).with_message(task);
    line.tick();
    line
}

/// Returns a line that is erased when it is dropped. `resumed` is the number of runs that an
/// earlier process has already done.
pub(super) fn progress_line(resumed: u64, total: u64) -> ProgressBar {
    let line = new_line(TEMPLATE, total).with_position(resumed);
    // The resumed runs took no time here, so they must not count in the estimate.
    line.tick();
    line.reset_eta();
    line
}

fn new_line(template: &str, total: u64) -> ProgressBar {
    let style = ProgressStyle::with_template(template).expect("the template is valid");
    ProgressBar::new(total)
        .with_style(style.progress_chars("#-"))
        .with_finish(ProgressFinish::AndClear)
}
