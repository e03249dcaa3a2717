//! The curve that shows how often an anomaly recurs with other seeds, and its turning point.

use laggard_lab::{
    LaboratoryRequest, Snapshot,
    sentences::{LuckFinding, Refusal},
};

use crate::tui::ui::{ActionResult, Effect, SidePanel, Ui, View};

impl Ui {
    /// Shows or hides the curve. It is drawn in the Timeline tab, so an explanation that would
    /// cover it is closed.
    pub(super) fn toggle_luck_curve(&mut self) -> Vec<Effect> {
        if self.side_panel == SidePanel::Explanation {
            self.side_panel = SidePanel::Closed;
        }
        self.view = View::Timeline;
        vec![Effect::Request(LaboratoryRequest::ToggleLuckCurve)]
    }

    pub(super) fn go_to_turning_point(&mut self, snapshot: &Snapshot) -> ActionResult {
        let curve = snapshot.luck_curve.as_ref().ok_or(Refusal::NoLuckCurve)?;
        let at = match curve.finding() {
            LuckFinding::TurningPoint { at, .. } => at,
            LuckFinding::Trying { .. } => return Err(Refusal::IncompleteCurve),
            _ => return Err(Refusal::NoTurningPoint),
        };
        self.status.show(format!("the turning point, at {}", at.at));
        Ok(vec![Effect::Request(LaboratoryRequest::Seek(at))])
    }
}
