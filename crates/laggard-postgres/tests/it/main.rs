//! `laggard-postgres` against real servers.

#![cfg(unix)]

#[cfg(target_os = "linux")]
mod cleanup;
mod detector;
mod drivers;
mod login;
mod proxy;
mod server;
mod suites;

use std::{
    fs,
    io::{BufRead as _, BufReader, Read as _, Write as _},
    net::TcpStream,
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
    process::{self, Child, Command, Output, Stdio},
    sync::atomic::{AtomicU32, Ordering},
};

use laggard_postgres::Programs;
use laggard_testkit_core::missing;
use serde_json::Value;

/// Returns the path of the program under test.
fn detector_path() -> &'static Path {
    assert_cmd::cargo::cargo_bin!("laggard-postgres")
}

/// Returns the installation of PostgreSQL, or reports that it is missing.
fn programs() -> Option<Programs> {
    let programs = Programs::find().ok();
    if programs.is_none() {
        missing("PostgreSQL");
    }
    programs
}

/// Returns the folder of one language's packages, or reports that it is missing.
fn packages(name: &str) -> Option<PathBuf> {
    programs()?;
    let folder = std::env::var_os("LAGGARD_TEST_DRIVERS").map(|all| PathBuf::from(all).join(name));
    let folder = folder.filter(|folder| folder.is_dir());
    if folder.is_none() {
        missing(&format!("the folder {name} in LAGGARD_TEST_DRIVERS"));
    }
    folder
}

/// A folder for one test. It is also the temporary folder of the programs that the test starts.
struct Folder(PathBuf);

impl Folder {
    fn new() -> Self {
        static COUNT: AtomicU32 = AtomicU32::new(0);
        let number = COUNT.fetch_add(1, Ordering::Relaxed);
        let path = PathBuf::from(format!("/tmp/laggard-test-{}-{number}", process::id()));
        fs::create_dir_all(&path).expect("a new folder");
        fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).expect("our own folder");
        Self(path)
    }

    fn detector(&self, options: &[&str]) -> Command {
        let mut command = Command::new(detector_path());
        command
            .args(options)
            .current_dir(&self.0)
            .env_remove("GITHUB_ACTIONS")
            .env("TMPDIR", &self.0);
        command
    }

    /// Returns a command that runs `line` in a folder of `tests/suites`, and writes its report here.
    fn suite(&self, inputs: &str, options: &[&str], line: &str) -> Option<Command> {
        let mut command = self.detector(options);
        command
            .arg("-o")
            .arg(self.0.join("report.json"))
            .arg("--")
            .args(shlex::split(line).expect("balanced quotes"))
            .current_dir(
                Path::new(env!("CARGO_MANIFEST_DIR"))
                    .join("tests/suites")
                    .join(inputs),
            )
            .env("PYTHONPATH", packages("python")?)
            .env("NODE_PATH", packages("node_modules")?)
            .env("PYTHONDONTWRITEBYTECODE", "1")
            .env("PYTEST_ADDOPTS", "-p no:cacheprovider");
        Some(command)
    }

    /// Runs a suite, all of whose own tests must pass.
    fn passing(&self, suite: &mut Command) -> Outcome {
        let output = suite.output().expect("the program starts");
        let outcome = Outcome::of(&output, self);
        let printed = format!(
            "{}{}",
            String::from_utf8_lossy(&output.stdout),
            outcome.text
        );
        assert!(
            !printed.contains("FAILED") && !printed.contains("ERROR"),
            "{printed}"
        );
        outcome
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.0.join(name), text).expect("our own folder");
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.0.join(name)).expect("the program has written it")
    }

    /// Returns the folders that runs have created and not removed.
    fn run_folders(&self) -> Vec<PathBuf> {
        let entries = fs::read_dir(&self.0).expect("our own folder").flatten();
        entries
            .filter(|entry| entry.file_name().to_string_lossy().starts_with("laggard-"))
            .map(|entry| entry.path())
            .collect()
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        drop(fs::remove_dir_all(&self.0));
    }
}

/// A running `laggard-postgres`, whose command prints the addresses and then waits.
struct Run {
    child: Child,
    psql: PathBuf,
    primary_url: String,
    replica_url: String,
    control_url: String,
}

/// How a run has ended.
struct Outcome {
    status: Option<i32>,
    text: String,
    json: Value,
}

impl Outcome {
    fn of(output: &Output, folder: &Folder) -> Self {
        let text = String::from_utf8_lossy(&output.stderr).into_owned();
        let json = fs::read(folder.0.join("report.json")).unwrap_or_else(|_| panic!("{text}"));
        let outcome = Self {
            status: output.status.code(),
            json: serde_json::from_slice(&json).expect("the report is JSON"),
            text,
        };
        outcome.assert_no_read_has_vanished();
        outcome
    }

    /// Checks the law that each read at the replica is either judged or listed as not judged.
    fn assert_no_read_has_vanished(&self) {
        let number = |value: &Value| value.as_u64().expect("a count");
        let entries = self.list("not_judged").iter();
        let listed: u64 = entries.map(|entry| number(&entry["count"])).sum();
        assert_eq!(
            number(&self.json["reads"]),
            number(&self.json["reads_judged"]) + listed,
            "{}",
            self.text
        );
    }

    /// Returns each reason for which reads were not judged, in alphabetical order.
    fn reasons(&self) -> Vec<String> {
        let mut reasons = self.columns("not_judged", &["/reason"]);
        reasons.dedup();
        reasons
    }

    fn list(&self, name: &str) -> &[Value] {
        self.json[name].as_array().expect("a list")
    }

    /// Returns a sorted line for each entry of a list, with the values at these JSON pointers.
    fn columns(&self, list: &str, pointers: &[&str]) -> Vec<String> {
        let line = |entry: &Value| {
            let values = pointers.iter().filter_map(|pointer| entry.pointer(pointer));
            let values: Vec<String> = values.map(Value::to_string).collect();
            values.join(" ").replace('"', "")
        };
        let mut lines: Vec<String> = self.list(list).iter().map(line).collect();
        lines.sort();
        lines
    }

    /// Checks that exactly the `test_race_*` in `source` are reported, and as their docstrings say.
    fn assert_races_of(&self, source: &str) {
        for test in source.split("def test_").skip(1) {
            let (name, body) = test.split_once('(').expect("parameters");
            let is_own = |race: &&Value| {
                race["marks"]
                    .to_string()
                    .contains(&format!("test_{name}\""))
            };
            let race = self.list("races").iter().find(is_own);
            assert_eq!(
                race.is_some(),
                name.starts_with("race_"),
                "{name}\n{}",
                self.text
            );
            let Some(race) = race else { continue };
            let docstring = body.split("\"\"\"").nth(1).unwrap_or_default();
            if let Some(write) = docstring.strip_prefix("missed: ") {
                let missed = &race["missed"][0];
                assert!(
                    missed["sql"].to_string().contains(write) && missed["is_guess"] == false,
                    "{race}"
                );
            } else if let Some(count) = docstring.strip_prefix("count: ") {
                assert_eq!(race["count"].to_string(), count, "{name}");
            }
        }
    }

    /// Returns a line for each race, in alphabetical order: the difference, the read and the marks.
    fn races(&self) -> Vec<String> {
        self.columns("races", &["/difference", "/read", "/marks"])
    }
}

impl Run {
    /// Starts servers that have the table `item` with the row `(1, 'ink')`.
    fn start(folder: &Folder, options: &[&str]) -> Option<Self> {
        let psql = programs()?.path("psql");
        folder.write(
            "init.sql",
            "create table item (id int, name text); insert into item values (1, 'ink');",
        );
        let mut child = folder
            .detector(options)
            .args(["--init", "init.sql", "-o", "report.json", "--", "sh", "-c"])
            .arg("echo $DATABASE_URL $DATABASE_REPLICA_URL $LAGGARD_URL; cat")
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .expect("the program starts");
        let mut line = String::new();
        let stdout = child.stdout.as_mut().expect("a pipe");
        BufReader::new(stdout).read_line(&mut line).expect("text");
        let urls: Vec<String> = line.split_whitespace().map(str::to_owned).collect();
        let Ok([primary_url, replica_url, control_url]) = <[String; 3]>::try_from(urls) else {
            panic!("{:?}", child.wait_with_output());
        };
        Some(Self {
            child,
            psql,
            primary_url,
            replica_url,
            control_url,
        })
    }

    fn psql(&self, url: &str) -> Command {
        let mut psql = Command::new(&self.psql);
        psql.args(["--no-psqlrc", "--quiet", "--tuples-only", "--no-align", url]);
        psql.env("LC_ALL", "C");
        psql
    }

    /// Sends each line of `sql` as one query of the same session, and returns all that is printed.
    fn query(&self, url: &str, sql: &str) -> String {
        let mut psql = self.psql(url);
        for line in sql.lines() {
            psql.args(["--command", line]);
        }
        let output = psql.output().expect("psql starts");
        let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        text.trim().to_owned()
    }

    fn primary(&self, sql: &str) -> String {
        self.query(&self.primary_url, sql)
    }

    fn replica(&self, sql: &str) -> String {
        self.query(&self.replica_url, sql)
    }

    /// Returns the status of the answer.
    fn post(&self, path: &str) -> u16 {
        post(&format!("{}{path}", self.control_url))
    }

    /// Begins a case as a test suite would.
    fn begin(&self, name: &str) {
        assert_eq!(self.post("/catch-up"), 204);
        assert_eq!(self.post(&format!("/mark/{name}")), 204);
    }

    fn finish(self, folder: &Folder) -> Outcome {
        Outcome::of(&self.child.wait_with_output().expect("it ends"), folder)
    }
}

/// Sends an empty POST request, and returns the status of the answer.
fn post(url: &str) -> u16 {
    let rest = url.strip_prefix("http://").expect("an HTTP address");
    let (address, path) = rest.split_once('/').expect("a path");
    let mut stream = TcpStream::connect(address).expect("the control address listens");
    write!(stream, "POST /{path} HTTP/1.0\r\n\r\n").expect("it reads");
    let mut answer = String::new();
    stream.read_to_string(&mut answer).expect("it answers");
    let status = answer.split(' ').nth(1).expect("a status line");
    status.parse().expect("a number")
}

fn package_file(path: &str) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(path);
    fs::read_to_string(path).expect("a file of this package")
}

#[test]
fn bad_arguments_are_refused_before_any_server_starts() {
    let folder = Folder::new();
    folder.write("known.txt", "0123456789ab  # tolerated\n\nselect 1\n");
    let cases = [
        (["--bin", "."], "has no program `postgres`"),
        (["--accept", "known.txt"], "line 3 is not a fingerprint"),
        (["--accept", "missing.txt"], "cannot be read"),
        (["--env", "READ_URL"], "NAME=primary or NAME=replica"),
        (["--lag", "200"], "ms"),
        (["--ports", "5432"], "two different ports"),
        (["--set", "wal_level"], "NAME=VALUE"),
        (
            ["--set", "listen-addresses=*"],
            "laggard needs this setting",
        ),
        (
            ["--server", "localhost"],
            "does not begin with postgresql://",
        ),
    ];
    for (options, expected) in cases {
        let output = folder.detector(&options).args(["--", "true"]).output();
        let output = output.expect("the program starts");
        let text = String::from_utf8_lossy(&output.stderr);
        assert!(text.contains(expected), "{text}");
        assert_eq!(output.status.code(), Some(2));
    }
}
