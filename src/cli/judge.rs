//! `laggard judge`: judges a history recorded elsewhere. Prints the verdict with its evidence.
//! `histories` reads the file, and `check` judges it.

mod judge_report;

use judge_report::JudgeReport;
use laggard_history::{
    HistoryValue, InitialState, ObjectModel,
    formats::{HistoryParseError, MAX_BYTES},
    linear::{Budget, ConsistencyCheck, judge as decide, judge_together},
};
use laggard_preset::{io::read_input, problem::quoted};

use super::{
    args::JudgeArgs,
    output::{CliResult, print},
    threads::thread_count,
};

pub(super) fn judge(args: &JudgeArgs) -> CliResult {
    let name = if args.history == "-" {
        "standard input"
    } else {
        &args.history
    };
    let bytes = read_input(args.history.as_ref(), MAX_BYTES)
        .map_err(|why| format!("error: {} cannot be read: {why}", quoted(name)))?;
    let initial = args
        .initial
        .as_deref()
        .map(|text| parse_initial(args.model, text))
        .transpose()?;
    let malformed =
        |HistoryParseError {
             line,
             column,
             message,
             help,
         }| { format!("error: {message}\n  --> {name}:{line}:{column}\nhelp: {help}") };
    let recording = laggard_history::formats::read(&bytes, args.format).map_err(malformed)?;
    drop(bytes);
    let format = recording.format;
    let skipped = recording.skipped;
    let history = laggard_history::formats::build_history(recording, args.model, initial)
        .map_err(malformed)?;
    let budget = Budget {
        steps: args.steps,
        memory: (args.memory as usize) << 20,
    };
    let threads = thread_count(None);
    let (history, judged) = match args.consistency {
        ConsistencyCheck::Linearizable => {
            let judged = decide(&history, budget, threads);
            (history, judged)
        }
        ConsistencyCheck::Sequential => judge_together(&history, budget, threads),
    };
    let report = JudgeReport {
        name,
        format,
        skipped,
        history: &history,
        verdict: &judged,
        budget,
    };
    print(&if args.json {
        report.json()
    } else {
        report.text()
    });
    Ok(report.exit_code())
}

/// Reads `--initial` as a value of the model, or as `any`.
fn parse_initial(model: ObjectModel, text: &str) -> CliResult<InitialState> {
    if text == "any" {
        return Ok(InitialState::Any);
    }
    let unfit = |rule, example| {
        format!(
            "error: {rule}, and --initial is {}\nhelp: write --initial {example}",
            quoted(text)
        )
    };
    Ok(InitialState::Known(
        match (model, laggard_history::formats::parse_value(text)) {
            (ObjectModel::Register | ObjectModel::CasRegister, value) => value,
            (ObjectModel::Kv, HistoryValue::Text(text)) => HistoryValue::Text(text),
            (ObjectModel::Kv, HistoryValue::Nil) => HistoryValue::Text(String::new()),
            (ObjectModel::Kv, _) => HistoryValue::text(text),
            (ObjectModel::Set, HistoryValue::List(members) | HistoryValue::Set(members)) => {
                HistoryValue::set(members)
            }
            (ObjectModel::Set, HistoryValue::Nil) => HistoryValue::set(Vec::new()),
            (ObjectModel::Set, _) => {
                return Err(unfit(
                    "the initial value of a set is a list of its members",
                    "'#{1 2}'",
                ));
            }
            (ObjectModel::Counter, sum @ HistoryValue::Integer(_)) => sum,
            (ObjectModel::Counter, _) => {
                return Err(unfit(
                    "the initial value of a counter is a whole number",
                    "0",
                ));
            }
        },
    ))
}
