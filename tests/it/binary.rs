//! Starts the compiled program, without the variables of the developer's shell that change its output.

use std::{
    ffi::OsStr,
    process::{self, Output, Stdio},
};

use assert_cmd::Command;

/// The path of the program, for a test that starts it from a shell or in a pseudo-terminal.
pub(crate) const LAGGARD: &str = env!("CARGO_BIN_EXE_laggard");

/// Returns the command `laggard ARGUMENTS`, which a method of [`RunToEnd`] runs.
pub(crate) fn laggard(arguments: impl IntoIterator<Item = impl AsRef<OsStr>>) -> Command {
    let mut command = Command::from_std(raw_command());
    command.args(arguments);
    command
}

/// Returns the command for a test that talks to the running program, or redirects its streams.
pub(crate) fn raw_command() -> process::Command {
    let mut command = process::Command::new(LAGGARD);
    command
        .stdin(Stdio::null())
        .env_remove("NO_COLOR")
        .env("LAGGARD_PAGE", "")
        .env("RUST_BACKTRACE", "0");
    command
}

/// Returns the option that lets `grade` run a folder of programs on a system that cannot confine them.
pub(crate) fn unconfined_if_needed() -> Option<&'static str> {
    let confinement = laggard_program::Confinement::of_this_system();
    confinement.is_none().then_some("--unconfined")
}

/// Removes the warning with which a report says what this system cannot deny to programs.
pub(crate) fn without_confinement_warning(report: &str) -> String {
    let warning = regex_lite::Regex::new(r"(\n\n)?warning: programs were [^\n]*(\n)?");
    let warning = warning.expect("a pattern");
    let replace = |found: &regex_lite::Captures<'_>| found.get(1).map_or("", |_| "\n");
    warning.replace_all(report, replace).into_owned()
}

/// The error message of a command that has exited with status 2.
#[derive(Debug)]
pub(crate) struct Refusal(pub(crate) String);

/// Runs a command, and waits for its end.
pub(crate) trait RunToEnd {
    /// Returns the exit status and both streams, and checks nothing.
    fn finish(&mut self) -> Output;

    /// Returns the standard output of a command that must succeed.
    fn printed(&mut self) -> String;

    /// Returns the standard output of a command that must exit with `status`, and must print
    /// nothing to standard error.
    fn printed_cleanly(&mut self, status: i32) -> String;

    /// Returns the error message of a command that must exit with status 2 and print no result.
    fn refusal(&mut self) -> String;

    /// Returns the standard output of a command that must be refused, or exit with one of `statuses`.
    fn printed_or_refusal(&mut self, statuses: &[i32]) -> Result<String, Refusal>;
}

impl RunToEnd for Command {
    #[track_caller]
    fn finish(&mut self) -> Output {
        self.output().expect("the program starts")
    }

    #[track_caller]
    fn printed(&mut self) -> String {
        text(&self.assert().success().get_output().stdout)
    }

    #[track_caller]
    fn printed_cleanly(&mut self, status: i32) -> String {
        text(&self.assert().code(status).stderr("").get_output().stdout)
    }

    #[track_caller]
    fn refusal(&mut self) -> String {
        let message = text(&self.assert().code(2).stdout("").get_output().stderr);
        assert!(message.starts_with("error: "), "{message}");
        assert!(!message.contains("panicked"), "{message}");
        message
    }

    #[track_caller]
    fn printed_or_refusal(&mut self, statuses: &[i32]) -> Result<String, Refusal> {
        let output = self.finish();
        match output.status.code() {
            Some(2) => Err(Refusal(text(&output.stderr))),
            Some(status) if statuses.contains(&status) => Ok(text(&output.stdout)),
            _ => panic!("{self:?} ends with {output:?}"),
        }
    }
}

fn text(bytes: &[u8]) -> String {
    str::from_utf8(bytes).expect("UTF-8").to_owned()
}
