//! The event loop of the game. It has a timer only while the story moves.

use std::{io, time::Duration};

use super::{draw::draw, state::GameScreen};
use crate::{
    classroom::participants::Classroom,
    terminal::{
        backdrop::BackgroundQuery,
        guard::{self, TerminalGuard, TerminationSignal},
        input::{self, InputEvent, InputStream},
        screen::Screen,
        theme::{Glyphs, Theme},
    },
};

const FRAME_INTERVAL: Duration = Duration::from_millis(33);

/// Runs until the player quits; gives the exit status.
pub async fn run(
    guard: &mut TerminalGuard,
    mut game: GameScreen,
    (mut theme, glyphs): (Theme, &'static Glyphs),
    mut backdrop: BackgroundQuery,
) -> io::Result<u8> {
    let mut input = InputStream::start(guard)?;
    let mut screen = Screen::new(input::size());
    let nobody = Classroom::default();
    let mut votes = game
        .class
        .as_ref()
        .map_or(&nobody, |class| &class.room)
        .follow();
    loop {
        let drawn = screen.show(|buffer| {
            draw(&mut game, (&theme, glyphs), buffer);
            None
        });
        if drawn.is_err()
            || game
                .output
                .take()
                .is_some_and(|output| guard::write(output.as_bytes()).is_err())
        {
            return Ok(TerminationSignal::HANGUP.exit_status());
        }
        backdrop.ask(&mut input);
        let event = tokio::select! {
            biased;
            event = input.next() => event,
            () = tokio::time::sleep(FRAME_INTERVAL), if game.replay.is_some() => {
                game.on_frame();
                continue;
            }
            Ok(()) = votes.changed(), if game.replay.is_none() => continue,
        };
        theme = backdrop.theme_after(&event, theme);
        match event {
            InputEvent::Key(key) if !game.on_key(key) => break,
            InputEvent::Mouse(mouse) => game.on_mouse(mouse),
            InputEvent::Resize(size) | InputEvent::Resumed(size) => {
                screen.resize(size);
                screen.repaint();
            }
            InputEvent::End(signal) => return Ok(signal.exit_status()),
            InputEvent::Key(_) | InputEvent::Paste(_) | InputEvent::Background(_) => {}
        }
    }
    input.await_answer().await;
    Ok(0)
}
