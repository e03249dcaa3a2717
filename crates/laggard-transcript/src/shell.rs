//! Runs the commands of a page as a reader would: in a shell, with `laggard` on the search path.

use std::{
    env, fs,
    path::{Path, PathBuf},
    process::{Command, Output},
};

use anyhow::{Context as _, Result, ensure};
use tempfile::TempDir;

/// The exit statuses with which `laggard` reports a verdict: holds, violated and unknown.
const VERDICT_STATUSES: [i32; 3] = [0, 1, 3];

/// A temporary folder in which commands run.
pub struct Shell {
    folder: TempDir,
    search_path: String,
    repository: PathBuf,
}

impl Shell {
    /// Creates the folder. Its commands find `program` by its name, and the files of `repository`
    /// by their relative paths.
    ///
    /// # Errors
    ///
    /// Fails if the folder cannot be created, or if `PATH` is not set.
    pub fn new(program: &Path, repository: &Path) -> Result<Self> {
        let program_folder = program.parent().context("the program is in no folder")?;
        Ok(Self {
            folder: tempfile::tempdir()?,
            search_path: format!("{}:{}", program_folder.display(), env::var("PATH")?),
            repository: repository.to_owned(),
        })
    }

    /// Writes a file, and creates its folder if necessary.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be written.
    pub fn add_file(&self, name: &str, contents: impl AsRef<[u8]>) -> Result<()> {
        let path = self.folder.path().join(name);
        if let Some(folder) = path.parent() {
            fs::create_dir_all(folder)?;
        }
        fs::write(path, contents).with_context(|| format!("cannot write {name}"))
    }

    /// Runs one command line and returns its standard output.
    ///
    /// # Errors
    ///
    /// Fails if the command is refused.
    pub fn run(&self, line: &str) -> Result<String> {
        let output = self.start(self.command("sh"), line)?;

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
    ///
    /// The line can call the functions in the file `functions.sh`, if the folder has one.
    ///
    /// # Errors
    ///
    /// Fails if Bash cannot be started, or if the output is not UTF-8.
    pub fn transcribe(&self, line: &str) -> Result<String> {
        let mut bash = self.command("bash");
        bash.args(["-o", "pipefail"])
            .env("BASH_ENV", self.folder.path().join("functions.sh"));
        let output = self.start(bash, line)?;
        let printed = String::from_utf8(output.stdout)?;
        let messages = String::from_utf8(output.stderr)?;
        let mut lines: Vec<String> = printed.lines().map(str::to_owned).collect();
        lines.extend(messages.lines().map(|message| format!("! {message}")));
        if !output.status.success() {
            lines.push(format!("[{}]", output.status));
        }
        Ok(lines.join("\n"))
    }

    fn command(&self, shell: &str) -> Command {
        let mut command = Command::new(shell);
        command
            .current_dir(&self.folder)
            // The settings of the person who runs this must not reach the page.
            .env_clear()
            .env("HOME", self.folder.path())
            .env("PATH", &self.search_path);
        command
    }

    fn start(&self, mut shell: Command, line: &str) -> Result<Output> {
        self.copy_named_files(line)?;
        let output = shell.args(["-c", line]).output();
        output.context("cannot start the shell")
    }

    /// Copies the files of the repository that `line` names, such as `assets/histories/set.edn`.
    fn copy_named_files(&self, line: &str) -> Result<()> {
        for word in line.split([' ', ';']) {
            let source = self.repository.join(word);
            if Path::new(word).is_relative() && source.is_file() {
                self.add_file(word, fs::read(source)?)?;
            }
        }
        Ok(())
    }
}
