//! Gives each process of somebody else's program a new folder with a copy of its files, and a short
//! list of variables. That works on every system, but only a [`Confinement`] keeps it there.

use std::{
    env, fs, io,
    path::{Path, PathBuf},
    process::{Child, Command},
};

use tempfile::TempDir;

use crate::{confinement::Confinement, interpreter::Interpreter};

/// The variables that a process inherits. Windows cannot start programs without the last three.
const INHERITED: [&str; 8] = [
    "PATH",
    "LANG",
    "LC_ALL",
    "LC_CTYPE",
    "LD_LIBRARY_PATH",
    "COMSPEC",
    "PATHEXT",
    "SYSTEMROOT",
];
/// The variables that name the process's own folder.
const OWN_FOLDER: &[&str] = if cfg!(windows) {
    &["USERPROFILE", "TEMP", "TMP"]
} else {
    &["HOME", "TMPDIR"]
};
/// The variables that name the user. They have a fixed value, because runtimes look for a missing one
/// in files that a confined process cannot read.
const USER_NAME: [&str; 3] = ["USER", "LOGNAME", "USERNAME"];
/// The only folder that can be written in a read-only container.
const SHARED_MEMORY: &str = "/dev/shm";

/// What the processes of a program get.
#[derive(Debug, Clone, Default)]
pub struct Isolation {
    /// The other files of the submission. Their copies keep their places relative to the program.
    pub files: Vec<PathBuf>,
    /// Without it, a process can still reach everything by its full path.
    pub confinement: Option<Confinement>,
}

/// The folder of one process. Dropping it removes the folder.
#[derive(Debug)]
pub(crate) struct OwnFolder {
    root: TempDir,
    /// The copy of the program.
    program: PathBuf,
}

impl Isolation {
    pub(crate) fn is_confined(&self) -> bool {
        self.confinement.is_some()
    }

    /// Makes a folder with copies of `program` and its files.
    pub(crate) fn make_folder(&self, program: &Path) -> io::Result<OwnFolder> {
        let program = with_real_folder(program)?;
        let mut files = vec![program.clone()];
        for file in &self.files {
            files.push(with_real_folder(file)?);
        }
        files.sort();
        files.dedup();
        let has_all = |folder: &&Path| files.iter().all(|file| file.starts_with(folder));
        let common = program.ancestors().skip(1).find(has_all);
        let common = common.ok_or_else(|| io::Error::other("its files are on several drives"))?;

        let root = temporary_folder()?;
        let copy_of = |file: &Path| {
            let relative = file.strip_prefix(common).expect("the folder has all files");
            root.path().join(relative)
        };
        for file in &files {
            let copy = copy_of(file);
            fs::create_dir_all(copy.parent().unwrap_or(&copy))
                .and_then(|()| fs::copy(file, &copy))
                .map_err(|error| {
                    io::Error::other(format!("{} cannot be copied: {error}", file.display()))
                })?;
        }
        let program = copy_of(&program);
        Ok(OwnFolder { root, program })
    }

    /// Starts a process of `program`, which is the path of the original.
    pub(crate) fn spawn(
        &self,
        command: &mut Command,
        program: &Path,
        interpreter: Option<&Interpreter>,
        folder: &OwnFolder,
    ) -> io::Result<Child> {
        let Some(confinement) = self.confinement else {
            return command.spawn();
        };
        let libraries = env::var_os("LD_LIBRARY_PATH").unwrap_or_default();
        let mut readable: Vec<PathBuf> = env::split_paths(&libraries).collect();
        if let Some(interpreter) = interpreter {
            readable.extend(interpreter.installation.iter().cloned());
        }
        // An editable install can put the teacher's own folder among Python's.
        let private = [with_real_folder(program)?, env::current_dir()?];
        readable.retain(|path| {
            let real = path.canonicalize();
            real.is_ok_and(|real| !private.iter().any(|private| private.starts_with(&real)))
        });
        if interpreter.is_none() {
            readable.push(program.into());
        }
        confinement.spawn(command, &readable, folder.root.path())
    }
}

impl OwnFolder {
    pub(crate) fn program(&self) -> &Path {
        &self.program
    }

    pub(crate) fn name(&self) -> String {
        self.root.path().to_string_lossy().into_owned()
    }

    /// Makes `command` start beside the copy of the program, with the short list of variables.
    pub(crate) fn enter(&self, command: &mut Command, interpreter: Option<&Interpreter>) {
        command
            .current_dir(self.program.parent().unwrap_or(self.root.path()))
            .env_clear()
            .envs(OWN_FOLDER.iter().map(|name| (name, self.root.path())))
            .envs(USER_NAME.map(|name| (name, "student")));
        for name in INHERITED {
            command.envs(env::var_os(name).map(|value| (name, value)));
        }
        let user_base = interpreter.and_then(|known| known.user_base.as_ref());
        command.envs(user_base.map(|base| ("PYTHONUSERBASE", base)));
    }
}

/// Returns the names of the user's variables that a process does not inherit.
pub(crate) fn withheld_variables() -> impl Iterator<Item = String> {
    let names = env::vars_os().filter_map(|(name, _)| name.into_string().ok());
    names.filter(|name| !INHERITED.contains(&name.as_str()))
}

/// Resolves the links and `..` in the folder of `file`. The file keeps its name.
fn with_real_folder(file: &Path) -> io::Result<PathBuf> {
    let file = std::path::absolute(file)?;
    let folder = file.parent().unwrap_or(&file).canonicalize()?;
    Ok(folder.join(file.file_name().unwrap_or_default()))
}

fn temporary_folder() -> io::Result<TempDir> {
    let mut builder = tempfile::Builder::new();
    builder.prefix("laggard-");
    #[cfg(unix)]
    builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o700));
    builder.tempdir().or_else(|error| {
        let problem = format!("it needs a temporary folder, which TMPDIR can name: {error}");
        let fallback = builder.tempdir_in(SHARED_MEMORY);
        fallback.map_err(|_| io::Error::other(problem))
    })
}
