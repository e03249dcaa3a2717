//! The object that `laggard check --format json` prints.

use laggard_preset::problem::DocumentError;
use laggard_report::{CheckedPreset, FailedCheck};
use laggard_run::Outcome;
use serde::Serialize;

use crate::cli::error::CliError;

#[derive(Serialize)]
pub(super) struct CheckJson<'a> {
    pub(super) presets: Vec<PresetJson<'a>>,
    /// A sentence for each term that a lesson uses before another one introduces it.
    pub(super) terms_used_too_early: Vec<String>,
}

#[derive(Serialize)]
pub(super) struct PresetJson<'a> {
    /// The argument that names the preset.
    preset: &'a str,
    result: PresetResult,
    /// The number of checks, including those that hold.
    checks: usize,
    failures: Vec<FailedCheck>,
    warnings: Vec<String>,
    /// The reasons why the preset is invalid.
    errors: Vec<ErrorJson>,
}

#[derive(Serialize)]
#[serde(rename_all = "lowercase")]
enum PresetResult {
    Holds,
    Violated,
    Unknown,
    Invalid,
}

/// A mistake in a preset. It has no line and no column if it concerns the whole file.
#[derive(Default, Serialize)]
struct ErrorJson {
    message: String,
    line: Option<usize>,
    column: Option<usize>,
    help: Option<String>,
}

impl<'a> PresetJson<'a> {
    pub(super) fn checked(preset: &'a str, checked: CheckedPreset) -> Self {
        let result = match checked.outcome {
            Outcome::Holds => PresetResult::Holds,
            Outcome::Violated => PresetResult::Violated,
            Outcome::Unknown => PresetResult::Unknown,
        };
        Self {
            preset,
            result,
            checks: checked.checks,
            failures: checked.failures,
            warnings: checked.warnings,
            errors: Vec::new(),
        }
    }

    pub(super) fn invalid(preset: &'a str, error: &CliError) -> Self {
        let errors = match error {
            CliError::Document { mistakes, .. } => mistakes.iter().map(ErrorJson::new).collect(),
            CliError::Refused(_) | CliError::Terminal(_) => vec![ErrorJson {
                message: error.message(),
                ..ErrorJson::default()
            }],
        };
        Self {
            preset,
            result: PresetResult::Invalid,
            checks: 0,
            failures: Vec::new(),
            warnings: Vec::new(),
            errors,
        }
    }
}

impl ErrorJson {
    fn new(mistake: &DocumentError) -> Self {
        Self {
            message: mistake.message.clone(),
            line: mistake.range.map(|range| range.line),
            column: mistake.range.map(|range| range.column),
            help: mistake.help.clone(),
        }
    }
}
