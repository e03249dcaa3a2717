//! Runs the event loop in turns, because a web page must not block. The page calls [`run_turn`]
//! after each key and for each frame, and the turn ends as soon as all tasks are waiting.

use std::{
    cell::{Cell, RefCell},
    future::poll_fn,
    io::{self, BufRead as _},
    ops::ControlFlow,
    pin::Pin,
    task::{Poll, Waker},
    time::{Duration, Instant},
};

use tokio::{runtime::Runtime, sync::mpsc::Sender};

/// A turn ends after this time even if work is left, so that the page can draw and handle keys.
const MAX_TURN: Duration = Duration::from_millis(12);

struct RunningScreen {
    runtime: Runtime,
    screen: Pin<Box<dyn Future<Output = u8>>>,
}

/// A function that handles the input that has arrived since the last turn. `Break` ends the
/// program.
type InputHandler = Box<dyn FnMut() -> ControlFlow<()>>;

thread_local! {
    static SCREEN: RefCell<Option<RunningScreen>> = const { RefCell::new(None) };
    static ON_INPUT: RefCell<Option<InputHandler>> = const { RefCell::new(None) };
    /// True once all tasks are waiting.
    static IS_IDLE: Cell<bool> = const { Cell::new(false) };
    /// Wakes the turn, so that the runtime returns instead of sleeping.
    static TURN_WAKER: Cell<Option<Waker>> = const { Cell::new(None) };
}

/// Sends the results of `read` to `sender` at the beginning of each turn.
#[expect(clippy::unnecessary_wraps, reason = "it can fail on other systems")]
pub(crate) fn forward_input(
    read: impl Fn() -> Option<Vec<u8>> + Send + 'static,
    sender: Sender<Vec<u8>>,
) -> io::Result<()> {
    ON_INPUT.set(Some(Box::new(move || {
        while let Ok(permit) = sender.try_reserve()
            && let Some(bytes) = read()
        {
            permit.send(bytes);
        }
        ControlFlow::Continue(())
    })));
    Ok(())
}

/// Passes each line of standard input to `on_line` in later turns, until it returns `Break`. The
/// page sends only whole lines.
///
/// # Errors
///
/// Never fails on the web page.
#[expect(clippy::unnecessary_wraps, reason = "it can fail on other systems")]
pub fn for_each_line(
    mut on_line: impl FnMut(&[u8]) -> ControlFlow<()> + 'static,
) -> io::Result<()> {
    let read_lines = move || {
        io::stdin()
            .lock()
            .split(b'\n')
            .map_while(Result::ok)
            .try_for_each(|line| on_line(&line))
    };
    ON_INPUT.set(Some(Box::new(read_lines)));
    Ok(())
}

/// Keeps a screen for later turns and returns 0 at once. Its exit status comes from [`run_turn`].
///
/// # Errors
///
/// Fails if the async runtime cannot be created.
pub fn run_to_end(screen: impl Future<Output = u8> + 'static) -> io::Result<u8> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .on_thread_park(on_idle)
        .build()?;
    SCREEN.set(Some(RunningScreen {
        runtime,
        screen: Box::pin(screen),
    }));
    Ok(0)
}

/// Ends the turn, because the screen has nothing left to do.
fn on_idle() {
    IS_IDLE.set(true);
    if let Some(waker) = TURN_WAKER.take() {
        waker.wake();
    }
}

/// Does all work that is due. Returns the exit status once the program has ended.
#[expect(
    clippy::disallowed_methods,
    reason = "the length of a turn does not affect the simulation"
)]
pub fn run_turn() -> Option<u8> {
    let takes_input = ON_INPUT
        .with_borrow_mut(|handler| handler.as_mut().is_some_and(|take| take().is_continue()));
    let Some(RunningScreen {
        runtime,
        mut screen,
    }) = SCREEN.take()
    else {
        return if takes_input { None } else { Some(0) };
    };

    let deadline = Instant::now() + MAX_TURN;
    let status = runtime.block_on(async {
        // Yielding lets the runtime fire the timers that are due.
        tokio::task::yield_now().await;
        IS_IDLE.set(false);
        poll_fn(|context| match screen.as_mut().poll(context) {
            Poll::Ready(status) => Poll::Ready(Some(status)),
            Poll::Pending if IS_IDLE.get() || Instant::now() > deadline => Poll::Ready(None),
            Poll::Pending => {
                TURN_WAKER.set(Some(context.waker().clone()));
                Poll::Pending
            }
        })
        .await
    });
    if status.is_none() {
        SCREEN.set(Some(RunningScreen { runtime, screen }));
    }
    status
}
