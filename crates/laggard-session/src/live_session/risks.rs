//! The search for what could go wrong with the same operations, and the bad runs that it finds.
//! Like the diagnoses, the search advances in slices.

use std::sync::Arc;

use laggard_run::{CommandSource, LoggedCommand, Timeline};
use laggard_sim::RunPosition;
use laggard_solver::{BadRun, RiskReport, RiskSearch};
use laggard_view::{ClockState, PauseKind, sentences::StatusMessage};

use super::state::{LiveSession, SearchedRun, SessionOptions};

/// The steps that the search may try before requests are handled again.
const RISK_SLICE: u64 = 16_000;

impl LiveSession {
    /// Returns true if the user asks for the risks, and they would answer no question of the script.
    fn shows_risks(&self) -> bool {
        self.risks.is_asked && !(self.script.has_question() && self.shows_prompt())
    }

    /// Returns the search for the commands up to the playhead, while it is shown. An earlier search
    /// goes on if the commands are the same, unless an anomaly that it foretold has now happened.
    fn risk_search(&mut self) -> Option<&mut RiskSearch> {
        if !self.shows_risks() {
            return None;
        }
        let subject = SearchedRun {
            generation: self.timeline.generation(),
            commands: self.timeline.applied_commands(),
            anomalies: self.timeline.ledger().anomalies().count(),
        };
        if self.risks.subject != subject {
            self.risks.subject = subject;
            self.risks.search = None;
        }
        let search = &mut self.risks.search;
        Some(search.get_or_insert_with(|| RiskSearch::new(&self.timeline)))
    }

    pub(super) fn advance_risk_search(&mut self) {
        if let Some(search) = self.risk_search() {
            search.advance(RISK_SLICE);
        }
    }

    /// Returns true if [`Self::advance_risk_search`] has work left.
    pub(super) fn is_searching_risks(&self) -> bool {
        self.shows_risks() && self.risks.search.as_ref().is_some_and(|it| !it.is_over())
    }

    pub(super) fn risk_report(&mut self) -> Option<RiskReport> {
        self.risk_search().map(|search| search.report())
    }

    /// Goes to the end of `bad`, which becomes a branch of a copy of this run.
    pub(super) fn show_bad_run(&mut self, bad: &BadRun) {
        let options = SessionOptions {
            seed: self.timeline.seed(),
            auto_pause: self.stops.auto_pause,
            clock: ClockState::Stopped,
        };
        let mut next = Self::new(Arc::clone(&self.scenario), options);
        next.timeline = with_branch(&self.timeline, &bad.timeline);
        next.is_bad_run = true;
        next.first_scenario.clone_from(&self.first_scenario);
        if !self.is_paused_by_user() {
            next.pause = Some(PauseKind::Automatic);
        }
        next.speed = self.speed;
        next.take_new_read();
        let anomaly = next.timeline.ledger().anomalies().iter().next_back();
        next.focus = anomaly.map_or(self.focus, |anomaly| anomaly.key);
        next.runner
            .go_to(self.script.next, next.timeline.position().time);
        next.refresh_script_view();

        let faults = bad.faults;
        self.switch_with_undo(next, format!("the run with {faults}"));
        self.notify(StatusMessage::BadRunShown(faults.into()));
    }
}

/// Returns a copy of `run` that has left its branch at the beginning, and has followed `other`.
fn with_branch(run: &Timeline, other: &Timeline) -> Timeline {
    // The script has not played this branch, so its waits and its claims do not apply there.
    let without_script = |logged: &LoggedCommand| LoggedCommand {
        cause: match &logged.cause {
            CommandSource::Script(_) => CommandSource::Program,
            cause => cause.clone(),
        },
        ..logged.clone()
    };
    let log: Vec<_> = other.log().iter().map(without_script).collect();
    let mut copy = run.clone();
    copy.seek(RunPosition::default());
    copy.branch_off(RunPosition::default());
    while copy.replay_step(&log, other.position()) == Ok(true) {}
    copy
}
