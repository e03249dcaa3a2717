//! `laggard why PRESET WHAT` explains a stale replica, a read or a write. Without `WHAT`, it
//! explains the worst problem of the run, and leaves the details out. If there is none, it says what
//! could go wrong, and `--bad-run` prints such a run.

use std::sync::Arc;

use laggard_explain::stage::{self, is_stage};
use laggard_export::json_line;
use laggard_report::{FixScope, WhyAnswer, WhyError, WhyJson};
use laggard_run::{Outcome, Timeline, is_cut_off};
use laggard_session::encode_session;
use laggard_sim::{Seed, SimTime, scenario::Scenario};
use laggard_solver::{Finding, Risk, RiskSearch};
use laggard_support::{
    shell::{set_options, shell_quote, with_program_option},
    text::pluralize,
};

use super::{
    args::{ReportFormat, RunArgs, SeedArg, SetArg, WhyArgs, WorkArg},
    error::{CliResult, OnlyForText, exit_code},
    input::{load_story, parse_time},
    long_run::{WAY_ON, with_delayed_message},
    output::{create_file, print_error, print_result},
};

/// The search has no run with the anomaly that `--bad-run` names.
#[derive(Debug, thiserror::Error)]
#[error("there is no such run\n{0}")]
struct NoBadRun(String);

/// Returns the command that explains the worst problem of the run with these arguments.
pub(super) fn command(args: &RunArgs) -> String {
    let mut words = command_words(&args.preset, &args.set, &args.seed, args.work);
    words.extend(args.story.name.iter().map(|name| format!("--story {name}")));
    with_program_option(&words.join(" "), args.program.path())
}

fn command_words(preset: &str, set: &SetArg, seed: &SeedArg, work: WorkArg) -> Vec<String> {
    let mut words = vec!["laggard why".to_owned()];
    words.push(match preset {
        "-" => "-".to_owned(),
        preset => shell_quote(preset),
    });
    if !set.values.is_empty() {
        words.push(set_options(&set.values));
    }
    words.extend(seed.value.map(|seed| format!("--seed {seed}")));
    words.extend(work.no_work_limit.then(|| "--no-work-limit".to_owned()));
    words
}

impl WhyArgs {
    /// Returns the subject of the question, which is empty for the worst problem.
    pub(super) fn what(&self) -> &str {
        self.what.as_deref().unwrap_or_default()
    }

    pub(super) fn scope(&self) -> FixScope {
        if self.all {
            FixScope::All
        } else {
            FixScope::Named
        }
    }

    /// Returns the command that asks about the same moment of the same run, if it has no program.
    fn command(&self) -> String {
        let mut words = command_words(&self.preset, &self.set, &self.seed, self.work);
        words.extend(self.at.iter().map(|at| format!("--at {}", shell_quote(at))));
        words.join(" ")
    }

    fn load(&self) -> CliResult<(Arc<Scenario>, Seed)> {
        let scenario = self
            .program
            .apply(&load_story(&self.preset)?, &self.set.values)?;
        let scenario = self.story.apply(scenario, &self.program)?;
        let seed = self.seed.value.map_or(scenario.seed, Seed);
        Ok((scenario, seed))
    }

    /// Plays the preset, and returns its run at the moment of the question.
    pub(super) fn play(&self) -> CliResult<Timeline> {
        let (scenario, seed) = self.load()?;
        Ok(self.play_loaded(&scenario, seed)?.0)
    }

    /// Also returns the time at which the run was cut off, if that is the moment of the question.
    fn play_loaded(
        &self,
        scenario: &Arc<Scenario>,
        seed: Seed,
    ) -> CliResult<(Timeline, Option<SimTime>)> {
        let at = self
            .at
            .as_deref()
            .map(|at| parse_time(at, "--at"))
            .transpose()?;
        let (report, is_cut_off) = self.work.play(&scenario.title, scenario, || {
            let report = laggard_explain::run(scenario, seed, |_, _| {});
            let has_failed = report.timeline.simulation().program_failure().is_some();
            let is_cut_off = is_cut_off(&report.timeline) && !has_failed;
            (report, is_cut_off)
        });
        if report.failed_steps > 0 {
            let steps = pluralize(report.failed_steps, "step");
            print_error(&format!(
                "warning: {steps} of the script failed; `laggard run` says why"
            ));
        }
        let mut timeline = report.timeline;
        if let Some(at) = at {
            let end = timeline.position().time;
            // An explanation may give the time of an arrival that follows the end of the run.
            if at > end && (is_cut_off || !has_future_event_at(&timeline, at)) {
                return Err(WhyError::AfterEnd { at, end }.into());
            }
            timeline.seek_printed_time(at);
        }
        let cut_off = (is_cut_off && at.is_none()).then(|| timeline.position().time);
        Ok((timeline, cut_off))
    }
}

/// Returns true if one of the next events after the end of `timeline` is printed with `time`.
fn has_future_event_at(timeline: &Timeline, time: SimTime) -> bool {
    /// No explanation looks further ahead.
    const MAX_STEPS: usize = 4_000;
    let mut ahead = timeline.fork();
    for _ in 0..MAX_STEPS {
        if ahead.step_within(time.last_printed_alike()) != Ok(true) {
            break;
        }
        if ahead.position().time >= time {
            return true;
        }
    }
    false
}

pub(super) fn why(args: &WhyArgs) -> CliResult {
    match args.bad_run {
        Some(risk) => write_bad_run(args, risk),
        None => args.output.write(|format| print_answer(args, format)),
    }
}

fn write_bad_run(args: &WhyArgs, risk: Risk) -> CliResult {
    let preset = bad_run_preset(args, risk)?;
    let Some(path) = args.output.file.path() else {
        return print_result(&preset);
    };
    create_file(path, &preset, "choose another name after -o")?;
    Ok(0)
}

fn bad_run_preset(args: &WhyArgs, risk: Risk) -> CliResult<String> {
    let search = RiskSearch::new(&args.play()?);
    let is_searched = !search.report().answers.is_empty();
    let report = args.work.limit_explanation(|| search.only(risk).finish());
    let reason = match report.answers.first() {
        Some(answer) => match &answer.finding {
            Finding::Can(bad_run) => return Ok(encode_session(&bad_run.timeline)?),
            _ => format!("{}: {}", risk.name(), answer.text),
        },
        None if is_searched => risk.needs_text().to_owned(),
        None => report.closing,
    };
    Err(NoBadRun(reason).into())
}

fn print_answer(args: &WhyArgs, format: ReportFormat) -> CliResult {
    if args.all && format == ReportFormat::Json {
        return Err(OnlyForText("--all").into());
    }
    let (scenario, seed) = args.load()?;
    let what = args.what();
    let mut timeline = Timeline::new(Arc::clone(&scenario), seed);
    let is_about_stage = what.is_empty() && args.at.is_none() && is_stage(&scenario);
    let stage_answer = if is_about_stage {
        let result = stage::play_on(&mut timeline);
        WhyAnswer::of_stage(&result, &mut timeline)
    } else {
        None
    };
    let mut cut_off = None;
    let mut flood = None;
    let mut answer = if let Some(answer) = stage_answer {
        answer
    } else {
        args.work.limit_explanation(|| -> CliResult<_> {
            (timeline, cut_off) = args.play_loaded(&scenario, seed)?;
            flood = timeline.simulation().flood();
            with_delayed_message("The fixes are still being tested", || {
                WhyAnswer::of(&mut timeline, what, args.scope())
            })
            .map_err(Into::into)
        })?
    };
    let is_unknown = cut_off.is_some() && answer.finds_nothing();
    let finds_nothing = answer.finds_nothing() && !is_unknown;
    if let Some(time) = cut_off {
        answer.opening.push(format!(
            "The run was cut off at {time}, so nothing is known of what follows."
        ));
        if let Some(flood) = flood {
            let remedy = flood.remedy();
            answer.opening.push(format!(
                "A flood has stopped it: {flood}. To prevent that, {remedy}."
            ));
        }
        answer.lasting = None;
    } else {
        // The search gets a limit of its own, so that `--bad-run` finds what this answer offers.
        args.work
            .limit_explanation(|| answer.search_risks(&timeline, &args.command()));
    }
    if format == ReportFormat::Json {
        let sentences = answer.sentences();
        let json = WhyJson::new(what, &timeline, &answer.findings, &sentences)
            .with_cause(answer.explanation.cause.as_ref())
            .with_risks(answer.risks())
            .with_calls(&answer.explanation.calls, &timeline.simulation().names());
        print_result(&json_line(&json))?;
    } else {
        let mut text = answer.text(&timeline);
        if finds_nothing && timeline.simulation().program_failure().is_none() {
            text += "To search other runs for a race, add --seeds 1..1000.\n";
        }
        print_result(&text)?;
    }
    if cut_off.is_none() && (answer.findings.is_out_of_work || answer.findings.fixes.is_out_of_work)
    {
        print_error(&format!("warning: {WAY_ON}"));
    }
    Ok(exit_code(if is_unknown {
        Outcome::Unknown
    } else {
        Outcome::Holds
    }))
}
