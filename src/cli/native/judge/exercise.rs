//! Reports on a history in a textbook's notation, as text, JSON or a picture.

mod description;
mod json;
mod picture;
mod printing;
mod text;

use laggard_history::models::ValueHistory;
use laggard_practice::exercise::{Answers, Exercise, Solution};
use picture::ExercisePicture;

use crate::cli::{
    error::{CliResult, exit_code},
    native::args::{JudgeArgs, JudgeFormat},
    output::print,
};

/// Prints the report, and returns the exit status.
pub(super) fn judge(exercise: Exercise, args: &JudgeArgs, format: JudgeFormat) -> CliResult {
    let steps = args.steps.unwrap_or(ValueHistory::STEPS);
    let asked = args.consistency;
    if let Some(question) = exercise.question() {
        let answers = Answers::new(exercise, steps);
        let figure = ExercisePicture::of_question(&answers.exercise, question);
        print(&match format {
            JudgeFormat::Text if args.no_answers => printing::as_text(&figure, |_| String::new()),
            JudgeFormat::Text => {
                printing::as_text(&figure, |width| text::answers(&answers, asked, width))
            }
            JudgeFormat::Json => json::answers(&answers),
            JudgeFormat::Svg => printing::as_svg(&figure, &args.figure)?,
        });
        return Ok(asked.map_or(0, |model| exit_code(answers.outcome(model))));
    }
    let solution = Solution::new(exercise, steps);
    let figure = if args.no_answers {
        ExercisePicture::without_answers(&solution.exercise, asked)
    } else {
        ExercisePicture::of_solution(&solution, asked)
    };
    print(&match format {
        JudgeFormat::Text if args.no_answers => printing::as_text(&figure, |_| String::new()),
        JudgeFormat::Text => {
            printing::as_text(&figure, |width| text::verdicts(&solution, asked, width))
        }
        JudgeFormat::Json => json::verdicts(&solution),
        JudgeFormat::Svg => printing::as_svg(&figure, &args.figure)?,
    });
    Ok(asked.map_or(0, |model| exit_code(solution.outcome(model))))
}
