//! Runs the commands of the docs as a reader would: in a shell, with `laggard` on the search path.

use std::{
    env, fs,
    path::Path,
    process::{Command, Output},
};

use anyhow::{Context as _, Result, ensure};
use tempfile::TempDir;

use crate::{
    repository::{root, write},
    stand_in,
};

/// The exit statuses with which `laggard` reports a verdict: holds, violated and unknown.
const VERDICT_STATUSES: [i32; 3] = [0, 1, 3];

/// A temporary folder in which commands run.
pub(super) struct Shell {
    folder: TempDir,
}

impl Shell {
    /// Creates the folder, which holds a stand-in for `laggard`.
    pub(super) fn new() -> Result<Self> {
        let (folder, _) = stand_in::link()?;
        Ok(Self { folder })
    }

    pub(super) fn add_file(&self, name: &str, text: &str) -> Result<()> {
        write(&self.folder.path().join(name), text)
    }

    /// Runs one command line and returns its standard output. Fails if the command is refused.
    pub(super) fn run(&self, line: &str) -> Result<String> {
        let output = self.start(&mut Command::new("sh"), line)?;

        // A pipe hides the exit status of its first command, so look at the messages too.
        let messages = String::from_utf8_lossy(&output.stderr);
        let has_verdict = output
            .status
            .code()
            .is_some_and(|status| VERDICT_STATUSES.contains(&status));
        ensure!(
            has_verdict && !messages.contains("error:"),
            "`{line}` failed:\n{messages}"
        );
        Ok(String::from_utf8(output.stdout)?)
    }

    /// Runs one command line. Returns its standard output, then its standard error with `! ` before
    /// each line, and then its exit status unless that is 0. A pipe hides no failure.
    pub(super) fn transcribe(&self, line: &str) -> Result<String> {
        let output = self.start(Command::new("bash").args(["-o", "pipefail"]), line)?;
        let printed = String::from_utf8(output.stdout)?;
        let messages = String::from_utf8(output.stderr)?;
        let mut lines: Vec<String> = printed.lines().map(str::to_owned).collect();
        lines.extend(messages.lines().map(|message| format!("! {message}")));
        if !output.status.success() {
            lines.push(format!("[{}]", output.status));
        }
        Ok(lines.join("\n"))
    }

    fn start(&self, shell: &mut Command, line: &str) -> Result<Output> {
        self.copy_named_files(line)?;

        let folder = self.folder.path();
        shell
            .args(["-c", line])
            .current_dir(folder)
            // The settings of the person who runs xtask must not reach the docs.
            .env_clear()
            .env("HOME", folder)
            .env(
                "PATH",
                format!("{}:{}", folder.display(), env::var("PATH")?),
            )
            .output()
            .context("cannot start the shell")
    }

    /// Copies the files of the repository that `line` names, such as `assets/histories/set.edn`.
    fn copy_named_files(&self, line: &str) -> Result<()> {
        for word in line.split(' ') {
            let source = root().join(word);
            if Path::new(word).is_relative() && source.is_file() {
                write(&self.folder.path().join(word), fs::read(source)?)?;
            }
        }
        Ok(())
    }
}
