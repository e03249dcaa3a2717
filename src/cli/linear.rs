//! `laggard --linear [PRESET]`: reads commands and prints sentences. It needs no terminal and reads no
//! configuration: the same lines give the same bytes.

use std::ops::ControlFlow;

use crate::{system::for_each_line, tui::linear::Repl};

use super::{
    args::ScreenArgs,
    given::load_with_seed,
    output::{CliResult, flush, print},
    screen::DEFAULT_PRESET,
};

pub(super) fn run(args: &ScreenArgs) -> CliResult {
    let preset = args.preset.as_deref().unwrap_or(DEFAULT_PRESET);
    if preset == "-" {
        let help = "name the preset or its file";
        return Err(format!(
            "error: with --linear, standard input is needed for the commands\nhelp: {help}"
        ));
    }
    let (scenario, seed) = load_with_seed(preset, args.seed)?;
    let mut linear = Repl::new(scenario, seed);
    if let Some(warning) = args.presentation.version_warning() {
        print(&format!("{warning}\n"));
    }
    print(&linear.greeting());
    answer_lines(move |line| linear.execute(line, &mut |sentence| print(&format!("{sentence}\n"))))
}

/// Hands each line of standard input to `answer`. All that was printed is shown before the next line is read.
pub(super) fn answer_lines(mut answer: impl FnMut(&str) -> ControlFlow<()> + 'static) -> CliResult {
    flush();
    let on_line = move |line: &[u8]| {
        let next = answer(&String::from_utf8_lossy(line));
        flush();
        next
    };
    for_each_line(on_line)
        .map_err(|error| format!("error: standard input cannot be read: {error}"))?;
    Ok(0)
}
