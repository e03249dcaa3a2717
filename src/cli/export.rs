//! `laggard export`: writes a run for other programs, to standard output or a file.

mod pictures;

use laggard_lab::export::{ExportFormat, ExportedRun};

use super::{
    args::{ExportArgs, ExportFormatArg, PictureArgs},
    given::{export_error, load_with_seed},
    handout::load_content,
    long_run::with_progress_message,
    output::{CliResult, print_error, write_output},
};
use crate::{classroom::handout::page, terminal::cast::AsciicastVersion};

pub(super) fn export(args: &ExportArgs) -> CliResult {
    let format = match args.format {
        ExportFormatArg::Shiviz => Some(ExportFormat::Shiviz),
        ExportFormatArg::Edn => Some(ExportFormat::Edn),
        ExportFormatArg::Json => Some(ExportFormat::Json),
        ExportFormatArg::Csv => Some(ExportFormat::Csv),
        ExportFormatArg::Html => None,
        ExportFormatArg::Svg => return pictures::export_svg(args),
        ExportFormatArg::Cast => return pictures::export_cast(args, AsciicastVersion::Two),
        ExportFormatArg::Cast3 => return pictures::export_cast(args, AsciicastVersion::Three),
    };
    if args.animate || args.picture != PictureArgs::default() {
        return Err("error: --at, --from, --animate, --size, --view, --theme and --big are for pictures\nhelp: --format svg or cast, or leave them out".into());
    }
    if args.key.is_some() && matches!(format, None | Some(ExportFormat::Shiviz)) {
        let what = if format.is_none() {
            "a page"
        } else {
            "a ShiViz log"
        };
        let help = "leave --key out";
        return Err(format!(
            "error: {what} contains every event, so --key does not apply\nhelp: {help}"
        ));
    }
    let Some(format) = format else {
        let content = load_content(&args.preset, args.seed, &args.page)?;
        return write_output(&page(&content), args.output.as_deref());
    };
    let (scenario, seed) = load_with_seed(&args.preset, args.seed)?;
    let run = with_progress_message(&args.preset, &scenario, || {
        ExportedRun::from_scenario(&scenario, seed, format)
    });
    if laggard_run::is_cut_off(&run.timeline) {
        let end = run.timeline.position().at;
        print_error(&format!(
            "warning: the run is too long, so the export ends at {end}"
        ));
    }
    let key = args.key.as_deref();
    let text = run
        .text(format, key)
        .map_err(|refused| export_error(&refused, key.unwrap_or_default()))?;
    write_output(&text, args.output.as_deref())
}
