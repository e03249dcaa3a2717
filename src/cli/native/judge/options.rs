//! Refuses the options of `judge` that would have no effect on its input or its format.

use super::input::Input;
use crate::cli::native::args::{JudgeArgs, JudgeFormat};

#[derive(Debug, thiserror::Error)]
pub(super) enum OptionError {
    #[error(
        "only a history in a textbook's notation can be drawn\nhelp: use --format text or json"
    )]
    NoPicture,
    #[error(
        "{0} is for exercises, but this is a recorded history, which has no picture\nhelp: leave the option out"
    )]
    NotForRecorded(&'static str),
    #[error("{0} is for SVG pictures\nhelp: add -o figure.svg, or leave the option out")]
    OnlyForSvg(&'static str),
    #[error("JSON always has the answers\nhelp: use --no-answers with --format text or svg")]
    AnswersInJson,
    #[error(
        "the picture of a history with `?` never has the answers\nhelp: leave --no-answers out"
    )]
    AlreadyQuestion,
    #[error(
        "--memory is for recorded histories, but this is an exercise\nhelp: leave the option out"
    )]
    Memory,
}

pub(super) fn check(
    args: &JudgeArgs,
    input: &Input<'_>,
    format: JudgeFormat,
) -> Result<(), OptionError> {
    let picture_options = [
        ("--size", args.figure.size.is_some()),
        ("--theme", args.figure.theme.is_some()),
        ("--bare", args.figure.bare),
    ];
    let picture_option = picture_options
        .into_iter()
        .find_map(|(option, is_given)| is_given.then_some(option));
    let is_svg = format == JudgeFormat::Svg;
    let is_question = match input {
        Input::Recorded { .. } if is_svg => return Err(OptionError::NoPicture),
        Input::Recorded { .. } => {
            let option = picture_option.or(args.no_answers.then_some("--no-answers"));
            return option.map_or(Ok(()), |option| Err(OptionError::NotForRecorded(option)));
        }
        Input::Exercise(exercise) => !exercise.asked.is_empty(),
        Input::Clocks(_) => false,
    };
    match picture_option {
        Some(option) if !is_svg => Err(OptionError::OnlyForSvg(option)),
        _ if args.memory.is_some() => Err(OptionError::Memory),
        _ if args.no_answers && format == JudgeFormat::Json => Err(OptionError::AnswersInJson),
        _ if args.no_answers && is_svg && is_question => Err(OptionError::AlreadyQuestion),
        _ => Ok(()),
    }
}
