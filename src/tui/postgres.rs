//! The screen of `laggard with postgres`: a real primary and its replica, in the picture of a
//! simulation.
//!
//! ```text
//! Real PostgreSQL 15.4                                    1 read, 1 stale    header
//!
//!      You wrote green OK                You read blue STALE                 clients
//! 1 primary         port 5432       ► 2 replica       port 5433
//! ░░ green, version 2 ░░░░░░░       ░░ blue, version 1, 1 behind ░░          cards
//! log #1 green                      log [#1 green]                           logs
//!                                   gets #1 in 2.1 s
//!
//! missed #1  update demo set color = 'green' where name = 'ann'              statements
//! STALE      select color from demo where name = 'ann'
//!
//! × You read blue at the replica. That read was stale.                       caption
//! psql ───────────────────────────────────────────────────────────           after Enter
//! w write   r read   p stop the stream                     ? help            key line
//! ```
//!
//! Keys change the [`state`] or become requests to the [`worker`], which alone waits for the
//! servers. So a server that hangs cannot keep the screen from drawing or from quitting.

mod caption;
mod draw;
mod help;
mod state;
mod statements;
mod worker;

#[cfg(test)]
mod tests;

use std::{future, io, ops::ControlFlow};

use laggard_postgres::Control;
use tokio::sync::{mpsc, oneshot};

use laggard_term::{
    backdrop::BackgroundQuery,
    event_loop::{self, Application, UserInput},
    guard::{TerminalGone, TerminalGuard},
    screen::Screen,
    theme::{Glyphs, Theme},
};
pub(crate) use state::{CommandInfo, ServerInfo, Servers};

use super::keys::{self, KeymapLayer};
use state::{Outcome, State};
use worker::{Request, Update};

/// The most keys that wait for the servers. Further keys are refused.
const MAX_WAITING_REQUESTS: usize = 32;

/// What the screen shows, and how it looks.
pub(crate) struct RealScreen {
    pub(crate) servers: Servers,
    pub(crate) control: Control,
    /// The user's command, and the channel that gives its exit status when it ends.
    pub(crate) command: Option<(CommandInfo, oneshot::Receiver<u8>)>,
    pub(crate) theme: Theme,
    pub(crate) glyphs: &'static Glyphs,
    pub(crate) backdrop: BackgroundQuery,
}

impl RealScreen {
    /// Shows the servers until the user quits. Returns the exit status.
    pub(crate) async fn run(self, guard: &mut TerminalGuard) -> io::Result<u8> {
        let (requests, waiting_requests) = mpsc::channel(MAX_WAITING_REQUESTS);
        let (update_sender, updates) = mpsc::channel(1);
        tokio::spawn(worker::run(self.control, waiting_requests, update_sender));
        let (command, command_end) = self.command.unzip();
        let mut app = RealApp {
            state: State::new(self.servers, command),
            theme: self.theme,
            glyphs: self.glyphs,
            requests,
            updates,
            command_end,
            has_changed: false,
        };
        event_loop::run_on_terminal(guard, self.backdrop, &mut app).await
    }
}

struct RealApp {
    state: State,
    theme: Theme,
    glyphs: &'static Glyphs,
    requests: mpsc::Sender<Request>,
    updates: mpsc::Receiver<Update>,
    /// It is `None` if no command is running.
    command_end: Option<oneshot::Receiver<u8>>,
    /// Whether the state has changed since the last frame.
    has_changed: bool,
}

impl Application for RealApp {
    fn theme_mut(&mut self) -> &mut Theme {
        &mut self.theme
    }

    async fn show(&mut self, screen: &mut Screen) -> Result<(), TerminalGone> {
        self.has_changed = false;
        screen.show(|buffer| {
            draw::draw(&self.state, self.theme, self.glyphs, buffer);
            None
        })?;
        Ok(())
    }

    async fn on_input(&mut self, input: UserInput, _: &mut Screen) -> ControlFlow<()> {
        if let UserInput::Key(key) = input
            && let Some(action) = keys::lookup(KeymapLayer::Main, key)
        {
            match self.state.on_action(action) {
                Outcome::Done => {}
                Outcome::Quit => return ControlFlow::Break(()),
                Outcome::Ask(request) => {
                    if self.requests.try_send(request).is_err() {
                        self.state
                            .refuse("That key was ignored, because earlier keys are waiting.");
                    }
                }
            }
        }
        ControlFlow::Continue(())
    }

    fn on_suspend_refused(&mut self, why: String) {
        self.state.refuse(&why);
    }

    async fn changed(&mut self) {
        if self.has_changed {
            return;
        }
        let command_end = async {
            match &mut self.command_end {
                Some(end) => end.await.ok(),
                None => future::pending().await,
            }
        };
        tokio::select! {
            Some(update) = self.updates.recv() => self.state.on_update(update),
            exit_code = command_end => {
                self.command_end = None;
                if let Some(exit_code) = exit_code {
                    self.state.on_command_end(exit_code);
                }
            }
        }
        self.has_changed = true;
    }

    async fn advance(&mut self) -> io::Result<bool> {
        Ok(self.has_changed)
    }
}
