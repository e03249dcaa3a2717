//! The errors of this crate.

use std::{io, path::PathBuf};

use thiserror::Error;

/// The reason why the servers did not start.
#[derive(Debug, Error)]
pub enum StartError {
    /// No folder has the programs of a PostgreSQL server.
    #[error(
        "found no PostgreSQL server of version 15 or later\n\
         help: install one with `apt-get install postgresql` or `brew install postgresql@18`,\n\
         or name the folder of `initdb` and `postgres` with --bin"
    )]
    NotInstalled,
    /// The folder that the user named lacks a program.
    #[error(
        "{} has no program `{program}`\nhelp: --bin takes the folder that `pg_config --bindir` prints",
        .folder.display()
    )]
    MissingProgram {
        /// The folder.
        folder: PathBuf,
        /// The name of the program.
        program: &'static str,
    },
    /// The folder that the user named has a version that is too old, or a program that cannot run.
    #[error(
        "the `postgres` in {} does not report a version of 15 or later\n\
         help: name the folder of a newer version with --bin",
        .folder.display()
    )]
    UnsupportedVersion {
        /// The folder.
        folder: PathBuf,
    },
    /// A server ended or did not answer.
    #[error("PostgreSQL did not start. Its log ends with:\n{log}")]
    ServerFailed {
        /// The last lines of the server's log.
        log: String,
    },
    /// Root started the servers, and the user `nobody` cannot run them.
    #[error(
        "{0}\nhelp: PostgreSQL refuses to run as root, so laggard runs it as the user `nobody`,\n\
         who must be able to read its programs and the temporary folder"
    )]
    AsRoot(io::Error),
    /// The SQL that was to run first has failed.
    #[error("the SQL in {} failed:\n{message}", .file.display())]
    Init {
        /// The file with the SQL.
        file: PathBuf,
        /// What `psql` printed.
        message: String,
    },
    /// A setting for the servers cannot be used.
    #[error("--set {setting}: {problem}")]
    Setting {
        /// The setting as the user wrote it.
        setting: String,
        /// What is wrong, and what to write instead.
        problem: &'static str,
    },
    /// A port of the proxy is taken or forbidden.
    #[error("cannot listen on port {port}: {source}\nhelp: choose other ports with --ports")]
    Listen {
        /// The TCP port.
        port: u16,
        /// What the operating system has answered.
        source: io::Error,
    },
    /// The URL of the user's server is wrong. The text never quotes it, because of its password.
    #[error(
        "the URL after --server {0}\n\
         help: write postgresql://USER@HOST:PORT/DATABASE, and put the password into PGPASSWORD"
    )]
    Url(&'static str),
    /// A variable asks libpq for something that laggard cannot do.
    #[error(
        "laggard cannot do what {0} asks of the connection to the server\n\
         help: unset {0} to connect without it"
    )]
    Variable(&'static str),
    /// The user's server cannot be reached, or refuses the login.
    #[error(
        "cannot log in to the server: {0}\nhelp: check the URL after --server, its sslmode, and \
         PGPASSWORD"
    )]
    Login(io::Error),
    /// A server refused a query during the start.
    #[error(transparent)]
    Server(#[from] ServerError),
    /// A file, a socket or a process could not be created.
    #[error("cannot start PostgreSQL: {0}")]
    Io(#[from] io::Error),
}

/// The reason why a request to running servers failed.
#[derive(Debug, Error)]
pub enum ServerError {
    /// The server answered with an error.
    #[error("PostgreSQL says: {0}")]
    Refused(String),
    /// A standby did not replay the log in time.
    #[error("the replica did not catch up within 10 s; a transaction there may block the replay")]
    ReplayTimeout,
    /// The connection to a server failed.
    #[error("lost the connection to PostgreSQL: {0}")]
    Io(#[from] io::Error),
}
