//! A single real server in a temporary folder. It listens only on a Unix socket in that folder.

use std::{
    env,
    fs::{self, File, Permissions},
    io::{self, Write as _},
    os::unix::{fs::PermissionsExt as _, net::UnixStream},
    path::{Path, PathBuf},
    process::Command,
    thread,
    time::Duration,
};

use laggard_postgres::Programs;
use laggard_process::{
    CleanupProcess, Process, find_programs, give_to_unprivileged_user,
    postgres_remains::DATA_FOLDER, run_unprivileged, set_helper_program,
};
use laggard_testkit::missing;
use rustix::process::Signal;

/// PostgreSQL insists on this name, and the other servers take any.
const SOCKET: &str = ".s.PGSQL.5432";
const MYSQL_VARIABLE: &str = "LAGGARD_TEST_MYSQL";

/// A running server. Its constructors report a server that is not installed, and return `None`.
pub(crate) struct Server {
    process: Process,
    /// The command-line client, which reads statements from its standard input.
    client: Command,
    folder: Folder,
}

/// A folder that is removed at the end, even if the test is killed.
struct Folder {
    path: PathBuf,
    cleanup: CleanupProcess,
}

impl Folder {
    fn new() -> Self {
        set_helper_program(Path::new(env!("CARGO_BIN_EXE_laggard-real")));
        let root = tempfile::tempdir().expect("a temporary folder").keep();
        let cleanup = Process::spawn_cleanup(&root).expect("the cleanup starts");
        let path = root.join("host");
        fs::create_dir(&path).expect("a folder");
        for folder in [&root, &path] {
            fs::set_permissions(folder, Permissions::from_mode(0o700)).expect("a private folder");
            give_to_unprivileged_user(folder).expect("a new owner");
        }
        Self { path, cleanup }
    }

    /// Returns a command with the space-separated `arguments`, in which `{folder}`, `{data}` and
    /// `{socket}` stand for those paths.
    fn command(&self, program: &Path, arguments: &str) -> Command {
        let mut command = Command::new(program);
        command.args(arguments.split_whitespace().map(|argument| {
            argument
                .replace("{folder}", &self.path.to_string_lossy())
                .replace("{data}", &self.path.join(DATA_FOLDER).to_string_lossy())
                .replace("{socket}", &self.path.join(SOCKET).to_string_lossy())
        }));
        command
    }

    fn initialise(&self, program: &Path, arguments: &str) {
        run_unprivileged(&self.command(program, arguments)).expect("a new database");
    }
}

fn find_program(name: &str) -> Option<PathBuf> {
    let folder = find_programs(&[name], [PathBuf::from("/usr/sbin")]);
    if folder.is_none() {
        missing(name);
    }
    Some(folder?.join(name))
}

impl Server {
    pub(crate) fn postgres() -> Option<Self> {
        let Ok(programs) = Programs::find() else {
            missing("PostgreSQL");
            return None;
        };
        let folder = Folder::new();
        folder.initialise(
            &programs.path("initdb"),
            "-D {data} -U postgres -A trust --no-sync",
        );
        let server = folder.command(
            &programs.path("postgres"),
            "-D {data} -k {folder} -p 5432 --listen_addresses= --fsync=off \
             --dynamic_shared_memory_type=mmap",
        );
        let client = folder.command(
            &programs.path("psql"),
            "-XAtq -v ON_ERROR_STOP=1 -h {folder} -p 5432 -U postgres postgres",
        );
        Some(Self::start(folder, &server, client, "SELECT 1"))
    }

    pub(crate) fn mariadb() -> Option<Self> {
        let server = find_program("mariadbd")?;
        let client = find_program("mariadb")?;
        let folder = Folder::new();
        folder.initialise(
            &find_program("mariadb-install-db")?,
            "--no-defaults --datadir={data} --tmpdir={folder} --auth-root-authentication-method=normal",
        );
        Some(Self::start_like_mysql(folder, &server, "", &client))
    }

    /// Debian has no MySQL, so its absence is no failure, even under `LAGGARD_TEST_STRICT`.
    pub(crate) fn mysql() -> Option<Self> {
        let Some(installation) = env::var_os(MYSQL_VARIABLE).map(PathBuf::from) else {
            let _ = writeln!(
                io::stderr(),
                "skipped MySQL, because {MYSQL_VARIABLE} is not set"
            );
            return None;
        };
        let installation = installation.canonicalize().expect("MySQL's folder exists");
        let server = installation.join("bin/mysqld");
        let client = installation.join("bin/mysql");
        let folder = Folder::new();
        folder.initialise(
            &server,
            "--no-defaults --datadir={data} --tmpdir={folder} --initialize-insecure",
        );
        let options = "--loose-mysqlx=OFF --gtid-mode=ON --enforce-gtid-consistency";
        Some(Self::start_like_mysql(folder, &server, options, &client))
    }

    pub(crate) fn redis() -> Option<Self> {
        Self::start_like_redis("", "")
    }

    /// Starts a Sentinel that knows a primary called `main`, which does not run.
    pub(crate) fn sentinel() -> Option<Self> {
        Self::start_like_redis("sentinel monitor main 127.0.0.1 1 2\n", "--sentinel")
    }

    fn start_like_mysql(folder: Folder, server: &Path, options: &str, client: &Path) -> Self {
        let common = "--no-defaults --datadir={data} --tmpdir={folder} --socket={socket} \
                      --skip-networking --log-bin=log --server-id=1";
        let server = folder.command(server, &format!("{common} {options}"));
        let client = folder.command(client, "--no-defaults --socket={socket} --user=root");
        Self::start(folder, &server, client, "SELECT 1")
    }

    fn start_like_redis(configuration: &str, options: &str) -> Option<Self> {
        let server = find_program("redis-server")?;
        let client = find_program("redis-cli")?;
        let folder = Folder::new();
        let file = folder.path.join("redis.conf");
        fs::write(&file, configuration).expect("a configuration file");
        give_to_unprivileged_user(&file).expect("a new owner");
        let common = "{folder}/redis.conf --dir {folder} --port 0 --unixsocket {socket}";
        let server = folder.command(&server, &format!("{common} {options}"));
        let client = folder.command(&client, "--no-raw -s {socket}");
        Some(Self::start(folder, &server, client, "PING"))
    }

    /// Starts the server, and returns once it has answered `probe`.
    fn start(folder: Folder, command: &Command, client: Command, probe: &str) -> Self {
        let log = folder.path.join("log");
        let file = File::create(&log).expect("a log file");
        let process = Process::spawn_unprivileged(command, file, Signal::KILL).expect("it starts");
        let mut server = Self {
            process,
            client,
            folder,
        };
        for _ in 0..3_000 {
            if server.execute(probe).is_ok() {
                return server;
            }
            if server.process.has_ended() {
                break;
            }
            thread::sleep(Duration::from_millis(100));
        }
        panic!(
            "{command:?} does not answer:\n{}",
            fs::read_to_string(log).unwrap_or_default()
        );
    }

    /// Executes `statements` on a new connection. Returns the client's output, as an error if the
    /// server refused one of them.
    pub(crate) fn execute(&self, statements: &str) -> Result<String, String> {
        let input = self.folder.path.join("input");
        fs::write(&input, format!("{statements}\n")).expect("an input file");
        let output = Command::new(self.client.get_program())
            .args(self.client.get_args())
            .stdin(File::open(input).expect("the input file"))
            .output()
            .expect("the client runs");
        let answer = String::from_utf8_lossy(&output.stdout).trim().to_owned();
        let complaint = String::from_utf8_lossy(&output.stderr);
        // The exit status of redis-cli is 0 even after an error.
        if output.status.success() && complaint.is_empty() && !answer.contains("(error)") {
            Ok(answer)
        } else {
            Err(format!("{answer}\n{complaint}"))
        }
    }

    /// Makes `line` the whole of `postgresql.conf`. Returns PostgreSQL's objections as an error.
    pub(crate) fn check_postgres_setting(&self, line: &str) -> Result<(), String> {
        let file = self.folder.path.join(DATA_FOLDER).join("postgresql.conf");
        fs::write(file, format!("{line}\n")).expect("a configuration file");
        let errors = self.execute("SELECT error FROM pg_file_settings WHERE sourceline = 1")?;
        if errors.is_empty() {
            Ok(())
        } else {
            Err(errors)
        }
    }

    pub(crate) fn connect(&self) -> UnixStream {
        UnixStream::connect(self.folder.path.join(SOCKET)).expect("the server listens")
    }

    pub(crate) fn freeze(&self) {
        let children = self.process.signal_with_children(Signal::STOP);
        self.folder.cleanup.thaw_at_exit(&children);
    }

    pub(crate) fn thaw(&self) {
        self.process.signal_with_children(Signal::CONT);
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.process.signal_with_children(Signal::KILL);
    }
}
