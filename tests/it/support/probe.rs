//! A minimal program on top of `laggard-term`. Its keys make it panic or hang.

use std::{process, thread};

use crossterm::event::KeyCode;
use laggard_term::{
    guard::{MouseCapture, TerminalGone, TerminalGuard},
    input::{self, InputEvent, InputStream},
    screen::Screen,
};
use ratatui::{layout::Position, style::Style};

/// Runs the probe until it is asked to end, and then exits the process.
pub(crate) fn main() -> ! {
    let mut guard = TerminalGuard::enter(MouseCapture::On).expect("a terminal");
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .build()
        .expect("a runtime");
    let status = runtime.block_on(run(&mut guard));
    drop(guard);
    process::exit(i32::from(status))
}

async fn run(guard: &mut TerminalGuard) -> u8 {
    let mut screen = Screen::new(input::size());
    let mut input = InputStream::start(guard).expect("a reader");
    loop {
        let _ = show(&mut screen, "probe ready");
        match input.next().await {
            InputEvent::Key(key) => match key.code {
                KeyCode::Char('p') => panic!("the main task fell over"),
                KeyCode::Char('t') => drop(thread::spawn(|| panic!("a thread fell over"))),
                KeyCode::Char('s') => drop(tokio::spawn(async { panic!("a task fell over") })),
                KeyCode::Char('S') => {
                    let _ = show(&mut screen, "probe stuck");
                    loop {
                        thread::park();
                    }
                }
                _ => {}
            },
            InputEvent::End(how) => return how.exit_status(),
            _ => {}
        }
    }
}

fn show(screen: &mut Screen, text: &str) -> Result<usize, TerminalGone> {
    let bytes = screen.show(|buffer| {
        buffer.set_string(0, 0, text, Style::new());
        None::<Position>
    });
    bytes.map(<[u8]>::len)
}
