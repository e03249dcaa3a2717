//! The PostgreSQL servers: their folders, settings and processes.

use std::{
    fs::{self, File},
    io,
    path::{Path, PathBuf},
    process::{Command, Stdio},
    thread,
};

use laggard_process::{Process, postgres_remains::DATA_FOLDER, run_unprivileged};
use rustix::process::{Signal, geteuid};

use super::programs::Programs;
use crate::{error::StartError, folder::RunFolder};

/// The superuser, and also the name of the first database.
pub(crate) const SUPERUSER: &str = "postgres";
/// The name of the socket inside a server's folder, which follows from the default port.
const SOCKET: &str = ".s.PGSQL.5432";
/// A database that does not exist. Only a login there is asked for the role's own password.
pub(super) const PASSWORD_CHECK_DATABASE: &str = "laggard_password_check";
/// The locales for the databases, the most usual first. The machine may lack both.
const LOCALES: [&str; 2] = ["en_us.utf8", "c.utf8"];
/// The beginnings of the settings on which the privacy of the servers and the replication depend.
const RESERVED_SETTINGS: [&str; 11] = [
    "config_file",
    "data_directory",
    "hba_file",
    "hot_standby",
    "listen_addresses",
    "port",
    "primary_",
    "recovery_",
    "unix_socket_",
    "wal_receiver_",
    "wal_sender_",
];

const SETTINGS: [&str; 15] = [
    // The servers listen only on the sockets in their private folders.
    "listen_addresses=",
    // The data is thrown away at the end.
    "fsync=off",
    "full_page_writes=off",
    "wal_init_zero=off",
    "shared_buffers=32MB",
    "dynamic_shared_memory_type=mmap",
    // Automatic statistics would count as commits, and could give the two standbys different plans.
    "autovacuum=off",
    // The gate may hold the stream for hours.
    "wal_sender_timeout=0",
    "wal_receiver_timeout=0",
    "wal_retrieve_retry_interval=20ms",
    "hot_standby_feedback=on",
    // A reader that blocks the replay is cancelled before our own wait for the replay gives up.
    "max_standby_streaming_delay=5s",
    // Test suites empty hundreds of tables in one transaction.
    "max_locks_per_transaction=512",
    "max_connections=200",
    "max_prepared_transactions=20",
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Server {
    Primary,
    /// The standby behind the gate.
    Held,
    /// The standby that shows what a replica without lag would answer.
    Fresh,
    /// The standby at which reads are repeated.
    Stepped,
}

impl Server {
    pub(crate) const ALL: [Self; 4] = [Self::Primary, Self::Held, Self::Fresh, Self::Stepped];
    pub(crate) const STANDBYS: [Self; 3] = [Self::Held, Self::Fresh, Self::Stepped];

    /// Returns the server from which a standby gets its log. The stepped standby stays out of the
    /// primary's `pg_stat_replication`, where an application might wait for it.
    pub(crate) fn upstream(self) -> Self {
        match self {
            Self::Stepped => Self::Fresh,
            _ => Self::Primary,
        }
    }

    /// Returns the name of the folder with the socket of the standby's gate, if it has one.
    fn gate_folder(self) -> Option<&'static str> {
        match self {
            Self::Held => Some("gate"),
            Self::Stepped => Some("gate2"),
            Self::Primary | Self::Fresh => None,
        }
    }

    pub(crate) fn gate_socket(self, run_folder: &Path) -> Option<PathBuf> {
        Some(run_folder.join(self.gate_folder()?).join(SOCKET))
    }

    /// Returns the name of the server's folder, and of a standby's replication slot.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Primary => "primary",
            Self::Held => "held",
            Self::Fresh => "fresh",
            Self::Stepped => "stepped",
        }
    }

    pub(crate) fn socket(self, run_folder: &Path) -> PathBuf {
        run_folder.join(self.name()).join(SOCKET)
    }
}

/// Checks one of the user's settings, as far as the server itself will not.
pub(super) fn check_setting(setting: &str) -> Result<(), StartError> {
    let name = setting
        .split_once('=')
        .map(|(name, _)| name.to_lowercase().replace('-', "_"));
    let problem = match name.as_deref() {
        None | Some("") => "write NAME=VALUE, as in wal_level=logical",
        Some("synchronous_standby_names") => {
            "leave it out, because the replica counts as synchronous under synchronous_commit=remote_apply"
        }
        Some(name)
            if RESERVED_SETTINGS
                .iter()
                .any(|start| name.starts_with(start)) =>
        {
            "leave it out, because laggard needs this setting itself; see --ports and --lag"
        }
        Some(_) => return Ok(()),
    };
    Err(StartError::Setting {
        setting: setting.to_owned(),
        problem,
    })
}

/// Returns the first of [`LOCALES`] that the machine has, in the machine's spelling, or else `C`.
fn locale() -> String {
    let listed = Command::new("locale")
        .arg("-a")
        .output()
        .map_or_default(|output| output.stdout);
    let listed = String::from_utf8_lossy(&listed);
    let find = |wanted| {
        listed
            .lines()
            .find(|name| name.to_lowercase().replace('-', "") == wanted)
    };
    LOCALES.into_iter().find_map(find).unwrap_or("C").to_owned()
}

/// The running servers. Dropping this value stops them and removes their folder.
#[derive(Debug)]
pub(crate) struct Servers {
    programs: Programs,
    processes: Vec<(Server, Process)>,
    folder: RunFolder,
}

impl Servers {
    /// Creates the data of all servers, and starts none.
    pub(crate) fn create(programs: Programs) -> Result<Self, StartError> {
        let servers = Self {
            programs,
            processes: Vec::new(),
            folder: RunFolder::create()?,
        };
        for server in Server::ALL {
            servers.folder.create_private(server.name())?;
            if let Some(gate) = server.gate_folder() {
                servers.folder.create_private(gate)?;
            }
        }
        match servers.create_data() {
            Ok(()) => Ok(servers),
            Err(error) if geteuid().is_root() => Err(StartError::AsRoot(error)),
            Err(error) => Err(error.into()),
        }
    }

    pub(crate) fn folder(&self) -> &Path {
        self.folder.path()
    }

    fn data(&self, server: Server) -> PathBuf {
        self.folder().join(server.name()).join(DATA_FOLDER)
    }

    fn log(&self, server: Server) -> PathBuf {
        self.folder().join(format!("{}.log", server.name()))
    }

    fn create_data(&self) -> io::Result<()> {
        let mut initdb = self.programs.command("initdb");
        initdb
            .args(["--username", SUPERUSER, "--auth", "trust"])
            .args(["--encoding", "UTF8", "--no-sync"])
            .args(["--locale", &locale(), "--lc-messages", "C"])
            .arg(self.data(Server::Primary));
        run_unprivileged(&initdb)?;

        let rules = format!(
            "local {PASSWORD_CHECK_DATABASE} all password\nlocal all,replication all trust"
        );
        let mut write_rules = Command::new("/bin/sh");
        write_rules
            .args(["-c", r#"echo "$0" >"$1/pg_hba.conf""#, &rules])
            .arg(self.data(Server::Primary));
        run_unprivileged(&write_rules)?;

        thread::scope(|scope| {
            let copies =
                Server::STANDBYS.map(|standby| scope.spawn(move || self.copy_as_standby(standby)));
            for copy in copies {
                copy.join()
                    .map_err(|_| io::Error::other("copying the data failed"))??;
            }
            Ok(())
        })
    }

    /// A copy of the data of a stopped server needs only the file `standby.signal` to be a standby.
    fn copy_as_standby(&self, standby: Server) -> io::Result<()> {
        let mut copy = Command::new("/bin/sh");
        copy.args(["-c", r#"cp -Rp "$0" "$1" && : >"$1/standby.signal""#])
            .arg(self.data(Server::Primary))
            .arg(self.data(standby));
        run_unprivileged(&copy)
    }

    /// Starts a server without waiting for it. It stops when the calling thread ends.
    pub(crate) fn spawn(&mut self, server: Server, user_settings: &[String]) -> io::Result<()> {
        let mut command = self.programs.command("postgres");
        command.arg("-D").arg(self.data(server));
        command.arg("-k").arg(self.folder().join(server.name()));
        for setting in SETTINGS {
            command.args(["-c", setting]);
        }
        for setting in user_settings.iter().chain(&self.standby_settings(server)) {
            command.args(["-c", setting]);
        }
        let log = private_file(&self.log(server))?;
        let process = Process::spawn_unprivileged(&command, log, Signal::QUIT)?;
        self.processes.push((server, process));
        Ok(())
    }

    fn standby_settings(&self, server: Server) -> Vec<String> {
        if server == Server::Primary {
            return Vec::new();
        }
        let upstream = server.gate_folder().unwrap_or(server.upstream().name());
        let host = self.folder().join(upstream);
        let name = server.name();
        vec![
            format!(
                "primary_conninfo=host={} user={SUPERUSER} application_name={name}",
                host.display()
            ),
            format!("primary_slot_name={name}"),
        ]
    }

    /// Returns a server that has ended, if there is one.
    pub(crate) fn first_ended(&mut self) -> Option<Server> {
        for (server, process) in &mut self.processes {
            if process.has_ended() {
                return Some(*server);
            }
        }
        None
    }

    /// Returns the error for a server that did not start.
    pub(crate) fn failure(&self, server: Server) -> StartError {
        let log = fs::read_to_string(self.log(server)).unwrap_or_default();
        let lines: Vec<&str> = log.lines().collect();
        let last_lines = &lines[lines.len().saturating_sub(8)..];
        StartError::ServerFailed {
            log: last_lines.join("\n"),
        }
    }

    /// Runs a file of SQL at the primary, and stops at its first error.
    pub(crate) fn run_file(&self, file: &Path) -> Result<(), StartError> {
        let output = self
            .programs
            .command("psql")
            .args(["--no-psqlrc", "--quiet", "--set", "ON_ERROR_STOP=1"])
            .args(["--username", SUPERUSER, "--host"])
            .arg(self.folder().join(Server::Primary.name()))
            .arg("--file")
            .arg(file)
            .stdout(Stdio::null())
            .output()?;
        if output.status.success() {
            return Ok(());
        }
        Err(StartError::Init {
            file: file.to_owned(),
            message: String::from_utf8_lossy(&output.stderr).trim().to_owned(),
        })
    }
}

impl Drop for Servers {
    fn drop(&mut self) {
        // QUIT is PostgreSQL's immediate shutdown, which also stops the server's children.
        for (_, process) in &mut self.processes {
            if !process.has_ended() {
                // A server that someone has suspended would never end.
                process.signal_with_children(Signal::CONT);
                drop(process.signal(Signal::QUIT));
            }
        }
        for (_, process) in &mut self.processes {
            process.wait();
        }
    }
}

/// Creates a file that only this user can read. A server's log may quote the application's data.
pub(crate) fn private_file(path: &Path) -> io::Result<File> {
    use std::os::unix::fs::OpenOptionsExt as _;

    File::options()
        .append(true)
        .create_new(true)
        .mode(0o600)
        .open(path)
}
