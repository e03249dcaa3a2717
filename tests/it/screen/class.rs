//! A class takes part by phone, each of which is a phone-sized browser. The tests of access codes
//! run in a private network namespace.

use std::{
    env, fs,
    io::{self, Write as _},
    net::TcpStream,
    os::unix::fs::PermissionsExt as _,
    path::Path,
};

use rustix::process::Signal;
use serde_json::json;

use super::{Home, Pty, Terminal, served};
use crate::support::{chromium::Browser, namespace::is_inside, relay::Relay};

/// A preset in which messages take ten minutes, so every read at the other replica is stale.
const PRESET: &str = "\
title: A colour for the class
cluster: {replicas: [oslo, lima], replication: {leaderless: {n: 2, write: one, read: one}}}
network: {latency: 10min}
clients: [{name: friend, at: lima}]
data: {color: blue}
script:
  - write: {by: friend, at: oslo, key: color, value: green}
  - say: Oslo has green.
  - predict: What does a friend in Lima see?
    choices: {a: green, b: blue}
  - read: {by: friend, key: color}
    answer: b
";

/// Sets up the network. A bridge can be created in any namespace, and needs no attached device.
const NETWORK: &str = "ip link set lo up && ip link add wlan9 type bridge && ip addr add 10.1.2.3/24 dev wlan9 \
                       && ip link set wlan9 up";

/// Decodes the QR code on the screen, as a camera would.
fn scanned(terminal: &Terminal) -> Option<String> {
    const PIXELS: usize = 4;
    let half = |x: usize, half: usize| {
        let place = |place: usize| u16::try_from(place).expect("a small screen");
        let cell = terminal
            .screen()
            .cell(place(half / 2), place(x))
            .expect("a cell");
        let is_upper = half.is_multiple_of(2) && cell.contents() == "▀";
        let colour = if is_upper == cell.inverse() {
            cell.bgcolor()
        } else {
            cell.fgcolor()
        };
        // All else on the screen is dark.
        if colour == vt100::Color::Idx(231) {
            255
        } else {
            0
        }
    };
    let mut seen = rqrr::PreparedImage::prepare_from_greyscale(80 * PIXELS, 48 * PIXELS, |x, y| {
        half(x / PIXELS, y / PIXELS)
    });
    seen.detect_grids()
        .first()?
        .decode()
        .ok()
        .map(|(_, text)| text)
}

#[test]
#[ignore = "needs Chromium and a network namespace"]
fn a_phone_joins_by_the_code_reads_what_is_stale_votes_and_comes_back() {
    if !is_inside(NETWORK) {
        return;
    }
    let Some(mut phone) = Browser::phone() else {
        return;
    };
    let home = Home::new();
    home.write("class.yaml", PRESET);
    let mut screen = home.start(&["--serve=lan", "class.yaml"]);
    screen.send(":join\r");
    let mut address = String::new();
    screen.wait("a code that can be read", |terminal| {
        scanned(terminal).map(|read| address = read).is_some()
    });
    assert!(
        address.starts_with("HTTP://10.1.2.3:8080/?code="),
        "{address}"
    );
    phone.open(&address);
    joins_and_reads(&mut phone, &screen);
    takes_part_in_the_script(&mut phone, &mut screen);
    votes(&mut phone, &mut screen);

    phone.lose_network(&json!(true));
    // The phone wakes up without a network.
    phone.run("document.dispatchEvent(new Event('visibilitychange'))");
    phone.wait_text("trying again");
    phone.lose_network(&json!(false));
    phone.wait("!document.querySelector('.lost')");
    assert_eq!(
        phone.run("document.getElementById('me').textContent"),
        "@Ada (@1 on the screen)"
    );

    screen.send(":join\r");
    screen.wait_text("1 has joined");
    screen.send(":delete\r");
    phone.wait_text("You were removed from the class");
    joins(&mut phone);
    screen.wait_text("@2");
    assert!(!screen.look().printed().contains("Ada"));
    screen.send(":names\r");
    screen.wait_text("@Ada");
    leaves(&mut phone);
    phone.wait("!document.getElementById('join').hidden");
    screen.wait_text("Nobody has joined yet");
}

#[test]
#[ignore = "needs Chromium and a network namespace"]
fn a_phone_with_an_old_code_waits_for_its_class_and_its_vote_counts_after_a_kill() {
    if !is_inside(NETWORK) {
        return;
    }
    let Some(mut phone) = Browser::phone() else {
        return;
    };
    let home = Home::new();
    home.write("class.yaml", PRESET);
    let start = |code: &str| home.start(&["--serve=lan", "--code", code, "class.yaml"]);
    let mut screen = start("FIRST");
    phone.open("http://10.1.2.3:8080/?code=FIRST");
    joins(&mut phone);
    phone.wait_text("You have joined.");
    screen.send("n");
    phone.wait_text("Oslo has green.");
    screen.send("n");
    phone.wait_text("The vote is open.");

    // The server first refuses the phone's code, and then accepts it without knowing the phone.
    for (code, answer, vote) in [("SECOND", "green", "a"), ("FIRST", "blue", "b")] {
        screen.signal(Signal::KILL);
        screen.wait_exit();
        phone.press(answer);
        phone.wait_text("your vote will be sent");
        screen = start(code);
        phone.wait_text("Waiting for the teacher to resume the class");
        phone.open("http://10.1.2.3:8080/");
        phone.wait_text("your vote will be sent then");
        assert_eq!(phone.run("document.getElementById('join').hidden"), true);

        screen.send(":resume\r");
        phone.wait_text(&format!("Your vote for {vote} ({answer}) is counted."));
        screen.wait_text("1 of 1 phones have voted");
    }

    screen.send("N");
    phone.wait_text("Oslo has green.");
    screen.send("n");
    phone.wait_text("Your vote for b (blue) is counted.");
    screen.send("\r");
    phone.wait_text("You were right. The answer is b (blue).");
    screen.wait_text("1 of 1 were right");

    screen.send("q");
    screen.wait_exit();
    phone.wait_text("The class has ended.");
    screen = start("FIRST");
    screen.send(":resume\r");
    phone.wait_text("You were right.");

    // Nobody resumes the class this time.
    screen.signal(Signal::KILL);
    screen.wait_exit();
    let screen = start("FIRST");
    phone.press("join a new class");
    joins(&mut phone);
    phone.wait_text("You have joined.");
    drop(screen);
}

#[test]
#[ignore = "needs Chromium and a network namespace"]
fn a_phone_notices_that_its_connection_has_died_in_silence_and_catches_up() {
    if !is_inside(NETWORK) {
        return;
    }
    let Some(mut phone) = Browser::phone() else {
        return;
    };
    let home = Home::new();
    home.write("class.yaml", PRESET);
    let mut screen = home.start(&["--serve=lan", "--code", "GREEN7", "class.yaml"]);
    let relay = Relay::to("10.1.2.3:8080");
    phone.open(&format!("http://{}/?code=GREEN7", relay.address));
    joins(&mut phone);
    phone.wait_text("You have joined.");
    screen.send("n");
    phone.wait_text("Oslo has green.");

    // A class in which nothing happens keeps its connection for longer than the page bears silence.
    let keeps_stream = "(async first => {
        await new Promise(done => setTimeout(done, SILENCE_MS + 2000));
        return stream === first;
    })(stream)";
    assert_eq!(phone.run(keeps_stream), true);
    assert_eq!(phone.run("SILENCE_MS < 10000"), true);

    relay.toggle();
    phone.press("red");
    phone.wait_text("No connection.");
    phone.wait_text("Read to see whether the write happened.");
    let disabled = "document.querySelectorAll('[aria-disabled=true]').length";
    assert_eq!(phone.run(disabled), 0);
    phone.press("read");
    phone.wait_text("not sent");
    screen.send("n");
    screen.wait_text("0 of 1 phones have voted");

    relay.toggle();
    phone.wait_text("The vote is open.");
    phone.press("blue");
    phone.wait_text("Your vote for b (blue) is counted.");
    screen.wait_text("1 of 1 phones have voted");

    // This time nobody touches the phone.
    relay.toggle();
    screen.send("\r");
    phone.wait_text("No connection.");
    relay.toggle();
    phone.wait_text("You were right.");
    phone.press("read");
    phone.wait_text("read at");
}

/// This is the experiment of `docs/tutorials/first-class.md`.
#[test]
#[ignore = "needs Chromium"]
fn six_phones_write_on_both_sides_of_a_partition_and_learn_who_has_won() {
    let phones: Option<Vec<Browser>> = (0..6).map(|_| Browser::phone()).collect();
    let Some(mut phones) = phones else {
        return;
    };
    let home = Home::new();
    let mut screen = home.start(&["favorite-color", "--serve"]);
    screen.wait_text("take part at");
    let address = format!("http://{}/", served::address(&screen));
    let homes = ["oslo", "lima", "tokyo"].into_iter().cycle();
    for (index, (phone, home)) in phones.iter_mut().zip(homes).enumerate() {
        phone.open(&address);
        joins_as(phone, &format!("student{index}"));
        wait_for_place(phone, home);
    }

    screen.send("3p");
    let sides = ["oslo + lima", "oslo + lima", "tokyo"].into_iter().cycle();
    for (phone, side) in phones.iter_mut().zip(sides) {
        wait_for_place(phone, side);
    }
    let [first, second, third, .., sixth] = &mut phones[..] else {
        unreachable!("there are six phones");
    };
    first.press("green");
    first.wait_text("written at oslo");
    first.press("read");
    first.wait_text("read at lima");
    third.press("red");
    third.wait_text("written at tokyo");
    sixth.press("read");
    sixth.wait_text("read at tokyo");
    sixth.wait("document.getElementById('value').textContent === 'red'");

    screen.send("P");
    wait_for_place(first, "✗ It is lost");
    first.wait_text("Every replica now holds red (v3).");
    wait_for_place(third, "✓ It survived");
    wait_for_place(second, "lima");
    second.press("green");
    for (phone, verdict) in [(first, "✗ It is lost"), (third, "✓ It survived")] {
        phone.wait_text("Every replica now holds green (v4).");
        wait_for_place(phone, verdict);
    }

    // Tokyo alone has no quorum.
    screen.send(":quorum\r3p");
    wait_for_place(sixth, "tokyo");
    sixth.wait_text("You cannot reach oslo + lima.");
    sixth.press("green");
    sixth.wait("document.querySelector('#last li').innerText.includes('TIMEOUT')");
    sixth.wait_text("The write may have happened. Read to find out.");

    screen.send("q");
    screen.wait_exit();
    for phone in &mut phones {
        phone.wait_text("The class has ended.");
    }
}

/// Waits for the large letters that give the phone's home, its side or the fate of its write.
#[track_caller]
fn wait_for_place(phone: &mut Browser, text: &str) {
    let place = "document.getElementById('place-main')";
    phone.wait(&format!(
        "{place}.checkVisibility() && {place}.textContent === {}",
        json!(text)
    ));
}

/// Leaves the class. The link has no border, unlike the answer buttons, and it asks for
/// confirmation.
fn leaves(phone: &mut Browser) {
    let frame = phone.run("getComputedStyle(document.getElementById('leave')).borderTopWidth");
    assert_eq!(frame, "0px");
    phone.press("leave the class");
    phone.press("stay");
    assert_eq!(
        phone.run("fetch('/class', {method: 'POST', body: '{}'}).then(answer => answer.status)"),
        200
    );
    phone.press("leave the class");
    phone.press("yes, leave");
}

#[test]
#[ignore = "needs a network namespace"]
fn no_terminal_gets_the_admin_code_and_a_private_file_has_it() {
    if !is_inside(NETWORK) {
        return;
    }
    for (arguments, keys, last) in [
        (
            &["--serve=lan", "lesson-quorum"][..],
            ":join\r\r",
            "copied the admin code",
        ),
        (&["serve", "user-profile", "lan"], "", "admin code"),
    ] {
        let home = Home::new();
        let mut pty = Pty::start(home.command(arguments), 200, 40);
        pty.wait("the start", |terminal| {
            terminal
                .text()
                .contains(if keys.is_empty() { last } else { "? help" })
        });
        pty.send(keys);
        pty.wait_text(last);
        let file = home.path("state/laggard/admin-code-8080");
        let code = fs::read_to_string(&file).expect("a file with the code");
        assert_eq!(
            fs::metadata(&file).expect("a file").permissions().mode() & 0o077,
            0
        );
        let mut stream = TcpStream::connect("10.1.2.3:8080").expect("a server");
        let head = format!(
            "Host: 10.1.2.3:8080\r\nConnection: close\r\nAuthorization: Bearer {}",
            code.trim()
        );
        write!(stream, "GET /state HTTP/1.1\r\n{head}\r\n\r\n").expect("sent");
        assert!(
            io::read_to_string(stream)
                .expect("an answer")
                .starts_with("HTTP/1.1 200")
        );
        // Check all output, including the main screen, which Ctrl-Z or quitting would reveal.
        assert!(!pty.look().printed().contains(code.trim()), "{arguments:?}");
        pty.signal(Signal::KILL);
        pty.wait_exit();
    }
}

fn joins(phone: &mut Browser) {
    joins_as(phone, "Ada");
}

fn joins_as(phone: &mut Browser, name: &str) {
    phone.wait("!document.getElementById('join').hidden");
    phone.run(&format!(
        "document.getElementById('name').value = {}",
        json!(name)
    ));
    phone.press("join");
}

fn joins_and_reads(phone: &mut Browser, screen: &Pty) {
    joins(phone);
    screen.wait_text("@1");
    phone.wait_text("You have joined.");
    phone.press("green");
    phone.wait_text("written at");
    phone.press("read");
    phone.wait_text("read at");
    assert_eq!(
        phone.run("document.getElementById('value').textContent"),
        "blue",
        "news take long here"
    );
    assert_eq!(
        phone.run("document.documentElement.scrollWidth"),
        360,
        "nothing reaches beyond the page"
    );
}

/// The script restarts and writes green in Oslo. The phone writes its own key and reads the
/// script's key.
fn takes_part_in_the_script(phone: &mut Browser, screen: &mut Pty) {
    screen.send("n");
    phone.wait_text("your own key: @Ada");
    phone.press("red");
    phone.wait("document.getElementById('own-value').textContent === 'red'");
    phone.press("read your key");
    phone.wait("document.getElementById('own-value').textContent === 'nothing'");
    for value in ["green", "blue"] {
        phone.press("read");
        phone.wait(&format!(
            "document.getElementById('value').textContent === '{value}'"
        ));
    }
}

fn votes(phone: &mut Browser, screen: &mut Pty) {
    screen.send("n");
    phone.wait_text("What does a friend in Lima see?");
    phone.press("green");
    phone.press("blue");
    phone.wait_text("Your vote for b (blue) is counted.");
    screen.wait_text("1 of 1 phones have voted");
    if env::var_os("UPDATE_DOCS").is_some() {
        phone.picture(&Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/pictures/phone.png"));
    }

    screen.send("v");
    phone.wait_text("A second vote has begun");
    phone.lose_network(&json!(true));
    phone.press("blue");
    phone.wait_text("your vote will be sent");
    phone.lose_network(&json!(false));
    phone.wait_text("Your vote for b (blue) is counted.");
    screen.wait_text("1 of 1 phones have voted");
    let printed = phone.run("document.body.innerText").to_string();
    assert!(
        !printed.contains("was") && !printed.contains("The answer is"),
        "before the answer nothing is told: {printed}"
    );
    screen.send("\r");
    phone.wait_text("You were right. The answer is b (blue).");
    phone.wait_text("You read: blue. The true value was: green.");
}
