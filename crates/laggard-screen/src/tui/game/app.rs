//! The game as an application of the event loop. It has a timer only while an animation runs.

use std::{io, ops::ControlFlow, sync::Arc};

use laggard_session::class::participants::ClassState;
use laggard_term::{
    event_loop::{Application, Terminal, UserInput},
    guard::TerminalGone,
    queries::Queries,
    screen::Screen,
    theme::{Glyphs, Theme},
};
use tokio::sync::watch;

use super::{
    draw::draw,
    state::{DrawnAreas, GameScreen},
};
use crate::tui::files::unsaved::{Ending, UnsavedWork};

/// Runs until the player quits, and then saves the progress if that has failed before.
pub async fn run(terminal: &mut Terminal, game: GameScreen, queries: Queries) -> Ending {
    let mut app = GameApp::new(game);
    let status = terminal.run(queries, &mut app).await;
    Ending::after_saving(status, UnsavedWork::of_game(&app.game.file))
}

pub(super) struct GameApp {
    game: GameScreen,
    /// Changes when a phone joins or votes.
    votes: Option<watch::Receiver<Arc<ClassState>>>,
}

impl GameApp {
    pub(super) fn new(game: GameScreen) -> Self {
        let votes = game.class.as_ref().map(|class| class.classroom.follow());
        Self { game, votes }
    }
}

impl Application for GameApp {
    fn theme_mut(&mut self) -> &mut Theme {
        &mut self.game.theme
    }

    fn glyphs_mut(&mut self) -> &mut &'static Glyphs {
        &mut self.game.glyphs
    }

    async fn show(&mut self, screen: &mut Screen) -> Result<(), TerminalGone> {
        let mut drawn = DrawnAreas::default();
        screen.show(|buffer| {
            drawn = draw(&self.game, buffer);
            None
        })?;
        self.game.drawn = drawn;
        Ok(())
    }

    async fn on_input(&mut self, input: UserInput, _: &mut Screen) -> ControlFlow<()> {
        match input {
            UserInput::Key(key) => return self.game.on_key(key),
            UserInput::Mouse(mouse) => self.game.on_mouse(mouse),
            UserInput::Paste(_) | UserInput::Button(_) => {}
        }
        ControlFlow::Continue(())
    }

    fn on_suspend_refused(&mut self, why: String) {
        self.game.warning = Some(why);
    }

    async fn changed(&mut self) {
        if self.game.is_animating() {
            return;
        }
        if let Some(votes) = &mut self.votes
            && votes.changed().await.is_ok()
        {
            return;
        }
        std::future::pending::<()>().await;
    }

    async fn advance(&mut self) -> io::Result<bool> {
        self.game.on_frame();
        Ok(true)
    }
}
