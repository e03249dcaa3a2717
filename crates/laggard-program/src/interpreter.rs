//! Finds the real file of an interpreter, and the files that it reads. A command such as `python3`
//! may be a version manager's script, which needs the user's variables and folder.
//!
//! A script's first line is somebody else's text, so it can only choose among the commands in `PATH`.

use std::{
    collections::BTreeMap,
    env,
    fs::File,
    io::{BufRead as _, BufReader, Read as _},
    path::{Path, PathBuf},
    process::{Command, Stdio},
    sync::{LazyLock, Mutex, PoisonError},
};

/// The usual names of Python. On Windows, `python3` may only open the Microsoft Store.
const PYTHON_COMMANDS: &[&[&str]] = if cfg!(windows) {
    &[&["py", "-3"], &["python"], &["python3"]]
} else {
    &[&["python3"], &["python"]]
};

/// Prints the real Python, the base of the user's packages, and all that Python reads. It imports
/// only modules that are already loaded, so no file in the current folder can replace them. The whole
/// prefix is not listed, because a virtual environment can share its folder with the user's files.
const ASK_PYTHON: &str = r#"
import os, site, sys
if sys.version_info < (3, 9):
    sys.exit(1)
paths = [sys.executable, site.getuserbase(), sys.executable, *filter(None, sys.path)]
paths += [os.path.join(sys.prefix, "pyvenv.cfg"), os.path.join(sys.base_prefix, "lib")]
paths.append(os.path.join(sys.base_prefix, "share", "zoneinfo"))
sys.stdout.buffer.write("\0".join(paths).encode("utf-8", "replace"))
"#;

/// Linux reads no more of a script's first line.
const MAX_FIRST_LINE_BYTES: u64 = 256;

/// The way to start an interpreter.
#[derive(Debug, Clone, Default)]
pub(crate) struct Interpreter {
    pub(crate) executable: PathBuf,
    arguments: Vec<String>,
    /// The files and folders of its installation. It is empty unless `PATH` has the interpreter.
    pub(crate) installation: Vec<PathBuf>,
    /// Where `pip install --user` puts packages. Python would look in the program's own home.
    pub(crate) user_base: Option<PathBuf>,
}

/// Returns the first Python in `PATH` whose version is 3.9 or later.
pub(crate) fn python() -> Option<Interpreter> {
    static PYTHON: LazyLock<Option<Interpreter>> = LazyLock::new(|| {
        let mut commands = PYTHON_COMMANDS.iter();
        commands.find_map(|words| Interpreter::of_python(Command::new(words[0]).args(&words[1..])))
    });
    PYTHON.clone()
}

impl Interpreter {
    /// Returns the interpreter that the first line of a script names, or `None` for any other file.
    pub(crate) fn of_script(path: &Path) -> Option<Self> {
        let mut line = String::new();
        let start = File::open(path).ok()?.take(MAX_FIRST_LINE_BYTES);
        BufReader::new(start).read_line(&mut line).ok()?;
        let mut words = line.strip_prefix("#!")?.split_whitespace();
        let mut command = words.next()?;
        if command.ends_with("/env") {
            command = words.find(|word| *word != "-S")?;
        }
        let interpreter = Self::installed(Path::new(command)).unwrap_or_else(|| Self {
            executable: command.into(),
            ..Self::default()
        });
        Some(Self {
            arguments: words.map(str::to_owned).collect(),
            ..interpreter
        })
    }

    pub(crate) fn command(&self) -> Command {
        let mut command = Command::new(&self.executable);
        command.args(&self.arguments);
        command
    }

    /// Returns the interpreter that `command` starts, if `PATH` has it. Each is asked only once.
    fn installed(command: &Path) -> Option<Self> {
        static KNOWN: Mutex<BTreeMap<PathBuf, Option<Interpreter>>> = Mutex::new(BTreeMap::new());

        let name = command.file_name()?.to_str()?;
        let file = env::split_paths(&env::var_os("PATH")?)
            .filter(|folder| folder.is_absolute())
            .map(|folder| folder.join(name))
            .find(|file| file.is_file() && (command == name || command == file))?;
        let ask = |file: &PathBuf| match name.trim_end_matches(|c| matches!(c, '0'..='9' | '.')) {
            "python" => Self::of_python(&mut Command::new(file)),
            "node" | "nodejs" => {
                let real = output_of(Command::new(file).args(["-p", "process.execPath"]))?;
                Self::of_file(Path::new(real.trim_end()))
            }
            "java" => Self::of_java(file),
            _ => Self::of_file(file),
        };
        let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
        known.entry(file).or_insert_with_key(ask).clone()
    }

    fn of_python(command: &mut Command) -> Option<Self> {
        let output = output_of(command.args(["-E", "-c", ASK_PYTHON]))?;
        let mut paths = output.split('\0').map(PathBuf::from);
        Some(Self {
            executable: paths.next()?,
            user_base: paths.next(),
            installation: paths.collect(),
            arguments: Vec::new(),
        })
    }

    /// A JDK also has the folder `conf`. conda puts a JDK below its own `lib`, whose libraries the
    /// JDK needs.
    fn of_java(file: &Path) -> Option<Self> {
        let mut java = Self::of_file(file)?;
        let real = file.canonicalize().ok()?;
        let outer = beside_bin(file, "lib").and_then(|lib| lib.canonicalize().ok());
        java.installation.extend(beside_bin(&real, "conf"));
        java.installation
            .extend(outer.filter(|lib| real.starts_with(lib)));
        Some(java)
    }

    /// Takes an installation to have the folders `bin` and `lib`.
    fn of_file(file: &Path) -> Option<Self> {
        let real = file.canonicalize().ok()?;
        let lib = beside_bin(&real, "lib");
        Some(Self {
            executable: file.into(),
            installation: lib.into_iter().chain([real]).collect(),
            ..Self::default()
        })
    }
}

/// Returns the folder `name` of the installation whose `bin` has `file`.
fn beside_bin(file: &Path, name: &str) -> Option<PathBuf> {
    let bin = file.parent().filter(|folder| folder.ends_with("bin"))?;
    Some(bin.with_file_name(name))
}

fn output_of(command: &mut Command) -> Option<String> {
    let output = command.stdin(Stdio::null()).output().ok()?;
    let text = String::from_utf8(output.stdout).ok()?;
    output.status.success().then_some(text)
}
