//! However an editor saves the file, the watcher neither loses the run nor shows a false error.

use std::path::PathBuf;

use laggard_session::{AutoPause, LiveSession, SessionOptions};
use laggard_view::ClockState;
use ratatui::{buffer::Buffer, layout::Rect};

use super::*;
use crate::{
    presets::find_preset,
    tui::{frame::draw::present, keys::Action, state::Launch},
};

const PRESET: &str = "title: T\nscript:\n  - say: One.\n  - say: Two.\n  - predict: Three?\n    choices: {a: OK, b: refused}\n  \
                     - {write: {key: x, value: 1}, answer: a}\n";

struct WatchedScreen {
    path: PathBuf,
    watcher: PresetWatcher,
    ui: Ui,
    live: LiveSession,
    reloads: usize,
}

impl WatchedScreen {
    /// Opens [`PRESET`] from a file named after `test`, and plays it to the given sentence.
    fn at(sentence: usize, test: &str) -> Self {
        let path =
            std::env::temp_dir().join(format!("laggard-watch-{test}-{}.yaml", std::process::id()));
        fs::write(&path, PRESET).expect("a file");
        let name = path.display().to_string();
        let start = SessionOptions {
            seed: Seed(1),
            auto_pause: AutoPause::Never,
            clock: ClockState::Stopped,
        };
        let mut live = LiveSession::new(Arc::new(find_preset(&name).expect("a preset")), start);
        for _ in 0..sentence {
            drop(live.handle(SessionRequest::NextSentence));
        }
        let ui = Ui::default().with_preset(&name);
        let mut screen = Self {
            path,
            watcher: PresetWatcher::new(vec![name]),
            ui,
            live,
            reloads: 0,
        };
        screen.poll(3);
        screen
    }

    fn save(&mut self, text: &str, polls: u32) {
        fs::write(&self.path, text).expect("a file");
        self.poll(polls);
    }

    fn poll(&mut self, polls: u32) {
        for _ in 0..polls {
            let snapshot = self.follow();
            if let Some(WatchEvent::Reload(request)) = self.watcher.poll(&mut self.ui, &snapshot) {
                self.reloads += 1;
                drop(self.live.handle(request));
            }
        }
        self.follow();
    }

    fn act(&mut self, action: Action) {
        let snapshot = self.follow();
        for effect in self.ui.on_action(action, &snapshot) {
            if let crate::tui::state::Effect::Request(request) = effect {
                drop(self.live.handle(request));
            }
        }
        self.poll(2 * POLLS_UNTIL_STABLE);
    }

    fn follow(&mut self) -> Snapshot {
        let snapshot = self.live.snapshot();
        self.watcher.on_snapshot(&mut self.ui, &snapshot);
        self.ui.on_snapshot(&snapshot);
        snapshot
    }

    fn text(&mut self, width: u16, height: u16) -> String {
        let snapshot = self.follow();
        let mut buffer = Buffer::empty(Rect::new(0, 0, width, height));
        present(&mut self.ui, &snapshot, &mut buffer);
        buffer
            .content
            .iter()
            .map(ratatui::buffer::Cell::symbol)
            .collect()
    }

    fn has_mistake(&self) -> bool {
        matches!(self.ui.watch_notice, Some(WatchNotice::Mistake(_)))
    }
}

impl Drop for WatchedScreen {
    fn drop(&mut self) {
        let _ = fs::remove_file(&self.path);
    }
}

#[test]
fn a_file_that_is_written_slowly_counts_once_it_is_whole() {
    let mut screen = WatchedScreen::at(2, "slowly");
    let text = PRESET.replace("Two.", "Second.");
    fs::remove_file(&screen.path).expect("a file");
    screen.poll(POLLS_UNTIL_STABLE);
    for length in 0..PRESET.len() {
        screen.save(&text[..length], POLLS_UNTIL_STABLE);
        assert_eq!(
            (screen.reloads, &screen.ui.watch_notice),
            (0, &None),
            "after {length} bytes"
        );
    }
    screen.save(&text, 2);
    assert!(screen.text(80, 24).contains("Second."));
    screen.save(&text, 2 * POLLS_UNTIL_STABLE);
    assert_eq!(screen.reloads, 1);
}

#[test]
fn a_file_that_stays_shorter_or_missing_counts_after_all() {
    let mut screen = WatchedScreen::at(2, "shorter");
    screen.save("title: T\nscript:\n  - say: One.\n", POLLS_UNTIL_STABLE + 1);
    assert_eq!(screen.reloads, 1);
    fs::remove_file(&screen.path).expect("a file");
    screen.poll(POLLS_UNTIL_STABLE + 1);
    assert!(screen.has_mistake() && screen.text(80, 24).contains("One."));
}

#[test]
fn a_mistake_stays_until_the_file_is_good_and_fits_every_screen() {
    let mut screen = WatchedScreen::at(3, "mistake");
    screen.save(&PRESET.replace("say:", "sey:"), POLLS_UNTIL_STABLE + 1);
    let snapshot = screen.follow();
    for (width, height) in [(40, 28), (60, 18), (80, 24), (120, 36), (200, 55)] {
        assert!(
            screen.text(width, height).contains("`sey`"),
            "{width}x{height}"
        );
    }
    screen.ui.on_action(Action::Close, &snapshot);
    assert!(screen.has_mistake());
    screen.save(PRESET, 2);
    assert_eq!((screen.reloads, &screen.ui.watch_notice), (0, &None));
}

#[test]
fn an_open_question_gets_its_new_words_and_problems_can_be_closed() {
    let mut screen = WatchedScreen::at(3, "question");
    screen.save(
        &PRESET
            .replace("Three?", "Third?")
            .replace("say: Two.", "restart: a"),
        2,
    );
    assert!(screen.text(80, 24).contains("Third?"));
    assert!(
        matches!(&screen.ui.watch_notice, Some(WatchNotice::Problems(problems)) if problems.len() == 1)
    );
    let snapshot = screen.follow();
    screen.ui.on_action(Action::Close, &snapshot);
    screen.poll(2 * POLLS_UNTIL_STABLE);
    assert_eq!(screen.ui.watch_notice, None);
}

#[test]
fn a_cluster_from_the_settings_is_still_watched_and_undo_returns_to_it() {
    let mut screen = WatchedScreen::at(0, "settings");
    for action in [Action::Settings, Action::Right, Action::Close] {
        screen.act(action);
    }
    assert_eq!(screen.follow().view.replicas.len(), 4);
    screen.save(
        &PRESET.replace("title: T", "title: New"),
        POLLS_UNTIL_STABLE,
    );
    assert_eq!(screen.follow().scenario.title, "New");
    screen.act(Action::Undo);
    assert_eq!(
        (screen.follow().view.replicas.len(), screen.reloads),
        (4, 1)
    );
    assert!(screen.ui.status.warnings.is_empty());

    let snapshot = screen.follow();
    let other = laggard_testkit::built_in("quorum");
    let request = screen.ui.open_preset("quorum".into(), other, &snapshot);
    drop(screen.live.handle(request));
    screen.follow();
    assert_eq!(screen.ui.status.warnings.len(), 1);
}

#[test]
fn another_open_preset_is_left_alone() {
    let mut screen = WatchedScreen::at(1, "other");
    screen.ui.preset = Some("quorum".into());
    screen.save(&PRESET.replace("One.", "First."), 2 * POLLS_UNTIL_STABLE);
    assert_eq!(screen.reloads, 0);
}

#[test]
fn overrides_apply_to_every_save() {
    let mut screen = WatchedScreen::at(0, "overrides");
    screen.ui.options.launch = Some(Launch {
        preset: screen.path.display().to_string(),
        overrides: vec!["cluster.replicas=5".into()],
        seed: None,
    });
    screen.save(&PRESET.replace("title: T", "title: New"), 2);
    let scenario = screen.follow().scenario.clone();
    assert_eq!((&*scenario.title, scenario.replicas.len()), ("New", 5));
    assert!(scenario.is_changed);
}

#[test]
fn without_watching_a_change_is_only_reported_until_the_user_reloads() {
    let mut screen = WatchedScreen::at(2, "by-hand");
    let mut seen = reload::SeenFiles::default();
    let mut look = |screen: &mut WatchedScreen| {
        let snapshot = screen.follow();
        seen.look(&mut screen.ui, &snapshot);
        screen.text(120, 24)
    };
    assert!(!look(&mut screen).contains("has changed"));
    screen.save(&PRESET.replace("Two.", "Second."), 0);
    let text = look(&mut screen);
    assert!(
        text.contains("has changed; :reload") && text.contains("Two."),
        "{text}"
    );

    let snapshot = screen.follow();
    let request = reload::request(&mut screen.ui, &snapshot).expect("a valid file");
    drop(screen.live.handle(request));
    let text = look(&mut screen);
    assert!(
        !text.contains("has changed") && text.contains("Second."),
        "{text}"
    );
    drop(screen.live.handle(SessionRequest::Undo));
    assert!(look(&mut screen).contains("Two."));
}

#[test]
fn a_fault_that_does_nothing_gets_a_notice_until_the_file_is_mended() {
    let mut screen = WatchedScreen::at(0, "idle-fault");
    let mut warnings = reload::FileWarnings::default();
    for (pause, is_idle) in [("0", true), ("1s", false)] {
        let steps = format!("crash: c, write: {{key: x, value: 1}}, pause: {pause}, restart: c");
        screen.save(&format!("script: [{steps}]\n"), 0);
        let snapshot = screen.follow();
        let request = reload::request(&mut screen.ui, &snapshot).expect("a valid file");
        drop(screen.live.handle(request));
        let snapshot = screen.follow();
        warnings.look(&mut screen.ui, &snapshot);
        let text = screen.text(80, 24);
        assert_eq!(text.contains("the crash (line 1)"), is_idle, "{text}");
    }
}
