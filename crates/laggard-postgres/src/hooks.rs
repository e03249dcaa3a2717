//! The scripts with which Python and Node.js tell the proxy where a statement comes from.

use std::{
    env,
    ffi::OsStr,
    fs::{DirBuilder, File},
    io::{self, Write as _},
    os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _},
    path::{Path, PathBuf},
    process::Command,
};

const NODE_HOOK: &str = "laggard_node.cjs";
const FILES: [(&str, &str); 6] = [
    (NODE_HOOK, include_str!("../hooks/laggard_node.cjs")),
    (
        "laggard_django.py",
        include_str!("../hooks/laggard_django.py"),
    ),
    (
        "laggard_pytest.py",
        include_str!("../hooks/laggard_pytest.py"),
    ),
    (
        "laggard_sites.py",
        include_str!("../hooks/laggard_sites.py"),
    ),
    (
        "laggard_units.py",
        include_str!("../hooks/laggard_units.py"),
    ),
    (
        "sitecustomize.py",
        include_str!("../hooks/sitecustomize.py"),
    ),
];

/// The folder with the scripts.
#[derive(Debug)]
pub(crate) struct Hooks(PathBuf);

impl Hooks {
    pub(crate) fn install(run_folder: &Path) -> io::Result<Self> {
        let folder = run_folder.join("hooks");
        // Whatever the umask is, no other user may change code that this user runs.
        DirBuilder::new().mode(0o755).create(&folder)?;
        DirBuilder::new()
            .mode(0o755)
            .create(folder.join("__pycache__"))?;
        for (name, text) in FILES {
            let mut file = File::options()
                .write(true)
                .create_new(true)
                .mode(0o644)
                .open(folder.join(name))?;
            file.write_all(text.as_bytes())?;
        }
        Ok(Self(folder))
    }

    /// Sets the variables that make `command` and its children load the scripts.
    pub(crate) fn configure(&self, command: &mut Command) {
        command.env("LAGGARD_ROOT", env::current_dir().unwrap_or_default());
        prepend(command, "PYTHONPATH", ":", &self.0);
        prepend(command, "PYTEST_PLUGINS", ",", "laggard_pytest");
        let require = format!("--require={}", self.0.join(NODE_HOOK).display());
        prepend(command, "NODE_OPTIONS", " ", require);
    }
}

/// Adds an item to a list in the environment, and keeps the items that the user has there.
fn prepend(command: &mut Command, name: &str, separator: &str, item: impl AsRef<OsStr>) {
    let mut list = item.as_ref().to_owned();
    if let Some(items) = env::var_os(name).filter(|items| !items.is_empty()) {
        list.push(separator);
        list.push(items);
    }
    command.env(name, list);
}
