//! Durability of the server. A kill loses no acknowledged write, a full disk refuses writes that it
//! cannot keep, and a blocked terminal does not stall clients.

use std::{collections::BTreeSet, net::TcpListener, path::Path, sync::mpsc, thread};

use laggard_testkit::runs;
use portable_pty::CommandBuilder;
use proptest::{
    prelude::Rng as _,
    test_runner::{RngAlgorithm, TestRng},
};
use rustix::process::Signal;

use crate::screen::{LAGGARD, Pty, folder, in_terminal, served::request, start};

/// Writes wait for a second replica, so that a kill can come between a command and its answer.
const PRESET: &str = "\
title: Kills
cluster: {replicas: [a, b, c], replication: {leaderless: {n: 3, write: quorum, read: quorum}}}
network: {latency: 1ms}
data: {x: none}
script:
  - say: Welcome.
  - predict: What does a read return?
    choices: {a: none, b: other}
  - read: {key: x}
    answer: a
  - say: Goodbye.
";

/// Returns a command that runs the screen with a server in `folder`, after the shell commands in
/// `limits`.
fn command(folder: &Path, address: &str, limits: &str) -> CommandBuilder {
    std::fs::write(folder.join("kills.yaml"), PRESET).expect("a file");
    let mut command = in_terminal("sh");
    command.args([
        "-c",
        &format!("{limits} exec '{LAGGARD}' --serve={address} kills.yaml"),
    ]);
    command.cwd(folder);
    command.env("XDG_STATE_HOME", folder.join("state"));
    command
}

/// Returns a free address that the test can reuse after a kill. Each test has its own loopback
/// address, so no other test takes the port in the meantime.
fn free_address(host: u8) -> String {
    let listener = TcpListener::bind(format!("127.0.34.{host}:0"))
        .or_else(|_| TcpListener::bind("127.0.0.1:0"));
    listener
        .and_then(|listener| listener.local_addr())
        .expect("a port")
        .to_string()
}

fn resume(folder: &Path, address: &str) -> Pty {
    let mut pty = start(command(folder, address, ""), 120, 36);
    pty.send(":resume\r");
    pty.wait_text("the session is back");
    pty
}

fn kill(pty: &Pty) {
    pty.signal(Signal::KILL);
    pty.wait_exit();
}

/// The values of all writes that the run has acknowledged.
fn written(address: &str) -> BTreeSet<String> {
    let (_, history) = request(address, "GET /history?format=csv", "", "").expect("a history");
    let acknowledged = history.lines().filter(|line| line.contains(",ok,written,"));
    acknowledged
        .filter_map(|line| line.split(',').nth(4).map(str::to_owned))
        .collect()
}

#[test]
fn no_acknowledged_write_is_missing_after_a_kill_at_a_random_moment() {
    let folder = folder("kills");
    let address = free_address(1);
    let mut rng = TestRng::from_seed(RngAlgorithm::ChaCha, &[34; 32]);
    let mut acknowledged = BTreeSet::new();
    let mut pty = start(command(&folder, &address, ""), 120, 36);
    for round in 0..runs(8, 200) {
        let (sender, answers) = mpsc::channel();
        for client in 0..4 {
            let sender = sender.clone();
            let address = address.clone();
            thread::spawn(move || {
                for value in (0..).map(|number| format!("r{round}c{client}n{number}")) {
                    match request(
                        &address,
                        &format!("PUT /kv/k{client}?client=c{client}"),
                        "",
                        &value,
                    ) {
                        Some((200, _)) => drop(sender.send(value)),
                        Some(_) => {}
                        None => return,
                    }
                }
            });
        }
        drop(sender);
        // The user also writes by key. The test waits for every fourth such write, and the kill may
        // interrupt the others.
        pty.send(format!("W\x15hand{round}\r"));
        if round % 4 == 0 {
            let value = format!("hand{round}");
            // With so many operations, the write's line may scroll off the screen, so also try to
            // read the value.
            let is_readable = || {
                let read = request(&address, "GET /kv/x", "", "");
                read.is_some_and(|(_, answer)| answer.trim_end().ends_with(&value))
            };
            pty.wait("the write by hand", |terminal| {
                let text = terminal.text();
                text.lines()
                    .any(|line| line.contains(&value) && line.contains("OK"))
                    || is_readable()
            });
            // The acknowledgement takes one more millisecond. Send another request, so that the
            // write has been acknowledged by the time that request is answered.
            request(&address, "GET /kv/x", "", "").expect("an answer");
            acknowledged.insert(format!("hand{round}"));
        }
        acknowledged.extend(answers.iter().take(1 + rng.next_u32() as usize % 20));
        kill(&pty);
        acknowledged.extend(answers);
        pty = resume(&folder, &address);
        if round % 10 == 0 || round + 1 == runs(8, 200) {
            let missing: Vec<_> = acknowledged
                .difference(&written(&address))
                .cloned()
                .collect();
            assert!(
                missing.is_empty(),
                "after kill {round}, {missing:?} of {} are missing",
                acknowledged.len()
            );
        }
        pty.send(" ");
        pty.wait_text("running");
    }
}

#[test]
fn a_full_disk_refuses_writes_and_keeps_all_that_were_confirmed() {
    let folder = folder("kills-full-disk");
    let address = free_address(2);
    let pty = start(command(&folder, &address, "ulimit -f 128;"), 120, 36);
    let put = |number: usize| {
        request(&address, "PUT /kv/k", "", &format!("v{number}"))
            .expect("an answer")
            .0
    };
    let confirmed = (0..10_000).take_while(|number| put(*number) == 200).count();
    assert!((20..1_000).contains(&confirmed), "{confirmed}");
    assert_eq!(put(confirmed), 507);
    pty.wait_text("the server refuses writes");
    let (status, read) = request(&address, "GET /kv/k", "", "").expect("an answer");
    assert!(
        status == 200 && read.ends_with(&format!("v{}\n", confirmed - 1)),
        "a refused write is not done: {read}"
    );
    kill(&pty);
    let _pty = resume(&folder, &address);
    assert_eq!(
        written(&address),
        (0..confirmed).map(|number| format!("v{number}")).collect()
    );
}

#[test]
fn names_votes_own_keys_and_the_script_survive_a_kill() {
    let folder = folder("kills-class");
    let address = free_address(3);
    let mut pty = start(command(&folder, &address, ""), 120, 36);
    let join = |name: &str| {
        let (_, answer) = request(
            &address,
            "POST /join",
            "",
            &format!(r#"{{"name": "{name}"}}"#),
        )
        .expect("an answer");
        let cookie = answer
            .split_once("set-cookie: ")
            .expect("a cookie")
            .1
            .split(';')
            .next()
            .unwrap_or_default();
        format!("Cookie: {cookie}\r\n")
    };
    let vote = |cookie: &str, choice: usize| {
        request(
            &address,
            "POST /vote",
            cookie,
            &format!(r#"{{"choice": {choice}}}"#),
        )
        .expect("an answer")
        .0
    };
    let ada = join("Ada");
    let ben = join("Ben");
    assert_eq!(
        request(&address, "POST /class", &ada, "{}")
            .expect("an answer")
            .0,
        200
    );
    pty.send("n");
    pty.wait_text("Welcome.");
    pty.send("n");
    pty.wait_text("What does a read return?");
    pty.send("b7");
    pty.wait("seven hands", |terminal| {
        terminal
            .text()
            .lines()
            .any(|line| line.contains("other") && line.contains(" 7"))
    });
    assert_eq!(vote(&ada, 0), 200);
    assert_eq!(
        request(&address, "POST /class", &ada, r#"{"write": "mauve"}"#)
            .expect("an answer")
            .0,
        200
    );
    kill(&pty);

    let mut pty = start(command(&folder, &address, ""), 120, 36);
    pty.send(":resume\r");
    pty.wait_text("1 of 2 phones have voted");
    assert_eq!(vote(&ben, 0), 200);
    let (_, own) = request(&address, "POST /class", &ada, r#"{"own": true}"#).expect("an answer");
    assert!(own.contains("mauve"), "Ada's own key has its value: {own}");
    pty.send("\r");
    pty.wait_text("Goodbye.");
    pty.wait_text("2 of 9");
}

#[test]
fn a_phone_stays_in_although_the_new_program_has_another_code() {
    let folder = folder("kills-code");
    let port = free_address(5)
        .rsplit(':')
        .next()
        .map(str::to_owned)
        .expect("a port");
    let address = format!("127.0.34.5:{port}");
    let open = |code: &str| {
        start(
            command(
                &folder,
                &format!("0.0.0.0:{port} --host=127.0.0.1 --code={code}"),
                "",
            ),
            120,
            36,
        )
    };
    let pty = open("FIRST");
    let (_, joined) =
        request(&address, "POST /join?code=FIRST", "", r#"{"name": "Ada"}"#).expect("an answer");
    let token = joined
        .split_once("set-cookie: laggard=")
        .expect("a cookie")
        .1
        .split(';')
        .next()
        .unwrap_or_default();
    let cookies = format!("Cookie: code=FIRST; laggard={token}\r\n");
    let ask = |body: &str| request(&address, "POST /class", &cookies, body).expect("an answer");
    assert_eq!(ask(r#"{"write": "green"}"#).0, 200);
    kill(&pty);

    let mut pty = open("SECOND");
    assert_eq!(ask("{}").0, 401);
    pty.send(":resume\r");
    pty.wait_text("the session is back");
    pty.send(" ");
    let (status, read) = ask("{}");
    assert!(status == 200 && read.contains("green"), "{read}");
    assert_eq!(
        request(&address, "GET /kv/x", "Cookie: code=FIRST\r\n", "")
            .expect("an answer")
            .0,
        401
    );
}

#[test]
fn a_terminal_that_takes_no_output_stops_no_client() {
    let folder = folder("kills-stalled");
    let address = free_address(4);
    let pty = start(command(&folder, &address, ""), 200, 55);
    // Holding the terminal's lock stops the reading of the program's output. Each resize causes a
    // full frame, which fills the output buffer.
    let stalled = pty.look();
    for number in 0..400 {
        pty.set_size(200 - number % 2, 55);
        assert_eq!(
            request(&address, "PUT /kv/k", "", &format!("v{number}")).map(|(status, _)| status),
            Some(200)
        );
    }
    drop(stalled);
}
