//! Shows the servers on the screen, beside the user's command if there is one.

use std::{
    fs,
    io::{self, IsTerminal as _},
    path::Path,
    process::Command,
    time::Duration,
};

use laggard_postgres::{Answer, Cluster, Port};
use laggard_term::{
    guard::{MouseCapture, TerminalGuard},
    platform::plain_output_reason,
};

use super::background::BackgroundCommand;
use crate::{
    cli::{
        args::AppearanceArgs,
        error::{CliError, CliResult},
        output::print_error,
        screen::{Appearance, resolve_appearance, run_screen},
    },
    tui::postgres::{CommandInfo, RealScreen, ServerInfo, Servers},
};

/// The time that the command has to clean up after the user has quit.
const PATIENCE: Duration = Duration::from_secs(3);
/// The same after a signal, which ends this program within a second.
const PATIENCE_AFTER_SIGNAL: Duration = Duration::from_millis(400);

#[derive(Debug, thiserror::Error)]
#[error(
    "the screen cannot be drawn: {0}\n\
     help: to list the races of a command without the screen, run `laggard with postgres -- COMMAND`"
)]
struct NoScreen(String);

/// Checks that a screen can be drawn, which should be known before any server starts.
pub(super) fn prepare(args: &AppearanceArgs) -> CliResult<Appearance> {
    if !io::stdout().is_terminal() {
        return Err(NoScreen("the output is not a terminal".to_owned()).into());
    }
    if let Some(why) = plain_output_reason() {
        return Err(NoScreen(why).into());
    }
    let appearance = resolve_appearance(args)?;
    print_error("Starting a PostgreSQL primary and its replica in a temporary folder.");
    Ok(appearance)
}

/// Runs the screen, and then stops the command. Returns the screen's exit status if a signal or an
/// error has ended it, or else that of a command that has ended by itself, or else 0.
pub(super) fn show(
    cluster: &Cluster,
    answer: Answer,
    command: Option<Command>,
    appearance: &Appearance,
) -> CliResult {
    let mut screen = RealScreen {
        servers: servers(cluster, answer),
        control: cluster.control().clone(),
        command: None,
        theme: appearance.theme,
        glyphs: appearance.glyphs,
        backdrop: appearance.backdrop,
    };
    // The mouse stays with the terminal, so that the lines for `psql` can be selected.
    let mut guard = TerminalGuard::enter(MouseCapture::Off).map_err(CliError::terminal)?;
    let mut running = None;
    if let Some(command) = command {
        let program = Path::new(command.get_program());
        let name = program
            .file_name()
            .unwrap_or_default()
            .display()
            .to_string();
        let background = BackgroundCommand::spawn(command)?;
        let output = background.output().display().to_string();
        screen.command = Some((CommandInfo { name, output }, background.watch()?));
        running = Some(background);
    }

    let screen_status = run_screen(async move { screen.run(&mut guard).await });
    let Some(running) = running else {
        return Ok(screen_status);
    };
    if screen_status != 0 {
        stop(running, PATIENCE_AFTER_SIGNAL);
        return Ok(screen_status);
    }
    Ok(stop(running, PATIENCE).unwrap_or(0))
}

/// Stops the command and says where its output is. Returns its exit status if it had ended already.
fn stop(command: BackgroundCommand, patience: Duration) -> Option<u8> {
    let output = command.output().to_owned();
    let status = command.stop(patience);
    if fs::metadata(&output).is_ok_and(|file| file.len() == 0) {
        drop(fs::remove_file(&output));
    } else {
        print_error(&format!("The command's output is in {}", output.display()));
    }
    status
}

fn servers(cluster: &Cluster, answer: Answer) -> Servers {
    Servers {
        version: cluster.programs().version().to_owned(),
        answer,
        primary: server_info(cluster, Port::Primary),
        replica: server_info(cluster, Port::Replica),
    }
}

fn server_info(cluster: &Cluster, port: Port) -> ServerInfo {
    let endpoint = cluster.proxy().endpoint(port);
    ServerInfo {
        port: endpoint.address().port(),
        psql_line: endpoint.psql_line(),
    }
}
