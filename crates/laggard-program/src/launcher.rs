//! Finds out how to start a file. A Python file runs inside our runner, and any other file is
//! started as it is.

use std::{
    fmt,
    fs::{self, File},
    io::{self, Read as _},
    path::{self, Path, PathBuf},
    process::{Child, Command, Stdio},
};

use laggard_sim::protocol::program::ProgramCall;
use laggard_support::{
    encoding::{EncodingError, decode},
    files::{has_extension, is_pattern, protect_input},
};
use thiserror::Error;

use crate::{
    encoding::Encoding,
    interpreter::{Interpreter, python},
    isolation::{Isolation, OwnFolder},
};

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

const HOW_TO_INSTALL: &str = if cfg!(windows) {
    "install it from python.org, or with `winget install Python.Python.3.15`"
} else if cfg!(target_os = "macos") {
    "install it from python.org, or with `xcode-select --install`"
} else {
    "install your system's package for it, for example with `sudo apt install python3`"
};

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
pub(crate) struct Launcher {
    /// The absolute path of the program.
    path: PathBuf,
    /// What the runner gets if this is a Python file. It has the file's text, so that saving the
    /// file does not change a run.
    greeting: Option<serde_json::Value>,
    /// It is `None` if the system starts the file as it is.
    interpreter: Option<Interpreter>,
    isolation: Option<Isolation>,
}

/// A new process, whose three streams are pipes.
pub(crate) struct Launched {
    pub(crate) child: Child,
    /// The line that the process must answer before its first call.
    pub(crate) greeting: Option<String>,
    pub(crate) folder: Option<OwnFolder>,
}

/// The reason why a process has not started.
pub(crate) enum LaunchError {
    /// Its folder could not be made.
    Folder(io::Error),
    Spawn(io::Error),
}

/// Returns true if the name of `path` ends in `.py`, in any case.
pub fn is_python_file(path: &Path) -> bool {
    has_extension(path, &["py"])
}

impl Launcher {
    pub(crate) fn of(path: &Path, isolation: Option<Isolation>) -> Result<Self, LoadError> {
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
            let is_confined = isolation.as_ref().is_some_and(Isolation::is_confined);
            return Ok(Self {
                interpreter: is_confined.then(|| Interpreter::of_script(path)).flatten(),
                path: absolute,
                greeting: None,
                isolation,
            });
        }

        let mut bytes = Vec::new();
        let mut file = File::open(path).map_err(unreadable)?.take(MAX_SOURCE_BYTES);
        file.read_to_end(&mut bytes).map_err(unreadable)?;
        if file.limit() == 0 {
            return Err(LoadError::TooLarge(path.into()));
        }
        let text = decode(&bytes).map_err(|_| LoadError::NotUtf8(path.into()))?;
        let greeting = serde_json::json!({
            "source": text,
            "modules": MODULES,
            "clock_start": ProgramCall::CLOCK_START,
            "has_texts": true,
        });
        Ok(Self {
            path: absolute,
            greeting: Some(greeting),
            interpreter: Some(python().ok_or(LoadError::NoPython)?),
            isolation,
        })
    }

    pub(crate) fn launch(&self) -> Result<Launched, LaunchError> {
        let isolation = self.isolation.as_ref();
        let folder = isolation
            .map(|isolation| isolation.make_folder(&self.path))
            .transpose()
            .map_err(LaunchError::Folder)?;
        let path = folder.as_ref().map_or(&*self.path, OwnFolder::program);

        // A compiled program is not started from its copy, because temporary folders often forbid that.
        let mut command = self
            .interpreter
            .as_ref()
            .map_or_else(|| Command::new(&self.path), Interpreter::command);
        if let Some(folder) = &folder {
            folder.enter(&mut command, self.interpreter.as_ref());
        }
        if self.is_python() {
            // The order of a set of texts depends on the seed of their hashes.
            command
                .args(["-B", "-c", START])
                .env("PYTHONHASHSEED", "0")
                .env("TZ", "UTC0")
                .env_remove("PYTHONOPTIMIZE")
                .env_remove("PYTHONWARNINGS");
        } else if self.interpreter.is_some() {
            command.arg(path);
        }
        command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);

        let greeting = self.greeting.clone().map(|mut greeting| {
            greeting["path"] = path.to_string_lossy().into();
            format!("{greeting}\n")
        });
        let child = match isolation.zip(folder.as_ref()) {
            Some((isolation, folder)) => {
                isolation.spawn(&mut command, &self.path, self.interpreter.as_ref(), folder)
            }
            None => command.spawn(),
        };
        Ok(Launched {
            child: child.map_err(LaunchError::Spawn)?,
            greeting,
            folder,
        })
    }

    pub(crate) fn is_python(&self) -> bool {
        self.greeting.is_some()
    }

    pub(crate) fn encoding(&self) -> Encoding {
        if self.is_python() {
            Encoding::Frames
        } else {
            Encoding::JsonLines
        }
    }

    pub(crate) fn omit_texts(&mut self) {
        if let Some(greeting) = &mut self.greeting {
            greeting["has_texts"] = false.into();
        }
    }
}
