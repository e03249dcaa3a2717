//! What a key leads to outside the screen.

use laggard_lab::{LaboratoryRequest, sentences::Refusal};
use laggard_run::CommandSource;
use laggard_sim::action::Command;

use crate::{
    terminal::guard::MouseCapture,
    tui::{registry, registry::Action},
};

#[derive(Debug)]
pub enum Effect {
    Request(LaboratoryRequest),
    /// Opens a built-in preset or a file.
    OpenPreset(String),
    /// Copies a text to the clipboard; `what` names it in the confirmation.
    Copy {
        what: String,
        text: String,
    },
    Mouse(MouseCapture),
    Repaint,
    /// Does what another key does.
    Action(Action),
    /// Saves the session as a preset.
    SaveSession,
    /// Resumes the last session.
    Resume,
    /// Saves the screen as SVG.
    Screenshot,
    ToggleRecording,
    Suspend,
    Quit,
}

pub(crate) type ActionResult = Result<Vec<Effect>, Refusal>;

/// Commands with the key that gave them.
pub(crate) fn request_from_key(action: Action, commands: Vec<Command>) -> Vec<Effect> {
    let key = registry::main_key(action);
    vec![Effect::Request(LaboratoryRequest::Execute(
        commands,
        CommandSource::Key(key.into()),
    ))]
}
