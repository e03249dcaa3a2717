//! Finds out how to start a file. A Python file runs inside our runner, and any other file is
//! started as it is.

use std::{
    fmt,
    fs::{self, File},
    io::{self, Read as _},
    path::{self, Path, PathBuf},
    process::{Command, Stdio},
    sync::LazyLock,
};

use laggard_sim::protocol::program::ProgramCall;
use laggard_support::{
    encoding::{EncodingError, decode},
    files::{has_extension, is_pattern, protect_input},
};
use thiserror::Error;

use crate::encoding::Encoding;

const START: &str = include_str!("runner/start.py");
/// The names and the texts of the runner's modules. Each imports only earlier ones.
const MODULES: [[&str; 2]; 6] = [
    ["laggard_call", include_str!("runner/call.py")],
    ["laggard_library", include_str!("runner/library.py")],
    ["laggard_saving", include_str!("runner/saving.py")],
    ["laggard_source", include_str!("runner/source.py")],
    ["laggard_debugging", include_str!("runner/debugging.py")],
    ["laggard_runner", include_str!("runner.py")],
];
/// The largest Python file, in bytes.
const MAX_SOURCE_BYTES: u64 = 1_000_000;

/// A program and its first arguments.
type CommandWords = &'static [&'static str];

/// The usual names of Python. On Windows, `python3` may only open the Microsoft Store.
const PYTHON_COMMANDS: &[CommandWords] = if cfg!(windows) {
    &[&["py", "-3"], &["python"], &["python3"]]
} else {
    &[&["python3"], &["python"]]
};

const HOW_TO_INSTALL: &str = if cfg!(windows) {
    "install it from python.org, or with `winget install Python.Python.3.13`"
} else if cfg!(target_os = "macos") {
    "install it from python.org, or with `xcode-select --install`"
} else {
    "install your system's package for it, for example with `sudo apt install python3`"
};

static PYTHON: LazyLock<Option<CommandWords>> =
    LazyLock::new(|| PYTHON_COMMANDS.iter().copied().find(is_recent_python));

/// The reason why a file cannot be used as a program.
#[derive(Debug, Error)]
pub enum LoadError {
    /// The file does not exist.
    Missing(PathBuf),
    /// The file cannot be read.
    Unreadable {
        /// The file.
        path: PathBuf,
        /// The error of the system.
        source: io::Error,
    },
    /// The path is a folder, a device or a pattern with a wildcard.
    NotAFile(PathBuf),
    /// A Python file is too large.
    TooLarge(PathBuf),
    /// A Python file has another encoding.
    NotUtf8(PathBuf),
    /// No Python 3.9 or later is installed.
    NoPython,
}

impl LoadError {
    /// Returns what is wrong, in one line.
    pub fn problem(&self) -> String {
        match self {
            Self::Missing(path) => format!("there is no file {}", path.display()),
            Self::Unreadable { path, source } => {
                format!("{} cannot be read: {source}", path.display())
            }
            Self::NotAFile(path) => format!("{} is not a file", path.display()),
            Self::TooLarge(path) => format!(
                "{} is larger than 1 MB, which is too large for a replica",
                path.display()
            ),
            Self::NotUtf8(path) => format!("{} is not UTF-8 text", path.display()),
            Self::NoPython => "a .py program needs Python 3.9 or later, but none was found".into(),
        }
    }

    /// Returns what the user can do about it.
    pub fn help(&self) -> Option<&'static str> {
        match self {
            Self::Missing(_) => Some("`laggard new replica.py` writes a template"),
            Self::NotAFile(_) => Some("name one program, such as replica.py"),
            Self::NotUtf8(_) => Some(EncodingError::HELP),
            Self::NoPython => Some(HOW_TO_INSTALL),
            Self::Unreadable { .. } | Self::TooLarge(_) => None,
        }
    }
}

impl fmt::Display for LoadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.problem())?;
        self.help()
            .map_or(Ok(()), |help| write!(f, "\nhelp: {help}"))
    }
}

/// The way to start the processes of one program.
#[derive(Debug)]
pub(crate) enum Launcher {
    /// The runner gets the file's text, so that saving the file does not change a run.
    Python {
        python: CommandWords,
        greeting: serde_json::Value,
    },
    Executable(PathBuf),
}

/// Returns true if the name of `path` ends in `.py`, in any case.
pub fn is_python_file(path: &Path) -> bool {
    has_extension(path, &["py"])
}

impl Launcher {
    pub(crate) fn of(path: &Path) -> Result<Self, LoadError> {
        let unreadable = |source: io::Error| match source.kind() {
            _ if is_pattern(path) => LoadError::NotAFile(path.into()),
            io::ErrorKind::NotFound => LoadError::Missing(path.into()),
            _ => LoadError::Unreadable {
                path: path.into(),
                source,
            },
        };
        if !fs::metadata(path).map_err(unreadable)?.is_file() {
            return Err(LoadError::NotAFile(path.into()));
        }
        protect_input(path);
        // A bare name would be searched in `PATH`.
        let absolute = path::absolute(path).map_err(unreadable)?;
        if !is_python_file(path) {
            return Ok(Self::Executable(absolute));
        }

        let mut bytes = Vec::new();
        let mut file = File::open(path).map_err(unreadable)?.take(MAX_SOURCE_BYTES);
        file.read_to_end(&mut bytes).map_err(unreadable)?;
        if file.limit() == 0 {
            return Err(LoadError::TooLarge(path.into()));
        }
        let text = decode(&bytes).map_err(|_| LoadError::NotUtf8(path.into()))?;
        let greeting = serde_json::json!({
            "path": absolute.to_string_lossy(),
            "source": text,
            "modules": MODULES,
            "clock_start": ProgramCall::CLOCK_START,
            "has_texts": true,
        });
        Ok(Self::Python {
            python: PYTHON.ok_or(LoadError::NoPython)?,
            greeting,
        })
    }

    pub(crate) fn command(&self) -> Command {
        match self {
            Self::Executable(path) => Command::new(path),
            Self::Python { python, .. } => {
                let mut command = command_of(python);
                // The order of a set of texts depends on the seed of their hashes.
                command
                    .args(["-B", "-c", START])
                    .env("PYTHONHASHSEED", "0")
                    .env("TZ", "UTC0")
                    .env_remove("PYTHONOPTIMIZE")
                    .env_remove("PYTHONWARNINGS");
                command
            }
        }
    }

    pub(crate) fn encoding(&self) -> Encoding {
        match self {
            Self::Python { .. } => Encoding::Frames,
            Self::Executable(_) => Encoding::JsonLines,
        }
    }

    /// Returns the line that a new process must answer before its first call.
    pub(crate) fn greeting(&self) -> Option<String> {
        match self {
            Self::Python { greeting, .. } => Some(format!("{greeting}\n")),
            Self::Executable(_) => None,
        }
    }

    pub(crate) fn omit_texts(&mut self) {
        if let Self::Python { greeting, .. } = self {
            greeting["has_texts"] = false.into();
        }
    }
}

fn command_of(words: CommandWords) -> Command {
    let mut command = Command::new(words[0]);
    command.args(&words[1..]);
    command
}

fn is_recent_python(words: &CommandWords) -> bool {
    command_of(words)
        .args([
            "-S",
            "-c",
            "import sys; sys.exit(sys.version_info < (3, 9))",
        ])
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .status()
        .is_ok_and(|status| status.success())
}
