//! The event loop. It draws only when something has changed, and has a timer only while something moves
//! or a file is watched.

use std::{io, sync::Arc, time::Duration};

use ratatui::layout::Size;
use tokio::{sync::watch, time::Instant};

use crate::{
    classroom::{bookmark::BookmarkWriter, participants::ClassState},
    lab::{ActorHandle, JournalFolder, LaboratoryRequest, Snapshot},
    latencies::find_preset,
    sentences::Refusal,
    system::{
        IS_WEB_PAGE,
        events::{KeyCode, KeyEvent},
    },
    terminal::{
        backdrop::BackgroundQuery,
        clipboard,
        guard::{self, TerminalGone, TerminalGuard, TerminationSignal},
        input::{self, InputEvent, InputStream, now, sleep_until},
        screen::Screen,
    },
};

use super::{
    draw::draw,
    registry::{self, Action, KeymapLayer, lookup},
    resume::SessionResumer,
    save::{self, ScreenRecording},
    ui::{Effect, Motion, Ui},
    watch::{POLL_INTERVAL, PresetWatcher, WatchEvent},
};

/// Runs until the user quits; gives the exit status.
pub async fn run(
    guard: &mut TerminalGuard,
    ui: Ui,
    actor: ActorHandle,
    mut backdrop: BackgroundQuery,
    watcher: Option<PresetWatcher>,
) -> io::Result<u8> {
    let mut input = InputStream::start(guard)?;
    let mut app = App::new(ui, actor, watcher);
    let signal = app.run(&mut input, &mut backdrop).await?;
    // The journal notes the exact time while the clock stands.
    send(&app.actor, LaboratoryRequest::Pause);
    app.actor.append_journal().await;
    if let Some(signal) = signal {
        return Ok(signal.exit_status());
    }
    // A recording also plays without its end, so a full disk is no error here.
    drop(
        app.recording
            .map(|recording| recording.finish(app.screen.area().as_size())),
    );
    input.await_answer().await;
    Ok(0)
}

struct App {
    ui: Ui,
    actor: ActorHandle,
    screen: Screen,
    recording: Option<ScreenRecording>,
    resumer: SessionResumer,
    bookmark: BookmarkWriter,
    /// The time of the next picture while something moves.
    next_frame: Option<Instant>,
    /// With the time of its next poll.
    watcher: Option<(PresetWatcher, Instant)>,
}

impl App {
    /// Offers to resume the last session.
    fn new(mut ui: Ui, actor: ActorHandle, watcher: Option<PresetWatcher>) -> Self {
        let folder = JournalFolder::of_user();
        let resumer = SessionResumer::new(folder.as_ref(), &mut ui);
        let screen = Screen::new(input::size());
        let bookmark = BookmarkWriter::new();
        let watcher = watcher.map(|watcher| (watcher, now()));
        Self {
            ui,
            actor,
            screen,
            recording: None,
            resumer,
            bookmark,
            next_frame: None,
            watcher,
        }
    }

    /// Gives the signal that ended the program; `None` if the user quit.
    async fn run(
        &mut self,
        input: &mut InputStream,
        backdrop: &mut BackgroundQuery,
    ) -> io::Result<Option<TerminationSignal>> {
        let mut class = self.ui.class.follow();
        loop {
            let mut snapshot = self.take_snapshot().await;
            if let Err(why) = self.bookmark.save_if_changed(&self.ui, &snapshot) {
                self.ui.status.warn(why);
            }
            if self.draw(&snapshot).is_err() {
                return Ok(Some(TerminationSignal::HANGUP));
            }
            backdrop.ask(input);
            let Some(event) = self.next_event(input, &mut class).await? else {
                continue;
            };
            // A key acts on the present state, which may be newer than the last picture.
            if self.ui.options.motion == Motion::Reduced {
                snapshot = self.take_snapshot().await;
            }
            self.ui.theme = backdrop.theme_after(&event, self.ui.theme);
            let effects = match self.on_input(event, &snapshot) {
                Ok(effects) => effects,
                Err(signal) => return Ok(Some(signal)),
            };
            let mut has_request = false;
            for effect in effects {
                let is_request = match effect {
                    Effect::Quit => return Ok(None),
                    Effect::Request(_) | Effect::OpenPreset(_) | Effect::Resume => true,
                    _ => false,
                };
                match self.run_effect(effect, &snapshot) {
                    Ok(()) => has_request |= is_request,
                    Err(why) => self.ui.status.refuse(why),
                }
            }
            if has_request {
                // The next key acts on the result of this one. `next_event` notices if the actor is gone.
                self.actor.fresh_snapshot().await;
            }
        }
    }

    /// The newest snapshot, with the explanation that the side panel is open on.
    async fn take_snapshot(&mut self) -> Snapshot {
        let snapshot = self.follow_actor();
        let Some(request) = self.ui.explanation_request(&snapshot) else {
            return snapshot;
        };
        send(&self.actor, request);
        self.actor.fresh_snapshot().await;
        self.follow_actor()
    }

    fn follow_actor(&mut self) -> Snapshot {
        let published = Arc::clone(&self.actor.snapshots.borrow_and_update());
        if let Some((watcher, _)) = self.watcher.as_mut().filter(|_| !IS_WEB_PAGE) {
            watcher.on_snapshot(&mut self.ui, &published);
        }
        let snapshot = self.ui.shown(&published);
        self.resumer
            .on_snapshot(&mut self.ui, &snapshot, &self.actor);
        snapshot
    }

    /// Draws and records a picture.
    fn draw(&mut self, snapshot: &Snapshot) -> Result<(), TerminalGone> {
        let Self {
            ui,
            screen,
            recording,
            ..
        } = self;
        let bytes = screen.show(|buffer| draw(ui, snapshot, buffer))?;
        if !bytes.is_empty() {
            record(recording, ui, |recording| {
                recording.write_frame(bytes, snapshot)
            });
        }
        let moves = is_animated(snapshot);
        let next_frame = self
            .next_frame
            .or_else(|| Some(now() + self.ui.options.motion.frame_interval()?));
        self.next_frame = next_frame.filter(|_| moves);
        Ok(())
    }

    /// Waits for an input event; `None` if there is something new to draw before that.
    async fn next_event(
        &mut self,
        input: &mut InputStream,
        class: &mut watch::Receiver<Arc<ClassState>>,
    ) -> io::Result<Option<InputEvent>> {
        let Self {
            ui,
            actor,
            next_frame,
            watcher,
            ..
        } = self;
        loop {
            let next_poll = watcher.as_ref().map(|(_, at)| *at);
            tokio::select! {
                biased;
                event = input.next() => return Ok(Some(event)),
                () = sleep_until(next_poll) => if poll_file(watcher, ui, actor).await {
                    return Ok(None);
                },
                changed = actor.snapshots.changed() => match changed {
                    // With reduced motion one picture shows all events of a quarter of a second. The end of the motion is drawn at
                    // once.
                    Ok(()) if ui.options.motion == Motion::Reduced => {
                        if next_frame.is_none() || !is_animated(&actor.snapshots.borrow()) {
                            return Ok(None);
                        }
                    }
                    Ok(()) => {
                        // Events may come faster than pictures are worth drawing.
                        if next_frame.is_some() {
                            tokio::time::sleep(Duration::from_millis(8)).await;
                        }
                        return Ok(None);
                    }
                    Err(_) => return Err(io::Error::other("the network actor has stopped")),
                },
                Ok(()) = class.changed() => return Ok(None),
                // The actor answers with a snapshot, which is drawn then.
                () = sleep_until(*next_frame) => {
                    *next_frame = None;
                    send(actor, LaboratoryRequest::Frame);
                }
            }
        }
    }

    /// # Errors
    ///
    /// The signal that ends the program.
    fn on_input(
        &mut self,
        event: InputEvent,
        snapshot: &Snapshot,
    ) -> Result<Vec<Effect>, TerminationSignal> {
        let is_resumed = matches!(event, InputEvent::Resumed(_));
        match event {
            InputEvent::Key(key) => return Ok(on_key(&mut self.ui, key, snapshot)),
            InputEvent::Paste(text) => return Ok(self.ui.type_text(&text, snapshot)),
            InputEvent::Mouse(mouse) => return Ok(self.ui.on_mouse(mouse, snapshot)),
            InputEvent::Resize(size) | InputEvent::Resumed(size) => {
                if self.screen.resize(size) {
                    record(&mut self.recording, &mut self.ui, |it| {
                        it.write_resize(size)
                    });
                }
                if is_resumed {
                    self.screen.repaint();
                }
            }
            InputEvent::Background(_) => {}
            InputEvent::End(signal) => return Err(signal),
        }
        Ok(Vec::new())
    }

    fn run_effect(&mut self, effect: Effect, snapshot: &Snapshot) -> Result<(), Refusal> {
        let size = self.screen.area().as_size();
        match effect {
            Effect::Request(request) => send(&self.actor, request),
            Effect::OpenPreset(name) => {
                let scenario =
                    Arc::new(find_preset(&name).map_err(|problems| problems.to_string())?);
                send(
                    &self.actor,
                    LaboratoryRequest::Load(Arc::clone(&scenario), scenario.seed),
                );
                self.ui.reset();
                self.ui.preset = Some(name);
            }
            Effect::Resume => self.resumer.resume(&self.actor)?,
            Effect::SaveSession => self.ui.status.show_file_result(save::session(snapshot)),
            Effect::Screenshot => {
                let result = save::screenshot(size, &mut self.ui, snapshot);
                self.ui.status.show_file_result(result);
            }
            Effect::ToggleRecording => {
                let result = self.toggle_recording(size, snapshot);
                self.ui.status.show_file_result(result);
            }
            Effect::Copy { what, text } => {
                guard::write(&clipboard::copy_sequence(&text)?)
                    .map_err(|error| error.to_string())?;
                let owner = if IS_WEB_PAGE { "browser" } else { "terminal" };
                self.ui
                    .status
                    .show(format!("copied {what}, if the {owner} allows it"));
            }
            Effect::Mouse(mouse) => guard::set_mouse(mouse).map_err(|error| error.to_string())?,
            Effect::Suspend => guard::suspend()?,
            Effect::Repaint => self.screen.repaint(),
            // `Ui::on_action` and `run` have done these.
            Effect::Action(_) | Effect::Quit => {}
        }
        Ok(())
    }

    fn toggle_recording(&mut self, size: Size, snapshot: &Snapshot) -> Result<String, String> {
        if let Some(recording) = self.recording.take() {
            return recording.finish(size);
        }
        let recording = ScreenRecording::start(size, self.ui.options.cast, snapshot)?;
        // The first picture must be the whole screen.
        self.screen.repaint();
        Ok(format!(
            "recording {}; :record stops",
            self.recording.insert(recording).name
        ))
    }
}

/// Returns true if there is something new to draw.
async fn poll_file(
    watcher: &mut Option<(PresetWatcher, Instant)>,
    ui: &mut Ui,
    actor: &ActorHandle,
) -> bool {
    let Some((watcher, next_poll)) = watcher.as_mut().filter(|_| !IS_WEB_PAGE) else {
        return false;
    };
    let snapshot = Arc::clone(&actor.snapshots.borrow());
    let event = watcher.poll(ui, &snapshot);
    *next_poll = now() + POLL_INTERVAL;
    let Some(WatchEvent::Reload(request)) = event else {
        return event.is_some();
    };
    send(actor, request);
    // The next key acts on the new run.
    actor.fresh_snapshot().await;
    true
}

/// Writes to the recording, if there is one. An error ends it.
fn record(
    recording: &mut Option<ScreenRecording>,
    ui: &mut Ui,
    write: impl FnOnce(&mut ScreenRecording) -> Result<(), String>,
) {
    if let Some(Err(why)) = recording.as_mut().map(write) {
        *recording = None;
        ui.status.warn(why);
    }
}

fn send(actor: &ActorHandle, request: LaboratoryRequest) {
    // `next_event` notices if the actor is gone.
    let _ = actor.requests.send(request);
}

/// F12 panics in debug builds if the environment asks for it: a test shows that the program then restores the terminal.
fn panic_if_requested(key: KeyEvent) {
    let is_requested = cfg!(debug_assertions)
        && key.code == KeyCode::F(12)
        && std::env::var_os("LAGGARD_TEST_PANIC").is_some();
    assert!(!is_requested, "a panic was asked for");
}

pub(super) fn on_key(ui: &mut Ui, key: KeyEvent, snapshot: &Snapshot) -> Vec<Effect> {
    panic_if_requested(key);
    let layer = ui.layer();
    let action = lookup(layer, key);
    if snapshot.replay_status.is_some() && action != Some(Action::Quit) {
        return vec![Effect::Request(LaboratoryRequest::CancelReplay)];
    }
    if let Some(action) = action {
        if ui
            .question
            .is_late_vote(lookup(KeymapLayer::Question, key), action)
        {
            let name = registry::entry(action).map_or("that", |entry| entry.name);
            return ui.refuse_action(Refusal::VoteOver(name));
        }
        return ui.on_action(action, snapshot);
    }
    let Some(typed) = registry::typed_char(key) else {
        return Vec::new();
    };
    if ui.overlay.is_typing() {
        return ui.type_text(&typed.to_string(), snapshot);
    }
    let help = registry::key_in(layer, Action::Help).unwrap_or_else(|| "?".into());
    ui.refuse_action(Refusal::UnknownKey { key: typed, help })
}

/// True if something on the screen moves between two events.
fn is_animated(snapshot: &Snapshot) -> bool {
    let moves = |run: &Snapshot| !run.view.messages.is_empty() || !run.dropped_messages.is_empty();
    let other = || {
        snapshot
            .comparison
            .as_ref()
            .is_some_and(|comparison| moves(&comparison.other))
    };
    snapshot.is_running() && (moves(snapshot) || other())
}
