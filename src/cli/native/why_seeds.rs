//! `laggard why --seeds`, which adds a table of many runs to the answer.

use laggard_report::ManyRuns;
use laggard_search::sweep::SeedRange;
use laggard_support::shell::shell_quote;

use super::{args::WhySeedsArgs, sweep::play_all};
use crate::cli::{
    args::ReportFormat,
    error::{CliResult, OnlyForText},
    output::{page, print_result},
    why,
};

/// The preset has neither a script nor a workload, so no fix could change anything.
#[derive(Debug, thiserror::Error)]
#[error(
    "nobody reads or writes in this preset\n\
     help: give it a script, or random clients: laggard why {} --seeds 1..100 --set {}",
    shell_quote(.preset),
    shell_quote("workload={}")
)]
struct NoOperations {
    preset: String,
}

pub(super) fn why(args: &WhySeedsArgs) -> CliResult {
    let question = &args.question;
    let Some(seeds) = args.seeds.value else {
        return why::why(question);
    };
    question.output.write(|format| match format {
        ReportFormat::Text => print_answer(args, seeds),
        ReportFormat::Json => Err(OnlyForText("--seeds").into()),
    })
}

fn print_answer(args: &WhySeedsArgs, seeds: SeedRange) -> CliResult {
    let question = &args.question;
    let mut timeline = question.play()?;
    let scenario = timeline.simulation().scenario();
    if scenario.script.is_empty() && scenario.workload.is_none() {
        let preset = question.preset.clone();
        return Err(NoOperations { preset }.into());
    }
    let runs = ManyRuns {
        seeds,
        scope: question.scope(),
        page: page(),
        play: &|plan, consume| play_all(plan, args.threads.value, consume),
    };
    print_result(&runs.text(&mut timeline, question.what())?)
}
