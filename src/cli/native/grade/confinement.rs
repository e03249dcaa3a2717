//! Decides how the programs are confined. A class is never run with the teacher's rights unless she
//! asks for that, and whatever a program can still do is said in the report.

use laggard_program::{Confinement, is_read_only_container};
use laggard_support::{files::is_pattern, text::join};

use crate::cli::native::args::GradeArgs;

const UNCONFINED: &str =
    "warning: programs were not confined, so they could use your files and the network";
const IN_CONTAINER: &str =
    "warning: programs were confined only by the container, so they could read each other's files";

#[derive(Debug, thiserror::Error)]
#[error(
    "this system cannot confine programs, so they could read and change your files\n\
     help: grade on Linux with Landlock or in a read-only container, or add --unconfined if you trust every submission"
)]
pub(super) struct CannotConfine;

/// Returns the confinement, with the report's warning if it is not complete.
pub(super) fn choose_confinement(
    args: &GradeArgs,
) -> Result<(Option<Confinement>, Option<String>), CannotConfine> {
    let is_single_file =
        matches!(&args.submissions[..], [only] if !only.is_dir() && !is_pattern(only));
    let warning = match Confinement::of_this_system() {
        _ if args.unconfined => UNCONFINED,
        Some(confinement) => return Ok((Some(confinement), warning_of_gaps(confinement))),
        None if is_read_only_container() => IN_CONTAINER,
        None if is_single_file => UNCONFINED,
        None => return Err(CannotConfine),
    };
    Ok((None, Some(warning.to_owned())))
}

fn warning_of_gaps(confinement: Confinement) -> Option<String> {
    let gaps = confinement.gaps();
    (!gaps.is_empty()).then(|| {
        format!(
            "warning: programs were confined, but this version of Linux lets them {}",
            join(gaps, ", ")
        )
    })
}
