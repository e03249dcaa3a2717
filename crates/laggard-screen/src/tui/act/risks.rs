//! Keys in the explanation panel while it shows what could go wrong with the same operations.

use std::{mem, sync::Arc};

use laggard_session::SessionRequest;
use laggard_solver::{Finding, Risk, RiskAnswer};
use laggard_view::Snapshot;

use crate::tui::state::{
    ActionResult, Effect, ShownRisks, SidePanel, SummaryPage, Ui, View, refusal,
};

impl Ui {
    /// Opens the explanation panel at the answer about `risk`, whatever has happened in the run.
    pub(crate) fn ask_risks(&mut self, risk: Option<Risk>, snapshot: &Snapshot) -> ActionResult {
        self.check_risks(snapshot)?;
        self.summary_page = SummaryPage::Hidden;
        self.views.join.is_open = false;
        self.selection.link = None;
        self.side_panel = SidePanel::Explanation;
        self.explanation.restart();
        self.explanation.is_about_risks = true;
        self.explanation.risk = risk;
        let pause = snapshot
            .clock
            .runs_by_itself()
            .then_some(SessionRequest::Interrupt);
        Ok(pause.into_iter().map(Effect::Request).collect())
    }

    /// Chooses another answer. Beyond the last one, it scrolls the details below them.
    pub(super) fn move_among_risks(&mut self, by: isize, risks: ShownRisks<'_>) {
        let hidden = self.frame.hidden_detail_rows;
        let state = &mut self.explanation;
        let next = risks.chosen().saturating_add_signed(by);
        match risks.answers().get(next) {
            Some(answer) if state.scroll == 0 => state.risk = Some(answer.risk),
            _ => {
                state.scroll = state
                    .scroll
                    .min(hidden)
                    .saturating_add_signed(by)
                    .min(hidden);
            }
        }
    }

    /// Closes the panel, and goes to the bad run of `answer`.
    pub(crate) fn show_bad_run(&mut self, answer: &RiskAnswer) -> ActionResult {
        match &answer.finding {
            Finding::Can(bad) => {
                self.side_panel = SidePanel::Closed;
                Ok(vec![Effect::Request(SessionRequest::ShowBadRun(
                    Arc::clone(bad),
                ))])
            }
            Finding::Searching => Err(refusal("the search has not found such a run yet")),
            Finding::Cannot | Finding::NotFound => Err(refusal("the search has found no such run")),
        }
    }

    /// Opens the Timeline for a bad run, because it draws the added faults, and leaves it afterwards.
    pub(super) fn follow_bad_run(&mut self, snapshot: &Snapshot, usual_view: View) {
        let is_bad_run = snapshot.session.restarts.is_bad_run;
        if mem::replace(&mut self.shows_bad_run, is_bad_run) != is_bad_run {
            self.view = if is_bad_run {
                View::Timeline
            } else {
                usual_view
            };
        }
    }
}
