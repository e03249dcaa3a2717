//! What the screen says about the last save of a watched preset.

use laggard_preset::ReportLine;
use laggard_view::{ReloadReport, sentences::ReloadProblem};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum WatchNotice {
    /// The errors of the file, as `laggard check` prints them. They stay until the next good save.
    Mistake(Vec<ReportLine>),
    /// The claims that failed, and the parts of the old run that the new run does not repeat. The
    /// user may close this notice.
    Problems(Vec<String>),
}

impl WatchNotice {
    /// Returns the notice for a reload, or `None` if it had no problems.
    pub(crate) fn of_report(report: &ReloadReport) -> Option<Self> {
        let text = if report.runs_program {
            ReloadProblem::text_beside_program
        } else {
            ReloadProblem::to_string
        };
        let problems: Vec<String> = report.problems.iter().map(text).collect();
        (!problems.is_empty()).then_some(Self::Problems(problems))
    }
}
