//! `laggard judge`: checks an exercise or a recorded history, and prints the verdict with its
//! evidence. The libraries do the parsing and the checking.

mod clocks;
mod exercise;
mod input;
mod options;
mod printing;
mod report;
mod slide;

use laggard_history::{
    HistoryValue, InitialState, ObjectModel,
    formats::HistoryParseError,
    linear::{Budget, ConsistencyCheck, UnsupportedHistory, judge_model},
};
use laggard_preset::problem::quoted;
use laggard_support::shell::shell_quote;

use super::{
    args::{JudgeArgs, JudgeFormat},
    threads::thread_count,
};
use crate::cli::{
    error::{CliError, CliResult},
    output::print,
};
use input::Input;
use report::JudgeReport;

/// The default of `--steps` for a recorded history.
const RECORDED_STEPS: u64 = 100_000_000;
/// The default of `--memory`.
const RECORDED_MIB: u32 = 1_024;
const BYTES_PER_MIB: usize = 1024 * 1024;

/// The reason why a history is not judged.
#[derive(Debug, thiserror::Error)]
enum JudgeError {
    #[error("{}\n  --> {name}:{}:{}\nhelp: {}", .error.message, .error.line, .error.column, .error.help)]
    Malformed {
        name: String,
        error: HistoryParseError,
    },
    #[error("the initial value of a set is a list of its members, but --initial is {}\nhelp: write \
         --initial {}", quoted(.0), shell_quote("#{1 2}"))]
    InitialSet(String),
    #[error("the initial value of a counter is a whole number, but --initial is {}\nhelp: write \
         --initial 0", quoted(.0))]
    InitialCounter(String),
    #[error("--consistency {} {reason}\nhelp: linearizable, sequential and per-key can judge this \
         history", .consistency.name())]
    Unsupported {
        consistency: ConsistencyCheck,
        reason: UnsupportedHistory,
    },
}

pub(super) fn judge(args: &JudgeArgs, output: JudgeFormat) -> CliResult {
    let input = input::read(args)?;
    options::check(args, &input, output)?;
    let (name, bytes, model) = match input {
        Input::Exercise(exercise) => return exercise::judge(exercise, args, output),
        Input::Clocks(exercise) => return clocks::judge(&exercise, args, output),
        Input::Recorded { name, bytes, model } => (name, bytes, model),
    };
    let initial = args
        .initial
        .as_deref()
        .map(|text| parse_initial(model, text))
        .transpose()?;

    let malformed = |error| {
        CliError::from(JudgeError::Malformed {
            name: name.to_owned(),
            error,
        })
    };
    let mut recording =
        laggard_history::formats::read(&bytes, args.input_format).map_err(malformed)?;
    drop(bytes);
    let format = recording.format;
    let skipped = recording.skipped;
    let ignored = std::mem::take(&mut recording.ignored);
    let history =
        laggard_history::formats::build_history(recording, model, initial).map_err(malformed)?;

    let budget = Budget {
        steps: args.steps.unwrap_or(RECORDED_STEPS),
        memory: (args.memory.unwrap_or(RECORDED_MIB) as usize).saturating_mul(BYTES_PER_MIB),
    };
    let threads = thread_count(None);
    let consistency = args.consistency.unwrap_or(ConsistencyCheck::Linearizable);
    let (history, judged) =
        judge_model(history, consistency, budget, threads).map_err(|reason| {
            JudgeError::Unsupported {
                consistency,
                reason,
            }
        })?;

    let report = JudgeReport {
        name,
        format,
        skipped,
        ignored: &ignored,
        history: &history,
        verdict: &judged,
        budget,
    };
    if output == JudgeFormat::Json {
        print(&report.json());
    } else {
        print(&report.text());
    }
    Ok(report.exit_code())
}

/// Reads `--initial` as a value of the model, or as `any`.
fn parse_initial(model: ObjectModel, text: &str) -> Result<InitialState, JudgeError> {
    if text.eq_ignore_ascii_case("any") {
        return Ok(InitialState::Any);
    }
    let value = match (model, laggard_history::formats::parse_value(text)) {
        (ObjectModel::Register | ObjectModel::CasRegister, value) => value,
        (ObjectModel::Kv, HistoryValue::Text(text)) => HistoryValue::Text(text),
        (ObjectModel::Kv, HistoryValue::Nil) => HistoryValue::Text(String::new()),
        (ObjectModel::Kv, _) => HistoryValue::text(text),
        (ObjectModel::Set, HistoryValue::List(members) | HistoryValue::Set(members)) => {
            HistoryValue::set(members)
        }
        (ObjectModel::Set, HistoryValue::Nil) => HistoryValue::set(Vec::new()),
        (ObjectModel::Set, _) => return Err(JudgeError::InitialSet(text.to_owned())),
        (ObjectModel::Counter, sum @ HistoryValue::Integer(_)) => sum,
        (ObjectModel::Counter, _) => return Err(JudgeError::InitialCounter(text.to_owned())),
    };
    Ok(InitialState::Known(value))
}
