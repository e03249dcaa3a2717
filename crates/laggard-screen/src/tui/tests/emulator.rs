//! Runs the real event loop in a test, against an emulated terminal and on a paused clock. Bytes go
//! in and frames come out, and time passes only when the test lets it.

use std::{
    cell::{Ref, RefCell},
    io,
    num::NonZero,
    pin::Pin,
    rc::Rc,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};

use laggard_term::{
    event_loop::{self, Application},
    guard::{MouseCapture, SuspendError, TerminalGone},
    input::InputStream,
    output::TerminalOutput,
    queries::Queries,
    screen::Screen,
};
use ratatui::layout::Size;
use tokio::{
    runtime::{Builder, Runtime},
    sync::mpsc,
    time::timeout,
};

const WIDTH: NonZero<u16> = NonZero::new(80).unwrap();
const HEIGHT: NonZero<u16> = NonZero::new(24).unwrap();

/// The time that passes after each input. A paused clock moves only while all tasks wait, so even
/// the shortest time lets the program finish its work.
const MOMENT: Duration = Duration::from_millis(1);

/// An application in the event loop, on a terminal of 80×24 cells.
pub(crate) struct Emulator {
    program: Pin<Box<dyn Future<Output = io::Result<u8>>>>,
    runtime: Runtime,
    keyboard: mpsc::Sender<Vec<u8>>,
    display: Rc<RefCell<Display>>,
    /// How often all tasks have gone to sleep.
    sleeps: Arc<AtomicUsize>,
    /// The exit status, once the program has ended.
    pub(crate) exit_status: Option<u8>,
}

/// What the program has done to its terminal.
#[derive(Debug, Default)]
pub(crate) struct Display {
    /// Each write, in order.
    pub(crate) writes: Vec<String>,
    /// The last setting of mouse reporting.
    pub(crate) mouse: Option<MouseCapture>,
}

/// The program's end of the [`Display`].
#[derive(Debug)]
struct Output {
    display: Rc<RefCell<Display>>,
}

impl TerminalOutput for Output {
    fn write(&mut self, bytes: &[u8]) -> Result<(), TerminalGone> {
        let text = String::from_utf8(bytes.to_vec()).expect("UTF-8");
        self.display.borrow_mut().writes.push(text);
        Ok(())
    }

    fn set_mouse(&mut self, mouse: MouseCapture) -> Result<(), TerminalGone> {
        self.display.borrow_mut().mouse = Some(mouse);
        Ok(())
    }

    fn suspend(&mut self) -> Result<(), SuspendError> {
        Err(SuspendError::NoJobControl)
    }
}

impl Emulator {
    /// Runs the application that `create` returns until it has drawn its first frame. `create` may
    /// spawn tasks.
    pub(crate) fn start<A: Application + 'static>(
        queries: Queries,
        create: impl FnOnce() -> A,
    ) -> Self {
        let sleeps = Arc::new(AtomicUsize::new(0));
        let counter = Arc::clone(&sleeps);
        let runtime = Builder::new_current_thread()
            .enable_time()
            .start_paused(true)
            .on_thread_park(move || {
                counter.fetch_add(1, Ordering::Relaxed);
            })
            .build()
            .expect("a runtime");
        let mut application = runtime.block_on(async { create() });

        let (keyboard, bytes) = mpsc::channel(1);
        let mut input = InputStream::from_bytes(bytes);
        let display = Rc::<RefCell<Display>>::default();
        let size = Size::new(WIDTH.get(), HEIGHT.get());
        let output = Output {
            display: Rc::clone(&display),
        };
        let screen = Screen::with_output(size, Box::new(output));
        let program =
            async move { event_loop::run(&mut input, screen, queries, &mut application).await };

        let mut emulator = Self {
            program: Box::pin(program),
            runtime,
            keyboard,
            display,
            sleeps,
            exit_status: None,
        };
        emulator.advance(MOMENT);
        emulator
    }

    /// Sends `bytes` as one read from the terminal, and lets the program handle them.
    pub(crate) fn send(&mut self, bytes: &str) {
        self.keyboard
            .try_send(bytes.into())
            .expect("the program has read all earlier input");
        self.advance(MOMENT);
    }

    /// Lets `duration` pass, or less if the program ends.
    pub(crate) fn advance(&mut self, duration: Duration) {
        let program = &mut self.program;
        let result = self
            .runtime
            .block_on(async { timeout(duration, program).await });
        if let Ok(status) = result {
            self.exit_status = Some(status.expect("the program ends without an error"));
        }
    }

    /// Lets `duration` pass, and returns the number of frames that were written meanwhile.
    pub(crate) fn frames_during(&mut self, duration: Duration) -> usize {
        let before = self.display().writes.len();
        self.advance(duration);
        self.display().writes.len() - before
    }

    /// Asserts that for an hour the program writes nothing and no timer wakes any of its tasks.
    #[track_caller]
    pub(crate) fn assert_idle(&mut self) {
        /// The runtime itself wakes once for each level of its timer wheel.
        const MAX_SLEEPS: usize = 6;

        self.sleeps.store(0, Ordering::Relaxed);
        let frames = self.frames_during(Duration::from_secs(3_600));
        let sleeps = self.sleeps.load(Ordering::Relaxed);
        assert!(
            frames == 0 && sleeps <= MAX_SLEEPS,
            "{frames} frames and {sleeps} wake-ups:\n{}",
            self.text()
        );
    }

    pub(crate) fn display(&self) -> Ref<'_, Display> {
        self.display.borrow()
    }

    /// Returns true if the program has ever written `sequence`.
    pub(crate) fn has_written(&self, sequence: &str) -> bool {
        let writes = &self.display().writes;
        writes.iter().any(|write| write.contains(sequence))
    }

    /// Returns the text that the terminal shows.
    pub(crate) fn text(&self) -> String {
        let mut terminal = vt100::Parser::new(HEIGHT, WIDTH, 0);
        for write in &self.display().writes {
            terminal.process(write.as_bytes());
        }
        terminal.screen().contents()
    }

    /// Asserts that the terminal shows each of `texts`.
    #[track_caller]
    pub(crate) fn assert_shows(&self, texts: &[&str]) {
        let screen = self.text();
        for text in texts {
            assert!(screen.contains(text), "no {text:?} in\n{screen}");
        }
    }

    /// Lets up to a minute pass, until the terminal shows `text`.
    #[track_caller]
    pub(crate) fn advance_until(&mut self, text: &str) {
        for _ in 0..120 {
            if self.text().contains(text) {
                return;
            }
            self.advance(Duration::from_millis(500));
        }
        self.assert_shows(&[text]);
    }
}
