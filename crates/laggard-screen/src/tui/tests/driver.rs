//! The ways in which tests open a [`Driver`], type into it and read its screen.

use laggard_preset::WithChanges;
use laggard_run::CommandSource;
use laggard_session::{AutoPause, JournalFolder, SessionRequest};
use laggard_sim::{
    KeyId, ReplicaView, RunPosition, SimDuration,
    action::{AntiEntropy, AntiEntropyMode, AntiEntropySchedule, Command, DigestKind},
    data::Value,
    net::{LatencyDistribution, LinkProfile, Network},
    scenario::{OpeningView, Scenario},
};
use laggard_term::{
    platform::events::{KeyCode, KeyEvent, KeyModifiers},
    theme::{ColourDepth, Glyphs, Theme, ThemeKind},
};
use laggard_view::{Snapshot, sentences::Refusal};
use ratatui::{
    buffer::Buffer,
    style::{Color, Modifier, Style},
};

pub(crate) use crate::tui::driver::{Driver, rows};
use crate::tui::{
    driver::input::event_of,
    frame::draw::present,
    keys::{self, Action, KeymapLayer},
    state::{Overlay, SettingRow, StatusLine, Votes},
};

/// Returns a leaderless cluster in which every replica holds blue. A message takes 2 s, and
/// anti-entropy runs every 3 s.
pub(crate) fn favourite_colour(replicas: usize) -> Scenario {
    let mut scenario = Scenario::with_replicas(replicas);
    for (replica, name) in scenario.replicas.iter_mut().zip(["ams", "lon", "nyc"]) {
        replica.name = name.into();
    }
    scenario.title = "Favourite colour".into();
    scenario.keys = vec!["user123".into()];
    scenario.initial = vec![(KeyId(0), Value::text("blue"))];
    scenario.network = Network::new(
        replicas,
        LinkProfile::plain(LatencyDistribution::Fixed(SimDuration::millis(2_000))),
    );
    scenario.settings.timeout = SimDuration::secs(30);
    scenario.settings.anti_entropy = AntiEntropySchedule::Periodic(AntiEntropy {
        every: SimDuration::secs(3),
        style: AntiEntropyMode::PushPull,
        fan_out: 1,
        digest: DigestKind::Full,
    });
    scenario
}

impl Driver {
    pub(crate) fn new(scenario: Scenario) -> Self {
        Self::with(scenario, AutoPause::Reads, None)
    }

    /// Returns a driver whose clock is held after the first write, as in the real program.
    pub(crate) fn for_newcomer(scenario: Scenario) -> Self {
        Self::with(scenario, AutoPause::FirstWriteAndReads, None)
    }

    /// Returns a driver that keeps journals in `folder`. Dropping it is like killing the program.
    pub(crate) fn with_journals(scenario: Scenario, folder: &JournalFolder) -> Self {
        Self::with(scenario, AutoPause::Reads, Some(folder.clone()))
    }

    /// Opens a built-in preset.
    pub(crate) fn built_in(name: &str) -> Self {
        Self::new(laggard_testkit::built_in(name))
    }

    /// Opens a built-in preset without its opening, so that it begins with the usual advice.
    pub(crate) fn without_opening(name: &str) -> Self {
        Self::new(Scenario {
            view: Some(OpeningView::Replicas),
            ..laggard_testkit::built_in(name)
        })
    }

    /// Opens the opening preset with periodic anti-entropy, which carries writes around bad links.
    pub(crate) fn gossiping() -> Self {
        let change = "leaderless.anti_entropy.every=5s".to_owned();
        let scenario = laggard_testkit::built_in("favorite-color").with_changes(&[change]);
        Self::new(scenario.expect("a valid change"))
    }

    /// Opens a built-in preset with the options that `laggard NAME` uses.
    pub(crate) fn launched(name: &str) -> Self {
        Self::for_newcomer(laggard_testkit::built_in(name))
    }

    /// Opens `scenario`, and presses `keys`.
    pub(crate) fn played(scenario: Scenario, keys: &str) -> Self {
        let mut driver = Self::new(scenario);
        driver.keys(keys);
        driver
    }

    /// Opens [`favourite_colour`] with this many replicas, and presses `keys`.
    pub(crate) fn after(replicas: usize, keys: &str) -> Self {
        Self::played(favourite_colour(replicas), keys)
    }

    /// Works like [`Self::after`], for a run that has the text of a preset. A comparison needs that.
    pub(crate) fn comparable(replicas: usize, keys: &str) -> Self {
        let built = favourite_colour(replicas);
        let names: Vec<&str> = built
            .replicas
            .iter()
            .map(|replica| &*replica.name)
            .collect();
        let preset = format!(
            "
title: Favourite colour
seed: 42
cluster:
  replicas: {names:?}
  replication: {{leaderless: {{n: all, timeout: 30s, anti_entropy: {{every: 3s}}}}}}
network: {{latency: 2s}}
data: {{user123: blue}}
"
        );
        Self::played(laggard_testkit::scenario(&preset), keys)
    }

    /// Lets time pass while the script waits for it.
    pub(crate) fn wait_for_script(&mut self) {
        while self.snapshot().script.waits_for.is_some() && self.snapshot().clock.is_running() {
            self.wait(1_000);
        }
    }

    /// Goes to the start of the run, as a click at the left end of the row of time does.
    pub(crate) fn rewind(&mut self) {
        self.ui.status.clear();
        self.request(SessionRequest::Seek(RunPosition::default()));
    }

    /// Executes a command as if a program had sent it.
    pub(crate) fn execute(&mut self, command: Command) {
        self.request(SessionRequest::Execute(
            vec![command],
            CommandSource::Program,
        ));
    }

    /// Presses one key for each character. `⏎` is Enter, `⎋` is Esc, `⇥` is Tab, and `◄►▲▼` are the
    /// arrow keys. A `|` lets one second pass, `·` calls [`Self::frame`], and `⏮` [`Self::rewind`].
    ///
    /// After the first letter of a search, its words are typed at once, because each key would search anew.
    pub(crate) fn keys(&mut self, keys: &str) {
        let mut characters = keys.chars();
        while let Some(character) = characters.next() {
            match character {
                '|' => self.wait(1_000),
                '·' => self.frame(),
                '⏮' => self.rewind(),
                '⏎' => self.code(KeyCode::Enter),
                '⎋' => self.code(KeyCode::Esc),
                '⇥' => self.code(KeyCode::Tab),
                '◄' => self.code(KeyCode::Left),
                '►' => self.code(KeyCode::Right),
                '▲' => self.code(KeyCode::Up),
                '▼' => self.code(KeyCode::Down),
                other => self.code(KeyCode::Char(other)),
            }
            let rest = characters.as_str();
            let after_words = rest
                .trim_start_matches(|it: char| it.is_ascii_alphanumeric() || " _-".contains(it));
            if after_words != rest
                && matches!(&self.ui.overlay, Overlay::Choice(_, list) if list.is_filtered())
            {
                self.paste(&rest[..rest.len() - after_words.len()]);
                characters = after_words.chars();
            }
        }
    }

    /// Like [`Self::keys`], but lets `seconds` pass before each key.
    pub(crate) fn keys_slowly(&mut self, keys: &str, seconds: u64) {
        for key in keys.chars() {
            self.wait(seconds * 1_000);
            self.keys(&key.to_string());
        }
    }

    /// Lets time pass, one second after the other.
    pub(crate) fn wait_secs(&mut self, seconds: usize) -> &mut Self {
        self.keys(&"|".repeat(seconds));
        self
    }

    /// Selects the replica whose card has this number.
    pub(crate) fn select_replica(&mut self, number: u8) -> &mut Self {
        self.keys(&number.to_string());
        self
    }

    pub(crate) fn read_as(&mut self, client: &str) -> &mut Self {
        self.select_client(client);
        self.keys("r");
        self
    }

    pub(crate) fn write_as(&mut self, client: &str, value: &str) -> &mut Self {
        self.select_client(client);
        self.keys(&format!("W{value}⏎"));
        self
    }

    fn select_client(&mut self, name: &str) {
        let snapshot = self.snapshot();
        let clients = &snapshot.view.clients;
        for _ in 0..=clients.len() {
            if *clients[self.ui.selection.client.index()].name == *name {
                return;
            }
            self.keys("i");
        }
        panic!("no client is called {name}");
    }

    pub(crate) fn hold_message(&mut self, word: &str) -> &mut Self {
        self.act_on_message(word, "hold")
    }

    pub(crate) fn drop_message(&mut self, word: &str) -> &mut Self {
        self.act_on_message(word, "drop")
    }

    /// Finds a message in flight by a word of its row in the list, and chooses `action` for it.
    fn act_on_message(&mut self, word: &str, action: &str) -> &mut Self {
        self.keys(&format!("d/{word}⏎{action}⏎"));
        self
    }

    /// Opens the settings, and moves down to the row with this name.
    pub(crate) fn open_setting(&mut self, name: &str) {
        self.keys("K");
        for _ in SettingRow::every() {
            if self.ui.settings.chosen.name() == name {
                return;
            }
            self.keys("▼");
        }
        panic!("no setting is called {name}");
    }

    /// Returns the [`values`] of the shown run.
    pub(crate) fn values(&self) -> Vec<String> {
        values(&self.snapshot())
    }

    pub(crate) fn code(&mut self, code: KeyCode) {
        self.press(KeyEvent::new(code, KeyModifiers::NONE));
    }

    /// Runs an action from the palette, as a user does: `:`, its name, Enter.
    pub fn run(&mut self, name: &str) {
        assert!(keys::named(name).is_some(), "no action is called {name}");
        self.keys(&format!(":{name}⏎"));
    }

    /// Presses the first key of an action in a layer, or runs an action without a key by its name.
    pub(crate) fn act(&mut self, layer: KeymapLayer, action: Action) {
        assert_eq!(
            self.ui.layer(),
            layer,
            "the layer that {action:?} is pressed in"
        );
        let entry = keys::entry(action).expect("in the table");
        if entry.is_bound_in(layer) {
            self.press(key_event(layer, action));
        } else {
            self.run(entry.name);
        }
    }

    pub(crate) fn votes(&self) -> Votes {
        self.ui.question.votes(&self.ui.class.state())
    }

    pub(crate) fn status(&self) -> String {
        self.ui
            .status
            .line
            .as_ref()
            .map_or_else(String::new, ToString::to_string)
    }

    pub(crate) fn refusal(&self) -> Option<&Refusal> {
        match &self.ui.status.line {
            Some(StatusLine::Refused(why)) => Some(why),
            _ => None,
        }
    }

    /// Returns the screen as text.
    pub(crate) fn text(&mut self, width: u16, height: u16) -> String {
        rows(&self.buffer(width, height)).join("\n")
    }

    /// Asserts that the screen, at 80x24, contains each of `texts`.
    #[track_caller]
    pub(crate) fn assert_shows(&mut self, texts: &[&str]) {
        let screen = self.text(80, 24);
        for text in texts {
            assert!(screen.contains(text), "no {text:?} in\n{screen}");
        }
    }

    /// Returns the screen as text, and below it a letter for the style of every cell.
    pub(crate) fn picture(&mut self, width: u16, height: u16) -> String {
        styled(&self.buffer(width, height))
    }

    pub(crate) fn glyphs(&mut self, glyphs: &'static Glyphs) {
        self.ui.glyphs = glyphs;
        // The entries of an open list contain glyphs, so they must be built again.
        let snapshot = self.snapshot();
        self.ui.on_snapshot(&snapshot);
    }

    pub(crate) fn theme(&mut self, kind: ThemeKind, depth: ColourDepth) {
        self.ui.theme = Theme::new(kind, depth);
    }

    /// Draws a frame as the real terminal does, and returns the number of bytes written.
    pub(crate) fn show(&mut self) -> usize {
        let snapshot = self.snapshot();
        let ui = &mut self.ui;
        let bytes = self
            .screen
            .draw(|buffer| present(ui, &snapshot, buffer))
            .len();
        self.settle();
        bytes
    }
}

/// Returns the value of the first key at each replica. Siblings are joined by `+`.
pub(crate) fn values(snapshot: &Snapshot) -> Vec<String> {
    let value = |replica: &ReplicaView| {
        let versions = replica.held[0].versions().iter();
        let values: Vec<_> = versions.map(|version| version.value.to_string()).collect();
        values.join("+")
    };
    snapshot.view.replicas.iter().map(value).collect()
}

/// Returns the event for the first key of an action in a layer.
pub(crate) fn key_event(layer: KeymapLayer, action: Action) -> KeyEvent {
    let entry = keys::entry(action).expect("in the table");
    event_of(*entry.keys_in(layer).first().expect("a key in this layer"))
}

/// Returns a buffer as text, and below it a letter for the style of every cell, with a legend.
pub(crate) fn styled(buffer: &Buffer) -> String {
    let mut styles: Vec<Style> = Vec::new();
    let mut letters = Vec::new();
    for y in 0..buffer.area.height {
        let row: String = (0..buffer.area.width)
            .map(|x| letter(&mut styles, buffer[(x, y)].style()))
            .collect();
        letters.push(row.trim_end_matches('.').to_owned());
    }
    let legend: Vec<String> = (b'a'..)
        .zip(&styles)
        .map(|(name, style)| format!("{} {}", char::from(name), describe_style(*style)))
        .collect();
    format!(
        "{}\n\n{}\n\n{}",
        rows(buffer).join("\n"),
        letters.join("\n"),
        legend.join("\n")
    )
}

/// Returns the letter that stands for `style`, or `.` for the plain one. A new style is added to `styles`.
fn letter(styles: &mut Vec<Style>, style: Style) -> char {
    if is_plain(style) {
        return '.';
    }
    let place = styles
        .iter()
        .position(|known| *known == style)
        .unwrap_or_else(|| {
            styles.push(style);
            styles.len() - 1
        });
    char::from(b'a' + u8::try_from(place).expect("few styles"))
}

fn is_plain(style: Style) -> bool {
    let reset = |colour: Option<Color>| colour.is_none_or(|colour| colour == Color::Reset);
    reset(style.fg) && reset(style.bg) && style.add_modifier.is_empty()
}

fn describe_style(style: Style) -> String {
    let colour = |colour: Option<Color>| match colour {
        None | Some(Color::Reset) => "-".to_owned(),
        Some(colour) => colour.to_string(),
    };
    let modifiers: Vec<String> = style
        .add_modifier
        .iter_names()
        .map(|(name, _): (&str, Modifier)| name.to_lowercase())
        .collect();
    format!(
        "{} on {} {}",
        colour(style.fg),
        colour(style.bg),
        modifiers.join(" ")
    )
    .trim_end()
    .to_owned()
}
