//! Tests the real program in a pseudo-terminal. Tests wait for what the screen shows. Only those
//! that count output over a period use the clock.

mod appearance;
mod chromium;
mod class;
mod first_minute;
mod full_disk;
mod game;
mod guest;
mod handout;
mod idle;
mod keys;
mod kills;
mod lessons;
mod many_runs;
mod mouse;
mod noise;
mod operations;
mod pictures;
mod served;
mod sessions;
mod watch;

use std::{
    fs,
    path::{Path, PathBuf},
    thread,
    time::Duration,
};

use portable_pty::CommandBuilder;

use crate::support::pty::{Pty, Terminal};

const LAGGARD: &str = env!("CARGO_BIN_EXE_laggard");
/// A period over which bytes and wake-ups are counted.
const IDLE_PERIOD: Duration = Duration::from_secs(2);

fn in_terminal(program: &str) -> CommandBuilder {
    let mut command = CommandBuilder::new(program);
    for (name, value) in [
        ("TERM", "xterm-256color"),
        ("LC_ALL", "C.UTF-8"),
        ("PS1", "ready> "),
    ] {
        command.env(name, value);
    }
    for name in [
        "NO_COLOR",
        "COLORTERM",
        "COLORFGBG",
        "ENV",
        "HOME",
        "XDG_STATE_HOME",
        "XDG_CONFIG_HOME",
    ] {
        command.env_remove(name);
    }
    command
}

fn with(arguments: &[&str]) -> CommandBuilder {
    let mut command = in_terminal(LAGGARD);
    command.args(arguments);
    command
}

/// Returns the number of whole frames that have been written.
fn frame_count(terminal: &Terminal) -> usize {
    String::from_utf8_lossy(terminal.raw())
        .matches("\x1b[?2026l")
        .count()
}

/// Returns true once a whole frame has been written.
fn has_frame(terminal: &Terminal) -> bool {
    terminal.alternate() && frame_count(terminal) > 0
}

fn start(command: CommandBuilder, width: u16, height: u16) -> Pty {
    let pty = Pty::start(command, width, height);
    pty.wait("the first frame", has_frame);
    pty
}

/// Starts the program without a shell, in an 80×24 terminal.
fn laggard(arguments: &[&str]) -> Pty {
    start(with(arguments), 80, 24)
}

/// A shell with job control, in a folder.
fn in_a_shell_ready(folder: &Path) -> Pty {
    let mut command = in_terminal("sh");
    command.arg("-i");
    command.cwd(folder);
    let pty = Pty::start(command, 80, 24);
    pty.wait_text("ready>");
    pty
}

/// A shell with job control that runs the typed line, which starts the program.
fn in_a_shell(line: &str) -> Pty {
    let mut pty = in_a_shell_ready(Path::new("."));
    pty.send(format!("{line}\n"));
    pty.wait("the first frame", has_frame);
    pty
}

/// Messages that the program can show on its own, in place of the response to a key: a failed
/// script step, a goal, a stopped clock, or the end of a search.
const UNASKED: [&str; 8] = [
    "! step ",
    "reached: ",
    "not reached in time: ",
    "stopped the clock",
    "the clock is paused for you",
    "The clock waits.",
    "never by itself",
    "! nothing went wrong within",
];

/// Waits until the program has handled every key typed so far. It sends two unbound keys and waits
/// for their responses.
fn answered(pty: &mut Pty) {
    for key in ["é", "ß"] {
        let answer = format!("{key} does nothing here");
        let is_answered = |terminal: &Terminal| {
            let text = terminal.text();
            text.contains(&answer) || UNASKED.iter().any(|unasked| text.contains(unasked))
        };
        // An anomaly that pauses the run replaces the response with its caption, so ask again
        // whenever a paused screen changes without one.
        loop {
            let before = pty.look().text();
            pty.send(key);
            pty.wait(&answer, |terminal| {
                is_answered(terminal) || (shows(terminal, &["paused"]) && terminal.text() != before)
            });
            if is_answered(&pty.look()) {
                break;
            }
        }
    }
}

/// Returns an empty folder for one test.
fn folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).expect("a folder");
    folder
}

fn shows(terminal: &Terminal, words: &[&str]) -> bool {
    let text = terminal.text();
    words.iter().all(|word| text.contains(word))
}

#[test]
fn a_preset_may_come_from_standard_input_while_keys_come_from_the_terminal() {
    let folder = folder("piped");
    fs::write(
        folder.join("mine.yaml"),
        "title: My own\ncluster: {replicas: [hot, cold]}\n",
    )
    .expect("a file");
    let mut command = in_terminal("sh");
    command.args(["-c", &format!("cat mine.yaml | '{LAGGARD}' -")]);
    command.cwd(&folder);
    let mut pty = start(command, 80, 24);
    pty.wait_text("My own");
    pty.send("w");
    pty.wait_text(" wrote ");
    pty.send("q");
    assert_eq!(pty.wait_exit(), 0);
    pty.assert_restored();
}

#[test]
fn a_preset_may_be_a_file_or_a_built_in_name() {
    let folder = folder("by-path");
    let file = folder.join("mine.yaml");
    fs::write(&file, "title: My own\ncluster: {replicas: [hot, cold]}\n").expect("a file");
    laggard(&[file.to_str().expect("UTF-8")]).wait_text("My own");
    for (name, title) in laggard::presets::builtin_presets().take(3) {
        // The header cuts off a long title.
        laggard(&[name]).wait_text(title.split(' ').next().unwrap_or_default());
    }
}

#[test]
fn a_bad_preset_is_reported_before_the_screen_opens() {
    let folder = folder("bad");
    let file = folder.join("bad.yaml");
    fs::write(&file, "title: Bad\nclustre: {}\n").expect("a file");
    let pty = Pty::start(with(&[file.to_str().expect("UTF-8")]), 80, 24);
    assert_eq!(pty.wait_exit(), 2);
    let terminal = pty.look();
    assert!(
        shows(&terminal, &["bad.yaml:2", "clustre", "cluster"]),
        "{}",
        terminal.text()
    );
    assert!(!String::from_utf8_lossy(terminal.raw()).contains("\x1b[?1049h"));
}

#[test]
fn a_seed_may_be_chosen() {
    let mut pty = start(with(&["--seed", "4711"]), 110, 34);
    pty.send("\r");
    pty.wait_text("seed 4711");
}

/// How many cells have a colour, and how many are bold.
fn looks(terminal: &Terminal) -> (usize, usize) {
    let (rows, columns) = terminal.screen().size();
    let cells = (0..rows.get()).flat_map(|y| (0..columns.get()).map(move |x| (y, x)));
    let cells: Vec<_> = cells
        .filter_map(|(y, x)| terminal.screen().cell(y, x))
        .collect();
    let colour = |cell: &&&vt100::Cell| {
        cell.fgcolor() != vt100::Color::Default || cell.bgcolor() != vt100::Color::Default
    };
    (
        cells.iter().filter(colour).count(),
        cells.iter().filter(|cell| cell.bold()).count(),
    )
}

/// Fills the screen with many kinds of content: a stale read, a partition and a cut link.
fn busy(pty: &mut Pty) {
    pty.send(" w2r");
    pty.wait_text("STALE");
    pty.send("3p1x");
    pty.wait_text("The link to which replica?");
    pty.send("2");
    pty.wait("a partition and a cut link", |terminal| {
        !shows(terminal, &["which replica?"]) && shows(terminal, &["lima"])
    });
}

#[test]
fn colours_are_shown_unless_the_theme_or_no_color_forbids_them() {
    let mut pty = laggard(&[]);
    busy(&mut pty);
    assert!(looks(&pty.look()).0 > 0, "no colour");
    let mut pty = laggard(&["--theme", "mono"]);
    busy(&mut pty);
    let (coloured, bold) = looks(&pty.look());
    assert!(
        coloured == 0 && bold > 0,
        "{coloured} coloured, {bold} bold"
    );
    let mut command = with(&["--theme", "dark"]);
    command.env("NO_COLOR", "1");
    let mut pty = start(command, 80, 24);
    busy(&mut pty);
    let (coloured, bold) = looks(&pty.look());
    assert!(
        coloured == 0 && bold > 0,
        "{coloured} coloured, {bold} bold"
    );
}

#[test]
fn ascii_glyphs_leave_nothing_else_on_any_screen() {
    let mut pty = laggard(&["--glyphs", "ascii"]);
    busy(&mut pty);
    for (keys, words) in [
        ("", "STALE"),
        ("2e", "What would have helped"),
        ("\x1b", "Timeline"),
        ("\r", "vector"),
        ("\x1b", "Timeline"),
        ("K", "Write level"),
        ("\x1b", "Timeline"),
        ("\t", "an event"),
        ("\t", "wrote"),
        ("\t", "verdict"),
        ("\t", "consistency"),
        ("\t", "version 2"),
        (":join\r", "Nobody can join"),
        ("\x1b", "Timeline"),
        ("W", "VALUE"),
        ("\x1b", "Timeline"),
        ("?", "Eventual consistency"),
    ] {
        pty.send(keys);
        pty.wait(words, |terminal| shows(terminal, &[words]));
        let text = pty.look().text();
        assert!(
            text.is_ascii(),
            "after {keys:?}: {:?}\n{text}",
            text.matches(|c: char| !c.is_ascii()).collect::<Vec<_>>()
        );
    }
    let pty = Pty::start(with(&["--glyphs", "ascii"]), 20, 5);
    pty.wait_text("laggard needs 60x18");
}

#[test]
fn the_mouse_is_left_to_the_terminal_if_so_asked() {
    let pty = laggard(&["--no-mouse"]);
    assert_eq!(
        pty.look().screen().mouse_protocol_mode(),
        vt100::MouseProtocolMode::None
    );
    let mut pty = laggard(&[]);
    assert_ne!(
        pty.look().screen().mouse_protocol_mode(),
        vt100::MouseProtocolMode::None
    );
    let picked = |terminal: &Terminal, name: &str| shows(terminal, &[&format!("► {name}")]);
    pty.wait("the first pick", |terminal| picked(terminal, "1 oslo"));
    let text = pty.look().text();
    let (row, line) = text
        .lines()
        .enumerate()
        .find(|(_, line)| line.contains("3 tokyo"))
        .expect("a card");
    let column = line.chars().take_while(|c| *c != '3').count();
    pty.send(format!("\x1b[<0;{};{}M", column + 1, row + 1));
    pty.wait("a click on a card", |terminal| picked(terminal, "3 tokyo"));
}

/// Starts the program with this setting of `--motion`, and makes a write that travels for an hour.
///
/// No event is due during that hour. The default preset would not do, because its replicas gossip,
/// and how soon the next round follows the write depends on when the key arrives.
fn with_a_write_in_flight(motion: &str) -> Pty {
    let preset = "title: Slow\nnetwork: {latency: 1h}\ndata: {color: blue}\n\
                  cluster: {replicas: 3, replication: {leaderless: {write: one, timeout: 3h}}}\n";
    let file = folder(&format!("motion-{motion}")).join("slow.yaml");
    fs::write(&file, preset).expect("a file");
    let mut pty = laggard(&[file.to_str().expect("UTF-8"), "--motion", motion]);
    pty.send("w");
    pty.wait_text("green v2");
    answered(&mut pty);
    assert!(shows(&pty.look(), &["running"]), "{}", pty.look().text());
    pty
}

/// The number of frames that may be left over from the start. The first frame tells the class what
/// it shows, and each change of the class causes a frame. Keys take priority, so on a busy machine
/// that frame can come after their responses.
const LATE_FRAMES: usize = 1;

#[test]
fn without_motion_nothing_is_drawn_between_two_events() {
    let pty = with_a_write_in_flight("off");
    let before = frame_count(&pty.look());
    thread::sleep(IDLE_PERIOD);
    let drawn = frame_count(&pty.look()) - before;
    assert!(drawn <= LATE_FRAMES, "{drawn} frames");
}

#[test]
fn with_full_motion_frames_are_drawn_between_two_events() {
    let pty = with_a_write_in_flight("full");
    let before = frame_count(&pty.look());
    pty.wait("motion", |terminal| {
        frame_count(terminal) > before + LATE_FRAMES
    });
}

#[test]
fn a_busy_screen_draws_at_most_thirty_frames_a_second() {
    // An event comes every few milliseconds, and no write is lost that would stop the clock.
    let preset = "title: Busy\nnetwork: {latency: 400ms}\nworkload: {rate: 200/s, reads: 100%}\n\
                  cluster: {replicas: 3, replication: {leaderless: {read: quorum}}}\n";
    let file = folder("busy").join("busy.yaml");
    fs::write(&file, preset).expect("a file");
    // The period begins before the program does, so that it covers every frame, however late the
    // test reads it.
    #[expect(
        clippy::disallowed_methods,
        reason = "a rate is measured by the wall clock"
    )]
    let start = std::time::Instant::now();
    let pty = laggard(&[file.to_str().expect("UTF-8")]);
    thread::sleep(IDLE_PERIOD);
    let drawn = frame_count(&pty.look());
    // Allow one extra frame at each end of the period.
    let limit = start.elapsed().as_millis() as usize * 30 / 1_000 + 2;
    assert!((2..=limit).contains(&drawn), "{drawn} frames");
}
