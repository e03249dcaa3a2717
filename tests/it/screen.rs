//! Tests the real program in a pseudo-terminal, for what needs a process: signals, the terminal's
//! modes, the environment, files and servers. `crates/laggard-screen/src/tui/tests` has the other tests of the screen.
//!
//! On a busy machine any time may pass between two keys. So a test pauses the clock before it acts
//! on a run, and waits only for what then stays on the screen.

mod class;
mod first_minute;
mod full_disk;
mod game;
mod guest;
mod kills;
mod lessons;
mod many_runs;
mod noise;
mod options;
mod pictures;
mod quitting;
mod served;
mod sessions;
mod watch;

use std::{fs, path::PathBuf};

use portable_pty::CommandBuilder;
use tempfile::TempDir;

use crate::{
    binary::LAGGARD,
    support::pty::{Pty, Terminal},
};

/// The working directory of one test's programs. It also holds their state and configuration.
struct Home(TempDir);

impl Home {
    fn new() -> Self {
        Self(TempDir::new().expect("a folder"))
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    /// Writes a file, and creates its folder if necessary.
    fn write(&self, name: &str, contents: impl AsRef<[u8]>) {
        let path = self.path(name);
        fs::create_dir_all(path.parent().expect("a folder")).expect("a folder");
        fs::write(path, contents).expect("a file");
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).unwrap_or_else(|error| panic!("{name}: {error}"))
    }

    /// Returns the names of the files in a folder, in alphabetical order.
    fn files(&self, folder: &str) -> Vec<String> {
        let mut names = Vec::new();
        for entry in fs::read_dir(self.path(folder)).expect("a folder") {
            let entry = entry.expect("an entry");
            if entry.path().is_file() {
                names.push(entry.file_name().to_string_lossy().into_owned());
            }
        }
        names.sort();
        names
    }

    fn program(&self, program: &str, arguments: &[&str]) -> CommandBuilder {
        let mut command = CommandBuilder::new(program);
        command.args(arguments);
        command.cwd(self.0.path());
        command.env("TERM", "xterm-256color");
        command.env("LC_ALL", "C.UTF-8");
        command.env("PS1", "ready> ");
        command.env("HOME", self.0.path());
        command.env("XDG_STATE_HOME", self.path("state"));
        command.env("XDG_CONFIG_HOME", self.path("config"));
        for name in ["NO_COLOR", "COLORTERM", "COLORFGBG", "ENV"] {
            command.env_remove(name);
        }
        command
    }

    fn command(&self, arguments: &[&str]) -> CommandBuilder {
        self.program(LAGGARD, arguments)
    }

    /// Returns the command that runs the program after `limits`, a line of shell commands.
    fn limited_command(&self, limits: &str, arguments: &[&str]) -> CommandBuilder {
        let script = format!("{limits}; exec \"$@\"");
        let mut command = self.program("sh", &["-c", &script, "sh", LAGGARD]);
        command.args(arguments);
        command
    }

    /// Starts the program without a shell, and waits for its first frame.
    fn start(&self, arguments: &[&str]) -> Pty {
        start(self.command(arguments))
    }

    /// Starts the program from a shell with job control, and waits for its first frame.
    fn start_in_shell(&self, line: &str) -> Pty {
        // A line editor would change the terminal's modes, which the tests compare.
        let shell = self.program("sh", &["+o", "emacs", "+o", "vi", "-i"]);
        let mut pty = Pty::start(shell, 80, 24);
        pty.wait_text("ready>");
        pty.send(format!("{line}\n"));
        pty.wait("the first frame", has_frame);
        pty
    }
}

/// Runs `command` in an 80×24 terminal, and waits for its first frame.
#[track_caller]
fn start(command: CommandBuilder) -> Pty {
    let pty = Pty::start(command, 80, 24);
    pty.wait("the first frame", has_frame);
    pty
}

/// Returns true once a whole frame has been written.
fn has_frame(terminal: &Terminal) -> bool {
    terminal.alternate() && terminal.printed().contains("\x1b[?2026l")
}

fn shows(terminal: &Terminal, words: &[&str]) -> bool {
    let text = terminal.text();
    words.iter().all(|word| text.contains(word))
}

/// Waits until a program with a paused clock has handled every key typed so far. It sends two
/// unbound keys and waits for their responses, one of which cannot be left over from before.
#[track_caller]
fn answered(pty: &mut Pty) {
    for key in ["é", "ß"] {
        pty.send(key);
        pty.wait_text(&format!("{key} does nothing here"));
    }
}

/// Presses `q`, and checks the exit status and that the terminal is restored.
#[track_caller]
fn quit(pty: &mut Pty) {
    pty.send("q");
    assert_eq!(pty.wait_exit(), 0);
    pty.assert_restored();
}
