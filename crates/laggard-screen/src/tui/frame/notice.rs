//! The notice in the status row: the reason why the last key was refused, or a warning. The response
//! to a key stands there only while a panel or the text of a script takes the place of the caption.

use laggard_support::{text::capitalize, text_layout::wrap_words};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{
    Snapshot, StatusMessage,
    caption::CaptionKind,
    sentences::{Headline, RUNS_DIFFER},
};
use ratatui::{style::Modifier, text::Line};

use crate::tui::state::{StatusLine, Ui};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Notice {
    /// A confirmation. It may be shortened or left out if there is no room.
    Confirmation(String),
    /// The confirmation of a save, which the user must be able to read.
    Saved(String),
    /// A refusal or a warning, which the user must be able to read.
    Warning(String),
}

impl Notice {
    /// Returns the reason why the last key did nothing, or else the first warning, or else the
    /// response to the last key. The confirmation of a save comes before earlier warnings.
    pub(crate) fn of(ui: &Ui, snapshot: &Snapshot) -> Option<Self> {
        if let Some(StatusLine::Refused(why)) = &ui.status.line {
            return Some(Self::Warning(why.to_string()));
        }
        let response = response(ui, snapshot).map(ToString::to_string);
        match (response, ui.status.warnings.first()) {
            (Some(text), _) if ui.status.confirms_save() => Some(Self::Saved(text)),
            (_, Some(warning)) => Some(Self::Warning(warning.clone())),
            (response, None) => response.map(Self::Confirmation),
        }
    }

    /// Returns true if other text must make room for this notice.
    pub(crate) fn must_be_read(&self) -> bool {
        !matches!(self, Self::Confirmation(_))
    }

    /// Returns at most `rows` lines. The last one ends in `…` if the notice is longer.
    pub(crate) fn lines(&self, width: u16, rows: u16, styles: Styles<'_>) -> Vec<Line<'static>> {
        let (text, style) = match self {
            Self::Confirmation(text) | Self::Saved(text) => {
                (text.clone(), styles.style(ColourRole::Dim))
            }
            Self::Warning(text) => {
                let amber = styles.style(ColourRole::Trouble);
                (format!("× {text}"), amber.remove_modifier(Modifier::BOLD))
            }
        };
        let lines = wrap_words(&text.replace('\n', " "), width, rows.into());
        lines
            .into_iter()
            .map(|line| Line::styled(line, style))
            .collect()
    }
}

/// Returns the message with which the session has stopped at an anomaly or at the difference
/// between two runs. It is about the run, so it belongs in the caption.
pub(crate) fn finding(ui: &Ui, snapshot: &Snapshot) -> Option<Headline> {
    let StatusLine::Reported(message) = response(ui, snapshot)? else {
        return None;
    };
    match message {
        StatusMessage::RunsDiffer(difference) => Some(Headline::new(RUNS_DIFFER, difference)),
        StatusMessage::Anomaly(anomaly) => Some(Headline::new(anomaly, "")),
        _ => None,
    }
}

/// Returns the response to the last key as a sentence, unless the caption of the run says it.
pub(crate) fn response_sentence(ui: &Ui, snapshot: &Snapshot) -> Option<String> {
    match response(ui, snapshot)? {
        StatusLine::Executed(_) => None,
        line => Some(format!("{}.", capitalize(&line.to_string()))),
    }
}

/// Returns the response to the last key press, unless the latest event of the run is newer or says
/// the same.
fn response<'a>(ui: &'a Ui, snapshot: &Snapshot) -> Option<&'a StatusLine> {
    let line = ui.status.line.as_ref()?;
    let is_superseded = match line {
        StatusLine::Refused(_) => return None,
        StatusLine::Definition(_) => false,
        StatusLine::Done(_) | StatusLine::Executed(_) => {
            ui.status.is_outdated(snapshot) || ui.status.has_newer_event(snapshot)
        }
        StatusLine::StandIn(_) => {
            ui.status.is_outdated(snapshot) || snapshot.caption().kind.is_anomaly()
        }
        StatusLine::Reported(message) => match message {
            StatusMessage::Anomaly(_) => snapshot.caption().kind.is_trouble(),
            StatusMessage::Reached(_) => {
                let kind = snapshot.caption().kind;
                kind == CaptionKind::Converged || kind.is_anomaly()
            }
            // These messages arrive in the same step as their command, so that step must not hide
            // them.
            _ => ui.status.is_outdated(snapshot),
        },
    };
    if is_superseded { None } else { Some(line) }
}
