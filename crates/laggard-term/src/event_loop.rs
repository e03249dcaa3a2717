//! The event loop of every full-screen program: the session, the game and the speaker's notes.
//!
//! The loop draws frames, follows the terminal's size and background, obeys signals, and handles
//! Ctrl-Z and Ctrl-L. An [`Application`] does the rest.
//!
//! Input is answered with a frame at once. All other frames are at least
//! [`Application::frame_interval`] apart. While nothing changes, the loop has no timer.

use std::{io, ops::ControlFlow, time::Duration};

use ratatui::layout::Size;
use tokio::time::{Instant, sleep_until};

use super::{
    guard::{TerminalGone, TerminalGuard, TerminationSignal},
    input::{self, InputEvent, InputStream, now},
    queries::Queries,
    screen::Screen,
    theme::{ASCII, Glyphs, Theme},
};
use crate::platform::events::{KeyCode, KeyEvent, KeyModifiers, MouseEvent};

/// The time between two frames at 30 frames a second. A higher rate would strain a slow ssh
/// connection.
pub const FRAME_INTERVAL: Duration = Duration::from_micros(33_334);

/// The input that the loop passes on to its application.
#[derive(Debug)]
pub enum UserInput {
    /// A key press or its repetition.
    Key(KeyEvent),
    /// Text that the user has pasted.
    Paste(String),
    /// An action of the mouse or its wheel.
    Mouse(MouseEvent),
    /// A button of the web page, with the names of its actions, which spaces separate.
    Button(String),
}

/// The part of a full-screen program that the event loop does not do itself.
#[expect(
    async_fn_in_trait,
    reason = "the loop runs on one thread, so no future needs to be `Send`"
)]
pub trait Application {
    /// Returns the theme, which the loop changes when the terminal reports its background.
    fn theme_mut(&mut self) -> &mut Theme;

    /// Returns the glyphs, which the loop changes if the terminal draws box characters too wide.
    fn glyphs_mut(&mut self) -> &mut &'static Glyphs;

    /// Returns true if the keys go to a text field.
    fn is_typing(&self) -> bool {
        false
    }

    /// Shows the present state on `screen`.
    ///
    /// # Errors
    ///
    /// Fails if the terminal is gone.
    async fn show(&mut self, screen: &mut Screen) -> Result<(), TerminalGone>;

    /// Handles a key, a click or pasted text. `Break` ends the program.
    async fn on_input(&mut self, input: UserInput, screen: &mut Screen) -> ControlFlow<()>;

    /// Tells the user why Ctrl-Z did nothing.
    fn on_suspend_refused(&mut self, why: String);

    /// Is called when the terminal has a new size.
    fn on_resize(&mut self, _size: Size) {}

    /// Returns as soon as there may be something new to draw, which is at once during an animation.
    /// The loop drops this future when input arrives.
    async fn changed(&mut self);

    /// Brings the state up to date after [`Self::changed`]. Returns true if a frame must be drawn.
    ///
    /// # Errors
    ///
    /// An error ends the loop, and [`run`] returns it.
    async fn advance(&mut self) -> io::Result<bool>;

    /// Returns the shortest time between two calls of [`Self::advance`].
    fn frame_interval(&self) -> Duration {
        FRAME_INTERVAL
    }
}

/// A terminal on which screens run one after the other. They share one reader, because a second
/// one would take keys from the first.
#[derive(Debug)]
pub struct Terminal {
    input: Option<InputStream>,
    guard: TerminalGuard,
}

impl From<TerminalGuard> for Terminal {
    fn from(guard: TerminalGuard) -> Self {
        Self { input: None, guard }
    }
}

impl Terminal {
    /// Calls [`run`] with the input and output of this terminal.
    ///
    /// # Errors
    ///
    /// Fails if reading the terminal cannot start, or if [`run`] fails.
    pub async fn run(
        &mut self,
        queries: Queries,
        application: &mut impl Application,
    ) -> io::Result<u8> {
        let input = match self.input.take() {
            Some(input) => input,
            None => InputStream::start(&mut self.guard)?,
        };
        let input = self.input.insert(input);
        run(input, Screen::new(input::size()), queries, application).await
    }
}

/// Runs `application` until the user quits or a signal ends it, and returns the exit status.
///
/// # Errors
///
/// Fails if [`Application::advance`] does.
pub async fn run(
    input: &mut InputStream,
    screen: Screen,
    queries: Queries,
    application: &mut impl Application,
) -> io::Result<u8> {
    let mut event_loop = EventLoop {
        input,
        screen,
        queries,
        pacer: FramePacer::default(),
    };
    queries.ask(event_loop.input, &mut *event_loop.screen.output);
    loop {
        if application.show(&mut event_loop.screen).await.is_err() {
            return Ok(TerminationSignal::HANGUP.exit_status());
        }
        let Some(event) = event_loop.next_event(application).await? else {
            continue;
        };
        if let ControlFlow::Break(status) = event_loop.on_event(event, application).await {
            return Ok(status);
        }
    }
}

struct EventLoop<'a> {
    input: &'a mut InputStream,
    screen: Screen,
    queries: Queries,
    pacer: FramePacer,
}

impl EventLoop<'_> {
    /// Waits for an input event. Returns `None` if a frame must be drawn before one arrives.
    async fn next_event(
        &mut self,
        application: &mut impl Application,
    ) -> io::Result<Option<InputEvent>> {
        loop {
            let interval = application.frame_interval();
            let frame_is_due = async {
                application.changed().await;
                self.pacer.wait(interval).await;
            };
            tokio::select! {
                biased;
                event = self.input.next() => return Ok(Some(event)),
                () = frame_is_due => {}
            }
            if application.advance().await? {
                return Ok(None);
            }
        }
    }

    /// Handles one event. `Break` carries the exit status.
    async fn on_event(
        &mut self,
        event: InputEvent,
        application: &mut impl Application,
    ) -> ControlFlow<u8> {
        let theme = application.theme_mut();
        *theme = self.queries.theme_after(&event, *theme);
        match event {
            InputEvent::Key(key) if is_control(key, 'z') => {
                if let Err(error) = self.screen.output.suspend() {
                    application.on_suspend_refused(error.to_string());
                }
            }
            InputEvent::Key(key) if is_control(key, 'l') => self.screen.repaint(),
            InputEvent::Key(key) => self.pass_on(UserInput::Key(key), application).await?,
            InputEvent::Paste(text) => self.pass_on(UserInput::Paste(text), application).await?,
            InputEvent::Mouse(mouse) => self.pass_on(UserInput::Mouse(mouse), application).await?,
            InputEvent::Button(names) => {
                self.pass_on(UserInput::Button(names), application).await?;
            }
            InputEvent::Resize(size) => self.resize(size, application),
            InputEvent::Resumed(size) => {
                self.resize(size, application);
                self.screen.repaint();
            }
            // In a text field this is an editing key such as Alt-b, which must not close the field.
            InputEvent::AfterEsc(key) if !application.is_typing() => self.input.insert_esc_and(key),
            InputEvent::GlyphWidth(2..) if self.queries.glyph_width => {
                *application.glyphs_mut() = &ASCII;
                self.screen.repaint();
            }
            InputEvent::AfterEsc(_) | InputEvent::Background(_) | InputEvent::GlyphWidth(_) => {}
            InputEvent::End(signal) => return ControlFlow::Break(signal.exit_status()),
        }
        ControlFlow::Continue(())
    }

    async fn pass_on(
        &mut self,
        input: UserInput,
        application: &mut impl Application,
    ) -> ControlFlow<u8> {
        if application
            .on_input(input, &mut self.screen)
            .await
            .is_break()
        {
            self.input.await_answer().await;
            return ControlFlow::Break(0);
        }
        ControlFlow::Continue(())
    }

    fn resize(&mut self, size: Size, application: &mut impl Application) {
        if self.screen.resize(size) {
            application.on_resize(size);
        }
    }
}

fn is_control(key: KeyEvent, letter: char) -> bool {
    key.code == KeyCode::Char(letter) && key.modifiers == KeyModifiers::CONTROL
}

/// Limits the rate of frames.
#[derive(Debug, Default)]
struct FramePacer {
    /// The time at which the last frame was due.
    last_frame: Option<Instant>,
}

impl FramePacer {
    /// Waits until the next frame is due. Dropping the future before it completes changes nothing.
    async fn wait(&mut self, interval: Duration) {
        let due = self.last_frame.map_or_else(now, |last| last + interval);
        sleep_until(due).await;
        // Timers fire a little late. Counting from the due time keeps these delays from lowering
        // the frame rate.
        let is_on_time = now() < due + interval / 2;
        self.last_frame = Some(if is_on_time { due } else { now() });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn thirty_frames_take_a_second_also_if_drawing_takes_time() {
        let mut pacer = FramePacer::default();
        pacer.wait(FRAME_INTERVAL).await;
        let start = now();
        for _ in 0..30 {
            tokio::time::sleep(Duration::from_millis(10)).await;
            pacer.wait(FRAME_INTERVAL).await;
        }
        let millis = (now() - start).as_millis();
        assert!((1_000..1_005).contains(&millis), "{millis} ms");
    }

    #[tokio::test(start_paused = true)]
    async fn after_a_rest_the_first_frame_comes_at_once_and_no_missed_frames_follow() {
        let mut pacer = FramePacer::default();
        pacer.wait(FRAME_INTERVAL).await;
        tokio::time::sleep(Duration::from_secs(5)).await;
        let start = now();
        pacer.wait(FRAME_INTERVAL).await;
        assert_eq!(now(), start);
        pacer.wait(FRAME_INTERVAL).await;
        assert!(now() - start >= FRAME_INTERVAL);
    }
}
