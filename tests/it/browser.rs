//! Checks exported SVG images in a real browser, and recordings in the asciinema player. Without a
//! browser or the player, these tests print that they were skipped.

use std::{
    env,
    ffi::OsString,
    fs,
    io::{self, BufRead, BufReader, Write as _},
    net::{TcpListener, TcpStream},
    num::NonZero,
    path::{Path, PathBuf},
    process::{Command, Stdio},
    thread,
};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};

const LAGGARD: &str = env!("CARGO_BIN_EXE_laggard");

fn skip(why: &str) {
    // Write directly, because the test harness hides the `eprintln!` output of a passing test.
    let _ = writeln!(io::stderr(), "skipped: {why}");
}

fn browser() -> Option<PathBuf> {
    let names = ["chromium", "chromium-browser", "google-chrome", "chrome"];
    let folders: Vec<PathBuf> = env::split_paths(&env::var_os("PATH")?).collect();
    names.iter().find_map(|name| {
        folders
            .iter()
            .map(|folder| folder.join(name))
            .find(|file| file.is_file())
    })
}

/// Returns an empty folder for one test.
fn folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).expect("a folder");
    folder
}

/// Opens `page` in the browser and returns the value that one of its scripts passes to `tell`.
/// `player` is served as `/player.js`.
fn found(browser: &Path, folder: &Path, page: &str, player: &str) -> Value {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("an address");

    let mut profile = OsString::from("--user-data-dir=");
    profile.push(folder.join("profile"));
    let mut command = Command::new(browser);
    command.args([
        "--headless",
        "--disable-gpu",
        "--no-first-run",
        "--disable-background-networking",
    ]);
    command
        .args(["--disable-component-update", "--disable-sync"])
        .arg(profile);
    if rustix::process::geteuid().is_root() {
        // Chromium refuses to run as root without this option.
        command.arg("--no-sandbox");
    }
    command.stdout(Stdio::null()).stderr(Stdio::null());
    let mut browser = command
        .arg(format!("http://{address}/"))
        .spawn()
        .expect("a browser");

    let running = Pid::from_child(&browser);
    // If the browser exits early, send an empty request so that the server below stops waiting.
    let end = thread::spawn(move || {
        let _ = browser.wait();
        TcpStream::connect(address)
            .and_then(|mut visit| visit.write_all(b"POST /found HTTP/1.1\r\n\r\n"))
    });

    let page = format!("<!doctype html><meta charset=\"utf-8\">{TELL}{page}");
    let found = listener.incoming().find_map(|visit| {
        let mut visit = BufReader::new(visit.ok()?);
        let (request, body) = request(&mut visit)?;
        let (kind, text) = match &*request {
            "/" => ("text/html", &*page),
            "/player.js" => ("text/javascript", player),
            _ => ("text/plain", ""),
        };
        let head = format!(
            "HTTP/1.1 200 OK\r\nContent-Type: {kind}\r\nContent-Length: {}",
            text.len()
        );
        let _ = write!(visit.get_mut(), "{head}\r\nConnection: close\r\n\r\n{text}");
        (request == "/found").then(|| serde_json::from_slice(&body).expect("an answer"))
    });

    let _ = kill_process(running, Signal::KILL);
    let _ = end.join();
    found.expect("a visit")
}

/// The path and the body of a request.
fn request(visit: &mut impl BufRead) -> Option<(String, Vec<u8>)> {
    let mut lines = Vec::new();
    loop {
        let mut line = String::new();
        visit.read_line(&mut line).ok()?;
        if line.trim_end().is_empty() {
            break;
        }
        lines.push(line.to_lowercase());
    }
    let path = lines.first()?.split(' ').nth(1)?.to_owned();
    let length = lines
        .iter()
        .find_map(|line| line.strip_prefix("content-length:")?.trim().parse().ok());
    let mut body = vec![0; length.unwrap_or(0)];
    visit.read_exact(&mut body).ok()?;
    Some((path, body))
}

const TELL: &str = "<script>
  const tell = found => fetch('/found', {method: 'POST', body: JSON.stringify(found)});
  addEventListener('error', event => tell({error: event.message}));
  addEventListener('unhandledrejection', event => tell({error: String(event.reason)}));
</script>";

fn export(arguments: &[&str]) -> String {
    let output = Command::new(LAGGARD)
        .arg("export")
        .args(arguments)
        .output()
        .expect("a program");
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).expect("UTF-8")
}

/// Measures how far each letter of an image is from the centre of its cell. Reports the number of
/// letters and the greatest offset.
const MEASURE: &str = "
  const texts = [...document.querySelectorAll('svg text')];
  let [letters, worst, where] = [0, 0, ''];
  for (const text of texts) {
    const middle = text.getAttribute('text-anchor') === 'middle';
    for (let i = 0; i < text.getNumberOfChars(); i++, letters++) {
      const [from, to] = [text.getStartPositionOfChar(i).x, text.getEndPositionOfChar(i).x];
      const cell = Number(text.getAttribute('x')) + (middle ? 0 : 9 * i + 4.5);
      const off = Math.abs((from + to) / 2 - cell);
      if (off > worst) [worst, where] = [off, text.textContent];
    }
  }
  tell({letters, worst, where});
";

#[test]
fn a_browser_draws_every_letter_in_its_column() {
    let Some(browser) = browser() else {
        return skip("no Chromium on the PATH: is the picture aligned there?");
    };
    let folder = folder("letters");
    for (preset, at) in [("favorite-color", "1.5s"), ("split-brain", "6s")] {
        let picture = export(&[preset, "--format", "svg", "--at", at]);
        let found = found(
            &browser,
            &folder,
            &format!("{picture}<script>{MEASURE}</script>"),
            "",
        );
        assert!(found["letters"].as_u64() > Some(150), "{found}");
        assert!(
            found["worst"].as_f64().is_some_and(|off| off < 2.0),
            "a cell is 9 pixels wide: {found}"
        );
    }
}

/// Seeks to each marker, then plays to the end. Each time it waits until the terminal shows the
/// expected frame, or until time is up.
const PLAY: &str = "
  const rows = () => [...document.querySelectorAll('.ap-term-text .ap-line')].map(l => l.textContent.trimEnd());
  const shows = async wanted => {
    for (let i = 0; i < 1000 && rows().join('\\n').trimEnd() !== wanted; i++)
      await new Promise(requestAnimationFrame);
    return rows().join('\\n').trimEnd();
  };
  (async () => {
    const player = AsciinemaPlayer.create({data: recording}, document.getElementById('player'), {speed: 20});
    const ended = new Promise(done => player.addEventListener('ended', done));
    const seen = [];
    for (let marker = 0; marker + 1 < wanted.length; marker++) {
      await player.seek({marker});
      seen.push(await shows(wanted[marker]));
    }
    await player.seek(0);
    await player.play();
    await ended;
    seen.push(await shows(wanted.at(-1)));
    tell(seen);
  })();
";

/// Returns the frames that a terminal shows at each marker of a recording and at its end, and the
/// labels of the markers.
fn moments(recording: &str) -> (Vec<String>, Vec<String>) {
    let side = |cells| NonZero::new(cells).expect("a size above zero");
    let mut terminal = vt100::Parser::new(side(25), side(80), 0);
    let shown = |terminal: &vt100::Parser| {
        let rows: Vec<String> = terminal
            .screen()
            .contents()
            .lines()
            .map(|row| row.trim_end().to_owned())
            .collect();
        rows.join("\n").trim_end().to_owned()
    };
    let mut frames = Vec::new();
    let mut labels = Vec::new();
    for line in recording.lines().skip(1) {
        let event: Value = serde_json::from_str(line).expect("JSON");
        let data = event[2].as_str().expect("text");
        match event[1].as_str() {
            Some("o") => {
                terminal.process(data.as_bytes());
                let cells = (0..25).flat_map(|row| (0..80).map(move |column| (row, column)));
                let mut cells =
                    cells.filter_map(|(row, column)| terminal.screen().cell(row, column));
                assert!(
                    !cells.any(|cell| cell.bold() && cell.dim()),
                    "bold and dim at once"
                );
            }
            Some("m") => {
                labels.push(data.to_owned());
                frames.push(shown(&terminal));
            }
            _ => panic!("{line}"),
        }
    }
    assert!(!terminal.screen().hide_cursor(), "the cursor is back");
    assert_eq!(
        terminal.screen().cursor_position(),
        (24, 0),
        "below the picture"
    );
    frames.push(shown(&terminal));
    (frames, labels)
}

#[test]
fn a_player_shows_the_frame_of_each_marker_and_plays_to_the_end() {
    let recording = export(&["favorite-color", "--format", "cast", "--size", "80x24"]);
    let (frames, labels) = moments(&recording);
    assert_eq!(labels.len(), 5);
    for (label, picture) in labels.iter().zip(&frames) {
        let words = picture
            .replace('\n', " ")
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" ");
        assert!(words.contains(label), "{label}\n{picture}");
    }
    let asked = labels
        .iter()
        .position(|label| label.ends_with('?'))
        .expect("a question");
    assert!(
        !frames[asked].contains("Ben read"),
        "asked before it is answered\n{}",
        frames[asked]
    );
    assert!(
        frames.last().is_some_and(|last| last.contains("4.0 s")),
        "{frames:?}"
    );
    let Some(browser) = browser() else {
        return skip("no Chromium on the PATH: does the recording play?");
    };
    let Some(player) = env::var_os("ASCIINEMA_PLAYER") else {
        return skip(
            "ASCIINEMA_PLAYER does not name the folder of npm's asciinema-player: does the recording play?",
        );
    };
    // The player draws half blocks as shapes, so they are missing from its text.
    let without_blocks = |frame: &String| {
        let frame = frame.replace('▄', " ");
        frame
            .lines()
            .map(str::trim_end)
            .collect::<Vec<_>>()
            .join("\n")
    };
    let frames: Vec<String> = frames.iter().map(without_blocks).collect();
    let script = PathBuf::from(player).join("dist/bundle/asciinema-player.min.js");
    let json = |value: Value| value.to_string().replace('<', "\\u003c");
    let page = format!(
        "<div id=\"player\"></div><script src=\"/player.js\"></script>\
         <script>const recording = {}, wanted = {};{PLAY}</script>",
        json(recording.into()),
        json(frames.clone().into()),
    );
    let player = fs::read_to_string(script).expect("the player");
    assert_eq!(
        found(&browser, &folder("player"), &page, &player),
        json!(frames)
    );
}
