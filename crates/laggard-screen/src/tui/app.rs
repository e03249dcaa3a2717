//! Connects the session to the event loop. A frame is drawn only when something has changed,
//! and a timer runs only while something moves or a file is watched.

use std::{io, ops::ControlFlow, path::PathBuf, sync::Arc, time::Duration};

use laggard_game::{GameChoice, GameSession};
use laggard_session::{
    ActorHandle, JournalFolder, SessionRequest, class::participants::ClassState,
};
use laggard_sim::protocol::program::NotForPrograms;
use laggard_support::files::state_folder;
use laggard_term::{
    clipboard,
    event_loop::{Application, FRAME_INTERVAL, Terminal, UserInput},
    guard::TerminalGone,
    input::{now, sleep_until},
    platform::{
        CLIPBOARD_OWNER,
        events::{KeyCode, KeyEvent},
    },
    queries::Queries,
    screen::Screen,
    theme::{Glyphs, Theme},
};
use laggard_view::{PauseKind, Snapshot, sentences::Refusal};
use ratatui::layout::Size;
use tokio::{
    sync::watch,
    time::{Instant, timeout},
};

use super::{
    files::{
        reload::{self, FileWarnings, SeenFiles},
        resume::SessionResumer,
        save::{self, SaveError, ScreenRecording},
        unsaved::{Ending, WorkSaver},
        watch::{POLL_INTERVAL, PresetWatcher, WatchEvent},
    },
    frame::draw::{is_large_enough, present},
    game::{self, GameScreen},
    keys::{self, Action, KeymapLayer, lookup},
    state::{Effect, Exercise, Motion, Ui, refusal},
};
use crate::{
    course::bookmark::{BookmarkWriter, OpenLesson},
    presets::{builtin_levels, find_in_place_of},
    tui::files::progress::ProgressFile,
};

/// The time between two frames while only the clock moves, which shows tenths of a second.
const CLOCK_INTERVAL: Duration = Duration::from_millis(100);

/// The longest time for which the screen ignores keys while the network actor calls a user's
/// program.
const MAX_PROGRAM_WAIT: Duration = Duration::from_millis(400);

/// Runs the screen until the user quits, and then saves what is unsaved. The game follows, if the
/// user has left for it.
pub async fn run(
    terminal: &mut Terminal,
    ui: Ui,
    actor: ActorHandle,
    queries: Queries,
    watcher: Option<PresetWatcher>,
) -> Ending {
    // `:resume` is refused with a user's program, so no session is offered then.
    let journals = if ui.options.program.is_some() {
        None
    } else {
        JournalFolder::of_user()
    };
    let mut app = App::new(ui, actor, watcher, journals.as_ref(), BookmarkWriter::new());
    if cfg!(feature = "native") {
        app.copy_file = state_folder().map(|folder| folder.join("copied.txt"));
    }
    if let Err(error) = app.saver.open_homework(&mut app.ui.exercise) {
        app.report(Err(error));
    }
    let status = terminal.run(queries, &mut app).await;
    if matches!(status, Ok(0)) {
        app.resumer.record_quit(&app.actor);
    }
    // These files come first, because a signal leaves the program only a second.
    let mut ending = Ending::after_saving(status, app.saver.unsaved(&app.ui));

    // Pausing first lets the journal record the exact time at which the session ended.
    send(&app.actor, SessionRequest::Pause);
    wait_for_actor(app.actor.append_journal(), &app.shown, &mut app.ui).await;
    wait_for_actor(app.actor.fresh_snapshot(), &app.shown, &mut app.ui).await;
    if let Some(failure) = &app.actor.snapshots.borrow().session.journal_failure {
        ending.warning = Some(format!(
            "the journal of this session is incomplete; {failure}"
        ));
    }
    if let Some(recording) = app.recording {
        // A recording plays even without its last line, so a failure to write it is harmless.
        drop(recording.finish(app.size));
    }
    if app.opens_game {
        let (file, progress) = ProgressFile::of_user();
        let mut session = GameSession::new(builtin_levels(), progress);
        session.choose(GameChoice::Levels);
        let mut game = GameScreen::new(session, file, app.ui.options.motion, None);
        game.set_appearance(app.ui.theme, app.ui.glyphs);
        let played = Box::pin(game::run(terminal, game, queries)).await;
        ending.status = played.status;
        ending.saves.extend(played.saves);
    }
    ending
}

pub(super) struct App {
    ui: Ui,
    actor: ActorHandle,
    /// The snapshot that the last frame showed.
    shown: Snapshot,
    /// The size of the last frame.
    size: Size,
    /// Changes when a phone joins or votes.
    class: watch::Receiver<Arc<ClassState>>,
    /// True if something has changed since the last frame.
    is_outdated: bool,
    recording: Option<ScreenRecording>,
    saver: WorkSaver,
    /// The file that gets each copied text too, because many terminals have no clipboard for us.
    copy_file: Option<PathBuf>,
    resumer: SessionResumer,
    bookmark: BookmarkWriter,
    watched: Option<WatchedFile>,
    seen_files: SeenFiles,
    file_warnings: FileWarnings,
    /// True if the user has left for the game.
    opens_game: bool,
}

/// The watcher of the preset file, and the time of its next poll.
struct WatchedFile {
    watcher: PresetWatcher,
    next_poll: Instant,
}

impl Application for App {
    fn theme_mut(&mut self) -> &mut Theme {
        &mut self.ui.theme
    }

    fn glyphs_mut(&mut self) -> &mut &'static Glyphs {
        &mut self.ui.glyphs
    }

    fn is_typing(&self) -> bool {
        self.ui.overlay.is_typing() && !self.ui.overlay.takes_fault_keys()
    }

    async fn show(&mut self, screen: &mut Screen) -> Result<(), TerminalGone> {
        self.shown = self.take_snapshot().await;
        self.file_warnings.look(&mut self.ui, &self.shown);
        self.size = screen.area().as_size();
        let lesson = OpenLesson {
            preset: self.ui.preset.as_deref(),
            course: &self.ui.options.course,
            server: self.ui.options.server.as_deref(),
            is_exercise: self.ui.exercise.is_active(),
        };
        if let Err(why) = self.bookmark.save_if_changed(&lesson, &self.shown) {
            self.ui.status.warn(why.to_string());
        }
        let ui = &mut self.ui;
        let snapshot = &self.shown;
        if ui.options.motion == Motion::Full {
            ui.card_slide
                .update(&snapshot.view.sides, &ui.frame.cards, now());
        } else {
            ui.card_slide.stop();
        }
        self.is_outdated = ui.card_slide.current().is_some();
        let bytes = screen.show(|buffer| present(ui, snapshot, buffer))?;
        if !bytes.is_empty() {
            record(&mut self.recording, ui, |recording| {
                recording.write_frame(bytes, snapshot)
            });
        }
        Ok(())
    }

    async fn on_input(&mut self, input: UserInput, screen: &mut Screen) -> ControlFlow<()> {
        // The user could not see what any other key does.
        if !is_large_enough(self.size) {
            return match input {
                UserInput::Key(key) if lookup(KeymapLayer::Main, key) == Some(Action::Quit) => {
                    ControlFlow::Break(())
                }
                _ => ControlFlow::Continue(()),
            };
        }
        // With reduced motion the last frame may be old, and a key must act on the present state.
        if self.ui.options.motion == Motion::Reduced {
            self.shown = self.take_snapshot().await;
        }
        let snapshot = self.shown.clone();
        if self.watched.is_none() && matches!(input, UserInput::Key(_)) {
            self.seen_files.look(&mut self.ui, &snapshot);
        }
        let effects = respond(&mut self.ui, input, &snapshot);
        let mut has_request = false;
        for effect in effects {
            let is_request = match effect {
                Effect::Quit => return ControlFlow::Break(()),
                Effect::OpenGame => {
                    self.opens_game = true;
                    return ControlFlow::Break(());
                }
                Effect::Request(_) | Effect::OpenPreset(_) | Effect::Reload | Effect::Resume => {
                    true
                }
                _ => false,
            };
            match self.run_effect(effect, &snapshot, screen) {
                Ok(()) => has_request |= is_request,
                Err(why) => self.ui.status.refuse(why),
            }
        }
        if has_request {
            // Wait for the result, because the next key acts on it. `advance` notices if the actor
            // is gone.
            wait_for_actor(self.actor.fresh_snapshot(), &self.shown, &mut self.ui).await;
        }
        ControlFlow::Continue(())
    }

    fn on_suspend_refused(&mut self, why: String) {
        self.ui.status.refuse(why);
    }

    fn on_resize(&mut self, size: Size) {
        record(&mut self.recording, &mut self.ui, |recording| {
            recording.write_resize(size)
        });
    }

    async fn changed(&mut self) {
        if self.is_moving() || self.is_sliding() {
            return;
        }
        let next_poll = self.watched.as_ref().map(|file| file.next_poll);
        tokio::select! {
            _ = self.actor.snapshots.changed() => {
                self.ui.program.is_awaited = false;
                self.is_outdated = true;
            }
            Ok(()) = self.class.changed() => self.is_outdated = true,
            () = sleep_until(next_poll) => {}
        }
    }

    async fn advance(&mut self) -> io::Result<bool> {
        if self
            .watched
            .as_ref()
            .is_some_and(|file| file.next_poll <= now())
        {
            self.is_outdated |= poll_file(&mut self.watched, &mut self.ui, &self.actor).await;
        }
        let is_running = self.actor.snapshots.borrow().clock.is_running();
        if is_running && (self.is_outdated || self.is_moving()) {
            let frame = self.actor.publish_frame(self.frame_interval());
            wait_for_actor(frame, &self.shown, &mut self.ui).await;
            self.is_outdated |= self.ui.program.is_awaited;
        }
        match self.actor.snapshots.has_changed() {
            Ok(has_changed) => Ok(has_changed || self.is_outdated),
            Err(_) => Err(io::Error::other("the network actor has stopped")),
        }
    }

    fn frame_interval(&self) -> Duration {
        let motion = self.ui.options.motion;
        let interval = motion.frame_interval().unwrap_or(FRAME_INTERVAL);
        if self.is_moving() && !is_animated(&self.shown) && !self.is_sliding() {
            interval.max(CLOCK_INTERVAL)
        } else {
            interval
        }
    }
}

impl App {
    /// Creates the application, and offers to resume the last session if `journals` has one.
    pub(super) fn new(
        mut ui: Ui,
        actor: ActorHandle,
        watcher: Option<PresetWatcher>,
        journals: Option<&JournalFolder>,
        bookmark: BookmarkWriter,
    ) -> Self {
        let resumer = SessionResumer::new(journals, &mut ui);
        let shown = Snapshot::clone(&actor.snapshots.borrow());
        let mut seen_files = SeenFiles::default();
        seen_files.look(&mut ui, &shown);
        Self {
            seen_files,
            file_warnings: FileWarnings::default(),
            class: ui.class.follow(),
            ui,
            actor,
            shown,
            size: Size::default(),
            is_outdated: false,
            recording: None,
            saver: WorkSaver::default(),
            copy_file: None,
            resumer,
            bookmark,
            opens_game: false,
            watched: watcher.map(|watcher| WatchedFile {
                watcher,
                next_poll: now(),
            }),
        }
    }

    /// Returns true if frames must also be drawn between two events of the simulation.
    fn is_moving(&self) -> bool {
        let is_clock_moving = self.shown.clock.is_running() && !self.shown.clock.is_idle;
        self.ui.options.motion != Motion::Off && (is_clock_moving || is_animated(&self.shown))
    }

    fn is_sliding(&self) -> bool {
        self.ui.card_slide.current().is_some()
    }

    /// Returns the newest snapshot. If the explanation panel is open, waits for its explanation
    /// first.
    async fn take_snapshot(&mut self) -> Snapshot {
        let mut snapshot = self.follow_actor();
        // One request is for the subject, and one for the risks.
        for _ in 0..2 {
            let Some(request) = self.ui.explanation_request(&snapshot) else {
                break;
            };
            send(&self.actor, request);
            wait_for_actor(self.actor.fresh_snapshot(), &snapshot, &mut self.ui).await;
            snapshot = self.follow_actor();
        }
        snapshot
    }

    /// Passes the network actor's latest snapshot to the watcher and the UI. Returns the snapshot
    /// to draw.
    fn follow_actor(&mut self) -> Snapshot {
        let published = {
            let latest = self.actor.snapshots.borrow_and_update();
            self.ui.program.is_awaited &= !latest.has_changed();
            Arc::clone(&latest)
        };
        if let Some(file) = &mut self.watched {
            file.watcher.on_snapshot(&mut self.ui, &published);
        }
        let snapshot = self.ui.shown(&published);
        self.resumer
            .on_snapshot(&mut self.ui, &snapshot, &self.actor);
        snapshot
    }

    fn run_effect(
        &mut self,
        effect: Effect,
        snapshot: &Snapshot,
        screen: &mut Screen,
    ) -> Result<(), Refusal> {
        let size = screen.area().as_size();
        match effect {
            Effect::Request(request) => send(&self.actor, request),
            Effect::OpenPreset(name) => {
                let found = find_in_place_of(&name, &snapshot.scenario);
                let scenario = found.map_err(|error| error.to_string())?;
                send(&self.actor, self.ui.open_preset(name, scenario, snapshot));
            }
            Effect::Reload => send(&self.actor, reload::request(&mut self.ui, snapshot)?),
            Effect::Resume if self.ui.options.program.is_some() => {
                return Err(NotForPrograms::Records.to_string().into());
            }
            Effect::Resume => {
                self.resumer.resume(&self.actor)?;
                self.ui.remember_run(snapshot);
            }
            Effect::SaveSession => {
                let result = self.saver.save_session(snapshot, &self.ui);
                self.report(result);
            }
            Effect::SaveVotes => {
                let result = self.saver.save_votes(&self.ui);
                self.report(result);
            }
            Effect::SaveHomework => {
                if let Exercise::Homework(assignment) = &mut self.ui.exercise {
                    let result = self.saver.save_homework(assignment);
                    self.report(result);
                }
            }
            Effect::KeepAnswers => {
                if let Exercise::Homework(assignment) = &mut self.ui.exercise
                    && let Err(error) = self.saver.keep_answers(assignment)
                {
                    self.report(Err(error));
                }
            }
            Effect::Screenshot => {
                let result = save::screenshot(size, &mut self.ui, snapshot);
                self.report(result);
            }
            Effect::ToggleRecording => {
                let result = self.toggle_recording(screen, snapshot);
                self.report(result);
            }
            Effect::Copy { what, text } => {
                let sequence =
                    clipboard::copy_sequence(&text).map_err(|error| error.to_string())?;
                screen
                    .output
                    .write(&sequence)
                    .map_err(|error| error.to_string())?;
                let copied = format!("copied {what}, if the {CLIPBOARD_OWNER} allows it");
                match &self.copy_file {
                    Some(path) => self.report(save::copied_text(path, &text, &copied)),
                    None => self.ui.status.show(copied),
                }
            }
            Effect::Mouse(mouse) => screen
                .output
                .set_mouse(mouse)
                .map_err(|error| error.to_string())?,
            Effect::Suspend => screen.output.suspend().map_err(|error| error.to_string())?,
            Effect::Repaint => screen.repaint(),
            // `Ui::on_action` and `on_input` have already handled these.
            Effect::Action(_) | Effect::Quit | Effect::OpenGame => {}
        }
        Ok(())
    }

    /// Shows the confirmation that a file was written, or warns that it was not.
    fn report(&mut self, result: Result<String, SaveError>) {
        self.ui.status.show_file_result(result);
    }

    /// Starts or stops the recording. Returns the confirmation for the user.
    fn toggle_recording(
        &mut self,
        screen: &mut Screen,
        snapshot: &Snapshot,
    ) -> Result<String, SaveError> {
        let size = screen.area().as_size();
        if let Some(recording) = self.recording.take() {
            return recording.finish(size);
        }
        let recording = ScreenRecording::start(size, snapshot)?;
        // The first frame of a recording must cover the whole screen.
        screen.repaint();
        let confirmation = format!("recording {}; :record stops", recording.name);
        self.recording = Some(recording);
        Ok(confirmation)
    }
}

/// Checks whether the watched preset has changed. Returns true if there is something new to draw.
async fn poll_file(file: &mut Option<WatchedFile>, ui: &mut Ui, actor: &ActorHandle) -> bool {
    let Some(WatchedFile { watcher, next_poll }) = file else {
        return false;
    };
    let snapshot = Arc::clone(&actor.snapshots.borrow());
    let event = watcher.poll(ui, &snapshot);
    *next_poll = now() + POLL_INTERVAL;
    let Some(WatchEvent::Reload(request)) = event else {
        return event.is_some();
    };
    send(actor, request);
    // Wait for the new run, because the next key acts on it.
    wait_for_actor(actor.fresh_snapshot(), &snapshot, ui).await;
    true
}

/// Waits for an answer of the network actor. A call of a user's program may hang, so the screen
/// then goes on without the answer, and asks for no other until the next snapshot has come.
async fn wait_for_actor(answer: impl Future, snapshot: &Snapshot, ui: &mut Ui) {
    if !snapshot.view.runs_program() {
        answer.await;
    } else if !ui.program.is_awaited {
        ui.program.is_awaited = timeout(MAX_PROGRAM_WAIT, answer).await.is_err();
    }
}

/// Writes to the recording, if there is one. An error ends the recording and warns the user.
fn record(
    recording: &mut Option<ScreenRecording>,
    ui: &mut Ui,
    write: impl FnOnce(&mut ScreenRecording) -> Result<(), SaveError>,
) {
    if let Some(active) = recording
        && let Err(error) = write(active)
    {
        *recording = None;
        ui.status.warn_first(error.to_string());
    }
}

fn send(actor: &ActorHandle, request: SessionRequest) {
    // `App::advance` notices if the actor is gone.
    let _ = actor.requests.send(request);
}

/// Panics on F12 in a debug build if `LAGGARD_TEST_PANIC` is set. A test uses this to check that a
/// panic restores the terminal.
fn panic_if_requested(key: KeyEvent) {
    let is_requested = cfg!(debug_assertions)
        && key.code == KeyCode::F(12)
        && std::env::var_os("LAGGARD_TEST_PANIC").is_some();
    assert!(!is_requested, "a panic was asked for");
}

/// Handles an input. Returns the effects that the application must carry out.
///
/// A user who selects or looks is not done with the pause after the first write, so each input first
/// starts its countdown anew.
pub(super) fn respond(ui: &mut Ui, input: UserInput, snapshot: &Snapshot) -> Vec<Effect> {
    let mut effects = Vec::new();
    if matches!(snapshot.clock.pause(), Some(PauseKind::Countdown { .. })) {
        effects.push(Effect::Request(SessionRequest::RestartCountdown));
    }
    effects.extend(match input {
        UserInput::Key(key) => on_key(ui, key, snapshot),
        UserInput::Paste(text) => ui.type_text(&text, snapshot),
        UserInput::Mouse(mouse) => ui.on_mouse(mouse, snapshot),
        UserInput::Button(names) => on_button(ui, &names, snapshot),
    });
    effects
}

/// Runs the first of the actions in `names` that the user could run by keys now. A button of the web
/// page must not press a letter, which would answer a question or go into a text field.
fn on_button(ui: &mut Ui, names: &str, snapshot: &Snapshot) -> Vec<Effect> {
    let layer = ui.layer();
    let mut actions = names.split(' ').filter_map(keys::named);
    // Saving has no key, and disturbs nothing that is open.
    match actions.find(|action| *action == Action::Save || keys::key_in(layer, *action).is_some()) {
        Some(action) => ui.on_action(action, snapshot),
        None => ui.refuse_action(refusal("that button does nothing here; press Esc first")),
    }
}

fn on_key(ui: &mut Ui, key: KeyEvent, snapshot: &Snapshot) -> Vec<Effect> {
    panic_if_requested(key);
    let layer = ui.layer();
    let action = lookup(layer, key);
    if snapshot.session.replay_status.is_some() && action != Some(Action::Quit) {
        return vec![Effect::Request(SessionRequest::CancelReplay)];
    }
    if let Some(action) = action {
        if ui
            .question
            .is_late_vote(lookup(KeymapLayer::Question, key), action, &ui.exercise)
        {
            let name = keys::entry(action).map_or("that", |entry| entry.name);
            return ui.refuse_action(Refusal::VoteOver(name));
        }
        return ui.on_action(action, snapshot);
    }
    let Some(typed) = keys::typed_char(key) else {
        return Vec::new();
    };
    if ui.overlay.is_typing() {
        return ui.type_text(&typed.to_string(), snapshot);
    }
    let help = keys::key_in(layer, Action::Help).unwrap_or_else(|| "?".into());
    ui.refuse_action(Refusal::UnknownKey { key: typed, help })
}

/// Returns true if something in the picture moves between two events of the simulation.
fn is_animated(snapshot: &Snapshot) -> bool {
    let comparison = snapshot.comparison.as_ref();
    let other_moves = comparison.is_some_and(|comparison| has_moving_parts(&comparison.other));
    snapshot.clock.is_running() && (has_moving_parts(snapshot) || other_moves)
}

/// Returns true if a run shows a message, or the countdown of a cache entry.
fn has_moving_parts(snapshot: &Snapshot) -> bool {
    let counts_down = snapshot
        .drawn_caches()
        .filter_map(|cache| snapshot.view.cache_entry(cache, snapshot.focus.key))
        .any(|entry| entry.expires.is_some());
    counts_down
        || snapshot
            .view
            .cache_messages()
            .iter()
            .any(|message| !message.is_held)
        || !snapshot.view.messages.is_empty()
        || !snapshot.dropped_messages().is_empty()
}
