//! The signal watcher: one thread that sleeps until a signal comes or the terminal goes away.
//!
//! The watcher has its own thread so that the program still ends when the event loop is busy or
//! blocked on a slow terminal. The watcher first asks the loop to finish, and ends the process
//! itself if that takes more than a second.

use std::{ffi::c_int, io, os::unix::net::UnixStream, process, sync::Arc, thread};

use rustix::{
    event::{PollFd, PollFlags, Timespec, poll},
    process::{
        Signal as Raised, getpgrp, getpid, getsid, kill_current_process_group, kill_process,
    },
    stdio::stdout,
};
use signal_hook::{
    consts::{
        SIGABRT, SIGCONT, SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGTSTP, SIGUSR1, SIGUSR2, SIGWINCH,
    },
    iterator::{backend::SignalDelivery, exfiltrator::SignalOnly},
};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

use crate::platform::notice::{SignalEvent, TerminalHooks, TerminationSignal};

/// The time that the event loop has to finish before the watcher ends the program.
const GRACE: Timespec = Timespec {
    tv_sec: 1,
    tv_nsec: 0,
};

/// The signals that end the program. They come from other processes, because Ctrl-C and Ctrl-\ are
/// ordinary keys in raw mode. If the program itself aborts, it does not wait for the watcher.
const TERMINATION_SIGNALS: [c_int; 7] =
    [SIGHUP, SIGINT, SIGQUIT, SIGABRT, SIGUSR1, SIGUSR2, SIGTERM];

/// A file has reached the largest size that the system allows.
const SIGXFSZ: c_int = Raised::XFSZ.as_raw();

/// Signals that do not end the program. After SIGXFSZ the write itself fails and reports the error.
const OTHER_SIGNALS: [c_int; 4] = [SIGTSTP, SIGCONT, SIGWINCH, SIGXFSZ];

type Signals = SignalDelivery<UnixStream, SignalOnly>;

struct WakeReason {
    signals: Vec<i32>,
    terminal: TerminalStatus,
}

/// The state of the terminal device.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TerminalStatus {
    Present,
    Gone,
    /// This system cannot poll terminals.
    Unwatched,
}

/// Makes SIGINT and SIGTERM end the program at once, with status 130 and 143. Without a handler,
/// the first process of a container would ignore both.
pub fn exit_on_termination() {
    for signal in [SIGINT, SIGTERM] {
        drop(signal_hook::flag::register_conditional_shutdown(
            signal,
            128 + signal,
            Arc::new(true.into()),
        ));
    }
}

/// Calls `finish` on another thread when SIGHUP, SIGINT or SIGTERM arrives at a program without a
/// screen. The program then ends with the status that `finish` returns, or else by that signal.
pub fn before_termination(finish: impl FnOnce() -> Option<u8> + Send + 'static) {
    let Ok(mut signals) = signal_hook::iterator::Signals::new([SIGHUP, SIGINT, SIGTERM]) else {
        return;
    };
    thread::spawn(move || {
        if let Some(signal) = signals.forever().next() {
            match finish() {
                Some(status) => process::exit(status.into()),
                None => drop(signal_hook::low_level::emulate_default_handler(signal)),
            }
        }
    });
}

/// Starts the watcher. Once this function returns, the watched signals no longer trigger their
/// default actions.
pub(crate) fn watch_signals(hooks: TerminalHooks) -> io::Result<UnboundedReceiver<SignalEvent>> {
    let (read, write) = UnixStream::pair()?;
    let signals = SignalDelivery::with_pipe(
        read,
        write,
        SignalOnly,
        TERMINATION_SIGNALS.into_iter().chain(OTHER_SIGNALS),
    )?;
    let (sender, notices) = unbounded_channel();
    thread::Builder::new()
        .name("signals".into())
        .spawn(move || run_watcher(signals, &sender, hooks))?;
    Ok(notices)
}

fn run_watcher(mut signals: Signals, notices: &UnboundedSender<SignalEvent>, hooks: TerminalHooks) {
    let mut terminal = TerminalStatus::Present;
    loop {
        let Ok(woken) = wait(&mut signals, terminal, None) else {
            return;
        };
        terminal = woken.terminal;
        if terminal == TerminalStatus::Gone {
            end(TerminationSignal::HANGUP, &mut signals, notices, hooks);
        }
        for signal in woken.signals {
            match signal {
                SIGTSTP => stop(hooks),
                SIGWINCH => drop(notices.send(SignalEvent::Resized)),
                SIGCONT if (hooks.retake)() => drop(notices.send(SignalEvent::Continued)),
                _ if TERMINATION_SIGNALS.contains(&signal) => {
                    end(TerminationSignal(signal), &mut signals, notices, hooks)
                }
                _ => {}
            }
        }
    }
}

/// Ends the program. The watcher first asks the event loop to finish. It ends the process itself
/// after [`GRACE`], or when a second termination signal arrives.
fn end(
    how: TerminationSignal,
    signals: &mut Signals,
    notices: &UnboundedSender<SignalEvent>,
    hooks: TerminalHooks,
) -> ! {
    if notices.send(SignalEvent::Terminate(how)).is_ok() {
        while let Ok(woken) = wait(signals, TerminalStatus::Unwatched, Some(&GRACE)) {
            let is_timeout = woken.signals.is_empty();
            let is_repeated = woken
                .signals
                .iter()
                .any(|signal| TERMINATION_SIGNALS.contains(signal));
            if is_timeout || is_repeated {
                break;
            }
        }
    }
    (hooks.restore)();
    process::exit(i32::from(how.exit_status()))
}

/// Releases the terminal and stops this process until SIGCONT. It sends SIGSTOP, because the
/// watcher would catch SIGTSTP again.
fn stop(hooks: TerminalHooks) {
    if can_suspend() {
        (hooks.release)();
        let _ = kill_process(getpid(), Raised::STOP);
    }
}

/// Stops the whole job, as Ctrl-Z does.
pub(crate) fn suspend() -> io::Result<()> {
    Ok(kill_current_process_group(Raised::TSTP)?)
}

/// Returns true under a shell with job control. Such a shell puts each job in a process group other
/// than the session leader's.
pub(crate) fn can_suspend() -> bool {
    getsid(None).is_ok_and(|session| session != getpgrp())
}

/// Sleeps until a signal arrives, the terminal hangs up, or `limit` has passed.
fn wait(
    signals: &mut Signals,
    terminal: TerminalStatus,
    limit: Option<&Timespec>,
) -> io::Result<WakeReason> {
    let mut sources = vec![PollFd::new(signals.get_read(), PollFlags::IN)];
    if terminal != TerminalStatus::Unwatched {
        // No events are requested, because `poll` always reports a hang-up.
        sources.push(PollFd::from_borrowed_fd(stdout(), PollFlags::empty()));
    }
    match poll(&mut sources, limit) {
        Ok(_) | Err(rustix::io::Errno::INTR) => {}
        Err(error) => return Err(error.into()),
    }
    let terminal = match sources.get(1).map(PollFd::revents) {
        Some(events) if events.intersects(PollFlags::HUP | PollFlags::ERR) => TerminalStatus::Gone,
        Some(events) if events.contains(PollFlags::NVAL) => TerminalStatus::Unwatched,
        Some(_) => TerminalStatus::Present,
        None => TerminalStatus::Unwatched,
    };
    drop(sources);
    Ok(WakeReason {
        signals: signals.pending().collect(),
        terminal,
    })
}
