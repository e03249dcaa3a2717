//! The screen of real servers, drawn from hand-made answers.

use std::time::Duration;

use laggard_postgres::{
    Answer, CommitStatus, DemoQuery, DemoState, MissedCommit, OWN_CLIENT, Port, ReadStatus,
    ServerError, Status,
};
use laggard_term::{
    svg::svg,
    theme::{ASCII, ColourDepth, ColourRole, Styles, Theme, ThemeKind, UNICODE},
};
use ratatui::{buffer::Buffer, layout::Rect};

use super::{
    caption::caption,
    draw::draw,
    state::{CommandInfo, Outcome, ServerInfo, Servers, State},
    worker::{Reply, Request, Update, next_colour, next_lag},
};
use crate::tui::{
    keys::{Action, KeymapLayer, TABLE},
    tests::{gallery::check_drawn, stage::rows},
};

const DEMO_READ: &str = "select color from demo where name = 'ann'";

/// A screen, and the servers as a test has made them up so far.
struct Scene {
    state: State,
    status: Status,
}

impl Scene {
    fn new(command: Option<&str>) -> Self {
        let info = |port| ServerInfo {
            port,
            psql_line: format!(
                "PGPASSWORD=0123456789abcdef01234567 psql -h 127.0.0.1 -p {port} -U postgres"
            ),
        };
        let servers = Servers {
            version: "18.1".to_owned(),
            answer: Answer::Stale,
            primary: info(40_001),
            replica: info(40_002),
        };
        let command = command.map(|name| CommandInfo {
            name: name.to_owned(),
            output: "/var/log/laggard-77.log".to_owned(),
        });
        let mut state = State::new(servers, command);
        state.status.lag = Some(Duration::from_secs(3));
        let status = state.status.clone();
        Self { state, status }
    }

    fn update(&mut self, reply: Option<Reply>) {
        let status = Box::new(self.status.clone());
        self.state.on_update(Update::Status(status, reply));
    }

    fn commit(&mut self, client: &str, sql: &str, demo_value: Option<&str>) {
        let status = &mut self.status;
        status.committed += 1;
        status.oldest_held_age = Some(Duration::from_millis(900));
        if let Some(value) = demo_value {
            status.primary = DemoState {
                value: Some(value.to_owned()),
                version: status.primary.version + 1,
            };
        }
        status.commits.push(CommitStatus {
            number: status.committed,
            client: client.to_owned(),
            sql: sql.to_owned(),
            table: sql.split(' ').nth(2).map(str::to_owned),
            demo_value: demo_value.map(str::to_owned),
            age: Duration::ZERO,
        });
    }

    /// Adds a read at the replica. If it is stale, it has missed the last commit.
    fn read(&mut self, client: &str, sql: &str, is_stale: bool) {
        let status = &mut self.status;
        status.reads += 1;
        let mut missed = None;
        if is_stale {
            status.stale_reads += 1;
            missed = status.commits.last().map(|commit| MissedCommit {
                number: commit.number,
                sql: commit.sql.clone(),
                gap: Duration::from_millis(900),
            });
        }
        status.recent_reads.push(ReadStatus {
            number: status.reads,
            client: client.to_owned(),
            sql: sql.to_owned(),
            commits_before: status.committed,
            missed,
        });
    }

    fn press_w(&mut self) {
        let colour = next_colour(&self.status);
        let sql = format!("update demo set color = '{colour}' where name = 'ann'");
        self.commit(OWN_CLIENT, &sql, Some(colour));
        self.update(Some(Reply::Wrote));
    }

    fn press_r(&mut self) {
        self.read(
            OWN_CLIENT,
            DEMO_READ,
            self.status.replica != self.status.primary,
        );
        let answer = DemoQuery {
            sql: DEMO_READ.to_owned(),
            value: self.status.replica.value.clone(),
        };
        self.update(Some(Reply::Read(Port::Replica, answer)));
    }

    fn press_p(&mut self) {
        self.status.is_paused = true;
        self.update(Some(Reply::Stopped));
    }

    fn buffer(&self, width: u16, height: u16) -> Buffer {
        let mut buffer = Buffer::empty(Rect::new(0, 0, width, height));
        draw(&self.state, theme(), &UNICODE, &mut buffer);
        buffer
    }

    fn text(&self, width: u16, height: u16) -> String {
        let rows = rows(&self.buffer(width, height));
        let rows: Vec<&str> = rows.iter().map(|row| row.trim_end()).collect();
        rows.join("\n")
    }

    #[track_caller]
    fn assert_shows(&self, part: &str) {
        let text = self.text(80, 24);
        assert!(text.contains(part), "{part:?} is not in:\n{text}");
    }

    #[track_caller]
    fn assert_caption_fits(&self) {
        let styles = Styles {
            theme: theme(),
            glyphs: &UNICODE,
            colours: &self.state.colours,
        };
        let lines = caption(&self.state, styles).lines(78);
        assert!(lines.len() <= 2, "{lines:?}");
    }
}

fn theme() -> Theme {
    Theme::new(ThemeKind::Dark, ColourDepth::True)
}

fn stale_blue() -> Scene {
    let mut scene = Scene::new(None);
    scene.press_w();
    scene.press_r();
    scene
}

/// One request of a web application, whose stale read is not its last statement.
fn beside_a_command() -> Scene {
    let mut scene = Scene::new(Some("rails"));
    scene.commit("", "insert into orders (item) values ($1)", None);
    scene.read("", "select * from orders where id = $1", true);
    scene.read("", "select name from shops", false);
    scene.commit("", "insert into visits (path) values ($1)", None);
    scene.update(None);
    scene
}

#[test]
fn the_first_minute() {
    insta::assert_snapshot!("start-80x24", Scene::new(None).text(80, 24));
    let mut scene = stale_blue();
    insta::assert_snapshot!("stale-80x24", scene.text(80, 24));
    scene.press_p();
    scene.press_w();
    scene.press_r();
    insta::assert_snapshot!("stopped-120x36", scene.text(120, 36));
    insta::assert_snapshot!("stopped-60x18", scene.text(60, 18));
    scene.state.on_action(Action::Help);
    insta::assert_snapshot!("help-80x24", scene.text(80, 24));
}

#[test]
fn a_stale_read_is_amber_and_the_cards_have_the_colours_of_their_values() {
    let scene = stale_blue();
    let buffer = scene.buffer(80, 24);
    let cell = |part: &str| {
        let rows = rows(&buffer);
        let y = rows.iter().position(|row| row.contains(part)).unwrap();
        let x = rows[y][..rows[y].find(part).unwrap()].chars().count();
        buffer.content[y * 80 + x].clone()
    };
    let amber = theme().style(ColourRole::Trouble).fg;
    assert_eq!(Some(cell(DEMO_READ).fg), amber);
    assert_ne!(cell("version 1").bg, cell("version 2").bg);
}

#[test]
fn a_stale_read_of_the_command_stays_until_a_key_dismisses_it() {
    let mut scene = beside_a_command();
    scene.read("", "select count(*) from shops", false);
    scene.update(None);
    insta::assert_snapshot!("command-80x24", scene.text(80, 24));

    scene.state.on_action(Action::Close);
    scene.assert_shows("select count(*) from shops");
    scene.state.on_command_end(3);
    scene.assert_shows("rails has failed (3) · output in /var/log/laggard-77.log");
    scene.assert_shows("The command has ended with status 3.");
}

#[test]
fn without_a_command_the_newest_statement_is_shown() {
    let mut scene = stale_blue();
    scene.commit("psql", "update demo set color = 'teal'", Some("teal"));
    scene.update(None);
    scene.assert_shows("psql saved teal at the primary.");
    scene.assert_shows("update demo set color = 'teal'");
}

#[test]
fn an_answer_fades_when_the_replica_has_caught_up() {
    let mut scene = stale_blue();
    scene.status.replayed = 1;
    scene.status.replica = scene.status.primary.clone();
    scene.status.oldest_held_age = None;
    scene.update(None);
    scene.assert_shows("You had read  blue");
    scene.assert_shows("current");
    scene.assert_shows("Press r to read again.");
}

#[test]
fn every_key_of_the_simulation_acts_or_says_why_not() {
    let entries = TABLE.iter();
    for entry in entries.filter(|entry| entry.is_bound_in(KeymapLayer::Main)) {
        let mut scene = stale_blue();
        let before = scene.text(80, 24);
        let outcome = scene.state.on_action(entry.action);
        let changes_nothing_here =
            matches!(entry.action, Action::Right | Action::Down | Action::Close);
        if outcome == Outcome::Done && !changes_nothing_here {
            assert_ne!(scene.text(80, 24), before, "{}", entry.name);
        }
        scene.assert_caption_fits();
    }
    let mut scene = stale_blue();
    scene.state.on_action(Action::StepBack);
    scene.assert_shows("Real servers cannot be rewound.");
}

#[test]
fn silent_and_lost_servers_are_reported_until_they_answer() {
    let mut scene = stale_blue();
    scene.state.on_update(Update::Waiting);
    scene.assert_shows("PostgreSQL has not answered yet.");
    let error = ServerError::Refused("shutting down".to_owned());
    scene.state.on_update(Update::Failed(error));
    scene.assert_shows("shutting down");
    scene.update(None);
    scene.assert_shows("That read was stale.");
}

#[test]
fn hostile_text_is_drawn_at_any_size_without_control_characters() {
    let hostile = "\u{1b}[2J\r\n\u{9b}東京\u{202e}x".repeat(40);
    let mut scene = Scene::new(Some(&hostile));
    scene.commit(&hostile, &format!("a b {hostile}"), None);
    scene.commit(&hostile, &hostile, Some(&hostile));
    scene.status.replica = scene.status.primary.clone();
    scene.press_p();
    scene.press_w();
    scene.press_r();
    scene.assert_caption_fits();
    scene.read(&hostile, &hostile, true);
    scene.update(None);
    scene.assert_caption_fits();

    let plain = Theme::new(ThemeKind::Light, ColourDepth::None);
    for is_help_open in [false, true] {
        scene.state.is_help_open = is_help_open;
        for width in [0, 1, 39, 40, 59, 60, 76, 200] {
            for height in [0, 1, 17, 18, 19, 23, 28, 60] {
                let text = rows(&scene.buffer(width.max(1), height)).concat();
                assert!(!text.contains(|letter: char| letter.is_control() || letter == '\u{202e}'));
                let mut buffer = Buffer::empty(Rect::new(0, 0, width, height));
                draw(&scene.state, plain, &ASCII, &mut buffer);
            }
        }
    }
}

#[test]
fn w_writes_green_first_and_never_a_colour_that_a_server_has() {
    let mut scene = Scene::new(None);
    scene.press_w();
    scene.status.replica = scene.status.primary.clone();
    for _ in 0..4 {
        scene.press_w();
    }
    let commits = scene.status.commits.iter();
    let written: Vec<&str> = commits
        .filter_map(|commit| commit.demo_value.as_deref())
        .collect();
    assert_eq!(written, ["green", "red", "lilac", "plum", "red"]);
}

#[test]
fn the_lag_moves_to_the_next_step_and_ends_at_both_sides() {
    let lag = |millis| Some(Duration::from_millis(millis));
    assert_eq!(next_lag(lag(250), Request::LessLag), lag(200));
    assert_eq!(next_lag(lag(250), Request::MoreLag), lag(500));
    assert_eq!(next_lag(lag(0), Request::LessLag), None);
    assert_eq!(next_lag(lag(60_000), Request::MoreLag), None);
}

#[test]
fn the_password_is_on_the_screen_only_on_request() {
    let mut scene = Scene::new(None);
    for closing in [Action::Inspect, Action::Close] {
        assert!(!scene.text(80, 24).contains("PGPASSWORD"));
        scene.state.on_action(Action::Inspect);
        assert_eq!(
            rows(&scene.buffer(80, 24))
                .concat()
                .matches("PGPASSWORD")
                .count(),
            2
        );
        scene.state.on_action(closing);
    }
    assert!(!scene.text(80, 24).contains("PGPASSWORD"));
}

#[test]
fn the_gallery_shows_a_stale_read() {
    let screen = stale_blue().buffer(80, 24);
    let picture = svg(
        &screen,
        ThemeKind::Dark,
        "laggard: A PostgreSQL replica lags",
    );
    check_drawn("docs/pictures/gallery/real-replica.svg", &picture);
}
