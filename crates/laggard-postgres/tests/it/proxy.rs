//! Who gets through the proxy, and what passes.

use std::{
    fs,
    io::{Read as _, Write as _},
    net::TcpStream,
    os::unix::fs::PermissionsExt as _,
    process::Stdio,
    thread,
    time::Duration,
};

use rustix::process::{Pid, Signal, kill_process};

use super::{Folder, Run, post};

/// Returns the password and the address in a connection string.
fn password_and_address(url: &str) -> (&str, &str) {
    let (login, rest) = url.split_once('@').expect("a login");
    let (_, password) = login.rsplit_once(':').expect("a password");
    let (address, _) = rest.split_once('/').expect("a database");
    (password, address)
}

#[test]
#[ignore = "needs PostgreSQL"]
fn nobody_gets_in_without_the_secrets() {
    let folder = Folder::new();
    let Some(run) = Run::start(&folder, &[]) else {
        return;
    };
    for url in [&run.primary_url, &run.replica_url] {
        let (password, address) = password_and_address(url);
        assert!(address.starts_with("127.0.0.1:"));
        for guess in [
            "wrong",
            &password[..password.len() - 1],
            &"0".repeat(password.len()),
        ] {
            let answer = run.query(&url.replace(password, guess), "select 1");
            assert!(
                answer.contains("password authentication failed"),
                "{answer}"
            );
        }

        let mut stranger = TcpStream::connect(address).expect("the port is open");
        stranger.write_all(b"GET / HTTP/1.1\r\n\r\n").expect("open");
        let mut answer = Vec::new();
        drop(stranger.read_to_end(&mut answer));
        assert_eq!(answer, b"");
        assert_eq!(run.query(url, "show listen_addresses\nselect 1"), "1");
    }

    let (address, _) = run.control_url.rsplit_once('/').expect("a secret");
    assert_eq!(post(&format!("{address}/catch-up")), 403);
    assert_eq!(post(&format!("{address}/guess/catch-up")), 403);
    assert_eq!(run.post("/rewind"), 404);

    for server in ["primary", "held", "fresh", "stepped", "gate", "gate2"] {
        let metadata = fs::metadata(folder.run_folders()[0].join(server)).expect("a folder");
        assert_eq!(metadata.permissions().mode() & 0o777, 0o700);
    }
    run.finish(&folder);
}

#[test]
#[ignore = "needs PostgreSQL"]
fn errors_and_cancellations_reach_the_client_of_either_port() {
    let folder = Folder::new();
    let Some(run) = Run::start(&folder, &[]) else {
        return;
    };
    for url in [&run.primary_url, &run.replica_url] {
        let answer = run.query(&format!("{url}_unknown"), "select 1");
        assert!(answer.contains("does not exist"), "{answer}");

        let sleeper = run
            .psql(url)
            .args(["--command", "select pg_sleep(600)"])
            .stderr(Stdio::piped())
            .spawn()
            .expect("psql starts");
        let question = "select count(*) from pg_stat_activity where wait_event = 'PgSleep'";
        while run.query(url, question) != "1" {
            thread::sleep(Duration::from_millis(20));
        }
        kill_process(Pid::from_child(&sleeper), Signal::INT).expect("psql is running");
        let output = sleeper.wait_with_output().expect("psql ends");
        assert!(String::from_utf8_lossy(&output.stderr).contains("canceling statement"));
    }
    run.finish(&folder);
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "needs PostgreSQL"]
fn memory_does_not_grow_with_the_size_of_a_result() {
    let folder = Folder::new();
    let Some(run) = Run::start(&folder, &[]) else {
        return;
    };
    let one_row = "select repeat('x', 60000000)";
    let many_rows = "select repeat('x', 6000) from generate_series(1, 10000)";
    for url in [&run.primary_url, &run.replica_url] {
        for query in [one_row, many_rows] {
            let answer = run.query(url, &format!("copy ({query}) to stdout"));
            assert!(answer.len() >= 60_000_000);
        }
    }

    let status = fs::read_to_string(format!("/proc/{}/status", run.child.id())).expect("Linux");
    let peak = status.lines().find(|line| line.starts_with("VmHWM"));
    let kilobytes = peak.and_then(|line| line.split_whitespace().nth(1)?.parse::<u32>().ok());
    assert!(kilobytes.expect("a number") < 50_000, "{peak:?}");
    run.finish(&folder);
}

#[test]
#[ignore = "needs PostgreSQL"]
fn settings_and_ports_can_be_chosen_and_a_client_that_demands_tls_is_told_what_to_set() {
    // The system hands out no ports this low, so no other test can take them.
    let mut free =
        (20_000..30_000).filter(|port| std::net::TcpListener::bind(("127.0.0.1", *port)).is_ok());
    let [primary, replica] = [(); 2].map(|()| free.next().expect("a free port"));
    let folder = Folder::new();
    let options = [
        "--set",
        "wal_level=logical",
        "--ports",
        &format!("{primary},{replica}"),
    ];
    let Some(run) = Run::start(&folder, &options) else {
        return;
    };
    assert!(run.primary_url.contains(&format!(":{primary}/")));
    assert!(run.replica_url.contains(&format!(":{replica}/")));
    assert_eq!(run.primary("show wal_level"), "logical");

    run.primary("create role shop login password 'right'");
    let as_shop = |password| {
        run.query(
            &format!("postgresql://shop:{password}@127.0.0.1:{replica}/postgres"),
            "select user",
        )
    };
    assert_eq!(as_shop("right"), "shop");
    assert!(as_shop("wrong").contains("password authentication failed"));

    run.query(&format!("{}?sslmode=require", run.primary_url), "select 1");
    run.primary("select 1");
    assert!(run.finish(&folder).text.contains("Set sslmode=disable"));
}
