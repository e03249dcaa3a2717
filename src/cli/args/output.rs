//! The options `--format` and `-o`, which every command with a result shares.

use std::path::{Path, PathBuf};

use clap::ValueEnum;
use laggard_support::{
    files::has_extension,
    text::{join, quoted},
};

use crate::cli::{error::CliResult, output::redirect};

/// The extensions that differ from the name of their format.
const EXTENSIONS: [(&str, &[&str]); 4] = [
    ("json", &["jsonl", "ndjson"]),
    ("markdown", &["md"]),
    ("html", &["htm"]),
    ("moodle", &["xml"]),
];
/// The extensions that suit any format.
const PLAIN_EXTENSIONS: [&str; 4] = ["", "txt", "log", "out"];

#[derive(Debug, clap::Args)]
pub(crate) struct OutputFileArg {
    /// Write the result to this file; - is standard output
    #[arg(short, long, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
}

// `F` lists the formats of one command, with its default first.
#[derive(Debug, clap::Args)]
pub(crate) struct OutputArgs<F: ValueEnum + Send + Sync + 'static = ReportFormat> {
    /// The format of the result [default: what the extension of -o implies, or else the first]
    #[arg(long, value_enum, ignore_case = true)]
    format: Option<F>,
    #[command(flatten)]
    pub(crate) file: OutputFileArg,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum ReportFormat {
    Text,
    Json,
}

#[derive(Debug, thiserror::Error)]
#[error(
    "the extension of {} implies no format of this command\nhelp: change it, or add --format with one of {formats}",
    quoted(&.path.to_string_lossy())
)]
pub(crate) struct UnknownExtension {
    path: PathBuf,
    formats: String,
}

impl OutputFileArg {
    /// Returns the file, unless the option is missing or names standard output.
    pub(crate) fn path(&self) -> Option<&Path> {
        self.output
            .as_deref()
            .filter(|path| *path != Path::new("-"))
    }
}

impl<F: ValueEnum + Send + Sync + 'static> OutputArgs<F> {
    /// Returns the format that `--format` names, or else the one that the file's extension implies.
    pub(crate) fn chosen_format(&self) -> Result<Option<F>, UnknownExtension> {
        let path = match self.file.path() {
            Some(path) if self.format.is_none() && !has_extension(path, &PLAIN_EXTENSIONS) => path,
            _ => return Ok(self.format.clone()),
        };
        let extension = path.extension().unwrap_or_default().to_string_lossy();
        let other_name = EXTENSIONS
            .iter()
            .find(|(_, extensions)| has_extension(path, extensions));
        if let Ok(format) = F::from_str(other_name.map_or(&*extension, |(name, _)| name), true) {
            return Ok(Some(format));
        }
        let formats = F::value_variants().iter().filter_map(F::to_possible_value);
        Err(UnknownExtension {
            path: path.to_owned(),
            formats: join(formats.map(|format| format.get_name().to_owned()), ", "),
        })
    }

    /// Calls `command` with the format, and sends what it prints to the file, if there is one.
    pub(in crate::cli) fn write(&self, command: impl FnOnce(F) -> CliResult) -> CliResult {
        let format = self
            .chosen_format()?
            .unwrap_or_else(|| F::value_variants()[0].clone());
        redirect(self.file.path(), || command(format))
    }
}
