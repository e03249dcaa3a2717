//! Finds the programs of PostgreSQL.

use std::{
    env, fs,
    path::{self, Path, PathBuf},
    process::Command,
};

use crate::error::StartError;

const REQUIRED: [&str; 3] = ["postgres", "initdb", "psql"];
const OLDEST_VERSION: u32 = 15;
/// The folders in which Debian, Homebrew and the RPM packages keep a folder for each version, and
/// the start of that folder's name.
const VERSION_FOLDERS: [(&str, &str); 5] = [
    ("/usr/lib/postgresql", ""),
    ("/opt/homebrew/opt", "postgresql@"),
    ("/usr/local/opt", "postgresql@"),
    ("/home/linuxbrew/.linuxbrew/opt", "postgresql@"),
    ("/usr", "pgsql-"),
];

/// An installation of PostgreSQL.
#[derive(Debug, Clone)]
pub struct Programs {
    folder: PathBuf,
}

impl Programs {
    /// Returns the first installation of version 15 or later. It looks on `PATH`, then asks
    /// `pg_config`, and then tries the folders of package managers, the newest version first.
    ///
    /// # Errors
    ///
    /// Returns [`StartError::NotInstalled`] if none of these places has a usable installation.
    pub fn find() -> Result<Self, StartError> {
        let path = env::var_os("PATH").unwrap_or_default();
        let usable = |folder: PathBuf| Self::in_folder(&folder).ok();
        env::split_paths(&path)
            .find_map(usable)
            .or_else(|| usable(pg_config_folder()?))
            .or_else(|| package_folders().into_iter().find_map(usable))
            .ok_or(StartError::NotInstalled)
    }

    /// Returns the installation in this folder.
    ///
    /// # Errors
    ///
    /// Fails if the installation is incomplete, cannot be run, or is older than version 15.
    pub fn in_folder(folder: &Path) -> Result<Self, StartError> {
        // The servers run in another working directory.
        let folder = path::absolute(folder)?;
        for program in REQUIRED {
            if !folder.join(program).is_file() {
                return Err(StartError::MissingProgram { folder, program });
            }
        }

        let output = Command::new(folder.join("postgres"))
            .arg("--version")
            .output()?;
        if is_supported(&String::from_utf8_lossy(&output.stdout)) {
            Ok(Self { folder })
        } else {
            Err(StartError::UnsupportedVersion { folder })
        }
    }

    /// Returns the path of one of the installation's programs.
    pub fn path(&self, name: &str) -> PathBuf {
        self.folder.join(name)
    }

    /// Returns a command for one of the programs. It ignores the user's `PG…` variables, because
    /// they describe other servers.
    pub(crate) fn command(&self, name: &str) -> Command {
        let mut command = Command::new(self.path(name));
        for (variable, _) in env::vars_os() {
            if variable.as_encoded_bytes().starts_with(b"PG") {
                command.env_remove(variable);
            }
        }
        command
    }
}

/// Returns true if a line such as `postgres (PostgreSQL) 15.4` names a version that is new enough.
fn is_supported(line: &str) -> bool {
    let version = line.split_whitespace().nth(2).unwrap_or_default();
    let major: String = version.chars().take_while(char::is_ascii_digit).collect();
    major
        .parse::<u32>()
        .is_ok_and(|major| major >= OLDEST_VERSION)
}

fn pg_config_folder() -> Option<PathBuf> {
    let output = Command::new("pg_config").arg("--bindir").output().ok()?;
    Some(String::from_utf8(output.stdout).ok()?.trim().into())
}

fn package_folders() -> Vec<PathBuf> {
    let mut found = Vec::new();
    for (parent, prefix) in VERSION_FOLDERS {
        let Ok(entries) = fs::read_dir(parent) else {
            continue;
        };
        for entry in entries.flatten() {
            if let Some(name) = entry.file_name().to_str()
                && let Some(version) = name.strip_prefix(prefix)
                && let Ok(version) = version.parse::<u32>()
            {
                found.push((version, entry.path().join("bin")));
            }
        }
    }
    found.sort();
    found.into_iter().rev().map(|(_, folder)| folder).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_from_15_on_are_supported() {
        let accepts = |text| is_supported(&format!("postgres (PostgreSQL) {text}\n"));
        assert!(accepts("15.4 (Debian 15.4-1)"));
        assert!(accepts("19beta1"));
        assert!(!accepts("14.12"));
        assert!(!accepts("9.6.24"));
        assert!(!is_supported(""));
    }
}
