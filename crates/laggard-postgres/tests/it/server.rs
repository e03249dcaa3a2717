//! `--server`, against a server that demands TLS and SCRAM of an ordinary role.

use std::{
    fs::{self, File},
    io::{BufRead as _, BufReader},
    net::TcpListener,
    process::{Command, Stdio},
    sync::atomic::{AtomicU16, Ordering},
    thread,
    time::Duration,
};

use laggard_postgres::Programs;
use laggard_process::{Process, give_to_unprivileged_user, run_unprivileged, set_helper_program};
use rustix::process::Signal;

use super::{Folder, detector_path, package_file, programs};

pub(super) const PASSWORD: &str = "the-roles-password";
/// Creates the data in the folder `$0` with the `initdb` `$1`, and a certificate.
const SETUP: &str = r#"set -e
"$1" -U postgres -E UTF8 --no-sync "$0"
cd "$0"
printf 'local all all trust\nhostssl all all all scram-sha-256\n' >pg_hba.conf
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=server \
  -addext subjectAltName=DNS:localhost -addext basicConstraints=CA:FALSE \
  -keyout server.key -out server.crt
"#;

pub(super) struct Server {
    process: Process,
    pub(super) programs: Programs,
    pub(super) port: u16,
    pub(super) folder: Folder,
}

impl Server {
    fn start() -> Option<Self> {
        Self::start_after("")
    }

    /// Starts a server after `script` has run in its folder of data.
    pub(super) fn start_after(script: &str) -> Option<Self> {
        // The system hands out no ports this low, so no other test can take one.
        static NEXT_PORT: AtomicU16 = AtomicU16::new(15_000);
        let mut ports = std::iter::repeat_with(|| NEXT_PORT.fetch_add(1, Ordering::Relaxed));
        let port = ports.find(|port| TcpListener::bind(("127.0.0.1", *port)).is_ok())?;

        let programs = programs()?;
        set_helper_program(detector_path());
        let folder = Folder::new();
        let data = folder.0.join("data");
        fs::create_dir(&data).expect("our own folder");
        give_to_unprivileged_user(&data).expect("a new owner");
        run_unprivileged(
            Command::new("sh")
                .args(["-c", &format!("{SETUP}{script}")])
                .arg(&data)
                .arg(programs.path("initdb")),
        )
        .expect("a new database");
        let mut postgres = Command::new(programs.path("postgres"));
        postgres.args(["-F", "--ssl=on", "-h", "127.0.0.1", "-p", &port.to_string()]);
        postgres.arg("-D").arg(&data).arg("-k").arg(&data);
        let log = File::create(folder.0.join("log")).expect("our own folder");
        let process = Process::spawn_unprivileged(&postgres, log, Signal::QUIT).expect("it starts");

        let server = Self {
            process,
            programs,
            port,
            folder,
        };
        server.await_answer("select 1", "1");
        server.query(&format!("create role app login createdb password '{PASSWORD}'; alter database postgres owner to app"));
        Some(server)
    }

    fn superuser_url(&self) -> String {
        format!(
            "postgresql://postgres@:{}/postgres?host={}/data",
            self.port,
            self.folder.0.display()
        )
    }

    fn url(&self) -> String {
        format!(
            "postgresql://app:{PASSWORD}@localhost:{}/postgres?channel_binding=require",
            self.port
        )
    }

    fn query(&self, sql: &str) -> String {
        let output = Command::new(self.programs.path("psql"))
            .args(["-XAtc", sql, &self.superuser_url()])
            .output();
        String::from_utf8_lossy(&output.expect("psql starts").stdout)
            .trim()
            .to_owned()
    }

    fn await_answer(&self, sql: &str, expected: &str) {
        let has_come = (0..1_200).any(|_| {
            thread::sleep(Duration::from_millis(50));
            self.query(sql) == expected
        });
        assert!(has_come, "{sql}\n{}", self.folder.read("log"));
    }

    fn suite(&self, inputs: &str, line: &str) -> Option<Command> {
        let mut suite = self
            .folder
            .suite(inputs, &["--values", "--server", &self.url()], line)?;
        suite.env("DIRECT_URL", self.superuser_url());
        Some(suite)
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        drop(self.process.signal(Signal::QUIT));
        self.process.wait();
    }
}

#[test]
#[ignore = "needs PostgreSQL and Python"]
fn the_races_of_tests_that_roll_back_are_found_with_their_writes() {
    let Some(server) = Server::start() else {
        return;
    };
    let Some(mut suite) = server.suite("server", "python3 -m pytest test_rewind.py") else {
        return;
    };
    let outcome = server.folder.passing(&mut suite);
    outcome.assert_races_of(&package_file("tests/suites/server/test_rewind.py"));
    assert_eq!(outcome.reasons(), ["varying_answer"]);
    assert_eq!(outcome.status, Some(1));
    assert!(!format!("{}{}", outcome.text, outcome.json).contains(PASSWORD));
}

#[test]
#[ignore = "needs PostgreSQL and Python"]
fn the_server_takes_no_harm_and_what_was_left_out_for_that_is_counted() {
    let Some(server) = Server::start() else {
        return;
    };
    let Some(mut suite) = server.suite("server", "python3 -m pytest test_harm.py") else {
        return;
    };
    let outcome = server.folder.passing(&mut suite);
    assert_eq!(
        outcome.reasons(),
        [
            "limit",
            "no_rollback",
            "no_unit",
            "not_repeated",
            "volatile"
        ]
    );
    assert_eq!(
        outcome.list("warnings"),
        ["A repeated read took an advisory lock 2 times, and laggard released it."]
    );
}

#[test]
#[ignore = "needs PostgreSQL and Python"]
fn django_works_as_it_is_with_any_runner_and_without_a_replica() {
    let Some(server) = Server::start() else {
        return;
    };
    for line in [
        "python3 manage.py test",
        "python3 manage.py test --parallel 3",
        "python3 -m pytest",
    ] {
        let Some(mut suite) = server.suite("django", line) else {
            return;
        };
        let outcome = server.folder.passing(&mut suite);
        assert_eq!(
            outcome.columns(
                "races",
                &["/place/0/line", "/difference", "/missed/0/place/0/line"]
            ),
            [
                "14 old_values 10",
                "28 old_values 10",
                "34 uncommitted_write 10",
                "39 old_values 10"
            ],
            "{line}\n{}",
            outcome.text
        );
        assert!(
            !outcome.json["races"].to_string().contains("test_ok"),
            "{}",
            outcome.text
        );
    }

    let mut suite = server
        .suite("django", "python3 manage.py test")
        .expect("it ran before");
    let outcome = server.folder.passing(suite.env("SHOP_HAS_REPLICA", "0"));
    assert_eq!(
        outcome.columns("primary_reads", &["/place/line", "/needs"]),
        [
            "14 earlier_request",
            "28 own_request",
            "39 own_request",
            "44 nothing"
        ]
    );
    assert!(outcome.text.contains("only as far as these tests go"));
    assert_eq!(outcome.status, Some(0));
}

#[test]
#[ignore = "needs PostgreSQL and Python"]
fn each_read_is_judged_or_listed_and_each_client_keeps_its_user() {
    let Some(server) = Server::start() else {
        return;
    };
    server.query(&format!(
        "create role twin login password '{PASSWORD}'; create role guest login password 'its-own'"
    ));
    let Some(mut suite) = server.suite("server", "python3 -m pytest test_coverage.py") else {
        return;
    };
    let outcome = server.folder.passing(&mut suite);
    outcome.assert_races_of(&package_file("tests/suites/server/test_coverage.py"));
    assert_eq!(outcome.json["reads"], 31);
    assert_eq!(
        outcome.columns("not_judged", &["/reason", "/place/1/function"]),
        [
            "failed test_ok_error",
            "overwritten test_ok_overwritten_by_a_fixture",
            "volatile test_ok_effects",
            "volatile test_ok_effects"
        ]
    );
}

#[test]
#[ignore = "needs PostgreSQL and Python"]
fn a_read_that_is_not_judged_fails_the_run_until_it_is_accepted() {
    let Some(server) = Server::start() else {
        return;
    };
    let run = |accepted: &[String]| {
        server.query("drop schema if exists test_ok_effects cascade");
        server.folder.write("known.txt", &accepted.join("\n"));
        let known = server.folder.0.join("known.txt").display().to_string();
        let options = ["--accept", &known, "--server", &server.url()];
        let line = "python3 -m pytest test_coverage.py::test_ok_effects";
        let mut suite = server.folder.suite("server", &options, line)?;
        Some(server.folder.passing(&mut suite))
    };
    let Some(first) = run(&[]) else {
        return;
    };
    let fingerprints = first.columns("not_judged", &["/fingerprint"]);
    let status = |accepted| run(accepted).and_then(|outcome| outcome.status);
    assert_eq!(status(&fingerprints[..1]), Some(3));
    assert_eq!(status(&fingerprints), Some(0));
}

#[test]
#[ignore = "needs PostgreSQL and Python"]
fn lazy_queries_templates_and_generic_views_of_django_are_judged_and_named() {
    let Some(server) = Server::start() else {
        return;
    };
    let line = "python3 manage.py test shop.indirect_tests";
    let Some(mut suite) = server.suite("django", line) else {
        return;
    };
    let outcome = server.folder.passing(&mut suite);
    assert_eq!(outcome.list("races").len(), 4, "{}", outcome.text);
    assert!(!outcome.json["races"].to_string().contains("test_ok"));
    assert_eq!(outcome.reasons(), ["test_code"]);
    for place in [
        "at shop/views.py:48 in paid_orders",
        "at shop/views.py:14 in state_of",
        "at shop/templates/shop/order_list.html:2",
        "from shop/views.py:55 in OrderPage",
    ] {
        assert!(outcome.text.contains(place), "{place}\n{}", outcome.text);
    }
}

#[test]
#[ignore = "needs PostgreSQL"]
fn a_kill_in_the_middle_of_a_test_leaves_no_row_and_no_lock() {
    let Some(server) = Server::start() else {
        return;
    };
    server.query("create table item (id int); grant all on item to app");
    let mut command = server.folder.detector(&["--server", &server.url(), "--"]);
    command.arg(server.programs.path("psql")).arg("-XAtq");
    for sql in [
        "begin",
        "set local laggard.unit = 'a'",
        "insert into item values (1)",
        "table item",
        r"\! sleep 60",
    ] {
        command.args(["-c", sql]);
    }
    let mut child = command
        .stdout(Stdio::piped())
        .spawn()
        .expect("the program starts");
    let row = BufReader::new(child.stdout.take().expect("a pipe"))
        .lines()
        .next();
    assert_eq!(row.expect("a line").expect("text"), "1");
    let locks =
        "select count(*) from pg_locks join pg_stat_activity using (pid) where usename = 'app'";
    assert_ne!(server.query(locks), "0");
    child.kill().expect("it is running");
    child.wait().expect("it ends");
    server.await_answer(locks, "0");
    assert_eq!(server.query("select count(*) from item"), "0");
}
