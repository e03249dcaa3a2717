//! `laggard export`: writes a run for other programs, to standard output or a file.

mod figure;
mod link;
mod motion;
mod selection;

use std::sync::Arc;

use laggard_export::{ExportError, ExportFormat, ExportedRun, ShivizLimit};
use laggard_preset::problem::{nearest, quoted};
use laggard_run::check::run_history::Unmodelled;
use laggard_sim::{Seed, scenario::Scenario};

use self::selection::Selection;
use super::{
    args::{ExportArgs, ExportFormatArg, PictureArgs},
    error::{CliError, CliResult},
    input::{apply_seed, load_story},
    long_run::{warn_of_early_end, with_progress_message},
    output::print,
};

/// The reason why a run is not exported.
#[derive(Debug, thiserror::Error)]
enum ExportRefusal {
    #[error(
        "--at, --from, --act, --sentence, --animate, --size, --view, --theme and --bare apply only to pictures\n\
         help: use --format svg or cast, or leave these options out"
    )]
    PictureOptions,
    #[error(
        "--animate applies only to svg, because a cast always moves\nhelp: leave --animate out"
    )]
    AnimatedCast,
    #[error("this format contains the whole run, so --key does not apply\nhelp: leave --key out")]
    KeyOption,
    #[error("--page applies only to links\nhelp: use --format link, or leave --page out")]
    PageOption,
    #[error("this run has no key {}\nhelp: {}", quoted(.key), key_help(.key, .known))]
    NoSuchKey { key: String, known: Vec<String> },
    #[error("this run cannot be written as EDN: {0}\nhelp: {help}", help = edn_help(.0))]
    Unmodelled(Unmodelled),
    #[error("{reason}\nhelp: export a shorter run")]
    TooLong { reason: String },
    #[error("{0}\nhelp: export a shorter run, or use --format json, csv or edn")]
    TooLarge(ShivizLimit),
}

fn key_help(key: &str, known: &[String]) -> String {
    match nearest(key, known.iter().map(String::as_str)) {
        Some(near) => format!("did you mean {}?", quoted(near)),
        None => format!("its keys are {}", known.join(", ")),
    }
}

fn edn_help(reason: &Unmodelled) -> &'static str {
    match reason {
        Unmodelled::Counter(_) | Unmodelled::Expiry(_) | Unmodelled::Mixed { .. } => {
            "select one key with --key, or use --format json or csv to export all keys"
        }
        Unmodelled::Siblings { .. } => {
            "choose another key with --key, or use --format json or csv, which show every sibling"
        }
        Unmodelled::Nothing => {
            "a history needs operations; check that the preset has a script or a workload, and that --key is right"
        }
    }
}

/// Adds advice about the command line to an error of the library. `key` is the value of `--key`.
fn export_error(error: ExportError, key: &str) -> CliError {
    let refusal = match error {
        ExportError::NoSuchKey(keys) => ExportRefusal::NoSuchKey {
            key: key.to_owned(),
            known: keys.iter().map(ToString::to_string).collect(),
        },
        ExportError::Unmodelled(reason) => ExportRefusal::Unmodelled(reason),
        ExportError::TooLarge(limit) => ExportRefusal::TooLarge(limit),
        ExportError::CannotReplay(reason) => ExportRefusal::TooLong {
            reason: reason.to_string(),
        },
    };
    refusal.into()
}

pub(super) fn export(args: &ExportArgs) -> CliResult {
    args.output.write(|format| match format {
        ExportFormatArg::Link if args.key.is_some() => Err(ExportRefusal::KeyOption.into()),
        ExportFormatArg::Link => {
            refuse_picture_options(args)?;
            link::print_link(args)
        }
        _ if args.page.page.is_some() => Err(ExportRefusal::PageOption.into()),
        ExportFormatArg::Shiviz => export_history(args, ExportFormat::Shiviz),
        ExportFormatArg::Edn => export_history(args, ExportFormat::Edn),
        ExportFormatArg::Json => export_history(args, ExportFormat::Json),
        ExportFormatArg::Csv => export_history(args, ExportFormat::Csv),
        ExportFormatArg::Cast if args.animate => Err(ExportRefusal::AnimatedCast.into()),
        ExportFormatArg::Cast => export_picture(args, motion::cast),
        ExportFormatArg::Svg if args.animate => export_picture(args, motion::animated_svg),
        ExportFormatArg::Svg => export_picture(args, figure::svg),
    })
}

fn export_picture(
    args: &ExportArgs,
    draw: fn(&Selection, &PictureArgs) -> CliResult<String>,
) -> CliResult {
    let selection = Selection::of(args)?;
    print(&draw(&selection, &args.picture)?);
    Ok(selection.status)
}

/// Returns the preset with the changes of `--set`, and the seed of its run.
fn changed_preset(args: &ExportArgs) -> CliResult<(Arc<Scenario>, Seed)> {
    let scenario = args
        .program
        .apply(&load_story(&args.preset)?, &args.set.values)?;
    let scenario = apply_seed(scenario, args.seed.value.map(Seed))?;
    let seed = args.seed.value.map_or(scenario.seed, Seed);
    Ok((scenario, seed))
}

fn refuse_picture_options(args: &ExportArgs) -> CliResult<()> {
    if args.animate || args.picture != PictureArgs::default() {
        return Err(ExportRefusal::PictureOptions.into());
    }
    Ok(())
}

fn export_history(args: &ExportArgs, format: ExportFormat) -> CliResult {
    refuse_picture_options(args)?;
    if args.key.is_some() && matches!(format, ExportFormat::Shiviz) {
        return Err(ExportRefusal::KeyOption.into());
    }

    let (scenario, seed) = changed_preset(args)?;
    let exported = with_progress_message(&args.preset, &scenario, || {
        ExportedRun::from_scenario(&scenario, seed, format)
    });
    let status = warn_of_early_end(&exported.timeline);

    let key = args.key.as_deref();
    let text = exported
        .text(format, key)
        .map_err(|error| export_error(error, key.unwrap_or_default()))?;
    print(&text);
    Ok(status)
}
