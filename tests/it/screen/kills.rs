//! Durability of the server. A kill loses no acknowledged write, a full disk refuses writes that it
//! cannot keep, and a blocked terminal does not stall clients.

use std::{collections::BTreeSet, net::TcpListener, sync::mpsc, thread, time::Duration};

use laggard_testkit::runs;
use portable_pty::CommandBuilder;
use rand::RngExt as _;
use rustix::process::Signal;

use super::{
    Home, Pty, has_frame, quit,
    served::{address, join, request, vote},
    shows,
};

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

const SERVE: [&str; 2] = ["--serve=127.0.0.1:0", "kills.yaml"];

fn home_with_preset() -> Home {
    let home = Home::new();
    home.write("kills.yaml", PRESET);
    home
}

/// Starts a screen with a server, and returns it with the server's address.
fn open(command: CommandBuilder) -> (Pty, String) {
    let pty = Pty::start(command, 120, 36);
    pty.wait("the first frame", has_frame);
    let address = address(&pty);
    (pty, address)
}

fn resume(pty: &mut Pty) {
    pty.send(":resume\r");
    pty.wait_text("The session is restored");
}

/// Starts the clock of a session that has been resumed.
fn run_clock(pty: &mut Pty) {
    pty.send(" ");
    pty.wait("a running clock", |terminal| !shows(terminal, &["PAUSED"]));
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

/// Writes one value after another until the server is gone, and sends each acknowledged value.
fn write_until_killed(address: &str, client: &str, acknowledged: &mpsc::Sender<String>) {
    let line = format!("PUT /kv/{client}?client={client}");
    for number in 0_u64.. {
        let value = format!("{client}n{number}");
        match request(address, &line, "", &value) {
            Some((200, _)) => drop(acknowledged.send(value)),
            Some(_) => {}
            None => return,
        }
    }
}

/// Writes `value` by keys, and waits until the write has been acknowledged.
fn write_by_hand(pty: &mut Pty, address: &str, value: &str) {
    pty.send(format!("W\x15{value}\r"));
    for _ in 0..6_000 {
        if written(address).contains(value) {
            return;
        }
        thread::sleep(Duration::from_millis(20));
    }
    panic!("{value} was never acknowledged:\n{}", pty.look().text());
}

#[test]
fn no_acknowledged_write_is_missing_after_a_kill_at_a_random_moment() {
    let home = home_with_preset();
    let mut rng = laggard_testkit::rng();
    let mut acknowledged = BTreeSet::new();
    let (mut pty, mut address) = open(home.command(&SERVE));
    for round in 0..runs(1, 14) {
        // The user also writes by key. The kill may interrupt the second of these writes.
        let by_hand = format!("hand{round}");
        write_by_hand(&mut pty, &address, &by_hand);
        acknowledged.insert(by_hand);
        pty.send(format!("W\x15late{round}\r"));

        let (sender, answers) = mpsc::channel();
        for client in 0..4 {
            let sender = sender.clone();
            let address = address.clone();
            thread::spawn(move || {
                write_until_killed(&address, &format!("r{round}c{client}"), &sender);
            });
        }
        drop(sender);
        acknowledged.extend(answers.iter().take(rng.random_range(1..=20)));
        kill(&pty);
        acknowledged.extend(answers);

        (pty, address) = open(home.command(&SERVE));
        resume(&mut pty);
        let kept = written(&address);
        let missing: Vec<_> = acknowledged.difference(&kept).collect();
        assert!(missing.is_empty(), "after kill {round}: {missing:?}");
        run_clock(&mut pty);
    }
}

#[test]
fn a_full_disk_refuses_writes_and_keeps_all_that_were_confirmed() {
    let home = home_with_preset();
    let (pty, address) = open(home.limited_command("ulimit -f 128", &SERVE));
    let put = |number: usize| {
        request(&address, "PUT /kv/k", "", &format!("v{number}"))
            .expect("an answer")
            .0
    };
    let confirmed = (0..10_000).take_while(|number| put(*number) == 200).count();
    // A block has 512 bytes in some shells, and 1,024 in others.
    assert!((20..2_000).contains(&confirmed), "{confirmed}");
    assert_eq!(put(confirmed), 507);
    pty.wait_text("the server refuses writes");
    let (status, read) = request(&address, "GET /kv/k", "", "").expect("an answer");
    assert!(
        status == 200 && read.ends_with(&format!("v{}\n", confirmed - 1)),
        "a refused write is not done: {read}"
    );
    kill(&pty);
    let (mut pty, address) = open(home.command(&SERVE));
    resume(&mut pty);
    assert_eq!(
        written(&address),
        (0..confirmed).map(|number| format!("v{number}")).collect()
    );
}

#[test]
fn a_full_disk_confirms_only_the_votes_that_it_keeps_and_counts_the_others_too() {
    let home = home_with_preset();
    let (mut pty, address) = open(home.limited_command("ulimit -f 32", &SERVE));
    let [ada, ben] = ["Ada", "Ben"].map(|name| join(&address, name));
    pty.send("n");
    pty.wait_text("Welcome.");
    pty.send("n");
    pty.wait_text("Enter reveal");
    let tap = |cookie: &str, choice: usize| {
        let body = format!(r#"{{"choice": {choice}}}"#);
        let answer = request(&address, "POST /vote", cookie, &body);
        answer.expect("an answer").0
    };
    let refused = (0..10_000).find(|number| tap(&ada, number % 2) != 200);
    let unsaved = refused.expect("a full disk") % 2;
    assert_eq!([tap(&ada, unsaved), tap(&ben, 0)], [507, 507]);
    pty.wait_text("killing the program would lose");
    pty.send("\x1b");
    pty.wait_text("2 of 2 phones have voted");
    kill(&pty);

    let (mut pty, address) = open(home.command(&SERVE));
    pty.send(":resume\r");
    pty.wait_text("1 of 2 phones have voted");
    vote(&address, &ben, 0);
    pty.wait_text("2 of 2 phones have voted");
}

#[test]
#[ignore = "needs time"]
fn the_teacher_learns_where_the_phones_of_a_resumed_class_must_go() {
    let home = home_with_preset();
    let (pty, old) = open(home.command(&SERVE));
    join(&old, "Ada");
    kill(&pty);
    // Whoever has taken the old port, the new server cannot get it by chance.
    let _taken = TcpListener::bind(&old);
    let (mut pty, new) = open(home.command(&["--serve", "kills.yaml"]));
    pty.send(":resume\r");
    pty.wait_text(&format!("the phones must open http://{new}"));
    kill(&pty);
    let mut pty = home.start(&["kills.yaml"]);
    pty.send(":resume\r");
    pty.wait_text("start laggard with --serve");
}

#[test]
#[ignore = "needs time"]
fn the_first_screen_offers_a_class_back_after_a_kill_but_not_after_a_quit() {
    const COURSE: [&str; 2] = ["lesson", "--serve=127.0.0.1:0"];
    const LESSON: [&str; 3] = ["lesson", "timeouts", "--serve=127.0.0.1:0"];
    let home = Home::new();
    let (mut pty, address) = open(home.command(&LESSON));
    let ada = join(&address, "Ada");
    pty.send("n");
    pty.wait_text("A partition cuts New York off");
    pty.send("n");
    pty.wait_text("Enter reveal");
    vote(&address, &ada, 0);

    for (arguments, offer, keys) in [
        (&COURSE[..], "the class of 1 phone", "\r"),
        (&COURSE, "the class of 1 phone", ":resume\r"),
        (&LESSON, ":resume restores the class", ":resume\r"),
    ] {
        kill(&pty);
        pty = Pty::start(home.command(arguments), 80, 24);
        pty.wait_text(offer);
        pty.send(keys);
        pty.wait_text("1 of 1 phones have voted");
    }

    quit(&mut pty);
    let mut pty = Pty::start(home.command(&COURSE), 80, 24);
    pty.wait_text("go on");
    assert!(!pty.look().text().contains("the class of"));
    pty.send(":resume\r");
    pty.wait_text("1 of 1 phones have voted");
}

#[test]
fn names_votes_own_keys_and_the_script_survive_a_kill() {
    let home = home_with_preset();
    let (mut pty, address) = open(home.command(&SERVE));
    let ask = |address: &str, cookie: &str, body: &str| {
        let (status, answer) = request(address, "POST /class", cookie, body).expect("an answer");
        assert_eq!(status, 200, "{answer}");
        answer
    };
    let ada = join(&address, "Ada");
    let ben = join(&address, "Ben");
    ask(&address, &ada, "{}");
    pty.send("n");
    pty.wait_text("Welcome.");
    pty.send("n");
    pty.wait_text("Enter reveal");
    pty.send("b7");
    pty.wait_text("7 hands for b");
    vote(&address, &ada, 0);
    ask(&address, &ada, r#"{"write": "lilac"}"#);
    kill(&pty);

    let (mut pty, address) = open(home.command(&SERVE));
    pty.send(":resume\r");
    pty.wait_text("1 of 2 phones have voted");
    vote(&address, &ben, 0);
    let own = ask(&address, &ada, r#"{"own": true}"#);
    assert!(own.contains("lilac"), "Ada's own key has its value: {own}");
    pty.send("\r");
    pty.wait_text("Goodbye.");
    pty.wait_text("2 of 9");
}

#[test]
fn a_phone_that_joins_again_before_the_session_is_resumed_votes_once() {
    let home = home_with_preset();
    let (mut pty, address) = open(home.command(&SERVE));
    let [ada, ben] = ["Ada", "Ben"].map(|name| join(&address, name));
    pty.send("n");
    pty.wait_text("Welcome.");
    pty.send("n");
    pty.wait_text("Enter reveal");
    vote(&address, &ada, 0);
    kill(&pty);

    let (mut pty, address) = open(home.command(&SERVE));
    let tap = |line: &str, cookie: &str| {
        let (status, answer) =
            request(&address, line, cookie, r#"{"name": "Eve"}"#).expect("an answer");
        assert_eq!(status, 200, "{answer}");
        let same_cookie = format!("set-{};", cookie.trim().to_lowercase());
        assert!(
            !answer.contains("set-cookie") || answer.contains(&same_cookie),
            "{answer}"
        );
        answer
    };
    for line in ["POST /join", "DELETE /join", "POST /join"] {
        tap(line, &ada);
    }
    let impostor = join(&address, "Ada");
    pty.send(":resume\r");
    pty.wait_text("1 of 3 phones have voted");
    assert!(tap("POST /join", &ada).contains(r#""@Ada""#));
    assert!(tap("POST /join", &impostor).contains(r#""@Ada2""#));
    vote(&address, &ada, 1);
    vote(&address, &ben, 1);
    pty.wait_text("2 of 3 phones have voted");
}

#[test]
fn a_phone_stays_in_although_the_new_program_has_another_code() {
    let home = home_with_preset();
    let open_with_code = |code: &str| {
        let network = ["--serve=0.0.0.0:0", "--host=127.0.0.1", "--code", code];
        open(home.command(&[&network[..], &["kills.yaml"]].concat()))
    };
    let (pty, address) = open_with_code("FIRST");
    let (_, joined) =
        request(&address, "POST /join?code=FIRST", "", r#"{"name": "Ada"}"#).expect("an answer");
    let (_, rest) = joined.split_once("set-cookie: laggard=").expect("a cookie");
    let (token, _) = rest.split_once(';').expect("a cookie's attributes");
    let cookies = format!("Cookie: code=FIRST; laggard={token}\r\n");
    let ask = |address: &str, body: &str| {
        request(address, "POST /class", &cookies, body).expect("an answer")
    };
    assert_eq!(ask(&address, r#"{"write": "jam"}"#).0, 200);
    kill(&pty);

    let (mut pty, address) = open_with_code("SECOND");
    assert_eq!(ask(&address, "{}").0, 401);
    resume(&mut pty);
    run_clock(&mut pty);
    let (status, read) = ask(&address, "{}");
    assert!(status == 200 && read.contains("jam"), "{read}");
    let (status, _) =
        request(&address, "GET /kv/x", "Cookie: code=FIRST\r\n", "").expect("an answer");
    assert_eq!(status, 401);
}

#[test]
#[ignore = "needs time"]
fn a_terminal_that_takes_no_output_stops_no_client() {
    let home = home_with_preset();
    let (pty, address) = open(home.command(&SERVE));
    // Holding the terminal's lock stops the reading of the program's output. Each resize causes a
    // full frame, which fills the output buffer.
    let stalled = pty.look();
    for number in 0..200 {
        pty.set_size(200 - number % 2, 55);
        assert_eq!(
            request(&address, "PUT /kv/k", "", &format!("v{number}")).map(|(status, _)| status),
            Some(200)
        );
    }
    drop(stalled);
}
