//! A class takes part by phone. In a private network namespace, a phone-sized browser opens the
//! address in the QR code on the screen.

use std::{
    env, fs,
    io::{self, Write as _},
    net::TcpStream,
    os::unix::fs::PermissionsExt as _,
    path::Path,
    process::Command,
};

use rustix::process::Signal;
use serde_json::json;

use super::{Pty, Terminal, chromium::Browser, folder, laggard, with};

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

/// This variable is set when the test runs inside its network namespace.
const INSIDE: &str = "LAGGARD_TEST_NETWORK";
/// Sets up the network. A bridge can be created in any namespace, and needs no attached device.
const NETWORK: &str = "ip link set lo up && ip link add wlan9 type bridge && ip addr add 10.1.2.3/24 dev wlan9 \
                       && ip link set wlan9 up";

pub(super) fn skip(why: &str) {
    // Write directly, because the test harness hides the `eprintln!` output of a passing test.
    let _ = writeln!(io::stderr(), "skipped: {why}");
}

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

/// Returns true inside the network namespace. Outside, reruns `test` in a new namespace if it can
/// create one, and returns false.
fn is_inside(test: &str) -> bool {
    if env::var_os(INSIDE).is_some() {
        return true;
    }
    let inside = |script: &str| {
        let mut command = Command::new("unshare");
        command.args(["-rn", "sh", "-c", &format!("{NETWORK} && {script}"), "sh"]);
        command
    };
    if !inside("true")
        .output()
        .is_ok_and(|made| made.status.success())
    {
        skip("no network of its own may be made here: does a phone find its way?");
        return false;
    }
    let mut again = inside("exec \"$@\"");
    again.arg(env::current_exe().expect("a path")).args([
        "--exact",
        &format!("screen::{test}"),
        "--nocapture",
    ]);
    let run = again.env(INSIDE, "1").output().expect("a test");
    let printed = String::from_utf8_lossy(&run.stderr);
    printed
        .lines()
        .filter_map(|line| line.strip_prefix("skipped: "))
        .for_each(skip);
    assert!(
        run.status.success(),
        "{}{printed}",
        String::from_utf8_lossy(&run.stdout)
    );
    false
}

#[test]
fn a_phone_joins_by_the_code_reads_what_is_stale_votes_and_comes_back() {
    if !is_inside("class::a_phone_joins_by_the_code_reads_what_is_stale_votes_and_comes_back") {
        return;
    }
    let folder = folder("class");
    let Some(mut phone) = Browser::phone(&folder.join("profile")) else {
        return skip("no Chromium on the PATH: does the page for phones work?");
    };
    let preset = folder.join("class.yaml");
    fs::write(&preset, PRESET).expect("a file");
    let mut screen = laggard(&["--serve=lan", preset.to_str().expect("UTF-8")]);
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
    phone.wait("document.getElementById('lost').hidden");
    assert_eq!(
        phone.run("document.getElementById('me').textContent"),
        "@Ada"
    );

    screen.send(":join\r");
    screen.wait_text("1 has joined");
    screen.send(":delete\r");
    phone.wait_text("You were removed from the class");
    joins(&mut phone);
    screen.wait_text("@Ada");
    leaves(&mut phone);
    phone.wait("!document.getElementById('join').hidden");
    screen.wait_text("Nobody has joined yet");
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
fn no_terminal_gets_the_admin_code_and_a_private_file_has_it() {
    if !is_inside("class::no_terminal_gets_the_admin_code_and_a_private_file_has_it") {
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
        let state = folder("admin-code");
        let mut command = with(arguments);
        command.env("XDG_STATE_HOME", &state);
        let mut pty = Pty::start(command, 200, 40);
        pty.wait("the start", |terminal| {
            terminal
                .text()
                .contains(if keys.is_empty() { last } else { "? help" })
        });
        pty.send(keys);
        pty.wait_text(last);
        let file = state.join("laggard/admin-code-8080");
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
        assert!(
            !String::from_utf8_lossy(pty.look().raw()).contains(code.trim()),
            "{arguments:?}"
        );
        pty.signal(Signal::KILL);
        pty.wait_exit();
    }
}

fn joins(phone: &mut Browser) {
    phone.wait("!document.getElementById('join').hidden");
    phone.run("document.getElementById('name').value = 'Ada'");
    phone.press("join");
}

fn joins_and_reads(phone: &mut Browser, screen: &Pty) {
    joins(phone);
    screen.wait_text("@Ada");
    phone.press("green");
    phone.press("write");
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
    if env::var_os("UPDATE_DOCS").is_some() {
        phone.picture(&Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/pictures/phone.png"));
    }
}

/// The script restarts and writes green in Oslo. The phone writes its own key and reads the
/// script's key.
fn takes_part_in_the_script(phone: &mut Browser, screen: &mut Pty) {
    screen.send("n");
    phone.wait_text("your own key: @Ada");
    phone.press("red");
    phone.press("write");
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
    phone.wait_text("You said: blue. You can still change it.");
    screen.wait_text("1 of 1 phones have voted");
    let printed = phone.run("document.body.innerText").to_string();
    assert!(
        !printed.contains("was"),
        "before the answer nothing is told: {printed}"
    );
    screen.send("\r");
    phone.wait_text("It was: ");
    phone.wait_text("You read: blue. True was: green.");
}

/// Renders an SVG image in the browser, and returns its width and a `w` or `b` for each pixel.
const PIXELS: &str = "(async () => {
    const picture = new Image();
    picture.src = 'data:image/svg+xml,' + encodeURIComponent(svg);
    await picture.decode();
    const canvas = Object.assign(document.createElement('canvas'), {width: picture.width, height: picture.height});
    const brush = canvas.getContext('2d');
    brush.drawImage(picture, 0, 0);
    const {data} = brush.getImageData(0, 0, canvas.width, canvas.height);
    let pixels = '';
    for (let at = 1; at < data.length; at += 4) pixels += data[at] > 127 ? 'w' : 'b';
    return [canvas.width, pixels];
  })()";

#[test]
fn the_code_in_the_gallery_can_be_scanned() {
    let Some(mut browser) = Browser::phone(&folder("picture").join("profile")) else {
        return skip("no Chromium on the PATH: can the picture of the code be scanned?");
    };
    let picture = json!(include_str!("../../../docs/pictures/join.svg"));
    let drawn = browser.run(&format!("var svg = {picture}; {PIXELS}"));
    let width = usize::try_from(drawn[0].as_u64().expect("a width")).expect("a small picture");
    let pixels = drawn[1].as_str().expect("pixels").as_bytes();
    let bright = |x, y| {
        if pixels[y * width + x] == b'w' {
            255
        } else {
            0
        }
    };
    let mut seen = rqrr::PreparedImage::prepare_from_greyscale(width, pixels.len() / width, bright);
    let (_, text) = seen
        .detect_grids()
        .first()
        .expect("a code")
        .decode()
        .expect("a code that can be read");
    assert_eq!(text, "HTTP://192.168.1.5:8080/?code=K7QM");
}
