//! The curve that shows how often an anomaly recurs with other seeds, and its turning point.

use laggard_lab::{
    LaboratoryRequest, Snapshot,
    sentences::{RecurrenceFinding, Refusal},
};

use crate::tui::ui::{ActionResult, Effect, SidePanel, Ui, View};

impl Ui {
    /// Shows or hides the curve. It is drawn in the Timeline tab, so an explanation that would
    /// cover it is closed.
    pub(super) fn toggle_recurrence_curve(&mut self) -> Vec<Effect> {
        if self.side_panel == SidePanel::Explanation {
            self.side_panel = SidePanel::Closed;
        }
        self.view = View::Timeline;
        vec![Effect::Request(LaboratoryRequest::ToggleRecurrenceCurve)]
    }

    pub(super) fn go_to_turning_point(&mut self, snapshot: &Snapshot) -> ActionResult {
        let curve = snapshot
            .recurrence_curve
            .as_ref()
            .ok_or(Refusal::NoRecurrenceCurve)?;
        let at = match curve.finding() {
            RecurrenceFinding::TurningPoint { at, .. } => at,
            RecurrenceFinding::Trying { .. } => return Err(Refusal::IncompleteCurve),
            _ => return Err(Refusal::NoTurningPoint),
        };
        self.status.show(format!("the turning point, at {}", at.at));
        Ok(vec![Effect::Request(LaboratoryRequest::Seek(at))])
    }
}
