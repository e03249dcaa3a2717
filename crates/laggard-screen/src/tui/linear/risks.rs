//! Answers the question what could go wrong with the same operations, and plays a bad run.

use laggard_session::SessionRequest;
use laggard_solver::Risk;
use laggard_view::{Snapshot, sentences::Headline};

use super::{output::LineOutput, state::Repl};
use crate::tui::state::{ShownRisks, SidePanel, has_bad_run};

impl Repl {
    /// Prints the answers if the explanation panel would show them.
    pub(super) fn print_risks(&mut self, say: LineOutput<'_>) {
        let snapshot = self.finish_risk_search();
        if let Some(risks) = self.ui.shown_risks(&snapshot) {
            say(&risks.lines().join("\n"));
            if let Some(answer) = risks.chosen_answer().filter(|it| has_bad_run(it)) {
                say(&format!(
                    "To see that run, type: play {}",
                    answer.risk.name()
                ));
            }
        }
    }

    /// Goes to the run that has `risk`, and prints its events and its caption. If there is none,
    /// prints the answers.
    pub(super) fn play_bad_run(&mut self, risk: Risk, snapshot: &Snapshot, say: LineOutput<'_>) {
        if let Err(why) = self.ui.ask_risks(Some(risk), snapshot) {
            return say(&why.to_string());
        }
        let snapshot = self.finish_risk_search();
        let answer = self
            .ui
            .shown_risks(&snapshot)
            .and_then(ShownRisks::chosen_answer);
        match answer
            .filter(|it| it.risk == risk)
            .map(|it| self.ui.show_bad_run(it))
        {
            Some(Ok(effects)) => {
                self.run_effects(effects, say);
                let Headline { lead, rest } = self.snapshot().caption().into();
                say(format!("{lead} {rest}").trim_end());
            }
            _ => self.print_risks(say),
        }
        self.ui.side_panel = SidePanel::Closed;
        self.ui.explanation.restart();
    }

    /// Returns a snapshot that has the whole answer, if the explanation panel asks for one.
    fn finish_risk_search(&mut self) -> Snapshot {
        let snapshot = self.snapshot();
        if !self.ui.asks_risks(&snapshot) {
            return snapshot;
        }
        // These requests cannot fail.
        drop(self.live.handle(SessionRequest::AskRisks(true)));
        self.live.finish_diagnosis();
        let snapshot = self.snapshot();
        drop(self.live.handle(SessionRequest::AskRisks(false)));
        snapshot
    }
}
